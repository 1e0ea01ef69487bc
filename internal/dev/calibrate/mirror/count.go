package mirror

import "time"

type (
	recordID uint64
	idSet    map[recordID]bool
	offsets  map[int32]int64 // by partition
)

// copiedRecord is a record in the target's log.
type copiedRecord struct {
	id        recordID
	partition int32
	offset    int64
	seenAt    time.Time
}

// history is what the clients of one run observed.
type history struct {
	acknowledged idSet // by the source
	received     idSet // by the group, from the source
	copies       []copiedRecord
}

type counts struct {
	Acknowledged int64 `json:"acknowledged"`
	Lost         int64 `json:"lost"`         // acknowledged by the source, and not on the target
	ReadAgain    int64 `json:"read_again"`   // deliveries of a record that the group had already received
	Skipped      int64 `json:"skipped"`      // on the target, and never delivered to the group
	CopiedAgain  int64 `json:"copied_again"` // duplicates on the target
}

// count replays the target's log to a group that resumes at the offsets. A partition without an offset is read from its start.
func (h history) count(resume offsets) counts {
	c := counts{Acknowledged: int64(len(h.acknowledged))}
	onTarget := idSet{}
	delivered := idSet{}
	for _, r := range h.copies {
		onTarget[r.id] = true
		if r.offset < resume[r.partition] {
			continue
		}
		if h.received[r.id] || delivered[r.id] {
			c.ReadAgain++
		}
		delivered[r.id] = true
	}
	c.CopiedAgain = int64(len(h.copies) - len(onTarget))
	for id := range h.acknowledged {
		if !onTarget[id] {
			c.Lost++
		}
	}
	for id := range onTarget {
		if !h.received[id] && !delivered[id] {
			c.Skipped++
		}
	}
	return c
}
