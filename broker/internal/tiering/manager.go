// Package tiering owns what Kafka's RemoteLogManager and its metadata manager do (KIP-405). Leaders upload closed segments and expire
// remote ones. Each replica keeps a copy of its partition's catalog. The leader of a partition of __remote_log_metadata coordinates
// the catalogs in that partition, and deletes their obsolete objects.
//
// The package never reads records for clients, and never deletes a local file. Package log does both.
package tiering

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/coordinator"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// TopicCreator requests a topic from the controller.
type TopicCreator interface {
	CreateTopic(c *step.Context, name string, partitions int32, replicationFactor int16, configs ...config.KV)
}

// Broker is the parts of a broker that tiering uses.
type Broker struct {
	Partitions *partition.Manager
	Sender     caller.Sender
	Responder  conn.Responder
	Topics     TopicCreator
	Gate       *security.Gate
}

// Manager runs the tasks of all replicas of one broker.
type Manager struct {
	Coordinator *Coordinator

	broker Broker
	cfg    config.Broker
	image  *meta.Image
	// replicas has all but those of internal topics, in the order of their logs' numbers.
	replicas    []*replica
	copiers     copiers
	createAgain clock.Instant
}

// The kinds of timer under step.OwnerTiering. A is the number of a log, as it is in tokens.
const (
	timerTasks uint8 = iota + 1
	timerRetry
	timerCopyQuota
)

// NewManager returns the manager of a broker that has no replica yet.
func NewManager(cfg config.Broker, b Broker) *Manager {
	m := &Manager{broker: b, cfg: cfg, image: meta.Empty()}
	m.Coordinator = newCoordinator(&m.cfg, coordinator.Replicas{Manager: b.Partitions}, b.Responder)
	m.copiers.uploaded = quota.NewReplication(quota.NewWindows(cfg.Tiering.CopyQuota.Windows, cfg.Tiering.CopyQuota.WindowSeconds))
	return m
}

// SetConfig takes up changed dynamic properties.
func (m *Manager) SetConfig(cfg config.Broker) { m.cfg = cfg }

// Apply follows a new image. Call it after the partitions have seen the image.
func (m *Manager) Apply(c *step.Context, image *meta.Image) {
	m.image = image
	m.Coordinator.apply(c, image)
	m.replicas = slices.DeleteFunc(m.replicas, func(r *replica) bool {
		isGone := m.broker.Partitions.Get(r.Key()) != r.Partition
		if isGone {
			m.cancelUpload(r)
		}
		return isGone
	})
	for _, p := range m.broker.Partitions.Partitions() {
		// A topic that is not tiered any more may still have objects, unless the cluster has never tiered any topic.
		mayHaveObjects := p.Log().Config().Tiering.Enabled || image.Topic(remotelog.Topic) != nil
		if !mayHaveObjects || meta.IsInternalTopic(p.Key().Topic) {
			continue
		}
		i, isKnown := m.search(p.Log().Number())
		if !isKnown {
			m.replicas = slices.Insert(m.replicas, i, &replica{Partition: p, duty: duty{leaderEpoch: -1}})
		}
		m.followDuty(c, m.replicas[i])
	}
	m.startUploads(c)
}

func (m *Manager) search(logNumber uint32) (int, bool) {
	return slices.BinarySearchFunc(m.replicas, logNumber, func(r *replica, n uint32) int { return cmp.Compare(r.Log().Number(), n) })
}

func (m *Manager) find(logNumber uint32) *replica {
	if i, found := m.search(logNumber); found {
		return m.replicas[i]
	}
	return nil
}

// Timer handles a due timer of step.OwnerTiering.
func (m *Manager) Timer(c *step.Context, id timer.ID) {
	switch r := m.find(id.A); {
	case r == nil:
	case id.Kind == timerTasks:
		m.beginTasks(c, r)
	case id.Kind == timerRetry:
		r.backsOff = false
		m.advance(c, r)
	}
	m.startUploads(c)
}

// Serves reports whether Handle takes the requests of an API key.
func Serves(key int16) bool { return key == remotelog.KeyCatalog || key == remotelog.KeyRestorePoint }

// Handle responds to another broker's request, now or after a write.
func (m *Manager) Handle(c *step.Context, r *conn.Request) {
	var catalog remotelog.CatalogRequest
	var restore remotelog.RestoreRequest
	isReadable := r.Version == 0 && len(r.Body) <= wire.StructureBytesMin
	switch {
	case !m.broker.Gate.MayCluster(r.Session, acl.ClusterAction):
		conn.Refuse(m.broker.Responder, c, r, "the requests of tiered storage need ClusterAction on the cluster")
	case isReadable && r.Key == remotelog.KeyCatalog && catalog.Decode(r.Body) == nil:
		m.Coordinator.handle(c, r.ID, &catalog)
	case isReadable && r.Key == remotelog.KeyRestorePoint && restore.Decode(r.Body) == nil:
		respond(c, m.broker.Responder, r.ID, m.restorePoint(&restore))
	default:
		conn.Refuse(m.broker.Responder, c, r, "the request with API key %d is malformed", r.Key)
	}
}

func (m *Manager) restorePoint(req *remotelog.RestoreRequest) *remotelog.RestoreResponse {
	none, topic := new(remotelog.RestoreResponse), m.image.TopicByID(req.Partition.Topic)
	if topic == nil {
		return none
	}
	p := m.broker.Partitions.Get(log.Partition{Topic: topic.Name, Index: req.Partition.Index})
	leads := p != nil && p.Role() == partition.Leader && p.LeaderEpoch() == req.LeaderEpoch
	if !leads || !p.Log().Usable() {
		return none
	}
	return &remotelog.RestoreResponse{LogStart: p.StartOffset(), Segment: p.Log().Remote().RestorePoint(req.SkipsUploaded)}
}

func respond(c *step.Context, responder conn.Responder, id conn.RequestID, response coordinator.Encoder) {
	responder.RespondEncoded(c, id, edge.Send{Head: response.AppendTo(responder.ResponseHead(id, c.Out.Head()))})
}

// createTopic requests __remote_log_metadata. The controller refuses it while there are fewer brokers than replicas.
func (m *Manager) createTopic(c *step.Context) {
	const pause, segmentBytes = 5 * time.Second, "104857600"
	if c.Now < m.createAgain {
		return
	}
	m.createAgain = c.Now.Add(pause)
	configs := []config.KV{{Name: "cleanup.policy", Value: "compact"}, {Name: "segment.bytes", Value: segmentBytes}}
	if !m.cfg.FollowsKafkaBefore("4.3") { // KIP-1235
		configs = append(configs, config.KV{Name: "min.insync.replicas", Value: strconv.FormatInt(m.cfg.Tiering.TopicMinISR, 10)})
	}
	if !m.cfg.Behavior.IsKafka() { // with one lost record, a whole segment is lost
		configs = append(configs,
			config.KV{Name: "flush.messages", Value: "1"}, config.KV{Name: "unclean.leader.election.enable", Value: "false"})
	}
	partitions, replicas := int32(m.cfg.Tiering.TopicPartitions), int16(m.cfg.Tiering.TopicReplicationFactor)
	m.broker.Topics.CreateTopic(c, remotelog.Topic, partitions, replicas, configs...)
}

func taskInterval(cfg *config.Broker) time.Duration {
	return clock.Span(cfg.Tiering.TaskIntervalMillis, time.Millisecond)
}
