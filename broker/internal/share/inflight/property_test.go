package inflight

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/clock"
)

// model keeps a record for every single offset and nothing else.
type model struct {
	offsets map[int64]*record
	start   int64
	end     int64
}

func (m *model) each(first, last int64, do func(at int64, d *record)) {
	for at := max(first, m.start); at <= min(last, m.end-1); at++ {
		do(at, m.offsets[at])
	}
}

func (m *model) advance() {
	for m.start < m.end && m.offsets[m.start].over() {
		m.start++
	}
}

func (m *model) next() int64 {
	for at := m.start; at < m.end; at++ {
		if m.offsets[at].available() {
			return at
		}
	}
	return m.end
}

func (m *model) done() (n int32) {
	m.each(m.start, m.end, func(_ int64, d *record) {
		if d.over() || d.changing && d.next.final() {
			n++
		}
	})
	return n
}

// machine runs both side by side.
type machine struct {
	*rapid.T
	r       Records
	m       model
	log     []Fetched // batches, with gaps between some
	now     clock.Instant
	terms   Terms
	writes  [][]Run
	members []string
}

func (s *machine) at(offset int64) record {
	var got record
	s.r.visit(offset, offset, false, func(d *record, _, _ int64) { got = *d })
	return got
}

// compare is the check of everything after each step.
func (s *machine) compare() {
	if got, want := fmt.Sprint(s.r.Start(), s.r.End(), s.r.Next(), s.r.Done(), s.r.Len()),
		fmt.Sprint(s.m.start, s.m.end, s.m.next(), s.m.done(), s.m.end-s.m.start); got != want {
		s.Fatalf("start, end, next, done, length: %s, want %s", got, want)
	}
	for at := s.m.start; at < s.m.end; at++ {
		if diff := cmp.Diff(*s.m.offsets[at], s.at(at), cmp.AllowUnexported(record{})); diff != "" {
			s.Fatalf("offset %d: %s", at, diff)
		}
	}
}

func (s *machine) produce() {
	first := int64(0)
	if n := len(s.log); n > 0 {
		first = s.log[n-1].Last + 1
	}
	first += rapid.SampledFrom([]int64{0, 0, 0, 3}).Draw(s.T, "gap")
	s.log = append(s.log, Fetched{first, first + rapid.Int64Range(0, 9).Draw(s.T, "size"), rapid.IntRange(0, 9).Draw(s.T, "aborted") == 0})
}

func (s *machine) acquire() {
	from := s.r.Next()
	var read []Fetched
	for _, f := range s.log {
		if f.Last >= from && len(read) < 4 {
			read = append(read, f)
		}
	}
	if len(read) == 0 {
		return
	}
	d := Demand{Member: rapid.SampledFrom(s.members).Draw(s.T, "member"), Until: s.now + 30, From: from,
		Max: rapid.IntRange(1, 20).Draw(s.T, "max"), BatchSize: rapid.IntRange(1, 12).Draw(s.T, "batch size"),
		Exact: rapid.Bool().Draw(s.T, "exact"), InFlightMax: 40, Deliveries: s.terms.Deliveries}
	before := s.r.Len()
	runs, count := s.r.Acquire(&d, read, nil)
	end, total, last := s.r.End(), 0, int64(-1)
	for _, k := range runs {
		if k.First <= last || k.Last < k.First || k.State != Acquired {
			s.Fatalf("runs %v", runs)
		}
		last = k.Last
		for at := k.First; at <= k.Last; at++ {
			x := s.m.offsets[at]
			if x == nil && at >= s.m.end {
				x = &record{}
				s.m.offsets[at] = x
			}
			if !x.available() || x.deliveries+1 != k.Deliveries || aborted(read, at) {
				s.Fatalf("offset %d is given with count %d: %+v", at, k.Deliveries, x)
			}
			x.acquire(&d)
			total++
		}
	}
	// What nobody was given is available, or nobody is to have it.
	for at := s.m.start; at < end; at++ {
		x := s.m.offsets[at]
		if x == nil {
			x = &record{}
			s.m.offsets[at] = x
		}
		if x.available() && (at < s.r.Start() || s.at(at).state.final()) {
			if stored(s.log, at) && !aborted(read, at) {
				s.Fatalf("offset %d is lost", at)
			}
			x.state = Archived
		}
	}
	s.m.end = max(s.m.end, end)
	s.m.advance()
	switch {
	case total != count:
		s.Fatalf("%d records counted as %d", total, count)
	case d.Exact && count > d.Max:
		s.Fatalf("%d records for a member that wants %d exactly", count, d.Max)
	case before >= 40 && end > s.m.end:
		s.Fatalf("%d in flight, and more are given", before)
	case count == 0 && before < 40 && s.r.Next() == from && s.r.Start() == from:
		s.Fatalf("nothing is given of %v from %d", read, from)
	}
}

