package loadtest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
	"github.com/windtunnel/windtunnel/internal/check/stuck"
)

// Subscription describes a consumer.
type Subscription struct {
	Group string // empty for a consumer without one
	// Consumer tells the consumers without a group apart.
	Consumer int64
	FromEnd  bool // where it begins without a committed offset
}

// Reader is how far one group, or one consumer without a group, has read a topic.
type Reader struct {
	Subscription
	topic       *Topic
	began       int64 // in Unix nanoseconds
	partitions  map[int32]*readPartition
	deliveries  int64
	deliveredAt time.Time // of the last record, from any partition
}

type readPartition struct {
	fetch     StallMeter
	position  int64 // noPosition until it is known
	epoch     int32
	delivered Stretches
	owners    int   // consumers of this process to which it is assigned
	waiting   int64 // since when it has had lag without a delivery, in Unix nanoseconds
	stuck     bool  // that lag has outlasted consumerPatience
}

const noPosition = -1

// consumerPatience is longer than the default session of 45 s, for which a rebalance can wait.
const consumerPatience = time.Minute

// Reading returns the reader to which a consumer reports the records of a topic.
func (r *Recorder) Reading(c Cluster, topic string, s Subscription) *Reader {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.topic(c, topic)
	if s.Group != "" {
		s.Consumer = 0
	}
	if i := slices.IndexFunc(t.readers, func(o *Reader) bool { return o.Group == s.Group && o.Consumer == s.Consumer }); i >= 0 {
		return t.readers[i]
	}
	t.cluster.Connection = c.Connection // a producer's login may not be allowed to read
	if !r.options.OwnTopics {
		r.watchers[c.ID].WatchOffsets(topic)
		if s.Group != "" {
			r.watchers[c.ID].WatchGroup(s.Group)
		}
	}
	reader := &Reader{Subscription: s, topic: t, began: time.Now().UnixNano(), partitions: map[int32]*readPartition{}}
	t.readers = append(t.readers, reader)
	return reader
}

// Finished reports whether the topic was checked and deleted, after which a consumer needs another reader.
func (d *Reader) Finished() bool {
	d.topic.recorder.mu.Lock()
	defer d.topic.recorder.mu.Unlock()
	return d.topic.finished
}

func (d *Reader) partition(number int32) *readPartition {
	if d.partitions[number] == nil {
		d.partitions[number] = &readPartition{position: noPosition, fetch: StallMeter{served: d.began}}
	}
	return d.partitions[number]
}

// Assign records that a consumer has gained (+1) or lost (-1) partitions.
func (d *Reader) Assign(partitions []int32, change int) {
	d.topic.recorder.mu.Lock()
	defer d.topic.recorder.mu.Unlock()
	for _, number := range partitions {
		d.partition(number).owners += change
	}
}

// Delivered records some records of one partition, and passes the latency of each on to a series, which may be nil.
func (d *Reader) Delivered(records []*kgo.Record, now time.Time, samples *Series) {
	t, r, at := d.topic, d.topic.recorder, now.UnixNano()
	r.mu.Lock()
	defer r.mu.Unlock()
	p := d.partition(records[0].Partition)
	if since := t.availableAt(records[0], at); since >= r.measuredFrom {
		p.fetch.Served(since, at)
	}
	p.waiting = 0
	p.stuck = false
	d.deliveries += int64(len(records))
	d.deliveredAt = now
	var fresh int64
	steady := SteadyNanos(now)
	for _, record := range records {
		if due := dueOf(record); due >= r.measuredFrom || r.measuredFrom == 0 {
			r.endToEnd.record(time.Duration(at - due))
			if samples != nil {
				samples.Record(time.Duration(at-due), at)
			}
		}
		if record.Offset < p.position && record.LeaderEpoch > p.epoch { // the log was truncated, and these are other records
			p.delivered.cut(record.Offset)
		}
		fresh += p.delivered.add(Stretch{record.Offset, record.Offset + 1})
		p.position, p.epoch = record.Offset+1, max(p.epoch, record.LeaderEpoch)
		if t.ledger != nil && !t.finished {
			t.ledger.Delivered(record, steady)
		}
	}
	r.secondAt(at).Delivered += fresh
	r.part.Receiving.cover(max(d.began, dueOf(records[0])), at)
	r.part.Records.Deliveries += int64(len(records))
	r.part.Records.Delivered += fresh
	r.part.Records.Redelivered += int64(len(records)) - fresh
}

// availableAt returns since when a record could be fetched. A stall of this process's producers is not the consumers'.
func (t *Topic) availableAt(r *kgo.Record, now int64) int64 {
	p := t.partition(r.Partition)
	if r.Offset >= p.ackedTo && audit.IDOf(r.Value, t.recorder.generator) != 0 {
		return now // it has overtaken its acknowledgement
	}
	return max(dueOf(r), p.resumedAt)
}

