package load

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/internal/run/real/loadgen"
)

const (
	// drainStallSeconds is how long the consumers may receive nothing, after the
	// last message was acknowledged, before what is missing counts as missing.
	drainStallSeconds = 10
	// checkPatience is how long the final check waits for a cluster that makes no progress.
	checkPatience = time.Minute
	// longCheckRecords is how many records may take the final check some seconds.
	longCheckRecords = 10_000_000
	periodLength     = time.Second
)

// Run loads one target with a workload, once.
type Run struct {
	Workload *Workload
	Target   Target
	Repeat   int
	// Report is told of every second as it passes; nil is silence.
	Report func(*Period)

	progress func(text string) // of the final check; may be nil
}

// running is a run in progress.
type running struct {
	*Run
	result   Result
	system   system
	recorder *loadtest.Recorder
	clock    loadgen.Since
	origin   time.Duration          // when the clock began, in Unix time
	window   atomic.Pointer[window] // nil before the load begins

	topics    []string
	senders   []*sender
	consumers []Consumer
	fillers   [][]byte
	search    rateSearch
	backlog   backlogTest

	received, duplicates atomic.Int64
	firstErr             atomic.Pointer[error]
	lastAck              time.Duration // end of the last period with an acknowledgement, since the load began
	last                 time.Duration // end of the last period, since the load began
}

// window is when messages are sent, and which of them are measured: those that
// are due between warmup and end. All are times of the run's clock.
type window struct{ start, warmup, end time.Duration }

// measures tells whether a message that was due then belongs to the result.
func (w *window) measures(intended time.Duration) bool {
	return w != nil && intended >= w.warmup && intended < w.end
}

// Do carries the run out. An error says that it could not be; a system that lost
// or refused messages is a result that is not OK.
func (r *Run) Do(ctx context.Context) (result *Result, err error) {
	g := &running{Run: r, system: systemOf(r.Target, r.Workload), fillers: newFillers(r.Workload)}
	g.result = Result{Workload: r.Workload, Target: r.Target.Name(), Repeat: r.Repeat, total: latencies{delay: loadtest.NewHistogram()}}
	if err := r.Workload.checkKeys(); err != nil {
		return nil, err
	}
	g.search.rate.Store(searchStartRate)
	g.backlog.configure(r.Workload)
	name := time.Now().UnixNano()
	for i := range r.Workload.Topics {
		g.topics = append(g.topics, fmt.Sprintf("bench-%d-%d", name, i))
	}
	if err := r.Target.Prepare(ctx, g.topics, r.Workload.PartitionsPerTopic); err != nil {
		return nil, err
	}
	defer func() {
		// The topics are removed even when the run was interrupted.
		err = errors.Join(err, r.Target.Remove(context.WithoutCancel(ctx), g.topics))
	}()
	g.recorder = loadtest.NewRecorder(loadtest.Options{
		Check:     g.system.cluster().Connection != nil && r.Workload.subscriptions() > 0,
		OwnTopics: true, Patience: checkPatience, Progress: r.progress,
	})
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	if err = g.measure(ctx); err != nil {
		giveUp() // the recorder then checks nothing
	}
	if r.progress != nil && g.result.Acked >= longCheckRecords {
		r.progress(fmt.Sprintf("checking %d records", g.result.Acked))
	}
	part := g.recorder.Finish(ctx)
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("interrupted: %w", err)
	}
	g.result.adopt(part)
	return &g.result, nil
}

// measure is the time in which the clients run.
func (g *running) measure(ctx context.Context) error {
	defer g.close()
	if err := g.connect(ctx); err != nil {
		return err
	}
	if err := g.load(ctx); err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("interrupted: %w", err)
	}
	if err := g.drain(ctx); err != nil {
		return err
	}
	if e := g.firstErr.Load(); e != nil && g.result.Acked == 0 {
		return fmt.Errorf("%s acknowledged nothing: %w", g.Target.Name(), *e)
	}
	return nil
}