func aborted(list []Fetched, at int64) bool {
	for _, f := range list {
		if f.First <= at && at <= f.Last {
			return f.Aborted
		}
	}
	return false
}

func stored(list []Fetched, at int64) bool {
	for _, f := range list {
		if f.First <= at && at <= f.Last {
			return true
		}
	}
	return false
}

// acknowledge says something of one or two ranges, which may be nonsense.
func (s *machine) acknowledge() {
	member := rapid.SampledFrom(s.members).Draw(s.T, "member")
	var list []Acknowledgement
	from := rapid.Int64Range(max(0, s.m.start-3), s.m.end+1).Draw(s.T, "first")
	for range rapid.IntRange(1, 2).Draw(s.T, "ranges") {
		a := Acknowledgement{First: from, Last: from + rapid.Int64Range(0, 12).Draw(s.T, "length")}
		n := 1
		if rapid.Bool().Draw(s.T, "each") {
			n = int(a.Last - a.First + 1)
		}
		a.Types = rapid.SliceOfN(rapid.SampledFrom([]int8{Gap, Accept, Accept, Release, Reject, Renew}), n, n).Draw(s.T, "types")
		list = append(list, a)
		from = a.Last + 1
	}
	mistaken := false
	for _, a := range list {
		mistaken = mistaken || a.Last >= s.m.start && a.Last >= s.m.end
		s.m.each(a.First, a.Last, func(_ int64, d *record) {
			mistaken = mistaken || d.state != Acquired && !d.forgotten() || d.changing || d.member != member
		})
	}
	s.terms.Renewed = s.now + 25
	runs, err := s.r.Acknowledge(member, list, &s.terms, nil)
	if mistaken != (err != nil) {
		s.Fatalf("%v is a mistake: %v, and the answer is %v", list, mistaken, err)
	}
	if err != nil {
		return
	}
	for _, a := range list {
		s.m.each(a.First, a.Last, func(at int64, d *record) {
			if d.forgotten() {
				return
			}
			kind := a.Types[0]
			if len(a.Types) > 1 {
				kind = a.Types[at-a.First]
			}
			if kind == Renew {
				d.until = s.terms.Renewed
				return
			}
			d.changing = true
			switch d.next = Archived; {
			case kind == Accept:
				d.next = Acknowledged
			case kind == Release && d.deliveries < s.terms.Deliveries:
				d.next = Available
			case kind != Gap && s.terms.DeadLetters:
				d.next = Archiving
			}
		})
	}
	s.write(runs)
}

// write checks the runs against what is changing and not in another write.
func (s *machine) write(runs []Run) {
	for _, k := range runs {
		s.m.each(k.First, k.Last, func(at int64, d *record) {
			if !d.changing || d.next != k.State || d.deliveries != k.Deliveries {
				s.Fatalf("offset %d is to be kept as %+v and is %+v", at, k, d)
			}
		})
	}
	if len(runs) > 0 {
		s.writes = append(s.writes, runs)
	}
}

func (s *machine) release() {
	member := rapid.SampledFrom(s.members).Draw(s.T, "member")
	runs := s.r.Release(member, &s.terms, nil)
	s.m.each(s.m.start, s.m.end, func(_ int64, d *record) {
		if d.state == Acquired && !d.changing && d.member == member {
			if d.changing, d.next = true, Available; d.deliveries >= s.terms.Deliveries {
				d.next = s.terms.givenUp()
			}
		}
	})
	s.write(runs)
}

