package client

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// collect hands out up to max.poll.records.
func (c *Consumer) collect() (records int) {
	c.stumbled = ""
	limit := int(c.settings.MaxPollRecords)
	if c.failsAfterEachRecord() {
		limit = 1
	}
	for len(c.completed) > 0 && records < limit && (records == 0 || !c.rules.awaitsCoordinator) {
		f := &c.completed[0]
		p := &c.partitions[f.partition]
		if code := f.code; code != codeNone {
			n := c.node(f.Broker)
			c.forget(f)
			p.buffered = false
			c.completed = cut(c.completed, 0)
			if p.assigned && p.state == positionValid {
				c.fetchFailed(n, p, code, wire.CurrentLeader{LeaderID: noBroker, LeaderEpoch: -1})
			}
			continue
		}
		n, exhausted := 0, true
		if p.assigned && p.state == positionValid { // else it is fetched again
			if p.poll != c.polls {
				p.poll, p.beforePoll, p.epochBeforePoll = c.polls, p.position, p.epoch
			}
			n, exhausted = c.handOut(p, f, limit-records)
		}
		records += n
		c.bulk.behind = c.bulk.behind || p.position < f.highWatermark
		if !exhausted {
			break
		}
		c.forget(f)
		p.buffered = false
		c.completed = cut(c.completed, 0)
	}
	return records
}

// handOut gives the application up to limit records of one completed fetch.
// Every batch is checked before: CRC, structure, payloads.
func (c *Consumer) handOut(p *readPartition, f *completedFetch, limit int) (records int, exhausted bool) {
	for records < limit {
		batches := f.rest()
		if len(batches) == 0 {
			return records, true
		}
		b, rest := record.Split(batches)
		if b == nil {
			if err := record.WhyNone(batches); err != record.ErrShort { // a partial batch at the end is fetched again
				c.observer.Corrupt(c.cfg.Index, c.public(p), p.position, err.Error())
				c.holdBack(p)
			}
			return records, true
		}
		if b.NextOffset() <= p.position {
			f.handedOut(rest)
			continue
		}
		piece := &f.records[f.next]
		if err := b.CheckSharedCRC(piece.Buffer, int(piece.From)); err != nil {
			c.observer.Corrupt(c.cfg.Index, c.public(p), b.BaseOffset(), err.Error())
		} else if c.cfg.CrossCheck != nil {
			c.cfg.CrossCheck.Batch(b)
		}
		var n int
		done := true
		switch {
		case b.Attributes().Control() && b.Count() == 0: // compaction has removed the marker
			c.advanced = true
		case b.Attributes().Control():
			c.passMarker(p, f, b)
		case c.committedOnly() && f.aborted.holds(b, nil):
			c.withhold(p, f, b)
		default:
			n, done = c.handOutBatch(p, f, b, limit-records)
		}
		records += n
		if c.stumbled != "" {
			return records, false
		}
		if done {
			f.handedOut(rest)
			c.passOver(p, f, b)
			p.position, p.epoch = b.NextOffset(), b.LeaderEpoch()
		}
	}
	return records, len(f.rest()) == 0
}

// handOutBatch delivers a batch's records from the position on; done tells
// whether it got to the batch's end.
func (c *Consumer) handOutBatch(p *readPartition, f *completedFetch, b record.Batch, limit int) (n int, done bool) {
	if err := c.reader.Reset(b, &c.scratch); err != nil {
		c.observer.Corrupt(c.cfg.Index, c.public(p), b.BaseOffset(), err.Error())
		return 0, true
	}
	c.payload.compared.reset(f.records[f.next].Packed())
	epoch, base, end, position := b.LeaderEpoch(), b.BaseOffset(), b.NextOffset(), p.position
	d := c.deliveryOf(p, b, f.FetchAnswer)
	for n < limit {
		rec, ok, err := c.reader.Next()
		if err != nil {
			c.observer.Corrupt(c.cfg.Index, c.public(p), b.BaseOffset(), err.Error())
		}
		if !ok {
			done = true
			break
		}
		offset := base + int64(rec.OffsetDelta)
		if offset < position {
			continue
		}
		if c.unreadable(d, offset) {
			if !c.cfg.SkipUnreadable {
				c.stumbled = fmt.Sprintf("RecordDeserializationException at offset %d of %s-%d", offset, c.cfg.Topics[p.topic].Name, p.number)
				break
			}
			c.skip(d, rec, offset)
			position = offset + 1
			p.position, p.epoch = position, epoch
			continue
		}
		if !c.give(d, rec, offset) {
			continue
		}
		n++
		if c.cfg.ExtraWork != nil && !c.withholding {
			c.extraWork += c.cfg.ExtraWork(TopicPartition{d.Topic, d.Partition}, offset)
		}
		position = offset + 1
		if position < end && c.cfg.Unreadable == nil {
			more := c.handOutAlike(d, limit-n)
			n, position = n+more, position+int64(more)
		}
		p.position, p.epoch = position, epoch
	}
	c.deliver(d)
	return n, done || position >= end
}

