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
	"github.com/windtunnel/windtunnel/importer/internal/syntax/cloud"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/kubernetes"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// This file finds the chart, its version and its values in the files of the tools that run Helm.

// IsRelease reports whether a resource is a HelmRelease of Flux, an Application of Argo CD or a HelmChart of K3s.
func IsRelease(resource *tree.Node) bool {
	kind := kubernetes.KindOf(resource)
	hasSource := cmp.Or(resource.Get("spec", "source"), resource.Get("spec", "sources")) != nil // other platforms have an Application too
	return kind == "HelmRelease" || kind == "HelmChart" || kind == "Application" && hasSource
}

func manifestCommand(release *tree.Node) string {
	if kubernetes.KindOf(release) == "Application" { // Argo CD installs no release of Helm
		return "argocd app manifests " + fact.Quoted(kubernetes.NameOf(release))
	}
	spec, name := release.Get("spec"), kubernetes.NameOf(release)
	target := spec.Get("targetNamespace").String()
	if kubernetes.KindOf(release) == "HelmChart" {
		return cloud.ManifestCommand(name, cmp.Or(target, kubernetes.NamespaceOf(release)))
	}
	if target != "" { // Flux then puts the namespace before the name
		name = target + "-" + name
	}
	return cloud.ManifestCommand(cmp.Or(spec.Get("releaseName").String(), name),
		cmp.Or(spec.Get("storageNamespace").String(), kubernetes.NamespaceOf(release)))
}

func (r *Reader) readRelease(release *tree.Node) {
	if r.IsRendered(release.At.String()) {
		return
	}
	spec := release.Get("spec")
	for _, source := range append([]*tree.Node{spec, spec.Get("source")}, spec.Get("sources").Items()...) {
		i, helm := r.installOf(release, source), cmp.Or(source.Get("helm"), source)
		if r.readInstall(i) {
			continue
		}
		reach := userfile.SettingsIn(helm)
		if filepath.Base(i.chart) == chartName {
			reach = fact.OfCluster
		}
		if reach != 0 && (len(i.layers) > 0 || i.chart != "" || i.isPartial) {
			r.Gap(release.At, reach|fact.Overrides, releaseNeedsHelm, i.Command)
		}
	}
}

// valuesKeys has the key of a release's values, by its kind.
var valuesKeys = map[string]string{"Application": "helm.valuesObject", "HelmRelease": "values"}

// installOf takes the spec of a release, or one of the sources of an Application.
func (r *Reader) installOf(release, source *tree.Node) (i install) {
	if source == nil {
		return i
	}
	i.At, i.Command = release.At, r.RenderCommand(manifestCommand(release), release.At.String())
	chart := cmp.Or(source.Get("chart", "spec"), source.Get("chart"))
	i.chart = cmp.Or(chart.Get("chart"), chart.Get("name"), chart, source.Get("chartRef", "name")).String()
	i.Version = cmp.Or(chart.Get("version"), source.Get("targetRevision"), source.Get("version")).String()
	i.source = source.Inline()
	if repository := r.referredTo(cmp.Or(source.Get("chartRef"), chart.Get("sourceRef"))); repository != nil {
		i.source += repository.Get("url").String()
		if source.Get("chartRef") != nil {
			i.chart = cmp.Or(repository.Get("url"), repository.Get("chart")).String()
			i.Version = cmp.Or(repository.Get("ref", "semver"), repository.Get("ref", "tag"), repository.Get("version")).String()
		}
	}
	if key := valuesKeys[kubernetes.KindOf(release)]; key != "" {
		i.NewValues = Slot{source.At, key}
	}
	r.addValues(&i, cmp.Or(source.Get("helm"), source))
	i.isPartial = i.isPartial || chart.Get("valuesFiles") != nil
	return i
}

// addValues takes the mapping in which a release has its values.
func (r *Reader) addValues(i *install, helm *tree.Node) {
	for _, path := range tree.Listed(helm, "valueFiles") {
		i.layers = append(i.layers, inRepository(path))
	}
	values := cmp.Or(helm.Get("valuesObject"), helm.Get("values"), helm.Get("valuesContent"))
	if values != nil && values.Kind == yaml.ScalarNode {
		var err error
		values, err = r.ParseDocument(values.Text, values.Before())
		i.isPartial = err != nil || values.String() != ""
	}
	if values != nil && values.Kind == yaml.MappingNode {
		i.layers = append(i.layers, values)
	}
	i.setEach(helm.Get("parameters"))
	for name, value := range helm.Get("set").Entries() {
		i.set(name, value)
	}
	i.isPartial = i.isPartial || cmp.Or(helm.Get("valuesFrom"), helm.Get("postRenderers")) != nil
}

// referredTo returns the spec of one of Flux's sources, or nil.
func (r *Reader) referredTo(reference *tree.Node) *tree.Node {
	if reference == nil {
		return nil
	}
	isSource := func(d *tree.Node) bool {
		return kubernetes.KindOf(d) == reference.Get("kind").String() && kubernetes.NameOf(d) == reference.Get("name").String()
	}
	return lists.First(r.Resources, isSource).Get("spec")
}

