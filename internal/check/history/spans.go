package history

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
)

// Length is how long a span lasts.
func (s Span) Length() time.Duration { return s.To.Sub(s.From) }

// longStallsMax bounds the long stalls whose times one Stall keeps.
const longStallsMax = 8

// StallSpans are the times of the stalls that a report explains.
type StallSpans struct {
	InFault, Outside Span   // those that set the Stall's fields of the same names
	Long             []Span // the longest of those that lasted StallMin more than the clients' own wait
}

// note keeps the time of a stall, of which in lay within faults. The Stall has been updated already.
func (s *Stall) note(span Span, in time.Duration, ofFault bool) {
	if s.Spans == nil {
		s.Spans = new(StallSpans)
	}
	x, d := s.Spans, span.Length()
	if ofFault && d == s.InFault {
		x.InFault = span
	}
	if d-in == s.Outside {
		x.Outside = span
	}
	if d < StallMin+s.own {
		return
	}
	at, _ := slices.BinarySearchFunc(x.Long, d, func(other Span, d time.Duration) int { return int(d - other.Length()) })
	x.Long = slices.Insert(x.Long, at, span)
	x.Long = x.Long[:min(len(x.Long), longStallsMax)]
}

// Since is when the current stall began.
func (s *Stall) Since() clock.Instant { return max(s.last, s.since) }

// AckedAt is when the partition last acknowledged a record.
func (a *availability) AckedAt() clock.Instant { return a.Produce.last }

// Refused reports whether the last record that was given up had been refused whatever the state of the cluster.
func (a *availability) Refused() bool { return a.refused }

// Position is where the group continues to read.
func (x *GroupPartition) Position() int64 { return x.position() }

// Owner is the member that reads the partition: in a share group the first one. killed is set if its process is gone.
func (x *GroupPartition) Owner() (reader int32, killed, found bool) {
	if len(x.assigned) > 0 {
		return x.assigned[0], false, true
	}
	return x.owner.reader, x.owner.killed, x.owner.reader != noOwner
}
