package client

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
)

// Origin says of which records the consecutive ones of a copy are.
type Origin struct {
	TopicPartition
	Offset int64 // of the first
	Count  int32
}

// CopierConfig describes a copier. The load says which keys the copies have. Without a size there, each has that of its source.
type CopierConfig struct {
	Consumer ConsumerConfig
	Producer ProducerConfig
}

// Copier is an application that reads, processes and writes: each record that its consumer
// is given goes to another topic, in the transaction that commits the consumer's offsets, as
// Kafka Streams does with exactly_once_v2 (KIP-447). There is one transaction for each poll.
// After an abort, or when its producer was fenced, it goes on where the group has committed.
// Without a transactional.id it waits for the copies of each poll, and then lets the consumer commit.
type Copier struct {
	consumer *Consumer
	producer *Producer
	wakes    [2]clock.Instant
	stopping bool
}

// copying hands on what its consumer is given.
type copying struct {
	ConsumerObserver
	to    *Producer
	bytes int32 // of each copy; 0 is the size of its source
}

func (c copying) Delivered(d *Delivery) {
	c.ConsumerObserver.Delivered(d)
	for _, size := range d.Sizes {
		c.to.handedSizes = append(c.to.handedSizes, cmp.Or(c.bytes, size))
	}
	c.to.hand(Origin{TopicPartition{d.Topic, d.Partition}, d.BaseOffset, d.Count}, d.Now)
}

// copierDials is where the numbers of the producer's dials begin, to tell them from its
// consumer's.
const copierDials edge.DialID = 1 << 31

// NewCopier returns a copier.
func NewCopier(cfg CopierConfig) *Copier {
	bytes := int32(cfg.Producer.Load.MessageSizeBytes)
	cfg.Producer.Load = Load{Kind: Handed, End: clock.Never, Instances: 1, MessageSizeBytes: PayloadHeaderBytes, Keys: cfg.Producer.Load.Keys}
	c := &Copier{producer: NewProducer(cfg.Producer)}
	c.producer.net.dials = copierDials
	cfg.Consumer.Observer = copying{cfg.Consumer.Observer, c.producer, bytes}
	c.consumer = NewConsumer(cfg.Consumer)
	c.consumer.output = c.producer
	c.consumer.needsSizes = true
	return c
}

// ConsumerOf returns the consumer that a machine is or has; nil if there is none.
func ConsumerOf(m edge.Machine) *Consumer {
	switch m := m.(type) {
	case *Consumer:
		return m
	case *Copier:
		return m.consumer
	}
	return nil
}

// ProducerOf returns the producer that a machine is or has; nil if there is none.
func ProducerOf(m edge.Machine) *Producer {
	switch m := m.(type) {
	case *Producer:
		return m
	case *Copier:
		return m.producer
	}
	return nil
}

// Step consumes one event.
func (c *Copier) Step(ev *edge.Event, out *edge.Effects) {
	wake := edge.Event{Kind: edge.EventWake, Now: ev.Now, Wall: ev.Wall}
	first, second := ev, &wake
	switch {
	case c.producer.net.receives(ev, copierDials):
		first, second = second, first
	case ev.Kind == edge.EventShutdown:
		c.stopping = true // the producer when the consumer has left
	case ev.Kind == edge.EventBoot:
		second = ev
	}
	c.step(0, c.consumer, first, out)
	c.step(1, c.producer, second, out)
	c.producer.endFlush()
	c.consumer.crash = cmp.Or(c.consumer.crash, c.producer.uncopyable)
	if c.producer.txn.answer != noAnswer { // the consumer polls again, and has more for it
		c.step(0, c.consumer, &wake, out)
		c.step(1, c.producer, &wake, out)
		if c.producer.flushed() { // that poll had nothing to write
			c.wakes[1] = ev.Now.Add(1)
		}
	}
	out.Wake = min(c.wakes[0], c.wakes[1])
	out.Stopped = c.stopping && c.consumer.Closed() && !c.producer.txn.unfinished()
}

func (c *Copier) step(at int, m edge.Machine, ev *edge.Event, out *edge.Effects) {
	m.Step(ev, out)
	c.wakes[at] = out.Wake
}

// transactionAnswer is what has become of the transaction that ends with a group's offsets.
type transactionAnswer uint8

const (
	noAnswer transactionAnswer = iota
	wasKept
	wasLost // or nobody knows: what the group has committed decides
)

// groupOffsets are a consumer's positions, to be committed with a transaction.
type groupOffsets struct {
	group, member string
	instance      *string
	generation    int32
	offsets       []Commit
	consumer      *Consumer
	added         bool // to the transaction
	sent          bool
	done          bool // the group's coordinator has them
}

// hand gives the producer records to write, which may have slept until now.
func (p *Producer) hand(o Origin, now clock.Instant) {
	p.txn.given = true
	p.handed = append(p.handed, o)
	p.load.waiting = append(p.load.waiting, idleVUs{now, int64(o.Count)})
	p.load.headOfWaiting()
}

