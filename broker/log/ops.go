package log

import (
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// The tokens' kinds: what a result of a log's operation is for.
const (
	tokenPlain  uint8 = iota + 1 // only errors matter
	tokenRename                  // B: file; the source may be missing
	tokenWrite
	tokenSync
	tokenBackgroundSync // B: file
	tokenFile           // an operation on a file of which only the end matters; B: file
	tokenLoad           // B: file
	tokenScan           // B: file
	tokenScanSnapshot
	tokenRecovery // B: what was asked for
	tokenManagerPlain
	tokenCheckpoint // B: which checkpoint
	tokenBoot
	tokenShutdown
	tokenDirRenamed
	tokenDirGone
	tokenCleanRead     // B: file
	tokenCleanDone     // B: file
	tokenCleanReplaced // B: file
	tokenDeletion      // of all segments: it is stable now
	tokenNamed         // B: file

	tokenRestored
	tokenLocalStartCreated // B: offset
	tokenLocalStartStable  // B: offset
	tokenMove              // B: the id of the move's parked log
)

// op puts an operation on the log's ordered queue. The token's B is the
// operation's own.
func (l *Log) op(c *step.Context, op edge.DiskOp, kind uint8) { l.besideOp(c, queueOrdered, op, kind) }

// The queues of a log: its own is ordered, and two take what may overtake it.
const (
	queueOrdered edge.QueueID = 0
	queueReads   edge.QueueID = 1 // cold reads, in order among themselves
	queueSyncs   edge.QueueID = 2 // syncs of sealed segments, and what becomes of old ones
	queuesPerLog              = 3
)

// besideOp puts an operation beside the ordered queue.
func (l *Log) besideOp(c *step.Context, queue edge.QueueID, op edge.DiskOp, kind uint8) {
	op.Queue = l.queue + queue
	op.Token.Owner, op.Token.Kind, op.Token.A = step.OwnerLog, kind, l.id
	if l.move != nil && l.move.intercept(l, op) {
		return
	}
	c.Out.Disk = append(c.Out.Disk, op)
}

// fileOp puts an operation on a segment's file on the ordered queue; its result
// must take one off segment.ops.
func (l *Log) fileOp(c *step.Context, s *segment, op edge.DiskOp, kind uint8) {
	op.File = s.file
	op.Token.B = uint64(s.file)
	s.ops++
	l.op(c, op, kind)
}

// replace writes a small file of the partition's directory, in order. One that a recovery can
// do without is made stable beside the queue, with the sealed segment that it is of: a sync
// takes long on a busy disk, and whoever has written meanwhile would wait for it (KAFKA-15046).
func (l *Log) replace(c *step.Context, of *segment, path string, data []byte) {
	op := replaceOp(c, path, data)
	if of == nil {
		l.op(c, op, tokenPlain)
		return
	}
	file := l.m.nextFile()
	mark.Hit("writes-at-a-roll")
	of.files = append(of.files, file)
	l.op(c, edge.DiskOp{Kind: edge.OpRemove, Path: path}, tokenPlain)
	l.op(c, edge.DiskOp{Kind: edge.OpOpen, File: file, Path: path}, tokenPlain)
	l.op(c, edge.DiskOp{Kind: edge.OpWrite, File: file, Data: op.Data}, tokenPlain)
}

func (l *Log) checkpointEpochs(c *step.Context) {
	l.m.encoded = l.epochs.encode(l.m.encoded[:0])
	l.replace(c, nil, l.dir+"/"+epochFile, l.m.encoded)
}

// removeFiles takes some of a segment's files away.
func (l *Log) removeFiles(c *step.Context, queue edge.QueueID, base int64, suffixes ...string) {
	for _, suffix := range suffixes {
		l.besideOp(c, queue, edge.DiskOp{Kind: edge.OpRemove, Path: l.path(base, suffix)}, tokenPlain)
	}
}

func (l *Log) closeFiles(c *step.Context, s *segment) {
	for _, file := range s.files {
		l.besideOp(c, queueSyncs, edge.DiskOp{Kind: edge.OpClose, File: file}, tokenPlain)
	}
	s.files = s.files[:0]
}

// writeIndexes writes them with the segment of, as replace does, or if nil at once.
func (l *Log) writeIndexes(c *step.Context, s, of *segment) {
	// First: a recovery that finds the others takes it that there was none of these.
	l.writeTransactionIndex(c, s, of)
	l.m.encoded = s.offsets.encode(l.m.encoded[:0])
	l.replace(c, of, l.path(s.base, indexSuffix), l.m.encoded)
	l.m.encoded = s.times.encode(l.m.encoded[:0])
	l.replace(c, of, l.path(s.base, timeSuffix), l.m.encoded)
}

// writeSnapshot keeps the producers' state as of offset, which must be what has
// been appended so far.
func (l *Log) writeSnapshot(c *step.Context, offset int64, of *segment) {
	if n := len(l.snapshots); n > 0 && l.snapshots[n-1] >= offset {
		return
	}
	l.snapshots = append(l.snapshots, offset)
	l.m.encoded = l.producers.encodeSnapshot(l.m.encoded[:0])
	l.replace(c, of, l.path(offset, snapshotSuffix), l.m.encoded)
}

// expireProducers forgets the producers that have been idle for
// producer.id.expiration.ms.
func (l *Log) expireProducers(c *step.Context) {
	l.producers.expire(int64(c.Wall) - l.m.cfg.ProducerIDExpirationMillis)
}

// dropSnapshots removes the snapshots in [from, to).
func (l *Log) dropSnapshots(c *step.Context, from, to int64) {
	kept := l.snapshots[:0]
	for _, o := range l.snapshots {
		if o < from || o >= to {
			kept = append(kept, o)
			continue
		}
		l.op(c, edge.DiskOp{Kind: edge.OpRemove, Path: l.path(o, snapshotSuffix)}, tokenPlain)
	}
	l.snapshots = kept
}

// bury renames a segment's files to .deleted; they are removed after
// file.delete.delay.ms, and when nobody reads them any more. The caller takes
// the segment out of l.segments.
func (l *Log) bury(c *step.Context, s *segment) {
	for _, suffix := range s.suffixes() {
		deleted := l.path(s.base, suffix+deletedSuffix)
		path := strings.TrimSuffix(deleted, deletedSuffix)
		l.fileOp(c, s, edge.DiskOp{Kind: edge.OpRename, Path: path, NewPath: deleted}, tokenRename)
	}
	s.closing = c.Now.Add(clock.Span(l.cfg.FileDeleteDelayMillis, time.Millisecond))
	l.dead = append(l.dead, s)
	l.forget(s.file, -1)
	l.m.armTimer(c, timerDead, l.id, s.closing)
}

// buryFrom buries all segments from the i-th on.
func (l *Log) buryFrom(c *step.Context, i int) {
	l.takeAway(c, i, func(s *segment) { l.bury(c, s) })
}

// takeAway takes the segments from the i-th on out of the log, the last one first, each
// gone for good before the next: what a crash leaves then is a beginning of the log. A
// recovery would miss none in the middle, below the recovery point or where offsets may
// be missing.
func (l *Log) takeAway(c *step.Context, i int, away func(*segment)) {
	for k := len(l.segments) - 1; k >= i; k-- {
		away(l.segments[k])
		l.op(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.dir}, tokenPlain)
	}
	clear(l.segments[i:])
	l.segments = l.segments[:i]
}

