package probe

import (
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// RecoveryPointMax is the limit of a scenario that states none. A mirror that keeps up is far less behind.
const RecoveryPointMax = 5 * time.Second

// regionSymptoms has the symptom of a miss for each metric that the user can limit in the drills of a region.
var regionSymptoms = map[string]SymptomKind{
	"recovery_point": Loss, "recovery_point_records": Loss, "lost_records": Loss, "skipped_records": Loss,
	"redelivered_records": Duplicates,
}

// ownRegionLimits are the scenario's limits on what a failover loses and repeats.
func (b *Bench) ownRegionLimits() []spec.Assertion {
	return lists.Filter(slices.Concat(b.Expect.DuringFault, b.Expect.Thresholds), func(a spec.Assertion) bool {
		return regionSymptoms[a.Metric] != "" && (a.Compare <= spec.LessOrEqual || a.Compare == spec.Equal && a.Limit == 0)
	})
}

func (b *Bench) regionLimits() []spec.Assertion {
	limits := b.ownRegionLimits()
	limitsLoss := func(a spec.Assertion) bool {
		return regionSymptoms[a.Metric] == Loss && a.Metric != "skipped_records"
	}
	if !slices.ContainsFunc(limits, limitsLoss) {
		limits = append(limits, atMost("recovery_point", RecoveryPointMax))
	}
	return limits
}

// assessRegion does not count the records that a mirror writes twice, since MirrorMaker promises no more than at least once.
func (o *Outcome) assessRegion() {
	r := o.Trial.Result
	for _, t := range r.Thresholds {
		if !t.Held && !t.Undecided && t.Value != nil {
			o.add(regionSymptoms[t.Metric], "%s is %s. The limit is %s.", t.Metric, t.Unit.Text(*t.Value), t.Unit.Text(t.Limit))
		}
	}
	for _, f := range r.Failovers {
		for _, g := range f.Groups {
			if g.Skipped > 0 && o.Trial.HasReason(reports.RecordsSkipped) {
				o.add(Loss, "After the failover, group %s never receives %s.", g.Group, plural.Of(g.Skipped, "record"))
			}
			if len(g.WithoutOffsets) > 0 && g.Redelivered > 0 {
				o.add(Duplicates, "After the failover, group %s reads %s again from the start.", g.Group, strings.Join(g.WithoutOffsets, ", "))
			} else if len(g.WithoutOffsets) > 0 {
				o.add(Loss, "After the failover, group %s has no offsets in %s, so it skips whatever it had not read yet.",
					g.Group, strings.Join(g.WithoutOffsets, ", "))
			}
		}
	}
}

// phasesPerSeed is how many runs stand for one seed where a limit on redeliveries is at stake.
const phasesPerSeed = 4

// inWorstPhase runs a drill. What a group reads again depends on the phase of the mirror's timers, so a few seeds could meet a
// limit by luck. Under such a limit, a sound failover is repeated with further seeds, and the worst run counts.
func (b *Bench) inWorstPhase(s *spec.Scenario, j Job, settle time.Duration) *Outcome {
	worst := b.runToOutcome(s, j, settle)
	limited := slices.ContainsFunc(s.Expect.Thresholds, func(a spec.Assertion) bool { return regionSymptoms[a.Metric] == Duplicates })
	for phase := uint64(1); limited && phase < phasesPerSeed && !worst.Unsound() && len(worst.Trial.Failovers) > 0; phase++ {
		next := *s
		next.Seed = spec.Seed(j.Seed + phase<<32)
		if o := b.runToOutcome(&next, j, settle); o.Unsound() || o.Trial.Records.Redelivered > worst.Trial.Records.Redelivered {
			worst = o
		}
	}
	return worst
}
