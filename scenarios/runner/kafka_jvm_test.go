//go:build jvm && linux && amd64

package runner_test

import (
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// onBoth runs a scenario of testdata/kafka, with more text at its end, on Apache Kafka and on Windtunnel's broker.
func onBoth(t *testing.T, name, more string) (kafka, own *runner.Outcome) {
	t.Helper()
	path := "testdata/kafka/" + name + ".yaml"
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	s, err := spec.Load(append(text, more...), path)
	if err != nil {
		t.Fatal(err)
	}
	if own, err = runner.Run(s, runner.Options{Seed: 1}); err != nil {
		t.Fatal(err)
	}
	if kafka, err = runner.Run(s, runner.Options{Seed: 1, Kafka: &runner.Kafka{}}); err != nil {
		t.Fatal(err)
	}
	return kafka, own
}

// Goal: Kafka's own code elects a new leader, a seed repeats the run, and what cannot be checked is not passed.
func TestSeedRepeatsOnKafka(t *testing.T) {
	first, _ := onBoth(t, "leader-killed", "")
	r := first.Result
	if r.Verdict != reports.Pass || r.Records.Delivered != 800 || r.Elections == 0 || !r.RanKafka() {
		t.Errorf("%s with %d elections and %+v: %v", r.Verdict, r.Elections, r.Records, r.ReasonTexts())
	}
	if log := string(first.Files["controller-1.log"]); !strings.Contains(log, "Fencing broker") {
		t.Errorf("the controller's log:\n%s", log)
	}
	again, own := onBoth(t, "leader-killed", "expect: { safety: [no_divergent_replicas], thresholds: { produce_latency: p50<1s } }\n")
	if again.Result.TraceHash != r.TraceHash {
		t.Errorf("one seed gave the traces %s and %s", r.TraceHash, again.Result.TraceHash)
	}
	if own.Result.Verdict != reports.Pass || !again.Result.HasReason(reports.GuaranteeUnavailable) ||
		again.Result.Thresholds[0].Measured != own.Result.Thresholds[0].Measured+" on Windtunnel's broker" {
		t.Errorf("the expectations gave %v, and %v on Kafka", own.Result.ReasonTexts(), again.Result.ReasonTexts())
	}
}

// Goal: a power loss takes the same unsynced records from both brokers.
func TestPowerLossOnKafka(t *testing.T) {
	kafka, own := onBoth(t, "power-loss", "")
	if r := kafka.Result; r.Verdict != reports.Fail || r.Records.Lost == 0 || r.Records.Lost != own.Result.Records.Lost {
		t.Errorf("Kafka lost %d records and the model %d: %v", r.Records.Lost, own.Result.Records.Lost, r.ReasonTexts())
	}
}

// Goal: the injector's targets and waits work with what can be seen of Kafka.
func TestOperationsOnKafka(t *testing.T) {
	kafka, own := onBoth(t, "operations", "")
	if r := kafka.Result; r.Verdict != reports.Pass || r.FaultsInjected != own.Result.FaultsInjected || r.ControllerElections == 0 {
		t.Errorf("%s with %d faults and %d new controllers: %v", r.Verdict, r.FaultsInjected, r.ControllerElections, r.ReasonTexts())
	}
}

// Goal: on both brokers, replica.socket.timeout.ms does not end a follower's Fetch on a connection that is stuck.
func TestStuckFetchOnKafka(t *testing.T) {
	kafka, own := onBoth(t, "stuck-fetch", "")
	got, want := own.Result.Unavailability[0].LongestSeconds, kafka.Result.Unavailability[0].LongestSeconds
	if t.Logf("writes stop for %.1f s, and on Kafka for %.1f s", got, want); want < 20 || math.Abs(got-want) > want/5 {
		t.Fail()
	}
}

// Goal: each fault of a disk reaches Kafka, which halts where our broker does, and no record is lost.
func TestDisksOnKafka(t *testing.T) {
	kafka, own := onBoth(t, "disks", "")
	r := kafka.Result
	haltsAsOurs := len(r.Halts) == 2 && r.Halts[0].Cause == reports.HaltDiskFull
	if r.Verdict != reports.Pass || r.FaultsInjected != own.Result.FaultsInjected || !haltsAsOurs {
		t.Errorf("%s with %d faults and the halts %+v: %v", r.Verdict, r.FaultsInjected, r.Halts, r.ReasonTexts())
	}
}

// Goal: a broker restarts with other jars, and deletes old records as the scenario permits.
func TestUpgradeOnKafka(t *testing.T) {
	kafka, _ := onBoth(t, "upgrade", "")
	if r := kafka.Result; r.Verdict != reports.Pass {
		t.Error(r.ReasonTexts())
	}
	for _, want := range []string{"Kafka version: 3.9", "Kafka version: 4.0", "retention time 20000ms breach"} {
		if !strings.Contains(string(kafka.Files["broker-1.log"]), want) {
			t.Errorf("the broker's log lacks %q", want)
		}
	}
}

// Goal: a group reads from the object store, so it waits for the end of the store's outage.
func TestTieredStorageOnKafka(t *testing.T) {
	kafka, _ := onBoth(t, "tiered", "expect: { during_fault: { fetch_unavailability: max>2s } }\n")
	if r := kafka.Result; r.Verdict != reports.Pass || r.FaultsInjected != 2 || r.Records.Delivered != 600 {
		t.Errorf("%s with %d faults and %+v: %v", r.Verdict, r.FaultsInjected, r.Records, r.ReasonTexts())
	}
}

// Goal: each bug fails on a release that has it, and passes on one that has it no longer, or not yet.
func TestPublishedBugsOnKafka(t *testing.T) {
	paths, _ := filepath.Glob("../kafka-bugs/*.yaml")
	if len(paths) < 3 {
		t.Fatal(paths)
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		passesOn := regexp.MustCompile(`# passes on: (.*)`).FindSubmatch(text)[1]
		fixed := regexp.MustCompile(`release: ".*"`).ReplaceAll(text, []byte(`release: "`+string(passesOn)+`"`))
		for want, version := range map[reports.Verdict][]byte{reports.Fail: text, reports.Pass: fixed} {
			s, err := spec.Load(version, path)
			if err != nil {
				t.Fatal(err)
			}
			out, err := runner.Run(s, runner.Options{Seed: uint64(s.Seed), Kafka: &runner.Kafka{}})
			if err != nil {
				t.Fatal(err)
			}
			if r := out.Result; r.Verdict != want {
				t.Errorf("%s on %s: %s, want %s: %v", s.Name, r.Against, r.Verdict, want, r.ReasonTexts())
			}
		}
	}
}

// Goal: the failure of one disk takes only that log directory offline, and stalls the writes as long as in our broker.
func TestOneDiskOfSeveralOnKafka(t *testing.T) {
	kafka, own := onBoth(t, "../../../testdata/kafka/follower-disk", "")
	for _, r := range []*reports.Result{kafka.Result, own.Result} {
		var stall float64
		for _, u := range r.Unavailability {
			stall = max(stall, u.LongestSeconds)
		}
		if stall < 29 || stall > 31 || r.Records.Lost > 0 || len(r.Halts) > 0 || len(r.FailedDisks) != 1 {
			t.Errorf("a stall of %v s, with the halts %+v and the disks %+v: %v", stall, r.Halts, r.FailedDisks, r.ReasonTexts())
		}
	}
}

// Goal: where Kafka's restarted coordinator expels a member, a run on our broker says that it could.
func TestShortSessionOnKafka(t *testing.T) {
	kafka, own := onBoth(t, "short-session", "")
	if log := string(kafka.Files["broker-1.log"]); !strings.Contains(log, "has failed, removing it from the group") {
		t.Errorf("the broker's log:\n%s", log)
	}
	if !own.Result.HasReason(reports.NotModelled) {
		t.Errorf("%s: %v", own.Result.Verdict, own.Result.ReasonTexts())
	}
}
