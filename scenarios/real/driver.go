package real

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os/exec"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/check/registry"
	"github.com/windtunnel/windtunnel/internal/check/starvation"
	"github.com/windtunnel/windtunnel/internal/run/program/supervisor"
	"github.com/windtunnel/windtunnel/internal/run/program/virtual"
	"github.com/windtunnel/windtunnel/internal/run/real/deployment"
	"github.com/windtunnel/windtunnel/internal/run/real/driverload"
	"github.com/windtunnel/windtunnel/internal/run/real/franzload"
	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/run/real/realadmin"
	"github.com/windtunnel/windtunnel/internal/run/real/realfault"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
)

// run is the parts of one real run.
type run struct {
	ctx      context.Context
	scenario *plan.Cluster
	options  Options
	dir      string
	drivers  *driverload.Drivers

	// several has the runs of several clusters, in the order of the file. Only the run with the workload has the list.
	several []*run

	tasks   *wait.Scheduler // nil in real time
	virtual virtual.Cluster // likewise; it takes the place of the network and the cluster
	brokers realadmin.Brokers
	// rehearsal is nil unless the cluster is a deployment. It takes the place of the network and the cluster.
	rehearsal *deployment.Rehearsal

	registry *registry.Registry
	encoders load.Encoders
	network  *proxy.Network
	cluster  *process.Cluster
	admin    *realadmin.Admin
	replicas *realadmin.ReplicaWatch
	journal  *journal.Journal
	workload *load.Workload
	franz    *franzload.Library
	driven   *driverload.Library    // nil if every client is franzload's
	program  *supervisor.Supervisor // nil without a program of the user's
	faults   *timeline.Timeline
	meter    *starvation.Meter

	begun    atomic.Bool // the journal has its time zero
	closers  []func()
	watchers wait.Group
	watchErr error // of the reader of compacted topics
}

func (r *run) run() (*reports.Result, error) {
	defer r.close()
	for _, c := range r.clusters() {
		if c != r {
			r.onClose(c.close)
		}
		if err := c.startCluster(); err != nil {
			return nil, err
		}
		if err := c.prepareClients(); err != nil {
			return nil, err
		}
	}
	if r.options.BeforeLoad != nil {
		r.options.BeforeLoad()
	}
	return r.runLoad()
}

// runLoad runs the workload and the timeline on a cluster that is ready, and decides the verdict.
func (r *run) runLoad() (*reports.Result, error) {
	r.journal.Start(r.origin())
	r.begun.Store(true)
	if r.options.Guest != nil {
		r.journal.Hold()
	}
	loading, endLoad := context.WithCancel(r.ctx)
	defer endLoad()
	reading, stopReading := context.WithCancel(r.ctx)
	defer stopReading()
	consuming, stopConsumers := context.WithCancel(reading)
	defer stopConsumers()
	if err := r.startWatchers(reading); err != nil {
		return nil, err
	}
	if err := r.startClients(consuming, loading); err != nil {
		return nil, err
	}
	if err := r.joinOthers(consuming, loading); err != nil {
		return nil, err
	}
	r.runTimeline(endLoad)
	var unsettled []string
	if r.ctx.Err() == nil {
		unsettled = append(r.settle(stopConsumers), r.settleOthers()...)
	}
	var checked *reports.Program
	if r.program != nil {
		checked = r.program.Check(r.stopMeter())
	}
	stopReading()
	r.workload.AwaitConsumers()
	r.watchers.Wait(r.tasks)
	if r.watchErr != nil {
		return nil, r.watchErr
	}
	return r.result(append(unsettled, r.driverFailures()...), checked)
}

func (r *run) onClose(release func()) { r.closers = append(r.closers, release) }

func (r *run) close() {
	for _, release := range slices.Backward(r.closers) {
		release()
	}
}

