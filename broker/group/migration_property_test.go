package group

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: what TestRandomConsumers has, of a group whose members speak the classic protocol, the new one,
// or some this and some that, and which changes its kind with them; and nobody is told that it does
// not fit into the group. Method: the same, with classic members beside the others.
func TestRandomMigrations(t *testing.T) {
	testtier.QuickChecks(t, 25)
	rapid.Check(t, func(rt *rapid.T) {
		l := newMigrants(rt)
		for range rapid.IntRange(20, 150).Draw(rt, "steps") {
			if rapid.Bool().Draw(rt, "classic") {
				l.actClassic(rapid.SampledFrom(l.classics).Draw(rt, "classic member"))
			} else {
				l.step()
			}
			l.oneOwnerOfAll()
		}
		l.Heal()
		l.allBecomeQuiet()
		l.compareWithSuccessor(rt)
		l.allIsRead()
		l.silence(rt)
	})
}

type migrants struct {
	*consumers
	classics []*classicLife
	asked    map[conn.RequestID]*classicLife
	issued   int64 // offsets are committed in rising order
	floor    int64 // what has been acknowledged, since the topic was deleted last
}

// classicLife is a classic member as Java runs it, cooperative or eager.
type classicLife struct {
	cooperative bool
	instance    *string
	id          string
	generation  int32
	members     []kmsg.JoinGroupResponseMember // of the leader
	dealt       int                            // partitions, of the leader
	owned       []consumer.TopicPartition
	joined      bool // and is to ask for its partitions
	rejoin      bool
	busy        bool
}

func newMigrants(t *rapid.T) *migrants {
	l := &migrants{consumers: newConsumers(t), asked: make(map[conn.RequestID]*classicLife)}
	l.members = l.members[:2]
	for _, m := range l.members {
		m.names, m.regex = []string{"orders"}, nil
	}
	l.topics["users"] = 0
	l.cfg.ConsumerGroups.MigrationPolicy = rapid.SampledFrom([]string{"bidirectional", "upgrade", "downgrade"}).Draw(t, "policy")
	l.cfg.GroupInitialRebalanceDelayMillis = 0
	l.cfg.ConsumerGroups.SizeMax = rapid.SampledFrom([]int64{3, 100}).Draw(t, "consumers max")
	l.cfg.GroupMaxSize = rapid.SampledFrom([]int64{2, 100}).Draw(t, "classic max")
	l.start()
	cooperative := rapid.Bool().Draw(t, "cooperative")
	for i := range 3 {
		m := &classicLife{cooperative: cooperative, generation: -1, rejoin: true}
		if rapid.Bool().Draw(t, "static classic") {
			m.instance = kmsg.StringPtr(fmt.Sprintf("k%d", i))
		}
		l.classics = append(l.classics, m)
	}
	others := l.Answered
	l.Answered = func(id conn.RequestID, req kmsg.Request, resp kmsg.Response) {
		if m, ok := l.asked[id]; ok {
			delete(l.asked, id)
			if m != nil {
				l.answerClassic(m, resp)
			}
			if r, ok := resp.(*kmsg.OffsetCommitResponse); ok && r.Topics[0].Partitions[0].ErrorCode == errcode.None {
				l.floor = req.(*kmsg.OffsetCommitRequest).Topics[0].Partitions[0].Offset
			}
			return
		}
		others(id, req, resp)
	}
	return l
}

func (l *migrants) actClassic(m *classicLife) {
	switch whim := rapid.IntRange(0, 19).Draw(l.t, "whim"); {
	case whim == 0 || whim == 1 && m.busy: // it restarts, or hangs until it is forgotten
		l.restartClassic(m)
	case whim == 2: // two processes are started again, each with the other's protocol
		l.restartClassic(m)
		n := rapid.SampledFrom(l.members).Draw(l.t, "the other one")
		l.giveUp(n)
		l.restart(n)
		m.instance, n.instance = n.instance, m.instance
	case m.busy:
	case whim == 1 && m.id != "":
		r := kmsg.NewPtrLeaveGroupRequest()
		r.SetVersion(5)
		r.Group, r.Members = "g", []kmsg.LeaveGroupRequestMember{{MemberID: m.id, InstanceID: m.instance}}
		m.owned = nil
		l.askClassic(m, r)
	case whim < 6 && m.generation >= 0:
		r := kmsg.NewPtrOffsetCommitRequest()
		r.SetVersion(9)
		r.Group, r.MemberID, r.InstanceID, r.Generation = "g", m.id, m.instance, m.generation
		l.issued++
		r.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "orders", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: l.issued}}}}
		l.askClassic(m, r)
	default:
		l.goOnClassic(m)
	}
}

