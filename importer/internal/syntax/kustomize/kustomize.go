// Package kustomize builds overlays, as far as their values keep a file and a line. It names every other step.
package kustomize

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/helm"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/kubernetes"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// This file finds the overlays of Kustomize, and chooses among them. Kustomize's own library does not build them here,
// because its output lacks the file and the line of each value.

// kustomizeFile is a kustomization, a file of resources or a patch. Overlays share its trees, and never change them.
type kustomizeFile struct {
	userfile.File
	documents []*tree.Node
	err       error
	// isPart is set if a kustomization lists the file.
	isPart bool
}

// kustomizations has the files of Kustomize by absolute path.
type kustomizations struct {
	*userfile.Set
	parsed map[string]*kustomizeFile
	helm   *helm.Reader
}

// Read keeps the resources of the chosen overlays, and returns the files that are part of no overlay.
func Read(r *userfile.Set, charts *helm.Reader, files []userfile.File) ([]userfile.File, error) {
	k := kustomizations{r, map[string]*kustomizeFile{}, charts}
	var builds []*kustomizeBuild
	for _, f := range files {
		if userfile.IsKustomization(f.Name) {
			b := &kustomizeBuild{kustomizations: k, top: k.open(f.Name), dir: filepath.Dir(f.Name)}
			b.objects = b.build(b.top, nil)
			b.objects = slices.DeleteFunc(b.objects, func(o *object) bool { return !kubernetes.MayConcernKafka(o.Inline()) })
			builds = append(builds, b)
		}
	}
	builds = slices.DeleteFunc(builds, func(b *kustomizeBuild) bool {
		isUnused := !b.top.isPart && kubernetes.KindOf(cmp.Or(b.top.documents...)) == "Component"
		if isUnused && (len(b.unapplied.List) > 0 || reachOf(b.objects) != 0) {
			r.Gap(b.top.At(0), fact.OfCluster, "no overlay lists this component. Name the overlay's directory.")
		}
		return b.top.isPart || isUnused
	})
	chosen, err := k.chooseOverlays(builds)
	for _, b := range chosen {
		if !r.IsRendered(b.top.Name) {
			b.keep()
		}
	}
	return slices.DeleteFunc(files, func(f userfile.File) bool { return r.Included[userfile.Absolute(f.Name)] }), err
}

// open returns nil if there is no such file.
func (k kustomizations) open(name string) *kustomizeFile {
	path := userfile.Absolute(name)
	if known := k.parsed[path]; known != nil {
		return known
	}
	f, isLoaded := k.Loaded[path]
	if !isLoaded {
		if f, isLoaded = k.LoadBeside(".", name); !isLoaded {
			return nil
		}
	}
	documents, err := k.ParseYAML(f, func(text string) bool { return !kubernetes.IsOfNoConcern(text) })
	k.Included[path] = true
	k.parsed[path] = &kustomizeFile{File: f, documents: documents, err: err}
	return k.parsed[path]
}

// openPart returns a resource's file, or the kustomization of its directory.
func (k kustomizations) openPart(entry *tree.Node) *kustomizeFile {
	for _, name := range []string{"", "kustomization.yaml", "kustomization.yml", "Kustomization"} {
		if part := k.open(filepath.Join(filepath.Dir(entry.At.File), entry.Text, name)); part != nil {
			return part
		}
	}
	return nil
}

// How exactly the user has named an overlay.
const (
	notChosen = iota
	chosenByEnvironment
	chosenByName
	chosenByPath
)

func (b *kustomizeBuild) choice() (best int) {
	for term := range strings.FieldsFuncSeq(b.Options.Cluster, func(c rune) bool { return c == ',' }) {
		environment := b.EnvironmentOf(b.top.Name)
		switch {
		case userfile.Absolute(term) == userfile.Absolute(b.dir):
			best = chosenByPath
		case term == filepath.Base(b.dir):
			best = max(best, chosenByName)
		case cmp.Or(userfile.EnvironmentSynonyms[term], term) == environment:
			best = max(best, chosenByEnvironment)
		default:
			continue
		}
		b.OverlayTerms[term] = environment
	}
	if !b.top.Found || b.IsRendered(b.top.Name) {
		return chosenByPath
	}
	return best
}

// precedence is lowest for the overlay that the first term of --cluster names. Then come those of the chosen
// environment, and then those of production.
func (b *kustomizeBuild) precedence() int {
	terms := strings.Split(b.Options.Cluster, ",")
	if i := slices.Index(terms, filepath.Base(b.dir)); i >= 0 {
		return i
	}
	environment := b.EnvironmentOf(b.top.Name)
	isOfEnvironment := func(term string) bool { return environment != "" && b.OverlayTerms[term] == environment }
	switch {
	case slices.ContainsFunc(terms, isOfEnvironment):
		return len(terms)
	case environment == "prod":
		return len(terms) + 1
	}
	return len(terms) + 2
}

