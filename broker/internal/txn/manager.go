// Package txn owns Kafka's transaction coordinator: which producer has a transactional id,
// which partitions belong to its transaction, and how that ends (KIP-98, KIP-360,
// KIP-890). A transactional id lives with the leader of the partition of
// __transaction_state that it hashes to; all that must outlive that leader is in the
// partition's log, in Kafka's own format. The package also hands out producer ids, to
// producers without a transactional id too.
//
// The outcome of a transaction is decided once it is in the log. Only then do its partitions
// get their markers, again and again until each has answered, whoever coordinates by then.
// The package never looks at a record of a producer's and never writes to a partition but
// its own: markers are requests to those that lead.
package txn

import (
	"cmp"
	"errors"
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
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

// Kinds of timer.
const (
	timerTimeouts    = coordinator.FirstTimer + iota // A: a shard, which has transactions under way
	timerExpiry                                      // A: a shard
	timerMarkers                                     // markers that are to be sent again
	timerProducerIDs                                 // a block of producer ids is to be asked for again
)

// Kinds of token of what is sent to other nodes.
const (
	tokenMarkers     uint8 = iota + 1 // A: a broker, B: the number of the request
	tokenProducerIDs                  // a block of producer ids
)

var (
	errUnknownState = errors.New("invalid transaction state")
	errNoPartition  = errors.New("negative partition number")
)

// Network is how other nodes are asked, and who the active controller is.
type Network interface {
	caller.Sender
	ControllerFailed(id caller.NodeID)
}

// Manager is the transaction coordinator of one broker.
type Manager struct {
	cfg         config.Broker
	nodeID      int32
	log         coordinator.Log
	responder   conn.Responder
	network     Network
	runtime     shards.Runtime[op]
	gate        *security.Gate
	image       *meta.Image
	shards      map[int32]*shard
	txns        map[uint64]*transaction // by serial, all shards
	serial      uint64                  // of the last transactional id, or request for markers
	records     coordinator.Records
	producerIDs producerIDs
	markers     markers
}

// shard is the transactional ids of one partition of the log.
type shard struct {
	index int32
	txns  map[string]*transaction
}

// parked is a request that waits for its answer.
type parked struct {
	id      conn.RequestID
	version int16
}

// NewManager returns a coordinator that leads nothing yet.
func NewManager(cfg config.Broker, nodeID int32, partitions *partition.Manager, responder conn.Responder, network Network) *Manager {
	return newManager(cfg, nodeID, coordinator.Replicas{Manager: partitions}, responder, network)
}

func newManager(cfg config.Broker, nodeID int32, l coordinator.Log, responder conn.Responder, network Network) *Manager {
	m := &Manager{
		cfg: cfg, nodeID: nodeID, log: l, responder: responder, network: network, image: meta.Empty(),
		shards: make(map[int32]*shard), txns: make(map[uint64]*transaction),
	}
	m.runtime = coordinator.New[op](coordinator.Config{
		Owner: step.OwnerTxn, Topic: meta.TransactionsTopic,
		WriteTimeout: time.Duration(cfg.RequestTimeoutMillis) * time.Millisecond, Bugs: cfg.Bugs,
	}, l, m)
	return m
}

// SetGate names who decides what clients may do to transactional ids; nil lets everybody.
func (m *Manager) SetGate(g *security.Gate) { m.gate = g }

// may asks whether the sender of a request may do something to a transactional id.
func (m *Manager) may(r *conn.Request, operation acl.Operation, id string) bool {
	return m.gate.May(r.Session, operation, acl.TransactionalID, id)
}

// Apply takes up and gives up shards as the metadata says, and sends markers where their
// partitions are led by now. Call it after the partitions have seen the image.
func (m *Manager) Apply(c *step.Context, image *meta.Image) {
	m.image = image
	m.runtime.Apply(c, image)
	m.reroute(c)
}

// IsLoading tells whether Settle has something to do even if the partitions have decided
// nothing.
func (m *Manager) IsLoading() bool { return m.runtime.IsLoading() }

// Settle handles what the partitions have decided; it tells whether there was anything.
func (m *Manager) Settle(c *step.Context) bool {
	progress := m.runtime.Settle(c)
	m.flush(c)
	return progress
}

// Timer handles a deadline.
func (m *Manager) Timer(c *step.Context, id timer.ID) {
	if m.runtime.Timer(c, id) {
		return
	}
	switch id.Kind {
	case timerTimeouts:
		m.abortTimedOut(c, int32(id.A))
	case timerExpiry:
		m.expire(c, int32(id.A))
	case timerMarkers:
		m.sendAgain(c)
	case timerProducerIDs:
		m.fetchProducerIDs(c)
	}
}

// Reply takes the answers to what this package has sent.
func (m *Manager) Reply(c *step.Context, r *caller.Reply) {
	switch r.Token.Kind {
	case tokenMarkers:
		m.markersAnswered(c, r)
	case tokenProducerIDs:
		m.producerIDsAllocated(c, r)
	}
}

// find returns the active shard of a transactional id, or the code for the client.
func (m *Manager) find(id string) (*shard, int16) {
	index, code := m.runtime.Find(m.image, id)
	if code != errcode.None {
		return nil, code
	}
	return m.shards[index], errcode.None
}

// lookUp returns what a producer's request is about, or the code for it.
func (m *Manager) lookUp(id string) (*transaction, int16) {
	if id == "" {
		return nil, errcode.InvalidRequest
	}
	s, code := m.find(id)
	if code != errcode.None {
		return nil, code
	}
	if t := s.txns[id]; t != nil {
		return t, errcode.None
	}
	return nil, errcode.InvalidProducerIDMapping
}

func (m *Manager) newTransaction(s *shard, id string, first status) *transaction {
	m.serial++
	t := &transaction{id: id, serial: m.serial, shard: s.index, status: first}
	s.txns[id] = t
	m.txns[t.serial] = t
	return t
}

// forget removes a transactional id from memory.
func (m *Manager) forget(t *transaction) {
	delete(m.txns, t.serial)
	delete(m.shards[t.shard].txns, t.id)
}

// epochOf is the epoch of the coordinator of a shard, by which partitions tell its markers
// from those of a predecessor that is not aware of it.
func (m *Manager) epochOf(index int32) int32 {
	rep, _ := m.log.Replica(log.Partition{Topic: meta.TransactionsTopic, Index: index})
	return rep.LeaderEpoch
}

// sorted returns the shard's transactional ids by name, of those that are asked for: there
// may be many, and few of interest.
func (s *shard) sorted(which func(*transaction) bool) (list []*transaction) {
	for _, t := range s.txns { //lint:maporder sorted below
		if which(t) {
			list = append(list, t)
		}
	}
	slices.SortFunc(list, func(a, b *transaction) int { return cmp.Compare(a.id, b.id) })
	return list
}

// logged says that the log knows of a transactional id.
func logged(t *transaction) bool { return t.epoch != noEpoch }
