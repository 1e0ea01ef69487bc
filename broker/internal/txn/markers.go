package txn

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

// WriteTxnMarkers (key 27, versions 1 and 2) tells those that lead a transaction's partitions how it
// has ended. A broker is sent one request at a time; what comes up meanwhile goes together in
// the next. Until a partition has answered, or is gone for good, it is asked again: markers
// are idempotent, and without its own a partition holds back its read_committed consumers.

const (
	markersVersion = 2
	// markersMax bounds the partitions of one request.
	markersMax = 10_000
	// markersRetry is the wait before what has failed is tried again.
	markersRetry = 100 * time.Millisecond
)

// delivery is a marker on its way to one partition. Each is in one place only: in a broker's
// queue, among what it has been sent, or among what is tried again.
type delivery struct {
	txn uint64 // serial; 0 once somebody else has been given it
	at  topicPartition
}

// outbox is what one broker is sent.
type outbox struct {
	broker int32
	queue  []delivery
	sent   []delivery
	call   uint64 // number of the request under way, 0 if there is none
}

// markers are those of all shards.
type markers struct {
	outboxes []*outbox  // by broker
	again    []delivery // wait for markersRetry, or for a leader
	complete []uint64   // serials of transactions whose last record is to be written again
}

// goOn does what comes next for a transaction whose outcome is in the log.
func (m *Manager) goOn(c *step.Context, t *transaction) {
	switch {
	case !t.state.prepared():
		t.delivering = false
	case t.delivering: // the last record did not get into the log
		m.markers.complete = append(m.markers.complete, t.serial)
		m.setMarkersTimer(c)
	default:
		t.delivering, t.missing = true, len(t.partitions)
		for _, at := range t.partitions {
			m.route(c, delivery{t.serial, at})
		}
		if len(t.partitions) == 0 {
			m.complete(c, t)
		}
	}
}

// complete writes the last record of a transaction.
func (m *Manager) complete(c *step.Context, t *transaction) {
	if m.runtime.Check(t.shard) != errcode.None || m.runtime.Full(t.shard) {
		m.markers.complete = append(m.markers.complete, t.serial)
		m.setMarkersTimer(c)
		return
	}
	m.write(c, t, t.completed(int64(c.Wall)), op{kind: opComplete})
}

// route puts a marker where it is sent from.
func (m *Manager) route(c *step.Context, d delivery) {
	t := m.txns[d.txn]
	if t == nil {
		return // another broker coordinates it
	}
	topic := m.image.Topic(d.at.topic)
	if topic == nil || int(d.at.partition) >= len(topic.Partitions) {
		// Whoever coordinates knows of its election, and so of every topic that a coordinator
		// before it can have taken partitions of: this one has been deleted.
		m.delivered(c, t)
		return
	}
	leader := topic.Partitions[d.at.partition].Leader
	if m.image.Broker(leader) == nil {
		m.markers.again = append(m.markers.again, d)
		m.setMarkersTimer(c)
		return
	}
	o := m.outbox(leader)
	o.queue = append(o.queue, d)
}

func (m *Manager) outbox(broker int32) *outbox {
	i, ok := slices.BinarySearchFunc(m.markers.outboxes, broker, func(o *outbox, id int32) int { return cmp.Compare(o.broker, id) })
	if !ok {
		m.markers.outboxes = slices.Insert(m.markers.outboxes, i, &outbox{broker: broker})
	}
	return m.markers.outboxes[i]
}

// delivered counts the partitions that need nothing more.
func (m *Manager) delivered(c *step.Context, t *transaction) {
	if t.missing--; t.missing == 0 {
		m.complete(c, t)
	}
}

// flush sends what waits to all that have answered.
func (m *Manager) flush(c *step.Context) {
	for _, o := range m.markers.outboxes {
		if o.call == 0 && len(o.queue) > 0 {
			m.send(c, o)
		}
	}
}

func (m *Manager) send(c *step.Context, o *outbox) {
	req := kmsg.NewPtrWriteTxnMarkersRequest()
	req.SetVersion(markersVersion)
	if m.image.FeatureLevel(config.MetadataVersion) < config.Metadata4_2 {
		req.SetVersion(markersVersion - 1) // it does not tell the transaction.version
	}
	o.sent = o.sent[:0]
	last := uint64(0)
	n := min(len(o.queue), markersMax)
	for _, d := range o.queue[:n] {
		t := m.txns[d.txn]
		if t == nil {
			continue
		}
		if d.txn != last {
			last = d.txn
			req.Markers = append(req.Markers, kmsg.WriteTxnMarkersRequestMarker{
				ProducerID: t.producerID, ProducerEpoch: t.epoch, Committed: t.state == PrepareCommit, CoordinatorEpoch: m.epochOf(t.shard),
				TransactionVersion: int8(t.version),
			})
		}
		marker := &req.Markers[len(req.Markers)-1]
		if k := len(marker.Topics); k == 0 || marker.Topics[k-1].Topic != d.at.topic {
			marker.Topics = append(marker.Topics, kmsg.WriteTxnMarkersRequestMarkerTopic{Topic: d.at.topic})
		}
		topic := &marker.Topics[len(marker.Topics)-1]
		topic.Partitions = append(topic.Partitions, d.at.partition)
		o.sent = append(o.sent, d)
	}
	o.queue = append(o.queue[:0], o.queue[n:]...)
	if len(o.sent) == 0 {
		return
	}
	m.serial++
	o.call = m.serial
	m.network.Send(c, caller.EncodeCall(o.broker, caller.ChannelMarkers, req,
		edge.Token{Owner: step.OwnerTxn, Kind: tokenMarkers, A: uint32(o.broker), B: o.call}))
}

