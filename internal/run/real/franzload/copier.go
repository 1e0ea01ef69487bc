package franzload

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/run/real/load"
)

// copier writes what a member of a group is given to another topic, in the transaction that
// commits its offsets, as Kafka Streams does with exactly_once_v2 (KIP-447).
type copier struct {
	*Library
	sender   *load.Sender
	spec     load.ProducerSpec
	reader   *journal.Reader
	session  *kgo.GroupTransactSession
	patience time.Duration // max.poll.interval.ms
}

func (l *Library) newCopier(spec load.ConsumerSpec) *copier {
	c := &copier{Library: l, reader: spec.Reader, patience: time.Duration(spec.Group.Settings.MaxPollIntervalMillis) * time.Millisecond}
	c.sender, c.spec = l.NewCopySender(spec)
	return c
}

// join makes the client that reads and writes.
func (c *copier) join(name string, opts ...kgo.Opt) (*kgo.Client, error) {
	return c.clientBy(func(opts ...kgo.Opt) (*kgo.Client, error) {
		var err error
		if c.session, err = kgo.NewGroupTransactSession(opts...); err != nil {
			return nil, err
		}
		return c.session.Client(), nil
	}, name, slices.Concat(opts, c.reading(), c.producerOptions(c.spec.Group, name))...)
}

// copy is one transaction. If it is not committed, the session goes back to where the group
// has committed, and the member is given the records again.
func (c *copier) copy(ctx context.Context, cl *kgo.Client, fetches kgo.Fetches) error {
	if fetches.NumRecords() == 0 {
		return nil
	}
	// What has begun is ended, unless it takes so long that the group has given the member up.
	ctx, end := context.WithTimeout(context.WithoutCancel(ctx), c.patience)
	defer end()
	if err := c.session.Begin(); err != nil {
		return fmt.Errorf("begin a transaction: %w", err)
	}
	txn := c.sender.Begin()
	fetches.EachRecord(func(r *kgo.Record) {
		if r.Attrs.IsControl() {
			return
		}
		c.Journal.Copied(c.reader, c.sender.NextID(), c.Partition(r.Topic, r.Partition), r.Offset)
		c.sender.Send(ctx, load.Outgoing{
			Client: producer{cl, c.spec.Group.Topic}, Intended: c.Journal.Now(), Transaction: txn,
			Bytes: cmp.Or(int(c.spec.Group.MessageSize), len(r.Value)),
		})
	})
	err := cl.Flush(ctx)
	if err == nil {
		c.sender.Wait()
	}
	commit := err == nil && !txn.Failed()
	if commit {
		c.Journal.CommitRequested(txn.First)
	}
	// End waits for a heartbeat, and that for a rebalance that has begun. It aborts then.
	c.session.Client().AllowRebalance()
	committed, err := c.session.End(ctx, kgo.TransactionEndTry(commit))
	if committed {
		c.Journal.TransactionEnded(txn.First, journal.Committed)
		return nil
	}
	c.Journal.TransactionEnded(txn.First, journal.GivenUp)
	c.reader.ForgetAll()
	return err
}
