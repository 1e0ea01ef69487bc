package state

import (
	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// What the coordinator's runtime calls: Manager is a coordinator.Machine.
var _ coordinator.Machine[operation] = (*Manager)(nil)

// Loading begins a shard's state anew.
func (m *Manager) Loading(_ *step.Context, index int32) {
	m.shards[index] = &shard{parts: make(map[persister.Key]*sharePartition), writing: make(map[persister.Key]*queue)}
}

// Replay applies one record of the log.
func (m *Manager) Replay(c *step.Context, index int32, r coordinator.Record) {
	if err := m.shards[index].replay(r); err != nil {
		// One bad record must not take the whole partition's share-partitions away.
		c.Logf(edge.Error, "skipping a record of %s-%d: %v", meta.ShareStateTopic, index, err)
	}
}

func (s *shard) replay(r coordinator.Record) error {
	s.end = r.Offset + 1
	k, err := readKey(r.Key)
	switch {
	case err != nil:
		return err
	case k.keyType != keySnapshot && k.keyType != keyUpdate:
		return nil // for newer coordinators
	case r.Value == nil:
		delete(s.parts, k.Key) // it may outlive what it deleted
		return nil
	}
	v, err := readValue(k.keyType, r.Value)
	if err != nil {
		return err
	}
	if p := s.parts[k.Key].replay(v, r.Offset); p != nil {
		s.parts[k.Key] = p
	}
	return nil
}

// Loaded takes up a shard where the coordinator before has left it.
func (m *Manager) Loaded(c *step.Context, index int32) {
	m.setTimer(c, timerPrune, index, m.cfg.PruneIntervalMillis)
	m.setTimer(c, timerCold, index, m.cfg.ColdIntervalMillis)
	if n := len(m.shards[index].parts); n > 0 {
		c.Logf(edge.Info, "coordinating %d share-partitions of %s-%d", n, meta.ShareStateTopic, index)
	}
}

// Unloaded forgets a shard.
func (m *Manager) Unloaded(c *step.Context, index int32) {
	delete(m.shards, index)
	c.Timers.Cancel(shardTimer(timerPrune, index))
	c.Timers.Cancel(shardTimer(timerCold, index))
}

// Landed says that a record has reached the log or never will.
func (m *Manager) Landed(_ *step.Context, index int32, o *operation) {
	delete(m.shards[index].writing, o.key)
}

// Decided answers whoever has asked for a record, and goes on with those behind unless nobody
// knows how long they would have to wait.
func (m *Manager) Decided(c *step.Context, _ int32, o *operation, code int16, unknown bool) {
	m.answer(c, o, code, "")
	waiting := o.behind.waiting
	o.behind.waiting, o.behind.late = nil, unknown
	for i := range waiting {
		if unknown {
			m.answer(c, &waiting[i], code, "")
		} else {
			m.do(c, &waiting[i])
		}
	}
}
