package log

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// localStarts are the offsets in the names of a log's files with remotelog.LocalStartSuffix. Such a file does for uploaded segments
// what the checkpoint of the log start does for expired ones. Segments are deleted only below a file that is stable, and a recovery
// discards those that a power loss has brought back. The file also shows a recovery that the log goes on in the object store.
type localStarts struct {
	offsets []int64 // rising
	stable  int64
}

// newestLocalStart returns 0 for a log that has never deleted an uploaded segment.
func (l *Log) newestLocalStart() int64 {
	if l.remote == nil || len(l.remote.localStarts.offsets) == 0 {
		return 0
	}
	return slices.Max(l.remote.localStarts.offsets)
}

// localFloor is the offset below which the local segments are deleted, or are about to be.
func (l *Log) localFloor() int64 { return max(l.segments[0].base, l.newestLocalStart()) }

// localRetention deletes the segments that are uploaded and exceed local.retention.ms or local.retention.bytes. If the active segment
// is next, it is closed, so that the leader can upload it.
func (l *Log) localRetention(c *step.Context) {
	r, kept, size := l.Remote(), l.cfg.LocalRetention(), l.Size()
	r.review()
	first := l.start
	for _, s := range l.segments {
		size -= s.size
		if s.end <= l.start && s != l.active() {
			continue
		}
		if s.end > l.highWatermark || !exceeds(kept, int64(c.Wall)-s.youngest(), size) {
			break
		}
		if s == l.active() {
			if s.size > 0 {
				l.roll(c, l.appendEnd)
			}
			break
		}
		if s.end > r.uploaded || s.syncing { // the producer snapshot at its end must be stable
			break
		}
		first = s.end
	}
	if first > max(l.start, l.localFloor()) {
		l.createLocalStart(c, first, tokenLocalStartCreated)
	}
}

// createLocalStart creates the file without a sync, for which the log's writes would wait.
func (l *Log) createLocalStart(c *step.Context, offset int64, token uint8) {
	starts, file := &l.remote.localStarts, l.m.nextFile()
	starts.offsets = append(starts.offsets, offset)
	l.op(c, edge.DiskOp{Kind: edge.OpOpen, File: file, Path: l.path(offset, remotelog.LocalStartSuffix)}, tokenPlain)
	l.op(c, edge.DiskOp{Kind: edge.OpClose, File: file, Token: edge.Token{B: uint64(offset)}}, token)
}

// syncLocalStart makes the file stable, and with it the name of the first segment that stays.
func (l *Log) syncLocalStart(c *step.Context, offset int64) {
	if l.state != deleted {
		l.besideOp(c, queueSyncs, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.dir, Token: edge.Token{B: uint64(offset)}}, tokenLocalStartStable)
	}
}

func (l *Log) useLocalStart(c *step.Context, offset int64) {
	starts := &l.remote.localStarts
	older := slices.Index(starts.offsets, offset)
	if l.state == deleted || older < 0 || l.m.stopping {
		return
	}
	starts.stable = offset
	l.segments[l.segmentAt(offset)].named = true
	l.removeLocalStarts(c, older)
	l.deleteSegments(c)
}

// removeLocalStarts removes so many of the oldest files.
func (l *Log) removeLocalStarts(c *step.Context, count int) {
	starts := &l.remote.localStarts
	for _, offset := range starts.offsets[:count] {
		l.removeFiles(c, queueOrdered, offset, remotelog.LocalStartSuffix)
	}
	starts.offsets = slices.Delete(starts.offsets, 0, count)
}

// resetLocalStart leaves only the file for one offset, or none for 0. Whatever the log writes next comes after that on the disk.
func (l *Log) resetLocalStart(c *step.Context, offset int64) {
	starts, syncDir := &l.remote.localStarts, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.dir}
	starts.offsets = slices.DeleteFunc(starts.offsets, func(other int64) bool { return other == offset })
	others := len(starts.offsets)
	if offset > 0 {
		l.createLocalStart(c, offset, tokenPlain)
		l.op(c, syncDir, tokenPlain)
	}
	l.removeLocalStarts(c, others)
	l.op(c, syncDir, tokenPlain)
	starts.stable = 0
}

// recoverRemoteStart lets a recovered log begin where its epochs do, if its older segments are in the object store.
func (l *Log) recoverRemoteStart(c *step.Context) {
	if l.remote == nil {
		return
	}
	base := l.segments[0].base
	if epochs := l.epochs.entries; len(epochs) > 0 {
		l.start = max(l.recovery.start, min(epochs[0].start, base))
	}
	if l.newestLocalStart() > base { // the segment that it names did not reach the disk
		l.resetLocalStart(c, base)
	}
}
