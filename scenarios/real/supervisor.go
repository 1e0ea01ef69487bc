package real

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/program"
)

// supervisor starts and stops the instances of the user's program.
type supervisor struct {
	ctx       context.Context
	faults    *faults
	guest     *Guest
	dir       string
	checker   *program.Checker
	events    requestedEvents
	triggers  triggers
	instances []*instance
	// finished is closed when no instance will run again, or one has failed.
	finished chan struct{}
	finish   func()

	mu       sync.Mutex
	stopping bool
	failures []reports.Reason
	doubts   []reports.Reason
}

// instance is one of the program's instances, through its restarts. The supervisor's lock guards the second group of fields.
type instance struct {
	name      string
	number    int
	bootstrap []string
	ports     map[uint32]uint32 // of its own proxies, by the port that a broker advertises

	last     *process // nil before the first start
	starts   int
	crashes  int
	pauses   int
	finished bool
}

// process is one run of an instance.
type process struct {
	instance     *instance
	checked      *program.Process
	positions    *positionsFile
	shutDown     context.CancelFunc
	control      control
	controllable chan struct{} // closed once control is set
	exited       chan struct{}
	ordered      program.Ending // how the supervisor has ended it; 0 if it has not
}

type control struct{ kill, pause, resume func() }

func instanceName(number int) string { return fmt.Sprintf("%s-%d", scenarios.ProgramName, number) }

func (i *instance) isIn(t *scenarios.Target) bool {
	return slices.Contains(t.Clients, i.name) || slices.Contains(t.Clients, scenarios.ProgramName)
}

func (p *process) running() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

func newSupervisor(ctx context.Context, f *faults, guest *Guest, dir string) (*supervisor, error) {
	config, err := checkerConfig(f.scenario, f.recorder.origin)
	if err != nil {
		return nil, err
	}
	s := &supervisor{ctx: ctx, faults: f, guest: guest, dir: dir, checker: program.New(config), finished: make(chan struct{}),
		events: requestedEvents{ctx: ctx, faults: f, active: map[int]func() error{}}}
	s.finish = sync.OnceFunc(func() { close(s.finished) })
	for number := 1; number <= f.scenario.ProgramInstances(); number++ {
		i := &instance{name: instanceName(number), number: number}
		if !f.scenario.IsProgram(&scenarios.Target{Kind: scenarios.TargetClients, Clients: []string{i.name}}) {
			i.name = "your-program" // the workload has a client of that name
		}
		f.workload.party(i.name, guest.Zone)
		if err := s.openProxies(i); err != nil {
			return nil, err
		}
		s.instances = append(s.instances, i)
	}
	return s, nil
}

// startAll starts the instances at the scenario's time zero. It comes before the timeline, whose first event may hit them.
func (s *supervisor) startAll() {
	if sleep(s.ctx, -s.faults.recorder.now()) {
		for _, i := range s.instances {
			s.start(i)
		}
	}
}

// hintAfter is how long after the duration a program that does not exit is taken for a service.
const hintAfter = 10 * time.Second

// run returns when the program has ended, by itself or because it has caught up. produced is closed when the workload
// has sent everything, and endLoad ends the workload and the timeline.
func (s *supervisor) run(produced <-chan struct{}, endLoad func()) {
	running, cancel := context.WithCancel(s.ctx)
	defer cancel()
	go func() {
		select {
		case <-s.finished:
			cancel()
		case <-running.Done():
		}
	}()
	scenario := s.faults.scenario
	switch {
	case !sleep(running, scenario.Duration-s.faults.recorder.now()):
	case scenario.Program != nil && scenario.Program.Until == "caught_up":
		s.awaitCaughtUp(running, produced)
	case sleep(running, hintAfter):
		s.faults.say("the scenario is over; waiting for your program to exit (if it is a service, add \"program: { until: caught_up }\" to the scenario)")
		<-running.Done()
	}
	s.mu.Lock()
	s.stopping = true
	s.mu.Unlock()
	endLoad()
	var all sync.WaitGroup
	for _, i := range s.instances {
		all.Go(func() { s.stop(i) })
	}
	all.Wait()
	s.events.ends.Wait()
}

// start starts an instance unless it runs, or the run is ending.
func (s *supervisor) start(i *instance) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopping || i.last != nil && i.last.running() {
		return
	}
	i.starts, i.pauses = i.starts+1, 0
	checked := s.checker.Process(i.name)
	positions, err := createPositionsFile(filepath.Join(s.dir, fmt.Sprintf("%s.%d.processed", i.name, i.starts)), checked)
	if err != nil {
		s.doubts = append(s.doubts, reports.Reason{Kind: reports.NotStarted, Text: fmt.Sprintf("%s could not be started: %v", i.name, err)})
		s.finish()
		return
	}
	ctx, shutDown := context.WithCancel(s.ctx)
	p := &process{instance: i, checked: checked, positions: positions, shutDown: shutDown, controllable: make(chan struct{}), exited: make(chan struct{})}
	i.last = p
	go func() {
		defer shutDown()
		stopFollowing := positions.follow()
		err := s.guest.Run(ctx, &Visit{process: p, events: &s.events})
		stopFollowing()
		s.onExit(p, err)
	}()
}

const (
	crashesMax   = 10
	crashBackoff = time.Second
)

func (s *supervisor) onExit(p *process, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer close(p.exited)
	i, how := p.instance, p.ordered
	switch settings := s.faults.scenario.Program; {
	case how != 0:
	case err == nil:
		how = program.Exited
		s.retire(i)
	case settings != nil && settings.RestartOnFailure && i.crashes < crashesMax:
		how, i.crashes = program.Crashed, i.crashes+1
		s.faults.say(fmt.Sprintf("%s failed and is restarted: %v", i.name, err))
		time.AfterFunc(crashBackoff, func() { s.start(i) })
	default:
		if how = program.Crashed; len(s.instances) > 1 {
			err = fmt.Errorf("%s: %w", i.name, err)
		}
		s.failures = append(s.failures, reports.Reason{Kind: reports.ProgramFailed, Text: err.Error()})
		s.finish()
	}
	if err := p.positions.close(how == program.Killed); err != nil {
		s.doubts = append(s.doubts, reports.Reason{Kind: reports.CheckerUndecided, Text: fmt.Sprintf("the processed positions of %s are incomplete: %v", i.name, err)})
	}
	p.checked.End(how, time.Now())
}

// retire records that an instance will not run again. The caller holds the lock.
func (s *supervisor) retire(i *instance) {
	if i.finished = true; !slices.ContainsFunc(s.instances, func(o *instance) bool { return !o.finished }) {
		s.finish()
	}
}

// order returns the running process of an instance, and notes that it is about to be ended. It returns nil if there is
// none, or if it is being ended already: only a kill can overtake a shutdown.
func (s *supervisor) order(i *instance, how program.Ending) *process {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := i.last
	if p == nil || !p.running() || p.ordered >= how {
		return nil
	}
	p.ordered = how
	return p
}

// stop shuts an instance down cleanly and waits until it is gone. It reports whether the instance was running.
func (s *supervisor) stop(i *instance) bool {
	p := s.order(i, program.Stopped)
	if p != nil {
		p.shutDown()
	}
	if last := s.current(i); last != nil {
		<-last.exited
	}
	return p != nil
}

func (s *supervisor) current(i *instance) *process {
	s.mu.Lock()
	defer s.mu.Unlock()
	return i.last
}