// originate notes of which records the next ones of a batch are copies.
func (p *Producer) originate(b *batch, count int32) {
	p.handedSizes = p.handedSizes[count:]
	for count > 0 {
		from := &p.handed[0]
		n := min(count, from.Count)
		b.addOrigin(Origin{from.TopicPartition, from.Offset, n})
		from.Offset, from.Count, count = from.Offset+int64(n), from.Count-n, count-n
		if from.Count == 0 {
			p.handed = cut(p.handed, 0)
		}
	}
}

func (b *batch) addOrigin(o Origin) {
	list := b.view.Origins
	if k := len(list) - 1; k >= 0 && list[k].TopicPartition == o.TopicPartition && list[k].Offset+int64(list[k].Count) == o.Offset {
		list[k].Count += o.Count
	} else {
		b.view.Origins = append(list, o)
	}
}

// origin is of which record one of the batch is a copy; Count is 0 if it is none.
func (b *batch) origin(index int32) Origin {
	for _, o := range b.view.Origins {
		if index < o.Count {
			return Origin{o.TopicPartition, o.Offset + int64(index), 1}
		}
		index -= o.Count
	}
	return Origin{}
}

// commitWith ends the transaction once it holds all that was handed on, and with it commits
// a consumer's positions (sendOffsetsToTransaction).
func (p *Producer) commitWith(c *Consumer) {
	if !p.txn.on {
		p.flushing = true
		return
	}
	if p.txn.early {
		p.txn.early, p.txn.answer = false, wasLost
		return
	}
	o := &groupOffsets{group: c.settings.GroupID, member: c.group.keptID, instance: c.instance(), generation: c.group.lastGener, consumer: c}
	c.gatherCommit()
	o.offsets = slices.Clone(c.commit.offsets)
	c.commit.offsets = c.commit.offsets[:0]
	for i := range o.offsets {
		o.offsets[i].Token, o.offsets[i].Generation = c.commitToken(), o.generation
	}
	p.txn.offsets = o
}

// takeAnswer is asked by the consumer until there is one.
func (p *Producer) takeAnswer() transactionAnswer {
	a := p.txn.answer
	p.txn.answer = noAnswer
	return a
}

// tell tells the consumer's observer what has become of its offsets: an aborted
// transaction takes them with it.
func (o *groupOffsets) tell(ok bool, code int16) {
	for i := range o.offsets {
		if o.sent {
			o.consumer.tellCommit(&o.offsets[i], ok, code)
		}
	}
}

// conclude tells a copier's consumer what has become of its offsets. What it had handed on
// and is in no batch yet comes again if they are lost.
func (p *Producer) conclude(kept bool) {
	t := &p.txn
	if p.cfg.Load.Kind != Handed {
		return
	}
	if !kept {
		p.dropHanded()
	}
	if t.offsets == nil {
		t.early = t.early || t.given && !kept // the consumer has not asked yet
		t.given = false
		return
	}
	t.given = false
	if t.answer = wasKept; !kept {
		t.answer = wasLost
	}
	code := codeNone
	if t.state == transactionEnding && t.abort {
		code = codeTransactionAbortable
	}
	t.offsets.tell(kept, code)
	t.offsets = nil
}

// rewind goes back to what the group has committed.
func (c *Consumer) rewind() {
	for i := range c.partitions {
		if p := &c.partitions[i]; p.assigned {
			p.state, p.asking, p.retryAt = positionNone, 0, 0
			c.discard(p)
		}
	}
	c.settled, c.placedAs = false, neverPlaced
}

// rejectCopy ends a copier that has met a record which no retry can write, as Kafka Streams' default handler does.
func (p *Producer) rejectCopy(limit string) {
	if p.cfg.Load.Kind == Handed {
		p.uncopyable = "RecordTooLargeException: a copy for " + p.cfg.Topic.Name + " exceeds " + limit
	}
}

func (p *Producer) dropHanded() {
	p.handed, p.load.waiting, p.load.first = p.handed[:0], p.load.waiting[:0], 0
	p.load.headOfWaiting()
	p.hasPending = false
	p.handedSizes = nil
}

// flushed reports whether a copier without transactions waits for the copies of a poll, and all of them have an outcome.
func (p *Producer) flushed() bool {
	return p.flushing && p.outstanding == 0 && p.load.next() == clock.Never
}

func (p *Producer) endFlush() {
	if !p.flushed() {
		return
	}
	failures := p.stats.Dropped + p.stats.Failed + p.stats.Unknown
	p.txn.answer = wasKept
	if failures > p.failuresSeen {
		p.txn.answer = wasLost
	}
	p.flushing = false
	p.failuresSeen = failures
}

// copiesReturned reports whether a copier may poll again: the copies of its last poll, and its commit, have their outcome.
func (c *Consumer) copiesReturned() bool {
	if c.commitsCopies {
		c.commitsCopies = !c.commitCallReturned()
		return !c.commitsCopies
	}
	switch answer := c.output.takeAnswer(); {
	case answer == noAnswer:
		return false
	case answer == wasLost:
		c.rewind()
	case !c.output.txn.on && !c.settings.EnableAutoCommit:
		c.commitsCopies = true
		c.beginCommitCall()
		return c.copiesReturned()
	}
	return true
}
