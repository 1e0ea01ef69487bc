package capacity

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// RebuildMax is the longest time for which a cluster may have a replica too few.
const RebuildMax = 24 * time.Hour

// SafeRebuildSeconds is the longest projected rebuild that surely ends within a limit; 0 stands for RebuildMax.
// A projection can be 14 % too short (docs/start/trust.md).
func SafeRebuildSeconds(limit time.Duration) float64 {
	return 0.86 * cmp.Or(limit, RebuildMax).Seconds()
}

// fetchesMin is the fewest full fetches from which a rate is taken.
const fetchesMin = 12

// runRebuild empties the broker with the most data. The broker fails before the load starts, so that the clients begin without a backlog.
func (a *assessor) runRebuild(r *Result, budget float64) error {
	r.Title = "a broker is rebuilt at the peak"
	base := withWholeReplicas(a.atPeak(1))
	retained, assumed, err := a.copiedByFollower()
	if err != nil {
		return err
	}
	ofCopied := func(amount func(name string) float64) []float64 {
		return heldBy(base, func(t *spec.Topic) float64 {
			if t.ReplicationFactor == 1 {
				return 0
			}
			return amount(t.Name)
		})
	}
	held := ofCopied(func(name string) float64 { return retained[name] })
	index := slices.Index(held, slices.Max(held))
	if held[index] == 0 {
		return drill.NotApplicable("no broker has data that it could copy from another")
	}
	// A leader waits for a returning follower that was caught up within replica.lag.time.max.ms. No new machine is there so soon.
	lagSeconds := int(min(base.Cluster.Brokers.Settings.ReplicaLagTimeMaxMillis, 180_000) / 1000)
	victim, loadFrom := brokersOf(base)[index], max(lagSeconds, fencingSeconds(base)+groupsReady)
	w := &work{bytes: held[index], gainMax: gainMaxOf(base, victim), from: loadFrom + loadReady}
	w.bytesMin = fetchesMin * float64(base.Cluster.Brokers.Settings.ReplicaFetchResponseMaxBytes)
	w.inflow = ofCopied(func(name string) float64 { return base.WrittenTo(name).Bytes })[index]
	if throttle := float64(base.Cluster.Brokers.Settings.FollowerThrottledRate); throttle > w.inflow {
		w.gainMax = min(w.gainMax, 2*(throttle-w.inflow))
	}
	w.left = missingBytes
	w.prepare = func(share, gain float64, seconds int) (setup, error) {
		s := drill.Steady(base)
		s.Cluster.Brokers.StartTime = &spec.Range{}
		for i, t := range base.Topics {
			if t.ReplicationFactor > 1 {
				a.addHistory(s, i, share*retained[t.Name])
			}
		}
		shrinkCaches(s, share, 2*w.inflow+gain)
		s, err := withTimeline(s, Rebuild, w.from+seconds+2,
			fmt.Sprintf("{ at: 0s, for: %ds, fault: kill, target: { node: %s } }", w.from, victim.Name),
			fmt.Sprintf("{ at: 1s, fault: disk, target: { node: %s }, lose: true }", victim.Name))
		return setup{scenario: s, loadFrom: loadFrom}, err
	}
	r.BytesAssumed = assumed
	ends, err := a.runWork(r, w, budget)
	switch {
	case err != nil:
	case !ends:
		r.fail(NeverEnds, fmt.Sprintf("The rebuild of %s never ends: the broker copies no more than the %s/s that producers write to it.",
			victim.Name, reports.BytesText(int64(w.inflow))))
	case r.Seconds > cmp.Or(a.RebuildMax, RebuildMax).Seconds():
		r.fail(TooLong, fmt.Sprintf("The cluster has a replica too few for %s, while %s copies %s.",
			DurationText(r.Seconds), victim.Name, reports.BytesText(r.Bytes)))
	}
	return err
}

// missingBytes is what the replicas outside the ISR have still to copy. It is above 0 until all of them have joined.
func missingBytes(x *run, second int) float64 {
	return float64(x.samples[second].MissingBytes+int64(min(x.samples[second].UnderReplicated, 1))) * x.scale
}

// addHistory gives the topic at some index its data. If the topic's readers rule out a history, an idle twin gets the data.
func (a *assessor) addHistory(s *spec.Scenario, index int, bytes float64) {
	stated := a.stated.Topics[index]
	if !s.AllowsHistory(&s.Topics[index]) || stated.Implied {
		twin := s.Topics[index]
		twin.Name, twin.Implied = fmt.Sprintf("history-of-topic-%d", index+1), false
		s.Topics, index = append(s.Topics, twin), len(s.Topics)
	}
	t := &s.Topics[index]
	setHistory(s, t, bytes, stated.History)
	// A run that outlasts the retention must also free the disks. A history of the last minute would stay beside all new records.
	if retention := wholeOf(t).retention(); a.Whole && t.History.Size > 0 && retention < wholeSecondsMax {
		t.History.Age = time.Duration(retention) * time.Second
	}
}
