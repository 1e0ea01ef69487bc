package loadtest

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/reports"
)

// reportClock turns moments into seconds of a report.
type reportClock struct {
	origin time.Time
	end    float64
}

func (c reportClock) seconds(t time.Time) float64 {
	return min(max(t.Sub(c.origin).Seconds(), 0), c.end)
}

const (
	// stallMin is the shortest wait that counts as a stall. Shorter ones are latency.
	stallMin = time.Second
	// lanesMax is how many partitions, and how many brokers, get a lane.
	lanesMax = 24
)

func (p *Part) addStalls(r *reports.Result, c reportClock) {
	for _, name := range slices.Sorted(maps.Keys(p.Stalls)) {
		s := p.Stalls[name]
		r.Unavailability = append(r.Unavailability, reports.Unavailability{
			Partition: name, LongestSeconds: s.Produce.Length.Seconds(), FromSeconds: c.seconds(s.Produce.From),
			FetchLongestSeconds: s.Fetch.Length.Seconds(), FetchFromSeconds: c.seconds(s.Fetch.From),
		})
	}
}

func (p *Part) addTimeline(r *reports.Result, c reportClock) {
	if len(p.States.Partitions) == 0 {
		r.LoadTest.Unchecked = append(r.LoadTest.Unchecked, reports.UncheckedReplicas)
		return
	}
	var brokers, partitions []reports.Lane
	for _, name := range slices.Sorted(maps.Keys(p.States.Brokers)) {
		brokers = append(brokers, reports.Lane{Kind: reports.LaneNode, Name: name, Spans: c.spans(p.States.Brokers[name], brokerSpan)})
	}
	for _, name := range slices.Sorted(maps.Keys(p.States.Partitions)) {
		states := p.States.Partitions[name]
		lane := reports.Lane{Kind: reports.LanePartition, Name: name, Spans: c.spans(states, partitionSpan), Truncated: len(states) >= statesMax}
		lane.Marks = slices.Concat(c.mark(p.Stalls[name].Produce, reports.StateProduceStall), c.mark(p.Stalls[name].Fetch, reports.StateFetchStall))
		countChanges(r, lane.Spans)
		partitions = append(partitions, lane)
	}
	addUnderReplicated(r)
	r.Timeline = &reports.Timeline{ToSeconds: c.end}
	for _, lanes := range [][]reports.Lane{brokers, partitions} {
		slices.SortStableFunc(lanes, func(a, b reports.Lane) int {
			return cmp.Or(cmp.Compare(len(b.Marks), len(a.Marks)), cmp.Compare(len(b.Spans), len(a.Spans)), cmp.Compare(len(a.Name), len(b.Name)))
		})
		r.Timeline.Lanes = append(r.Timeline.Lanes, lanes[:min(len(lanes), lanesMax)]...)
		r.Timeline.LanesOmitted += max(0, len(lanes)-lanesMax)
	}
}

func (c reportClock) spans(states []State, describe func(State) reports.Span) (spans []reports.Span) {
	for i, state := range states {
		span := describe(state)
		span.FromSeconds, span.ToSeconds = c.seconds(state.From), c.end
		if i+1 < len(states) {
			span.ToSeconds = c.seconds(states[i+1].From)
		}
		if span.ToSeconds > span.FromSeconds {
			spans = append(spans, span)
		}
	}
	return spans
}

func brokerSpan(s State) reports.Span {
	if s.Leader < 0 {
		return reports.Span{State: reports.StateDown, Text: "the metadata does not list it"}
	}
	return reports.Span{State: reports.StateUp}
}

func partitionSpan(s State) reports.Span {
	span := reports.Span{State: reports.StateInSync}
	for _, id := range s.ISR {
		span.ISR = append(span.ISR, brokerName(id))
	}
	if s.Leader < 0 {
		span.State = reports.StateOffline
		return span
	}
	span.Leader = brokerName(s.Leader)
	if len(s.ISR) < s.Replicas {
		span.State = reports.StateUnderReplicated
	}
	return span
}

func (c reportClock) mark(s Stall, state reports.SpanState) []reports.Span {
	if s.Length < stallMin {
		return nil
	}
	return []reports.Span{{FromSeconds: c.seconds(s.From), ToSeconds: c.seconds(s.From.Add(s.Length)), State: state}}
}

// countChanges counts the elections and ISR changes of a partition, and the seconds in which it lacked a replica.
func countChanges(r *reports.Result, spans []reports.Span) {
	missing := func(names, from []string) int {
		return len(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(from, name) }))
	}
	counted := 0
	for i, span := range spans {
		if span.State != reports.StateInSync {
			for counted = max(counted, int(span.FromSeconds)); counted < int(math.Ceil(span.ToSeconds)); counted++ {
				r.Series[counted].UnderReplicated++
			}
		}
		if i == 0 {
			continue
		}
		before := spans[i-1]
		if span.Leader != "" && span.Leader != before.Leader {
			r.Elections++
		}
		r.ISRShrinks += missing(before.ISR, span.ISR)
		r.ISRExpands += missing(span.ISR, before.ISR)
	}
}

func addUnderReplicated(r *reports.Result) {
	longest := reports.Stall{What: reports.StallUnderReplicated}
	from := 0
	for i, point := range r.Series {
		if point.UnderReplicated == 0 {
			from = i + 1
		} else if length := float64(i + 1 - from); length > longest.LongestSeconds {
			longest.FromSeconds, longest.LongestSeconds = float64(from), length
		}
	}
	r.Stalls = append(r.Stalls, longest)
}
