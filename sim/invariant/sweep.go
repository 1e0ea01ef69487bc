package invariant

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

// Sweep looks at every replica of every running broker, touched or not, and
// compares replicas with each other. The checker does so every SweepEvery events;
// the runner does it at the end.
func (c *Checker) Sweep() {
	c.nextSweep = c.steps + c.cfg.SweepEvery
	for _, n := range c.nodes {
		if n.process == nil || n.Controller || n.process.Partitions() == nil {
			continue
		}
		if image := n.process.Image(); image != n.image {
			c.brokerImage(n, image)
		}
		m := n.process.Partitions()
		for _, p := range m.Partitions() {
			c.look(n, m, p)
		}
	}
	c.prune()
	for _, l := range c.ledgers {
		c.membersHold(l)
		c.epochCaches(l)
		c.sweepTiers(l)
	}
}

// prune forgets deleted topics once no running broker has them.
func (c *Checker) prune() {
	kept := c.ledgers[:0]
	for _, l := range c.ledgers {
		if l.gone && !c.held(l) {
			delete(c.byTopic, ledgerKey{l.id, l.key.Index})
			if c.named(l.key.Topic, l.key.Index) == l {
				c.setNamed(l.key, nil)
			}
			continue
		}
		kept = append(kept, l)
	}
	clear(c.ledgers[len(kept):])
	c.ledgers = kept
}

func (c *Checker) held(l *ledger) bool {
	return slices.ContainsFunc(c.nodes, func(n *nodeState) bool { return c.replicaOf(l, n) != nil })
}

// replicaOf returns a running broker's replica, or nil.
func (c *Checker) replicaOf(l *ledger, n *nodeState) *partition.Partition {
	if n.process == nil || n.Controller || n.process.Partitions() == nil {
		return nil
	}
	if p := n.process.Partitions().Get(l.key); p != nil && p.TopicID() == l.id {
		return p
	}
	return nil
}

// epochsCompared bounds how many epochs of a partition a sweep compares.
const epochsCompared = 16

// epochCaches: below the least high watermark two replicas agree on which leader
// epoch each offset belongs to, hence on where each epoch begins; with one
// content per offset and epoch, that makes the replicas equal. Replicas that do
// not act, or whose disk was corrupted, or that still hold what an unclean
// election undid, are left out, and so is whatever lies below a log start.
func (c *Checker) epochCaches(l *ledger) {
	if c.quorumVoid {
		return
	}
	var first *partition.Partition
	var firstName string
	for _, r := range l.replicas {
		n := r.node
		p := c.comparable(l, n)
		if p == nil {
			continue
		}
		if first == nil {
			first, firstName = p, n.Name
			continue
		}
		c.checks++
		a, b := replicaSide{firstName, first.Log()}, replicaSide{n.Name, p.Log()}
		c.compareEpochs(l, a, b)
		c.sameProducers(l, a, b)
	}
}

// comparable returns a replica whose committed part is the partition's, or nil.
func (c *Checker) comparable(l *ledger, n *nodeState) *partition.Partition {
	p := c.replicaOf(l, n)
	if p == nil || !n.acts || n.corrupted || !p.Log().Usable() || p.LeaderEpoch() < l.floor {
		return nil
	}
	// After an unclean election only the new ISR is known to be reconciled.
	if l.floor > 0 && !slices.Contains(p.ISR(), n.ID) {
		return nil
	}
	return p
}

// replicaLog is what is compared of a log; *log.Log has it.
type replicaLog interface {
	StartOffset() int64
	HighWatermark() int64
	AppendEnd() int64
	EpochAt(offset int64) int32
	EpochStart(epoch int32) (int64, bool)
	Producers() []log.Producer
}

var _ replicaLog = (*log.Log)(nil)

type replicaSide struct {
	name string
	log  replicaLog
}

// sameProducers: replicas with all the records that there have been know the same producers, and
// the same transactions to be open. Either may lead next, and has to tell duplicates.
func (c *Checker) sameProducers(l *ledger, a, b replicaSide) {
	end := a.log.AppendEnd()
	if c.cfg.ProducersExpire || l.compact || max(a.log.StartOffset(), b.log.StartOffset()) > 0 ||
		b.log.AppendEnd() != end || min(a.log.HighWatermark(), b.log.HighWatermark()) < end {
		return
	}
	if producersOf(a.log.Producers()) != producersOf(b.log.Producers()) {
		c.violated(ruleProducers, l, "%s and %s have the same records up to %d, but different producer sequences or transactions",
			a.name, b.name, end)
	}
}

func (c *Checker) compareEpochs(l *ledger, a, b replicaSide) {
	low := max(a.log.StartOffset(), b.log.StartOffset())
	at := min(a.log.HighWatermark(), b.log.HighWatermark()) - 1
	for range epochsCompared {
		if at < low {
			return
		}
		x, y := a.log.EpochAt(at), b.log.EpochAt(at)
		if x < 0 || y < 0 {
			return
		}
		xs, _ := a.log.EpochStart(x)
		ys, _ := b.log.EpochStart(y)
		xs, ys = max(xs, low), max(ys, low)
		if x == y && l.compact && (xs > ys && a.log.EpochAt(xs-1) < 0 || ys > xs && b.log.EpochAt(ys-1) < 0) {
			mark.Hit("first-epoch-behind-a-gap") // a replica that copied a compacted log knows no earlier offset
			return
		}
		if x != y || xs != ys {
			c.violated(ruleEpochCaches, l, "offset %d is of leader epoch %d (from %d) on %s, of %d (from %d) on %s",
				at, x, xs, a.name, y, ys, b.name)
			return
		}
		at = xs - 1
	}
}
