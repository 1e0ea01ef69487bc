package simcluster

import (
	"hash/crc32"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/check/history"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// deadLetterDelay is how long a healthy cluster may take to write a dead-letter record.
const deadLetterDelay = 5 * time.Second

// deadLetterOverhead bounds the bytes of a dead-letter record and its batch beside the copy.
const deadLetterOverhead = 1024

// deadLetter is a record of a dead-letter queue (KIP-1191).
type deadLetter struct {
	topic, group string
	partition    int32
	offset       int64
	exhausted    bool // the record reached share.delivery.count.limit
	content      uint32
}

// copies are the checksums of the copies in a dead-letter queue, by the partition and offset of their originals.
type copies map[lin.Partition]map[int64]uint32

// ReadDeadLetters implements verdict.Inside. Brokers write these records, so they are read from the leaders' disks.
func (c *Cluster) ReadDeadLetters() (whyNot string) {
	for _, g := range c.History.Groups {
		queue := c.Plan.DeadLetterQueue(g.Name)
		if queue == "" {
			continue
		}
		index, found := c.Plan.TopicIndex(queue), copies{}
		for p := range c.History.Topics[index].Partitions {
			if leader := c.Leader(history.At(index, p)); leader != nil && leader.StartOffset() > 0 {
				return "dead-letter records of " + history.PartitionName(queue, int32(p)) + " were deleted before they were read: " +
					"raise the topic's retention.ms or retention.bytes, and keep delete_records off it"
			}
			c.readQueue(g, queue, int32(p), found)
		}
		for p := range c.History.PartitionsOf(g) {
			c.compareCopies(g, p, int32(index), found[p])
		}
	}
	return ""
}

// readQueue reads one partition of a group's dead-letter queue.
func (c *Cluster) readQueue(g *history.Group, queue string, index int32, found copies) {
	c.eachRecord(queue, index, func(_ int64, rec *record.Record) {
		x := readDeadLetter(rec)
		if x.group != g.Name {
			return // another group has the same queue
		}
		p := history.At(int32(c.Plan.TopicIndex(x.topic)), x.partition)
		c.History.Checkers.DeadLetters.Letter(g.Key(p), x.offset, x.exhausted, c.History.Event())
		if found[p] == nil {
			found[p] = map[int64]uint32{}
		}
		found[p][x.offset] = x.content
	})
}

// compareCopies checks that the records which a group has given up in a partition are in its queue, unchanged.
func (c *Cluster) compareCopies(g *history.Group, p lin.Partition, queue int32, found map[int64]uint32) {
	h, key := c.History, g.Key(p)
	checker := h.Checkers.DeadLetters
	if !c.Writable(history.At(queue, p.Index%int32(len(h.Topics[queue].Partitions)))) {
		checker.Waits(key)
	}
	h.Checkers.Shares.Exhausted(key, c.LeaderEpoch(p), int64(h.Now().Add(-deadLetterDelay)), func(from, to int64) { checker.Due(key, from, to) })
	copied, most := c.Plan.ShareGroup(g.Name).DeadLetters.CopyRecordEnable, int(c.Plan.Topics[queue].Settings.MaxMessageBytes)
	c.eachRecord(h.Topics[p.Topic].Name, p.Index, func(offset int64, rec *record.Record) {
		content, there := found[offset]
		if content == contentOf(&record.Record{}) && len(rec.Key)+len(rec.Value)+deadLetterOverhead > most {
			return // the copy did not fit
		}
		if there && copied && content != contentOf(rec) {
			checker.Differs(key, offset, h.Event())
		}
	})
}

// eachRecord reads a partition from its leader's disk.
func (c *Cluster) eachRecord(topic string, partition int32, do func(offset int64, rec *record.Record)) {
	var reader record.Reader
	var scratch record.Scratch
	c.Invariants.Stored(c.World.Disk, topic, partition, func(b record.Batch) {
		if b.Attributes().Control() || reader.Reset(b, &scratch) != nil {
			return
		}
		for rec, ok, _ := reader.Next(); ok; rec, ok, _ = reader.Next() {
			do(reader.Offset(), rec)
		}
	})
}

func readDeadLetter(rec *record.Record) (x deadLetter) {
	number := func(text []byte) int64 {
		n, err := strconv.ParseInt(string(text), 10, 64)
		if err != nil {
			return -1
		}
		return n
	}
	for _, h := range rec.Headers {
		switch string(h.Key) {
		case "__dlq.errors.topic":
			x.topic = string(h.Value)
		case "__dlq.errors.partition":
			x.partition = int32(number(h.Value))
		case "__dlq.errors.offset":
			x.offset = number(h.Value)
		case "__dlq.errors.group":
			x.group = string(h.Value)
		case "__dlq.errors.message":
			x.exhausted = strings.Contains(string(h.Value), "exceeded")
		}
	}
	x.content = contentOf(rec)
	return x
}

// contentOf is a checksum of what a copy has in common with its record.
func contentOf(rec *record.Record) uint32 {
	return crc32.Update(crc32.ChecksumIEEE(rec.Key), crc32.IEEETable, rec.Value)
}
