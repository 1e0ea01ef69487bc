package state

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/security/acl"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// waitingMax bounds what waits for one share-partition's record. Its leader asks for one thing
// at a time.
const waitingMax = 100

// kind says what is done to a share-partition.
type kind uint8

const (
	opInitialize kind = iota + 1
	opRead
	opWrite
	opDelete
	opReadSummary
	opRepeat // a snapshot that nobody has asked for
	opForget // a topic that is no more
)

// operation is one on a share-partition.
type operation struct {
	kind    kind
	key     persister.Key
	said    persister.State // by the request
	found   persister.State // for its answer
	request *request        // nil if nobody has asked
	place   any             // in the answer
	behind  *queue          // of one that writes
}

// request is one whose share-partitions have not all been decided.
type request struct {
	id     conn.RequestID
	group  string
	hollow bool // there is a topic without partitions
	resp   kmsg.Response
	parts  []operation
	left   int
}

// queue is what waits until a record of its share-partition has landed.
type queue struct {
	waiting []operation
	late    bool // that takes too long: nobody else is to wait
}

// add has a request ask for something. place is a pointer to its partition in the answer.
func (q *request) add(k kind, topic meta.TopicID, partition int32, said persister.State, place any) {
	q.parts = append(q.parts, operation{kind: k, key: persister.Key{Group: q.group, Topic: topic, Partition: partition}, said: said, request: q, place: place})
}

// begin carries a request out. The answer comes with the last of its share-partitions.
func (m *Manager) begin(c *step.Context, r *conn.Request, q *request) {
	if q.group == "" || q.hollow { // as in Kafka, nothing is said of any topic
		q.resp, q.parts = kmsg.ResponseForKey(r.Key), nil
	}
	q.id, q.left = r.ID, len(q.parts)
	if q.left == 0 {
		m.responder.Respond(c, q.id, q.resp)
		return
	}
	allowed := m.gate.MayCluster(r.Session, acl.ClusterAction)
	for i := range q.parts {
		if allowed {
			m.do(c, &q.parts[i])
		} else {
			m.answer(c, &q.parts[i], errcode.ClusterAuthorizationFailed, "")
		}
	}
}

// do decides an operation at once, or has it wait for a record: its own or the one before.
func (m *Manager) do(c *step.Context, o *operation) {
	index, code := m.runtime.Find(m.image, o.key.String())
	if code == errcode.None && m.runtime.Full(index) {
		code = errcode.CoordinatorNotAvailable
	}
	if code != errcode.None {
		m.answer(c, o, code, "")
		return
	}
	s := m.shards[index]
	if q := s.writing[o.key]; q != nil {
		if q.late || len(q.waiting) == waitingMax {
			m.answer(c, o, errcode.CoordinatorNotAvailable, "")
		} else {
			q.waiting = append(q.waiting, *o)
		}
		return
	}
	p := s.parts[o.key]
	if code, why := m.check(p, o); code != errcode.None {
		m.answer(c, o, code, why)
		return
	}
	m.records.Reset()
	m.perform(p, o, int64(c.Wall))
	if m.records.Len() == 0 {
		m.answer(c, o, errcode.None, "")
		return
	}
	o.behind = new(queue)
	s.writing[o.key] = o.behind
	m.runtime.Write(c, index, &m.records, *o)
}

// check says why an operation is refused, in Kafka's order.
func (m *Manager) check(p *sharePartition, o *operation) (code int16, why string) {
	if o.kind == opRepeat || o.kind == opForget {
		return errcode.None, ""
	}
	leads, epoch := o.kind == opRead || o.kind == opWrite, o.kind == opWrite || o.kind == opInitialize
	topic := m.image.TopicByID(o.key.Topic)
	switch {
	case o.key.Partition < 0:
		return errcode.InvalidRequest, "The partition cannot be negative."
	case leads && o.said.LeaderEpoch < 0:
		return errcode.InvalidRequest, "The leader epoch cannot be negative."
	case epoch && o.said.StateEpoch < 0:
		return errcode.InvalidRequest, "The state epoch cannot be negative."
	case leads && p == nil:
		return errcode.InvalidRequest, "The share-partition has not been initialized."
	case leads && o.said.LeaderEpoch < p.leaderEpoch:
		return errcode.FencedLeaderEpoch, ""
	case epoch && p != nil && o.said.StateEpoch < p.StateEpoch:
		return errcode.FencedStateEpoch, ""
	case topic == nil || int(o.key.Partition) >= len(topic.Partitions):
		return errcode.UnknownTopicOrPartition, ""
	}
	return errcode.None, ""
}

