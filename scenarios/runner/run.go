// Package runner runs a scenario in the simulator: it builds the cluster and its clients, runs the timeline, waits until
// everything has settled, and returns the verdict. It owns no rule of Kafka and no rule of checking.
package runner

import (
	"fmt"
	"io"
	"runtime"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/fidelity"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/liveness"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/check/verdict"
	"github.com/windtunnel/windtunnel/internal/explain/cause"
	"github.com/windtunnel/windtunnel/internal/explain/recorder"
	"github.com/windtunnel/windtunnel/internal/run/kafkanodes"
	"github.com/windtunnel/windtunnel/internal/run/simulated/fast"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simfault"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/memory"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Options are what one run needs besides its scenario.
type Options struct {
	Seed uint64
	// Kafka, unless it is nil, runs Apache Kafka's own code on the nodes, in place of Windtunnel's broker.
	Kafka *Kafka
	// TraceTo receives one line for everything that happens; nil is none.
	TraceTo io.Writer
	// Requests receives each request of the workload's clients. It may be nil.
	Requests func(reports.Request)
	// Acks receives the acknowledgement of each record. It may be nil.
	Acks func(Ack)
	// Watch, unless it is nil, receives the samples so far once in each second of the scenario. If it returns false, the run ends
	// early and its result is marked as partial. It is ignored in a scenario with several clusters.
	Watch func([]Sample) bool
	// Progress is called about every ProgressEvents events; nil is never. If it
	// returns false, the run ends early and its result is marked as partial.
	Progress func(Progress) bool
	// ProgressEvery replaces ProgressEvents, unless it is 0. It changes nothing that happens.
	ProgressEvery uint64
	// Stop ends the run early at this virtual time, for bisecting; 0 is never.
	StopAtEvent uint64
	// MaxMemory ends the run early, with a partial result, when the whole process occupies more bytes; 0 is never.
	MaxMemory int64

	eagerStorage bool // see simcluster.Options
	mirrorBug    client.MirrorBug
	unrecorded   bool // no causes and no timeline, so that tests can measure what they cost
}

// ProgressEvents is how many events lie between two calls of Progress.
const ProgressEvents = 1 << 16

// Progress is how far a run has come.
type Progress struct {
	Events  uint64
	Virtual time.Duration // so far
	Total   time.Duration // virtual time of the whole run, settling included
	Acked   int64         // records
	// KafkaCPU is the real processor time that Apache Kafka's JVMs have used so far.
	KafkaCPU time.Duration
}

// Outcome is what a run leaves behind.
type Outcome struct {
	Result *reports.Result
	// Files are further files for the output directory, by name: porcupine's
	// pictures of failing windows.
	Files       map[string][]byte
	Checkpoints []sim.Checkpoint
	// Candidates are changes that might help a run that stalled or did not pass, the most likely first. None has been tested.
	Candidates []reports.Candidate
	// Watched is nil without [Options.Watch].
	Watched *Watched
	// KafkaCPU is the real processor time that Apache Kafka's JVMs have used.
	KafkaCPU time.Duration
}

// Run runs a scenario with one seed. An error means that the scenario
// cannot be built; everything that happens within the run is in the result.
func Run(s *spec.Scenario, o Options) (*Outcome, error) {
	if err := s.NeedsProgram(); err != nil {
		return nil, err
	}
	if o.Kafka != nil {
		return runOnKafka(s, o)
	}
	// Go's scheduler would move the run between threads, and each move to another core loses the processor's caches.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	r, err := newRun(s, o)
	if err != nil {
		return nil, err
	}
	return r.complete()
}

// complete takes a run that has begun to its outcome.
func (r *run) complete() (out *Outcome, err error) {
	r.resources.guard = memory.NewGuard(r.options.MaxMemory)
	defer func() { r.resources.release(recover(), &err) }()
	r.drive()
	for _, c := range r.all {
		if c.TraceError != nil {
			return nil, c.TraceError
		}
	}
	return r.outcome(), nil
}

// RestartAfterExit is systemd's RestartSec of a Kafka unit: a process that halts or stops by itself comes back, a
// killed one only as the scenario says.
const RestartAfterExit = plan.RestartAfterExit

// RefusedAcknowledgement reports whether an error means that a share group's acknowledgement was refused before
// anything was written.
func RefusedAcknowledgement(code int16) bool { return history.RefusedAcknowledgement(code) }

// run is one run of one cluster. That of the first cluster drives all others.
type run struct {
	all []*run
	*simcluster.Cluster
	options      Options
	resources    resources
	faults       *simfault.Injector
	sampler      *metric.Sampler
	recorder     *recorder.Recorder
	liveness     liveness.Checker
	kafka        kafkanodes.Nodes // nil without Options.Kafka
	kafkaVersion string
	pacer        *fast.Pacer // nil in an exact run
	watcher      *watcher    // nil without Options.Watch
	nextSample   clock.Instant
	evidence     verdict.Run // what the driver has noticed so far
}

func newRun(s *spec.Scenario, o Options) (*run, error) {
	if len(s.Clusters) > 0 {
		return newJointRun(s, o)
	}
	r, start := prepareRun(simcluster.New(plan.Compile(s).Only()), o)
	if err := r.Start(start); err != nil {
		return nil, err
	}
	r.begin([]*run{r})
	return r, nil
}

// prepareRun returns a run, and the options with which its cluster must be started.
func prepareRun(c *simcluster.Cluster, o Options) (*run, simcluster.Options) {
	r := &run{Cluster: c, options: o, nextSample: history.Origin}
	r.faults, r.recorder = simfault.New(r.Cluster, o.Seed), recorder.New(r.Cluster)
	var observers []sim.Observer
	if !o.unrecorded {
		observers = append(observers, r.recorder)
	}
	start := simcluster.Options{
		Seed: o.Seed, TraceTo: o.TraceTo, Timelines: []sim.Timeline{r.faults, r}, Operator: r.faults,
		Spill: r.resources.newTemp(), CheckerSpill: r.resources.newTemp(), EagerStorage: o.eagerStorage,
		Observers: withRequestTap(observers, r.Cluster, o.Requests),
	}
	if c.Plan.Fast {
		r.pacer = fast.New(r.Cluster)
		start.Timelines, start.Pacer = append(start.Timelines, r.pacer), r.pacer.Of
	}
	return r, start
}

// begin follows the start of the cluster.
func (r *run) begin(all []*run) {
	r.all = all
	if r.options.Watch != nil && r.Joint == nil {
		r.watcher = &watcher{latencies: map[int64]int64{}}
	}
	if r.options.Acks != nil || r.watcher != nil {
		r.Observer.OnAck = r.reportAck
	}
	if r.pacer != nil {
		r.pacer.Start()
	}
	if !r.options.unrecorded {
		r.recorder.Start()
	}
	if r.watcher != nil {
		r.recorder.CountCrossZone()
	}
	r.sampler = metric.NewSampler(r.History)
	r.liveness = liveness.Checker{History: r.History, Cluster: r, Settled: clock.Never}
	r.evidence = verdict.Run{History: r.History, Sampler: r.sampler, Inside: r.Cluster, Measures: metric.Inside}
}

// Next implements sim.Timeline.
func (r *run) Next() clock.Instant { return r.nextSample }

// Act implements sim.Timeline: it samples the run once a second.
func (r *run) Act(now clock.Instant, _ *sim.World) {
	r.nextSample = now.Add(time.Second)
	r.Poll()
	health := r.CommittedHealth()
	if r.sampler.NeedsOnline() {
		health.Online = r.Online()
	}
	health.LoadOver = now > history.Origin.Add(r.Plan.Duration.Truncate(time.Second)) && r.ProducersIdle()
	health.UploadLag = r.UploadLag()
	health.HasPaused = r.hasPaused(now)
	if r.Joint != nil && r == r.all[0] {
		health.MirrorLag = r.Joint.Tracker.Sample(now)
	}
	r.sampler.Sample(now, health)
	if r.watcher != nil {
		r.watch(now, health)
	}
}

// hasPaused reports whether a broker has collected its garbage in the last second, or so shortly before that records were still late.
func (r *run) hasPaused(now clock.Instant) bool {
	const lookBack = 1200 * time.Millisecond
	for _, id := range r.Cluster.Brokers {
		if p := r.World.Processor(now, id); p.Pauses > 0 && now.Sub(p.PausedUntil) < lookBack {
			return true
		}
	}
	return false
}

// outcome gets the verdict and its causes.
func (r *run) outcome() *Outcome {
	if r.Joint != nil {
		return r.jointOutcome()
	}
	known := r.collect()
	out := &Outcome{Result: verdict.Decide(&r.evidence, *known), Checkpoints: r.World.Trace().Checkpoints()}
	out.Files = out.Result.Pictures
	out.Result.TempFileBytes = r.resources.tempBytes()
	if !r.options.unrecorded {
		out.Candidates = cause.Explain(r.recording(), out.Result)
	}
	out.Watched = r.watched()
	if r.pacer != nil {
		r.pacer.Describe(out.Result)
		r.pacer.CorrectRates(out.Result.Series)
	}
	return out
}

// collect completes the evidence, and returns a result with what only the simulator knows.
func (r *run) collect() *reports.Result {
	s, trace, e := r.Plan, r.World.Trace(), &r.evidence
	r.Finish()
	r.sampler.Close(r.CommittedHealth())
	r.faults.CheckEffects()
	faults, actions := r.faults.Injected()
	res := &reports.Result{
		KnownBugs: s.KnownBugs, File: s.File, Seed: r.options.Seed, Replay: fmt.Sprintf("simrun %s --seed 0x%x", s.File, r.options.Seed),
		TraceHash: fmt.Sprintf("%016x", trace.Hash()), Events: trace.Events(), VirtualSeconds: float64(r.World.Now()) / float64(time.Second),
		Faults: r.faults.Report(), FaultsInjected: faults + actions, Warnings: r.faults.Warnings(), Damaged: r.faults.Damaged,
	}
	res.Scale, res.NotChecked = int64(s.Modelled.Scale), slices.Clone(s.Modelled.NotChecked)
	r.Describe(res)
	e.FaultsInjected, e.Damage = faults, r.faults.Damage()
	res.Fidelity = fidelity.Describe(s)
	if r.History.Hazards.ReportMet(res.Fidelity); r.kafka != nil {
		r.describeKafka(res)
	}
	e.Unhealed = e.Partial && (!r.faults.Done() || r.History.Faults.LastHeal() > r.World.Now())
	e.Doubts, e.Timeline = append(e.Doubts, r.Observer.Refusals()...), r.faults.Missed
	if !e.Partial {
		e.Timeline = append(e.Timeline, r.faults.Unfinished()...)
		e.Liveness = r.liveness.Check()
		r.liveness.CheckStored(&e.Liveness)
	}
	e.RootCauses = append(e.RootCauses, r.DescribeLimits(res)...)
	if r.MetadataLost() {
		e.RootCauses = append(e.RootCauses, reports.Reason{
			Kind: reports.MetadataLost,
			Text: "committed metadata is lost: a majority of the controllers lost their disks or were restored from older " +
				"backups, which no configuration survives",
		})
	}
	if r.pacer != nil {
		e.Blur = r.pacer.Blur()
	}
	e.Model = r.modelFlaws()
	return res
}

// recording ends the recording.
func (r *run) recording() cause.Run {
	r.recorder.Finish()
	return cause.Run{
		Cluster: r.Cluster, Plan: r.Plan.FullSize, Recording: r.recorder, Sampler: r.sampler,
		Faults: r.faults.Begun, Stuck: r.evidence.Liveness.Stuck, Damage: r.evidence.Damage,
	}
}
