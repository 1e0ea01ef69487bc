package advice

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

const source = `
name: shop
duration: 1m
cluster: { zones: 3, controllers: 3, brokers: { count: 3, config: { offsets.topic.num.partitions: 1 } } }
topics: { orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } } }
workload: { producers: [{ name: shop, topic: orders, rate: 100/s, keys: uniform }] }
`

const (
	shop    = "workload.producers.shop."
	session = "cluster.brokers.config.broker.session.timeout.ms"
)

func changesOf(text string) (changes []reports.Change) {
	for word := range strings.FieldsSeq(text) {
		path, value, _ := strings.Cut(word, "=")
		changes = append(changes, reports.Change{Path: path, Value: value})
	}
	return changes
}

// fixture is an advisor, and the source with some changes.
type fixture struct {
	Advisor
	base *lab.Variant
}

func newFixture(t *testing.T, changes string, drills ...string) *fixture {
	t.Helper()
	o := lab.Options{Engine: runner.Run, File: "shop.yaml", Source: []byte(source), Parallel: 2, Stopped: func() bool { return false }}
	f := &fixture{Advisor: Advisor{Bench: probe.NewBench(lab.New(o)), Guard: NewGuard(o, 1)}}
	var err error
	if f.base, err = f.Bench.Lab.Vary(changesOf(changes)...); err != nil {
		t.Fatal(err)
	}
	if f.Guard.Drills, err = drill.Select(f.Guard.Drills, drills); err != nil {
		t.Fatal(err)
	}
	f.Files = &setting.Files{Source: f.base.Scenario}
	return f
}

func (f *fixture) plan(changes string) Plan {
	root := &node{Plan: f.Apply(f.base), outcome: &probe.Outcome{Scenario: f.base.Scenario, Trial: &lab.Trial{}}}
	return f.Apply(f.base, treatmentOf(&reports.Candidate{Steps: []reports.Step{{Changes: changesOf(changes)}}}, root))
}

// Goal: no plan gives up a guarantee or leaves the documented range, in whichever name and unit a value is written.
func TestWhatIsPermitted(t *testing.T) {
	const minISR, zooKeeper = "topics.orders.config.min.insync.replicas", "cluster.release=3.6 cluster.metadata=zookeeper"
	for _, c := range []struct{ base, path, permitted, refused string }{
		{"", session, "6000", "5000"},
		{zooKeeper, "cluster.brokers.config.zookeeper.session.timeout.ms", "10000", "75000"},
		{shop + "client=franz-go", shop + "config.RequestTimeoutOverhead", "5s", "1s"},
		{shop + "client=kafkajs", shop + "config.retry.retries", "10", "1000"},
		{shop + "client=sarama", shop + "config.Metadata.Retry.Backoff", "1s", "25s"},
		{minISR + "=3", minISR, "2", "1"},
		{"topics.orders.config.segment.ms=5000", "topics.orders.config.segment.ms", "null", "9000"}, // it has no range
	} {
		f := newFixture(t, c.base)
		if len(f.plan(c.path+"="+c.permitted).Treatments) != 1 || len(f.plan(c.path+"="+c.refused).Treatments) != 0 {
			t.Errorf("%+v", c)
		}
	}
}

// Goal: the drills reject a session that everyday noise ends, even if no range did. They accept a longer session.
func TestNoiseRejectsAShortSession(t *testing.T) {
	f := newFixture(t, "", "noise-pauses")
	f.Guard.Ranges = nil
	short := f.plan(session + "=1000 " + "cluster.brokers.config.broker.heartbeat.interval.ms=500")
	if review := f.Guard.Review(short, nil, nil); !strings.Contains(review.Harm, "elect") {
		t.Errorf("%+v", review)
	}
	if review := f.Guard.Review(f.plan(session+"=6000"), nil, nil); review.Harm != "" || review.Unfinished {
		t.Errorf("%+v", review)
	}
	f.Guard.EventsMax = 1
	if review := f.Guard.Review(f.plan(session+"=7000"), nil, nil); !review.Unfinished {
		t.Errorf("without a budget: %+v", review)
	}
}

// Goal: a figure that gets worse in a drill is printed, and the order of a key's records is a guarantee.
func TestWhatAReviewSays(t *testing.T) {
	f := newFixture(t, "", "broker-crash")
	review := f.Guard.Review(f.plan(session+"=18000"), nil, nil)
	if review.Harm != "" || !strings.Contains(strings.Join(review.WorseInDrills, ""), "longest stall of writes") {
		t.Errorf("%+v", review)
	}
	if review := f.Guard.Review(f.plan(shop+"config.partitioner.ignore.keys=true"), nil, nil); review.Harm == "" {
		t.Errorf("%+v", review)
	}
}

