package client

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/timer"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
)

func putKey(key *[keyBytes]byte, k Key) { binary.BigEndian.PutUint64(key[:], uint64(k.Number())) }

// drainNode is a broker with the partitions that it leads.
type drainNode struct {
	id         int32
	to         *peer
	partitions []int32
	turn       int // the partition that was looked at last, with which the next request begins
	ready      bool
	// readyAt is when it last had a batch to send, and drainedAt when its connection last could take one.
	readyAt, drainedAt clock.Instant
}

// leaders sorts the partitions by leader when metadata has changed.
func (p *Producer) leaders() {
	if p.nodesAs == p.meta.version && len(p.nodeOf) == len(p.partitions) {
		return
	}
	p.nodesAs = p.meta.version
	p.nodeOf = p.nodeOf[:0]
	for i := range p.topics {
		p.topics[i].led = p.topics[i].led[:0]
	}
	for i := range p.nodes {
		p.nodes[i].partitions = p.nodes[i].partitions[:0]
	}
	for partition := range p.partitions {
		leader := p.leaderOf(int32(partition)).leader
		place := int32(-1)
		if leader >= 0 {
			for i := range p.nodes {
				if p.nodes[i].id == leader {
					place = int32(i)
				}
			}
			if place < 0 {
				place = int32(len(p.nodes))
				p.nodes = append(p.nodes, drainNode{id: leader, to: p.net.find(leader)})
			}
			p.nodes[place].partitions = append(p.nodes[place].partitions, int32(partition))
			t := &p.topics[p.partitions[partition].topic]
			t.led = append(t.led, int32(partition))
		}
		p.nodeOf = append(p.nodeOf, place)
	}
}

// send makes requests of what is ready, for every broker that can take one.
func (p *Producer) send() {
	if p.queued.empty() {
		return
	}
	p.leaders()
	any := false
	for i := range p.queued.all {
		if p.rules.admit != nil {
			if p.rules.admit(p, i); !p.queued.has(i) {
				p.meta.doubt(onMissingLeader)
				continue
			}
		}
		if p.nodeOf[i] < 0 {
			p.meta.doubt(onMissingLeader)
			continue
		}
		if node := &p.nodes[p.nodeOf[i]]; !node.ready && p.sendable(&p.partitions[i]) {
			node.ready, any = true, true
		}
	}
	if any {
		for i := range p.nodes {
			node := &p.nodes[i]
			if !node.ready {
				continue
			}
			node.ready = false
			node.readyAt = p.net.now
			if len(node.to.calls) >= p.net.inFlightMax {
				p.net.met(LimitInFlight)
			}
			for p.net.ready(node.to) {
				if node.drainedAt = p.net.now; !p.drain(node) || !p.awaits(node) {
					break
				}
			}
		}
	}
	p.meta.maintain()
}

// awaits tells whether there is a batch left for a broker that is worth another request: what was
// taken along by the first one may have left others behind that are to linger.
func (p *Producer) awaits(node *drainNode) bool {
	for _, partition := range node.partitions {
		if p.queued.has(partition) && p.sendable(&p.partitions[partition]) {
			return true
		}
	}
	return false
}

// sendable tells whether the partition's first batch is worth a request: full,
// or lingered enough, and not waiting after an error.
func (p *Producer) sendable(q *partitionQueue) bool {
	b := q.queue[0]
	now := p.net.now
	switch {
	case p.backsOff(b) || p.isMuted(q):
		return false
	case b.retried || len(q.queue) > 1 || b.closed || p.blocked || p.finishing():
		return true
	}
	return p.lingers() && now.Sub(b.created) >= millis(p.settings.LingerMillis)
}

// isMuted reports whether a partition must wait for its batches in flight. A leader that knows a producer rejects a batch that
// overtakes another. No leader knows an Established producer at the start of a run, so the producer holds that batch back itself.
func (p *Producer) isMuted(q *partitionQueue) bool {
	return q.guardsFirstBatch && q.flying > 0 || p.rules.muted(p, q)
}

// backsOff tells whether a batch waits before it is sent again. Once its partition has
// another leader than the one that failed it need not (KIP-951).
func (p *Producer) backsOff(b *batch) bool {
	return b.backoffUntil > p.net.now && !p.followsNewLeader(b)
}

func (p *Producer) followsNewLeader(b *batch) bool {
	return p.leaderOf(b.place).epoch > b.leaderEpoch && p.net.rules.metadata.followsLeaderHints
}

