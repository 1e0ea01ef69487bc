package invariant

import (
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// Objects is what the rules read of the object store; *sim.ObjectStore has it.
type Objects interface {
	Keys() []string
	Size(key string) (bytes int64, exists bool)
	ReadAt(key string, off int64, b []byte) int
}

// epochs is what the rules read of a tiered log; *log.Log has it.
type epochs interface {
	EpochAt(offset int64) int32
	EndOffsetForEpoch(epoch int32) (int32, int64)
}

// tiers is the log of a partition's leader, beside the committed catalog of its remote segments.
type tiers struct {
	*ledger
	log     epochs
	catalog remotelog.Catalog
}

// offsets is the range [from, to).
type offsets struct{ from, to int64 }

// remoteRun is offsets of a log that one object holds.
type remoteRun struct {
	offsets
	key   string
	bytes int64 // of all batches in the object
}

func (l *ledger) partitionID() remotelog.PartitionID {
	return remotelog.PartitionID{Topic: l.id, Index: l.key.Index}
}

// currentLeader returns the leader of the newest leader epoch, once that broker knows that it leads.
func (c *Checker) currentLeader(l *ledger) (*nodeState, *partition.Partition) {
	if l == nil || l.reg == nil || l.gone || c.quorumVoid || c.server(l.reg.Leader) == nil {
		return nil, nil
	}
	n := c.server(l.reg.Leader)
	p := c.replicaOf(l, n)
	if p == nil || !n.acts || p.LeaderEpoch() != l.reg.LeaderEpoch || !p.Log().Usable() {
		return nil, nil
	}
	return n, p
}

// shardOf returns the partition of __remote_log_metadata that has a catalog, or nil.
func (c *Checker) shardOf(p remotelog.PartitionID) *ledger {
	topic := c.newest.Topic(remotelog.Topic)
	if topic == nil {
		return nil
	}
	return c.named(remotelog.Topic, p.Shard(len(topic.Partitions)))
}

func (c *Checker) catalogOf(p remotelog.PartitionID) (catalog remotelog.Catalog, isKnown bool) {
	n, _ := c.currentLeader(c.shardOf(p))
	if n == nil {
		return nil, false
	}
	return n.process.RemoteCatalog(p)
}

// CanTier reports whether a partition's catalog takes writes. Without those, no segment is uploaded and none expires.
func (c *Checker) CanTier(p remotelog.PartitionID) bool {
	_, coordinator := c.currentLeader(c.shardOf(p))
	return coordinator != nil && !coordinator.UnderMinISR() && !c.shardOf(p).isCorrupted()
}

func (l *ledger) isCorrupted() bool {
	return slices.ContainsFunc(l.replicas, func(r *replica) bool { return r.node.corrupted })
}

// hasLostCatalog reports whether faults have destroyed committed records of the partition that has a catalog.
func (c *Checker) hasLostCatalog(p remotelog.PartitionID) bool {
	shard := c.shardOf(p)
	return shard != nil && (shard.hasLost || shard.isCorrupted())
}

// tiersOf returns nil unless a partition's leader has a complete catalog. Until then its log start may be stale.
func (c *Checker) tiersOf(l *ledger) (*tiers, *partition.Partition) {
	if c.cfg.Store == nil {
		return nil, nil
	}
	_, p := c.currentLeader(l)
	if p == nil || !p.Log().Config().Tiering.Enabled || !p.Log().Remote().IsComplete() {
		return nil, nil
	}
	catalog, isKnown := c.catalogOf(l.partitionID())
	if !isKnown {
		return nil, nil
	}
	return &tiers{l, p.Log(), catalog}, p
}

func remoteOffsets(p *partition.Partition) offsets {
	return offsets{p.StartOffset(), p.Log().LocalStartOffset()}
}

// sweepTiers checks all remote offsets once in each leader epoch. A partition can have many thousands of objects.
func (c *Checker) sweepTiers(l *ledger) {
	if t, p := c.tiersOf(l); t != nil && l.tiersChecked <= p.LeaderEpoch() {
		l.tiersChecked = p.LeaderEpoch() + 1
		c.retained(t, remoteOffsets(p))
	}
}

// deletesLocally checks the offsets that a leader is about to delete from its disk.
func (c *Checker) deletesLocally(n *nodeState, e *edge.Effects) {
	for i := range e.Disk {
		name, isLocalStart := strings.CutSuffix(e.Disk[i].Path, remotelog.LocalStartSuffix)
		if !isLocalStart || e.Disk[i].Kind != edge.OpOpen {
			continue
		}
		key, _ := segmentOf(name + ".log")
		start, err := strconv.ParseInt(name[strings.IndexByte(name, '/')+1:], 10, 64)
		if t, p := c.tiersOf(c.named(key.Topic, key.Index)); err == nil && t != nil && p.LeaderID() == n.ID {
			c.retained(t, offsets{p.Log().LocalStartOffset(), start})
			c.sweepTiers(t.ledger)
		}
	}
}

// retained: each offset that a leader retains and has not on its disk is in a finished remote segment, in the same leader epoch,
// and that segment's object exists.
func (c *Checker) retained(t *tiers, wanted offsets) []remoteRun {
	c.checks++
	runs, missing := c.findRemote(t, wanted)
	if missing < wanted.to && !c.blameCatalog(t.ledger, missing) {
		c.violated(ruleRetained, t.ledger, "the leader needs offsets %d to %d from the object store, which lacks offset %d of leader epoch %d",
			wanted.from, wanted.to-1, missing, t.log.EpochAt(missing))
	}
	return runs
}

func (c *Checker) blameCatalog(l *ledger, missing int64) bool {
	if !c.hasLostCatalog(l.partitionID()) {
		return false
	}
	c.violated(ruleCatalogKept, l, "the faults have destroyed committed records of %s, so the remote segment with offset %d is lost; "+
		"Apache Kafka loses it too", c.shardOf(l.partitionID()).key, missing)
	return true
}

// SkippedRemote says that a leader has moved its log start past an offset, which no retention explains.
func (c *Checker) SkippedRemote(p *partition.Partition, offset int64) {
	c.blameCatalog(c.ledger(p.Key(), p.TopicID()), offset)
}

// findRemote returns the objects that hold some offsets, up to the first offset that is missing.
func (c *Checker) findRemote(t *tiers, wanted offsets) (runs []remoteRun, missing int64) {
	at := wanted.from
	for _, s := range t.catalog {
		if s.State != remotelog.CopyFinished || s.Base > at {
			continue
		}
		to := min(agreesUntil(t.log, s, at), wanted.to)
		if to <= at {
			continue
		}
		key := remotelog.ObjectKey(t.key.Topic, t.partitionID(), s.SegmentID)
		if size, _ := c.cfg.Store().Size(key); size == s.Bytes+s.TailBytes {
			runs, at = append(runs, remoteRun{offsets{at, to}, key, s.Bytes}), to
		}
	}
	return runs, at
}

// agreesUntil returns the first offset from one on that a segment lacks, or has in another epoch than the log.
func agreesUntil(log epochs, s *remotelog.Segment, at int64) int64 {
	for i, e := range s.Epochs {
		end := s.End
		if i+1 < len(s.Epochs) {
			end = s.Epochs[i+1].Start
		}
		if end <= at {
			continue
		}
		if log.EpochAt(max(at, e.Start)) != e.Epoch { // the first epoch begins at the uploader's log start
			break
		}
		if _, ownEnd := log.EndOffsetForEpoch(e.Epoch); ownEnd < end {
			return ownEnd
		}
		at = end
	}
	return at
}
