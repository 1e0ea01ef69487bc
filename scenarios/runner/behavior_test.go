package runner

import (
	"bytes"
	"flag"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/fidelity"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

var allShipped = flag.Bool("all-shipped", false, "run every shipped scenario with the windtunnel behavior")

// behaving loads a scenario file with a behavior, whichever the file has.
func behaving(t *testing.T, path, behavior string) *spec.Scenario {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text = bytes.Replace(text, []byte("  behavior: windtunnel\n"), nil, 1)
	return scenariotest.Parse(t, strings.Replace(string(text), "\ncluster:\n", "\ncluster:\n  behavior: "+behavior+"\n", 1))
}

// Goal: what our broker passes and Apache Kafka does not, fails by default, and by as much as on Kafka.
func TestKafkaFailsWhereOurBrokerPasses(t *testing.T) {
	testtier.Long(t)
	for name, asOnKafka := range map[string]func(*reports.Result) bool{
		"flush-ms":    func(r *reports.Result) bool { return r.Records.Lost > 500 }, // of 2,000 that were never flushed
		"restart-one": func(r *reports.Result) bool { return measuredDuration(t, r) >= 11*time.Second },
		"follower-disk": func(r *reports.Result) bool {
			return slices.ContainsFunc(r.Unavailability, func(u reports.Unavailability) bool { return math.Round(u.LongestSeconds) == 30 })
		},
		"kill-recovery": func(r *reports.Result) bool { return !r.Thresholds[0].Held },
	} {
		path := "../testdata/kafka/" + name + ".yaml"
		if res := runSeed(t, scenariotest.Open(t, path), 1); res.Verdict != reports.Fail || !asOnKafka(res) {
			t.Errorf("by default:\n%s", reports.Text(res, false))
		}
		if res := runSeed(t, behaving(t, path, "windtunnel"), 1); res.Verdict != reports.Pass {
			t.Errorf("with our behavior:\n%s", reports.Text(res, false))
		}
	}
}

// measuredDuration is the value of a run's only threshold.
func measuredDuration(t *testing.T, res *reports.Result) time.Duration {
	t.Helper()
	d, err := time.ParseDuration(strings.Fields(res.Thresholds[0].Measured)[0])
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// Goal: seeds vary the phases of heartbeats and session checks. Kafka fences a killed broker
// after 7 to 10.1 s, 8.56 s on average; the producer may need a backoff more to notice.
func TestSeedsSpreadTheOutage(t *testing.T) {
	testtier.Long(t)
	s := scenariotest.Open(t, "../testdata/kafka/fence-time.yaml")
	s.Settle = 5 * time.Second
	var outages []time.Duration
	var sum time.Duration
	for seed := range uint64(40) {
		d := measuredDuration(t, runSeed(t, s, seed+1))
		outages, sum = append(outages, d), sum+d
	}
	least, most, mean := slices.Min(outages), slices.Max(outages), sum/40
	if least < 7*time.Second || most > 11200*time.Millisecond || most-least < 2*time.Second || mean < 8200*time.Millisecond || mean > 9200*time.Millisecond {
		t.Errorf("outages of %v, %v on average", outages, mean)
	}
}

// Goal: where Kafka's own rule breaks a guarantee, the run fails and says so. Our rule keeps it.
func TestKafkasOwnViolationsAreExplained(t *testing.T) {
	testtier.Long(t)
	for path, rule := range map[string]string{
		"../testdata/kafka/restarted-leader.yaml":                       fidelity.ProducerSnapshot,
		"../testdata/regressions/overtaken-by-an-unknown-producer.yaml": fidelity.FirstSequence,
	} {
		var res *reports.Result
		for seed := uint64(1); seed <= 10 && (res == nil || res.Verdict == reports.Pass); seed++ {
			res = runSeed(t, behaving(t, path, "apache-kafka"), seed)
		}
		unexplained := func(a reports.Finding) bool {
			return a.KafkaRule != rule || !strings.Contains(a.Text, "how Apache Kafka behaves")
		}
		if res.Verdict != reports.Fail || len(res.Anomalies) == 0 || slices.ContainsFunc(res.Anomalies, unexplained) {
			t.Errorf("want findings of %s:\n%s", rule, reports.Text(res, false))
		}
		if ours := runSeed(t, behaving(t, path, "windtunnel"), res.Seed); ours.Verdict != reports.Pass {
			t.Errorf("with our behavior:\n%s", reports.Text(ours, false))
		}
	}
}

// Goal: a duplicate that a bug causes is not blamed on Kafka.
func TestABugIsNotExplainedAsKafkas(t *testing.T) {
	testtier.Long(t)
	s := behaving(t, "../museum/idem-no-sequence-check.yaml", "apache-kafka")
	for seed := range uint64(s.Runs) {
		res := runSeed(t, s, uint64(s.Seed)+seed)
		if slices.ContainsFunc(res.Anomalies, func(a reports.Finding) bool { return a.KafkaRule != "" }) {
			t.Error(reports.Text(res, false))
		}
		if len(res.Anomalies) > 0 {
			return
		}
	}
	t.Error("no seed finds the bug")
}

// Goal: a report names the unmodelled differences that could affect its scenario.
func TestReportNamesWhatIsNotModelled(t *testing.T) {
	res := runSeed(t, scenariotest.Open(t, "../testdata/kafka/flush-ms.yaml"), 1)
	if text := reports.Text(res, false); !strings.Contains(text, "Not modelled (quorum-protocol)") {
		t.Error(text)
	}
}

// Goal: with the windtunnel behavior a shipped scenario passes the thresholds that were
// written for it. testdata/windtunnel has those that Kafka's timing does not meet.
func TestWindtunnelKeepsItsThresholds(t *testing.T) {
	testtier.LongUnless(t, *allShipped)
	names := []string{"smoke", "rolling-upgrade"}
	if *allShipped {
		names = slices.DeleteFunc(scenarios.Shipped(), func(name string) bool { return strings.HasPrefix(name, "billion") })
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := "../testdata/windtunnel/" + name + ".yaml"
			if _, err := os.Stat(path); err != nil {
				path = "../" + name + ".yaml"
			}
			if text, _ := os.ReadFile(path); bytes.Contains(text, []byte("behavior: apache-kafka")) {
				t.Skip("it shows a rule of Kafka's")
			}
			s := behaving(t, path, "windtunnel")
			if res := runSeed(t, s, uint64(s.Seed)); res.Verdict != reports.Pass {
				t.Error(reports.Text(res, false))
			}
		})
	}
}

