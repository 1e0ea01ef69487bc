package helm

import (
	"cmp"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// This file names each script and release that gives a chart of the user's further values. Which of them deploys production,
// and with which variables, only the user knows.

// ownTemplate is a template of Kafka's resources, and the paths of the values that it uses, such as .topic.replicas.
type ownTemplate struct {
	place
	uses []string
	// isRendered is set if Helm's output stands for the chart. Its files of values are then unknown, and only single values count.
	isRendered bool
}

func (t ownTemplate) usesValue(name string) bool {
	return slices.ContainsFunc(t.uses, func(use string) bool { return strings.Contains("."+name, use) })
}

// mayBeIn reports whether a release's chart can be the template's chart, or one above it. A computed name can be any chart.
func (t ownTemplate) mayBeIn(chart string) bool {
	name := filepath.Base(chart)
	return strings.ContainsAny(name, ".{") || slices.Contains(strings.Split(filepath.ToSlash(t.absoluteChart), "/"), name)
}

// mayName reports whether a path, which is relative to an unknown directory, can lead to a file.
func mayName(path, absolute string) bool {
	return strings.HasSuffix(filepath.ToSlash(absolute), "/"+unknownStart.ReplaceAllString(path, ""))
}

// isFurtherFile reports whether a path names a file of values that is not the default of the template's chart.
func (r *Reader) isFurtherFile(t ownTemplate, path string) bool {
	return !t.isRendered && slices.ContainsFunc(r.valueFiles, func(v valueFile) bool {
		return v.absoluteChart == t.absoluteChart && !v.isDefaultOf(t.absoluteChart) && mayName(path, v.absolute)
	})
}

// noteFurtherValues adds one gap for each source, which is a script or a release.
func (r *Reader) noteFurtherValues(t ownTemplate, source string, at fact.Origin) {
	cure := "If those are not the values that were read, add them to: " + r.helmCommand(t.chart)
	if t.isRendered {
		cure = "Render the chart with the same values, and then accept this gap."
	}
	text := "Helm gets further values from " + source + ", which is not run. " + cure
	r.gapOnce(fact.Note{At: at, Within: filepath.Join(t.absoluteChart, "values.yaml"), Text: text})
}

// noteScripts names each script or pipeline that gives Helm a value which a template uses, or a further file of the chart's values.
// It keeps the template for noteRelease.
func (r *Reader) noteScripts(template userfile.File) {
	t := ownTemplate{place: r.placeOf(template)}
	t.isRendered = r.IsRenderedChart(t.chart)
	for _, use := range usedValue.FindAllStringSubmatch(template.Text, -1) {
		t.uses = lists.AppendNew(t.uses, use[1])
	}
	r.templates = append(r.templates, t)
	givesValue := func(flag []string) bool {
		argument := withoutQuotes.Replace(flag[2])
		return strings.HasPrefix(flag[1], "--set") && t.usesValue(strings.ReplaceAll(argument, ",", ".")) || r.isFurtherFile(t, argument)
	}
	type scripts []userfile.File
	for _, f := range userfile.Derive(r.Set, userfile.File{Name: t.absoluteChart}, func() scripts { return r.scriptsWithHelm(template) }) {
		for i, line := range strings.Split(f.Text, "\n") {
			if slices.ContainsFunc(helmFlag.FindAllStringSubmatch(line, -1), givesValue) && !userfile.CommentLine.MatchString(line) {
				r.noteFurtherValues(t, f.Name, f.At(i+1))
			}
		}
	}
}

// releaseFile matches the files of Argo CD, Flux, K3s and helmfile. They need not mention Kafka to deploy a chart that has it.
var releaseFile = regexp.MustCompile(`\bkind"?: *["']?(Application(Set)?|HelmRelease|HelmChart)\b|(?m:^releases:)`)

func (r *Reader) noteReleasesOfOwnCharts() {
	for _, path := range slices.Sorted(maps.Keys(r.Loaded)) {
		f := r.Loaded[path]
		if r.IsTemplateOfChart(f) && userfile.HasStrimziKind(f.Text) && r.IsRenderedChart(r.placeOf(f).chart) {
			r.noteScripts(f)
		}
	}
	if len(r.templates) == 0 {
		return
	}
	documents := lists.Filter(r.Resources, IsRelease)
	for _, path := range slices.Sorted(maps.Keys(r.Loaded)) {
		if f := r.Loaded[path]; releaseFile.MatchString(f.Text) && !r.IsInDocs(f.Name) {
			parsed, _ := r.ParseYAML(f, releaseFile.MatchString) // a template is among the resources, or else is named as unread
			documents = append(documents, parsed...)
		}
	}
	installs := r.otherInstalls
	for _, d := range documents {
		spec := cmp.Or(d.Get("spec", "template", "spec"), d.Get("spec"))
		for _, source := range append([]*tree.Node{spec, spec.Get("source")}, spec.Get("sources").Items()...) {
			i := r.installOf(d, source)
			i.chart = cmp.Or(i.chart, source.Get("path").String())
			installs = append(installs, i)
		}
		for _, release := range tree.Listed(d, "releases") {
			installs = append(installs, installInHelmfile(release))
		}
	}
	for _, i := range installs {
		if i.chart != "" && !r.IsRendered(i.At.String()) {
			r.noteRelease(i)
		}
	}
}

// noteRelease names a release of a template's chart, unless the release gives the template exactly the values that were read.
func (r *Reader) noteRelease(i install) {
	source := "the release at " + i.At.String()
	for _, t := range lists.Filter(r.templates, func(t ownTemplate) bool { return t.mayBeIn(i.chart) }) {
		read := lists.Filter(r.valueFiles, func(v valueFile) bool {
			return v.absoluteChart == t.absoluteChart && slices.Contains(r.Files, v.Name)
		})
		for _, layer := range i.layers {
			if differs(layer, t, read) {
				r.noteFurtherValues(t, source, layer.At)
			}
		}
		isLeftOut := func(v valueFile) bool {
			return !v.isDefaultOf(t.absoluteChart) && !slices.ContainsFunc(i.layers, v.isNamedBy)
		}
		if i.isPartial || !t.isRendered && slices.ContainsFunc(read, isLeftOut) {
			r.noteFurtherValues(t, source, i.At)
		}
	}
}

// differs reports whether a release's layer is a file that was not read, or has a value that a template uses.
func differs(layer *tree.Node, t ownTemplate, read []valueFile) bool {
	if layer != nil && layer.Kind == yaml.ScalarNode {
		return !t.isRendered && !slices.ContainsFunc(read, func(v valueFile) bool { return v.isNamedBy(layer) })
	}
	return slices.ContainsFunc(layer.Flatten(""), func(value fact.Property) bool { return t.usesValue(value.Name) })
}

func (v valueFile) isNamedBy(layer *tree.Node) bool {
	return layer != nil && mayName(layer.Text, v.absolute)
}

func (r *Reader) scriptsWithHelm(template userfile.File) (scripts []userfile.File) {
	for _, path := range append(slices.Sorted(maps.Keys(r.Loaded)), scriptsAbove(template.Name)...) {
		f, _ := r.loadIfThere(path)
		if strings.Contains(strings.ToLower(f.Text), "helm") && filepath.Ext(path) != ".md" && !IsNotes(f) && !r.IsInDocs(f.Name) {
			scripts = append(scripts, f)
		}
	}
	return scripts
}
