package metric

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/phase"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// The states that after_heal can wait for.
const (
	inSyncReplicas   = "in_sync_replicas"
	preferredLeaders = "preferred_leaders"
	onlinePartitions = "online_partitions"
	stableGroups     = "stable_groups"
	consumerLag      = "consumer_lag"
	produceLatency   = "produce_latency"
)

// LapseMax is how long lag or latency may rise again, or a leader not know yet that it leads, without ending a
// recovery. A preferred leader election (leader.imbalance.check.interval.seconds after the boot) takes leaders and
// coordinators from healthy clients. A waiting commit then finds its new coordinator after a back-off of 100 ms,
// doubling up to a second while that one loads, and its consumer does not poll meanwhile. That is not the fault's
// doing, and over within two seconds.
const LapseMax = 2 * time.Second

// lagWithin is how long after the heal the lag must stay at its baseline to have recovered, unless after_heal says.
const lagWithin = time.Minute

// Recovery tracks one state that must be reached again after the last heal.
type Recovery struct {
	Want    spec.Recovery
	Reached clock.Instant // and held since; Never while it is not
	Lapsed  clock.Instant // when it was lost again; Never while it holds
	Lapses  int           // how often it was lost since, and back within LapseMax
}

// NewRecovery returns a state that has not been reached.
func NewRecovery(want spec.Recovery) Recovery {
	return Recovery{Want: want, Reached: clock.Never, Lapsed: clock.Never}
}

// Took is how long after the heal the state was reached for good; negative if it was not.
func (r *Recovery) Took(heal clock.Instant) time.Duration {
	if r.Reached == clock.Never || r.Lapsed != clock.Never {
		return -time.Second
	}
	return max(0, r.Reached.Sub(heal))
}

// Sample records whether the state holds now. A state that is lost again before the deadline has not been reached
// for good, however soon it is back.
func (r *Recovery) Sample(now, heal clock.Instant, holds bool) {
	switch name := r.Want.Name; {
	case holds && r.Reached == clock.Never:
		r.Reached, r.Lapsed, r.Lapses = now, clock.Never, 0
	case holds && r.Lapsed <= heal.Add(r.Want.Within):
		r.Reached, r.Lapsed = now, clock.Never
	case holds && r.Lapsed != clock.Never:
		r.Lapsed = clock.Never
		r.Lapses++
	case holds:
	case name == inSyncReplicas || name == preferredLeaders || name == stableGroups || r.Reached == clock.Never:
		r.Reached = clock.Never
	case r.Lapsed == clock.Never:
		r.Lapsed = now
	case now.Sub(r.Lapsed) >= LapseMax:
		r.Reached = clock.Never
	}
}

// Awaiting reports whether a state is missing that may still be reached in time.
func (s *Sampler) Awaiting() bool {
	heal, now := s.history.Faults.LastHeal(), s.history.Now()
	return slices.ContainsFunc(s.Recoveries, func(r Recovery) bool { return r.Reached == clock.Never && now <= heal.Add(r.Want.Within) })
}

// InLapse reports whether a state that had been reached is missing, but not yet for so long that it counts as lost.
func (s *Sampler) InLapse() bool {
	return slices.ContainsFunc(s.Recoveries, func(r Recovery) bool { return r.Reached != clock.Never && r.Lapsed != clock.Never })
}

// NeedsOnline reports whether Health.Online is used. Counting it takes a look at every leader.
func (s *Sampler) NeedsOnline() bool {
	return slices.ContainsFunc(s.Recoveries, func(r Recovery) bool { return r.Want.Name == onlinePartitions })
}

