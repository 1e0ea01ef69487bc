package client

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
)

// generate takes the records that are due into batches. One that finds no
// memory or no metadata holds up those behind it, as send() does; each gives up
// max.block.ms after the instant at which it was due, or at which the application came back from a call about its
// transaction.
func (p *Producer) generate() {
	now := p.net.now
	if p.txn.awaited() {
		p.txn.late = true
		return
	}
	wasBlocked := p.blocked || p.txn.late
	if p.txn.late {
		p.txn.late, p.txn.resumed = false, now
	}
	p.blocked, p.paused = false, false
	for !p.closing {
		due := p.nextDue()
		if due > now {
			break
		}
		if p.cfg.Load.Kind == SharedIterations {
			if now >= p.cfg.Load.End {
				p.load.unsent, p.load.head = p.load.alike(), clock.Never
				break
			}
			due = now
		}
		p.lastDue = due
		b := p.room(due, wasBlocked)
		limit, reason := p.blockLimit()
		if p.tooLarge {
			limit, reason = 0, RecordTooLarge
		}
		switch {
		case b != nil:
			n := p.append(b, due)
			p.stats.Due += n
			p.turn++
			p.load.take(n)
		case p.paused:
			return
		case now.Sub(max(due, p.txn.resumed)) >= limit:
			if !p.tooLarge {
				p.net.met(LimitMaxBlock)
			}
			p.blocked, p.hasPending, p.tooLarge = false, false, false
			p.stats.Due++
			p.stats.Dropped++
			p.dropped = append(p.dropped[:0], Due{due, 1})
			if p.blockedBy >= 0 {
				p.observer.Began(p.topicPartition(p.blockedBy), due)
			}
			p.observer.Dropped(p.topicPartition(p.blockedBy), p.dropped, reason)
			p.failTransaction(reason)
			p.net.throw("send", reason)
			p.turn++
			p.load.take(1)
			p.load.refused(now)
			if p.cfg.Load.Kind == Handed && (p.txn.failed || !p.txn.on) {
				p.dropHanded() // the consumer will read them again
				return
			}
			continue
		default:
			wasBlocked = true
		}
		if b == nil {
			break
		}
	}
}

// nextDue is when the application sends its next record.
func (p *Producer) nextDue() clock.Instant {
	due := p.load.next()
	if p.cfg.Pacer == nil || due == clock.Never {
		return due
	}
	due, p.burstBytes = p.cfg.Pacer.SendAt(due)
	return max(due, p.lastDue)
}

// room returns the batch that takes the next record, if there is one, and else
// says why not in blocked or paused.
func (p *Producer) room(due clock.Instant, wasBlocked bool) *batch {
	topic := p.nextTopic()
	if len(p.meta.topics[topic].partitions) == 0 {
		p.blocked, p.blockedBy = true, -1
		p.meta.request()
		return nil
	}
	if !p.hasPending {
		p.drawRecord()
	}
	partition := p.choose(&p.topics[topic])
	if (len(p.cfg.Load.Sizes) > 0 || p.cfg.Load.Kind == Handed || p.cfg.Load.feed != nil) && p.exceedsRecordLimit(partition) {
		p.tooLarge, p.blockedBy = true, partition
		return nil
	}
	if p.queueFull() {
		p.net.met(LimitBufferMemory)
		p.paused = p.cfg.Load.Kind == SharedIterations
		p.blocked, p.blockedBy = !p.paused, partition
		return nil
	}
	if p.meta.bootstrapping() && p.rules.reservesBatches {
		// A rebootstrap makes Java forget its topics, so send() waits. The record still counts against its partition.
		p.blocked, p.blockedBy = true, partition
		p.meta.request()
		return nil
	}
	open := p.open(partition)
	for open != nil && !p.fits(open, due) {
		p.net.met(LimitBatchSize)
		p.closeAppends(open)
		partition = p.choose(&p.topics[topic]) // now that the batch is full, the record may go elsewhere
		open = p.open(partition)
	}
	if p.txn.on {
		p.include(partition)
	}
	if open != nil {
		return open
	}
	if p.cfg.Load.Kind == SharedIterations && p.outstanding >= p.cfg.Load.Outstanding {
		p.paused = true
		return nil
	}
	reserve := max(p.settings.BatchSizeBytes, p.burstBytes, int64(record.HeaderBytes+p.recordBytes))
	if n := p.cfg.Load.BatchRecords; n > 0 {
		reserve = int64(record.HeaderBytes) + int64(n)*int64(p.recordBytes)
	}
	if p.rules.bufferFull(p, &p.partitions[partition], reserve) {
		p.net.met(LimitBufferMemory)
		p.blocked, p.blockedBy = true, partition
		return nil
	}
	created := due
	if wasBlocked || p.cfg.Load.feed != nil { // a copy keeps the time of its source
		created = p.net.now
	}
	b := p.newBatch(partition, created)
	b.wall = p.net.wall - clock.Wall((p.net.now.Sub(due)+p.cfg.EventAge)/time.Millisecond)
	b.reserved = reserve
	p.buffered += reserve
	q := &p.partitions[partition]
	q.queue = append(q.queue, b)
	p.queued.add(partition)
	p.observer.Began(TopicPartition{b.view.Topic, b.view.Partition}, due)
	return b
}

