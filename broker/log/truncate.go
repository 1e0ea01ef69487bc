package log

import (
	"fmt"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
)

// truncationPhase is how far a truncation has come. Transitions, each skipped
// when there is nothing to do: draining -> locating -> reading snapshots ->
// replaying -> waiting for the checkpoints -> over.
type truncationPhase uint8

const (
	truncDraining      truncationPhase = iota // writes in flight, which the cut must come behind
	truncLocating                             // the batch at the offset is sought
	truncSnapshot                             // a producer snapshot is read
	truncReplaying                            // the batches behind the snapshot are read
	truncCheckpointing                        // the recovery point on disk lies too high
	truncRestoring                            // the state from the object store is written, in place of locating and replaying
)

// truncation is one in progress.
type truncation struct {
	phase truncationPhase
	// offset is where the log is to end; fully drops everything and starts there.
	offset     int64
	fully      bool
	checkpoint bool           // a checkpoint must reach the disk before the end
	restored   *restoredState // only with fully
}

// TruncateTo cuts the log so that it ends at offset, or before the batch that
// holds it. The offsets move at once; until Change Truncated the log answers
// ErrRebuilding, since producer state may have to be read from disk. An offset
// at or above AppendEnd changes nothing (and still reports Truncated); one below
// the first segment empties the log. No other may be under way. A log that Shutdown has closed
// stays as it is, and reports nothing.
func (l *Log) TruncateTo(c *step.Context, offset int64) {
	fully := offset < l.localFloor()
	if fully && l.remote != nil {
		// A log that began at offset would have its leader delete the remote segments below. This way it restores them.
		offset = min(offset, l.start)
	}
	l.truncateStart(c, truncation{offset: offset, fully: fully})
}

// TruncateFullyAndStartAt empties the log, which then begins and ends at offset.
// The offsets move at once; Change Truncated follows. No other may be under way.
func (l *Log) TruncateFullyAndStartAt(c *step.Context, offset int64) {
	l.truncateStart(c, truncation{offset: offset, fully: true})
}

func (l *Log) truncateStart(c *step.Context, t truncation) {
	offset, fully := t.offset, t.fully
	if offset < 0 {
		panic(fmt.Sprintf("log %s: truncate to %d", l.partition, offset))
	}
	// A log that is created again waits for the checkpoints; meanwhile its replica may
	// hear where the leader's begins.
	created := l.state == rebuilding && l.truncation.phase == truncCheckpointing
	switch {
	case l.state == deleted, created && !fully && offset >= l.appendEnd:
		return
	case l.m.stop.phase != stopFlushing: // the log is closed, and the clean shutdown file would not wait for the cut
		return
	case l.state != usable && !created:
		panic(fmt.Sprintf("log %s: truncate to %d during a recovery or another truncation", l.partition, offset))
	case !fully && offset >= l.appendEnd:
		// This broker may have led an epoch in which it wrote nothing, while the
		// new leader's log goes on with older ones: then the entry is wrong.
		if l.epochs.truncateEnd(l.appendEnd) {
			l.checkpointEpochs(c)
		}
		l.m.changed(l, Truncated)
		return
	}
	l.pumpAll(c)
	l.clamp(offset, fully)
	l.state = rebuilding
	l.truncation = &t
	if t.restored != nil {
		l.start = t.restored.start
	}
	l.followConfig()
	l.truncationStep(c)
}

// clamp moves the log's offsets to where they will be and forgets cached data
// above.
func (l *Log) clamp(offset int64, fully bool) {
	l.generation++
	cut := offset
	if fully {
		cut = -1
	}
	l.tailCut(cut)
	for _, s := range l.segments {
		l.forget(s.file, cut)
	}
	l.appendEnd = min(l.appendEnd, offset)
	l.end = min(l.end, offset)
	l.lowerFlushed(offset)
	// What will be written above has not been compacted (KAFKA-3330).
	l.cleaned = min(l.cleaned, offset)
	l.start, l.highWatermark = min(l.start, offset), min(l.highWatermark, offset)
	for i := l.ended; i < l.issued; i++ {
		l.ops[i].next = min(l.ops[i].next, offset)
		if fully {
			l.ops[i].moveEnd = false
		}
	}
	if fully {
		l.start, l.end, l.appendEnd, l.highWatermark = offset, offset, offset, offset
	}
}

// truncationStep goes on once nothing is in flight on the ordered queue.
func (l *Log) truncationStep(c *step.Context) {
	t := l.truncation
	if t.phase != truncDraining || l.inFlight() {
		return
	}
	if t.restored != nil {
		l.startOverRestored(c)
		return
	}
	if t.fully {
		l.startOver(c)
		return
	}
	s := l.segments[l.segmentAt(t.offset)]
	if t.offset >= s.end {
		l.located(c, s.size, s.end)
		return
	}
	s.trim(t.offset)
	if s.base == t.offset {
		l.located(c, 0, s.base)
		return
	}
	if l.locateInTail(c, s) {
		return
	}
	t.phase = truncLocating
	l.startScan(c, scanner{
		kind: scanLocate, segment: l.segmentAt(t.offset), position: s.indexed(), until: t.offset, next: s.base,
	})
}

// locateInTail does without a read if all batches behind the last index entry
// are in memory. The tail has been cut already: it ends below the offset.
func (l *Log) locateInTail(c *step.Context, s *segment) bool {
	live := l.tail.live()
	from := len(live)
	for from > 0 && live[from-1].base >= s.base && live[from-1].position >= s.indexed() {
		from--
	}
	if from == len(live) || live[from].position != s.indexed() {
		return false
	}
	var h head
	for _, e := range live[from:] {
		h.read(e.slice.Bytes())
		s.note(&h)
	}
	last := &live[len(live)-1]
	l.located(c, last.position+int64(last.slice.Len()), last.next)
	return true
}

