// Package timeouts lists the times after which something in a scenario gives up, expires or is deleted. A fault that
// outlasts one of them is another fault than one that does not, and a machine that pauses for as long is a fault
// itself.
package timeouts

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Timeout is one value of a property.
type Timeout struct {
	Property string
	Value    time.Duration
	// Latest is when it has certainly taken effect: Kafka checks some timeouts periodically.
	Latest time.Duration
	// Tolerates is for how long a healthy process may pause before the timeout takes it for failed; 0 if it never does.
	Tolerates time.Duration
}

// Of lists the timeouts of a scenario's nodes, topics, groups and clients, the shortest first.
func Of(s *plan.Cluster) []Timeout {
	var t table
	controllers := 0
	for i := range s.Nodes {
		n := &s.Nodes[i]
		t.addNode(&n.Machine.Settings)
		if n.Controller {
			controllers++
		} else if n.Machine.Disks.Count > 1 {
			t.add(row{property: "log.dir.failure.timeout.ms", value: n.Machine.Settings.LogDirs.FailureTimeoutMillis})
		}
	}
	if controllers > 1 {
		t.addQuorum(&s.Brokers.Settings)
	}
	for i := range s.Topics {
		t.addTopic(s, s.Topics[i].Name, &s.Topics[i].Settings)
	}
	for i := range s.Timeline {
		if keys, alters := s.Timeline[i].Action.(*spec.AlterConfig); alters && keys.Topic != "" {
			t.addTopic(s, keys.Topic, &keys.Settings)
		}
	}
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		t.addProducer(s, &p.Settings, p.Transaction.Every > 0)
		t.addBuffer(p)
	}
	for i := range s.Workload.Consumers {
		t.addConsumer(s, &s.Workload.Consumers[i])
	}
	slices.SortStableFunc(t, func(a, b Timeout) int { return cmp.Compare(a.Value, b.Value) })
	return slices.Compact(t)
}

// Strictest is the timeout that tolerates the shortest standstill.
func Strictest(s *plan.Cluster) (strictest Timeout) {
	for _, t := range Of(s) {
		if t.Tolerates > 0 && (strictest.Tolerates == 0 || t.Tolerates < strictest.Tolerates) {
			strictest = t
		}
	}
	return strictest
}

// table collects timeouts. All arguments are milliseconds.
type table []Timeout

// row is a timeout as the properties give it.
type row struct {
	property string
	value    int64
	// checked is how much later a periodic check may notice it.
	checked int64
	// detects is set if it takes a silent process for failed, and beat is how long a healthy one is silent anyway.
	detects bool
	beat    int64
}

// valueMax is beyond every scenario. Properties use larger values for "never".
const valueMax = int64(math.MaxInt64 / 4 / time.Millisecond)

func (t *table) add(rows ...row) {
	for _, r := range rows {
		if r.value <= 0 || r.value > valueMax {
			continue
		}
		x := Timeout{Property: r.property, Value: millis(r.value), Latest: millis(r.value + min(r.checked, valueMax))}
		if r.detects {
			x.Tolerates = millis(max(r.value-r.beat, r.value/2))
		}
		*t = append(*t, x)
	}
}

