package history

import (
	"cmp"
	"iter"

	"github.com/windtunnel/windtunnel/clock"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// A client that fails over takes its stall along: it lasts from the time when the old cluster stopped serving the client
// until the new one does.

// ProducerStalledSince is since when a partition of a producer's topics has acknowledged nothing; now if all do.
func (h *History) ProducerStalledSince(producer int32) clock.Instant {
	since := cmp.Or(h.Producer(producer).WaitingSince, h.Now())
	for p := range h.partitionsWrittenBy(producer) {
		if p.Produce.waiting {
			since = min(since, p.Produce.Since())
		}
	}
	return since
}

func (h *History) partitionsWrittenBy(producer int32) iter.Seq[*Partition] {
	writes := func(topic string) bool { return h.Readers[int(producer)-len(h.Producers)].Consumer.CopyTo == topic }
	if entry := h.ProducerEntry(producer); entry != nil {
		writes = entry.Writes
	}
	return func(yield func(*Partition) bool) {
		for t := range h.Topics {
			for p := 0; p < len(h.Topics[t].Partitions) && writes(h.Topics[t].Name); p++ {
				if !yield(&h.Topics[t].Partitions[p]) {
					return
				}
			}
		}
	}
}

// ProducerLeft ends the stalls of a producer that has stopped for a failover. The new cluster shows whether it recovers.
func (h *History) ProducerLeft(producer int32) {
	for p := range h.partitionsWrittenBy(producer) {
		if p.pending <= 0 {
			p.Produce.Done(h.Now(), h.Faults)
		}
	}
	*h.Producer(producer) = ProducerProgress{}
}

// GroupStalledSince is since when a group has been unable to read one of its partitions; now if it can read all.
func (h *History) GroupStalledSince(g *Group) clock.Instant {
	since := cmp.Or(g.WaitingSince, h.Now())
	for at := range h.PartitionsOf(g) {
		if fetch := &g.Partition(at).Fetch; fetch.waiting {
			since = min(since, fetch.Since().Add(h.ownWait(g, at)))
		}
		since = min(since, cmp.Or(h.Partition(at).unledAt, clock.Never))
	}
	if started, running := g.Presence.Since(h.Now()); running {
		return max(since, started)
	}
	return h.Now()
}

// GroupLeft ends the stalls of a group that has stopped for a failover.
func (h *History) GroupLeft(g *Group) {
	for at := range h.PartitionsOf(g) {
		h.endWait(g, at)
		g.Partition(at).Uncommitted = Uncommitted{}
	}
	g.Presence = g.Presence.Until(h.Now())
	g.Progress.KilledAt, g.WaitingSince = 0, 0
}

// GroupArrived records that a group's consumers have been launched after a failover.
func (h *History) GroupArrived(g *Group, stalledSince clock.Instant) {
	for _, planned := range NewPresence(h.Plan, g.Name, Origin) {
		if planned.To > h.Now() {
			g.Presence = g.Presence.add(max(planned.From, h.Now()), planned.To)
		}
	}
	if _, running := g.Presence.Since(h.Now()); running {
		g.WaitingSince = stalledSince
	}
	for at := range h.PartitionsOf(g) {
		if offset, committed := h.commits.offsets[g.Key(at)]; committed {
			h.OperatorMoved(g, at, offset)
		}
	}
}

// HasOffset reports whether a commit for a group's partition has been acknowledged.
func (h *History) HasOffset(g *Group, at lin.Partition) bool {
	_, committed := h.commits.offsets[g.Key(at)]
	return committed
}

func (h *History) endMove(since *clock.Instant, s *Stall) {
	s.record(*since, h.Now(), h.Faults)
	*since = 0
}

// Abandoned counts the records of a batch whose producer a failover is about to kill. Orphaned must follow.
func (h *History) Abandoned(b *Batch, sent bool) (records int64) {
	records = h.produceError(b, Failure{Reason: "abandoned in the failover"})
	if !sent {
		h.Counts.Dropped += records
	}
	return records
}
