// Package supervisor runs the user's own program in a real run, for simrun exec. It starts, stops and restarts the
// instances, passes their connections through proxies that show every frame to package program, and holds a frame while
// the fault that waits for it is injected.
package supervisor

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/plan"
	"github.com/windtunnel/windtunnel/scenarios/internal/process"
	"github.com/windtunnel/windtunnel/scenarios/internal/program"
	"github.com/windtunnel/windtunnel/scenarios/internal/proxy"
	"github.com/windtunnel/windtunnel/scenarios/internal/wait"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Config is the run in which a program takes part.
type Config struct {
	Scenario *plan.Plan
	Origin   time.Time // the scenario's time zero
	Dir      string
	Network  *proxy.Network
	Nodes    []*process.Node
	Admin    *kgo.Client
	// Loading ends with the load. No instance is restarted after that.
	Loading context.Context
	Say     func(text string)
	// Run is one process of the program. It should shut down cleanly when its context ends.
	Run func(ctx context.Context, p *Process) error
}

// Supervisor starts and stops the instances of the user's program.
type Supervisor struct {
	Config
	ctx       context.Context
	checker   *program.Checker
	triggers  triggers
	instances []*instance
	// finished is closed when no instance will run again, or one has failed.
	finished chan struct{}
	finish   func()

	mu       sync.Mutex
	stopping bool
	failures []reports.Reason
	doubts   []reports.Reason
	notes    []string
}

// instance is one of the program's instances, through its restarts. The supervisor's lock guards the second group of fields.
type instance struct {
	name      string
	number    int
	bootstrap []string
	ports     map[uint32]uint32 // of its own proxies, by the port that a broker advertises

	last     *Process // nil before the first start
	starts   int
	crashes  int
	pauses   int
	finished bool
}

// Process is one run of an instance.
type Process struct {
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

// InstanceName names an instance by its number, from 1.
func InstanceName(number int) string { return fmt.Sprintf("%s-%d", scenarios.ProgramName, number) }

func (i *instance) isIn(t *scenarios.Target) bool {
	return slices.Contains(t.Clients, i.name) || slices.Contains(t.Clients, scenarios.ProgramName)
}

// Bootstrap returns the addresses of the brokers, as the process's instance reaches them.
func (p *Process) Bootstrap() []string { return p.instance.bootstrap }

// Instance is the number of the process's instance, from 1.
func (p *Process) Instance() int { return p.instance.number }

// ProcessedFile is the file in which the process lists the records that it has processed.
func (p *Process) ProcessedFile() string { return p.positions.path }

// Control says how faults kill, pause and resume the process. It must be called at most once.
func (p *Process) Control(kill, pause, resume func()) {
	p.control = control{kill, pause, resume}
	close(p.controllable)
}

func (p *Process) running() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

// New opens the proxies of every instance, and starts none. The caller must close the supervisor.
func New(ctx context.Context, c Config) (*Supervisor, error) {
	config, err := checkerConfig(c.Scenario, c.Origin)
	if err != nil {
		return nil, err
	}
	s := &Supervisor{Config: c, ctx: ctx, checker: program.New(config), finished: make(chan struct{})}
	s.finish = sync.OnceFunc(func() { close(s.finished) })
	for number := 1; number <= c.Scenario.ProgramInstances(); number++ {
		i := &instance{name: InstanceName(number), number: number}
		if !c.Scenario.IsProgram(&scenarios.Target{Kind: scenarios.TargetClients, Clients: []string{i.name}}) {
			i.name = "your-program" // the workload has a client of that name
		}
		if err := s.openProxies(i); err != nil {
			return nil, err
		}
		s.instances = append(s.instances, i)
	}
	return s, nil
}

// Close releases the checker's temporary files.
func (s *Supervisor) Close() { s.checker.Close() }

// Parties are the instances, as the network knows them.
func (s *Supervisor) Parties() (names []string) {
	for _, i := range s.instances {
		names = append(names, i.name)
	}
	return names
}

// Notes say what the report must mention about the program.
func (s *Supervisor) Notes() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.notes)
}

