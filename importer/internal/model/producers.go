package model

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/live/prometheus"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

const (
	// idleRate is the least load that is guessed for a topic.
	idleRate = 10
	// guessedRateMax bounds the load that is guessed for all topics together, unless their partitions need more.
	guessedRateMax = 2000
	// ownEntriesMax is the number of topics up to which each has its own entry for a guessed load.
	ownEntriesMax = 20
	// A topic with at least spreadRate records a second gets a producer in each zone.
	spreadRate = 100
	// keysPerPartition leaves hardly a partition without a key. keysDefault is a scenario's default.
	keysPerPartition = 20
	keysDefault      = 1000
)

type producer struct {
	// topics get equal parts of the load.
	topics      []*topic
	name        string
	count       int
	perSecond   float64
	recordBytes int64
	// shares has each partition's share of the load. It is nil if the load is even.
	shares []string
	client client
	// peak has the sums of the topics' rates in the metrics. It is nil for any other load.
	peak      *prometheus.Topic
	lacksKeys bool
}

// rate writes the rate as a whole number for each second or, if it is low, each minute.
func (p producer) rate() string {
	if p.perSecond < 10 {
		return fmt.Sprintf("%d/m", max(int64(math.Round(60*p.perSecond)), 1))
	}
	return fmt.Sprintf("%d/s", int64(math.Round(p.perSecond)))
}

func (m *model) sampleSeconds() float64 { return m.After.At.Sub(m.Before.At).Seconds() }

func (m *model) addProducers() {
	var loads []producer
	if m.metrics != nil {
		loads = m.peakLoads()
	} else if loads = m.measuredLoads(); len(loads) == 0 {
		loads = m.guessedLoads()
	}
	clients := m.declaredProducers()
	var unmeasured []string
	var kinds []string
	general, javaDefaults := len(writersOf("", clients)), m.checkProducer(client{})
	for _, load := range loads {
		for _, t := range load.topics {
			if t.loaded = true; load.peak != nil {
				continue
			}
			bytes, isMeasured := t.recordBytes()
			if load.recordBytes = min(cmp.Or(load.recordBytes, bytes), bytes); !isMeasured {
				unmeasured = append(unmeasured, t.name)
			}
		}
		writers := writersOf(load.topics[0].name, clients)
		kind := load.topics[0].kind()
		if slices.Contains(kinds, kind) && general*len(loads) > pairsMax && !m.isLive() {
			writers = withFewWriters(writers)
		}
		kinds = append(kinds, kind)
		if len(writers) == 0 {
			writers = []client{javaDefaults}
		}
		for _, c := range writers {
			m.addProducer(load, c, len(writers))
		}
	}
	if m.isLive() {
		m.assumeAbout(pathProducers+".*.message_size",
			fmt.Sprintf("The record size could not be measured, and is at most %d bytes for", recordBytesDefault), unmeasured)
	}
	if m.metrics != nil {
		m.assume(pathProducers, "The producers' zones and keys are not known, nor which of them writes a topic. "+
			"A message_size is the size after compression.")
		return
	}
	m.assume(pathProducers, "The producers' number, zones, topics and keys are not known. They have keys, so that every "+
		"partition's outage shows in full. Remove keys if yours send none. A message_size is the stored size, after compression.")
}

// pairsMax bounds the entries of producers that name no topic. Past it, each such producer writes one topic of each kind.
const pairsMax = 24

// withFewWriters keeps the producers that name their topics, or else the first.
func withFewWriters(writers []client) []client {
	if naming := lists.Filter(writers, func(c client) bool { return len(c.Topics) > 0 }); len(naming) > 0 {
		return naming
	}
	return writers[:min(len(writers), 1)]
}

