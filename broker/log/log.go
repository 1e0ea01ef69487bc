package log

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

// logState says what a log can do. Transitions: recovering -> usable;
// usable <-> rebuilding; any -> deleted, also when the log directory fails.
type logState uint8

const (
	recovering logState = iota
	usable
	rebuilding // truncation under way: no appends, no reads
	deleted
	parked // files of a move that no replica uses; see move.go
)

// Log is one partition's log. Its offsets are, from low to high:
//
//	start <= flushed <= end <= appendEnd      and start <= highWatermark <= end
//
// (flushed may lie below start after retention or DeleteRecords).
type Log struct {
	// What every append and fetch reads comes first, so that it shares few cache lines.
	m          *Manager
	id         uint32
	queue      edge.QueueID // ordered; queue+1 takes cold reads and background syncs
	generation uint32       // of the contents: rises with each truncation
	state      logState
	changes    uint8 // kinds of Change not yet taken
	sealing    bool  // a sealed segment is being synced

	start, end, appendEnd int64
	flushed               int64
	highWatermark         int64

	segments   []*segment // by base; the last is active
	epochs     epochCache
	inline     inlineLists
	truncation *truncation
	recovery   *recovery
	remote     *Remote // nil without tiered storage
	move       *move   // nil unless it moves to another log directory
	tail       tail

	// Writes and syncs on queue, in order: from ended on they are in flight, from issued on
	// they are writes that take in what is accepted.
	ops           []orderedOp
	ended, issued int

	producers producerState
	cfg       config.Topic

	partition  Partition
	home       *Dir
	dir        string
	topicID    meta.TopicID
	configured bool // cfg is the topic's own
	stray      bool // set aside, not deleted

	dead      []*segment // renamed, their file still to be closed and removed
	deletions int        // of all that the log had, not stable yet

	recoveryPoint int64         // flushed, as far as the small files are stable, too
	lastFlush     clock.Instant // when a sync last ended, or the log was opened
	cleaned       int64         // all below has been compacted; the cleaner's checkpoint
	gaps          gaps
	uncleanable   bool // something in it is no batch: compaction leaves it alone
	// What the checkpoint files say, and what a write of theirs in flight says.
	checkpointed, checkpointing checkpointedOffsets

	// whole: producers has seen the log from its first record on, which may have been deleted
	// since.
	whole     bool
	snapshots []int64 // offsets of the snapshot files, rising

	cold coldState
	scan scanner
}

// inlineLists is the first memory of a log's short lists. A request then finds them beside the offsets.
type inlineLists struct {
	segments [1]*segment
	epochs   [2]epochEntry
}

// Partition is the log's key.
func (l *Log) Partition() Partition { return l.partition }

// Number tells the logs of a boot apart, also one from a later one of the same
// partition. It counts from 1.
func (l *Log) Number() uint32 { return l.id }

// Dir is the log directory in which the log lies.
func (l *Log) Dir() *Dir { return l.home }

// TopicID is the id of the topic that the log was created for (KIP-516).
func (l *Log) TopicID() meta.TopicID { return l.topicID }

// Config is the topic's configuration in force; do not change it through the pointer.
func (l *Log) Config() *config.Topic { return &l.cfg }

// SetConfig replaces the topic's configuration. Recovered logs have the broker's
// defaults until it is called, and lose nothing by them.
func (l *Log) SetConfig(cfg config.Topic) {
	l.cfg, l.configured = cfg, true
	l.followConfig()
}

// StartOffset is the first offset that readers may ask for.
func (l *Log) StartOffset() int64 { return l.start }

// EndOffset is Kafka's log end offset: all below it is written to the page
// cache, or synced where flush.messages is 1.
func (l *Log) EndOffset() int64 { return l.end }

// AppendEnd is the next offset to assign; writes in flight are below it.
func (l *Log) AppendEnd() int64 { return l.appendEnd }

// FlushedOffset is the end of what is on stable storage. The recovery point may be lower.
func (l *Log) FlushedOffset() int64 { return l.flushed }

