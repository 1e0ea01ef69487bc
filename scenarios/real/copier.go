package real

import (
	"context"
	"errors"
	"fmt"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/history"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// copier writes what a member of a group is given to another topic, in the transaction that
// commits its offsets, as Kafka Streams does with exactly_once_v2 (KIP-447).
type copier struct {
	*producer
	reader   *reader
	session  *kgo.GroupTransactSession
	patience time.Duration // max.poll.interval.ms
}

// newCopier numbers its producer behind those of the scenario.
func (w *workload) newCopier(group *scenarios.Consumer, name string, r *reader) *copier {
	number := int(r.number) + 1
	for i := range w.scenario.Workload.Producers {
		number += int(w.scenario.Workload.Producers[i].Count)
	}
	as := &scenarios.Producer{Name: group.Name, Topic: group.CopyTo, MessageSize: scenarios.CopyBytes, Keys: w.scenario.CopyKeys(group), Settings: group.CopyProducer()}
	as.Settings.TransactionalID = name
	return &copier{producer: w.newProducer(as, name, number, 0), reader: r, patience: time.Duration(group.Settings.MaxPollIntervalMillis) * time.Millisecond}
}

// join makes the client that reads and writes.
func (c *copier) join(name string, opts ...kgo.Opt) (cl *kgo.Client, err error) {
	cl, err = c.clientBy(func(opts ...kgo.Opt) (*kgo.Client, error) {
		var err error
		if c.session, err = kgo.NewGroupTransactSession(opts...); err != nil {
			return nil, err
		}
		return c.session.Client(), nil
	}, name, append(append(opts, c.reading()...), c.options...)...)
	c.client = cl
	return cl, err
}

// copy is one transaction. If it is not committed, the session goes back to where the group
// has committed, and the member is given the records again.
func (c *copier) copy(ctx context.Context, _ *kgo.Client, fetches kgo.Fetches) error {
	if fetches.NumRecords() == 0 {
		return nil
	}
	// What has begun is ended, unless it takes so long that the group has given the member up.
	ctx, end := context.WithTimeout(context.WithoutCancel(ctx), c.patience)
	defer end()
	if err := c.session.Begin(); err != nil {
		return fmt.Errorf("begin a transaction: %w", err)
	}
	c.txn = &transaction{first: c.nextID()}
	c.recorder.begun(c.txn.first)
	fetches.EachRecord(func(r *kgo.Record) {
		if r.Attrs.IsControl() {
			return
		}
		c.recorder.copy(c.reader, c.nextID(), lin.Partition{Topic: c.workload.topic(r.Topic), Index: r.Partition}, r.Offset)
		c.offer(ctx, c.recorder.now(), nil)
	})
	err := c.client.Flush(ctx)
	if err == nil {
		c.pending.Wait()
	}
	commit := err == nil && !c.txn.failed.Load()
	if commit {
		c.recorder.commitAsked(c.txn.first)
	}
	// End waits for a heartbeat, and that for a rebalance that has begun. It aborts then.
	c.session.Client().AllowRebalance()
	committed, err := c.session.End(ctx, kgo.TransactionEndTry(commit))
	if committed {
		c.recorder.ended(c.txn.first, true)
		return nil
	}
	c.reader.rewinds()
	return err
}

// copied tells whether groups that copy have committed what was acknowledged, and has the recorder
// know where they stand.
func (w *workload) copied(ctx context.Context, cl *kgo.Client) error {
	stands, left := map[groupPartition]int64{}, int64(0)
	for g := range w.scenario.Workload.Consumers {
		group := &w.scenario.Workload.Consumers[g]
		if group.CopyTo == "" {
			continue
		}
		offsets, err := kadm.NewClient(cl).FetchOffsets(kadm.RequireStable(ctx), group.Group)
		if err = errors.Join(err, offsets.Error()); err != nil {
			return fmt.Errorf("fetch the offsets of %s: %w", group.Group, err)
		}
		for _, topic := range group.Topics {
			t := w.topic(topic)
			for p := range int32(w.scenario.PartitionsAtEnd(&w.scenario.Topics[t])) {
				o, _ := offsets.Lookup(topic, p)
				at := max(0, o.At) // without a commit it stands at the start
				stands[groupPartition{group.Group, history.At(t, p)}] = at
				if group.StopAt == 0 {
					left += w.recorder.behind(lin.Partition{Topic: t, Index: p}, at)
				}
			}
		}
	}
	w.recorder.copiersCommitted(stands)
	if left > 0 {
		return fmt.Errorf("groups have not copied %d records", left)
	}
	return nil
}
