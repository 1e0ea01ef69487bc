package helm

import (
	"cmp"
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

// This file knows the layout of a chart: its subcharts, its partials and its further files of values.

// parentChartOf returns the chart that has a chart in its directory charts, or "".
func parentChartOf(chart string) string {
	above := filepath.Dir(chart)
	if parent := filepath.Dir(above); filepath.Base(above) == "charts" && userfile.IsRegular(filepath.Join(parent, "Chart.yaml")) {
		return parent
	}
	return ""
}

// topChartOf returns the chart that Helm must render, because only that chart has all values of its subcharts.
func topChartOf(chart string) string {
	for parentChartOf(chart) != "" {
		chart = parentChartOf(chart)
	}
	return chart
}

// chartFile returns the first of some files of a chart that exists, or nil.
func (r *Reader) chartFile(chart string, names ...string) *tree.Node {
	for _, name := range names {
		if v, isRead := r.valuesAt(filepath.Join(chart, name)); isRead {
			return v.root
		}
	}
	return nil
}

func (r *Reader) entriesOf(chart string) []*tree.Node {
	return tree.Listed(r.chartFile(chart, "requirements.yaml", "Chart.yaml"), "dependencies")
}

// asDependency returns what its parent chart says about a subchart.
func (r *Reader) asDependency(chart string) dependency {
	name := cmp.Or(r.chartFile(chart, "Chart.yaml").Get("name").String(), filepath.Base(chart))
	entry := lists.First(r.entriesOf(parentChartOf(chart)), func(entry *tree.Node) bool { return entry.Get("name").String() == name })
	return dependency{entry: entry, key: cmp.Or(entry.Get("alias").String(), name)}
}

// isSwitchedOff reports whether a parent chart leaves out the subchart of a template. It notes the values that would switch it on.
func (r *Reader) isSwitchedOff(template userfile.File) bool {
	p := r.placeOf(template)
	parent := parentChartOf(p.chart)
	if parent == "" {
		return false
	}
	d := r.asDependency(p.chart)
	values, variants := r.valuesOfChart(parent)
	if enabled := d.switchIn(values); enabled == nil || enabled.IsTrue() {
		return false
	}
	_, reach := r.SettingsOf(template)
	for _, v := range variants {
		if d.switchIn(v.root).IsTrue() {
			r.noteVariant(v, p.absoluteChart, reach|reachOfKinds(template.Text))
		}
	}
	return true
}

// sectionFor returns what the values of a parent chart set for a subchart: its section, and the global values.
func sectionFor(parent *tree.Node, key string) *tree.Node {
	global := parent.Get("global")
	if global == nil {
		return parent.Get(key)
	}
	shared := &tree.Node{At: parent.At, Kind: parent.Kind}
	shared.AddKey("global", global)
	return tree.Merge(parent.Get(key), shared)
}

// templateCommand renders a chart. Helm refuses a chart whose dependencies are not in its directory charts, unless it may fetch them.
func (r *Reader) templateCommand(chart string) string {
	present, _ := os.ReadDir(filepath.Join(chart, "charts")) // many charts have no such directory
	for _, entry := range r.entriesOf(chart) {
		isEntry := func(file os.DirEntry) bool { return strings.HasPrefix(file.Name(), entry.Get("name").String()) }
		if !slices.ContainsFunc(present, isEntry) {
			return "helm template --dependency-update " + fact.Quoted(chart)
		}
	}
	return "helm template " + fact.Quoted(chart)
}

// isPartial reports whether Helm only includes a file of a chart's templates in others, and never renders the file by itself.
func isPartial(f userfile.File) bool { return strings.HasPrefix(filepath.Base(f.Name), "_") }

// notePartial names a partial that has Kafka's resources or settings, because an include is not evaluated.
func (r *Reader) notePartial(f userfile.File) {
	at, reach := r.SettingsOf(f)
	if reach |= reachOfKinds(f.Text); reach == 0 || userfile.Monitoring.MatchString(f.Text) {
		return
	}
	chart := r.placeOf(f).chart
	text := templateNeedsHelm + r.helmCommand(chart)
	if r.chartFile(chart, "Chart.yaml").Get("type").String() == "library" && parentChartOf(chart) == "" {
		text = "only a chart that includes this library shows what it sets. Run: " + r.RenderCommand("helm template CHART", chart)
	}
	r.valuesOfChart(chart)
	r.gapOnce(fact.Note{At: cmp.Or(at, f.At(0)), Reach: reach, Text: text})
}

// valuesDirectory matches the directories in which a chart's further values have any name, such as env/prod.yaml.
var valuesDirectory = regexp.MustCompile(`^(|\.|([\w-]*values|envs?|environments?|overrides|profiles)(/.*)?)$`)

// IsValuesOfChart reports whether a file whose name does not show it has values for the chart in which it lies.
func (r *Reader) IsValuesOfChart(f userfile.File) bool {
	if !f.Found || !userfile.IsYAMLName(f.Name) || userfile.IsKubernetes(f.Text) || userfile.IsSpringName(f.Name) {
		return false
	}
	p := r.placeOf(f)
	dir, _ := filepath.Rel(p.absoluteChart, p.absoluteDir) // the file is below its chart
	if !p.isInChart || !valuesDirectory.MatchString(filepath.ToSlash(dir)) {
		return false
	}
	own, err := r.parseValues(f)
	defaults := r.chartFile(p.chart, "values.yaml")
	return err == nil && own != nil && slices.ContainsFunc(own.Keys, func(key string) bool {
		return defaults.Get(key) != nil || key == chartName
	})
}

// IsNotes reports whether a file is the text that Helm prints after an installation.
func IsNotes(f userfile.File) bool {
	return strings.HasSuffix(filepath.ToSlash(f.Name), "templates/NOTES.txt")
}
