//go:build linux && amd64

package virtual

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/check/registry"
	"github.com/windtunnel/windtunnel/internal/check/starvation"
	"github.com/windtunnel/windtunnel/internal/run/program/command"
	"github.com/windtunnel/windtunnel/internal/run/program/service"
	"github.com/windtunnel/windtunnel/internal/run/program/supervisor"
	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// place is a world as the place of a case. It implements service.Place.
type place struct {
	*world
	supervisor.Instances
	of         *Service
	program    *command.Program
	supervisor *supervisor.Supervisor
	clock      *journal.Journal
	journal    *service.Journal
	schemas    *registry.Registry
	producers  map[string]load.Producer // of the input, by topic
	inputs     []string                 // the topics
	endLoad    context.CancelFunc
}

// RunCase runs a case. The log gets what the instances print, and what happens to them.
func (s *Service) RunCase(ctx context.Context, c service.Case, log io.Writer) (result *service.Result, err error) {
	dir, err := os.MkdirTemp("", "windtunnel-case-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover does no harm
	err = run(ctx, s.Plan, Options{Seed: c.Seed, Zone: s.Zone, Dir: dir, Built: s.Built, Kafka: s.Kafka}, func(w *world) (err error) {
		p := &place{world: w, of: s, program: s.Program(), schemas: registry.New(), producers: map[string]load.Producer{}}
		result, err = p.runCase(c, log)
		return err
	})
	return result, err
}

func (p *place) runCase(c service.Case, log io.Writer) (_ *service.Result, err error) {
	if p.clock, err = journal.New(p.plan, journal.Options{Dir: p.options.Dir, Guest: true, Tasks: p.tasks}); err != nil {
		return nil, err
	}
	defer p.clock.Close()
	p.clock.Hold()
	p.journal = service.NewJournal(p.ctx, p.clock.Origin(), log)
	if _, err := p.schemas.Serve(p.ctx); err != nil {
		return nil, err
	}
	defer p.schemas.Close()
	workload := load.New(p.ctx, p.plan, p.clock, c.Seed)
	workload.NumberBase = load.NumberBase(p.plan.Program, c.Seed)
	if workload.Encoders, err = load.RegisterSchemas(p.plan, p.schemas); err != nil {
		return nil, err
	}
	if err := p.supervise(workload.NumberBase); err != nil {
		return nil, err
	}
	defer p.supervisor.Close()
	defer p.endLoad()
	err = p.StartServers(p.ctx, func(ctx context.Context, server spec.Server) error {
		return p.program.Serve(ctx, server, p.Unchecked(), p.supervisor.StateDir(), filepath.Join(p.options.Dir, server.Name+".log"))
	})
	if err != nil {
		return nil, err
	}
	s := *p.of.Service
	s.Inputs = nil
	for _, in := range p.of.Inputs {
		s.Inputs = append(s.Inputs, withTemplates(in, workload))
	}
	p.inputs = s.InputTopics()
	return service.Run(p.ctx, p, p.journal, &s, c)
}

func (p *place) supervise(numberBase int64) (err error) {
	u := p.program
	u.Settings, u.Seed, u.IsSupervised, u.KeepsOutput, u.Stderr = *p.plan.Program, p.options.Seed, true, true, io.Discard
	var loading context.Context
	loading, p.endLoad = context.WithCancel(p.ctx)
	admin := p.Admin()
	p.supervisor, err = supervisor.New(p.ctx, supervisor.Config{
		Plan: p.plan, Clock: p.clock, Dir: p.options.Dir, Admin: admin, Clusters: []supervisor.Cluster{{Admin: admin, Brokers: p.world}},
		Decode: p.schemas.Decode, Loading: loading, Seed: p.options.Seed, NumberBase: numberBase,
		Case: &supervisor.Case{Instances: p.of.Instances, Expect: p.of.Expect},
		Say:  func(text string) { p.journal.Print(service.Narrator, text) },
		Run:  p.runProcess,
		Shell: func(ctx context.Context, cmd *exec.Cmd, bootstrap []string) error {
			return u.Shell(ctx, cmd, bootstrap, p.supervisor.StateDir())
		},
		Verify: func(ctx context.Context, bootstrap []string) error {
			hasRun, err := u.Verify(ctx, bootstrap, p.supervisor.StateDir())
			if !hasRun {
				return fmt.Errorf("%w: %w", supervisor.ErrNotVerified, err)
			}
			return err
		},
	})
	if err == nil {
		p.Instances = p.supervisor.Instances()
	}
	return err
}

func (p *place) runProcess(ctx context.Context, process *supervisor.Process) error {
	p.journal.Print(service.Narrator, process.Host()+" starts")
	stdout := &service.Output{Journal: p.journal, Source: process.Host()}
	stderr := new(*stdout)
	defer stderr.Flush()
	defer stdout.Flush()
	return p.program.RunTo(ctx, visit{process, p}, stdout, stderr)
}

// The world has methods of these names too, for other purposes.

func (p *place) Start(index int)                 { p.Instances.Start(index) }
func (p *place) Kill(index int)                  { p.Instances.Kill(index) }
func (p *place) Pause(index int) (resume func()) { return p.Instances.Pause(index) }

func (p *place) Checker() *program.Checker { return p.supervisor.Checker() }

func (p *place) Begin(int) (isReady bool) {
	origin := p.clock.Origin()
	p.supervisor.Start(p.endLoad)
	p.clock.Start(origin) // the findings count their times as the log does
	p.Checker().Begin(origin)
	return p.supervisor.IsReady()
}

func (p *place) AwaitWork(fill func(records int)) error {
	produced := make(chan struct{})
	close(produced)
	p.supervisor.EndInput()
	p.supervisor.Wait(supervisor.Load{Produced: produced, Events: func() int { return 0 }, End: p.endLoad, Fed: p.inputs, Fill: fill})
	return nil
}

func (p *place) Finish(bool) (*service.Result, error) {
	p.supervisor.ShutDown(p.endLoad)
	seconds := p.journal.Elapsed().Seconds()
	err := p.AwaitHealthy()
	checked := p.supervisor.Check(new(starvation.Report))
	p.supervisor.AddFindings(checked)
	seen := p.Conclude()
	for _, doubt := range seen.Doubts {
		p.journal.Find(string(doubt.Kind), doubt.Severity(), doubt.Text)
	}
	checked.Findings = append(checked.Findings, seen.Findings...)
	return &service.Result{Result: &live.Result{Program: checked, Seed: p.options.Seed}, Hash: seen.Hash, Seconds: seconds}, err
}

// visit implements command.Visit.
type visit struct {
	*supervisor.Process
	place *place
}

func (v visit) Bootstrap() []string                  { return v.Process.Bootstrap(0) }
func (visit) Clusters() map[string][]string          { return nil }
func (visit) ClustersForVerify() map[string][]string { return nil }
func (v visit) DependencyVariables() []string        { return v.place.supervisor.DependencyVariables() }
func (v visit) Dir() string                          { return v.place.supervisor.StateDir() }

func (v visit) SchemaRegistryURL() string {
	url, _ := v.place.schemas.URL() // the port is open
	return url
}

var errOwnFaults = errors.New("a case has its own faults, and takes no event from the program")

func (visit) Begin([]byte) (number int, what string, err error) { return 0, "", errOwnFaults }
func (visit) End(int) error                                     { return errOwnFaults }
