package tiering

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/shards"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

const (
	writeTimeout = 5 * time.Second
	// recentChangesMax is how many changes a replica may have missed without getting the whole catalog.
	recentChangesMax = 4 * deletionsMax
)

// Coordinator keeps the catalogs in the partitions of __remote_log_metadata that this broker leads.
type Coordinator struct {
	cfg       *config.Broker
	responder conn.Responder
	runtime   shards.Runtime[write]
	image     *meta.Image
	catalogs  []*catalog // ordered by partition
	deleters  deleters
}

// catalog is the committed state of one partition.
type catalog struct {
	partition remotelog.PartitionID
	shard     int32
	owner     remotelog.Owner
	segments  remotelog.Catalog
	version   remotelog.Version
	recent    []*remotelog.Segment // the last changes
	uploads   []openUpload
	// isWriting is set while a write is in flight that was checked against this state. No other such write may begin.
	isWriting bool
}

// openUpload is a segment that is CopyStarted, with the time at which this coordinator has last seen it begin or go on.
type openUpload struct {
	id      remotelog.SegmentID
	renewed clock.Instant
}

// write is what follows a write to the topic.
type write struct {
	locked *catalog // nil for the tombstone of a segment
	// respondTo is nil unless a leader has requested the write.
	respondTo *conn.RequestID
	known     remotelog.Version
	deleted   *deletion
}

func newCoordinator(cfg *config.Broker, l coordinator.Log, responder conn.Responder) *Coordinator {
	k := &Coordinator{cfg: cfg, responder: responder, image: meta.Empty()}
	k.runtime = coordinator.New[write](coordinator.Config{Owner: step.OwnerCatalogs, Topic: remotelog.Topic, WriteTimeout: writeTimeout}, l, k)
	return k
}

func (k *Coordinator) apply(c *step.Context, image *meta.Image) {
	k.image = image
	k.runtime.Apply(c, image)
	k.sweep(c)
}

// IsLoading reports whether Settle has work even if the partitions have decided nothing.
func (k *Coordinator) IsLoading() bool { return k.runtime.IsLoading() }

// Settle handles what the partitions have decided, and reports whether there was anything.
func (k *Coordinator) Settle(c *step.Context) bool { return k.runtime.Settle(c) }

// Catalog returns a partition's committed segments. coordinates is false unless this broker has loaded that catalog.
func (k *Coordinator) Catalog(p remotelog.PartitionID) (segments remotelog.Catalog, coordinates bool) {
	if _, code := k.shardOf(p); code != errcode.None {
		return nil, false
	}
	if i, found := k.search(p); found {
		segments = k.catalogs[i].segments
	}
	return segments, true
}

func (k *Coordinator) shardOf(p remotelog.PartitionID) (shard int32, code int16) {
	topic := k.image.Topic(remotelog.Topic)
	if topic == nil {
		return 0, errcode.NotCoordinator
	}
	shard = p.Shard(len(topic.Partitions))
	return shard, k.runtime.Check(shard)
}

func (k *Coordinator) search(p remotelog.PartitionID) (int, bool) {
	return slices.BinarySearchFunc(k.catalogs, p, func(t *catalog, p remotelog.PartitionID) int { return t.partition.Compare(p) })
}

func (k *Coordinator) ensure(c *step.Context, shard int32, p remotelog.PartitionID) *catalog {
	i, found := k.search(p)
	if !found {
		k.catalogs = slices.Insert(k.catalogs, i, &catalog{partition: p, shard: shard, version: remotelog.Version{Load: c.Random.Int64()}})
	}
	return k.catalogs[i]
}

func (k *Coordinator) handle(c *step.Context, id conn.RequestID, req *remotelog.CatalogRequest) {
	shard, code := k.shardOf(req.Partition)
	_, exists := k.search(req.Partition)
	if code != errcode.None || !exists && req.Owner == nil {
		respond(c, k.responder, id, &remotelog.CatalogResponse{ErrorCode: code, IsWhole: true})
		return
	}
	switch t := k.ensure(c, shard, req.Partition); {
	case req.Owner == nil:
		respond(c, k.responder, id, t.changesSince(req.Known))
	case req.Owner.LeaderEpoch < t.owner.LeaderEpoch:
		respond(c, k.responder, id, &remotelog.CatalogResponse{ErrorCode: errcode.FencedLeaderEpoch})
	case t.isWriting || k.runtime.Full(shard):
		respond(c, k.responder, id, &remotelog.CatalogResponse{ErrorCode: errcode.CoordinatorNotAvailable})
	default:
		t.isWriting = true
		k.runtime.Write(c, shard, t.recordsFor(req), write{locked: t, respondTo: &id, known: req.Known})
	}
}

