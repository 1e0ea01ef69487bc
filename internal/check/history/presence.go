package history

import (
	"slices"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
)

// Span is a span of time.
type Span struct{ From, To clock.Instant }

// Presence is when the scenario has members of a group run. A group that is stopped waits for nothing.
type Presence []Span

// NewPresence is the union of the times of all consumers of a group.
func NewPresence(s *plan.Cluster, group string, origin clock.Instant) (p Presence) {
	for i := range s.Workload.Consumers {
		c := &s.Workload.Consumers[i]
		if c.Group != group {
			continue
		}
		from, end := origin.Add(c.StartAt), clock.Never
		if c.StartAt == 0 {
			from = JoinAt
		}
		if c.StopAt > 0 {
			end = origin.Add(c.StopAt)
		}
		for _, pause := range s.Absences(c) {
			if pause.For == 0 {
				end = min(end, origin.Add(pause.At))
				break
			}
			if at := origin.Add(pause.At); at > from {
				p = p.add(from, at)
			}
			from = max(from, origin.Add(pause.At+pause.For))
		}
		p = p.add(from, end)
	}
	return p
}

// add merges a span with those that it touches.
func (p Presence) add(from, to clock.Instant) Presence {
	out := Presence{}
	for _, s := range p {
		if s.To < from || s.From > to {
			out = append(out, s)
			continue
		}
		from, to = min(from, s.From), max(to, s.To)
	}
	return append(out, Span{from, to})
}

// Until cuts off everything after end.
func (p Presence) Until(end clock.Instant) (out Presence) {
	for _, s := range p {
		if s.From < end {
			out = append(out, Span{s.From, min(s.To, end)})
		}
	}
	return out
}

// Begun reports whether the group has been started.
func (p Presence) Begun(now clock.Instant) bool {
	return slices.ContainsFunc(p, func(s Span) bool { return s.From <= now })
}

// Over reports whether the group will never run again.
func (p Presence) Over(now clock.Instant) bool {
	return !slices.ContainsFunc(p, func(s Span) bool { return s.To > now })
}

// Since is when the group was last started, and whether it is meant to run now.
func (p Presence) Since(now clock.Instant) (from clock.Instant, running bool) {
	for _, s := range p {
		if s.From <= now {
			from = max(from, s.From)
			running = running || now < s.To
		}
	}
	return from, running
}
