package linearizability

import (
	"cmp"
	"slices"
)

// sessions tells apart the processes of a producer that has no transactional id. Each gets another producer id, and
// nothing fences the one before it, so a batch that the old process left in the network can land behind those of the
// new one (KIP-98). The order of batches is therefore checked within each process. A batch that was acknowledged or read
// before the new process sent its own must still lie before them, which the check for stale appends covers.
type sessions struct {
	later map[uint32][]session // by producer, in the order of ids; only looked up
	count uint32
}

type session struct {
	first BatchID
	// number stands in for the producer. It is taken from the top of their range, which no run reaches.
	number uint32
}

func (s *sessions) begin(first BatchID) {
	if s.later == nil {
		s.later = map[uint32][]session{}
	}
	list := s.later[first.Producer()]
	if at, known := slices.BinarySearchFunc(list, first, compareSession); !known {
		s.count++
		s.later[first.Producer()] = slices.Insert(list, at, session{first, markerProducer - s.count})
	}
}

// of returns a number for the process that has sent a batch.
func (s *sessions) of(id BatchID) uint32 {
	if s.count == 0 {
		return id.Producer()
	}
	list := s.later[id.Producer()]
	after, _ := slices.BinarySearchFunc(list, id+1, compareSession)
	if after == 0 {
		return id.Producer()
	}
	return list[after-1].number
}

func compareSession(s session, id BatchID) int { return cmp.Compare(s.first, id) }

// Restarted says that a producer without a transactional id sends its batches from first on in a new process. Call it
// before any of them is invoked.
func (c *Checker) Restarted(first BatchID) { c.sessions.begin(first) }
