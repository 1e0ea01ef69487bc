package log

import (
	"slices"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// Upload is a closed local segment that is due for its upload.
type Upload struct {
	// The caller completes Segment and Tail with the id, and with the producer snapshot that it reads from SnapshotPath.
	Segment            remotelog.Segment
	Tail               remotelog.Tail
	Path, SnapshotPath string

	log        *Log
	generation uint32
}

// HasUpload reports whether NextUpload returns a segment.
func (r *Remote) HasUpload(now clock.Wall) bool {
	l := r.log
	if l.state != usable || !l.cfg.Uploads() || l.m.stopping {
		return false
	}
	pending := r.pendingSegments()
	if len(pending) < 2 || !pending[1].opened { // the small files of a segment are written before the next segment is opened
		return false
	}
	s := pending[0]
	if s.end > l.LastStableOffset() || l.epochs.at(s.end-1) == UndefinedEpoch {
		return false
	}
	lag := l.cfg.CopyLag()
	isOld := lag.Millis == 0 || lag.Millis > 0 && int64(now)-s.youngest() >= lag.Millis
	isFollowed := lag.Bytes >= 0 && sizeOf(pending[1:]) >= lag.Bytes
	return isOld || isFollowed
}

// NextUpload returns the oldest segment that is not uploaded, or nil if that segment is not due.
func (r *Remote) NextUpload(now clock.Wall) *Upload {
	if !r.HasUpload(now) {
		return nil
	}
	l, s := r.log, r.pendingSegments()[0]
	u := &Upload{Path: l.path(s.base, logSuffix), SnapshotPath: l.path(s.end, snapshotSuffix), log: l, generation: l.generation}
	u.Segment = remotelog.Segment{
		SegmentID: remotelog.SegmentID{Base: s.base}, State: remotelog.CopyStarted,
		End: s.end, Bytes: s.size, MaxTimestamp: s.youngest(), Epochs: l.epochs.between(s.base, s.end),
	}
	// The segment ends below the last stable offset, so the outcome of each of its transactions is known.
	aborted := transactionIndex(l.Aborted(nil, s.base, s.end))
	u.Tail = remotelog.Tail{
		OffsetIndex: s.offsets.encode(nil), TimeIndex: s.times.encode(nil), Aborted: aborted.encode(nil), Epochs: l.epochs.between(0, s.end),
	}
	return u
}

// SetProducers adds the contents of the file SnapshotPath, unless they are damaged.
func (u *Upload) SetProducers(snapshot []byte) {
	if new(producerState).decodeSnapshot(snapshot, u.Segment.End) == nil {
		u.Tail.Producers, u.Segment.HasProducers = slices.Clone(snapshot), true
	}
}

// IsCurrent reports whether the log has not been truncated or deleted since NextUpload.
func (u *Upload) IsCurrent() bool { return u.log.state == usable && u.log.generation == u.generation }

// between returns the epochs of the offsets in [from, to).
func (x *epochCache) between(from, to int64) (epochs []remotelog.Epoch) {
	for _, e := range x.entries {
		if e.start <= from {
			epochs = epochs[:0]
		}
		if e.start < to {
			epochs = append(epochs, remotelog.Epoch{Epoch: e.epoch, Start: max(e.start, from)})
		}
	}
	return epochs
}

func sizeOf(segments []*segment) (bytes int64) {
	for _, s := range segments {
		bytes += s.size
	}
	return bytes
}
