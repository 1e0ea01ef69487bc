package supervisor

import (
	"context"
	"io"
	"os/exec"
	"testing"
	"testing/synctest"
	"time"

	"github.com/windtunnel/windtunnel/broker/record"
)

// Goal: a run does not end while an event is under way, or while a source waits for a response.
func TestEndWaitsForEventsAndSources(t *testing.T) {
	for events := range 2 {
		synctest.Test(t, func(t *testing.T) {
			f := feederAt(t, afterSettling)
			if f.supervisor.Say = func(string) {}; events == 0 {
				f.inFlight++
			}
			produced := make(chan struct{})
			close(produced)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			// The supervisor has no client, so it must not even ask whether the program has finished.
			if f.supervisor.awaitFinish(ctx, Load{Produced: produced, Events: func() int { return events }}); ctx.Err() == nil {
				t.Errorf("the run has ended with %d events and %d requests", events, f.inFlight)
			}
		})
	}
}

// Goal: a run ends once the last accepted record has its result, or the settle time is over. Only a halted relay is restarted first.
func TestEndOfARelay(t *testing.T) {
	for name, c := range map[string]struct {
		rows             string
		provoked, halted bool
		settleTimes      time.Duration
	}{
		"it has made its result":         {rows: "last", provoked: true},
		"it has halted after an error":   {provoked: true, halted: true, settleTimes: 2},
		"it has halted without an error": {settleTimes: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := feederAt(t, afterSettling)
			s := f.supervisor
			f.source.URL, f.source.Command = "", "insert"
			s.provoked, s.Plan.Program.RestartOnFailure, s.Plan.Settle, s.Say = c.provoked, true, 10*time.Second, func(string) {}
			s.Shell = func(_ context.Context, cmd *exec.Cmd, _ []string) (err error) {
				if cmd.Stdout != nil {
					_, err = io.WriteString(cmd.Stdout, "first\n"+c.rows)
				}
				return err
			}
			first := &record.Record{Value: []byte("first")}
			f.send(t.Context(), first, 0)
			s.checker.Received("rows", first, time.Now()) // so the program has worked, without a broker
			f.send(t.Context(), &record.Record{Value: []byte("last")}, 1)
			produced, began := make(chan struct{}), time.Now()
			close(produced)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			s.awaitFinish(ctx, Load{Produced: produced, Events: func() int { return 0 }})
			if took := time.Since(began); took/s.Plan.Settle != c.settleTimes || (s.haltedAt > 0) != c.halted {
				t.Errorf("%s: the run has ended after %v, with a restart at %v", name, took, s.haltedAt)
			}
		})
	}
}
