package supervisor

import (
	"context"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/kafka/frame"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

var wholeProgram = spec.Target{Kind: spec.TargetClients, Clients: []string{spec.ProgramName}}

// addProcess gives the first instance a running process, which has not reached a broker yet.
func addProcess(s *Supervisor) *Process {
	i := s.instances[0]
	i.last = &Process{supervisor: s, instance: i, checked: s.checker.Process("program-1"), exited: make(chan struct{})}
	return i.last
}

func fetchOnce(p *Process) {
	var batch record.Builder
	batch.Reset(nil, record.Options{})
	batch.Append(0, nil, []byte("order"), nil)
	request, response := &kmsg.FetchRequest{Version: 11}, &kmsg.FetchResponse{Version: 11}
	request.Topics = []kmsg.FetchRequestTopic{{Topic: "in", Partitions: []kmsg.FetchRequestTopicPartition{{}}}}
	fetched := []kmsg.FetchResponseTopicPartition{{RecordBatches: batch.Finish()}}
	response.Topics = []kmsg.FetchResponseTopic{{Topic: "in", Partitions: fetched}}
	exchange(p, request, response)
}

// exchange shows the checker a request of a process, and its response.
func exchange(p *Process, request kmsg.Request, response kmsg.Response) {
	conn := p.checked.Connect()
	conn.Request(wire.AppendRequest(nil, 1, "", request)[frame.PrefixBytes:], time.Now())
	conn.Response(wire.AppendResponse(nil, 1, response)[frame.PrefixBytes:], time.Now())
}

// Goal: only a failed write or call excuses a service that exits with status 0, or that stops its work.
func TestWhichStopsGetARestart(t *testing.T) {
	for name, c := range map[string]struct{ unprovoked, batchJob, noRestarts, idle, haltedBefore, afterExit, afterHalt bool }{
		"a call has failed":    {afterExit: true, afterHalt: true},
		"nothing has failed":   {unprovoked: true},
		"a batch job":          {batchJob: true, afterHalt: true},
		"restarts are off":     {noRestarts: true},
		"it has never fetched": {idle: true, afterHalt: true},
		"it has halted before": {haltedBefore: true, afterExit: true},
	} {
		s := feederAt(t, duringLoad).supervisor
		s.provoked, s.Plan.Program.RestartOnFailure = !c.unprovoked, !c.noRestarts
		p := addProcess(s)
		if c.batchJob {
			s.Plan.Program.Until = "exit"
		}
		if !c.idle {
			fetchOnce(p)
		}
		if c.haltedBefore {
			s.haltedAt = time.Second
		}
		if s.stoppedOnError(p) != c.afterExit || s.mayRestartHalted() != c.afterHalt {
			t.Errorf("%s: a restart after an exit is %v, and after a halt %v", name, s.stoppedOnError(p), s.mayRestartHalted())
		}
		checked := new(reports.Program)
		s.reportHalt(checked)
		if fails := len(checked.Findings) == 1 && checked.Findings[0].Severity == reports.Fails; fails != c.haltedBefore {
			t.Errorf("%s: %+v", name, checked.Findings)
		}
	}
}

// Goal: an event waits for an instance that is being restarted after a crash, and for no other.
func TestEventWaitsForACrashedInstance(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Process)
		waits  bool
	}{
		"it is starting":        {func(*Process) {}, true},
		"it is down":            {func(p *Process) { fetchOnce(p); close(p.exited) }, true},
		"it is back":            {fetchOnce, false},
		"it has not crashed":    {func(p *Process) { p.instance.crashes = 0 }, false},
		"it has finished":       {func(p *Process) { p.instance.finished = true }, false},
		"an event has ended it": {func(p *Process) { p.ordered = program.Killed }, false},
		"the run is ending":     {func(p *Process) { p.supervisor.stopping = true }, false},
		"the run has failed":    {func(p *Process) { p.supervisor.failures = []reports.Reason{{}} }, false},
	} {
		s := feederAt(t, duringLoad).supervisor
		s.instances = []*instance{{name: "program-1", crashes: 1}, {name: "program-2"}}
		c.change(addProcess(s))
		first := spec.Target{Kind: spec.TargetClients, Clients: []string{"program-1"}}
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			s.awaitCrashed(t.Context(), &plan.Event{Event: spec.Event{Target: first}})
			if waited := time.Since(began); (waited > 0) != c.waits {
				t.Errorf("%s: the event has waited for %v", name, waited)
			}
		})
	}
}

// Goal: a service that exits with status 0 runs again only after a failed call, and a halt restarts only an instance that runs.
func TestRestartsOfAService(t *testing.T) {
	for provoked, starts := range map[bool]int{false: 1, true: 3} {
		synctest.Test(t, func(t *testing.T) {
			s := feederAt(t, duringLoad).supervisor
			s.Dir, s.Say, s.finish = t.TempDir(), func(string) {}, func() {}
			s.provoked, s.Plan.Program.RestartOnFailure = provoked, true
			s.Run = func(ctx context.Context, p *Process) error {
				if fetchOnce(p); p.instance.starts > 1 {
					<-ctx.Done()
				}
				return nil
			}
			only := s.instances[0]
			s.start(only)
			time.Sleep(2 * crashBackoff) // on the bubble's clock
			s.restartHalted()
			if s.stop(only); only.starts != starts {
				t.Errorf("provoked is %v: %d starts, want %d", provoked, only.starts, starts)
			}
		})
	}
}

// Goal: a clean stop after a failed call is no crash, so the last line that the program has listed counts without its newline.
func TestCleanStopAfterAFailedCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := feederAt(t, duringLoad).supervisor
		s.Dir, s.provoked, s.Plan.Program.RestartOnFailure = t.TempDir(), true, true
		s.Run = func(ctx context.Context, p *Process) error {
			fetchOnce(p)
			<-ctx.Done()
			return os.WriteFile(p.ProcessedFile(), []byte("malformed"), 0o600)
		}
		s.start(s.instances[0])
		if s.stop(s.instances[0]); len(s.doubts) != 1 || !strings.Contains(s.doubts[0].Text, "malformed") {
			t.Errorf("the doubts are %v", s.doubts)
		}
	})
}
