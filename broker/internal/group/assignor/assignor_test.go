package assignor

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/meta"
)

// assignors are those of consumer groups.
var assignors = []string{"uniform", "range"}

// Goal: whatever becomes of a group and its topics, every partition has one owner who
// subscribes to its topic, the members are as balanced as their subscriptions permit, and
// no more moves than has to.
// Method: a group lives through random changes, and each assignment is the next one's past.
func TestRandomGroups(t *testing.T) {
	for _, name := range assignors {
		t.Run(name, func(t *testing.T) {
			rapid.Check(t, func(rt *rapid.T) {
				g := group{alike: rapid.Bool().Draw(rt, "alike")}
				for range rapid.IntRange(1, 12).Draw(rt, "steps") {
					g.change(rt)
					a, ok := Assign(name, g.members, g.topics)
					if !ok {
						rt.Fatal("no such assignor")
					}
					g.complete(rt, a)
					if name == "uniform" {
						g.balanced(rt, a)
						if g.alike {
							g.fewestMoves(rt, a)
						}
					} else {
						g.inRanges(rt, a)
					}
					for i := range g.members {
						g.members[i].Assigned = a[i]
					}
					if again, _ := Assign(name, g.members, g.topics); !cmp.Equal(a, again) {
						rt.Fatalf("nothing has changed, but partitions move:\n%s", cmp.Diff(a, again))
					}
				}
			})
		})
	}
}

type group struct {
	alike   bool // all subscribe to the same topics
	members []Member
	topics  []Topic
	next    int
}

func (g *group) change(t *rapid.T) {
	switch rapid.IntRange(0, 4).Draw(t, "change") {
	case 0: // topics come or change
		if i := rapid.IntRange(0, 5).Draw(t, "topic"); i < len(g.topics) {
			g.topics[i].Partitions += int32(rapid.IntRange(0, 5).Draw(t, "more"))
		} else {
			g.next++
			id := meta.TopicID{byte(rapid.Uint8().Draw(t, "id")), byte(g.next)}
			g.topics = append(g.topics, Topic{ID: id, Partitions: int32(rapid.IntRange(1, 12).Draw(t, "partitions"))})
		}
	case 1:
		if len(g.topics) > 0 {
			i := rapid.IntRange(0, len(g.topics)-1).Draw(t, "deleted")
			g.topics = slices.Delete(g.topics, i, i+1)
		}
	case 2:
		if len(g.members) > 0 {
			i := rapid.IntRange(0, len(g.members)-1).Draw(t, "leaves")
			g.members = slices.Delete(g.members, i, i+1)
		}
	case 3:
		g.next++
		m := Member{ID: fmt.Sprintf("%d-%d", rapid.IntRange(0, 9).Draw(t, "member"), g.next)}
		if rapid.Bool().Draw(t, "static") {
			m.InstanceID = fmt.Sprintf("instance-%d", g.next)
		}
		g.members = append(g.members, m)
	case 4: // one subscribes to something else
		if len(g.members) > 0 && !g.alike {
			m := &g.members[rapid.IntRange(0, len(g.members)-1).Draw(t, "who")]
			m.Topics = nil
			for _, topic := range g.topics {
				if rapid.Bool().Draw(t, "subscribes") {
					m.Topics = append(m.Topics, topic.ID)
				}
			}
			slices.SortFunc(m.Topics, meta.TopicID.Compare)
		}
	}
	for i := range g.members {
		if !g.alike {
			break
		}
		g.members[i].Topics = nil
		for _, topic := range g.topics {
			g.members[i].Topics = append(g.members[i].Topics, topic.ID)
		}
		slices.SortFunc(g.members[i].Topics, meta.TopicID.Compare)
	}
}

func (g *group) subscribers(topic meta.TopicID) (subscribers []int) {
	for i, m := range g.members {
		if slices.Contains(m.Topics, topic) {
			subscribers = append(subscribers, i)
		}
	}
	return subscribers
}

// complete: every partition with subscribers has one owner, who is one of them.
func (g *group) complete(t *rapid.T, a Assignment) {
	owners := make(map[TopicPartition]int)
	for i, partitions := range a {
		for j, p := range partitions {
			if _, ok := owners[p]; ok {
				t.Fatalf("%v has two owners", p)
			}
			if !slices.Contains(g.members[i].Topics, p.Topic) {
				t.Fatalf("member %d has %v of a topic to which it does not subscribe", i, p)
			}
			if j > 0 && (partitions[j-1].Topic.Compare(p.Topic) > 0 || partitions[j-1].Topic == p.Topic && partitions[j-1].Partition >= p.Partition) {
				t.Fatalf("the list of member %d is not sorted: %v", i, partitions)
			}
			owners[p] = i
		}
	}
	want := 0
	for _, topic := range g.topics {
		if len(g.subscribers(topic.ID)) > 0 {
			want += int(topic.Partitions)
		}
		for p := range topic.Partitions {
			delete(owners, TopicPartition{topic.ID, p})
		}
	}
	if len(owners) > 0 {
		t.Fatalf("these do not exist: %v", owners)
	}
	if got := len(slices.Concat(a...)); got != want {
		t.Fatalf("%d partitions have an owner, not %d", got, want)
	}
}

