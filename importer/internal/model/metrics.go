package model

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/live/prometheus"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

var fromMetrics = origin{Kind: fact.Measured, Why: "Prometheus"}

// SetMetrics adds the peak that Prometheus has recorded. It wins over the sample of a running cluster.
func (c *Cluster) SetMetrics(load *prometheus.Load) { c.metrics = load }

// Declared returns what the files say about the cluster's identity.
func (c *Cluster) Declared() prometheus.Declared {
	stated := &c.files.Cluster
	return prometheus.Declared{Name: stated.Name, Namespace: stated.Namespace, Environment: c.files.Environment, ManagedBy: stated.ManagedBy}
}

// Fit is what a comparison of the scenario with the metrics has found.
type Fit struct {
	// Speed multiplies the speed of each broker's processor. 0 leaves it as it is.
	Speed float64
	// Summary compares the model with the metrics, and says what was fitted.
	Summary []string
	// Warnings say where the model or the fit may be too kind.
	Warnings []string
}

// SetFit changes the scenario that the cluster writes from now on.
func (c *Cluster) SetFit(fit Fit) { c.fit = fit }

// loadSummary has the sentences on the peak, on its cluster and on the fit.
func (m *model) loadSummary() []string {
	load := m.metrics
	if load == nil {
		return nil
	}
	total := load.Total()
	text := fmt.Sprintf("Measured peak of %s, at %s: %s records/s", periodText(load.To.Sub(load.From)),
		load.Peak.UTC().Format(prometheus.DateLayout), plural.Number(int64(math.Round(total.Records))))
	if load.HasBytesIn {
		text += ", " + reports.BytesText(int64(total.BytesIn)) + "/s in"
	}
	if load.HasBytesOut {
		text += ", " + reports.BytesText(int64(total.BytesOut)) + "/s out"
	}
	if g := load.Growth; g != nil {
		text += fmt.Sprintf(", %+.0f%% a month (the trend of %d days)", math.Round(100*g.Monthly)+0, g.Days)
	}
	series := "The series are those of the cluster with " + load.Labels + "."
	if load.Labels == "" {
		series = "The series have no label that names their cluster."
	}
	return slices.Concat([]string{text + ".", series}, m.fit.Summary, m.batchingSummary())
}

func periodText(period time.Duration) string {
	const day = 24 * time.Hour
	if period < 2*day {
		return quantity.SecondsText(period.Seconds())
	}
	return plural.Of(int64(period.Round(day)/day), "day")
}

// addMetricsNotes follows addProducers.
func (m *model) addMetricsNotes() {
	if m.metrics == nil {
		return
	}
	for _, text := range m.fit.Warnings {
		m.Warn(origin{}, "%s", text)
	}
	m.Append(m.metrics.List...)
	for _, text := range m.loadSummary() {
		m.Inform("%s", text)
	}
	m.compareBrokersWithMetrics()
	m.from("workload.average", fromMetrics)
	if g := m.metrics.Growth; g != nil {
		if m.from("workload.growth", fromMetrics); g.Monthly > 1 {
			m.Warn(origin{}, "The load grows faster than the 100%% a month that the scenario can hold.")
		}
	}
	if m.fit.Speed != 0 {
		m.replace("cluster.brokers.cpu_speed", origin{Kind: fact.Measured, Why: "a fit to the processor time in Prometheus"})
	}
}

// compareBrokersWithMetrics allows for files that add brokers, if the metrics prove that they have all of today's brokers.
func (m *model) compareBrokersWithMetrics() {
	seen := m.metrics.Brokers
	if seen == 0 || seen == len(m.nodes) {
		return
	}
	text := fmt.Sprintf("Prometheus has %s, and the scenario has %d. Check that it scrapes each broker of this cluster at "+
		"one address, or the load is wrong.", plural.Of(seen, "broker"), len(m.nodes))
	if seen < len(m.nodes) && !m.metrics.HasAllBrokers {
		m.Gap(m.files.Cluster.At, fact.InCapacity, "%s", text)
	} else {
		m.Warn(m.files.Cluster.At, "%s", text)
	}
}