// HighWatermark is what SetHighWatermark was told, or the checkpoint after a boot.
func (l *Log) HighWatermark() int64 { return l.highWatermark }

// SetHighWatermark notes the high watermark, for retention and the checkpoint.
// It is kept between StartOffset and EndOffset.
func (l *Log) SetHighWatermark(offset int64) {
	l.highWatermark = max(l.start, min(offset, l.end))
	if t := &l.producers.transactions; len(t.ended) > 0 {
		t.replicated(l.highWatermark)
	}
}

// Segment tells the bytes of the segment that holds an offset, where it ends, and whether
// it is the active one.
func (l *Log) Segment(offset int64) (size, end int64, active bool) {
	i := l.segmentAt(offset)
	return l.segments[i].size, l.segments[i].end, i == len(l.segments)-1
}

// Usable says whether the log takes appends and reads; not so while it is being
// truncated or after its deletion.
func (l *Log) Usable() bool { return l.state == usable }

// Size is the bytes of all local segments, writes in flight included.
func (l *Log) Size() int64 { return sizeOf(l.segments) }

// SegmentCount includes the active segment.
func (l *Log) SegmentCount() int { return len(l.segments) }

// ProducerCount is the number of producer ids that the log remembers.
func (l *Log) ProducerCount() int { return len(l.producers.entries) }

// LatestEpoch is the newest leader epoch that the log knows, UndefinedEpoch if none.
func (l *Log) LatestEpoch() int32 { return l.epochs.latest() }

// EpochStart returns the first offset of an epoch, if the log knows it.
func (l *Log) EpochStart(epoch int32) (int64, bool) { return l.epochs.start(epoch) }

// EpochAt returns the leader epoch that an offset belongs to, UndefinedEpoch if
// it is not known.
func (l *Log) EpochAt(offset int64) int32 { return l.epochs.at(offset) }

// EndOffsetForEpoch answers OffsetForLeaderEpoch (KIP-101, KIP-279): the largest
// epoch at or below the one asked for and the offset where it ends, AppendEnd
// for the latest. Both are undefined (-1) for an epoch above the latest.
func (l *Log) EndOffsetForEpoch(epoch int32) (int32, int64) {
	return l.epochs.end(epoch, l.appendEnd)
}

// Producer is what a log knows of one producer.
type Producer struct {
	ID               int64
	Epoch            int16
	LastSequence     int32 // -1 without one
	LastOffset       int64 // of its last batch, -1 without one
	LastTimestamp    int64 // milliseconds
	CoordinatorEpoch int32 // of the last transaction marker, -1
	TxnStart         int64 // where its open transaction begins, -1
}

// Producers lists the producers that the log knows, by id.
func (l *Log) Producers() []Producer {
	list := make([]Producer, 0, len(l.producers.entries))
	for i := range l.producers.entries {
		e := &l.producers.entries[i]
		p := Producer{ID: e.id, Epoch: e.epoch, LastSequence: -1, LastOffset: -1, LastTimestamp: e.lastTimestamp,
			CoordinatorEpoch: e.coordinatorEpoch, TxnStart: e.txnFirst}
		if last := e.last(); last != nil {
			p.LastSequence, p.LastOffset = last.lastSequence, last.lastOffset
		}
		list = append(list, p)
	}
	slices.SortFunc(list, func(a, b Producer) int { return cmp.Compare(a.ID, b.ID) })
	return list
}

// AssignEpoch notes that a leader epoch begins at startOffset, at the election
// and before anything is written in it. The checkpoint is on its way to the
// disk before any later write of this log.
func (l *Log) AssignEpoch(c *step.Context, epoch int32, startOffset int64) {
	if l.state == deleted {
		return
	}
	if epoch < 0 {
		panic(fmt.Sprintf("log %s: assign epoch %d", l.partition, epoch))
	}
	if l.epochs.assign(epoch, startOffset) {
		l.checkpointEpochs(c)
	}
}

