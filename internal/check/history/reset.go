package history

import (
	"github.com/windtunnel/windtunnel/clock"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Reset is a position that auto.offset.reset chose because the group had no committed offset.
type Reset struct {
	At        clock.Instant
	Reader    int32
	Partition lin.Partition
	// Committed is set if a commit had been acknowledged before, and Expired if the group had then been empty for as
	// long as the coordinator keeps offsets.
	Committed, Expired bool
}

// Resets holds a group's first reset in each direction.
type Resets struct {
	Back    *Reset // to records that the group had read
	Forward *Reset // past records that it had not
}

// FoundNoOffset records that a member's coordinator had no offset for a partition, and where the member starts instead.
func (h *History) FoundNoOffset(reader int32, p lin.Partition, offset int64) {
	g := h.GroupOf(reader)
	if g == nil || g.Share {
		return
	}
	reset := func() *Reset {
		_, committed := h.commits.offsets[g.Key(p)]
		return &Reset{At: h.Now(), Reader: reader, Partition: p, Committed: committed, Expired: committed && h.mayHaveExpired(g.Key(p))}
	}
	switch read := g.Partition(p).Frontier; {
	case offset < read && g.Resets.Back == nil:
		g.Resets.Back = reset()
	case offset > max(read, h.Partition(p).Preloaded.End, h.Partition(p).LogStart) && g.Resets.Forward == nil:
		g.Resets.Forward = reset()
	}
}
