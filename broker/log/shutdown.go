package log

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// shutdownPhase is how far a controlled shutdown has come: all logs flushed,
// then their small files, then the checkpoints, then the marker.
type shutdownPhase uint8

const (
	stopFlushing shutdownPhase = iota
	stopFiles
	stopCheckpoints
	stopMarker
)

type shutdown struct {
	phase shutdownPhase
}

// Shutdown flushes everything, keeps indexes, producer snapshots and
// checkpoints, and last writes the clean shutdown file. Appends are refused
// from now on; Stopped tells when it is over. During recovery it stops at once,
// uncleanly.
func (m *Manager) Shutdown(c *step.Context) {
	if m.stopping {
		return
	}
	m.stopping = true
	m.cleanAbort(c)
	m.interruptMoves(c)
	if m.boot.phase != bootDone {
		m.stopped = true
		return
	}
	for _, l := range m.logs {
		if l.state == usable {
			l.Flush(c)
		}
	}
	m.shutdownStep(c)
}

// Stopped says that Shutdown is complete.
func (m *Manager) Stopped() bool { return m.stopped }

func (m *Manager) shutdownStep(c *step.Context) {
	s := &m.stop
	switch {
	case slices.ContainsFunc(m.online, func(d *Dir) bool { return d.closing > 0 }):
		return
	case s.phase == stopFlushing:
		for _, l := range m.logs {
			if l.state != usable || l.inFlight() || l.move != nil {
				return
			}
			if l.recoveryPoint < l.appendEnd {
				l.Flush(c)
				return
			}
		}
		s.phase = stopFiles
		for _, l := range m.logs {
			m.closeLog(c, l)
		}
		if m.cfg.Behavior.IsKafka() {
			for _, d := range m.online {
				d.syncSealedSegments(c)
			}
		}
		m.shutdownStep(c)
	case s.phase == stopFiles:
		s.phase = stopCheckpoints
		m.writeCheckpoint(c, checkpointHighWatermark)
		m.checkpointNow(c)
		m.shutdownStep(c)
	case s.phase == stopCheckpoints:
		if m.checkpointing() {
			return
		}
		s.phase = stopMarker
		mark.If(m.boot.clean && m.brokerEpoch == m.boot.previousEpoch, "stopped-before-it-registered")
		for _, d := range m.online {
			d.closing++
			d.op(c, replaceOp(c, d.path(cleanShutdownFile), encodeCleanShutdown(m.brokerEpoch)), tokenShutdown, 0)
		}
	case s.phase == stopMarker:
		// Followers have gone on fetching. What they have committed since is told to
		// clients, who must not see the high watermark go back; it ends with the log.
		m.writeCheckpoint(c, checkpointHighWatermark)
		mark.If(m.checkpointing(), "committed-while-it-stopped")
		before := m.checkpointing()
		m.writeCheckpoint(c, checkpointStart) // nor the log start, which retention or a leader may have raised
		mark.If(!before && m.checkpointing(), "log-start-raised-while-it-stopped")
		m.stopped = !m.checkpointing()
	}
}

// closeLog writes what a clean start reads instead of the log, unless the last one has read
// just that: most logs of a node may be idle, and a sync takes long on some disks. It comes
// behind all of the log's operations; the marker waits for it.
func (m *Manager) closeLog(c *step.Context, l *Log) {
	s := l.active()
	s.seal()
	if l.trim(c, s) {
		l.fileOp(c, s, edge.DiskOp{Kind: edge.OpSync}, tokenFile)
	}
	last := edge.OpMkdir // which is there: the result says that all before has ended
	if !s.saved {
		last = edge.OpSyncDir
		l.writeIndexes(c, s, nil)
	}
	l.writeSnapshot(c, l.appendEnd, nil)
	l.home.closingOp(c, edge.DiskOp{Kind: last, Path: l.dir, Queue: l.queue})
}

// closingOp issues an operation on a log's queue for which the shutdown waits.
func (d *Dir) closingOp(c *step.Context, op edge.DiskOp) {
	d.closing++
	op.Token = d.token(tokenShutdown, 0)
	c.Out.Disk = append(c.Out.Disk, op)
}

// syncSealedSegments takes the time that Apache Kafka needs to close old segments: it syncs each of them once more, in
// num.recovery.threads.per.data.dir threads. Ours are synced already, so a sync of the directory stands for each.
func (d *Dir) syncSealedSegments(c *step.Context) {
	for i, l := range d.logs {
		thread := d.logs[i%max(1, int(d.m.cfg.RecoveryThreads))].queue
		for range len(l.segments) - 1 {
			d.closingOp(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.dir, Queue: thread})
		}
	}
}
