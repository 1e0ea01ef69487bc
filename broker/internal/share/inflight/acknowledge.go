package inflight

import (
	"errors"

	"github.com/windtunnel/windtunnel/clock"
)

// The types of an acknowledgement.
const (
	Gap     int8 = 0 // there is no such record
	Accept  int8 = 1
	Release int8 = 2 // others may have it
	Reject  int8 = 3
	Renew   int8 = 4 // the member needs it for longer (KIP-1222)
)

// Acknowledgement is what a member says of a range of offsets: one type for all, or one for each.
type Acknowledgement struct {
	First, Last int64
	Types       []int8
}

// Terms are those under which members keep and give back records.
type Terms struct {
	Deliveries int16         // how often a record is given at most
	Renewed    clock.Instant // until when records are kept that are renewed now
	MayRenew   bool
	// DeadLetters says that the group has a dead-letter queue: what it has given up is Archiving first.
	DeadLetters bool
}

var (
	// ErrNotInFlight is Kafka's INVALID_REQUEST: offsets that nobody can have been given yet.
	ErrNotInFlight = errors.New("the offsets are past those that have been acquired")
	// ErrNotAcquired is Kafka's INVALID_RECORD_STATE.
	ErrNotAcquired = errors.New("the member has not acquired the records, or no longer holds them")
	// ErrMayNotRenew is INVALID_RECORD_STATE, too.
	ErrMayNotRenew = errors.New("the group does not renew locks (share.renew.acknowledge.enable)")
)

// Acknowledge takes what a member says, all of it or nothing. The ranges are in order. It appends
// the runs whose new state the share coordinator has to keep; Settle ends it.
func (r *Records) Acknowledge(member string, list []Acknowledgement, t *Terms, dst []Run) ([]Run, error) {
	for i := range list {
		if err := r.check(member, list, i, t); err != nil {
			return dst, err
		}
	}
	begun := len(dst)
	for i := range list {
		a := &list[i]
		for from := a.First; from <= a.Last; {
			kind, to := a.run(from)
			dst = r.acknowledge(from, to, kind, t, dst, begun)
			from = to + 1
		}
	}
	return dst, nil
}

// run returns the type of an offset, and how far it goes.
func (a *Acknowledgement) run(from int64) (kind int8, last int64) {
	if len(a.Types) == 1 {
		return a.Types[0], a.Last
	}
	types := a.Types[from-a.First:]
	n := 1
	for n < len(types) && types[n] == types[0] {
		n++
	}
	return types[0], from + int64(n) - 1
}

// check refuses what the member may not say. What the log has lost since, or lies before the start, is past, and is
// nobody's mistake.
func (r *Records) check(member string, list []Acknowledgement, i int, t *Terms) error {
	a := &list[i]
	switch {
	case a.Last < r.start:
		return nil
	case r.start == r.end:
		return ErrNotAcquired
	case a.Last >= r.end:
		return ErrNotInFlight
	case i > 0 && a.First <= list[i-1].Last:
		return ErrNotAcquired // by then it has said all
	}
	if !t.MayRenew {
		for _, kind := range a.Types {
			if kind == Renew {
				return ErrMayNotRenew
			}
		}
	}
	err := error(nil)
	r.visit(a.First, a.Last, false, func(d *record, _, _ int64) {
		if d.state != Acquired && !d.forgotten() || d.changing || d.member != member {
			err = ErrNotAcquired
		}
	})
	return err
}

func (r *Records) acknowledge(first, last int64, kind int8, t *Terms, dst []Run, begun int) []Run {
	r.visit(first, last, true, func(d *record, first, last int64) {
		next := Archived
		if d.forgotten() {
			return
		}
		switch kind {
		case Renew:
			d.until = t.Renewed
			return
		case Accept:
			next = Acknowledged
		case Release:
			next = t.released(d)
		case Reject:
			next = t.givenUp()
		}
		r.change(d, next, last-first+1)
		dst = extend(dst, begun, Run{first, last, next, d.deliveries, kind == Reject && next == Archiving})
	})
	return dst
}

// released is what becomes of a record that a member has given back.
func (t *Terms) released(d *record) State {
	if d.deliveries >= t.Deliveries {
		return t.givenUp()
	}
	return Available
}

// givenUp is what becomes of a record that nobody is to have any more.
func (t *Terms) givenUp() State {
	if t.DeadLetters {
		return Archiving
	}
	return Archived
}

// change has a new state begin that is to be kept first.
func (r *Records) change(d *record, next State, count int64) {
	d.changing, d.next = true, next
	if next.final() {
		r.done += count
	}
}

// extend adds a run, to the last one if that goes on in it.
func extend(dst []Run, begun int, k Run) []Run {
	if n := len(dst); n > begun {
		if p := &dst[n-1]; p.Last+1 == k.First && p.State == k.State && p.Deliveries == k.Deliveries && p.Rejected == k.Rejected {
			p.Last = k.Last
			return dst
		}
	}
	return append(dst, k)
}

// Release gives back all that a member has, because it has gone. It appends the runs that are to be
// kept; Settle ends it.
func (r *Records) Release(member string, t *Terms, dst []Run) []Run {
	begun := len(dst)
	r.visit(r.start, r.end-1, true, func(d *record, first, last int64) {
		if d.state == Acquired && !d.changing && d.member == member {
			next := t.released(d)
			r.change(d, next, last-first+1)
			dst = extend(dst, begun, Run{First: first, Last: last, State: next, Deliveries: d.deliveries})
		}
	})
	return dst
}

// Settle ends the changes of runs: the share coordinator has kept them, or not. Then the member
// has the records as before, if its time is not over; see Expire.
func (r *Records) Settle(runs []Run, kept bool) {
	for i := range runs {
		r.visit(runs[i].First, runs[i].Last, true, func(d *record, first, last int64) {
			if !d.changing {
				return
			}
			d.changing = false
			if !kept {
				if d.next.final() {
					r.done -= last - first + 1
				}
				return
			}
			r.leave(d, d.next, first)
		})
	}
	r.advance()
}

// leave ends a member's possession.
func (r *Records) leave(d *record, next State, first int64) {
	d.state, d.member, d.until = next, "", 0
	if next == Available {
		r.free = min(r.free, first)
	}
}

// Expire takes away what members have had for too long. It appends the runs to dst, which are to be
// kept if possible, and returns when it has to be called again, or clock.Never.
func (r *Records) Expire(now clock.Instant, t *Terms, dst []Run) (runs []Run, next clock.Instant) {
	begun, next := len(dst), clock.Never
	r.visit(r.start, r.end-1, true, func(d *record, first, last int64) {
		switch {
		case d.state != Acquired || d.changing:
		case d.until > now:
			next = min(next, d.until)
		default:
			to := t.released(d)
			if to.final() {
				r.done += last - first + 1
			}
			r.leave(d, to, first)
			dst = extend(dst, begun, Run{First: first, Last: last, State: to, Deliveries: d.deliveries})
		}
	})
	r.advance()
	return dst, next
}

// Archive ends what is Archiving: the records are in the dead-letter queue, or never will be.
func (r *Records) Archive(first, last int64) {
	r.visit(first, last, true, func(d *record, first, last int64) {
		if d.state == Archiving {
			d.state = Archived
			r.done += last - first + 1
		}
	})
	r.advance()
}