// located cuts the files where the batch that would hold offset begins.
func (l *Log) located(c *step.Context, position, offset int64) {
	t := l.truncation
	i := l.segmentAt(t.offset)
	s := l.segments[i]
	t.offset = min(t.offset, offset)
	l.buryFrom(c, i+1)
	l.dropSnapshots(c, t.offset+1, 1<<63-1)
	// A later segment must not come back after a crash, behind other data, nor a
	// snapshot that tells of batches which are gone.
	l.op(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.dir}, tokenPlain)
	if position < s.size {
		l.fileOp(c, s, edge.DiskOp{Kind: edge.OpTruncate, Length: position}, tokenFile)
		l.fileOp(c, s, edge.DiskOp{Kind: edge.OpSync}, tokenFile)
	}
	s.cut(position, t.offset)
	l.clamp(t.offset, false)
	if l.epochs.truncateEnd(t.offset) {
		l.checkpointEpochs(c)
	}
	l.awaitCheckpoint(c)
	if l.producers.lastOffset() < t.offset {
		l.truncationDone(c)
		return
	}
	l.rebuildProducers(c)
}

// startOver replaces all segments by an empty one.
func (l *Log) startOver(c *step.Context) {
	t := l.truncation
	l.buryFrom(c, 0)
	if l.newestLocalStart() > 0 {
		l.resetLocalStart(c, 0)
	}
	l.openSegment(c, t.offset).entrySynced = true
	l.producers.reset()
	l.whole = t.offset == 0
	l.dropSnapshots(c, -1, 1<<63-1)
	// Until then the recovery point stays where it is: a recovery would trust what a power
	// loss brings back, and of which not all may have been synced.
	l.deletions++
	l.op(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.dir}, tokenDeletion)
	l.epochs.entries = l.epochs.entries[:0]
	l.checkpointEpochs(c)
	l.awaitCheckpoint(c)
	l.truncationDone(c)
}

// awaitCheckpoint keeps the log closed until no checkpoint on disk says more than is
// true of it: else a recovery would trust what is written now without looking at it,
// and a compaction leave it out.
func (l *Log) awaitCheckpoint(c *step.Context) {
	for kind := range checkpointKinds {
		if !l.trusted(kind) {
			l.home.writeCheckpoint(c, kind)
		}
	}
	l.truncation.checkpoint = !l.trustedAll()
}

// rebuildProducers reloads the newest snapshot at or below the end and replays
// what follows it.
func (l *Log) rebuildProducers(c *step.Context) {
	t := l.truncation
	l.producers.reset()
	if n := len(l.snapshots); n > 0 {
		t.phase = truncSnapshot
		path := l.path(l.snapshots[n-1], snapshotSuffix)
		l.op(c, edge.DiskOp{Kind: edge.OpReadFile, Path: path, Length: checkpointBytesMax}, tokenScanSnapshot)
		return
	}
	l.whole = l.whole && l.segments[0].base == 0
	l.replayFrom(c, l.segments[0].base)
}

// snapshotRead handles the result of rebuildProducers.
func (l *Log) snapshotRead(c *step.Context, r *edge.DiskResult) {
	if l.state != rebuilding {
		if r.Data != nil {
			r.Data.Release()
		}
		return
	}
	newest := l.snapshots[len(l.snapshots)-1]
	err := fmt.Errorf("producer snapshot is missing")
	if r.Err == edge.DiskOK {
		err = l.loadSnapshot(r.Data.Bytes(), newest)
		r.Data.Release()
	}
	if err != nil {
		c.Logf(edge.Warn, "log %s: snapshot %d: %v", l.partition, newest, err)
		l.dropSnapshots(c, newest, newest+1)
		l.rebuildProducers(c)
		return
	}
	l.replayFrom(c, newest)
}

func (l *Log) replayFrom(c *step.Context, offset int64) {
	t := l.truncation
	t.phase = truncReplaying
	i := l.segmentAt(offset)
	position := int64(0)
	if s := l.segments[i]; offset > s.base {
		position = s.offsets.floor(s.base, offset)
	}
	l.startScan(c, scanner{kind: scanReplay, segment: i, position: position, from: offset, until: t.offset})
}

func (l *Log) replayed(c *step.Context) {
	if l.scan.reason != "" {
		c.Logf(edge.Error, "log %s: producer state is rebuilt up to byte %d of segment %d only: %s",
			l.partition, l.scan.position, l.segments[l.scan.segment].base, l.scan.reason)
	}
	l.truncationDone(c)
}

// truncationDone opens the log again, once the checkpoints permit it.
func (l *Log) truncationDone(c *step.Context) {
	t := l.truncation
	t.phase = truncCheckpointing
	if t.checkpoint {
		return // the manager calls again when it is on disk
	}
	l.expireProducers(c)
	l.truncation = nil
	l.state = usable
	l.followConfig()
	l.m.changed(l, Truncated)
}

// checkpointsWritten is told that one of the checkpoints is on disk.
func (l *Log) checkpointsWritten(c *step.Context) {
	if t := l.truncation; t != nil && t.checkpoint && l.trustedAll() {
		t.checkpoint = false
		if t.phase == truncCheckpointing {
			l.truncationDone(c)
		}
	}
}
