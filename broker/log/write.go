package log

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

const (
	// writeSlicesMax and writeBytesMax bound one OpWrite; the rest waits for its
	// result and goes out together (group commit).
	writeSlicesMax = 1024
	writeBytesMax  = 8 << 20
)

// orderedOp is a write or a sync of a segment on the log's ordered queue, or a write that
// will be.
type orderedOp struct {
	segment *segment
	next    int64 // the offset behind what is written or synced
	bytes   int64
	slices  []edge.Slice // of a write; the memory stays with the slot
	sync    bool
	closed  bool // the write takes no further batch
	moveEnd bool // EndOffset may rise to next with this result
}

// inFlight says whether a write or a sync is in flight on the ordered queue.
func (l *Log) inFlight() bool { return l.ended < l.issued }

// CollectsAppends reports whether appends wait for the write before theirs.
func (l *Log) CollectsAppends() bool { return l.issued < len(l.ops) }

// queueBatch adds a batch to the last write that waits, or begins another one: for
// another segment, and when that one has as much as a write may have.
func (l *Log) queueBatch(s *segment, batch edge.Slice, next int64) {
	n := int64(batch.Len())
	last := len(l.ops) - 1
	if last < l.issued || l.ops[last].full(s, n) {
		last = l.newOp(s)
	}
	w := &l.ops[last]
	if k := len(w.slices) - 1; k >= 0 && w.slices[k].Buffer == batch.Buffer && w.slices[k].To == batch.From {
		w.slices[k].To = batch.To
	} else {
		batch.Buffer.Retain()
		w.slices = append(w.slices, batch)
	}
	w.bytes += n
	w.next = next
}

// syncsEachAppend reports whether each of a leader's appends needs a sync of its own. With flush.messages=1, Kafka syncs while it holds
// the log's lock, so the producers of a partition share no sync. Its group and share coordinators combine their writes before they append.
func (l *Log) syncsEachAppend() bool {
	if l.cfg.FlushMessages != 1 || !l.m.cfg.Behavior.IsKafka() {
		return false
	}
	return l.partition.Topic != meta.OffsetsTopic && l.partition.Topic != meta.ShareStateTopic
}

// full says whether a write has no room for another n bytes, or none of that segment.
func (w *orderedOp) full(s *segment, n int64) bool {
	return w.closed || w.segment != s || w.bytes+n > writeBytesMax || len(w.slices) == writeSlicesMax
}

// newOp takes a slot behind all others for an operation on a segment. Slots whose
// operations have ended go there first, with their memory.
func (l *Log) newOp(s *segment) int {
	if ended := l.ended; len(l.ops) == cap(l.ops) && 2*ended >= len(l.ops) {
		for i := ended; i < len(l.ops); i++ {
			l.ops[i-ended], l.ops[i] = l.ops[i], l.ops[i-ended]
		}
		l.ops, l.ended, l.issued = l.ops[:len(l.ops)-ended], 0, l.issued-ended
	}
	last := len(l.ops)
	l.ops = slices.Grow(l.ops, 1)[:last+1]
	l.ops[last].segment = s
	return last
}

// pump issues the next write unless one is in flight: what comes meanwhile is
// collected and goes out as one.
func (l *Log) pump(c *step.Context) {
	if !l.inFlight() && l.issued < len(l.ops) {
		l.issueWrite(c)
	}
}

// pumpAll issues all that waits, one write behind the other: what must come
// after it can then be issued at once.
func (l *Log) pumpAll(c *step.Context) {
	for l.issued < len(l.ops) {
		l.issueWrite(c)
	}
}

// issueWrite puts the oldest write that waits on the ordered queue.
func (l *Log) issueWrite(c *step.Context) {
	w := &l.ops[l.issued]
	s := w.segment
	offset := s.writeEnd(l)
	l.issued++
	s.issued = w.next
	w.moveEnd = l.cfg.FlushMessages > 1
	l.fileOp(c, s, edge.DiskOp{Kind: edge.OpWrite, Offset: offset, Data: w.slices}, tokenWrite)
	if !w.moveEnd {
		l.issueSync(c, s, true)
	}
}