// exceedsRecordLimit reports whether the library refuses the next record for its size.
func (p *Producer) exceedsRecordLimit(partition int32) bool {
	limit, name := p.settings.RecordLimit()
	if int64(record.HeaderBytes+p.recordBytes) <= limit {
		return false
	}
	if p.cfg.Load.Kind == Handed && p.txn.on {
		p.include(partition) // so that there is a transaction to abort, and the record's offset is not committed
	}
	p.rejectCopy(name)
	return true
}

// open returns the partition's batch that takes more records, or nil.
func (p *Producer) open(partition int32) *batch {
	q := p.partitions[partition].queue
	if n := len(q); n > 0 && !q[n-1].closed {
		return q[n-1]
	}
	return nil
}

// choose returns the place of the next record's partition.
func (p *Producer) choose(t *producerTopic) int32 {
	switch {
	case p.pinned():
		return t.places[int(p.pendingPartition)%len(t.places)]
	case p.settings.Partitioner == clientconfig.PartitionerRoundRobin:
		if t.sticky.partition < 0 {
			t.sticky.partition = p.nextPartition(t)
		}
	case p.keyed():
		var key [keyBytes]byte
		putKey(&key, p.pendingKey)
		return t.places[p.rules.partitionOfKey(key[:], int32(len(t.places)))]
	case p.rules.leavesPartition(p, &t.sticky):
		t.sticky.partition, t.sticky.produced = p.rules.drawPartition(p, t), 0
		t.sticky.since = p.lastDue
	}
	return t.sticky.partition
}

// pinned reports whether a trace or the application says which partition the next record goes to.
func (p *Producer) pinned() bool {
	return p.cfg.Load.Kind == Replayed && p.load.traced.Partition >= 0 || p.shares.Given()
}

// keyed tells whether keys decide the partition.
func (p *Producer) keyed() bool {
	return p.pendingKey != NoKey && !p.settings.PartitionerIgnoreKeys && p.settings.Partitioner != clientconfig.PartitionerRoundRobin
}

func (p *Producer) fits(b *batch, due clock.Instant) bool {
	if n := p.cfg.Load.BatchRecords; n > 0 {
		return b.view.Count < n
	}
	return int64(b.expected()+p.sizeIn(b, due, 1, p.pendingKey, p.pendingBytes)) <= b.reserved
}

// sizeIn is what count records due then would add to the batch.
func (p *Producer) sizeIn(b *batch, due clock.Instant, count int, key Key, valueBytes int) int {
	delta := int64(0)
	if b.view.Count > 0 {
		delta = int64(due.Sub(b.view.Intended[0].At) / time.Millisecond)
	}
	if count == 1 {
		return recordBytesOf(int(b.view.Count), delta, key, valueBytes)
	}
	return p.encoder.recordsBytes(int(b.view.Count), count, delta, key)
}

// together is how many of the records that are due next go into the batch at
// once: those that nothing tells apart.
func (p *Producer) together(b *batch) int64 {
	if n := p.cfg.Load.BatchRecords; n > 0 && p.cfg.Load.Keys.Distribution == NoKeys && len(p.cfg.Load.Sizes) == 0 && !p.shares.Given() {
		return min(int64(n-b.view.Count), p.load.alike())
	}
	return 1
}

