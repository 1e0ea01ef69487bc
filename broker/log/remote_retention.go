package log

import (
	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// Expire applies retention.ms and retention.bytes to the remote part of a leader's log, whose catalog must be complete. It moves the
// log start, and returns up to so many segments that no reader needs any more.
func (r *Remote) Expire(now clock.Wall, limit int) (expired []remotelog.SegmentID) {
	l := r.log
	if l.cfg.SuspendsDeletions {
		return nil
	}
	if l.cfg.CleanupPolicy.Has(config.CleanupDelete) {
		l.advanceStart(min(r.retainedStart(now), l.highWatermark))
	}
	for _, s := range r.catalog {
		if s.State == remotelog.CopyFinished && len(expired) < limit && r.isObsolete(s) {
			expired = append(expired, s.SegmentID)
		}
	}
	return expired
}

// SkipDeleted moves the start of a leader's log, whose catalog must be complete, to the first offset that exists. An earlier leader
// may have deleted remote segments before this replica learned the new log start (KAFKA-15351).
func (r *Remote) SkipDeleted() {
	l := r.log
	if l.cfg.SuspendsDeletions && !l.cfg.Tiering.Enabled { // the topic may be tiered all the same
		return
	}
	first := l.LocalStartOffset()
	if spans := r.spansFrom(l.start); len(spans) > 0 {
		first = min(first, spans[0].from)
	}
	if !l.m.cfg.Bugs.Has(bugs.StaleTieredStart) {
		l.advanceStart(first)
	}
}

// retainedStart returns the offset after the remote segments that are too old, or without which the log still has retention.bytes.
func (r *Remote) retainedStart(now clock.Wall) int64 {
	l := r.log
	size := r.Usage().RemoteBytes
	for _, s := range r.pendingSegments() {
		if s.base >= r.uploaded {
			size += s.size
		}
	}
	kept, start := config.AgeAndSize{Millis: l.cfg.RetentionMillis, Bytes: l.cfg.RetentionBytes}, l.start
	for _, s := range r.spansFrom(l.start) {
		size -= s.segment.Bytes
		skipsLocalRecords := s.from > max(start, l.LocalStartOffset())
		if skipsLocalRecords || !exceeds(kept, int64(now)-s.segment.MaxTimestamp, size) {
			break
		}
		start = s.to
	}
	return start
}

// isObsolete keeps a segment that diverges from this log until the log start has passed its offsets or its epochs, as Kafka does.
// Another unclean election can make the segment part of the log again.
func (r *Remote) isObsolete(s *remotelog.Segment) bool {
	l := r.log
	return !l.cfg.Tiering.Enabled || s.End <= l.start || s.Epochs[len(s.Epochs)-1].Epoch < l.epochs.at(l.start)
}
