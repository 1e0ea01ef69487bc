package kafka

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/grafana/sobek"
	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
	"github.com/twmb/franz-go/pkg/kgo"
	"go.k6.io/k6/js/promises"
)

// Producer writes records. Producers with the same configuration share one
// client over all VUs, except those with a transactionalId or a batchSize.
type Producer struct {
	i       *instance
	cfg     producerConfig
	client  *client
	acks    float64
	mu      sync.Mutex
	pending int

	zipf             *zipfTable     // of the last generate that had one
	balancer         sobek.Callable // the script's function, or nil
	settingsReported sync.Once
}

func (i *instance) newProducer(call sobek.ConstructorCall) *sobek.Object {
	p := &Producer{i: i, acks: -1}
	if err := p.configure(call.Arguments); err != nil {
		i.throw(err)
	}
	opts, err := p.cfg.options(i.env)
	if err != nil {
		i.throw(err)
	}
	if p.cfg.RequiredAcks != nil {
		p.acks = float64(*p.cfg.RequiredAcks)
	}
	if p.cfg.needsOwnClient() {
		p.client = i.root.clients.own(p.cfg.Brokers, opts)
	} else {
		key, err := json.Marshal(p.cfg)
		if err != nil {
			i.throw(err)
		}
		p.client = i.root.clients.share("producer "+string(key), p.cfg.Brokers, opts)
	}
	return i.object(call, p)
}

// Produce writes {messages: [...]} and returns when the fate of all is known; it
// throws if one of them failed.
func (p *Producer) Produce(config sobek.Value) error {
	records, err := p.records(config)
	if err != nil {
		return err
	}
	return p.send(p.i.vu.Context(), records)
}

// ProduceAsync is Produce as a promise.
func (p *Producer) ProduceAsync(config sobek.Value) (*sobek.Promise, error) {
	records, err := p.records(config)
	if err != nil {
		return nil, err
	}
	promise, resolve, reject := promises.New(p.i.vu)
	go func() {
		if err := p.send(p.i.vu.Context(), records); err != nil {
			reject(err)
			return
		}
		resolve(sobek.Undefined())
	}()
	return promise, nil
}

// batch is what became of records that were sent together.
type batch struct {
	messages int
	bytes    int
	errors   int
	first    error
	longest  time.Duration
}

func (b *batch) add(r *kgo.Record, o *loadtest.Outcome) {
	if o.Err == nil {
		b.messages++
		b.bytes += len(r.Key) + len(r.Value)
		b.longest = max(b.longest, o.Latency)
		return
	}
	if !errors.Is(o.Err, loadtest.ErrTestEnded) {
		b.errors++
	}
	if b.first == nil {
		b.first = fmt.Errorf("produce to %s: %w", r.Topic, o.Err)
	}
}

// destination is where the outcomes of a VU's records for one topic are recorded.
type destination struct {
	topic     *loadtest.Topic
	latencies *loadtest.Series
	test      context.Context
	noOffsets bool
}

func (p *Producer) destination(ctx context.Context, topic string, stamped bool) *destination {
	run := p.i.root.run
	return &destination{
		topic:     run.recorder.Sending(p.client.cluster(&p.cfg.connection), topic, loadtest.Sender{Idempotent: p.cfg.isIdempotent(), Stamped: stamped}),
		latencies: p.i.series(&run.produce, topic), test: ctx, noOffsets: p.acks == 0,
	}
}

func (d *destination) record(r *kgo.Record, id audit.ID, due time.Time, err error) loadtest.Outcome {
	latency := time.Since(due)
	o := loadtest.Outcome{At: loadtest.SteadyNanos(due) + int64(latency), Latency: latency, ID: id, Offset: r.Offset, Err: err}
	switch {
	case err == nil:
		d.latencies.Record(latency, o.At)
	case d.test.Err() == nil:
	case latency < overdueAfter:
		o.Err = loadtest.ErrTestEnded
	default:
		o.Err = errOverdue
	}
	if d.noOffsets {
		o.Offset = -1
	}
	d.topic.Produced(r, o)
	return o
}

// failUnsent counts records that never reached the client.
func (p *Producer) failUnsent(records int64, topic string, why error) {
	p.i.root.run.recorder.Unsent(records, why)
	p.report(&batch{errors: int(records)}, topic)
}

// trial is the context of records that are due now.
type trial struct{ context.Context }

