package log

import (
	"errors"
	"fmt"
	"slices"
	"sort"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// A tiered log keeps its oldest segments only in the object store (KIP-405):
//
//	start <= the first local segment <= uploaded <= highWatermark
//
// Readers get every segment from segmentFor, and do not care where the segment lives. This file decides which remote segments
// belong to the log. Package tiering uploads and deletes them, and provides their catalog.

var (
	// ErrRemoteNotReady: the replica does not know yet which remote segment has an offset; Kafka's REPLICA_NOT_AVAILABLE.
	ErrRemoteNotReady = errors.New("the remote segments are not known yet")
	// ErrRemoteFailed: a read from the object store has failed; Kafka's UNKNOWN_SERVER_ERROR.
	ErrRemoteFailed = errors.New("the read from the object store has failed")
)

// Remote is the part of a log that lies in the object store. Only the broker itself uses its methods.
type Remote struct {
	log     *Log
	catalog remotelog.Catalog
	isKnown bool // a catalog has been set
	// isComplete is set on a leader that has fenced all earlier leaders. Any other catalog may be stale.
	isComplete bool

	// These follow from the catalog and the log's epochs.
	spans    []span
	uploaded int64 // the local segments below it are in the store
	highest  int64 // the last offset that has been uploaded; -1

	localStarts localStarts
}

// span is the offsets of the log that readers get from one remote segment. Spans do not overlap.
type span struct {
	from, to int64
	segment  *remotelog.Segment
}

// Remote returns the log's part in the object store, which is empty until SetCatalog is called.
func (l *Log) Remote() *Remote {
	if l.remote == nil {
		l.remote = &Remote{log: l, highest: UndefinedOffset}
	}
	return l.remote
}

// LocalStartOffset is the first offset that is read from this broker's disk.
func (l *Log) LocalStartOffset() int64 {
	if len(l.segments) > 0 && l.IsRemote(l.start) {
		return min(l.segments[0].base, l.end)
	}
	return l.start
}

// IsRemote reports whether an offset of a usable log is only in the object store.
func (l *Log) IsRemote(offset int64) bool { return l.remote != nil && offset < l.segments[0].base }

// segmentFor returns the local or remote segment from which an offset is read.
func (l *Log) segmentFor(offset int64) (*segment, error) {
	if !l.IsRemote(offset) {
		return l.segments[l.segmentAt(offset)], nil
	}
	if later := l.remote.spansFrom(offset); len(later) > 0 && later[0].from <= offset {
		return l.openRemote(&later[0]), nil
	}
	if !l.remote.isComplete {
		return nil, ErrRemoteNotReady
	}
	return nil, fmt.Errorf("%w: no remote segment of %s has offset %d", ErrOffsetOutOfRange, l.partition, offset)
}

// SetCatalog replaces the list of the partition's remote segments.
func (r *Remote) SetCatalog(catalog remotelog.Catalog, isComplete bool) {
	r.catalog, r.isKnown, r.isComplete = catalog, true, isComplete
	r.review()
}

// IsKnown reports whether the log has a catalog.
func (r *Remote) IsKnown() bool { return r.isKnown }

// IsComplete reports whether the catalog is known to lack no segment.
func (r *Remote) IsComplete() bool { return r.isComplete }

// review finds the remote segments that hold this log's records.
func (r *Remote) review() {
	l := r.log
	r.spans, r.uploaded = r.spans[:0], 0
	if l.state != usable || !l.cfg.Tiering.Enabled {
		r.highest = UndefinedOffset
		return
	}
	covered := l.start
	r.uploaded = l.LocalStartOffset()
	for _, s := range r.catalog {
		if s.State != remotelog.CopyFinished {
			continue
		}
		shared := l.sharedEnd(s)
		if from := max(covered, s.Base); shared > from {
			r.spans, covered = append(r.spans, span{from, shared, s}), shared
		}
		// A segment that diverges is uploaded again. Its producer snapshot would be wrong for a follower.
		isWhole := shared == s.End || l.m.cfg.Bugs.Has(bugs.UploadedPastEpochEnd)
		if isWhole && s.Base <= r.uploaded {
			r.uploaded, r.highest = max(r.uploaded, s.End), max(r.highest, s.End-1)
		}
	}
}

// sharedEnd returns the offset up to which a remote segment has this log's records. Two logs that have an offset of one epoch
// agree on all offsets before it (KIP-101).
func (l *Log) sharedEnd(s *remotelog.Segment) int64 {
	end := s.End
	for _, e := range slices.Backward(s.Epochs) {
		if _, isShared := l.epochs.start(e.Epoch); isShared {
			_, ownEnd := l.epochs.end(e.Epoch, l.end)
			return min(end, ownEnd, l.end)
		}
		end = e.Start
	}
	return s.Base
}

// spansFrom returns the spans that end above an offset.
func (r *Remote) spansFrom(offset int64) []span {
	return r.spans[sort.Search(len(r.spans), func(i int) bool { return r.spans[i].to > offset }):]
}

// HighestOffset returns the last offset that has been uploaded, or -1 (KIP-1005).
func (r *Remote) HighestOffset() int64 { return r.highest }

// PendingOffset returns the first offset that has not been uploaded, or -1 if that is not known (KIP-1023).
func (r *Remote) PendingOffset() int64 {
	if r.highest < 0 && r.log.IsRemote(r.log.start) {
		return UndefinedOffset
	}
	return max(r.highest+1, r.log.start)
}

// Usage counts the remote segments, and the closed local segments that wait for their upload.
func (r *Remote) Usage() (u remotelog.Usage) {
	for _, s := range r.spansFrom(r.log.start) {
		u.RemoteBytes += s.segment.Bytes
		u.RemoteSegments++
	}
	for _, s := range r.pendingSegments() {
		if s != r.log.active() && r.log.cfg.Uploads() {
			u.LagBytes += s.size
			u.LagSegments++
		}
	}
	return u
}

// pendingSegments returns the local segments from the first one that is not uploaded.
func (r *Remote) pendingSegments() []*segment {
	return r.log.segments[r.log.segmentAt(max(r.uploaded, r.log.start)):]
}

// PartitionID names the log's partition in the catalogs.
func (r *Remote) PartitionID() remotelog.PartitionID {
	return remotelog.PartitionID{Topic: r.log.topicID, Index: r.log.partition.Index}
}

// ObjectKey returns the key of one of the partition's segments in the object store.
func (r *Remote) ObjectKey(id remotelog.SegmentID) string {
	return remotelog.ObjectKey(r.log.partition.Topic, r.PartitionID(), id)
}

// ReadTail returns the operation that reads the indexes and the producer state of a remote segment.
func (r *Remote) ReadTail(s *remotelog.Segment, token edge.Token) edge.StoreOp {
	return edge.StoreOp{Kind: edge.StoreGet, Key: r.ObjectKey(s.SegmentID), Offset: s.Bytes, Length: s.TailBytes, Token: token}
}

// followConfig reviews the remote part, and gives it up if the topic is not tiered any more (KIP-950).
func (l *Log) followConfig() {
	if l.remote == nil {
		return
	}
	isUntiered := l.configured && !l.cfg.Tiering.Enabled && !l.cfg.SuspendsDeletions
	if isUntiered && l.state == usable {
		l.advanceStart(l.localFloor())
	}
	l.remote.review()
}
