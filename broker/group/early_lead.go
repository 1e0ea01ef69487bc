package group

import (
	"maps"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// earlyLead finds the members that Apache Kafka would have expelled. A Kafka broker that restarts within its old session acts on
// the metadata while the controller refuses its registration. As a coordinator it then counts sessions, although its port is closed.
// An expulsion lasts only if no other broker takes over, because nobody can replicate it.
type earlyLead struct {
	span       time.Duration // how long Kafka could have counted
	leaderless []int32       // the shards that no broker has taken over, and that this one has not loaded yet
	hazards    *log.Hazards
}

// NoteRefusal says for how long this broker's registration was refused. The image is the first one after the registration.
func (m *Manager) NoteRefusal(span time.Duration, image *meta.Image, hazards *log.Hazards) {
	m.early = earlyLead{span: span, hazards: hazards}
	if offsets := image.Topic(meta.OffsetsTopic); offsets != nil {
		for index, p := range offsets.Partitions {
			if p.Leader == meta.NoLeader {
				m.early.leaderless = append(m.early.leaderless, int32(index))
			}
		}
	}
}

// noteEarlyExpiry records a hazard if a shard that has just been loaded has a member whose session is shorter than the refusal was.
func (m *Manager) noteEarlyExpiry(s *shard) {
	i := slices.Index(m.early.leaderless, s.index)
	if i < 0 {
		return
	}
	m.early.leaderless = slices.Delete(m.early.leaderless, i, i+1)
	expires := func(mb *member) bool { return mb.sessionTimeout <= m.early.span }
	for _, g := range s.sorted() {
		if slices.ContainsFunc(g.members, expires) || m.hasPresenceWithin(g, m.early.span) {
			m.early.hazards.HasOutlastedSession = true
		}
	}
}

// hasPresenceWithin reports whether a member of a modern group has a session that is no longer than span.
func (m *Manager) hasPresenceWithin(g *group, span time.Duration) bool {
	return g.modern != nil && slices.ContainsFunc(slices.Sorted(maps.Keys(g.modern.present)), func(id string) bool {
		return m.sessionOf(g.modern.present[id]) <= span
	})
}
