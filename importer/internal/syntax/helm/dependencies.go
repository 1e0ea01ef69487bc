package helm

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// This file finds a published chart in the user's own charts: as a dependency, and as an unpacked copy.

// metadataOf returns the first of some files of a chart that mentions Kafka, or nil.
func (r *Reader) metadataOf(dir string, names ...string) *tree.Node {
	for _, name := range names {
		if f, _ := r.loadIfThere(filepath.Join(dir, name)); strings.Contains(f.Text, chartName) {
			root, _ := r.parseValues(f) // Helm would refuse a chart with such an error
			return root
		}
	}
	return nil
}

// chartCopy is a published chart that the user has unpacked.
type chartCopy struct {
	published *Chart
	version   string
	defaults  valueFile
}

// ownSetting matches what a template of the published chart never has, and by which a fork could decide a verdict.
var ownSetting = regexp.MustCompile(`(?i)min.?in.?sync|unclean.?leader|replication[._]factor *[=:] *\d`)

// copyIn returns nil unless a directory has a published chart whose templates set nothing of their own.
func (r *Reader) copyIn(dir string) *chartCopy {
	absolute := userfile.Absolute(dir)
	if known, isKnown := r.copies[absolute]; isKnown || dir == "" {
		return known
	}
	r.copies[absolute] = nil
	metadata := r.metadataOf(dir, "Chart.yaml")
	published := r.publisherIn(metadata.Inline())
	if metadata.Get("name").String() != chartName || published == nil {
		return nil
	}
	defaults, _ := r.valuesAt(filepath.Join(dir, "values.yaml"))
	if !published.HasValues(defaults.root, true) || published.IsFork(metadata.Get("version").String(), metadata.Get("appVersion").String()) {
		return nil
	}
	for path, f := range r.Loaded {
		if userfile.IsWithin(path, filepath.Join(absolute, "templates")) && ownSetting.MatchString(f.Text) {
			return nil
		}
	}
	r.copies[absolute] = &chartCopy{published, metadata.Get("version").String(), defaults}
	return r.copies[absolute]
}

// versionOfCopies returns the version that all unpacked copies of a published chart have, or "".
func (r *Reader) versionOfCopies(published *Chart) string {
	var versions []string
	for _, v := range r.valueFiles {
		if own := r.copyIn(v.chart); v.isInChart && own != nil && own.published == published {
			versions = lists.AppendNew(versions, own.version)
		}
	}
	return only(versions)
}

// IsPartOfCopy reports whether a file is a template of an unpacked published chart. The platform knows what those do.
func (r *Reader) IsPartOfCopy(f userfile.File) bool {
	if !strings.Contains(f.Name, "templates") || userfile.HasStrimziKind(f.Text) {
		return false
	}
	p := r.placeOf(f)
	return userfile.IsWithin(p.absolute, filepath.Join(p.absoluteChart, "templates")) && r.copyIn(p.chart) != nil
}

// dependency is a published chart within a parent chart.
type dependency struct {
	chartCopy
	entry *tree.Node
	// key is that of the section of the parent's values.
	key string
}

func (r *Reader) dependenciesOf(dir string) (list []dependency) {
	entries := tree.Listed(r.metadataOf(dir, "requirements.yaml", "Chart.yaml"), "dependencies")
	entries = lists.Filter(entries, func(entry *tree.Node) bool { return entry.Get("name").String() == chartName })
	vendored := filepath.Join(dir, "charts", chartName)
	if len(entries) == 0 && r.copyIn(vendored) != nil { // Helm installs whatever lies in charts
		entries = []*tree.Node{nil}
	}
	for _, entry := range entries {
		d := dependency{entry: entry, key: cmp.Or(entry.Get("alias").String(), chartName)}
		repository := entry.Get("repository").String()
		if path, isLocal := strings.CutPrefix(repository, "file://"); isLocal && !userfile.IsChart(vendored) {
			vendored = filepath.Join(dir, path)
		}
		if own := r.copyIn(vendored); own != nil {
			d.chartCopy = *own
		} else if !userfile.IsChart(vendored) {
			d.published = r.publisherIn(repository)
			d.version = cmp.Or(packedVersion(dir), r.lockedVersion(dir), entry.Get("version").String())
		}
		if d.published != nil {
			list = append(list, d)
		}
	}
	return list
}

var packedChart = regexp.MustCompile(`^kafka-(\d.*)\.tgz$`)

// packedVersion is that of the archive which Helm installs, whatever the chart asks for.
func packedVersion(dir string) string {
	entries, _ := os.ReadDir(filepath.Join(dir, "charts")) // most charts have no such directory
	var versions []string
	for _, entry := range entries {
		if parts := packedChart.FindStringSubmatch(entry.Name()); parts != nil {
			versions = append(versions, parts[1])
		}
	}
	return only(versions)
}

func (r *Reader) lockedVersion(dir string) string {
	var versions []string
	for _, entry := range tree.Listed(r.metadataOf(dir, "Chart.lock", "requirements.lock"), "dependencies") {
		if entry.Get("name").String() == chartName {
			versions = lists.AppendNew(versions, entry.Get("version").String())
		}
	}
	return only(versions)
}

