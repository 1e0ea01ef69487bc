package advice

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Goal: a change of the assignor needs a full stop only if old and new members share no assignor.
func TestRollout(t *testing.T) {
	const ofConsumer = "workload.consumers.billing.config."
	const strategy, ofKafka = ofConsumer + "partition.assignment.strategy=", "org.apache.kafka.clients.consumer."
	for _, c := range []struct {
		before, change string
		needsStop      bool
	}{
		{strategy + ofKafka + "RangeAssignor", strategy + ofKafka + "CooperativeStickyAssignor", true},
		{"", strategy + ofKafka + "CooperativeStickyAssignor", false},
		{"", ofConsumer + "session.timeout.ms=20000", false},
	} {
		f := newFixture(t, `workload.consumers=[{"name":"billing","group":"billing","topic":"orders"}] `+c.before)
		got := f.Guard.reviewRollout(f.plan(c.change))
		if (got != "") != c.needsStop || strings.Contains(got, "INCONSISTENT_GROUP_PROTOCOL") != c.needsStop {
			t.Errorf("%+v: %q", c, got)
		}
		if troubles := f.Guard.troublesOf(rollout(f.base.Scenario, f.base.Scenario)); troubles != nil {
			t.Errorf("%+v: a deploy without a change has %q", c, troubles)
		}
	}
}

// Goal: a change that leaves fewer records lost, or newly skips some, only helps. An accepted loss that stays as it is does not count.
func TestStillDropped(t *testing.T) {
	dropping := func(kind reports.ShortfallKind, records int64) []*probe.Outcome {
		return []*probe.Outcome{{Trial: &lab.Trial{Result: &reports.Result{Shortfalls: []reports.Shortfall{{Kind: kind, Records: records}}}}}}
	}
	for _, c := range []struct {
		kind          reports.ShortfallKind
		was, is, want int64
	}{
		{reports.ShortfallSkipped, 0, 5, 5}, {reports.ShortfallLost, 100, 50, 50}, {reports.ShortfallLost, 100, 95, 0},
		{reports.ShortfallLost, 100, 0, 0}, {reports.ShortfallUnread, 100, 50, 0},
	} {
		cure := &Cure{After: dropping(c.kind, c.is)}
		if cure.compareDropped(dropping(c.kind, c.was)); cure.StillDropped != c.want || cure.isMakeshift() != (c.want > 0) {
			t.Errorf("%+v: got %d", c, cure.StillDropped)
		}
	}
}

// Goal: only a few failed sends in a fault are a price, and only a drill whose loss no safeguard ends is hopeless.
func TestWhichHarmIsExcused(t *testing.T) {
	const change = "workload.producers.shop.config.linger.ms=7"
	for name, c := range map[string]struct {
		drill           string
		always, changed func(*spec.Scenario, *reports.Result)
		want            string
	}{
		"a few sends":    {"deploy", fails(0), fails(5), "trade"},
		"many sends":     {"deploy", fails(0), fails(6), "harm"},
		"sends in noise": {"noise-link", fails(0), fails(1), "harm"},
		"sends and a loss": {"deploy", fails(0), func(_ *spec.Scenario, r *reports.Result) {
			r.ProduceErrors, r.Records.Lost = 1, 1
		}, "harm"},
		"hopeless": {"deploy", func(_ *spec.Scenario, r *reports.Result) { r.Records.Lost = 1 }, fails(50), "none"},
		"a curable loss": {"deploy", func(s *spec.Scenario, r *reports.Result) {
			r.Records.Lost = 3 - s.Topics[0].ReplicationFactor
		}, fails(50), "harm"},
	} {
		f := newFixture(t, "topics.orders.replication.factor=2", c.drill)
		f.Guard.Bench.Lab.Engine = func(s *spec.Scenario, _ runner.Options) (*runner.Outcome, error) {
			r := &reports.Result{Verdict: reports.Pass, VirtualSeconds: 9, Records: reports.Records{Offered: 100}}
			if c.always(s, r); s.Workload.Producers[0].Settings.LingerMillis == 7 {
				c.changed(s, r)
			}
			return &runner.Outcome{Result: r}, nil
		}
		cure, got := &Cure{Plan: f.plan(change)}, "none"
		if cure.Review = f.Guard.Review(cure.Plan, nil, nil); len(f.Guard.PriceOf(cure)) > 0 {
			got = "trade"
		} else if cure.Harm != "" {
			got = "harm"
		}
		if got != c.want {
			t.Errorf("%s: got %s: %+v", name, got, cure.Review)
		}
	}
}

