package history

import (
	"slices"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// availability measures when a partition took no writes. Time in which no producer tried does not count: nothing
// shows when the partition was back.
type availability struct {
	Produce  Stall
	pending  int               // batches that producers hold for it, sent or not
	gaveUp   clock.Instant     // when a record was last given up
	retried  clock.Instant     // when the first record since then was due, if none was pending; or 0
	refused  bool              // the broker refused that record whatever the state of the cluster
	back     clock.Instant     // since when it would take records again, though no producer has tried; or Never
	wasBack  clock.Instant     // the same for the time before it went down once more
	ready    clock.Instant     // since when it would take writes while a producer waits; or Never
	Refusals int               // batches that a broker refused whatever the state of the cluster
	offered  [phase.Count]bool // whether records waited
}

// OfferedIn reports whether any record waited in a period.
func (a *availability) OfferedIn(period Period) bool {
	return slices.ContainsFunc(period.Phases(), func(p phase.Phase) bool { return a.offered[p] })
}

func (a *availability) noteOffered(in phase.Wait) {
	a.offered[in.Phase] = true
	if in.IntoFault {
		a.offered[phase.During] = true
	}
}

// due records that a record was due at an instant and is not acknowledged yet.
func (a *availability) due(at clock.Instant) {
	if at > a.gaveUp && (a.Untried() || a.retried > 0) {
		if a.retried == 0 || at < a.retried {
			a.retried = at
		}
		return
	}
	a.Produce.Wait(at)
	a.retried = 0
}

// Untried reports whether everything that was waited for has been given up.
func (a *availability) Untried() bool {
	return a.pending == 0 && a.Produce.waiting && a.gaveUp >= a.Produce.since
}

// acked ends the wait for a batch.
func (a *availability) acked(b *Batch, now clock.Instant, f *Faults) {
	a.splitAtPause(now, f)
	a.retried = 0
	longest := a.Produce.Longest
	// What held the batch up is to blame if it lasted for a good part of the outage while the partition was ready.
	if a.Produce.Done(now, f); a.Produce.Longest > longest && min(b.HeldUpFor, now.Sub(a.ready)) > a.Produce.Longest/3 {
		a.Produce.HeldUpBy = b.HeldUpBy
	}
	if a.pending--; a.pending > 0 {
		a.Produce.Wait(now) // other batches still wait
	}
}

// splitAtPause ends the stall of the records that were given up, if no producer tried for a while after them, and
// starts one for those that were tried since.
func (a *availability) splitAtPause(now clock.Instant, f *Faults) {
	if a.retried.Sub(a.gaveUp) >= StallMin {
		back := a.back
		if back > a.retried { // a producer without metadata queues its record only after the partition's next return
			back = min(back, a.wasBack)
		}
		a.Produce.Close(a.gaveUp, min(max(a.gaveUp, back), now), f)
		a.Produce.Wait(a.retried)
	}
}

// missed records that a record was due and has not been acknowledged. If the partition was back before the record
// was tried, this is another outage.
func (a *availability) missed(due, now clock.Instant, f *Faults) {
	if min(a.back, a.wasBack) != clock.Never {
		a.splitAtPause(now, f)
	}
	a.Produce.Wait(due)
	a.noteOffered(f.PhaseOfWait(Span{due, now}))
	a.gaveUp, a.retried, a.refused, a.back, a.wasBack = now, 0, false, clock.Never, clock.Never
}

// Writable records whether a partition would take writes now. It matters only while its Produce stall is waiting.
func (h *History) Writable(at lin.Partition, writable bool) {
	a, now := &h.Partition(at).availability, h.Now()
	if a.Produce.waiting && writable {
		a.ready = min(a.ready, now)
	} else {
		a.ready = clock.Never
	}
	switch {
	case !a.Untried(), h.Topics[at.Topic].Deleted > 0:
	case a.refused || a.ready == clock.Never:
		a.wasBack, a.back = min(a.wasBack, a.back), clock.Never
	default:
		a.back = min(a.back, now)
	}
}
