package inventory

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// A repository often has several clusters and environments. They are never mixed: the user chooses one.

// ChoicesMax bounds the clusters and environments that are read one after the other.
const ChoicesMax = 200

// Home is what tells the clusters and environments of a repository apart.
type Home struct {
	// Path is the file of a declaration, or the directory of its Terraform root or its application.
	Path string
	// Tool is what deploys the declaration, such as "terraform". A topic belongs to the nearest cluster of its tool.
	Tool string
}

// Candidate is a cluster that a file declares. Only the chosen one is built, so that the others cause no notes.
type Candidate struct {
	Name, Namespace string
	At              fact.Origin
	Home            Home
	Build           func() Cluster
	// Addresses reach the cluster, as HOST or HOST:PORT. Its services in Kubernetes follow from its name.
	Addresses []string
	// hasOmittedTopics is set if topics were left out because another cluster was chosen.
	hasOmittedTopics bool
}

func (c Candidate) fullName() string { return strings.TrimPrefix(c.Namespace+"/"+c.Name, "/") }

func (c Candidate) Path() string { return cmp.Or(c.Home.Path, c.At.File) }
func (t *Topic) path() string    { return cmp.Or(t.Home.Path, t.At.File) }
func (c Client) path() string    { return cmp.Or(c.Home.Path, c.At.File) }

// choose builds the one cluster that the files and --cluster leave, with its topics and clients.
func (r *Reader) choose() error {
	completing := r.addBrokerFileCandidates()
	r.offerLoggedCluster()
	r.matchEndpoints()
	chosen, environment, err := r.SelectCandidate()
	if err != nil {
		return err
	}
	r.environment = environment
	if chosen != nil {
		r.environment = cmp.Or(environment, r.EnvironmentOf(chosen.Path()))
	}
	isForeign := func(path string) bool { return !fact.MayEqual(r.EnvironmentOf(path), environment) }
	r.leaveOutDocsAndSamples(chosen)
	r.leaveOutApart(chosen)
	topics := r.takeTopics(chosen, isForeign)
	r.Clients = slices.DeleteFunc(r.Clients, func(c Client) bool { return isForeign(c.path()) })
	r.Flows = r.flowsIn(environment)
	if err := r.checkOneEnvironment(chosen, topics); err != nil {
		return err
	}
	if chosen != nil {
		r.Cluster = chosen.Build()
		if fact.IsTopicName(chosen.Name) { // and so holds no unresolved variable
			r.Cluster.Name = chosen.Name
		}
		if fact.IsTopicName(chosen.Namespace) {
			r.Cluster.Namespace = chosen.Namespace
		}
	}
	r.completeCluster(completing)
	r.Logs.remove(isForeign)
	r.addLoggedBrokers(chosen)
	r.addLoggedClients()
	r.addMirrors(chosen)
	if len(r.Clients) > userfile.ClientsMax {
		return fmt.Errorf("the files have more than %d producers and consumers; name the applications to check", userfile.ClientsMax)
	}
	r.addJavaDefaults()
	for _, t := range append(topics, r.Declared...) { // a cluster may bring its own topics
		if err := r.joinTopic(t); err != nil {
			return err
		}
	}
	r.addLoggedTopics()
	r.settleFrameworks()
	if chosen != nil && chosen.Home.Tool != ByCompose { // no Compose file can change such a cluster
		r.Drop(func(n fact.Note) bool {
			return n.Reach&^fact.Overrides == fact.OfBrokers && userfile.IsCompose(r.Loaded[userfile.Absolute(n.At.File)])
		})
	}
	if r.Options.Cluster != "" {
		r.Files = slices.DeleteFunc(r.Files, isForeign)
		r.Drop(func(n fact.Note) bool { return isForeign(n.At.File) || r.isComposeOfAnother(n.At.File, chosen) })
	}
	if len(lists.Filter(r.Cluster.Nodes, func(n Node) bool { return n.Broker })) > userfile.NodesMax {
		return r.Cluster.At.Errorf("the cluster has more than %d brokers, which is the limit of a scenario", userfile.NodesMax)
	}
	return nil
}

// isComposeOfAnother reports whether a Compose file runs only other clusters. Its services are then theirs too.
func (r *Reader) isComposeOfAnother(path string, chosen *Candidate) bool {
	runs := func(c *Candidate) bool { return c.Home.Tool == ByCompose && c.At.File == path }
	return slices.ContainsFunc(r.candidates, runs) && (chosen == nil || !runs(chosen) && chosen.Path() != path) && len(r.Mirrors) == 0
}

