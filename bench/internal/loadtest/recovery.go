package loadtest

import (
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	checked "github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/run/real/faultlog"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

const endedInOutage = "the load ended during an outage, so the recovery may have taken longer"

// addRecovery adds the outages, and the times in which the clients and the lag have recovered.
func (d *drill) addRecovery(r *reports.Result) {
	for i := range d.Seconds {
		for _, wait := range []Wait{d.Seconds[i].ProduceWait, d.Seconds[i].FetchWait} {
			d.faults.AddStall(checked.Span{From: clock.Instant(wait.From), To: clock.Instant(wait.To)})
		}
	}
	origin := instantOf(time.Unix(d.Seconds[0].Unix, 0))
	for _, o := range d.faults.Outages() {
		r.Outages = append(r.Outages, reports.Outage{FromSeconds: o.From.Sub(origin).Seconds(), ToSeconds: o.To.Sub(origin).Seconds()})
	}
	if r.RTOSeconds = d.faults.LongestOutage().Length().Seconds(); d.endsInOutage() {
		r.NotChecked = append(r.NotChecked, "the recovery time: "+endedInOutage+".")
	}
	if len(d.Progress) > 0 {
		lag := d.follow(spec.Recovery{Name: "consumer_lag"}, d.lagIsUsual())
		r.LagRecoverySeconds = lag.Took(d.faults.LastHeal()).Seconds()
	}
}

func (d *drill) endsInOutage() bool {
	end := clock.Instant(d.Sending.To).Add(-stallMin)
	return slices.ContainsFunc(d.faults.Outages(), func(o checked.Span) bool { return o.To >= end })
}

// condition reports whether a state of after_heal holds in a second.
type condition func(s *Second, r *metric.Recovery) bool

// measureRecovery returns how long after the last heal a state of after_heal came back for good.
func (d *drill) measureRecovery(x *faultlog.Expectation) figure {
	var holds condition
	switch x.Metric {
	case "consumer_lag":
		holds = d.lagIsUsual()
	case "produce_latency":
		holds = d.latencyIsUsual()
	case "in_sync_replicas":
		holds = d.reaches(x.ReachPPM, func(s State) (int, int) { return len(s.ISR), s.Replicas })
	case "online_partitions":
		holds = d.reaches(x.ReachPPM, func(s State) (int, int) { return oneIf(s.Leader >= 0), 1 })
	case "preferred_leaders":
		holds = d.reaches(x.ReachPPM, func(s State) (int, int) { return oneIf(s.IsPreferred), 1 })
	default:
		return notMeasurable
	}
	if holds == nil {
		return nothingToMeasure
	}
	want := spec.Recovery{Name: x.Metric, Within: time.Duration(x.Limit * float64(time.Second))}
	heal, recovery := d.faults.LastHeal(), d.follow(want, holds)
	if took := recovery.Took(heal); took >= 0 {
		return figure{value: took.Seconds()}
	}
	if clock.Instant(d.Sending.To) < heal.Add(want.Within) {
		return figure{doubt: "the load ended before the state was back, and before its time was up; let the load last longer"}
	}
	return figure{value: math.Inf(1)}
}

func (d *drill) follow(want spec.Recovery, holds condition) *metric.Recovery {
	heal, recovery := d.faults.LastHeal(), metric.NewRecovery(want)
	for i := range d.Seconds {
		if s := &d.Seconds[i]; s.end() > heal && holds != nil {
			recovery.Sample(s.end(), heal, holds(s, &recovery))
		}
	}
	return &recovery
}

// lagIsUsual compares the lag with its baseline, as a simulation does. It is nil without consumers before the first fault.
func (d *drill) lagIsUsual() condition {
	before := d.lagIn(phase.Before)
	if before.TotalCount() == 0 {
		return nil
	}
	tenthOfASecond := int64(d.Sending.rate(d.Records.Acked) / 10)
	usual := max(before.Quantile(99), tenthOfASecond)
	return func(s *Second, r *metric.Recovery) bool {
		if r.Reached != clock.Never { // the highest lag of one minute is exceeded now and then in five others
			return s.Lag <= 2*usual
		}
		return s.Lag <= usual
	}
}

// latencyIsUsual allows twice the p99 from before the first fault, as a simulation does. It is nil without such records.
func (d *drill) latencyIsUsual() condition {
	before := d.produce.Sum(phase.Before).Quantiles()
	if before.Count == 0 {
		return nil
	}
	return func(s *Second, r *metric.Recovery) bool {
		if isLoadOver := s.end() > clock.Instant(d.Sending.To); isLoadOver {
			return r.Reached != clock.Never
		}
		return s.Acked > 0 && unpack(s.Produce).millisAt(0.99) <= 2*before.P99
	}
}

// reaches adds up what count returns for each partition of the test. It is nil if k6 has never got the metadata.
func (d *drill) reaches(ppm int64, count func(State) (have, all int)) condition {
	if len(d.States.Partitions) == 0 {
		return nil
	}
	return func(s *Second, _ *metric.Recovery) bool {
		var have, all int64
		for _, states := range d.States.Partitions {
			next, _ := slices.BinarySearchFunc(states, time.Unix(s.Unix+1, 0), func(s State, t time.Time) int { return s.From.Compare(t) })
			if next > 0 {
				own, of := count(states[next-1])
				have, all = have+int64(own), all+int64(of)
			}
		}
		return all > 0 && have*1_000_000 >= ppm*all
	}
}

func oneIf(isTrue bool) int {
	if isTrue {
		return 1
	}
	return 0
}
