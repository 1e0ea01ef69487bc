package loadtest

import (
	"slices"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a figure that is only a bound decides a threshold only where the true value cannot change the outcome.
func TestBoundsDecideOnlyWhatTheyShow(t *testing.T) {
	upper, lower := figure{value: 5, isUpperBound: true}, figure{value: 5, isLowerBound: true}
	for _, c := range []struct {
		figure          figure
		compare         reports.Relation
		limit           float64
		held, undecided bool
	}{
		{upper, "<", 9, true, false},
		{upper, "<", 3, false, true},
		{upper, ">", 3, false, true},
		{lower, "<", 3, false, false},
		{lower, "<", 9, false, true},
		{lower, ">", 9, false, true},
	} {
		got := reports.Threshold{Compare: c.compare, Limit: c.limit}
		if decide(&got, c.figure); got.Held != c.held || got.Undecided != c.undecided {
			t.Errorf("%+v gave %+v", c, got)
		}
	}
}

// Goal: a threshold does not hold if the test has not measured it, or if the state that it waits for does not come back.
func TestThresholdsThatMustNotHold(t *testing.T) {
	const (
		lagIsBack     = `after_heal: { consumer_lag: { reach: baseline, within: 2s } }`
		latencyIsBack = `after_heal: { produce_latency: { reach: baseline, within: 2s } }`
		allOnline     = `after_heal: { online_partitions: { reach: 100%, within: 2s } }`
		noLoss        = `thresholds: { lost_records: { count: "==0" } }`
	)
	recorded, began := outage(t)
	from := func(second int64, change func(*Second)) func(*Part) {
		return func(p *Part) {
			for i := range p.Seconds {
				if p.Seconds[i].Unix >= began.Unix()+second {
					change(&p.Seconds[i])
				}
			}
		}
	}
	var slow Buckets
	slow.Record(300*time.Millisecond, 10)
	noConsumers := func(p *Part) { p.Progress = nil }
	noRecords := from(0, func(s *Second) { s.Produce, s.Failed = nil, nil })
	states := func(s ...State) func(*Part) {
		return func(p *Part) { p.States.Partitions = map[string][]State{"orders-0": s} }
	}
	for _, c := range []struct {
		name, expect string
		change       func(*Part)
		undecided    bool
	}{
		{"no consumers", `during_fault: { fetch_unavailability: { per_partition: "max<=1s" } }`, noConsumers, true},
		{"no consumers", `thresholds: { consumer_lag: "max<100" }`, noConsumers, true},
		{"no consumers", lagIsBack, noConsumers, true},
		{"no records", `thresholds: { produce_errors: { count: "==0" } }`, noRecords, true},
		{"no records", `thresholds: { produce_latency: "max<200ms" }`, noRecords, true},
		{"no records", `thresholds: { produce_unavailability: { per_partition: "max<=5s" } }`, noRecords, true},
		{"no records", latencyIsBack, noRecords, true},
		{"no metadata", allOnline, func(p *Part) { p.States.Partitions = nil }, true},
		{"no final read", noLoss, func(p *Part) { p.Checked = false }, true},
		{"unverified records", noLoss, func(p *Part) { p.Checks[0].Partitions = map[int32]audit.Counts{0: {Acked: 9, Unverified: 1}} }, true},
		{"an outage at the end", `thresholds: { recovery_time: "max<=5s" }`, func(p *Part) {
			p.Sending.To = began.Add(14 * time.Second).UnixNano()
		}, true},
		{"lag that stays", lagIsBack, from(15, func(s *Second) { s.Lag = 1000 }), false},
		{"lag that comes again", lagIsBack, from(20, func(s *Second) { s.Lag = 1000 }), false},
		{"latency that stays", latencyIsBack, from(15, func(s *Second) { s.Produce = slow.Pack() }), false},
		{"no acknowledgements", latencyIsBack, from(15, func(s *Second) { s.Acked, s.Produce = 0, nil }), false},
		{"no leader", allOnline, states(State{From: began, Leader: -1}), false},
		{"metadata only after the test", allOnline, states(State{From: began.Add(time.Hour), Leader: 1}), false},
	} {
		part := *recorded
		part.Seconds, part.Checks = slices.Clone(part.Seconds), slices.Clone(part.Checks)
		c.change(&part)
		part.Faults = killAt(t, began, 10, c.expect)
		if r := part.Result(); r.Verdict == reports.Pass || r.Thresholds[0].Held || r.Thresholds[0].Undecided != c.undecided {
			t.Errorf("%s, %s: %s with %+v", c.name, c.expect, r.Verdict, r.Thresholds[0])
		}
	}
	log := killAt(t, began, 10, `thresholds: { produce_latency: "p50<200ms" }`)
	log.Faults = nil
	equal(t, "a timeline without a fault", resultWith(t, recorded, log).Verdict, reports.Inconclusive)
}

// Goal: a test is not called linearizable if several partitions are not, or if it has no records.
func TestConclusionOnAllPartitions(t *testing.T) {
	violated := reports.PartitionCheck{Status: reports.CheckViolated}
	for want, l := range map[reports.CheckStatus]*reports.Linearizability{
		reports.CheckViolated: {Records: 1, Others: []reports.PartitionCheck{violated, violated}},
		reports.CheckNotRun:   {},
	} {
		got, _ := (&Part{Checked: true}).concludeLinearizability(l)
		equal(t, "status", got, want)
	}
}
