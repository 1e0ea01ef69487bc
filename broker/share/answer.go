package share

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func (f failure) text() *string {
	if f.message == "" {
		return nil
	}
	return &f.message
}

// sort brings the answers in the order of their partitions, and joins what one is told of both its
// acknowledgements and its fetch.
func (q *request) sort() {
	slices.SortStableFunc(q.answers, func(a, b answer) int {
		return cmp.Or(a.topic.Compare(b.topic), cmp.Compare(a.index, b.index))
	})
	n := 0
	for _, a := range q.answers {
		if n > 0 && q.answers[n-1].partitionID == a.partitionID && q.answers[n-1].reader == nil {
			a.acknowledged = q.answers[n-1].acknowledged // those come first
			n--
		}
		q.answers[n] = a
		n++
	}
	q.answers = q.answers[:n]
}

// misled says that a member has asked a broker that does not lead the partition.
func (a *answer) misled() bool {
	return a.code == errcode.NotLeaderForPartition || a.acknowledged.code == errcode.NotLeaderForPartition
}

// hint names the leader to those who asked the wrong broker (KIP-951).
func (m *Manager) hint(a *answer) (leader, epoch int32) {
	if !a.misled() {
		return 0, 0
	}
	t := m.partitions.Resolve(a.topic)
	if t == nil || int(a.index) >= len(t.Partitions) {
		return -1, -1
	}
	return t.Partitions[a.index].Leader, t.Partitions[a.index].LeaderEpoch
}

