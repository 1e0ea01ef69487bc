package main

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/wait"
	"github.com/windtunnel/windtunnel/scenarios/internal/check/starvation"
	"github.com/windtunnel/windtunnel/scenarios/internal/real/kafkajvm"
)

// drainTime lets the clients receive the responses that had left the source when it died.
const drainTime = time.Second

// failover is one run of a set-up on its own two clusters.
type failover struct {
	setup setup
	kafka *kafkajvm.Installation
	dir   string

	source, target cluster
	workers        []*worker // the last one runs
	zero           time.Time // when the first source task started
	killedAt       time.Time
	starved        time.Duration
}

func (f *failover) startClusters(ctx context.Context) error {
	if err := f.source.start(ctx, f.kafka, filepath.Join(f.dir, sourceAlias), f.setup.Latency); err != nil {
		return err
	}
	if err := f.target.start(ctx, f.kafka, filepath.Join(f.dir, targetAlias), f.setup.Latency); err != nil {
		return err
	}
	return f.source.createTopicAndGroup(ctx, f.setup.Partitions)
}

// run starts the mirror and the load, injects the faults, and counts the records.
func (f *failover) run(ctx context.Context) (r *kafkaRun, err error) {
	if err := f.launchWorker(); err != nil {
		return nil, err
	}
	if f.zero, err = f.worker().awaitSourceTask(ctx); err != nil {
		return nil, err
	}
	clients, err := startLoad(ctx, f.setup, f.source.local, f.zero)
	if err != nil {
		return nil, err
	}
	defer clients.stop()
	reader, err := startTargetReader(ctx, f.target.local)
	if err != nil {
		return nil, err
	}
	defer reader.stop()
	if err := f.restartWorker(ctx); err != nil {
		return nil, err
	}
	if err := f.killSource(ctx); err != nil {
		return nil, err
	}
	wait.Sleep(ctx, drainTime)
	clients.stop()
	if err := f.sleepUntil(ctx, f.setup.KillAt+failOverAfter); err != nil {
		return nil, err
	}
	return f.result(ctx, clients, reader)
}

func (f *failover) launchWorker() error {
	w, err := startWorker(f.kafka, filepath.Join(f.dir, "mm2"), mirrorProperties(f.setup, &f.source, &f.target))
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
	f.worker().kill()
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
	ids := map[string]int{sourceAlias: f.source.node.process.Pid, targetAlias: f.target.node.process.Pid, "mm2": f.worker().process.Pid}
	windowStart := time.Now()
	meter := starvation.Start(func() time.Duration { return time.Since(windowStart) }, func() map[string]int { return ids })
	defer meter.Stop()
	if err := f.sleepUntil(ctx, f.setup.KillAt); err != nil {
		return err
	}
	if !f.source.node.running() || !f.worker().running() {
		return errors.New("the source or the mirror exited by itself")
	}
	f.killedAt = time.Now()
	f.source.node.kill()
	f.starved = meter.Stop().Lost(0, starvationWindow)
	return nil
}

func (f *failover) result(ctx context.Context, clients *load, reader *targetReader) (r *kafkaRun, err error) {
	if err := reader.finish(ctx, f.target.admin); err != nil {
		return nil, err
	}
	resume := reader.translated
	if f.setup.Offsets == fromSynced {
		if resume, err = syncedOffsets(ctx, f.target.admin); err != nil {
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

func (f *failover) close() {
	for _, w := range f.workers {
		w.kill()
	}
	f.source.close()
	f.target.close()
}
