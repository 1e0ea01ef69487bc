package deployment

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/check/logread"
	"github.com/windtunnel/windtunnel/internal/run/real/franzload"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
	"github.com/windtunnel/windtunnel/reports"
)

// Config is what a rehearsal needs besides its scenario.
type Config struct {
	Access
	// Client is connected to the cluster at Seeds, the addresses that the user has given.
	Client *kgo.Client
	Seeds  []string
	// Imported has the cluster's release and properties.
	Imported spec.Cluster
	Commands *Commands
	// Prefix begins the names of the topics and groups. A random word follows it, unless IsTimelineOnly is set.
	Prefix string
	// IsTimelineOnly is set if a load test of the user's sends the load. simrun then creates and deletes no topic and no group.
	IsTimelineOnly bool
}

// Rehearsal is one run of a scenario on a deployment. The caller calls Prepare, shows Plan, runs the load from Begin on, and then calls
// Heal and Close. Beside a load test of the user's, RunTimeline takes the place of Begin and the load.
type Rehearsal struct {
	*session
	// Scenario is the user's scenario on the deployment's nodes, for the simulation.
	Scenario *spec.Scenario
	// Compiled is its plan, with the deployment's node ids.
	Compiled *plan.Cluster

	layout         *layout
	prefix         string
	isTimelineOnly bool
	abort          context.CancelCauseFunc // nil before Begin

	guarding sync.Mutex // held from the check of a fault until the journal has the fault
	guard    guard

	// written is the plan of the scenario as the user wrote it, whose thresholds have no prefix in their names.
	written *plan.Cluster
	// ownProperties are the names under the scenario's brokers.config, which the cluster's replace.
	ownProperties []string
	// openPorts are the nodes that a kill has silenced, but whose ports did not refuse connections. The session's lock protects it.
	openPorts []Node
	// lasting has the verb and the target of each fault without an end. The session's lock protects it.
	lasting []reports.Fault
}

// Check returns what no deployment can run of a scenario, or of its timeline beside a load test.
func Check(s *spec.Scenario, isTimelineOnly bool) error {
	if len(s.Clusters) > 0 {
		return errors.New("a deployment is one cluster; describe it under the key cluster")
	}
	p := plan.Compile(s).Only().FullSize
	if reasons := support.Refusals(p, support.Deployment); len(reasons) > 0 {
		return errors.New("this scenario cannot run on a deployment:\n  " + strings.Join(reasons, "\n  "))
	}
	if err := checkTimelineOnly(p.Timeline); isTimelineOnly && err != nil {
		return err
	}
	return cmp.Or(p.NeedsProgram(), process.CheckSystem())
}

