package tiering

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

const (
	// retryPause follows a failed request to a coordinator.
	retryPause = 500 * time.Millisecond
	// failuresBeforeWarning lets an election or a restart of the coordinator pass without a log line.
	failuresBeforeWarning = 60
	// deletionsMax bounds the segments that one write expires.
	deletionsMax = 200
)

// replica is the tiering of one replica. It has at most one request to its coordinator in flight.
type replica struct {
	*partition.Partition
	duty duty

	catalog remotelog.Catalog
	version remotelog.Version
	// isOwner is set once a write of this leader epoch has succeeded. The catalog then lacks nothing, because the coordinator has
	// proved that it leads, and refuses earlier leaders.
	isOwner bool

	request  *remotelog.CatalogRequest
	backsOff bool
	failures int

	// The tasks that are due.
	reads, expires, copies bool

	upload       *upload
	failedUpload *upload // nil once an upload has succeeded
	isQueued     bool    // for a copier
}

// duty is what the metadata requires of a replica.
type duty struct {
	leaderEpoch              int32
	leads, isTiered, uploads bool
}

func (r *replica) timer(kind uint8) timer.ID {
	return timer.ID{Owner: step.OwnerTiering, Kind: kind, A: r.Log().Number()}
}

// followDuty runs the tasks at once after an election, or after a switch of tiering.
func (m *Manager) followDuty(c *step.Context, r *replica) {
	cfg := r.Log().Config()
	now := duty{r.LeaderEpoch(), r.Role() == partition.Leader, cfg.Tiering.Enabled, cfg.Uploads()}
	if now == r.duty {
		return
	}
	if now.isTiered && !r.duty.isTiered { // the segments that it knows may have been deleted meanwhile
		r.catalog, r.version = nil, remotelog.Version{}
	}
	r.duty, r.reads = now, true
	r.loseOwnership()
	if !now.leads || !now.uploads {
		m.cancelUpload(r)
	}
	m.beginTasks(c, r)
}

func (r *replica) loseOwnership() {
	r.isOwner = false
	if remote := r.Log().Remote(); remote.IsKnown() {
		remote.SetCatalog(r.catalog, false)
	}
}

func (m *Manager) beginTasks(c *step.Context, r *replica) {
	r.reads = r.reads || !r.duty.leads
	r.expires, r.copies = true, true
	if r.duty.isTiered {
		c.Timers.Set(r.timer(timerTasks), c.Now.Add(taskInterval(&m.cfg)))
	}
	m.advance(c, r)
}

// advance takes a replica's next step.
func (m *Manager) advance(c *step.Context, r *replica) {
	switch {
	case r.request != nil || r.backsOff:
	case !r.duty.isTiered && !r.duty.leads:
	case !r.Log().Usable():
		r.backOff(c)
	case r.reads:
		m.send(c, r, &remotelog.CatalogRequest{})
	case !r.duty.leads:
	case !r.duty.isTiered && len(r.catalog) == 0 && !r.Log().Config().Tiering.DeleteOnDisable:
	case !r.isOwner:
		m.write(c, r, &remotelog.CatalogRequest{})
	default:
		m.advanceOwner(c, r)
	}
}

func (m *Manager) advanceOwner(c *step.Context, r *replica) {
	var req remotelog.CatalogRequest
	if r.expires {
		req.Delete = r.Log().Remote().Expire(c.Wall, deletionsMax)
		r.expires = len(req.Delete) > 0
	}
	if r.upload != nil {
		r.upload.addChange(c, &req)
	} else if r.copies {
		m.queueUpload(c, r)
	}
	if len(req.Begin)+len(req.Renew)+len(req.Finish)+len(req.Delete) > 0 {
		m.write(c, r, &req)
	}
}

func (m *Manager) write(c *step.Context, r *replica, req *remotelog.CatalogRequest) {
	req.Owner = &remotelog.Owner{TopicName: r.Key().Topic, LeaderEpoch: r.LeaderEpoch(), MetadataOffset: m.image.Offset}
	m.send(c, r, req)
}

func (m *Manager) send(c *step.Context, r *replica, req *remotelog.CatalogRequest) {
	topic := m.image.Topic(remotelog.Topic)
	if topic == nil {
		m.createTopic(c)
		r.fail(c, "the topic does not exist; check rlmm.config.remote.log.metadata.topic.replication.factor")
		return
	}
	req.Partition, req.Known = r.Log().Remote().PartitionID(), r.version
	call := caller.Call{
		To: topic.Partitions[req.Partition.Shard(len(topic.Partitions))].Leader, Channel: caller.ChannelCatalogReads,
		Key: remotelog.KeyCatalog, Body: req.AppendTo(nil), Token: edge.Token{Owner: step.OwnerTiering, A: r.Log().Number()},
	}
	if call.To == meta.NoLeader {
		r.fail(c, "its partition of that topic has no leader")
		return
	}
	if req.Owner != nil {
		call.Channel = caller.ChannelCatalogWrites
	}
	r.request = req
	m.broker.Sender.Send(c, call)
}

// Reply handles the end of a request to a coordinator.
func (m *Manager) Reply(c *step.Context, reply *caller.Reply) {
	r := m.find(reply.Token.A)
	if r == nil {
		return
	}
	req := r.request
	r.request = nil
	var resp remotelog.CatalogResponse
	switch {
	case reply.Status != caller.OK:
		r.fail(c, reply.Status.String())
	case resp.Decode(reply.Body) != nil:
		r.fail(c, "the response is malformed")
	case resp.ErrorCode != errcode.None:
		r.fail(c, kerr.ErrorForCode(resp.ErrorCode).Error())
	case req.Known == r.version: // otherwise the replica has forgotten the catalog to which the changes apply
		r.updateCatalog(req, &resp)
		m.continueUpload(c, r, req)
	}
	m.advance(c, r)
	m.startUploads(c)
}

func (r *replica) updateCatalog(req *remotelog.CatalogRequest, resp *remotelog.CatalogResponse) {
	if resp.IsWhole {
		r.catalog = nil
	}
	for _, s := range resp.Segments {
		r.catalog.Put(s)
	}
	r.version, r.reads, r.failures = resp.Version, false, 0
	r.isOwner = req.Owner != nil && req.Owner.LeaderEpoch == r.LeaderEpoch()
	r.Log().Remote().SetCatalog(r.catalog, r.isOwner)
	if r.isOwner {
		r.Log().Remote().SkipDeleted()
	}
}

// fail gives up the ownership, because a write may have taken effect without a response.
func (r *replica) fail(c *step.Context, why string) {
	r.failures++
	if r.failures == failuresBeforeWarning && r.duty.isTiered {
		c.Logf(edge.Warn, "replica %s: tiering waits for %s: %s", r.Key(), remotelog.Topic, why)
	}
	if r.isOwner {
		r.loseOwnership()
	}
	r.backOff(c)
}

func (r *replica) backOff(c *step.Context) {
	r.backsOff = true
	c.Timers.Set(r.timer(timerRetry), c.Now.Add(retryPause))
}
