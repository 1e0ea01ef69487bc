package clusterfile

import (
	"cmp"
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Tree is every cluster and environment of some files.
type Tree struct {
	// Clusters has production first. Each one's Request.Cluster selects it.
	Clusters    []*inventory.Description
	Development []*inventory.Description
	// Stopped has the clusters whose brokers are scaled to zero.
	Stopped []*inventory.Description
	// Unread has a gap for all that may be a cluster and could not be read.
	Unread fact.Notes
	// DeclaresCluster has those files of Unread that plainly declare a cluster.
	DeclaresCluster map[string]bool
	// Skipped has the values of --cluster for which there was no time.
	Skipped []string
}

// ReadEach makes every choice that Read would leave to the user. Its error is about a flag, about a file that the user has named,
// or about files that have nothing about Kafka.
func ReadEach(paths []string, options userfile.Options) (*Tree, error) {
	options.SkipsBrokenFiles = true
	options.Disk = cmp.Or(options.Disk, &userfile.Disk{})
	e := &explorer{paths: paths, options: options}
	if err := e.explore(options.Cluster, false); err != nil {
		return nil, err
	}
	if len(e.Clusters)+len(e.Stopped)+len(e.Unread.List)+len(e.Skipped) == 0 && (options.Cluster != "" || !e.nameSign()) {
		return nil, e.whyEmpty
	}
	hasDeployment := e.hasDeployment()
	e.Clusters = slices.DeleteFunc(e.Clusters, func(d *inventory.Description) bool {
		isLeftOut := !e.isSelected(d) && isForDevelopment(d, hasDeployment)
		if isLeftOut {
			e.Development = append(e.Development, d)
		}
		return isLeftOut
	})
	if options.Cluster == "" {
		e.addStandardClusters()
	}
	for _, d := range e.Stopped { // what could not be read of such a cluster does not matter
		e.Unread.Drop(func(gap fact.Note) bool { return gap.At.File == d.Cluster.At.File && gap.Reach&fact.Overrides != 0 })
	}
	for _, d := range slices.Concat(e.Development, e.Stopped) {
		e.keepUnreadCharts(d)
	}
	if len(e.Unread.List) > 1 {
		e.findDeclarations()
	}
	slices.SortStableFunc(e.Clusters, func(a, b *inventory.Description) int { return urgency(a) - urgency(b) })
	return &e.Tree, nil
}

// addStandardClusters checks the topics and the clients that none of the checked clusters has.
func (e *explorer) addStandardClusters() {
	hasDeployed := slices.ContainsFunc(e.Clusters, func(d *inventory.Description) bool { return !d.LeavesOutDeployed })
	if !hasDeployed && len(e.Clusters)+len(e.Development)+len(e.Stopped) > 0 {
		e.tryChoice(inventory.StandardCluster, false)
		return
	}
	for _, d := range slices.Clone(e.Clusters) {
		if d.ForOtherTopics != "" && !slices.Contains(e.tried, d.ForOtherTopics) {
			e.tryChoice(d.ForOtherTopics, true) // the choice has the cluster's file of values
		}
	}
}

// keepUnreadCharts is for a cluster that is left out. With its values, another chart may have brokers that could not be read.
func (e *explorer) keepUnreadCharts(local *inventory.Description) {
	for _, gap := range local.Notes.Gaps() {
		isHere := func(n fact.Note) bool { return n.At.File == gap.At.File }
		hasIt := func(d *inventory.Description) bool { return slices.ContainsFunc(d.Notes.Gaps(), isHere) }
		isOfOther := gap.Within != "" && !strings.Contains(gap.Within, userfile.Absolute(local.Cluster.At.File))
		isNamed := slices.ContainsFunc(e.Clusters, hasIt) || slices.ContainsFunc(e.Unread.List, isHere)
		isTemplate := strings.Contains(filepath.ToSlash(gap.At.File), "templates/")
		if gap.Reach&fact.OfBrokers != 0 && isOfOther && isTemplate && !isNamed {
			e.Unread.Append(gap)
		}
	}
}

func (e *explorer) isSelected(d *inventory.Description) bool {
	return e.options.Cluster != "" || slices.ContainsFunc(e.paths, func(path string) bool {
		if e.options.Disk.IsLog(path) { // which selects no cluster but its own
			return e.options.Disk.IsLog(d.Cluster.At.File)
		}
		return isFileOf(d, path)
	})
}

func (e *explorer) hasDeployment() bool {
	return slices.ContainsFunc(e.Clusters, func(d *inventory.Description) bool {
		return !d.HasNoBrokers() && !looksLocal(d) && !saysItIsLocal(d)
	})
}

func isFileOf(d *inventory.Description, path string) bool {
	source, output := userfile.SplitPath(path)
	return source != "" || path == "-" || d.Cluster.At.File != "" && userfile.Absolute(output) == userfile.Absolute(d.Cluster.At.File)
}

type explorer struct {
	Tree
	paths   []string
	options userfile.Options
	tried   []string
	// whyEmpty is the error of the last choice that has left nothing.
	whyEmpty error
}

// explore reads the clusters that a value of --cluster leaves. Once a file of variables or values is chosen, it chooses no second one.
func (e *explorer) explore(choice string, hasVariant bool) error {
	e.tried = append(e.tried, choice)
	options := e.options
	options.Cluster, options.IsExploring = choice, choice != e.options.Cluster
	d, err := Read(e.paths, options)
	if question, ok := errors.AsType[userfile.ChoiceError](err); ok && !slices.ContainsFunc(question.Choices, repeatsItsLastTerm) {
		e.answer(question, hasVariant)
		return nil
	}
	if empty, ok := errors.AsType[inventory.EmptyError](err); ok {
		found := len(e.Clusters)
		if !hasVariant {
			e.answer(userfile.ChoiceError{Choices: oneForEachName(empty.Variants)}, true)
		}
		if len(e.Clusters) == found {
			e.Unread.Append(empty.Gaps...)
		}
		e.whyEmpty = err
		return nil
	}
	switch {
	case err != nil:
		return err
	case len(d.Variants) > 0 && !hasVariant:
		e.answer(userfile.ChoiceError{Choices: oneForEachName(variantsOf(d))}, true)
	case d.HasNoBrokers() && !slices.Contains(strings.Split(choice, ","), inventory.StandardCluster):
		e.tryChoice(strings.TrimPrefix(choice+","+inventory.StandardCluster, ","), hasVariant)
	case d.Cluster.StoppedAt != fact.Origin{} && !e.isSelected(d):
		e.Stopped = append(e.Stopped, d)
	default:
		e.Clusters = append(e.Clusters, d)
	}
	return nil
}

// variantsOf selects the cluster by its place, because each variant may give it another name.
func variantsOf(d *inventory.Description) (choices []string) {
	for _, choice := range d.Variants {
		terms := strings.Split(choice, ",")
		if i := slices.Index(terms, d.Cluster.Name); i >= 0 {
			terms[i] = d.Cluster.At.String()
		}
		choices = append(choices, strings.Join(terms, ","))
	}
	return choices
}

// oneForEachName leaves out the values of further charts that the first file of their name brings with it.
func oneForEachName(choices []string) (kept []string) {
	lastTerm := func(choice string) string { return choice[strings.LastIndex(choice, ",")+1:] }
	for _, choice := range choices {
		if !slices.ContainsFunc(kept, func(other string) bool { return userfile.ChoosesToo(lastTerm(other), lastTerm(choice)) }) {
			kept = append(kept, choice)
		}
	}
	return kept
}

// answer makes each choice, production first. Beside a deployment, it need not read a cluster whose file shows that it is local.
func (e *explorer) answer(question userfile.ChoiceError, hasVariant bool) {
	outline := func(choice string) *inventory.Description {
		d := &inventory.Description{Request: userfile.Request{Paths: e.paths, Cluster: choice}}
		if d.Cluster.At.File = question.Files[choice]; question.OfCompose[choice] {
			d.Cluster.ManagedBy = inventory.ByCompose
		}
		return d
	}
	choices := slices.Clone(question.Choices)
	slices.SortStableFunc(choices, func(a, b string) int { return urgency(outline(a)) - urgency(outline(b)) })
	for _, choice := range choices {
		if d := outline(choice); d.Cluster.At.File != "" && looksLocal(d) && !e.isSelected(d) && e.hasDeployment() {
			e.Development = append(e.Development, d)
		} else {
			e.tryChoice(choice, hasVariant)
		}
	}
}

// repeatsItsLastTerm reports whether a choice has been made before, and has not settled anything.
func repeatsItsLastTerm(choice string) bool {
	terms := strings.Split(choice, ",")
	return slices.Index(terms, terms[len(terms)-1]) < len(terms)-1
}

// loadedMax bounds the files of all readings together, and so their work to about ten seconds.
const loadedMax = 40_000

// tryChoice keeps an error in one cluster from ending the others.
func (e *explorer) tryChoice(choice string, hasVariant bool) {
	isOverdue := len(e.tried) > inventory.ChoicesMax || e.options.Disk.Loaded() > loadedMax && len(e.Clusters) > 0
	if isOverdue && !e.options.ReadsAll {
		e.Skipped = append(e.Skipped, choice)
	} else if err := e.explore(choice, hasVariant); err != nil {
		e.Unread.Gap(fact.Origin{}, 0, "--cluster %s: %v", choice, err)
	}
}

var (
	// A sampleName marks a cluster of any size as local, and a stageName only a single broker.
	sampleName = withWord(`local(host|dev)?|devcontainer|(system|integration)-?tests?|e2e|quick-?starts?|kind|minikube|k3d|` +
		`examples?|samples?|tutorials?|docs?|test[-_]?beds?|fixtures?|playground`)
	stageName = withWord(`dev(elopment)?|test(s|ing)?|ci|demos?`)
	// testSuite is a directory of tests at the top of a tree, with directories of its own. An environment named test lies deeper.
	testSuite      = regexp.MustCompile(`(^|,)(tests?|hack)/[^,]*/`)
	productionName = withWord(`prod|production|prd|live`)
)

func withWord(words string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)(^|[^a-z0-9])(` + words + `)($|[^a-z0-9])`)
}

// namesOf returns the names that the user has given a cluster and its directories, below the paths of the request.
func namesOf(d *inventory.Description) string {
	var terms []string
	for term := range strings.SplitSeq(d.Request.Cluster, ",") {
		terms = append(terms, filepath.Base(term))
	}
	if d.Cluster.ManagedBy == inventory.ByCompose { // the choice of another tool's overlay does not move a Compose file into production
		terms = slices.DeleteFunc(terms, func(term string) bool { return userfile.EnvironmentNamed(term) != "" })
		return strings.Join(append(terms, belowRequest(d, d.Cluster.At.File)), ",")
	}
	return strings.Join(append(terms, belowRequest(d, d.Cluster.At.File), d.Environment), ",")
}

func belowRequest(d *inventory.Description, path string) string {
	for _, root := range d.Request.Paths {
		if relative, err := filepath.Rel(root, path); err == nil && filepath.IsLocal(relative) {
			return filepath.ToSlash(relative)
		}
	}
	return filepath.ToSlash(path)
}

func isSampleName(names string) bool {
	return sampleName.MatchString(names) || testSuite.MatchString(names)
}

// isFixture reports whether a cluster is named as a sample or for tests, while the tree has a program of its own outside such
// directories. The tree is then about that program, and the cluster is not where the program runs.
func isFixture(d *inventory.Description) bool {
	isOwn := func(c inventory.Client) bool {
		isOfProgram := c.Code != nil || userfile.IsSpringName(c.At.File)
		return isOfProgram && !isSampleName(belowRequest(d, c.At.File))
	}
	isInCompose := d.Cluster.ManagedBy == inventory.ByCompose
	isForTests := isInCompose && stageName.MatchString(namesOf(d))
	return (isForTests || isSampleName(namesOf(d))) && slices.ContainsFunc(d.Clients, isOwn)
}

// hasOneBroker does not hold for a Compose file of single brokers with a mirror between them, which is a rehearsal of a failover.
func hasOneBroker(d *inventory.Description) bool {
	isRehearsal := len(d.Mirrors) > 0 && d.Cluster.ManagedBy == inventory.ByCompose
	return len(lists.Filter(d.Cluster.Nodes, func(n inventory.Node) bool { return n.Broker })) == 1 && !isRehearsal
}

// isOnlyInstallation reports whether a Compose file is how a product is installed: it is made to run for good, and nothing hints
// at development or at another deployment.
func isOnlyInstallation(d *inventory.Description) bool {
	hintsAtAnother := slices.ContainsFunc(d.Notes.Gaps(), func(n fact.Note) bool { return n.Reach&fact.OfBrokers != 0 })
	return d.Cluster.IsUnattended && !hintsAtAnother && !sampleName.MatchString(namesOf(d)) && !stageName.MatchString(namesOf(d))
}

// isForDevelopment weighs all signs. The topics of a platform show another deployment, though less surely than its cluster would.
func isForDevelopment(d *inventory.Description, hasDeployment bool) bool {
	isBesidePlatform := d.Cluster.ManagedBy == inventory.ByCompose && d.ForOtherTopics != ""
	switch {
	case saysItIsLocal(d):
		return true
	case !looksLocal(d):
		return false
	}
	return hasDeployment || isFixture(d) || (hasOneBroker(d) || isBesidePlatform) && !isOnlyInstallation(d)
}

// looksLocal reports whether a cluster runs on a developer's machine, or in tests. An environment named dev that has several
// brokers is a deployment like any other.
func looksLocal(d *inventory.Description) bool {
	names := namesOf(d)
	if productionName.MatchString(names) {
		return false
	}
	return d.Cluster.ManagedBy == inventory.ByCompose || isSampleName(names) || hasOneBroker(d) && stageName.MatchString(names) || isFixture(d)
}

// saysItIsLocal reports whether a cluster has an image that is made only for tests.
func saysItIsLocal(d *inventory.Description) bool {
	return d.Cluster.IsMarkedLocal && !productionName.MatchString(namesOf(d))
}

func urgency(d *inventory.Description) int {
	switch names := namesOf(d); {
	case productionName.MatchString(names):
		return 0
	case looksLocal(d):
		return 3
	case stageName.MatchString(names):
		return 2
	}
	return 1
}
