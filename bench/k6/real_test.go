//go:build unix

package main

import (
	"bufio"
	"errors"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a load test reports what has happened to a real cluster.
// Method: k6 runs against processes of brokerd, which its script asks the test to stop and kill.

// tool returns the path of brokerd or simrun.
func tool(t testing.TB, name string) string {
	t.Helper()
	if out, err := buildTools(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return filepath.Join(filepath.Dir(binary), name)
}

var buildTools = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("go", "-C", "../..", "build", "-o", filepath.Dir(binary), "./cmd/brokerd", "./cmd/simrun").CombinedOutput()
})

type realCluster struct {
	dir, brokers string
	pids         map[string]int // by node, such as node-1
}

func startCluster(t testing.TB, nodes int) *realCluster {
	t.Helper()
	c := &realCluster{dir: t.TempDir(), pids: map[string]int{}}
	cmd := exec.Command(tool(t, "brokerd"), "dev-cluster", "--nodes", strconv.Itoa(nodes), "--zones", strconv.Itoa(nodes), "--data", c.dir)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	start(t, cmd)
	for lines := bufio.NewScanner(out); c.brokers == "" && lines.Scan(); {
		words := strings.Fields(lines.Text())
		if at := slices.Index(words, "pid"); at > 0 {
			c.pids[words[0]], _ = strconv.Atoi(words[at+1])
		}
		if brokers, found := strings.CutPrefix(lines.Text(), "bootstrap.servers="); found {
			c.brokers = brokers
		}
	}
	t.Cleanup(func() { // dev-cluster gives each node a process group of its own
		for _, pid := range c.pids {
			_ = syscall.Kill(pid, syscall.SIGKILL)
		}
	})
	if c.brokers == "" || len(c.pids) != nodes {
		logs, _ := filepath.Glob(filepath.Join(c.dir, "node-*", "log")) // the pattern is valid
		for _, name := range logs {
			text, err := os.ReadFile(name)
			t.Logf("%s: %v\n%s", name, err, text)
		}
		t.Fatalf("the cluster did not start: %+v", c)
	}
	return c
}

// start starts a process that ends with the test, and its children with it.
func start(t testing.TB, cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Error(err)
		return
	}
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
	})
}

// k6 returns a command that runs a script against the cluster, and writes its report into a directory.
func (c *realCluster) k6(t testing.TB, program, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), program, append([]string{"run", "--quiet", "--address", "127.0.0.1:0"}, args...)...)
	cmd.Env = append(os.Environ(), "KAFKA_URL="+c.brokers, "KAFKA_REPORT_DIR="+dir, "K6_NO_USAGE_REPORT=true", "K6_AUTO_EXTENSION_RESOLUTION=false")
	return cmd
}

// drill returns the flag that tells a script where to ask for faults.
func drill(t *testing.T, faults map[string]func()) string {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { faults[r.URL.Path]() }))
	t.Cleanup(server.Close)
	return "--env=DRILL_URL=" + server.URL
}

func wantStatus(t testing.TB, want int, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited || cmd.ProcessState.ExitCode() != want {
		t.Errorf("%s: %v, want status %d\n%s", cmd, err, want, out)
	}
	return string(out)
}