func only(versions []string) string {
	if len(versions) != 1 {
		return ""
	}
	return versions[0]
}

// switchIn returns the value that decides whether Helm installs the dependency: the first condition that exists, or else a tag.
func (d dependency) switchIn(values *tree.Node) (decisive *tree.Node) {
	for path := range strings.SplitSeq(d.entry.Get("condition").String(), ",") {
		if value := values.Get(strings.Split(strings.TrimSpace(path), ".")...); value != nil {
			return value
		}
	}
	for _, tag := range d.entry.Get("tags").Words() {
		if !decisive.IsTrue() {
			decisive = cmp.Or(values.Get("tags", tag), decisive)
		}
	}
	return decisive
}

func (d dependency) isChangedBy(v valueFile) bool {
	return v.root.Get(d.key) != nil || d.switchIn(v.root) != nil
}

// parent is a chart with published dependencies.
type parent struct {
	dir          string
	dependencies []dependency
}

func (p parent) isChangedBy(v valueFile) bool {
	return slices.ContainsFunc(p.dependencies, func(d dependency) bool { return d.isChangedBy(v) })
}

func (r *Reader) findParents() (parents []parent) {
	dirs := map[string]string{}
	for _, v := range r.valueFiles {
		if v.isInChart {
			dirs[v.absoluteChart] = v.chart
		}
	}
	for path, f := range r.Loaded {
		if filepath.Base(path) == "Chart.yaml" {
			dirs[filepath.Dir(path)] = filepath.Dir(f.Name)
		}
	}
	for _, absolute := range slices.Sorted(maps.Keys(dirs)) {
		if list := r.dependenciesOf(dirs[absolute]); len(list) > 0 {
			parents = append(parents, parent{dirs[absolute], list})
		}
	}
	return parents
}

// parentOf returns the directory of the chart for which a file has values. Outside any chart that is the nearest one with its keys.
func (r *Reader) parentOf(v valueFile, parents []parent) (dir string) {
	if v.isInChart {
		return v.chart
	}
	most := 0
	for _, p := range parents {
		defaults, _ := r.valuesAt(filepath.Join(p.dir, "values.yaml"))
		isForDependency := slices.ContainsFunc(p.dependencies, func(d dependency) bool {
			return d.switchIn(v.root).IsTrue() || d.published.HasValues(v.root.Get(d.key), true)
		})
		fits := p.isChangedBy(v) && (isForDependency || !v.Found || v.mayBeFor(userfile.Absolute(p.dir), defaults.root))
		if shared := userfile.SharedDepth(v.Name, p.dir); fits && shared > most {
			dir, most = p.dir, shared
		}
	}
	return dir
}

// readParents reads the dependencies with the defaults of their parent, and again with each further file that changes them.
// The files that the user has named are merged in order, and replace those.
func (r *Reader) readParents() {
	parents := r.findParents()
	for _, p := range parents {
		var named, variants []valueFile
		absolute := userfile.Absolute(p.dir)
		for i, v := range r.valueFiles {
			if dir := r.parentOf(v, parents); v.isInstalled || dir == "" || userfile.Absolute(dir) != absolute {
				continue
			}
			switch {
			case !v.Found:
				named = append(named, v)
			case v.isDefaultOf(absolute):
			case p.isChangedBy(v) || v.root.Get("global") != nil:
				variants = append(variants, v)
			case !v.used:
				r.NameUnread(v.File)
			}
			r.valueFiles[i].used = true
		}
		for _, d := range p.dependencies {
			r.readDependency(p, d, named)
			for _, v := range variants {
				if len(named) == 0 && (d.isChangedBy(v) || v.root.Get("global") != nil) {
					r.readDependency(p, d, []valueFile{v})
				}
			}
		}
	}
}

func (r *Reader) readDependency(p parent, d dependency, files []valueFile) {
	if d.defaults.Name != "" {
		r.take(d.defaults.File)
	}
	if r.IsRenderedChart(p.dir) {
		return
	}
	release := Release{At: fact.Origin{File: filepath.Join(p.dir, "Chart.yaml")}, Alias: d.key, Version: d.version}
	command := r.templateCommand(p.dir)
	for _, v := range files {
		command += " -f " + fact.Quoted(v.Name)
	}
	if defaults, isRead := r.valuesAt(filepath.Join(p.dir, "values.yaml")); isRead {
		files = append([]valueFile{defaults}, files...)
	}
	var values *tree.Node
	for _, v := range files {
		values = tree.Merge(values, v.root)
		release.At, release.NewValues = v.At(0), slotIn(v.root, d.key)
		r.Files = lists.AppendNew(r.Files, v.Name)
	}
	release.Values, release.Command = tree.Merge(d.defaults.root, values.Get(d.key)), r.RenderCommand(command, p.dir)
	r.readIfEnabled(d.published, release, d.switchIn(values))
}

// readIfEnabled takes the value that switches the chart on, which is nil if there is none.
func (r *Reader) readIfEnabled(published *Chart, release Release, enabled *tree.Node) {
	if enabled != nil && !enabled.IsTrue() {
		r.Warn(enabled.At, "this Kafka is not enabled, so it is left out.")
		return
	}
	published.Read(release)
}
