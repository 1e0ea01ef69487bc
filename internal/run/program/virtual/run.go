//go:build linux && amd64

package virtual

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/run/kafkanodes"
	"github.com/windtunnel/windtunnel/internal/run/lockstep"
	"github.com/windtunnel/windtunnel/internal/run/simulated/relay"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simfault"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/site"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim"
	simclient "github.com/windtunnel/windtunnel/sim/client"
)

// epoch is the time of day at which every run starts.
var epoch = time.Date(2025, time.January, 1, 0, 0, 0, 0, time.UTC)

// traceVariable makes a run list its trapped calls, so that cmp finds where two runs part.
const traceVariable = "SIMRUN_TRACE_CALLS"

// probe returns why this system cannot run programs in virtual time, or nil if it can.
var probe = sync.OnceValue(lockstep.Probe)

// world is everything that happens in one run. It implements Cluster, site.Site and lockstep.World.
type world struct {
	plan    *plan.Cluster
	options Options
	machine *lockstep.Machine
	sim     *simcluster.External
	faults  *simfault.Injector
	tasks   *wait.Scheduler
	ctx     context.Context // of the tasks; it never ends
	nextDue time.Duration   // of the tasks
	files   *files

	kafka kafkanodes.SharedNodes // nil without Options.Kafka
	// warmUp is the machine's time at which the tasks begin. Only Kafka's nodes need the machine before then.
	warmUp time.Duration

	tls          *tls.Config // nil unless the instances speak TLS with the brokers
	trusted      string      // the certificate of their CA, as PEM
	hasHandshake bool
	handshakeErr error // the first

	hosts    []*host
	tools    *host
	ports    map[uint16]*port // of simrun's own servers
	lastPort uint16
	arriving map[uint32]*stream // connections that a host has accepted, until their tunnel reaches it
	tunnels  uint32

	runServer    RunServer // nil before the servers start
	doubts       []reports.Reason
	refused      []string
	served       map[string]bool // the addresses at which a host has been reached
	checkedPorts map[uint16]bool // of this machine, for a server outside
	obstacle     *Obstacle       // which ends the run
}

// Run starts the cluster of a plan, and runs a function as the first task. The run ends when that function returns, when the machine
// cannot go on, or when the context ends. No process is left then.
func Run(ctx context.Context, s *plan.Cluster, o Options, drive func(context.Context, Cluster) error) error {
	return run(ctx, s, o, func(w *world) error { return drive(w.ctx, w) })
}

func run(ctx context.Context, s *plan.Cluster, o Options, drive func(*world) error) error {
	machine := lockstep.Config{Seed: o.Seed, Epoch: epoch}
	if o.Kafka != nil {
		machine.Epoch = epoch.Add(-spec.WarmUp)
	}
	if os.Getenv(traceVariable) != "" {
		file, err := os.Create(filepath.Join(o.Dir, "calls.log"))
		if err != nil {
			return err
		}
		defer func() { _ = file.Close() }() // it is not buffered
		machine.Trace = file
	}
	return lockstep.Run(machine, func(m *lockstep.Machine) (err error) {
		w := &world{plan: s, options: o, machine: m, tasks: wait.NewScheduler(epoch), warmUp: epoch.Sub(machine.Epoch)}
		w.ports, w.arriving, w.checkedPorts = map[uint16]*port{}, map[uint32]*stream{}, map[uint16]bool{}
		w.served = map[string]bool{}
		w.ctx = site.With(w.tasks.Context(context.Background()), w)
		defer func() { err = cmp.Or(w.stopKafka(), err) }()
		if err := w.startCluster(ctx, machine); err != nil {
			return err
		}
		if w.files, err = newFiles(w); err != nil {
			return err
		}
		defer w.files.remove()
		if err := w.prepareTLS(); err != nil {
			return err
		}
		defer w.killAll()
		defer w.tasks.Stop()
		isOver := false
		w.tasks.Go(func() {
			err = drive(w)
			isOver = true
		})
		machineErr := m.RunUntil(lockstep.Never, w, func() bool { return isOver || w.mustStop(ctx) })
		if failure, is := errors.AsType[*lockstep.Failure](machineErr); is && failure.Kind != lockstep.WaitsForever {
			w.obstacle = &Obstacle{Why: failure.Error()}
		}
		if w.obstacle != nil {
			return w.obstacle
		}
		return cmp.Or(machineErr, err, ctx.Err())
	})
}

func (w *world) mustStop(ctx context.Context) bool {
	return w.obstacle != nil || wait.IsClosed(ctx.Done()) || w.kafka != nil && w.kafka.Err() != nil
}