func readReport(t *testing.T, dir string) *reports.Result {
	t.Helper()
	r, err := reports.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestFrozenBrokerFailsTheThresholds(t *testing.T) {
	t.Parallel()
	c, dir := startCluster(t, 1), t.TempDir()
	freeze := func() {
		_ = syscall.Kill(c.pids["node-1"], syscall.SIGSTOP)
		time.AfterFunc(3*time.Second, func() { _ = syscall.Kill(c.pids["node-1"], syscall.SIGCONT) })
	}
	wantStatus(t, crossedThresholds, c.k6(t, binary, dir, drill(t, map[string]func(){"/freeze": freeze}), "testdata/frozen.js"))
	r := readReport(t, dir)
	part, err := loadtest.ReadPart(dir)
	if err != nil || len(part.Thresholds) != 5 || r.Verdict != reports.Fail {
		t.Fatalf("%v\n%s", err, reports.Text(r, false))
	}
	produce, endToEnd := r.Latency.Produce.Whole, r.Latency.E2E.Whole
	for i, byRecord := range []float64{endToEnd.P95, endToEnd.P99, produce.Max, produce.P95, produce.P99} {
		if got := part.Thresholds[i]; !got.Failed || math.Abs(got.Value/byRecord-1) > 0.05 {
			t.Errorf("k6 has %s %s at %v, and by record it is %v", got.Metric, got.Source, got.Value, byRecord)
		}
	}
}

func TestUncleanElectionLosesRecords(t *testing.T) {
	t.Parallel()
	c, dir := startCluster(t, 3), t.TempDir()
	faults := map[string]func(){
		"/stop-follower": func() { _ = syscall.Kill(c.pids["node-2"], syscall.SIGKILL) },
		"/swap": func() {
			_ = syscall.Kill(c.pids["node-1"], syscall.SIGKILL)
			start(t, exec.Command(tool(t, "brokerd"), "--config", filepath.Join(c.dir, "node-2", "server.properties")))
		},
	}
	out := wantStatus(t, crossedThresholds, c.k6(t, binary, dir, drill(t, faults), "testdata/unclean.js"))
	r := readReport(t, dir)
	if n := r.Records; n.Acked != 1207 || n.Lost != 307 || n.Unverified != 0 || r.Elections == 0 || !strings.Contains(out, "count=307") {
		t.Errorf("want 307 of 1207 lost, and an election:\n%s\n%s", out, reports.Text(r, false))
	}
	if l := r.Linearizability; l.Status != reports.CheckViolated {
		t.Errorf("a history with lost records is %+v", l)
	}
}

// A scenario's script runs in two processes, whose merged report compares with the simulation's.
func TestScenarioInTwoSegments(t *testing.T) {
	t.Parallel()
	c, dir, simrun := startCluster(t, 1), t.TempDir(), tool(t, "simrun")
	script, staging, simulated := filepath.Join(dir, "load.js"), filepath.Join(dir, "staging"), filepath.Join(dir, "simulated")
	text, err := exec.Command(simrun, "k6", "testdata/staging.yaml").Output()
	if err := errors.Join(err, os.WriteFile(script, text, 0o644)); err != nil {
		t.Fatal(err)
	}
	var processes sync.WaitGroup
	for _, segment := range []string{"0:1/2", "1/2:1"} {
		processes.Go(func() {
			wantStatus(t, 0, c.k6(t, binary, staging, "--execution-segment", segment, "--execution-segment-sequence", "0,1/2,1", script))
		})
	}
	processes.Wait()
	wantStatus(t, 2, exec.Command(simrun, "merge", filepath.Join(staging, "segment-0-1of2")))
	wantStatus(t, 2, exec.Command(simrun, "compare", staging))
	wantStatus(t, 0, exec.Command(simrun, "merge", staging, "--out", staging))
	r := readReport(t, staging)
	if n := r.Records; n.Acked != 1600 || n.Delivered != 1600 || r.Latency.Produce.Whole.Count != 1600 || r.LoadTest.Generators != 2 {
		t.Errorf("want 1,600 records of two processes:\n%s", reports.Text(r, false))
	}
	if l := r.Linearizability; l.Status != reports.CheckPassed || l.Records != 1600 || len(l.Porcupine) != l.Partitions {
		t.Errorf("want a linearizable history, also by porcupine: %+v", l)
	}
	wantStatus(t, 0, exec.Command(simrun, "testdata/staging.yaml", "--out", simulated))
	if out := wantStatus(t, 0, exec.Command(simrun, "compare", simulated, staging)); !strings.Contains(out, "acked a") {
		t.Errorf("the comparison has no throughput:\n%s", out)
	}
}

// Goal: a scenario's script passes an outage only if it has applied the threshold for it.
// Method: the broker holds the first write for longer than a second.
func TestOutageWithoutDrill(t *testing.T) {
	t.Parallel()
	script := filepath.Join(t.TempDir(), "load.js")
	text, err := exec.Command(tool(t, "simrun"), "k6", "testdata/drill.yaml").Output()
	if err := errors.Join(err, os.WriteFile(script, text, 0o644)); err != nil {
		t.Fatal(err)
	}
	for inDrill, want := range map[string]reports.Verdict{"true": reports.Pass, "false": reports.Inconclusive} {
		c, dir := cluster(t, 1), t.TempDir()
		c.ControlKey(kmsg.Produce.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			c.DropControl()
			<-time.After(1500 * time.Millisecond)
			return nil, nil, false
		})
		address := c.ListenAddrs()[0]
		out, err := run(t, address, script, "KAFKA_URL=kafka://"+address, "KAFKA_REPORT_DIR="+dir, "DRILL="+inDrill)
		t.Log(out)
		passes := want == reports.Pass
		named := strings.Contains(out, "produce_unavailability max<=60s (set DRILL=true)")
		if got := readReport(t, dir).Verdict; got != want || (err == nil) != passes || named == passes {
			t.Errorf("DRILL=%s: %v (%v), want %v", inDrill, got, err, want)
		}
	}
}
