package invariant

import (
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/clock"
)

// Partition names one as clients do who have learned its topic's id.
type Partition struct {
	Topic string
	ID    meta.TopicID // zero is that of the topic which has the name now
	Index int32
}

// of returns a partition's ledger, or nil: a topic that was deleted has its own, whoever has the name now.
func (c *Checker) of(p Partition) *ledger {
	l := c.named(p.Topic, p.Index)
	if l == nil || p.ID == (meta.TopicID{}) || l.id == p.ID {
		return l
	}
	return c.byTopic[ledgerKey{p.ID, p.Index}]
}

// Acked says that a producer has learned that its batch lies at [base,
// base+count). A base below 0 (the broker gave no offset) says nothing.
func (c *Checker) Acked(p Partition, base int64, count int32, acksAll bool, at clock.Instant) {
	l := c.of(p)
	if base < 0 || l == nil || l.resets > 0 || l.unclean || l.gone || c.quorumVoid {
		return
	}
	c.now = at
	c.checks++
	end := base + int64(count)
	if acksAll {
		c.ackCommitted(l, end)
	}
	c.ackReplicated(l, end, acksAll)
}

// ackCommitted: with acks=all a leader answers once its high watermark has
// passed the batch, so the committed end has. Not asserted where unclean election
// is on or the committed end was ever reset: the ack may be older than that; nor once
// the end is not known for sure.
func (c *Checker) ackCommitted(l *ledger, end int64) {
	if end > l.committed && !l.unsure {
		c.violated(ruleAckCommitted, l, "offsets up to %d were acknowledged with acks=all, but only %d is committed", end, l.committed)
	}
}

// ackReplicated: what is acked with acks=all has been on min.insync.replicas
// replicas (as far as there are so many), what is acked with acks=1 on one. A
// replica that has crashed since counts: the ack was right when it was given,
// and may have travelled for long. So does with acks=1 one that has truncated its
// log since, as a leader does that was cut off and has found its successor, or has been
// removed. That enough of them still hold it is memberHolds' matter. Synced counts instead where FlushBeforeAck says so.
func (c *Checker) ackReplicated(l *ledger, end int64, acksAll bool) {
	need, has := 1, 0
	if acksAll && l.reg != nil {
		need = min(l.minISR, len(l.reg.Replicas))
	}
	for i := range l.replicas {
		at := &l.replicas[i].written
		if c.cfg.FlushBeforeAck {
			at = &l.replicas[i].flushed
		}
		if at.peak >= end || !acksAll && at.highest >= end {
			if has++; has >= need {
				return
			}
		}
	}
	if has < need {
		c.violated(ruleAckReplicated, l, "offsets up to %d were acknowledged (acks=all: %t) and are on %d replicas, but %d are required", end, acksAll, has, need)
	}
}

// waits: who has asked for acks=all is answered in the step in which the high watermark
// passes the batch, or in which the replica stops to lead. A producer that is not told has
// to wait for its request.timeout.ms. awaited is the lowest offset that somebody waits for.
func (c *Checker) waits(r *replica, v *view, awaited int64) {
	if v.role != partition.Leader || awaited <= v.hw {
		c.violated(ruleAckDue, r.ledger, "%s %s: the high watermark is %d, but a produce request still waits for %d", v.role, r.node.Name, v.hw, awaited)
	}
}

// GroupCommitted says that the commit of an offset of this partition by a group
// of consumers has succeeded.
func (c *Checker) GroupCommitted(p Partition, offset int64, at clock.Instant) {
	l := c.of(p)
	if l == nil || l.resets > 0 || l.unclean || l.gone || c.quorumVoid {
		return
	}
	c.now = at
	c.checks++
	c.groupOffset(l, offset)
}

// groupOffset: a consumer commits what it has been given, which is below the
// high watermark. Kafka does not check it, so it holds for consumers that do not
// invent offsets, and not after an unclean election.
func (c *Checker) groupOffset(l *ledger, offset int64) {
	if offset > l.committed && !l.unsure {
		c.violated(ruleGroupOffset, l, "a group committed offset %d, but the partition is committed only up to %d", offset, l.committed)
	}
}
