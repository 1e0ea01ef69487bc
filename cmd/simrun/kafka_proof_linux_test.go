//go:build jvm

package main

import (
	"encoding/json"
	"errors"
	"flag"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
)

var provesKafka = flag.Bool("prove-kafka", false, "run the tests of make prove-kafka")

const calibration = "../../internal/dev/calibration/brokers/"

// shell runs simrun, which may print progress.
func shell(t *testing.T, args ...string) (status int, stdout, stderr string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), binary, args...)
	var printed strings.Builder
	cmd.Stderr = &printed
	out, err := cmd.Output()
	if _, hasExited := errors.AsType[*exec.ExitError](err); err != nil && !hasExited {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(out), printed.String()
}

// resultOnKafka runs a scenario on Apache Kafka, and returns its result and the directory of its report.
func resultOnKafka(t *testing.T, args ...string) (r reports.Result, dir string) {
	t.Helper()
	dir = t.TempDir()
	_, stdout, stderr := shell(t, append([]string{"--against", "kafka", "--out", dir}, args...)...)
	inRealTime, _ := filepath.Glob(filepath.Join(dir, "*-real")) // such a run has a simulation beside it
	if inRealTime != nil {
		dir = inRealTime[0]
	}
	text, err := os.ReadFile(filepath.Join(dir, "result.json"))
	if err := errors.Join(err, json.Unmarshal(text, &r)); err != nil || r.Partial || r.RanKafka() == slices.Contains(args, "real") {
		t.Fatalf("%v\n%s\n%s", err, stderr, stdout)
	}
	return r, dir
}

func needsProof(t *testing.T) {
	t.Helper()
	if !*provesKafka {
		t.Skip("run make prove-kafka")
	}
}

// Goal: without a JDK, or without Maven, the error says what to install.
func TestMissingToolsOnKafka(t *testing.T) {
	tools := t.TempDir()
	java, err := exec.LookPath("java")
	if err != nil {
		t.Fatal(err)
	}
	for _, variable := range []string{"HOME", "XDG_CACHE_HOME", "JAVA_HOME", "PATH"} {
		t.Setenv(variable, tools)
	}
	refuses := func(want string) {
		t.Helper()
		if status, _, stderr := shell(t, "--against", "kafka", calibration+"kill-leader.yaml"); status != 2 || !strings.Contains(stderr, want) {
			t.Errorf("exit status %d, want %q:\n%s", status, want, stderr)
		}
	}
	refuses("install a JDK and Maven")
	if err := errors.Join(os.Symlink(java, filepath.Join(tools, "java")), os.Symlink(java+"c", filepath.Join(tools, "javac"))); err != nil {
		t.Fatal(err)
	}
	refuses("install Maven")
}

// Goal: shards of a search run on Kafka, and a failure shrinks there.
func TestSearchAndShrink(t *testing.T) {
	needsProof(t)
	const path = "../../scenarios/runner/testdata/kafka/power-loss.yaml"
	status, stdout, stderr := shell(t, "--against", "kafka", "--format", "json", "--runs", "4", "--shard", "2/2", "--out", t.TempDir(), path)
	if status != 1 || strings.Count(stdout, `"against":"Apache Kafka`) != 2 {
		t.Errorf("a shard: exit status %d\n%s\n%s", status, stderr, stdout)
	}
	harmless := "timeline=[{ at: 2s, for: 1s, fault: link, zones: [a, b], latency: 1ms }, " +
		"{ at: 10s, for: 2s, fault: power_loss, target: brokers }]"
	file := filepath.Join(t.TempDir(), "small.yaml")
	status, stdout, stderr = shell(t, "shrink", "--against", "kafka", "--set", harmless, "--out", file, path)
	if small, _ := os.ReadFile(file); !strings.Contains(string(small), "fault: power_loss") || strings.Contains(string(small), "fault: link") {
		t.Errorf("shrink: exit status %d\n%s\n%s", status, stderr, stdout)
	}
}

