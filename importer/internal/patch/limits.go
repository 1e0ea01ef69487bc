package patch

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/windtunnel/windtunnel/importer/internal/clusterfile"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Limits says what the platform of a scenario's cluster lets a user change. A nil Limits permits every change.
type Limits struct {
	// locate reads the files, when the first question needs them.
	locate func() *locator
	src    Source
}

// NewLimits returns the limits of the source's scenario. Without the files, only the scenario's managed_by tells the platform.
func NewLimits(src Source) *Limits {
	src.Disk = cmp.Or(src.Disk, &userfile.Disk{})
	return &Limits{src: src, locate: sync.OnceValue(func() *locator {
		e := &editor{locator: locator{scenario: src.Scenario}, src: src, tree: newTree(src.Root)}
		e.first, _ = e.readPastBudget() // a patch says why the files cannot be read
		return &e.locator
	})}
}

// Refuses reports whether the platform refuses or ignores one of some properties, also in a new cluster.
func (l *Limits) Refuses(changes []reports.Change) bool {
	if l == nil {
		return false
	}
	s := l.src.Scenario
	return slices.ContainsFunc(parseChanges(s, layoutOf(s), changes), func(c change) bool {
		return c.isProperty && c.isOfPlatform() && l.locate().limitOf(c, 0).Verdict == inventory.Refused
	})
}

// Brokers returns the least number of brokers, from a wanted number on, that the platform accepts in a number of zones.
func (l *Limits) Brokers(wanted, zones int) int {
	const moreMax = 6
	for count := wanted; l != nil && count < wanted+moreMax; count++ {
		c := change{Change: reports.Change{Value: strconv.Itoa(count)}, kind: ofCluster, name: brokers}
		if l.locate().limitOf(c, zones).Verdict != inventory.Refused {
			return count
		}
	}
	return wanted
}

// Instead returns, for each cure, what the user must do in place of the edits that a running cluster does not take.
func (l *Limits) Instead(cures ...[]reports.Change) [][]string {
	sentences := make([][]string, len(cures))
	if l == nil {
		return sentences
	}
	parsed, zones := parseCures(l.src.Scenario, cures)
	for i, changes := range parsed {
		for _, c := range lists.Filter(changes, change.isOfPlatform) {
			if limit := l.locate().limitOf(c, zones); limit.Verdict == inventory.Manual && !l.locate().isAutomatic(c) {
				sentences[i] = lists.AppendNew(sentences[i], limit.Text)
			}
		}
	}
	return sentences
}

func (c change) isOfPlatform() bool {
	return c.kind == ofCluster || c.kind == ofNodes || c.kind == ofTopic
}

// clusterOf returns the cluster that a change is for.
func (l *locator) clusterOf(c change) *inventory.Cluster {
	if l.first == nil {
		return &inventory.Cluster{ManagedBy: l.scenario.Cluster.ManagedBy, ZooKeeper: c.ofZooKeeper}
	}
	if i := slices.IndexFunc(l.first.Sites, func(s inventory.Site) bool { return s.Name == c.site }); c.site != "" && i >= 0 {
		return &l.first.Sites[i].Cluster
	}
	return &l.first.Cluster
}

