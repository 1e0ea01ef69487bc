// Package loadtest measures a load test against a real cluster, for k6 and for bench, and turns it into the report that
// a simulation writes. A Recorder collects what one process sees. Its Part can be stored, joined with those of other
// processes, and rendered as a reports.Result.
package loadtest

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
)

// Options say what a Recorder does besides measuring.
type Options struct {
	Check    bool          // it verifies the acknowledged records of each topic at its end
	Patience time.Duration // how long that waits for a cluster that makes no progress
	Progress func(text string)
	// OwnTopics is set if the process has created the topics, and is their only client. The cluster is then not asked for the lag,
	// the final read begins where the consumers have stopped, and Finish checks nothing once its context has ended.
	OwnTopics bool
}

// Recorder collects what the clients of one process see. It is safe for concurrent use.
type Recorder struct {
	options   Options
	generator uint64
	spool     audit.Spool
	finishing sync.Mutex // held while topics are checked

	mu                sync.Mutex
	part              Part
	shared            bool // other processes run the same test
	produce, endToEnd latencies
	failed            Buckets // the waits of the open second's failed records
	second            int64   // the open one, in Unix time
	secondsFrom       int64   // the nanosecond within a second of the wall clock at which each second begins
	measuredFrom      int64   // a record that is due earlier counts for no latency and no stall
	topics            []*Topic
	watchers          map[string]*Watcher // by cluster
	incarnations      map[[2]string]int   // by cluster and topic
}

// latencies are those of one kind.
type latencies struct {
	whole  *hdrhistogram.Histogram
	second Buckets
}

// latencyMax is the longest latency that is told from longer ones.
const latencyMax = time.Hour

// NewHistogram returns an empty one, for nanoseconds.
func NewHistogram() *hdrhistogram.Histogram { return hdrhistogram.New(1, int64(latencyMax), 3) }

func (l *latencies) record(latency time.Duration) {
	_ = l.whole.RecordValue(int64(min(max(latency, time.Microsecond), latencyMax))) // it is within the bounds
	l.second.Record(latency, 1)
}

// NewRecorder returns one that Finish must end.
func NewRecorder(o Options) *Recorder {
	r := &Recorder{options: o, generator: rand.Uint64(), watchers: map[string]*Watcher{}, incarnations: map[[2]string]int{}}
	r.part = NewPart(r.generator)
	r.produce.whole, r.endToEnd.whole = r.part.Produce.Histogram, r.part.EndToEnd.Histogram
	return r
}

// Generator is the number that this process stamps into its records.
func (r *Recorder) Generator() uint64 { return r.generator }

// Share says that other processes run parts of the same test, so that a group's lag counts only the partitions that it has here.
func (r *Recorder) Share() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.shared = true
}

// Cluster is a cluster's id, and the options with which a client connects to it. Without options, it is asked nothing.
type Cluster struct {
	ID         string
	Connection []kgo.Opt
}

// Topic is a topic that the test uses, until its check.
type Topic struct {
	recorder   *Recorder
	name       string
	cluster    Cluster
	key        TopicKey
	ledger     *audit.Ledger // nil without checks
	partitions []*topicPartition
	unrouted   StallMeter // of records that got no partition
	readers    []*Reader
	idempotent bool // all of its producers are
	finished   bool
}

type topicPartition struct {
	produce      StallMeter
	ackedTo      int64
	lastAckedEnd int64
	resumedAt    int64 // when its producers last ended a stall
}

func (t *Topic) partition(number int32) *topicPartition {
	for int(number) >= len(t.partitions) {
		t.partitions = append(t.partitions, &topicPartition{})
	}
	return t.partitions[number]
}

// ownTopicsWatchedMax keeps the requests for metadata from becoming part of the load.
const ownTopicsWatchedMax = 100

func (r *Recorder) topic(c Cluster, name string) *Topic {
	if i := slices.IndexFunc(r.topics, func(t *Topic) bool { return t.name == name && t.cluster.ID == c.ID }); i >= 0 {
		return r.topics[i]
	}
	if r.watchers[c.ID] == nil {
		r.watchers[c.ID] = NewWatcher(c.Connection)
	}
	if !r.options.OwnTopics || len(r.topics) < ownTopicsWatchedMax {
		r.watchers[c.ID].Watch(name)
	}
	r.part.Running.cover(time.Now().UnixNano(), 0)
	t := &Topic{recorder: r, name: name, cluster: c, key: TopicKey{Cluster: c.ID}, idempotent: true}
	t.key.Incarnation = r.incarnations[[2]string{c.ID, name}]
	r.incarnations[[2]string{c.ID, name}]++
	if r.options.Check {
		t.ledger = audit.NewLedger(name, r.generator, &r.spool)
	}
	r.topics = append(r.topics, t)
	return t
}