// Goal: each of three releases repeats the trace of ten scenarios in a second process.
// Method: the runs are parallel, so the machine is busy.
func TestReleasesRepeat(t *testing.T) {
	needsProof(t)
	const ofRunner = "../../scenarios/runner/testdata/kafka/"
	for _, release := range []string{"3.9", "4.0", "4.4"} {
		for _, path := range []string{
			ofRunner + "power-loss", ofRunner + "disks", ofRunner + "operations", ofRunner + "tiered", calibration + "acks-1-loss",
			calibration + "kill-consumer-classic", calibration + "kill-transactional-producer", calibration + "one-way-cut",
			calibration + "pause-leader", calibration + "zone-cut-off",
		} {
			t.Run(release+"/"+filepath.Base(path), func(t *testing.T) {
				t.Parallel()
				first, dir := resultOnKafka(t, "--time", "virtual", "--set", "cluster.release="+release, path+".yaml")
				_, stdout, stderr := shell(t, "replay", dir)
				if !strings.Contains(first.Against, release) || !strings.Contains(stdout, "trace "+first.TraceHash) {
					t.Errorf("%s gave the trace %s, and then:\n%s\n%s", first.Against, first.TraceHash, stderr, stdout)
				}
				t.Log(first.Verdict, first.TraceHash)
			})
		}
	}
}

// Goal: each drill that a check of the sample runs also runs on Apache Kafka, with all its faults.
func TestDrillsOfTheShop(t *testing.T) {
	needsProof(t)
	const shop = "../../examples/shop"
	var check struct {
		Rows []struct{ Drill, Status string }
	}
	_, stdout, stderr := shell(t, "check", shop, "--risks-only", "--format", "json")
	if err := json.Unmarshal([]byte(stdout), &check); err != nil || len(check.Rows) == 0 {
		t.Fatalf("%v\n%s\n%s", err, stderr, stdout)
	}
	for _, row := range check.Rows {
		if row.Status == "skipped" {
			continue
		}
		t.Run(row.Drill, func(t *testing.T) {
			t.Parallel()
			_, drill, _ := shell(t, "check", shop, "--show", row.Drill)
			path := filepath.Join(t.TempDir(), "drill.yaml")
			if err := os.WriteFile(path, []byte(drill), 0o600); err != nil {
				t.Fatal(err)
			}
			var own reports.Result
			_, stdout, _ := shell(t, "--format", "json", path)
			kafka, _ := resultOnKafka(t, "--time", "virtual", path)
			if err := json.Unmarshal([]byte(stdout), &own); err != nil || kafka.FaultsInjected != own.FaultsInjected {
				t.Errorf("%d of %d faults: %v, %v", kafka.FaultsInjected, own.FaultsInjected, kafka.ReasonTexts(), err)
			}
			t.Logf("%s on Kafka with an outage of %.1f s, %s on Windtunnel's broker with %.1f s: %v",
				kafka.Verdict, writeOutage(&kafka), own.Verdict, writeOutage(&own), kafka.ReasonTexts())
		})
	}
}

func writeOutage(r *reports.Result) (seconds float64) {
	for _, u := range r.Unavailability {
		seconds = max(seconds, u.LongestSeconds)
	}
	return seconds
}

// Goal: virtual time does not change what Kafka does. The machine must be idle.
func TestVirtualTimeBesideRealTime(t *testing.T) {
	needsProof(t)
	for _, name := range []string{"kill-leader", "pause-leader", "pause-follower", "zone-cut-off", "acks-1-loss"} {
		t.Run(name, func(t *testing.T) {
			virtual, _ := resultOnKafka(t, "--time", "virtual", calibration+name+".yaml")
			onTheClock, _ := resultOnKafka(t, "--time", "real", calibration+name+".yaml")
			got, want := writeOutage(&virtual), writeOutage(&onTheClock)
			t.Logf("%s with an outage of %.1f s; in real time %s with %.1f s", virtual.Verdict, got, onTheClock.Verdict, want)
			if virtual.Verdict != onTheClock.Verdict || math.Abs(got-want) > max(1, want/5) {
				t.Errorf("they differ: %v, and %v", virtual.ReasonTexts(), onTheClock.ReasonTexts())
			}
		})
	}
}
