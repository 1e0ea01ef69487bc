package share

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/security"
	"github.com/windtunnel/windtunnel/broker/internal/share/persister"
	"github.com/windtunnel/windtunnel/broker/listener"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// world is broker 1 with real partitions on a real log, its clients, and a toy share coordinator.
type world struct {
	now      clock.Instant
	timers   timer.Queue
	out      edge.Effects
	random   *rand.Rand
	pool     edge.Pool
	disk     *disk.Disk
	logs     *log.Manager
	parts    *partition.Manager
	m        *Manager
	image    *meta.Image
	gate     *security.Gate
	requests map[conn.RequestID]*conn.Request
	last     conn.RequestID
	said     []string
	sequence int32                                       // of the only producer that has one
	padding  int                                         // bytes that each record has more
	answered func(id conn.RequestID, resp kmsg.Response) // instead of said

	// The coordinator.
	states  map[persister.Key]*kept
	calls   []caller.Call
	holds   bool  // it does not answer
	refuses int16 // it answers with this, if it is not 0
	quiet   bool  // its calls are not shown
	returns int16 // the leader of the dead-letter queue answers with this
}

// kept is what the coordinator knows of a share-partition.
type kept struct {
	start   int64
	offsets map[int64]kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch
}

func newKept(start int64) *kept {
	return &kept{start: start, offsets: make(map[int64]kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch)}
}

const brokerID = 1

func newWorld() *world {
	w := &world{random: rand.New(rand.NewPCG(1, 2)), disk: disk.New(disk.Config{}, 1),
		requests: make(map[conn.RequestID]*conn.Request), states: make(map[persister.Key]*kept), quiet: true}
	w.image = &meta.Image{Offset: 1, Features: config.FirstLevels(new(config.Release), nil)}
	for id := int32(1); id <= 2; id++ {
		w.image.Brokers = append(w.image.Brokers, &meta.Broker{ID: id, Epoch: int64(id), Endpoints: []meta.Endpoint{{Name: "PLAINTEXT", Host: fmt.Sprint("b", id), Port: 9092}}})
	}
	w.image.Topics = []*meta.Topic{w.topic(meta.ShareStateTopic, 9, 1, 0), w.topic("t", 7, 1, 0)}
	cfg := config.DefaultBroker()
	w.logs = log.NewManager(cfg)
	w.parts = partition.NewManager(cfg, brokerID, w.logs, w)
	w.m = NewManager(cfg, w.parts, w, w, listener.Plain("b1", 9092).All)
	w.m.SetTopics(w)
	w.logs.Boot(w.context())
	w.settle()
	w.parts.Start(w.context())
	w.parts.Apply(w.context(), nil, w.image)
	w.m.Apply(w.context(), w.image)
	w.settle()
	return w
}

// topic has two partitions.
func (w *world) topic(name string, id byte, leader, epoch int32) *meta.Topic {
	p := meta.Partition{Leader: leader, LeaderEpoch: epoch, PartitionEpoch: epoch, Replicas: []int32{1}, ISR: []int32{1}}
	q := p
	return &meta.Topic{Name: name, ID: meta.TopicID{id}, Partitions: []*meta.Partition{&p, &q}}
}

func (w *world) context() *step.Context {
	return &step.Context{Now: w.now, Wall: clock.Wall(1_000_000 + w.now.Millis()), Out: &w.out, Timers: &w.timers, Random: w.random, Buffers: &w.pool}
}

// apply publishes a changed image.
func (w *world) apply(change func(*meta.Image)) {
	next := *w.image
	next.Offset++
	next.Topics = slices.Clone(next.Topics)
	change(&next)
	old := w.image
	w.image = &next
	w.parts.Apply(w.context(), old, w.image)
	w.m.Apply(w.context(), w.image)
	w.settle()
}

// settle lets disks, partitions and the coordinator do what they have to.
func (w *world) settle() {
	for progress := true; progress; {
		progress = false
		for i := range w.out.Disk {
			w.disk.Submit(w.now, &w.out.Disk[i], disk.Thread{})
		}
		for _, l := range w.out.Logs {
			if l.Severity >= edge.Warn {
				w.printf("log: %s", l.Text)
			}
		}
		w.out.Reset()
		for w.disk.Busy() {
			at := w.disk.Next()
			for r, ended := w.disk.Pop(at); ended; r, ended = w.disk.Pop(at) {
				progress = true
				w.logs.Disk(w.context(), &r)
			}
		}
		if w.logs.HasChanges() {
			progress = true
			w.parts.LogChanges(w.context(), w.logs.TakeChanges(nil))
		}
		progress = w.m.Settle(w.context()) || progress
		if len(w.calls) > 0 && !w.holds {
			progress = true
			call := w.calls[0]
			w.calls = w.calls[1:]
			w.coordinate(call)
		}
	}
}

