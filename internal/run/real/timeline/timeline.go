// Package timeline runs the events of a run with real clients: each at its time or at its moment, and those that the user's program
// requests. It applies the events that act on that program, and leaves the others to a Cluster. It works in real and in virtual time.
package timeline

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/run/program/supervisor"
	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	"github.com/windtunnel/windtunnel/reports"
)

// Config is the run in which the events happen.
type Config struct {
	Plan    *plan.Cluster
	Seed    uint64
	Journal *journal.Journal
	Cluster Cluster
	Program *supervisor.Supervisor // nil without a program of the user's
	Loading context.Context        // once it is over no event begins, and what lasts heals
	Say     func(text string)
}

// Cluster applies events to the nodes, the network and the workload. An index is that of the event in the timeline; those of
// requested events lie behind it.
type Cluster interface {
	// Check returns why this kind of cluster cannot run an event.
	Check(e *plan.Event) error
	ActionOf(e *plan.Event, index int) (Action, error)
	// BackUp prepares restore_backup. It is called when the timeline begins.
	BackUp(ctx context.Context, e *plan.Event, index int) error
}

// Action begins an event, and returns what the event has hit and how it heals. heal is nil for an instant, or for a fault that lasts.
type Action func(ctx context.Context) (target string, heal func() error, err error)

// Timeline is the events of one cluster.
type Timeline struct {
	Config
	tasks     *wait.Scheduler
	pending   atomic.Int64 // the timeline's events that are not over
	requested requestedEvents

	mu     sync.Mutex
	random *rand.Rand
	report Report
}

// Report is what became of the events.
type Report struct {
	Done     []reports.Fault
	Injected int              // those of Done that are faults, and no operator's actions
	Missed   []reports.Reason // events that did not run, or had no effect
	Notes    []string         // what was run differently than in the simulation
}

// New returns a timeline that has not started.
func New(c Config) *Timeline {
	return &Timeline{
		Config: c, tasks: wait.SchedulerOf(c.Loading), random: rand.New(rand.NewPCG(c.Seed, 1)),
		requested: requestedEvents{active: map[int]func() error{}},
	}
}

// Report returns the events so far.
func (f *Timeline) Report() Report {
	f.mu.Lock()
	defer f.mu.Unlock()
	r := f.report
	r.Done, r.Missed, r.Notes = append([]reports.Fault{}, r.Done...), slices.Clone(r.Missed), slices.Clone(r.Notes)
	return r
}

// Note adds a text to the report, unless the report has it.
func (f *Timeline) Note(text string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.report.Notes = lists.AppendNew(f.report.Notes, text)
}

// Start runs every event at its time. The wait group is done when the last one has healed.
func (f *Timeline) Start(ctx context.Context) *wait.Group {
	var all wait.Group
	for i := range f.Plan.Timeline {
		// Each event has its own random numbers, so that a seed's schedule does not depend on which goroutine runs first.
		e, random := f.Plan.Timeline[i], rand.New(rand.NewPCG(f.Seed, uint64(i)+2))
		e.At = e.Begins(random.Int64N)
		f.pickInstances(&e, random)
		f.pending.Add(1)
		all.Go(f.tasks, func() {
			defer f.pending.Add(-1)
			if plan.Is[*spec.RestoreBackup](&e) {
				f.Journal.AwaitRelease(ctx)
				if err := f.Cluster.BackUp(ctx, &f.Plan.Timeline[i], i); err != nil {
					f.miss(e.Verb(), e.At, fmt.Errorf("its backup failed: %w", err))
				}
			}
			err := errProgramEnded
			switch {
			case !f.awaitTime(&e):
			case e.When != "":
				err = f.runAtMoment(ctx, &e, i)
			default:
				err = f.runEvent(ctx, &e, i)
			}
			if err != nil && ctx.Err() == nil {
				f.miss(e.Verb(), e.At, err)
			}
		})
	}
	return &all
}

// awaitTime returns true when an event is due, and false if the load ends first. One that waits for a moment from time
// zero on is due before the program is ready, and so gets its first frame.
func (f *Timeline) awaitTime(e *plan.Event) bool {
	if e.When != "" && e.At == 0 {
		return true
	}
	if !f.Journal.AwaitRelease(f.Loading) || !wait.Sleep(f.Loading, e.At-f.Journal.Now()) {
		return false
	}
	if f.Program != nil && e.When == "" {
		f.Program.AwaitRestart(f.Loading, e)
	}
	return f.Loading.Err() == nil
}

// Pending counts the timeline's events that are not over.
func (f *Timeline) Pending() int { return int(f.pending.Load()) }

var errProgramEnded = errors.New("the program had already ended")

