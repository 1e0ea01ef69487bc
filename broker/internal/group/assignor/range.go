package assignor

import (
	"cmp"
	"slices"
)

// ranges gives each subscriber of a topic a range of its partitions; the ranges differ by one
// partition at most, the longer ones first. As the order of members is the same for every
// topic, those with the same subscribers and as many partitions are divided alike, so that
// a member can join their records.
//
// What members had before does not count. Static members come first, in the order of their
// instances, so that they get the same again when they return under new ids.
func ranges(members []Member, topics []Topic) *plan {
	order := indexes(len(members))
	slices.SortFunc(order, func(a, b int32) int {
		x, y := &members[a], &members[b]
		if (x.InstanceID == "") != (y.InstanceID == "") {
			return -cmp.Compare(x.InstanceID, y.InstanceID)
		}
		return cmp.Or(cmp.Compare(x.InstanceID, y.InstanceID), cmp.Compare(x.ID, y.ID))
	})
	p := newPlan(members, topics, order)
	for i := range p.topics {
		t := &p.topics[i]
		next := 0
		for j, m := range t.subscribers {
			left := len(t.subscribers) - j
			for range (len(t.owners) - next + left - 1) / left {
				p.give(&t.owners[next], m)
				next++
			}
		}
	}
	return p
}
