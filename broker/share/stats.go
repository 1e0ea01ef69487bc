package share

import (
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/log"
)

// Stats counts what has been done for share groups since the process began.
type Stats struct {
	Acknowledged [inflight.Renew + 1]uint64 // records, by the type of acknowledgement
	Evictions    uint64                     // sessions that have ended with their connection
	Sessions     int                        // now
	Partitions   int                        // of those
}

// Stats returns what this broker does for share groups.
func (m *Manager) Stats() Stats {
	s := m.stats
	s.Sessions, s.Partitions = len(m.sessions.byKey), m.sessions.readers
	return s
}

func (s *Stats) count(list []inflight.Acknowledgement) {
	for i := range list {
		a := &list[i]
		if len(a.Types) == 1 {
			s.Acknowledged[a.Types[0]] += uint64(a.Last - a.First + 1)
			continue
		}
		for _, kind := range a.Types {
			s.Acknowledged[kind]++
		}
	}
}

// Partition is a share-partition as it is seen from outside.
type Partition struct {
	Group    string
	Key      log.Partition
	InFlight int    // records
	Expired  uint64 // records that members have had for too long
}

// Partitions lists the share-partitions of this broker, in the order in which they came.
func (m *Manager) Partitions() []Partition {
	parts := make([]*part, 0, len(m.parts))
	for _, k := range m.parts { //lint:maporder sorted below
		parts = append(parts, k)
	}
	list := make([]Partition, 0, len(parts))
	for _, k := range inOrder(parts) {
		list = append(list, Partition{k.group.name, k.replica.Key(), k.records.Len(), k.expired})
	}
	return list
}
