package partition

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// node is a broker of the world: real partitions and logs, and a disk that outlives the process.
type node struct {
	w       *world
	id      int32
	epoch   int64
	boot    int
	down    bool
	disk    *nodeDisk
	timers  timer.Queue
	logs    *log.Manager
	parts   *Manager
	image   *meta.Image
	out     edge.Effects
	random  *rand.Rand
	buffers edge.Pool
	holdIO  bool
	served  map[conn.RequestID]*message // replica fetches being served
	judge   *judge
	next    conn.RequestID
	// throttled consumers get nothing.
	throttled bool
}

// produceVersion is the version of Produce that is played if none is named.
const produceVersion = 9

// start boots a node on its disk, with a new broker epoch after the first time.
func (n *node) start() {
	n.boot++
	n.down = false
	n.timers, n.out = timer.Queue{}, edge.Effects{}
	n.random = rand.New(rand.NewPCG(uint64(n.id), uint64(n.boot)))
	n.served = map[conn.RequestID]*message{}
	n.logs = log.NewManager(n.w.cfg)
	n.parts = NewManager(n.w.cfg, n.id, n.logs, n)
	n.parts.SetAnswerer(n)
	n.parts.SetBrokerEpoch(n.epoch)
	n.logs.Boot(n.context())
	n.io()
	if !n.logs.Ready() {
		n.w.t.Fatalf("broker %d: logs are not ready after boot", n.id)
	}
	n.parts.Start(n.context())
	n.image = nil
	n.apply()
}

// kill ends the process; the disk stays. Whoever waits for an answer learns that
// the connection is gone.
func (n *node) kill() {
	n.down, n.holdIO = true, false
	n.disk.Kill()
	var ids []conn.RequestID
	for id := range n.served {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	for _, id := range ids {
		m := n.served[id]
		n.w.messages = append(n.w.messages, &message{from: m.to, to: m.from, reply: true, call: m.call, status: caller.Disconnected, boot: m.boot})
	}
	n.served = nil
}

func (n *node) apply() {
	old := n.image
	n.image = n.w.image
	n.parts.Apply(n.context(), old, n.image)
	n.io()
}

func (n *node) context() *step.Context {
	return &step.Context{Now: n.w.now, Wall: clock.Wall(1_700_000_000_000 + n.w.now.Millis()), Out: &n.out,
		Timers: &n.timers, Random: n.random, Buffers: &n.buffers}
}

// io performs the disk operations and hands their results on until there are
// none, or keeps them while held.
func (n *node) io() {
	for i := 0; ; i++ {
		if i > 10000 {
			n.w.t.Fatalf("broker %d: disk operations never end", n.id)
		}
		for k := range n.out.Disk {
			n.disk.Submit(n.disk.now, &n.out.Disk[k], disk.Thread{})
		}
		for _, l := range n.out.Logs {
			if l.Severity >= edge.Warn {
				n.w.said = append(n.w.said, fmt.Sprintf("broker %d logs: %s", n.id, l.Text))
			}
		}
		if n.out.Halt != "" {
			n.w.t.Fatalf("broker %d halts: %s", n.id, n.out.Halt)
		}
		n.out.Reset()
		if n.holdIO {
			return
		}
		results := n.disk.results()
		if len(results) == 0 {
			return
		}
		for k := range results {
			n.logs.Disk(n.context(), &results[k])
			n.parts.LogChanges(n.context(), n.logs.TakeChanges(nil))
		}
	}
}

// flow hands on changes that did not need the disk.
func (n *node) flow() {
	n.parts.LogChanges(n.context(), n.logs.TakeChanges(nil))
	n.io()
	n.parts.LogChanges(n.context(), n.logs.TakeChanges(nil))
	n.io()
}

// Send implements caller.Sender.
func (n *node) Send(_ *step.Context, call caller.Call) {
	call.Body = slices.Clone(call.Body)
	n.w.messages = append(n.w.messages, &message{from: n.id, to: call.To, call: call, boot: n.boot})
}

// HangUp implements caller.Network. What has been sent arrives, but no answer to it.
func (n *node) HangUp(_ *step.Context, to caller.NodeID, channel caller.Channel) {
	for _, m := range n.w.messages {
		if m.call.Channel == channel && m.boot == n.boot && (m.reply && m.to == n.id && m.from == to || !m.reply && m.from == n.id && m.to == to) {
			m.boot = 0
			n.w.messages = append(n.w.messages, &message{from: to, to: n.id, reply: true, call: m.call, status: caller.Disconnected, boot: n.boot})
		}
	}
}

// serveFetch hands a follower's fetch to the leader's manager.
func (n *node) serveFetch(m *message) {
	req := wire.FetchRequest{Version: m.call.Version}
	if err := req.ReadFrom(m.call.Body); err != nil {
		n.w.t.Fatal(err)
	}
	f := n.parts.NewFetch()
	n.next++
	n.served[n.next] = m
	f.Request, f.Version, f.ReplicaID, f.ReplicaEpoch = n.next, req.Version, req.ReplicaID, req.ReplicaEpoch
	f.MaxWaitMillis, f.MinBytes, f.MaxBytes = req.MaxWaitMillis, req.MinBytes, req.MaxBytes
	f.SessionID, f.SessionEpoch = req.SessionID, req.SessionEpoch
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			f.Asks = append(f.Asks, FetchAsk{TopicID: t.TopicID, Partition: p.Partition, LeaderEpoch: p.CurrentLeaderEpoch,
				LastFetchedEpoch: p.LastFetchedEpoch, Offset: p.FetchOffset, LogStartOffset: p.LogStartOffset, MaxBytes: p.MaxBytes})
		}
	}
	for _, t := range req.Forgotten {
		for _, index := range t.Partitions {
			f.Forgotten = append(f.Forgotten, FetchForgotten{TopicID: t.TopicID, Partition: index})
		}
	}
	n.parts.Fetch(n.context(), f)
	n.flow()
}

