package log

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// AdvanceStart moves the log start up to offset, bounded by EndOffset: what
// DeleteRecords asks for (the caller checks the high watermark), and what a
// follower copies from its leader. Whole segments below go when a checkpoint says so.
func (l *Log) AdvanceStart(_ *step.Context, offset int64) { l.advanceStart(offset) }

func (l *Log) advanceStart(offset int64) {
	offset = min(offset, l.end)
	if l.state != usable || offset <= l.start {
		return
	}
	l.start = offset
	l.highWatermark = max(l.highWatermark, offset)
	// Not on the disk: a recovery does the same, and who has written would wait for the sync.
	l.epochs.truncateStart(offset)
	l.m.changed(l, StartOffsetMoved)
}

// Retention lets each log delete what it need not keep.
func (m *Manager) Retention(c *step.Context) {
	deletes := false
	for _, l := range m.logs {
		deletes = l.retention(c) || deletes
	}
	if deletes {
		m.writeCheckpoint(c, checkpointStart)
	}
}

// retention finds the segments to delete, oldest first: those below the log start, and,
// where cleanup.policy has delete, those older than retention.ms or beyond
// retention.bytes, up to the high watermark. The active segment is rolled first
// if its time has come, so that an idle log empties. They go when the log start that it
// has moved is written down.
func (l *Log) retention(c *step.Context) (deletes bool) {
	if l.state != usable || l.m.stopping || mark.If(!l.configured, "retention-of-nobodys-topic") {
		return false
	}
	del := l.cfg.Applies(config.CleanupDelete)
	if l.cfg.Uploads() && !l.cfg.SuspendsDeletions {
		l.localRetention(c)
		del = false // the leader applies the total retention to the uploaded segments
	}
	kept, size := config.AgeAndSize{Millis: l.cfg.RetentionMillis, Bytes: l.cfg.RetentionBytes}, l.Size()
	n := 0
	for n < len(l.segments) {
		s := l.segments[n]
		empty := s.size == 0 // compaction may leave a sealed one like that
		if empty && s == l.active() || s.end > l.highWatermark {
			break
		}
		isExpired := del && (empty || exceeds(kept, int64(c.Wall)-s.youngest(), size-s.size))
		// As Kafka: the active segment goes by age or size only, not when DeleteRecords
		// has deleted all that is in it.
		below := s.end <= l.start && n < len(l.segments)-1
		if !below && !isExpired {
			if ahead := s.maxTimestamp - int64(c.Wall); del && l.cfg.RetentionMillis >= 0 && ahead > l.cfg.RetentionMillis {
				c.Logf(edge.Warn, "log %s: segment %d has a timestamp %d ms in the future: it and all later segments outlive retention.ms by that much",
					l.partition, s.base, ahead)
			}
			break
		}
		size -= s.size
		n++
	}
	if n == len(l.segments) {
		if l.end < l.appendEnd {
			n-- // writes in flight; the next check takes it
		} else {
			l.roll(c, l.appendEnd)
		}
	}
	if n == 0 {
		return false
	}
	left := l.segments[n]
	l.AdvanceStart(c, left.base)
	if !left.hasName() && !left.naming {
		queue := queueSyncs
		if !left.opened {
			queue = queueOrdered // behind its creation; an idle log has just been rolled
		}
		left.naming = true
		left.ops++
		l.besideOp(c, queue, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.dir, Token: edge.Token{B: uint64(left.file)}}, tokenNamed)
	}
	return true
}

// exceeds reports whether retention takes a segment of some age in milliseconds, behind which so many bytes remain. As in Kafka,
// a segment goes for its size only if the remaining bytes still reach the limit.
func exceeds(kept config.AgeAndSize, age, remaining int64) bool {
	return kept.Millis >= 0 && age > kept.Millis || kept.Bytes >= 0 && remaining >= kept.Bytes
}

// deleteSegments buries the segments below the log start or the local start, as far as that has been written
// down: a power loss may bring any of them back, and a recovery then throws them away. So
// nobody who writes waits for a sync. The first that is left must have its name on the disk, or
// it might be missing, too.
func (l *Log) deleteSegments(c *step.Context) {
	n, start := 0, l.checkpointed[checkpointStart]
	if l.remote != nil {
		start = max(start, l.remote.localStarts.stable)
	}
	for i := 0; i < len(l.segments) && l.segments[i].base <= start; i++ {
		if l.segments[i].hasName() {
			n = i
		}
	}
	if n == 0 || l.state != usable || l.m.stopping {
		return
	}
	for _, s := range l.segments[:n] {
		l.bury(c, s)
	}
	l.segments = slices.Delete(l.segments, 0, n)
	first := l.segments[0].base
	for i := l.tail.head; i < len(l.tail.entries) && l.tail.entries[i].base < first; i = l.tail.head {
		l.tailDropOldest()
		if len(l.tail.entries) == 0 {
			break
		}
	}
	l.dropSnapshots(c, -1, first)
}
