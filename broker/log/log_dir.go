package log

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

// Dir is one log directory. It has checkpoints and a clean shutdown file of its own, and it fails by itself (KIP-112).
type Dir struct {
	m         *Manager
	volume    int
	name      string
	id        meta.DirectoryID
	isOffline bool
	failure   Failure
	queue     edge.QueueID // of its own files
	logs      []*Log       // sorted by partition; these are the logs that its checkpoints list

	boot        dirBoot
	checkpoints [checkpointKinds]checkpoint
	closing     int // operations that a shutdown waits for

	metadata meta.LogID // the metadata log that has given the directory its replicas, as far as the disk tells
	strays   int        // kept
}

// Failure is why a log directory has gone offline.
type Failure struct {
	edge.DiskFailure
	At clock.Instant
}

// Dirs returns the log directories, in the order of log.dirs. Do not change the slice.
func (m *Manager) Dirs() []*Dir { return m.dirs }

// HasOfflineDir reports whether a log directory has failed. It stays offline until the broker restarts.
func (m *Manager) HasOfflineDir() bool { return len(m.online) < len(m.dirs) }

// Name is the directory's entry in log.dirs.
func (d *Dir) Name() string { return d.name }

// Volume is the directory's place in log.dirs, counted from 0.
func (d *Dir) Volume() int { return d.volume }

// ID is zero on a broker with one log directory, and for a directory that failed before its id could be read.
func (d *Dir) ID() meta.DirectoryID { return d.id }

// IsOffline reports whether the directory has failed.
func (d *Dir) IsOffline() bool { return d.isOffline }

// Failure is that of a directory which is offline.
func (d *Dir) Failure() Failure { return d.failure }

func (d *Dir) root() string { return edge.VolumeRoot(d.volume) }

func (d *Dir) path(name string) string { return edge.VolumePath(d.volume, name) }

// token is that of an operation which the directory itself waits for. The upper half of B names the directory.
func (d *Dir) token(kind uint8, detail uint32) edge.Token {
	return edge.Token{Owner: step.OwnerLog, Kind: kind, B: uint64(d.volume)<<32 | uint64(detail)}
}

func (m *Manager) dirOf(r *edge.DiskResult) *Dir { return m.dirs[r.Token.B>>32] }

// op puts an operation on the directory's own queue.
func (d *Dir) op(c *step.Context, op edge.DiskOp, kind uint8, detail uint32) {
	op.Queue, op.Token = d.queue, d.token(kind, detail)
	c.Out.Disk = append(c.Out.Disk, op)
}

// disk handles the result of one of the directory's own operations.
func (d *Dir) disk(c *step.Context, r *edge.DiskResult) {
	switch {
	case d.isOffline:
	case r.Token.Kind == tokenBoot:
		d.booted(c, r)
	case r.Token.Kind == tokenCheckpoint:
		d.checkpointWritten(c, checkpointKind(r.Token.B))
	case r.Token.Kind == tokenShutdown:
		d.closing--
	}
	discard(r)
}

// addLog makes a log in the directory. It takes over what the checkpoints still say of a deleted log of that name.
func (d *Dir) addLog(p Partition, cfg config.Topic) *Log {
	m := d.m
	l := &Log{m: m, id: uint32(len(m.all)), partition: p, home: d, dir: d.path(p.String()), cfg: cfg, whole: true}
	l.segments, l.epochs.entries = l.inline.segments[:0], l.inline.epochs[:0]
	for _, earlier := range m.leaving[p] {
		if earlier.home == d {
			l.checkpointed, l.checkpointing = earlier.checkpointed, earlier.checkpointing
		}
	}
	m.all = append(m.all, l)
	d.logs = insertLog(d.logs, l)
	return l
}

// fail takes the directory of a failed operation offline, and reports whether the broker goes on without it. As in Kafka, the broker
// halts with its last directory, and with its first one, which also holds the node's metadata. ZooKeeper mode keeps no metadata there.
func (m *Manager) fail(c *step.Context, r *edge.DiskResult) bool {
	d := m.failedDir(r)
	if d == nil || d.isOffline {
		return false
	}
	failure := edge.DiskFailure{Op: r.Op, Err: r.Err}
	switch {
	case len(m.dirs) == 1:
		c.Halt("log directory failed: %s of %s: %w", r.Op, m.where(r), failure)
	case len(m.online) == 1:
		c.Halt("the last log directory %s failed: %s of %s: %w", d.name, r.Op, m.where(r), failure)
	case d.volume == 0 && !m.cfg.ZooKeeper:
		c.Halt("the first log directory %s failed, which holds the node's metadata: %s of %s: %w", d.name, r.Op, m.where(r), failure)
	default:
		c.Logf(edge.Error, "log directory %s failed: %s of %s: %v. Its replicas are offline until the broker restarts",
			d.name, r.Op, m.where(r), failure)
		d.failure = Failure{failure, c.Now}
		d.takeOffline(c)
		return true
	}
	return false
}

// failedDir returns the directory of a failed operation. It is nil for a log that the manager has forgotten, such as one of an offline
// directory.
func (m *Manager) failedDir(r *edge.DiskResult) *Dir {
	switch l := m.all[r.Token.A]; {
	case l != nil:
		return l.home
	case r.Token.A == 0:
		return m.dirOf(r)
	case len(m.dirs) == 1:
		return m.dirs[0]
	}
	return nil
}

// takeOffline forgets the directory's logs. Their files stay as they are, and the next boot recovers them.
func (d *Dir) takeOffline(c *step.Context) {
	m := d.m
	d.isOffline = true
	m.online = slices.DeleteFunc(m.online, func(o *Dir) bool { return o == d })
	for _, l := range m.all {
		if l != nil && l.home == d {
			m.abandon(c, l)
		}
	}
	m.wakeWaiting()
	m.continueBoot(c)
}

// abandon frees all that a log of a failed directory holds. The results of its operations in flight are dropped.
func (m *Manager) abandon(c *step.Context, l *Log) {
	if l.move != nil {
		l.move.lose(c, l)
	}
	if l.state != deleted && l.state != parked {
		m.placement.noteLost(l)
	}
	m.retire(c, l)
	for _, d := range l.cold.loads {
		m.cold.pools[d.pool].reserved -= d.reserved
	}
	l.cold.loads = nil
	for len(l.cold.chunks) > 0 {
		m.dropChunk(l.cold.chunks[0])
	}
	for _, s := range slices.Concat(l.segments, l.dead) { // so that an operator can unmount the disk
		l.op(c, edge.DiskOp{Kind: edge.OpClose, File: s.file}, tokenPlain)
		l.closeFiles(c, s)
	}
	l.segments, l.dead = nil, nil
	m.removeLog(l)
}
