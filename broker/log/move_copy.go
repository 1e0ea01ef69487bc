package log

import (
	"path"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

const (
	// moveReadBytes is how much of a segment one step of a move copies.
	moveReadBytes = 1 << 20
	// A pass that the throttle has not slowed is followed by the last one, if it has copied no more than moveReadBytes, or has taken no
	// longer than quickPass. The last pass has about as much to do, and the log's writes wait for it.
	quickPass = 100 * time.Millisecond
	// movePause is how long a move waits for the throttle, or for a log that cannot be copied just now.
	movePause = 100 * time.Millisecond
)

// copyStep is what a pass of a move waits for, in this order.
type copyStep uint8

const (
	copyIdle     copyStep = iota // the next pass begins with the timer
	copyDraining                 // the log's earlier operations beside its ordered queue
	copyListing                  // those on that queue, and the names of its files
	copySegments
	copySmallFiles
	copySyncing // the future directory's entries
	copyDone
)

// copier makes the future directory of a move equal to the log's.
type copier struct {
	step    copyStep
	waiting int

	segments []copiedSegment // as the log had them when the pass began
	at       int             // the segment that is being copied
	out      edge.FileID     // its copy, while that is open
	readFrom int64           // of the read in flight

	smallFiles []string // in the future directory, sorted
	due        []string // those of them that this pass has yet to copy
	// changed has the names that the log has touched since the pass began, and stale those of the pass before.
	changed, stale map[string]bool

	began     clock.Instant
	bytes     int64 // of this pass
	wasPaused bool
	isClose   bool // the next pass can be the last
}

// copiedSegment is the copy of one segment.
type copiedSegment struct {
	base   int64
	file   edge.FileID // of the original
	wanted int64       // bytes that this pass is to reach
	valid  int64       // bytes that equal the original's
	length int64       // of the copy; -1 if it does not exist
}

// observe notes what an operation of the log makes outdated. A write only adds to a segment.
func (k *copier) observe(op *edge.DiskOp) {
	switch op.Kind {
	case edge.OpTruncate:
		for i := range k.segments {
			if s := &k.segments[i]; s.file == op.File {
				s.valid, s.wanted = min(s.valid, op.Length), min(s.wanted, op.Length)
			}
		}
	case edge.OpOpen, edge.OpRemove, edge.OpReplaceFile, edge.OpRename:
		if k.changed != nil {
			k.changed[path.Base(op.Path)], k.changed[path.Base(op.NewPath)] = true, true
		}
	}
}

// progress returns how many bytes are copied, and about up to which offset.
func (k *copier) progress(l *Log) (bytes, offset int64) {
	offset = l.LocalStartOffset()
	for _, copied := range k.segments {
		bytes += copied.valid
		if s := l.liveSegment(&copied); s != nil && copied.valid > 0 {
			const whole = 1000
			offset = s.base + (s.end-s.base)*min(whole, copied.valid*whole/max(s.size, 1))/whole
		}
	}
	return bytes, offset
}

// liveSegment returns the original of a copy, or nil if the log no longer has it.
func (l *Log) liveSegment(copied *copiedSegment) *segment {
	if s := l.segments[l.segmentAt(copied.base)]; s.file == copied.file {
		return s
	}
	return nil
}

// issue sends an operation of the move on a queue of the log or of the parked log. If it fails, that log's directory has failed.
func (x *move) issue(c *step.Context, l *Log, queue edge.QueueID, op edge.DiskOp) {
	op.Queue = l.queue + queue
	op.Token = edge.Token{Owner: step.OwnerLog, Kind: tokenMove, A: l.id, B: uint64(x.parked.id)}
	x.copier.waiting++
	c.Out.Disk = append(c.Out.Disk, op)
}

func (x *move) toFuture(c *step.Context, op edge.DiskOp) { x.issue(c, x.parked, queueOrdered, op) }

// wait lets the timer go on with the move.
func (x *move) wait(c *step.Context, pause time.Duration) {
	x.log.m.armTimer(c, timerMove, x.log.id, c.Now.Add(pause))
}

// moveResult handles the result of an operation of a move, which may have ended meanwhile.
func (m *Manager) moveResult(c *step.Context, r *edge.DiskResult) {
	defer discard(r)
	x := m.all[r.Token.A].move
	if x == nil || uint64(x.parked.id) != r.Token.B {
		return
	}
	k := &x.copier
	k.waiting--
	switch {
	case r.Op == edge.OpList:
		x.planSmallFiles(c, r.Entries)
	case r.Op == edge.OpRead:
		x.writeSegment(c, r.Data)
	case r.Op == edge.OpReadFile && k.step == copySmallFiles:
		x.writeSmallFile(c, r)
	}
	if k.waiting == 0 {
		x.resume(c)
	}
}

// resume takes the next step of a move that waits for no operation.
func (x *move) resume(c *step.Context) {
	k := &x.copier
	switch {
	case x.phase == moveCommitted:
		x.finish(c)
	case k.step == copyIdle, k.step == copyDone:
		x.beginPass(c)
	case k.step == copyDraining:
		k.step = copyListing
		x.issue(c, x.log, queueOrdered, edge.DiskOp{Kind: edge.OpList, Path: x.log.dir})
	case k.step == copySyncing:
		x.endPass(c)
	case k.at < len(k.segments):
		k.step = copySegments
		x.copySegment(c)
	default:
		k.step = copySmallFiles
		x.copySmallFile(c)
	}
}

// beginPass notes what the log has now, and waits for the log's operations so far.
func (x *move) beginPass(c *step.Context) {
	l, k := x.log, &x.copier
	if l.state != usable {
		x.wait(c, movePause)
		return
	}
	if k.isClose && x.mayFreeze() {
		x.freeze(c)
	}
	x.planSegments(c)
	k.step, k.at, k.began, k.bytes, k.wasPaused = copyDraining, 0, c.Now, 0, false
	k.stale, k.changed = k.changed, make(map[string]bool)
	for _, queue := range [...]edge.QueueID{queueReads, queueSyncs} {
		x.issue(c, l, queue, edge.DiskOp{Kind: edge.OpReadFile, Path: l.dir + "/" + partitionFile})
	}
}

// planSegments matches the copies with the log's segments. A truncation or a compaction can give an old name to another file.
func (x *move) planSegments(c *step.Context) {
	l, k := x.log, &x.copier
	old := k.segments
	k.segments = make([]copiedSegment, len(l.segments))
	for i, s := range l.segments {
		k.segments[i] = copiedSegment{base: s.base, file: s.file, wanted: s.written, length: -1}
		if x.phase == moveFrozen {
			k.segments[i].wanted = s.writeEnd(l)
		}
	}
	for _, earlier := range old {
		copied := &k.segments[l.segmentAt(earlier.base)]
		switch {
		case copied.base != earlier.base:
			x.toFuture(c, edge.DiskOp{Kind: edge.OpRemove, Path: x.parked.path(earlier.base, logSuffix)})
		case copied.file == earlier.file:
			copied.valid, copied.length = earlier.valid, earlier.length
		default:
			copied.length = earlier.length
		}
	}
}

// planSmallFiles finds the files beside the segments that are new, changed or gone.
func (x *move) planSmallFiles(c *step.Context, entries []edge.DirEntry) {
	k := &x.copier
	old := k.smallFiles
	k.smallFiles = nil
	for _, e := range entries {
		if _, isSegment := IsSegment(e.Name); e.Dir || isSegment || isLeftover(e.Name) {
			continue
		}
		k.smallFiles = append(k.smallFiles, e.Name)
		if _, isCopied := slices.BinarySearch(old, e.Name); !isCopied || k.stale[e.Name] {
			k.due = append(k.due, e.Name)
		}
	}
	for _, name := range old {
		if _, exists := slices.BinarySearch(k.smallFiles, name); !exists {
			x.toFuture(c, edge.DiskOp{Kind: edge.OpRemove, Path: x.parked.dir + "/" + name})
		}
	}
}

// copySegment takes the next step with the segments: it opens a copy, reads on, or syncs and closes the copy.
func (x *move) copySegment(c *step.Context) {
	l, k := x.log, &x.copier
	for k.out == 0 && k.at < len(k.segments) && k.segments[k.at].isComplete() {
		k.at++
	}
	if k.at == len(k.segments) {
		x.resume(c)
		return
	}
	s := &k.segments[k.at]
	if x.phase != moveFrozen && l.liveSegment(s) == nil { // its file may be closed already
		s.wanted = s.valid
	}
	switch {
	case k.out == 0:
		k.out, s.length = l.m.nextFile(), max(s.length, 0)
		x.toFuture(c, edge.DiskOp{Kind: edge.OpOpen, File: k.out, Path: x.parked.path(s.base, logSuffix)})
	case s.length > s.valid:
		s.length = s.valid
		x.toFuture(c, edge.DiskOp{Kind: edge.OpTruncate, File: k.out, Length: s.valid})
	case s.valid >= s.wanted:
		x.toFuture(c, edge.DiskOp{Kind: edge.OpSync, File: k.out})
		x.toFuture(c, edge.DiskOp{Kind: edge.OpClose, File: k.out})
		k.out = 0
		k.at++
	case x.phase != moveFrozen && l.m.mover.copied.Above(c.Now, l.m.cfg.LogDirs.MoveBytesPerSecond):
		k.wasPaused = true
		x.wait(c, movePause)
	default: // on the queue that closes the log's files, so that the read comes first
		k.readFrom = s.valid
		x.issue(c, l, queueSyncs, edge.DiskOp{Kind: edge.OpRead, File: s.file, Offset: s.valid, Length: min(s.wanted-s.valid, moveReadBytes)})
	}
}

func (s *copiedSegment) isComplete() bool { return s.valid >= s.wanted && s.length == s.valid }

// writeSegment adds what was read to the copy, as far as the log has not been cut meanwhile.
func (x *move) writeSegment(c *step.Context, data *edge.Buffer) {
	k := &x.copier
	s := &k.segments[k.at]
	n := min(int64(data.Len()), s.wanted-k.readFrom)
	if n <= 0 { // also if a damaged file ends early: the copy ends there too
		s.wanted = s.valid
		return
	}
	x.toFuture(c, edge.DiskOp{Kind: edge.OpWrite, File: k.out, Offset: s.valid, Data: []edge.Slice{data.Retain().Slice(0, int(n))}})
	s.valid += n
	s.length = s.valid
	k.bytes += n
	x.log.m.mover.copied.Count(c.Now, n)
}

func (x *move) copySmallFile(c *step.Context) {
	k := &x.copier
	if len(k.due) == 0 {
		k.step = copySyncing
		x.toFuture(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: x.parked.dir})
		return
	}
	x.issue(c, x.log, queueSyncs, edge.DiskOp{Kind: edge.OpReadFile, Path: x.log.dir + "/" + k.due[0], Length: checkpointBytesMax})
}

