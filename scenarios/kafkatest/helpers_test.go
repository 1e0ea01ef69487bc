package kafkatest_test

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/windtunnel/windtunnel/scenarios/kafkatest"
	"github.com/twmb/franz-go/pkg/kgo"
)

// orders is a topic that survives the loss of one broker.
var orders = kafkatest.Topic("orders", 3, "min.insync.replicas=2")

// bubble runs a parallel subtest in a bubble, which also fails if a goroutine is left behind.
func bubble(t *testing.T, name string, test func(t *testing.T)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, test)
	})
}

// connect returns a client that uses the cluster's dialer until the test ends.
func connect(t kafkatest.TB, c *kafkatest.Cluster, options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(c.Dial), kgo.DefaultProduceTopic("orders")}, options...)...)
	if err != nil {
		t.Fatalf("%v", err)
	}
	t.Cleanup(client.Close)
	return client
}

// member is a consumer that commits only when the test says so. It needs no build tag in a bubble.
var member = []kgo.Opt{kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit()}

// deadline bounds a wait that a bubble would not report as a deadlock.
func deadline(t kafkatest.TB) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	t.Cleanup(cancel)
	return ctx
}

func numbered(i int) *kgo.Record {
	return kgo.KeyStringRecord(strconv.Itoa(i), "order "+strconv.Itoa(i))
}

// produce writes the records from and up to a number.
func produce(t kafkatest.TB, client *kgo.Client, from, to int) {
	var records []*kgo.Record
	for i := from; i < to; i++ {
		records = append(records, numbered(i))
	}
	if err := client.ProduceSync(deadline(t), records...).FirstErr(); err != nil {
		t.Fatalf("produce: %v", err)
	}
}

// startLoad produces a record at each interval. The function stops that, and returns how many were acknowledged.
func startLoad(t kafkatest.TB, client *kgo.Client, every time.Duration) (stop func() int) {
	var acked atomic.Int64
	var running sync.WaitGroup
	ctx, done := deadline(t), make(chan struct{})
	produce(t, client, 0, 1) // no fault may hit the request for a producer id; see mutex.go
	acked.Add(1)
	running.Go(func() {
		for i := 1; ; i++ {
			client.Produce(ctx, numbered(i), func(_ *kgo.Record, err error) {
				if err == nil {
					acked.Add(1)
				}
			})
			select {
			case <-done:
				_ = client.Flush(ctx) // what fails is not counted
				return
			case <-time.After(every):
			}
		}
	})
	stop = sync.OnceValue(func() int {
		close(done)
		running.Wait()
		return int(acked.Load())
	})
	t.Cleanup(func() { stop() })
	return stop
}

// consume polls until it has seen a number of records.
func consume(t kafkatest.TB, client *kgo.Client, count int) (records []*kgo.Record) {
	for ctx := deadline(t); len(records) < count; {
		if records = append(records, client.PollFetches(ctx).Records()...); ctx.Err() != nil {
			t.Fatalf("consumed %d of %d records", len(records), count)
		}
	}
	return records
}

// recorder is a test whose failure is the expected outcome.
type recorder struct {
	cleanups []func()
	log      strings.Builder
	failed   bool
}

// record runs a test and its cleanups.
func record(test func(t kafkatest.TB)) *recorder {
	r := &recorder{}
	run := func(f func()) {
		var wg sync.WaitGroup
		wg.Go(f)
		wg.Wait()
	}
	run(func() { test(r) })
	for _, cleanup := range slices.Backward(r.cleanups) {
		run(cleanup)
	}
	return r
}

func (r *recorder) Helper()                         {}
func (r *recorder) Cleanup(f func())                { r.cleanups = append(r.cleanups, f) }
func (r *recorder) Failed() bool                    { return r.failed }
func (r *recorder) Logf(format string, args ...any) { fmt.Fprintf(&r.log, format+"\n", args...) }

func (r *recorder) Fatalf(format string, args ...any) {
	r.Logf(format, args...)
	r.failed = true
	runtime.Goexit()
}

// failedWith checks that the test failed, and that its log has some texts.
func (r *recorder) failedWith(t *testing.T, texts ...string) {
	t.Helper()
	log := strings.Join(strings.Fields(r.log.String()), " ")
	if !r.failed || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(log, text) }) {
		t.Errorf("failed: %t; want a failure with %q, and got\n%s", r.failed, texts, &r.log)
	} else {
		t.Log(r.log.String())
	}
}