func fails(sends int64) func(*spec.Scenario, *reports.Result) {
	return func(_ *spec.Scenario, r *reports.Result) { r.ProduceErrors = sends }
}

// Goal: a producer's deploy runs the old settings beside the new ones. Only a trouble that neither side has alone needs a full stop.
func TestRolloutOfAProducer(t *testing.T) {
	for name, c := range map[string]struct {
		fails     func(lingers string) bool
		needsStop bool
	}{
		"only together": {func(lingers string) bool { return lingers == "[3 7]" }, true},
		"old alone too": {func(lingers string) bool { return strings.Contains(lingers, "3") }, false},
		"new alone too": {func(lingers string) bool { return strings.Contains(lingers, "7") }, false},
	} {
		f := newFixture(t, shop+"config.linger.ms=3", "deploy")
		f.Guard.Bench.Lab.Engine = func(s *spec.Scenario, _ runner.Options) (*runner.Outcome, error) {
			old, next, r := s.Workload.Producers[0], s.Workload.Producers[1], &reports.Result{Verdict: reports.Pass}
			overlaps := 0 < next.StartAt && next.StartAt < old.For && old.For < s.Duration
			if overlaps && c.fails(fmt.Sprint([]int64{old.Settings.LingerMillis, next.Settings.LingerMillis})) {
				r.Shortfalls = []reports.Shortfall{{Kind: reports.ShortfallLost, Records: 1}}
			}
			return &runner.Outcome{Result: r}, nil
		}
		if got := f.Guard.reviewRollout(f.plan(shop + "config.linger.ms=7")); strings.Contains(got, "some records fail") != c.needsStop {
			t.Errorf("%s: %q", name, got)
		}
	}
}

// Goal: a cure that needs a full stop says so and follows one that does not, and each kind of makeshift follows both.
func TestRankOfARollout(t *testing.T) {
	plan := newFixture(t, "").plan(linger + "=7")
	plain, stopping := &Cure{Plan: plan}, &Cure{Plan: plan, Review: Review{Rollout: "Stop all."}}
	if compareCures(plain, stopping) >= 0 || compareCures(stopping, plain) <= 0 || !slices.Contains(stopping.Cautions(), "Stop all.") {
		t.Errorf("order %d, cautions %q", compareCures(plain, stopping), stopping.Cautions())
	}
	for _, makeshift := range []*Cure{{HidesErrors: true}, {NarrowsWindow: true}, {waitsOut: true}, {StillDropped: 1}} {
		if makeshift.Plan = plan; compareCures(stopping, makeshift) >= 0 {
			t.Errorf("%+v leads", makeshift)
		}
	}
}

// Goal: a change that only helps joins the best cure only if the two together pass the scenario and do no harm in a drill.
func TestJoinHelpers(t *testing.T) {
	for _, losesIn := range []string{"nothing", "scenario", "drill"} {
		f := newFixture(t, "", "deploy")
		for name, l := range map[string]*lab.Lab{"scenario": f.Bench.Lab, "drill": f.Guard.Bench.Lab} {
			l.Engine = func(s *spec.Scenario, _ runner.Options) (*runner.Outcome, error) {
				r := &reports.Result{Verdict: reports.Pass, VirtualSeconds: 9, Records: reports.Records{Offered: 100}}
				if p := s.Workload.Producers[0].Settings; name == losesIn && p.LingerMillis == 10 && p.RequestTimeoutMillis == 9000 {
					r.Verdict, r.Records.Lost = reports.Fail, 1
				}
				return &runner.Outcome{Result: r}, nil
			}
		}
		cases := probe.Seeds{First: 1, Count: 1}.Own()
		s := &search{Advisor: &f.Advisor, Problem: Problem{Base: f.base, Before: f.Bench.Run(f.base, cases...), Cases: cases}}
		s.Distance = func(o *probe.Outcome) float64 { return float64(o.Trial.Records.Lost) }
		best := &Cure{Plan: f.Apply(f.base, f.treatmentWith(linger, "10"))}
		helper := &Cure{Plan: f.Apply(f.base, f.treatmentWith(timeout, "9000")), StillDropped: 1}
		s.result.Cures = []*Cure{best, helper}
		s.joinHelpers()
		if isJoined := len(s.result.Cures[1].Treatments) == 2; s.result.Cures[0] != best || isJoined != (losesIn == "nothing") {
			t.Errorf("a loss in %s: joined is %v", losesIn, isJoined)
		}
	}
}