// append adds the next record to the batch, which has room, and those like it.
func (p *Producer) append(b *batch, due clock.Instant) (count int64) {
	count = p.together(b)
	before := b.expected()
	p.pending.add(b, -1)
	if b.view.Count == 0 {
		before = 0 // its header counts for the partitioner
	}
	b.size += p.sizeIn(b, due, int(count), p.pendingKey, p.pendingBytes)
	b.view.Intended = appendDue(b.view.Intended, due, int32(count))
	if p.cfg.Load.sizesVary() {
		b.sizes = append(b.sizes, int32(p.pendingBytes))
	}
	if p.cfg.Load.Keys.Distribution != NoKeys || p.cfg.Load.Kind == Replayed {
		b.keys = append(b.keys, p.pendingKey)
		b.tombstones = b.tombstones || p.pendingKey.Tombstone()
	}
	b.view.Count += int32(count)
	p.pending.add(b, 1)
	if p.cfg.Load.Kind == Handed {
		p.originate(b, int32(count))
	} else if f := p.cfg.Load.feed; f != nil {
		b.addOrigin(f.origin)
	}
	keyed, sticky := p.keyed() || p.pinned(), &p.topics[b.topic].sticky
	p.hasPending = false
	if n := p.cfg.Load.BatchRecords; n > 0 {
		if b.view.Count == n {
			p.closeAppends(b)
			sticky.partition = -1
		}
		return count
	}
	// A record above batch.size has more, and lingers, too.
	if int64(b.expected()) >= b.reserved || int64(b.view.Count) == p.settings.BatchRecordsMax {
		p.closeAppends(b)
	}
	switch {
	case keyed:
	case p.settings.Partitioner == clientconfig.PartitionerRoundRobin:
		sticky.partition = -1
	default:
		sticky.produced += int64(b.expected() - before)
	}
	return count
}

// closeAppends ends the filling of a batch and names it.
func (p *Producer) closeAppends(b *batch) {
	if b.closed {
		return
	}
	b.closed, b.closedAt = true, p.net.now
	p.name(b)
}

// name gives a batch its id, and keeps back the ids that its parts need should the
// broker find it too large, and them: ids then still tell the order of the records.
func (p *Producer) name(b *batch) {
	b.view.ID = p.batchID()
	if p.cfg.Topic.Index != p.first {
		b.view.ID |= anew
	}
	p.nextID += idsOf(b)
	if p.nextID > anew {
		panic("client: out of batch ids")
	}
}

// batchID is that of the next batch that is closed.
func (p *Producer) batchID() uint64 { return uint64(p.cfg.Index)<<40 | p.nextID }

// NextBatchIDs returns the id of the producer's next batch: in the topic as it was first, and in one that was created again.
func (p *Producer) NextBatchIDs() [2]uint64 { return [2]uint64{p.batchID(), p.batchID() | anew} }

// idsOf is how many ids a batch needs: its own, and those of its parts, which are at
// least two each time and end with one record each.
func idsOf(b *batch) uint64 { return 2*uint64(b.view.Count) - 1 }

func (p *Producer) newBatch(partition int32, created clock.Instant) *batch {
	var b *batch
	if n := len(p.spare); n > 0 {
		b = p.spare[n-1]
		p.spare = p.spare[:n-1]
	} else {
		b = new(batch)
	}
	intended, keys, sizes, origins := b.view.Intended[:0], b.keys[:0], b.sizes[:0], b.view.Origins[:0]
	*b = batch{} // and then field by field: a literal of this size is built elsewhere and copied
	v := &b.view
	v.Intended, v.Origins, b.keys, b.sizes = intended, origins, keys, sizes
	to := p.topicPartition(partition)
	v.Producer, v.Topic, v.Partition, v.Acks = p.cfg.Index, to.Topic, to.Partition, int8(p.settings.Acks)
	v.ProducerID, v.Epoch, v.Sequence, v.Transactional = record.EmptyProducerID, record.EmptyProducerEpoch, noSequence, p.txn.on
	v.Opened, b.created, b.heldSince = created, created, created
	b.place, b.topic, b.leaderEpoch = partition, p.partitions[partition].topic, -1
	b.size, b.ratio = record.HeaderBytes, p.encoder.ratio
	p.outstanding++
	if !p.expiring {
		p.setExpiry(created)
	}
	return b
}

// spareMax bounds the batches that are kept for reuse.
const spareMax = 4096