// addTrendTo adds the growth and the average to the workload. A load that shrinks is planned for as it is today.
func (m *model) addTrendTo(workload *yamltree.Node) {
	if m.metrics == nil {
		return
	}
	percent := func(share float64) *yamltree.Node { return textf("%g%%", math.Round(1000*min(max(share, 0), 1))/10) }
	if g := m.metrics.Growth; g != nil {
		workload.Add("growth", remarked(percent(g.Monthly), "a month"))
	}
	workload.Add("average", remarked(percent(max(m.metrics.Average, 0.001)), "of this load, which is the peak"))
}

// countedBrokers is the number of brokers in the metrics, or 0.
func (m *model) countedBrokers() int {
	if m.metrics == nil {
		return 0
	}
	return m.metrics.Brokers
}

// scrapedTopics returns the topics that only the metrics have, and attaches the metrics to the others.
func (m *model) scrapedTopics(known []*topic) (list []*topic) {
	if m.metrics == nil {
		return nil
	}
	m.metrics.Respell(m.topicSpellings(known))
	isKnown := map[string]bool{}
	for _, t := range known {
		if t.metrics, isKnown[t.name] = m.metrics.Topic(t.name), true; t.metrics != nil && !t.live {
			m.compareWithMetrics(t)
		}
	}
	var undescribed, gone []string
	for i := range m.metrics.Topics {
		seen := &m.metrics.Topics[i]
		switch {
		case isKnown[seen.Name]:
		case m.isLive() && seen.Records+seen.BytesIn == 0:
		case seen.Partitions == 0:
			partitions := max(len(seen.PartitionRecords), len(m.nodes))
			list = append(list, &topic{name: seen.Name, metrics: seen, partitions: partitions, factor: m.defaultFactor()})
			gone = append(gone, seen.Name)
		default:
			factor := min(max(seen.Replicas, 1), len(m.nodes))
			list = append(list, &topic{name: seen.Name, metrics: seen, partitions: seen.Partitions, factor: factor})
			m.from(topicPath(seen.Name, "partitions"), fromMetrics)
			m.from(topicPath(seen.Name, "replication.factor"), fromMetrics)
			undescribed = append(undescribed, seen.Name)
		}
	}
	m.assumeTopics(gone, "Prometheus has the load of some topics, and not their partitions")
	m.assumeFor(undescribed, "config", "Only Prometheus has these topics, so they get the brokers' defaults. Add their files, or --brokers")
	return list
}

// topicSpellings returns the names of the topics in the files and in the running cluster, the most reliable last.
func (m *model) topicSpellings(known []*topic) (names []string) {
	for _, c := range m.files.Clients {
		names = append(names, c.Topics...)
	}
	for _, g := range m.files.Groups {
		names = append(names, slices.Sorted(maps.Keys(g.Partitions))...)
	}
	return append(names, topicNames(known)...)
}

func (m *model) compareWithMetrics(t *topic) {
	seen := t.metrics
	if seen.Partitions > 0 && (seen.Partitions != t.partitions || seen.Replicas != t.factor) {
		m.Warn(t.declared.At, "%s has %s with %s here and in the scenario, and %d with %d in Prometheus.",
			t.name, plural.Of(t.partitions, "partition"), plural.Of(t.factor, "replica"), seen.Partitions, seen.Replicas)
	}
}

// Kafka counts the header of each batch, and the framing of each record, as bytes of the topic.
const batchHeaderBytes, recordFramingBytes = 61, 9

// valueBytes is the mean size of a record without Kafka's own bytes, which the simulator adds again. It is 0 if it is unknown.
func valueBytes(seen *prometheus.Topic) float64 {
	if seen == nil || seen.Records == 0 || seen.BytesIn == 0 {
		return 0
	}
	return max((seen.BytesIn-batchHeaderBytes*min(seen.Batches, seen.Records))/seen.Records-recordFramingBytes, 1)
}

const (
	// quietRecordBytes keeps the records of quiet topics from adding to the load.
	quietRecordBytes = 100
	// A topic with less than smallShare of the records and of the bytes may share its producers with similar topics.
	smallShare = 0.005
)

// peakRate keeps the bytes right if the records are not counted, or are larger than the topic allows.
func peakRate(t *topic) float64 {
	bytes, _ := t.recordBytes()
	if t.metrics.Records == 0 {
		return t.metrics.BytesIn / float64(bytes)
	}
	return t.metrics.Records * max(valueBytes(t.metrics)/float64(bytes+1), 1)
}

