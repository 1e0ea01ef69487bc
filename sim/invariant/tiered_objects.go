package invariant

import (
	"iter"
	"slices"

	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// CompareStore checks at the end of a run that the object store has every remote offset and no forgotten object. It reads the newest
// remote segments of each partition, and about maxBytes in all.
func (c *Checker) CompareStore(maxBytes int64) {
	if c.cfg.Store == nil {
		return
	}
	tiered := lists.Filter(c.ledgers, func(l *ledger) bool {
		t, _ := c.tiersOf(l)
		return t != nil
	})
	for _, l := range tiered {
		t, p := c.tiersOf(l)
		budget := maxBytes / int64(len(tiered))
		for _, run := range slices.Backward(c.retained(t, remoteOffsets(p))) {
			if budget > 0 && !l.isCorrupted() {
				c.remoteContents(t, run, budget)
			}
			budget -= run.bytes
		}
	}
	for _, key := range c.cfg.Store().Keys() {
		p, id, _ := remotelog.ParseObjectKey(key)
		if catalog, isKnown := c.catalogOf(p); isKnown && !c.hasLostCatalog(p) {
			c.listed(key, catalog.StateOf(id))
		}
	}
}

// listed: an object is in its catalog until it is deleted. No broker would ever delete any other object.
func (c *Checker) listed(key string, state remotelog.State) {
	c.checks++
	if state == remotelog.DeleteFinished {
		c.violated(ruleForgottenObjects, nil, "no broker knows the object %s", key)
	}
}

// remoteContents: an object has whole batches without a gap, in the epochs of the leader's log, and each is the batch that the replicas
// wrote at its offset. Not asserted if a replica's disk was corrupted, because a leader uploads what its disk has.
func (c *Checker) remoteContents(t *tiers, run remoteRun, maxBytes int64) {
	c.checks++
	at, isWhole := run.from, run.bytes <= maxBytes
	run.bytes = min(run.bytes, maxBytes)
	for b := range c.remoteBatches(run) {
		if b.BaseOffset() > at || b.LeaderEpoch() != t.log.EpochAt(at) || b.CheckCRC() != nil || t.wroteAnother(b) {
			c.violated(ruleRemoteContents, t.ledger, "%s does not have the batch that was committed at offset %d", run.key, at)
			return
		}
		at = b.NextOffset()
	}
	if isWhole && at < run.to {
		c.violated(ruleRemoteContents, t.ledger, "the batches of %s end at offset %d, and not at %d", run.key, at, run.to)
	}
}

// wroteAnother reports whether a different batch is remembered for the offset and the epoch of a batch.
func (l *ledger) wroteAnother(b record.Batch) bool {
	if l.batches == nil {
		return false
	}
	was := l.slotFor(b.BaseOffset())
	return was.used && was.base == b.BaseOffset() && was.epoch == b.LeaderEpoch() && was.crc != b.CRC()
}

// remoteBatches yields the batches of a run. Each is valid until the next one.
func (c *Checker) remoteBatches(run remoteRun) iter.Seq[record.Batch] {
	return func(yield func(record.Batch) bool) {
		window := make([]byte, min(windowBytes, run.bytes))
		for position := int64(0); position < run.bytes; {
			data := window[:min(int64(len(window)), run.bytes-position)]
			c.cfg.Store().ReadAt(run.key, position, data)
			b, rest := record.Split(data)
			if b == nil && position+int64(len(data)) == run.bytes {
				return
			}
			if b == nil {
				window = make([]byte, 2*len(window))
			}
			for ; b != nil; b, rest = record.Split(rest) {
				position += int64(len(b))
				if b.BaseOffset() >= run.to || b.NextOffset() > run.from && !yield(b) {
					return
				}
			}
		}
	}
}

// visitRemote is the part of Stored that lies in the object store.
func (c *Checker) visitRemote(l *ledger, p *partition.Partition, visit func(record.Batch)) {
	catalog, _ := c.catalogOf(l.partitionID())
	runs, _ := c.findRemote(&tiers{l, p.Log(), catalog}, remoteOffsets(p))
	for _, run := range runs {
		for b := range c.remoteBatches(run) {
			visit(b)
		}
	}
}

// ObsoleteObject returns the key of an object that the brokers have yet to delete, and can delete; or "". It leaves out unfinished
// uploads, which go after 15 minutes, and the segments that an unclean election has cut off, which go with retention.
func (c *Checker) ObsoleteObject() string {
	if c.cfg.Store == nil {
		return ""
	}
	return lists.First(c.cfg.Store().Keys(), func(key string) bool {
		p, id, _ := remotelog.ParseObjectKey(key)
		catalog, _ := c.catalogOf(p)
		s := catalog.Find(id)
		if s == nil || !c.CanTier(p) || c.hasLostCatalog(p) {
			return false
		}
		need := segmentNeed{isDeleted: c.newest.TopicByID(p.Topic) == nil}
		if _, leader := c.currentLeader(c.byTopic[ledgerKey{p.Topic, p.Index}]); leader != nil {
			need.logStart, need.isUntiered = leader.StartOffset(), !leader.Log().Config().Tiering.Enabled
		}
		return need.excludes(s)
	})
}

// segmentNeed says which remote segments a partition still needs. A partition without a leader needs them all.
type segmentNeed struct {
	logStart              int64
	isDeleted, isUntiered bool
}

func (n segmentNeed) excludes(s *remotelog.Segment) bool {
	if s.State == remotelog.CopyStarted {
		return false
	}
	return s.State == remotelog.DeleteStarted || n.isDeleted || n.isUntiered || s.End <= n.logStart
}