func (l *Log) appendable() error {
	switch {
	case l.state == deleted:
		return ErrDeleted
	case l.state != usable:
		return ErrRebuilding
	case l.m.stopping:
		return ErrStopped
	}
	return nil
}

// Append appends a leader's batch: exactly one, [from, to) of b, already
// validated. It checks the producer's sequence, patches offset and leader epoch
// in place, retains b, and queues the write. The batch has its offsets at once;
// it is written when Change EndOffsetMoved has brought EndOffset above it.
//
// Errors wrap ErrDuplicate or ErrDuplicateSequence (AppendInfo tells of the original),
// ErrOutOfOrderSequence, ErrInvalidProducerEpoch, ErrInvalidTxnState, ErrCoordinatorFenced,
// ErrTooLarge, ErrRebuilding, ErrDeleted or ErrStopped; nothing has been appended then.
func (l *Log) Append(c *step.Context, b *edge.Buffer, from, to int, leaderEpoch int32) (AppendInfo, error) {
	if err := l.appendable(); err != nil {
		return AppendInfo{}, err
	}
	batch := record.Batch(b.Bytes()[from:to])
	var h head
	h.read(batch)
	stamp := h.attributes.LogAppendTime()
	if info, err := l.checkProducer(c, &h); err != nil {
		if !stamp {
			info.LogAppendTime = record.NoTimestamp
		}
		return info, err
	}
	if h.bytes > l.cfg.SegmentBytes {
		return AppendInfo{}, fmt.Errorf("%w: %d bytes, segment.bytes is %d", ErrTooLarge, len(batch), l.cfg.SegmentBytes)
	}
	h.place(l.appendEnd)
	h.leaderEpoch = leaderEpoch
	batch.SetBaseOffset(h.base)
	batch.SetLeaderEpoch(leaderEpoch)
	info := AppendInfo{BaseOffset: h.base, LastOffset: h.last, LogAppendTime: record.NoTimestamp}
	if stamp {
		info.LogAppendTime = h.timestamp
	}
	own := apart(c, b.Slice(from, to))
	l.place(c, own, &h)
	own.Buffer.Release()
	l.ops[len(l.ops)-1].closed = l.syncsEachAppend()
	l.pump(c)
	return info, nil
}

// checkProducer holds a batch against what its producer has sent before.
func (l *Log) checkProducer(c *step.Context, h *head) (AppendInfo, error) {
	info, err := l.producers.check(h, l.whole)
	switch {
	case err == nil:
	case l.m.cfg.Bugs.Has(bugs.NoSequenceCheck):
		return AppendInfo{}, nil
	case l.m.cfg.Bugs.Has(bugs.RejectInsteadOfDeduplicate) && (errors.Is(err, ErrDuplicate) || errors.Is(err, ErrDuplicateSequence)):
		return AppendInfo{}, fmt.Errorf("%w: producer %d sends %d again", ErrOutOfOrderSequence, h.producer, h.sequence)
	case errors.Is(err, errCompactedAway):
		l.noteHazard(c, HazardCompacted, h, "rejecting the retry of a batch that compaction has removed")
	case l.m.cfg.Behavior.IsKafka():
		return l.applyKafkaRules(c, h, info, err)
	}
	return info, err
}

// AppendFollower appends batches as the leader wrote them; each slice holds whole
// ones. The first must start at AppendEnd, or be the first of the log and hold it; the
// others continue it. A torn tail is the caller's to cut off, CRCs are the caller's to
// check, sequences and sizes were the leader's: segment.bytes may have been more when it
// took a batch. Errors wrap ErrOffsetGap, ErrCorrupt, ErrRebuilding, ErrDeleted or
// ErrStopped; batches before the bad one stay appended, as in Kafka.
func (l *Log) AppendFollower(c *step.Context, records []edge.Slice) error {
	if err := l.appendable(); err != nil {
		return err
	}
	// An epoch that this broker led without writing gives way to what the new
	// leader wrote.
	if l.epochs.truncateEnd(l.appendEnd) {
		l.checkpointEpochs(c)
	}
	l.beginWith(c, records)
	var err error
	first := l.appendEnd
	for i := 0; i < len(records) && err == nil; i++ {
		if records[i].Len() >= followerTailBytesMax {
			err = l.placeAll(c, records[i], first)
			l.tailCut(-1)
			continue
		}
		own := apart(c, records[i])
		err = l.placeAll(c, own, first)
		own.Buffer.Release()
	}
	if l.m.cfg.Bugs.Has(bugs.ForgetProducersOfLeader) {
		l.producers.reset()
	}
	l.pump(c)
	return err
}