// deliveryOf is the run that is being handed out, of a batch from which it has no record yet.
func (c *Consumer) deliveryOf(p *readPartition, b record.Batch, from FetchAnswer) *Delivery {
	d := &c.delivery
	d.Reader, d.Topic, d.Partition, d.LeaderEpoch = c.cfg.Index, c.cfg.Topics[p.topic].Index, p.number, b.LeaderEpoch()
	d.FetchAnswer, d.Now, d.ProducerID = from, c.net.now, record.EmptyProducerID
	if b.Attributes().Transactional() {
		d.ProducerID = b.ProducerID()
	}
	return d
}

// unreadable tells whether the application's deserializer fails for a record.
func (c *Consumer) unreadable(d *Delivery, offset int64) bool {
	return c.cfg.Unreadable != nil && !c.withholding && c.cfg.Unreadable(TopicPartition{d.Topic, d.Partition}, offset)
}

// skip has the application seek past a record, which is shown to the observer only.
func (c *Consumer) skip(d *Delivery, rec *record.Record, offset int64) {
	c.deliver(d)
	c.advanced, c.skipping = true, true
	c.give(d, rec, offset)
	c.deliver(d)
	c.skipping = false
}

// give adds a record to the run that is being handed out, or begins the next one with it. Records
// that are not as their producer made them it leaves out.
func (c *Consumer) give(d *Delivery, rec *record.Record, offset int64) bool {
	v, at := &c.payload, TopicPartition{d.Topic, d.Partition}
	if problem := v.read(identityOf(rec)); problem != "" {
		c.observer.Corrupt(c.cfg.Index, at, offset, problem)
		return false
	}
	if v.topic != d.Topic || v.partition != d.Partition {
		c.observer.Corrupt(c.cfg.Index, at, offset, "record of another partition")
	}
	if d.Count > 0 && (v.batch != d.BatchID || int32(v.index) != d.FirstIndex+d.Count || offset != d.BaseOffset+int64(d.Count)) {
		c.deliver(d)
	}
	if d.Count == 0 {
		d.BatchID, d.FirstIndex, d.BatchCount, d.BaseOffset = v.batch, int32(v.index), int32(v.count), offset
	}
	d.Count++
	c.intended = appendDue(c.intended, v.intended, 1)
	if c.cfg.Keys {
		c.keys = append(c.keys, keyOf(rec.Key, rec.Value))
	}
	if c.needsSizes {
		d.Sizes = append(d.Sizes, int32(len(identityOf(rec))))
	}
	return true
}

// handOutAlike adds up to limit records to a delivery that continue its last one in
// every respect: nearly all that follow the first of a batch.
func (c *Consumer) handOutAlike(d *Delivery, limit int) int {
	v := &c.payload
	if v.topic != d.Topic || v.partition != d.Partition {
		return 0
	}
	run := c.reader.Alike(int32(min(limit, math.MaxInt32)))
	if run.Count == 0 {
		return 0
	}
	run.Count = v.follow(&run, c.reader.Len())
	c.reader.Pass(run.Count)
	d.Count += run.Count
	c.intended = appendDue(c.intended, v.intended, run.Count)
	if c.cfg.Keys {
		for i := range run.Count {
			c.keys = append(c.keys, keyOf(run.Key(i), run.Value(i)))
		}
	}
	for i := int32(0); c.needsSizes && i < run.Count; i++ {
		d.Sizes = append(d.Sizes, int32(len(run.Value(i))))
	}
	return int(run.Count)
}

// identityOf is where a record says what it is: its value, or a tombstone's header.
func identityOf(rec *record.Record) []byte {
	if rec.Value == nil && len(rec.Headers) == 1 && string(rec.Headers[0].Key) == identityHeader {
		return rec.Headers[0].Value
	}
	return rec.Value
}

func keyOf(key, value []byte) Key {
	if len(key) != keyBytes {
		return NoKey
	}
	k := Key(binary.BigEndian.Uint64(key))
	if value == nil {
		k |= tombstoneBit
	}
	return k
}

// passOver says that a batch's end has no records, if so.
func (c *Consumer) passOver(p *readPartition, f *completedFetch, b record.Batch) {
	if b.NextOffset() > p.position && (!b.Attributes().Control() || b.Count() == 0) {
		c.observer.PassedOver(&PassedOver{Reader: c.cfg.Index, Topic: c.cfg.Topics[p.topic].Index, Partition: p.number,
			To: b.NextOffset(), FetchAnswer: f.FetchAnswer})
	}
}

func (c *Consumer) deliver(d *Delivery) {
	if d.Count > 0 {
		d.Intended, d.Keys = c.intended, c.keys
		c.net.out.Work.Records += d.Count
		switch {
		case c.withholding:
			c.observer.Withheld(d)
		case c.skipping:
			c.observer.Skipped(d)
		default:
			c.observer.Delivered(d)
			if c.cfg.Work != nil {
				c.beginWork(d)
			}
			if c.store != nil && c.store.writer != nil {
				c.store.writer.change(d)
			}
		}
		d.Count, c.intended, c.keys = 0, c.intended[:0], c.keys[:0]
		d.Sizes = d.Sizes[:0]
	}
}
