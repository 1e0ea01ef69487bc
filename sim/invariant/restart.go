package invariant

import (
	"slices"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/broker/log"
)

// death is how a broker's process ended, until its logs are recovered again.
type death struct {
	dark  bool // power was lost: what was not synced may be gone
	clean bool // the logs had been closed in order
}

// remembrance is what a log knew when its process ended that no view shows.
type remembrance struct {
	producers uint64 // see producersOf
	known     bool
}

// died takes leave of a broker's process.
func (c *Checker) died(n *nodeState, process *broker.Node) {
	if process == nil || n.Controller || process.Logs() == nil {
		return
	}
	if !n.recovered { // it ended while it recovered: what had been before still counts
		n.death.clean = false
		return
	}
	n.recovered, n.opened = false, n.life
	n.death.clean = process.Logs().Stopped()
	for _, g := range process.Logs().Logs() {
		if l := c.named(g.Partition().Topic, g.Partition().Index); l != nil && l.id == g.TopicID() && !c.cfg.ProducersExpire {
			l.on(n).left = remembrance{producersOf(g.Producers()), true}
		}
	}
}

// comesBack holds the logs that a broker has recovered against what they were when it
// was last seen, before a leader can have changed them.
func (c *Checker) comesBack(n *nodeState, process *broker.Node) {
	logs := process.Logs()
	n.recovered = true
	how := n.death
	n.death = death{}
	if n.opened == 0 || n.unsound {
		return
	}
	for _, l := range c.ledgers {
		if !l.has(n) {
			continue
		}
		r := l.on(n)
		if r.life != n.opened || r.removed || !r.view.usable {
			continue // a stray, or cut or created anew when the process ended
		}
		if unassigned(process, l) || mayBeOffline(logs, l) {
			continue
		}
		c.checks++
		v := restored{producers: noProducers} // its directory may have been on its way
		if g := logs.Furthest(l.key, l.id); g != nil {
			v = restored{start: g.StartOffset(), end: g.EndOffset(), hw: g.HighWatermark(), producers: producersOf(g.Producers())}
		}
		how := how
		how.clean = how.clean && r.offline.life != n.opened // a shutdown does not close the logs of a failed directory
		c.survives(r, how, v)
	}
}

// unassigned reports whether the metadata that a broker acts upon gives it no replica of a
// partition. With Kafka's behavior a broker has caught up before it recovers, and deletes
// such a log in the step in which its recovery ends.
func unassigned(process *broker.Node, l *ledger) bool {
	image := process.Image()
	if image.Offset < 0 {
		return false
	}
	topic := image.Topic(l.key.Topic)
	return topic == nil || topic.ID != l.id || int(l.key.Index) >= len(topic.Partitions) ||
		!slices.Contains(topic.Partitions[l.key.Index].Replicas, process.ID())
}

// restored is a log after its recovery.
type restored struct {
	start, hw, end int64
	producers      uint64
}

// survives: a process that ends takes nothing with it that was written, a power loss
// nothing that was synced; and a log that was closed in order is opened as it was. Logs
// that know the same records know the same producers, unless some of them may have left
// with records that are gone.
func (c *Checker) survives(r *replica, how death, v restored) {
	l, n, was := r.ledger, r.node, &r.view
	least, what := was.end, "written"
	if how.dark && !how.clean {
		least, what = was.flushed, "synced"
	}
	switch {
	case v.end < least:
		c.violated(ruleSurvives, l, "%s recovered its log up to %d, but had %s it up to %d", n.Name, v.end, what, least)
	case how.clean && (v.end != was.appendEnd || v.start < was.start || v.hw < was.hw):
		c.violated(ruleSurvives, l, "%s closed its log cleanly with offsets %d to %d, committed up to %d, but reopened it "+
			"with %d to %d, committed up to %d",
			n.Name, was.start, was.appendEnd, was.hw, v.start, v.end, v.hw)
	case r.left.known && v.end == was.end && v.end == was.appendEnd && (how.clean || v.start == 0 && !l.compact) && v.producers != r.left.producers:
		c.violated(ruleProducers, l, "%s recovered its log to the same end offset %d, but with different producer sequences", n.Name, v.end)
	}
	r.left = remembrance{}
}

// cutBack: a log that has been truncated forgets with the batches that it knew them, or
// it would acknowledge a batch as a duplicate that nobody has.
func (c *Checker) cutBack(r *replica, v *view, producers []log.Producer) {
	for i := range producers {
		if p := &producers[i]; p.LastOffset >= v.appendEnd {
			c.violated(ruleProducers, r.ledger, "%s truncated its log to %d, but still tracks a batch of producer %d at %d",
				r.node.Name, v.appendEnd, p.ID, p.LastOffset)
			return
		}
	}
}

// noProducers is the digest of none.
const noProducers uint64 = 14695981039346656037

// producersOf is a digest of the producers that a log knows, and of what they have open.
func producersOf(list []log.Producer) uint64 {
	h := noProducers
	for _, p := range list {
		for _, x := range [...]uint64{uint64(p.ID), uint64(p.Epoch), uint64(p.LastSequence), uint64(p.LastOffset), uint64(p.CoordinatorEpoch), uint64(p.TxnStart)} {
			h = (h ^ x) * 1099511628211
			h ^= h >> 29
		}
	}
	return h
}
