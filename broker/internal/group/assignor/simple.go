package assignor

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/broker/meta"
)

// Simple is the assignor of share groups (KIP-932), whose members may have the same partitions: each
// partition goes to as many members as it takes for everybody to have one, and members have as many
// as the others, or one more. They keep what they have unless that stands in the way. If members
// subscribe to different topics, that is so for each topic by itself.
//
// partitions are those that can be assigned, sorted.
func Simple(members []Member, partitions []TopicPartition) Assignment {
	a := make(Assignment, len(members))
	for i := range a {
		a[i] = []TopicPartition{}
	}
	var topics [][]TopicPartition
	for rest := partitions; len(rest) > 0; {
		n := slices.IndexFunc(rest, func(p TopicPartition) bool { return p.Topic != rest[0].Topic })
		if n < 0 {
			n = len(rest)
		}
		topics, rest = append(topics, rest[:n]), rest[n:]
	}
	subscribers := func(topic []TopicPartition) (list []int) {
		for i, m := range members {
			if _, ok := slices.BinarySearchFunc(m.Topics, topic[0].Topic, meta.TopicID.Compare); ok {
				list = append(list, i)
			}
		}
		return list
	}
	if !slices.ContainsFunc(members, func(m Member) bool { return !slices.Equal(m.Topics, members[0].Topics) }) {
		topics = slices.DeleteFunc(topics, func(topic []TopicPartition) bool { return len(subscribers(topic)) == 0 })
		topics = [][]TopicPartition{slices.Concat(topics...)}
	}
	for _, together := range topics {
		if len(together) == 0 {
			continue
		}
		if readers := subscribers(together); len(readers) > 0 {
			s := newSharing(members, readers, together)
			s.revoke()
			s.fill(a)
			s.balance()
			s.addTo(a)
		}
	}
	return a
}

// sharing is how members share partitions to which all of them subscribe. Both are known by their
// places here.
type sharing struct {
	members    []int // places in the group
	partitions []TopicPartition
	times      int     // how many members a partition shall have
	has        [][]int // partitions of each member
	holders    [][]int // members of each partition
}

func newSharing(members []Member, readers []int, partitions []TopicPartition) *sharing {
	s := &sharing{
		members: readers, partitions: partitions, times: (len(readers) + len(partitions) - 1) / len(partitions),
		has: make([][]int, len(readers)), holders: make([][]int, len(partitions)),
	}
	for m, i := range readers {
		had := members[i].Assigned
		from, _ := slices.BinarySearchFunc(had, partitions[0], TopicPartition.Compare)
		for _, partition := range had[from:] {
			p, ok := slices.BinarySearchFunc(partitions, partition, TopicPartition.Compare)
			if ok {
				s.give(p, m)
			} else if p == len(partitions) {
				break // what follows is of other topics
			}
		}
	}
	return s
}

func (s *sharing) give(p, m int) {
	s.has[m], s.holders[p] = append(s.has[m], p), append(s.holders[p], m)
}

func (s *sharing) take(p, m int) {
	remove := func(list []int, v int) []int { i := slices.Index(list, v); return slices.Delete(list, i, i+1) }
	s.has[m], s.holders[p] = remove(s.has[m], p), remove(s.holders[p], m)
}

func (s *sharing) fewer(a, b int) int { return cmp.Compare(len(s.has[a]), len(s.has[b])) }

// revoke takes partitions from members where too many have them.
func (s *sharing) revoke() {
	for p := range s.partitions {
		for len(s.holders[p]) > s.times {
			s.take(p, slices.MaxFunc(s.holders[p], s.fewer))
		}
	}
}

// fill gives partitions to the members with the fewest, where too few have them. What they have been
// given of other topics counts if they are equal otherwise.
func (s *sharing) fill(others Assignment) {
	takers := newQueue(indexes(len(s.members)), func(a, b int32) int {
		if d := s.fewer(int(a), int(b)); d != 0 {
			return d
		}
		return cmp.Compare(len(others[s.members[a]]), len(others[s.members[b]]))
	})
	for round := range s.times {
		for p := range s.partitions {
			if len(s.holders[p]) <= round {
				next := s.taker(p, takers)
				s.give(p, int(takers.members[next]))
				takers.sink(next)
			}
		}
	}
}

// taker returns the place of the first in the queue who does not have a partition yet.
func (s *sharing) taker(p int, q *queue) int {
	has := func(i int) bool { return slices.Contains(s.holders[p], int(q.members[i])) }
	if !has(0) {
		return 0
	}
	next := -1 // a queue has but its first in order
	for i, m := range q.members {
		if (next < 0 || q.order(m, q.members[next]) < 0) && !has(i) {
			next = i
		}
	}
	return next
}

// balance moves partitions from the members with the most to those with the fewest, until they
// differ by one at most.
func (s *sharing) balance() {
	all := indexes(len(s.members))
	fewer := func(a, b int32) int { return s.fewer(int(a), int(b)) }
	for {
		from, to := int(slices.MaxFunc(all, fewer)), int(slices.MinFunc(all, fewer))
		if len(s.has[from])-len(s.has[to]) < 2 {
			return
		}
		// Who has more has one that the other does not have.
		i := slices.IndexFunc(s.has[from], func(p int) bool { return !slices.Contains(s.holders[p], to) })
		p := s.has[from][i]
		s.take(p, from)
		s.give(p, to)
	}
}

func (s *sharing) addTo(a Assignment) {
	for m, i := range s.members {
		slices.Sort(s.has[m])
		for _, p := range s.has[m] {
			a[i] = append(a[i], s.partitions[p])
		}
	}
}
