package tiering

import (
	"bytes"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// stage is how far an upload has come. The catalog lists a segment before its object exists, so that no object is ever forgotten.
type stage uint8

const (
	readingSnapshot stage = iota
	beginning             // the catalog must list the segment as CopyStarted
	storing
	finishing // the catalog must list the segment as CopyFinished
)

const (
	// snapshotQueue is the disk queue on which uploads read producer snapshots.
	snapshotQueue    = edge.QueueID(step.OwnerTiering) << 24
	snapshotBytesMax = 256 << 20
	// renewalInterval is how often a long upload shows the coordinator that it goes on.
	renewalInterval = abandonedAfter / 3
	// quotaPause is how long the uploads wait before they check their quota again.
	quotaPause = time.Second
)

// copiers bounds the uploads of a broker, as the copier threads of Kafka do.
type copiers struct {
	running  []*upload
	queue    []*replica
	serial   uint64
	uploaded quota.Replication
}

// upload is one segment in the hands of a copier.
type upload struct {
	*log.Upload
	replica *replica
	token   edge.Token
	stage   stage
	renewed clock.Instant
}

func (m *Manager) queueUpload(c *step.Context, r *replica) {
	r.copies = r.Log().Remote().HasUpload(c.Wall)
	if r.copies && !r.isQueued {
		r.isQueued = true
		m.copiers.queue = append(m.copiers.queue, r)
	}
}

// startUploads gives the free copiers to the replicas that have waited longest.
func (m *Manager) startUploads(c *step.Context) {
	p := &m.copiers
	for len(p.queue) > 0 && len(p.running) < int(m.cfg.TieringInEffect().Copiers) {
		if p.uploaded.Exceeds(c.Now, m.cfg.TieringInEffect().CopyQuota.BytesPerSecond) {
			c.Timers.Set(timer.ID{Owner: step.OwnerTiering, Kind: timerCopyQuota}, c.Now.Add(quotaPause))
			return
		}
		r := p.queue[0]
		p.queue, r.isQueued = p.queue[1:], false
		next := r.Log().Remote().NextUpload(c.Wall)
		if next == nil || !r.isOwner {
			continue
		}
		p.serial++
		r.upload = &upload{Upload: next, replica: r, token: edge.Token{Owner: step.OwnerTiering, B: p.serial}}
		p.running = append(p.running, r.upload)
		p.uploaded.Count(c.Now, next.Segment.Bytes)
		c.Out.Disk = append(c.Out.Disk, edge.DiskOp{
			Kind: edge.OpReadFile, Queue: snapshotQueue, Path: next.SnapshotPath, Length: snapshotBytesMax, Token: r.upload.token,
		})
	}
}

func (m *Manager) findUpload(token edge.Token) *upload {
	return lists.First(m.copiers.running, func(u *upload) bool { return u.token == token })
}

// Disk handles the read of an upload's producer snapshot. A segment without a snapshot is uploaded too, but restores no follower.
func (m *Manager) Disk(c *step.Context, result *edge.DiskResult) {
	if u := m.findUpload(result.Token); u != nil {
		if result.Err == edge.DiskOK {
			u.SetProducers(result.Data.Bytes())
		}
		u.stage, u.Segment.TailBytes = beginning, int64(len(u.Tail.Encode(u.Segment.SegmentID)))
		if failed := u.replica.failedUpload; failed != nil && u.repeats(failed) {
			u.Segment.Unique = failed.Segment.Unique // a long outage then leaves one unfinished segment in the catalog
		}
		m.advance(c, u.replica)
	}
	if result.Data != nil {
		result.Data.Release()
	}
}

// repeats reports whether two uploads make the same object, so that it does not matter which of them arrives last.
func (u *upload) repeats(other *upload) bool {
	id := u.Segment.SegmentID
	return other.IsCurrent() && u.Path == other.Path && bytes.Equal(u.Tail.Encode(id), other.Tail.Encode(id))
}

// addChange adds what the catalog has to record before the upload goes on.
func (u *upload) addChange(c *step.Context, req *remotelog.CatalogRequest) {
	id := u.Segment.SegmentID
	switch {
	case u.stage == beginning && u.replica.catalog.StateOf(id) != remotelog.CopyStarted:
		u.Segment.Unique = c.Random.Uint64()
		req.Begin = append(req.Begin, u.Segment.WithState(remotelog.CopyStarted))
	case u.stage == beginning, u.stage == storing && c.Now.Sub(u.renewed) >= renewalInterval:
		req.Renew = append(req.Renew, id)
	case u.stage == finishing:
		req.Finish = append(req.Finish, id)
	}
}

// continueUpload takes the step that follows a successful request.
func (m *Manager) continueUpload(c *step.Context, r *replica, req *remotelog.CatalogRequest) {
	u := r.upload
	if u == nil {
		return
	}
	id := u.Segment.SegmentID
	isRenewed := slices.Contains(req.Renew, id) || remotelog.Catalog(req.Begin).Find(id) != nil
	if isRenewed {
		u.renewed = c.Now
	}
	switch state := r.catalog.StateOf(id); {
	case isRenewed && u.stage == beginning && state == remotelog.CopyStarted:
		u.stage, r.failedUpload = storing, nil
		c.Out.Store = append(c.Out.Store, edge.StoreOp{
			Kind: edge.StorePut, Key: u.key(), Path: u.Path, Length: u.Segment.Bytes, Tail: u.Tail.Encode(id), Token: u.token,
		})
	case slices.Contains(req.Finish, id):
		if state != remotelog.CopyFinished {
			u.deleteObject(c)
		}
		m.endUpload(u)
	}
}

// Store handles the end of an upload. As in Kafka, a failed upload is repeated with the partition's next task.
func (m *Manager) Store(c *step.Context, result *edge.StoreResult) {
	u := m.findUpload(result.Token)
	if u == nil {
		return // of deleteObject
	}
	r := u.replica
	switch {
	case r.upload != u || !u.IsCurrent():
		u.deleteObject(c)
		m.endUpload(u)
	case result.Err != edge.StoreOK:
		c.Logf(edge.Error, "replica %s: cannot upload %s, which stays on the disk: %s", r.Key(), u.Path, result.Failure())
		r.failedUpload, r.copies = u, false
		c.Timers.Set(r.timer(timerTasks), c.Now.Add(taskInterval(&m.cfg)))
		m.endUpload(u)
	default:
		u.stage = finishing
		m.advance(c, r)
	}
	m.startUploads(c)
}

func (u *upload) key() string { return u.replica.Log().Remote().ObjectKey(u.Segment.SegmentID) }

// deleteObject removes an object that will never be finished. The coordinator does that too, but may do it before the object arrives.
func (u *upload) deleteObject(c *step.Context) {
	c.Out.Store = append(c.Out.Store, edge.StoreOp{Kind: edge.StoreDelete, Key: u.key(), Token: edge.Token{Owner: step.OwnerTiering}})
}

// cancelUpload frees the copier of a replica that must not upload any more. A copier that stores an object is busy until that ends.
func (m *Manager) cancelUpload(r *replica) {
	if u := r.upload; u != nil && u.stage != storing {
		m.endUpload(u)
	}
	r.upload, r.failedUpload = nil, nil
}

func (m *Manager) endUpload(u *upload) {
	m.copiers.running = slices.DeleteFunc(m.copiers.running, func(other *upload) bool { return other == u })
	if u.replica.upload == u {
		u.replica.upload = nil
	}
}
