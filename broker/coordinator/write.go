package coordinator

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// writesMax bounds the writes in flight on one shard.
const writesMax = 1 << 14

// write is one batch that is not yet below the high watermark.
type write[W any] struct {
	serial   uint64
	batch    *edge.Buffer // replayed when committed
	want     W
	told     bool // timed out: decided as far as the machine is concerned
	deadline clock.Instant
	// transactional: appended when its transaction has been confirmed, so that writes
	// after it may reach the log before it.
	transactional bool
}

// Producer is who writes in a transaction.
type Producer struct {
	TransactionalID string
	ID              int64
	Epoch           int16
	// Joins: the log's partition becomes part of the transaction by being written to
	// (transaction.version 2).
	Joins bool
}

// Encoder is a message of Kafka's own formats; kmsg's types are.
type Encoder interface{ AppendTo(dst []byte) []byte }

// Records collects the records of one write. The zero value is ready.
type Records struct {
	arena []byte
	spans []span
}

// span is a record in the arena: key from..key, value key..to. A tombstone has
// no value, which differs from an empty one.
type span struct {
	from, key, to int
	tombstone     bool
}

// Reset empties the collection and keeps its memory.
func (r *Records) Reset() { r.arena, r.spans = r.arena[:0], r.spans[:0] }

// Len returns the number of records.
func (r *Records) Len() int { return len(r.spans) }

// Bytes returns the size of their keys and values.
func (r *Records) Bytes() int { return len(r.arena) }

// Put adds a record, or a tombstone if there is no value.
func (r *Records) Put(key, value Encoder) {
	if value == nil {
		r.Delete(key)
		return
	}
	s := span{from: len(r.arena)}
	r.arena = key.AppendTo(r.arena)
	s.key = len(r.arena)
	r.arena = value.AppendTo(r.arena)
	s.to = len(r.arena)
	r.spans = append(r.spans, s)
}

// Delete adds a tombstone.
func (r *Records) Delete(key Encoder) {
	s := span{from: len(r.arena), tombstone: true}
	r.arena = key.AppendTo(r.arena)
	s.key, s.to = len(r.arena), len(r.arena)
	r.spans = append(r.spans, s)
}

// At returns a record; it is valid until the collection changes.
func (r *Records) At(i int) Record {
	s := &r.spans[i]
	if s.tombstone {
		return Record{Key: r.arena[s.from:s.key]}
	}
	return Record{Key: r.arena[s.from:s.key], Value: r.arena[s.key:s.to:s.to]}
}

// Write appends the records to an active shard's log as one batch. Every call
// ends in exactly one Machine.Decided with want, not before it has returned.
func (r *Runtime[W]) Write(c *step.Context, index int32, records *Records, want W) {
	s := r.writable(index)
	batch := r.encode(c, records, record.NoProducer(record.None))
	r.log.AppendInternal(c, s.key, batch, r.begin(c, s, write[W]{batch: batch, want: want}))
}

// WriteTransactional is Write on behalf of a producer's transaction. The machine hears of
// the records as soon as they are committed to the log, and of the transaction's end by a
// marker.
func (r *Runtime[W]) WriteTransactional(c *step.Context, index int32, records *Records, producer Producer, want W) {
	s := r.writable(index)
	// Without a sequence, as Kafka's coordinators write: the log does not compare any.
	opts := record.NoProducer(record.None)
	opts.ProducerID, opts.ProducerEpoch, opts.Transactional = producer.ID, producer.Epoch, true
	batch := r.encode(c, records, opts)
	token := r.begin(c, s, write[W]{batch: batch, want: want, transactional: true})
	r.log.AppendTransactional(c, s.key, batch, producer.TransactionalID, producer.Joins, token)
}

// WriteMarker ends a producer's transaction in an active shard's log. It ends in one
// Machine.Decided, like Write.
func (r *Runtime[W]) WriteMarker(c *step.Context, index int32, marker record.Marker, want W) {
	s := r.writable(index)
	batch := c.Buffers.Get(record.MarkerBytes)
	if n := len(r.builder.AppendMarker(batch.Bytes(), marker)); n != batch.Len() {
		panic(fmt.Sprintf("coordinator: marker of %d bytes, %d expected", n, batch.Len()))
	}
	r.log.AppendInternal(c, s.key, batch, r.begin(c, s, write[W]{batch: batch, want: want}))
}

func (r *Runtime[W]) writable(index int32) *shard[W] {
	s := r.find(index)
	if s == nil || s.state != Active {
		panic(fmt.Sprintf("coordinator: write to shard %d, which is not active", index))
	}
	return s
}

