package model

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// The loader's limits.
const (
	membersMax   = 10_000
	consumersMax = 20_000
)

type consumer struct {
	name, group string
	count       int
	topics      []string
	share       bool
	static      bool
	racks       bool
	client      client
	// processing is 0 for a group that keeps up.
	processing time.Duration
	// lags has the partitions in which the group is behind.
	lags []spec.Lag
	// config is the protocol that the group uses.
	config []config.KV
	// groupConfig is what the brokers hold for the group.
	groupConfig []config.KV
}

// assignors are the Java classes of the classic protocol's assignors, by the name in the protocol.
var assignors = map[string]string{
	"range": "RangeAssignor", "roundrobin": "RoundRobinAssignor", "sticky": "StickyAssignor", "cooperative-sticky": "CooperativeStickyAssignor",
}

func (m *model) addConsumers() {
	if m.isLive() {
		m.addLiveConsumers()
	} else {
		m.addDescribedConsumers()
	}
	m.addScrapedConsumers()
	described := len(m.consumers)
	m.applyConsumerFiles()
	m.fitReaders(described)
	for _, c := range m.consumers {
		m.clientFrom(pathConsumers, c.name, c.client)
		m.assume(pathConsumers, "Consumers are spread over the zones. Without a processing_time they take no time for a record.")
	}
}

func (m *model) addLiveConsumers() {
	var stopped, unread, other, tooMany, misnamed, approximated, refused []string
	members := 0
	for _, name := range slices.Sorted(maps.Keys(m.After.Groups)) {
		g := m.After.Groups[name]
		c := consumer{group: name, count: min(len(g.Members), membersMax), share: g.Type() == survey.TypeShare}
		c.topics = slices.DeleteFunc(g.Subscription(), func(topic string) bool { return !m.hasTopic(topic) })
		switch {
		case g.DescribeErr != nil:
			unread = append(unread, name)
		case c.count == 0:
			stopped = append(stopped, name)
		case len(c.topics) == 0:
			other = append(other, name)
		case !writableGroup(name):
			misnamed = append(misnamed, name)
		case members+c.count > consumersMax:
			tooMany = append(tooMany, name)
		default:
			if !c.copyProtocol(g) {
				approximated = append(approximated, name)
			}
			refused = append(refused, m.copyGroupConfig(&c)...)
			c.processing, c.lags = m.processingTime(name, g), m.lagsOf(g, c.topics)
			c.name, members = m.clientNames.Name(name), members+c.count
			m.from(pathConsumers+"."+c.name, measured)
			m.from("groups", measured)
			m.consumers = append(m.consumers, c)
		}
	}
	if m.After.GroupsErr != nil {
		m.Warn(origin{}, "The scenario lacks some or all groups: the cluster did not list them.")
	}
	m.noteAbout(fact.Warning, "The scenario leaves out groups that could not be described", unread)
	m.noteAbout(fact.Info, "The scenario leaves out groups without members", stopped)
	m.noteAbout(fact.Info, "The scenario leaves out groups that read none of these topics", other)
	m.noteAbout(fact.Warning, fmt.Sprintf("The scenario leaves out groups whose names it cannot hold "+
		"(braces with a comma or .. mean a range, and a name is 1 to %d bytes of UTF-8)", groupNameMax), misnamed)
	m.noteAbout(fact.Warning, fmt.Sprintf("The scenario leaves out groups past a scenario's limit of %d consumers", consumersMax), tooMany)
	m.noteAbout(fact.Warning, "The scenario leaves out group properties that the simulator does not model", refused)
	m.noteAbout(fact.Info, "Kafka Streams, or an assignor that the simulator lacks, is replaced by plain consumers in", approximated)
}

// subscriptionsMax bounds the pairs of a consumer and a topic. Past it, a consumer that names no topic reads one topic of each kind.
const subscriptionsMax = 2000

func (m *model) subscriptions() (count int) {
	for _, c := range m.consumers {
		count += len(c.topics)
	}
	return count
}

// oneTopicOfEachKind returns the first of the topics with load that have equal settings, and agree in having transactions.
func (m *model) oneTopicOfEachKind() (names []string) {
	hasTransactions := map[*topic]bool{}
	for _, p := range m.producers {
		for _, t := range p.topics {
			hasTransactions[t] = hasTransactions[t] || p.client.Transactional.Value
		}
	}
	seen := map[string]bool{}
	for _, t := range m.topicList {
		if kind := fmt.Sprint(t.kind(), t.partitions, hasTransactions[t]); t.loaded && !seen[kind] {
			names, seen[kind] = append(names, t.name), true
		}
	}
	return names
}

// groupNameMax keeps a quoted name within a line of a scenario.
const groupNameMax = 255

// writableGroup reports whether a scenario reads a group's name as it is, and not as a range.
func writableGroup(name string) bool {
	isRange := strings.Contains(name, "{") && (strings.Contains(name, ",") || strings.Contains(name, ".."))
	return name != "" && len(name) <= groupNameMax && name == strings.ToValidUTF8(name, "") && !isRange
}

func (m *model) hasTopic(name string) bool { return m.topic(name) != nil }

// topic returns a topic of the scenario, or nil.
func (m *model) topic(name string) *topic {
	i, found := m.topicIndex(name)
	if !found {
		return nil
	}
	return m.topicList[i]
}

func (m *model) topicIndex(name string) (index int, found bool) {
	return slices.BinarySearchFunc(m.topicList, name, func(t *topic, name string) int { return strings.Compare(t.name, name) })
}

// copyProtocol copies how the members coordinate, and reports whether the simulator has that protocol.
func (c *consumer) copyProtocol(g survey.Group) bool {
	c.static = !c.share && g.Members[0].InstanceID != nil
	if g.Coordinated != nil {
		rack := g.Coordinated.Members[0].RackID
		c.racks = !c.share && rack != nil && *rack != ""
	} else if join, ok := g.Members[0].Join.AsConsumer(); ok {
		c.racks = join.Rack != nil && *join.Rack != ""
	}
	switch g.Type() {
	case survey.TypeClassic:
		return c.useAssignor(g.Protocol)
	case survey.TypeConsumer, survey.TypeStreams:
		c.config = []config.KV{{Name: "group.protocol", Value: "consumer"}}
	}
	return g.Type() != survey.TypeStreams
}

// useAssignor reports whether the simulator has an assignor of the classic protocol.
func (c *consumer) useAssignor(name string) bool {
	class, known := assignors[name]
	if known && name != "range" { // which the default chooses
		c.config = []config.KV{{Name: "partition.assignment.strategy", Value: "org.apache.kafka.clients.consumer." + class}}
	}
	return known || name == "" // none is chosen during a rebalance
}

func (m *model) copyGroupConfig(c *consumer) (refused []string) {
	own := selected(m.Groups[c.group], func(name string, p survey.Property) bool {
		set := p.Source == kmsg.ConfigSourceGroupConfig
		if set && strings.HasPrefix(name, "errors.deadletterqueue.") { // the checkers want such a topic for themselves
			refused = append(refused, name)
			return false
		}
		return set
	})
	var names []string
	c.groupConfig, _, names = accepted(own, func(properties []config.KV) (config.Groups, error) {
		return config.ParseGroup(properties, m.settings.Groups)
	})
	return append(refused, names...)
}
