// Package state owns Kafka's share coordinator: what has become of the records of a partition
// that a share group reads (KIP-932). A share-partition lives with the leader of the partition of
// __share_group_state that its key hashes to; all that must outlive that leader is in the
// partition's log, in Kafka's own format: a snapshot now and then, updates in between, and
// nothing before the oldest snapshot that is still needed.
//
// The leader of the share-partition decides what its records go through, and the group's
// coordinator when it begins and ends. This package only keeps what they say, and tells the
// current leader from an earlier one.
package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/shards"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

// Log is what the share coordinator needs of the broker's partitions.
type Log interface {
	coordinator.Log
	// DeleteInternal removes the records before an offset that is below the high watermark.
	DeleteInternal(c *step.Context, key log.Partition, before int64)
}

// Manager is the share coordinator of one broker.
type Manager struct {
	cfg       config.ShareCoordinator
	log       Log
	responder conn.Responder
	runtime   shards.Runtime[operation]
	gate      *security.Gate
	image     *meta.Image
	shards    map[int32]*shard
	records   coordinator.Records
}

// shard is the share-partitions of one partition of the log.
type shard struct {
	parts map[persister.Key]*sharePartition
	end   int64 // the offset after the last record of which parts know
	// writing has the share-partitions that a record is on its way for. What else is asked of
	// them waits until it has landed.
	writing map[persister.Key]*queue
}

// NewManager returns a coordinator that leads nothing yet.
func NewManager(cfg config.Broker, partitions *partition.Manager, responder conn.Responder) *Manager {
	return newManager(cfg, coordinator.Replicas{Manager: partitions}, responder)
}

func newManager(cfg config.Broker, l Log, responder conn.Responder) *Manager {
	m := &Manager{cfg: cfg.ShareCoordinator, log: l, responder: responder, image: meta.Empty(), shards: make(map[int32]*shard)}
	m.runtime = coordinator.New[operation](coordinator.Config{
		Owner: step.OwnerShareState, Topic: meta.ShareStateTopic,
		WriteTimeout: time.Duration(m.cfg.WriteTimeoutMillis) * time.Millisecond, Bugs: cfg.Bugs,
	}, l, m)
	return m
}

// SetGate names who decides what clients may do; nil lets everybody.
func (m *Manager) SetGate(g *security.Gate) { m.gate = g }

// Apply takes up and gives up shards as the metadata says. Call it after the partitions have
// seen the image.
func (m *Manager) Apply(c *step.Context, image *meta.Image) {
	m.image = image
	m.runtime.Apply(c, image)
}

// IsLoading tells whether Settle has something to do even if the partitions have decided
// nothing.
func (m *Manager) IsLoading() bool { return m.runtime.IsLoading() }

// Settle handles what the partitions have decided; it tells whether there was anything.
func (m *Manager) Settle(c *step.Context) bool { return m.runtime.Settle(c) }

// Timer handles a deadline.
func (m *Manager) Timer(c *step.Context, id timer.ID) {
	if m.runtime.Timer(c, id) {
		return
	}
	switch id.Kind {
	case timerPrune:
		m.prune(c, int32(id.A))
	case timerCold:
		m.repeatCold(c, int32(id.A))
	}
}

// sorted returns the keys of the shard's share-partitions in an order that repeats.
func (s *shard) sorted() []persister.Key {
	keys := make([]persister.Key, 0, len(s.parts))
	for k := range s.parts { //lint:maporder sorted below
		keys = append(keys, k)
	}
	slices.SortFunc(keys, func(a, b persister.Key) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), a.Topic.Compare(b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return keys
}
