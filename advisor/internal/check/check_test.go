package check

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

func small(settings ...string) *spec.Scenario {
	const text = `
name: small
duration: 1m
cluster: { zones: 3, controllers: 3, brokers: { count: 3, config: { min.insync.replicas: 2, offsets.topic.num.partitions: 3 } } }
topics: { orders: { partitions: 1, replication.factor: 3 } }
workload:
  producers: [{ name: shop, topic: orders, rate: 4/s }]
  consumers: [{ name: billing, group: billing, topic: orders }]
`
	var list []yamltree.Setting
	for _, s := range settings {
		list = append(list, must(yamltree.ParseSetting(s)))
	}
	return must(spec.Load(must(spec.Apply([]byte(text), "small.yaml", list)), "small.yaml"))
}

func wantReport(t *testing.T, c *Check, verdict reports.Verdict, ids ...string) {
	t.Helper()
	var got []string
	for _, f := range c.Report.Findings {
		got = append(got, f.ID)
	}
	if c.Report.Verdict != verdict || !slices.Equal(got, ids) {
		t.Fatalf("want %s with %v, got %v\n%s", verdict, ids, got, textOf(&c.Report))
	}
}

const acksOne = "workload.producers.shop.config.acks=1"

// Two weaknesses with one symptom are two findings, with any number of jobs, and the row's scenario replays its loss.
func TestTwoWeaknesses(t *testing.T) {
	s := small(acksOne, "topics.orders.replication.factor=1")
	o := optionsFor(2, "broker-replaced")
	o.Lab.Parallel = 4
	c := findRisks(s, o)
	wantReport(t, c, reports.Fail, "replication-factor:orders", "acks:shop")
	o.Lab.Parallel = 1
	if !reflect.DeepEqual(c.Report, findRisks(s, o).Report) {
		t.Error("the report depends on the number of jobs")
	}
	row := c.Report.Rows[0]
	for _, f := range c.Report.Findings {
		if !strings.Contains(f.Effect, fmt.Sprintf(" %d ", row.Figures.Lost)) {
			t.Errorf("the row loses %d records, but: %s", row.Figures.Lost, f.Effect)
		}
	}
	replay := must(spec.Load([]byte(row.Scenario), "row.yaml"))
	if lost := must(runner.Run(replay, runner.Options{Seed: uint64(replay.Seed)})).Result.Records.Lost; lost != row.Figures.Lost {
		t.Errorf("the replay loses %d records, and the row %d", lost, row.Figures.Lost)
	}
}

// An assumed value makes a row neither green nor red, whether it is safe or weak, until it is given.
func TestAssumptions(t *testing.T) {
	for _, s := range []*spec.Scenario{small(), small(acksOne)} {
		s.Guessed = []string{"producer settings"}
		s.Origins = []spec.Origin{{Of: []string{"workload.producers.shop.config"}, Assumed: "no file", Subject: s.Guessed[0]}}
		for given, want := range map[string]Status{"": Depends, "all": OK, "1": AtRisk} {
			o := optionsFor(1, "connections-break")
			if given != "" {
				o.Given = map[string]string{"acks": given}
			}
			if r := findRisks(s, o).Report; r.Rows[0].Status != want {
				t.Errorf("with acks=%s, want %s\n%s", given, want, textOf(&r))
			}
		}
	}
}

// A file that was not read is named as text, and keeps the check from passing.
func TestUnreadFiles(t *testing.T) {
	s, o := small(), optionsFor(1, "noise-disk")
	s.NotRead = []spec.Unread{{What: "patch.yaml\x1b[2J"}}
	c := findRisks(s, o)
	wantReport(t, c, reports.Inconclusive)
	if text := textOf(&c.Report); !strings.Contains(text, "patch.yaml") || strings.Contains(text, "\x1b") {
		t.Errorf("%q", text)
	}
	o.Given = map[string]string{"unread-files": "harmless"}
	wantReport(t, findRisks(s, o), reports.Pass)
}

