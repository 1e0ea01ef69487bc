package group

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/internal/group/streams"
	"github.com/windtunnel/windtunnel/broker/step"
)

// What transcripts say of streams groups.

// CreateTopics implements TopicCreator: transcripts create topics themselves.
func (w *world) CreateTopics(_ *step.Context, _ *conn.Request, topics []kmsg.CreateTopicsRequestTopic, _ time.Duration) map[string]string {
	w.creations = nil
	refused := make(map[string]string)
	for _, t := range topics {
		w.creations = append(w.creations, fmt.Sprintf("%s:%d", t.Topic, t.NumPartitions))
		if w.refusal != "" {
			refused[t.Topic] = w.refusal
		}
	}
	return refused
}

// streamsBeatRequest is a StreamsGroupHeartbeat. One that joins says all: topology=(0/reads/writes,
// 1//a/repartition:2/state) has of each subtopology its id, source topic, repartition topic that it writes, the one
// that it reads, and changelog. Others have owned=(active/0/1/2,standby/1/0), "none" is an empty list.
func (s *script) streamsBeatRequest(group, member string) kmsg.Request {
	r := kmsg.NewPtrStreamsGroupHeartbeatRequest()
	r.SetVersion(s.version(1))
	r.Group, r.MemberID, r.MemberEpoch, r.InstanceID, r.RackID = group, member, int32(s.number("epoch", 0)), s.optional("instance"), s.optional("rack")
	r.EndpointInformationEpoch, r.ShutdownApplication = int32(s.number("heard", 0)), s.d.HasArg("shutdown")
	if r.MemberEpoch == 0 {
		process := s.text("process", member)
		r.RebalanceTimeoutMillis, r.ProcessID = int32(s.number("rebalance", 60_000)), &process
		r.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{Epoch: int32(s.number("topology-epoch", 1))}
		for _, part := range strings.Split(s.text("topology", "0/orders"), ",") {
			r.Topology.Subtopologies = append(r.Topology.Subtopologies, subtopologyOf(strings.Split(part+"////", "/")))
		}
		if s.d.HasArg("copartitioned") {
			r.Topology.Subtopologies[0].SourceTopics = strings.Split(s.text("copartitioned", ""), "+")
			group := kmsg.StreamsGroupHeartbeatRequestTopologySubtopologyCopartitionGroup{}
			for i := range r.Topology.Subtopologies[0].SourceTopics {
				group.SourceTopics = append(group.SourceTopics, int16(i))
			}
			r.Topology.Subtopologies[0].CopartitionGroups = append(r.Topology.Subtopologies[0].CopartitionGroups, group)
		}
	}
	if port := s.number("port", 0); port > 0 {
		r.UserEndpoint = &kmsg.StreamsGroupHeartbeatRequestUserEndpoint{Host: "h", Port: uint16(port)}
	}
	if owned := s.text("owned", ""); owned != "" {
		lists := map[string]*[]kmsg.TaskIDs{"active": &r.ActiveTasks, "standby": &r.StandbyTasks, "warmup": &r.WarmupTasks}
		r.ActiveTasks, r.StandbyTasks, r.WarmupTasks = []kmsg.TaskIDs{}, []kmsg.TaskIDs{}, []kmsg.TaskIDs{}
		for _, part := range strings.Split(owned, ",") {
			if f := strings.Split(part, "/"); len(f) > 2 {
				*lists[f[0]] = append(*lists[f[0]], kmsg.TaskIDs{SubtopologyID: f[1], Partitions: numbers(f[2:])})
			}
		}
	}
	for _, part := range strings.Split(s.text("offsets", ""), ",") { // offsets=1/0/17
		if f := strings.Split(part, "/"); len(f) == 3 {
			at := numbers(f[1:])
			r.TaskOffsets = append(r.TaskOffsets, kmsg.TaskOffset{SubtopologyID: f[0], Partition: at[0], Offset: int64(at[1])})
		}
	}
	return r
}

func subtopologyOf(f []string) kmsg.StreamsGroupHeartbeatRequestTopologySubtopology {
	t := kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{SubtopologyID: f[0]}
	if f[1] != "" {
		t.SourceTopics = []string{f[1]}
	}
	if f[2] != "" {
		t.RepartitionSinkTopics = []string{f[2]}
	}
	if f[3] != "" {
		name, count, _ := strings.Cut(f[3], ":")
		t.RepartitionSourceTopics = []kmsg.TopicInfo{{Topic: name, NumPartitions: numbers([]string{count})[0]}}
	}
	if f[4] != "" {
		t.StateChangelogTopics = []kmsg.TopicInfo{{Topic: f[4]}}
	}
	return t
}

func tasksText[T any](list []T, at func(T) streams.Task, since func(T) int32) string {
	text, last := "", ""
	for _, h := range list {
		t := at(h)
		if head := fmt.Sprintf("%s:%s", [...]string{"active", "standby", "warmup"}[t.Role], t.Subtopology); head != last {
			text, last = text+"+"+head, head
		}
		if text += fmt.Sprintf("/%d", t.Partition); since != nil && t.Role == streams.Active {
			text += fmt.Sprintf("@%d", since(h))
		}
	}
	return strings.TrimPrefix(text, "+")
}

func assignedText(a kmsg.StreamsAssignment) string {
	text := ""
	for i, list := range [...][]kmsg.TaskIDs{a.ActiveTasks, a.StandbyTasks, a.WarmupTasks} {
		for _, t := range list {
			text += fmt.Sprintf(" %s:%s%v", [...]string{"active", "standby", "warmup"}[i], t.SubtopologyID, t.Partitions)
		}
	}
	return text
}