// startCluster returns when the nodes serve the scenario's topics.
func (r *run) startCluster() (err error) {
	o := &r.options
	brokerd := process.Brokerd{Path: o.Brokerd, Args: o.BrokerdArgs, Program: o.Guest != nil, Cluster: r.scenario.Number}
	if o.SeedsPlacement {
		brokerd.PlacementSeed = int64(o.Seed%math.MaxInt32) + 1
	}
	var server process.Server = brokerd
	var nodeOf func(clientID string) string
	if o.Kafka != nil {
		server, nodeOf = process.Kafka{Installation: o.Kafka.jvm, Program: o.Guest != nil}, process.KafkaParty
	}
	r.network = proxy.New(o.Seed, nodeOf)
	if o.Requests != nil || o.Restarted != nil {
		r.network.Sent = r.observeRequest
	}
	r.network.Exempt(realadmin.OwnClients()...)
	r.onClose(r.network.Close)
	if r.cluster, err = process.NewCluster(r.scenario, server, r.dir, r.network); err != nil {
		return err
	}
	r.brokers = r.cluster
	r.onClose(r.cluster.Close)
	o.Progress("starting the cluster")
	if err := r.cluster.StartAll(r.ctx); err != nil {
		return err
	}
	return r.createTopics()
}

func (r *run) observeRequest(route proxy.Route, connection int64, key int16) {
	if !r.begun.Load() {
		return
	}
	if report := r.options.Requests; report != nil {
		report(reports.Request{From: route.Caller, To: route.Node, Connection: connection, Key: key, At: r.journal.Now()})
	}
	i := slices.IndexFunc(r.cluster.Nodes, func(n *process.Node) bool { return n.Party() == route.Caller })
	if key != int16(kmsg.BrokerRegistration) || r.options.Restarted == nil || i < 0 {
		return
	}
	if took, restarted := r.cluster.Nodes[i].TakeStartTime(); restarted {
		r.options.Restarted(took)
	}
}

func (r *run) createTopics() (err error) {
	if r.admin, err = r.newAdmin(); err != nil {
		return err
	}
	if err := r.admin.Prepare(r.ctx, r.cluster); err != nil {
		return fmt.Errorf("%w\n%s", err, r.cluster.LastWords())
	}
	return nil
}

// reach says how clients connect to the brokers.
func (r *run) reach() franzload.Cluster {
	if r.rehearsal != nil {
		return r.rehearsal.Reach()
	}
	reach := franzload.Cluster{Seeds: r.cluster.Seeds(), Network: r.network, Brokers: map[string]int32{}}
	for _, n := range r.cluster.Nodes {
		reach.Brokers[n.Address] = n.ID
	}
	return reach
}

func (r *run) newAdmin() (*realadmin.Admin, error) {
	reach := r.reach()
	client, err := kgo.NewClient(reach.Options(realadmin.ClientID)...)
	if err != nil {
		return nil, fmt.Errorf("create the admin client: %w", err)
	}
	r.onClose(client.Close)
	admin := realadmin.New(r.scenario, client)
	if r.rehearsal != nil {
		admin.Requests, admin.IsClusterShared = r.rehearsal.Router(client), true
	}
	return admin, nil
}

// prepareClients readies the client libraries.
func (r *run) prepareClients() (err error) {
	if r.journal, err = journal.New(r.scenario, journal.Options{Dir: r.dir, Guest: r.options.Guest != nil}); err != nil {
		return err
	}
	r.onClose(r.journal.Close)
	reach := r.reach()
	if reach.Topics, err = r.admin.TopicIDs(r.ctx); err != nil {
		return err
	}
	r.replicas = realadmin.NewReplicaWatch(r.admin.MinISR)
	r.workload = load.New(r.ctx, r.scenario, r.journal, r.options.Seed)
	r.workload.Encoders = r.encoders
	r.workload.NumberBase = load.NumberBase(r.scenario.Program, rand.Uint64()) // not from the seed, which runs share
	r.franz = franzload.New(r.workload, reach)
	r.onClose(r.franz.Close)
	if r.rehearsal != nil || !r.drivers.Needed() {
		return nil
	}
	r.driven, err = driverload.New(r.workload, driverload.Config{
		Drivers: r.drivers, Dir: r.dir, Seeds: reach.Seeds, Network: r.network, Admin: r.admin, Replicas: r.replicas, Others: r.franz,
	})
	if err != nil {
		return err
	}
	r.onClose(r.driven.Close)
	ctx, cancel := context.WithTimeout(r.ctx, r.cluster.ReadyTime())
	defer cancel()
	return r.driven.WarmUp(ctx, len(r.cluster.Brokers()))
}

