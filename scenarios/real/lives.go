package real

import (
	"context"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
)

// lives stand for the processes that clients would be, by their names: when one is killed it says nothing
// more to anybody, and its connections end. It takes no leave of its group.
type lives struct {
	run  context.Context // which ends them all, with what they wait for
	mu   sync.Mutex
	ends map[string]context.CancelFunc // of those that live
	down map[string]chan struct{}      // closed when another process is started
}

func newLives(run context.Context) *lives {
	return &lives{run: run, ends: map[string]context.CancelFunc{}, down: map[string]chan struct{}{}}
}

// begin is a life, which a kill ends. It waits until there may be one, or until the given context
// is over, which does not end it.
func (l *lives) begin(ctx context.Context, name string) context.Context {
	for {
		l.mu.Lock()
		started, dead := l.down[name]
		if !dead {
			life, end := context.WithCancel(l.run)
			l.ends[name] = end
			l.mu.Unlock()
			return life
		}
		l.mu.Unlock()
		select {
		case <-started:
		case <-ctx.Done():
			life, end := context.WithCancel(ctx)
			end()
			return life
		}
	}
}

// leave says that a process has ended by itself: there is nobody to be killed.
func (l *lives) leave(name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.ends, name)
}

// kill ends lives, and returns what lets others begin; met is how many there were.
func (l *lives) kill(names []string) (start func(), met int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	started := make(chan struct{})
	for _, name := range names {
		if end := l.ends[name]; end != nil {
			end()
			met++
		}
		delete(l.ends, name)
		l.down[name] = started
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, name := range names {
			if l.down[name] == started { // else another fault has it killed
				delete(l.down, name)
			}
		}
		close(started)
	}, met
}

// killClients ends the processes of clients.
func (f *faults) killClients(e *scenarios.Event) action {
	return f.onParties(e, func(names []string, target string) (func() error, error) {
		start, met := f.workload.lives.kill(names)
		if met == 0 {
			start()
			return nil, noEffect(target + " was not running")
		}
		if f.workload.java != nil {
			for _, name := range names {
				f.workload.java.kill(name)
			}
		}
		if e.For == 0 && e.RestartAfter == 0 {
			return nil, nil // it lasts
		}
		return func() error { start(); return nil }, nil
	})
}

// sessionTimeout is how long a group may wait for a member that has been killed.
func (w *workload) sessionTimeout() time.Duration {
	longest := int64(0)
	for i := range w.scenario.Timeline {
		if e := &w.scenario.Timeline[i]; e.Fault != "kill" || e.Target.Kind != scenarios.TargetClients {
			continue
		}
		for g := range w.scenario.Workload.Consumers {
			longest = max(longest, w.scenario.Workload.Consumers[g].Settings.SessionTimeoutMillis)
		}
	}
	return time.Duration(longest) * time.Millisecond
}