// removeDead closes and removes the buried segments whose time has come, beside the ordered
// queue: a large file takes long to remove.
func (l *Log) removeDead(c *step.Context) {
	kept := l.dead[:0]
	next := clock.Never
	for _, s := range l.dead {
		if s.closing > c.Now || s.ops > 0 {
			if s.closing > c.Now {
				next = min(next, s.closing)
			}
			kept = append(kept, s)
			continue
		}
		l.besideOp(c, queueSyncs, edge.DiskOp{Kind: edge.OpClose, File: s.file}, tokenPlain)
		l.closeFiles(c, s)
		for _, suffix := range s.suffixes() {
			// The directory of a deleted log is removed as a whole.
			if l.state != deleted && !s.nameless && !l.isReplaced(s, suffix) {
				l.removeFiles(c, queueSyncs, s.base, suffix+deletedSuffix)
			}
		}
		l.reuse(s)
	}
	clear(l.dead[len(kept):])
	l.dead = kept
	if next != clock.Never {
		l.m.armTimer(c, timerDead, l.id, next)
	}
}

// isReplaced reports whether a later dead segment has taken the name of one of a dead segment's files. Truncation and
// regrowth bury a base offset twice, and only one of the two segments may have a transaction index.
func (l *Log) isReplaced(s *segment, suffix string) bool {
	for _, t := range l.dead {
		if t != s && t != nil && !t.nameless && t.base == s.base && t.file > s.file && slices.Contains(t.suffixes(), suffix) {
			return true
		}
	}
	return false
}

// disk handles the result of an operation of one of the logs.
func (l *Log) disk(c *step.Context, r *edge.DiskResult) {
	switch r.Token.Kind {
	case tokenPlain:
	case tokenWrite, tokenSync:
		l.written(c, r.Token.Kind == tokenSync)
	case tokenBackgroundSync:
		l.backgroundSynced(r)
		l.syncSealed(c)
	case tokenDeletion:
		l.deletions--
		l.advanceFlushed()
	case tokenNamed:
		s := l.segmentOf(edge.FileID(r.Token.B))
		s.ops--
		s.named = true
		l.deleteSegments(c)
	case tokenMove:
		l.m.moveResult(c, r)
	case tokenRestored:
		l.finishRestore(c)
	case tokenLocalStartCreated:
		l.syncLocalStart(c, int64(r.Token.B))
	case tokenLocalStartStable:
		l.useLocalStart(c, int64(r.Token.B))
	case tokenFile, tokenRename:
		s := l.segmentOf(edge.FileID(r.Token.B))
		s.ops--
		if r.Op == edge.OpOpen {
			s.opened = true
			l.syncSealed(c)
		}
	case tokenDirRenamed:
		l.m.armTimer(c, timerGone, l.id, c.Now.Add(clock.Span(l.cfg.FileDeleteDelayMillis, time.Millisecond)))
	case tokenLoad:
		l.loaded(c, r)
	case tokenScan:
		l.scanned(c, r)
	case tokenScanSnapshot:
		l.snapshotRead(c, r)
	case tokenRecovery:
		l.recovered(c, r)
	case tokenCleanRead:
		l.m.cleanHasRead(c, l, r)
	case tokenCleanDone:
		l.m.cleanDone(c, l, edge.FileID(r.Token.B))
	case tokenCleanReplaced:
		l.m.cleanReplaced(c, l, edge.FileID(r.Token.B))
	}
	if len(l.dead) > 0 {
		l.removeDead(c)
	}
}

func (l *Log) backgroundSynced(r *edge.DiskResult) {
	l.sealing = false
	s := l.segmentOf(edge.FileID(r.Token.B))
	s.ops--
	s.entrySynced = true
	if s.cutSyncs > 0 {
		s.cutSyncs-- // they end in order
		return
	}
	s.syncing = false
	s.synced = max(s.synced, s.issued)
	l.advanceFlushed()
}
