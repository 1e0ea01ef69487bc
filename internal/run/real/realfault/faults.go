// Package realfault runs the timeline of a real run: faults with signals and proxies, and operators' actions with the
// requests that Kafka's tools send. No other code injects faults into the processes that simrun has started.
package realfault

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/program/supervisor"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
)

// Processes is the cluster that simrun has started.
type Processes struct {
	Engine  support.Engines
	Cluster *process.Cluster
	Network *proxy.Network
	Program *supervisor.Supervisor // nil without a program of the user's
}

// Injector runs the timeline on processes and proxies.
type Injector struct {
	*Outside
	Processes
	Timeline *timeline.Timeline
	unsynced pageCache

	rolls sync.Mutex // held while the software of nodes changes
}

// New returns an injector whose timeline has not started.
func New(r Run, p Processes) *Injector {
	members := func() (nodes []plan.Node) {
		for _, n := range p.Cluster.Members() {
			nodes = append(nodes, n.Node)
		}
		return nodes
	}
	f := &Injector{Outside: NewOutside(r, members), Processes: p}
	f.Timeline = timeline.New(timeline.Config{
		Plan: r.Plan, Seed: r.Seed, Journal: r.Journal, Program: p.Program, Loading: r.Loading, Say: r.Say, Cluster: f,
	})
	if DropsUnsynced(r.Plan, p.Engine) {
		go f.watchSegments()
	}
	return f
}

// Check implements timeline.Cluster.
func (f *Injector) Check(e *plan.Event) error { return support.CheckEvent(f.Plan, e, f.Engine) }

// ActionOf implements timeline.Cluster.
func (f *Injector) ActionOf(e *plan.Event, index int) (timeline.Action, error) {
	if action := f.Action(e); action != nil {
		return action, nil
	}
	if e.Has(spec.LosesPower) {
		return f.onNodes(e, f.cutPower), nil
	}
	if e.Has(spec.TakesDown) {
		return f.onNodes(e, f.kill), nil
	}
	if effect, supported := effects.Of(e); supported {
		return effect(f, e, index)
	}
	return nil, errors.New("only the simulator supports it")
}

// onNodes resolves the target when the event begins.
func (f *Injector) onNodes(e *plan.Event, apply func(context.Context, []*process.Node) (func() error, error)) timeline.Action {
	return func(ctx context.Context) (string, func() error, error) {
		nodes, err := f.processesOf(ctx, &e.Target)
		if err != nil {
			return "", nil, err
		}
		if e.Has(spec.HitsWholeProcess) {
			nodes = f.withPartners(nodes)
		}
		if needsLife(e) && !slices.ContainsFunc(nodes, (*process.Node).Running) {
			return "", nil, timeline.NoEffect(names(nodes) + " was not running")
		}
		heal, err := apply(ctx, nodes)
		if e.For == 0 && e.RestartAfter() == 0 {
			heal = nil // it lasts
		}
		return names(nodes), heal, err
	}
}

// onParties does the same for a fault of those whom the network knows.
func (f *Injector) onParties(e *plan.Event, apply func(parties []string, target string) (func() error, error)) timeline.Action {
	return func(ctx context.Context) (string, func() error, error) {
		parties, err := f.hit(ctx, &e.Target)
		if err != nil {
			return "", nil, err
		}
		target := strings.Join(parties, ",")
		heal, err := apply(parties, target)
		return target, heal, err
	}
}

// needsLife tells whether an event means nothing to a process that has ended; a disk
// is still full when it starts again.
func needsLife(e *plan.Event) bool {
	return e.Fault != "" && !plan.Is[*spec.DiskFault](e) || e.Has(spec.Restarts) && !e.Has(spec.OneAtATime)
}

func names(nodes []*process.Node) string {
	var out []string
	for _, n := range nodes {
		out = append(out, n.Name)
	}
	return strings.Join(out, ",")
}

func (f *Injector) kill(ctx context.Context, nodes []*process.Node) (func() error, error) {
	for _, n := range nodes {
		n.Kill()
	}
	for _, n := range nodes {
		if err := n.Wait(ctx); err != nil {
			return nil, err
		}
	}
	return func() error {
		var err error
		for _, n := range nodes {
			err = errors.Join(err, n.Start())
		}
		return err
	}, nil
}

// cutPower kills nodes without a sign to their peers.
func (f *Injector) cutPower(ctx context.Context, nodes []*process.Node) (func() error, error) {
	var parties []string
	for _, n := range nodes {
		parties = append(parties, n.Party())
	}
	powerOn := f.Network.PowerOff(parties)
	start, err := f.kill(ctx, nodes)
	for _, n := range nodes {
		err = cmp.Or(err, f.unsynced.drop(n.Disk))
	}
	if err != nil {
		powerOn()
		return nil, err
	}
	return func() error {
		powerOn()
		return start()
	}, nil
}

func (f *Injector) pause(_ context.Context, nodes []*process.Node) (func() error, error) {
	for _, n := range nodes {
		n.Pause()
	}
	return func() error {
		for _, n := range nodes {
			n.Resume()
		}
		return nil
	}, nil
}

// loseDisks replaces the disks of nodes that an earlier event has taken down.
func loseDisks(ctx context.Context, nodes []*process.Node) (func() error, error) {
	for _, n := range nodes {
		exit, cancel := context.WithTimeout(ctx, exitLimit)
		_ = n.Wait(exit) // LoseDisk reports a node that runs
		cancel()
		if err := n.LoseDisk(ctx); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// exitLimit is how long a process may take to end after an event of the same instant has killed it.
const exitLimit = 5 * time.Second

// fill lets every write of the nodes fail for want of space. A node that halts
// for it finds the same when it starts again.
func (f *Injector) fill(_ context.Context, nodes []*process.Node) (func() error, error) {
	bound := func(more ...string) (err error) {
		for _, n := range nodes {
			err = errors.Join(err, n.Configure(more...))
			n.Signal(syscall.SIGHUP)
		}
		return err
	}
	return func() error { return bound() }, bound("windtunnel.log.dirs.max.bytes=1")
}

// stopLimit bounds a controlled shutdown, and syncLimit what follows it.
const (
	stopLimit = time.Minute
	syncLimit = 2 * time.Minute
)
