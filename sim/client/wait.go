package client

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/clock"
)

// The methods of this file let an observer see what a client waits for. They change nothing.

// WaitState is what a client waits for.
type WaitState uint8

// The states.
const (
	WaitNothing     WaitState = iota
	WaitResponse              // to a request on Wait.Conn
	WaitConnection            // a connection to Wait.Broker is being made
	WaitReconnect             // for reconnect.backoff.ms
	WaitThrottle              // for the throttle time of Wait.Broker
	WaitMetadata              // it knows no leader, or no coordinator
	WaitBackoff               // for retry.backoff.ms
	WaitLinger                // for linger.ms
	WaitProducerID            // for InitProducerId
	WaitTransaction           // for the transaction coordinator
	WaitBuffer                // for buffer.memory
	WaitProcessing            // the application works on the records of its last poll
	WaitHung                  // the application does not poll
	WaitCommit                // the application waits for a commit of offsets
	WaitGroup                 // the member joins its group
	WaitOffsets               // for the group's committed offsets
	WaitPoll                  // records have been fetched, and wait for the application
	WaitClosed                // the consumer has not been started, or has been closed
	WaitRestore               // the member restores a state store from its changelog
	WaitChangelog             // the application waits for its writes to the changelog
)

// Wait is what a client waits for, and from which broker.
type Wait struct {
	State  WaitState
	Broker int32       // -1 if the state is about none
	Conn   edge.ConnID // in WaitResponse
	// Since is when the request or the dial began; in WaitReconnect when a dial failed, or 0.
	Since clock.Instant
}

// peerWait is what the connection to a broker waits for; WaitNothing if it is idle and usable.
func (n *network) peerWait(now clock.Instant, id, broker int32) Wait {
	w, p := Wait{Broker: broker}, n.find(id)
	switch {
	case p == nil:
		w.State = WaitMetadata
	case p.throttledUntil > now:
		w.State = WaitThrottle
	case len(p.calls) > 0:
		w.State, w.Conn, w.Since = WaitResponse, p.conn, p.calls[0].sent
	case p.state == peerDialing:
		w.State, w.Since = WaitConnection, p.attemptAt
	case p.state == peerIdle && p.retryAt > now:
		if w.State = WaitReconnect; p.setupFailures > 0 {
			w.Since = p.attemptAt
		}
	}
	return w
}

// metadataWait is what the request for metadata waits for; WaitNothing if none is in flight.
func (n *network) metadataWait(now clock.Instant) Wait {
	dialing := Wait{Broker: noBroker}
	for _, p := range n.peers {
		for i := range p.calls {
			if p.calls[i].kind == callMetadata {
				return n.peerWait(now, p.id, p.id%controlPeers)
			}
		}
		if p.state == peerDialing && p.id < coordinatorPeer(peersMax) {
			dialing = Wait{State: WaitConnection, Broker: p.id % controlPeers, Since: p.attemptAt}
		}
	}
	return dialing
}

// BatchWait is what the oldest batch of a partition waits for.
type BatchWait struct {
	TopicPartition
	Due clock.Instant // of its first record
	Wait
	Error int16 // of its last attempt; 0 if none has failed
}

// AppendWaits appends the wait of the oldest batch in flight of each partition, and of the first queued batch of
// every other partition.
func (p *Producer) AppendWaits(list []BatchWait, now clock.Instant) []BatchWait {
	if p.outstanding == 0 {
		return list
	}
	add := func(b *batch, w Wait) {
		if b.isAwaited() {
			list = append(list, BatchWait{TopicPartition{b.view.Topic, b.view.Partition}, b.view.Intended[0].At, w, b.lastError})
		}
	}
	p.markOldestInFlight()
	for i := range p.requests {
		batches := p.requests[i].batches
		for _, b := range batches {
			if q := &p.partitions[b.place]; q.oldestInFlight == b {
				q.oldestInFlight = nil
				add(b, p.net.peerWait(now, batches[0].view.Leader, batches[0].view.Leader))
			}
		}
	}
	if len(p.resting) > 0 { // the oldest of each partition
		seen := make(partitionSet, len(p.queued))
		for _, b := range slices.Backward(p.resting) {
			if !seen.has(b.place) {
				seen.add(b.place)
				add(b, Wait{State: WaitBackoff, Broker: p.leaderOf(b.place).leader})
			}
		}
	}
	for i := range p.queued.all {
		if q := &p.partitions[i]; q.flying == 0 {
			add(q.queue[0], p.queuedWait(now, q))
		}
	}
	return list
}