// SelectCandidate applies --cluster. It returns nil if no file declares a cluster.
func (r *Reader) SelectCandidate() (chosen *Candidate, environment string, err error) {
	left := slices.Clone(r.candidates)
	isNamed := false
	for term := range strings.FieldsFuncSeq(r.Options.Cluster, func(c rune) bool { return c == ',' }) {
		if ofOverlay, isOverlay := r.OverlayTerms[term]; isOverlay && len(r.matching(left, term)) == 0 {
			if ofOverlay == "" {
				continue
			}
			term = ofOverlay
		}
		matching := r.matching(left, term)
		named := cmp.Or(userfile.EnvironmentSynonyms[term], term)
		isEnvironment := slices.Contains(slices.Collect(maps.Values(r.Environments)), named)
		if isEnvironment {
			environment = named
		}
		switch {
		case len(matching) > 0:
			left = matching
			isNamed = isNamed || !isEnvironment
		case isEnvironment:
			left = slices.DeleteFunc(left, func(c *Candidate) bool { return r.EnvironmentOf(c.Path()) != "" })
		case slices.ContainsFunc(r.Flows, func(m *Mirror) bool { return m.Source == term }):
			r.sourceAlias = term
			left = r.candidatesOfSource(left)
		case term == StandardCluster:
			left = nil
		default:
			return nil, "", errors.New(r.askForCluster(fmt.Sprintf("--cluster %q: the files declare no such cluster or environment",
				term), left).Error())
		}
	}
	if source := r.sourceAmong(left, r.flowsIn(environment)); source != nil && r.sourceAlias == "" && (!isNamed || len(left) > 1) {
		r.sourceAlias = source.Alias
		left = slices.DeleteFunc(left, func(c *Candidate) bool { return c != source.declared })
	}
	switch len(left) {
	case 0:
		return nil, environment, nil
	case 1:
		if r.Options.Cluster != "" {
			environment = cmp.Or(environment, r.EnvironmentOf(left[0].Path()))
		}
		return left[0], environment, nil
	}
	return nil, "", r.askForCluster(fmt.Sprintf("the files declare %d clusters; choose one", len(left)), left)
}

// labels are the ways to name a cluster in --cluster, the plainest first.
func (r *Reader) labels(c *Candidate) []string {
	path := r.PlaceOfFile(c.Path())
	return []string{c.Name, c.fullName(), r.EnvironmentOf(path), filepath.Base(path), path, c.At.String()}
}

func (r *Reader) matching(candidates []*Candidate, term string) []*Candidate {
	return slices.DeleteFunc(slices.Clone(candidates), func(c *Candidate) bool {
		labels := append(r.labels(c), c.At.File)
		return !slices.Contains(labels, term) && !slices.Contains(labels, cmp.Or(userfile.EnvironmentSynonyms[term], filepath.Clean(term)))
	})
}

func (r *Reader) askForCluster(title string, candidates []*Candidate) error {
	lines, terms := make([]string, len(candidates)), make([]string, len(candidates))
	for i, c := range candidates {
		if terms[i] = c.At.String(); i > ChoicesMax { // the search for a plainer name takes long
			continue
		}
		isUnique := func(label string) bool {
			return label != "" && !strings.ContainsAny(label, "«,") && len(r.matching(r.candidates, label)) == 1
		}
		terms[i] = cmp.Or(lists.First(r.labels(c), isUnique), c.Name+","+c.Path())
		lines[i] = fmt.Sprintf("--cluster %s  (%s)", fact.Quoted(terms[i]), c.At)
	}
	question := r.AskForChoice(title, lines, terms)
	for i, choice := range question.Choices {
		question.Files[choice], question.OfCompose[choice] = candidates[i].At.File, candidates[i].Home.Tool == ByCompose
	}
	return question
}

// takeTopics returns the declared topics that are not those of another cluster or environment.
func (r *Reader) takeTopics(chosen *Candidate, isForeign func(path string) bool) (topics []*Topic) {
	onlyOmitted := map[string]bool{}
	for _, t := range r.Declared {
		onlyOmitted[t.At.File] = chosen == nil || t.At.File != chosen.At.File
	}
	for _, t := range r.Declared {
		owners := r.ownersOf(t)
		if isForeign(t.path()) || len(owners) > 0 && !slices.Contains(owners, chosen) {
			for _, owner := range owners {
				owner.hasOmittedTopics = true
			}
			continue
		}
		if len(owners) == 0 && r.leavesOutAsAnothers(t, chosen) {
			continue
		}
		if len(owners) > 1 {
			r.Warn(fact.Origin{File: t.At.File}, "these topics may be those of another cluster. The scenario has them.")
		}
		if len(owners) == 0 && t.Owner != nil && chosen != nil {
			r.Warn(fact.Origin{File: t.At.File}, "these topics are for a cluster that no file declares. The scenario has them.")
		}
		topics = append(topics, t)
		onlyOmitted[t.At.File] = false
	}
	r.dropUnmodelled(onlyOmitted)
	r.Declared = nil
	return withoutSpareFallbacks(topics)
}

