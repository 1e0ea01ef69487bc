package hunt

// These tests replace the simulator with functions of the timeline, so that they know what there is to find.
// cmd/simrun tests the hunt with the simulator.

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

const shop = `
name: shop
duration: 90s
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 2, start_time: 4s } }
topics:
  orders: { partitions: 3, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers: [{ name: writer, count: 3, topic: orders, executor: constant-arrival-rate, rate: 10/s }]
  consumers: [{ name: reader, group: readers, count: 2, topic: orders }]
timeline:
  - { at: 5s, operator: add_partitions, topic: orders, partitions: 4 }
  - { at: 10s, for: 70s, fault: kill, target: { node: broker-1 } }
expect:
  safety: [no_lost_acks]
  during_fault: { produce_unavailability: { per_partition: "max<=15s" } }
`

var tieredShop = strings.NewReplacer(
	"start_time: 4s", "start_time: 4s, config: { remote.log.storage.system.enable: true }",
	"min.insync.replicas: 2", "min.insync.replicas: 2, remote.storage.enable: true",
).Replace(shop)

// Goal: only a hunt in a tiered scenario draws faults of the object store.
func TestStoreFaultsNeedATieredTopic(t *testing.T) {
	for text, isTiered := range map[string]bool{shop: false, tieredShop: true} {
		usual, _ := selectVerbs(scenariotest.Parse(t, text), nil)
		_, err := selectVerbs(scenariotest.Parse(t, text), []string{"object_store"})
		if slices.Contains(usual, spec.FindVerb("object_store")) != isTiered || (err == nil) != isTiered {
			t.Errorf("tiered: %v; %d usual verbs; on request: %v", isTiered, len(usual), err)
		}
		all, err := selectVerbs(scenariotest.Parse(t, text), []string{"all"})
		if slices.Contains(all, spec.FindVerb("object_store")) != isTiered || err != nil {
			t.Errorf("tiered: %v; all selects %d verbs: %v", isTiered, len(all), err)
		}
	}
}

