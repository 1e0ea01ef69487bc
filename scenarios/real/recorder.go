package real

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/history"
	"github.com/windtunnel/windtunnel/scenarios/internal/metric"
	"github.com/windtunnel/windtunnel/scenarios/internal/verdict"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// recorder feeds what franz-go's clients observe into the run's history. The checkers need one order of events, so it
// has one lock: observations are ordered by when they are reported.
type recorder struct {
	*history.History
	mu      sync.Mutex
	event   uint64
	origin  time.Time // the scenario's time zero
	sampler *metric.Sampler
	sampled clock.Instant // when the next sample is due
	// health is what the last poll of the cluster has shown.
	health metric.Health

	guest    bool // the user's program runs, so not every record is the workload's
	withheld map[lin.Partition][]passage
	// committedKnown is set once the offsets of the groups that copy have been fetched.
	committedKnown bool
	shareLog
}

func newRecorder(s *scenarios.Scenario) *recorder {
	l := &recorder{withheld: map[lin.Partition][]passage{}, sampled: history.Origin}
	l.terms.list = map[ledBy][]term{}
	l.History = history.New(history.Config{Scenario: s, Clock: wallClock{&l.origin, &l.event}, Real: true, CleanerSlack: cleanerPass})
	l.sampler = metric.NewSampler(l.History)
	return l
}

// wallClock is the history's clock in a real run.
type wallClock struct {
	origin *time.Time
	event  *uint64
}

func (c wallClock) Now() clock.Instant { return history.Origin.Add(time.Since(*c.origin)) }

func (c wallClock) Event() uint64 { return *c.event }

// now is the time since the load began.
func (l *recorder) now() time.Duration { return time.Since(l.origin) }

// observe locks the history for the next event, and returns what unlocks it. It first takes the samples that are due,
// so that each observation counts in its own second.
func (l *recorder) observe() (unlock func()) {
	l.mu.Lock()
	l.event++
	for ; l.sampled <= l.Now(); l.sampled = l.sampled.Add(time.Second) {
		l.sampler.Sample(l.sampled, l.health)
	}
	return l.mu.Unlock
}

// producerOf is the number of the producer that has sent a record.
func producerOf(id lin.BatchID) int32 { return max(0, int32(id>>idShift)-1) }

func dueAt(intended time.Duration) []history.Due {
	return []history.Due{{At: history.Origin.Add(intended), Count: 1}}
}

// batchOf is a record as the history sees it: franz-go does not show its batches.
func batchOf(p lin.Partition, id lin.BatchID, intended time.Duration) *history.Batch {
	return &history.Batch{Producer: producerOf(id), Partition: p, ID: id, Count: 1, ProducerID: -1, Due: dueAt(intended)}
}

// invoked records that a record is about to be sent.
func (l *recorder) invoked(i *identity, acksAll bool) {
	defer l.observe()()
	b := batchOf(i.at, i.id, i.intended)
	b.AcksAll, b.Keys = acksAll, []lin.Keyed{i.Keyed}
	l.Queued(i.at, b.Due[0].At)
	l.Sent(b)
}

// logStart records that a leader's log starts at an offset.
func (l *recorder) logStart(p lin.Partition, offset int64) {
	defer l.observe()()
	l.LogStarts(p, offset, lin.RetentionReason)
}

// answered records the outcome of a record: an acknowledgement if err is nil, with its offset or -1. After an error that
// is not definite the record may be in the log, and may land late if its producer is not idempotent.
func (l *recorder) answered(p lin.Partition, id lin.BatchID, intended time.Duration, offset int64, err error, definite, late bool) {
	defer l.observe()()
	b := batchOf(p, id, intended)
	if err != nil {
		l.Failed(b, history.Failure{Reason: err.Error(), Definite: definite, Late: late})
		return
	}
	if int(b.Producer) < len(l.Producers) {
		b.Bytes = l.recordBytes(b.Producer)
	}
	l.Acked(b, history.Ack{Reported: offset, Base: offset})
}

// recordBytes is the message_size of a producer.
func (l *recorder) recordBytes(producer int32) int {
	all := l.Scenario.Workload.Producers
	return int(all[slices.IndexFunc(all, func(p scenarios.Producer) bool { return p.Name == l.Producers[producer].Name })].MessageSize)
}

// orphaned records that a record's producer was killed before it knew the outcome.
func (l *recorder) orphaned(p lin.Partition, id lin.BatchID, intended time.Duration) {
	defer l.observe()()
	l.Orphaned(batchOf(p, id, intended), true)
}

