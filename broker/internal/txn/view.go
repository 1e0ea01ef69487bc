package txn

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/broker/internal/errcode"
)

// What invariants and tools see of the coordinator. All of it is copied.

// View is one transactional id.
type View struct {
	ID         string
	State      State
	ProducerID int64
	Epoch      int16
	Partitions []Partition // of the open transaction, sorted
}

// Partition is a partition of a transaction.
type Partition struct {
	Topic string
	Index int32
}

// Transactions returns the transactional ids of all active shards, sorted.
func (m *Manager) Transactions() []View {
	var list []View
	for _, index := range m.runtime.Shards(nil) {
		if m.runtime.Check(index) != errcode.None {
			continue
		}
		for _, t := range m.shards[index].sorted(logged) {
			v := View{ID: t.id, State: t.state, ProducerID: t.producerID, Epoch: t.epoch}
			for _, at := range t.partitions {
				v.Partitions = append(v.Partitions, Partition{at.topic, at.partition})
			}
			list = append(list, v)
		}
	}
	slices.SortFunc(list, func(a, b View) int { return cmp.Compare(a.ID, b.ID) })
	return list
}