// chooseOverlays leaves one of the overlays that build the same resource of Kafka's. Overlays that share none all apply.
func (k kustomizations) chooseOverlays(builds []*kustomizeBuild) ([]*kustomizeBuild, error) {
	users := map[fact.Origin][]*kustomizeBuild{}
	choices := map[*kustomizeBuild]int{}
	var ofKafka []fact.Origin
	rank := map[fact.Origin]int{}
	for _, b := range builds {
		choices[b] = b.choice()
		for _, at := range b.declarations {
			users[at] = lists.AppendNew(users[at], b)
		}
		for _, o := range b.objects {
			if own := o.rank(); own != unrelated {
				ofKafka = append(ofKafka, o.At)
				rank[o.At] = max(rank[o.At], own)
			}
		}
	}
	if k.followsCheck() { // the overlays of the brokers and topics are the environments, which the applications follow
		slices.SortStableFunc(ofKafka, func(a, b fact.Origin) int { return rank[b] - rank[a] })
	}
	lost := map[*kustomizeBuild]bool{}
	hasLost := func(b *kustomizeBuild) bool { return lost[b] }
	for _, at := range ofKafka {
		for _, b := range users[at] {
			lost[b] = lost[b] || slices.ContainsFunc(users[at], func(rival *kustomizeBuild) bool { return choices[rival] > choices[b] })
		}
	}
	for _, at := range ofKafka {
		left := slices.DeleteFunc(slices.Clone(users[at]), hasLost)
		if len(left) <= 1 || choices[left[0]] == chosenByPath {
			continue
		}
		kept := k.settle(left, rank[at], choices[left[0]])
		if kept == nil {
			return nil, askForOverlay(k.Set, at, left)
		}
		if !k.Options.SkipsBrokenFiles {
			k.Warn(kept.top.At(0), "other overlays build on %s too, and only this one is read. Add another to --cluster to read that one.", at.File)
		}
		for _, b := range left {
			lost[b] = b != kept
		}
	}
	return slices.DeleteFunc(builds, hasLost), nil
}

func (k kustomizations) followsCheck() bool {
	return k.Options.SkipsBrokenFiles || len(k.OverlayTerms) > 0
}

// How much a resource says about the cluster.
const (
	unrelated = iota
	ofApplication
	mayBeOfCluster
	ofOperator
)

func (o *object) rank() int {
	switch reach := o.reach(); {
	case reach == 0:
		return unrelated
	case reach&fact.OfCluster == 0:
		return ofApplication
	case kubernetes.IsOfOperator(o.Node):
		return ofOperator
	}
	return mayBeOfCluster
}

// settle returns the one of some rivals for a resource that a check reads, or nil if each rival is an environment of its own.
// An import that has chosen an overlay settles alike, so that it takes each value of --cluster that a check prints.
func (k kustomizations) settle(rivals []*kustomizeBuild, rank, choice int) *kustomizeBuild {
	if !k.followsCheck() {
		return nil
	}
	rivals = slices.Clone(rivals)
	slices.SortStableFunc(rivals, func(a, b *kustomizeBuild) int { return a.precedence() - b.precedence() })
	if rank == ofApplication {
		for _, b := range rivals {
			if !slices.ContainsFunc(rivals, b.differsFrom) {
				b.standsForAll = choice == notChosen
				return b
			}
		}
	}
	// Once a check has an environment, an application without an overlay for it makes no further environment. Overlays of a cluster
	// that one term selects, such as eu/prod and us/prod, are each checked.
	isNamedFirst := choice == chosenByName && rivals[0].precedence() < rivals[1].precedence()
	if len(k.OverlayTerms) > 0 && rank == ofApplication || isNamedFirst {
		return rivals[0]
	}
	return nil
}

// differsFrom reports whether a rival may say anything about Kafka that this overlay does not say in the same files.
// An overlay with a chart is an environment, and so differs from every rival.
func (b *kustomizeBuild) differsFrom(rival *kustomizeBuild) bool {
	if len(rival.charts) > 0 {
		return true
	}
	own := map[string]bool{}
	for _, o := range b.objects {
		own[o.content()] = true
	}
	hasOtherObject := slices.ContainsFunc(rival.objects, func(o *object) bool { return o.reach() != 0 && !own[o.content()] })
	hasOtherGap := slices.ContainsFunc(rival.unapplied.List, func(gap fact.Note) bool { return !slices.Contains(b.unapplied.List, gap) })
	return hasOtherObject || hasOtherGap
}

// content has the values of a resource and their files, without its metadata.
func (o *object) content() string {
	values := cmp.Or(o.Get("data"), o.Get("spec"))
	files := []string{o.At.String()}
	values.Walk(func(n *tree.Node) { files = lists.AppendNew(files, n.At.File) })
	return strings.Join(append(files, values.Inline()), "\n")
}

func askForOverlay(r *userfile.Set, shared fact.Origin, rivals []*kustomizeBuild) error {
	var commands, terms []string
	for _, b := range rivals {
		name := filepath.Base(b.dir)
		if slices.ContainsFunc(rivals, func(other *kustomizeBuild) bool { return other != b && filepath.Base(other.dir) == name }) {
			name = b.dir
		}
		terms = append(terms, name)
		commands = append(commands, r.CommandLine(r.Request.Paths, strings.TrimPrefix(r.Options.Cluster+","+name, ",")))
	}
	return r.AskForChoice("several Kustomize overlays build on "+shared.File+"; choose one", commands, terms)
}

// keep hands the resources to the readers, and names what was not applied.
func (b *kustomizeBuild) keep() {
	var files []string
	for _, o := range b.objects {
		b.Resources = append(b.Resources, o.Node)
		if environment := b.EnvironmentOf(b.top.Name); environment != "" && !b.standsForAll {
			b.Environments[userfile.Absolute(o.At.File)] = environment
		}
		o.Walk(func(t *tree.Node) {
			b.Files = lists.AppendNew(b.Files, t.At.File)
			files = lists.AppendNew(files, userfile.Absolute(t.At.File))
		})
	}
	tool := "kubectl kustomize "
	if b.needsHelm {
		tool += "--enable-helm "
	}
	command := b.RenderCommand(tool+fact.Quoted(b.dir), b.top.Name)
	for _, g := range b.unapplied.List {
		b.GapWithin(files, g.At, g.Reach, "%s. Run: %s", g.Text, command)
	}
	for _, c := range b.charts {
		b.helm.AddKustomizeChart(c.entry, command, b.changesResources, c.stopped)
	}
}
