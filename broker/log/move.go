package log

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

// A move takes a log to another log directory while its replica goes on serving (KIP-113). It copies the log's files, so the Log and all
// that it knows stay the same.
//
//	queued      the future directory exists, so that a restart begins the move again
//	copying     pass after pass copies what has changed since the pass before; see move_copy.go
//	            once the copy has caught up, they go on until the controller has recorded the future directory (KIP-858)
//	frozen      the last pass: the log's disk operations are held back, as if its disk were slow
//	committed   the future directory gets the log's name; then the old files are deleted, and the held operations run on the new ones
//
// The future directory gets its name only when it is a stable, exact copy, and the log writes nothing until the old directory is given
// up. So a crash at any moment leaves one whole log, or two equal ones of which Adopt takes either.
type movePhase uint8

const (
	moveQueued movePhase = iota
	moveCopying
	moveFrozen
	moveCommitted
)

// mover has the moves of a broker.
type mover struct {
	moves       []*move // oldest first; as many of them copy as the broker has log directories
	interrupted []interruptedMove
	copied      quota.Replication
}

// interruptedMove is a future directory that the boot has found.
type interruptedMove struct {
	partition Partition
	target    *Dir
	name      string
}

// move is the move of one log.
type move struct {
	log *Log
	// parked stands for the files that the log does not use: the future ones, and from the commit on the old ones. It keeps their lines
	// in the checkpoints of their directory.
	parked *Log
	phase  movePhase
	copier copier
	next   *Dir // where the log goes after this move, which could not be cancelled any more

	isAssigned bool // the copy has caught up, so the controller is to record the future directory
	isRecorded bool // the controller has done so

	held []edge.DiskOp
	// atFreeze is what the future directory's checkpoints rely on.
	atFreeze frozenState
}

type frozenState struct {
	generation uint32
	start      int64
	gaps       gaps
}

func (l *Log) frozenState() frozenState { return frozenState{l.generation, l.start, l.gaps} }

// Future describes the copy that a move is making.
type Future struct {
	Dir   *Dir
	Bytes int64
	Lag   int64 // about how many offsets it lacks
}

// Future returns the copy of a log that is being moved.
func (l *Log) Future() (f Future, isMoving bool) {
	x := l.move
	switch {
	case x == nil || x.phase == moveCommitted && x.next == nil:
		return Future{}, false
	case x.phase == moveCommitted:
		return Future{Dir: x.next, Lag: l.end - l.LocalStartOffset()}, true
	}
	bytes, offset := x.copier.progress(l)
	return Future{Dir: x.parked.home, Bytes: bytes, Lag: max(0, l.end-offset)}, true
}

// AssignedDir returns the directory that the controller is to record for the log. Towards the end of a move that is the future directory.
func (l *Log) AssignedDir() *Dir {
	if x := l.move; x != nil && x.isAssigned && x.phase != moveCommitted {
		return x.parked.home
	}
	return l.home
}

// ConfirmDir says that the metadata has the directory of AssignedDir, which lets a move end. Otherwise the new directory could fail while
// no metadata points to it, and after a restart the broker would take the replica for a new one.
func (l *Log) ConfirmDir() {
	if x := l.move; x != nil {
		x.isRecorded = x.isAssigned
	}
}

// CanMove reports whether the name of a partition's future directory is short enough for a file system.
func CanMove(p Partition) bool {
	return strings.HasPrefix(goneDir(p, 0, 0, futureDirSuffix), p.String())
}

// MoveTo begins to move the log to a directory that is online, and cancels a move to another one. Change DirAssigned follows, unless the
// log is in that directory already.
func (l *Log) MoveTo(c *step.Context, target *Dir) {
	m := l.m
	switch x := l.move; {
	case x == nil:
	case x.phase == moveCommitted && target == l.home:
		x.next = nil
		return
	case x.phase == moveCommitted:
		x.next = target
		return
	case x.parked.home == target:
		return
	default:
		x.end(c)
	}
	if target == l.home || target.isOffline || m.stopping {
		return
	}
	c.Logf(edge.Info, "log %s: moving from %s to %s", l.partition, l.home.name, target.name)
	future := target.addLog(l.partition, l.cfg)
	future.state, future.queue = parked, m.takeQueues(queuesPerLog)
	future.dir = target.path(goneDir(l.partition, c.Random.Uint64(), c.Random.Uint64(), futureDirSuffix))
	future.op(c, edge.DiskOp{Kind: edge.OpMkdir, Path: future.dir}, tokenPlain)
	future.op(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: target.root()}, tokenPlain)
	l.move = &move{log: l, parked: future}
	future.move = l.move
	m.mover.moves = append(m.mover.moves, l.move)
	m.startMoves(c)
}

