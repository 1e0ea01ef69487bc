package group

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/group/consumer"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// What transcripts say of consumer groups.

// beatRequest is a ConsumerGroupHeartbeat. One that joins says all; others what the arguments
// have: topics=(orders,users), regex, owned=(orders/0/1); "none" is an empty one.
func (s *script) beatRequest(group, member string) kmsg.Request {
	r := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	r.SetVersion(s.version(1))
	r.Group, r.MemberID, r.MemberEpoch = group, member, int32(s.number("epoch", 0))
	r.InstanceID, r.RackID, r.ServerAssignor, r.SubscribedTopicRegex = s.optional("instance"), s.optional("rack"), s.optional("assignor"), s.optional("regex")
	for _, text := range []*string{r.InstanceID, r.RackID, r.SubscribedTopicRegex} {
		if text != nil && *text == "none" {
			*text = ""
		}
	}
	if r.MemberEpoch == 0 {
		r.RebalanceTimeoutMillis, r.Topics = 60_000, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	}
	r.RebalanceTimeoutMillis = int32(s.number("rebalance", int64(r.RebalanceTimeoutMillis)))
	switch topics := s.text("topics", ""); topics {
	case "":
	case "none":
		r.SubscribedTopicNames = []string{}
	default:
		r.SubscribedTopicNames = strings.Split(topics, ",")
	}
	owned := s.text("owned", "")
	if owned != "" {
		r.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	}
	for _, part := range strings.Split(owned, ",") {
		f := strings.Split(part, "/")
		if len(f) < 2 {
			continue
		}
		t := kmsg.NewConsumerGroupHeartbeatRequestTopic()
		copy(t.TopicID[:], f[0])
		for _, p := range f[1:] {
			n, _ := strconv.Atoi(p)
			t.Partitions = append(t.Partitions, int32(n))
		}
		r.Topics = append(r.Topics, t)
	}
	return r
}

func (s *script) answerBeat(id conn.RequestID, r *kmsg.ConsumerGroupHeartbeatResponse) {
	if r.ErrorCode != 0 {
		s.printf("#%d beat %s %s", id, code(r.ErrorCode), or(r.ErrorMessage, ""))
		return
	}
	line := fmt.Sprintf("#%d beat ok %s epoch=%d", id, or(r.MemberID, "null"), r.MemberEpoch)
	if r.MemberEpoch >= 0 && r.HeartbeatIntervalMillis != 5000 {
		line += fmt.Sprintf(" interval=%d", r.HeartbeatIntervalMillis)
	}
	if r.Assignment != nil {
		line += " assigned"
		for _, t := range r.Assignment.Topics {
			line += " " + topicText(t.TopicID) + fmt.Sprint(t.Partitions)
		}
	}
	s.lines = append(s.lines, line)
}

func topicText(id meta.TopicID) string { return strings.TrimRight(string(id[:]), "\x00") }

func partitionsText(list []consumer.TopicPartition) string {
	text := ""
	for i, p := range list {
		if i == 0 || list[i-1].Topic != p.Topic {
			text += "+" + topicText(p.Topic)
		}
		text += fmt.Sprintf("/%d", p.Partition)
	}
	return strings.TrimPrefix(text, "+")
}

func heldText(list []consumer.Held) string {
	text := ""
	for _, h := range list {
		text += fmt.Sprintf("+%s/%d@%d", topicText(h.Topic), h.Partition, h.Epoch)
	}
	return strings.TrimPrefix(text, "+")
}

func memberText(m *consumer.Member) string {
	return fmt.Sprintf("  %s epoch=%d before=%d %s has=%s revokes=%s target=%s", m.ID, m.Epoch, m.PreviousEpoch,
		[]string{"stable", "unrevoked", "unreleased"}[m.State], heldText(m.Assigned), heldText(m.Revoking), partitionsText(m.Target))
}

func (s *script) consumerGroup(v *View) {
	g := s.m.shards[0].store.consumer(v.ID)
	line := fmt.Sprintf("%s %s epoch=%d target=%d assignor=%s", v.ID, v.State, g.Epoch, g.TargetEpoch, v.Protocol)
	for _, o := range s.m.Offsets(v.ID) {
		line += fmt.Sprintf(" %s-%d@%d", o.Topic, o.Partition, o.Offset)
	}
	s.lines = append(s.lines, line)
	for _, m := range g.Members {
		s.lines = append(s.lines, memberText(m))
	}
}

func (s *script) answerDescribeConsumer(id conn.RequestID, r *kmsg.ConsumerGroupDescribeResponse) {
	has := func(a kmsg.Assignment) (text string) {
		for _, t := range a.TopicPartitions {
			text += t.Topic + fmt.Sprint(t.Partitions)
		}
		return text
	}
	for _, g := range r.Groups {
		s.printf("#%d describe-consumer %s %s %s state=%s epoch=%d target=%d assignor=%s", id, g.Group, code(g.ErrorCode), or(g.ErrorMessage, ""),
			g.State, g.Epoch, g.AssignmentEpoch, g.AssignorName)
		for _, m := range g.Members {
			s.printf("  %s instance=%s rack=%s epoch=%d client=%s%s topics=%v regex=%s has=%s target=%s type=%d", m.MemberID, or(m.InstanceID, "-"),
				or(m.RackID, "-"), m.MemberEpoch, m.ClientID, m.ClientHost, m.SubscribedTopics, or(m.SubscribedTopicRegex, "null"),
				has(m.Assignment), has(m.TargetAssignment), m.MemberType)
		}
	}
}

func consumerRecordText(key, value []byte) string {
	var g consumer.Group
	return modernRecordText(key, value, map[modern.KeyType]string{
		consumer.KeyGroup: "consumer-group", consumer.KeyTopics: "consumer-topics", consumer.KeyMember: "member", consumer.KeyTargetEpoch: "target-epoch",
		consumer.KeyTarget: "target", consumer.KeyCurrent: "current", consumer.KeyRegex: "regex",
	}, &g, func(t modern.KeyType) string {
		switch t {
		case consumer.KeyGroup:
			return fmt.Sprintf("epoch=%d", g.Epoch)
		case consumer.KeyTargetEpoch:
			return fmt.Sprintf("epoch=%d at %d", g.TargetEpoch, g.TargetTime)
		case consumer.KeyRegex:
			return fmt.Sprintf("%v version=%d at %d", g.Regexes[0].Topics, g.Regexes[0].Version, g.Regexes[0].Timestamp)
		case consumer.KeyMember:
			m := g.Members[0]
			return fmt.Sprintf("%s/%s/%s%s topics=%v regex=%s rebalance=%d assignor=%s", or(m.InstanceID, "-"), or(m.RackID, "-"), m.ClientID,
				m.ClientHost, m.Topics, m.Regex, m.RebalanceTimeoutMillis, or(m.Assignor, "-"))
		}
		if len(g.Members) == 0 {
			return "nothing"
		}
		return memberText(g.Members[0])
	})
}
