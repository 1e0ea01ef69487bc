package main

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
	"github.com/windtunnel/windtunnel/sim"
)

// watcherLoads have one consumer whose every fetch waits for many partitions. Kafka keeps such a fetch in the watch list of each
// partition long after it has answered it, so the collector must copy it. All loads make about the same garbage.
var watcherLoads = []shape{
	{name: "watchers-125", rate: 800, partitions: 125, consumers: 1, batches: 1, records: 1, recordBytes: 100, oneLane: true},
	{name: "watchers-250", rate: 400, partitions: 250, consumers: 1, batches: 1, records: 1, recordBytes: 100, oneLane: true},
	{name: "watchers-1000", rate: 100, partitions: 1000, consumers: 1, batches: 1, records: 1, recordBytes: 100, oneLane: true},
}

// The lengths of a run's parts, in windows. The collector needs some collections to find the size of the young generation.
const (
	watcherSettleWindows = 16
	watcherWindows       = 40
)

// measureWatchers stores one run of each load, with its young collections.
func (b *bench) measureWatchers(ctx context.Context) error {
	for _, s := range watcherLoads {
		topic, err := createShapeTopic(ctx, b.broker, s)
		if err != nil {
			return err
		}
		if _, err := b.probe(leaderName).call("collect"); err != nil {
			return err
		}
		if err := b.warm(ctx, s.name, watcherSettleWindows*b.window, topic, 1); err != nil {
			return err
		}
		before, beforeErr := os.ReadFile(b.gcLogPath())
		o, observeErr := b.observe(startLoad(ctx, b.broker, topic, 1), timing{time.Second, watcherWindows * b.window})
		log, logErr := os.ReadFile(b.gcLogPath())
		if err := errors.Join(beforeErr, observeErr, logErr); err != nil {
			return err
		}
		if o.Collections = youngCollections(string(log[len(before):])); len(o.Collections) == 0 {
			return errNoCollection
		}
		if err := b.store(s, o.run); err != nil {
			return err
		}
	}
	return nil
}

// waits returns the fetches that have waited between two collections of a run with one consumer.
func (r *run) waits() sim.Waits {
	each := func(amount float64) int64 { return int64(amount) / int64(len(r.Collections)) }
	fetches := each(r.Amounts[cpucost.Fetch] * r.Amounts[cpucost.Woken] / r.Amounts[cpucost.Watched])
	return sim.Waits{Fetches: fetches, Waiting: fetches, Partitions: each(r.Amounts[cpucost.Woken]), Reads: each(r.Amounts[cpucost.Read])}
}

// fitWatcherCopy explains by how much the pauses of some runs exceed the usual pause: the least squares of a time for 1,000 live entries.
func fitWatcherCopy(runs []run, usual time.Duration) time.Duration {
	fullSize := sim.Watchers{FetchPermille: 1000, ReadPermille: 1000}
	var products, squares float64
	for _, r := range runs {
		thousands := float64(fullSize.Alive(r.waits())) / 1000
		products += thousands * float64(medianPause([]run{r})-usual)
		squares += thousands * thousands
	}
	return time.Duration(max(products, 0) / squares).Round(time.Microsecond)
}

func medianPause(runs []run) time.Duration {
	var pauses []time.Duration
	for _, r := range runs {
		for _, c := range r.Collections {
			pauses = append(pauses, c.Pause)
		}
	}
	return median(pauses)
}
