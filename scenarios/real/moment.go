package real

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/program"
)

// A trigger is an event that waits for a moment on one of the program's connections. The proxy holds that frame until
// the fault is in place, so the fault hits however narrow the window is.
type trigger struct {
	event    *scenarios.Event
	fired    chan *instance
	injected chan struct{}
}

// triggers are those that wait, oldest first.
type triggers struct {
	mu      sync.Mutex
	waiting []*trigger
}

// matches reports whether a moment is the trigger's. An event that is aimed at instances waits for one of those, and
// one that is aimed at a partition's leader for a produce or fetch of that partition.
func (t *trigger) matches(s *scenarios.Scenario, m program.Moment, by *instance) bool {
	target := &t.event.Target
	switch {
	case string(m.Kind) != t.event.When:
		return false
	case s.IsProgram(target):
		return by.isIn(target)
	case target.Kind == scenarios.TargetLeaderOf && len(m.Partitions) > 0:
		return slices.Contains(m.Partitions, program.TopicPartition{Topic: target.Topic, Partition: target.Partition})
	}
	return true
}

// fire lets the first matching trigger inject its fault, and reports whether there was one.
func (f *faults) fire(m program.Moment, by *instance) bool {
	if m.Kind == "" {
		return false
	}
	t := f.program.triggers.take(&f.busy, func(t *trigger) bool { return t.matches(f.scenario, m, by) })
	if t == nil {
		return false
	}
	t.fired <- by
	<-t.injected
	return true
}

// take removes a trigger, and counts its event as busy again.
func (ts *triggers) take(busy *atomic.Int64, which func(*trigger) bool) *trigger {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	i := slices.IndexFunc(ts.waiting, which)
	if i < 0 {
		return nil
	}
	t := ts.waiting[i]
	ts.waiting = slices.Delete(ts.waiting, i, i+1)
	busy.Add(1)
	return t
}

// awaitMoment returns the instance that has reached an event's moment, and what releases its frame.
func (f *faults) awaitMoment(e *scenarios.Event) (by *instance, release func(), err error) {
	t, ts := &trigger{event: e, fired: make(chan *instance, 1), injected: make(chan struct{})}, &f.program.triggers
	ts.mu.Lock()
	ts.waiting = append(ts.waiting, t)
	f.busy.Add(-1)
	ts.mu.Unlock()
	release = sync.OnceFunc(func() { close(t.injected) })
	select {
	case by = <-t.fired:
		return by, release, nil
	case <-f.loading.Done():
		ts.take(&f.busy, func(other *trigger) bool { return other == t })
		release()
		return nil, nil, noEffect("the program did not reach the moment " + e.When + " from then on")
	}
}

// runAtMoment injects an event at its moment, and heals it.
func (f *faults) runAtMoment(ctx context.Context, e *scenarios.Event, index int) error {
	for {
		by, release, err := f.awaitMoment(e)
		if err != nil {
			return err
		}
		aimed := *e
		if f.scenario.IsProgram(&e.Target) {
			aimed.Target.Clients = []string{by.name}
		}
		if e.Operator != "" {
			release() // an operator's action takes a while, and a clean shutdown needs its responses
		}
		h, err := f.begin(ctx, &aimed, index)
		release()
		if idle := noEffect(""); errors.As(err, &idle) {
			continue // another event has just taken the target down
		}
		if err != nil {
			return err
		}
		return h.endAfter(e)
	}
}