// isAwaited reports whether the application still waits for a record of the batch.
func (b *batch) isAwaited() bool { return !b.done && len(b.view.Intended) > 0 }

// markOldestInFlight keeps the list of waits short: kafkajs has a request in flight for each record, so hundreds during a fault.
func (p *Producer) markOldestInFlight() {
	for i := range p.requests {
		for _, b := range p.requests[i].batches {
			q := &p.partitions[b.place]
			if b.isAwaited() && (q.oldestInFlight == nil || b.view.Intended[0].At < q.oldestInFlight.view.Intended[0].At) {
				q.oldestInFlight = b
			}
		}
	}
}

func (p *Producer) queuedWait(now clock.Instant, q *partitionQueue) Wait {
	b := q.queue[0]
	known := p.leaderOf(b.place)
	w := Wait{Broker: known.leader}
	switch {
	case p.boundTo(q) != nil:
		return p.net.peerWait(now, q.sentTo, q.sentTo)
	case known.leader < 0:
		w.State = WaitMetadata
	case b.backoffUntil > now && (known.epoch <= b.leaderEpoch || !p.net.rules.metadata.followsLeaderHints):
		w.State = WaitBackoff
	case !b.retried && !b.closed && len(q.queue) == 1 && !p.blocked && (!p.lingers() || now.Sub(b.created) < millis(p.settings.LingerMillis)):
		w.State = WaitLinger
	case p.txn.on && !p.txn.includes(b.view.Partition):
		w.State = WaitTransaction
	case p.settings.EnableIdempotence && p.identity.id < 0:
		w.State = WaitProducerID
	default:
		return p.net.peerWait(now, known.leader, known.leader)
	}
	return w
}

// AppendOldestRequest appends the partitions of the oldest Produce request in flight to a broker. A broker responds
// in order, so everything on the connection waits for these.
func (p *Producer) AppendOldestRequest(list []TopicPartition, broker int32) []TopicPartition {
	if to := p.net.find(broker); to != nil && len(to.calls) > 0 && to.calls[0].key == wire.KeyProduce {
		for _, b := range p.requests[to.calls[0].slot].batches {
			list = append(list, TopicPartition{b.view.Topic, b.view.Partition})
		}
	}
	return list
}

// Blocked returns what the application waits for in send or in a call about its transaction: WaitBuffer,
// WaitMetadata, WaitTransaction or WaitNothing. due is when the record that waits was due.
func (p *Producer) Blocked(now clock.Instant) (state WaitState, due clock.Instant) {
	switch due = p.nextDue(); {
	case p.txn.awaited() && due <= now:
		return WaitTransaction, due
	case !p.blocked:
		return WaitNothing, 0
	case p.blockedBy < 0 || p.meta.bootstrapping():
		return WaitMetadata, min(due, now)
	}
	return WaitBuffer, min(due, now)
}

// MetadataWait is what the producer's request for metadata waits for.
func (p *Producer) MetadataWait(now clock.Instant) Wait { return p.net.metadataWait(now) }

// CoordinatorWait is what the producer's request to its transaction coordinator waits for, or to the coordinator of
// the group that CommitsFor names.
func (p *Producer) CoordinatorWait(now clock.Instant) Wait {
	to := p.txn.coordinator
	if p.CommitsFor() != "" {
		to = p.txn.ofGroup
	}
	switch {
	case p.txn.retryAt > now:
		return Wait{State: WaitBackoff, Broker: to}
	case to < 0:
		return Wait{State: WaitMetadata, Broker: noBroker}
	}
	return p.net.peerWait(now, to, to)
}

