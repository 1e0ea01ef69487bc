package group

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/errcode"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/share"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// What transcripts say of share groups.

// shareCoordinator is all share coordinators, and all leaders, whose partitions end at 100. It remembers
// where share-partitions begin.
type shareCoordinator struct {
	calls  []caller.Call
	silent bool  // it does not answer for now
	code   int16 // with which it refuses everything
	starts map[string]shareStart
	// If they are set, these are called with each share-partition that is given a state, or loses it.
	initialized, deleted func(key string)
}

type shareStart struct {
	offset int64
	epoch  int32
}

// Send implements caller.Sender.
func (s *shareCoordinator) Send(_ *step.Context, call caller.Call) {
	call.Body = slices.Clone(call.Body)
	s.calls = append(s.calls, call)
}

// answer answers the oldest call, if there is one.
func (s *shareCoordinator) answer(w *world) bool {
	if s.silent || len(s.calls) == 0 {
		return false
	}
	call := s.calls[0]
	s.calls = s.calls[1:]
	req := kmsg.RequestForKey(call.Key)
	req.SetVersion(call.Version)
	if err := req.ReadFrom(call.Body); err != nil {
		panic(err)
	}
	resp := s.decide(w.image, req)
	resp.SetVersion(call.Version)
	w.m.Reply(w.Context(), &caller.Reply{Token: call.Token, From: call.To, Version: call.Version, Status: caller.OK, Body: resp.AppendTo(nil)})
	return true
}

func (s *shareCoordinator) decide(image *meta.Image, req kmsg.Request) kmsg.Response {
	if s.starts == nil {
		s.starts = make(map[string]shareStart)
	}
	key := func(group string, topic meta.TopicID, partition int32) string {
		return fmt.Sprintf("%s %s-%d", group, topicText(topic), partition)
	}
	switch req := req.(type) {
	case *kmsg.InitializeShareGroupStateRequest:
		resp := kmsg.NewPtrInitializeShareGroupStateResponse()
		for _, t := range req.Topics {
			out := kmsg.InitializeShareGroupStateResponseTopic{TopicID: t.TopicID}
			for _, p := range t.Partitions {
				refused := s.code
				switch {
				case image.TopicByID(t.TopicID) == nil:
					refused = errcode.UnknownTopicOrPartition
				case p.StateEpoch < s.starts[key(req.GroupID, t.TopicID, p.Partition)].epoch:
					refused = kerr.FencedStateEpoch.Code
				}
				if k := key(req.GroupID, t.TopicID, p.Partition); refused == 0 {
					s.starts[k] = shareStart{p.StartOffset, p.StateEpoch}
					if s.initialized != nil {
						s.initialized(k)
					}
				}
				out.Partitions = append(out.Partitions, kmsg.InitializeShareGroupStateResponseTopicPartition{Partition: p.Partition, ErrorCode: refused})
			}
			resp.Topics = append(resp.Topics, out)
		}
		return resp
	case *kmsg.DeleteShareGroupStateRequest:
		resp := kmsg.NewPtrDeleteShareGroupStateResponse()
		for _, t := range req.Topics {
			out := kmsg.DeleteShareGroupStateResponseTopic{TopicID: t.TopicID}
			for _, p := range t.Partitions {
				if k := key(req.GroupID, t.TopicID, p.Partition); s.code == 0 {
					delete(s.starts, k)
					if s.deleted != nil {
						s.deleted(k)
					}
				}
				out.Partitions = append(out.Partitions, kmsg.DeleteShareGroupStateResponseTopicPartition{Partition: p.Partition, ErrorCode: s.code})
			}
			resp.Topics = append(resp.Topics, out)
		}
		return resp
	case *kmsg.ReadShareGroupStateSummaryRequest:
		resp := kmsg.NewPtrReadShareGroupStateSummaryResponse()
		for _, t := range req.Topics {
			out := kmsg.ReadShareGroupStateSummaryResponseTopic{TopicID: t.TopicID}
			for _, p := range t.Partitions {
				op := kmsg.ReadShareGroupStateSummaryResponseTopicPartition{Partition: p.Partition, ErrorCode: s.code, StartOffset: -1, DeliveryCompleteCount: -1}
				if start, ok := s.starts[key(req.GroupID, t.TopicID, p.Partition)]; ok {
					op.StartOffset, op.StateEpoch, op.LeaderEpoch, op.DeliveryCompleteCount = start.offset, start.epoch, 7, 3
				}
				out.Partitions = append(out.Partitions, op)
			}
			resp.Topics = append(resp.Topics, out)
		}
		return resp
	case *kmsg.ListOffsetsRequest:
		resp := kmsg.NewPtrListOffsetsResponse()
		for _, t := range req.Topics {
			out := kmsg.ListOffsetsResponseTopic{Topic: t.Topic}
			for _, p := range t.Partitions {
				out.Partitions = append(out.Partitions, kmsg.ListOffsetsResponseTopicPartition{Partition: p.Partition, ErrorCode: s.code, Offset: 100})
			}
			resp.Topics = append(resp.Topics, out)
		}
		return resp
	}
	panic(fmt.Sprintf("the share coordinator is sent %T", req))
}