func (l *migrants) restartClassic(m *classicLife) {
	for id, other := range l.asked {
		if other == m {
			l.asked[id] = nil
		}
	}
	m.restart()
}

func (l *migrants) askClassic(m *classicLife, r kmsg.Request) {
	m.busy = true
	l.asked[l.LastID+1] = m
	l.send("classic", r)
}

// goOnClassic does what is due: to join, to ask for partitions, or to say that it lives.
func (l *migrants) goOnClassic(m *classicLife) {
	protocol := "range"
	if m.cooperative {
		protocol = "cooperative-sticky"
	}
	switch {
	case m.rejoin:
		if !m.cooperative {
			m.owned = nil
		}
		r := kmsg.NewPtrJoinGroupRequest()
		r.SetVersion(9)
		r.Group, r.MemberID, r.InstanceID, r.ProtocolType, r.SessionTimeoutMillis, r.RebalanceTimeoutMillis = "g", m.id, m.instance, "consumer", 10_000, 60_000
		s := kmsg.NewConsumerMemberMetadata()
		s.Version, s.Topics = 1, []string{"orders"}
		for _, p := range m.owned {
			s.OwnedPartitions = append(s.OwnedPartitions, kmsg.ConsumerMemberMetadataOwnedPartition{Topic: "orders", Partitions: []int32{p.Partition}})
		}
		r.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: protocol, Metadata: s.AppendTo(nil)}}
		l.askClassic(m, r)
	case m.joined:
		r := kmsg.NewPtrSyncGroupRequest()
		r.SetVersion(5)
		r.Group, r.MemberID, r.InstanceID, r.Generation, r.ProtocolType, r.Protocol = "g", m.id, m.instance, m.generation, kmsg.StringPtr("consumer"), &protocol
		r.GroupAssignment, m.dealt = l.deal(m.members), l.topics["orders"]
		l.askClassic(m, r)
	case len(m.members) > 0 && m.dealt != l.topics["orders"]: // which only the leader watches
		m.rejoin = true
		l.goOnClassic(m)
	default:
		r := kmsg.NewPtrHeartbeatRequest()
		r.SetVersion(4)
		r.Group, r.MemberID, r.InstanceID, r.Generation = "g", m.id, m.instance, m.generation
		l.askClassic(m, r)
	}
}

// deal is what the leader of a classic group does. Who is to have what another one still has gets it when that one
// has joined again without.
func (l *migrants) deal(members []kmsg.JoinGroupResponseMember) (list []kmsg.SyncGroupRequestGroupAssignment) {
	owners := make(map[int32][]string)
	for _, m := range members {
		var s kmsg.ConsumerMemberMetadata
		if err := s.ReadFrom(m.ProtocolMetadata); err != nil {
			l.t.Fatal(err)
		}
		for _, p := range s.OwnedPartitions {
			owners[p.Partitions[0]] = append(owners[p.Partitions[0]], m.MemberID)
		}
	}
	for i, m := range members {
		var mine []int32
		for p := i; p < l.topics["orders"]; p += len(members) {
			if has := owners[int32(p)]; len(has) == 0 || len(has) == 1 && has[0] == m.MemberID {
				mine = append(mine, int32(p))
			}
		}
		a := kmsg.NewConsumerMemberAssignment()
		a.Topics = []kmsg.ConsumerMemberAssignmentTopic{{Topic: "orders", Partitions: mine}}
		list = append(list, kmsg.SyncGroupRequestGroupAssignment{MemberID: m.MemberID, MemberAssignment: a.AppendTo(nil)})
	}
	return list
}