// pickInstances replaces program-any in an event's targets with one instance.
func (f *Timeline) pickInstances(e *plan.Event, random *rand.Rand) {
	for _, t := range []*spec.Target{&e.Target, e.From()} {
		if i := slices.Index(t.Clients, spec.ProgramAny); i >= 0 && f.Plan.IsProgram(t) {
			t.Clients = slices.Clone(t.Clients)
			t.Clients[i] = supervisor.InstanceName(1 + random.IntN(f.Plan.ProgramInstances()))
		}
	}
	*e = plan.NewEvent(e.Event)
}

// NoEffect says why a fault made no difference: a run in which nothing happened proves nothing.
type NoEffect string

func (m NoEffect) Error() string { return string(m) }

// miss records that an event did not run, or had no effect.
func (f *Timeline) miss(verb string, at time.Duration, err error) {
	kind, how := reports.EventSkipped, "was skipped"
	if idle := NoEffect(""); errors.As(err, &idle) {
		kind, how = reports.NoEffect, "had no effect"
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	text := fmt.Sprintf("%s at %v %s: %v", verb, at, how, err)
	f.report.Missed = append(f.report.Missed, reports.Reason{Kind: kind, Verb: verb, Text: text})
}

// runEvent injects one event and heals it.
func (f *Timeline) runEvent(ctx context.Context, e *plan.Event, index int) error {
	h, err := f.begin(ctx, e, index)
	if err != nil {
		return err
	}
	return h.endAfter(e)
}

// activeEvent is an event that has begun.
type activeEvent struct {
	f      *Timeline
	event  *plan.Event
	verb   string
	target string
	from   time.Duration
	over   func()       // closes its window in the history
	heal   func() error // nil if there is nothing to heal
}

func (f *Timeline) begin(ctx context.Context, e *plan.Event, index int) (*activeEvent, error) {
	apply, err := f.actionOf(e, index)
	if err != nil {
		return nil, err
	}
	// The window opens first, because apply returns only when an operator's action is done.
	h := &activeEvent{f: f, event: e, verb: e.Verb(), over: f.Journal.FaultBegins(e), from: f.Journal.Now()}
	if f.Program != nil {
		closeWindow, seen := h.over, f.Program.BeginFault(e, index >= len(f.Plan.Timeline))
		h.over = func() {
			closeWindow()
			seen.Heal()
		}
	}
	if h.target, h.heal, err = apply(ctx); err != nil {
		h.over()
		return nil, err
	}
	if e.Fault != "" && h.heal == nil && e.Lasts() && e.End() == e.At {
		h.over = func() {} // it lasts for the rest of the run
	}
	f.Say(fmt.Sprintf("%v %s %s", h.from.Round(time.Millisecond), h.verb, h.target))
	return h, nil
}

// endAfter heals the event when its time is up, or the load has ended.
func (h *activeEvent) endAfter(e *plan.Event) error {
	if h.heal != nil {
		wait.Sleep(h.f.Loading, max(e.For, e.RestartAfter()))
	}
	return h.end()
}

// end heals the event, and records it for the report.
func (h *activeEvent) end() error {
	defer h.over()
	if h.heal != nil {
		if err := h.heal(); err != nil {
			return err
		}
		h.f.Say(fmt.Sprintf("%v %s %s is over", h.f.Journal.Now().Round(time.Millisecond), h.verb, h.target))
	}
	h.f.mu.Lock()
	defer h.f.mu.Unlock()
	if h.event.Fault != "" { // and not an operator's action
		h.f.report.Injected++
	}
	h.f.report.Done = append(h.f.report.Done, reports.Fault{
		Name: h.verb, Target: h.target, Detail: h.event.When, FromSeconds: h.from.Seconds(), ToSeconds: h.f.Journal.Now().Seconds(),
		DelaySeconds: h.f.Journal.Delay(h.event, h.from).Seconds(),
	})
	return nil
}

// runAtMoment injects an event at its moment, and heals it.
func (f *Timeline) runAtMoment(ctx context.Context, e *plan.Event, index int) error {
	for {
		by, release := f.Program.AwaitMoment(f.Loading, f.Plan, e)
		if by == "" {
			return NoEffect("the program did not reach the moment " + e.When + " from then on: " + f.Program.WhyNoMoment(e))
		}
		aimed := *e
		if f.Plan.IsProgram(&e.Target) {
			aimed.Target.Clients = []string{by}
		}
		if e.Operator != "" {
			release() // an operator's action takes a while, and a clean shutdown needs its responses
		}
		h, err := f.begin(ctx, &aimed, index)
		release()
		if idle := NoEffect(""); errors.As(err, &idle) {
			continue // another event has just taken the target down
		}
		if err != nil {
			return err
		}
		return h.endAfter(e)
	}
}