// Sender describes the records that are about to be sent.
type Sender struct {
	Idempotent bool
	Stamped    bool // they have an audit.ID
}

// Sending returns the topic to which a producer reports its records.
func (r *Recorder) Sending(c Cluster, name string, s Sender) *Topic {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.topic(c, name)
	t.idempotent = t.idempotent && s.Idempotent
	if t.ledger != nil && !s.Stamped {
		t.ledger.ExpectUnstamped()
	}
	return t
}

// Outcome is what became of a record that was sent.
type Outcome struct {
	At      int64 // as SteadyNanos returns it
	Latency time.Duration
	ID      audit.ID
	Offset  int64 // negative if the response has none
	Err     error
}

var processStart = time.Now()

// SteadyNanos returns a time in Unix nanoseconds, as if the wall clock had not been set since the process began. A clock that is
// set back would make a later request look like an earlier one.
func SteadyNanos(t time.Time) int64 { return processStart.UnixNano() + int64(t.Sub(processStart)) }

// ErrTestEnded is the outcome of a record that was in flight when the test ended.
var ErrTestEnded = errors.New("the test has ended")

// Produced records the outcome of a record.
func (t *Topic) Produced(record *kgo.Record, o Outcome) {
	t.recorder.mu.Lock()
	defer t.recorder.mu.Unlock()
	t.produced(record, o)
}

// ProducedAll records many outcomes, and locks the recorder only once.
func (t *Topic) ProducedAll(outcomes iter.Seq2[*kgo.Record, Outcome]) {
	t.recorder.mu.Lock()
	defer t.recorder.mu.Unlock()
	for record, o := range outcomes {
		t.produced(record, o)
	}
}

func (t *Topic) produced(record *kgo.Record, o Outcome) {
	r := t.recorder
	due := o.At - int64(o.Latency)
	second := r.secondAt(o.At)
	r.part.Records.Offered++
	r.part.Sending.cover(due, o.At)
	if o.Err != nil {
		t.failed(record, o, second)
		return
	}
	r.part.Records.Acked++
	second.Acked++
	p := t.partition(record.Partition)
	if o.At-max(due, p.produce.served) >= int64(stallMin) {
		p.resumedAt = o.At
	}
	if due >= r.measuredFrom {
		r.produce.record(o.Latency)
		p.produce.Served(due, o.At)
	}
	p.ackedTo, p.lastAckedEnd = max(p.ackedTo, o.Offset+1), o.Offset+1
	if t.ledger != nil && !t.finished {
		t.ledger.Acked(record, audit.Ack{ID: o.ID, Offset: o.Offset, Sent: due, At: o.At})
	}
}

func (t *Topic) failed(record *kgo.Record, o Outcome, second *Second) {
	r := t.recorder
	if t.ledger != nil && !t.finished {
		t.ledger.Failed(o.ID)
	}
	r.part.Records.Unknown++ // an earlier attempt may have been appended
	if errors.Is(o.Err, ErrTestEnded) {
		return
	}
	second.Errors++
	r.failed.Record(o.Latency, 1)
	r.part.ProduceErrors++
	r.part.countError(errorName(o.Err), 1)
	stalled := &t.unrouted
	if record.Partition >= 0 && record.Partition < partitionsMax {
		stalled = &t.partition(record.Partition).produce
	}
	if due := o.At - int64(o.Latency); due >= r.measuredFrom {
		stalled.Failed(due, o.At)
	}
}

// partitionsMax bounds the partition that a failed record may name.
const partitionsMax = 1 << 16

func errorName(err error) string {
	if kafka, is := errors.AsType[*kerr.Error](err); is {
		return kafka.Message
	}
	return err.Error()
}

// Unsent records that records failed before they reached a client, or were overdue when the test ended.
func (r *Recorder) Unsent(records int64, why error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.secondAt(time.Now().UnixNano()).Errors += records
	r.failed.Record(0, records)
	r.part.Records.Offered += records
	r.part.Records.Failed += records
	r.part.ProduceErrors += records
	r.part.countError(errorName(why), records)
}

// ConsumerFailed records an error of a consumer.
func (r *Recorder) ConsumerFailed(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.secondAt(time.Now().UnixNano()).Errors++
	r.part.ConsumerErrors++
	r.part.countError(errorName(err), 1)
}

// secondAt returns the open second, which never goes back.
func (r *Recorder) secondAt(unixNanos int64) *Second {
	if unix := (unixNanos - r.secondsFrom) / int64(time.Second); unix > r.second {
		r.closeSecond()
		r.second = unix
		r.part.Seconds = append(r.part.Seconds, Second{Unix: unix})
	}
	return &r.part.Seconds[len(r.part.Seconds)-1]
}

