package history

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Delivery is a run of consecutive records of one batch that a reader has fetched. The History keeps no reference
// to it.
type Delivery struct {
	Reader     int32
	Partition  lin.Partition
	Offset     int64
	Count      int32
	Batch      lin.BatchID
	FirstIndex int32 // of the first record, within its batch
	ProducerID int64 // of a transactional batch; otherwise -1
	Due        []Due
	Fetched    clock.Instant // when the response arrived; the application may get the records later
	// Keys and Seen are needed for compacted topics only.
	Keys []lin.Keyed
	Seen lin.Seen
	// FinalRead is set for the reader that reads every record once, whatever became of its transaction.
	FinalRead bool
	// Replaces is set if the batch is a retry that stands where an acknowledged attempt was lost.
	Replaces bool
	// Preloaded is set for records of a topic's history. They say which offset they were written at.
	Preloaded bool
	WrittenAt int64
	// ReceivedElsewhere counts the first records, if the group has already received them or their copies in any cluster.
	ReceivedElsewhere int64
}

func (d *Delivery) end() int64 { return d.Offset + int64(d.Count) }

// Delivered records that an application has received records.
func (h *History) Delivered(d *Delivery) {
	g := h.GroupOf(d.Reader)
	if g != nil {
		if d.Preloaded {
			h.Counts.PreloadedDelivered += int64(d.Count)
		} else {
			h.Counts.Deliveries += int64(d.Count)
		}
		g.Partition(d.Partition).Uncommitted.delivered(d.end(), h.Now(), h.Faults)
		r := &h.Readers[d.Reader]
		r.Received += int64(d.Count)
		r.work.add(h.Now(), time.Duration(d.Count)*max(r.Slowed, r.Consumer.ProcessingTime))
	}
	if !h.check(d) {
		return
	}
	if !d.Preloaded {
		h.checkTransaction(d)
	}
	switch {
	case g == nil:
	case g.Share:
		h.deliveredToShareGroup(g, d)
	default:
		again := h.advance(d.Reader, d.Partition, Offsets{d.Offset, d.end()}, delivered)
		if g.FinishesLater {
			g.Partition(d.Partition).beginWork(Offsets{d.Offset, d.end()}, again)
		}
		if g.Redelivered += again; again == int64(d.Count) {
			g.Repeats += again
			return
		}
		h.recordEndToEnd(d, max(again, d.ReceivedElsewhere))
	}
}

// Unreadable records that an application could not deserialize a record, and has skipped it.
func (h *History) Unreadable(d *Delivery) {
	if !h.check(d) {
		return
	}
	h.checkTransaction(d)
	if h.pass(d.Reader, d.Partition, Offsets{d.Offset, d.end()}, unreadable) == 0 {
		g := h.GroupOf(d.Reader)
		g.Unreadable += int64(d.Count)
		if len(g.UnreadablePlaces) < PlacesMax {
			place := h.PlaceAt(d.Partition, Offsets{d.Offset, d.end()})
			place.AtSeconds = new(Seconds(h.Now()))
			g.UnreadablePlaces = append(g.UnreadablePlaces, place)
		}
	}
}

// check gives records to the log checker. It returns false if they were lost after their fetch.
func (h *History) check(d *Delivery) bool {
	p, log := h.Partition(d.Partition), h.Checkers.Log
	if p.truncatedSince(d.Fetched, d.end()) {
		h.Counts.Phantoms += int64(d.Count)
		h.passLost(d.Reader, d.Partition, d.end())
		return false
	}
	if d.Preloaded {
		h.checkPreloaded(d)
		return true
	}
	if h.Topics[d.Partition.Topic].NoAcks {
		h.noteStored(d)
	}
	if g := h.GroupOf(d.Reader); g != nil && g.Share { // whose members have no position
		log.Current().ReaderReset(d.Reader, d.Partition, d.Offset, h.Event())
	}
	if d.Replaces {
		log.Current().AnotherAttempt(d.Partition, d.Batch)
	}
	if h.Topics[d.Partition.Topic].Compacted {
		if d.FinalRead {
			h.finalReadAt(d.Partition, Offsets{d.Offset, d.end()})
		}
		log.Current().ReadCompacted(d.Reader, d.Partition, d.Offset, d.Batch, d.FirstIndex, d.Keys, d.Seen, h.Event())
	} else {
		log.ReadBatch(d.Reader, d.Partition, d.Offset, d.Count, d.Batch, d.FirstIndex, h.Event())
	}
	p.SeenEnd = max(p.SeenEnd, d.end())
	return true
}