// queueWake is when a batch becomes sendable by the mere passing of time.
func (p *Producer) queueWake() clock.Instant {
	at := clock.Never
	for i := range p.queued.all {
		q := &p.partitions[i]
		b := q.queue[0]
		var due clock.Instant
		switch {
		case b.retried:
			due = b.backoffUntil
		case b.closed || len(q.queue) > 1 || !p.lingers():
			continue // an answer or a connection moves it
		default:
			due = b.created.Add(millis(p.settings.LingerMillis))
		}
		if due > p.net.now {
			at = min(at, due)
		}
	}
	return at
}

// drain makes one request to a broker: a batch of each of its partitions, lingered
// or not, since the request is sent anyway. It returns false if there was none.
func (p *Producer) drain(node *drainNode) bool {
	slot := p.slot()
	r := &p.requests[slot]
	size := 0
	n := len(node.partitions)
	for k, start := 0, node.turn%max(n, 1); k < n; k++ {
		if node.turn = start + k; node.turn >= n {
			node.turn -= n
		}
		partition := node.partitions[node.turn]
		q := &p.partitions[partition]
		if !p.queued.has(partition) || p.isMuted(q) {
			continue
		}
		if p.rules.onePartitionPerRequest && len(r.batches) > 0 {
			break
		}
		b := q.queue[0]
		if p.rules.onePartitionPerRequest && (!p.sendable(q) || p.settings.EnableIdempotence && p.held(q, b)) {
			continue
		}
		if p.backsOff(b) || !p.lingers() && !b.closed && !p.finishing() && !p.blocked {
			continue
		}
		if len(r.batches) > 0 && int64(size+b.expected()) > p.settings.MaxRequestSizeBytes || p.settings.EnableIdempotence && p.held(q, b) {
			break
		}
		if q.queue = cut(q.queue, 0); len(q.queue) == 0 {
			p.queued.remove(partition)
		}
		p.board(q, b)
		size += b.view.Bytes
		r.batches = append(r.batches, b)
	}
	if len(r.batches) == 0 {
		p.free = append(p.free, slot)
		return false
	}
	p.transmit(slot, node.to)
	return true
}

// board makes a batch ready for the wire.
func (p *Producer) board(q *partitionQueue, b *batch) {
	p.closeAppends(b)
	if p.settings.EnableIdempotence {
		p.assign(q, b)
	}
	if b.buffer == nil {
		p.encoder.encode(b)
	} else {
		p.encoder.refresh(b)
	}
	q.flying++
	b.flying = true
	b.view.Attempts++
	b.view.Now, b.sent = p.net.now, p.net.now
	leader := p.leaderOf(b.place)
	b.leaderEpoch, b.view.Leader = leader.epoch, leader.leader
	q.accepted = q.accepted && q.sentTo == leader.leader
	q.sentTo = leader.leader
	if !b.invoked {
		b.invoked = true
		b.view.Keys = b.keys
		p.observer.Invoked(&b.view)
	}
}

func (p *Producer) slot() uint32 {
	if n := len(p.free); n > 0 {
		s := p.free[n-1]
		p.free = p.free[:n-1]
		return s
	}
	p.requests = append(p.requests, produceRequest{})
	return uint32(len(p.requests) - 1)
}

// requestTimeMin is the least time that librdkafka gives a request whose records are about to time out.
const requestTimeMin = 100 * time.Millisecond

func (p *Producer) transmit(slot uint32, to *peer) {
	n := &p.net
	r := &p.requests[slot]
	if len(p.topics) > 1 {
		slices.SortStableFunc(r.batches, func(a, b *batch) int { return int(a.topic - b.topic) })
	}
	version := max(p.txn.version(to, kmsg.Produce, produceJoiningVersion), wire.ProduceVersionMin)
	for _, b := range r.batches {
		if p.meta.topics[b.topic].id == ([16]byte{}) {
			version = min(version, 12)
		}
	}
	n.correlation++
	h := wire.RequestHeader{Key: wire.KeyProduce, Version: version, CorrelationID: n.correlation, ClientID: n.clientID, HasClientID: true}
	n.out.Sends = append(n.out.Sends, edge.Send{Conn: to.conn})
	s := &n.out.Sends[len(n.out.Sends)-1]
	s.Head = n.out.Head()
	s.Body, s.Pieces = n.out.Body()
	produceFrame(&h, p.meta.topics, p.settings.TransactionalID, int16(p.settings.Acks), int32(p.settings.ProduceTimeout()), r.batches, s)
	p.encoder.attach(s, r.batches, cmp.Or(n.out.Buffers, &p.encoder.pool))
	r.bytes = int(binary.BigEndian.Uint32(s.Head))
	for _, b := range r.batches {
		n.out.Work.Records += b.view.Count
	}
	n.out.Work.Appends += int32(len(r.batches))
	kind := callProduce
	if p.settings.Acks == clientconfig.AcksNone {
		kind, s.Notify, to.writing = callWrite, true, true
	}
	sent := call{correlation: n.correlation, key: wire.KeyProduce, version: version, kind: kind, slot: slot}
	if p.rules.requestEndsWithBatch {
		sent.deadline = max(r.batches[0].created.Add(millis(p.settings.DeliveryTimeoutMillis)), n.now.Add(requestTimeMin))
	}
	n.flying(to, sent, millis(p.settings.ProduceTimeout()))
}