func (r *Recorder) closeSecond() {
	if last := len(r.part.Seconds) - 1; last >= 0 {
		r.part.Seconds[last].Produce, r.part.Seconds[last].EndToEnd = r.produce.second.Pack(), r.endToEnd.second.Pack()
		r.part.Seconds[last].Failed = r.failed.Pack()
		r.failed.reset()
		r.produce.second.reset()
		r.endToEnd.second.reset()
	}
}

// Moment is the state of a test.
type Moment struct {
	Lag       int64
	Consuming bool   // without consumers there is no lag
	Longest   Stalls // so far
}

// Sample records the lag. Call it once a second.
func (r *Recorder) Sample(now time.Time) (m Moment) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, t := range r.topics {
		for _, reader := range t.readers {
			m.Lag += reader.sample(now.UnixNano())
			m.Consuming = true
		}
		t.addStalls()
	}
	if len(r.part.Seconds) > 0 || m.Lag > 0 {
		r.secondAt(now.UnixNano()).Lag = m.Lag
	}
	m.Longest = r.part.LongestStalls()
	return m
}

func (t *Topic) addStalls() {
	part := &t.recorder.part
	second := &Second{} // before the first record nothing has waited
	if last := len(part.Seconds) - 1; last >= 0 {
		second = &part.Seconds[last]
	}
	addProduce := func(name string, m *StallMeter) {
		part.AddStalls(name, Stalls{Produce: m.Longest()})
		second.ProduceWait = longerWait(second.ProduceWait, m.takeRecent(name))
	}
	addProduce(t.name, &t.unrouted)
	for number, p := range t.partitions {
		addProduce(PartitionName(t.name, int32(number)), &p.produce)
	}
	for _, reader := range t.readers {
		for number, p := range reader.partitions {
			name := PartitionName(t.name, number)
			part.AddStalls(name, Stalls{Fetch: p.fetch.Longest()})
			second.FetchWait = longerWait(second.FetchWait, p.fetch.takeRecent(name))
		}
	}
}

// PartitionName is how reports call a partition.
func PartitionName(topic string, number int32) string { return fmt.Sprintf("%s-%d", topic, number) }

// Histograms returns copies of those of the whole test so far.
func (r *Recorder) Histograms() (produce, endToEnd *hdrhistogram.Histogram) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.produce.whole.Clone(), r.endToEnd.whole.Clone()
}

// FinishTopic checks a topic that is about to be deleted. A later one of that name is another topic.
func (r *Recorder) FinishTopic(ctx context.Context, name string) {
	r.finishTopics(ctx, func(t *Topic) bool { return t.name == name })
}

func (r *Recorder) finishTopics(ctx context.Context, matches func(*Topic) bool) {
	r.finishing.Lock()
	defer r.finishing.Unlock()
	r.mu.Lock()
	topics := slices.DeleteFunc(slices.Clone(r.topics), func(t *Topic) bool { return !matches(t) })
	r.topics = slices.DeleteFunc(r.topics, matches)
	watchers := make([]*Watcher, len(topics))
	for i, t := range topics {
		t.finished, watchers[i] = true, r.watchers[t.cluster.ID]
		t.addStalls()
	}
	r.mu.Unlock()
	var checks sync.WaitGroup
	room := make(chan struct{}, checksAtOnce)
	for i, t := range topics {
		room <- struct{}{}
		checks.Go(func() {
			t.finish(ctx, watchers[i])
			<-room
		})
	}
	checks.Wait()
}

// checksAtOnce bounds the memory of the final reads.
const checksAtOnce = 4

func (t *Topic) finish(ctx context.Context, w *Watcher) {
	r := t.recorder
	var checks []Check
	if isAbandoned := r.options.OwnTopics && ctx.Err() != nil; t.ledger != nil && !isAbandoned {
		reading := audit.Reading{Connection: t.cluster.Connection, TopicID: w.TopicID(t.name), Patience: r.options.Patience, Progress: r.options.Progress}
		reading.AfterDeliveries = r.options.OwnTopics
		checks = append(checks, Check{Result: t.ledger.Check(ctx, reading), Idempotent: t.idempotent, TopicKey: t.key})
	}
	if len(t.readers) > 0 {
		w.RefreshOffsets(ctx)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.part.Checks = append(r.part.Checks, checks...)
	t.addProgress(w)
	w.Forget(t.name)
}

// Finish checks the remaining topics, and returns all that was measured.
func (r *Recorder) Finish(ctx context.Context) *Part {
	r.Sample(time.Now())
	ended := time.Now().UnixNano()
	r.finishTopics(ctx, func(*Topic) bool { return true })
	r.spool.Close()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closeSecond()
	for _, w := range r.watchers {
		r.part.AddStates(w.Stop())
	}
	part := r.part
	part.Checked, part.Running.To = r.options.Check, ended
	r.part = NewPart(r.generator) // for the records of clients that are still closing
	r.produce.whole, r.endToEnd.whole = r.produce.whole.Clone(), r.endToEnd.whole.Clone()
	r.second = 0
	return &part
}
