package group

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: whatever members of a consumer group, topics, time and failing coordinators do,
//   - no partition has two owners at once, as members understand the answers that they got,
//     but for one that was put out for its silence and has not heard of it;
//   - once all is well and members send heartbeats, each partition that they read has an owner;
//   - what a coordinator knows is what its successor reads;
//   - every request is answered, and nothing is left when everybody has gone.
//
// Method: members that follow KIP-848 as Java's do, with random whims, on a log that holds
// back, refuses and loses what is not committed.
func TestRandomConsumers(t *testing.T) {
	testtier.QuickChecks(t, 25)
	for range testtier.Pick(t, 1, 4) {
		rapid.Check(t, func(rt *rapid.T) {
			l := newConsumers(rt)
			for range rapid.IntRange(20, 150).Draw(rt, "steps") {
				l.step()
				l.oneOwner()
			}
			l.Heal()
			l.becomeQuiet()
			l.compareWithSuccessor(rt)
			l.everythingIsRead()
			l.silence(rt)
		})
	}
}

type consumers struct {
	*world
	t       *rapid.T
	members []*lifeMember
	waiting map[conn.RequestID]*lifeMember
	ids     int
	topics  map[string]int // partitions of each that there is, or has been
}

// lifeMember is a member as a client library runs it.
type lifeMember struct {
	instance *string
	names    []string // to which it subscribes
	regex    *string
	id       string
	epoch    int32
	// What it was told to have, and what it reads: it takes a while to get there.
	target, owned []consumer.TopicPartition
	told          []consumer.TopicPartition // that it owns, when it last said so
	unsure        bool                      // of what the coordinator has heard
	busy, gone    bool
}

func newConsumers(t *rapid.T) *consumers {
	l := &consumers{world: newWorld(), t: t, waiting: make(map[conn.RequestID]*lifeMember), topics: map[string]int{"orders": 4, "users": 3}}
	l.Answered = l.answer
	l.cfg.ConsumerGroups.AssignmentIntervalMillis = rapid.SampledFrom([]int64{0, 1000}).Draw(t, "assignment interval")
	l.start()
	l.changeTopics()
	for i := range 4 {
		m := &lifeMember{names: rapid.SampledFrom([][]string{{"orders"}, {"orders", "users"}, {"later", "orders"}, {}}).Draw(t, "names")}
		if len(m.names) == 0 {
			regex := rapid.SampledFrom([]string{"[ou].*", "l.*r|orders"}).Draw(t, "regex")
			m.regex = &regex
		}
		if rapid.Bool().Draw(t, "static") {
			name := fmt.Sprintf("i%d", i)
			m.instance = &name
		}
		l.restart(m)
		l.members = append(l.members, m)
	}
	return l
}

func (l *consumers) restart(m *lifeMember) {
	l.ids++
	m.id, m.epoch, m.unsure, m.gone = fmt.Sprintf("n%d", l.ids), 0, true, false
	m.abandon()
}

func (m *lifeMember) abandon() { m.target, m.owned, m.told = nil, nil, nil }

func (l *consumers) changeTopics() {
	var names []string
	for _, name := range []string{"later", "orders", "users"} {
		if n := l.topics[name]; n > 0 {
			names = append(names, fmt.Sprintf("%s:%d", name, n))
		}
	}
	l.apply(image(names...))
}

func (l *consumers) step() {
	switch op := rapid.IntRange(0, 40).Draw(l.t, "op"); {
	case op < happenings:
		l.happen(l.t, op)
	case op == 14:
		name := rapid.SampledFrom([]string{"later", "orders", "users"}).Draw(l.t, "topic")
		l.topics[name] = rapid.SampledFrom([]int{0, l.topics[name] + 1, l.topics[name] + 2}).Draw(l.t, "partitions")
		l.changeTopics()
	default:
		l.act(rapid.SampledFrom(l.members).Draw(l.t, "member"))
	}
}

// act lets a member do what comes next, or something else.
func (l *consumers) act(m *lifeMember) {
	switch whim := rapid.IntRange(0, 19).Draw(l.t, "whim"); {
	case whim == 0:
		l.giveUp(m)
		l.restart(m) // without a word
	case whim < 3 && m.busy:
		l.giveUp(m)
	case m.busy:
	case whim == 3 && m.epoch > 0:
		l.leave(m)
	case whim < 9:
		m.owned = slices.Clone(m.target) // it has given back, and begins to read
	default:
		l.beat(m)
	}
}

func (l *consumers) giveUp(m *lifeMember) {
	m.busy, m.unsure = false, true
	maps.DeleteFunc(l.waiting, func(_ conn.RequestID, other *lifeMember) bool { return other == m })
}