// CommitsFor is the group whose coordinator has yet to accept the offsets of the ending transaction; "" if none has.
func (p *Producer) CommitsFor() string {
	if t, o := &p.txn, p.txn.offsets; t.state == transactionEnding && !t.abort && t.fresh.empty() && o != nil && !o.done && (o.added || t.joins) {
		return o.group
	}
	return ""
}

// Identity returns the producer's transactional.id and its current producer id.
func (p *Producer) Identity() (transactionalID string, producerID int64) {
	return p.settings.TransactionalID, p.identity.id
}

// ApplicationWait is what the consumer's application does instead of polling; WaitNothing if it polls.
func (c *Consumer) ApplicationWait(now clock.Instant) Wait {
	w := Wait{Broker: noBroker, Since: c.lastPoll}
	switch c.app {
	case appIdle, appClosing, appClosed:
		w.State = WaitClosed
	case appProcessing:
		w.State = WaitProcessing
	case appFlushing:
		if w.State = WaitProcessing; c.store != nil {
			w.State = WaitChangelog
		}
	case appCommitting:
		w.State = WaitCommit
	case appPolling:
		for _, stall := range c.cfg.Stalls {
			if now >= stall.From && now < stall.To {
				w.State = WaitHung
			}
		}
	}
	return w
}

// PollsLate reports whether the application's current work lasts longer than max.poll.interval.ms.
func (c *Consumer) PollsLate() bool {
	return (c.app == appProcessing || c.app == appFlushing) && c.until.Sub(c.lastPoll) > millis(c.settings.MaxPollIntervalMillis)
}

// MemberID is the consumer's name in its group; "" if it has none.
func (c *Consumer) MemberID() string { return c.group.memberID }

// StaysWhenClosed reports whether the consumer sends no LeaveGroup, like a static member of a classic group.
func (c *Consumer) StaysWhenClosed() bool {
	return c.cfg.KeepsSession || c.instance() != nil && !c.inConsumerGroup()
}

// Joining reports whether the consumer is joining its group.
func (c *Consumer) Joining() bool { return c.group.state != stable }

// RebalancesTwice reports whether the consumer must ask for a second rebalance to pass on what it has revoked (KIP-429).
func (c *Consumer) RebalancesTwice() bool { return !c.inConsumerGroup() && c.cooperative() }

// ReadPosition is the offset of the next record that the consumer will fetch from a partition; -1 if it has none.
func (c *Consumer) ReadPosition(of TopicPartition) int64 {
	if p := c.find(of); p != nil && p.assigned && p.state == positionValid {
		return p.position
	}
	return -1
}

func (c *Consumer) find(of TopicPartition) *readPartition {
	for t := range c.cfg.Topics {
		if c.cfg.Topics[t].Index == of.Topic {
			return c.partition(t, of.Partition)
		}
	}
	return nil
}

// PartitionWait is what a consumer that polls waits for before it gets records of a partition.
func (c *Consumer) PartitionWait(now clock.Instant, of TopicPartition) Wait {
	p := c.find(of)
	switch {
	case p == nil:
		return Wait{State: WaitMetadata, Broker: noBroker}
	case !p.assigned || p.revoking:
		return Wait{State: WaitGroup, Broker: noBroker}
	case p.restoring:
		return Wait{State: WaitRestore, Broker: noBroker}
	case p.state == positionNone:
		return Wait{State: WaitOffsets, Broker: noBroker}
	case p.buffered:
		return Wait{State: WaitPoll, Broker: noBroker}
	}
	from := c.meta.partition(int(p.topic), p.number).leader
	if p.replica >= 0 && p.replicaUntil > now {
		from = p.replica
	}
	switch {
	case from < 0:
		return Wait{State: WaitMetadata, Broker: noBroker}
	case p.retryAt > now || p.redispatchAt != 0 || c.restart.stopping || c.restart.until > now:
		return Wait{State: WaitBackoff, Broker: from}
	}
	w := c.net.peerWait(now, from, from)
	if w.State == WaitResponse && p.state == positionValidating && p.asking == 0 && c.group.coordinator < 0 {
		return Wait{State: WaitNothing, Broker: from} // the request in flight is for other partitions
	}
	return w
}

