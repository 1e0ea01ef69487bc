// Package fix asks package advice for the smallest changes with which a scenario passes, and reports them.
package fix

import (
	"cmp"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/advice"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

const (
	// Seeds is on how many seeds a fix must pass in the search, and on how many others it is confirmed.
	Seeds = 10
	// FixesMax bounds the alternatives.
	FixesMax = 3

	// depthMax bounds the decisions in one fix.
	depthMax = 6
	// batch is how many seeds run before the search looks for a failure. It is fixed, so that the cores do not decide the result.
	batch = 4
	// largeRun is the estimated time from which the search uses fast runs.
	largeRun = 2 * time.Second
)

// Options say what a search may do.
type Options struct {
	Seed     uint64 // the first
	Capacity bool   // it may add brokers, consumers and partitions, and enlarge machines
	Guard    *advice.Guard
}

// Search returns what it has found by the time that the lab is stopped, or it has no more ideas.
func Search(l *lab.Lab, o Options) (*Report, error) {
	written, err := l.Vary()
	if err != nil {
		return nil, err
	}
	s := written.Scenario
	advisor := advice.Advisor{Bench: probe.NewBench(l), Files: &setting.Files{Source: s}, Guard: o.Guard}
	r := &Report{Scenario: s.Name, Seed: o.Seed, Fixes: []*Fix{}, Fast: s.Fast || runner.Estimate(s).CPU > largeRun && runner.MayBurst(s)}
	problem, err := r.findFailure(advisor.Bench)
	if err != nil {
		return nil, err
	}
	if problem != nil {
		problem.Budget = advice.Budget{Cures: FixesMax, Depth: depthMax, Reach: advice.Consulted, Capacity: o.Capacity}
		r.describe(problem, advisor.Search(*problem), o.Guard)
	}
	r.Runs, _ = l.Spent()
	return r, nil
}

// findFailure runs the scenario as it is until a seed does not pass. It returns nil if twice Seeds do, or the lab is stopped.
func (r *Report) findFailure(bench *probe.Bench) (*advice.Problem, error) {
	base, err := bench.Lab.Vary(setting.Set(setting.Fast, r.Fast)...)
	if err != nil {
		return nil, err
	}
	var before []*probe.Outcome
	for cases := range slices.Chunk(probe.Seeds{First: r.Seed, Count: 2 * Seeds}.Own(), batch) {
		outcomes, ok := bench.RunWithin(0, probe.Jobs(base, cases...))
		if !ok {
			r.Stopped = true
			return nil, nil
		}
		before = append(before, outcomes...)
		worst := slices.MaxFunc(outcomes, func(a, b *probe.Outcome) int { return cmp.Compare(advice.Badness(a), advice.Badness(b)) })
		if advice.Passes(worst.Trial) {
			continue
		}
		if !r.Fast { // the confirmation of fast runs is exact, and far larger
			bench.Lab.EventsMax = 4*worst.Trial.Events + 1_000_000
		}
		return &advice.Problem{
			Base: base, Before: before, Failing: []probe.Case{worst.Case}, ConfirmsClosest: true,
			Goal:  advice.Goal{Distance: advice.Badness, HasMargin: advice.MarginOf(advice.Missed(before))},
			Cases: lists.AppendNew([]probe.Case{worst.Case}, probe.Seeds{First: r.Seed, Count: Seeds}.Own()...),
			Fresh: probe.Seeds{First: r.Seed + uint64(max(Seeds, len(before))), Count: Seeds},
		}, nil
	}
	if r.Fast && slices.ContainsFunc(before, func(o *probe.Outcome) bool { return o.Trial.Verdict != reports.Pass }) {
		// A fast run was too close to a limit to decide, and no confirmation would follow. The search starts over with exact runs.
		r.Fast = false
		return r.findFailure(bench)
	}
	r.Passes = true
	return nil, nil
}