func (s *script) answerStreamsBeat(id conn.RequestID, r *kmsg.StreamsGroupHeartbeatResponse) {
	if r.ErrorCode != 0 {
		s.printf("#%d streams-beat %s %s", id, code(r.ErrorCode), or(r.ErrorMessage, ""))
		return
	}
	line := fmt.Sprintf("#%d streams-beat ok %s epoch=%d", id, r.MemberID, r.MemberEpoch)
	if r.MemberEpoch >= 0 && r.HeartbeatIntervalMillis != 5000 {
		line += fmt.Sprintf(" interval=%d", r.HeartbeatIntervalMillis)
	}
	if r.ActiveTasks != nil {
		line += " assigned" + assignedText(kmsg.StreamsAssignment{ActiveTasks: r.ActiveTasks, StandbyTasks: r.StandbyTasks, WarmupTasks: r.WarmupTasks})
	}
	s.lines = append(s.lines, line)
	for _, status := range r.Status {
		s.printf("  %d: %s", status.StatusCode, status.StatusDetail)
	}
	if len(s.creations) > 0 {
		s.printf("  creates %s", strings.Join(s.creations, " "))
		s.creations = nil
	}
	for _, e := range r.PartitionsByUserEndpoint {
		line := fmt.Sprintf("  %s:%d answers for", e.UserEndpoint.Host, e.UserEndpoint.Port)
		for _, t := range e.ActivePartitions {
			line += fmt.Sprintf(" %s%v", t.Topic, t.Partitions)
		}
		for _, t := range e.StandbyPartitions {
			line += fmt.Sprintf(" (%s%v)", t.Topic, t.Partitions)
		}
		s.lines = append(s.lines, line)
	}
}

func (s *script) answerDescribeStreams(id conn.RequestID, r *kmsg.StreamsGroupDescribeResponse) {
	for _, g := range r.Groups {
		s.printf("#%d describe-streams %s %s %s state=%s epoch=%d target=%d assignor=%s", id, g.Group, code(g.ErrorCode), or(g.ErrorMessage, ""),
			g.State, g.Epoch, g.AssignmentEpoch, or(g.AssignorName, ""))
		if g.Topology != nil {
			for _, t := range g.Topology.Subtopologies {
				line := fmt.Sprintf("  topology %d/%s reads=%v writes=%v", g.Topology.Epoch, t.SubtopologyID, t.SourceTopics, t.RepartitionSinkTopics)
				for _, info := range slices.Concat(t.RepartitionSourceTopics, t.StateChangelogTopics) {
					line += fmt.Sprintf(" %s:%d", info.Topic, info.NumPartitions)
				}
				s.lines = append(s.lines, line)
			}
		}
		for _, m := range g.Members {
			s.printf("  %s instance=%s epoch=%d client=%s%s process=%s offsets=%d has=%s target=%s", m.MemberID, or(m.InstanceID, "-"), m.MemberEpoch, m.ClientID,
				m.ClientHost, m.ProcessID, len(m.TaskOffsets), assignedText(m.Assignment), assignedText(m.TargetAssignment))
		}
	}
}

func (s *script) streamsGroup(v *View) {
	g := s.m.shards[0].store.streams(v.ID)
	line := fmt.Sprintf("%s %s streams epoch=%d target=%d validated=%d", v.ID, v.State, g.Epoch, g.TargetEpoch, g.ValidatedEpoch)
	for _, o := range s.m.Offsets(v.ID) {
		line += fmt.Sprintf(" %s-%d@%d", o.Topic, o.Partition, o.Offset)
	}
	s.lines = append(s.lines, line)
	for _, m := range g.Members {
		s.lines = append(s.lines, workerText(m))
	}
}

func workerText(m *streams.Member) string {
	since := func(h streams.Held) int32 { return h.Epoch }
	return fmt.Sprintf("  %s epoch=%d before=%d %s has=%s revokes=%s target=%s", m.ID, m.Epoch, m.PreviousEpoch,
		[]string{"new", "stable", "unrevoked", "unreleased"}[m.State], tasksText(m.Assigned, streams.Held.At, since),
		tasksText(m.Revoking, streams.Held.At, since), tasksText(m.Target, streams.Plain, nil))
}

func streamsRecordText(key, value []byte) string {
	var g streams.Group
	return modernRecordText(key, value, map[modern.KeyType]string{
		streams.KeyGroup: "streams-group", streams.KeyMember: "streams-member", streams.KeyTargetEpoch: "streams-target-epoch",
		streams.KeyTarget: "streams-target", streams.KeyCurrent: "streams-current", streams.KeyTopology: "streams-topology",
	}, &g, func(t modern.KeyType) string {
		switch t {
		case streams.KeyGroup:
			return fmt.Sprintf("epoch=%d validated=%d settings=%v", g.Epoch, g.ValidatedEpoch, g.Settings)
		case streams.KeyTargetEpoch:
			return fmt.Sprintf("epoch=%d at %d", g.TargetEpoch, g.TargetTime)
		case streams.KeyTopology:
			return fmt.Sprintf("epoch=%d of %d subtopologies", g.Topology.Epoch, len(g.Topology.Subtopologies))
		case streams.KeyMember:
			m := g.Members[0]
			return fmt.Sprintf("%s/%s/%s%s process=%s", or(m.InstanceID, "-"), or(m.RackID, "-"), m.ClientID, m.ClientHost, m.ProcessID)
		}
		return workerText(g.Members[0])
	})
}