func newHunt(t *testing.T, o Options, result func(*spec.Scenario) *reports.Result) *Hunt {
	t.Helper()
	h, err := New(scenariotest.Parse(t, shop), o, func(s *spec.Scenario, _ func(uint64) bool) (*reports.Result, error) { return result(s), nil })
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func search(t *testing.T, h *Hunt, s Search) (trials []Trial) {
	t.Helper()
	s.Record = func(trial Trial) error {
		trials = append(trials, trial)
		return nil
	}
	if err := h.Search(s); err != nil {
		t.Fatal(err)
	}
	return trials
}

func reportOf(trials []Trial) *Report {
	r := NewReport()
	for _, trial := range trials {
		r.Add(trial)
	}
	return r
}

func testGenerator(h *Hunt) *generator {
	return newGenerator(h, rand.New(rand.NewPCG(1, 2)), h.base.Duration)
}

// Goal: every verb of a hunt yields valid scenarios that keep the user's actions and thresholds, and drop the user's faults.
func TestEveryVerbIsDrawn(t *testing.T) {
	testtier.Long(t)
	for _, v := range spec.VerbsIn(spec.Budgeted) {
		h, err := New(scenariotest.Parse(t, tieredShop), Options{Verbs: []string{v.Name}}, nil)
		if err != nil {
			t.Fatal(err)
		}
		c, _ := h.firstValid(testGenerator(h).fresh)
		s, text := c.scenario, c.text
		var others []string
		for _, e := range s.Timeline {
			if e.Verb() != v.Name {
				others = append(others, e.Verb())
			}
		}
		if len(s.Timeline) < 2 || !slices.Equal(others, []string{"add_partitions"}) || len(s.Expect.DuringFault) != 1 {
			t.Errorf("%s:\n%s", v.Name, text)
		}
	}
}

// Goal: no schedule exceeds its budget. Method: read from the events alone which machines they hit, and count those at
// the start of each event.
func TestSchedulesKeepToTheBudget(t *testing.T) {
	testtier.Long(t)
	const gap = 7 * time.Second
	for _, c := range []struct {
		budget Budget
		key    func(*machine) string
		most   int
	}{
		{Budget{Zones: 1}, func(m *machine) string { return m.zone }, 1},
		{Budget{Brokers: 2}, func(m *machine) string { return m.name }, 2},
	} {
		h := newHunt(t, Options{Budget: c.budget, Gap: gap}, nil)
		g, reached := testGenerator(h), 0
		for range 40 {
			plan := g.fresh()
			for _, plan := range []schedule{plan, g.mutate(plan), g.extend(plan, &Moment{From: 20 * time.Second, To: 30 * time.Second})} {
				for _, first := range plan.faults {
					var hit []string
					for _, f := range plan.faults {
						back := f.event.End() + f.event.DownFor() + gap
						if f.event.At > first.event.At || back < first.event.At {
							continue
						}
						for _, m := range f.victims {
							if !mentions(&f.event, m) || c.budget.Brokers > 0 && m.role != roleBroker {
								t.Fatalf("%s: %s is charged to %s", c.budget, f.event.Verb(), m.name)
							}
							hit = lists.AppendNew(hit, c.key(m))
						}
					}
					reached = max(reached, len(hit))
				}
			}
		}
		if reached != c.most {
			t.Errorf("%s: up to %d were hit at a time", c.budget, reached)
		}
	}
}

func mentions(e *spec.Event, m *machine) bool {
	var all []string
	for _, t := range []spec.Target{e.Target, *e.From(), *e.To()} {
		all = slices.Concat(all, t.Nodes, t.Clients, []string{t.Zone})
	}
	if len(e.Between()) > 0 {
		all = append(all, e.Between()[0]...)
	}
	return slices.Contains(all, m.name) || slices.Contains(all, m.zone)
}

// Goal: a node that was killed counts against the budget until its process has started and the gap is over.
func TestSwappedFaultHitsThePeer(t *testing.T) {
	first, second := &machine{name: "broker-1"}, &machine{name: "broker-2"}
	cut := &spec.Partition{Between: [][]string{{"broker-1"}, {"broker-2", "controller-1"}}}
	f := fault{spec.Event{Action: cut}, []*machine{first}}
	got := f.swapped(second)
	if diff := cmp.Diff([][]string{{"broker-2"}, {"broker-1", "controller-1"}}, got.event.Between()); diff != "" || got.victims[0] != second {
		t.Errorf("the victim is %s, and the sides differ:\n%s", got.victims[0].name, diff)
	}
	if f.event.Between()[0][0] != "broker-1" {
		t.Errorf("the original has changed: %v", f.event.Between())
	}
}

func TestRecoveryCountsAgainstTheBudget(t *testing.T) {
	h := newHunt(t, Options{Budget: Budget{Brokers: 1}, Gap: 10 * time.Second}, nil)
	kill := func(broker int, at time.Duration) fault {
		return fault{spec.Event{Fault: "kill", Action: &spec.Kill{}, At: at, For: time.Second}, h.cluster.brokers[broker : broker+1]}
	}
	if h.withinBudget([]fault{kill(0, 0), kill(1, 15*time.Second)}) || !h.withinBudget([]fault{kill(0, 0), kill(1, 16*time.Second)}) {
		t.Error("the second broker must fail later than 1s + 4s + 10s after the first")
	}
}

// Goal: a schedule that exceeds what a guarantee is promised for still runs, so that its loss is found.
func TestScheduleBeyondAGuarantee(t *testing.T) {
	h := newHunt(t, Options{Budget: Budget{Unlimited: true}}, nil)
	g := spec.Generator{Scope: spec.Budgeted, Aim: func(*spec.Verb) spec.Target { return nodeTarget(h.cluster.brokers...) }}
	e, _ := g.Draw(spec.FindVerb("power_loss"), 10*time.Second, time.Second)
	c, err := h.load(schedule{seed: 1, faults: []fault{{event: e}}})
	if s := c.scenario; err != nil || !slices.Equal(s.Expect.Safety, []string{"no_lost_acks"}) || s.Expect.Loss != "none" {
		t.Fatalf("%v, %+v", err, s)
	}
}

// planted loses records if a pause and a kill overlap, and has outages of writes as long as each pause, and of reads until
// it begins. It always violates an invariant.
func planted(s *spec.Scenario) *reports.Result {
	r := &reports.Result{Verdict: reports.Fail, Anomalies: []reports.Finding{{Kind: "always"}}, Timeline: &reports.Timeline{}}
	for _, pause := range s.Timeline {
		if pause.Fault != "pause" {
			continue
		}
		r.Unavailability = append(r.Unavailability, reports.Unavailability{Partition: "orders-0", LongestSeconds: pause.For.Seconds(), FetchLongestSeconds: pause.At.Seconds()})
		r.Timeline.Lanes = append(r.Timeline.Lanes, reports.Lane{Kind: reports.LaneNode, Name: "broker-1", Spans: []reports.Span{
			{FromSeconds: pause.At.Seconds(), ToSeconds: pause.End().Seconds(), State: reports.StatePaused},
		}})
		kills := slices.ContainsFunc(s.Timeline, func(e spec.Event) bool { return e.Fault == "kill" && pause.At < e.At && e.At < pause.End() })
		if kills && len(r.ReasonTexts()) == 0 {
			r.Reasons = append(r.Reasons, reports.Reason{Kind: reports.RecordsLost, Text: "lost with seed " + reports.SeedText(uint64(s.Seed))})
			r.Anomalies = append(r.Anomalies, reports.Finding{Kind: "a consequence"})
		}
	}
	return r
}

var plantedOptions = Options{Seed: 3, Budget: Budget{Brokers: 2}, Verbs: []string{"pause", "kill", "stress"}}

// Goal: each finding is reported once, with the faults that it needs, and one that needs none masks no other.
func TestFindings(t *testing.T) {
	trials := search(t, newHunt(t, plantedOptions, planted), Search{Runs: 15})
	r := reportOf(trials)
	findings := r.Findings()
	if len(findings) != 2 || findings[0].Subject != "always" || findings[0].Faults != 0 || r.Runs != 15 {
		t.Fatalf("%d runs found %+v", r.Runs, findings)
	}
	loss := findings[1]
	if loss.Reason != reports.RecordsLost || loss.Faults != 2 || loss.Runs < 2 || strings.Count(loss.Scenario, "ms,") != strings.Count(loss.Scenario, "00ms,") {
		t.Errorf("%+v", loss)
	}
	if again := planted(scenariotest.Parse(t, loss.Scenario)); !slices.Contains(again.ReasonTexts(), loss.Text) {
		t.Errorf("its scenario fails with %v, not with %q", again.ReasonTexts(), loss.Text)
	}
	longest := slices.MaxFunc(trials, func(a, b Trial) int { return int(1000 * (a.Outages[Writes].Seconds - b.Outages[Writes].Seconds)) }).Outages[Writes].Seconds
	if worst := r.WorstOutage(Writes); worst.Faults != 1 || worst.Seconds < outageTolerance*longest {
		t.Errorf("the longest outage is %v s, and the report has %+v", longest, worst)
	}

	if reads := r.WorstOutage(Reads); reads.Faults != 1 || reads.Seconds != scenariotest.Parse(t, reads.Scenario).Timeline[1].At.Seconds() {
		t.Errorf("the worst outage of reads is %+v", reads)
	}

	slices.Reverse(trials)
	reversed := reportOf(trials)
	if diff := cmp.Diff(findings, reversed.Findings()) + cmp.Diff(r.WorstOutage(Writes), reversed.WorstOutage(Writes)); diff != "" {
		t.Errorf("the report depends on the order of the trials:\n%s", diff)
	}
}

// Goal: a search that is interrupted and resumed from its journal has the trials of one that is not, and runs none twice.
func TestResume(t *testing.T) {
	testtier.Long(t)
	runs := 0
	h := newHunt(t, plantedOptions, func(s *spec.Scenario) *reports.Result {
		runs++
		return planted(s)
	})
	whole := search(t, h, Search{Number: 1, Runs: 14})
	runs = 0
	first := search(t, h, Search{Number: 1, Runs: 14, Proceed: func(bool) bool { return runs < len(whole)/2 }})
	var earlier []Trial
	if text, err := json.Marshal(first); err != nil || json.Unmarshal(text, &earlier) != nil {
		t.Fatalf("the trials do not survive JSON: %v", err)
	}
	rest := search(t, h, Search{Number: 1, Runs: 14, Earlier: earlier})
	if diff := cmp.Diff(whole, slices.Concat(first, rest)); diff != "" || runs != len(whole) || len(first) == 0 {
		t.Errorf("%d runs for %d trials:\n%s", runs, len(whole), diff)
	}
	if other := search(t, h, Search{Number: 2, Runs: 2}); other[1].Hash == whole[1].Hash {
		t.Error("two searches drew the same schedule")
	}
}

// Goal: the search returns to a state with the same seed and the same earlier faults, and injects another fault there.
func TestReturnsToAState(t *testing.T) {
	h := newHunt(t, Options{Budget: Budget{Unlimited: true}}, nil)
	g := testGenerator(h)
	plan := g.fresh()
	timeline := &reports.Timeline{Lanes: []reports.Lane{
		{Kind: reports.LaneNode, Name: "broker-2", Spans: []reports.Span{{FromSeconds: 30, ToSeconds: 50, State: reports.StateRecovering}}},
		{Kind: reports.LanePartition, Name: "orders-0", Spans: []reports.Span{
			{FromSeconds: 40, ToSeconds: 41, State: reports.StateUnderMinISR, Leader: "broker-2", ISR: []string{"broker-2"}},
		}},
	}}
	list := moments(&reports.Result{Timeline: timeline, Series: []reports.SeriesPoint{{Acked: 1}, {Second: 1}, {Second: 2}}}, nil)
	want := Moment{State: "partition under_min_isr: leader(recovering)", From: 40 * time.Second, To: 41 * time.Second, Nodes: []string{"broker-2", "broker-2"}, Stress: 2}
	if diff := cmp.Diff(want, list[len(list)-1]); diff != "" || len(list) != 4 || list[1].State != "clients (no writes) after ()" {
		t.Fatalf("%+v\n%s", list, diff)
	}
	next := g.extend(plan, &want)
	before := slices.DeleteFunc(slices.Clone(plan.faults), func(f fault) bool { return f.event.At > want.From })
	if next.seed != plan.seed || len(before) == 0 || len(next.faults) <= len(before) {
		t.Fatalf("%d faults before the state, %d after returning to it", len(before), len(next.faults))
	}
	for i := range before {
		if diff := cmp.Diff(before[i].event, next.faults[i].event); diff != "" {
			t.Error(diff)
		}
	}
	if at := next.faults[len(before)].event.At; at < want.From || at > want.To+time.Millisecond {
		t.Errorf("the new fault begins at %s", at)
	}
}

// Goal: runs that could not be checked are counted as such, and a fault without effect is not one of them.
func TestInconclusiveRuns(t *testing.T) {
	for kind, checked := range map[reports.ReasonKind]int{reports.NoEffect: 2, reports.PartitionUnavailable: 0} {
		r := reportOf(search(t, newHunt(t, Options{}, func(*spec.Scenario) *reports.Result {
			r := &reports.Result{Verdict: reports.Inconclusive}
			r.Reasons = append(r.Reasons, reports.Reason{Kind: kind})
			return r
		}), Search{Runs: 3}))
		if r.Checked != checked || len(r.Findings()) != 0 || (r.Undecided[kind] == 3) != (checked == 0) {
			t.Errorf("%s: %+v", kind, r)
		}
	}
}

// Goal: every shipped scenario can be hunted in, whatever its clusters, timeline and expectations are.
func TestEveryShippedScenario(t *testing.T) {
	testtier.Long(t)
	for _, name := range scenarios.Shipped() {
		s := scenariotest.Shipped(t, name)
		h, err := New(s, Options{Gap: DefaultGap}, nil)
		if err == nil {
			_, err = h.load(schedule{})
		}
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
