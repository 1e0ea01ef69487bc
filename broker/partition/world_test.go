package partition

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// world is a few brokers with one topic, a toy controller, and messages that
// can be held.
type world struct {
	t        failer
	now      clock.Instant
	nodes    []*node
	image    *meta.Image
	topic    meta.TopicID
	messages []*message

	produceVersion  int16
	hold            func(*message) bool // nil: nothing is held
	said            []string
	refuseAlter     int16 // what the controller answers for each partition, if it is not 0
	omitAlter       bool  // the next answer says nothing of the partition
	alters          int   // AlterPartition requests that it has had
	cfg             config.Broker
	minISR          int64
	transactionalID string                  // of what is produced
	belongs         func(epoch int16) int16 // instead of verdict
	verdict         int16                   // of the transaction coordinator on every partition
	seed            uint64                  // of the disks
}

// failer is a *testing.T or a *rapid.T.
type failer interface {
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// message is a request to a node (or the controller), or the reply to one.
type message struct {
	from, to int32 // to -1: the controller
	reply    bool
	call     caller.Call
	status   caller.Status
	body     []byte
	boot     int // of the receiver of a reply
}

const worldTopic = "t"

func newWorld(t failer, brokers int, minISR int64) *world {
	return newWorldOn(t, brokers, minISR, config.DefaultBroker(), 0)
}

func newWorldOn(t failer, brokers int, minISR int64, cfg config.Broker, seed uint64) *world {
	w := &world{t: t, produceVersion: produceVersion, cfg: cfg, minISR: minISR, seed: seed}
	w.cfg.TopicDefaults.MinInsyncReplicas = minISR
	w.topic[15] = 7
	p := &meta.Partition{Leader: 1, LeaderEpoch: 0, PartitionEpoch: 0}
	w.image = &meta.Image{Offset: 1}
	for id := int32(1); id <= int32(brokers); id++ {
		w.nodes = append(w.nodes, &node{w: w, id: id, epoch: int64(id) * 10, disk: newDisk(seed + uint64(id))})
		p.Replicas = append(p.Replicas, id)
		p.ISR = append(p.ISR, id)
		w.image.Brokers = append(w.image.Brokers, &meta.Broker{ID: id, Epoch: int64(id) * 10, Endpoints: []meta.Endpoint{{Name: "PLAINTEXT", Host: fmt.Sprintf("b%d", id), Port: 9092}}})
	}
	w.image.Topics = w.topics(p)
	for _, n := range w.nodes {
		n.start()
	}
	return w
}

func (w *world) node(id int32) *node { return w.nodes[id-1] }

// run delivers messages until only held ones are left.
func (w *world) run() {
	for i := 0; ; i++ {
		if i > 100000 {
			w.t.Fatalf("messages never end")
		}
		at := slices.IndexFunc(w.messages, func(m *message) bool { return w.hold == nil || !w.hold(m) })
		if at < 0 {
			return
		}
		w.deliver(at)
	}
}

func (w *world) deliver(at int) {
	m := w.messages[at]
	w.messages = slices.Delete(w.messages, at, at+1)
	switch {
	case m.reply:
		w.deliverReply(m)
	case m.to == caller.ActiveController:
		w.alter(m)
	case m.to == coordinator:
		w.verify(m)
	case w.node(m.to).down:
		w.messages = append(w.messages, &message{from: m.to, to: m.from, reply: true, call: m.call, status: caller.Disconnected, boot: m.boot})
	case m.call.Key == wire.KeyFetch:
		w.node(m.to).serveFetch(m)
	default:
		w.node(m.to).serveList(m)
	}
}

func (w *world) deliverReply(m *message) {
	n := w.node(m.to)
	if n.down || n.boot != m.boot {
		return
	}
	frame := edge.NewBuffer(append([]byte(nil), m.body...))
	n.parts.Reply(n.context(), &caller.Reply{Token: m.call.Token, From: m.from, Version: m.call.Version,
		Status: m.status, Body: frame.Bytes(), Frame: frame})
	n.flow()
}

func (w *world) answer(request *message, body []byte) {
	w.messages = append(w.messages, &message{from: request.to, to: request.from, reply: true, call: request.call, body: body, boot: request.boot})
}

// change edits a copy of the registration and publishes nothing.
func (w *world) change(edit func(p *meta.Partition)) {
	image := *w.image
	image.Offset++
	p := *w.registration()
	p.ISR = slices.Clone(p.ISR)
	edit(&p)
	p.PartitionEpoch++
	image.Topics = w.topics(&p)
	w.image = &image
}

func (w *world) changeBroker(id int32, edit func(b *meta.Broker)) {
	image := *w.image
	image.Offset++
	image.Brokers = slices.Clone(image.Brokers)
	b := *image.Brokers[id-1]
	edit(&b)
	image.Brokers[id-1] = &b
	w.image = &image
}

func (w *world) registration() *meta.Partition { return w.image.Topic(worldTopic).Partitions[0] }

// topics are the one under test and that of the transaction coordinators, whose only one is
// no broker here.
func (w *world) topics(p *meta.Partition) []*meta.Topic {
	coordinators := []*meta.Partition{{Leader: coordinator, Replicas: []int32{coordinator}}}
	return []*meta.Topic{
		{Name: meta.TransactionsTopic, ID: meta.TopicID{1}, Partitions: coordinators},
		{Name: worldTopic, ID: w.topic, Partitions: []*meta.Partition{p}},
	}
}

// publish gives the image to every live node.
func (w *world) publish() {
	for _, n := range w.nodes {
		if !n.down && n.image != w.image {
			n.apply()
		}
	}
}

// alter is the controller's side of AlterPartition.
func (w *world) alter(m *message) {
	req := kmsg.NewPtrAlterPartitionRequest()
	req.Version = m.call.Version
	if err := req.ReadFrom(m.call.Body); err != nil {
		w.t.Fatal(err)
	}
	w.alters++
	resp := kmsg.NewPtrAlterPartitionResponse()
	resp.Version = req.Version
	if w.image.Brokers[req.BrokerID-1].Epoch != req.BrokerEpoch {
		resp.ErrorCode, req.Topics = 77, nil
	}
	for _, t := range req.Topics {
		rt := kmsg.NewAlterPartitionResponseTopic()
		rt.TopidID = t.TopicID
		for i := range t.Partitions {
			if !w.omitAlter {
				rt.Partitions = append(rt.Partitions, w.alterPartition(req.BrokerID, &t.Partitions[i]))
			}
		}
		w.omitAlter = false
		resp.Topics = append(resp.Topics, rt)
	}
	w.answer(m, resp.AppendTo(nil))
}

func (w *world) alterPartition(broker int32, r *kmsg.AlterPartitionRequestTopicPartition) kmsg.AlterPartitionResponseTopicPartition {
	out := kmsg.NewAlterPartitionResponseTopicPartition()
	out.Partition = r.Partition
	p := w.registration()
	var isr []int32
	for _, e := range r.NewEpochISR {
		b := w.image.Brokers[e.BrokerID-1]
		if b.Fenced || b.InControlledShutdown || e.BrokerEpoch != -1 && e.BrokerEpoch != b.Epoch {
			out.ErrorCode = errcode.IneligibleReplica
		}
		isr = append(isr, e.BrokerID)
	}
	switch {
	case p.Leader != broker, r.LeaderEpoch < p.LeaderEpoch:
		out.ErrorCode = errcode.FencedLeaderEpoch
	case r.PartitionEpoch != p.PartitionEpoch:
		out.ErrorCode = errcode.InvalidUpdateVersion
	}
	if w.refuseAlter != 0 {
		out.ErrorCode = w.refuseAlter
	}
	if out.ErrorCode != 0 {
		return out
	}
	w.change(func(p *meta.Partition) { p.ISR = isr })
	p = w.registration()
	out.LeaderID, out.LeaderEpoch, out.ISR, out.PartitionEpoch = p.Leader, p.LeaderEpoch, p.ISR, p.PartitionEpoch
	return out
}

// elect makes a broker the leader, or nobody (-1).
func (w *world) elect(leader int32) {
	w.change(func(p *meta.Partition) { p.Leader = leader; p.LeaderEpoch++ })
}

// fence takes a broker out of the cluster as the controller does: out of the
// ISR unless it is the last, and away from leadership.
func (w *world) fence(id int32) {
	w.changeBroker(id, func(b *meta.Broker) { b.Fenced = true })
	p := w.registration()
	left := slices.DeleteFunc(slices.Clone(p.ISR), func(m int32) bool { return m == id })
	if len(left) == 0 {
		left = p.ISR
	}
	leader := p.Leader
	if leader == id {
		leader = meta.NoLeader
		for _, m := range left {
			if m != id && !w.image.Brokers[m-1].Fenced {
				leader = m
				break
			}
		}
	}
	w.change(func(q *meta.Partition) {
		q.ISR = left
		if leader != q.Leader {
			q.Leader = leader
			q.LeaderEpoch++
		}
	})
}

// advance lets time pass, firing timers and delivering messages.
func (w *world) advance(d time.Duration) {
	end := w.now.Add(d)
	for i := 0; ; i++ {
		if i > 100000 {
			w.t.Fatalf("timers never end")
		}
		w.run()
		var first *node
		for _, n := range w.nodes {
			if !n.down && n.timers.Next() <= end && (first == nil || n.timers.Next() < first.timers.Next()) {
				first = n
			}
		}
		if first == nil {
			w.now = end
			return
		}
		w.now = max(w.now, first.timers.Next())
		first.fire()
	}
}
