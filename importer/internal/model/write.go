package model

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// tree returns the scenario without its opening comment.
func (m *model) tree(entries []*entry) *yamltree.Node {
	factor := m.usualFactor()
	root := block().
		Add("name", yamltree.Text(inventory.Namer{}.Name(cmp.Or(m.files.Cluster.Name, "my-cluster")))).
		Add("description", yamltree.Text(m.description))
	var subjects []string
	for _, e := range guessed(entries) {
		subjects = append(subjects, e.subject)
	}
	addIfAny(root, "guessed", wrapped(yamltree.Words(subjects)))
	root.Add("duration", yamltree.Text(durationText(m.schedule.duration)))
	m.addClustersTo(root)
	root.Add("defaults", m.defaultsTree(factor)).Add("topics", m.topicsTree(factor))
	addIfAny(root, "quotas", yamltree.List(m.quotaEntries...))
	addIfAny(root, "groups", m.groupsTree())
	root.Add("workload", m.workloadTree())
	if len(m.timeline) > 0 {
		root.Add("timeline", yamltree.List(m.timeline...)).Add("expect", m.expectations())
	}
	origins := originsTree(entries)
	if len(origins.Values) < len(entries) {
		m.Inform("The scenario leaves out the origins of some values, because its file has no room for them.")
	}
	addIfAny(root, "notes", m.notesTree())
	addIfAny(root, "imported_from", requestTree(m.files.Request))
	return root.Add("origins", origins)
}

// load returns the scenario so far, as the loader reads it.
func (m *model) load() (*spec.Scenario, error) {
	return spec.Load(yamltree.Print(m.tree(m.entries())), "the imported scenario")
}

// block returns a mapping with one key on each line.
func block() *yamltree.Node {
	return &yamltree.Node{Kind: yamltree.Mapping, Layout: &yamltree.Layout{Block: true}}
}

// flow returns a mapping between braces.
func flow() *yamltree.Node { return wrapped(yamltree.Map()) }

func wrapped(n *yamltree.Node) *yamltree.Node {
	n.Layout = &yamltree.Layout{Flow: true}
	return n
}

func whole[T int | int32 | int64](n T) *yamltree.Node { return textf("%d", n) }

func textf(format string, args ...any) *yamltree.Node {
	return yamltree.Text(fmt.Sprintf(format, args...))
}

func remarked(n *yamltree.Node, remark string) *yamltree.Node {
	n.Layout = &yamltree.Layout{Beside: remark}
	return n
}

func properties(list []config.KV) *yamltree.Node { return wrapped(yamltree.EncodeProperties(list)) }

// addIfAny adds a list or mapping unless it is empty.
func addIfAny(to *yamltree.Node, key string, value *yamltree.Node) {
	if len(value.Values) > 0 {
		to.Add(key, value)
	}
}

// addTrue adds a key that is false by default, if it is set.
func addTrue(to *yamltree.Node, key string, isSet bool) {
	if isSet {
		to.Add(key, yamltree.Text("true"))
	}
}

// header begins the comment at the top of the file.
func (m *model) header() string {
	written := "Written by simrun import"
	if len(m.files.Files) > 0 {
		written += " from " + printable(nameList(m.files.Files))
	}
	switch r := m.recording; {
	case r != nil:
		written += fmt.Sprintf(". The trace covers %s from %s", r.To.Sub(r.From).Round(100*time.Millisecond), r.From.UTC().Format(dateLayout))
	case m.metrics != nil:
		written += ". The load is the peak in Prometheus"
	case m.isLive():
		sample := m.After.At.Sub(m.Before.At).Round(100 * time.Millisecond)
		written += fmt.Sprintf(". The load was sampled for %s, until %s", sample, m.After.At.UTC().Format(dateLayout))
	}
	return written + "."
}

const dateLayout = "2006-01-02 15:04:05 UTC"

func (m *model) defaultsTree(factor int) *yamltree.Node {
	defaults := block().Add("topics", flow().Add("replication.factor", whole(factor)))
	if len(m.replays) > 0 {
		// Each codec has its own entry, and they must keep pace with each other.
		defaults.Add("producers", block().Add("speed", remarked(yamltree.Text("1x"), "of every entry that replays the trace")))
	}
	return defaults
}

