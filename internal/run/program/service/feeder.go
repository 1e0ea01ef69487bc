package service

import (
	"context"
	"math/rand/v2"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// feeder writes the service's input in bursts, at random times. It does nothing for a service without an input topic.
type feeder struct {
	cluster *live.Cluster
	service *Service
	burst   int
	random  *rand.Rand

	feeds  []*feed
	cancel context.CancelFunc
	writes errgroup.Group

	keys           map[string]bool // of the topic From, until a key repeats
	hasRepeatedKey bool
}

// feed is the state of one input topic.
type feed struct {
	Input
	producer *live.Producer
	count    int
}

// The mean time between two bursts: while faults begin, and while long faults last.
const (
	busyGap  = 400 * time.Millisecond
	quietGap = 2 * time.Second
)

// lastRecordsPerPartition makes it all but certain that the last burst has a record for each partition.
const lastRecordsPerPartition = 10

func (f *feeder) start() error {
	ctx, cancel := context.WithCancel(context.Background())
	f.cancel, f.keys = cancel, map[string]bool{}
	for _, in := range f.service.Inputs {
		producer, err := f.cluster.NewProducer(in.Topic)
		if err != nil {
			return err
		}
		f.feeds = append(f.feeds, &feed{Input: in, producer: producer})
	}
	busyUntil := time.Now().Add(faultsWithin + momentWaitMax)
	f.writes.Go(func() error {
		for gap := busyGap; wait.Sleep(ctx, time.Duration(f.random.Int64N(2*int64(gap)))); {
			for _, to := range f.feeds {
				f.write(to, 1+f.random.IntN(f.burst))
			}
			if time.Now().After(busyUntil) {
				gap = quietGap
			}
		}
		return nil
	})
	return nil
}

// write does not wait for the acknowledgement, so that a partition without a leader does not hold up the other partitions.
func (f *feeder) write(to *feed, count int) {
	records := make([]live.Record, count)
	for i := range records {
		records[i] = to.Record(to.count)
		to.count++
		if key := records[i].Key; key != nil && to.Topic == f.service.From && !f.hasRepeatedKey {
			f.hasRepeatedKey = f.keys[string(key)]
			f.keys[string(key)] = true
		}
	}
	f.writes.Go(func() error {
		_, err := to.producer.Produce(context.Background(), records, 2*live.WaitMax)
		return err
	})
}

// stop ends the bursts, and waits until their records are stored.
func (f *feeder) stop() {
	f.cancel()
	_ = f.writes.Wait() // err returns it
}

// feedLast writes one more burst after stop.
func (f *feeder) feedLast() {
	for _, to := range f.feeds {
		if topic, err := f.cluster.Topic(to.Topic); err == nil { // the checker reports a missing topic
			f.write(to, lastRecordsPerPartition*len(topic.Partitions))
		}
	}
}

// err waits for all writes, and returns the first error.
func (f *feeder) err() error { return f.writes.Wait() }

func (f *feeder) close() {
	for _, to := range f.feeds {
		to.producer.Close()
	}
}
