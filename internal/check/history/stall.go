package history

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// StallMin is how long a wait must last to count towards the recovery time. A shorter one is a slow request.
const StallMin = time.Second

// Stall measures the longest time in which something was waited for and did not happen: a partition had records
// offered and acknowledged none, or a group had records to read and received none.
//
//	idle --Wait--> waiting --Done--> idle
type Stall struct {
	waiting bool
	since   clock.Instant // while waiting
	last    clock.Instant // of the last Done
	// own is how long the clients themselves cause the wait: producers linger, and consumers process what
	// they have received. That is no outage.
	own time.Duration
	// startedAt is when the scenario last started the clients that wait. An earlier fault has not caused their first wait.
	startedAt clock.Instant
	// ofClients is set if producers or consumers wait for records. Only their stalls are outages.
	ofClients bool

	Longest  time.Duration
	From     clock.Instant // when the longest began
	HeldUpBy string        // Batch.HeldUpBy, if it accounts for more than a third of the longest
	// InFault is the longest stall that overlaps a fault or is attributed to one, Outside the longest part of a stall outside faults.
	InFault, Outside time.Duration
	// Aftermath is the longest part outside faults of a stall that is attributed to a fault.
	Aftermath time.Duration
	// MetFault is set if any stall overlapped a fault.
	MetFault bool
	// Unending is set if the run ended during a stall.
	Unending bool
	Spans    *StallSpans // nil before the first stall
}

// Wait records that something has been waited for since an instant.
func (s *Stall) Wait(since clock.Instant) {
	if !s.waiting || since < s.since {
		s.waiting, s.since = true, since
	}
}

// Waiting reports whether something is waited for now.
func (s *Stall) Waiting() bool { return s.waiting }

// Done records that what was waited for has happened.
func (s *Stall) Done(now clock.Instant, f *Faults) {
	if s.waiting {
		s.record(max(s.last, s.since), now, f)
	}
	s.last, s.waiting = now, false
}

// Set records whether a bad state holds now. Time before the scenario does not count.
func (s *Stall) Set(bad bool, now clock.Instant, f *Faults) {
	if bad {
		s.Wait(max(now, Origin))
	} else {
		s.Done(now, f)
	}
}

// Close ends the measurement. What is still waited for has never happened, unless it has been possible again since
// back and no client has tried.
func (s *Stall) Close(now, back clock.Instant, f *Faults) {
	if from := max(s.last, s.since); s.waiting && now.Sub(from) >= StallMin+s.own {
		s.Unending = back == clock.Never
		if w := s.cause(from, now, f); w != nil && s.ofClients && !s.Unending {
			w.addStall(Span{from, back})
		}
	}
	s.Done(now, f)
}

func (s *Stall) cause(from, to clock.Instant, f *Faults) *Window {
	if from == s.startedAt && f.Overlap(from, to) == 0 {
		mark.Hit("group-that-begins-after-the-heal")
		return nil
	}
	return f.cause(from, to)
}

// prolongOutage makes the outage that a stall belongs to, if there is one, last until an instant.
func (s *Stall) prolongOutage(stall Span, until clock.Instant, f *Faults) {
	if w := s.cause(stall.From, stall.To, f); w != nil && s.ofClients && stall.Length() >= StallMin+s.own {
		w.addStall(Span{stall.From, until})
	}
}

func (s *Stall) record(from, now clock.Instant, f *Faults) {
	d := now.Sub(from)
	if d > s.Longest {
		s.Longest, s.From, s.HeldUpBy = d, from, ""
	}
	if d < StallMin && s.MetFault && d <= s.InFault && d <= s.Outside {
		return // most waits change nothing
	}
	in := f.Overlap(from, now)
	ofFault := in > 0
	s.MetFault = s.MetFault || ofFault
	if w := s.cause(from, now, f); w != nil && d >= StallMin+s.own {
		ofFault = true
		s.Aftermath = max(s.Aftermath, d-in-s.own)
		if s.ofClients {
			w.addStall(Span{from, now})
		}
	}
	if ofFault {
		s.InFault = max(s.InFault, d)
	}
	s.Outside = max(s.Outside, d-in)
	s.note(Span{from, now}, in, ofFault)
}
