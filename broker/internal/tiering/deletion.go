package tiering

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// abandonedAfter is how long an upload may go without a renewal. By then no request of a dead leader can still create its object.
const abandonedAfter = 15 * time.Minute

var sweepTimer = timer.ID{Owner: step.OwnerCatalogs, Kind: coordinator.FirstTimer}

// deleters remove the objects of the segments that are DeleteStarted. A segment leaves its catalog only when its object is gone.
type deleters struct {
	queue, running []*deletion
	serial         uint64
	isPaused       bool // by a failure, until the next periodic sweep
}

type deletion struct {
	catalog *catalog
	id      remotelog.SegmentID
	token   edge.Token
}

func (d *deletion) key() string {
	return remotelog.ObjectKey(d.catalog.owner.TopicName, d.catalog.partition, d.id)
}

// Timer handles a due timer of step.OwnerCatalogs.
func (k *Coordinator) Timer(c *step.Context, id timer.ID) {
	if !k.runtime.Timer(c, id) {
		k.deleters.isPaused = false
		k.sweep(c)
	}
}

// sweep deletes what no leader will: abandoned uploads, and the segments of deleted topics.
func (k *Coordinator) sweep(c *step.Context) {
	for _, t := range k.catalogs {
		k.sweepCatalog(c, t)
	}
	k.startDeletions(c)
	if _, isSet := c.Timers.Pending(sweepTimer); !isSet {
		c.Timers.Set(sweepTimer, c.Now.Add(taskInterval(k.cfg)))
	}
}

func (k *Coordinator) sweepCatalog(c *step.Context, t *catalog) {
	if t.isWriting || !k.mayWrite(t) {
		return
	}
	var records coordinator.Records
	expire := func(s *remotelog.Segment) {
		if records.Len() < deletionsMax {
			records.Put(t.keyOf(s.SegmentID), s.WithState(remotelog.DeleteStarted))
		}
	}
	for _, u := range t.uploads {
		if c.Now.Sub(u.renewed) >= abandonedAfter {
			expire(t.segments.Find(u.id))
		}
	}
	if isDeleted := k.image.Offset >= t.owner.MetadataOffset && k.image.TopicByID(t.partition.Topic) == nil; isDeleted {
		for _, s := range t.segments {
			if s.State == remotelog.CopyFinished {
				expire(s)
			}
		}
		if len(t.segments) == 0 {
			records.Delete(remotelog.Key{Partition: t.partition})
		}
	}
	if records.Len() > 0 {
		t.isWriting = true
		k.runtime.Write(c, t.shard, &records, write{locked: t})
	}
}

// holds reports whether a catalog has not been unloaded or deleted.
func (k *Coordinator) holds(t *catalog) bool {
	i, found := k.search(t.partition)
	return found && k.catalogs[i] == t
}

func (k *Coordinator) mayWrite(t *catalog) bool {
	return k.holds(t) && k.runtime.Check(t.shard) == errcode.None && !k.runtime.Full(t.shard)
}

func (k *Coordinator) queueDeletion(t *catalog, s *remotelog.Segment) {
	if s.State == remotelog.DeleteStarted {
		k.deleters.queue = append(k.deleters.queue, &deletion{catalog: t, id: s.SegmentID})
	}
}

func (k *Coordinator) postponeDeletion(d *deletion) {
	if k.holds(d.catalog) {
		k.deleters.queue, k.deleters.isPaused = append(k.deleters.queue, d), true
	}
}

func (k *Coordinator) startDeletions(c *step.Context) {
	p := &k.deleters
	for !p.isPaused && len(p.queue) > 0 && len(p.running) < int(k.cfg.TieringInEffect().Deleters) {
		d := p.queue[0]
		p.serial++
		d.token = edge.Token{Owner: step.OwnerCatalogs, B: p.serial}
		p.queue, p.running = p.queue[1:], append(p.running, d)
		c.Out.Store = append(c.Out.Store, edge.StoreOp{Kind: edge.StoreDelete, Key: d.key(), Token: d.token})
	}
}

// Store handles the end of a deletion.
func (k *Coordinator) Store(c *step.Context, result *edge.StoreResult) {
	p := &k.deleters
	i := slices.IndexFunc(p.running, func(d *deletion) bool { return d.token == result.Token })
	d := p.running[i]
	p.running = slices.Delete(p.running, i, i+1)
	if result.Err != edge.StoreOK && !p.isPaused {
		c.Logf(edge.Error, "cannot delete the remote segment %s: %s; retrying", d.key(), result.Failure())
	}
	if result.Err == edge.StoreOK && k.mayWrite(d.catalog) {
		var records coordinator.Records
		records.Delete(d.catalog.keyOf(d.id))
		k.runtime.Write(c, d.catalog.shard, &records, write{deleted: d})
	} else {
		k.postponeDeletion(d)
	}
	k.startDeletions(c)
}