// connect starts the consumers, then the producers, which do not yet send.
func (g *running) connect(ctx context.Context) error {
	w := g.Workload
	now := time.Now()
	g.clock, g.origin = loadgen.Since(now), time.Duration(loadtest.SteadyNanos(now))
	for _, topic := range g.topics {
		for s := range w.SubscriptionsPerTopic {
			for range w.ConsumerPerSubscription {
				reader := g.recorder.Reading(g.system.cluster(), topic, loadtest.Subscription{Group: subscriptionName(s)})
				c, err := g.system.consume(ctx, topic, subscriptionName(s), g.receiver(s, reader))
				if err != nil {
					return fmt.Errorf("consume %s from %s: %w", topic, g.Target.Name(), err)
				}
				g.consumers = append(g.consumers, c)
			}
		}
		for range w.ProducersPerTopic {
			s := &sender{of: g, number: len(g.senders), topic: g.recorder.Sending(g.system.cluster(), topic, g.system.sender())}
			s.receipts.received = make([]numberSet, w.subscriptions())
			var err error
			if s.producer, err = g.system.produce(topic, s.note); err != nil {
				return fmt.Errorf("produce to %s of %s: %w", topic, g.Target.Name(), err)
			}
			g.senders = append(g.senders, s)
		}
	}
	for _, c := range g.consumers {
		if err := c.Ready(ctx); err != nil {
			return fmt.Errorf("wait for the consumers of %s: %w", g.Target.Name(), err)
		}
	}
	return nil
}

func (g *running) close() {
	for _, p := range g.senders {
		p.producer.Close()
	}
	for _, c := range g.consumers {
		c.Close()
	}
}

// receiver returns what takes the records of a consumer. A record that has changed counts as not received.
func (g *running) receiver(subscription int, reader *loadtest.Reader) func([]*kgo.Record) {
	return func(records []*kgo.Record) {
		g.backlog.wait()
		if g.window.Load() == nil { // once it is set, g.senders is complete
			return
		}
		now := time.Unix(0, int64(g.origin+g.clock.Now()))
		var received, ours int64
		for from, numbers := range g.messagesOf(records) {
			received += from.receipts.receive(subscription, numbers)
			ours += int64(len(numbers))
		}
		reader.Delivered(records, now, nil)
		g.duplicates.Add(ours - received)
		g.received.Add(received)
	}
}

// messagesOf yields the numbers of the records that are as this run has sent them, several of one sender at a time.
// It sets their timestamps to the intended send, because the recorder knows no short stamp.
func (g *running) messagesOf(records []*kgo.Record) iter.Seq2[*sender, []int64] {
	return func(yield func(*sender, []int64) bool) {
		var from *sender
		var sent int64
		numbers := make([]int64, 0, min(len(records), 256))
		for _, r := range records {
			stamp, isOurs := g.stampOf(r.Value)
			if !isOurs {
				continue
			}
			if s := g.senders[stamp.ID.Producer()]; s != from || len(numbers) == cap(numbers) {
				if from != nil && !yield(from, numbers) {
					return
				}
				from, sent, numbers = s, s.sent.Load(), numbers[:0]
			}
			if number := numberOf(stamp.ID); number >= 0 && number < sent {
				numbers = append(numbers, number)
				r.Timestamp = time.Unix(0, int64(stamp.Due))
			}
		}
		if from != nil {
			yield(from, numbers)
		}
	}
}

// stampOf reports whether a payload is unchanged, and names a sender of this run.
func (g *running) stampOf(payload []byte) (stamp loadgen.Stamp, isOurs bool) {
	isOurs = len(payload) == g.Workload.MessageSize
	if len(payload) < loadgen.StampBytes {
		stamp, _ = loadgen.PeekStamp(payload)
	} else {
		var err error
		stamp, err = loadgen.ReadStamp(payload)
		isOurs = isOurs && err == nil && stamp.Source == g.recorder.Generator()
	}
	return stamp, isOurs && int(stamp.ID.Producer()) < len(g.senders)
}

// load sends until the end, and collects a period every second.
func (g *running) load(ctx context.Context) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer g.backlog.resume()
	start := g.clock.Now()
	w := &window{start: start, warmup: start + g.Workload.warmup(), end: loadgen.Never}
	if g.backlog.phase == backlogDone {
		w.end = w.warmup + g.Workload.duration()
	}
	g.window.Store(w)
	g.recorder.Measure(int64(g.origin+w.start), int64(g.origin+w.warmup))
	g.result.Begin = time.Now()
	var group sync.WaitGroup
	for _, p := range g.senders {
		group.Go(func() { p.run(ctx) })
	}
	stopped := make(chan struct{})
	go func() { group.Wait(); close(stopped) }()
	ticker := time.NewTicker(periodLength)
	defer ticker.Stop()
	for running := true; running; {
		select {
		case <-ticker.C:
		case <-stopped:
			running = false
		}
		p := g.period(g.window.Load(), !running)
		if running && err == nil {
			if err = g.control(&p); err != nil {
				cancel()
			}
		}
	}
	for _, p := range g.senders {
		g.result.Unsent += p.unsent
	}
	return err
}

