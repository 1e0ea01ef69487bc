package log

import (
	"fmt"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// restoredState is what a follower takes from a remote segment, in place of the records that it skips.
type restoredState struct {
	start     int64
	epochs    epochCache
	producers []byte
}

// RestorePoint returns the remote segment at whose end a follower can go on with this log's local segments: the first such segment,
// or with skipsUploaded the last. It returns nil if there is none.
func (r *Remote) RestorePoint(skipsUploaded bool) (point *remotelog.Segment) {
	floor := max(r.log.localFloor(), r.log.start)
	for _, s := range r.catalog {
		isUsable := s.State == remotelog.CopyFinished && s.HasProducers && s.End >= floor && s.End <= r.uploaded
		if !isUsable || r.log.sharedEnd(s) != s.End {
			continue
		}
		if point == nil || skipsUploaded == (s.End > point.End) {
			point = s
		}
	}
	if skipsUploaded && point != nil && point.End >= r.log.end && r.log.m.cfg.Behavior.IsKafka() {
		r.log.m.hazards.HasNothingPendingUpload = true
	}
	return point
}

// ServesFollowers reports whether followers must fetch the remote offsets like consumers, because there is no RestorePoint.
// That happens if an unclean election has cut the log within the last remote segment.
func (r *Remote) ServesFollowers() bool { return r.isComplete && r.RestorePoint(false) == nil }

// Restore empties the local log, which then goes on at the end of a remote segment, with the epochs and the producers from the segment's
// tail. Change Truncated follows. If the tail is damaged, Restore returns an error and changes nothing.
func (r *Remote) Restore(c *step.Context, logStart int64, s *remotelog.Segment, encodedTail []byte) error {
	tail, err := remotelog.DecodeTail(encodedTail, s.SegmentID)
	if err != nil {
		return err
	}
	if err := new(producerState).decodeSnapshot(tail.Producers, s.End); err != nil {
		return err
	}
	state := &restoredState{start: min(max(logStart, tail.Epochs[0].Start), s.End), producers: slices.Clone(tail.Producers)}
	for _, e := range tail.Epochs {
		state.epochs.assign(e.Epoch, e.Start)
	}
	state.epochs.truncateStart(state.start)
	r.log.truncateStart(c, truncation{offset: s.End, fully: true, restored: state})
	return nil
}

// startOverRestored is startOver for Restore. The segment is created last: a recovery that finds no segment discards the other files.
func (l *Log) startOverRestored(c *step.Context) {
	t := l.truncation
	l.buryFrom(c, 0)
	l.dropSnapshots(c, -1, math.MaxInt64)
	l.epochs, l.whole = t.restored.epochs, false
	l.checkpointEpochs(c)
	if err := l.loadSnapshot(t.restored.producers, t.offset); err != nil {
		panic(fmt.Sprintf("log %s: a checked snapshot cannot be loaded: %v", l.partition, err))
	}
	l.writeSnapshot(c, t.offset, nil)
	l.resetLocalStart(c, t.offset)
	l.openSegment(c, t.offset).entrySynced = true
	l.deletions++
	l.op(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.dir}, tokenRestored)
	t.phase = truncRestoring
	l.awaitCheckpoint(c)
}

// finishRestore opens the log once its new state is stable. The follower's next fetch can put it into the ISR.
func (l *Log) finishRestore(c *step.Context) {
	mark.Hit("in-sync-right-after-a-restore")
	l.deletions--
	if l.state == rebuilding {
		l.advanceFlushed()
		l.truncationDone(c)
	}
}
