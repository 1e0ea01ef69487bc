// These tests run simrun as real processes, whose exit status, streams, files
// and signals are looked at. The program is this test binary with a toy instead
// of the simulator, so that a run takes no time and can be made to fail, crash,
// last for ever or depend on threads.
package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/run/program/virtual"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/runner"
	"github.com/windtunnel/windtunnel/sim"
)

// asProgram makes the test binary behave as simrun.
const asProgram = "SIMRUN_TEST_AS_PROGRAM"

// aliveFIFO names a pipe that toys hold open while they run.
const aliveFIFO = "SIMRUN_TEST_ALIVE"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) == "" {
		if signal.Ignored(os.Interrupt) { // as in a background job; a child must not inherit that
			signal.Notify(make(chan os.Signal, 1), os.Interrupt)
		}
		_ = os.Setenv("LC_ALL", "C.UTF-8") // the tests expect the symbols of the manual; a valid name cannot fail
		os.Exit(m.Run())
	}
	app := App{Engine: toyEngine, World: toyWorld{}, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, ProgressEvery: 1}
	os.Exit(app.Main(os.Args[1:]))
}

// toyWorld is a real world in which all goes well, in half of the time.
type toyWorld struct{ World } // the methods that it lacks are not called

func (toyWorld) CheckVirtualTime(*spec.Scenario, bool) error {
	return &virtual.Obstacle{Why: "a toy has no other."}
}

func (toyWorld) CheckForKafka(*spec.Scenario) (inVirtualTime, inRealTime error) {
	return &runner.KafkaObstacle{Why: "a toy has no other."}, nil
}

func (toyWorld) CheckJava() error { return nil }

func (toyWorld) Shorten(s *spec.Scenario) (*spec.Scenario, string) {
	short := *s
	short.Duration /= 2
	short.Expect.Minimums.Acked /= 2
	return &short, "half of it"
}

func (toyWorld) Check(_ context.Context, s *spec.Scenario, o WorldOptions) error {
	if o.Kafka && s.Name == "impossible" {
		return errors.New("not on Kafka")
	}
	return nil
}

func (toyWorld) Run(ctx context.Context, s *spec.Scenario, o WorldOptions) (*reports.Result, error) {
	if s.Description == "waits" {
		o.Progress("0 acked")
		<-ctx.Done()
		return nil, errors.New("interrupted")
	}
	if o.Dir != "" {
		if err := os.MkdirAll(o.Dir, 0o755); err != nil {
			return nil, err
		}
	}
	res := &reports.Result{Scenario: s.Name, Real: true, Verdict: reports.Pass, VirtualSeconds: s.Duration.Seconds()}
	if o.Kafka {
		res.Against = "Toy Kafka in " + o.KafkaHome
	}
	if s.Description == "drops a threshold" {
		res = res.With(reports.Reason{Kind: reports.ThresholdUnchecked, Text: "a real run cannot check a latency"})
	}
	if o.Guest != nil {
		if err := o.Guest.Run(ctx, toyVisit{}); err != nil {
			*res = *res.With(reports.Reason{Kind: reports.ProgramFailed, Text: err.Error()})
		}
	}
	return res, ctx.Err()
}

// toyVisit takes no event.
type toyVisit struct{}

func (toyVisit) Clusters() map[string][]string { return nil }

func (toyVisit) ClustersForVerify() map[string][]string { return nil }

func (toyVisit) Bootstrap() []string { return []string{"one:1", "two:2"} }

func (toyVisit) Host() string { return "program-1" }

func (toyVisit) Port() int { return 0 }

func (toyVisit) Instance() int                 { return 1 }
func (toyVisit) ProcessedFile() string         { return "positions" }
func (toyVisit) SentFile() string              { return "sent" }
func (toyVisit) OutputFile() string            { return os.DevNull }
func (toyVisit) DependencyVariables() []string { return nil }

func (toyVisit) SchemaRegistryURL() string { return "registry" }
func (toyVisit) Dir() string               { return "state" }
func (toyVisit) Ready()                    {}
func (toyVisit) Control(_, _, _ func())    {}

func (toyVisit) Begin([]byte) (int, string, error) { return 0, "", errors.ErrUnsupported }
func (toyVisit) End(int) error                     { return errors.ErrUnsupported }