// origin is the scenario's time zero, for a run whose clients start now.
func (r *run) origin() time.Time {
	if r.options.Guest != nil && len(r.scenario.Workload.Consumers) == 0 {
		return r.tasks.Now() // no group has to join first
	}
	return time.Now().Add(load.WarmUp)
}

// startClients starts the workload, and readies the user's program and the timeline.
func (r *run) startClients(reading, loading context.Context) error {
	if err := r.prepareProgram(loading); err != nil {
		return err
	}
	if err := r.startServers(); err != nil {
		return err
	}
	return r.startWorkload(reading, loading)
}

func (r *run) startWorkload(reading, loading context.Context) error {
	if r.virtual != nil {
		r.faults = timeline.New(timeline.Config{
			Plan: r.scenario, Seed: r.options.Seed, Journal: r.journal, Cluster: r.virtual, Program: r.program,
			Loading: loading, Say: r.options.Progress,
		})
		return r.workload.Start(r.virtual, reading, loading)
	}
	instances := r.programClients()
	var library load.Library = r.franz
	if r.driven != nil {
		library = r.driven
	}
	if err := r.workload.Start(library, reading, loading); err != nil {
		return err
	}
	events := realfault.Run{
		Plan: r.scenario, Seed: r.options.Seed, Admin: r.admin, Workload: r.workload, Journal: r.journal,
		Clients: append(instances, r.workload.Clients()...), Poison: r.franz.Poison, Loading: loading, Say: r.options.Progress,
	}
	if r.rehearsal != nil {
		r.faults = r.rehearsal.NewTimeline(events)
		return nil
	}
	injector := realfault.New(events, realfault.Processes{Engine: r.engine(), Cluster: r.cluster, Network: r.network, Program: r.program})
	if r.options.Kafka != nil {
		injector.ApplyDistances()
	}
	r.faults = injector.Timeline
	return nil
}

// prepareProgram readies the supervisor of the user's program, if there is one.
func (r *run) prepareProgram(loading context.Context) (err error) {
	guest := r.options.Guest
	if guest == nil {
		return nil
	}
	if _, err := r.registry.Serve(r.ctx); err != nil {
		return err
	}
	r.onClose(r.registry.Close)
	r.program, err = supervisor.New(r.ctx, supervisor.Config{
		Plan: r.scenario, Clock: r.journal, Dir: r.dir, Clusters: r.programClusters(), Admin: r.admin.Requests,
		Loading: loading, Say: r.options.Progress, Decode: r.registry.Decode, Writes: r.journal.GuestWrites,
		Run: func(ctx context.Context, p *supervisor.Process) error {
			return guest.Run(ctx, &Visit{process: p, run: r})
		},
		Seed: r.options.Seed, NumberBase: r.workload.NumberBase,
		Shell: func(ctx context.Context, cmd *exec.Cmd, bootstrap []string) error {
			if guest.Shell == nil {
				return errors.New("cannot be run without Guest.Shell")
			}
			return guest.Shell(ctx, cmd, bootstrap, r.program.StateDir())
		},
		Verify: func(ctx context.Context, bootstrap []string) error {
			if guest.Verify == nil {
				return ErrNotVerified
			}
			return guest.Verify(ctx, bootstrap, r.program.StateDir())
		},
	})
	if err != nil {
		return err
	}
	r.onClose(r.program.Close)
	return nil
}

