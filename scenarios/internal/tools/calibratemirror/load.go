package main

import (
	"context"
	"encoding/binary"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/wait"
)

// These are defaults of the Java clients, which the scenario simulates.
const (
	linger       = 5 * time.Millisecond
	fetchMaxWait = 500 * time.Millisecond
)

// load is the producer and the group's one member, both beside the source. Read its results only after stop.
type load struct {
	acknowledged idSet
	received     idSet
	joinedAt     time.Time
	committedAt  time.Time // of the last commit that succeeded

	stop func()
}

func startLoad(ctx context.Context, s setup, address string, zero time.Time) (*load, error) {
	producer, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.DefaultProduceTopic(topic),
		kgo.ProducerLinger(linger), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	joined := make(chan struct{})
	markJoined := sync.OnceFunc(func() { close(joined) })
	consumer, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.WithContext(ctx), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit(), kgo.FetchMaxWait(fetchMaxWait),
		kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { markJoined() }))
	if err != nil {
		cancel()
		producer.Close()
		return nil, err
	}
	l := &load{acknowledged: idSet{}, received: idSet{}}
	var running sync.WaitGroup
	running.Go(func() { l.produce(ctx, producer, s.Rate, zero) })
	running.Go(func() { l.consume(ctx, consumer) })
	running.Go(func() { l.commit(ctx, consumer, s.CommitEvery, joined) })
	l.stop = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		consumer.Close()
	})
	return l, nil
}

// produce sends evenly spaced records. A key is the id and a random suffix, so each run spreads its records differently.
func (l *load) produce(ctx context.Context, producer *kgo.Client, rate int, zero time.Time) {
	var pending sync.WaitGroup
	value := make([]byte, recordBytes)
	for id := recordID(0); ctx.Err() == nil; id++ {
		due := zero.Add(time.Duration(id) * time.Second / time.Duration(rate))
		wait.Sleep(ctx, time.Until(due))
		pending.Add(1)
		key := binary.BigEndian.AppendUint64(nil, uint64(id))
		record := &kgo.Record{Key: binary.BigEndian.AppendUint32(key, rand.Uint32()), Value: value}
		producer.Produce(ctx, record, func(_ *kgo.Record, err error) { // franz-go calls these one at a time
			defer pending.Done()
			if err == nil {
				l.acknowledged[id] = true
			}
		})
	}
	producer.Close()
	pending.Wait()
}

func idOf(r *kgo.Record) recordID { return recordID(binary.BigEndian.Uint64(r.Key)) }

func (l *load) consume(ctx context.Context, consumer *kgo.Client) {
	for ctx.Err() == nil {
		consumer.PollFetches(ctx).EachRecord(func(r *kgo.Record) { l.received[idOf(r)] = true })
	}
}

// commit starts its timer when the member has joined, as the auto-commit of the Java consumer does.
func (l *load) commit(ctx context.Context, consumer *kgo.Client, every time.Duration, joined <-chan struct{}) {
	select {
	case <-joined:
		l.joinedAt = time.Now()
	case <-ctx.Done():
		return
	}
	for due := l.joinedAt.Add(every); wait.Sleep(ctx, time.Until(due)); due = due.Add(every) {
		if err := consumer.CommitUncommittedOffsets(ctx); err == nil {
			l.committedAt = due
		}
	}
}