// toyEngine runs 100 events, 10 ms of virtual time apart. The scenario's
// description tells it what else to do.
func toyEngine(s *spec.Scenario, o runner.Options) (*runner.Outcome, error) {
	const events, between = 100, 10 * time.Millisecond
	behaviour := s.Description
	out := &runner.Outcome{Files: map[string][]byte{"window.html": []byte("a picture")}}
	r := &reports.Result{Scenario: s.Name, Seed: o.Seed, Verdict: reports.Pass}
	out.Result = r
	hash := o.Seed
	last := uint64(events)
	if behaviour == "endless" || behaviour == "deaf" {
		last = 1 << 62
	}
	if path := os.Getenv(aliveFIFO); path != "" {
		alive, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return nil, err
		}
		defer func() { _ = alive.Close() }()
	}
	if o.StopAtEvent > 0 {
		last = min(last, o.StopAtEvent)
	}
	for event := uint64(1); event <= last; event++ {
		at := time.Duration(event) * between
		what := fmt.Sprintf("event %d", event)
		if behaviour == "threads" && event >= 57 {
			what += fmt.Sprintf(" with %d threads", runtime.GOMAXPROCS(0))
		}
		for _, c := range what {
			hash = hash*1099511628211 ^ uint64(c)
		}
		if o.TraceTo != nil {
			_, _ = fmt.Fprintf(o.TraceTo, "%d.%09d broker-1 %s\n", at/time.Second, at%time.Second, what)
		}
		if event%20 == 0 && event <= events {
			out.Checkpoints = append(out.Checkpoints, sim.Checkpoint{Events: event, Time: clock.Instant(at + spec.WarmUp), Hash: hash})
		}
		r.Events, r.VirtualSeconds = event, at.Seconds()
		if !o.Progress(runner.Progress{Events: event, Virtual: at, Total: events * between, Acked: int64(event)}) && behaviour != "deaf" {
			r.Partial = true
			*r = *r.With(reports.Reason{Kind: reports.Interrupted, Text: "interrupted"})
			break
		}
	}
	r.TraceHash = fmt.Sprintf("%016x", hash)
	return out, behave(behaviour, o.Seed, r)
}

func behave(behaviour string, seed uint64, r *reports.Result) error {
	switch behaviour {
	case "fail on odd seeds":
		if seed%2 == 1 {
			*r = *r.With(reports.Reason{Kind: reports.StoredFailure, Text: "odd"})
		}
	case "inconclusive":
		*r = *r.With(reports.Reason{Kind: reports.StoredDoubt, Text: "undecided"})
	case "cannot be built":
		return errors.New("too many brokers")
	case "full disk":
		return &os.PathError{Op: "write", Path: "spill", Err: syscall.ENOSPC}
	case "crash":
		panic("the high watermark fell from 7 to 3")
	case "killed":
		os.Exit(137)
	case "second process dies", "fails and the second process dies", "first process dies and the second fails", "second process stops early":
		differInProcesses(behaviour, r)
	case "judged by threads":
		r.ProduceRetries = int64(runtime.GOMAXPROCS(0))
	}
	return nil
}

// differInProcesses tells the two processes of --verify apart by their number of threads.
func differInProcesses(behaviour string, r *reports.Result) {
	process := "second process "
	if runtime.GOMAXPROCS(0) == 1 {
		process = "first process "
	}
	switch {
	case strings.Contains(behaviour, process+"dies"):
		os.Exit(137)
	case strings.Contains(behaviour, process+"stops early"):
		r.Partial = true
		*r = *r.With(reports.Reason{Kind: reports.MemoryLimit, Text: "too large"})
	case strings.Contains(behaviour, "fails"):
		*r = *r.With(reports.Reason{Kind: reports.RecordsLost, Text: "lost"})
	}
}

// scenarioFile writes a scenario with this behaviour and returns its path.
func scenarioFile(t *testing.T, name, behaviour string) string {
	t.Helper()
	text, err := scenarios.ReadShipped("smoke")
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for line := range strings.Lines(string(text)) {
		switch {
		case strings.HasPrefix(line, "name:"):
			line = "name: " + name + "\n"
		case strings.HasPrefix(line, "description:"):
			line = "description: " + behaviour + "\n"
		case strings.HasPrefix(line, "runs:"):
			line = "runs: 5\n"
		}
		lines = append(lines, line)
	}
	path := filepath.Join(t.TempDir(), name+".yaml")
	if err := os.WriteFile(path, []byte(strings.Join(lines, "")), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func program(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), self, args...)
	cmd.Env = append(os.Environ(), asProgram+"=1", "GORACE=atexit_sleep_ms=0", "GOMAXPROCS=")
	return cmd
}

// ended is what a program has left behind.
type ended struct {
	status         int
	stdout, stderr string
}

func simrun(t *testing.T, args ...string) ended {
	t.Helper()
	cmd := program(t, args...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return ended{cmd.ProcessState.ExitCode(), stdout.String(), stderr.String()}
}

// lineContinuation breaks a printed command. Where it falls depends on the length of a temporary directory's name.
var lineContinuation = regexp.MustCompile(` \\\n +`)

// want checks an exit status and pieces of text in both streams together, with commands on one line.
func (e ended) want(t *testing.T, status int, pieces ...string) {
	t.Helper()
	if e.status != status {
		t.Errorf("exit status %d, want %d", e.status, status)
	}
	text := lineContinuation.ReplaceAllString(e.stdout+e.stderr, " ")
	for _, piece := range pieces {
		if !strings.Contains(text, piece) {
			t.Errorf("missing: %s", piece)
		}
	}
	if t.Failed() {
		t.Fatalf("stdout:\n%s\nstderr:\n%s", e.stdout, e.stderr)
	}
}

// results decodes the output of --format json.
func (e ended) results(t *testing.T) (all []*reports.Result) {
	t.Helper()
	for line := range strings.Lines(e.stdout) {
		r := new(reports.Result)
		if err := json.Unmarshal([]byte(line), r); err != nil {
			t.Fatalf("%v in %s", err, line)
		}
		all = append(all, r)
	}
	return all
}
