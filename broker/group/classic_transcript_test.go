package group

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
)

// What transcripts say of classic groups, and of the offsets that groups of all kinds commit.

func (s *script) joinRequest(group, member string) kmsg.Request {
	r := kmsg.NewPtrJoinGroupRequest()
	r.SetVersion(s.version(9))
	r.Group, r.MemberID, r.InstanceID = group, member, s.optional("instance")
	r.SessionTimeoutMillis = int32(s.number("session", 10_000))
	r.RebalanceTimeoutMillis = int32(s.number("rebalance", 60_000))
	r.ProtocolType = s.text("type", "consumer")
	for _, part := range strings.Split(s.text("protocols", "range/x"), ",") {
		p := kmsg.NewJoinGroupRequestProtocol()
		name, value, _ := strings.Cut(part, "/")
		p.Name, p.Metadata = name, []byte(value)
		if topics, reads := strings.CutPrefix(value, "reads:"); reads {
			subscription := kmsg.NewConsumerMemberMetadata()
			subscription.Topics = strings.Split(topics, "+")
			if s.text("owned", "") != "" { // owned=(orders/0/1) as of a heartbeat
				subscription.Version = 1
				subscription.OwnedPartitions = s.owned()
			}
			p.Metadata = subscription.AppendTo(nil)
		}
		r.Protocols = append(r.Protocols, p)
	}
	return r
}

func (s *script) owned() (list []kmsg.ConsumerMemberMetadataOwnedPartition) {
	for _, part := range strings.Split(s.text("owned", ""), ",") {
		if f := strings.Split(part, "/"); len(f) > 1 {
			list = append(list, kmsg.ConsumerMemberMetadataOwnedPartition{Topic: f[0], Partitions: numbers(f[1:])})
		}
	}
	return list
}

func numbers(texts []string) (list []int32) {
	for _, text := range texts {
		n, _ := strconv.Atoi(text)
		list = append(list, int32(n))
	}
	return list
}

// assignment shows what syncs make of "has:".
func assignment(b []byte) string {
	var v kmsg.ConsumerMemberAssignment
	if len(b) == 0 || b[0] != 0 || v.ReadFrom(b) != nil {
		return string(b)
	}
	text := fmt.Sprintf("v%d", v.Version)
	for _, t := range v.Topics {
		text += fmt.Sprintf(" %s%v", t.Topic, t.Partitions)
	}
	return text
}

// subscription shows what joinRequest made of "reads:".
func subscription(b []byte) string {
	var v kmsg.ConsumerMemberMetadata
	if len(b) == 0 || b[0] != 0 || v.ReadFrom(b) != nil {
		return string(b)
	}
	return "reads:" + strings.Join(v.Topics, "+")
}

func (s *script) leaveRequest(group string) kmsg.Request {
	r := kmsg.NewPtrLeaveGroupRequest()
	r.SetVersion(s.version(5))
	r.Group, r.MemberID = group, s.long(s.text("member", ""))
	for _, name := range strings.Split(s.text("members", s.text("member", "")), ",") {
		m := kmsg.NewLeaveGroupRequestMember()
		name, instance, static := strings.Cut(name, "/")
		m.MemberID = s.long(name)
		if static {
			m.InstanceID = &instance
		}
		r.Members = append(r.Members, m)
	}
	return r
}

// commitRequest reads offsets=orders/0/17/metadata,orders/1/5.
func (s *script) commitRequest(group, member string) kmsg.Request {
	r := kmsg.NewPtrOffsetCommitRequest()
	r.SetVersion(s.version(9))
	r.Group, r.MemberID, r.InstanceID, r.Generation = group, member, s.optional("instance"), int32(s.number("generation", -1))
	r.RetentionTimeMillis = s.number("retention", -1)
	for _, part := range strings.Split(s.text("offsets", ""), ",") {
		f := strings.Split(part+"/", "/")
		t := kmsg.NewOffsetCommitRequestTopic()
		t.Topic = f[0]
		copy(t.TopicID[:], f[0])
		p := kmsg.NewOffsetCommitRequestTopicPartition()
		n, _ := strconv.Atoi(f[1])
		p.Partition = int32(n)
		p.Offset, _ = strconv.ParseInt(f[2], 10, 64)
		p.LeaderEpoch, p.Metadata = 7, &f[3]
		t.Partitions = append(t.Partitions, p)
		r.Topics = append(r.Topics, t)
	}
	return r
}