// recordEndToEnd records the latency of a delivery, without its first records, which were delivered before.
func (h *History) recordEndToEnd(d *Delivery, again int64) {
	p, now := h.Partition(d.Partition), h.Now()
	h.Counts.Second.Delivered += int64(d.Count) - again
	for _, due := range d.Due {
		skip := min(again, int64(due.Count))
		if again -= skip; skip == int64(due.Count) {
			continue
		}
		in := h.Faults.PhaseOfWait(Span{due.At, now})
		count := due.Count - int32(skip)
		age := h.latency(Arrival{
			Producer: int32(d.Batch.Producer()), Group: h.GroupOf(d.Reader).Number, Partition: d.Partition, Due: Due{due.At, count}, At: now,
		})
		h.EndToEnd.record(in, age, count)
		if p.EndToEndLatency != nil {
			p.EndToEndLatency.RecordWait(in, age, count)
		}
		if own := h.Readers[d.Reader].Clients.Latency; own != nil {
			own.RecordWait(in, age, count)
		}
	}
}

// passLost moves a reader of a compacted log over offsets that were truncated after its fetch. The reader may never notice the
// truncation, and then misses the new records at those offsets. The cleaner must not be blamed for that gap.
func (h *History) passLost(reader int32, p lin.Partition, to int64) {
	if mark.If(h.Topics[p.Topic].Compacted, "buffered-loss-in-a-compacted-log") {
		h.Checkers.Log.Current().ReaderReset(reader, p, to, h.Event())
	}
}

// CompactedAway records that a reader's position has moved over offsets without records. Only compaction leaves such
// offsets; in other topics the checker notices what is missing at the next record, or at the end.
func (h *History) CompactedAway(reader int32, p lin.Partition, to int64, seen lin.Seen) {
	if !h.Topics[p.Topic].Compacted {
		return
	}
	part := h.Partition(p)
	if part.truncatedSince(clock.Instant(time.Duration(seen.FetchedMillis)*time.Millisecond), to) {
		h.passLost(reader, p, to)
		return
	}
	h.Checkers.Log.Current().PassedOver(reader, p, to, seen, h.Event())
	part.SeenEnd = max(part.SeenEnd, to)
	if g := h.GroupOf(reader); g != nil {
		h.advance(reader, p, Offsets{to, to}, compacted)
	} else {
		h.finalReadAt(p, Offsets{to, to})
	}
}

// finalReadAt records how far the final read of a compacted partition has come, and tells the transaction checker of gaps.
func (h *History) finalReadAt(at lin.Partition, read Offsets) {
	p := h.Partition(at)
	if read.From > p.finalReadEnd {
		h.Checkers.Transactions.Compacted(at)
	}
	p.finalReadEnd = max(p.finalReadEnd, read.To)
}

// PositionReason is why a reader's position was set.
type PositionReason uint8

// The reasons.
const (
	FromCommit     PositionReason = iota // the group's committed offset
	FromReset                            // auto.offset.reset
	FromTruncation                       // the reader has detected a truncation (KIP-320)
	FromOldTopic                         // its position in a deleted topic of the same name
	FromOther
)

// Positioned records that a reader continues at an offset; -1 if it has no position.
func (h *History) Positioned(reader int32, p lin.Partition, offset int64, why PositionReason) {
	if h.trackCarried(reader, p, offset, why); offset < 0 {
		return
	}
	if g := h.GroupOf(reader); g != nil && g.WaitingSince > 0 {
		h.endMove(&g.WaitingSince, &g.Partition(p).Fetch)
	}
	if g := h.GroupOf(reader); g != nil && g.Partition(p).unfinished != nil {
		u := g.Partition(p).unfinished
		u.resumedAt, u.resumedBy = offset, reader
	}
	h.noteFirstPosition(reader, p, offset, why)
	if g := h.GroupOf(reader); g != nil && why == FromReset {
		g.Partition(p).skips.to = offset
		g.Partition(p).Uncommitted.noteReset(offset)
		h.endWaitIfCaughtUp(g, p)
	}
	h.Checkers.Log.Current().ReaderReset(reader, p, max(offset, h.Partition(p).Preloaded.End), h.Event())
}

