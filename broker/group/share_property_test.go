package group

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: whatever members of a share group, topics, time, share coordinators and failing group
// coordinators do,
//   - nobody is given a partition that has no state, and one that somebody was given is never
//     initialized again, which would have its records delivered again;
//   - once all is well and members send heartbeats, each partition to which they subscribe has as many
//     members as it takes, and they know it;
//   - what a coordinator knows is what its successor reads;
//   - every request is answered, and nothing is left when the group is deleted.
//
// Method: members that follow KIP-932 as Java's do, with random whims, on a log that holds
// back, refuses and loses what is not committed.
func TestRandomSharers(t *testing.T) {
	testtier.QuickChecks(t, 25)
	for range testtier.Pick(t, 1, 4) {
		rapid.Check(t, func(rt *rapid.T) {
			l := newSharers(rt)
			for range rapid.IntRange(20, 150).Draw(rt, "steps") {
				l.step()
			}
			l.share.silent, l.share.code = false, 0
			l.Heal()
			for range 25 {
				for _, m := range l.members {
					if !m.busy {
						l.beat(m)
					}
				}
				l.Advance(3 * time.Second)
			}
			l.everythingIsShared()
			l.compareWithSuccessor(rt)
			l.Advance(time.Minute) // without a word
			r := kmsg.NewPtrDeleteGroupsRequest()
			r.Groups = []string{"g"}
			l.send("admin", r)
			if len(l.share.starts) > 0 {
				rt.Fatalf("share coordinators remember %v", l.share.starts)
			}
			l.silence(rt)
		})
	}
}

type sharers struct {
	*world
	t       *rapid.T
	members []*sharer
	waiting map[conn.RequestID]*sharer
	ids     int
	topics  map[string]int  // partitions of each that there is, or has been
	quotes  map[string]int  // how often each has gone; it is another one when it comes back
	given   map[string]bool // share-partitions that a member has been told to read, as the share coordinator names them
	// altering says that an operator sets offsets; members may join before that is done, and one of which he
	// hears that it has failed may yet be set.
	altering bool
}

// sharer is a member as a client library runs it.
type sharer struct {
	names    []string // to which it subscribes
	id       string
	epoch    int32
	assigned []modern.TopicPartition
	unsure   bool // of what the coordinator has heard
	busy     bool
}

func newSharers(t *rapid.T) *sharers {
	l := &sharers{
		world: newWorld(), t: t, waiting: make(map[conn.RequestID]*sharer), topics: map[string]int{"orders": 4, "users": 1}, quotes: make(map[string]int), given: make(map[string]bool),
	}
	l.Answered = l.answer
	l.share.initialized = func(key string) {
		if l.given[key] && !l.altering {
			t.Fatalf("%s is initialized again, though it is being read", key)
		}
	}
	l.share.deleted = func(key string) { delete(l.given, key) }
	l.cfg.ShareGroups.AssignmentIntervalMillis = rapid.SampledFrom([]int64{0, 1000}).Draw(t, "assignment interval")
	l.start()
	l.changeTopics()
	for range 5 {
		m := &sharer{names: rapid.SampledFrom([][]string{{"orders"}, {"orders", "users"}, {"users"}, {"later", "orders"}}).Draw(t, "names")}
		l.restart(m)
		l.members = append(l.members, m)
	}
	return l
}

func (l *sharers) restart(m *sharer) {
	l.ids++
	m.id, m.epoch, m.assigned, m.unsure = fmt.Sprintf("n%d", l.ids), 0, nil, true
}

func (l *sharers) changeTopics() {
	var names []string
	for _, name := range []string{"later", "orders", "users"} {
		if n := l.topics[name]; n > 0 {
			names = append(names, fmt.Sprintf("%s%s:%d", name, strings.Repeat("'", l.quotes[name]), n))
			continue
		}
		for key := range l.share.starts { //lint:maporder each by itself
			if strings.HasPrefix(key, "g "+name) {
				delete(l.share.starts, key) // as share coordinators do
			}
		}
	}
	l.apply(image(names...))
}

func (l *sharers) step() {
	switch op := rapid.IntRange(0, 40).Draw(l.t, "op"); {
	case op < happenings:
		l.happen(l.t, op)
	case op == 14:
		name := rapid.SampledFrom([]string{"later", "orders", "users"}).Draw(l.t, "topic")
		if l.quotes[name] == 8 { // no more fit into an id
			return
		}
		n := rapid.SampledFrom([]int{0, l.topics[name] + 1, l.topics[name] + 2}).Draw(l.t, "partitions")
		if n == 0 && l.topics[name] > 0 {
			l.quotes[name]++
		}
		l.topics[name] = n
		l.changeTopics()
	case op < 17:
		l.share.silent, l.share.code = rapid.Bool().Draw(l.t, "silent"), rapid.SampledFrom([]int16{0, 0, 42}).Draw(l.t, "code")
		l.Settle()
	case op < 19:
		l.operate()
	default:
		l.act(rapid.SampledFrom(l.members).Draw(l.t, "member"))
	}
}