func zonesOf(nodes []node) *yamltree.Node {
	zones := yamltree.List()
	for _, n := range nodes {
		zones.Values = append(zones.Values, yamltree.Text(n.zone))
	}
	return wrapped(zones)
}

func (m *model) clusterTree() *yamltree.Node {
	cluster := block()
	if m.behavior != "" {
		cluster.Add("behavior", remarked(yamltree.Text(m.behavior), "the cluster runs brokerd"))
	}
	addText(cluster, "release", m.release)
	addText(cluster, "managed_by", m.managedBy())
	addTrue(cluster, "tiered", m.isTiered())
	if m.zooKeeper {
		cluster.Add("metadata", yamltree.Text("zookeeper"))
	}
	zones := wrapped(yamltree.Words(m.zones))
	if m.isAssumed(pathBrokerZones) {
		zones.Layout.Above = []string{"An assumption: check which broker is in which zone."}
	}
	cluster.Add("zones", zones)
	controllers := flow().Add("nodes", zonesOf(m.controllers))
	addIfAny(controllers, "combined_with", yamltree.Words(m.combinedBrokers()))
	addTrue(controllers, "ephemeral", slices.ContainsFunc(m.controllers, isEphemeral))
	cluster.Add("controllers", controllers)
	cluster.Add("brokers", m.brokersTree())
	addIfAny(cluster, "disks", m.commonMachine().disks())
	// With a replica on every broker, the placement decides nothing.
	if m.offsets.replicas != nil && m.offsets.factor < len(m.nodes) && len(m.consumers) > 0 {
		cluster.Add("offsets_replicas", wrapped(assignment(m.offsets.replicas)))
	}
	return cluster
}

func (m *model) brokersTree() *yamltree.Node {
	var ids []string
	common := m.commonMachine()
	zones, overrides := zonesOf(m.nodes), yamltree.List()
	for i, n := range m.nodes {
		ids = append(ids, strconv.Itoa(int(n.id)))
		override := block().Add("nodes", yamltree.List(textf("broker-%d", i+1)))
		addIfAny(override, "config", properties(n.overrides))
		if n.machine != common {
			n.machine.addTo(override)
			addIfAny(override, "disks", n.machine.disks())
		}
		if len(override.Keys) > 1 {
			overrides.Values = append(overrides.Values, override)
		}
	}
	if m.nodes[0].id != 1 || int(m.nodes[len(m.nodes)-1].id) != len(m.nodes) {
		zones.Layout.Above = []string{"Brokers are numbered from 1 here. In that order, their real ids are " + strings.Join(ids, ", ") + "."}
	}
	brokers := block().Add("nodes", zones)
	common.addTo(brokers)
	addSize(brokers, "heap", m.heap)
	addText(brokers, "open_files", fmt.Sprint(m.openFiles))
	if m.lacksRacks() {
		brokers.Add("racks", remarked(yamltree.Text("false"), "so replicas may share a zone"))
	}
	grace, liveness := m.lifecycle()
	addSeconds(brokers, gracePeriodKey, grace)
	addIfAny(brokers, "liveness_probe", addSeconds(flow(), probeKey, liveness))
	if slices.ContainsFunc(m.nodes, isEphemeral) {
		brokers.Add("ephemeral", remarked(yamltree.Text("true"), "simrun check tests this; in a timeline, use the fault disk with lose: true"))
	}
	addTrue(brokers, "tls", m.files.Cluster.TLS.Value)
	addIfAny(brokers, "config", properties(m.brokerConfig))
	addIfAny(brokers, "overrides", overrides)
	return brokers
}

var decimalSizes = []quantity.Unit{{Suffix: "B", Factor: 1}, {Suffix: "kB", Factor: 1e3}, {Suffix: "MB", Factor: 1e6}, {Suffix: "GB", Factor: 1e9}, {Suffix: "TB", Factor: 1e12}}

