// Package group owns the groups of Kafka 4.4: who is a member of which group, what each member
// is assigned, and what has been committed, in transactions or without. A group lives with the
// leader of the partition of __consumer_offsets that its name hashes to; what must outlive that
// leader is in the partition's log, in Kafka's own formats. It never reads or writes any other topic.
//
// There are four kinds. In a classic group a member assigns the partitions (KIP-41), and into
// members' subscriptions the coordinator looks for OffsetDelete only. Joins, syncs
// and heartbeats live in memory, as in Kafka: the log learns of a group
// when a generation's assignment is known and when its last member has gone.
// Of a consumer group (KIP-848) everything is in the log, and package consumer has the rules; so it
// is with a share group (KIP-932) and package share, and with a streams group (KIP-1071) and package streams.
package group

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/internal/shards"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// Kinds of timer.
const (
	timerSession = coordinator.FirstTimer + iota // B: a member's or pending member's serial
	timerJoin                                    // B: a group's serial
	timerSync                                    // B: a group's serial
	timerExpiry                                  // A: a shard
	timerMember                                  // B: a presence's serial; its session
	timerRevoke                                  // B: a presence's serial; its time to give partitions back
	timerOwed                                    // B: a presence's serial; its time to join or sync
	timerDelay                                   // B: a group's serial; until its first assignment
)

// Manager is the group coordinator of one broker.
type Manager struct {
	cfg       config.Broker
	responder conn.Responder
	runtime   shards.Runtime[op]
	gate      *security.Gate
	markers   MarkerAnswerer
	sender    caller.Sender
	persister *persister.Persister
	topics    TopicCreator
	image     *meta.Image
	shards    map[int32]*shard
	groups    map[uint64]*group // by serial, all shards
	sessions  map[uint64]session
	present   map[uint64]*presence // by serial, all modern groups
	errands   map[uint64]*errand   // by serial, all share groups
	logEnds   map[uint64]*logEnds  // by serial
	serial    uint64               // of the last group, member, pending member, presence, errand or question
	early     earlyLead
	records   records
	commit    wire.OffsetCommitRequest // being handled; its memory serves the next
	// Of the image, for modern groups.
	newTopics   int64 // the offset at which a topic last came that was not there before
	topicHashes map[*meta.Topic]uint64
}

// shard is the groups of one partition of the log.
type shard struct {
	index  int32
	store  store
	groups map[string]*group
	// since is the image with which the load began; nil once it is over.
	since *meta.Image
}

// session is whom a session timer is about.
type session struct {
	group  *group
	member *member // nil for a pending member
}

// NewManager returns a coordinator that leads no group yet.
func NewManager(cfg config.Broker, partitions *partition.Manager, responder conn.Responder, sender caller.Sender) *Manager {
	return newManager(cfg, coordinator.Replicas{Manager: partitions}, responder, sender)
}

func newManager(cfg config.Broker, l coordinator.Log, responder conn.Responder, sender caller.Sender) *Manager {
	m := &Manager{
		cfg: cfg, responder: responder, image: meta.Empty(),
		shards: make(map[int32]*shard), groups: make(map[uint64]*group), sessions: make(map[uint64]session),
		sender: sender, persister: persister.New(step.OwnerGroup, sender), logEnds: make(map[uint64]*logEnds),
		present: make(map[uint64]*presence), errands: make(map[uint64]*errand), topicHashes: make(map[*meta.Topic]uint64),
	}
	m.runtime = coordinator.New[op](coordinator.Config{
		Owner: step.OwnerGroup, Topic: meta.OffsetsTopic,
		WriteTimeout: time.Duration(cfg.OffsetsCommitTimeoutMillis) * time.Millisecond,
		Bugs:         cfg.Bugs,
	}, l, m)
	return m
}

// SetConfig takes up changed dynamic properties.
func (m *Manager) SetConfig(cfg config.Broker) { m.cfg = cfg }

// SetGate names who decides what clients may do to groups; nil lets everybody.
func (m *Manager) SetGate(g *security.Gate) { m.gate = g }

// mayGroup asks whether the sender of a request may do something to a group.
func (m *Manager) mayGroup(r *conn.Request, operation acl.Operation, group string) bool {
	return m.gate.May(r.Session, operation, acl.Group, group)
}

// mayTopic asks whether it may do something to a topic.
func (m *Manager) mayTopic(r *conn.Request, operation acl.Operation, topic string) bool {
	return m.gate.May(r.Session, operation, acl.Topic, topic)
}