// writeSmallFile skips a file that the log has removed since the list was made. The next pass sees that.
func (x *move) writeSmallFile(c *step.Context, r *edge.DiskResult) {
	k := &x.copier
	if r.Err == edge.DiskOK {
		x.toFuture(c, replaceOp(c, x.parked.dir+"/"+k.due[0], r.Data.Bytes()))
	}
	k.due = k.due[1:]
}

func (x *move) endPass(c *step.Context) {
	k := &x.copier
	k.step = copyDone
	couldHaveFrozen := k.isClose
	k.isClose = !k.wasPaused && (k.bytes <= moveReadBytes || c.Now.Sub(k.began) <= quickPass)
	if k.isClose && !x.isAssigned {
		x.isAssigned = true
		x.log.m.changed(x.log, DirAssigned)
	}
	switch {
	case x.phase == moveFrozen:
		x.log.m.commitMoves(c)
	case couldHaveFrozen && k.isClose && !x.mayFreeze():
		x.log.settleActiveFiles(c)
		x.wait(c, movePause)
	default:
		x.beginPass(c)
	}
}

// settleActiveFiles syncs and closes the small files of a rolled segment that a truncation has made the active one again. They would
// stay open until the next roll, so the move of an idle log would never end.
func (l *Log) settleActiveFiles(c *step.Context) {
	s := l.segments[len(l.segments)-1]
	for _, file := range s.files {
		l.besideOp(c, queueSyncs, edge.DiskOp{Kind: edge.OpSync, File: file}, tokenPlain)
	}
	l.closeFiles(c, s)
}
