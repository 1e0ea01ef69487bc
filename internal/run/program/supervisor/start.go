package supervisor

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	"github.com/windtunnel/windtunnel/reports"
)

const (
	readyEvery = 5 * time.Millisecond
	// standbyTime is how long the other instances are waited for once one is ready: they may be standbys that do nothing.
	standbyTime = 10 * time.Second
	// sayEvery is how often a long wait is mentioned.
	sayEvery = 10 * time.Second
	// readyTimeout is program.ready.timeout by default.
	readyTimeout = 2 * time.Minute
)

// Ready says that the process has met program.ready.
func (p *Process) Ready() {
	p.supervisor.mu.Lock()
	defer p.supervisor.mu.Unlock()
	p.instance.ready = true
}

// BeginNow returns once the timeline has begun, which it does at once: the program is ready for an event.
func (s *Supervisor) BeginNow() {
	s.hurry()
	s.Clock.AwaitRelease(s.ctx)
}

func (s *Supervisor) readySettings() spec.Ready {
	if p := s.Plan.Program; p != nil && p.Ready.Timeout > 0 {
		return p.Ready
	}
	return spec.Ready{Timeout: readyTimeout}
}

// Start starts the instances, and lets the timeline begin when they are ready. If they never are, it ends the load.
func (s *Supervisor) Start(endLoad func()) {
	defer s.Clock.Release()
	if !wait.Sleep(s.ctx, -s.now()) {
		return
	}
	if !s.setUp() {
		s.finish()
		endLoad()
		return
	}
	launched := s.tasks.Now()
	for _, i := range s.instances[:s.initial()] {
		s.start(i)
	}
	for _, f := range s.feeders {
		s.feeding.Go(s.tasks, func() { f.run(s.Loading) })
	}
	if s.awaitReady(launched) {
		s.startTime = s.tasks.Since(launched)
		s.tasks.Go(s.addInstances)
		s.Say(fmt.Sprintf("your program is ready after %v; the timeline begins", s.startTime.Round(100*time.Millisecond)))
	} else {
		endLoad()
	}
	s.checker.Begin(s.tasks.Now())
}

func (s *Supervisor) awaitReady(launched time.Time) bool {
	settings := s.readySettings()
	explicit := settings.URL+settings.Output != ""
	sign := "produced, fetched or been assigned partitions; it finds the brokers in KAFKA_BOOTSTRAP_SERVERS"
	if settings.URL != "" {
		sign = "responded at " + settings.URL
	} else if explicit {
		sign = fmt.Sprintf("printed %q; a program may buffer its output", settings.Output)
	} else if len(s.Clusters) > 1 && len(s.work()) > 0 {
		sign = "fetched from " + s.work()[0].From + "; it finds each cluster in KAFKA_BOOTSTRAP_SERVERS_<CLUSTER>"
	} else if len(s.feeders)+len(s.Plan.Workload.Producers) == 0 && s.Case == nil {
		sign += ", and this run gives it no input"
	}
	noneUntil, said := launched, launched
	for {
		wait.AtMost(s.ctx, readyEvery, s.ready)
		switch {
		case wait.IsClosed(s.ready):
			return true
		case wait.IsClosed(s.finished):
			return s.countReady(explicit) > 0
		case s.ctx.Err() != nil:
			return false
		}
		refusal, isFinal := s.whyNotBegun()
		missing := cmp.Or(refusal, sign)
		switch ready := s.countReady(explicit); {
		case isFinal:
			s.doubt(reports.NotStarted, "the program has not "+refusal)
			s.finish()
			return false
		case refusal == "" && (ready == s.initial() || ready > 0 && !explicit && s.tasks.Since(noneUntil) > standbyTime):
			return true
		case s.tasks.Since(launched) > settings.Timeout && (explicit || s.isService()):
			s.doubt(reports.NotStarted,
				fmt.Sprintf("the program was not ready within %v (program.ready.timeout): it has not %s", settings.Timeout, missing))
			s.finish()
			return false
		case ready == 0:
			noneUntil = s.tasks.Now()
		}
		if s.tasks.Since(said) > sayEvery {
			said = s.tasks.Now()
			s.Say("waiting for your program to be ready: it has not " + missing)
		}
	}
}