// startMoves lets the oldest moves copy.
func (m *Manager) startMoves(c *step.Context) {
	for _, x := range m.mover.moves[:min(len(m.mover.moves), len(m.dirs))] {
		if x.phase == moveQueued && !m.stopping {
			x.phase = moveCopying
			x.wait(c, 0)
		}
	}
}

// restartMoves begins the moves that a restart has interrupted again, from their first byte.
func (m *Manager) restartMoves(c *step.Context) {
	for _, x := range m.mover.interrupted {
		if x.target.isOffline {
			continue
		}
		if l := m.find[x.partition]; l != nil && l.configured {
			l.MoveTo(c, x.target)
		}
		x.target.op(c, edge.DiskOp{Kind: edge.OpRemove, Path: x.target.path(x.name)}, tokenManagerPlain, 0)
	}
	m.mover.interrupted = nil
}

// interruptMoves stops the moves for a shutdown, and leaves their future directories for the next boot. A committed move ends by itself.
func (m *Manager) interruptMoves(c *step.Context) {
	for _, x := range slices.Clone(m.mover.moves) {
		if x.phase != moveCommitted {
			x.detach(c)
			x.thaw(c)
		}
	}
}

// intercept sees every operation of the log and of the parked log. It reports whether the operation is held back.
func (x *move) intercept(l *Log, op edge.DiskOp) bool {
	if l != x.log {
		return false
	}
	if x.phase >= moveFrozen {
		x.held = append(x.held, op)
		return true
	}
	x.copier.observe(&op)
	return false
}

// mayFreeze reports whether the controller has recorded the future directory, the log has no open files but its segments, and nothing
// waits for its checkpoints.
func (x *move) mayFreeze() bool {
	l := x.log
	isSealing := slices.ContainsFunc(l.segments, func(s *segment) bool { return s.syncing || len(s.files) > 0 })
	return x.isRecorded && !isSealing && l.m.clean.log != l && (l.gaps == gapsNone || l.gaps == gapsKnown)
}

// freeze holds the log's operations back, and has the future directory's checkpoints describe the log as it is now.
func (x *move) freeze(c *step.Context) {
	l, future := x.log, x.parked
	x.phase, x.atFreeze = moveFrozen, l.frozenState()
	future.cfg, future.start, future.highWatermark, future.cleaned = l.cfg, l.start, l.highWatermark, l.cleaned
	// A roll decides by the checkpointed recovery point whether its small files may be synced later.
	future.recoveryPoint = min(l.recoveryPoint, l.checkpointed[checkpointRecovery])
	if l.gaps == gapsKnown {
		future.gaps = max(future.gaps, gapsFound)
	}
	for kind := range checkpointKinds {
		future.home.writeCheckpoint(c, kind)
	}
}

// isCheckpointed reports whether the checkpoints on disk say exactly what freeze has asked for.
func (x *move) isCheckpointed() bool {
	future := x.parked
	for kind := range checkpointKinds {
		offset := future.checkpointOffset(kind)
		if future.checkpointed[kind] != offset || future.checkpointing[kind] != offset {
			return false
		}
	}
	return future.gaps == gapsNone || future.gaps == gapsKnown
}

// commitMoves commits the moves whose last pass is over, and that have only waited for checkpoints.
func (m *Manager) commitMoves(c *step.Context) {
	for _, x := range m.mover.moves {
		if x.phase == moveFrozen && x.copier.step == copyDone && x.isCheckpointed() {
			x.commit(c)
		}
	}
}

