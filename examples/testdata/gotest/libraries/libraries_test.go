// Package libraries runs a producer and two consumers of each client library in a bubble, while a leader and a coordinator fail.
// No client has a dialer. Each test prints a hash of every byte, and what its process has cost.
package libraries

import (
	"context"
	"flag"
	"fmt"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/run/program/seeded"
	"github.com/windtunnel/windtunnel/scenarios/kafkatest"
)

var rounds = flag.Int("rounds", 1, "how often the two minutes of faults are repeated")

type world struct {
	*kafkatest.Cluster
	read atomic.Int64
}

func run(t *testing.T, produce, consume func(context.Context, *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{Cluster: kafkatest.Start(t, kafkatest.Topic("orders", 12, "min.insync.replicas=2"))}
		ctx, stop := context.WithCancel(t.Context())
		var clients sync.WaitGroup
		clients.Go(func() { produce(ctx, w) })
		clients.Go(func() { consume(ctx, w) })
		clients.Go(func() { consume(ctx, w) })
		for range *rounds {
			time.Sleep(10 * time.Second)
			w.KillLeader("orders", 0)
			time.Sleep(20 * time.Second)
			w.Heal()
			time.Sleep(20 * time.Second)
			w.Pause(kafkatest.CoordinatorOf("billing"))
			time.Sleep(20 * time.Second)
			w.Heal()
			time.Sleep(50 * time.Second)
		}
		stop()
		clients.Wait()
		if w.read.Load() == 0 {
			t.Error("the consumers read nothing")
		}
	})
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	virtual, used := time.Duration(*rounds)*2*time.Minute, time.Duration(usage.Utime.Nano()+usage.Stime.Nano())
	fmt.Printf("hash %016x\n%s in %s: %d times real time, %d kB\n", seeded.Current().Hash(), virtual, used, virtual/used, usage.Maxrss)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func load(ctx context.Context, send func([]byte)) {
	for i := 0; ctx.Err() == nil; i++ {
		send(fmt.Append(nil, "order ", i))
		time.Sleep(100 * time.Millisecond)
	}
}

func TestFranz(t *testing.T) {
	run(t, func(ctx context.Context, w *world) {
		c := must(kgo.NewClient(kgo.SeedBrokers(w.Addrs()...), kgo.DefaultProduceTopic("orders")))
		defer c.Close()
		load(ctx, func(v []byte) { c.Produce(ctx, kgo.KeySliceRecord(v, v), nil) })
	}, func(ctx context.Context, w *world) {
		c := must(kgo.NewClient(kgo.SeedBrokers(w.Addrs()...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders")))
		defer c.Close()
		for ctx.Err() == nil {
			c.PollFetches(ctx).EachRecord(func(*kgo.Record) { w.read.Add(1) })
		}
	})
}

type handler struct{ w *world }

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (h handler) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		h.w.read.Add(1)
		s.MarkMessage(m, "")
	}
	return nil
}

func saramaConfig() *sarama.Config {
	c := sarama.NewConfig()
	c.Producer.RequiredAcks, c.Producer.Return.Successes = sarama.WaitForAll, true
	c.Consumer.Offsets.Initial = sarama.OffsetOldest
	return c
}

func TestSarama(t *testing.T) {
	run(t, func(ctx context.Context, w *world) {
		p := must(sarama.NewSyncProducer(w.Addrs(), saramaConfig()))
		defer p.Close()
		load(ctx, func(v []byte) { p.SendMessage(&sarama.ProducerMessage{Topic: "orders", Value: sarama.ByteEncoder(v)}) })
	}, func(ctx context.Context, w *world) {
		g := must(sarama.NewConsumerGroup(w.Addrs(), "billing", saramaConfig()))
		defer g.Close()
		for ctx.Err() == nil {
			g.Consume(ctx, []string{"orders"}, handler{w})
			time.Sleep(time.Second)
		}
	})
}

func TestKafkaGo(t *testing.T) {
	run(t, func(ctx context.Context, w *world) {
		p := &kafka.Writer{Addr: kafka.TCP(w.Addrs()...), Topic: "orders", RequiredAcks: kafka.RequireAll, Async: true}
		defer p.Close()
		load(ctx, func(v []byte) { p.WriteMessages(ctx, kafka.Message{Value: v}) })
	}, func(ctx context.Context, w *world) {
		r := kafka.NewReader(kafka.ReaderConfig{Brokers: w.Addrs(), GroupID: "billing", Topic: "orders"})
		defer r.Close()
		for ctx.Err() == nil {
			if _, err := r.ReadMessage(ctx); err == nil {
				w.read.Add(1)
			}
		}
	})
}
