package simcluster

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// This file connects what an application does after a delivery: its work, its sink and its changelog.

// bootApplication returns the next process of a consumer.
func (c *Cluster) bootApplication(h *Host, identity client.Identity) (process edge.Machine) {
	if c.Plan.Workload.Consumers[h.Entry].CopyTo == "" {
		process = client.NewConsumer(c.ConsumerConfig(h, identity))
	} else {
		process = client.NewCopier(c.copierConfig(h, identity))
		c.replaceProducer(c.copierNumber(h), client.ProducerOf(process))
	}
	if p := client.ChangelogProducerOf(process); p != nil {
		c.replaceProducer(c.changelogNumber(h), p)
	}
	return process
}

// changelogNumber numbers the producers of changelogs, behind those of the consumers that copy.
func (c *Cluster) changelogNumber(h *Host) int32 { return c.copierNumber(h) + int32(len(c.Consumers)) }

// countProducers is how many numbers the producers of the workload need.
func (c *Cluster) countProducers() int {
	if slices.ContainsFunc(c.Plan.Workload.Consumers, func(entry spec.Consumer) bool { return entry.WritesChangelog() }) {
		return len(c.Producers) + 2*len(c.Consumers)
	}
	return len(c.Producers) + len(c.Consumers)
}

func (c *Cluster) configureWork(h *Host, out *client.ConsumerConfig) {
	entry := &c.Plan.Workload.Consumers[h.Entry]
	if c.History.GroupOf(h.Number).FinishesLater {
		out.Work = workObserver{c.History}
	}
	if s := entry.Sink; s != nil {
		out.Sink = &client.SinkConfig{
			FlushEvery: s.FlushEvery, FlushRecords: s.FlushRecords, FlushTime: s.FlushTime, CommitsEarly: entry.CommitsEarly(),
		}
	}
	if number := c.changelogNumber(h); entry.WritesChangelog() {
		out.State.Writes = &client.ChangelogWrites{
			Index: number, Observer: c.ProducerObserver(number), RecordBytes: int(entry.State.MessageSize), UpdatesPPM: int64(entry.State.Updates),
			TransactionTimeout: entry.StateTransactionTimeout(),
		}
	}
}

// changelogsWritten reports whether no living member has changes of its state left to write.
func (c *Cluster) changelogsWritten() bool {
	return !slices.ContainsFunc(c.Consumers, func(h netsim.HostID) bool {
		member := client.ConsumerOf(c.World.Machine(h))
		return member != nil && member.HasUnwrittenState()
	})
}

// abandonWork records what the application of a process that ends leaves undone.
func (c *Cluster) abandonWork(h netsim.HostID) {
	process := c.World.Machine(h)
	if member := client.ConsumerOf(process); member != nil {
		member.AbandonWork(c.World.Now())
	}
	if p := client.ChangelogProducerOf(process); p != nil {
		for _, b := range p.Undecided() {
			c.History.Orphaned(c.Observer.datedBatchOf(b), b.Attempts > 0)
		}
	}
}

// changelogView implements client.ChangelogView.
type changelogView struct {
	history *history.History
	topic   int32
}

func (v changelogView) current() *history.Topic {
	t := &v.history.Topics[v.topic]
	if t.Deleted > 0 {
		return &v.history.Topics[t.Next]
	}
	return t
}

func (v changelogView) Partitions() int32    { return int32(v.current().Existing) }
func (v changelogView) End(task int32) int64 { return v.current().Partitions[task].AckedEnd }

// workObserver implements client.WorkObserver.
type workObserver struct{ history *history.History }

func (o workObserver) Finished(reader int32, records client.Origin) {
	o.history.WorkFinished(reader, at(records.TopicPartition), offsetsOf(records))
}

func (o workObserver) Abandoned(reader int32, records client.Origin) {
	o.history.WorkAbandoned(reader, at(records.TopicPartition), offsetsOf(records))
}

func offsetsOf(records client.Origin) history.Offsets {
	return history.Offsets{From: records.Offset, To: records.Offset + int64(records.Count)}
}