// finish ends a batch that has its outcome.
func (p *Producer) finish(b *batch) {
	b.done = true
	p.outstanding--
	p.pending.add(b, -1)
	p.load.completed(p.net.now, int64(b.view.Count))
	if !b.flying {
		p.recycle(b)
	}
}

// recycle gives memory back. A batch that still is on the wire keeps it.
func (p *Producer) recycle(b *batch) {
	p.buffered -= b.reserved
	b.reserved = 0
	if b.buffer != nil {
		b.buffer.Release()
		b.buffer = nil
	}
	if len(p.spare) < spareMax {
		p.spare = append(p.spare, b)
	}
}

// finishing tells whether no record will join the open batches any more.
func (p *Producer) finishing() bool {
	return p.closing || p.txn.state == transactionEnding || p.load.over(p.net.now)
}

// lingers tells whether linger.ms closes batches.
func (p *Producer) lingers() bool {
	return p.cfg.Load.BatchRecords == 0 || p.cfg.Load.Kind == ConstantVUs
}

// loadWake is when generate has something to do that cannot wait. Records
// may come into being unseen until their batch is full or its
// linger has passed: nobody could tell the difference.
func (p *Producer) loadWake() clock.Instant {
	next := p.nextDue()
	if next == clock.Never || p.closing || p.paused || p.txn.awaited() {
		return clock.Never
	}
	if p.txn.late {
		return max(next, p.net.now)
	}
	if p.blocked {
		if p.cfg.Load.Kind == SharedIterations {
			return clock.Never // it waits for as long as it takes
		}
		limit, _ := p.blockLimit()
		return max(next, p.txn.resumed).Add(limit)
	}
	l := &p.cfg.Load
	if len(p.partitions) == 0 || l.sizesVary() || p.burstBytes > 0 {
		return next
	}
	keyed := l.Keys.Distribution != NoKeys && !p.settings.PartitionerIgnoreKeys
	if keyed || p.shares.Given() || p.settings.Partitioner == clientconfig.PartitionerRoundRobin || len(p.topics) > 1 {
		return p.scatteredWake(next)
	}
	var open *batch
	if sticky := &p.topics[0].sticky; !p.rules.leavesPartition(p, sticky) {
		open = p.open(sticky.partition)
	}
	switch {
	case l.BatchRecords > 0:
		room := int64(l.BatchRecords)
		if open != nil {
			room -= int64(open.view.Count)
		}
		if at := p.load.ahead(room-1, clock.Never); at != clock.Never {
			return at
		}
	case open != nil && p.settings.LingerMillis > 0 && open.backoffUntil == 0:
		room := (open.reserved - int64(open.expected())) / int64(p.recordBytes)
		linger := open.created.Add(millis(p.settings.LingerMillis))
		if linger > p.net.now { // else it is held up: see to each record
			return max(next, min(linger, p.load.ahead(room, linger)))
		}
	}
	return next
}

// unseenMax bounds how long a record with a key may wait to be noticed. Until then it does not make the producer
// request metadata for a partition without a leader.
const unseenMax = 10 * time.Millisecond

// scatteredWake is loadWake for records that may go to any partition: nothing can be sent for the next one before its
// linger has passed, or some batch could be full.
func (p *Producer) scatteredWake(next clock.Instant) clock.Instant {
	size := p.settings.BatchSizeBytes
	room := (size - record.HeaderBytes) / int64(p.recordBytes)
	if p.cfg.Load.BatchRecords > 0 || p.txn.on || p.meta.bootstrapping() {
		return next
	}
	for i := range p.queued.all {
		if b := p.open(int32(i)); b != nil {
			room = min(room, (b.reserved-int64(b.expected()))/int64(p.recordBytes))
		}
	}
	// Each of the records may open a batch, and none may have to wait for memory.
	if room < 2 || p.rules.bufferFull(p, nil, room*size) {
		return next
	}
	lingered := next.Add(min(millis(p.settings.LingerMillis), unseenMax))
	if full := p.load.ahead(room-1, lingered); full != clock.Never {
		return max(next, min(lingered, full))
	}
	return next // the load ends, which sends the open batches
}

// insert puts a batch back into its queue.
func (p *Producer) insert(q *partitionQueue, b *batch) {
	q.queue = slices.Insert(q.queue, p.rules.requeueAt(q, b), b)
	p.queued.add(b.place)
}
