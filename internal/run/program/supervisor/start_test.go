package supervisor

import (
	"context"
	"errors"
	"os/exec"
	"testing"
	"testing/synctest"
	"time"
)

// Goal: the timeline begins only once a request is accepted and the instances are ready. A standby instance delays it for a while.
func TestWhenTheTimelineBegins(t *testing.T) {
	for name, c := range map[string]struct {
		status, output string
		ready          int
		begins, atOnce bool
	}{
		"all are ready":           {status: "200", ready: 2, begins: true, atOnce: true},
		"one is a standby":        {status: "200", ready: 1, begins: true},
		"one has printed no sign": {status: "200", ready: 1, output: "started"},
		"none is ready":           {status: "200"},
		"requests fail":           {status: "500", ready: 2},
		"requests are rejected":   {status: "400", ready: 2, atOnce: true},
	} {
		f := feederAt(t, 0)
		s := f.supervisor
		s.Clock.Hold()
		f.rejections = rejectionsMax - 1
		serveStatuses(t, f)(c.status)
		s.instances, s.Say, s.finish = []*instance{{ready: c.ready > 0}, {ready: c.ready > 1}}, func(string) {}, func() {}
		s.Plan.Program.Instances, s.Plan.Program.Ready.Output = 2, c.output
		synctest.Test(t, func(t *testing.T) {
			s.ctx = t.Context()
			launched := time.Now()
			begins := s.awaitReady(launched)
			if took := time.Since(launched); begins != c.begins || (took == readyEvery) != c.atOnce || (len(s.doubts) == 0) != begins {
				t.Errorf("%s: begins is %v after %v, with the doubts %v", name, begins, took, s.doubts)
			}
		})
	}
}

// Goal: the instances start after the setup command. A command that fails ends the run with a doubt, and starts no instance.
func TestStartAfterSetup(t *testing.T) {
	for starts, failure := range []error{errors.New("failed"), nil} {
		s, ended := feederAt(t, 0).supervisor, false
		s.Clock.Hold()
		s.Plan.Program.Setup, s.Dir, s.Say, s.finish = "migrate", t.TempDir(), func(string) {}, func() {}
		s.Shell = func(context.Context, *exec.Cmd, []string) error { return failure }
		s.Run = func(ctx context.Context, p *Process) error {
			p.Ready()
			<-ctx.Done()
			return nil
		}
		s.feeders = nil
		s.Start(func() { ended = true })
		if s.stop(s.instances[0]); ended != (failure != nil) || len(s.doubts) != 1-starts || s.instances[0].starts != starts {
			t.Errorf("%v: ended is %v after %d starts, with the doubts %v", failure, ended, s.instances[0].starts, s.doubts)
		}
	}
}
