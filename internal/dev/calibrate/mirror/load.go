package mirror

import (
	"context"
	"encoding/binary"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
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

	clients *harness.Load
	pending sync.WaitGroup // records without a result
}

func startLoad(ctx context.Context, s setup, address string, zero time.Time) *load {
	l := &load{acknowledged: idSet{}, received: idSet{}, clients: harness.NewLoad(ctx)}
	l.clients.RunClient(func(producer *kgo.Client) error { return l.produce(producer, s.Rate, zero) },
		kgo.SeedBrokers(address), kgo.DefaultProduceTopic(topic),
		kgo.ProducerLinger(linger), kgo.ProducerBatchCompression(kgo.NoCompression()))
	var joined sync.Once
	startCommits := func(_ context.Context, consumer *kgo.Client, _ map[string][]int32) {
		joined.Do(func() { l.clients.Run(func() error { return l.commit(consumer, s.CommitEvery) }) })
	}
	l.clients.Consume(func(r *kgo.Record) { l.received[idOf(r)] = true },
		kgo.SeedBrokers(address), kgo.WithContext(l.clients.Context), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit(), kgo.FetchMaxWait(fetchMaxWait), kgo.OnPartitionsAssigned(startCommits))
	return l
}

func (l *load) stop() error {
	err := l.clients.Stop()
	l.pending.Wait()
	return err
}

// produce sends evenly spaced records. A key is the id and a random suffix, so each run spreads its records differently.
func (l *load) produce(producer *kgo.Client, rate int, zero time.Time) error {
	value := make([]byte, recordBytes)
	var sent recordID
	return l.clients.Repeat(zero, time.Second/time.Duration(rate), func(time.Time) error {
		id := sent
		sent++
		l.pending.Add(1)
		key := binary.BigEndian.AppendUint64(nil, uint64(id))
		record := &kgo.Record{Key: binary.BigEndian.AppendUint32(key, rand.Uint32()), Value: value}
		producer.Produce(l.clients.Context, record, func(_ *kgo.Record, err error) { // franz-go calls these one at a time
			defer l.pending.Done()
			if err == nil {
				l.acknowledged[id] = true
			}
		})
		return nil
	})
}

func idOf(r *kgo.Record) recordID { return recordID(binary.BigEndian.Uint64(r.Key)) }

// commit starts its timer when the member has joined, as the auto-commit of the Java consumer does.
func (l *load) commit(consumer *kgo.Client, every time.Duration) error {
	l.joinedAt = time.Now()
	return l.clients.Repeat(l.joinedAt.Add(every), every, func(due time.Time) error {
		if err := consumer.CommitUncommittedOffsets(l.clients.Context); err == nil {
			l.committedAt = due
		}
		return nil
	})
}
