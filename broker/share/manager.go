// Package share owns what the leader of a partition does for share groups (KIP-932): it gives
// their members records, each to one member at a time, remembers who has which and for how long,
// and takes their acknowledgements. What becomes of a record is kept by the group's share
// coordinator, through a persister, before anybody is told that it is so.
//
// It never knows which members a group has, who is to read which partition, or what coordinators
// do with what they keep. Members speak to it in share sessions, which end with their connections.
package share

import (
	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/listener"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

// Kinds of timer and, for the persister, of token. B is a part's serial, A a request's.
const (
	timerLocks uint8 = iota + 1 // members have had records for too long
	timerFetch                  // a ShareFetch has waited for as long as it wanted to
	tokenRead
	tokenBegin // the start offset of a share-partition is being kept
	tokenWrite
	timerLetters // a batch for a dead-letter queue is tried again
	tokenLetters
)

// Requests is what the manager needs of the table of requests.
type Requests interface {
	conn.Responder
	Get(id conn.RequestID) *conn.Request
}

// Manager serves share groups on one broker.
type Manager struct {
	cfg        config.Broker
	partitions *partition.Manager
	persister  *persister.Persister
	sender     caller.Sender
	topics     Topics
	responder  Requests
	listeners  []listener.Listener
	gate       *security.Gate
	quotas     *quota.Clients
	image      *meta.Image

	sessions sessions
	groups   map[string]*group
	parts    map[persister.Key]*part
	serials  map[uint64]*part    // also of those that are given up, until their last write has ended
	serial   uint64              // of the last part
	replicas map[uint32]*replica // by the numbers of their logs
	requests map[uint32]*request
	lastWait uint32 // number of the last request that waited
	stats    Stats

	// Memory for one answer, used again.
	moved   []partition.InternalResult
	decided []persister.Result
	reads   []read
	fetched []inflight.Fetched
	places  []place
	aborted []log.AbortedTxn
	writer  letterWriter
}

// group is what this broker has to do with a share group: nothing once the last session has ended.
type group struct {
	name     string
	sessions int
	parts    []*part
	settings config.ShareGroups
	image    *meta.Image // of the settings
}

// NewManager returns a manager that serves nobody yet.
func NewManager(cfg config.Broker, partitions *partition.Manager, responder Requests, sender caller.Sender, listeners []listener.Listener) *Manager {
	return &Manager{
		cfg: cfg, partitions: partitions, persister: persister.New(step.OwnerShare, sender), sender: sender, responder: responder,
		listeners: listeners, quotas: quota.NewClients(quota.Windows{}), image: meta.Empty(),
		sessions: sessions{byKey: make(map[sessionKey]*session), byConn: make(map[edge.ConnID][]*session)},
		groups:   make(map[string]*group), parts: make(map[persister.Key]*part), serials: make(map[uint64]*part),
		replicas: make(map[uint32]*replica), requests: make(map[uint32]*request),
	}
}

// SetTopics names who has dead-letter queues created.
func (m *Manager) SetTopics(t Topics) { m.topics = t }

// SetConfig takes up changed dynamic properties, with the image that brings them.
func (m *Manager) SetConfig(cfg config.Broker) { m.cfg = cfg }

// SetGate names who decides what clients may do; nil lets everybody.
func (m *Manager) SetGate(g *security.Gate) { m.gate = g }

// SetQuotas names what clients are limited by.
func (m *Manager) SetQuotas(q *quota.Clients) { m.quotas = q }

// settings are those of a group. They are worked out once for each image.
func (m *Manager) settings(name string) *config.ShareGroups {
	g := m.groups[name]
	if g == nil {
		g = &group{}
	}
	if g.image != m.image {
		g.image, g.settings = m.image, m.cfg.Groups.Single(m.image.GroupConfig(name)).ShareGroups
	}
	return &g.settings
}

// Apply gives up the share-partitions that are led by others by now, or by this broker anew. Call
// it after the partitions have seen the image.
func (m *Manager) Apply(c *step.Context, image *meta.Image) {
	m.image = image
	m.persister.Apply(c, image)
	var gone []*part
	for _, k := range m.parts { //lint:maporder sorted below
		if !k.leadsOn(m.partitions) {
			gone = append(gone, k)
		}
	}
	for _, k := range inOrder(gone) {
		m.drop(c, k, failure{code: errcode.NotLeaderForPartition})
	}
	m.Settle(c)
}

// Settle handles what partitions and share coordinators have decided; it tells whether there was
// anything.
func (m *Manager) Settle(c *step.Context) bool {
	m.moved = m.partitions.TakeInternal(step.OwnerShare, m.moved[:0])
	for i := range m.moved {
		if r := m.replicas[m.moved[i].Token.A]; r != nil {
			r.awaited = false
			for j := 0; j < len(r.parts); {
				k := r.parts[j]
				if m.wake(c, k); j < len(r.parts) && r.parts[j] == k {
					j++ // or it is gone
				}
			}
		}
	}
	progress := len(m.moved) > 0
	for {
		m.decided = m.persister.Take(m.decided[:0])
		if len(m.decided) == 0 {
			return progress
		}
		progress = true
		for i := range m.decided {
			m.kept(c, &m.decided[i])
		}
	}
}

// Timer handles a deadline.
func (m *Manager) Timer(c *step.Context, id timer.ID) {
	switch {
	case m.persister.Timer(c, id):
	case id.Kind == timerLocks:
		if k := m.serials[id.B]; k != nil {
			m.expire(c, k)
		}
	case id.Kind == timerLetters:
		if k := m.serials[id.B]; k != nil {
			k.letters.busy = false
			m.wake(c, k)
		}
	case id.Kind == timerFetch:
		if q := m.requests[id.A]; q != nil {
			m.serve(c, q, nil)
		}
	}
	m.Settle(c)
}

// Reply handles the end of a call sent with step.OwnerShare.
func (m *Manager) Reply(c *step.Context, r *caller.Reply) {
	if !m.persister.Reply(c, r) {
		m.answered(c, r)
	}
	m.Settle(c)
}
