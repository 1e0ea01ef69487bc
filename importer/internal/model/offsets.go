package model

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

const (
	// A topic's load is even if no partition is further from the mean than skewMin of it, or than chance puts it.
	skewMin          = 0.05
	chanceDeviations = 3
	sharesRecordsMin = 20
	// A group commits only every few seconds. It counts as behind in a partition if it lags by more than commitSeconds of
	// what is written. It counts as slow if it also has committed less than slowShare of that, or was far behind all the time.
	slowShare     = 0.8
	commitSeconds = 5
	lagRecordsMin = 100
	// markerBytes is the size of the batch that ends a transaction.
	markerBytes = 78
	// In a history, a record takes at most recordOverhead besides its value, and a partition is rounded to historyBatchBytes.
	recordOverhead    = 80
	historyBatchBytes = 16 << 10
	// lagHistoryBytesMax is the size up to which a history may be more than doubled to hold a lag.
	lagHistoryBytesMax = 1 << 30
)

// writtenTo returns the offsets that a partition gained during the sample.
func (m *model) writtenTo(topic string, partition int32) (offsets int64, known bool) {
	_, before, knownBefore := m.Before.Offsets(topic, partition)
	_, after, known := m.After.Offsets(topic, partition)
	if !known || !knownBefore {
		return 0, false
	}
	return max(after-before, 0), true
}

// recordsIn returns the records among some offsets of a partition, by the share of markers in the sample.
func (m *model) recordsIn(topic string, partition int32, offsets int64) int64 {
	written, _ := m.writtenTo(topic, partition)
	markers, _ := m.After.Markers(m.Before, survey.Partition{Topic: topic, Number: partition}, written)
	return offsets - int64(math.Round(float64(offsets)*float64(markers)/float64(max(written, 1))))
}

// removeMarkers takes the markers of transactions out of what was written to each topic.
func (m *model) removeMarkers() {
	var transactional, unknown []string
	for _, t := range m.topicList {
		for p := range int32(t.partitions) {
			written, _ := m.writtenTo(t.name, p)
			switch markers, known := m.After.Markers(m.Before, survey.Partition{Topic: t.name, Number: p}, written); {
			case written > 0 && !known:
				unknown = append(unknown, t.name)
			case markers > 0:
				t.written.Records.Value -= markers
				t.written.Bytes.Value = max(t.written.Bytes.Value-markers*markerBytes, 0)
				transactional = append(transactional, t.name)
			}
		}
	}
	m.noteAbout(fact.Info, "The producers could not be described, so rates count any markers of transactions as records, in", unknown)
	m.noteAbout(fact.Info, "Markers of transactions are estimated from the producers' sequences and epochs, and are not counted as records. "+
		"Set the producers' transaction for", transactional)
}

// partitionShares returns each partition's share of the sample, or nil if the load is even or not known for all.
func (m *model) partitionShares(t *topic) []string {
	var records []float64
	for p := range int32(t.partitions) {
		offsets, known := m.writtenTo(t.name, p)
		if !known {
			return nil
		}
		records = append(records, float64(m.recordsIn(t.name, p, offsets)))
	}
	return m.unevenShares(t, records)
}

// unevenShares returns each partition's share of some records, or nil if chance explains their differences.
func (m *model) unevenShares(t *topic, records []float64) (shares []string) {
	total := 0.0
	for _, n := range records {
		total += n
	}
	mean := total / float64(t.partitions)
	tolerance := max(skewMin*mean, chanceDeviations*math.Sqrt(mean))
	if total < sharesRecordsMin || slices.Max(records)-mean <= tolerance && mean-slices.Min(records) <= tolerance {
		return nil
	}
	for _, n := range records {
		shares = append(shares, strconv.FormatFloat(math.Round(1e6*n/total)/1e4, 'f', -1, 64)+"%")
	}
	if slices.Min(records) == 0 {
		m.noteAbout(fact.Warning, "The scenario leaves out load for the partitions that had none during the sample, of which the run "+
			"checks no records, in", []string{t.name})
	}
	return shares
}

