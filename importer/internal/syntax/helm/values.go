package helm

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Reader keeps the files of values until the templates and the published charts have read them.
type Reader struct {
	*userfile.Set
	charts     []*Chart
	valueFiles []valueFile
	helmfiles  []userfile.File
	// installs are those of Terraform and Kustomize, which run before all files of values are known.
	installs []install
	// otherInstalls are Terraform's releases of charts that are not published ones.
	otherInstalls []install
	templates     []ownTemplate
	// copies has what copyIn has found, by absolute path.
	copies map[string]*chartCopy
}

// NewReader returns a reader without files.
func NewReader(files *userfile.Set, charts []*Chart) *Reader {
	return &Reader{Set: files, charts: charts, copies: map[string]*chartCopy{}}
}

// chartWith returns the published chart that has the keys of some values, or nil.
func (r *Reader) chartWith(values *tree.Node, isKafka bool) *Chart {
	return lists.First(r.charts, func(c *Chart) bool { return c.HasValues(values, isKafka) })
}

// valueFile is a file of values for a Helm chart.
type valueFile struct {
	userfile.File
	place
	root *tree.Node
	// used is set once a chart's templates have read the file, or have named it.
	used bool
	// isInstalled is set once a release has read the file.
	isInstalled bool
}

// place is where a file lies. chart is the nearest chart above it, or else its directory.
type place struct {
	chart                                string
	absolute, absoluteChart, absoluteDir string
	isInChart                            bool
}

func (r *Reader) placeOf(f userfile.File) place {
	return userfile.Derive(r.Set, f, func() place {
		chart := userfile.ChartOf(f.Name)
		absolute := userfile.Absolute(f.Name)
		return place{chart, absolute, userfile.Absolute(chart), filepath.Dir(absolute), userfile.IsChart(chart)}
	})
}

func (r *Reader) parseValues(f userfile.File) (*tree.Node, error) {
	documents, err := r.ParseYAML(f, func(string) bool { return true })
	return cmp.Or(documents...), err
}

// AddValueFile also takes a helmfile.
func (r *Reader) AddValueFile(f userfile.File) {
	if IsHelmfile(f) {
		r.helmfiles = append(r.helmfiles, f)
		return
	}
	root, err := r.parseValues(f)
	if err != nil && f.Found && r.Values <= userfile.ValuesMax {
		r.NameUnread(f)
		return
	}
	r.Failed = cmp.Or(r.Failed, err)
	r.valueFiles = append(r.valueFiles, valueFile{File: f, place: r.placeOf(f), root: root})
}

// isDefaultOf, like the other methods of a valueFile, takes the absolute path of a chart.
func (v valueFile) isDefaultOf(chart string) bool {
	return v.absoluteDir == chart && userfile.BaseName(v.Name) == "values"
}

// isNamedFor reports whether the user has named the file, and it is not in another chart.
func (v valueFile) isNamedFor(chart string) bool {
	return !v.Found && !v.isDefaultOf(chart) && (v.absoluteChart == chart || !v.isInChart)
}

// valuesOfChart merges a chart's values.yaml and the files of values that the user has named or chosen. If there is no such file, it
// also returns the variants: the files that Helm would read on request.
func (r *Reader) valuesOfChart(path string) (merged *tree.Node, variants []valueFile) {
	chart := userfile.Absolute(path)
	use := func(v *valueFile) {
		v.used = true
		merged = tree.Merge(merged, v.root)
		r.Files = append(r.Files, v.Name)
	}
	for i, v := range r.valueFiles {
		if v.isDefaultOf(chart) {
			use(&r.valueFiles[i])
		}
	}
	if parent := parentChartOf(path); parent != "" {
		ofParent, further := r.valuesOfChart(parent)
		key := r.asDependency(path).key
		merged = tree.Merge(merged, sectionFor(ofParent, key))
		for _, v := range further {
			if v.root = sectionFor(v.root, key); v.root != nil {
				variants = append(variants, v)
			}
		}
	}
	defaults, isSettled := merged, r.IsRenderedChart(path)
	for i, v := range r.valueFiles {
		isFor := v.mayBeFor(chart, defaults)
		isChosen := isFor && r.IsChosen(v.File)
		isSettled = isSettled || isChosen || v.isNamedFor(chart)
		switch {
		case v.isDefaultOf(chart):
		case isChosen || v.isNamedFor(chart):
			use(&r.valueFiles[i])
		case isFor:
			r.valueFiles[i].used = true
			variants = append(variants, v)
		}
	}
	if isSettled {
		return merged, nil
	}
	return merged, variants
}

