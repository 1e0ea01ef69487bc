package javaload

import (
	"context"
	"errors"
	"fmt"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/scenarios/internal/journal"
	"github.com/windtunnel/windtunnel/scenarios/internal/kafkajvm"
	"github.com/windtunnel/windtunnel/scenarios/internal/load"
	"github.com/windtunnel/windtunnel/scenarios/internal/realadmin"
	"github.com/windtunnel/windtunnel/scenarios/internal/wait"
)

// consumer implements load.Consumer with a KafkaConsumer. Java shows less than franz-go: no markers, no producer ids, no
// log start, and not which broker served a record.
type consumer struct {
	*Library
	spec  load.ConsumerSpec
	since time.Duration // when the current KafkaConsumer was made: no fetch of it is older
}

// NewConsumer implements load.Library.
func (l *Library) NewConsumer(spec load.ConsumerSpec) load.Consumer {
	if !inJava(spec.Group) {
		return l.Others.NewConsumer(spec)
	}
	return &consumer{Library: l, spec: spec}
}

func (c *consumer) Run(s load.Session) (again time.Duration) {
	// A call is abandoned only by a kill or at the end of the run: close would commit the
	// records of an abandoned poll, which the application never saw.
	calls, cancel := context.WithCancel(s.Life)
	defer cancel()
	defer context.AfterFunc(s.Run, cancel)()
	client, err := c.of(c.spec.Name).NewConsumer(calls, c.consumerProperties(), c.spec.Group.Topics)
	if err != nil && calls.Err() == nil {
		c.fail(fmt.Errorf("make the KafkaConsumer %s: %w", c.spec.Name, explained(err)))
		return s.Until
	}
	c.since = c.Journal.Now()
	for err == nil && c.Journal.Now() < s.Until {
		err = c.pollOnce(calls, client, s.Until)
	}
	if s.Life.Err() == nil {
		_ = client.Close(calls) // Java logs what goes wrong on the way out
	}
	return s.Until
}

func (c *consumer) consumerProperties() []kafkajvm.Property {
	group := c.spec.Group
	out := append(c.properties(c.spec.Name, group.ClientID(), group.Config), kafkajvm.Property{Name: "group.id", Value: group.Group})
	if group.Racks {
		out = append(out, kafkajvm.Property{Name: "client.rack", Value: c.spec.Zone})
	}
	if group.InstanceIDs {
		out = append(out, kafkajvm.Property{Name: "group.instance.id", Value: c.spec.Name})
	}
	return out
}

// pollOnce polls, processes and commits. An exception is counted and the application goes on;
// an error means that the process or the run has ended.
func (c *consumer) pollOnce(ctx context.Context, client *kafkajvm.Consumer, to time.Duration) error {
	group, now := c.spec.Group, c.Journal.Now()
	if stall := load.StallOf(group, now); stall > 0 {
		wait.Sleep(ctx, min(stall, to-now))
		return ctx.Err()
	}
	polled, err := client.Poll(ctx, max(time.Millisecond, min(load.UntilStall(group, now), to-now)))
	c.record(ctx, &polled)
	if err != nil {
		wait.Sleep(ctx, exceptionPause)
		return c.survive("consume", err)
	}
	wait.Sleep(ctx, time.Duration(len(polled.Records))*group.ProcessingTime)
	if len(polled.Records) > 0 && !group.Settings.EnableAutoCommit && ctx.Err() == nil {
		return c.survive("commit", client.CommitSync(ctx))
	}
	return ctx.Err()
}

// exceptionPause keeps a poll that throws at once from spinning.
const exceptionPause = 100 * time.Millisecond

// survive counts a Java exception, and returns any other error.
func (c *consumer) survive(what string, err error) error {
	if e := (*kafkajvm.Exception)(nil); errors.As(err, &e) {
		c.Journal.CallFailed(what, e)
		return nil
	}
	return err
}

// record writes a poll to the journal.
func (c *consumer) record(ctx context.Context, polled *kafkajvm.Polled) {
	reader := c.spec.Reader
	c.Forget(reader, polled.Moved)
	for _, generation := range polled.Generations {
		c.Journal.Rebalanced(c.spec.Group.Group, generation)
	}
	for _, r := range polled.Records {
		p := c.Partition(r.Topic, r.Partition)
		sent, err := load.Decode(r, p)
		if err != nil {
			c.Journal.Corrupt(reader, p, r.Offset, err.Error())
			continue
		}
		c.explainJump(ctx, p, r.Offset)
		d := &journal.Delivery{Record: sent, Offset: r.Offset, ProducerID: -1}
		if c.inTransaction(sent.ID) {
			d.ProducerID = 0 // only the final read needs the real id
		}
		// A replica number that no other record has keeps the compaction checker from comparing replicas.
		d.Seen = lin.Seen{AskedMillis: c.since.Milliseconds(), FetchedMillis: c.Journal.Now().Milliseconds(), Replica: -1 - r.Offset}
		c.Journal.Delivered(reader, d)
	}
	for _, next := range polled.Positions {
		p := c.Partition(next.Topic, next.Partition)
		c.explainJump(ctx, p, next.Offset)
		reader.Seek(p, next.Offset)
	}
}

// explainJump writes to the journal what may have taken the reader from its position to another offset.
func (c *consumer) explainJump(ctx context.Context, p lin.Partition, offset int64) {
	from, topic := c.spec.Reader.Position(p), &c.Scenario.Topics[p.Topic]
	switch {
	case from == offset:
	case c.Scenario.Transactional(topic.Name):
		c.Journal.Skipped(c.spec.Reader, p, offset)
	case from >= 0 && from < offset && !topic.Compacted():
		// Retention may explain the jump. If it does not, the checker reports it.
		if starts, err := c.Admin.ListOffsets(ctx, realadmin.LogStart); err == nil {
			c.Journal.LogStarts(p, starts[p])
		}
	}
}

// inTransaction reports whether the producer of a record uses transactions.
func (c *consumer) inTransaction(id lin.BatchID) bool {
	index := int64(journal.ProducerOf(id))
	for i := range c.Scenario.Workload.Producers {
		group := &c.Scenario.Workload.Producers[i]
		if index -= group.Count; index < 0 {
			return group.Transaction.Every > 0
		}
	}
	return true // the copy of a consumer with copy_to
}
