package check

import (
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/lab/labtest"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Goal: acks=all ends a loss, and hides failed sends. The setting that the run blames for those is named only if it is a producer's,
// ends them by itself, is not in the cure already, and has been shown to do no harm.
func TestWhichMaskedWeaknessIsNamed(t *testing.T) {
	const linger = labtest.Producer + "linger.ms"
	for name, c := range map[string]struct {
		blamed, value string
		helps, harms  bool
		findings      int
	}{
		"it helps":          {linger, "50", true, false, 2},
		"it does not help":  {linger, "50", false, false, 1},
		"the time ends":     {linger, "50", true, false, 1},
		"it harms":          {linger, "50", true, true, 1},
		"it is in the cure": {labtest.Producer + "acks", "all", true, false, 1},
		"it is a topic's":   {"topics.orders.config.segment.ms", "86400000", true, false, 1},
	} {
		stopped := false
		o := faked(func(s *spec.Scenario, r *reports.Result) {
			isChanged := s.Workload.Producers[0].Settings.LingerMillis == 50 || s.Topics[0].Settings.SegmentMillis == 86400000
			switch {
			case s.Name == "slow-disk" && hasWeakAcks(s) && isChanged && c.helps:
				r.Records.Lost = 1
			case s.Name == "slow-disk" && hasWeakAcks(s):
				r.Records.Lost, r.ProduceErrors = 1, 1
			case s.Name == "broker-hang" && isChanged && c.harms:
				r.Stuck = []reports.Stuck{{}}
			case isChanged && name == "the time ends":
				stopped = true
			}
		}, "slow-disk")
		o.GuardDrills = optionsFor(1, "broker-hang").Drills
		o.Lab.Parallel, o.Lab.Stopped = 1, func() bool { return stopped }
		engine := o.Lab.Engine
		o.Lab.Engine = func(s *spec.Scenario, run runner.Options) (*runner.Outcome, error) {
			out, err := engine(s, run)
			out.Candidates = []reports.Candidate{labtest.Candidate(reports.GroundsBlamed, c.blamed, c.value)}
			return out, err
		}
		r := findRisks(small(acksOne), o).Report
		isWrong := func(f Finding) bool {
			return f.Cure == nil || f.ID != "acks:shop" && !strings.Contains(f.Effect, "fail to deliver")
		}
		if len(r.Findings) != c.findings || slices.ContainsFunc(r.Findings, isWrong) {
			t.Errorf("%s:\n%s", name, textOf(&r))
		}
	}
}