func classAtPeak(t *topic) loadClass {
	bytes, _ := t.recordBytes()
	return loadClass{partitions: t.partitions, rate: math.Ilogb(peakRate(t)), size: math.Ilogb(float64(bytes)), sizeMax: t.largestRecord()}
}

// peakLoads has the load of each topic at the cluster's peak. A quiet topic gets enough records to show its outages.
func (m *model) peakLoads() (loads []producer) {
	var quiet, small []*topic
	var unsized []string
	total := m.metrics.Total()
	for _, t := range m.topicList {
		switch seen := t.metrics; {
		case seen == nil || peakRate(t) < watchedRate(t) && seen.BytesIn < watchedRate(t)*quietRecordBytes:
			quiet = append(quiet, t)
			continue
		case seen.Records <= smallShare*total.Records && seen.BytesIn <= smallShare*total.BytesIn:
			small = append(small, t)
		default:
			loads = append(loads, producer{topics: []*topic{t}, perSecond: peakRate(t)})
		}
		if _, isSized := t.recordBytes(); !isSized {
			unsized = append(unsized, t.name)
		}
	}
	loads = append(loads, m.sharedLoads(small, peakRate, classAtPeak)...)
	for i := range loads {
		m.completePeakLoad(&loads[i])
	}
	for _, load := range m.sharedLoads(quiet, watchedRate, classByPartitions) {
		load.recordBytes = quietRecordBytes
		loads = append(loads, load)
	}
	for _, key := range []string{"rate", "message_size", "partition_shares"} {
		m.from(pathProducers+".*."+key, fromMetrics)
	}
	m.assumeAbout(pathRates, fmt.Sprintf("Prometheus lacks the bytes or the records, so capacity is not tested. Add the JMX exporter, "+
		"or --brokers. A record is taken to have %d bytes in", recordBytesDefault), unsized)
	m.noteAbout(fact.Info, "These topics had almost no load at the peak. They get a record for each partition every five seconds",
		topicNames(quiet))
	return loads
}

// completePeakLoad adds what follows from a load's topics.
func (m *model) completePeakLoad(load *producer) {
	load.peak = &prometheus.Topic{}
	bytes := 0.0
	for _, t := range load.topics {
		size, _ := t.recordBytes()
		bytes += peakRate(t) * float64(size)
		load.peak.Records += t.metrics.Records
		load.peak.Batches += t.metrics.Batches
	}
	load.recordBytes = int64(math.Round(bytes / load.perSecond))
	if len(load.topics) == 1 {
		load.shares = m.peakShares(load.topics[0])
	} else {
		m.Inform("Small topics with similar rates and sizes share their producers, and get equal parts of their load.")
	}
}

// peakShares returns nil if the load is even, or not known for all partitions.
func (m *model) peakShares(t *topic) []string {
	seen := t.metrics
	// Chance moves whole batches.
	batchesPerRecord := min(cmp.Or(seen.Batches/max(seen.Records, 1), 1), 1)
	var batches []float64
	for p := range t.partitions {
		rate, isKnown := seen.PartitionRecords[p]
		if !isKnown || len(seen.PartitionRecords) != t.partitions {
			return nil
		}
		batches = append(batches, rate*batchesPerRecord*m.metrics.Window.Seconds())
	}
	return m.unevenShares(t, batches)
}

// addStoredBytes gives the topics the size in the metrics, unless the running cluster has reported one.
func (m *model) addStoredBytes() {
	for _, t := range m.topicList {
		if t.metrics == nil || t.metrics.StoredBytes == 0 {
			continue
		}
		if t.stored.Bytes.Value == 0 || t.stored.Bytes.Missing > 0 {
			t.stored = survey.Volume{Bytes: survey.Sum{Value: t.metrics.StoredBytes}}
			m.from(topicPath(t.name, "history"), fromMetrics)
		}
		if rate := t.metrics.BytesIn * m.metrics.Average; rate > 0 {
			const ageMax = 8760 * time.Hour // the loader's limit
			seconds := min(float64(t.stored.Bytes.Value)/rate, ageMax.Seconds())
			if retention := t.settings.RetentionMillis; retention >= 0 {
				seconds = min(seconds, 0.99*float64(retention/1000)) // so that the run deletes nothing at its start
			}
			t.historyAge = time.Duration(seconds) * time.Second
		}
	}
}