// Goal: a drill is hopeless only for a treatment, and only if it loses records with that treatment too.
func TestHopelessNeedsALoss(t *testing.T) {
	f := newFixture(t, "", "deploy")
	f.Guard.Bench.Lab.Engine = func(*spec.Scenario, runner.Options) (*runner.Outcome, error) {
		return &runner.Outcome{Result: &reports.Result{Verdict: reports.Pass, VirtualSeconds: 9, Records: reports.Records{Lost: 1}}}, nil
	}
	plan := f.plan(linger + "=7")
	losing, _ := f.Guard.run(f.base, f.Guard.Seeds.Of(f.Guard.Drills...))
	sound := *losing[0]
	sound.Figures = &probe.Figures{}
	untreated := Plan{Base: f.base, Variant: plan.Variant}
	g := f.Guard
	if !g.isHopeless(plan, losing, losing[0]) || g.isHopeless(plan, losing, &sound) || g.isHopeless(untreated, losing, losing[0]) {
		t.Error("the wrong drills are hopeless")
	}
}

// Goal: a makeshift is never offered as a trade, and a trade says if it cannot be rolled out.
func TestWhatATradeNeeds(t *testing.T) {
	f := newFixture(t, shop+"config.linger.ms=3", "deploy")
	f.Guard.Bench.Lab.Engine = func(s *spec.Scenario, _ runner.Options) (*runner.Outcome, error) {
		r, p := &reports.Result{Verdict: reports.Pass, VirtualSeconds: 9, Records: reports.Records{Offered: 100}}, s.Workload.Producers
		if p[0].Settings.LingerMillis == 7 {
			r.ProduceErrors = 1
		} else if len(p) > 1 && p[1].Settings.LingerMillis == 7 {
			r.Shortfalls = []reports.Shortfall{{Kind: reports.ShortfallLost, Records: 1}}
		}
		return &runner.Outcome{Result: r}, nil
	}
	cure := &Cure{Plan: f.plan(shop + "config.linger.ms=7")}
	if cure.Review = f.Guard.Review(cure.Plan, nil, nil); len(f.Guard.PriceOf(cure)) != 1 || cure.Rollout == "" {
		t.Errorf("%+v", cure.Review)
	}
	if cure.HidesErrors = true; f.Guard.PriceOf(cure) != nil {
		t.Error("a makeshift has a price")
	}
}

// Goal: in a rollout the old consumers stop before the end, and a producer with a fixed transactional id never runs twice.
func TestClientsOfARollout(t *testing.T) {
	const billing = `workload.consumers=[{"name":"billing","group":"billing","topic":"orders"}] `
	s := newFixture(t, billing+shop+`transaction={"every":"1s"} `+shop+"config.transactional.id=pay").base.Scenario
	w := rollout(s, s)
	if len(w.Workload.Producers) != 1 || w.Workload.Consumers[0].StopAt != rolloutEnds || w.Duration != rolloutDuration {
		t.Errorf("%s", spec.Marshal(w))
	}
}

// Goal: a change that only helps does not settle a plan that contains it, so the search goes on to a whole cure.
func TestHelperSettlesNothing(t *testing.T) {
	f := newFixture(t, "")
	helper := &Cure{Plan: f.Apply(f.base, f.treatmentWith(timeout, "9000"))}
	s := &search{Advisor: &f.Advisor}
	s.result.Cures = []*Cure{helper}
	larger := f.Apply(f.base, f.treatmentWith(timeout, "9000"), f.treatmentWith(linger, "10"))
	for _, helper.StillDropped = range []int64{0, 1} {
		if got := s.isSettled(larger); got != (helper.StillDropped == 0) {
			t.Errorf("with %d records still dropped, the plan is settled: %t", helper.StillDropped, got)
		}
	}
}