// delivery is a record that a reader has received.
type delivery struct {
	identity
	offset   int64
	from     int64 // the reader's position before; -1 if the partition has just been assigned to it
	producer int64 // the id of a transactional producer, or -1
	seen     lin.Seen
}

func (l *recorder) delivered(r *reader, d *delivery) {
	defer l.observe()()
	l.arrives(r, d.at, d.from, d.offset)
	l.Delivered(&history.Delivery{
		Reader: r.number, Partition: d.at, Offset: d.offset, Count: 1, Batch: d.id, ProducerID: d.producer, Due: dueAt(d.intended),
		Fetched: l.Now(), Keys: []lin.Keyed{d.Keyed}, Seen: d.seen, FinalRead: r.auditor,
	})
	if r.auditor {
		l.checkWithheld(d)
	}
}

// broken records that a record differs from what was sent, which is always a violation.
func (l *recorder) broken(r *reader, p lin.Partition, offset int64, what string) {
	defer l.observe()()
	l.Corrupt(r.number, p, offset, what)
}

// callFailed counts an error that a client has shown its application, other than that of a record.
func (l *recorder) callFailed(what string, err error) {
	defer l.observe()()
	l.Counts.CallErrors++
	l.Counts.Errors[what+": "+err.Error()]++
}

// rebalanced records that a member has received its partitions in a generation of its group.
func (l *recorder) rebalanced(group string, generation int32) {
	defer l.observe()()
	l.Rebalanced(l.Group(group), generation)
}

// faultBegins opens the window of an event, and returns what closes it.
func (l *recorder) faultBegins(e *scenarios.Event) (ends func()) {
	defer l.observe()()
	w := l.Faults.Begin(e, l.Now())
	return func() {
		defer l.observe()()
		w.To = min(w.To, l.Now())
	}
}

// offsetsReset records that an operator is about to commit offsets for a group.
func (l *recorder) offsetsReset(group string, to kadm.Offsets) {
	defer l.observe()()
	g := l.Group(group)
	to.Each(func(o kadm.Offset) {
		if t := l.Scenario.TopicIndex(o.Topic); g != nil && t >= 0 && int(o.Partition) < len(l.Topics[t].Partitions) {
			l.OperatorMoved(g, history.At(int32(t), o.Partition), o.At)
		}
	})
}

// behind is how many acknowledged records a partition has from an offset on.
func (l *recorder) behind(p lin.Partition, at int64) int64 {
	defer l.observe()()
	return max(0, l.Partition(p).AckedEnd-max(at, l.Partition(p).LogStart))
}

// reached is how far a group has come in a partition.
func (l *recorder) reached(group string, p lin.Partition) int64 {
	defer l.observe()()
	return l.Group(group).Partition(p).Reached()
}

// decide completes a result with the verdict. run has what the driver has noticed.
func (l *recorder) decide(run verdict.Run, res *reports.Result) {
	defer l.observe()()
	res.VirtualSeconds, res.Thresholds, res.Anomalies = l.now().Seconds(), []reports.Threshold{}, []reports.Anomaly{}
	l.sampler.Close(l.health)
	run.History, run.Sampler = l.History, l.sampler
	run.Doubts = slices.Concat(run.Doubts, l.finishShareGroups())
	if l.Guarantees.Made(lin.ClaimExactlyOnce) && !l.committedKnown {
		run.Doubts = append(run.Doubts, reports.Reason{Kind: reports.CheckerUndecided, Text: "the committed offsets of the groups that copy are unknown"})
	}
	verdict.Decide(&run, res)
	for i := range res.Claims {
		if c := &res.Claims[i]; c.Made && c.Name == lin.ClaimSingleHolder {
			c.Why += fmt.Sprintf(" %d of %d deliveries were checked: for the others the leader may have changed in between.", l.certain, l.acquisitions)
		}
	}
}

// foreign records that a reader has reached a record of the user's program. A record of the workload that is
// damaged beyond recognition ends up here too, and is then reported as missing.
func (l *recorder) foreign(r *reader, p lin.Partition, record *kgo.Record, from int64) {
	defer l.observe()()
	if r.shares {
		return // it has no position to keep up
	}
	l.arrives(r, p, from, record.Offset)
	m := lin.Marker{ProducerID: record.ProducerID, Epoch: record.ProducerEpoch}
	l.MarkerRead(history.Marker{Marker: m, Reader: r.number, Partition: p, Offset: record.Offset, Fetched: l.Now()})
}
