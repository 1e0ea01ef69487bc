package history

import (
	"math"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Partition is what the clients have observed of one partition.
type Partition struct {
	LogStart int64 // of its leader
	expired  bool  // the log start has passed records of the run, even if a loss has taken it back since
	Deleted  int64 // operators have deleted no record at or above this offset
	AckedEnd int64 // the end of the acknowledged records whose offsets are known
	SeenEnd  int64 // the end of what any reader has received
	// ReportedAt is when a broker first reported the highest end since the last truncation. For ListOffsets it is
	// the time of the request.
	ReportedAt   clock.Instant
	reportedEnd  int64
	strict       endRequest
	Truncation   Truncation
	unreplicated []Offsets // see History.Elected
	Gone         bool      // all of its replicas are down for good
	Unreached    Offsets   // the acknowledged records that the final read could not reach
	Preloaded    Preloaded
	availability
	// Leaderless measures the time in which no running broker led the partition, so that no consumer could have read it.
	Leaderless   Stall
	unledAt      clock.Instant // the first of the samples in a row that found no leader; 0 if the last found one
	sent         sentRecords
	markers      bool  // a reader has seen one
	finalReadEnd int64 // in a compacted topic: the end of what the final read has received
	// The latencies of this partition; nil unless a threshold needs them.
	ProduceLatency, EndToEndLatency *phase.Latency
}

// Truncation is the last time that a partition lost committed records. At is 0 if it never did.
type Truncation struct {
	At   clock.Instant
	From int64 // the first offset that was lost
	End  int64 // the highest end that the log had before any truncation
}

// endRequest is a request for the end of a partition. Several may be in flight; one at a time is checked strictly.
type endRequest struct {
	open   bool
	reader int32
	at     clock.Instant
}

// truncatedSince reports whether records up to end were lost between their fetch and their delivery.
func (p *Partition) truncatedSince(fetched clock.Instant, end int64) bool {
	return fetched < p.Truncation.At && end > p.Truncation.From
}

func (p *Partition) reported(end int64, at clock.Instant) {
	if end > p.reportedEnd {
		p.reportedEnd, p.ReportedAt = end, at
	}
}

// HighWatermark records the high watermark of a fetch response. leaderEpoch is -1 if a follower sent it.
func (h *History) HighWatermark(reader int32, p lin.Partition, offset int64, leaderEpoch int32) {
	h.Partition(p).reported(offset, h.Now())
	h.Checkers.Log.HighWatermark(reader, p, offset, leaderEpoch, false, h.Event())
}

// EndRequested records that a reader is about to send ListOffsets for the end of a partition.
func (h *History) EndRequested(reader int32, p lin.Partition) {
	if part := h.Partition(p); !part.strict.open && h.Faults.quiet(h.Now()) {
		part.strict = endRequest{open: true, reader: reader, at: h.Now()}
		h.Checkers.Log.InvokeRead(reader, p, h.Event())
	}
}

// ListedEnd is the response to that request.
type ListedEnd struct {
	Reader    int32
	Partition lin.Partition
	Offset    int64
	Requested clock.Instant
	// Newest is set if the partition's newest leader responded. A leader that is cut off or overloaded responds
	// until it learns of its successor, because Kafka has no leases; KIP-207 binds the successor only.
	Newest bool
}

// EndListed records the end of a partition. While no fault has been active for a while, the newest leader's end must
// cover everything that was acknowledged before the request.
func (h *History) EndListed(e ListedEnd) {
	part := h.Partition(e.Partition)
	strict := part.strict == endRequest{open: true, reader: e.Reader, at: e.Requested} && h.Faults.quiet(h.Now()) && e.Newest
	part.reported(e.Offset, e.Requested)
	mark.If(part.strict.open && e.Requested < part.strict.at, "asked-again-before-the-answer")
	if e.Requested >= part.strict.at {
		part.strict.open = false // answered, or overtaken because its response was lost or an error
	}
	h.Checkers.Log.HighWatermark(e.Reader, e.Partition, e.Offset, -1, strict, h.Event())
}

// LogStarts records that the leader's log starts at a later offset now. A reason of 0 means that nothing permits it.
func (h *History) LogStarts(p lin.Partition, offset int64, reason lin.LogStartReason) {
	if part := h.Partition(p); offset > part.LogStart {
		for _, g := range h.Groups {
			if g.DeadLetters && len(g.Partitions[p.Topic]) > 0 {
				h.Checkers.Shares.LogStart(g.Key(p), offset, int64(h.Now()))
			}
		}
		h.noteDeleted(p, offset)
		if part.LogStart = offset; offset > part.Preloaded.End {
			part.expired = true
			h.Checkers.Log.LogStart(p, offset, reason, h.Event())
		} else if reason == 0 {
			h.Found(HistoryDeletedEarly, p, offset, "the leader has deleted history that retention must keep")
		}
	}
}

// StoppedAt records that the final read has given up a partition at an offset.
func (h *History) StoppedAt(at lin.Partition, offset int64) {
	p := h.Partition(at)
	if from := max(offset, p.LogStart, p.Preloaded.End); from < p.AckedEnd {
		p.Unreached = Offsets{from, p.AckedEnd}
	}
}

// DeletionRequested records that an operator deletes the records below an offset, or with -1 all. The limit
// stays for the rest of the run: a request whose connection was lost may arrive after all others.
func (h *History) DeletionRequested(p lin.Partition, offset int64) {
	if offset < 0 {
		offset = math.MaxInt64
	}
	h.Partition(p).Deleted = max(h.Partition(p).Deleted, offset)
}

// Diverged records that a new leader's log differs from what was acknowledged, from an offset on.
func (h *History) Diverged(at lin.Partition, offset int64) {
	p := h.Partition(at)
	if offset >= max(p.AckedEnd, p.SeenEnd, p.LogStart) && !mark.If(offset < p.reportedEnd, "only-a-high-watermark-was-lost") {
		return
	}
	mark.If(offset >= max(p.AckedEnd, p.SeenEnd), "log-start-behind-a-lost-marker")
	mark.If(p.markers && offset >= p.AckedEnd, "marker-that-was-lost")
	h.Checkers.Log.Current().Truncated(at, offset, 0, h.Event())
	p.Truncation = Truncation{At: h.Now(), From: offset, End: max(p.Truncation.End, p.AckedEnd, p.SeenEnd)}
	p.SeenEnd, p.AckedEnd, p.LogStart, p.reportedEnd = min(p.SeenEnd, offset), min(p.AckedEnd, offset), min(p.LogStart, offset), min(p.reportedEnd, offset)
	h.Checkers.Transactions.Truncated(at, offset)
	h.Checkers.Shares.Truncated(at, offset)
	for _, g := range h.Groups {
		if len(g.Partitions[at.Topic]) == 0 {
			continue
		}
		x := g.Partition(at)
		lost := Offsets{max(offset, p.Preloaded.End), x.Frontier}
		x.fates.truncate(lost, x.skips.within(lost))
		x.endWork(Offsets{offset, x.Frontier}) // those records are lost, not skipped
		x.Frontier, x.rewound.at = min(x.Frontier, offset), min(x.rewound.at, offset)
		x.skips.truncate(offset)
		h.endWaitIfCaughtUp(g, at)
	}
}

// Elected is Diverged for a new leader whose log ends at epochStart. Between the two offsets it has records of an older epoch,
// which its predecessor never had. A consumer asks only once where that epoch ends (KIP-320), and so it skips those records.
func (h *History) Elected(at lin.Partition, divergence, epochStart int64) {
	h.Diverged(at, divergence)
	if p := h.Partition(at); divergence < epochStart {
		p.unreplicated = append(p.unreplicated, Offsets{divergence, epochStart})
	}
}

// Forked records that a deposed leader has committed offsets after the election that ended its log. Its followers had not
// learned of the election either, which only an unclean election permits. Otherwise the checkers must see the contradiction.
func (h *History) Forked(at lin.Partition, cut Truncation) {
	if h.Guarantees.MadeOf(guarantee.ClaimNoDivergentReplicas, h.Topics[at.Topic].Name) {
		return
	}
	known := &h.Partition(at).Truncation
	if known.End = max(known.End, cut.End); known.At < cut.At {
		known.At, known.From = cut.At, cut.From
	}
}

// Offsets are the offsets from From up to, but without, To.
type Offsets struct{ From, To int64 }

// Returned records that a batch which an election had lost is back, because a replica that kept it leads again.
func (h *History) Returned(at lin.Partition, id lin.BatchID, place Offsets) {
	p := h.Partition(at)
	p.AckedEnd = max(p.AckedEnd, place.To)
	h.Checkers.Log.Current().ReturnedBatch(at, id, place.From)
}

// Led records whether a running broker leads a partition now. Call it every second. One sample without a leader does
// not count, because it may have met a handover of milliseconds.
func (h *History) Led(at lin.Partition, led bool) {
	p, now := h.Partition(at), h.Now()
	switch {
	case led && p.unledAt > 0:
		p.unledAt = 0
		p.Leaderless.Done(now, h.Faults)
	case led:
	case p.unledAt == 0:
		p.unledAt = now
	default:
		p.Leaderless.Wait(p.unledAt)
	}
}