var usedValue = regexp.MustCompile(`\.Values((?:\.\w+)*)`)

// noteVariants notes the variants that set a value of a template, or anything of Kafka's. The others cannot change the cluster.
// reach is what the template sets.
func (r *Reader) noteVariants(template userfile.File, variants []valueFile, reach fact.Reach) {
	uses := usedValue.FindAllStringSubmatch(template.Text, -1)
	for _, v := range variants {
		setsValue := slices.ContainsFunc(uses, func(use []string) bool { return v.root.Get(strings.Split(use[1], ".")[1:]...) != nil })
		_, own := r.SettingsOf(v.File)
		if setsValue {
			own |= reach
		}
		if v.root.Get("kafka") != nil { // it may be a subchart
			own |= fact.OfCluster
		}
		r.noteVariant(v, r.placeOf(template).absoluteChart, own)
	}
}

// noteVariant takes the absolute path of a chart, and what the variant could change there.
func (r *Reader) noteVariant(v valueFile, chart string, reach fact.Reach) {
	if reach == 0 {
		return
	}
	top := topChartOf(chart)
	r.Variants[v.At(0)] = []string{v.Name}
	if i := slices.IndexFunc(r.valueFiles, func(other valueFile) bool { return other.isDefaultOf(top) }); i >= 0 {
		r.Variants[v.At(0)] = []string{r.valueFiles[i].Name, v.Name}
	}
	within := lists.AppendNew([]string{filepath.Join(chart, "values.yaml")}, filepath.Join(top, "values.yaml"))
	r.gapOnce(fact.Note{
		At: v.At(0), Reach: reach | fact.Overrides, Within: strings.Join(within, listSeparator),
		Text: "Helm reads these values only on request. Run: " + r.CommandWith(v.Name),
	})
}

const listSeparator = string(filepath.ListSeparator)

// gapOnce widens the reach of a gap with the same text, if there is one.
func (r *Reader) gapOnce(gap fact.Note) (isNew bool) {
	i := slices.IndexFunc(r.List, func(n fact.Note) bool { return n.Text == gap.Text })
	if gap.Severity = fact.Gap; i >= 0 {
		r.List[i].Literals += gap.Literals
		r.List[i].Reach |= gap.Reach
		r.List[i].Within = strings.Join(lists.AppendNew(filepath.SplitList(r.List[i].Within), filepath.SplitList(gap.Within)...), listSeparator)
	} else {
		r.Append(gap)
	}
	return i < 0
}

// mayBeFor reports whether a file is in a chart, or is in no chart and has only keys of that chart.
func (v valueFile) mayBeFor(chart string, defaults *tree.Node) bool {
	if v.absoluteChart == chart {
		return true
	}
	isForeign := func(key string) bool { return defaults.Get(key) == nil }
	return v.root != nil && !v.isInChart && !slices.ContainsFunc(v.root.Keys, isForeign)
}

func (r *Reader) helmCommand(chart string) string {
	chart = topChartOf(chart)
	command, absolute, defaults := r.templateCommand(chart), userfile.Absolute(chart), r.chartFile(chart, "values.yaml")
	for _, v := range r.valueFiles {
		isChosen := v.mayBeFor(absolute, defaults) && !v.isDefaultOf(absolute) && r.IsChosen(v.File)
		if isChosen || v.isNamedFor(absolute) {
			command += " -f " + fact.Quoted(v.Name)
		}
	}
	return r.RenderCommand(command, chart)
}