// trial ends when records have been tried for long enough. franz-go's own limit counts from their
// timestamps, which a script may set to any time.
func (p *Producer) trial(ctx context.Context) (trial, context.CancelFunc) {
	limit := p.cfg.DeliveryTimeout.or(deliveryTimeoutDefault)
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("not acknowledged within %v (deliveryTimeout)", limit))
	return trial{ctx}, cancel
}

// Err implements context.Context: it says what has run out.
func (t trial) Err() error { return context.Cause(t.Context) }

func (p *Producer) send(ctx context.Context, records []*kgo.Record) error {
	cl, err := p.i.connect(ctx, p.client)
	if err != nil {
		p.failUnsent(int64(len(records)), p.topicOf(records), err)
		return err
	}
	destinations := map[string]*destination{}
	for _, r := range records {
		if destinations[r.Topic] == nil {
			destinations[r.Topic] = p.destination(ctx, r.Topic, false)
		}
	}
	if p.cfg.TransactionalID != "" { // of such a record franz-go awaits the fate however long it takes, but not longer than the test
		defer context.AfterFunc(ctx, cl.Close)()
	}
	ctx, cancel := p.trial(ctx)
	defer cancel()
	var b batch
	var group sync.WaitGroup
	group.Add(len(records))
	p.await(len(records))
	begin := time.Now()
	for n, r := range records {
		cl.Produce(ctx, r, func(r *kgo.Record, err error) {
			outcome := destinations[r.Topic].record(r, 0, begin, err)
			p.mu.Lock()
			b.add(r, &outcome)
			p.pending--
			p.mu.Unlock()
			group.Done()
		})
		if size := p.cfg.BatchSize; size > 0 && (n+1)%size == 0 {
			_ = cl.Flush(ctx) // franz-go limits only the bytes of a batch; each record gets its own error
		}
	}
	group.Wait()
	p.report(&b, p.topicOf(records))
	return b.first
}

func (p *Producer) topicOf(records []*kgo.Record) string {
	if len(records) > 0 {
		return records[0].Topic
	}
	return p.cfg.Topic
}

func (p *Producer) await(n int) {
	p.mu.Lock()
	p.pending += n
	p.mu.Unlock()
}

// report gives k6 the counts of a batch.
func (p *Producer) report(b *batch, topic string) {
	m := p.i.metrics
	values := []value{
		{m.writeCount, 1}, {m.writerMessages, float64(b.messages)}, {m.writerBytes, float64(b.bytes)},
		{m.writerErrors, float64(b.errors)}, {m.batchSize, float64(b.messages + b.errors)}, {m.acksRequired, p.acks},
	}
	p.i.push(topic, append(values, p.clientValues(b)...)...)
}

// Flush waits until nothing of this client is on its way, at most the delivery
// time-out.
func (p *Producer) Flush() error {
	cl, err := p.client.get(p.i.vu.Context())
	if err != nil {
		return err
	}
	return cl.Flush(p.i.vu.Context())
}

// Stats returns how many records await their fate.
func (p *Producer) Stats() map[string]int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return map[string]int{"pending": p.pending}
}

// Close ends a producer that has its own client. The client of others is shared and ends
// with the test; what this one sent has been answered already.
func (p *Producer) Close() {
	if p.cfg.needsOwnClient() {
		p.i.root.clients.end(p.client)
	}
}

// BeginTransaction starts a transaction; the Producer needs a transactionalId of
// its own, such as `orders-${__VU}`.
func (p *Producer) BeginTransaction() error {
	cl, err := p.transactional()
	if err != nil {
		return err
	}
	return cl.BeginTransaction()
}

// CommitTransaction commits what was produced since BeginTransaction.
func (p *Producer) CommitTransaction() error { return p.endTransaction(kgo.TryCommit) }

// AbortTransaction aborts it.
func (p *Producer) AbortTransaction() error { return p.endTransaction(kgo.TryAbort) }

func (p *Producer) endTransaction(how kgo.TransactionEndTry) error {
	cl, err := p.transactional()
	if err != nil {
		return err
	}
	if err := cl.Flush(p.i.vu.Context()); err != nil {
		return fmt.Errorf("flush before the transaction's end: %w", err)
	}
	return cl.EndTransaction(p.i.vu.Context(), how)
}

func (p *Producer) transactional() (*kgo.Client, error) {
	if p.cfg.TransactionalID == "" {
		return nil, errors.New("the Producer has no transactionalId; give it one of its own, such as `orders-${__VU}`")
	}
	return p.client.get(p.i.vu.Context())
}
