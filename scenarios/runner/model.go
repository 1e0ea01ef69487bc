package runner

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/verdict"
	"github.com/windtunnel/windtunnel/internal/scenario/estimate"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// BestScale is the smallest scale model of a scenario that is expected to hold; 1 if none is.
func BestScale(s *spec.Scenario) spec.Scale {
	if len(s.Clusters) > 0 {
		return 1
	}
	return estimate.BestScale(plan.Compile(s).Only(), 1<<30)
}

// saturated is the share of the load's time from which a broker's processor holds a model back.
const saturated = 0.8

// modelFlaws says in which ways a scale model has differed from the full size.
func (r *run) modelFlaws() (m verdict.Model) {
	s := r.Plan
	if m.Scale = s.Modelled.Scale; m.Scale <= 1 {
		return m
	}
	m.Gap, m.IdleTopic = estimate.Gap(s)
	m.QuietTopics, m.QuietGap, m.QuietTopic = estimate.Quiet(s)
	full := estimate.ProcessorShare(s)
	for _, id := range r.Brokers {
		processor := &r.recorder.Hosts[id].Usage.Processor
		const stretch = 10 * time.Second
		for from := time.Duration(0); from < s.Duration; from += stretch {
			span := history.Span{From: history.Origin.Add(from), To: history.Origin.Add(min(from+stretch, s.Duration))}
			if busy := processor.Mean(span); busy >= saturated && full < saturated*busy {
				m.Overload = max(m.Overload, busy)
			}
		}
	}
	m.Coarse, m.Better = estimate.Coarse(s), estimate.BestScale(s, m.Scale)
	return m
}
