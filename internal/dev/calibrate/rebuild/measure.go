package rebuild

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

const sendEvery = 10 * time.Millisecond

// measure times a rebuild from the moment at which the cluster lists the empty broker, until every ISR has it.
func measure(ctx context.Context, kafka *kafkajvm.Installation, s setup, run *storedRun) error {
	dir, err := os.MkdirTemp("", "calibraterebuild")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // it is temporary
	options := harness.BrokerOptions{
		Link:       &proxy.Impairment{Latency: latency, Bandwidth: spec.Bandwidth(8e6 * s.linkMB)},
		Properties: map[string]string{"inter.broker.listener.name": "REMOTE"},
	}
	leader, err := harness.StartBroker(ctx, kafka, filepath.Join(dir, "leader"), options)
	if err != nil {
		return err
	}
	defer leader.Close()
	old, err := leader.StartFollower(ctx, kafka, filepath.Join(dir, "old"), options)
	if err != nil {
		return err
	}
	err = leader.CreateFollowedTopic(ctx, topic, s.partitions)
	old.Close()
	if err != nil {
		return err
	}
	if err := errors.Join(leader.AwaitISR(ctx, topic, 1), fill(ctx, leader, s)); err != nil {
		return err
	}
	empty, err := leader.StartFollower(ctx, kafka, filepath.Join(dir, "empty"), options)
	if err != nil {
		return err
	}
	defer empty.Close()
	var acked atomic.Int64
	start, load := time.Now(), startLoad(ctx, leader, s, &acked)
	err = leader.AwaitISR(load.Context, topic, 2)
	run.Seconds = time.Since(start).Round(time.Second / 10).Seconds()
	run.AckedShare = float64(acked.Load()*recordBytes/int64(10*float64(s.loadKB)*run.Seconds)) / 100
	return errors.Join(err, load.Stop())
}

func producerOptions(leader *harness.Broker) []kgo.Opt {
	return []kgo.Opt{kgo.SeedBrokers(leader.Plain), kgo.DefaultProduceTopic(topic), kgo.ProducerBatchCompression(kgo.NoCompression())}
}

// fill writes the old data evenly, in batches like those of a simulated history.
func fill(ctx context.Context, leader *harness.Broker, s setup) error {
	const batchBytes, storedRecordBytes = 16 << 10, recordBytes + 13
	options := append(producerOptions(leader), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()), kgo.ProducerBatchMaxBytes(batchBytes))
	client, err := kgo.NewClient(options...)
	if err != nil {
		return err
	}
	defer client.Close()
	value, outcome := make([]byte, recordBytes), kgo.AbortingFirstErrPromise(client)
	for range s.dataMB * 1e6 / storedRecordBytes {
		client.Produce(ctx, &kgo.Record{Value: value}, outcome.Promise())
	}
	return outcome.Err()
}

func startLoad(ctx context.Context, leader *harness.Broker, s setup, acked *atomic.Int64) *harness.Load {
	load, value := harness.NewLoad(ctx), make([]byte, recordBytes)
	count := func(_ *kgo.Record, err error) {
		if err == nil {
			acked.Add(1)
		}
	}
	load.RunClient(func(client *kgo.Client) error {
		return load.Repeat(time.Now(), sendEvery, func(time.Time) error {
			for range s.loadKB * 1000 / recordBytes / int(time.Second/sendEvery) {
				client.Produce(load.Context, &kgo.Record{Value: value}, count)
			}
			return nil
		})
	}, producerOptions(leader)...)
	for range s.groupsOnLink {
		fromEnd := kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd())
		load.Consume(func(*kgo.Record) {}, kgo.SeedBrokers(leader.Remote), kgo.ConsumeTopics(topic), fromEnd)
	}
	return load
}