// programClients returns the instances of the user's program, if there is one.
func (r *run) programClients() (instances []load.Client) {
	if r.program == nil {
		return nil
	}
	for _, name := range supervisor.InstanceNames(r.scenario) {
		instances = append(instances, load.Client{Name: name, Zone: r.options.Guest.Zone})
	}
	return instances
}

// startWatchers starts the clients that observe the cluster for the checkers, until the context ends.
func (r *run) startWatchers(ctx context.Context) error {
	if r.virtual != nil {
		r.watchers.Go(r.tasks, func() { r.admin.WatchLeaders(ctx, r.journal) })
		r.watchers.Go(r.tasks, func() { r.replicas.Run(ctx, r.admin, r.journal, r.brokers) })
		return nil
	}
	processes := func() map[string]int { return nil }
	if r.cluster != nil {
		processes = r.cluster.Processes
	}
	r.meter = starvation.Start(r.journal.Now, processes)
	r.onClose(func() { r.meter.Stop() })
	watcher, err := r.newAdmin()
	if err != nil {
		return err
	}
	if slices.ContainsFunc(r.scenario.Workload.Consumers, func(c spec.Consumer) bool { return c.Share }) {
		r.watchers.Go(r.tasks, func() { r.admin.WatchTerms(ctx, r.journal, r.brokers.BrokerIDs()) })
	}
	r.watchers.Go(r.tasks, func() { r.admin.WatchLeaders(ctx, r.journal) })
	r.watchers.Go(r.tasks, func() { r.replicas.Run(ctx, watcher, r.journal, r.brokers) })
	r.watchers.Go(r.tasks, func() { watcher.WatchOffsets(ctx, r.journal) })
	r.watchers.Go(r.tasks, func() { r.watchErr = r.franz.ReadCompacted(ctx) })
	return nil
}

// stopMeter returns how long the run's processes have waited for a processor, which in virtual time they never do.
func (r *run) stopMeter() *starvation.Report {
	if r.meter == nil {
		return new(starvation.Report)
	}
	return r.meter.Stop()
}

// runTimeline returns when the load is over, every event has healed and the user's program has ended.
func (r *run) runTimeline(endLoad func()) {
	var timelines []*wait.Group
	for _, c := range r.clusters() {
		timelines = append(timelines, c.faults.Start(c.ctx))
	}
	if r.program != nil {
		r.workload.AwaitFirstRecords()
		r.program.Start(endLoad)
		for _, c := range r.others() {
			c.journal.Release()
		}
	}
	produced, loaded := make(chan struct{}), make(chan struct{})
	r.tasks.Go(func() {
		r.awaitProducers()
		close(produced)
		for _, events := range timelines {
			events.Wait(r.tasks)
		}
		close(loaded)
	})
	if r.program != nil {
		r.program.Wait(supervisor.Load{
			Produced: produced, Events: r.pendingEvents, End: endLoad,
			Fed: r.workload.Topics(), Fill: func(records int) { r.workload.Fill(r.ctx, records) },
		})
		r.faults.AwaitRequested()
	}
	r.reportProgress(loaded)
}

// reportProgress says how far the load is, once a second.
func (r *run) reportProgress(loaded <-chan struct{}) {
	for !wait.AtMost(context.WithoutCancel(r.ctx), time.Second, loaded) {
		if now := r.journal.Now().Round(time.Second); now < 0 {
			r.showStatus("consumers are joining; the load begins in " + quantity.SecondsText(-now.Seconds()))
		} else if r.virtual == nil {
			r.showStatus(fmt.Sprintf("%s of %s · %d acked",
				quantity.LengthText(now), quantity.LengthText(r.scenario.Duration), r.journal.AckedRecords()))
		}
	}
}

// showStatus shows a text that the next one outdates.
func (r *run) showStatus(text string) {
	if r.options.Status != nil {
		r.options.Status(text)
		return
	}
	r.options.Progress(text)
}
