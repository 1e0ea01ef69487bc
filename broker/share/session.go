package share

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Epochs with a meaning of their own.
const (
	epochInitial int32 = 0  // begins a session
	epochFinal   int32 = -1 // ends it, and gives back what the member has
)

// session is what a member reads on this broker. Its requests are counted, so that none is
// carried out twice or too late.
type session struct {
	key     sessionKey
	group   *group
	conn    edge.ConnID   // with which it ends
	epoch   int32         // that the next request must carry
	asked   clock.Instant // when its last request came
	readers []*reader
	byID    map[partitionID]*reader
	turn    int      // of readers: who is served first
	untold  int      // of them have not been in an answer yet
	waiting *request // for records
	over    bool
}

type sessionKey struct{ group, member string }

type partitionID struct {
	topic meta.TopicID
	index int32
}

// reader is a partition of a session.
type reader struct {
	partitionID
	session *session
	part    *part // nil until it has been looked at, and while it cannot be read
	known   bool  // its topic has been there
	told    bool  // has been in an answer
	code    int16 // that the member has been told last
}

// readersMax bounds the partitions that all sessions together remember:
// group.share.max.share.sessions bounds the sessions only.
const readersMax = 1 << 19

// sessions are those of all groups.
type sessions struct {
	byKey   map[sessionKey]*session
	byConn  map[edge.ConnID][]*session
	readers int // of all of them
}

// begin makes a session, in the place of the one that the member may have. What that one has
// acquired stays locked, as in Kafka: the member may still be at work on it.
func (m *Manager) begin(c *step.Context, key sessionKey, id edge.ConnID) (*session, int16) {
	old := m.sessions.byKey[key]
	if old == nil && int64(len(m.sessions.byKey)) >= m.settings(key.group).SessionsMax {
		return nil, errcode.ShareSessionLimitReached
	}
	g := m.groups[key.group]
	if g == nil {
		g = &group{name: key.group}
		m.groups[key.group] = g
	}
	g.sessions++ // before the old one ends, or the group would be idle
	if old != nil {
		m.end(c, old)
	}
	s := &session{key: key, group: g, conn: id, epoch: epochInitial + 1, asked: c.Now, byID: make(map[partitionID]*reader)}
	m.sessions.byKey[key] = s
	m.sessions.byConn[id] = append(m.sessions.byConn[id], s)
	return s, errcode.None
}

// find returns the session of a request that goes on with one.
func (m *Manager) find(c *step.Context, key sessionKey, epoch int32) (*session, int16) {
	s := m.sessions.byKey[key]
	switch {
	case s == nil:
		return nil, errcode.ShareSessionNotFound
	case epoch == epochFinal:
		return s, errcode.None
	case epoch != s.epoch:
		return nil, errcode.InvalidShareSessionEpoch
	}
	if s.epoch++; s.epoch < 0 {
		s.epoch = 1
	}
	if m.isSilent(c, s) {
		for _, r := range s.readers {
			r.detach()
		}
	}
	s.asked = c.Now
	return s, errcode.None
}

// isSilent says that the group may have lost the member, which hangs: then it may even have been deleted
// and made anew. That takes a session of the group; half of one is certain to be less.
func (m *Manager) isSilent(c *step.Context, s *session) bool {
	return c.Now.Sub(s.asked) >= clock.Span(m.settings(s.key.group).SessionTimeoutMillis, time.Millisecond)/2
}

// update takes in which partitions a request names and which it gives up. A session for which there
// is no room is over.
func (m *Manager) update(c *step.Context, s *session, req *kmsg.ShareFetchRequest) int16 {
	before := len(s.readers)
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			id := partitionID{t.TopicID, t.Partitions[j].Partition}
			if s.byID[id] == nil {
				r := &reader{partitionID: id, session: s}
				s.readers, s.byID[id] = append(s.readers, r), r
				s.untold++
			}
		}
	}
	for i := range req.ForgottenTopicsData {
		t := &req.ForgottenTopicsData[i]
		for _, index := range t.Partitions {
			if r := s.byID[partitionID{t.TopicID, index}]; r != nil {
				delete(s.byID, r.partitionID)
				r.leave()
			}
		}
	}
	if len(s.byID) < len(s.readers) {
		s.readers = slices.DeleteFunc(s.readers, func(r *reader) bool { return s.byID[r.partitionID] == nil })
	}
	if m.sessions.readers += len(s.readers) - before; m.sessions.readers > readersMax {
		m.leave(c, s)
		return errcode.ShareSessionLimitReached
	}
	return errcode.None
}

// leave ends a reader's interest in its partition.
func (r *reader) leave() {
	if !r.told {
		r.session.untold--
	}
	r.detach()
}

// detach has a reader look for its share-partition again.
func (r *reader) detach() {
	if r.part != nil {
		r.part.readers = without(r.part.readers, r)
		r.part = nil
	}
}

// end forgets a session. What its member has it keeps.
func (m *Manager) end(c *step.Context, s *session) {
	s.over = true
	delete(m.sessions.byKey, s.key)
	if list := without(m.sessions.byConn[s.conn], s); len(list) > 0 {
		m.sessions.byConn[s.conn] = list
	} else {
		delete(m.sessions.byConn, s.conn)
	}
	if s.waiting != nil {
		m.serve(c, s.waiting, nil)
	}
	for _, r := range s.readers {
		r.leave()
	}
	m.sessions.readers -= len(s.readers)
	s.group.sessions--
}

// leave ends a session because its member goes: others are given what it has.
func (m *Manager) leave(c *step.Context, s *session) {
	m.end(c, s)
	terms := m.terms(c, s.key.group)
	for _, k := range slices.Clone(s.group.parts) {
		if runs := k.records.Release(s.key.member, &terms, nil); len(runs) > 0 {
			m.keep(c, k, runs, nil)
		}
	}
	m.idle(c, s.group)
}

// Closed ends the sessions of a connection that has been closed.
func (m *Manager) Closed(c *step.Context, id edge.ConnID) {
	for _, s := range slices.Clone(m.sessions.byConn[id]) {
		m.stats.Evictions++
		m.leave(c, s)
	}
}

// validMember says whether a member can have such an id: as long as a UUID at most.
func validMember(id *string) bool {
	const longest = 36
	return id != nil && *id != "" && len(*id) <= longest
}
