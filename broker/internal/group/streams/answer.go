package streams

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// At and Plain tell which task there is in a list of what members have, or shall have.
func (h Held) At() Task { return h.Task }

// Plain is for the latter.
func Plain(t Task) Task { return t }

// Describe returns a sorted list of tasks as members and tools are told it; at says which task each is.
func Describe[T any](list []T, at func(T) Task) kmsg.StreamsAssignment {
	out := [...][]kmsg.TaskIDs{Active: {}, Standby: {}, Warmup: {}}
	for i, h := range list {
		t := at(h)
		of := &out[t.Role]
		if i == 0 || at(list[i-1]).Role != t.Role || at(list[i-1]).Subtopology != t.Subtopology {
			*of = append(*of, kmsg.TaskIDs{SubtopologyID: t.Subtopology})
		}
		last := &(*of)[len(*of)-1]
		last.Partitions = append(last.Partitions, t.Partition)
	}
	return kmsg.StreamsAssignment{ActiveTasks: out[Active], StandbyTasks: out[Standby], WarmupTasks: out[Warmup]}
}

func tell(resp *kmsg.StreamsGroupHeartbeatResponse, code int8, format string, args ...any) {
	resp.Status = append(resp.Status, Status{StatusCode: code, StatusDetail: fmt.Sprintf(format, args...)})
}

// tellProblems tells a member what keeps the group from its work.
func (d *Draft) tellProblems(env *Env, r *Request, m *Member, plan *Plan, resp *kmsg.StreamsGroupHeartbeatResponse) {
	if plan.Problem != nil {
		resp.Status = append(resp.Status, *plan.Problem)
	}
	if r.ShutdownApplication {
		env.Live.shutdown(m.ID)
	}
	if by := env.Live.ShutdownBy; by != "" {
		tell(resp, ShutdownApplication, "Streams group member %s encountered a fatal error and requested a shutdown for the entire application.", by)
	}
	missing := slices.DeleteFunc(slices.Clone(env.Settings.RackAwareTags), func(tag string) bool {
		return slices.ContainsFunc(m.Tags, func(kv config.KV) bool { return kv.Name == tag })
	})
	if len(missing) > 0 && r.Version >= 1 { // older ones do not know it
		tell(resp, MissingClientTags, "Missing required client tags for rack-aware standby assignment: [%s]. Configure them via 'client.tag.<tagKey>' in your Streams config.", strings.Join(missing, ", "))
	}
}

// endpoints tells for which partitions the members answer queries, each by itself.
func (d *Draft) endpoints(env *Env) []kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint {
	list := []kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint{}
	for _, m := range d.Members {
		if m.Subscription == nil || m.Endpoint == nil {
			continue
		}
		out := kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint{UserEndpoint: kmsg.Endpoint{Host: m.Endpoint.Host, Port: m.Endpoint.Port}}
		for _, p := range d.Topology.Partitions(env.Image, m.Assigned, func(r Role) bool { return r == Active }) {
			out.ActivePartitions = append(out.ActivePartitions, kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpointActivePartition{Topic: p.Topic, Partitions: p.Partitions})
		}
		for _, p := range d.Topology.Partitions(env.Image, m.Assigned, func(r Role) bool { return r != Active }) {
			out.StandbyPartitions = append(out.StandbyPartitions, kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpointStandbyPartition{Topic: p.Topic, Partitions: p.Partitions})
		}
		list = append(list, out)
	}
	return list
}

// Partitions returns what tasks in some roles read, of the topics that there are.
func (t *Topology) Partitions(image *meta.Image, tasks []Held, in func(Role) bool) (list []kmsg.AssignmentTopicPartition) {
	for i := range t.Subtopologies {
		s := &t.Subtopologies[i]
		for _, name := range sources(s) {
			topic := image.Topic(name)
			if topic == nil {
				continue
			}
			out := kmsg.AssignmentTopicPartition{Topic: name, TopicID: topic.ID}
			for _, h := range tasks {
				if in(h.Role) && h.Subtopology == s.SubtopologyID && int(h.Partition) < len(topic.Partitions) {
					out.Partitions = append(out.Partitions, h.Partition)
				}
			}
			if len(out.Partitions) > 0 {
				slices.Sort(out.Partitions)
				list = append(list, out)
			}
		}
	}
	return list
}