// advance lets time pass.
func (w *world) advance(d time.Duration) {
	until := w.now.Add(d)
	for w.timers.Next() <= until {
		w.now = max(w.now, w.timers.Next())
		id, _ := w.timers.Pop(w.now)
		switch id.Owner {
		case step.OwnerShare:
			w.m.Timer(w.context(), id)
		case step.OwnerPartition:
			w.parts.Timer(w.context(), id)
		case step.OwnerLog:
			w.logs.Timer(w.context(), id)
		}
		w.settle()
	}
	w.now = until
}

func (w *world) printf(format string, args ...any) {
	w.said = append(w.said, fmt.Sprintf(format, args...))
}

// Send implements caller.Sender.
func (w *world) Send(_ *step.Context, call caller.Call) {
	call.Body = slices.Clone(call.Body)
	w.calls = append(w.calls, call)
}

// HangUp implements caller.Network.
func (w *world) HangUp(*step.Context, caller.NodeID, caller.Channel) {}

// coordinate answers a call as a share coordinator that keeps every batch for itself.
func (w *world) coordinate(call caller.Call) {
	var body []byte
	switch call.Key {
	case kmsg.NewPtrReadShareGroupStateRequest().Key():
		req := kmsg.NewPtrReadShareGroupStateRequest()
		must(req.ReadFrom(call.Body))
		resp := kmsg.NewPtrReadShareGroupStateResponse()
		for _, t := range req.Topics {
			rt := kmsg.ReadShareGroupStateResponseTopic{TopicID: t.TopicID}
			for _, p := range t.Partitions {
				rt.Partitions = append(rt.Partitions, w.readState(persister.Key{Group: req.GroupID, Topic: t.TopicID, Partition: p.Partition}))
			}
			resp.Topics = append(resp.Topics, rt)
		}
		body = resp.AppendTo(nil)
	case kmsg.NewPtrInitializeShareGroupStateRequest().Key():
		req := kmsg.NewPtrInitializeShareGroupStateRequest()
		must(req.ReadFrom(call.Body))
		resp := kmsg.NewPtrInitializeShareGroupStateResponse()
		for _, t := range req.Topics {
			rt := kmsg.InitializeShareGroupStateResponseTopic{TopicID: t.TopicID}
			for _, p := range t.Partitions {
				w.printf("initialize %s/%d: start=%d", req.GroupID, p.Partition, p.StartOffset)
				w.states[persister.Key{Group: req.GroupID, Topic: t.TopicID, Partition: p.Partition}] = newKept(p.StartOffset)
				rt.Partitions = append(rt.Partitions, kmsg.InitializeShareGroupStateResponseTopicPartition{Partition: p.Partition})
			}
			resp.Topics = append(resp.Topics, rt)
		}
		body = resp.AppendTo(nil)
	case kmsg.NewPtrWriteShareGroupStateRequest().Key():
		req := kmsg.NewPtrWriteShareGroupStateRequest()
		req.Version = call.Version
		must(req.ReadFrom(call.Body))
		resp := kmsg.NewPtrWriteShareGroupStateResponse()
		resp.Version = call.Version
		for _, t := range req.Topics {
			rt := kmsg.WriteShareGroupStateResponseTopic{TopicID: t.TopicID}
			for i := range t.Partitions {
				w.writeState(persister.Key{Group: req.GroupID, Topic: t.TopicID, Partition: t.Partitions[i].Partition}, &t.Partitions[i])
				rt.Partitions = append(rt.Partitions, kmsg.WriteShareGroupStateResponseTopicPartition{Partition: t.Partitions[i].Partition, ErrorCode: w.refuses})
			}
			resp.Topics = append(resp.Topics, rt)
		}
		body = resp.AppendTo(nil)
	case kmsg.NewPtrProduceRequest().Key():
		body = w.receive(call)
	default:
		panic(fmt.Sprint("nobody answers API key ", call.Key))
	}
	frame := edge.NewBuffer(body)
	w.m.Reply(w.context(), &caller.Reply{Token: call.Token, From: call.To, Version: call.Version, Status: caller.OK, Body: body, Frame: frame})
}