// inRepository rewrites Argo CD's $REF/PATH, which begins at the top of a repository, as a path from the Application's file.
func inRepository(path *tree.Node) *tree.Node {
	reference, rest, _ := strings.Cut(path.String(), "/")
	if !strings.HasPrefix(reference, "$") {
		return path
	}
	dir := userfile.Absolute(filepath.Dir(path.At.File))
	for range strings.Count(dir, string(filepath.Separator)) {
		if userfile.IsRegular(filepath.Join(dir, rest)) {
			break
		}
		rest = filepath.Join("..", rest)
	}
	return &tree.Node{At: path.At, Kind: yaml.ScalarNode, Text: rest}
}

var (
	releasesKey = regexp.MustCompile(`(?m)^releases:`)
	kafkaChart  = regexp.MustCompile(`(?m)\bchart: *["']?(\S*/kafka)["']? *($|[,}#])`)
)

// IsHelmfile reports whether helmfile would install a chart named kafka from a file.
func IsHelmfile(f userfile.File) bool {
	return strings.Contains(f.Text, "releases:") && releasesKey.MatchString(f.Text) && kafkaChart.MatchString(f.Text)
}

func (r *Reader) readHelmfile(f userfile.File) {
	command := r.RenderCommand("helmfile template -f "+fact.Quoted(f.Name), f.Name)
	documents, err := r.ParseYAML(f, func(string) bool { return true })
	needsHelm := func(at fact.Origin) {
		r.GapWithin(r.overriddenBy(f), at, fact.OfCluster|fact.Overrides, releaseNeedsHelm, command)
	}
	if err != nil {
		needsHelm(f.At(0))
	}
	root := tree.Merge(nil, documents...)
	for _, release := range tree.Listed(root, "releases") {
		i := installInHelmfile(release)
		i.Command = command
		for _, repository := range tree.Listed(root, "repositories") {
			if strings.HasPrefix(i.chart, repository.Get("name").String()+"/") {
				i.source = repository.Get("url").String()
			}
		}
		switch {
		case release.Get("installed").String() == "false":
		case r.readInstall(i):
			r.Files = append(r.Files, f.Name)
		case filepath.Base(i.chart) == chartName:
			needsHelm(i.At)
		}
	}
}

func installInHelmfile(release *tree.Node) install {
	i := install{Release: Release{At: release.At, Version: release.Get("version").String()}}
	i.chart, i.layers = release.Get("chart").String(), tree.Listed(release, "values")
	i.setEach(release.Get("set"))
	hasUnreadKey := slices.ContainsFunc(unreadHelmfileKeys, func(key string) bool { return release.Get(key) != nil })
	i.isPartial = i.isPartial || hasUnreadKey || hasTemplate(release.Get("values"))
	return i
}

// changesManifests matches the keys with which helmfile changes what a chart has rendered.
var changesManifests = regexp.MustCompile(`strategicMergePatches|jsonPatches|transformers|postRenderer`)

// overriddenBy returns the absolute paths of the values, if a helmfile only gives values to charts of this tree.
// The literals of their templates then hold.
func (r *Reader) overriddenBy(helmfile userfile.File) []string {
	files := []string{userfile.Absolute(helmfile.Name)}
	for _, parts := range kafkaChart.FindAllStringSubmatch(helmfile.Text, -1) {
		if !userfile.IsChart(filepath.Join(filepath.Dir(helmfile.Name), parts[1])) || changesManifests.MatchString(helmfile.Text) {
			return nil
		}
	}
	for _, v := range r.valueFiles {
		files = append(files, v.absolute)
	}
	return files
}

var unreadHelmfileKeys = strings.Fields("valuesTemplate setTemplate setString inherit strategicMergePatches jsonPatches transformers")

// hasTemplate finds {{ }} in a text, and outside quotes, where YAML takes it for a mapping without a key.
func hasTemplate(t *tree.Node) (found bool) {
	t.Walk(func(n *tree.Node) { found = found || strings.Contains(n.Text, "{{") || slices.Contains(n.Keys, "") })
	return found
}

// TakesKustomizeChart reports whether an entry of Kustomize's helmCharts is a published chart.
func (r *Reader) TakesKustomizeChart(entry *tree.Node) bool {
	return entry.Get("name").String() == chartName && r.publisherIn(entry.Get("repo").String()) != nil
}

// AddKustomizeChart keeps such an entry. isChanged is set if an overlay may change the chart's resources. stopped is as in a Release.
func (r *Reader) AddKustomizeChart(entry *tree.Node, command string, isChanged bool, stopped map[string]fact.Origin) {
	i := install{Release: Release{At: entry.At, Version: entry.Get("version").String(), Command: command}}
	i.chart, i.source, i.NewValues = chartName, entry.Get("repo").String(), slotIn(entry, "valuesInline")
	i.layers = append([]*tree.Node{entry.Get("valuesFile"), entry.Get("valuesInline")}, tree.Listed(entry, "additionalValuesFiles")...)
	i.isPartial = isChanged || cmp.Or(entry.Get("valuesMerge").String(), "override") != "override"
	i.Name, i.Stopped = entry.Get("releaseName").String(), stopped
	known := slices.IndexFunc(r.installs, func(other install) bool { return other.At == i.At })
	if known < 0 {
		r.installs = append(r.installs, i)
		return
	}
	// Several overlays build on the entry. A workload runs if it runs in any of them.
	earlier := r.installs[known].Stopped
	maps.DeleteFunc(earlier, func(name string, _ fact.Origin) bool { return stopped[name] == fact.Origin{} })
	if i.isPartial {
		i.Stopped = earlier
		r.installs[known] = i
	}
}