// writeEnd is where the next write of the segment goes: behind those in flight.
func (s *segment) writeEnd(l *Log) int64 {
	at := s.written
	for i := l.ended; i < l.issued; i++ {
		if f := &l.ops[i]; f.segment == s && !f.sync {
			at += f.bytes
		}
	}
	return at
}

// issueSync puts a sync of what has been issued so far on the ordered queue.
func (l *Log) issueSync(c *step.Context, s *segment, moveEnd bool) {
	if !s.entrySynced {
		s.entrySynced = true
		l.op(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.dir}, tokenPlain)
	}
	l.fileOp(c, s, edge.DiskOp{Kind: edge.OpSync}, tokenSync)
	i := l.newOp(s)
	for ; i > l.issued; i-- { // in front of the writes that wait
		l.ops[i-1], l.ops[i] = l.ops[i], l.ops[i-1]
	}
	f := &l.ops[i]
	f.next, f.sync, f.moveEnd = s.issued, true, moveEnd
	l.issued++
}

// written handles the result of the oldest write or sync in flight.
func (l *Log) written(c *step.Context, sync bool) {
	f := &l.ops[l.ended]
	if f.sync != sync {
		panic(fmt.Sprintf("log %s: result of sync=%v while sync=%v is the oldest in flight", l.partition, sync, f.sync))
	}
	s, next, moveEnd := f.segment, f.next, f.moveEnd
	s.ops--
	if sync {
		s.synced, l.lastFlush = max(s.synced, next), c.Now
	} else {
		s.written += f.bytes
	}
	for i := range f.slices {
		f.slices[i].Buffer = nil // which is the host's to release
	}
	*f = orderedOp{slices: f.slices[:0]}
	if l.ended++; l.ended == len(l.ops) {
		l.ops, l.ended, l.issued = l.ops[:0], 0, 0
	}
	if moveEnd && next > l.end {
		l.end = next
		l.m.changed(l, EndOffsetMoved)
	}
	if sync {
		l.advanceFlushed()
	}
	if l.state == deleted {
		return
	}
	switch l.state {
	case rebuilding:
		l.truncationStep(c)
		return
	case recovering:
		l.recoverStep(c)
		return
	}
	if !sync && l.cfg.FlushMessages > 1 && l.end-l.flushed >= l.cfg.FlushMessages {
		l.Flush(c)
	}
	l.pump(c)
}

// Flush syncs all that has been appended so far; Change Flushed tells of it.
func (l *Log) Flush(c *step.Context) {
	if l.state == deleted || l.state == recovering {
		return
	}
	l.pumpAll(c)
	for _, s := range l.segments[l.segmentAt(l.flushed):] {
		if s.synced < s.issued && !s.syncing && !l.syncInFlight(s) {
			l.issueSync(c, s, false)
		}
	}
}

// syncInFlight says whether a sync that covers all of the segment's writes is
// already on the ordered queue.
func (l *Log) syncInFlight(s *segment) bool {
	for i := l.ended; i < l.issued; i++ {
		if f := &l.ops[i]; f.sync && f.segment == s && f.next >= s.issued {
			return true
		}
	}
	return false
}

// advanceFlushed moves over what has been synced without a gap, and the recovery point
// with it up to the first segment of which not all is stable.
func (l *Log) advanceFlushed() {
	old := l.flushed
	for i := l.segmentAt(l.flushed); i < len(l.segments); i++ {
		s := l.segments[i]
		l.flushed = max(l.flushed, min(s.synced, s.end, l.end)) // a cut may be under way
		if s.synced < s.end {
			break
		}
	}
	stable := l.flushed
	for _, s := range l.segments[l.segmentAt(l.recoveryPoint):] {
		if s.syncing {
			stable = min(stable, s.base)
			break
		}
	}
	if l.deletions == 0 {
		l.recoveryPoint = max(l.recoveryPoint, stable)
	}
	if l.flushed > old {
		l.m.changed(l, Flushed)
	}
}

// lowerFlushed follows an end that goes back.
func (l *Log) lowerFlushed(end int64) {
	l.flushed, l.recoveryPoint = min(l.flushed, end), min(l.recoveryPoint, end)
}