func (l *consumers) ask(m *lifeMember, r *kmsg.ConsumerGroupHeartbeatRequest) {
	r.SetVersion(1)
	r.Group, r.MemberID, r.InstanceID = "g", m.id, m.instance
	m.busy = true
	l.waiting[l.LastID+1] = m
	l.send("c", r)
}

func (l *consumers) leave(m *lifeMember) {
	r := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	if r.MemberEpoch = modern.LeaveEpoch; m.instance != nil {
		r.MemberEpoch = rapid.SampledFrom([]int32{modern.LeaveEpoch, modern.LeaveStaticEpoch}).Draw(l.t, "leave")
	}
	m.abandon()
	m.gone = true
	l.ask(m, r)
}

// beat says what has changed, or all if the member is not sure what has been heard.
func (l *consumers) beat(m *lifeMember) {
	if m.gone {
		l.restart(m)
	}
	r := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	r.MemberEpoch = m.epoch
	if m.unsure || m.epoch == 0 {
		r.RebalanceTimeoutMillis, r.SubscribedTopicNames, r.SubscribedTopicRegex = 60_000, m.names, m.regex
	}
	if m.unsure || m.epoch == 0 || !slices.Equal(m.told, m.owned) {
		r.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		for _, p := range m.owned {
			t := kmsg.NewConsumerGroupHeartbeatRequestTopic()
			t.TopicID, t.Partitions = p.Topic, []int32{p.Partition}
			r.Topics = append(r.Topics, t)
		}
		m.told = m.owned
	}
	m.unsure = false
	l.ask(m, r)
}

// answer lets the member follow a response; one that it does not wait for any more it does
// not hear.
func (l *consumers) answer(id conn.RequestID, req kmsg.Request, resp kmsg.Response) {
	m := l.waiting[id]
	delete(l.waiting, id)
	if m == nil {
		return
	}
	m.busy = false
	r := resp.(*kmsg.ConsumerGroupHeartbeatResponse)
	switch {
	case r.ErrorCode == errcode.UnknownMemberID, r.ErrorCode == kerr.FencedMemberEpoch.Code, r.ErrorCode == errcode.GroupIDNotFound:
		m.epoch = 0
		m.abandon()
	case r.ErrorCode == errcode.FencedInstanceID, r.ErrorCode == kerr.UnreleasedInstanceID.Code:
		l.restart(m)
	case r.ErrorCode != errcode.None:
		m.unsure = true
	case !m.gone:
		m.epoch = r.MemberEpoch
		if r.Assignment == nil {
			return
		}
		m.target = nil
		for _, t := range r.Assignment.Topics {
			for _, p := range t.Partitions {
				m.target = append(m.target, consumer.TopicPartition{Topic: t.TopicID, Partition: p})
			}
		}
	}
}

// oneOwner looks for a partition that two members read.
func (l *consumers) oneOwner() {
	s := l.m.shards[0]
	if s == nil {
		return
	}
	owner := make(map[consumer.TopicPartition]string)
	for _, m := range l.members {
		if s.store.consumer("g").Member(m.id) == nil {
			continue // put out, and it will hear of it
		}
		for _, p := range m.owned {
			if other, ok := owner[p]; ok {
				l.t.Fatalf("%s and %s read %s/%d", other, m.id, topicText(p.Topic), p.Partition)
			}
			owner[p] = m.id
		}
	}
}

// becomeQuiet lets all members send heartbeats until what was left behind is forgotten.
func (l *consumers) becomeQuiet() {
	for range 25 {
		for _, m := range l.members {
			if !m.busy {
				m.owned = slices.Clone(m.target)
				l.beat(m)
			}
		}
		l.oneOwner()
		l.Advance(3 * time.Second)
	}
}

func (l *consumers) everythingIsRead() {
	g := l.m.shards[0].store.consumer("g")
	if v, _ := l.m.Group("g"); v.State != Stable.String() || len(v.Members) != len(l.members) {
		l.t.Fatalf("the group is %s, with %d members", v.State, len(v.Members))
	}
	for _, topic := range l.image.Topics {
		if !g.Reads(topic.Name) {
			continue
		}
		for i := range topic.Partitions {
			p := consumer.TopicPartition{Topic: topic.ID, Partition: int32(i)}
			if !slices.ContainsFunc(l.members, func(m *lifeMember) bool { return slices.Contains(m.owned, p) }) {
				l.t.Fatalf("nobody reads %s/%d", topic.Name, i)
			}
		}
	}
}
