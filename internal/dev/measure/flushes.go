package main

import (
	"context"
	"errors"
	"os"
	"time"
)

// syncBytes is the size of the write before each of the syncs from which the machine sizes have their sync_latency.
const syncBytes = 32 << 10

// flushLoad writes to a topic with flush.messages=1, and unflushedLoad makes the same appends without a flush.
var (
	flushLoad     = shape{name: "flushes", rate: 400, partitions: 4, batches: 1, records: 1, recordBytes: syncBytes}
	unflushedLoad = shape{name: "no-flushes", rate: 400, partitions: 4, batches: 1, records: 1, recordBytes: syncBytes}
)

const (
	flushWindows   = 8 // the length of a run
	flushQuantiles = 1024
)

// flushes is how long Kafka takes to flush a log.
type flushes struct {
	// Quantiles are those of the I/O thread's time for an append with its flush, less the median without a flush.
	Quantiles []time.Duration `json:"quantiles"`
	// PlainSync is the median time in which one thread overwrites syncBytes on the same disk, and calls fsync.
	PlainSync time.Duration `json:"plain_sync"`
}

func (b *bench) measureFlushes(ctx context.Context) (err error) {
	flushed := newShapeTopic(flushLoad, flushLoad.name)
	if err := b.broker.CreateTopic(ctx, flushed.topic, len(flushed.ends), map[string]*string{"flush.messages": new("1")}); err != nil {
		return err
	}
	unflushed, err := createShapeTopic(ctx, b.broker, unflushedLoad)
	if err != nil {
		return err
	}
	for _, warmUp := range []*shapeTopic{b.topics[lightLoad.name], flushed} {
		if _, err := b.logRequests(ctx, warmUp, 2*b.warmUp, warmUp.warmUpPace()); err != nil {
			return err
		}
	}
	return inRounds(b, []shape{flushLoad}, func(shape) (*observation, error) { return b.observeFlushes(ctx, flushed, unflushed) })
}

func (b *bench) observeFlushes(ctx context.Context, flushed, unflushed *shapeTopic) (*observation, error) {
	plain, plainErr := measureSync(b.dir)
	from, fromErr := b.snapshot()
	with, withErr := b.logRequests(ctx, flushed, flushWindows*b.window, 1)
	without, withoutErr := b.logRequests(ctx, unflushed, b.window, 1)
	to, toErr := b.snapshot()
	if err := errors.Join(plainErr, fromErr, withErr, withoutErr, toErr); err != nil {
		return nil, err
	}
	o, unflushedTime := b.between(from, to), median(without.local)
	o.Flushes = &flushes{Quantiles: quantiles(with.local, flushQuantiles), PlainSync: plain}
	for i, local := range o.Flushes.Quantiles {
		o.Flushes.Quantiles[i] = max(local-unflushedTime, 0)
	}
	return o, nil
}

func measureSync(dir string) (time.Duration, error) {
	file, err := os.CreateTemp(dir, "syncs-")
	if err != nil {
		return 0, err
	}
	block := make([]byte, syncBytes)
	sync, err := medianTime(func() error {
		_, err := file.WriteAt(block, 0)
		return errors.Join(err, file.Sync())
	})
	return sync, errors.Join(err, file.Close())
}