// beginWith lets an empty log begin with a batch in whose middle it starts: DeleteRecords
// has moved the leader's log start into it, and batches are copied as they are
// (KAFKA-6975). The log start stays, as it is at the leader.
func (l *Log) beginWith(c *step.Context, records []edge.Slice) {
	if len(records) == 0 || len(l.segments) > 1 || l.active().size > 0 {
		return
	}
	batch, _, err := record.Next(records[0].Bytes())
	if err != nil || batch.BaseOffset() >= l.appendEnd || batch.LastOffset() < l.appendEnd {
		return
	}
	base := batch.BaseOffset()
	l.buryFrom(c, 0)
	l.openSegment(c, base)
	l.dropSnapshots(c, base+1, 1<<63-1)
	l.appendEnd = base
	l.lowerFlushed(base)
	l.home.writeCheckpoint(c, checkpointStart) // the file's name does not say it any more
}

// placeAll places some batches of a fetch that has begun at the offset first.
func (l *Log) placeAll(c *step.Context, s edge.Slice, first int64) error {
	var h head
	for rest, at := s.Bytes(), s.From; len(rest) > 0; {
		n := record.WholeBytes(rest)
		if n == 0 {
			return fmt.Errorf("%w: append to %s at %d: %v", ErrCorrupt, l.partition, l.appendEnd, record.WhyNone(rest))
		}
		h.read(rest[:n])
		switch {
		case h.base < l.appendEnd || h.base > l.appendEnd && !l.mayCopyGap(c):
			return fmt.Errorf("%w: %s ends at %d, batch starts at %d", ErrOffsetGap, l.partition, l.appendEnd, h.base)
		case h.offsetDelta < 0:
			return fmt.Errorf("%w: last offset delta %d", ErrCorrupt, h.offsetDelta)
		case h.leaderEpoch < l.epochs.latest():
			return fmt.Errorf("%w: leader epoch %d after %d", ErrCorrupt, h.leaderEpoch, l.epochs.latest())
		}
		if h.base > l.appendEnd {
			l.producers.missed()
		}
		if l.appendEnd > first && l.active().indexFull(&l.cfg) && !l.m.cfg.Release.Before("3.9") {
			l.m.hazards.HasFilledIndexInFetch = true
		}
		end := at + int32(n)
		l.place(c, edge.Slice{Buffer: s.Buffer, From: at, To: end}, &h)
		rest, at = rest[n:], end
	}
	return nil
}

// place makes an accepted batch the log's last.
func (l *Log) place(c *step.Context, batch edge.Slice, h *head) {
	s := l.active()
	if s.full(&l.cfg, h, c.Wall) {
		base := l.appendEnd
		if h.last-base > relativeMax {
			base = h.base // behind a gap that is wider than a segment can be
		}
		s = l.roll(c, base)
	}
	if h.leaderEpoch >= 0 && h.leaderEpoch != l.epochs.latest() && l.epochs.assign(h.leaderEpoch, h.base) {
		l.checkpointEpochs(c)
	}
	if aborted := l.producers.update(h); aborted != nil {
		s.aborted.add(aborted)
	}
	l.tailAdd(c.Now, batch, s.size, h)
	l.queueBatch(s, batch, h.next())
	s.add(h, l.cfg.IndexIntervalBytes)
	s.appended = c.Wall
	l.appendEnd = h.next()
	if l.cfg.FlushMillis < maxMillis && !l.m.cfg.Behavior.IsKafka() {
		l.m.armFlush(c, l)
	}
}
