package state

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
)

// A log would grow for ever: it is not compacted, since all updates of a share-partition have one
// key. What lies before the oldest snapshot that is the newest of its share-partition is deleted from
// time to time, and share-partitions that nobody changes get another snapshot, so as not to hold back
// the others'.

// Kinds of timer. A: a shard.
const (
	timerPrune = coordinator.FirstTimer + iota
	timerCold
)

func shardTimer(kind uint8, index int32) timer.ID {
	return timer.ID{Owner: step.OwnerShareState, Kind: kind, A: uint32(index)}
}

func (m *Manager) setTimer(c *step.Context, kind uint8, index int32, millis int64) {
	c.Timers.Set(shardTimer(kind, index), c.NextRun(step.Every(clock.Span(millis, time.Millisecond))))
}

// prune deletes what a successor need not read, and forgets the share-partitions of topics that
// are no more. Whoever leads a partition of the log knows of its election, and so of every topic
// that a coordinator before it can have heard of.
func (m *Manager) prune(c *step.Context, index int32) {
	s := m.shards[index]
	if s == nil || m.runtime.Check(index) != errcode.None {
		return // Loaded sets the timer again
	}
	m.setTimer(c, timerPrune, index, m.cfg.PruneIntervalMillis)
	needed := s.end
	for _, k := range s.sorted() {
		needed = min(needed, s.parts[k].offset)
		if m.image.TopicByID(k.Topic) == nil {
			m.do(c, &operation{kind: opForget, key: k})
		}
	}
	m.log.DeleteInternal(c, log.Partition{Topic: meta.ShareStateTopic, Index: index}, needed)
}

// repeatCold writes the snapshots that have become old once more, unless that has been done to
// all and none has changed enough since to have a new one of its own.
func (m *Manager) repeatCold(c *step.Context, index int32) {
	s := m.shards[index]
	if s == nil || m.runtime.Check(index) != errcode.None {
		return
	}
	m.setTimer(c, timerCold, index, m.cfg.ColdIntervalMillis)
	var old []persister.Key
	repeated := true
	for _, k := range s.sorted() {
		p := s.parts[k]
		repeated = repeated && p.Created != p.Written
		if int64(c.Wall)-p.Written >= m.cfg.ColdIntervalMillis {
			old = append(old, k)
		}
	}
	if repeated {
		return
	}
	for _, k := range old {
		m.do(c, &operation{kind: opRepeat, key: k})
	}
}
