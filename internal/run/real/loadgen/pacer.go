package loadgen

import (
	"context"
	"iter"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// Clock is the time of a load.
type Clock interface {
	Now() time.Duration
	// Await returns at a time, or at once if that time has passed. It returns false if the context ends first.
	Await(ctx context.Context, t time.Duration) bool
}

// Since is the real clock, counted from a moment.
type Since time.Time

// Now implements Clock.
func (s Since) Now() time.Duration { return time.Since(time.Time(s)) }

// promptSleep is so short that it need not watch the context, which would cost more than a record does.
const promptSleep = 10 * time.Millisecond

// Await implements Clock.
func (s Since) Await(ctx context.Context, t time.Duration) bool {
	delay := t - s.Now()
	if delay >= promptSleep {
		return wait.Sleep(ctx, delay)
	}
	time.Sleep(delay)
	return true
}

// Pacer tells one sender when to send. Several senders share a schedule by taking turns, so that their records are evenly spaced.
type Pacer struct {
	Clock    Clock
	Start    time.Duration // of the schedule, on the clock
	Schedule Schedule      // nil: each record is due as soon as the one before has been handed over
	// Next is the number in the schedule of the sender's next record. Senders is how many take turns; 0 is one.
	Next, Senders int64
}

// Tick is the moment to send a record.
type Tick struct {
	Due time.Duration
	Now time.Duration // later than Due by how far the sender is behind
}

// Until yields a tick for each record that is due before an end, once it is due. A sender that is behind gets its ticks at once.
// The end is asked for before each record, so it may move. If the caller breaks, the record of that tick counts as not sent.
func (p *Pacer) Until(ctx context.Context, end func() time.Duration) iter.Seq[Tick] {
	return func(yield func(Tick) bool) {
		for ; ctx.Err() == nil; p.Next += p.step() {
			now := p.Clock.Now()
			due := now
			if p.Schedule != nil {
				due = p.Start + p.Schedule.Due(p.Next)
			}
			if due >= min(end(), Never) {
				return
			}
			if due > now {
				if !p.Clock.Await(ctx, due) {
					return
				}
				now = p.Clock.Now()
			}
			if !yield(Tick{Due: due, Now: now}) {
				return
			}
		}
	}
}

// At is an end that does not move.
func At(end time.Duration) func() time.Duration { return func() time.Duration { return end } }

func (p *Pacer) step() int64 { return max(p.Senders, 1) }

// Overdue counts the records of this sender that were due before a time, and have not been sent. Only a Ramp has such records.
func (p *Pacer) Overdue(before time.Duration) int64 {
	ramp, isRamp := p.Schedule.(*Ramp)
	if !isRamp {
		return 0
	}
	return max(0, ramp.DueBefore(before-p.Start)-p.Next+p.step()-1) / p.step()
}

// Skip drops the records that are overdue at a time.
func (p *Pacer) Skip(before time.Duration) { p.Next += p.Overdue(before) * p.step() }