func (n *node) serveList(m *message) {
	req := kmsg.NewPtrListOffsetsRequest()
	req.Version = m.call.Version
	if err := req.ReadFrom(m.call.Body); err != nil {
		n.w.t.Fatal(err)
	}
	l := n.parts.NewListOffsets()
	n.next++
	n.served[n.next] = m
	l.Request, l.Version, l.ReplicaID = n.next, req.Version, req.ReplicaID
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			l.Parts = append(l.Parts, ListPart{Topic: t.Topic, Partition: p.Partition, LeaderEpoch: p.CurrentLeaderEpoch, Timestamp: p.Timestamp})
		}
	}
	n.parts.ListOffsets(n.context(), l)
	n.flow()
}

// AnswerProduce implements Answerer.
func (n *node) AnswerProduce(_ *step.Context, p *Produce) {
	if n.judge != nil {
		n.judge.produced(n, p)
		return
	}
	for i := range p.Parts {
		line := fmt.Sprintf("produce %d: error=%d base=%d", p.Request, p.Parts[i].ErrorCode, p.Parts[i].BaseOffset)
		if p.Parts[i].ErrorCode != errcode.None && p.Parts[i].LogStartOffset >= 0 {
			line += fmt.Sprintf(" start=%d", p.Parts[i].LogStartOffset)
		}
		n.w.said = append(n.w.said, line)
	}
}

// Withholds implements Answerer.
func (n *node) Withholds(_ *step.Context, f *Fetch) bool {
	if n.throttled {
		f.ThrottleMillis = 1000
	}
	return n.throttled
}

// AnswerFetch implements Answerer: followers get it on the wire.
func (n *node) AnswerFetch(_ *step.Context, f *Fetch) {
	m := n.served[f.Request]
	if m == nil {
		n.consumerFetched(f)
		return
	}
	delete(n.served, f.Request)
	resp := wire.FetchResponse{Version: f.Version, ErrorCode: f.ErrorCode, SessionID: f.OutSessionID}
	for i := range f.Results {
		r := &f.Results[i]
		p := resp.AddTopic("", r.TopicID).AddPartition(r.Partition)
		p.ErrorCode, p.HighWatermark, p.LastStableOffset, p.LogStartOffset = r.ErrorCode, r.HighWatermark, r.LastStableOffset, r.LogStartOffset
		if r.DivergingEpoch >= 0 {
			p.DivergingEpoch = wire.EpochEndOffset{Epoch: r.DivergingEpoch, EndOffset: r.DivergingEnd}
		}
		for _, s := range f.Records[r.From:r.To] {
			p.Records = append(p.Records, s.Bytes())
		}
	}
	n.w.answer(m, resp.AppendTo(nil))
	release(f.Records)
}

func (n *node) consumerFetched(f *Fetch) {
	if f.ErrorCode != 0 {
		n.w.said = append(n.w.said, fmt.Sprintf("fetch %d: error=%d session=%d", f.Request, f.ErrorCode, f.OutSessionID))
	}
	if f.ThrottleMillis != 0 {
		n.w.said = append(n.w.said, fmt.Sprintf("fetch %d: throttled, in a session: %v", f.Request, f.OutSessionID != 0))
	}
	for i := range f.Results {
		r := &f.Results[i]
		line := fmt.Sprintf("fetch %d: %s-%d error=%d hw=%d start=%d", f.Request, r.Topic, r.Partition, r.ErrorCode, r.HighWatermark, r.LogStartOffset)
		if r.DivergingEpoch >= 0 {
			line += fmt.Sprintf(" diverging=%d@%d", r.DivergingEpoch, r.DivergingEnd)
		}
		if r.LeaderID >= 0 {
			line += fmt.Sprintf(" leader=%d@%d", r.LeaderID, r.LeaderEpoch)
		}
		if f.ReadCommitted {
			line += fmt.Sprintf(" stable=%d", r.LastStableOffset)
		}
		for _, a := range f.Aborted[r.AbortedFrom:r.AbortedTo] {
			line += fmt.Sprintf(" aborted=%d@%d", a.ProducerID, a.FirstOffset)
		}
		if r.PreferredReplica >= 0 {
			line += fmt.Sprintf(" prefer=%d", r.PreferredReplica)
		}
		for _, s := range f.Records[r.From:r.To] {
			line += " " + values(s.Bytes())
		}
		n.w.said = append(n.w.said, line)
	}
	if len(f.Results) == 0 && f.ErrorCode == 0 {
		n.w.said = append(n.w.said, fmt.Sprintf("fetch %d: nothing", f.Request))
	}
	release(f.Records)
}

