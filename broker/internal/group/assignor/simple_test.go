package assignor

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// Goal: whatever becomes of a share group and its topics, each partition has as many members as it
// takes for everybody to have one, members have as many as the others or one more, and nothing
// moves without a reason.
// Method: a group lives through random changes, and each assignment is the next one's past.
func TestRandomShareGroups(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		g := group{alike: rapid.Bool().Draw(rt, "alike")}
		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			g.change(rt)
			var partitions []TopicPartition
			for _, topic := range g.topics {
				for p := range topic.Partitions {
					partitions = append(partitions, TopicPartition{topic.ID, p})
				}
			}
			slices.SortFunc(partitions, TopicPartition.Compare)
			a := Simple(g.members, partitions)
			g.shared(rt, a, partitions)
			for i := range g.members {
				g.members[i].Assigned = a[i]
			}
			if again := Simple(g.members, partitions); !cmp.Equal(a, again) {
				rt.Fatalf("nothing has changed, but partitions move:\n%s", cmp.Diff(a, again))
			}
		}
	})
}

// shared checks one assignment: all topics at once if members are alike, or else each by itself.
func (g *group) shared(t *rapid.T, a Assignment, partitions []TopicPartition) {
	for i := range a {
		if !slices.IsSortedFunc(a[i], TopicPartition.Compare) || len(slices.Compact(slices.Clone(a[i]))) != len(a[i]) {
			t.Fatalf("member %d has %v", i, a[i])
		}
	}
	parts := g.topics
	if g.alike {
		parts = []Topic{{}}
	}
	for _, topic := range parts {
		in := func(p TopicPartition) bool { return g.alike || p.Topic == topic.ID }
		readers := g.subscribers(topic.ID)
		if g.alike {
			readers = nil
			for i := range g.members {
				readers = append(readers, i)
			}
		}
		holders, loads := make(map[TopicPartition]int), []int{}
		for i := range a {
			load := 0
			for _, p := range a[i] {
				if in(p) {
					load++
					holders[p]++
				}
			}
			if slices.Contains(readers, i) {
				loads = append(loads, load)
			} else if load > 0 {
				t.Fatalf("member %d has partitions of a topic to which it does not subscribe", i)
			}
		}
		if len(readers) == 0 {
			continue
		}
		if slices.Max(loads)-slices.Min(loads) > 1 {
			t.Fatalf("members have %v partitions", loads)
		}
		list := slices.DeleteFunc(slices.Clone(partitions), func(p TopicPartition) bool { return !in(p) })
		for _, p := range list {
			if want := (len(readers) + len(list) - 1) / len(list); holders[p] != want {
				t.Fatalf("%v has %d members, not %d", p, holders[p], want)
			}
		}
	}
}