// receive answers a Produce request as the leader of a dead-letter queue.
func (w *world) receive(call caller.Call) []byte {
	req := kmsg.NewPtrProduceRequest()
	req.Version = call.Version
	must(req.ReadFrom(call.Body))
	part := req.Topics[0].Partitions[0]
	w.printf("letters to broker %d, partition %d: %s", call.To, part.Partition, code(w.returns))
	batch, _ := record.Split(part.Records)
	must(batch.Inspect(new(record.Scratch), record.Unlimited(), new(record.Summary)))
	var r record.Reader
	must(r.Reset(batch, new(record.Scratch)))
	for rec, ok, _ := r.Next(); ok; rec, ok, _ = r.Next() {
		line := fmt.Sprintf(" %s=%s", rec.Key, strings.TrimSpace(string(rec.Value)))
		if rec.Value == nil {
			line = " no copy"
		}
		for _, h := range rec.Headers {
			line += fmt.Sprintf(" %s=%s", strings.TrimPrefix(string(h.Key), "__dlq.errors."), h.Value)
		}
		w.printf("%s", line)
	}
	resp := kmsg.NewPtrProduceResponse()
	resp.Version = call.Version
	resp.Topics = []kmsg.ProduceResponseTopic{{TopicID: req.Topics[0].TopicID, Partitions: []kmsg.ProduceResponseTopicPartition{{Partition: part.Partition, ErrorCode: w.returns}}}}
	return resp.AppendTo(nil)
}

