package mirror

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/internal/check/starvation"
	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// drainTime lets the clients receive the responses that had left the source when it died.
const drainTime = time.Second

// failover is one run of a set-up on its own two clusters.
type failover struct {
	setup setup
	kafka *kafkajvm.Installation
	dir   string

	source, target *harness.Broker
	workers        []*worker // the last one runs
	zero           time.Time // when the first source task started
	killedAt       time.Time
	starved        time.Duration
}

// measure starts the clusters, runs the failover, and kills every JVM.
func (f *failover) measure(ctx context.Context, awaitBatch func()) (r *kafkaRun, err error) {
	if f.source, err = f.startCluster(ctx, sourceAlias); err != nil {
		return nil, err
	}
	defer f.source.Close()
	if f.target, err = f.startCluster(ctx, targetAlias); err != nil {
		return nil, err
	}
	defer f.target.Close()
	if err := f.createTopicAndGroup(ctx); err != nil {
		return nil, err
	}
	awaitBatch()
	defer f.killWorkers()
	return f.run(ctx)
}

func (f *failover) startCluster(ctx context.Context, alias string) (*harness.Broker, error) {
	return harness.StartBroker(ctx, f.kafka, filepath.Join(f.dir, alias), harness.BrokerOptions{
		Link: &proxy.Impairment{Latency: f.setup.Latency},
		Properties: map[string]string{
			"auto.create.topics.enable":      "false",
			"log.cleaner.dedupe.buffer.size": "4194304", // the default takes 128 MiB of the heap
		},
	})
}

// createTopicAndGroup commits offset 0 for the group, because MirrorMaker looks for groups at its start and then only every 10 minutes.
func (f *failover) createTopicAndGroup(ctx context.Context) error {
	if err := f.source.CreateTopic(ctx, topic, f.setup.Partitions, nil); err != nil {
		return err
	}
	var start kadm.Offsets
	for partition := range int32(f.setup.Partitions) {
		start.AddOffset(topic, partition, 0, -1)
	}
	return f.source.Await(ctx, "create the group", func() error { return f.source.Admin.CommitAllOffsets(ctx, group, start) })
}

// run starts the mirror and the load, injects the faults, and counts the records.
func (f *failover) run(ctx context.Context) (r *kafkaRun, err error) {
	if err := f.launchWorker(); err != nil {
		return nil, err
	}
	if f.zero, err = f.worker().awaitSourceTask(ctx); err != nil {
		return nil, err
	}
	ctx, stopClients := context.WithCancel(ctx)
	defer stopClients()
	clients := startLoad(ctx, f.setup, f.source.Plain, f.zero)
	reader := startTargetReader(ctx, f.target.Plain)
	if err := f.restartWorker(ctx); err != nil {
		return nil, err
	}
	if err := f.killSource(ctx); err != nil {
		return nil, err
	}
	wait.Sleep(ctx, drainTime)
	if err := clients.stop(); err != nil {
		return nil, err
	}
	if err := f.sleepUntil(ctx, f.setup.KillAt+failOverAfter); err != nil {
		return nil, err
	}
	return f.result(ctx, clients, reader)
}

func (f *failover) launchWorker() error {
	w, err := startWorker(f.kafka, filepath.Join(f.dir, "mm2"), mirrorProperties(f.setup, f.source, f.target))
	if err == nil {
		f.workers = append(f.workers, w)
	}
	return err
}

func (f *failover) worker() *worker { return f.workers[len(f.workers)-1] }

func (f *failover) sleepUntil(ctx context.Context, at time.Duration) error {
	wait.Sleep(ctx, time.Until(f.zero.Add(at)))
	return ctx.Err()
}

// restartWorker injects the set-up's outage, if it has one.
func (f *failover) restartWorker(ctx context.Context) error {
	down := f.setup.Outage
	if down == nil {
		return nil
	}
	if err := f.sleepUntil(ctx, down.At); err != nil {
		return err
	}
	f.worker().Kill()
	if err := f.sleepUntil(ctx, down.At+down.For); err != nil {
		return err
	}
	return f.launchWorker()
}

// killSource also measures starvation just before the kill, because a mirror that waits for a processor loses more records.
func (f *failover) killSource(ctx context.Context) error {
	if err := f.sleepUntil(ctx, f.setup.KillAt-starvationWindow); err != nil {
		return err
	}
	ids := map[string]int{sourceAlias: f.source.Process.Pid, targetAlias: f.target.Process.Pid, "mm2": f.worker().Process.Pid}
	windowStart := time.Now()
	meter := starvation.Start(func() time.Duration { return time.Since(windowStart) }, func() map[string]int { return ids })
	defer meter.Stop()
	if err := f.sleepUntil(ctx, f.setup.KillAt); err != nil {
		return err
	}
	if !f.source.Running() || !f.worker().Running() {
		return errors.New("the source or the mirror exited by itself")
	}
	f.killedAt = time.Now()
	f.source.Kill()
	f.starved = meter.Stop().Lost(0, starvationWindow)
	return nil
}

func (f *failover) result(ctx context.Context, clients *load, reader *targetReader) (r *kafkaRun, err error) {
	if err := reader.finish(ctx, f.target); err != nil {
		return nil, err
	}
	resume := reader.translated
	if f.setup.Offsets == fromSynced {
		if resume, err = syncedOffsets(ctx, f.target.Admin); err != nil {
			return nil, err
		}
	}
	r = &kafkaRun{Setup: f.setup.Name, Hash: f.setup.hash(), Against: "Apache Kafka " + f.kafka.Version}
	r.counts = history{acknowledged: clients.acknowledged, received: clients.received, copies: reader.copies}.count(resume)
	r.Observed = observed{
		GroupJoined:         secondsSince(f.zero, clients.joinedAt),
		LastCommit:          secondsSince(f.zero, clients.committedAt),
		LastCheckpoint:      secondsSince(f.zero, reader.checkpointedAt),
		SourceKilled:        secondsSince(f.zero, f.killedAt),
		CheckpointedOffsets: reader.upstream,
		ResumedOffsets:      resume,
		Starved:             f.starved.Round(time.Millisecond).Seconds(),
	}
	f.observeWorkers(&r.Observed, reader.copies)
	return r, nil
}

func (f *failover) observeWorkers(o *observed, copies []copiedRecord) {
	for _, w := range f.workers {
		starts := w.taskStarts()
		for _, at := range starts.source {
			o.SourceTaskStarts = append(o.SourceTaskStarts, secondsSince(f.zero, at))
		}
		for _, at := range starts.checkpoint {
			o.CheckpointTaskStarts = append(o.CheckpointTaskStarts, secondsSince(f.zero, at))
		}
	}
	starts := f.worker().taskStarts().source
	if f.setup.Outage == nil || len(starts) == 0 {
		return
	}
	o.RestartToTask = secondsSince(f.worker().launchedAt, starts[0])
	first := slices.IndexFunc(copies, func(r copiedRecord) bool { return r.seenAt.After(starts[0]) })
	if first >= 0 {
		o.RestartToCopy = secondsSince(f.worker().launchedAt, copies[first].seenAt)
	}
}

func (f *failover) killWorkers() {
	for _, w := range f.workers {
		w.Kill()
	}
}