// Goal: the report names the hole that recovery has closed, because Apache Kafka would have kept it.
func TestAClosedHoleIsReported(t *testing.T) {
	testtier.Long(t)
	s := behaving(t, "../testdata/regressions/lost-tail-of-a-compacted-segment.yaml", "apache-kafka")
	gaps := runSeed(t, s, uint64(s.Seed)).Fidelity.NotModelled
	if !slices.ContainsFunc(gaps, func(d reports.Difference) bool { return d.Name == "hole-after-roll" }) {
		t.Errorf("%+v", gaps)
	}
}

// Goal: no batch overtakes the first batch of an established producer, with the seeds in which that happens to a new producer.
func TestEstablishedProducer(t *testing.T) {
	overtaken := map[bool]int{}
	for seed := range uint64(10) {
		for _, isEstablished := range []bool{false, true} {
			s := behaving(t, "../testdata/regressions/overtaken-by-an-unknown-producer.yaml", "apache-kafka")
			s.Workload.Producers[1].Established = isEstablished
			isOvertaking := func(a reports.Finding) bool { return a.KafkaRule == fidelity.FirstSequence }
			if slices.ContainsFunc(runSeed(t, s, seed+1).Anomalies, isOvertaking) {
				overtaken[isEstablished]++
			}
		}
	}
	if overtaken[false] == 0 || overtaken[true] > 0 {
		t.Errorf("a new producer is overtaken with %d seeds, and an established one with %d", overtaken[false], overtaken[true])
	}
}