// written takes in that the socket has all of a request with acks=0. Until then the request holds its buffer.memory
// and the connection takes no other, so a stalled broker ends up blocking send().
func (p *Producer) written(slot uint32) {
	n := &p.net
	p.observer.Produced(Exchange{Client: p.cfg.Index, Bytes: p.requests[slot].bytes, Now: n.now})
	at := n.now.Add(forgottenAfter)
	p.forgotten = append(p.forgotten, forgotten{slot, at})
	if len(p.forgotten) == 1 {
		n.timers.Set(timer.ID{Owner: ownerClient, Kind: timerForgotten}, at)
	}
}

// forget ends requests with acks=0: the operating system has them.
func (p *Producer) forget() {
	done := 0
	for done < len(p.forgotten) && p.forgotten[done].at <= p.net.now {
		p.endRequest(p.forgotten[done].slot, codeNone)
		done++
	}
	p.forgotten = p.forgotten[:copy(p.forgotten, p.forgotten[done:])]
	if len(p.forgotten) > 0 {
		p.net.timers.Set(timer.ID{Owner: ownerClient, Kind: timerForgotten}, p.forgotten[0].at)
	}
}

// endRequest ends all batches of a request alike.
func (p *Producer) endRequest(slot uint32, code int16) {
	r := &p.requests[slot]
	for i := range r.batches {
		p.complete(r.batches[i], code, -1, -1)
	}
	p.freeRequest(slot)
}

func (p *Producer) freeRequest(slot uint32) {
	r := &p.requests[slot]
	clear(r.batches)
	r.batches = r.batches[:0]
	p.free = append(p.free, slot)
}

// produced takes the answer to a Produce.
func (p *Producer) produced(from *peer, c *call, body []byte) {
	resp := &p.response
	resp.Reset(c.version)
	if err := resp.ReadFrom(body); err != nil {
		p.endRequest(c.slot, codeNetworkException)
		p.net.hangUp(from, false)
		return
	}
	p.net.throttle(from, resp.ThrottleMillis)
	p.observer.Produced(Exchange{Client: p.cfg.Index, Bytes: p.requests[c.slot].bytes, Throttled: millis(int64(resp.ThrottleMillis)), Now: p.net.now})
	for i := range resp.NodeEndpoints {
		e := &resp.NodeEndpoints[i]
		p.meta.endpoint(e.NodeID, e.Host, e.Port, e.Rack.String)
	}
	r := &p.requests[c.slot]
	for i := range r.batches {
		b := r.batches[i]
		a := p.findAnswer(resp, b)
		if a == nil {
			p.complete(b, codeUnknownServer, -1, -1)
			continue
		}
		if a.ErrorCode != codeNone {
			p.meta.leaderMoved(int(b.topic), a.Partition, a.CurrentLeader.LeaderID, a.CurrentLeader.LeaderEpoch)
		}
		p.complete(b, a.ErrorCode, a.BaseOffset, a.LogStartOffset)
	}
	p.freeRequest(c.slot)
}

func (p *Producer) findAnswer(resp *wire.ProduceResponse, b *batch) *wire.ProducePartitionResponse {
	t := &p.meta.topics[b.topic]
	for i := range resp.Topics {
		if got := &resp.Topics[i]; len(resp.Topics) > 1 && got.Topic != t.name && (got.Topic != "" || got.TopicID != t.id) {
			continue
		}
		answers := resp.Topics[i].Partitions
		for k := range answers {
			if a := &answers[k]; a.Partition == b.view.Partition {
				return a
			}
		}
	}
	return nil
}