// dueOf is the intended send of a generated record, and the timestamp of another.
func dueOf(r *kgo.Record) int64 {
	if due, stamped := audit.Due(r.Value); stamped {
		return due
	}
	return r.Timestamp.UnixNano()
}

// sample returns the lag, and extends the stalls of partitions whose consumers get nothing.
func (d *Reader) sample(now int64) (lag int64) {
	t, r := d.topic, d.topic.recorder
	for number, offsets := range r.watchers[t.cluster.ID].Offsets(t.name, d.Group) {
		position := d.positionIn(number, offsets)
		if position == noPosition {
			continue
		}
		p := d.partition(number)
		behind := max(offsets.End, t.partition(number).lastAckedEnd) - position
		if r.shared && d.Group != "" && p.owners == 0 || behind <= 0 {
			p.waiting = 0
			p.stuck = p.stuck && behind > 0
			continue
		}
		lag += behind
		// The offsets beyond the last acknowledgement may be a transaction's marker, which is never delivered.
		if p.owners > 0 && min(t.partition(number).ackedTo, offsets.End) > position {
			p.waiting = cmp.Or(p.waiting, now)
			p.fetch.wait(p.waiting, now)
			patience := stuck.Patience{Settle: consumerPatience, Advanced: time.Unix(0, p.waiting), Active: d.deliveredAt}
			patience.Excused = time.Unix(0, t.partition(number).resumedAt)
			p.stuck = patience.Over(time.Unix(0, now))
		}
	}
	return lag
}

// positionIn returns the next offset that the reader will get, or noPosition if it does not read the partition.
func (d *Reader) positionIn(number int32, offsets Offsets) int64 {
	p := d.partitions[number]
	switch {
	case p != nil && p.position != noPosition && (p.owners > 0 || d.Group == ""):
		return max(p.position, offsets.Start)
	case p != nil && p.position != noPosition:
		return max(p.position, offsets.Committed, offsets.Start)
	case d.Group == "":
		return noPosition
	case offsets.Committed != noPosition:
		return max(offsets.Committed, offsets.Start)
	case d.FromEnd:
		return offsets.End
	}
	return offsets.Start
}

// addProgress puts the final positions into the part.
func (t *Topic) addProgress(w *Watcher) {
	part := &t.recorder.part
	for number, p := range t.partitions {
		if p.ackedTo > 0 {
			part.AckedTo[PartitionName(t.name, int32(number))] = p.ackedTo
		}
	}
	for _, d := range t.readers {
		if d.Group == "" {
			part.Received["the consumers of "+t.name] += d.deliveries
		} else {
			part.Received["group "+d.Group] += d.deliveries
		}
		group := cmp.Or(d.Group, fmt.Sprintf("consumer %d of %x", d.Consumer, t.recorder.generator))
		offsets := w.Offsets(t.name, d.Group)
		for number := range int32(max(len(offsets), len(t.partitions))) {
			if _, listed := offsets[number]; !listed { // the cluster has never responded
				offsets[number] = Offsets{End: t.partition(number).ackedTo, Committed: noPosition}
			}
		}
		for number, o := range offsets {
			progress := Progress{Group: group, Partition: PartitionName(t.name, number), Position: d.positionIn(number, o), End: o.End}
			if p := d.partitions[number]; p != nil {
				progress.Delivered = slices.Clone(p.delivered)
				progress.Stuck = p.stuck
			}
			if progress.Position != noPosition {
				part.Progress = append(part.Progress, progress)
			}
		}
	}
}

// Stretch is the offsets from one up to another.
type Stretch [2]int64

// Stretches are in order, and do not touch.
type Stretches []Stretch

// stretchesMax bounds them. Beyond it, the gaps that markers and compaction leave count as delivered.
const stretchesMax = 1024

// add returns the number of offsets that are new.
func (s *Stretches) add(next Stretch) (fresh int64) {
	list := *s
	fresh = next[1] - next[0]
	if last := len(list) - 1; last >= 0 && (list[last][1] == next[0] || list[last][1] < next[0] && len(list) >= stretchesMax) {
		list[last][1] = next[1]
		return fresh
	}
	first, _ := slices.BinarySearchFunc(list, next[0], func(one Stretch, offset int64) int { return cmp.Compare(one[1], offset) })
	joined, end := next, first
	for ; end < len(list) && list[end][0] <= next[1]; end++ {
		fresh -= min(list[end][1], next[1]) - max(list[end][0], next[0])
		joined = Stretch{min(joined[0], list[end][0]), max(joined[1], list[end][1])}
	}
	*s = slices.Replace(list, first, end, joined)
	return fresh
}

// cut removes the offsets from one on.
func (s *Stretches) cut(from int64) {
	*s = slices.DeleteFunc(*s, func(one Stretch) bool { return one[0] >= from })
	if last := len(*s) - 1; last >= 0 {
		(*s)[last][1] = min((*s)[last][1], from)
	}
}
