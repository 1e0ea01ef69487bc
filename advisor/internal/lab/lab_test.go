package lab

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

func labOf(engine pool.Engine) *Lab {
	return New(Options{Engine: engine, File: "shop.yaml", Source: []byte(source), Parallel: 2, Stopped: func() bool { return false }})
}

// echo is an engine whose result names its scenario and its seed.
func echo(s *spec.Scenario, o runner.Options) (*runner.Outcome, error) {
	lanes := []reports.Lane{{Name: "broker-1"}, {Kind: reports.LanePartition, Name: "orders-0", Marks: []reports.Span{{ToSeconds: 5}}}}
	return &runner.Outcome{Result: &reports.Result{Scenario: s.Name, Seed: o.Seed, Events: 10, Timeline: &reports.Timeline{Lanes: lanes}}}, nil
}

// Goal: each job gets the run of its own variant and seed, and no run is made twice.
func TestEachJobRunsOnce(t *testing.T) {
	l := labOf(echo)
	base := vary(t)
	edited, err := l.Edit(base, func(s *spec.Scenario) { s.Name = "edited" })
	if err != nil {
		t.Fatal(err)
	}
	l.Remember(base.Scenario, &runner.Outcome{Result: &reports.Result{Scenario: "remembered", Seed: 1}})
	trials, ok := l.Run(Job{Variant: base, Seed: 2}, Job{Variant: edited, Seed: 2}, Job{Variant: base, Seed: 1},
		Job{Variant: vary(t), Seed: 2}, Job{Variant: base, Seed: 3})
	var got []string
	for _, trial := range trials {
		got = append(got, fmt.Sprint(trial.Scenario, trial.Seed))
	}
	if !ok || !slices.Equal(got, []string{"shop2", "edited2", "remembered1", "shop2", "shop3"}) {
		t.Errorf("%q, %t", got, ok)
	}
	if runs, events := l.Spent(); runs != 3 || events != 30 {
		t.Errorf("%d runs with %d events", runs, events)
	}
}

// Goal: a review sees the whole result, and the trial keeps the objection and the stalls of the partitions.
func TestWhatATrialKeeps(t *testing.T) {
	l := labOf(echo)
	l.Review = func(_ *spec.Scenario, r *reports.Result) string { return r.Timeline.Lanes[0].Name }
	trials, _ := l.Run(Job{Variant: vary(t), Seed: 1})
	if lanes := trials[0].Timeline.Lanes; trials[0].Objection != "broker-1" || len(lanes) != 1 || len(lanes[0].Marks) != 1 {
		t.Errorf("objection %q, lanes %+v", trials[0].Objection, lanes)
	}
}

// Goal: a run that ends with an error does not pass.
func TestRunWithAnError(t *testing.T) {
	l := labOf(func(*spec.Scenario, runner.Options) (*runner.Outcome, error) {
		return nil, errors.New("no memory")
	})
	trials, ok := l.Run(Job{Variant: vary(t), Seed: 1})
	if !ok || trials[0].Complete() || trials[0].Verdict != reports.Inconclusive {
		t.Errorf("%+v, %t", trials, ok)
	}
}

// Goal: a run during which the lab was stopped is neither returned nor remembered.
func TestStoppedRunIsDiscarded(t *testing.T) {
	stopped := false
	l := labOf(func(s *spec.Scenario, o runner.Options) (*runner.Outcome, error) {
		stopped = true
		if o.Progress(runner.Progress{}) {
			t.Error("the run may go on")
		}
		return echo(s, o)
	})
	l.Stopped = func() bool { return stopped }
	job := Job{Variant: vary(t), Seed: 1}
	if trials, ok := l.Run(job); ok || len(l.known) > 0 {
		t.Errorf("%+v, %t", trials, ok)
	}
}
