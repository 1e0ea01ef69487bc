package check

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/explain/tuning"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// passing is an engine whose runs all pass, and cost the same.
func passing(events uint64) func(*spec.Scenario, runner.Options) (*runner.Outcome, error) {
	return func(*spec.Scenario, runner.Options) (*runner.Outcome, error) {
		return &runner.Outcome{Result: &reports.Result{Verdict: reports.Pass, VirtualSeconds: 1, Events: events}}, nil
	}
}

// A drill that lacks a seed because of the limit does not pass, whatever the number of jobs, and the first screen names the flag.
func TestDrillsPastTheLimit(t *testing.T) {
	const runEvents = 1000
	for _, c := range []struct {
		runs uint64
		want []Status
	}{
		{2, []Status{Undecided, Undecided, Skipped, Undecided}},
		{7, []Status{OK, OK, Skipped, Undecided}},
		{9, []Status{OK, OK, Skipped, OK}},
	} {
		for _, jobs := range []int{1, 8} {
			o := optionsFor(0, "broker-crash", "slow-disk", "pods-deleted", "deploy")
			o.Lab.Engine, o.Lab.Parallel, o.EventsMax = passing(runEvents), jobs, c.runs*runEvents
			check := findRisks(small(), o)
			r := &check.Report
			var got []Status
			for _, row := range r.Rows {
				got = append(got, row.Status)
			}
			isCut := slices.Contains(c.want, Undecided)
			namesFlag := strings.Contains(NewScreen(Terminal{}).Rest(r), "--all")
			if !slices.Equal(got, c.want) || r.ReachedLimit != isCut || namesFlag != isCut || (r.Verdict == reports.Pass) == isCut {
				t.Errorf("with %d runs: %s", c.runs, textOf(r))
			}
			if _, events := check.Spent(); events != o.EventsMax {
				t.Errorf("spent %d events of %d", events, o.EventsMax)
			}
		}
	}
}

// Neither a run that is too long, nor a drill whose assumption was not varied, passes.
func TestNothingPassesForLackOfWork(t *testing.T) {
	o := optionsFor(1, "broker-crash")
	o.Lab.Engine, o.EventsMax = passing(runEventsMax), 10*runEventsMax
	if r := findRisks(small(), o).Report; r.Rows[0].Why != probe.PastLimit || !r.ReachedLimit {
		t.Error(textOf(&r))
	}
	s := small()
	s.Guessed = []string{"producer settings"}
	s.Origins = []spec.Origin{{Of: []string{"workload.producers.shop.config"}, Assumed: "no file", Subject: s.Guessed[0]}}
	o.Lab.Engine, o.EventsMax = passing(1000), 1000
	if r := findRisks(s, o).Report; r.Rows[0].Status != Undecided || !r.ReachedLimit {
		t.Error(textOf(&r))
	}
}

// With more and more work, a check first has only the risk, then the cures of all weak settings, and then only those that are needed.
func TestCuresPastTheLimit(t *testing.T) {
	testtier.Long(t)
	s := small(acksOne, "topics.orders.replication.factor=1", "cluster.brokers.config.min.insync.replicas=1")
	o := optionsFor(0, "broker-replaced", "lone-leader")
	whole := findRisks(s, o)
	_, needed := whole.Spent()
	var stages []string
	for o.EventsMax = whole.roundEvents; o.EventsMax < 2*needed; o.EventsMax += whole.roundEvents / 2 {
		c := findRisks(s, o)
		r := &c.Report
		stage := fmt.Sprintf("%d findings, %d cures", len(r.Findings), len(r.cures()))
		if r.Verdict != reports.Fail || len(r.Findings) == 0 || len(r.cures()) < len(whole.Report.cures()) && !r.ReachedLimit {
			t.Fatal(textOf(r))
		}
		cured := must(whole.bench.Lab.Vary(slices.Concat(r.Changes()...)...))
		if len(r.cures()) == 0 {
			stage = "no cure"
		} else if slices.ContainsFunc(whole.run(cured, whole.allCases()), (*probe.Outcome).Unsound) {
			t.Errorf("the cure leaves a risk: %s", textOf(r))
		}
		if stages = slices.Compact(append(stages, stage)); !r.ReachedLimit {
			break
		}
	}
	if want := []string{"no cure", "3 findings, 3 cures"}; !slices.Equal(stages, want) {
		t.Errorf("got %q, want %q", stages, want)
	}
}

// The table of suspects only saves runs: without it, the search finds the same cures.
func TestSuspectsDecideNothing(t *testing.T) {
	testtier.Long(t)
	cures := func() [][]reports.Change {
		s := small(acksOne, "topics.orders.replication.factor=1", "cluster.brokers.config.min.insync.replicas=1")
		c := must(New(s, optionsFor(0, "broker-crash", "broker-replaced", "lone-leader")))
		c.RunDrills()
		c.roundEvents = 2 * costlyEvents
		if c.FindRisks(); !c.namesFewDrills {
			t.Fatal("the search has used no suspects")
		}
		return c.Report.Changes()
	}
	want, table := cures(), exposedBy
	exposedBy = nil
	defer func() { exposedBy = table }()
	if got := cures(); len(want) != 3 || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// Each row of the table of suspects names a rule and drills that exist.
func TestEverySuspectExists(t *testing.T) {
	for rule, drills := range exposedBy {
		optionsFor(1, drills...) // which panics on an unknown drill
		hasRule := func(row tuning.Row) bool {
			return slices.ContainsFunc(row.Remedies, func(r tuning.Remedy) bool { return r.Rule == rule })
		}
		if !slices.ContainsFunc(tuning.Documented(), hasRule) {
			t.Errorf("no safeguard has the rule %s", rule)
		}
	}
}

// A cure that a search finds for one consumer reaches the equal consumers that no drill runs.
func TestCureReachesEqualClients(t *testing.T) {
	testtier.Long(t)
	var consumers []string
	for i := range 6 {
		consumers = append(consumers, fmt.Sprintf("{ name: c%d, group: g%[1]d, topic: orders, count: 2, "+
			"config: { session.timeout.ms: 1500, heartbeat.interval.ms: 500 } }", i))
	}
	s := small("guessed=load", "cluster.brokers.config.group.min.session.timeout.ms=1000",
		"workload.consumers=["+strings.Join(consumers, ", ")+"]")
	if r := findRisks(s, optionsFor(1, "noise-pauses")).Report; len(r.Findings) != 1 || len(r.Findings[0].Paths) != len(consumers) {
		t.Error(textOf(&r))
	}
}

// With a known load the table has no limit, and the search for cures gets five times its work, or more if the option says so.
func TestOnlyCuresHaveALimit(t *testing.T) {
	const runEvents = 1000
	for option, want := range map[uint64]uint64{0: 0, 1: 12 * runEvents, 50 * runEvents: 52 * runEvents} {
		o := optionsFor(1, "broker-crash", "slow-disk")
		o.Lab.Engine, o.CureEventsMax = passing(runEvents), option
		check := findRisks(small(), o)
		if got := check.bench.EventsMax; check.Report.Verdict != reports.Pass || got/runEvents != want/runEvents {
			t.Errorf("with %d events for cures, the limit is %d: %s", option, got, textOf(&check.Report))
		}
	}
}