func (s *Supervisor) now() time.Duration { return time.Since(s.Origin) }

// StartAll starts the instances at the scenario's time zero. It comes before the timeline, whose first event may hit them.
func (s *Supervisor) StartAll() {
	if wait.Sleep(s.ctx, -s.now()) {
		for _, i := range s.instances {
			s.start(i)
		}
	}
}

// hintAfter is how long after the duration a program that does not exit is taken for a service.
const hintAfter = 10 * time.Second

// Load is the rest of the run, for which a program that has caught up waits.
type Load struct {
	Produced <-chan struct{} // is closed when the workload has sent everything
	Events   func() int      // counts the timeline's events that are not over
	End      func()          // ends the workload and the timeline
}

// Wait returns when the program has ended, by itself or because it has caught up.
func (s *Supervisor) Wait(l Load) {
	running, cancel := context.WithCancel(s.ctx)
	defer cancel()
	go func() {
		select {
		case <-s.finished:
			cancel()
		case <-running.Done():
		}
	}()
	scenario := s.Scenario
	switch {
	case !wait.Sleep(running, scenario.Duration-s.now()):
	case scenario.Program != nil && scenario.Program.Until == "caught_up":
		s.awaitCaughtUp(running, l)
	case wait.Sleep(running, hintAfter):
		s.Say("the scenario is over; waiting for your program to exit (if it is a service, add \"program: { until: caught_up }\" to the scenario)")
		<-running.Done()
	}
	s.mu.Lock()
	s.stopping = true
	s.mu.Unlock()
	l.End()
	var all sync.WaitGroup
	for _, i := range s.instances {
		all.Go(func() { s.stop(i) })
	}
	all.Wait()
}

// start starts an instance unless it runs, or the run is ending.
func (s *Supervisor) start(i *instance) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopping || i.last != nil && i.last.running() {
		return
	}
	i.starts, i.pauses = i.starts+1, 0
	checked := s.checker.Process(i.name)
	positions, err := createPositionsFile(filepath.Join(s.Dir, fmt.Sprintf("%s.%d.processed", i.name, i.starts)), checked)
	if err != nil {
		s.doubts = append(s.doubts, reports.Reason{Kind: reports.NotStarted, Text: fmt.Sprintf("%s could not be started: %v", i.name, err)})
		s.finish()
		return
	}
	ctx, shutDown := context.WithCancel(s.ctx)
	p := &Process{instance: i, checked: checked, positions: positions, shutDown: shutDown, controllable: make(chan struct{}), exited: make(chan struct{})}
	i.last = p
	go func() {
		defer shutDown()
		stopFollowing := positions.follow()
		err := s.Run(ctx, p)
		stopFollowing()
		s.onExit(p, err)
	}()
}

const (
	crashesMax   = 10
	crashBackoff = time.Second
)

func (s *Supervisor) onExit(p *Process, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer close(p.exited)
	i, how := p.instance, p.ordered
	switch settings := s.Scenario.Program; {
	case how != 0:
	case err == nil:
		how = program.Exited
		s.retire(i)
	case settings != nil && settings.RestartOnFailure && i.crashes < crashesMax:
		how, i.crashes = program.Crashed, i.crashes+1
		s.Say(fmt.Sprintf("%s failed and is restarted: %v", i.name, err))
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
func (s *Supervisor) retire(i *instance) {
	if i.finished = true; !slices.ContainsFunc(s.instances, func(o *instance) bool { return !o.finished }) {
		s.finish()
	}
}

// order returns the running process of an instance, and notes that it is about to be ended. It returns nil if there is
// none, or if it is being ended already: only a kill can overtake a shutdown.
func (s *Supervisor) order(i *instance, how program.Ending) *Process {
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
func (s *Supervisor) stop(i *instance) bool {
	p := s.order(i, program.Stopped)
	if p != nil {
		p.shutDown()
	}
	if last := s.current(i); last != nil {
		<-last.exited
	}
	return p != nil
}

func (s *Supervisor) current(i *instance) *Process {
	s.mu.Lock()
	defer s.mu.Unlock()
	return i.last
}
