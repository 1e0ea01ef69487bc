package partition

import (
	"encoding/binary"

	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/base/table"
)

// replicaIndex finds a replica by topic and index without hashing, as long as
// requests keep to one topic: it remembers the topic that was asked for last.
type replicaIndex struct {
	byName map[string]*topicReplicas
	byID   table.Table[uint64, Partition] // by idHash; of two with one hash, at most one
	last   *topicReplicas
	topic  *meta.Topic // that Resolve returned last; nil after any change
}

// topicReplicas are this broker's replicas of one topic by their index; nil
// where it has none.
type topicReplicas struct {
	name  string
	parts []*Partition
}

func (x *replicaIndex) get(topic string, index int32) *Partition {
	t := x.last
	if t == nil || t.name != topic {
		if t = x.byName[topic]; t == nil {
			return nil
		}
		x.last = t
	}
	if index < 0 || int(index) >= len(t.parts) {
		return nil
	}
	return t.parts[index]
}

func idHash(id meta.TopicID, index int32) uint64 {
	return binary.LittleEndian.Uint64(id[:]) + binary.LittleEndian.Uint64(id[8:])<<1 + uint64(index)
}

// replicaByID returns the replica of a partition that a request names by its topic's id, or nil.
func (m *Manager) replicaByID(id meta.TopicID, index int32) *Partition {
	if p := m.replicas.byID.Get(idHash(id, index)); p != nil && p.id == id && p.key.Index == index {
		return p
	}
	if t := m.Resolve(id); t != nil {
		return m.replicas.get(t.Name, index)
	}
	return nil
}

// put takes in a replica; partition counts are bounded by the controller.
func (x *replicaIndex) put(p *Partition) {
	t := x.byName[p.key.Topic]
	if t == nil {
		if x.byName == nil {
			x.byName = make(map[string]*topicReplicas)
		}
		t = &topicReplicas{name: p.key.Topic}
		x.byName[t.name] = t
	}
	for int(p.key.Index) >= len(t.parts) {
		t.parts = append(t.parts, nil)
	}
	t.parts[p.key.Index] = p
	x.byID.Put(idHash(p.id, p.key.Index), p)
}

func (x *replicaIndex) remove(p *Partition) {
	t := x.byName[p.key.Topic]
	t.parts[p.key.Index] = nil
	x.byID.Remove(idHash(p.id, p.key.Index))
	for n := len(t.parts); n > 0 && t.parts[n-1] == nil; n-- {
		t.parts = t.parts[:n-1]
	}
	if len(t.parts) == 0 {
		delete(x.byName, t.name)
		x.last = nil
	}
}
