package txn

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/fakelog"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// world is one coordinator after the other on the same log, its clients, the brokers that
// lead their partitions, and the controller.
type world struct {
	fakelog.Host
	cfg   config.Broker
	m     *Manager
	image *meta.Image

	calls  []caller.Call // not answered yet
	silent bool          // other nodes do not answer for now
	// told hears of every request with markers. marked writes one, or says why not.
	told     func(broker int32)
	marked   func(at topicPartition, m *kmsg.WriteTxnMarkersRequestMarker) int16
	nextID   int64 // producer id
	blockLen int32 // how many ids the controller gives at a time
}

func newWorld() *world {
	w := &world{
		Host: fakelog.NewHost(fakelog.Log{Topic: meta.TransactionsTopic, TopicID: meta.TopicID{1}, Leader: true, LeaderEpoch: 1}),
		cfg:  config.DefaultBroker(), image: image(1, "orders", "users"), nextID: 1000, blockLen: 1000,
	}
	w.start()
	return w
}

// image has three brokers, of which one leads all, and the coordinators' logs beside topics
// of three partitions.
func image(leader int32, names ...string) *meta.Image {
	im := &meta.Image{}
	for id := int32(1); id <= 3; id++ {
		im.Brokers = append(im.Brokers, &meta.Broker{ID: id, Epoch: int64(id)})
	}
	for _, name := range append([]string{meta.TransactionsTopic, meta.OffsetsTopic}, names...) {
		t := &meta.Topic{Name: name, Partitions: []*meta.Partition{{Leader: leader}}}
		if name != meta.TransactionsTopic {
			t.Partitions = append(t.Partitions, &meta.Partition{Leader: leader}, &meta.Partition{Leader: leader})
		}
		copy(t.ID[:], name)
		im.Topics = append(im.Topics, t)
	}
	slices.SortFunc(im.Topics, func(a, b *meta.Topic) int { return cmp.Compare(a.Name, b.Name) })
	return im
}

// start boots a coordinator; calls die with the old one.
func (w *world) start() {
	w.calls = nil
	w.m = newManager(w.cfg, 1, &w.Log, w, w)
	w.Boot(w.m, func() bool { return !w.silent && w.answerNext(caller.OK, true) })
	w.apply(w.image)
}

func (w *world) apply(image *meta.Image) {
	w.image = image
	w.m.Apply(w.Context(), image)
	w.Settle()
}

// failover moves the coordinator to a fresh one.
func (w *world) failover(truncate bool) {
	w.Log.StepDown(truncate)
	w.apply(w.image)
	w.Log.Elect(false)
	w.start()
}

// Send implements Network.
func (w *world) Send(_ *step.Context, call caller.Call) { w.calls = append(w.calls, call) }

// ControllerFailed implements Network.
func (w *world) ControllerFailed(caller.NodeID) {}

// answerNext ends the oldest call. With another status than OK the request is lost, or only
// its answer if it is served.
func (w *world) answerNext(status caller.Status, served bool) bool {
	if len(w.calls) == 0 {
		return false
	}
	call := w.calls[0]
	w.calls = w.calls[1:]
	r := caller.Reply{Token: call.Token, From: call.To, Version: call.Version, Status: status}
	if served {
		r.Body = w.serve(&call).AppendTo(nil)
	}
	w.m.Reply(w.Context(), &r)
	return true
}

func (w *world) serve(call *caller.Call) kmsg.Response {
	req := kmsg.RequestForKey(call.Key)
	req.SetVersion(call.Version)
	if err := req.ReadFrom(call.Body); err != nil {
		panic(err)
	}
	resp := req.ResponseKind()
	switch req := req.(type) {
	case *kmsg.AllocateProducerIDsRequest:
		out := resp.(*kmsg.AllocateProducerIDsResponse)
		out.ProducerIDStart, out.ProducerIDLen = w.nextID, w.blockLen
		w.nextID += int64(w.blockLen)
	case *kmsg.WriteTxnMarkersRequest:
		w.told(call.To)
		out := resp.(*kmsg.WriteTxnMarkersResponse)
		for i := range req.Markers {
			out.Markers = append(out.Markers, w.mark(call.To, &req.Markers[i]))
		}
	default:
		panic(fmt.Sprintf("nobody answers %T", req))
	}
	return resp
}

// mark writes the marker of one transaction to its partitions.
func (w *world) mark(broker int32, marker *kmsg.WriteTxnMarkersRequestMarker) kmsg.WriteTxnMarkersResponseMarker {
	out := kmsg.WriteTxnMarkersResponseMarker{ProducerID: marker.ProducerID}
	for _, t := range marker.Topics {
		topic := kmsg.WriteTxnMarkersResponseMarkerTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			at := topicPartition{t.Topic, p}
			code := errcode.NotLeaderForPartition
			if w.m.leads(broker, at) {
				code = w.marked(at, marker)
			}
			topic.Partitions = append(topic.Partitions, kmsg.WriteTxnMarkersResponseMarkerTopicPartition{Partition: p, ErrorCode: code})
		}
		out.Topics = append(out.Topics, topic)
	}
	return out
}

// send is one request of a client.
func (w *world) send(req kmsg.Request) conn.RequestID {
	c, r := w.Context(), w.Request("", req)
	switch req.(type) {
	case *kmsg.InitProducerIDRequest:
		w.m.InitProducerID(c, r)
	case *kmsg.AddPartitionsToTxnRequest:
		w.m.AddPartitionsToTxn(c, r)
	case *kmsg.AddOffsetsToTxnRequest:
		w.m.AddOffsetsToTxn(c, r)
	case *kmsg.EndTxnRequest:
		w.m.EndTxn(c, r)
	case *kmsg.DescribeTransactionsRequest:
		w.m.DescribeTransactions(c, r)
	case *kmsg.ListTransactionsRequest:
		w.m.ListTransactions(c, r)
	}
	w.Settle()
	return r.ID
}
