// Package inflight has the arithmetic of a share-partition (KIP-932): which records of a
// partition a group has been given, how often, who has them now, and what has become of them.
//
// It reads no log, writes no state, sets no timer and knows no request.
package inflight

import (
	"sort"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// State is how far a group has got with a record, in the numbers of the share coordinators'.
type State int8

// The states. Legal transitions: Available to Acquired and, when the log has the record no more,
// to Archived; Acquired to any other; Archiving to Archived. Acknowledged and Archived are final.
const (
	Available    State = 0 // to be given to a member
	Acquired     State = 1 // a member has it
	Acknowledged State = 2 // a member has accepted it
	Archiving    State = 3 // Archived once it is in the group's dead-letter queue (KIP-1191)
	Archived     State = 4 // nobody is to have it: rejected, given too often, or not there
)

func (s State) final() bool { return s == Acknowledged || s == Archived }

// Run is a range of records that are alike.
type Run struct {
	First, Last int64
	State       State
	Deliveries  int16 // how often they have been given to a member
	Rejected    bool  // of Archiving ones: by a member, rather than given too often
}

// Records is what is in flight of a share-partition: all offsets from Start to End. They are held
// in batches, as they were acquired, and single offsets of a batch only once they differ.
type Records struct {
	start, end int64
	batches    []batch
	passed     int   // so many of batches, the first, are over
	free       int64 // no record below is available
	done       int64 // records from start on whose state is final, or will be when it is kept
}

// batch is a range of records that have been acquired together.
type batch struct {
	first, last int64 // the first may lie below Records.start
	all         record
	each        []record // by offset; nil while all are alike
}

// record is the state of one record. While a new state is being kept by the share
// coordinator nobody can have the record or say anything of it.
type record struct {
	member     string        // who has acquired it
	until      clock.Instant // when that ends
	deliveries int16
	state      State
	next       State
	changing   bool
}

func (d *record) available() bool { return d.state == Available }

// forgotten says that a member had it when the log lost it.
func (d *record) forgotten() bool { return d.state == Archived && d.member != "" }

// over says that the group is done with it.
func (d *record) over() bool { return d.state.final() }

// Begin starts anew from what a share coordinator has kept: runs in the order of their offsets,
// none below start. Between them are records that a member may have had when their last leader
// went; they are given again.
func (r *Records) Begin(start int64, runs []Run) {
	*r = Records{start: start, end: start, free: start}
	for _, k := range runs {
		k.First = max(k.First, r.end)
		if k.Last < k.First {
			continue
		}
		if k.First > r.end {
			r.append(batch{first: r.end, last: k.First - 1})
		}
		switch k.State {
		case Archiving, Acknowledged, Archived:
		default:
			k.State = Available
		}
		r.append(batch{first: k.First, last: k.Last, all: record{deliveries: k.Deliveries, state: k.State}})
		if k.State.final() {
			r.done += k.Last - k.First + 1
		}
	}
	r.advance()
}

// Start is the first offset with which the group is not done.
func (r *Records) Start() int64 { return r.start }

// End is the first offset that nobody has been given yet.
func (r *Records) End() int64 { return r.end }

// Len is how many records are in flight.
func (r *Records) Len() int { return int(r.end - r.start) }

// Done is how many of them nobody is to have any more.
func (r *Records) Done() int32 { return int32(r.done) }

// Next is where to read on: the first record that has been given back, or else End.
func (r *Records) Next() int64 {
	r.free = r.NextFrom(max(r.free, r.start))
	return r.free
}

// NextFrom is where to read on once all below an offset has been read.
func (r *Records) NextFrom(offset int64) int64 {
	live := r.batches[r.passed:]
	for i := r.find(offset); i < len(live); i++ {
		b := &live[i]
		at := max(b.first, offset)
		if b.each == nil {
			if b.all.available() {
				return at
			}
			continue
		}
		for ; at <= b.last; at++ {
			if b.each[at-b.first].available() {
				return at
			}
		}
	}
	return max(r.end, offset)
}

// append adds a batch behind the others.
func (r *Records) append(b batch) {
	if r.passed > len(r.batches)/2 {
		n := copy(r.batches, r.batches[r.passed:])
		clear(r.batches[n:])
		r.batches, r.passed = r.batches[:n], 0
	}
	r.batches = append(r.batches, b)
	r.end = b.last + 1
}

// find returns the place of the first batch that ends at or behind an offset.
func (r *Records) find(offset int64) int {
	live := r.batches[r.passed:]
	if len(live) == 0 || live[0].last >= offset {
		return 0
	}
	return sort.Search(len(live), func(i int) bool { return live[i].last >= offset })
}

// split has a batch tell its records apart.
func (b *batch) split() {
	if b.each != nil {
		return
	}
	b.each = make([]record, b.last-b.first+1)
	for i := range b.each {
		b.each[i] = b.all
	}
}

// visit calls do for every record from first to last that is in flight, and once for all of a
// batch that are alike. Where do changes what it is given, of such a batch only if it is covered.
func (r *Records) visit(first, last int64, changes bool, do func(d *record, first, last int64)) {
	first, last = max(first, r.start), min(last, r.end-1)
	live := r.batches[r.passed:]
	for i := r.find(first); i < len(live) && live[i].first <= last; i++ {
		b := &live[i]
		from, to := max(b.first, first), min(b.last, last)
		if b.each == nil && (!changes || from == max(b.first, r.start) && to == b.last) {
			do(&b.all, from, to)
			continue
		}
		b.split()
		for at := from; at <= to; at++ {
			do(&b.each[at-b.first], at, at)
		}
	}
}

// advance moves the start behind the records that the group is done with.
func (r *Records) advance() {
	for r.passed < len(r.batches) {
		b := &r.batches[r.passed]
		at := max(b.first, r.start)
		switch {
		case b.each != nil:
			for at <= b.last && b.each[at-b.first].over() {
				at++
			}
		case b.all.over():
			at = b.last + 1
		}
		r.done -= at - r.start
		r.start = at
		if at <= b.last {
			return
		}
		*b = batch{}
		r.passed++
	}
	r.batches, r.passed = r.batches[:0], 0
}

// Forget takes everything below an offset from the group and its members: the log has it no more. What is on
// its way to the dead-letter queue stays, and keeps Start where it is. Members may still speak of what they had.
func (r *Records) Forget(below int64) {
	if below <= r.start {
		return
	}
	r.visit(r.start, below-1, true, func(d *record, first, last int64) {
		mark.If(d.state == Archiving, "letters-behind-retention")
		if d.over() || d.state == Archiving || d.changing && d.next == Archiving {
			return
		}
		if !d.changing || !d.next.final() {
			r.done += last - first + 1
		}
		d.state, d.changing = Archived, false
	})
	if below > r.end {
		r.skip(below - 1)
	}
	r.advance()
}
