package helm

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Chart is a chart named kafka whose values a platform can read without the chart's templates.
type Chart struct {
	// Publisher is a word by which a release, or the Chart.yaml of a parent chart, refers to the chart.
	Publisher string
	// HasValues recognises the chart by its keys. isKafka is set if something else shows that the values are for Kafka.
	HasValues func(values *tree.Node, isKafka bool) bool
	// IsFork reports whether a copy's Chart.yaml has a release of Kafka that the publisher's chart of that version never had.
	IsFork func(version, appVersion string) bool
	Read   func(Release)
}

// chartName is the name of every published chart.
const chartName = "kafka"

// Release is a published chart with all values of one installation.
type Release struct {
	At     fact.Origin
	Values *tree.Node
	// Alias is the name that a parent chart has for the chart, or empty.
	Alias string
	// Name is that of the release. Stopped has the counts with which Kustomize scales workloads to zero, by the workload's name.
	// Only Kustomize's releases have them.
	Name    string
	Stopped map[string]fact.Origin
	// Version is the chart's version or a range of versions, as written. It is empty if no file states one.
	Version string
	// Home is the directory of the Terraform root that installs the chart, or empty.
	Home string
	// NewValues is zero if no file can take a further value.
	NewValues Slot
	// Command lets the real tool render the release.
	Command string
}

// Slot is a mapping of values. Section is the dotted path to it from the mapping at At, if it does not exist yet.
type Slot struct {
	At      fact.Origin
	Section string
}

// slotIn returns the place of a section, which the mapping may lack. An empty key stands for the mapping itself.
func slotIn(mapping *tree.Node, key string) Slot {
	switch {
	case mapping == nil:
		return Slot{}
	case mapping.Get(key) != nil:
		return Slot{At: mapping.Get(key).At}
	}
	return Slot{mapping.At, key}
}

// install is what a tool such as Flux, helmfile or Terraform passes to Helm.
type install struct {
	Release
	// chart is a name, an address or a path. source is any text that says where the chart comes from.
	chart, source string
	// layers are the weakest first. A layer is a mapping of values, or the path of a file, relative to the file that has the path.
	layers []*tree.Node
	// isPartial is set if the tool has further values, which are not read.
	isPartial bool
}

// publisherIn returns the published chart whose publisher a text names, or nil.
func (r *Reader) publisherIn(source string) *Chart {
	return lists.First(r.charts, func(c *Chart) bool { return strings.Contains(source, c.Publisher) })
}

// copyOf returns nil unless the chart is a directory with a copy of a published chart.
func (r *Reader) copyOf(i install) *chartCopy {
	dir := filepath.Join(filepath.Dir(i.At.File), i.chart)
	if i.chart == "" || !userfile.IsChart(dir) {
		return r.copyIn(i.chart)
	}
	return r.copyIn(dir)
}

// readInstall reports whether the chart is a published one.
func (r *Reader) readInstall(i install) bool {
	var published *Chart
	var files []userfile.File
	if own := r.copyOf(i); own != nil {
		published, i.Version, i.Values, files = own.published, own.version, own.defaults.root, []userfile.File{own.defaults.File}
	} else if filepath.Base(i.chart) != chartName {
		return false
	}
	for _, layer := range i.layers {
		if layer != nil && layer.Kind == yaml.ScalarNode {
			v, isRead := r.valuesAt(filepath.Join(filepath.Dir(layer.At.File), layer.Text))
			if i.isPartial = i.isPartial || !isRead; isRead {
				files = append(files, v.File)
			}
			layer = v.root
		}
		if layer != nil && layer.At.Column > 0 { // which a computed layer lacks
			i.NewValues = Slot{At: layer.At}
		}
		i.Values = tree.Merge(i.Values, layer)
	}
	published = cmp.Or(published, r.publisherIn(i.source+i.chart), r.chartWith(i.Values, true))
	if published == nil {
		return false
	}
	for _, f := range files {
		r.take(f)
	}
	published.Read(i.Release)
	if i.isPartial {
		r.Gap(i.At, fact.OfCluster|fact.Overrides, releaseNeedsHelm, i.Command)
	}
	return true
}

const releaseNeedsHelm = "this release needs Helm. Run: %s"

// valuesAt returns a file of values, also one that the import has not taken for such a file.
func (r *Reader) valuesAt(path string) (v valueFile, isRead bool) {
	absolute := userfile.Absolute(path)
	if i := slices.IndexFunc(r.valueFiles, func(v valueFile) bool { return v.absolute == absolute }); i >= 0 {
		return r.valueFiles[i], true
	}
	f, isLoaded := r.loadIfThere(path)
	if !isLoaded || filepath.Ext(path) == ".gotmpl" {
		return v, false
	}
	root, err := r.parseValues(f)
	return valueFile{File: f, place: r.placeOf(f), root: root}, err == nil
}

// loadIfThere prefers the file that the import has found, because a broken one is then empty.
func (r *Reader) loadIfThere(path string) (f userfile.File, isLoaded bool) {
	if f, isLoaded = r.Loaded[userfile.Absolute(path)]; isLoaded || !userfile.IsRegular(path) {
		return f, isLoaded
	}
	f, err := r.LoadFile(path)
	f.Found = true
	return f, err == nil
}

// take keeps a file that a release has read from being a cluster of its own, or from being named as unread.
func (r *Reader) take(f userfile.File) {
	absolute := userfile.Absolute(f.Name)
	r.Files = lists.AppendNew(r.Files, f.Name)
	if i := slices.IndexFunc(r.valueFiles, func(v valueFile) bool { return v.absolute == absolute }); i >= 0 {
		r.valueFiles[i].used, r.valueFiles[i].isInstalled = true, true
		return
	}
	r.Drop(func(n fact.Note) bool { return n.At.File == f.Name })
}

// set adds a value as Helm's --set does. It cannot follow the index of a list.
func (i *install) set(name string, value *tree.Node) {
	if value == nil || name == "" || strings.Contains(name, "[") {
		i.isPartial = true
		return
	}
	const escapedDot = "\x00"
	at := value.At.WholeLine()
	for _, key := range slices.Backward(strings.Split(strings.ReplaceAll(name, `\.`, escapedDot), ".")) {
		mapping := &tree.Node{At: at, Kind: yaml.MappingNode}
		mapping.AddKey(strings.ReplaceAll(key, escapedDot, "."), value)
		value = mapping
	}
	i.layers = append(i.layers, value)
}

// setEach takes a list of mappings with the keys name and value.
func (i *install) setEach(list *tree.Node) {
	for _, item := range list.Items() {
		i.set(item.Get("name").String(), item.Get("value"))
	}
}