// AwaitsRefresh reports whether a partition has no known leader and the consumer will not ask for one before
// metadata.max.age.ms: it has ignored a response that was older than the epoch of its position.
func (c *Consumer) AwaitsRefresh(of TopicPartition) bool {
	p := c.find(of)
	if p == nil || !p.assigned || p.state != positionValidating {
		return false
	}
	return c.meta.partition(int(p.topic), p.number).leader < 0 && !c.meta.wanted && !c.meta.inFlight
}

// KnowsOnly reports whether a condition holds for every broker in the producer's metadata. It is false while the producer bootstraps.
func (p *Producer) KnowsOnly(is func(broker int32) bool) bool { return p.meta.listsOnly(is) }

// KnowsOnly is like [Producer.KnowsOnly].
func (c *Consumer) KnowsOnly(is func(broker int32) bool) bool { return c.meta.listsOnly(is) }

func (m *metadata) listsOnly(is func(broker int32) bool) bool {
	return len(m.brokers) > 0 && !slices.ContainsFunc(m.brokers, func(b broker) bool { return b.id < 0 || !is(b.id) })
}

// MetadataWait is what the consumer's request for metadata waits for.
func (c *Consumer) MetadataWait(now clock.Instant) Wait { return c.net.metadataWait(now) }

// CoordinatorWait is what the consumer's connection to its group's coordinator waits for.
func (c *Consumer) CoordinatorWait(now clock.Instant) Wait {
	if c.group.coordinator < 0 {
		return Wait{State: WaitMetadata, Broker: noBroker}
	}
	return c.net.peerWait(now, coordinatorPeer(c.group.coordinator), c.group.coordinator)
}

// PollWork is how long the application takes for the records of its last poll.
func (c *Consumer) PollWork() time.Duration { return max(0, c.until.Sub(c.lastPoll)) }

// MissesPartitions reports whether the consumer knows of fewer partitions of a subscribed topic than there are.
func (c *Consumer) MissesPartitions(count func(topic string) int) bool {
	return slices.ContainsFunc(c.meta.topics, func(t topicMeta) bool { return len(t.partitions) > 0 && len(t.partitions) < count(t.name) })
}

// Request describes a Produce request in flight.
type Request struct {
	Records int32
	// FirstDue and LastDue are when its oldest and its newest record were due.
	FirstDue, LastDue clock.Instant
	// Filled is when the first of its batches stopped taking records.
	Filled clock.Instant
	// TransactionBegun is when its transaction began, or 0. A record that was due earlier has waited for the previous transaction.
	TransactionBegun clock.Instant
	// IsRetry is set if it has a batch that was sent before.
	IsRetry bool
}

// RequestOn returns the Produce request that awaits a response with a correlation id. Without one, Records is 0.
func (p *Producer) RequestOn(conn edge.ConnID, correlation int32) (r Request) {
	i := slices.IndexFunc(p.net.peers, func(to *peer) bool { return to.conn == conn })
	if i < 0 {
		return r
	}
	calls := p.net.peers[i].calls
	k := slices.IndexFunc(calls, func(c call) bool { return c.correlation == correlation && c.kind == callProduce })
	if k < 0 {
		return r
	}
	r.FirstDue, r.Filled = clock.Never, clock.Never
	r.TransactionBegun = p.txn.begun
	for _, b := range p.requests[calls[k].slot].batches {
		if due := b.view.Intended; len(due) > 0 {
			r.Records, r.IsRetry = r.Records+b.view.Count, r.IsRetry || b.view.Attempts > 1
			r.FirstDue, r.LastDue = min(r.FirstDue, due[0].At), max(r.LastDue, due[len(due)-1].At)
			r.Filled = min(r.Filled, b.closedAt)
		}
	}
	return r
}