// AnswerDeleteRecords implements Answerer.
func (n *node) AnswerDeleteRecords(_ *step.Context, d *DeleteRecords) {
	for i := range d.Parts {
		p := &d.Parts[i]
		n.w.said = append(n.w.said, fmt.Sprintf("delete %d: error=%d low=%d", p.Offset, p.ErrorCode, p.LowWatermark))
	}
}

// AnswerListOffsets implements Answerer.
func (n *node) AnswerListOffsets(_ *step.Context, l *ListOffsets) {
	m := n.served[l.Request]
	if m == nil {
		for i := range l.Parts {
			p := &l.Parts[i]
			n.w.said = append(n.w.said, fmt.Sprintf("list %d: error=%d offset=%d time=%d epoch=%d", p.Timestamp, p.ErrorCode, p.Offset, p.OffsetTimestamp, p.OffsetEpoch))
		}
		return
	}
	delete(n.served, l.Request)
	resp := kmsg.NewPtrListOffsetsResponse()
	resp.Version = l.Version
	for i := range l.Parts {
		p := &l.Parts[i]
		rt := kmsg.NewListOffsetsResponseTopic()
		rt.Topic = p.Topic
		rp := kmsg.NewListOffsetsResponseTopicPartition()
		rp.Partition, rp.ErrorCode, rp.Offset, rp.Timestamp, rp.LeaderEpoch = p.Partition, p.ErrorCode, p.Offset, p.OffsetTimestamp, p.OffsetEpoch
		rt.Partitions = append(rt.Partitions, rp)
		resp.Topics = append(resp.Topics, rt)
	}
	n.w.answer(m, resp.AppendTo(nil))
}

// values renders the values of batches as [base:a b].
func values(b []byte) string {
	s := ""
	var scratch record.Scratch
	var reader record.Reader
	for len(b) > 0 {
		batch, rest, err := record.Next(b)
		if err != nil {
			return s + " " + err.Error()
		}
		s += fmt.Sprintf("[%d:", batch.BaseOffset())
		if m, err := batch.Marker(); batch.Attributes().Control() && err == nil {
			s, b = s+" "+m.Type.String()+"]", rest
			continue
		}
		if err := reader.Reset(batch, &scratch); err != nil {
			return s + err.Error()
		}
		for {
			r, ok, err := reader.Next()
			if err != nil || !ok {
				break
			}
			s += " " + string(r.Value)
		}
		s += "]"
		b = rest
	}
	return s
}

// batch encodes values as a producer would.
func batch(at int64, o record.Options, values ...string) []byte {
	var b record.Builder
	b.Reset(nil, o)
	for _, v := range values {
		b.Append(at, nil, []byte(v), nil)
	}
	return b.Finish()
}

func (n *node) produce(id conn.RequestID, acks int16, timeout time.Duration, o record.Options, values ...string) {
	b := batch(int64(n.context().Wall), o, values...)
	req := n.parts.NewProduce()
	req.Request, req.Version, req.Acks, req.TimeoutMillis = id, n.w.produceVersion, acks, int32(timeout.Milliseconds())
	req.Frame = edge.NewBuffer(b)
	req.TransactionalID = n.w.transactionalID
	req.AddPart(worldTopic, meta.TopicID{}, 0, 0, len(b))
	n.parts.Produce(n.context(), req)
	n.flow()
}

func (n *node) fire() {
	id, ok := n.timers.Pop(n.w.now)
	if !ok {
		return
	}
	if id.Owner == step.OwnerLog {
		n.logs.Timer(n.context(), id)
	} else {
		n.parts.Timer(n.context(), id)
	}
	n.flow()
}

func (n *node) partition() *Partition { return n.parts.Get(log.Partition{Topic: worldTopic, Index: 0}) }

func (n *node) state() string {
	if n.down {
		return fmt.Sprintf("%d: down", n.id)
	}
	p := n.partition()
	if p == nil {
		return fmt.Sprintf("%d: no replica", n.id)
	}
	return fmt.Sprintf("%d: %s epoch=%d.%d isr=%v max=%v start=%d hw=%d end=%d", n.id, p.Role(), p.LeaderEpoch(),
		p.PartitionEpoch(), p.ISR(), p.MaximalISR(), p.StartOffset(), p.HighWatermark(), p.EndOffset())
}