// addProducer gives a client its part of a load.
func (m *model) addProducer(p producer, c client, writers int) {
	p.client, p.count = c, 1
	// Each kind of client in source code has a guessed load to itself, because a small part of that load could hide its losses.
	if c.Code == nil || m.isLive() || p.peak != nil {
		p.perSecond /= float64(writers)
	}
	if p.perSecond >= spreadRate {
		p.count = len(m.zones)
	}
	if c.recordBytesMax > 0 {
		p.recordBytes = max(min(p.recordBytes, c.recordBytesMax), recordBytesMin)
	}
	name := "to-" + p.topics[0].name
	if len(p.topics) > 1 {
		name = fmt.Sprintf("to-%d-topics", len(p.topics))
	}
	if writers > 1 {
		name = c.Name + "-" + name
	}
	p.name = m.clientNames.Name(name)
	m.clientFrom(pathProducers, p.name, c)
	m.producers = append(m.producers, p)
}

func topicNames(topics []*topic) (names []string) {
	for _, t := range topics {
		names = append(names, t.name)
	}
	return names
}

func (m *model) measuredLoads() (loads []producer) {
	var partial, idle []string
	m.removeMarkers()
	for _, t := range m.topicList {
		if t.written.Records.Missing > 0 {
			partial = append(partial, t.name)
		}
		if t.written.Records.Value > 0 {
			rate := float64(t.written.Records.Value) / m.sampleSeconds()
			loads = append(loads, producer{topics: []*topic{t}, perSecond: rate, shares: m.partitionShares(t)})
		} else if t.written.Records.Missing == 0 {
			idle = append(idle, t.name)
		}
	}
	m.noteAbout(fact.Warning, "The scenario leaves out the load of partitions whose offsets could not be read, in the topics", partial)
	if len(loads) > 0 {
		for _, key := range []string{"rate", "message_size", "partition_shares"} {
			m.from(pathProducers+".*."+key, measured)
		}
		m.noteAbout(fact.Warning,
			"The scenario leaves out load for the topics that had none during the sample, of which the run checks no records", idle)
	}
	return loads
}

// loadClass is equal for topics that may get equal parts of one load.
type loadClass struct {
	partitions int
	// rate and size are powers of two, and sizeMax is the largest record.
	rate, size int
	sizeMax    int64
}

func classByPartitions(t *topic) loadClass { return loadClass{partitions: t.partitions} }

// sharedLoads gives each topic a rate. If there are many topics, those of one class share a load.
func (m *model) sharedLoads(topics []*topic, rateOf func(*topic) float64, classOf func(*topic) loadClass) (loads []producer) {
	// A transaction covers one topic, and a client that names its topic has it for itself.
	transactional := slices.ContainsFunc(m.files.Clients, func(c inventory.Client) bool { return c.Transactional.Value })
	shared := map[loadClass]int{} // the index of each class's load
	for _, t := range topics {
		named := slices.ContainsFunc(m.files.Clients, func(c inventory.Client) bool { return slices.Contains(c.Topics, t.name) })
		i, found := shared[classOf(t)]
		if alone := len(topics) <= ownEntriesMax || transactional || named; alone || !found {
			i, loads = len(loads), append(loads, producer{})
			if !alone {
				shared[classOf(t)] = i
			}
		}
		loads[i].topics = append(loads[i].topics, t)
		loads[i].perSecond += rateOf(t)
	}
	return loads
}

// watchedRate gives each partition a record every five seconds, so that its outage is measured.
func watchedRate(t *topic) float64 { return float64(t.partitions) / 5 }

// guessedLoads writes to every topic, because the run says nothing about one without load.
func (m *model) guessedLoads() []producer {
	loads := m.sharedLoads(m.topicList, func(t *topic) float64 { return float64(max(t.partitions, idleRate)) }, classByPartitions)
	total := 0.0
	for _, l := range loads {
		total += l.perSecond
	}
	for i := range loads {
		l := &loads[i]
		l.perSecond = max(l.perSecond*min(1, guessedRateMax/total), float64(len(l.topics))*watchedRate(l.topics[0]))
	}
	why := "no file states it"
	if m.isLive() {
		why = "the offsets showed no record during the sample"
		if slices.ContainsFunc(m.topicList, func(t *topic) bool { return t.written.Records.Missing > 0 }) {
			why = "some or all offsets could not be read"
		}
	}
	m.assume(pathRates, "The load is invented: %s. A few records a second test availability, but not capacity.", why)
	return loads
}