// A stall is an improvement, and with a limit a risk, even if no cure is found. A hung broker is never a risk.
func TestStalls(t *testing.T) {
	o := optionsFor(1, "consumer-crash", "broker-hang")
	c := findRisks(small(), o)
	c.FindImprovements(true)
	wantReport(t, c, reports.Pass, "session.timeout.ms:billing")
	o.MaxStall = 30 * time.Second
	wantReport(t, findRisks(small(), o), reports.Fail, "session.timeout.ms:billing")
	o.MaxStall = time.Second
	c = findRisks(small(), o)
	wantReport(t, c, reports.Fail, "stall:cluster")
	if c.Report.Rows[0].Status != OK {
		t.Error(textOf(&c.Report))
	}
}

// A weakness hides neither in a topic without load nor behind long timeouts.
func TestHiddenWeaknesses(t *testing.T) {
	idle := small("cluster.release=3.9")
	idle.Topics = append(idle.Topics, spec.Topic{Name: "idle", Partitions: 1, ReplicationFactor: 1})
	wantReport(t, findRisks(idle, optionsFor(1, "broker-crash")), reports.Fail, "replication-factor:idle")
	patient := small("cluster.brokers.config."+setting.MinISR+"=1", "cluster.brokers.config.replica.lag.time.max.ms=70000")
	wantReport(t, findRisks(patient, optionsFor(1, "lone-leader")), reports.Fail, "min-insync-replicas:cluster")
	zooKeeper := small("cluster.release=3.6", "cluster.metadata=zookeeper", "cluster.brokers.config."+setting.Unclean+"=true")
	wantReport(t, findRisks(zooKeeper, optionsFor(1, "stale-broker")), reports.Fail, "unclean-election:cluster")
}

// A large scenario is approximated unless the user has decided, and the first line says so.
func TestApproximation(t *testing.T) {
	large, o := small("workload.producers.shop.rate=20000/s"), optionsFor(0, "broker-crash")
	for _, exact := range []bool{false, true} {
		o.Exact = exact
		if heading := must(New(large, o)).Report.Heading(); strings.Contains(heading, "fast runs") == exact {
			t.Errorf("exact is %v: %s", exact, heading)
		}
	}
	if r := must(New(small(), optionsFor(0, "broker-crash"))).Report; r.Fast || r.Seeds != DefaultSeeds {
		t.Error(r.Heading())
	}
}

// A timeout that merely outlasts the drill's fault is no outage.
func TestLongTimeoutIsNoOutage(t *testing.T) {
	wantReport(t, findRisks(small("workload.producers.shop.config.request.timeout.ms=60000"), optionsFor(1, "broker-freeze")), reports.Pass)
}

// A drill that aims at a role hits the node that shares its process too.
func TestCombinedNodes(t *testing.T) {
	c := findRisks(small("cluster.controllers.combined_with=[broker-1, broker-2, broker-3]"), optionsFor(1, "controller-crash"))
	wantReport(t, c, reports.Pass)
	if r := c.outcomes[0].Trial; len(r.Faults[0].Nodes) != 2 || r.ControllerElections == 0 {
		t.Errorf("%v failed, with %d elections", r.Faults[0].Nodes, r.ControllerElections)
	}
}

// A run that is inconclusive, crashes or is interrupted is not green. A risk that was seen before an interrupt stays.
func TestUndecidedRuns(t *testing.T) {
	o := optionsFor(1, "connections-break", "noise-disk")
	o.Lab.Engine = func(*spec.Scenario, runner.Options) (*runner.Outcome, error) { panic("assertion") }
	wantReport(t, findRisks(small(), o), reports.Inconclusive)
	o.Lab.Engine = func(*spec.Scenario, runner.Options) (*runner.Outcome, error) {
		return &runner.Outcome{Result: &reports.Result{Verdict: reports.Inconclusive, VirtualSeconds: 1}}, nil
	}
	wantReport(t, findRisks(small(), o), reports.Inconclusive)

	done := 0
	o.Lab.Engine = runner.Run
	o.Lab.Parallel = 1
	o.Lab.Progress = func(runs int) { done = runs }
	o.Lab.Stopped = func() bool { return done > 0 }
	c := findRisks(small(acksOne), o)
	c.FindImprovements(true)
	wantReport(t, c, reports.Fail, "duplicates:cluster")
	if !c.Report.Interrupted || c.Report.Rows[1].Status != Undecided {
		t.Error(textOf(&c.Report))
	}
}

