package real

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/journal"
)

// Limits say how long a stretch of a scenario lasts in a shortened one. Kafka's
// own times (sessions, replica lag) are left alone, and so a fault must last
// longer than they do.
type Limits struct {
	Quiet time.Duration // a stretch in which no fault begins, holds or ends
	Fault time.Duration // a stretch in which one holds
}

// DefaultLimits leave room for a session to end and an election to follow.
func DefaultLimits() Limits { return Limits{Quiet: 15 * time.Second, Fault: 30 * time.Second} }

// stretch is a span of the scenario's time in which nothing changes.
type stretch struct{ from, length, short time.Duration }

// scale maps the scenario's time to the shortened one.
type scale []stretch

func (s scale) at(t time.Duration) time.Duration {
	var sum time.Duration
	for _, part := range s {
		if t < part.from+part.length {
			return sum + time.Duration(float64(t-part.from)*float64(part.short)/float64(part.length))
		}
		sum += part.short
	}
	return sum
}

// span maps a span of the scenario's time.
func (s scale) span(from, length time.Duration) (time.Duration, time.Duration) {
	begin := s.at(from)
	return begin, s.at(from+length) - begin
}

// scaleOf cuts the scenario's time where something begins or ends, and each stretch to
// its limit.
func scaleOf(s *scenarios.Scenario, l Limits) (parts scale) {
	points := []time.Duration{0, s.Duration}
	for i := range s.Timeline {
		points = append(points, s.Timeline[i].At, s.Timeline[i].End())
	}
	slices.Sort(points)
	points = slices.Compact(points)
	for i := 1; i < len(points) && points[i-1] < s.Duration; i++ {
		p := stretch{from: points[i-1], length: min(points[i], s.Duration) - points[i-1]}
		p.short = min(p.length, l.Quiet)
		if slices.ContainsFunc(s.Timeline, func(e scenarios.Event) bool { return e.At <= p.from && p.from < e.End() }) {
			p.short = min(p.length, l.Fault)
		}
		if slices.ContainsFunc(s.Timeline, func(e scenarios.Event) bool { return e.Operator != "" && e.At == p.from }) {
			p.short = p.length // an operator's work takes as long as it takes
		}
		parts = append(parts, p)
	}
	return parts
}

// Shorten returns the scenario with its long stretches cut to the limits, and a
// sentence that says so; the scenario itself when it is short enough. Both
// worlds then run what is returned. Faults that come closer together may take claims
// away: then the stretches are longer, so that what is promised stays.
func Shorten(s *scenarios.Scenario, l Limits) (short *scenarios.Scenario, note string) {
	for {
		short, note = shorten(s, l)
		if short == s || slices.Equal(claimsMade(s), claimsMade(short)) {
			return short, note
		}
		l.Quiet, l.Fault = 2*l.Quiet, 2*l.Fault
	}
}

// claimsMade are the claims that a scenario's configuration allows, by name and topics.
func claimsMade(s *scenarios.Scenario) (made []string) {
	for _, c := range s.Claims(journal.CleanerPass) {
		if c.Made {
			made = append(made, strings.Join(append([]string{c.Name}, c.Topics...), " "))
		}
	}
	return made
}

func shorten(s *scenarios.Scenario, l Limits) (short *scenarios.Scenario, note string) {
	scaled := scaleOf(s, l)
	to := scaled.at(s.Duration)
	if to == s.Duration {
		return s, ""
	}
	c := *s
	c.Duration = to
	c.Timeline = slices.Clone(s.Timeline)
	for i := range c.Timeline {
		e := &c.Timeline[i]
		_, e.RestartAfter = scaled.span(e.At, e.RestartAfter)
		_, e.DownFor = scaled.span(e.At, e.DownFor)
		_, e.Age = scaled.span(e.At-e.Age, e.Age)
		_, e.ByDuration = scaled.span(e.At-e.ByDuration, e.ByDuration)
		e.At, e.For = scaled.span(e.At, e.For)
	}
	// What must have happened shrinks with the time in which it can.
	for _, least := range []*int64{&c.Expect.Minimums.Acked, &c.Expect.Minimums.Delivered, &c.Expect.Minimums.Compacted} {
		*least = int64(float64(*least) * to.Seconds() / s.Duration.Seconds())
	}
	c.Workload.Producers = slices.Clone(s.Workload.Producers)
	for i := range c.Workload.Producers {
		p := &c.Workload.Producers[i]
		p.StartAt, p.For = scaled.span(p.StartAt, p.For)
		p.Stages = slices.Clone(p.Stages)
		end := time.Duration(0) // of the stages before
		for j := range p.Stages {
			stage := &p.Stages[j]
			begin := end
			end += stage.Duration
			_, stage.Duration = scaled.span(begin, stage.Duration)
		}
	}
	if most := c.OffersMost(); float64(c.Expect.Minimums.Acked) > most {
		c.Expect.Minimums.Acked = int64(most) // where the load is, more has been cut than elsewhere
	}
	c.Workload.Consumers = slices.Clone(s.Workload.Consumers)
	for i := range c.Workload.Consumers {
		k := &c.Workload.Consumers[i]
		k.StartAt, k.StopAt = scaled.at(k.StartAt), scaled.at(k.StopAt)
		k.Pauses, k.Stalls = slices.Clone(k.Pauses), slices.Clone(k.Stalls)
		for _, windows := range [][]scenarios.Window{k.Pauses, k.Stalls} {
			for j := range windows {
				windows[j].At, windows[j].For = scaled.span(windows[j].At, windows[j].For)
			}
		}
	}
	return &c, fmt.Sprintf("Time is shortened: %v of the scenario run in %v. Quiet periods last at most %v and faults at most %v; Kafka's timeouts are unchanged.",
		s.Duration, to.Round(time.Millisecond), l.Quiet, l.Fault)
}
