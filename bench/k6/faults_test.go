//go:build unix

package main

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: simrun injects a scenario's fault beside its k6 script, and the merged report has the fault's phases and thresholds.
func TestFaultBesideALoadTest(t *testing.T) {
	t.Parallel()
	const scenario = "testdata/beside.yaml"
	c, dir, simrun := startCluster(t, 3), t.TempDir(), tool(t, "simrun")
	script, staging := filepath.Join(dir, "load.js"), filepath.Join(dir, "staging")
	text, err := exec.Command(simrun, "k6", scenario).Output()
	if err := errors.Join(err, os.WriteFile(script, text, 0o644)); err != nil {
		t.Fatal(err)
	}
	timeline := exec.CommandContext(t.Context(), simrun, scenario, "--against", "kafka://"+c.brokers, "--confirm="+c.id(t),
		"--commands", filepath.Join(c.dir, "commands.yaml"), "--journal-dir", dir, "--timeline-only", "--out", filepath.Join(staging, "faults"))
	progress, err := timeline.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	start(t, timeline)
	for lines := bufio.NewScanner(progress); !strings.Contains(lines.Text(), "start the load test now"); t.Log(lines.Text()) {
		if !lines.Scan() {
			t.Fatal("simrun has ended before the load test")
		}
	}
	wantStatus(t, 0, c.k6(t, binary, filepath.Join(staging, "k6"), "--env=DRILL=true", "--env=QUIET_SECONDS=5", script))
	rest, _ := io.ReadAll(progress)
	if err := timeline.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, rest)
	}

	out := wantStatus(t, 0, exec.Command(simrun, "merge", staging, "--out", staging))
	r := readReport(t, staging)
	if len(r.Faults) != 1 || len(r.LoadTest.Phases) != 3 || r.Linearizability.Status != reports.CheckPassed || len(r.NotChecked) > 0 {
		t.Fatalf("want a linearizable history with the phases of one fault:\n%s", reports.Text(r, false))
	}
	before, during := r.LoadTest.Phases[0], r.LoadTest.Phases[1]
	if during.ProduceP99 < 2000 || before.Acked == 0 || before.Acked+during.Acked+r.LoadTest.Phases[2].Acked != 1400 {
		t.Errorf("want 1,400 records, and the wait for the paused leader during the fault:\n%s", out)
	}
	isOfTheFault := func(t reports.Threshold) bool { return t.Phase == "during" && t.Held && *t.Value >= 2 }
	if !slices.ContainsFunc(r.Thresholds, isOfTheFault) {
		t.Errorf("the stall is not in the thresholds: %+v", r.Thresholds)
	}
}

func (c *realCluster) id(t *testing.T) string {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(c.brokers, ",")...))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	m, err := kadm.NewClient(client).BrokerMetadata(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return m.Cluster
}