func (s *shareCoordinator) tell(to *script) {
	for _, k := range slices.Sorted(maps.Keys(s.starts)) {
		to.printf("%s begins at %d, epoch %d", k, s.starts[k].offset, s.starts[k].epoch)
	}
}

// shareBeatRequest is a ShareGroupHeartbeat; topics=(orders,users), "none" is an empty list.
func (s *script) shareBeatRequest(group, member string) kmsg.Request {
	r := kmsg.NewPtrShareGroupHeartbeatRequest()
	r.SetVersion(s.version(1))
	r.GroupID, r.MemberID, r.MemberEpoch, r.RackID = group, member, int32(s.number("epoch", 0)), s.optional("rack")
	if r.RackID != nil && *r.RackID == "none" {
		*r.RackID = ""
	}
	switch topics := s.text("topics", ""); topics {
	case "":
	case "none":
		r.SubscribedTopicNames = []string{}
	default:
		r.SubscribedTopicNames = strings.Split(topics, ",")
	}
	return r
}

// shareOffsetsRequest is a request about the offsets of a group: describe-share-offsets has
// topics=(orders/0/1) or asks for everything, alter-share-offsets has offsets=(orders/0/17,orders/1/5),
// delete-share-offsets topics=(orders,users).
func (s *script) shareOffsetsRequest(group string) kmsg.Request {
	switch s.d.Cmd {
	case "describe-share-offsets":
		r := kmsg.NewPtrDescribeShareGroupOffsetsRequest()
		r.SetVersion(s.version(1))
		g := kmsg.NewDescribeShareGroupOffsetsRequestGroup()
		g.GroupID = group
		for _, part := range strings.Split(s.text("topics", ""), ",") {
			if f := strings.Split(part, "/"); len(f) > 1 {
				g.Topics = append(g.Topics, kmsg.DescribeShareGroupOffsetsRequestGroupTopic{Topic: f[0], Partitions: numbers(f[1:])})
			}
		}
		r.Groups = append(r.Groups, g)
		return r
	case "alter-share-offsets":
		r := kmsg.NewPtrAlterShareGroupOffsetsRequest()
		r.GroupID = group
		for _, part := range strings.Split(s.text("offsets", ""), ",") {
			if f := strings.Split(part, "/"); len(f) == 3 {
				at := numbers(f[1:])
				r.Topics = append(r.Topics, kmsg.AlterShareGroupOffsetsRequestTopic{Topic: f[0], Partitions: []kmsg.AlterShareGroupOffsetsRequestTopicPartition{
					{Partition: at[0], StartOffset: int64(at[1])},
				}})
			}
		}
		return r
	}
	r := kmsg.NewPtrDeleteShareGroupOffsetsRequest()
	r.GroupID = group
	for _, topic := range strings.Split(s.text("topics", ""), ",") {
		r.Topics = append(r.Topics, kmsg.DeleteShareGroupOffsetsRequestTopic{Topic: topic})
	}
	return r
}

func (s *script) answerShareOffsets(id conn.RequestID, resp kmsg.Response) {
	switch r := resp.(type) {
	case *kmsg.DescribeShareGroupOffsetsResponse:
		for _, g := range r.Groups {
			s.printf("#%d describe-share-offsets %s %s %s", id, g.GroupID, code(g.ErrorCode), or(g.ErrorMessage, ""))
			for _, t := range g.Topics {
				for _, p := range t.Partitions {
					s.printf("  %s(%s)-%d start=%d epoch=%d lag=%d %s %s", t.Topic, topicText(t.TopicID), p.Partition, p.StartOffset, p.LeaderEpoch, p.Lag,
						code(p.ErrorCode), or(p.ErrorMessage, ""))
				}
			}
		}
	case *kmsg.AlterShareGroupOffsetsResponse:
		s.printf("#%d alter-share-offsets %s %s", id, code(r.ErrorCode), or(r.ErrorMessage, ""))
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				s.printf("  %s(%s)-%d %s %s", t.Topic, topicText(t.TopicID), p.Partition, code(p.ErrorCode), or(p.ErrorMessage, ""))
			}
		}
	case *kmsg.DeleteShareGroupOffsetsResponse:
		s.printf("#%d delete-share-offsets %s %s", id, code(r.ErrorCode), or(r.ErrorMessage, ""))
		for _, t := range r.Topics {
			s.printf("  %s(%s) %s %s", t.Topic, topicText(t.TopicID), code(t.ErrorCode), or(t.ErrorMessage, ""))
		}
	}
}