func (s *Sampler) holds(r *Recovery, h Health, p *reports.SeriesPoint) bool {
	reach := func(have, all int) bool { return int64(have)*1_000_000 >= int64(r.Want.Reach)*int64(all) }
	switch r.Want.Name {
	case inSyncReplicas:
		return reach(h.InSync, h.Replicas)
	case preferredLeaders:
		return reach(h.Preferred, h.Partitions)
	case onlinePartitions:
		return reach(h.Online, h.Partitions)
	case consumerLag:
		usual := s.baselineLag()
		if r == &s.Lag {
			usual = min(usual, s.steadyLagMax())
		}
		if r.Reached != clock.Never {
			usual *= 2 // the highest lag of one minute is exceeded now and then in five others
		}
		return p.Lag <= usual && !s.leaderless()
	case produceLatency:
		if h.LoadOver {
			return r.Reached != clock.Never // nothing is sent any more, so nothing changes
		}
		return p.Acked > 0 && r.latencyOf(h, p) <= 2*s.history.Produce.Sum(phase.Before).Quantiles().P99
	case stableGroups:
		return s.groupsStable() && !s.leaderless()
	}
	return false
}

// latencyOf returns the latency of a second that must be at its baseline. A garbage collection raises the p99 of its second, with or
// without a fault. Once the latency has recovered, only the median of such a second shows a relapse.
func (r *Recovery) latencyOf(h Health, p *reports.SeriesPoint) float64 {
	if h.HasPaused && r.Reached != clock.Never && r.Lapsed == clock.Never {
		return p.ProduceP50
	}
	return p.ProduceP99
}

// leaderless reports whether a running group reads a partition without a leader. Its lag is low then, and its members
// keep their partitions, but it has not recovered.
func (s *Sampler) leaderless() bool {
	return slices.ContainsFunc(s.history.Groups, func(g *history.Group) bool {
		_, running := g.Presence.Since(s.history.Now())
		return running && s.history.Leaderless(g)
	})
}

// steadySeconds is how many seconds of its load a group may be behind, and still count as keeping up.
const steadySeconds = 30

// steadyLagMax is the highest lag that can be a baseline. More is a backlog, even if it was there before the fault.
func (s *Sampler) steadyLagMax() int64 {
	return max(usualLag(s.history.Plan), steadySeconds*s.peakAcked*int64(len(s.history.Groups)))
}

// Backlogged reports whether a running group is behind by more than the usual lag now.
func (s *Sampler) Backlogged() bool {
	h := s.history
	return slices.ContainsFunc(h.Groups, func(g *history.Group) bool {
		lag, _, _ := h.Lag(g)
		return min(lag, h.Unread(g)) > usualLag(h.Plan)
	})
}

// baselineLag is the 99th percentile of the lag before the first fault, and at least the usual lag: those samples may
// all have fallen just after a poll, or at the start of a transaction.
func (s *Sampler) baselineLag() int64 {
	if len(s.baseline) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(s.baseline))
	return max(sorted[len(sorted)*99/100], usualLag(s.history.Plan))
}

// usualLag is the lag of groups that keep up: the records that producers with an arrival rate offer in a tenth of a
// second and, if their topic is read with read_committed, during a transaction.
func usualLag(s *plan.Cluster) (records int64) {
	w := &s.Workload
	for i := range w.Producers {
		p := &w.Producers[i]
		wait := time.Second / 10
		if slices.ContainsFunc(w.Consumers, func(c spec.Consumer) bool {
			return slices.ContainsFunc(c.Topics, p.Writes) && c.Settings.Isolation == clientconfig.ReadCommitted
		}) {
			wait += p.Transaction.Every
			mark.If(p.Transaction.Every > 0, "lag-of-a-transaction")
		}
		if plan.Executes[*spec.Replay](p) {
			mean, _ := s.ReplayedThroughput(p)
			records += int64(mean.Records * wait.Seconds())
		}
		if p.Rate().Per > 0 {
			records += p.Rate().Count * wait.Milliseconds() / p.Rate().Per.Milliseconds()
		}
	}
	return records
}

// groupForms is how long a starting group may take to form: the initial rebalance delay (3 s by default), and at
// most a session for a slow member.
const groupForms = 15 * time.Second

// groupsStable reports whether every partition has an owner in every group that runs and has had time to form.
func (s *Sampler) groupsStable() bool {
	now := s.history.Now()
	return !slices.ContainsFunc(s.history.Groups, func(g *history.Group) bool {
		since, running := g.Presence.Since(now)
		return g.Unowned > 0 && running && now.Sub(since) >= groupForms
	})
}