// Goal: a run in which Kafka's follower would fail at a full index does not pass, unless its release or its index rules that out.
func TestFullIndexInAFetch(t *testing.T) {
	text, err := os.ReadFile("../kafka-bugs/full-index-in-fetch.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		old, changed string
		want         reports.Verdict
	}{{"", "", reports.Inconclusive}, {`"4.4"`, `"3.7"`, reports.Pass}, {"segment.index.bytes: 400, ", "", reports.Pass}} {
		res := runSeed(t, scenariotest.Parse(t, strings.Replace(string(text), c.old, c.changed, 1)), 1)
		if res.Verdict != c.want || res.HasReason(reports.NotModelled) != (c.want == reports.Inconclusive) {
			t.Errorf("with %q for %q: %s, %v", c.changed, c.old, res.Verdict, res.ReasonTexts())
		}
	}
}

// Goal: a follower gives a Fetch up after request.timeout.ms, and not after replica.socket.timeout.ms. TestStuckFetchOnKafka shows that
// Apache Kafka does so.
func TestStuckFetch(t *testing.T) {
	t.Parallel()
	for timeout, isGivenUp := range map[string]bool{"30000": false, "3000": true} {
		s := scenariotest.OpenWith(t, "testdata/kafka/stuck-fetch.yaml",
			yamltree.Setting{Path: "cluster.brokers.config.request.timeout.ms", Value: timeout})
		out, err := Run(s, Options{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		if stall := out.Result.Unavailability[0].LongestSeconds; stall < 13 || stall < 20 != isGivenUp {
			t.Errorf("with request.timeout.ms=%s, writes stop for %.1f s", timeout, stall)
		}
	}
}

// Goal: a run in which Kafka's empty follower would wait for a write does not pass, unless its release or a steady load rules that out.
func TestNothingPendingUpload(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../kafka-bugs/nothing-pending-upload.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		old, changed string
		want         reports.Verdict
	}{{"", "", reports.Inconclusive}, {`"4.4"`, `"4.0"`, reports.Pass}, {", start_at: 60s", "", reports.Pass}} {
		res := runSeed(t, scenariotest.Parse(t, strings.Replace(string(text), c.old, c.changed, 1)), 1)
		if res.Verdict != c.want || res.HasReason(reports.NotModelled) != (c.want == reports.Inconclusive) {
			t.Errorf("with %q for %q: %s, %v", c.changed, c.old, res.Verdict, res.ReasonTexts())
		}
	}
}

// Goal: a run in which Kafka's restarted coordinator would expel a member does not pass. It does pass if the member's session is
// longer than the broker's wait, if the broker does not wait, or if another broker takes over.
func TestSessionsBeforeRegistration(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/kafka/short-session.yaml")
	if err != nil {
		t.Fatal(err)
	}
	const modern = "group.protocol: consumer"
	for _, c := range []struct {
		changes []string
		want    reports.Verdict
	}{
		{nil, reports.Inconclusive},
		{[]string{"session.timeout.ms: 6000", "session.timeout.ms: 25000"}, reports.Pass},
		{[]string{"for: 1s", "for: 18s"}, reports.Pass},
		{[]string{"count: 1", "count: 2", "factor: 1", "factor: 2", "node: broker-1", "coordinator_of: billing"}, reports.Pass},
		{[]string{"session.timeout.ms: 6000", modern}, reports.Pass},
		{[]string{"session.timeout.ms: 6000", modern, "15000", "50000"}, reports.Inconclusive},
	} {
		res := runSeed(t, scenariotest.Parse(t, strings.NewReplacer(c.changes...).Replace(string(text))), 1)
		if res.Verdict != c.want || res.HasReason(reports.NotModelled) != (c.want == reports.Inconclusive) {
			t.Errorf("with %q: %s, %v", c.changes, res.Verdict, res.ReasonTexts())
		}
	}
}
