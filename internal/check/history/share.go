package history

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/mark"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// A share group (KIP-932) has no positions: each record is available, acquired by one member, or finished.

func (h *History) deliveredToShareGroup(g *Group, d *Delivery) {
	fresh := h.Checkers.Shares.Handed(g.Key(d.Partition), d.Offset, d.end())
	g.Redelivered += int64(d.Count) - fresh
	if fresh == 0 {
		g.Repeats += int64(d.Count)
		return
	}
	h.recordEndToEnd(d, int64(d.Count)-fresh)
	g.Repeats = 0
	x := g.Partition(d.Partition)
	x.Frontier = max(x.Frontier, d.end())
	h.progressed(g, d.Partition)
}

// BehindFrontier counts the records below an offset that follow everything a share group has received, and that it
// can still get.
func (h *History) BehindFrontier(g *Group, at lin.Partition, end int64) int64 {
	from := max(g.Partition(at).Frontier, h.Partition(at).LogStart)
	if from >= end {
		return 0
	}
	records := end - from - h.Checkers.Transactions.Markers(at, from, end)
	if g.ReadCommitted {
		records -= h.Checkers.Transactions.Aborted(at, from, end)
		mark.If(records <= 0, "share-group-behind-an-abort")
	}
	return max(0, records)
}

// Acquired records that a member holds records from now on.
func (h *History) Acquired(at lin.Partition, a lin.Acquisition, event uint64) {
	p := h.Partition(at)
	p.SeenEnd = max(p.SeenEnd, a.Last+1) // this covers transaction markers, which no application receives
	h.Checkers.Shares.Acquired(h.GroupOf(a.Reader).Key(at), a, event)
}

// ShareAck is a member's acknowledgement of consecutive records.
type ShareAck struct {
	Reader      int32
	Partition   lin.Partition
	First, Last int64
	Type        lin.Said
	Reject      bool  // the application rejects them, which Type also says of gaps
	At          int64 // when the request was sent, or the response arrived
}

// ShareAckSent records that a member is about to send an acknowledgement.
func (h *History) ShareAckSent(a ShareAck) {
	key := h.GroupOf(a.Reader).Key(a.Partition)
	if a.Reject {
		h.Checkers.DeadLetters.Rejecting(key, a.First, a.Last+1)
	}
	h.Checkers.Shares.Speaks(key, a.Reader, a.First, a.Last, a.Type, a.At)
}

// ShareAckConfirmed records that the leader has stored an acknowledgement.
func (h *History) ShareAckConfirmed(a ShareAck, event uint64) {
	g := h.GroupOf(a.Reader)
	key := g.Key(a.Partition)
	// A release finishes no work, even if the record is then archived.
	if (a.Type == lin.Accepted || a.Reject) && !h.Checkers.Shares.Archived(key, a.First, a.Last, a.At) {
		g.Progress.CommittedAt = h.Now()
		g.Partition(a.Partition).Uncommitted.Since = 0
	}
	if a.Reject {
		g.Rejected += a.Last + 1 - a.First
	}
	mark.If(a.Reject && !g.DeadLetters, "letters-of-a-group-without-a-queue")
	if a.Reject && g.DeadLetters {
		h.Checkers.Shares.Held(key, a.Reader, a.First, a.Last, a.At, func(from, to int64) { h.Checkers.DeadLetters.Due(key, from, to) })
	}
	h.Checkers.Shares.Confirmed(key, a.Reader, a.First, a.Last, a.Type, a.At, event)
}

// ShareAckUnknown records that the leader may or may not have stored an acknowledgement.
func (h *History) ShareAckUnknown(a ShareAck) {
	if a.Type != lin.Renewed { // renewed records are not finished in either case
		h.Checkers.Shares.Unsure(h.GroupOf(a.Reader).Key(a.Partition), a.Reader, a.First, a.Last)
	}
}

// Unfinished is how many records below end a share group has still to finish. Leaders leave out aborted records if
// the group is read_committed.
func (h *History) Unfinished(g *Group, at lin.Partition, end int64) int64 {
	key, p := g.Key(at), h.Partition(at)
	// The group may have finished records that were lost. It takes new records at those offsets for finished, as a
	// consumer group does whose committed offset is beyond the end.
	start := max(p.LogStart, p.Truncation.End)
	mark.If(start > p.LogStart, "done-with-what-was-lost")
	if !g.Earliest {
		first := h.Checkers.Shares.First(key)
		if first < 0 {
			return 0
		}
		start = max(start, first)
	}
	open := h.Checkers.Shares.Open(key, start, end, int64(h.Now()))
	if g.ReadCommitted && start < end {
		open = max(0, open-h.Checkers.Transactions.Aborted(at, start, end))
	}
	return open
}

// CheckShareGroups checks that share groups which start at the first record have skipped nothing.
func (h *History) CheckShareGroups() {
	for _, g := range h.Groups {
		if !g.Share || !g.Earliest {
			continue
		}
		for at := range h.PartitionsOf(g) {
			p := h.Partition(at)
			if p.Truncation.At > 0 || h.Plan.HoldsLetters(h.Topics[at.Topic].Name) {
				continue
			}
			end := min(p.AckedEnd, g.Partition(at).Frontier) // the rules of liveness cover the rest
			check := func(from, to int64) {
				if first, count := h.Checkers.Shares.Missing(g.Key(at), from, to); count > 0 {
					h.Found(SkippedByGroup, at, first, fmt.Sprintf("group %s received records up to offset %d, but no member received %d of those from offset %d on", g.Name, end, count, first))
				}
			}
			if g.ReadCommitted {
				h.Checkers.Transactions.Others(at, p.LogStart, end, check)
			} else {
				check(p.LogStart, end)
			}
		}
	}
}

// meanWork is how long the members of a share group have worked, on average: a record waits for any member.
func (h *History) meanWork(g *Group) (sum time.Duration) {
	for _, reader := range g.Members {
		sum += h.Readers[reader].work.done(h.Now())
	}
	return sum / time.Duration(max(len(g.Members), 1))
}

// assignShared gives a member partitions, which other members may have as well.
func (h *History) assignShared(reader int32, partitions []lin.Partition) {
	g := h.GroupOf(reader)
	g.addPausedTime(h.Now())
	for _, p := range partitions {
		x := g.Partition(p)
		if x.assigned = append(x.assigned, reader); len(x.assigned) == 1 {
			g.Unowned--
		}
	}
	g.ownersChanged(h.Now(), h.Faults)
}

// releaseShared takes partitions from a member; nil is all of them.
func (h *History) releaseShared(reader int32, partitions []lin.Partition) {
	g := h.GroupOf(reader)
	g.addPausedTime(h.Now())
	if partitions == nil {
		partitions = g.sharedWith(reader)
	}
	for _, p := range partitions {
		x := g.Partition(p)
		if at := slices.Index(x.assigned, reader); at >= 0 {
			if x.assigned = slices.Delete(x.assigned, at, at+1); len(x.assigned) == 0 {
				g.Unowned++
			}
		}
	}
	g.ownersChanged(h.Now(), h.Faults)
}

// sharedWith are the partitions of a member of a share group.
func (g *Group) sharedWith(reader int32) (out []lin.Partition) {
	for t := range g.Partitions {
		for p := range g.Partitions[t] {
			if slices.Contains(g.Partitions[t][p].assigned, reader) {
				out = append(out, At(t, p))
			}
		}
	}
	return out
}