// topicsTree leaves out the usual replication factor, and writes properties that several topics have only once.
func (m *model) topicsTree(usualFactor int) *yamltree.Node {
	topics, shared := block(), sharedProperties{seen: map[string]*yamltree.Node{}}
	for _, t := range m.topicList {
		entry := flow().Add("partitions", whole(t.partitions))
		if t.factor != usualFactor {
			entry.Add("replication.factor", whole(t.factor))
		}
		if len(t.config) > 0 {
			entry.Add("config", shared.node(t.config))
		}
		if recordBytes, _ := t.recordBytes(); t.history > 0 {
			size := yamltree.Text(quantity.Format(t.history, decimalSizes))
			history := flow().Add("size", size).Add("message_size", textf("%dB", recordBytes))
			if t.historyAge > 0 {
				history.Add("age", yamltree.Text(durationText(t.historyAge)))
			}
			entry.Add("history", history)
		}
		addIfAny(entry, "replicas", assignment(t.replicas))
		topics.Add(t.name, entry)
	}
	if len(m.topicList) > blockTopicsMax {
		return wrapped(topics)
	}
	return topics
}

// blockTopicsMax keeps an import linear: the time that the YAML library takes for a block grows with the square of its keys.
const blockTopicsMax = 500

// sharedProperties gives equal lists of properties one node, with an anchor.
type sharedProperties struct {
	seen    map[string]*yamltree.Node // by their text
	anchors int
}

func (s *sharedProperties) node(list []config.KV) *yamltree.Node {
	n := properties(list)
	text := yamltree.Inline(n)
	first := s.seen[text]
	if first == nil {
		s.seen[text] = n
		return n
	}
	if first.Layout.Anchor == "" {
		s.anchors++
		first.Layout.Anchor = fmt.Sprintf("config%d", s.anchors)
	}
	return first
}

func assignment(replicas spec.Assignment) *yamltree.Node {
	partitions := yamltree.List()
	for _, brokers := range replicas {
		list := yamltree.List()
		for _, id := range brokers {
			list.Values = append(list.Values, whole(id))
		}
		partitions.Values = append(partitions.Values, list)
	}
	return partitions
}

func (m *model) groupsTree() *yamltree.Node {
	groups := block()
	for _, c := range m.consumers {
		if len(c.groupConfig) > 0 {
			groups.Add(c.group, block().Add("config", properties(c.groupConfig)))
		}
	}
	return groups
}

func (m *model) workloadTree() *yamltree.Node {
	producers, consumers := yamltree.List(), yamltree.List()
	for i := range m.producers {
		producers.Values = append(producers.Values, m.producers[i].tree())
	}
	for i := range m.replays {
		producers.Values = append(producers.Values, m.replayTree(&m.replays[i]))
	}
	for i := range m.consumers {
		consumers.Values = append(consumers.Values, m.consumers[i].tree())
	}
	if m.isAssumed(pathRates) {
		producers.Layout = &yamltree.Layout{Above: []string{"An assumption: set each rate and message_size."}}
	}
	workload := block()
	m.addTrendTo(workload)
	workload.Add("producers", producers)
	addIfAny(workload, "consumers", consumers)
	return workload
}

func (p *producer) tree() *yamltree.Node {
	topics := yamltree.Text(p.topics[0].name)
	if len(p.topics) > 1 {
		topics = yamltree.Words(withRanges(topicNames(p.topics)))
	}
	keys := yamltree.Text("uniform")
	if count := max(keysPerPartition*p.topics[0].partitions, keysDefault); count > keysDefault {
		keys = flow().Add("distribution", keys).Add("cardinality", whole(count))
	}
	if p.lacksKeys {
		keys = yamltree.Text("none")
	}
	entry := flow().
		Add("name", yamltree.Text(p.name)).
		Add("topic", topics).
		Add("count", whole(p.count)).
		Add("rate", yamltree.Text(p.rate())).
		Add("message_size", textf("%dB", p.recordBytes)).
		Add("keys", keys)
	addIfAny(entry, "partition_shares", wrapped(yamltree.Words(p.shares)))
	if p.client.compresses {
		entry.Add("compressibility", yamltree.Text("0%")) // message_size is the stored size already
	}
	p.client.addTo(entry)
	return entry
}

func (m *model) replayTree(r *replay) *yamltree.Node {
	entry := block().
		Add("name", yamltree.Text(r.name)).
		Add("count", whole(len(m.zones))).
		Add("executor", yamltree.Text(spec.ExecutorReplay)).
		Add("trace", yamltree.Text(m.recording.File)).
		Add("loop", yamltree.Text("true"))
	if len(m.replays) > 1 {
		entry.Add("topic", wrapped(yamltree.Words(withRanges(r.topics))))
	}
	c := r.client
	list := slices.DeleteFunc(slices.Clone(c.config), func(kv config.KV) bool { return strings.HasPrefix(kv.Name, "compression.") })
	if r.codec != "none" {
		entry.Add("compressibility", remarked(textf("%d%%", max(0, 100-100*r.stored/max(r.plain, 1))), "measured"))
		list = append(list, config.KV{Name: "compression.type", Value: r.codec})
	}
	if r.sizeMax > recordBytesMax {
		list = setProperty(list, "max.request.size", int64(r.sizeMax)+batchOverhead)
	}
	c.config = list
	c.addTo(entry)
	return entry
}