// limitOf returns the strictest answer of the cluster's platform, and of each tool that declares the change's topic.
// zones is the number of zones that have brokers after all cures.
func (l *locator) limitOf(c change, zones int) (limit inventory.Limit) {
	if !c.isOfPlatform() {
		return limit
	}
	cluster := l.clusterOf(c)
	asked := inventory.Change{Name: c.name, Value: c.Value, IsProperty: c.isProperty, OfTopic: c.kind == ofTopic, Zones: zones}
	asked.KeepsNodes, asked.OfQuorum = c.keepsNodes, c.name == ephemeral && c.owner == controllers
	if t := l.scenario.Topic(c.owner); asked.OfTopic && t != nil {
		asked.IsTiered = t.Settings.Tiering.Enabled
	}
	if c.Value == removed {
		asked.Value = ""
	}
	platforms := []inventory.LimitsFunc{cluster.Limits}
	if cluster.Limits == nil {
		platforms[0] = clusterfile.LimitsOfManager[cluster.ManagedBy]
	}
	if asked.OfTopic && l.first != nil {
		for _, k := range l.topicKeys(c) {
			if k.kind == ofTopic {
				platforms = append(platforms, l.first.topics[k.index].Limits)
			}
		}
	}
	for _, ask := range platforms {
		if ask != nil {
			limit = stricter(limit, ask(cluster, asked))
		}
	}
	limit = stricter(l.shrinkLimit(c), limit)
	if c.name == ephemeral && limit.Verdict < inventory.Manual { // on any platform, a node starts empty on other storage
		return inventory.Limit{Verdict: inventory.Manual, Text: asked.StorageSteps()}
	}
	return limit
}

// losesRecordsAtRestart reports whether an edit restarts brokers that keep no logs, while some partition has only one replica.
func (l *locator) losesRecordsAtRestart(c change) bool {
	isOfNodes := func(k key) bool { return k.kind == ofCluster || k.kind == ofNodes }
	isEphemeral := func(n inventory.Node) bool { return n.Broker && n.Ephemeral.Value }
	hasOneReplica := func(t spec.Topic) bool { return t.ReplicationFactor == 1 }
	if l.first == nil || c.isBrokerCount() || !slices.ContainsFunc(l.first.pools, isEphemeral) {
		return false
	}
	return slices.ContainsFunc(l.keysOf(c), isOfNodes) && slices.ContainsFunc(l.scenario.Topics, hasOneReplica)
}

// isFactor reports whether a change is of the number of replicas that a topic has, or that the brokers give a new topic.
func (c change) isFactor() bool { return c.isOfPlatform() && strings.HasSuffix(c.name, factor) }

func (c change) isBrokerCount() bool { return c.kind == ofCluster && c.name == brokers && c.site == "" }

// brokersFor returns the brokers that a replication factor needs, or that a minimum of replicas in sync needs to spare one.
// It returns 0 for any other setting, and for a value that one broker can meet.
func brokersFor(name, value string) int {
	switch count, _ := strconv.Atoi(value); {
	case count < 2:
		return 0
	case strings.HasSuffix(name, "min.insync.replicas") || strings.HasSuffix(name, ".min.isr"):
		return count + 1
	case strings.HasSuffix(name, factor):
		return count
	}
	return 0
}

// restsOnAssumedBrokers reports whether only an assumption gives the cluster the brokers that a change needs.
// A replication factor that the files state shows that there are as many brokers.
func (l *locator) restsOnAssumedBrokers(c change) bool {
	needed := brokersFor(c.name, c.Value)
	if needed == 0 || !c.isOfPlatform() || !l.clusterOf(c).BrokersAt.InDoubt() {
		return false
	}
	for k, f := range l.first.facts {
		if c.site == "" && strings.HasSuffix(k.name, factor) && f.At.Kind == fact.Stated && brokersFor(k.name, f.Value) >= needed {
			return false
		}
	}
	return true
}

// waitOf returns why the files may have a change only in a later stage, or "".
func (e *editor) waitOf(c change) string {
	count, _ := strconv.Atoi(c.Value)
	switch limit := e.limitOf(c, e.zones); {
	case c.isFactor() && c.site == "" && e.lacksBrokers && count > e.brokers:
		return fmt.Sprintf("Kafka refuses %d replicas until the new brokers run.", count)
	case e.restsOnAssumedBrokers(c):
		return fmt.Sprintf("Check first that the cluster has %d brokers. The files leave their number open.", brokersFor(c.name, c.Value))
	case limit.Verdict == inventory.AfterStep:
		return limit.Text
	case e.losesRecordsAtRestart(c):
		return "The edit restarts the brokers. Without persistent storage, a partition with one replica would lose its records."
	}
	return e.src.Later[c.tested.Path]
}