// markerKey is a partition's place in an answer.
type markerKey struct {
	producerID int64
	at         topicPartition
}

func (m *Manager) markersAnswered(c *step.Context, r *caller.Reply) {
	o := m.outbox(int32(r.Token.A))
	if o.call != r.Token.B {
		return
	}
	o.call = 0
	codes := markerCodes(r)
	for _, d := range o.sent {
		t := m.txns[d.txn]
		if t == nil {
			continue
		}
		code, answered := codes[markerKey{t.producerID, d.at}]
		if answered && isDelivered(code) {
			m.delivered(c, t)
			continue
		}
		if !answered && m.cfg.Bugs.Has(bugs.ForgetLostMarkers) {
			continue
		}
		if answered && !differsAtEachStart(code) {
			c.Logf(edge.Error, "broker %d rejected the marker of %q for %s-%d with code %d; retrying", o.broker, t.id, d.at.topic, d.at.partition, code)
		}
		m.markers.again = append(m.markers.again, d)
		m.setMarkersTimer(c)
	}
	clear(o.sent)
	o.sent = o.sent[:0]
	m.flush(c)
}

// markerCodes are the codes of an answer; none if there is no answer.
func markerCodes(r *caller.Reply) map[markerKey]int16 {
	resp := kmsg.NewPtrWriteTxnMarkersResponse()
	resp.SetVersion(r.Version)
	if r.Status != caller.OK || resp.ReadFrom(r.Body) != nil {
		return nil
	}
	codes := make(map[markerKey]int16)
	for i := range resp.Markers {
		marker := &resp.Markers[i]
		for k := range marker.Topics {
			for _, p := range marker.Topics[k].Partitions {
				codes[markerKey{marker.ProducerID, topicPartition{marker.Topics[k].Topic, p.Partition}}] = p.ErrorCode
			}
		}
	}
	return codes
}

// isDelivered: the partition has the marker. It has too if it knows a newer epoch, since
// nobody is given one before the transaction has ended everywhere.
func isDelivered(code int16) bool {
	return code == errcode.None || code == errcode.InvalidProducerEpoch
}

// differsAtEachStart says of a code that the next attempt, or newer metadata, may do better.
func differsAtEachStart(code int16) bool {
	switch code {
	case errcode.UnknownTopicOrPartition, errcode.NotLeaderForPartition, errcode.RequestTimedOut, errcode.NotEnoughReplicas, errcode.NotEnoughReplicasAfterAppend, errcode.KafkaStorageError,
		errcode.CoordinatorLoadInProgress, errcode.CoordinatorNotAvailable, errcode.NotCoordinator, errcode.TransactionCoordinatorFenced:
		return true
	}
	return false
}

func (m *Manager) setMarkersTimer(c *step.Context) {
	id := timer.ID{Owner: step.OwnerTxn, Kind: timerMarkers}
	if _, set := c.Timers.Pending(id); !set {
		c.Timers.Set(id, c.Now.Add(markersRetry))
	}
}

// sendAgain tries what has failed.
func (m *Manager) sendAgain(c *step.Context) {
	again, complete := m.markers.again, m.markers.complete
	m.markers.again, m.markers.complete = nil, nil
	for _, d := range again {
		m.route(c, d)
	}
	for _, serial := range complete {
		if t := m.txns[serial]; t != nil {
			m.complete(c, t)
		}
	}
	m.flush(c)
}

// reroute takes markers back from brokers that do not lead their partitions any more. What
// such a broker still answers does not count, and does no harm.
func (m *Manager) reroute(c *step.Context) {
	var moved []delivery
	for _, o := range m.markers.outboxes {
		if o.call == 0 && len(o.queue) == 0 {
			continue
		}
		moved = append(moved, o.queue...)
		o.queue = o.queue[:0]
		for i := range o.sent {
			if d := &o.sent[i]; d.txn != 0 && !m.leads(o.broker, d.at) {
				moved = append(moved, *d)
				d.txn = 0
			}
		}
	}
	for _, d := range moved {
		m.route(c, d)
	}
	m.flush(c)
}

func (m *Manager) leads(broker int32, at topicPartition) bool {
	topic := m.image.Topic(at.topic)
	return topic != nil && int(at.partition) < len(topic.Partitions) && topic.Partitions[at.partition].Leader == broker
}