// roll seals the active segment and begins a new one at base, which is AppendEnd or
// lies behind a gap. The old segment's indexes and a snapshot of the producers are
// written in order with the batches; its sync follows its last write, and theirs follow
// them, in the background.
func (l *Log) roll(c *step.Context, base int64) *segment {
	old := l.active()
	old.seal()
	l.pumpAll(c)
	if base > old.end {
		old.end, old.issued = base, base // the gap is its own, as after a recovery
	}
	l.trim(c, old)
	old.files = slices.Grow(old.files, smallFiles)
	of := old
	if max(l.checkpointed[checkpointRecovery], l.checkpointing[checkpointRecovery]) >= old.end {
		of = nil // a recovery would believe what it finds of them
	} else {
		l.recoveryPoint = min(l.recoveryPoint, old.end-1)
	}
	l.writeIndexes(c, old, of)
	l.writeSnapshot(c, base, of)
	old.syncing, old.awaitsSync = true, true
	return l.openSegment(c, base)
}

// trim cuts the file of a segment that takes no more batches to what is in it,
// if it was created longer. The cut comes behind what has been issued on the
// ordered queue, and whoever waits for a sync of the segment waits for it.
func (l *Log) trim(c *step.Context, s *segment) bool {
	if !s.allocated {
		return false
	}
	s.allocated = false
	l.fileOp(c, s, edge.DiskOp{Kind: edge.OpTruncate, Length: s.size}, tokenFile)
	return true
}

// syncSealed syncs the oldest sealed segment of which not all is stable, with its small files
// and its name, unless one is being synced, deleted since or not: what is deleted before its
// turn needs no sync, so that a disk that is behind catches up. A sync covers only what has
// been written when it begins, and this one overtakes the ordered queue: so it waits until the
// next segment is there, which comes behind all that.
func (l *Log) syncSealed(c *step.Context) {
	if l.sealing {
		return
	}
	for i, s := range l.segments[:max(0, len(l.segments)-1)] {
		if !s.syncing {
			continue
		}
		if s.awaitsSync && l.segments[i+1].opened {
			s.awaitsSync, l.sealing = false, true
			l.backgroundSync(c, s)
		}
		return
	}
}

func (l *Log) backgroundSync(c *step.Context, s *segment) {
	l.besideOp(c, queueSyncs, edge.DiskOp{Kind: edge.OpSync, File: s.file, Token: edge.Token{B: uint64(s.file)}}, tokenPlain)
	for _, file := range s.files {
		l.besideOp(c, queueSyncs, edge.DiskOp{Kind: edge.OpSync, File: file}, tokenPlain)
	}
	l.closeFiles(c, s)
	s.ops++
	l.besideOp(c, queueSyncs, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.dir, Token: edge.Token{B: uint64(s.file)}}, tokenBackgroundSync)
}

// openSegment creates a file and makes it the active segment. With preallocate it
// gets its whole size at once: a full disk then shows here, and a sync need not
// make a new length stable. It is cut when the segment is sealed (trim) or the node
// stops, and by the recovery if that did not happen.
func (l *Log) openSegment(c *step.Context, base int64) *segment {
	var before *segment
	if n := len(l.segments); n > 0 {
		before = l.segments[n-1] // it will need as much
	}
	s := l.m.newSegment(before)
	s.base, s.end, s.issued, s.synced, s.maxOffset = base, base, base, base, base
	s.file, s.created, s.firstTimestamp, s.maxTimestamp = l.m.nextFile(), c.Wall, -1, -1
	if l.cfg.SegmentJitterMillis > 0 {
		s.jitter = c.Random.Int64N(min(l.cfg.SegmentJitterMillis, segmentMillis(&l.cfg)))
	}
	l.segments = append(l.segments, s)
	l.fileOp(c, s, edge.DiskOp{Kind: edge.OpOpen, Path: l.path(base, logSuffix)}, tokenFile)
	if l.cfg.Preallocate {
		s.allocated = true
		l.fileOp(c, s, edge.DiskOp{Kind: edge.OpAllocate, Length: l.cfg.SegmentBytes}, tokenFile)
	}
	return s
}
