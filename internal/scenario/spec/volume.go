package spec

import (
	"slices"
	"time"
)

// WrittenTo is what a topic receives in a second when the scenario begins. Its bytes are those of one replica on disk: after
// compression, and with the headers of records. Producers without a rate count for nothing.
func (s *Scenario) WrittenTo(topic string) Throughput { return s.writtenTo(topic, len(s.Topics)) }

// writtenTo follows at most so many consumers that copy, because their topics could form a circle.
func (s *Scenario) writtenTo(topic string, copies int) (sum Throughput) {
	for i := range s.Workload.Producers {
		if p := &s.Workload.Producers[i]; p.Writes(topic) {
			offered, share := s.storedThroughput(p), s.shareOf(p, topic)
			sum.Records += share * offered.Records
			sum.Bytes += share * offered.Bytes
		}
	}
	var groups []string
	for _, c := range s.Workload.Consumers {
		if c.CopyTo != topic || copies == 0 || slices.Contains(groups, c.Group) {
			continue
		}
		groups = append(groups, c.Group)
		for _, source := range c.Topics {
			read := s.writtenTo(source, copies-1)
			if c.CopySize > 0 {
				read.Bytes = read.Records * float64(c.CopySize)
			}
			sum.Records += read.Records
			sum.Bytes += read.Bytes
		}
	}
	return sum
}

// recordHeaderBytes is about what a record takes in a batch besides its value.
const recordHeaderBytes = 9

// storedThroughput takes values without a stated compressibility for random data, although a run compresses them to almost nothing.
func (s *Scenario) storedThroughput(p *Producer) Throughput {
	offered := Throughput{Records: p.Rate().float(), Bytes: p.Rate().float() * float64(p.MessageSize)}
	if p.replays() {
		offered, _ = s.ReplayedThroughput(p)
	}
	offered.Bytes *= 1 - p.Tombstones.float()
	if p.Compressibility != nil && s.Compresses(p) {
		offered.Bytes *= 1 - p.Compressibility.float()
	}
	lingered := offered.Records / float64(p.Count) * (time.Duration(p.Settings.LingerMillis) * time.Millisecond).Seconds()
	perBatch := min(1+lingered, float64(p.RecordsPerBatch()))
	offered.Bytes += offered.Records * (recordHeaderBytes + batchHeaderBytes/perBatch)
	return offered
}

// ReplicaShares returns, for each broker in the order of the ids, the share of a topic's partitions of which it has a replica.
func (c *Cluster) ReplicaShares(t *Topic) []float64 { return spreadOf(t, c.firstBrokers()).replica }

// AllowsHistory reports whether the readers of a topic can be checked if it has history.
func (s *Scenario) AllowsHistory(t *Topic) bool {
	return !s.HoldsLetters(t.Name) && !slices.ContainsFunc(s.Workload.Consumers, func(c Consumer) bool { return c.refusesHistoryOf(t) })
}

func (c *Consumer) refusesHistoryOf(t *Topic) bool {
	return slices.Contains(c.Topics, t.Name) && (c.Share || c.CopiesOnce())
}
