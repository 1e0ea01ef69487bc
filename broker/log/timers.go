package log

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// The kinds of timer.
const (
	timerRecoveryPoints uint8 = iota + 1
	timerHighWatermarks
	timerStartOffsets
	timerRetention
	timerProducers
	timerCleaner
	timerCleanerPause
	timerDead  // A: log
	timerFlush // A: log
	timerGone  // A: log
	timerFlushScheduler
	timerReservations
	timerMove // A: log
)

// armTimer sets a timer unless it is due earlier already.
func (m *Manager) armTimer(c *step.Context, kind uint8, a uint32, at clock.Instant) {
	id := timer.ID{Owner: step.OwnerLog, Kind: kind, A: a}
	if old, ok := c.Timers.Pending(id); !ok || at < old {
		c.Timers.Set(id, at)
	}
}

func (m *Manager) after(c *step.Context, kind uint8, millis int64) {
	m.armTimer(c, kind, 0, c.Now.Add(clock.Span(millis, time.Millisecond)))
}

func millis(n int64) time.Duration { return clock.Span(n, time.Millisecond) }

// startTask schedules the first run of a periodic task. Its delay counts from the end of
// recovery, which in a long-running process lies far back.
func (m *Manager) startTask(c *step.Context, kind uint8, t step.Task) {
	at := c.Now.Add(t.InitialDelay)
	if c.LongRunning() {
		at = c.NextRun(t)
	}
	m.armTimer(c, kind, 0, at)
}

// flushDirtyLogs is the only place where Apache Kafka looks at flush.ms.
func (m *Manager) flushDirtyLogs(c *step.Context) {
	for _, l := range m.logs {
		if l.state == usable && c.Now.Sub(l.lastFlush) >= millis(l.cfg.FlushMillis) {
			l.Flush(c)
		}
	}
}

// again repeats what a timer was for. An interval of 0 says, as in Kafka, that it is
// done once only.
func (m *Manager) again(c *step.Context, kind uint8, millis int64) {
	if millis > 0 {
		m.after(c, kind, millis)
	}
}

// armFlush makes sure that flush.ms after the oldest unflushed batch the log is
// flushed.
func (m *Manager) armFlush(c *step.Context, l *Log) {
	m.armTimer(c, timerFlush, l.id, c.Now.Add(clock.Span(l.cfg.FlushMillis, time.Millisecond)))
}

// Timer handles a due timer.
func (m *Manager) Timer(c *step.Context, id timer.ID) {
	if m.stopped || m.boot.phase != bootDone {
		return
	}
	switch id.Kind {
	case timerRecoveryPoints:
		m.writeCheckpoint(c, checkpointRecovery)
		m.again(c, id.Kind, m.cfg.LogFlushOffsetCheckpointIntervalMillis)
	case timerHighWatermarks:
		m.probeDirs()
		m.writeCheckpoint(c, checkpointHighWatermark)
		m.closeOldRemote()
		m.hasRoom(c, remotePool)
		m.dropIdleChunks()
		m.again(c, id.Kind, m.cfg.ReplicaHighWatermarkCheckpointIntervalMillis)
	case timerStartOffsets:
		m.writeCheckpoint(c, checkpointStart)
		m.again(c, id.Kind, m.cfg.LogFlushStartOffsetCheckpointIntervalMillis)
	case timerRetention:
		m.Retention(c)
		m.again(c, id.Kind, m.cfg.LogRetentionCheckIntervalMillis)
	case timerProducers:
		for _, l := range m.logs {
			if l.state == usable {
				l.expireProducers(c)
			}
		}
		m.again(c, id.Kind, m.cfg.ProducerIDExpirationCheckIntervalMillis)
	case timerFlushScheduler:
		m.flushDirtyLogs(c)
		m.again(c, id.Kind, m.cfg.LogFlushSchedulerIntervalMillis)
	case timerCleaner:
		m.cleanNext(c)
		m.armCleaner(c)
	case timerCleanerPause:
		m.cleanResume(c)
	case timerReservations:
		m.expireReservations(c)
	default:
		m.logTimer(c, id)
	}
}

func (m *Manager) logTimer(c *step.Context, id timer.ID) {
	l := m.all[id.A]
	if l == nil {
		return
	}
	switch id.Kind {
	case timerDead:
		l.removeDead(c)
	case timerGone:
		l.removeDir(c)
	case timerMove:
		l.move.resume(c)
	case timerFlush:
		l.Flush(c)
	}
}