// advance records that a member of a group has read on. It returns how many of the offsets the group had read before.
func (h *History) advance(reader int32, p lin.Partition, read Offsets, what fate) (again int64) {
	g := h.GroupOf(reader)
	x, first := g.Partition(p), h.Partition(p).Preloaded.End
	if read.From > x.Frontier {
		x.skips.at = h.Now()
	}
	if caughtUp := x.skips.read(read, x.Frontier); read.From >= first {
		x.fates.count[what] += caughtUp
	}
	if x.rewound.read(reader, read.To, x.Frontier) {
		h.progressed(g, p)
	}
	if h.Topics[p.Topic].Compacted {
		x.unfinished.passCompacted(reader, read.From)
	}
	if read.To <= x.Frontier {
		return read.To - read.From
	}
	h.CheckNoGap(reader, p, read.From)
	if gap := (Offsets{max(x.Frontier, min(read.From, x.skips.to)), read.From}); gap.From < gap.To {
		h.countGap(x, p, gap)
	}
	x.fates.add(what, Offsets{max(read.From, x.Frontier, first), read.To})
	again = max(x.Frontier-read.From, 0)
	x.Frontier, g.Repeats = read.To, 0
	h.progressed(g, p)
	return again
}

// countGap accounts for offsets that a group has left behind without a reset.
func (h *History) countGap(x *GroupPartition, p lin.Partition, gap Offsets) {
	if !h.Topics[p.Topic].Compacted {
		x.skips.spans = append(x.skips.spans, gap)
		return
	}
	markers := h.Checkers.Transactions.Markers(p, gap.From, gap.To)
	x.fates.add(marker, Offsets{gap.From, gap.From + markers}) // their places do not matter
	x.fates.add(compacted, Offsets{gap.From + markers, gap.To})
}

// Passed records that a read_committed reader has moved over aborted records.
func (h *History) Passed(reader int32, p lin.Partition, over Offsets) {
	h.pass(reader, p, over, aborted)
}

// pass records that a reader has moved over offsets that no application receives. It returns how many of them its
// group had read before.
func (h *History) pass(reader int32, p lin.Partition, over Offsets, what fate) (again int64) {
	g := h.GroupOf(reader)
	if g == nil {
		return 0
	}
	if g.Copies {
		h.Checkers.Copies.Passed(g.Number, p, over.From, over.To)
	}
	return h.advance(reader, p, over, what)
}

// startWait starts a group's fetch stall: there are records for it.
func (h *History) startWait(g *Group, p lin.Partition) {
	x := g.Partition(p)
	if x.Fetch.waiting || h.Topics[p.Topic].Deleted > 0 {
		return
	}
	x.Fetch.Wait(h.Now())
	if g.Share || h.Real { // no member is known to own it
		x.owner.worked = h.meanWork(g)
	} else if x.owner.reader != noOwner {
		x.owner.worked = h.Readers[x.owner.reader].work.done(h.Now())
	}
}

// endWait ends a group's fetch stall.
func (h *History) endWait(g *Group, p lin.Partition) {
	s, now := &g.Partition(p).Fetch, h.Now()
	s.own = h.ownWait(g, p)
	g.excludeAbsence(s, now, h.Faults)
	s.Done(now, h.Faults)
}

func (h *History) endWaitIfCaughtUp(g *Group, p lin.Partition) {
	if x := g.Partition(p); x.Fetch.waiting && h.Partition(p).AckedEnd <= x.position() {
		h.endWait(g, p)
	}
}

// progressed ends a group's fetch stall, and starts the next if there are more records.
func (h *History) progressed(g *Group, p lin.Partition) {
	g.Progress.ReadAt = h.Now()
	h.endWait(g, p)
	if g.Partition(p).position() < h.Partition(p).AckedEnd {
		h.startWait(g, p)
	}
}

// ownWait is how much of a group's wait is due to its application's work, or may be due to an open transaction.
func (h *History) ownWait(g *Group, p lin.Partition) (d time.Duration) {
	if g.ReadCommitted {
		d = h.Topics[p.Topic].transaction
	}
	switch o := &g.Partition(p).owner; {
	case g.Share, h.Real:
		d += h.meanWork(g) - o.worked
	case o.reader != noOwner:
		d += h.Readers[o.reader].work.done(h.Now()) - o.worked
	}
	return d
}
