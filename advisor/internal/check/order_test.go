package check

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: more brokers come first, then a loss, an outage, a rare loss, and the rest.
func TestGravestFirst(t *testing.T) {
	common, extreme := &drill.Drill{Kind: drill.Outage}, &drill.Drill{Kind: drill.Extreme}
	r := &Report{Findings: []Finding{
		{Rule: "duplicates", rank: rankOf(probe.Symptom{Kind: probe.Duplicates}, common)},
		{Rule: "skipped", rank: rankOf(probe.Symptom{Kind: probe.Loss, Group: "g"}, common)},
		{Rule: "extreme", rank: rankOf(probe.Symptom{Kind: probe.Loss}, extreme)},
		{Rule: "outage", rank: rankOf(probe.Symptom{Kind: probe.Outage}, common)},
		{Rule: "loss", rank: rankOf(probe.Symptom{Kind: probe.Loss}, common)},
		{Rule: "brokers"},
	}}
	r.putGravestFirst()
	var got []string
	for _, f := range r.Findings {
		got = append(got, f.Rule)
	}
	if want := []string{"brokers", "loss", "outage", "skipped", "extreme", "duplicates"}; !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

// Goal: without a test, a safeguard is named only for the symptom that it usually cures, in a drill that exposes its lack.
func TestUsualCures(t *testing.T) {
	for _, c := range []struct{ rule, drill, want string }{
		{"idempotence", "slow-disk", fmt.Sprint([]probe.SymptomKind{probe.Duplicates, probe.Reordering})},
		{"retries", "broker-crash", fmt.Sprint([]probe.SymptomKind{probe.FailedSends})},
		{"acks", "broker-replaced", fmt.Sprint([]probe.SymptomKind{probe.Loss})},
		{"brokers", "broker-crash", fmt.Sprint([]probe.SymptomKind{probe.Loss, probe.Outage})},
		{"retries", "slow-disk", "[]"}, {"acks", "slow-disk", "[]"}, {"brokers", "slow-disk", "[]"},
	} {
		kinds := slices.DeleteFunc([]probe.SymptomKind{probe.Loss, probe.Outage, probe.Duplicates, probe.Reordering, probe.FailedSends},
			func(kind probe.SymptomKind) bool { return !usuallyCures(c.rule, kind, &drill.Drill{Name: c.drill}) })
		if got := fmt.Sprint(kinds); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// losesIfWeak loses records with acks=1 or one replica, and is stuck in the drill slow-disk whatever the settings are.
func losesIfWeak(s *spec.Scenario, r *reports.Result) {
	if strings.Contains(s.Name, "slow-disk") {
		r.Stuck = []reports.Stuck{{}}
	} else if hasWeakAcks(s) || s.Topics[0].ReplicationFactor == 1 {
		r.Records.Lost = 1
	}
}

func rulesOf(r *Report) (rules []string) {
	for _, f := range r.Findings {
		rules = append(rules, f.Rule+map[bool]string{true: "?"}[f.isUnfinished])
	}
	return rules
}

// Goal: without a search, each weak setting is named for its usual symptom, in the order of the drills. A symptom without such a
// setting stays a risk, and none of these can be accepted.
func TestRisksWithoutASearch(t *testing.T) {
	c := must(New(small(acksOne, ordersRF+"=1"), faked(losesIfWeak, "broker-crash", "broker-replaced", "slow-disk")))
	c.RunDrills()
	c.ListRisks("There was no time.")
	if got := rulesOf(&c.Report); !slices.Equal(got, []string{"replication-factor?", "acks?", "stuck?"}) {
		t.Fatalf("%q\n%s", got, textOf(&c.Report))
	}
	acks, stuck := c.Report.Findings[1], c.Report.Findings[2]
	if !slices.Contains(acks.Paths, shopAcks) || stuck.Weakness != "There was no time." {
		t.Errorf("%+v\n%+v", acks, stuck)
	}
}

// Goal: safeguards that were tested only together all get a finding, so that the patch has what has passed. One without a symptom
// of its own cannot be accepted. Safeguards that leave a symptom of theirs are no cure.
func TestSafeguardsTestedTogether(t *testing.T) {
	alwaysLoses := func(_ *spec.Scenario, r *reports.Result) { r.Records.Lost = 1 }
	for _, c := range []struct {
		engine func(*spec.Scenario, *reports.Result)
		want   []string
	}{{losesIfWeak, []string{"acks", "min-insync-replicas?"}}, {alwaysLoses, nil}} {
		check := must(New(small(acksOne, "cluster.brokers.config.min.insync.replicas=1"), faked(c.engine, "broker-replaced")))
		check.RunDrills()
		plan := check.advisor.Safeguards(check.base, true)
		check.reportTogether(plan)
		if got := rulesOf(&check.Report); !slices.Equal(got, c.want) || (check.cured == plan.Variant) != (c.want != nil) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

// Goal: past the limit of work, each weak setting of the files without a finding is named as unchecked.
func TestWeakSettingsPastTheLimit(t *testing.T) {
	const minISR = "cluster.brokers.config.min.insync.replicas"
	for _, reachedLimit := range []bool{false, true} {
		s := from(from(small(acksOne, minISR+"=1", "cluster.brokers.config."+setting.Unclean+"=true"), shopAcks, stated), minISR, stated)
		c := findRisks(s, faked(losesIfWeak, "broker-replaced"))
		c.Report.ReachedLimit, c.Report.uncovered = reachedLimit, nil
		c.nameWeakSettings()
		if got := c.Report.uncovered; (len(got) == 1 && strings.Contains(got[0], "min.insync.replicas=2")) != reachedLimit || len(got) > 1 {
			t.Errorf("past the limit: %t: %q", reachedLimit, got)
		}
	}
}

// Goal: a risk whose own value is assumed depends on that value, also in a drill that fails anyway.
func TestRiskOfAnAssumedValue(t *testing.T) {
	s := from(from(small(acksOne, ordersRF+"=1"), shopAcks, fallback), ordersRF, stated)
	r := findRisks(s, faked(losesIfWeak, "broker-replaced")).Report
	if len(r.Findings) != 2 || r.Findings[0].DependsOn != nil || !slices.Equal(r.Findings[1].DependsOn, []string{"acks"}) {
		t.Error(textOf(&r))
	}
}

// Goal: the report of an unknown value has the safe value that the drills have run with, and says if a risk may hide its effect.
func TestAssumptionOfAnUnknownValue(t *testing.T) {
	for factor, isMasked := range map[string]bool{"3": false, "1": true} {
		s := from(small(acksOne, ordersRF+"="+factor), shopAcks, computed)
		a := findRisks(s, faked(losesIfWeak, "broker-replaced")).Report.Assumptions[0]
		if a.Value != "all" || a.Alternative != "" || a.Masked != isMasked || !strings.Contains(a.Text, "a.py:3 is unknown") {
			t.Errorf("with %s replicas: %+v", factor, a)
		}
	}
}

// Goal: only fewer acks switch off the idempotence that a producer asks for.
func TestWhichChangesEndIdempotence(t *testing.T) {
	s := small(shopConfig + "={ enable.idempotence: true }")
	p := &s.Workload.Producers[0]
	retries := setting.ClientProperty(setting.Producer(p), "retries", "5")
	if withoutIdempotence(s, setting.Acks(p), "1") == nil || withoutIdempotence(s, setting.Acks(p), "all") != nil {
		t.Error("the acks do not decide")
	}
	plain := small()
	if withoutIdempotence(s, retries, "1") != nil || withoutIdempotence(plain, setting.Acks(&plain.Workload.Producers[0]), "1") != nil {
		t.Error("another setting, or a producer that has not asked for idempotence, gets a change")
	}
}

// Goal: acks are a question for a producer that has switched idempotence off, and none for one with transactions.
func TestWhoseAcksCanBeWeak(t *testing.T) {
	for change, want := range map[string]bool{
		shopConfig + "={ enable.idempotence: false }": true, "workload.producers.shop.transaction={ every: 1s }": false,
	} {
		s := small(change)
		if _, got := acksOf(&setting.Files{Source: s}, &s.Workload.Producers[0]); got != want {
			t.Errorf("%s: %t", change, got)
		}
	}
}

// Goal: the code of a consumer that commits by itself is unchecked, unless Spring or the library commits for it.
func TestCommitsInCodeAreUnchecked(t *testing.T) {
	const billing = "workload.consumers.billing."
	for change, want := range map[string]bool{
		billing + "config.enable.auto.commit=false": true, billing + "config.enable.auto.commit=true": false, billing + "client=spring": false,
	} {
		uncovered := must(New(from(small(change), ordersRF, stated), Options{})).Report.uncovered
		if strings.Contains(fmt.Sprint(uncovered), "commits before its work") != want {
			t.Errorf("%s: %q", change, uncovered)
		}
	}
}

// Goal: an overload at the plain peak explains a lost zone's backlog, but neither itself, nor full disks, nor writes that stop.
func TestWhatAnOverloadExplains(t *testing.T) {
	c := must(New(small(), capacityOptions(false, func(*spec.Scenario) behaviour { return behaviour{fallsBehind: true} }, capacity.Peak)))
	for failed, want := range map[*capacity.Result]bool{
		{Drill: capacity.ZoneLost, Failure: capacity.FallsBehind}: true, {Drill: capacity.Peak, Failure: capacity.FallsBehind}: false,
		{Drill: capacity.DiskSpace, Failure: capacity.DiskFills}: false, {Drill: capacity.ZoneLost, Failure: capacity.Stops}: false,
	} {
		if got := c.overloadBehind(c.base, failed) != nil; got != want {
			t.Errorf("%s with %s: %t", failed.Drill, failed.Failure, got)
		}
	}
}

// Goal: safeguards that do harm together are offered as no cure.
func TestHarmfulSafeguards(t *testing.T) {
	repeatsIfCured := func(s *spec.Scenario, r *reports.Result) {
		if losesIfWeak(s, r); !hasWeakAcks(s) {
			r.Records.Duplicated = 9
		}
	}
	c := must(New(small(acksOne), faked(repeatsIfCured, "broker-replaced")))
	c.RunDrills()
	if c.reportTogether(c.advisor.Safeguards(c.base, true)); len(c.Report.Findings) > 0 {
		t.Error(textOf(&c.Report))
	}
}

// Goal: an outage of the store passes with disks of a known size, and is skipped without.
func TestRowOfAStoreOutage(t *testing.T) {
	c := must(New(small(), Options{}))
	for disk, want := range map[*capacity.Disk]Status{nil: Skipped, {}: OK} {
		if row := c.capacityRow(&capacity.Result{Drill: capacity.StoreOutage, Status: capacity.Passed, Outage: disk}); row.Status != want {
			t.Errorf("got %s, want %s", row.Status, want)
		}
	}
}

// thresholdsOfKafka notes the thresholds of a real run.
type thresholdsOfKafka struct {
	simulatedKafka
	expect spec.Expect
}

func (k *thresholdsOfKafka) Run(s *spec.Scenario, _ string) (*reports.Result, error) {
	k.expect = s.Expect
	return &reports.Result{Verdict: reports.Pass, VirtualSeconds: 60, FaultsInjected: 1}, nil
}

// Goal: Apache Kafka is held to the limits of the check that has found the risk.
func TestKafkaHasTheLimitsOfTheCheck(t *testing.T) {
	o, kafka := faked(losesIfWeak, "broker-replaced"), new(thresholdsOfKafka)
	o.MaxStall = 7 * time.Second
	findRisks(small(acksOne, "expect.accept_gaps=[library-version]"), o).ConfirmRisks(kafka)
	hasLimit := slices.ContainsFunc(kafka.expect.DuringFault, func(a spec.Assertion) bool { return a.Limit == int64(o.MaxStall) })
	if !hasLimit || !slices.Contains(kafka.expect.AcceptGaps, "library-version") {
		t.Errorf("%+v", kafka.expect)
	}
}
