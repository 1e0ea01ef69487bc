package experiment

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/advisor/internal/advice"
	"github.com/windtunnel/windtunnel/advisor/internal/lab/labtest"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

const timeout, linger = labtest.Producer + "request.timeout.ms", labtest.Producer + "linger.ms"

// misled stalls for the request timeout if a broker is killed, and its cause blames linger.ms.
func misled() *labtest.Toy {
	return &labtest.Toy{
		Stall: func(s *spec.Scenario, seed uint64) float64 {
			if !slices.ContainsFunc(s.Timeline, func(e spec.Event) bool { return e.Verb() == "kill" }) {
				return 0
			}
			return float64(s.Workload.Producers[0].Settings.RequestTimeoutMillis)/1000 + float64(seed%3)
		},
		Cause: reports.Cause{
			Kind: reports.CauseBatching, Text: "It waited.",
			Setting: &reports.Setting{Name: "linger.ms", Path: linger, Value: "5", Try: []string{"0"}},
		},
		Candidates: []reports.Candidate{
			labtest.Candidate(reports.GroundsBlamed, linger, "0"),
			labtest.Candidate(reports.GroundsConsulted, labtest.Producer+"batch.size", "1"),
			labtest.Candidate(reports.GroundsMet, timeout, "3000"),
		},
	}
}

func tested(t *testing.T, toy *labtest.Toy, parallel int, budget uint64) *reports.Result {
	t.Helper()
	out, err := toy.Run(scenariotest.Parse(t, labtest.Source), runner.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	Run(toy.Lab(parallel), &advice.Guard{}, out, budget)
	out.Result.SetSweeps("toy.yaml")
	return out.Result
}

// Goal: a setting that does not help is dropped for one that does, and the event that the symptom needs is named.
func TestWrongAdviceIsReplaced(t *testing.T) {
	r := tested(t, misled(), 1, DefaultBudget)
	c := r.Causes[0]
	want := &reports.Tested{
		Change: reports.Change{Path: timeout, Value: "3000"}, With: []reports.Change{}, Passes: true, Cost: "It costs 3000.",
		Text: "Set request.timeout.ms=3000.", Advised: true,
		Effect: reports.Effect{Figure: "the stall", Unit: reports.UnitSeconds, Before: 31, After: 4, Better: 9, Seeds: 9},
	}
	if diff := cmp.Diff(want, c.Tested); diff != "" {
		t.Error(diff)
	}
	if len(c.Dropped) != 1 || len(c.Needs) != 1 || c.Needs[0].Path != "timeline.1" || c.Untested || r.Verdict != reports.Fail {
		t.Errorf("%+v", c)
	}
	if c.Trigger != "The failure happens only with the crash at 10 s." || !strings.HasSuffix(c.Weakness, "is 30000 for producer shop.") {
		t.Errorf("%s %s", c.Trigger, c.Weakness)
	}
	if strings.Contains(c.Text+c.Sweep, "linger") ||
		!strings.Contains(c.Text, "With request.timeout.ms=3000 the stall is 4 s instead of 31 s") {
		t.Errorf("%s\n%s", c.Text, c.Sweep)
	}
	if diff := cmp.Diff(r, tested(t, misled(), 3, DefaultBudget)); diff != "" {
		t.Errorf("with more cores:\n%s", diff)
	}
}

func TestSymptomWithoutARuleGetsItsSetting(t *testing.T) {
	toy := misled()
	toy.Cause = reports.Cause{Kind: reports.CauseUnknown, Text: "No cause was found."}
	if c := tested(t, toy, 1, DefaultBudget).Causes[0]; c.Kind != reports.CauseSetting || c.Setting.Path != timeout || strings.Contains(c.Text, "No cause") {
		t.Errorf("%+v", c)
	}
}

// Goal: a change that only shuffles which seeds fail is not advice, although it cures the run's own seed.
func TestChanceIsNoEffect(t *testing.T) {
	toy := misled()
	toy.Stall = func(s *spec.Scenario, seed uint64) float64 {
		return float64(30 * ((seed + uint64(s.Workload.Producers[0].Settings.LingerMillis) + 1) % 2))
	}
	if c := tested(t, toy, 1, DefaultBudget).Causes[0]; c.Tested != nil || c.Setting != nil ||
		!strings.Contains(c.Text, "None of the settings") {
		t.Errorf("%+v", c)
	}
}

func TestBudgetIsKept(t *testing.T) {
	for _, runs := range []uint64{0, 3, 12, 20} {
		r := tested(t, misled(), 2, runs*labtest.Events)
		if (r.Experiments == nil) != (runs == 0) || runs > 0 && r.Experiments.Events > runs*labtest.Events {
			t.Errorf("a budget of %d runs: %+v", runs, r.Experiments)
		}
		if runs <= 3 && !r.Causes[0].Untested || runs == 3 && !strings.Contains(r.Experiments.Note, "--experiments") {
			t.Errorf("a budget of %d runs: %+v, %+v", runs, r.Causes[0], r.Experiments)
		}
	}
}

// Goal: a setting that ends the symptom takes the place of one that only lessens it, and the text says if there is none.
func TestHalfACure(t *testing.T) {
	toy := misled()
	stall := toy.Stall
	toy.Stall = func(s *spec.Scenario, seed uint64) float64 {
		return stall(s, seed) * float64(5+s.Workload.Producers[0].Settings.LingerMillis) / 10
	}
	if c := tested(t, toy, 1, DefaultBudget).Causes[0]; c.Tested.Path != timeout || c.Tested.Remains {
		t.Errorf("%+v", c)
	}
	toy.Candidates = toy.Candidates[:1]
	if c := tested(t, toy, 1, DefaultBudget).Causes[0]; c.Tested.Path != linger || !strings.Contains(c.Text, "alone is not enough") {
		t.Errorf("%+v", c)
	}
}

// Goal: where the file's own setting is the mistake, the advice is to take it back, not to make up for it with another.
func TestWhatTheFileSetsComesFirst(t *testing.T) {
	const written = "topics.orders.config.segment.ms"
	toy := misled()
	toy.Stall = func(s *spec.Scenario, _ uint64) float64 {
		if len(s.Topics[0].Config) == 1 || s.Workload.Producers[0].Settings.LingerMillis == 0 {
			return 1
		}
		return 30
	}
	toy.Candidates = []reports.Candidate{labtest.Candidate(reports.GroundsMet, written, "null"), toy.Candidates[0]}
	toy.Candidates[0].Reverts = true
	if c := tested(t, toy, 1, DefaultBudget).Causes[0]; c.Tested.Path != written || !strings.Contains(c.Text, "With segment.ms at its default") {
		t.Errorf("%+v", c)
	}
}
