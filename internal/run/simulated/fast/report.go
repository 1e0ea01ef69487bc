package fast

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/reports"
)

// Blur returns by how much bursts can have changed the run's measurements.
func (p *Pacer) Blur() metric.Blur {
	if p.cluster.History.Resampler == nil {
		return metric.Blur{}
	}
	return metric.Blur{
		Time: p.burst, Records: int64(totalRate(p.cluster.Plan) * p.burst.Seconds()), Resampled: p.samples.replaced,
		Detailed: p.detailed[sturdy].within,
	}
}

// spansMax bounds the stretches of a lane.
const spansMax = 500

// Describe says in a result that the run was fast, and shows on its timeline when it was in full detail.
func (p *Pacer) Describe(res *reports.Result) {
	res.Fast, res.Bursts = true, &reports.Bursts{DetailShare: 1}
	s := p.cluster.Plan
	end := min(history.Origin.Add(s.Duration), p.cluster.History.Now())
	all := stretches{{From: history.Origin, To: end}}
	for _, c := range []class{fragile, sturdy} { // the last that has producers is in detail least
		for i := range p.producers {
			if p.producers[i].class == c {
				res.Bursts.Producers++
				all = p.detailed[c]
			}
		}
	}
	lane, detail := reports.Lane{Kind: reports.LaneDetail, Name: "producers", Truncated: len(all) > spansMax}, time.Duration(0)
	add := func(from, to clock.Instant, state reports.SpanState) {
		if from < to && len(lane.Spans) < 2*spansMax {
			lane.Spans = append(lane.Spans, reports.Span{FromSeconds: history.Seconds(from), ToSeconds: history.Seconds(to), State: state})
		}
	}
	at := history.Origin
	for _, x := range all {
		add(at, min(x.From, end), reports.StateBursts)
		at = min(x.To, end)
		add(x.From, at, reports.StateFullDetail)
		detail += max(0, at.Sub(x.From))
	}
	add(at, end, reports.StateBursts)
	if res.Bursts.Producers > 0 {
		res.Bursts.Seconds, res.Bursts.DetailShare = p.burst.Seconds(), float64(detail)/float64(max(1, end.Sub(history.Origin)))
	}
	if res.Timeline != nil {
		res.Timeline.Lanes = append(res.Timeline.Lanes, lane)
	}
}