// commit lets the log and the parked log change places, and opens the log's segments in the new directory. If the log has been cut since
// the freeze, the checkpoints there would be wrong: then the move goes on with another pass.
func (x *move) commit(c *step.Context) {
	l, other := x.log, x.parked
	if l.frozenState() != x.atFreeze {
		x.phase = moveCopying
		x.thaw(c)
		x.wait(c, movePause)
		return
	}
	x.phase = moveCommitted
	source, target, future := l.home, other.home, other.dir
	source.logs, target.logs = insertLog(withoutLog(source.logs, l), other), insertLog(withoutLog(target.logs, other), l)
	l.home, other.home = target, source
	l.dir, other.dir, other.queue = target.path(l.partition.String()), l.dir, l.queue
	l.checkpointed, other.checkpointed = other.checkpointed, l.checkpointed
	l.checkpointing, other.checkpointing = other.checkpointing, l.checkpointing
	for i := range x.held {
		op := &x.held[i]
		op.Path, op.NewPath = rebase(op.Path, other.dir, l.dir), rebase(op.NewPath, other.dir, l.dir)
	}
	x.issue(c, l, queueOrdered, edge.DiskOp{Kind: edge.OpRename, Path: future, NewPath: l.dir})
	x.issue(c, l, queueOrdered, edge.DiskOp{Kind: edge.OpSyncDir, Path: target.root()})
	for _, s := range x.copier.segments {
		x.issue(c, l, queueOrdered, edge.DiskOp{Kind: edge.OpClose, File: s.file})
		x.issue(c, l, queueOrdered, edge.DiskOp{Kind: edge.OpOpen, File: s.file, Path: l.path(s.base, logSuffix)})
	}
}

// rebase returns the path of a file after its directory has moved.
func rebase(path, from, to string) string {
	if rest, isInside := strings.CutPrefix(path, from); isInside {
		return to + rest
	}
	return path
}

// finish ends a move whose new directory is stable.
func (x *move) finish(c *step.Context) {
	l := x.log
	c.Logf(edge.Info, "log %s: moved to %s", l.partition, l.home.name)
	l.generation++ // an upload that is under way has the old path
	x.end(c)
	if x.next != nil {
		l.MoveTo(c, x.next)
	}
}

// end gives up the parked files and lets the log go on. Before the commit that cancels the move.
func (x *move) end(c *step.Context) {
	if x.phase == moveCommitted && x.copier.waiting > 0 { // the log is being deleted, and its segments are not open yet
		for i := range x.held {
			x.held[i].Queue = x.log.queue
		}
	}
	x.detach(c)
	if x.parked.state == parked && !x.parked.home.isOffline {
		x.log.m.giveUp(c, x.parked, deletedDirSuffix)
	}
	x.thaw(c)
}

// lose handles the failure of the directory of the log or of the parked log.
func (x *move) lose(c *step.Context, failed *Log) {
	isCommitted := x.phase == moveCommitted
	switch {
	case failed == x.parked && isCommitted: // the log no longer needs that directory
	case failed == x.parked:
		c.Logf(edge.Warn, "log %s: its move to %s is cancelled, because that directory has failed", x.log.partition, failed.home.name)
		x.end(c)
	default:
		for i := range x.held {
			release(x.held[i].Data)
		}
		x.held = nil
		if isCommitted {
			x.detach(c) // the old files stay, because they may be the only sound ones
		} else {
			x.end(c)
		}
	}
}

// detach takes the move off the lists.
func (x *move) detach(c *step.Context) {
	m := x.log.m
	x.log.move, x.parked.move = nil, nil
	if x.isAssigned && x.phase != moveCommitted {
		m.changed(x.log, DirAssigned)
	}
	if x.copier.out != 0 {
		x.parked.op(c, edge.DiskOp{Kind: edge.OpClose, File: x.copier.out}, tokenPlain)
	}
	c.Timers.Cancel(timer.ID{Owner: step.OwnerLog, Kind: timerMove, A: x.log.id})
	m.mover.moves = slices.DeleteFunc(m.mover.moves, func(o *move) bool { return o == x })
	m.startMoves(c)
}

// thaw issues the operations that were held back.
func (x *move) thaw(c *step.Context) {
	for i := range x.held {
		x.copier.observe(&x.held[i])
	}
	c.Out.Disk = append(c.Out.Disk, x.held...)
	x.held = nil
}
