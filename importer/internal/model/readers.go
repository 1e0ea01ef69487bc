package model

import (
	"fmt"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

const (
	// readersMax bounds the groups that are invented for one topic.
	readersMax = 50
	// catchUpShare is what groups may read beyond their own part, as they catch up, before that counts as another group.
	catchUpShare = 0.25
	// clientBytesPerSecond and clientRecordsPerSecond are well within what one producer or consumer can carry.
	clientBytesPerSecond, clientRecordsPerSecond = 10e6, 50e3
	// clientsMax is for one entry, and keeps a very large load within a scenario's limit of clients.
	clientsMax = 500
)

// addScrapedConsumers adds the groups of the metrics that no file or running cluster has described.
func (m *model) addScrapedConsumers() {
	if m.metrics == nil {
		return
	}
	var skipped, uncounted []string
	members := m.members()
	for _, g := range m.metrics.Groups {
		c := consumer{group: g.Name, count: min(g.Members, membersMax), topics: lists.Filter(g.Topics, m.hasTopic)}
		if len(c.topics) == 0 || slices.ContainsFunc(m.consumers, func(other consumer) bool { return other.group == g.Name }) {
			continue
		}
		if c.count == 0 {
			c.count, uncounted = m.membersFor(c.topics), append(uncounted, g.Name)
		}
		if !writableGroup(g.Name) || members+c.count > consumersMax {
			skipped = append(skipped, g.Name)
			continue
		}
		c.name, members = m.clientNames.Name(g.Name), members+c.count
		m.from(pathConsumers+"."+c.name, fromMetrics)
		m.consumers = append(m.consumers, c)
	}
	m.assumeAbout(pathConsumers+".*.count", "Prometheus lacks the members of these groups, so they have enough for their load", uncounted)
	m.noteAbout(fact.Warning, "The scenario leaves out groups whose names it cannot hold, or that are past its limits", skipped)
}

func (m *model) members() (count int) {
	for _, c := range m.consumers {
		count += c.count
	}
	return count
}

// membersFor returns enough consumers for the peak of some topics.
func (m *model) membersFor(topics []string) int {
	var bytes, records float64
	partitions := 0
	for _, name := range topics {
		t := m.topic(name)
		if partitions = max(partitions, t.partitions); t.metrics != nil {
			bytes, records = bytes+t.metrics.BytesIn, records+t.metrics.Records
		}
	}
	return min(max(clientsFor(bytes, records), min(len(m.zones), usualSize)), partitions)
}

func clientsFor(bytesPerSecond, recordsPerSecond float64) int {
	return int(min(math.Ceil(max(bytesPerSecond/clientBytesPerSecond, recordsPerSecond/clientRecordsPerSecond)), clientsMax))
}

// fitReaders makes the groups read as many bytes as the brokers have sent. The groups from the given index on are those of files.
func (m *model) fitReaders(ofFiles int) {
	if m.metrics == nil {
		return
	}
	if !m.metrics.HasBytesOut {
		if len(m.metrics.Groups) == 0 && !m.isLive() {
			m.Warn(origin{}, "Prometheus has neither groups nor the bytes that consumers read, so the readers are a guess.")
		}
		return
	}
	// Each topic begins with the number of groups that explain the bytes which it has sent to consumers.
	missing := map[string]int{}
	for _, t := range m.topicList {
		if seen := t.metrics; seen != nil && seen.BytesIn != 0 {
			missing[t.name] = int(min(math.Ceil(seen.BytesOut/seen.BytesIn-catchUpShare), readersMax))
		}
	}
	for i := range m.consumers {
		c := &m.consumers[i]
		if i >= ofFiles {
			m.keepReadTopics(c, missing)
		}
		for _, name := range c.topics {
			if _, isKnown := missing[name]; isKnown {
				missing[name]--
			}
		}
	}
	m.addUnnamedReaders(missing)
	m.noteUnexplainedReads()
}

// keepReadTopics takes a file's consumer off the topics that have their readers, unless the file names them.
func (m *model) keepReadTopics(c *consumer, missing map[string]int) {
	needed := lists.Filter(c.topics, func(name string) bool {
		groups, isKnown := missing[name]
		return !isKnown || groups > 0 || slices.Contains(c.client.Topics, name)
	})
	if c.topics = c.topics[:min(len(c.topics), 1)]; len(needed) > 0 {
		c.topics = needed
	}
	if !c.client.Replicas.Known() {
		c.count = max(c.count, m.membersFor(c.topics))
	}
}

func (m *model) addUnnamedReaders(missing map[string]int) {
	for number := 1; ; number++ {
		var c consumer
		for _, t := range m.topicList {
			if missing[t.name] >= number {
				c.topics = append(c.topics, t.name)
			}
		}
		if c.count = m.membersFor(c.topics); c.count == 0 || m.members()+c.count > consumersMax {
			return
		}
		c.name = m.clientNames.Name(fmt.Sprintf("unnamed-%d", number))
		c.group = c.name
		m.from(pathConsumers+"."+c.name+".topic", fromMetrics)
		m.assume(pathConsumers+"."+c.name, "The brokers sent more bytes than the known groups read. The unnamed groups read the rest.")
		m.consumers = append(m.consumers, c)
	}
}

// noteUnexplainedReads names what no group that keeps up could read, such as old records.
func (m *model) noteUnexplainedReads() {
	modelled := 0.0
	for _, c := range m.consumers {
		for _, name := range c.topics {
			if seen := m.topic(name).metrics; seen != nil {
				modelled += seen.BytesIn
			}
		}
	}
	if total := m.metrics.Total(); total.BytesOut-modelled > 0.1*max(total.BytesIn, total.BytesOut) {
		m.Warn(origin{}, "The scenario's groups read %.0f%% of the bytes that consumers read at the peak. The rest may have been old records.",
			100*modelled/total.BytesOut)
	}
}