// The cures work in the libraries whose defaults lack idempotence. The duplicates of kafkajs stay a risk without a cure.
func TestLibraries(t *testing.T) {
	testtier.Long(t)
	for _, library := range []string{"librdkafka", "sarama", "kafkajs"} {
		r := findRisks(small("workload.producers.shop.client="+library), optionsFor(1, "connections-break", "broker-replaced")).Report
		uncured := slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Cure == nil })
		if len(r.Findings) == 0 || uncured != (library == "kafkajs") {
			t.Errorf("%s\n%s", library, textOf(&r))
		}
	}
}

// A loss is a finding of its own, although the cure of the duplicates brings acks=all too.
func TestLossIsNamedBesideDuplicates(t *testing.T) {
	testtier.Long(t)
	r := findRisks(small("workload.producers.shop.client=sarama"), optionsFor(1, "connections-break", "broker-replaced")).Report
	if !slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Rule == "acks" && strings.Contains(f.Effect, "loses") }) {
		t.Error(textOf(&r))
	}
}

// The duplicates of a library without idempotence are one risk, which keeps no other risk from its cure.
func TestInherentDuplicates(t *testing.T) {
	testtier.Long(t)
	s := small("workload.producers.shop.client=kafka-go", "workload.producers.shop.config.RequiredAcks=RequireAll",
		"workload.producers.shop.config.MaxAttempts=3")
	r := findRisks(s, optionsFor(1, "broker-crash", "broker-hang")).Report
	uncured := slices.DeleteFunc(slices.Clone(r.Findings), func(f Finding) bool { return f.Cure != nil })
	if len(r.Findings) != 2 || len(uncured) != 1 || !strings.Contains(uncured[0].Weakness, "kafka-go has no idempotent producer") {
		t.Error(textOf(&r))
	}
}

// The manual lists every key of --given.
func TestEveryGivenIsDocumented(t *testing.T) {
	page := string(must(os.ReadFile("../../../docs/cluster/check.md")))
	for _, u := range unknowns {
		if !strings.Contains(page, "`"+u.key+"`") {
			t.Errorf("docs/cluster/check.md lacks %s", u.key)
		}
	}
}

// In a scenario that was not imported, a value has its own line, or else the line of the entry that lacks it.
func TestLinesOfAScenario(t *testing.T) {
	o := optionsFor(1, "broker-crash")
	o.Text = []byte("topics:\n  a: {}\n  a.b:\n    partitions: 1\n    replication.factor: 3\nworkload:\n  producers:\n    - { name: shop }\n")
	c := must(New(small(), o))
	for path, want := range map[string]int64{"topics.a.b.replication.factor": 5, "workload.producers.shop.config.acks": 8} {
		if got := c.PlaceOf(path); got.Line != want {
			t.Errorf("%s is at %+v, want line %d", path, got, want)
		}
	}
}

// The loss that min.insync.replicas=1 permits shows with every seed, however much a disk could keep by luck.
func TestLoneLeaderLosesWithEverySeed(t *testing.T) {
	c := must(New(small("cluster.brokers.config."+setting.MinISR+"=1"), optionsFor(testtier.Pick(t, 6, 30), "lone-leader")))
	c.RunDrills()
	for _, o := range c.outcomes {
		if o.Figures.Lost == 0 {
			t.Errorf("seed %d loses nothing", o.Seed)
		}
	}
}

