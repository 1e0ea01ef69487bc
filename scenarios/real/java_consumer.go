package real

import (
	"context"
	"errors"
	"fmt"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/scenarios/internal/kafkajvm"
)

// javaMember runs a KafkaConsumer from one time to another, as member runs franz-go. It
// returns when the consumer is to be started again.
func (w *workload) javaMember(ctx context.Context, app *application, from, to time.Duration) time.Duration {
	if !sleep(ctx, from-w.recorder.now()) {
		return to
	}
	app.reader.rewinds()
	life := w.lives.begin(ctx, app.name)
	defer w.lives.leave(app.name)
	// A call is abandoned only by a kill or at the end of the run: close would commit the
	// records of an abandoned poll, which the application never saw.
	calls, cancel := context.WithCancel(life)
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	consumer, err := w.java.of(app.name).NewConsumer(calls, w.consumerProperties(app), app.group.Topics)
	if err != nil && calls.Err() == nil {
		w.java.fail(fmt.Errorf("make the KafkaConsumer %s: %w", app.name, explained(err)))
		return to
	}
	feed := &javaFeed{workload: w, reader: app.reader, since: w.recorder.now()}
	for err == nil && w.recorder.now() < to {
		err = w.pollOnce(calls, consumer, app, feed, to)
	}
	if life.Err() != nil {
		return w.recorder.now() // another process takes its place
	}
	_ = consumer.Close(calls) // Java logs what goes wrong on the way out
	return to
}

// pollOnce polls, processes and commits. An exception is counted and the application goes on;
// an error means that the process or the run has ended.
func (w *workload) pollOnce(ctx context.Context, consumer *kafkajvm.Consumer, app *application, feed *javaFeed, to time.Duration) error {
	group, now := app.group, w.recorder.now()
	if stall := stallOf(group, now); stall > 0 {
		sleep(ctx, min(stall, to-now))
		return ctx.Err()
	}
	polled, err := consumer.Poll(ctx, max(time.Millisecond, min(untilStall(group, now), to-now)))
	feed.add(ctx, &polled)
	if err != nil {
		sleep(ctx, exceptionPause)
		return w.survive("consume", err)
	}
	sleep(ctx, time.Duration(len(polled.Records))*group.ProcessingTime)
	if len(polled.Records) > 0 && !group.Settings.EnableAutoCommit && ctx.Err() == nil {
		return w.survive("commit", consumer.CommitSync(ctx))
	}
	return ctx.Err()
}

// exceptionPause keeps a poll that throws at once from spinning.
const exceptionPause = 100 * time.Millisecond

// survive counts a Java exception, and returns any other error.
func (w *workload) survive(what string, err error) error {
	if e := (*kafkajvm.Exception)(nil); errors.As(err, &e) {
		w.recorder.callFailed(what, e)
		return nil
	}
	return err
}

func (w *workload) consumerProperties(app *application) []kafkajvm.Property {
	group := app.group
	out := append(w.javaProperties(app.name, group.ClientID(), group.Config), kafkajvm.Property{Name: "group.id", Value: group.Group})
	if group.Racks {
		out = append(out, kafkajvm.Property{Name: "client.rack", Value: app.zone})
	}
	if group.InstanceIDs {
		out = append(out, kafkajvm.Property{Name: "group.instance.id", Value: app.name})
	}
	return out
}

// javaFeed puts the polls of one KafkaConsumer into the history. Java shows less than
// franz-go: no markers, no producer ids, no log start, and not who served a record.
type javaFeed struct {
	*workload
	reader *reader
	since  time.Duration // when the consumer was made: no fetch of it is older
}

func (f *javaFeed) add(ctx context.Context, polled *kafkajvm.Polled) {
	f.reader.forget(f.workload, polled.Moved)
	for _, generation := range polled.Generations {
		f.recorder.rebalanced(f.reader.group, generation)
	}
	for _, r := range polled.Records {
		p := lin.Partition{Topic: f.topic(r.Topic), Index: r.Partition}
		i, err := readRecord(r, p)
		if err != nil {
			f.recorder.broken(f.reader, p, r.Offset, err.Error())
			continue
		}
		d := &delivery{identity: i, offset: r.Offset, from: f.reach(ctx, p, r.Offset, r.Offset+1), producer: -1}
		if f.inTransaction(i.id) {
			d.producer = 0 // only the final read needs the real id
		}
		// A replica number that no other record has keeps the compaction checker from comparing replicas.
		d.seen = lin.Seen{AskedMillis: f.since.Milliseconds(), FetchedMillis: f.recorder.now().Milliseconds(), Replica: -1 - r.Offset}
		f.recorder.delivered(f.reader, d)
	}
	for _, next := range polled.Positions {
		f.reach(ctx, lin.Partition{Topic: f.topic(next.Topic), Index: next.Partition}, next.Offset, next.Offset)
	}
}

// reach moves the reader to next by way of offset, and returns where the checkers are to
// think that it was before offset.
func (f *javaFeed) reach(ctx context.Context, p lin.Partition, offset, next int64) (from int64) {
	from = f.reader.moves(p, next-1)
	topic := &f.scenario.Topics[p.Topic]
	switch {
	case from == offset:
	case f.scenario.Transactional(topic.Name):
		f.recorder.skipped(f.reader, p, from, offset)
		return offset
	case from >= 0 && from < offset && !topic.Compacted():
		// Retention may explain the jump. If it does not, the checker reports it.
		if starts, err := f.list(ctx, f.admin, -2, uncommitted); err == nil {
			f.recorder.logStart(p, starts[p])
		}
	}
	return from
}

// inTransaction reports whether the producer of a record uses transactions.
func (f *javaFeed) inTransaction(id lin.BatchID) bool {
	number := int64(id >> idShift)
	for i := range f.scenario.Workload.Producers {
		group := &f.scenario.Workload.Producers[i]
		if number -= group.Count; number <= 0 {
			return group.Transaction.Every > 0
		}
	}
	return true // the copy of a consumer with copy_to
}

// skipped records that a reader moved to an offset without being delivered what lies before
// it. The final read must find only markers and aborted records there.
func (l *recorder) skipped(r *reader, p lin.Partition, from, to int64) {
	defer l.observe()()
	l.arrives(&reader{number: r.number, group: r.group, earliest: r.earliest, committed: true}, p, from, to)
}