// endpoints are the addresses of the leaders that the answers name, each once: those of the listener by
// which the request came.
func (m *Manager) endpoints(q *request) (nodes []kmsg.ShareFetchResponseNodeEndpoint) {
	in := m.responder.Get(q.id)
	for i := range q.answers {
		leader, _ := m.hint(&q.answers[i])
		b := m.image.Broker(leader)
		if in == nil || b == nil || !q.answers[i].misled() ||
			slices.ContainsFunc(nodes, func(n kmsg.ShareFetchResponseNodeEndpoint) bool { return n.NodeID == leader }) {
			continue
		}
		if e, ok := b.Endpoint(m.listeners[in.Listener].Name); ok {
			n := kmsg.ShareFetchResponseNodeEndpoint{NodeID: leader, Host: e.Host, Port: e.Port}
			if b.Rack != "" {
				n.Rack = &b.Rack
			}
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// clientOf is whom a request's quotas are for.
func (m *Manager) clientOf(q *request) (who quota.Client, known bool) {
	r := m.responder.Get(q.id)
	if r == nil || r.Session == nil {
		return who, false
	}
	return quota.Client{User: r.Session.Principal.Name, ID: r.ClientID}, true
}

// owes returns for how many milliseconds a member has to be silent because of what it has had before.
// Then it gets nothing now: it would be locked for nothing.
func (m *Manager) owes(c *step.Context, q *request) int32 {
	who, known := m.clientOf(q)
	if !known {
		return 0
	}
	return max(m.quotas.Work.Owes(c.Now, who), m.quotas.Fetch.Owes(c.Now, who))
}

// answerFetch sends what a ShareFetch gets, and ends its wait.
func (m *Manager) answerFetch(c *step.Context, q *request) {
	if q.number != 0 {
		delete(m.requests, q.number)
		c.Timers.Cancel(fetchTimer(q))
	}
	if s := q.session; s != nil {
		if s.waiting == q {
			s.waiting = nil
		}
		if q.refusal.code == errcode.None && q.reads {
			q.tell(s)
		}
	}
	if q.refusal.code != errcode.None {
		q.answers = nil
	}
	q.sort()
	if who, known := m.clientOf(q); known && q.throttled == 0 {
		q.throttled = m.quotas.Fetch.Use(c.Now, who, int64(size(q.records)))
	}
	m.responder.Throttle(c, q.id, q.throttled)
	e := encoder{head: m.responder.ResponseHead(q.id, c.Out.Head())}
	if len(q.records) > 0 {
		e.body, e.pieces = c.Out.Body()
	}
	m.encode(&e, q)
	m.responder.RespondEncoded(c, q.id, edge.Send{Head: e.head, Body: e.body, Pieces: e.pieces})
}

// tell notes what the member learns of the partitions of its session. Each is in one answer at least.
func (q *request) tell(s *session) {
	for i := range q.answers {
		if r := q.answers[i].reader; r != nil {
			r.code = q.answers[i].code
			s.introduce(r)
		}
	}
	for i := 0; i < len(s.readers) && s.untold > 0; i++ {
		if r := s.readers[i]; !r.told && r.part != nil && r.part.phase == active {
			s.introduce(r)
			q.answers = append(q.answers, answer{partitionID: r.partitionID, reader: r})
		}
	}
}

func (s *session) introduce(r *reader) {
	if !r.told {
		r.told = true
		s.untold--
	}
}

// encoder writes a response around the batches that it does not copy. Its bytes equal those of
// kmsg.ShareFetchResponse.
type encoder struct {
	head   []byte
	body   []edge.Slice
	pieces []int32
}

func (e *encoder) int16(v int16) { e.head = binary.BigEndian.AppendUint16(e.head, uint16(v)) }
func (e *encoder) int32(v int32) { e.head = binary.BigEndian.AppendUint32(e.head, uint32(v)) }
func (e *encoder) int64(v int64) { e.head = binary.BigEndian.AppendUint64(e.head, uint64(v)) }

// length is that of an array, a string or bytes.
func (e *encoder) length(n int) { e.head = binary.AppendUvarint(e.head, uint64(n+1)) }
func (e *encoder) noTags()      { e.head = append(e.head, 0) }

func (e *encoder) nullable(s *string) {
	if s == nil {
		e.head = append(e.head, 0)
		return
	}
	e.length(len(*s))
	e.head = append(e.head, *s...)
}

func (m *Manager) encode(e *encoder, q *request) {
	e.int32(q.throttled)
	e.int16(q.refusal.code)
	e.nullable(nil)
	lock := int32(0)
	if q.refusal.code == errcode.None {
		lock = int32(m.settings(q.session.key.group).RecordLockDurationMillis)
	}
	e.int32(lock)
	topics := 0
	for i := range q.answers {
		if i == 0 || q.answers[i].topic != q.answers[i-1].topic {
			topics++
		}
	}
	e.length(topics)
	for i := 0; i < len(q.answers); {
		n := slices.IndexFunc(q.answers[i:], func(a answer) bool { return a.topic != q.answers[i].topic })
		if n < 0 {
			n = len(q.answers) - i
		}
		e.head = append(e.head, q.answers[i].topic[:]...)
		e.length(n)
		for j := range q.answers[i : i+n] {
			m.encodePartition(e, q, &q.answers[i+j])
		}
		e.noTags()
		i += n
	}
	nodes := m.endpoints(q)
	e.length(len(nodes))
	for i := range nodes {
		e.int32(nodes[i].NodeID)
		e.nullable(&nodes[i].Host)
		e.int32(nodes[i].Port)
		e.nullable(nodes[i].Rack)
		e.noTags()
	}
	e.noTags()
}

func (m *Manager) encodePartition(e *encoder, q *request, a *answer) {
	e.int32(a.index)
	e.int16(a.code)
	e.nullable(a.text())
	e.int16(a.acknowledged.code)
	e.nullable(a.acknowledged.text())
	leader, epoch := m.hint(a)
	e.int32(leader)
	e.int32(epoch)
	e.noTags()
	e.length(size(q.records[a.from:a.to]))
	for _, s := range q.records[a.from:a.to] {
		e.body, e.pieces = append(e.body, s), append(e.pieces, int32(len(e.head)))
	}
	e.length(a.last - a.first)
	for _, r := range q.acquired[a.first:a.last] {
		e.int64(r.First)
		e.int64(r.Last)
		e.int16(r.Deliveries)
		e.noTags()
	}
	e.noTags()
}
