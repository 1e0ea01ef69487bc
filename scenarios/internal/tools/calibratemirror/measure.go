package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"

	"github.com/windtunnel/windtunnel/scenarios/internal/real/kafkajvm"
	"github.com/windtunnel/windtunnel/scenarios/internal/tools/runlog"
)

// measure runs the set-ups on Kafka round after round, so that an interruption leaves about as many runs of each.
func measure(ctx context.Context, o *options, chosen []setup) error {
	kafka, err := kafkajvm.FetchWithMirror(ctx, kafkaVersion, progress)
	if err != nil {
		return err
	}
	for batch := range slices.Chunk(slices.Repeat(chosen, o.runs), o.jobs) {
		if err := measureBatch(ctx, o, kafka, batch); err != nil {
			return err
		}
	}
	return nil
}

// measureBatch starts all clusters before any mirror, because a starting cluster takes every processor.
func measureBatch(ctx context.Context, o *options, kafka *kafkajvm.Installation, batch []setup) error {
	var runs []*failover
	for _, s := range batch {
		dir, err := os.MkdirTemp(o.keep, s.Name+"-")
		if err != nil {
			return err
		}
		progress("running " + s.Name)
		runs = append(runs, &failover{setup: s, kafka: kafka, dir: dir})
	}
	err := inParallel(runs, func(f *failover) error { return f.startClusters(ctx) })
	if err == nil {
		err = inParallel(runs, func(f *failover) error {
			r, err := f.run(ctx)
			if err != nil {
				return err
			}
			r.Machine = o.machine
			r.Jobs = len(batch)
			progress(fmt.Sprintf("%s: %+v", r.Setup, r.counts))
			return runlog.Log(o.record).Append(r)
		})
	}
	for _, f := range runs {
		f.close()
		if err == nil && o.keep == "" {
			err = os.RemoveAll(f.dir)
		}
	}
	return err
}

func inParallel(runs []*failover, step func(*failover) error) error {
	errs := make([]error, len(runs))
	var running sync.WaitGroup
	for i, f := range runs {
		running.Go(func() {
			if err := step(f); err != nil {
				errs[i] = fmt.Errorf("%s: %w; the logs are in %s", f.setup.Name, err, f.dir)
			}
		})
	}
	running.Wait()
	return errors.Join(errs...)
}