// balanced: no partition would be better off with another subscriber.
func (g *group) balanced(t *rapid.T, a Assignment) {
	for i := range a {
		for _, p := range a[i] {
			for _, other := range g.subscribers(p.Topic) {
				if len(a[i])-len(a[other]) > 1 {
					t.Fatalf("member %d has %d partitions, %d has %d and could have %v", i, len(a[i]), other, len(a[other]), p)
				}
			}
		}
	}
}

// fewestMoves: of equal members each keeps what it had, up to its share. Where shares differ
// by one, those who have more than the smaller share get the larger ones.
func (g *group) fewestMoves(t *rapid.T, a Assignment) {
	if len(a) == 0 {
		return
	}
	total := len(slices.Concat(a...))
	share, larger := total/len(a), total%len(a)
	want, kept := 0, 0
	for i, m := range g.members {
		had := 0
		for _, p := range m.Assigned {
			if slices.ContainsFunc(g.topics, func(t Topic) bool { return t.ID == p.Topic }) {
				had++
			}
			if slices.Contains(a[i], p) {
				kept++
			}
		}
		want += min(had, share)
		if had > share && larger > 0 {
			want++
			larger--
		}
	}
	if kept != want {
		t.Fatalf("%d partitions have stayed where they were; %d could have", kept, want)
	}
}

// inRanges: each member has neighbouring partitions of a topic, as many as the others or one
// more, and the same of topics that have the same subscribers and as many partitions.
func (g *group) inRanges(t *rapid.T, a Assignment) {
	type kind struct {
		subscribers string
		partitions  int32
	}
	seen := make(map[kind][][]int32)
	for _, topic := range g.topics {
		subscribers := g.subscribers(topic.ID)
		var ranges [][]int32
		for _, i := range subscribers {
			var r []int32
			for _, p := range a[i] {
				if p.Topic == topic.ID {
					r = append(r, p.Partition)
				}
			}
			if len(r) > 0 && int(r[len(r)-1]-r[0]) != len(r)-1 {
				t.Fatalf("member %d has %v of one topic", i, r)
			}
			if share := int(topic.Partitions) / len(subscribers); len(r) != share && len(r) != share+1 {
				t.Fatalf("member %d has %v of %d partitions among %d members", i, r, topic.Partitions, len(subscribers))
			}
			ranges = append(ranges, r)
		}
		k := kind{fmt.Sprint(subscribers), topic.Partitions}
		if before, ok := seen[k]; ok && !cmp.Equal(before, ranges) {
			t.Fatalf("topics that are alike are divided differently: %v and %v", before, ranges)
		}
		seen[k] = ranges
	}
}

// Static members get the same ranges when they come back under new ids, and come before
// the others, as in Kafka 4.4.
func TestRangeOfStaticMembers(t *testing.T) {
	topic := meta.TopicID{1}
	member := func(id, instance string) Member {
		return Member{ID: id, InstanceID: instance, Topics: []meta.TopicID{topic}}
	}
	for _, members := range [][]Member{
		{member("a", ""), member("b", "two"), member("c", "one")},
		{member("a", ""), member("c", "two"), member("d", "one")},
	} {
		a, _ := Assign("range", members, []Topic{{ID: topic, Partitions: 5}})
		want := Assignment{{{topic, 4}}, {{topic, 2}, {topic, 3}}, {{topic, 0}, {topic, 1}}}
		if d := cmp.Diff(want, a); d != "" {
			t.Error(d)
		}
	}
	if _, ok := Assign("sticky", nil, nil); ok {
		t.Error("there is an assignor that has no name")
	}
}

// BenchmarkAssign is what a large group costs the node's only thread when it begins, when one
// member leaves, and when nothing has changed.
func BenchmarkAssign(b *testing.B) {
	const members, topicCount, partitions = 1_000, 100, 100
	topics, ids := make([]Topic, topicCount), make([]meta.TopicID, topicCount)
	for i := range topics {
		ids[i] = meta.TopicID{byte(i)}
		topics[i] = Topic{ID: ids[i], Partitions: partitions}
	}
	for _, name := range assignors {
		for _, alike := range []bool{true, false} {
			fresh := make([]Member, members)
			for i := range fresh {
				fresh[i] = Member{ID: fmt.Sprintf("member-%04d", i), Topics: ids}
				if !alike {
					fresh[i].Topics = ids[i%50 : i%50+50]
				}
			}
			a, _ := Assign(name, fresh, topics)
			settled := slices.Clone(fresh)
			for i := range settled {
				settled[i].Assigned = a[i]
			}
			for _, past := range []struct {
				name    string
				members []Member
			}{{"begins", fresh}, {"leaves", settled[1:]}, {"settled", settled}} {
				b.Run(fmt.Sprintf("%s/alike=%t/%s", name, alike, past.name), func(b *testing.B) {
					for b.Loop() {
						Assign(name, past.members, topics)
					}
				})
			}
		}
	}
}