// period closes a second.
func (g *running) period(w *window, isLast bool) Period {
	now, began, r := g.clock.Now(), w.start+g.last, &g.result
	g.last = now - w.start
	p := Period{At: g.last, Warmup: began < w.warmup, length: now - began}
	p.measured = !p.Warmup && began < w.end
	acked, failed, received := r.Acked, r.Failed, r.Received
	delays := g.count()
	p.Acked, p.Failed, p.Received = r.Acked-acked, r.Failed-failed, r.Received-received
	p.Backlog = max(0, r.Acked*int64(g.Workload.subscriptions())-r.Received)
	if isLast {
		now += periodLength // the second that has begun belongs to it too
	}
	publish, endToEnd := g.recorder.TakeSeconds(int64(g.origin + now))
	p.latencies = &[3]loadtest.Packed{publish, delays, endToEnd}
	delays.RecordIn(r.total.delay)
	if p.measured {
		r.published += p.Acked
		r.consumed += p.Received
		r.Seconds += p.length.Seconds()
	}
	if g.Report != nil {
		g.Report(&p)
	}
	r.Periods = append(r.Periods, p)
	return p
}

// count brings the result's counts up to date, and returns the delays of the sends since the last call.
func (g *running) count() loadtest.Packed {
	var delays loadtest.Buckets
	for _, s := range g.senders {
		s.flush(&delays)
	}
	r, records := &g.result, g.recorder.Records()
	r.Acked, r.Failed, r.Received, r.Duplicates = records.Acked, records.Unknown, g.received.Load(), g.duplicates.Load()
	return delays.Pack()
}

// control adjusts a rate that is searched for, and moves a backlog test on.
func (g *running) control(p *Period) error {
	if g.Workload.ProducerRate == 0 && p.length > periodLength/2 {
		done, backlog := p.Acked, p.Backlog
		if n := int64(g.Workload.subscriptions()); n > 0 {
			done, backlog = min(done, p.Received/n), backlog/n
		}
		g.search.adjust(float64(done)/p.length.Seconds(), backlog)
	}
	if p.Acked > 0 {
		g.lastAck = p.At
	}
	if p.At < g.Workload.warmup() || g.backlog.phase == backlogDone {
		return nil
	}
	if p.At-g.lastAck > deliverySeconds*time.Second {
		return fmt.Errorf("no message was acknowledged for %d s during the backlog test", deliverySeconds)
	}
	drained, err := g.backlog.advance(p.Backlog)
	if drained { // testDurationMinutes counts from here, as in the OpenMessaging Benchmark
		w := *g.window.Load()
		w.end = g.clock.Now() + g.Workload.duration()
		g.window.Store(&w)
	}
	return err
}

// missing counts the acknowledged messages that a subscription has not received. No send may be in flight.
func (g *running) missing() int64 {
	count := g.result.Acked*int64(g.Workload.subscriptions()) - g.result.Received
	for _, s := range g.senders {
		count += s.receipts.ofFailed()
	}
	return count
}

// drain waits for the fate of every message and for every acknowledged one to be
// received.
func (g *running) drain(ctx context.Context) error {
	for _, p := range g.senders {
		flush, cancel := context.WithTimeout(ctx, (deliverySeconds+drainStallSeconds)*time.Second)
		err := p.producer.Flush(flush)
		cancel()
		if err != nil {
			return fmt.Errorf("wait for the last acknowledgements of %s: %w", g.Target.Name(), err)
		}
	}
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()
	last, lastAt := int64(-1), g.clock.Now()
	for {
		if g.count(); g.missing() <= 0 || g.clock.Now()-lastAt > drainStallSeconds*time.Second {
			break
		}
		if g.result.Received != last {
			last, lastAt = g.result.Received, g.clock.Now()
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return fmt.Errorf("interrupted: %w", ctx.Err())
		}
	}
	g.result.Missing = max(0, g.missing())
	if e := g.firstErr.Load(); e != nil {
		g.result.FirstError = (*e).Error()
	}
	return nil
}