// Goal: a symptom is new unless its drill had it, or trades a graver symptom for one that the cluster has anyway.
func TestWhatADrillMayGain(t *testing.T) {
	crash, other, noise := &drill.Drill{}, &drill.Drill{Name: "other"}, &drill.Drill{Kind: drill.Noise}
	has := func(d *drill.Drill, kinds ...probe.SymptomKind) *probe.Outcome {
		o := &probe.Outcome{Case: probe.Case{Drill: d}}
		for _, kind := range kinds {
			o.Symptoms = append(o.Symptoms, probe.Symptom{Kind: kind, Text: string(kind)})
		}
		return o
	}
	before := []*probe.Outcome{
		has(crash, probe.FailedSends), has(noise, probe.FailedSends), has(other, probe.Reordering), has(other, probe.Loss),
	}
	for after, harms := range map[*probe.Outcome]bool{
		has(crash, probe.FailedSends):                                       false,
		has(crash, probe.Reordering):                                        false,
		has(crash, probe.FailedSends, probe.Reordering):                     true,
		has(crash, probe.Duplicates):                                        true,
		has(crash, probe.Loss):                                              true,
		has(noise, probe.Reordering):                                        true,
		{Case: probe.Case{Drill: crash}, Unrest: []string{"A node halts."}}: true,
		{Case: probe.Case{Drill: &drill.Drill{}}, Doubt: "it crashed"}:      true,
	} {
		if got := gained(before, after); (got != "") != harms {
			t.Errorf("%+v: %q", after, got)
		}
	}
}

