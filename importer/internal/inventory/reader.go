package inventory

import (
	"cmp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Reader collects what the platforms declare, and then chooses one cluster.
type Reader struct {
	*userfile.Set
	Cluster Cluster
	Topics  []*Topic
	Groups  []*Group
	Clients []Client
	Sites   []Site
	Mirrors []Mirror
	// unmodelled has the file and the name of each property that a note has named as left out.
	unmodelled map[fact.Property]bool
	topics     map[string]*Topic
	candidates []*Candidate
	// Declared are the topics of all clusters and environments, before the choice.
	Declared []*Topic
	// Flows are the mirrors before the choice, and sourceAlias is set if the choice is of a mirror's source.
	Flows       []*Mirror
	sourceAlias string
	// environment is that of the choice.
	environment string
	// leavesOutDeployed and forOtherTopics are as in a Description.
	leavesOutDeployed bool
	forOtherTopics    string
	// BrokerFiles are the .properties files of nodes, and listed is the brokers that a tool has listed.
	BrokerFiles []Member
	Listed      Cluster
	Deployments []ClientContainer
	Logs        Logs
	// DeployedServers are Spring's bootstrap.servers in the containers that match no application.
	DeployedServers []fact.Fact[string]
}

// NewReader returns a reader that has nothing yet.
func NewReader(files *userfile.Set) *Reader {
	return &Reader{Set: files, topics: map[string]*Topic{}, unmodelled: map[fact.Property]bool{}}
}

// Offer adds a cluster to those among which the user chooses.
func (r *Reader) Offer(c Candidate) { r.candidates = append(r.candidates, &c) }

// Describe ends the reading.
func (r *Reader) Describe() (*Description, error) {
	if err := r.choose(); err != nil || r.Failed != nil {
		return nil, cmp.Or(r.Failed, err)
	}
	if r.isEmpty() && !r.standsInForGaps() {
		return nil, r.whyEmpty()
	}
	r.matchBootstrapServers()
	r.noteStopped()
	d := &Description{
		Request: r.Request, Files: r.Files, Notes: r.Notes, Selecting: r.Selecting,
		Cluster: r.Cluster, Topics: r.Topics, Groups: r.Groups, Clients: r.Clients, Sites: r.Sites, Mirrors: r.Mirrors,
		Environment: r.environment, Variants: r.variants(), LeavesOutDeployed: r.leavesOutDeployed, ForOtherTopics: r.forOtherTopics,
	}
	d.applyStandardCluster()
	return d, nil
}

// noteStopped finds a cluster whose brokers all have no replicas, unless a file that was not read could change their number.
func (r *Reader) noteStopped() {
	c := &r.Cluster
	hasBroker := slices.ContainsFunc(c.Nodes, func(n Node) bool { return n.Broker })
	mayBeScaled := slices.ContainsFunc(r.Gaps(), func(n fact.Note) bool { return n.Reach&fact.OfBrokers != 0 })
	if !hasBroker && !mayBeScaled {
		c.StoppedAt = cmp.Or(c.StoppedAt, c.zeroAt)
	}
	if c.StoppedAt != (fact.Origin{}) {
		r.Warn(c.StoppedAt, "the brokers are scaled to zero, so this Kafka does not run. The scenario has running brokers.")
	}
}

func (r *Reader) variants() (choices []string) {
	for _, gap := range r.Gaps() {
		choices = lists.AppendNew(choices, r.Narrowed(r.Variants[gap.At])...)
	}
	return choices
}

func (r *Reader) isEmpty() bool {
	return r.Cluster.At.File == "" && len(r.Cluster.Nodes)+len(r.Topics)+len(r.Groups)+len(r.Clients)+len(r.Mirrors) == 0
}

func (r *Reader) whyEmpty() error {
	var reasons []string
	for _, n := range r.List {
		reasons = append(reasons, n.Error())
	}
	if len(reasons) == 0 {
		reasons = []string{"simrun import --help lists the formats that it reads."}
	}
	title := "found no Kafka cluster, topic or client that can be read in " + strings.Join(r.Request.Paths, ", ")
	return EmptyError{userfile.ListError(title, reasons), r.Gaps(), r.variants()}
}

// EmptyError says that nothing about Kafka could be read.
type EmptyError struct {
	error
	// Gaps is empty if the files have nothing about Kafka.
	Gaps []fact.Note
	// Variants are as in a Description. One of them may switch Kafka on.
	Variants []string
}