func (s *machine) settle() {
	if len(s.writes) == 0 {
		return
	}
	i := rapid.IntRange(0, len(s.writes)-1).Draw(s.T, "write")
	kept := rapid.IntRange(0, 3).Draw(s.T, "kept") > 0
	for _, k := range s.writes[i] {
		s.m.each(k.First, k.Last, func(_ int64, d *record) {
			if !d.changing {
				return // the log has lost it meanwhile
			}
			d.changing = false
			if kept {
				*d = record{state: d.next, next: d.next, deliveries: d.deliveries}
			}
		})
	}
	s.r.Settle(s.writes[i], kept)
	s.writes = append(s.writes[:i:i], s.writes[i+1:]...)
	s.m.advance()
}

func (s *machine) expire() {
	s.now += clock.Instant(rapid.IntRange(0, 20).Draw(s.T, "time"))
	runs, next := s.r.Expire(s.now, &s.terms, nil)
	n, soonest := int64(0), clock.Never
	s.m.each(s.m.start, s.m.end, func(_ int64, d *record) {
		switch {
		case d.state != Acquired || d.changing:
		case d.until > s.now:
			soonest = min(soonest, d.until)
		default:
			n++
			state := Available
			if d.deliveries >= s.terms.Deliveries {
				state = s.terms.givenUp()
			}
			*d = record{state: state, next: d.next, deliveries: d.deliveries}
		}
	})
	for _, k := range runs {
		n -= k.Last - k.First + 1
	}
	if n != 0 || next != soonest {
		s.Fatalf("%v expire at %d, %d too few; again at %d, want %d", runs, s.now, n, next, soonest)
	}
	s.m.advance()
}

// archive has some records reach the dead-letter queue, together with others that are not for it.
func (s *machine) archive() {
	first := rapid.Int64Range(s.m.start, s.m.end).Draw(s.T, "first")
	last := first + rapid.Int64Range(0, 12).Draw(s.T, "length")
	s.r.Archive(first, last)
	s.m.each(first, last, func(_ int64, d *record) {
		if d.state == Archiving {
			d.state = Archived
		}
	})
	s.m.advance()
}

func (s *machine) forget() {
	below := s.m.start + rapid.Int64Range(0, 8).Draw(s.T, "below")
	if n := len(s.log); n == 0 || below > s.log[n-1].Last {
		return
	}
	s.r.Forget(below)
	for at := s.m.end; at < below; at++ {
		s.m.offsets[at] = &record{}
	}
	s.m.end = max(s.m.end, below)
	s.m.each(s.m.start, below-1, func(_ int64, d *record) {
		if !d.over() && d.state != Archiving && (!d.changing || d.next != Archiving) {
			d.state, d.changing = Archived, false
		}
	})
	s.m.advance()
}

// restart has another leader begin from what has been kept: what is final and what has been given
// back. What a member has is given again.
func (s *machine) restart() {
	var kept []Run
	s.m.each(s.m.start, s.m.end, func(at int64, d *record) {
		if d.state == Acquired {
			*d = record{}
			return
		}
		*d = record{state: d.state, deliveries: d.deliveries}
		if d.state.final() || d.deliveries > 0 {
			kept = extend(kept, 0, Run{First: at, Last: at, State: d.state, Deliveries: d.deliveries})
		}
	})
	if len(kept) > 0 {
		s.m.end = kept[len(kept)-1].Last + 1
	} else {
		s.m.end = s.m.start
	}
	for at := range s.m.offsets {
		if at >= s.m.end {
			delete(s.m.offsets, at)
		}
	}
	s.r.Begin(s.m.start, kept)
	s.writes = nil
	s.m.advance()
}

// Goal: batches are but a short way to write down the state of each offset. Method: any order of
// what members, coordinators and the log can do, beside a model that has nothing but offsets.
func TestRecordsEqualOffsets(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := &machine{T: t, m: model{offsets: make(map[int64]*record)}, members: []string{"a", "b", "c"},
			terms: Terms{Deliveries: int16(rapid.IntRange(2, 6).Draw(t, "deliveries")), MayRenew: true, DeadLetters: rapid.Bool().Draw(t, "dead letters")}}
		do := []func(){s.produce, s.produce, s.acquire, s.acquire, s.acquire, s.acknowledge, s.acknowledge, s.settle, s.settle, s.release, s.expire, s.archive, s.forget, s.restart}
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			do[rapid.IntRange(0, len(do)-1).Draw(t, "step")]()
			s.compare()
		}
	})
}