// operate is an operator who wants the group to read something again, or to forget it. He often waits until
// nobody is there.
func (l *sharers) operate() {
	if rapid.Bool().Draw(l.t, "waits") {
		l.Advance(time.Minute)
	}
	clear(l.given) // he accepts that records are delivered again, even if he is refused
	switch rapid.IntRange(0, 2).Draw(l.t, "operation") {
	case 0:
		if l.altering {
			return
		}
		l.altering = true
		r := kmsg.NewPtrAlterShareGroupOffsetsRequest()
		r.GroupID, r.Topics = "g", []kmsg.AlterShareGroupOffsetsRequestTopic{{Topic: "orders", Partitions: []kmsg.AlterShareGroupOffsetsRequestTopicPartition{
			{Partition: 0, StartOffset: 7}, {Partition: 3, StartOffset: 8},
		}}}
		l.send("admin", r)
	case 1:
		r := kmsg.NewPtrDeleteShareGroupOffsetsRequest()
		r.GroupID, r.Topics = "g", []kmsg.DeleteShareGroupOffsetsRequestTopic{{Topic: "orders"}, {Topic: "users"}}
		l.send("admin", r)
	default:
		r := kmsg.NewPtrDeleteGroupsRequest()
		r.Groups = []string{"g"}
		l.send("admin", r)
	}
}

// act lets a member do what comes next, or something else.
func (l *sharers) act(m *sharer) {
	switch whim := rapid.IntRange(0, 19).Draw(l.t, "whim"); {
	case whim == 0:
		l.giveUp(m)
		l.restart(m) // without a word
	case whim < 3 && m.busy:
		l.giveUp(m)
	case m.busy:
	case whim == 3 && m.epoch > 0:
		m.epoch = modern.LeaveEpoch
		l.beat(m)
		l.giveUp(m)
		l.restart(m)
	default:
		l.beat(m)
	}
}

func (l *sharers) giveUp(m *sharer) {
	m.busy, m.unsure = false, true
	maps.DeleteFunc(l.waiting, func(_ conn.RequestID, other *sharer) bool { return other == m })
}

func (l *sharers) beat(m *sharer) {
	r := kmsg.NewPtrShareGroupHeartbeatRequest()
	r.SetVersion(1)
	r.GroupID, r.MemberID, r.MemberEpoch = "g", m.id, m.epoch
	if m.unsure || m.epoch == modern.JoinEpoch {
		r.SubscribedTopicNames = m.names
	}
	m.unsure, m.busy = false, true
	l.waiting[l.LastID+1] = m
	l.send("c", r)
}

// answer lets the member follow a response; one that it does not wait for any more it does
// not hear.
func (l *sharers) answer(id conn.RequestID, _ kmsg.Request, resp kmsg.Response) {
	r, ok := resp.(*kmsg.ShareGroupHeartbeatResponse)
	if altered, is := resp.(*kmsg.AlterShareGroupOffsetsResponse); is && altered.ErrorCode == errcode.None {
		l.altering = false
	}
	if !ok {
		return
	}
	if r.Assignment != nil {
		for _, t := range r.Assignment.TopicPartitions {
			for _, p := range t.Partitions {
				key := fmt.Sprintf("g %s-%d", topicText(t.TopicID), p)
				if _, known := l.share.starts[key]; !known && l.image.TopicByID(t.TopicID) != nil {
					l.t.Fatalf("%s is assigned and has no state", key)
				}
				l.given[key] = l.image.TopicByID(t.TopicID) != nil
			}
		}
	}
	m := l.waiting[id]
	delete(l.waiting, id)
	if m == nil {
		return
	}
	m.busy = false
	switch {
	case r.ErrorCode == errcode.UnknownMemberID, r.ErrorCode == kerr.FencedMemberEpoch.Code, r.ErrorCode == errcode.GroupIDNotFound:
		m.epoch, m.assigned = modern.JoinEpoch, nil
	case r.ErrorCode != errcode.None:
		m.unsure = true
	default:
		m.epoch = r.MemberEpoch
		if r.Assignment == nil {
			return
		}
		m.assigned = nil
		for _, t := range r.Assignment.TopicPartitions {
			for _, p := range t.Partitions {
				m.assigned = append(m.assigned, modern.TopicPartition{Topic: t.TopicID, Partition: p})
			}
		}
	}
}

func (l *sharers) everythingIsShared() {
	g := l.m.shards[0].store.share("g")
	// An offset may have been on its way when a coordinator went.
	left := slices.DeleteFunc(slices.Clone(g.Initializing), func(p modern.TopicPartition) bool { return share.Contains(g.Initialized, p) })
	if len(g.Members) != len(l.members) || g.Epoch != g.TargetEpoch || len(left) > 0 {
		l.t.Fatalf("the group has %d members, is at %d of %d, and initializes %v", len(g.Members), g.TargetEpoch, g.Epoch, g.Initializing)
	}
	for _, m := range l.members {
		if known := g.Member(m.id); known == nil || m.epoch != g.Epoch || !slices.Equal(known.Assigned, m.assigned) {
			l.t.Fatalf("%s has %v at %d, but the coordinator says %+v", m.id, m.assigned, m.epoch, known)
		}
	}
	for _, topic := range l.image.Topics {
		if !slices.ContainsFunc(l.members, func(m *sharer) bool { return slices.Contains(m.names, topic.Name) }) {
			continue
		}
		for i := range topic.Partitions {
			p := modern.TopicPartition{Topic: topic.ID, Partition: int32(i)}
			if !slices.ContainsFunc(l.members, func(m *sharer) bool { return slices.Contains(m.assigned, p) }) {
				l.t.Fatalf("nobody reads %s/%d: %+v", topic.Name, i, g.Partitions)
			}
		}
	}
}