func (s *Supervisor) countReady(explicit bool) (count int) {
	// A mirror on Kafka Connect reads its internal topics long before it copies a record.
	if !explicit && len(s.Clusters) > 1 && !s.checker.ReachedWork() {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, i := range s.instances {
		i.ready = i.ready || !explicit && i.last != nil && i.last.checked.Ready()
		if i.ready {
			count++
		}
	}
	return count
}

func (s *Supervisor) doubt(kind reports.ReasonKind, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.doubts = append(s.doubts, reports.Reason{Kind: kind, Text: text})
}

// AwaitRestart delays an event while the program is starting again and has not found the brokers, so that it meets the event.
// One that kills, pauses or restarts instances also waits while an earlier event has them all down.
func (s *Supervisor) AwaitRestart(ctx context.Context, e *plan.Event) {
	ctx, cancel := wait.WithTimeout(ctx, s.readySettings().Timeout)
	defer cancel()
	// In the other order, a process that starts between the two checks would pass both.
	for (s.targetIsDown(e) || s.restarting()) && wait.Sleep(ctx, readyEvery) {
	}
}

func (s *Supervisor) targetIsDown(e *plan.Event) bool {
	if !s.Plan.IsProgram(&e.Target) || !e.Has(spec.TakesDown|spec.Freezes|spec.Restarts) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	returning := false
	for _, i := range s.instances {
		switch p := i.last; {
		case !i.isIn(&e.Target) || i.finished || p == nil:
		case p.running() && p.ordered == 0, p.running() && p.ordered == program.Stopped && e.Has(spec.TakesDown): // a kill overtakes a shutdown
			return false
		default:
			returning = true
		}
	}
	return returning
}

func (s *Supervisor) restarting() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	starting := false
	for _, i := range s.instances {
		switch p := i.last; {
		case p == nil || !p.running():
		case p.checked.Connected() || i.pauses > 0:
			return false
		default:
			starting = starting || i.starts > 1
		}
	}
	// During a fault of the cluster it may not be able to connect.
	return starting && !slices.ContainsFunc(s.faults, func(f *Fault) bool { return !f.over && !s.Plan.IsProgram(&f.event.Target) })
}

// Fault is an event that has begun.
type Fault struct {
	supervisor *Supervisor
	event      *plan.Event
	at         time.Duration
	checked    *program.Fault
	over       bool
	requested  bool // by the program
}

// BeginFault records that an event begins, of the timeline or at the program's request.
func (s *Supervisor) BeginFault(e *plan.Event, requested bool) *Fault {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := &Fault{supervisor: s, event: e, at: s.now(), requested: requested, checked: s.checker.BeginFault(s.tasks.Now())}
	s.faults = append(s.faults, f)
	return f
}

// Heal records that it is over.
func (f *Fault) Heal() {
	f.supervisor.mu.Lock()
	defer f.supervisor.mu.Unlock()
	f.over = true
	f.checked.Heal(f.supervisor.tasks.Now())
}

// unmetFaults describes the timeline's faults during which the program was not connected or had no work, and counts the others.
// The caller holds the lock.
func (s *Supervisor) unmetFaults() (unmet []string, met int) {
	for _, f := range s.faults {
		switch {
		case f.event.Fault == "":
		case f.requested, f.event.When != "", f.checked.Met() && (f.checked.MetWork() || s.Plan.NeedsProgram() == nil):
			met++
		default:
			unmet = append(unmet, fmt.Sprintf("%s at %v", f.event.Fault, f.at.Round(time.Millisecond)))
		}
	}
	return unmet, met
}