// CreateTopic implements Topics.
func (w *world) CreateTopic(_ *step.Context, name string, _ int32, _ int16, configs ...config.KV) {
	w.printf("create %s with %v", name, configs)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (w *world) readState(k persister.Key) kmsg.ReadShareGroupStateResponseTopicPartition {
	p := kmsg.ReadShareGroupStateResponseTopicPartition{Partition: k.Partition, StartOffset: -1, ErrorCode: w.refuses}
	if s := w.states[k]; s != nil {
		p.StartOffset = s.start
		for _, at := range slices.Sorted(maps.Keys(s.offsets)) {
			x := s.offsets[at]
			if n := len(p.StateBatches); n > 0 {
				if b := &p.StateBatches[n-1]; b.LastOffset == at-1 && b.DeliveryState == x.DeliveryState && b.DeliveryCount == x.DeliveryCount {
					b.LastOffset = at
					continue
				}
			}
			p.StateBatches = append(p.StateBatches, kmsg.ReadShareGroupStateResponseTopicPartitionStateBatch{FirstOffset: at, LastOffset: at, DeliveryState: x.DeliveryState, DeliveryCount: x.DeliveryCount})
		}
	}
	return p
}

func (w *world) writeState(k persister.Key, p *kmsg.WriteShareGroupStateRequestTopicPartition) {
	line := fmt.Sprintf("write %s/%d: start=%d done=%d", k.Group, k.Partition, p.StartOffset, p.DeliveryCompleteCount)
	s := w.states[k]
	if s == nil {
		s = newKept(-1)
		w.states[k] = s
	}
	for _, b := range p.StateBatches {
		line += fmt.Sprintf(" %d-%d:%s/%d", b.FirstOffset, b.LastOffset, stateNames[b.DeliveryState], b.DeliveryCount)
		for at := b.FirstOffset; at <= b.LastOffset && w.refuses == 0; at++ {
			s.offsets[at] = b
		}
	}
	if w.refuses == 0 {
		s.start = max(s.start, p.StartOffset)
		maps.DeleteFunc(s.offsets, func(at int64, _ kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch) bool { return at < s.start })
	}
	if !w.quiet {
		w.printf("%s", line)
	}
}

var stateNames = map[int8]string{0: "available", 2: "acknowledged", 3: "archiving", 4: "archived"}

// produce appends one batch.
func (w *world) produce(index int32, records int, producer int64, key string) {
	o := record.NoProducer(record.None)
	if producer >= 0 {
		o.ProducerID, o.ProducerEpoch, o.Transactional = producer, 0, true
		o.BaseSequence = w.sequence
		w.sequence += int32(records)
	}
	var b record.Builder
	b.Reset(nil, o)
	for i := range records {
		b.Append(int64(1_000_000+w.now.Millis()), []byte(key), fmt.Appendf(nil, "%*d", w.padding, i), nil)
	}
	w.append(index, b.Finish())
}

func (w *world) append(index int32, batch record.Batch) {
	base, code := w.parts.AppendInternal(w.context(), log.Partition{Topic: "t", Index: index}, edge.NewBuffer(batch), edge.Token{Owner: step.OwnerGroup})
	if code != 0 {
		w.printf("produce: error %d", code)
	} else {
		w.printf("produced %d-%d", base, base+int64(batch.LastOffsetDelta()))
	}
	w.settle()
	w.parts.TakeInternal(step.OwnerGroup, nil)
}

// send is one request of a client.
func (w *world) send(req kmsg.Request, from edge.ConnID, user string) {
	w.last++
	r := &conn.Request{ID: w.last, Conn: from, Key: req.Key(), Version: req.GetVersion(), Body: req.AppendTo(nil),
		Session: security.NewSession(security.User(user), "10.0.0.1")}
	w.requests[w.last] = r
	if req.Key() == kmsg.NewPtrShareFetchRequest().Key() {
		w.m.ShareFetch(w.context(), r)
	} else {
		w.m.ShareAcknowledge(w.context(), r)
	}
	w.settle()
}

// Get implements Requests.
func (w *world) Get(id conn.RequestID) *conn.Request { return w.requests[id] }

// Respond implements conn.Responder.
func (w *world) Respond(_ *step.Context, id conn.RequestID, resp kmsg.Response) {
	got := kmsg.NewPtrShareAcknowledgeResponse()
	got.SetVersion(w.requests[id].Version)
	resp.SetVersion(got.Version)
	must(got.ReadFrom(resp.AppendTo(nil)))
	delete(w.requests, id)
	if w.answered != nil {
		w.answered(id, got)
		return
	}
	line := fmt.Sprintf("acknowledged %d:%s", id, code(got.ErrorCode))
	for _, t := range got.Topics {
		for _, p := range t.Partitions {
			line += fmt.Sprintf("\n  %d:%s%s", p.Partition, code(p.ErrorCode), because(p.ErrorMessage))
			if p.CurrentLeader.LeaderID != 0 {
				line += fmt.Sprintf(" leader=%d@%d", p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch)
			}
		}
	}
	for _, n := range got.NodeEndpoints {
		line += fmt.Sprintf("\n  node %d is %s:%d", n.NodeID, n.Host, n.Port)
	}
	w.printf("%s", line)
}

// code shows an error, if there is one.
func code(c int16) string {
	if c == 0 {
		return ""
	}
	return fmt.Sprint(" error ", c)
}

func because(message *string) string {
	if message == nil {
		return ""
	}
	return fmt.Sprintf(" (%s)", *message)
}

// ResponseHead implements conn.Responder.
func (w *world) ResponseHead(_ conn.RequestID, dst []byte) []byte { return dst }

// RespondEncoded implements conn.Responder.
func (w *world) RespondEncoded(_ *step.Context, id conn.RequestID, send edge.Send) {
	whole := w.pool.Scatter(send.Head, send.Body, send.Pieces).Bytes()
	resp := kmsg.NewPtrShareFetchResponse()
	resp.SetVersion(w.requests[id].Version)
	must(resp.ReadFrom(whole))
	if again := resp.AppendTo(nil); string(again) != string(whole) {
		panic(fmt.Sprintf("the answer is encoded as\n%x, and kmsg has\n%x", whole, again))
	}
	delete(w.requests, id)
	if w.answered != nil {
		w.answered(id, resp)
		return
	}
	line := fmt.Sprintf("fetched %d:%s", id, code(resp.ErrorCode))
	if resp.ThrottleMillis > 0 {
		line += fmt.Sprintf(" throttle=%d", resp.ThrottleMillis)
	}
	for _, t := range resp.Topics {
		for i := range t.Partitions {
			line += "\n  " + fetchedPartition(&t.Partitions[i])
		}
	}
	for _, n := range resp.NodeEndpoints {
		line += fmt.Sprintf("\n  node %d is %s:%d", n.NodeID, n.Host, n.Port)
	}
	w.printf("%s", line)
}

func fetchedPartition(p *kmsg.ShareFetchResponseTopicPartition) string {
	line := fmt.Sprintf("%d:%s%s", p.Partition, code(p.ErrorCode), because(p.ErrorMessage))
	if p.AcknowledgeErrorCode != 0 {
		line += fmt.Sprintf(" acknowledge%s%s", code(p.AcknowledgeErrorCode), because(p.AcknowledgeErrorMessage))
	}
	if p.CurrentLeader.LeaderID != 0 {
		line += fmt.Sprintf(" leader=%d@%d", p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch)
	}
	for _, a := range p.AcquiredRecords {
		line += fmt.Sprintf(" %d-%d/%d", a.FirstOffset, a.LastOffset, a.DeliveryCount)
	}
	var batches []string
	for b, rest := record.Split(p.Records); b != nil; b, rest = record.Split(rest) {
		batches = append(batches, fmt.Sprintf("%d-%d", b.BaseOffset(), b.LastOffset()))
	}
	if len(batches) > 0 {
		line += " in [" + strings.Join(batches, " ") + "]"
	}
	return line
}

func (w *world) Throttle(*step.Context, conn.RequestID, int32) {}
func (w *world) NoResponse(*step.Context, conn.RequestID)      { panic("not used") }
func (w *world) Detach(*step.Context, conn.RequestID)          { panic("not used") }
func (w *world) Disconnect(_ *step.Context, id conn.RequestID) { w.printf("disconnected %d", id) }
