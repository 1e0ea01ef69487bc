// Package assignor owns the server-side assignors of consumer groups (KIP-848) and share groups
// (KIP-932): who of a group's members shall read which partitions. It decides from its arguments alone and
// keeps nothing; what members have and when they hand it over is the coordinator's affair.
package assignor

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/broker/meta"
)

// Member is a member of the group as assignors see it.
type Member struct {
	ID         string
	InstanceID string           // of a static member (KIP-345), else ""
	Topics     []meta.TopicID   // to which it subscribes, sorted
	Assigned   []TopicPartition // its target assignment until now, sorted
}

// TopicPartition is a partition of a topic.
type TopicPartition struct {
	Topic     meta.TopicID
	Partition int32
}

// Compare orders partitions by the ids of their topics.
func (p TopicPartition) Compare(o TopicPartition) int {
	return cmp.Or(p.Topic.Compare(o.Topic), cmp.Compare(p.Partition, o.Partition))
}

// Topic is a topic to which a member subscribes.
type Topic struct {
	ID         meta.TopicID
	Partitions int32
}

// Assignment has a sorted list of partitions for each member, in the order of the members.
type Assignment [][]TopicPartition

// Assign gives every partition of topics to one of those members who subscribe to it. Topics
// that a member subscribes to or has partitions of, and that are not in topics, are left out.
// It returns false if there is no assignor of this name.
func Assign(name string, members []Member, topics []Topic) (Assignment, bool) {
	var p *plan
	switch name {
	case "uniform":
		p = uniform(members, topics)
	case "range":
		p = ranges(members, topics)
	default:
		return nil, false
	}
	return p.assignment(len(members)), true
}

const nobody = int32(-1)

// plan is an assignment in the making. Members are indexes in it.
type plan struct {
	topics []topic // sorted by id
	load   []int32 // how many partitions each member has
}

type topic struct {
	id          meta.TopicID
	subscribers []int32
	owners      []int32 // of each partition, or nobody
}

// newPlan returns a plan in which nobody has anything. Subscribers of a topic are in the
// order of order, which has the index of each member.
func newPlan(members []Member, topics []Topic, order []int32) *plan {
	p := &plan{topics: make([]topic, len(topics)), load: make([]int32, len(members))}
	for i, t := range topics {
		p.topics[i] = topic{id: t.ID, owners: slices.Repeat([]int32{nobody}, int(t.Partitions))}
	}
	slices.SortFunc(p.topics, func(a, b topic) int { return a.id.Compare(b.id) })
	for _, m := range order {
		rest := p.topics
		for _, id := range members[m].Topics {
			for len(rest) > 0 && rest[0].id.Compare(id) < 0 {
				rest = rest[1:]
			}
			if len(rest) > 0 && rest[0].id == id {
				rest[0].subscribers = append(rest[0].subscribers, m)
			}
		}
	}
	return p
}

func (p *plan) topic(id meta.TopicID) *topic {
	i, ok := slices.BinarySearchFunc(p.topics, id, func(t topic, id meta.TopicID) int { return t.id.Compare(id) })
	if !ok {
		return nil
	}
	return &p.topics[i]
}

func (p *plan) give(owner *int32, member int32) {
	*owner = member
	p.load[member]++
}

func (p *plan) assignment(members int) Assignment {
	a := make(Assignment, members)
	for m := range a {
		a[m] = make([]TopicPartition, 0, p.load[m])
	}
	for i := range p.topics {
		for partition, m := range p.topics[i].owners {
			if m != nobody {
				a[m] = append(a[m], TopicPartition{Topic: p.topics[i].id, Partition: int32(partition)})
			}
		}
	}
	return a
}

// indexes returns 0 to n-1.
func indexes(n int) []int32 {
	s := make([]int32, n)
	for i := range s {
		s[i] = int32(i)
	}
	return s
}