// Prepare reads the cluster and changes nothing. It fails if the cluster is unhealthy, or if the scenario could hurt its other users.
func Prepare(ctx context.Context, s *spec.Scenario, c Config) (*Rehearsal, error) {
	reading, cancel := context.WithTimeout(ctx, requestLimit)
	defer cancel()
	cluster, err := readCluster(reading, c.Client)
	if err != nil {
		return nil, err
	}
	cluster.Seeds = c.Seeds
	if err := cluster.placeControllers(c.Commands.Controllers); err != nil {
		return nil, err
	}
	r := &Rehearsal{layout: newLayout(cluster, s.Cluster.Zones), prefix: c.Prefix, isTimelineOnly: c.IsTimelineOnly}
	if !c.IsTimelineOnly {
		r.prefix += strings.ToLower(rand.Text()[:6]) + "-"
	}
	if r.Scenario, err = r.layout.fit(s, c.Imported, r.prefix); err != nil {
		return nil, err
	}
	r.Compiled, r.written = r.layout.compile(r.Scenario), plan.Compile(s).Only().FullSize
	for _, kv := range lists.Without(s.Cluster.Brokers.Config, c.Imported.Brokers.Config) {
		r.ownProperties = append(r.ownProperties, kv.Name)
	}
	file, err := lockJournal(journalPath(c.JournalDir, cluster.ID))
	if err != nil {
		return nil, err
	}
	if r.session, err = newSession(c.Access, file, journal{Version: journalVersion, Cluster: cluster, Commands: c.Commands}); err != nil {
		return nil, err
	}
	if c.IsTimelineOnly && c.Prefix != "" { // without a prefix, the scenario may name topics that other clients use too
		r.loadTopics = r.topicNames()
	}
	r.guard = guard{r.session, map[string]int{}}
	if err := r.check(ctx); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

func (r *Rehearsal) check(ctx context.Context) error {
	if _, err := os.Stat(r.file.path); err == nil {
		return errors.New("an earlier run has not healed this cluster; run the command again")
	}
	if err := r.checkHealth(); err != nil {
		return fmt.Errorf("the cluster is not healthy, so simrun leaves it alone: %w", err)
	}
	return r.checkTimeline(ctx)
}

// ClusterID is what confirms the rehearsal.
func (r *Rehearsal) ClusterID() string { return r.Cluster.ID }

// Begin writes the journal. The returned context also ends if a command fails, and then has that failure as its cause.
func (r *Rehearsal) Begin(ctx context.Context) (context.Context, error) {
	err := r.update(func() {
		if r.isTimelineOnly {
			return
		}
		r.Topics = r.topicNames()
		for i := range r.Scenario.Workload.Consumers {
			r.Groups = lists.AppendNew(r.Groups, r.Scenario.Workload.Consumers[i].Group)
		}
	})
	if err != nil {
		return nil, err
	}
	ctx, r.abort = context.WithCancelCause(ctx)
	return ctx, nil
}

// Heal undoes all faults, deletes the topics and groups, and waits until the cluster is healthy. The error is a *HealingError.
func (r *Rehearsal) Heal() error {
	if r.abort == nil {
		return nil
	}
	r.abort(nil)
	return r.heal()
}

// Reach says how the load's clients connect.
func (r *Rehearsal) Reach() franzload.Cluster {
	return franzload.Cluster{Seeds: r.Cluster.addresses(), Login: r.Login, IDPrefix: r.prefix}
}

// Router returns a client that reads the metadata only from brokers without a fault.
func (r *Rehearsal) Router(client *kgo.Client) logread.Router {
	return router{client, r.healthyBrokers}
}

// Brokers lists the brokers by the scenario's names.
func (r *Rehearsal) Brokers() []plan.Node {
	return lists.Filter(r.Compiled.Nodes, func(n plan.Node) bool { return !n.Controller })
}

// BrokerIDs implements realadmin.Brokers.
func (r *Rehearsal) BrokerIDs() (ids []int32) {
	for _, n := range r.Brokers() {
		ids = append(ids, n.ID)
	}
	return ids
}

// Runs implements realadmin.Brokers.
func (r *Rehearsal) Runs(broker int32) bool {
	return broker >= 0 && !r.isUnder(broker, kill, stop, pause)
}

// Down implements realadmin.Brokers.
func (r *Rehearsal) Down() []int32 {
	return lists.Filter(r.BrokerIDs(), func(id int32) bool { return r.isUnder(id, kill, stop) })
}

// NotePlacement gives the simulation the replicas and leaders that the cluster has chosen for the topics.
func (r *Rehearsal) NotePlacement(m *kmsg.MetadataResponse) {
	placed, ids := *r.Scenario, r.BrokerIDs()
	placed.Topics = slices.Clone(placed.Topics)
	for _, t := range m.Topics {
		replicas := make(spec.Assignment, len(t.Partitions))
		for _, p := range t.Partitions {
			isNew := func(id int32) bool { return !slices.Contains(ids, id) }
			if p.Partition < 0 || int(p.Partition) >= len(replicas) || slices.ContainsFunc(p.Replicas, isNew) {
				return // a broker has joined since Prepare, and the simulation places the replicas itself
			}
			replicas[p.Partition] = p.Replicas
		}
		if own := placed.Topic(*cmp.Or(t.Topic, new(""))); own != nil {
			own.Replicas = renumber(replicas, func(id int32) int32 { return int32(slices.Index(ids, id)) + 1 })
		}
	}
	r.Scenario = &placed
}

func (r *Rehearsal) noteOpenPorts(nodes []Node) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.openPorts = lists.AppendNew(r.openPorts, nodes...)
}

// Note says which of the scenario's settings do not apply, or is "".
func (r *Rehearsal) Note() string {
	if len(r.ownProperties) == 0 {
		return ""
	}
	return "The cluster's own values apply, and not the scenario's, for " + strings.Join(r.ownProperties, ", ") + "."
}

// Describe adds the deployment to a result.
func (r *Rehearsal) Describe(res *reports.Result) {
	res.Against = "deployment"
	res.NotChecked = append(res.NotChecked, r.unconfirmedKills()...)
	for _, n := range r.Compiled.Nodes {
		role := "broker"
		if n.Controller {
			role = "controller"
		}
		res.Nodes = append(res.Nodes, reports.Node{Name: n.Name, Zone: n.Zone, Role: role})
	}
}

func (r *Rehearsal) unconfirmedKills() []string {
	if len(r.openPorts) == 0 {
		return nil
	}
	return []string{"that the command kill has ended the process of " + listNodes(r.openPorts) +
		": the port did not refuse connections, so a pause would have looked the same."}
}

// NotChecked names what a scenario describes, and what a run on a deployment does not show.
func NotChecked(s *plan.Cluster) (texts []string) {
	hasLibrary := slices.ContainsFunc(s.Workload.Producers, func(p spec.Producer) bool { return p.Client != "" }) ||
		slices.ContainsFunc(s.Workload.Consumers, func(c spec.Consumer) bool { return c.Client != "" })
	if hasLibrary {
		texts = append(texts, "the client libraries that the scenario names: every client is franz-go with their settings.")
	}
	return append(texts, unsyncedData(s)...)
}

func unsyncedData(s *plan.Cluster) []string {
	if !s.AnyEvent(spec.LosesPower) {
		return nil
	}
	return []string{"the loss of unsynced data in a power loss, unless your command kill cuts the power."}
}