// A Compose file has no zones to lose unless the user states some, and noise that no traffic meets is skipped.
func TestDrillsThatDoNotApply(t *testing.T) {
	s := small("cluster.managed_by=compose", "guessed=zones", "topics.orders.replication.factor=1", "workload.consumers=null")
	o := optionsFor(1, "zone-power-loss", "noise-link")
	for given, want := range map[string]Status{"": Skipped, "3": AtRisk} {
		o.Given = map[string]string{"zones": given}
		c := must(New(s, o))
		c.RunDrills()
		if rows := c.Report.Rows; rows[0].Status != want || rows[1].Status != Skipped {
			t.Error(textOf(&c.Report))
		}
	}
}

// A transactional producer leaves a frozen coordinator, so the freeze is no outage.
func TestFrozenTransactionCoordinator(t *testing.T) {
	c := must(New(small("workload.producers.shop.transaction=1s"), optionsFor(testtier.Pick(t, 3, 12), "broker-freeze")))
	c.RunDrills()
	if probe.Shows(c.outcomes, probe.Outage) {
		t.Error(textOf(&c.Report))
	}
}

// A finding about an assumed value gives the importer's reason, which may be the real defect.
func TestWeaknessOfAnAssumedValue(t *testing.T) {
	s := small("topics.orders.replication.factor=1", `origins=[{ of: [topics.orders.replication.factor], assumed: "Two files disagree." }]`)
	c := findRisks(s, optionsFor(1, "broker-crash"))
	wantReport(t, c, reports.Fail, "replication-factor:orders")
	if got := c.Report.Findings[0].Weakness; !strings.HasSuffix(got, "Two files disagree.") {
		t.Error(got)
	}
}

// An outage is described by what it stops: in a row whose figures do not show it, and beside another weakness's outage.
func TestOutageNamesWhatStops(t *testing.T) {
	row := Row{Status: AtRisk, Symptoms: []probe.Symptom{{Kind: probe.Outage, Stops: probe.Commits}}}
	if got := row.Result(); got != "risk: outage of commits" {
		t.Error(got)
	}
	row.Symptoms[0] = probe.Symptom{Kind: probe.Outage, Stops: probe.Writes, Partition: "t-0", Text: "no writes"}
	if got := row.textOf(probe.Symptom{Kind: probe.Outage, Stops: probe.Reads, Partition: "t-0", Text: "no reads"}); got != "no reads" {
		t.Error(got)
	}
}

// Goal: only a topic without any records is said to be unchecked.
func TestTopicsWithoutAProducer(t *testing.T) {
	s := small("topics.old={ partitions: 1, replication.factor: 3, history: 1MB }", "topics.idle={ partitions: 1, replication.factor: 3 }",
		"workload.consumers=[{ name: tally, client: kafka-streams, group: tally, topic: orders, state: { size: 1MB } }]")
	if notes := must(New(s, optionsFor(1, "broker-crash"))).Report.Notes; !strings.Contains(strings.Join(notes, " "), "loss in them: idle.") {
		t.Error(notes)
	}
}

// Goal: a PASS says that it does not cover new producers, unless no producer promises an order.
func TestPassNamesNewProducers(t *testing.T) {
	for _, c := range []struct {
		verdict      reports.Verdict
		isIdempotent bool
		want         int
	}{{reports.Pass, true, 1}, {reports.Pass, false, 0}, {reports.Fail, true, 0}} {
		s := small(fmt.Sprint("workload.producers.shop.config.enable.idempotence=", c.isIdempotent))
		check := must(New(s, optionsFor(1, "broker-crash")))
		check.Report.Verdict, check.Report.Notes = c.verdict, nil
		if check.nameNewProducers(); len(check.Report.Notes) != c.want {
			t.Errorf("%+v: %q", c, check.Report.Notes)
		}
	}
}