func millis(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

func (t *table) addNode(b *config.Broker) {
	t.add(
		row{property: "broker.session.timeout.ms", value: b.SessionTimeoutMillis, detects: true, beat: b.HeartbeatIntervalMillis},
		row{property: "replica.lag.time.max.ms", value: b.ReplicaLagTimeMaxMillis, checked: b.ReplicaLagTimeMaxMillis / 2,
			detects: true, beat: b.ReplicaFetchWaitMaxMillis},
		row{property: "replica.socket.timeout.ms", value: b.ReplicaSocketTimeoutMillis},
		row{property: "controller.socket.timeout.ms", value: b.ControllerSocketTimeoutMillis},
		row{property: "request.timeout.ms", value: b.RequestTimeoutMillis},
		row{property: "initial.broker.registration.timeout.ms", value: b.InitialRegistrationTimeoutMillis},
		row{property: "connections.max.idle.ms", value: b.ConnectionsMaxIdleMillis},
		row{property: "leader.imbalance.check.interval.seconds", value: b.LeaderImbalanceCheckIntervalSeconds * 1000},
		row{property: "unclean.leader.election.interval.ms", value: b.UncleanElectionIntervalMillis},
		row{property: "producer.id.expiration.ms", value: b.ProducerIDExpirationMillis, checked: b.ProducerIDExpirationCheckIntervalMillis},
		row{property: "offsets.commit.timeout.ms", value: b.OffsetsCommitTimeoutMillis},
		row{property: "offsets.retention.minutes", value: b.OffsetsRetentionMinutes * 60_000, checked: b.OffsetsRetentionCheckIntervalMillis},
		row{property: "share.coordinator.write.timeout.ms", value: b.ShareCoordinator.WriteTimeoutMillis},
		row{property: "controller.quorum.fetch.timeout.ms", value: b.ControllerQuorumFetchTimeoutMillis},
		row{property: "controller.quorum.request.timeout.ms", value: b.ControllerQuorumRequestTimeoutMillis},
	)
}

// addQuorum adds what matters only among several controllers.
func (t *table) addQuorum(b *config.Broker) {
	t.add(
		row{property: "controller.quorum.fetch.timeout.ms", value: b.ControllerQuorumFetchTimeoutMillis, detects: true},
		row{property: "controller.quorum.election.timeout.ms", value: b.ControllerQuorumElectionTimeoutMillis, checked: b.ControllerQuorumElectionTimeoutMillis},
	)
}

func (t *table) addTopic(s *plan.Cluster, name string, c *config.Topic) {
	b := &s.Brokers.Settings
	check := max(b.LogRetentionCheckIntervalMillis, b.LogInitialTaskDelayMillis)
	t.add(row{property: "retention.ms", value: c.RetentionMillis, checked: min(c.SegmentMillis, valueMax) + check})
	if c.Tiering.Enabled {
		upload := min(c.SegmentMillis, valueMax) + b.Tiering.TaskIntervalMillis
		t.add(
			row{property: "local.retention.ms", value: c.Tiering.LocalRetentionMillis, checked: upload + check},
			row{property: "remote.copy.lag.ms", value: c.Tiering.CopyLagMillis, checked: upload},
			row{property: "remote.list.offsets.request.timeout.ms", value: b.Tiering.ListOffsetsTimeoutMillis},
		)
	}
	topic := s.Topic(name)
	if topic == nil {
		return
	}
	if topic.Compacted() {
		t.add(
			row{property: "delete.retention.ms", value: c.DeleteRetentionMillis, checked: b.LogCleanerBackoffMillis},
			row{property: "min.compaction.lag.ms", value: c.MinCompactionLagMillis, checked: b.LogCleanerBackoffMillis},
			row{property: "max.compaction.lag.ms", value: c.MaxCompactionLagMillis, checked: b.LogCleanerBackoffMillis},
		)
	}
	written := 0.0
	for i := range s.Workload.Producers {
		if p := &s.Workload.Producers[i]; p.Writes(name) {
			written += bytesPerMilli(p) / float64(topic.Partitions)
		}
	}
	t.add(row{property: "retention.bytes", value: timeToFill(c.RetentionBytes, written), checked: timeToFill(c.SegmentBytes, written) + check})
}

// bytesPerMilli is what the producers of an entry offer at their initial rate; 0 without a rate.
func bytesPerMilli(p *spec.Producer) float64 {
	if p.Rate().Per == 0 {
		return 0
	}
	return float64(p.Rate().Count) * float64(p.MessageSize) / (p.Rate().Per.Seconds() * 1000)
}

// timeToFill is 0 if a size has no limit, or is never reached.
func timeToFill(bytes int64, perMilli float64) int64 {
	if bytes <= 0 || perMilli == 0 {
		return 0
	}
	return int64(min(float64(bytes)/perMilli, float64(valueMax)))
}

func (t *table) addClient(c *clientconfig.Common) {
	t.add(
		row{property: "request.timeout.ms", value: c.RequestTimeoutMillis, detects: true},
		row{property: "socket.connection.setup.timeout.ms", value: c.ConnectionSetupTimeoutMillis},
		row{property: "socket.connection.setup.timeout.max.ms", value: c.ConnectionSetupTimeoutMaxMillis},
		row{property: "connections.max.idle.ms", value: c.ConnectionsMaxIdleMillis},
		row{property: "metadata.max.age.ms", value: c.MetadataMaxAgeMillis},
		row{property: "metadata.recovery.rebootstrap.trigger.ms", value: c.MetadataRebootstrapTriggerMillis},
	)
}

func (t *table) addProducer(s *plan.Cluster, p *clientconfig.Producer, transactional bool) {
	t.addClient(&p.Common)
	t.add(
		row{property: "max.block.ms", value: p.MaxBlockMillis},
		row{property: "delivery.timeout.ms", value: p.DeliveryTimeoutMillis, detects: true, beat: p.LingerMillis},
		row{property: "partitioner.availability.timeout.ms", value: p.PartitionerAvailabilityTimeoutMillis},
	)
	if p.Library.Family == clientconfig.FranzGo { // it waits for the broker's timeout, and then for its own
		t.add(row{property: "produce.timeout.ms", value: p.ProduceTimeoutMillis, checked: p.RequestTimeoutMillis})
	} else {
		t.add(row{property: "produce.timeout.ms", value: p.ProduceTimeoutMillis})
	}
	if b := &s.Brokers.Settings; transactional {
		t.add(
			row{property: "transaction.timeout.ms", value: p.TransactionTimeoutMillis, checked: b.TransactionAbortTimedOutIntervalMillis, detects: true},
			row{property: "transactional.id.expiration.ms", value: b.TransactionalIDExpirationMillis, checked: b.TransactionRemoveExpiredIntervalMillis},
		)
	}
}

// addBuffer adds the time after which a producer that cannot send blocks, and then fails.
func (t *table) addBuffer(p *spec.Producer) {
	full := timeToFill(p.Settings.BufferMemoryBytes, bytesPerMilli(p)/float64(max(p.Count, 1)))
	if full < p.Settings.DeliveryTimeoutMillis { // otherwise records expire first
		t.add(row{property: "buffer.memory", value: full, checked: p.Settings.MaxBlockMillis})
	}
}

func (t *table) addConsumer(s *plan.Cluster, c *spec.Consumer) {
	k, groups := &c.Settings, s.Brokers.Settings.Groups
	if i := slices.IndexFunc(s.Groups, func(g spec.Group) bool { return g.Name == c.Group }); i >= 0 {
		groups = groups.Single(s.Groups[i].Config)
	}
	t.addClient(&k.Common)
	t.add(
		row{property: "max.poll.interval.ms", value: k.MaxPollIntervalMillis, detects: true},
		row{property: "default.api.timeout.ms", value: k.DefaultAPITimeoutMillis},
	)
	switch {
	case c.Share:
		g := &groups.ShareGroups
		t.add(
			row{property: "group.share.session.timeout.ms", value: g.SessionTimeoutMillis, detects: true, beat: g.HeartbeatIntervalMillis},
			row{property: "group.share.record.lock.duration.ms", value: g.RecordLockDurationMillis, detects: true},
		)
	case k.GroupProtocol == clientconfig.ProtocolConsumer:
		g := &groups.ConsumerGroups
		t.add(row{property: "group.consumer.session.timeout.ms", value: g.SessionTimeoutMillis, detects: true, beat: g.HeartbeatIntervalMillis})
	default:
		t.add(row{property: "session.timeout.ms", value: k.SessionTimeoutMillis, detects: true, beat: k.HeartbeatIntervalMillis})
	}
	if c.CopiesOnce() {
		t.addProducer(s, new(c.CopyProducer()), true)
	}
}
