package group

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
)

// expireRecordsMax bounds the tombstones of one batch.
const expireRecordsMax = 1000

func (m *Manager) setExpiryTimer(c *step.Context, index int32) {
	c.Timers.Set(expiryTimer(index), c.NextRun(step.Every(clock.Span(m.cfg.OffsetsRetentionCheckIntervalMillis, time.Millisecond))))
}

// expire removes offsets that nobody has needed for offsets.retention.minutes
// (KIP-211), and groups that have nothing left.
func (m *Manager) expire(c *step.Context, index int32) {
	s := m.shards[index]
	if s == nil || m.runtime.Check(index) != errcode.None {
		return
	}
	m.setExpiryTimer(c, index)
	for _, g := range s.sorted() {
		// During a rebalance a group keeps its offsets however old they are
		// (KAFKA-13636), and one that does not balance partitions as long as it has
		// members. A commit in flight would be buried under a tombstone that was
		// meant for its predecessor.
		if g.isShare() {
			continue // it stays until somebody deletes it, as in Kafka
		}
		active := g.state != Empty && (g.state != Stable || g.protocolType != consumerProtocol)
		if active || len(g.pending) > 0 || g.writes > 0 {
			continue
		}
		m.expireGroup(c, s, g)
	}
}

func (m *Manager) expireGroup(c *step.Context, s *shard, g *group) {
	partitions := s.store.partitions(g.id)
	left := len(partitions)
	m.records.Reset()
	topic, read := "", false
	for _, at := range partitions {
		if at.topic != topic {
			topic, read = at.topic, g.subscribedTo(at.topic) && !m.cfg.Bugs.Has(bugs.ExpireActiveGroups)
		}
		entry, _ := s.store.offset(g.id, at)
		needed := !m.isOutlived(at.topic, &entry) && (read || !m.expired(g, &entry, int64(c.Wall)))
		if needed || s.store.isPending(g.id, at) { // which a tombstone would end, too
			continue
		}
		m.records.deleteOffset(g.id, at)
		left--
		if m.records.Len() == expireRecordsMax {
			m.write(c, s, g, op{kind: opExpire})
		}
	}
	stored := s.store.groups[g.id]
	if left == 0 && g.empty() && stored != nil && !s.store.hasPending(g.id) {
		m.records.deleteGroup(g.id, stored)
	}
	switch {
	case m.records.Len() > 0:
		c.Logf(edge.Info, "group %s: %d offsets expired, %d remain", g.id, len(partitions)-left, left)
		m.write(c, s, g, op{kind: opExpire})
	case g.empty() && stored == nil && g.writes == 0:
		m.forget(c, g) // the log has never heard of it
	}
}

// expired: an offset is not needed since the last member left, or since its commit
// if the group never had members, or has some that do not read its topic.
func (m *Manager) expired(g *group, entry *committed, now int64) bool {
	if entry.expires >= 0 {
		return now >= entry.expires
	}
	since := entry.timestamp
	if g.modern == nil && g.state == Empty && g.protocolType != "" && g.since != unknownSince && !m.cfg.Bugs.Has(bugs.ExpireActiveGroups) {
		since = int64(g.since)
	}
	return now-since >= m.cfg.OffsetsRetentionMinutes*time.Minute.Milliseconds()
}

// expireDecided forgets a group that the log has forgotten, unless somebody has
// come meanwhile.
func (m *Manager) expireDecided(c *step.Context, index int32, g *group) {
	s := m.shards[index]
	if g == nil || s == nil || s.store.groups[g.id] != nil {
		return
	}
	if g.empty() && len(g.pending) == 0 && g.writes == 0 {
		m.forget(c, g)
	}
}

// topicsDeleted forgets what was committed for topics that are no more: a topic
// of the same name is another one.
func (m *Manager) topicsDeleted(c *step.Context, old, image *meta.Image) {
	var gone map[string]bool
	for i, t := range old.Topics {
		if holdsAt(image, i, t) {
			continue
		}
		if now := image.Topic(t.Name); now == nil || now.ID != t.ID {
			if gone == nil {
				gone = make(map[string]bool)
			}
			gone[t.Name] = true
		}
	}
	if len(gone) == 0 {
		return
	}
	var buf [64]int32
	for _, index := range m.runtime.Shards(buf[:0]) {
		if s := m.shards[index]; s != nil && m.runtime.Check(index) == errcode.None {
			m.forgetOffsets(c, s, func(_ *group, at topicPartition) bool { return gone[at.topic] })
			for _, g := range s.sorted() {
				m.topicsGone(c, g)
			}
		}
	}
}

// forgetOrphans forgets offsets of topics that were deleted when nobody coordinated
// their groups. Whoever leads a partition knows of its election, and so of every topic
// that a coordinator before it can have taken commits for. A topic that has come since
// is another one; one that was created again before cannot be told from it unless the
// offset bears its id, as all do but those of older brokers and those with an expiry of their own.
func (m *Manager) forgetOrphans(c *step.Context, s *shard) {
	m.forgetOffsets(c, s, func(g *group, at topicPartition) bool {
		then, now := s.since.Topic(at.topic), m.image.Topic(at.topic)
		entry, _ := s.store.offset(g.id, at)
		return then == nil || now == nil || then.ID != now.ID || m.isOutlived(at.topic, &entry) && !s.store.isPending(g.id, at)
	})
	s.since = nil
}

// forgetOffsets writes tombstones for some of the shard's offsets. Those that the log does not take, and
// offsets that are on their way into it, are left to expire: they bear the id of their topic.
func (m *Manager) forgetOffsets(c *step.Context, s *shard, gone func(*group, topicPartition) bool) {
	for _, g := range s.sorted() {
		m.records.Reset()
		for _, at := range s.store.allPartitions(g.id) {
			if !gone(g, at) {
				continue
			}
			m.records.deleteOffset(g.id, at)
			if m.records.Len() == expireRecordsMax {
				m.write(c, s, g, op{kind: opExpire})
			}
		}
		if m.records.Len() > 0 {
			m.write(c, s, g, op{kind: opExpire})
		}
	}
}
