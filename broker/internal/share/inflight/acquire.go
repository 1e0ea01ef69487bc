package inflight

import (
	"slices"

	"github.com/windtunnel/windtunnel/clock"
)

// Demand is what a member asks for, and within which limits.
type Demand struct {
	Member    string
	Until     clock.Instant // when it loses what it has not acknowledged
	From      int64         // where the log has been read: Next
	Max       int           // records
	BatchSize int           // after how many records a new batch begins, where the log has one
	// Exact has Max hold for every record (record_limit, KIP-1206). Otherwise it is exceeded as far
	// as the last batch goes.
	Exact       bool
	InFlightMax int // records of the share-partition
	Deliveries  int16
}

// Fetched is a batch of the log.
type Fetched struct {
	First, Last int64
	Aborted     bool // its transaction: nobody is to have it
}

// throttleFloor is the least number of deliveries after which a record is suspected to be what
// makes its members fail.
const throttleFloor = 2

// suspect is after how many deliveries records are given in ever smaller numbers, so that a single
// bad one does not take all those with it that were given together.
func suspect(limit int16) int16 { return max(throttleFloor, (limit+1)/2) }

// Acquire gives a member what has been read and is available, and appends the runs of it to dst.
// Count is how many records they are.
func (r *Records) Acquire(d *Demand, fetched []Fetched, dst []Run) (runs []Run, count int) {
	most := min(d.Max, d.InFlightMax-r.Len())
	last := fetched[len(fetched)-1].Last
	if most <= 0 {
		// No more may be in flight, but what has been given back may be given again.
		last = min(last, r.end-1)
		most = min(d.Max, int(r.end-d.From))
	}
	if most <= 0 {
		return dst, 0
	}
	r.archive(d.From, fetched[0].First-1) // compaction has taken it away
	for i := range fetched {
		if fetched[i].Aborted {
			r.archive(fetched[i].First, min(fetched[i].Last, last))
		}
	}
	known := min(last, r.end-1)
	runs, count, alone := r.acquireAgain(d, fetched, known, most, dst)
	if !alone && last >= r.end {
		runs, count = r.acquireNew(d, fetched, count, most, runs)
	}
	r.advance()
	return runs, count
}

// archive takes out what is available.
func (r *Records) archive(first, last int64) {
	any := false
	r.visit(first, last, false, func(d *record, _, _ int64) { any = any || d.available() })
	if !any {
		return
	}
	r.visit(first, last, true, func(d *record, first, last int64) {
		if d.available() {
			d.state = Archived
			r.done += last - first + 1
		}
	})
}

// acquireAgain gives what has been given back. Records that are suspected are given alone.
func (r *Records) acquireAgain(d *Demand, fetched []Fetched, last int64, most int, dst []Run) (runs []Run, count int, alone bool) {
	live, first := r.batches[r.passed:], fetched[0].First
	for i := r.find(first); i < len(live) && live[i].first <= last && count < most; i++ {
		b := &live[i]
		from, to := max(b.first, r.start, first), min(b.last, last)
		if enough := from + int64(max(d.BatchSize, most-count)); to >= enough {
			// What has been kept comes back in runs of any length: of one no more is given than a
			// new batch would have.
			if n := slices.IndexFunc(fetched, func(f Fetched) bool { return f.First >= enough }); n > 0 {
				to = min(to, fetched[n].First-1)
			}
		}
		suspected := b.deliveries(from, to) >= suspect(d.Deliveries)
		if suspected && count > 0 {
			return dst, count, true
		}
		size := int(b.last - b.first + 1)
		whole := from == max(b.first, r.start) && to == b.last
		if b.each == nil && !b.all.available() {
			continue
		}
		if whole && b.each == nil && !suspected && !(d.Exact && size > most-count) {
			b.all.acquire(d)
			dst = append(dst, Run{First: from, Last: to, State: Acquired, Deliveries: b.all.deliveries})
			count += int(to - from + 1)
			continue
		}
		b.split()
		var n int
		dst, n = b.acquire(d, from, to, most-count, dst)
		count += n
		if suspected && n > 0 {
			return dst, count, true
		}
	}
	return dst, count, false
}

// deliveries is the highest number of an available record's.
func (b *batch) deliveries(from, to int64) int16 {
	if b.each == nil {
		if b.all.available() {
			return b.all.deliveries
		}
		return 0
	}
	most := int16(0)
	for at := from; at <= to; at++ {
		if d := &b.each[at-b.first]; d.available() {
			most = max(most, d.deliveries)
		}
	}
	return most
}

func (d *record) acquire(by *Demand) {
	d.state, d.member, d.until = Acquired, by.Member, by.Until
	d.deliveries++
}

// acquire gives single records of a batch: those with one delivery left alone, and of suspected
// ones half as many with each further delivery.
func (b *batch) acquire(d *Demand, from, to int64, most int, dst []Run) (runs []Run, count int) {
	begun, throttled := len(dst), 0
	for at := from; at <= to; at++ {
		x := &b.each[at-b.first]
		if !x.available() {
			continue
		}
		final := d.Deliveries > throttleFloor && x.deliveries >= d.Deliveries-1
		if final && count > 0 {
			break
		}
		if s := suspect(d.Deliveries); x.deliveries >= s && throttled == 0 {
			throttled = max(1, len(b.each)>>(x.deliveries-s+1))
		}
		x.acquire(d)
		count++
		if n := len(dst); n > begun && dst[n-1].Last == at-1 && dst[n-1].Deliveries == x.deliveries {
			dst[n-1].Last = at
		} else {
			dst = append(dst, Run{First: at, Last: at, State: Acquired, Deliveries: x.deliveries})
		}
		if final || d.Exact && count == most || count == throttled {
			break
		}
	}
	return dst, count
}

// acquireNew gives what nobody has been given before, in batches that begin and end where the
// log's do.
func (r *Records) acquireNew(d *Demand, fetched []Fetched, count, most int, dst []Run) ([]Run, int) {
	last := r.end - 1 // of the batch that is being made, which begins at r.end
	for i := range fetched {
		f := &fetched[i]
		switch {
		case f.Last < r.end:
			continue // known
		case last < r.end && f.First > r.end:
			r.skip(f.First - 1) // a gap
			last = r.end - 1
		case last >= r.end && !d.Exact && f.First-r.end >= int64(d.BatchSize):
			dst, count = r.give(d, f.First-1, count, most, dst)
			last = r.end - 1
		}
		if count+int(last-r.end+1) >= most {
			break
		}
		if !f.Aborted {
			last = f.Last
			continue
		}
		dst, count = r.give(d, last, count, most, dst)
		r.skip(f.Last)
		last = r.end - 1
	}
	return r.give(d, last, count, most, dst)
}

// skip adds a batch that nobody is to have.
func (r *Records) skip(last int64) {
	r.done += last - r.end + 1
	r.append(batch{first: r.end, last: last, all: record{state: Archived}})
}

// give adds a batch of which a member has as much as it wants.
func (r *Records) give(d *Demand, last int64, count, most int, dst []Run) ([]Run, int) {
	if last < r.end {
		return dst, count
	}
	b := batch{first: r.end, last: last}
	if left := int64(most - count); d.Exact && last-r.end+1 > left {
		last = r.end + left - 1
		b.split()
		for i := range b.each[:left] {
			b.each[i].acquire(d)
		}
		r.free = min(r.free, last+1)
	} else {
		b.all.acquire(d)
	}
	r.append(b)
	return append(dst, Run{First: b.first, Last: last, State: Acquired, Deliveries: 1}), count + int(last-b.first+1)
}