// ReadReleases reads each installation of a published chart, and names those of other charts that concern Kafka.
func (r *Reader) ReadReleases() {
	for _, i := range r.installs {
		r.readInstall(i)
	}
	r.noteReleasesOfOwnCharts()
	for _, f := range r.helmfiles {
		r.readHelmfile(f)
	}
	for _, resource := range lists.Filter(r.Resources, IsRelease) {
		r.readRelease(resource)
	}
	r.readParents()
	r.readOtherValueFiles()
}

// readOtherValueFiles reads the values that nothing has used, if they are those of a published chart. Named files are merged in
// order. Each other file is a cluster of its own, on top of the values.yaml beside it.
func (r *Reader) readOtherValueFiles() {
	for _, path := range r.Request.Paths {
		if chart, _ := userfile.SplitPath(path); chart != "" && userfile.IsChart(chart) && r.IsRenderedChart(chart) {
			r.valuesOfChart(chart) // Helm has read them
		}
	}
	hasNamed, defaultsIn := map[string]bool{}, map[string]*tree.Node{}
	for _, v := range slices.Backward(r.valueFiles) {
		hasNamed[v.absoluteDir] = hasNamed[v.absoluteDir] || !v.Found
		if v.isDefaultOf(v.absoluteDir) {
			defaultsIn[v.absoluteDir] = v.root
		}
	}
	var named *tree.Node
	var lastNamed valueFile
	for _, v := range r.valueFiles {
		isTemplateOfInstall := len(r.installs) > 0 && r.Included[v.absolute]
		if v.used || isTemplateOfInstall || v.Found && hasNamed[v.absoluteDir] {
			continue
		}
		defaults := defaultsIn[v.absoluteDir]
		isOfSubchart := r.chartWith(defaults.Get("kafka"), true) != nil
		if v.Found && isOfSubchart && cmp.Or(v.root.Get("kafka"), v.root.Get("global")) == nil {
			r.NameUnread(v.File) // Helm gives a subchart only its own section and the global one
		} else if v.Found && defaults != nil && !r.isVariantOf(v, defaults) {
			r.NameUnread(v.File)
		} else if v.Found {
			r.readValues(v, tree.Merge(defaults, v.root))
		} else {
			named, lastNamed = tree.Merge(cmp.Or(named, defaults), v.root), v
		}
	}
	if lastNamed.Name != "" {
		r.readValues(lastNamed, named)
	}
}

// isVariantOf tells an environment's values from those of another chart that lie beside the defaults, such as ui-values.yaml.
func (r *Reader) isVariantOf(v valueFile, defaults *tree.Node) bool {
	sharesKey := v.root != nil && slices.ContainsFunc(v.root.Keys, func(key string) bool { return defaults.Get(key) != nil })
	return v.isInChart || sharesKey || variantName.MatchString(filepath.Base(v.Name)) || r.chartWith(v.root, true) != nil
}

var variantName = regexp.MustCompile(`^values|prod|prd|stag|stg|dev|test|qa|uat`)

func isEnabled(subchart *tree.Node) bool {
	return subchart.Get("enabled") == nil || subchart.Get("enabled").IsTrue()
}

