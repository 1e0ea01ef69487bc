package client

import "slices"

// A topic that is deleted and created again under its name is another one (KIP-516). Clients know topics by
// name, and learn of it with their metadata.

// anew is set in the ids of the batches for a topic that has taken another one's place: what was sent to the
// former under an id is sent to this one under another, in the same order.
const anew = idsMax >> 1

// followTopic sends what waits to the topic that has the name now, as Java's producer does. Sequences go on:
// a broker that knows nothing of the producer takes any, or has it begin another epoch.
func (p *Producer) followTopic() {
	now := p.cfg.Topic.now(p.meta.topics[0].id)
	if now == p.cfg.Topic.Index {
		return
	}
	p.cfg.Topic.Index = now
	for i := range p.partitions {
		for _, b := range p.partitions[i].queue {
			p.readdress(b)
		}
	}
}

// hasLeft tells whether a topic is one from which the producer has followed to the next. Java's goes back to it while
// a broker that is behind tells of it; this one asks again, since a batch has one id for each topic.
func (p *Producer) hasLeft(id [16]byte) bool { return p.cfg.Topic.now(id) < p.cfg.Topic.Index }

// readdress gives a batch to the topic that has the name now. For the observer it is over, and another one
// begins.
func (p *Producer) readdress(b *batch) {
	if b.view.Topic == p.topic(b.topic).Index {
		return
	}
	if b.invoked {
		p.observer.Split(&b.view, !b.maybe)
	}
	b.view.Topic, b.invoked, b.maybe = p.cfg.Topic.Index, false, false
	if b.closed {
		b.view.ID |= anew
	}
	if b.buffer != nil {
		b.buffer.Release()
		b.buffer = nil
	}
	p.observer.Began(TopicPartition{b.view.Topic, b.view.Partition}, b.view.Intended[0].At)
}

// followTopics takes in which topics have the names now. Java's consumer goes on at the position that it had
// in the former topic, unless a rebalance has taken the partition away meanwhile: whether that is one of the
// new topic it learns from OffsetForLeaderEpoch, if the leader or its epoch is another, or when it is out of
// range. If the new topic has come as far, it passes over what lies before.
func (c *Consumer) followTopics() {
	for t := range c.cfg.Topics {
		topic := &c.cfg.Topics[t]
		now := topic.now(c.meta.topics[t].id)
		if now == topic.Index {
			continue
		}
		c.commit.asked = slices.DeleteFunc(c.commit.asked, func(x place) bool {
			if x.topic == int32(t) {
				c.tellFetched(x, -1, 0, false) // it is asked again
			}
			return x.topic == int32(t)
		})
		topic.Index = now
		c.sessionsForget()
		for i := c.first[t]; i < c.first[t+1]; i++ {
			p := &c.partitions[i]
			if !p.assigned {
				continue
			}
			p.replica = noBroker
			if c.meta.topics[t].led(p.number, p.leaderEpoch) != c.meta.partition(t, p.number) {
				p.leaderEpoch = -1
			}
			at := p.position
			if p.state < positionValidating {
				at = -1
			}
			c.observer.Position(c.cfg.Index, c.public(p), at, PositionCarried)
			if c.cfg.Anew {
				c.reset(p, PositionReset)
			}
		}
	}
}