func (s *script) answerShareBeat(id conn.RequestID, r *kmsg.ShareGroupHeartbeatResponse) {
	if r.ErrorCode != 0 {
		s.printf("#%d share-beat %s %s", id, code(r.ErrorCode), or(r.ErrorMessage, ""))
		return
	}
	line := fmt.Sprintf("#%d share-beat ok %s epoch=%d", id, or(r.MemberID, "null"), r.MemberEpoch)
	if r.MemberEpoch >= 0 && r.HeartbeatIntervalMillis != 5000 {
		line += fmt.Sprintf(" interval=%d", r.HeartbeatIntervalMillis)
	}
	if r.Assignment != nil {
		line += " assigned"
		for _, t := range r.Assignment.TopicPartitions {
			line += " " + topicText(t.TopicID) + fmt.Sprint(t.Partitions)
		}
	}
	s.lines = append(s.lines, line)
}

func (s *script) answerDescribeShare(id conn.RequestID, r *kmsg.ShareGroupDescribeResponse) {
	for _, g := range r.Groups {
		s.printf("#%d describe-share %s %s %s state=%s epoch=%d target=%d assignor=%s", id, g.GroupID, code(g.ErrorCode), or(g.ErrorMessage, ""),
			g.GroupState, g.GroupEpoch, g.AssignmentEpoch, g.Assignor)
		for _, m := range g.Members {
			has := ""
			for _, t := range m.Assignment.TopicPartitions {
				has += t.Topic + fmt.Sprint(t.Partitions)
			}
			s.printf("  %s rack=%s epoch=%d client=%s%s topics=%v has=%s", m.MemberID, or(m.RackID, "-"), m.MemberEpoch, m.ClientID, m.ClientHost,
				m.SubscribedTopicNames, has)
		}
	}
}

func (s *script) shareGroup(v *View) {
	g := s.m.shards[0].store.share(v.ID)
	s.printf("%s %s share epoch=%d target=%d %s", v.ID, v.State, g.Epoch, g.TargetEpoch, sharePartitionsText(&g.Partitions))
	for _, m := range g.Members {
		s.lines = append(s.lines, shareMemberText(m))
	}
}

func sharePartitionsText(p *share.Partitions) string {
	text := fmt.Sprintf("initializing=%s initialized=%s", partitionsText(p.Initializing), partitionsText(p.Initialized))
	for _, id := range p.Deleting {
		text += " deletes=" + topicText(id)
	}
	return text
}

func shareMemberText(m *share.Member) string {
	return fmt.Sprintf("  %s epoch=%d before=%d has=%s target=%s", m.ID, m.Epoch, m.PreviousEpoch, partitionsText(m.Assigned), partitionsText(m.Target))
}

func shareRecordText(key, value []byte) string {
	var g share.Group
	return modernRecordText(key, value, map[modern.KeyType]string{
		share.KeyGroup: "share-group", share.KeyMember: "share-member", share.KeyTargetEpoch: "share-target-epoch", share.KeyTarget: "share-target",
		share.KeyCurrent: "share-current", share.KeyPartitions: "share-partitions",
	}, &g, func(t modern.KeyType) string {
		switch t {
		case share.KeyGroup:
			return fmt.Sprintf("epoch=%d", g.Epoch)
		case share.KeyTargetEpoch:
			return fmt.Sprintf("epoch=%d at %d", g.TargetEpoch, g.TargetTime)
		case share.KeyPartitions:
			return sharePartitionsText(&g.Partitions)
		case share.KeyMember:
			m := g.Members[0]
			return fmt.Sprintf("%s/%s%s topics=%v", or(m.RackID, "-"), m.ClientID, m.ClientHost, m.Topics)
		}
		if len(g.Members) == 0 {
			return "nothing"
		}
		return shareMemberText(g.Members[0])
	})
}

// electShareCoordinator returns newer metadata, with another log of the share coordinators if that
// has been created again.
func electShareCoordinator(image *meta.Image, again bool) *meta.Image {
	next := *image
	next.Topics = slices.Clone(image.Topics)
	i := slices.IndexFunc(next.Topics, func(t *meta.Topic) bool { return t.Name == meta.ShareStateTopic })
	t := *next.Topics[i]
	if again {
		t.ID[1]++
	} else {
		t.Partitions = []*meta.Partition{{Leader: 1, LeaderEpoch: t.Partitions[0].LeaderEpoch + 1}}
	}
	next.Topics[i] = &t
	return &next
}