func (c *consumer) tree() *yamltree.Node {
	entry := flow().Add("name", yamltree.Text(c.name)).Add("group", yamltree.Text(c.group)).Add("count", textf("%d", c.count))
	addTrue(entry, "instance_ids", c.static)
	addTrue(entry, "racks", c.racks)
	addTrue(entry, "share", c.share)
	addTrue(entry, "one_bootstrap", c.client.OneBootstrap.Value)
	if c.processing > 0 {
		entry.Add("processing_time", textf("%dus", c.processing.Microseconds()))
	}
	addSeconds(entry, gracePeriodKey, c.client.GraceSeconds)
	lags := yamltree.List()
	for _, lag := range c.lags {
		lags.Values = append(lags.Values,
			yamltree.Map().Add("topic", yamltree.Text(lag.Topic)).Add("partition", whole(lag.Partition)).Add("records", whole(lag.Records)))
	}
	addIfAny(entry, "lag", wrapped(lags))
	addText(entry, "client", c.client.Library.Value)
	addIfAny(entry, "config", properties(slices.Concat(c.config, c.client.config)))
	return entry.Add("topic", yamltree.Words(withRanges(c.topics)))
}

// outage returns an event that takes a target down for a minute.
func (m *model) outage(fault string, target *yamltree.Node) *yamltree.Node {
	return flow().
		Add("at", yamltree.Text(durationText(m.schedule.outageAt))).
		Add("for", yamltree.Text("1m")).
		Add("fault", yamltree.Text(fault)).
		Add("target", target)
}

func (m *model) expectations() *yamltree.Node {
	duringFault := block().
		Add("produce_unavailability", flow().Add("per_partition", yamltree.Text("max<=45s"))).
		Add("produce_errors", flow().Add("count", yamltree.Text("==0")))
	if !m.isLive() {
		// Without it, a group whose coordinator cannot move would pass.
		duringFault.Add("fetch_unavailability", flow().Add("per_partition", yamltree.Text("max<=55s")))
	}
	if len(m.consumers) > 0 {
		duringFault.Add("coordinator_unavailability", yamltree.Text("max<=45s"))
	}
	afterHeal := block().Add("in_sync_replicas", flow().Add("reach", yamltree.Text("100%")).Add("within", yamltree.Text("90s")))
	expect := block().Add("during_fault", duringFault).Add("after_heal", afterHeal)
	expect.Layout.Above = []string{"A starting point: write your own objectives. Loss, duplicates and order are checked in any case."}
	return expect
}

// usualFactor is the replication factor that most topics have.
func (m *model) usualFactor() int {
	counts := make([]int, len(m.nodes)+1)
	for _, t := range m.topicList {
		counts[t.factor]++
	}
	return slices.Index(counts, slices.Max(counts))
}

var numberedName = regexp.MustCompile(`^(.*?)(0|[1-9][0-9]{0,8})$`)

// withRanges writes names as a list in which three or more that count upwards are one range: "t{1..200}".
func withRanges(names []string) (items []string) {
	numbers := map[string][]int{}
	for _, name := range names {
		if parts := numberedName.FindStringSubmatch(name); parts != nil {
			n, _ := strconv.Atoi(parts[2])
			numbers[parts[1]] = append(numbers[parts[1]], n)
		} else {
			items = append(items, name)
		}
	}
	for _, prefix := range slices.Sorted(maps.Keys(numbers)) {
		for list := slices.Sorted(slices.Values(numbers[prefix])); len(list) > 0; {
			n := 1
			for n < len(list) && list[n] == list[0]+n {
				n++
			}
			text := fmt.Sprintf("%s{%d..%d}", prefix, list[0], list[n-1])
			if n < 3 {
				text, n = prefix+strconv.Itoa(list[0]), 1
			}
			items, list = append(items, text), list[n:]
		}
	}
	return items
}
