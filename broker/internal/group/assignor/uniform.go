package assignor

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/broker/meta"
)

// passesMax is how often uniform goes through the pools to balance them. Where all members
// subscribe to the same topics there is one pool, balanced at once. Where subscriptions overlap,
// load has to travel from pool to pool; what is left after so many passes stays.
const passesMax = 16

// pool is the partitions of all topics that have the same subscribers.
type pool struct {
	subscribers []int32
	owners      []*int32 // in the plan's topics
}

// uniform gives all members as many partitions, as far as their subscriptions permit. They
// keep what they have unless that stands in the way.
func uniform(members []Member, topics []Topic) *plan {
	p := newPlan(members, topics, indexes(len(members)))
	for m := range members {
		p.keep(int32(m), &members[m])
	}
	pools := p.pools()
	for _, q := range pools {
		p.handOut(q)
	}
	for range passesMax {
		moved := false
		for _, q := range pools {
			moved = p.balance(q) || moved
		}
		if !moved {
			break
		}
	}
	return p
}

// keep gives a member what it has of topics to which it still subscribes.
func (p *plan) keep(index int32, m *Member) {
	var t *topic
	for i, a := range m.Assigned {
		if i == 0 || a.Topic != m.Assigned[i-1].Topic {
			t = nil
			if _, ok := slices.BinarySearchFunc(m.Topics, a.Topic, meta.TopicID.Compare); ok {
				t = p.topic(a.Topic)
			}
		}
		if t != nil && int(a.Partition) < len(t.owners) && t.owners[a.Partition] == nobody {
			p.give(&t.owners[a.Partition], index)
		}
	}
}

// pools returns first those of which each subscriber has to take the most, then those with the
// fewest subscribers, so that the others can even out what these do.
func (p *plan) pools() (pools []*pool) {
	for i := range p.topics {
		t := &p.topics[i]
		if len(t.subscribers) == 0 {
			continue
		}
		j := slices.IndexFunc(pools, func(q *pool) bool { return slices.Equal(q.subscribers, t.subscribers) })
		if j < 0 {
			j, pools = len(pools), append(pools, &pool{subscribers: t.subscribers})
		}
		for partition := range t.owners {
			pools[j].owners = append(pools[j].owners, &t.owners[partition])
		}
	}
	slices.SortStableFunc(pools, func(a, b *pool) int {
		return cmp.Or(cmp.Compare(len(b.owners)*len(a.subscribers), len(a.owners)*len(b.subscribers)),
			cmp.Compare(len(a.subscribers), len(b.subscribers)))
	})
	return pools
}

// handOut gives each partition that nobody has to the subscriber with the fewest.
func (p *plan) handOut(q *pool) {
	takers := newQueue(q.subscribers, p.fewer)
	for _, owner := range q.owners {
		if *owner == nobody {
			p.give(owner, takers.members[0])
			takers.sink(0)
		}
	}
}

// balance moves partitions of a pool from the subscribers with the most partitions to those
// with the fewest, until they differ by one at most or the former have none of this pool.
func (p *plan) balance(q *pool) (moved bool) {
	if p.load[slices.MaxFunc(q.subscribers, p.fewer)]-p.load[slices.MinFunc(q.subscribers, p.fewer)] < 2 {
		return false
	}
	has := make([][]*int32, len(p.load))
	for _, owner := range q.owners {
		has[*owner] = append(has[*owner], owner)
	}
	// Who has given is never the next to take, nor the other way round: those two would be
	// balanced. So neither queue need know what happens in the other.
	takers := newQueue(q.subscribers, p.fewer)
	givers := newQueue(slices.DeleteFunc(slices.Clone(q.subscribers), func(m int32) bool { return len(has[m]) == 0 }),
		func(a, b int32) int { return p.fewer(b, a) })
	for len(givers.members) > 0 {
		from, to := givers.members[0], takers.members[0]
		if p.load[from]-p.load[to] < 2 {
			break
		}
		last := len(has[from]) - 1
		p.load[from]--
		p.give(has[from][last], to)
		has[from] = has[from][:last]
		moved = true
		if last == 0 {
			givers.drop()
		}
		givers.sink(0)
		takers.sink(0)
	}
	return moved
}

func (p *plan) fewer(a, b int32) int { return cmp.Compare(p.load[a], p.load[b]) }

// queue is a heap of members: none is after those at 2i+1 and 2i+2, by order and then by index.
type queue struct {
	members []int32
	order   func(a, b int32) int
}

func newQueue(members []int32, order func(a, b int32) int) *queue {
	q := &queue{members: slices.Clone(members), order: order}
	for i := len(members)/2 - 1; i >= 0; i-- {
		q.sink(i)
	}
	return q
}

// sink finds the place of the member at i when it may have to stand behind others.
func (q *queue) sink(i int) {
	before := func(i, j int) bool {
		a, b := q.members[i], q.members[j]
		return cmp.Or(q.order(a, b), cmp.Compare(a, b)) < 0
	}
	for {
		next := 2*i + 1
		if next+1 < len(q.members) && before(next+1, next) {
			next++
		}
		if next >= len(q.members) || !before(next, i) {
			return
		}
		q.members[i], q.members[next] = q.members[next], q.members[i]
		i = next
	}
}

// drop replaces the first member by the last, which is yet to sink.
func (q *queue) drop() {
	end := len(q.members) - 1
	q.members[0] = q.members[end]
	q.members = q.members[:end]
}