func (s *script) txnCommitRequest(group, member string) kmsg.Request {
	r := kmsg.NewPtrTxnOffsetCommitRequest()
	r.SetVersion(s.version(4))
	r.TransactionalID, r.Group, r.ProducerID = s.text("id", "t"), group, s.number("producer", 7)
	r.MemberID, r.InstanceID, r.Generation = member, s.optional("instance"), int32(s.number("generation", -1))
	for _, from := range s.commitRequest(group, member).(*kmsg.OffsetCommitRequest).Topics {
		t, p := kmsg.NewTxnOffsetCommitRequestTopic(), kmsg.NewTxnOffsetCommitRequestTopicPartition()
		t.Topic, t.TopicID, p.Partition, p.Offset = from.Topic, from.TopicID, from.Partitions[0].Partition, from.Partitions[0].Offset
		p.LeaderEpoch, p.Metadata = from.Partitions[0].LeaderEpoch, from.Partitions[0].Metadata
		t.Partitions = append(t.Partitions, p)
		r.Topics = append(r.Topics, t)
	}
	return r
}

// fetchRequest reads topics=orders/0/1, or asks for everything.
func (s *script) fetchRequest(group string) kmsg.Request {
	r := kmsg.NewPtrOffsetFetchRequest()
	r.SetVersion(s.version(9))
	r.Group, r.RequireStable = group, s.d.HasArg("stable")
	var topics []kmsg.OffsetFetchRequestGroupTopic
	for _, part := range strings.Split(s.text("topics", ""), ",") {
		f := strings.Split(part, "/")
		if f[0] == "" {
			continue
		}
		t := kmsg.NewOffsetFetchRequestGroupTopic()
		t.Topic = f[0]
		copy(t.TopicID[:], f[0])
		old := kmsg.NewOffsetFetchRequestTopic()
		old.Topic = f[0]
		for _, p := range f[1:] {
			n, _ := strconv.Atoi(p)
			t.Partitions, old.Partitions = append(t.Partitions, int32(n)), append(old.Partitions, int32(n))
		}
		topics = append(topics, t)
		r.Topics = append(r.Topics, old)
	}
	if s.d.HasArg("nothing") {
		topics, r.Topics = []kmsg.OffsetFetchRequestGroupTopic{}, []kmsg.OffsetFetchRequestTopic{}
	}
	for _, name := range strings.Split(group, ",") {
		g := kmsg.NewOffsetFetchRequestGroup()
		g.Group, g.Topics = name, topics
		r.Groups = append(r.Groups, g)
	}
	return r
}

func (s *script) answerFetch(id conn.RequestID, r *kmsg.OffsetFetchResponse) {
	if len(r.Groups) == 0 {
		s.printf("#%d fetch %s", id, code(r.ErrorCode))
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				s.printf("  %s-%d %d epoch=%d %q %s", t.Topic, p.Partition, p.Offset, p.LeaderEpoch, or(p.Metadata, "null"), code(p.ErrorCode))
			}
		}
	}
	for _, g := range r.Groups {
		s.printf("#%d fetch %s %s", id, g.Group, code(g.ErrorCode))
		for _, t := range g.Topics {
			for _, p := range t.Partitions {
				s.printf("  %s%s-%d %d epoch=%d %q %s", t.Topic, strings.TrimRight(string(t.TopicID[:]), "\x00"), p.Partition,
					p.Offset, p.LeaderEpoch, or(p.Metadata, "null"), code(p.ErrorCode))
			}
		}
	}
}

func (s *script) answerAdmin(id conn.RequestID, resp kmsg.Response) {
	switch r := resp.(type) {
	case *kmsg.DescribeGroupsResponse:
		for _, g := range r.Groups {
			line := fmt.Sprintf("#%d describe %s %s state=%s type=%s protocol=%s", id, g.Group, code(g.ErrorCode), g.State, g.ProtocolType, g.Protocol)
			for _, m := range g.Members {
				line += fmt.Sprintf(" %s/%s/%s/%s/%s=%s", m.MemberID, or(m.InstanceID, "-"), m.ClientID, m.ClientHost, subscription(m.ProtocolMetadata), assignment(m.MemberAssignment))
			}
			s.lines = append(s.lines, line)
		}
	case *kmsg.ListGroupsResponse:
		line := fmt.Sprintf("#%d list %s", id, code(r.ErrorCode))
		for _, g := range r.Groups {
			line += fmt.Sprintf(" %s/%s/%s/%s", g.Group, g.ProtocolType, g.GroupState, g.GroupType)
		}
		s.lines = append(s.lines, line)
	case *kmsg.OffsetDeleteResponse:
		s.printf("#%d delete-offsets %s", id, code(r.ErrorCode))
		for _, topic := range r.Topics {
			for _, p := range topic.Partitions {
				s.printf("  %s-%d %s", topic.Topic, p.Partition, code(p.ErrorCode))
			}
		}
	case *kmsg.DeleteGroupsResponse:
		for _, g := range r.Groups {
			s.printf("#%d delete %s %s", id, g.Group, code(g.ErrorCode))
		}
	}
}