// isBehind reports whether a lag is more than some seconds of what was written during the sample.
func (m *model) isBehind(lag, written int64, seconds float64) bool {
	return lag >= lagRecordsMin && float64(lag)*m.sampleSeconds() > seconds*float64(written)
}

// lagsOf returns the partitions in which a group is further behind than the pauses between its commits explain.
func (m *model) lagsOf(g survey.Group, topics []string) (lags []spec.Lag) {
	for _, topic := range topics {
		for p := range int32(m.topic(topic).partitions) {
			written, _ := m.writtenTo(topic, p)
			if _, known := g.Committed(topic, p); known && m.isBehind(g.Lag[topic][p].Lag, written, commitSeconds) {
				lags = append(lags, spec.Lag{Topic: topic, Partition: int64(p), Records: m.recordsIn(topic, p, g.Lag[topic][p].Lag)})
			}
		}
	}
	return lags
}

// historyForLag returns the bytes of history that hold the largest lag in a topic, or 0 if there is none.
func (m *model) historyForLag(t *topic) (bytes int64) {
	for _, c := range m.consumers {
		for _, lag := range c.lags {
			if lag.Topic == t.name {
				recordBytes, _ := t.recordBytes()
				each := min(lag.Records, historyBytesMax/(recordBytes+recordOverhead))*(recordBytes+recordOverhead) + historyBatchBytes
				bytes = max(bytes, each*int64(t.partitions))
			}
		}
	}
	return bytes
}

// fitLags cuts each lag to the history that its topic has got.
func (m *model) fitLags() {
	var cut []string
	for i := range m.consumers {
		c := &m.consumers[i]
		for j, lag := range c.lags {
			t := m.topic(lag.Topic)
			recordBytes, _ := t.recordBytes()
			if room := max(t.history/int64(t.partitions)-historyBatchBytes, 0) / (recordBytes + recordOverhead); lag.Records > room {
				c.lags[j].Records, cut = room, append(cut, c.group)
			}
		}
		c.lags = slices.DeleteFunc(c.lags, func(lag spec.Lag) bool { return lag.Records == 0 })
	}
	m.noteAbout(fact.Info, "The scenario leaves out some or all of the lag of these groups, for which their topics' history has no room", cut)
}

// processingTime returns the time for a record that explains a group's commits if it is busy all the time, and else 0.
func (m *model) processingTime(name string, g survey.Group) time.Duration {
	seconds := m.sampleSeconds()
	committed := map[string]int64{} // by member
	slow := map[string]bool{}
	var growth int64
	for topic, partitions := range g.Lag {
		for p, row := range partitions {
			before, knownBefore := m.Before.Groups[name].Committed(topic, p)
			after, known := g.Committed(topic, p)
			if !known || !knownBefore || row.Member == nil || after < before {
				continue
			}
			written, _ := m.writtenTo(topic, p)
			committed[row.Member.MemberID] += m.recordsIn(topic, p, after-before)
			fallsBehind := float64(after-before) < slowShare*float64(written) && m.isBehind(row.Lag, written, commitSeconds)
			if fallsBehind || m.isBehind(min(row.Lag, m.Before.Groups[name].Lag[topic][p].Lag), written, 2*commitSeconds) {
				slow[row.Member.MemberID] = true
				growth += written - (after - before)
			}
		}
	}
	var records int64
	for member := range slow {
		records += committed[member]
	}
	lag, _ := g.TotalLag()
	switch {
	case len(slow) == 0:
		return 0
	case records == 0:
		m.Inform("%s: its lag of %d grows by %.0f/s, and it committed nothing there. In the scenario it keeps up; set its processing_time.",
			yamltree.Quote(name), lag, float64(growth)/seconds)
		return 0
	}
	m.Inform("%s: its lag of %d changes by %+.0f/s. Its processing_time follows from its commits.",
		yamltree.Quote(name), lag, float64(growth)/seconds)
	each := time.Duration(float64(len(slow)) * seconds / float64(records) * float64(time.Second))
	return min(each.Round(time.Microsecond), time.Hour)
}