// begin puts a write in flight and returns its token.
func (r *Runtime[W]) begin(c *step.Context, s *shard[W], w write[W]) edge.Token {
	token := r.token(s, tokenWrite)
	w.serial, w.deadline = token.B, c.Now.Add(r.cfg.WriteTimeout)
	s.writes = append(s.writes, w)
	if _, ok := c.Timers.Pending(r.writeTimer(s)); !ok {
		c.Timers.Set(r.writeTimer(s), w.deadline)
	}
	return token
}

// Full says that a shard takes no more writes for now.
func (r *Runtime[W]) Full(index int32) bool {
	s := r.find(index)
	return s == nil || len(s.writes) >= writesMax
}

func (r *Runtime[W]) encode(c *step.Context, records *Records, opts record.Options) *edge.Buffer {
	if records.Len() == 0 {
		panic("coordinator: write of no records")
	}
	size := record.HeaderBytes
	for i := range records.spans {
		rec := records.At(i)
		size += record.RecordBytes(int32(i), 0, rec.Key, rec.Value, nil)
	}
	buf := c.Buffers.Get(size)
	opts.BaseTimestamp = int64(c.Wall)
	r.builder.Reset(buf.Bytes(), opts)
	for i := range records.spans {
		rec := records.At(i)
		r.builder.Append(int64(c.Wall), rec.Key, rec.Value, nil)
	}
	if batch := r.builder.Finish(); len(batch) != size {
		panic(fmt.Sprintf("coordinator: batch of %d bytes, %d expected", len(batch), size))
	}
	return buf
}

// decided takes in how an append ended.
func (r *Runtime[W]) decided(c *step.Context, s *shard[W], res *partition.InternalResult) {
	i, ok := slices.BinarySearchFunc(s.writes, res.Token.B, func(w write[W], serial uint64) int {
		switch {
		case w.serial < serial:
			return -1
		case w.serial > serial:
			return 1
		}
		return 0
	})
	if !ok {
		s.strayed(res)
		return
	}
	if res.Error != errcode.None && res.BaseOffset >= 0 {
		s.writes[i].transactional = false // it is no stray: this is its end
		r.reload(c, s)
		return
	}
	w := s.writes[i]
	s.writes = slices.Delete(s.writes, i, i+1)
	if i == 0 {
		r.nextDeadline(c, s)
	}
	if res.Error == errcode.None {
		if err := r.replay(c, s, record.Batch(w.batch.Bytes())); err != nil {
			panic(fmt.Sprintf("coordinator: %s cannot replay its own batch at %d: %v", s.key, res.BaseOffset, err))
		}
	}
	w.batch.Release()
	r.machine.Landed(c, s.index, &w.want)
	switch {
	case w.told:
	case res.Error == errcode.None:
		r.machine.Decided(c, s.index, &w.want, errcode.None, false)
	default:
		r.machine.Decided(c, s.index, &w.want, clientCode(res.Error), false)
	}
}

// strayed takes in how a write from before a reload ended. If it has reached the log
// behind what was to be read, there is more to read.
func (s *shard[W]) strayed(res *partition.InternalResult) {
	if i := slices.Index(s.strays, res.Token.B); i >= 0 {
		s.strays = slices.Delete(s.strays, i, i+1)
		s.target = max(s.target, res.LastOffset+1)
	}
}

// timeOut tells the machine of writes that took too long. They stay in flight:
// when they are committed after all they are replayed like any other.
func (r *Runtime[W]) timeOut(c *step.Context, s *shard[W]) {
	for i := 0; i < len(s.writes) && s.writes[i].deadline <= c.Now; i++ {
		if s.writes[i].told {
			continue
		}
		s.writes[i].told = true
		want := s.writes[i].want
		r.machine.Decided(c, s.index, &want, clientCode(errcode.RequestTimedOut), true)
	}
	r.nextDeadline(c, s)
}

func (r *Runtime[W]) nextDeadline(c *step.Context, s *shard[W]) {
	for i := range s.writes {
		if !s.writes[i].told {
			c.Timers.Set(r.writeTimer(s), s.writes[i].deadline)
			return
		}
	}
	c.Timers.Cancel(r.writeTimer(s))
}

func (r *Runtime[W]) writeTimer(s *shard[W]) timer.ID {
	return timer.ID{Owner: r.cfg.Owner, Kind: timerWrite, A: uint32(s.index)}
}