// Goal: a change of a producer may trade a loss for duplicates only if idempotence could not prevent them.
func TestAvoidableTrade(t *testing.T) {
	const plain = shop + "config.acks=0 " + shop + "config.enable.idempotence=false"
	slow, other := probe.Case{Drill: &drill.Drill{}}, probe.Case{Drill: &drill.Drill{Name: "other"}}
	duplicates := []probe.Symptom{{Kind: probe.Duplicates, Text: "duplicates"}}
	before := []*probe.Outcome{{Case: slow, Symptoms: []probe.Symptom{{Kind: probe.Loss}}}, {Case: other, Symptoms: duplicates}}
	for _, c := range []struct{ base, change, want string }{
		{plain, shop + "config.acks=all", "duplicates"},
		{plain, shop + "config.enable.idempotence=true", ""},
		{plain, session + "=6000", ""},
		{shop + "client=kafkajs", shop + "config.retry.retries=10", ""},
	} {
		avoidable := avoidableSymptoms(newFixture(t, c.base).plan(c.change))
		if got := gained(before, &probe.Outcome{Case: slow, Symptoms: duplicates}, avoidable...); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

// Goal: retries that would duplicate records come with idempotence, and another producer stays as it is.
func TestRepairAddsIdempotence(t *testing.T) {
	f := newFixture(t, "", "slow-disk")
	var err error
	f.base, err = f.Bench.Lab.Vary(setting.Set(spec.Address{Key: "workload.producers"}, `[
		{ name: shop, topic: orders, rate: 5/s, config: { acks: 0, enable.idempotence: false, request.timeout.ms: 1000 } },
		{ name: logs, topic: orders, rate: 5/s, config: { acks: 0, enable.idempotence: false } }]`)...)
	if err != nil {
		t.Fatal(err)
	}
	cases := probe.Seeds{First: 1, Count: 1}.Own()
	s := search{Advisor: &f.Advisor, Problem: Problem{
		Base: f.base, Goal: Goal{Distance: Badness}, Before: f.Bench.Run(f.base, cases...), Failing: cases, Cases: cases,
	}}
	s.root = &node{outcome: s.Before[0]}
	if err := s.review(&Cure{Plan: f.plan(shop + "config.acks=all")}); err != nil || len(s.result.Cures) != 1 {
		t.Fatalf("%v, %+v", err, s.result)
	}
	if got := s.result.Cures[0].Changes(); !slices.Equal(got, changesOf(shop+"config.acks=all "+shop+"config.enable.idempotence=true")) {
		t.Error(got)
	}
}

// Goal: more controllers change only the controllers, and do not repeat what the file says about brokers and zones.
func TestMoreControllersChangeNothingElse(t *testing.T) {
	f := newFixture(t, "cluster.controllers.count=1 cluster.brokers.count=null cluster.zones=[a,b,c] cluster.brokers.nodes=[a,b,c]")
	const want = "[cluster.controllers.nodes=[a, b, c] cluster.controllers.count=null]"
	if got := fmt.Sprint(f.Safeguards(f.base, true).Changes()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Goal: a cure may not halt a node, or make an operator's action several times as long.
func TestHarmInTheOwnTimeline(t *testing.T) {
	f := newFixture(t, "")
	roll := func(seconds float64, halts ...reports.Halt) *probe.Outcome {
		r := &reports.Result{Halts: halts, Faults: []reports.Fault{{Name: "rolling_restart", ToSeconds: seconds}}}
		return &probe.Outcome{Scenario: f.base.Scenario, Trial: &lab.Trial{Result: r}}
	}
	for _, c := range []struct {
		rule  string
		after *probe.Outcome
		harms bool
	}{
		{"acks", roll(45), false}, {"acks", roll(360), true}, {"acks", roll(20, reports.Halt{}), true},
		{"throttle", roll(360), false}, {"gap", roll(59), false}, {"gap", roll(61), true},
	} {
		if got := ownHarm(Plan{Treatments: []Treatment{{Rule: c.rule}}}, []*probe.Outcome{roll(20)}, c.after); (got != "") != c.harms {
			t.Errorf("%s, %+v: %q", c.rule, c.after.Trial.Faults, got)
		}
	}
}

// Goal: cures are ranked by the outage that remains, and a cure that only hides errors says so and comes last.
func TestRanking(t *testing.T) {
	cure := func(f probe.Figures) *Cure {
		c := &Cure{Plan: Plan{Base: &lab.Variant{}, Variant: &lab.Variant{}}, After: []*probe.Outcome{{Figures: &f}}, HasMargin: true}
		c.compareOutage([]*probe.Outcome{{Figures: &probe.Figures{Failed: 133, WritesStop: 39}}})
		return c
	}
	hiding, slow, quick := cure(probe.Figures{WritesStop: 50}), cure(probe.Figures{WritesStop: 39, ReadsStop: 200}), cure(probe.Figures{})
	if got := slices.SortedFunc(slices.Values([]*Cure{hiding, slow, quick}), compareCures); !slices.Equal(got, []*Cure{quick, slow, hiding}) {
		t.Error(got)
	}
	if !strings.Contains(fmt.Sprint(hiding.Cautions()), "only hides the errors") || slow.Cautions() != nil {
		t.Error(hiding.Cautions(), slow.Cautions())
	}
}

// Goal: a cost is named only if the producer does not pay it already, and only if it applies to its other settings.
func TestCostsFollowTheConfiguration(t *testing.T) {
	const sarama, config = shop + "client=sarama ", shop + "config.Producer."
	for _, c := range []struct{ change, cost, unless string }{
		{"Retry.Max=100", "Without idempotence", config + "Idempotent=true"},
		{"Idempotent=true", "waits for the followers", config + "RequiredAcks=WaitForAll"},
		{"Idempotent=true", "one request in flight", shop + "config.Net.MaxOpenRequests=1"},
	} {
		for base, applies := range map[string]bool{sarama: true, sarama + c.unless: false} {
			plan := newFixture(t, base).plan(config + c.change)
			if costs := fmt.Sprint(plan.Costs(plan.Treatments[0])); strings.Contains(costs, c.cost) != applies {
				t.Errorf("%s with %s: %s", c.change, base, costs)
			}
		}
	}
}

// Goal: a retention below the history comes with segments and checks that let it take effect.
func TestRetentionBelowTheHistory(t *testing.T) {
	s := newFixture(t, "topics.orders.history.size=100MiB").plan("topics.orders.config.retention.bytes=8388608").Variant.Scenario
	topic, interval := s.Topics[0], s.Cluster.Brokers.Settings.LogRetentionCheckIntervalMillis
	if topic.Settings.SegmentBytes != 4<<20 || topic.History.Size != 12<<20 || interval != 60_000 { // 100 KiB/s fill 8 MiB in 82 s
		t.Errorf("%+v, %d", topic, interval)
	}
}

// Goal: against a loss, an interval only narrows the window. A retention or a safeguard closes it.
func TestTimingDoesNotCureALoss(t *testing.T) {
	lossy := []*probe.Outcome{{Trial: &lab.Trial{Result: &reports.Result{PassedOver: []reports.PassedOver{{Records: 9}}}}}}
	for rule, narrows := range map[string]bool{"metadata.max.age.ms": true, "retention.ms": false, "auto.offset.reset": false} {
		if plan := (Plan{Treatments: []Treatment{{Rule: rule}}}); narrowsWindow(plan, lossy) != narrows || narrowsWindow(plan, nil) {
			t.Error(rule)
		}
	}
}

// Goal: the cures of a reassignment spread its replicas over the zones, and change its throttle in both directions.
func TestOperatorTreatments(t *testing.T) {
	f := newFixture(t, "cluster.brokers.count=6")
	base, err := f.Bench.Lab.Extend(f.base, setting.Set(spec.Address{Key: "timeline"},
		"[{ at: 5s, operator: reassign, partition: orders/0, throttle: 1MB, to: { nodes: [broker-1, broker-4, broker-2] } }]"))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, treatment := range operatorTreatments(base.Scenario) {
		got = append(got, f.Apply(base, treatment.at(0)).Changes()[0].Value)
	}
	if !slices.Equal(got, []string{"{ nodes: [broker-1, broker-3, broker-2] }", "500kB", "2MB"}) {
		t.Errorf("%q", got)
	}
}

// Goal: the removal of an fsync may be run, as evidence, and is no advice.
func TestFsyncIsOnlyEvidence(t *testing.T) {
	f := newFixture(t, "topics.orders.config.flush.messages=1")
	plan := f.plan("topics.orders.config.flush.messages=null")
	if len(plan.Treatments) != 1 || f.Guard.Review(plan, nil, nil).Harm == "" {
		t.Errorf("%+v", plan.Treatments)
	}
}