// Apply takes up and gives up coordinator shards as the metadata says, and
// forgets what was committed for topics that are no more. Call it after the
// partitions have seen the image.
func (m *Manager) Apply(c *step.Context, old, image *meta.Image) {
	m.image = image
	clear(m.topicHashes)
	for i, t := range image.Topics {
		if !holdsAt(old, i, t) && old.TopicByID(t.ID) == nil {
			m.newTopics = image.Offset
			break
		}
	}
	m.runtime.Apply(c, image)
	m.topicsDeleted(c, old, image)
	m.persister.Apply(c, image)
	m.takeResults(c)
	m.surveyMoved(c, old, image)
}

// holdsAt reports whether an image has the very same topic at a place, which saves looking for it.
func holdsAt(image *meta.Image, i int, t *meta.Topic) bool {
	return i < len(image.Topics) && image.Topics[i] == t
}

// IsLoading tells whether Settle has something to do even if the partitions have
// decided nothing.
func (m *Manager) IsLoading() bool { return m.runtime.IsLoading() }

// Settle handles what the partitions have decided; it tells whether there was
// anything.
func (m *Manager) Settle(c *step.Context) bool { return m.runtime.Settle(c) }

// Timer handles a deadline.
func (m *Manager) Timer(c *step.Context, id timer.ID) {
	if m.runtime.Timer(c, id) {
		return
	}
	if m.persister.Timer(c, id) {
		m.takeResults(c)
		return
	}
	switch id.Kind {
	case timerSession:
		m.sessionExpired(c, id.B)
	case timerJoin:
		if g := m.groups[id.B]; g != nil && g.modern == nil {
			m.joinTimeout(c, g)
		}
	case timerSync:
		if g := m.groups[id.B]; g != nil && g.modern == nil {
			m.syncTimeout(c, g)
		}
	case timerExpiry:
		m.expire(c, int32(id.A))
	case timerDelay:
		if g := m.groups[id.B]; g != nil && g.isStreams() {
			m.delayEnds(c, g)
		}
	case timerMember, timerRevoke, timerOwed:
		m.tooLate(c, id.B)
	}
}

// find returns the active shard of a group, or the code for the client.
func (m *Manager) find(group string) (*shard, int16) {
	index, code := m.runtime.Find(m.image, group)
	if code != errcode.None {
		return nil, code
	}
	return m.shards[index], errcode.None
}

// newGroup makes a group that nobody has joined yet.
func (m *Manager) newGroup(c *step.Context, s *shard, id string) *group {
	m.serial++
	g := &group{id: id, serial: m.serial, shard: s, since: c.Wall}
	s.groups[id] = g
	m.groups[g.serial] = g
	return g
}

// forget removes a group from memory. Whoever waits for it has been answered.
func (m *Manager) forget(c *step.Context, g *group) {
	g.enter(Dead, c.Wall)
	for _, mb := range g.members {
		m.endSession(c, mb.serial)
	}
	for _, p := range g.pending {
		m.endSession(c, p.serial)
	}
	if g.modern != nil {
		m.endPresences(c, g)
		m.endErrands(c, g)
	}
	c.Timers.Cancel(groupTimer(timerJoin, g))
	c.Timers.Cancel(groupTimer(timerSync, g))
	c.Timers.Cancel(groupTimer(timerDelay, g))
	delete(m.groups, g.serial)
	delete(g.shard.groups, g.id)
}

func groupTimer(kind uint8, g *group) timer.ID {
	return timer.ID{Owner: step.OwnerGroup, Kind: kind, B: g.serial}
}

func sessionTimer(serial uint64) timer.ID {
	return timer.ID{Owner: step.OwnerGroup, Kind: timerSession, B: serial}
}

// startSession makes the member due within its session timeout, or later than
// that for one that cannot know its id yet.
func (m *Manager) startSession(c *step.Context, g *group, mb *member, within time.Duration) {
	m.sessions[mb.serial] = session{g, mb}
	c.Timers.Set(sessionTimer(mb.serial), c.Now.Add(within))
}

func (m *Manager) heardFrom(c *step.Context, g *group, mb *member) {
	m.startSession(c, g, mb, mb.sessionTimeout)
}

func (m *Manager) endSession(c *step.Context, serial uint64) {
	delete(m.sessions, serial)
	c.Timers.Cancel(sessionTimer(serial))
}

// decode reads a request's body, or closes the connection.
func (m *Manager) decode(c *step.Context, r *conn.Request, into conn.Body) bool {
	return conn.Decode(m.responder, c, r, into)
}

// sorted returns the shard's groups by name.
func (s *shard) sorted() []*group {
	//lint:maporder group ids are unique, so the comparison is never a tie
	return slices.SortedFunc(maps.Values(s.groups), func(a, b *group) int { return cmp.Compare(a.id, b.id) })
}