// readValues takes a file, and its values on top of the defaults beside it.
func (r *Reader) readValues(v valueFile, root *tree.Node) {
	if r.readPublished(v, root) {
		return
	}
	at, reach := r.SettingsOf(v.File)
	if section := root.Get(chartName); section != nil && r.dependsOnKafka(v.chart) {
		own := v.root.Get(chartName)
		switch {
		case isEnabled(section) && own != nil:
			at, reach = own.At.WholeLine(), fact.OfCluster
		case !isEnabled(section):
			reach &^= fact.OfCluster
		}
	}
	command := " -f " + fact.Quoted(v.Name)
	switch isLocalChart := userfile.IsRegular(filepath.Join(v.chart, "Chart.yaml")); {
	case reach != 0 && isLocalChart:
		r.Gap(at, reach, "these values need Helm. Run: %s", r.RenderCommand(r.templateCommand(v.chart)+command, v.chart))
	case root == nil || v.Found && !v.isInChart && !hasKeyOfCharts(root):
		r.NameUnread(v.File)
	case reach != 0 || !v.Found:
		r.Gap(cmp.Or(at, v.At(0)), cmp.Or(reach, fact.OfCluster), "these values need their chart. Run: %s",
			r.RenderCommand("helm template CHART"+command, v.Name))
	}
}

func (r *Reader) dependsOnKafka(chart string) bool {
	entries := tree.Listed(r.metadataOf(chart, "requirements.yaml", "Chart.yaml"), "dependencies")
	return slices.ContainsFunc(entries, func(entry *tree.Node) bool {
		return cmp.Or(entry.Get("alias"), entry.Get("name")).String() == chartName
	})
}

// keysOfCharts are found in the values of nearly every chart. Other tools, such as Jikkou, also call their input values.
var keysOfCharts = strings.Fields("image global resources replicaCount enabled service ingress persistence nameOverride fullnameOverride " +
	"affinity nodeSelector tolerations kafka")

func hasKeyOfCharts(values *tree.Node) (found bool) {
	values.Walk(func(n *tree.Node) {
		found = found || slices.ContainsFunc(n.Keys, func(key string) bool { return slices.Contains(keysOfCharts, key) })
	})
	return found
}

// readPublished reports whether some values are for a published chart that no file declares as a release or a dependency.
func (r *Reader) readPublished(v valueFile, root *tree.Node) bool {
	release := Release{At: v.At(0), Values: root, NewValues: slotIn(v.root, "")}
	var published *Chart
	switch own := r.copyIn(v.chart); {
	case own != nil:
		published, release.Version, release.Values = own.published, own.version, tree.Merge(own.defaults.root, root)
		release.Command = r.RenderCommand(r.templateCommand(v.chart)+" -f "+fact.Quoted(v.Name), v.chart)
	case userfile.IsRegular(filepath.Join(v.chart, "Chart.yaml")):
		return false
	default:
		if nested := root.Get(chartName); r.chartWith(nested, true) != nil {
			release.Values, release.NewValues = nested, slotIn(v.root, chartName)
		}
		isKafka := release.Values != root || !v.Found || userfile.MentionsKafka(v.Name)
		published = r.chartWith(release.Values, isKafka)
		if published != nil || isKafka {
			published = cmp.Or(published, r.applyScript(v, &release))
		}
	}
	if published == nil {
		return false
	}
	if release.Version == "" {
		release.Version = r.versionOfCopies(published)
	}
	template := "helm template " + published.Publisher + "/" + chartName + " --version " + fact.Quoted(cmp.Or(release.Version, "VERSION")) +
		" -f " + fact.Quoted(v.Name)
	release.Command = cmp.Or(release.Command, r.RenderCommand(template, v.Name))
	r.Files = append(r.Files, v.Name)
	r.readIfEnabled(published, release, release.Values.Get("enabled"))
	return true
}

// applyScript adds what the script that installs a file says. It returns the chart that the script names, or nil.
func (r *Reader) applyScript(v valueFile, release *Release) *Chart {
	type scripts []string
	for _, path := range userfile.Derive(r.Set, v.File, func() scripts { return scriptsAbove(v.Name) }) {
		script, _ := r.loadIfThere(path)
		if i, isFound := installInScript(script, v.Name); isFound {
			release.Version = i.Version
			release.Values = tree.Merge(release.Values, i.layers...)
			return r.publisherIn(i.source)
		}
	}
	return nil
}