// withoutSpareFallbacks keeps a fallback only if no file of this cluster declares its topic. Of several, it keeps the fewest replicas.
func withoutSpareFallbacks(topics []*Topic) []*Topic {
	kept := map[string]*Topic{}
	for _, t := range topics {
		other := kept[t.Name]
		if other == nil || other.IsFallback && (!t.IsFallback || t.Factor.Value < other.Factor.Value) {
			kept[t.Name] = t
		}
	}
	return slices.DeleteFunc(topics, func(t *Topic) bool { return t.IsFallback && kept[t.Name] != t })
}

// leavesOutAsAnothers takes a topic that no declared cluster owns, and notes it if the chosen cluster cannot have it.
// Another namespace alone proves nothing, because an operator can watch any namespace.
func (r *Reader) leavesOutAsAnothers(t *Topic, chosen *Candidate) bool {
	file := fact.Origin{File: t.At.File}
	switch {
	case chosen == nil:
		return false
	case t.IsOfPlatform && chosen.Home.Tool == ByCompose && !r.IsNamed(t.At.File):
		r.Warn(file, "these topics are left out: their platform creates them in its own cluster, and not in that of Compose.")
	case t.Owner != nil && chosen.Home.Tool == t.Home.Tool && fact.IsTopicName(t.Owner.Name) && !fact.MayEqual(t.Owner.Name, chosen.Name):
		r.Warn(file, "the topics for the cluster %s are left out, because this cluster has another name.", t.Owner.Name)
	default:
		return false
	}
	if !r.IsInDocs(t.At.File) {
		r.forOtherTopics = r.choiceOfStandardCluster()
	}
	return true
}

// dropUnmodelled removes the notes on the properties of omitted topics, which are read before the choice.
func (r *Reader) dropUnmodelled(files map[string]bool) {
	r.Drop(func(n fact.Note) bool {
		name, _, _ := strings.Cut(n.Text, " ")
		return files[n.At.File] && r.unmodelled[fact.Property{Name: name, At: fact.Origin{File: n.At.File}}]
	})
}

func (r *Reader) ownersOf(t *Topic) []*Candidate {
	return r.Nearest(t.path(), func(c *Candidate) bool {
		return t.Home.Tool != "" && c.Home.Tool == t.Home.Tool && t.Owner.Matches(c)
	})
}

// Nearest returns those of the eligible clusters that share the most of their path with a file, in the file's environment.
func (r *Reader) Nearest(path string, eligible func(*Candidate) bool) (list []*Candidate) {
	most := 0
	for _, c := range r.candidates {
		if !eligible(c) || !fact.MayEqual(r.EnvironmentOf(path), r.EnvironmentOf(c.Path())) || r.AreApart(path, c.Path()) {
			continue
		}
		shared := userfile.SharedDepth(r.PlaceOfFile(path), r.PlaceOfFile(c.Path()))
		if shared > most {
			list, most = nil, shared
		}
		if shared == most {
			list = append(list, c)
		}
	}
	return list
}

func (r *Reader) checkOneEnvironment(chosen *Candidate, topics []*Topic) error {
	examples := map[string]string{}
	for _, c := range r.Clients {
		examples[r.EnvironmentOf(c.path())] = c.path()
	}
	for _, t := range topics {
		examples[r.EnvironmentOf(t.path())] = t.path()
	}
	for _, m := range r.Flows {
		examples[r.EnvironmentOf(m.At.File)] = m.At.File
	}
	if chosen != nil {
		examples[r.EnvironmentOf(chosen.Path())] = chosen.Path()
	}
	delete(examples, "")
	if len(examples) <= 1 {
		return nil
	}
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(examples)) {
		choice := strings.TrimPrefix(r.Options.Cluster+","+name, ",")
		lines = append(lines, fmt.Sprintf("--cluster %s  (%s)", fact.Quoted(choice), examples[name]))
	}
	return r.AskForChoice(fmt.Sprintf("the files are of %d environments; choose one", len(examples)), lines,
		slices.Sorted(maps.Keys(examples)))
}