// recordsFor leaves out the changes that a segment's state does not allow. The leader sees that state in the response.
func (t *catalog) recordsFor(req *remotelog.CatalogRequest) *coordinator.Records {
	records := new(coordinator.Records)
	records.Put(remotelog.Key{Partition: t.partition}, req.Owner)
	for _, s := range req.Begin {
		if t.segments.Find(s.SegmentID) == nil {
			records.Put(t.keyOf(s.SegmentID), s)
		}
	}
	move := func(ids []remotelog.SegmentID, from, to remotelog.State) {
		for _, id := range ids {
			if t.segments.StateOf(id) == from {
				records.Put(t.keyOf(id), t.segments.Find(id).WithState(to))
			}
		}
	}
	move(req.Renew, remotelog.CopyStarted, remotelog.CopyStarted)
	move(req.Finish, remotelog.CopyStarted, remotelog.CopyFinished)
	move(req.Delete, remotelog.CopyFinished, remotelog.DeleteStarted)
	return records
}

func (t *catalog) keyOf(id remotelog.SegmentID) remotelog.Key {
	return remotelog.Key{Partition: t.partition, Segment: &id}
}

func (t *catalog) changesSince(known remotelog.Version) *remotelog.CatalogResponse {
	missed := t.version.Changes - known.Changes
	if known.Load != t.version.Load || missed < 0 || missed > int64(len(t.recent)) {
		return &remotelog.CatalogResponse{Version: t.version, IsWhole: true, Segments: t.segments}
	}
	return &remotelog.CatalogResponse{Version: t.version, Segments: t.recent[len(t.recent)-int(missed):]}
}

// Loading implements coordinator.Machine.
func (*Coordinator) Loading(*step.Context, int32) {}

// Replay implements coordinator.Machine.
func (k *Coordinator) Replay(c *step.Context, shard int32, stored coordinator.Record) {
	r, err := remotelog.DecodeRecord(stored.Key, stored.Value)
	if err != nil {
		c.Logf(edge.Error, "skipping offset %d of %s-%d: %v", stored.Offset, remotelog.Topic, shard, err)
		return
	}
	switch t := k.ensure(c, shard, r.Partition); {
	case r.Owner != nil:
		t.owner = *r.Owner
	case r.Segment != nil:
		t.put(c.Now, r.Segment)
		if k.runtime.Check(shard) == errcode.None {
			k.queueDeletion(t, r.Segment)
		}
	default:
		k.catalogs = slices.DeleteFunc(k.catalogs, func(other *catalog) bool { return other == t })
	}
}

func (t *catalog) put(now clock.Instant, s *remotelog.Segment) {
	t.segments.Put(s)
	t.version.Changes++
	t.recent = append(t.recent[max(len(t.recent)+1-recentChangesMax, 0):], s)
	t.uploads = slices.DeleteFunc(t.uploads, func(u openUpload) bool { return u.id == s.SegmentID })
	if s.State == remotelog.CopyStarted {
		t.uploads = append(t.uploads, openUpload{s.SegmentID, now})
	}
}

// Loaded implements coordinator.Machine.
func (k *Coordinator) Loaded(c *step.Context, shard int32) {
	for _, t := range k.catalogs {
		if t.shard != shard {
			continue
		}
		for _, s := range t.segments {
			k.queueDeletion(t, s)
		}
	}
	k.sweep(c)
}

// Unloaded implements coordinator.Machine.
func (k *Coordinator) Unloaded(_ *step.Context, shard int32) {
	k.catalogs = slices.DeleteFunc(k.catalogs, func(t *catalog) bool { return t.shard == shard })
	k.deleters.queue = slices.DeleteFunc(k.deleters.queue, func(d *deletion) bool { return d.catalog.shard == shard })
}

// Landed implements coordinator.Machine.
func (*Coordinator) Landed(_ *step.Context, _ int32, w *write) {
	if w.locked != nil {
		w.locked.isWriting = false
	}
}

// Decided implements coordinator.Machine.
func (k *Coordinator) Decided(c *step.Context, _ int32, w *write, code int16, _ bool) {
	switch {
	case w.respondTo != nil && code != errcode.None:
		respond(c, k.responder, *w.respondTo, &remotelog.CatalogResponse{ErrorCode: code})
	case w.respondTo != nil:
		respond(c, k.responder, *w.respondTo, w.locked.changesSince(w.known))
	case w.deleted != nil && code != errcode.None:
		k.postponeDeletion(w.deleted)
	case w.locked != nil && code == errcode.None:
		k.sweepCatalog(c, w.locked)
	}
	k.startDeletions(c)
}