func (l *migrants) answerClassic(m *classicLife, resp kmsg.Response) {
	m.busy = false
	switch r := resp.(type) {
	case *kmsg.JoinGroupResponse:
		if m.follow(l.t, r.ErrorCode); r.ErrorCode == errcode.None || r.ErrorCode == errcode.MemberIDRequired {
			m.id = r.MemberID
		}
		if r.ErrorCode == errcode.None {
			m.generation, m.members, m.joined, m.rejoin = r.Generation, r.Members, true, false
		}
	case *kmsg.SyncGroupResponse:
		m.joined = false
		if m.follow(l.t, r.ErrorCode); r.ErrorCode != errcode.None {
			m.rejoin = true
			return
		}
		var a kmsg.ConsumerMemberAssignment
		if len(r.MemberAssignment) > 0 && a.ReadFrom(r.MemberAssignment) != nil {
			l.t.Fatalf("%s cannot read its assignment", m.id)
		}
		had := m.owned
		m.owned = nil
		for _, t := range a.Topics {
			for _, p := range t.Partitions {
				if topic := l.image.Topic(t.Topic); topic != nil {
					m.owned = append(m.owned, consumer.TopicPartition{Topic: topic.ID, Partition: p})
				}
			}
		}
		m.rejoin = m.cooperative && slices.ContainsFunc(had, func(p consumer.TopicPartition) bool { return !slices.Contains(m.owned, p) })
	case *kmsg.HeartbeatResponse:
		m.follow(l.t, r.ErrorCode)
	case *kmsg.OffsetCommitResponse:
		m.follow(l.t, r.Topics[0].Partitions[0].ErrorCode)
	case *kmsg.LeaveGroupResponse:
		m.restart()
	}
}

func (m *classicLife) restart() {
	*m = classicLife{cooperative: m.cooperative, instance: m.instance, generation: -1, rejoin: true}
}

func (m *classicLife) follow(t *rapid.T, code int16) {
	switch code {
	case errcode.InconsistentGroupProtocol:
		t.Fatalf("%s is told for good that it does not fit into its group", m.id)
	case errcode.FencedInstanceID, errcode.GroupMaxSizeReached:
		m.restart()
	case errcode.UnknownMemberID:
		m.id = ""
		fallthrough
	case errcode.IllegalGeneration:
		m.generation, m.owned, m.joined, m.rejoin = -1, nil, false, true
	case errcode.RebalanceInProgress:
		m.rejoin = true
	}
}

// knows tells whether the coordinator still has a member.
func (l *migrants) knows(id string) bool {
	g := l.m.shards[0].groups["g"]
	return g != nil && (g.member(id) != nil || l.m.shards[0].store.consumer("g").Member(id) != nil)
}

func (l *migrants) oneOwnerOfAll() {
	if l.image.Topic("orders") == nil {
		l.floor = 0
	}
	if s, code := l.m.find("g"); code != errcode.None {
		return
	} else if c, _ := l.m.offset(s, "g", topicPartition{"orders", 0}); c.offset < l.floor {
		l.t.Fatalf("the offset is %d, was %d", c.offset, l.floor)
	}
	owner := make(map[consumer.TopicPartition]string)
	read := func(id string, owned []consumer.TopicPartition) {
		for _, p := range owned {
			if other, ok := owner[p]; ok {
				l.t.Fatalf("%s and %s read %s/%d", other, id, topicText(p.Topic), p.Partition)
			}
			owner[p] = id
		}
	}
	for _, m := range l.members {
		if l.knows(m.id) {
			read(m.id, m.owned)
		}
	}
	for _, m := range l.classics {
		if l.knows(m.id) {
			read(m.id, m.owned)
		}
	}
}

// allBecomeQuiet has everybody do what is due, or only those who speak the classic protocol: the others have gone.
// In the middle of it the topic grows.
func (l *migrants) allBecomeQuiet() {
	goes := rapid.Bool().Draw(l.t, "only classic ones stay")
	for i := range 60 {
		if i == 30 && l.topics["orders"] > 0 {
			l.topics["orders"]++
			l.changeTopics()
		}
		for _, m := range l.classics {
			if !m.busy {
				l.goOnClassic(m)
			}
		}
		for _, m := range l.members {
			switch {
			case m.busy || goes && m.gone:
			case goes:
				l.leave(m)
			default:
				m.owned = slices.Clone(m.target)
				l.beat(m)
			}
		}
		l.oneOwnerOfAll()
		l.Advance(3 * time.Second)
	}
}

func (l *migrants) allIsRead() {
	topic := l.image.Topic("orders")
	for i := 0; topic != nil && i < len(topic.Partitions); i++ {
		p := consumer.TopicPartition{Topic: topic.ID, Partition: int32(i)}
		if !slices.ContainsFunc(l.members, func(m *lifeMember) bool { return slices.Contains(m.owned, p) }) &&
			!slices.ContainsFunc(l.classics, func(m *classicLife) bool { return slices.Contains(m.owned, p) }) {
			l.t.Fatalf("nobody reads orders/%d: %s", i, fmt.Sprint(l.m.Group("g")))
		}
	}
}