// startCluster builds the simulation, and runs it until the topics exist.
func (w *world) startCluster(ctx context.Context, machine lockstep.Config) (err error) {
	w.sim = simcluster.NewExternal(w.plan, 0)
	for i := range w.sim.Plan.Nodes {
		m := &w.sim.Plan.Nodes[i].Machine
		defaults := w.plan.InternalTopicDefaults(m)
		m.Config = slices.Concat(m.Config, defaults)
		if m.Settings, err = config.UpdateBroker(m.Settings, defaults); err != nil {
			return err
		}
	}
	w.addHosts()
	w.faults = simfault.New(w.sim.Cluster, w.options.Seed)
	start := simcluster.ExternalOptions{
		Options: simcluster.Options{
			Seed: w.options.Seed, Timelines: []sim.Timeline{w.faults}, Operator: w.faults, Observers: []sim.Observer{serverObserver{w}},
		},
		Start: clock.Wall(epoch.Add(-spec.WarmUp).UnixMilli()), Boot: w.boot, Login: w.login(),
	}
	for broker := range w.sim.Brokers {
		start.Advertised = append(start.Advertised, simclient.Address{Host: w.brokerName(broker), Port: brokerPort})
	}
	if w.options.Kafka != nil {
		if w.kafka, err = kafkanodes.Join(w.machine, machine, w.sim.Cluster, w.options.Kafka); err != nil {
			return err
		}
		start.Outside = w.kafka
	}
	if err := w.sim.Start(start); err != nil {
		return err
	}
	w.nextDue = lockstep.Never
	if err := w.machine.RunUntil(w.warmUp, w, func() bool { return w.mustStop(ctx) }); err != nil || w.mustStop(ctx) {
		return cmp.Or(err, ctx.Err(), w.stopKafka())
	}
	if !w.sim.Admin.Ready() {
		return fmt.Errorf("the topics were not ready %s after the cluster started", spec.WarmUp)
	}
	return nil
}

// boot gives a host a relay without connections. A server starts again with its host.
func (w *world) boot(id netsim.HostID) edge.Machine {
	r := relay.New(id)
	r.World, r.Accept = w.sim.World, func(l *relay.Link) { w.tasks.Go(func() { w.acceptTunnel(r, l) }) }
	if h := w.hostWithID(id); h != nil {
		h.relay = r
		if h.server != nil && w.runServer != nil {
			w.startServer(h)
		}
	}
	return r
}

// Next implements lockstep.World.
func (w *world) Next() time.Duration {
	next := w.nextDue
	if due := w.sim.World.Next(); due != clock.Never {
		next = min(next, due.Sub(history.Origin))
	}
	if next == lockstep.Never {
		return next
	}
	return next + w.warmUp
}

// RunUntil implements lockstep.World.
func (w *world) RunUntil(machineTime time.Duration) {
	elapsed := machineTime - w.warmUp
	now := history.Origin.Add(elapsed)
	for hasEvents := true; hasEvents; hasEvents = w.sim.World.Next() <= now {
		w.sim.World.Run(now)
		if elapsed >= 0 {
			w.nextDue = w.tasks.RunUntil(elapsed)
		}
		if w.kafka != nil {
			w.kafka.Follow()
		}
	}
}

// stopKafka ends Kafka's nodes, if any run, and leaves their logs in the run's directory.
func (w *world) stopKafka() error {
	nodes := w.kafka
	if nodes == nil {
		return nil
	}
	w.kafka = nil
	nodes.Close()
	err := nodes.Err()
	for name, text := range nodes.Logs() { // the order has no effect
		err = cmp.Or(err, os.WriteFile(filepath.Join(w.options.Dir, name), text, 0o600))
	}
	return err
}

// until blocks a task until a condition holds.
func (w *world) until(holds func() bool) { w.tasks.Until(w.ctx, holds) }

func (w *world) killAll() {
	for _, h := range w.hosts {
		h.kill()
	}
}

// Conclude implements Cluster.
func (w *world) Conclude() Conclusion {
	w.faults.CheckEffects()
	seen := Conclusion{
		Missed: slices.Concat(w.faults.Missed, w.faults.Unfinished()), Doubts: w.doubts,
		Hash: w.sim.World.Trace().Hash() ^ w.machine.Digest(), Findings: w.findTLSFailure(),
	}
	if len(w.refused) > 0 {
		seen.Findings = append(seen.Findings, reports.Finding{
			Kind: reports.FindingRefusedAddress, Severity: reports.Warns, Count: int64(len(w.refused)),
			Text: "simrun has refused the calls to " + strings.Join(w.refused, ", ") + ", because nothing in the run serves them. " +
				"If the program needs such a server, start it with --with, or add --time real.",
		})
	}
	return seen
}