// perform finds what an operation asks for, and puts the record that it needs.
func (m *Manager) perform(p *sharePartition, o *operation, now int64) {
	switch {
	case o.kind == opInitialize:
		put(&m.records, o.key, p.initialized(o.said.StateEpoch, o.said.StartOffset, now))
	case o.kind == opReadSummary && p == nil:
		o.found = persister.State{StartOffset: -1, DeliveryCompleteCount: -1}
	case p == nil: // deleted already
	case o.kind == opReadSummary:
		o.found = p.State
	case o.kind == opRead:
		o.found = p.State
		o.found.Batches = slices.Clone(p.Batches) // which change while the answer waits
		if o.said.LeaderEpoch != p.LeaderEpoch {
			// From now on, and whoever coordinates, earlier leaders write no more. Kafka does not
			// write it again when the state has begun anew under the same leader.
			put(&m.records, o.key, p.written(persister.State{
				LeaderEpoch: o.said.LeaderEpoch, StartOffset: p.StartOffset, DeliveryCompleteCount: p.DeliveryCompleteCount,
			}, m.cfg.UpdatesPerSnapshot, now))
		}
	case o.kind == opWrite:
		o.said.LeaderEpoch = p.LeaderEpoch // only reading changes it
		put(&m.records, o.key, p.written(o.said, m.cfg.UpdatesPerSnapshot, now))
	case o.kind == opRepeat:
		put(&m.records, o.key, p.repeated(now))
	default:
		put(&m.records, o.key, nil)
	}
}

// answer ends an operation, and its request with the last one.
func (m *Manager) answer(c *step.Context, o *operation, code int16, why string) {
	if o.request == nil {
		return
	}
	var message *string
	if code != errcode.None {
		if why == "" {
			why = kerr.ErrorForCode(code).Error()
		}
		message, o.found = &why, persister.State{DeliveryCompleteCount: -1}
	}
	switch p := o.place.(type) {
	case *kmsg.InitializeShareGroupStateResponseTopicPartition:
		p.ErrorCode, p.ErrorMessage = code, message
	case *kmsg.ReadShareGroupStateResponseTopicPartition:
		p.ErrorCode, p.ErrorMessage, p.StateEpoch, p.StartOffset = code, message, o.found.StateEpoch, o.found.StartOffset
		p.StateBatches = batches(o.found.Batches)
	case *kmsg.WriteShareGroupStateResponseTopicPartition:
		p.ErrorCode, p.ErrorMessage = code, message
	case *kmsg.DeleteShareGroupStateResponseTopicPartition:
		p.ErrorCode, p.ErrorMessage = code, message
	case *kmsg.ReadShareGroupStateSummaryResponseTopicPartition:
		p.ErrorCode, p.ErrorMessage, p.StateEpoch, p.LeaderEpoch = code, message, o.found.StateEpoch, o.found.LeaderEpoch
		p.StartOffset, p.DeliveryCompleteCount = o.found.StartOffset, o.found.DeliveryCompleteCount
	}
	if o.request.left--; o.request.left == 0 {
		m.responder.Respond(c, o.request.id, o.request.resp)
	}
}

func batches(known []persister.Batch) []kmsg.ReadShareGroupStateResponseTopicPartitionStateBatch {
	out := make([]kmsg.ReadShareGroupStateResponseTopicPartitionStateBatch, len(known))
	for i, b := range known {
		out[i] = kmsg.ReadShareGroupStateResponseTopicPartitionStateBatch{FirstOffset: b.First, LastOffset: b.Last, DeliveryState: b.State, DeliveryCount: b.DeliveryCount}
	}
	return out
}
