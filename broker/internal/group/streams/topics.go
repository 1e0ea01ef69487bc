package streams

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/internal/group/assignor"
	"github.com/windtunnel/windtunnel/broker/internal/group/modern"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Status is something that members are told of their group, with Kafka's numbers.
type Status = kmsg.StreamsGroupHeartbeatResponseStatus

// The codes.
const (
	StaleTopology int8 = iota
	MissingSourceTopics
	IncorrectlyPartitionedTopics
	MissingInternalTopics
	ShutdownApplication
	AssignmentDelayed
	MissingClientTags
)

// Plan is a topology as the topics that there are permit it. Topics between subtopologies (repartition
// topics) have as many partitions as what they are made of, and those with states (changelogs) one for
// each task.
type Plan struct {
	Tasks []assignor.Subtopology // nil if there is a Problem
	// Problem is why there cannot be tasks; nil if there can.
	Problem *Status
	Missing []kmsg.CreateTopicsRequestTopic // which the coordinator creates
	counts  map[string]int32                // of internal topics
}

// planning is a plan in the making.
type planning struct {
	*Topology
	image  *meta.Image
	counts map[string]int32
	fixed  []string // repartition topics whose partitions the application has counted itself
}

// plan finds out which topics the application needs. The error is for a topology that can never work.
func (t *Topology) plan(image *meta.Image) (*Plan, *modern.Error) {
	p := &planning{Topology: t, image: image, counts: make(map[string]int32)}
	if missing := p.missingSources(); len(missing) > 0 {
		return &Plan{Problem: &Status{StatusCode: MissingSourceTopics, StatusDetail: "Source topics " + SomeOf(missing, "additional topics") + " are missing."}}, nil
	}
	if err := p.countRepartition(); err != nil {
		return nil, err
	}
	for i := range t.Subtopologies {
		for _, group := range t.Subtopologies[i].CopartitionGroups {
			problem, err := p.copartition(copartitioned(&t.Subtopologies[i], &group))
			if problem != "" || err != nil {
				return incorrectlyPartitioned(problem), err
			}
		}
	}
	plan := &Plan{counts: p.counts}
	for i := range t.Subtopologies {
		s := &t.Subtopologies[i]
		var tasks int32
		for _, topic := range sources(s) {
			tasks = max(tasks, p.count(topic))
		}
		for _, info := range s.StateChangelogTopics {
			p.counts[info.Topic] = tasks
		}
		plan.Tasks = append(plan.Tasks, assignor.Subtopology{ID: s.SubtopologyID, Tasks: tasks, Stateful: len(s.StateChangelogTopics) > 0})
	}
	return p.compare(plan), nil
}

func incorrectlyPartitioned(problem string) *Plan {
	return &Plan{Problem: &Status{StatusCode: IncorrectlyPartitionedTopics, StatusDetail: problem}}
}

// count returns how many partitions a topic has, or will have; 0 if that is not known.
func (p *planning) count(topic string) int32 {
	if t := p.image.Topic(topic); t != nil {
		return int32(len(t.Partitions))
	}
	return p.counts[topic]
}

func (p *planning) missingSources() (missing []string) {
	for i := range p.Subtopologies {
		for _, topic := range p.Subtopologies[i].SourceTopics {
			if p.image.Topic(topic) == nil {
				missing = append(missing, topic)
			}
		}
	}
	return modern.Sorted(missing)
}

// SomeOf names the first three, and how many others there are in the words of what.
func SomeOf(list []string, what string) string {
	const most = 3
	if more := len(list) - most; more > 0 {
		return fmt.Sprintf("%s and %d %s", strings.Join(list[:most], ", "), more, what)
	}
	return strings.Join(list, ", ")
}

// countRepartition gives each repartition topic as many partitions as the largest source of whoever
// writes it, which may be another repartition topic.
func (p *planning) countRepartition() *modern.Error {
	for i := range p.Subtopologies {
		for _, info := range p.Subtopologies[i].RepartitionSourceTopics {
			if info.NumPartitions != 0 {
				p.counts[info.Topic], p.fixed = info.NumPartitions, append(p.fixed, info.Topic)
			}
		}
	}
	for open := true; open; {
		open = false
		progress := false
		for i := range p.Subtopologies {
			s := &p.Subtopologies[i]
			for _, topic := range s.RepartitionSinkTopics {
				if p.counts[topic] != 0 {
					continue
				}
				if p.counts[topic] = p.largestSource(s); p.counts[topic] == 0 {
					open = true
				} else {
					progress = true
				}
			}
		}
		if open && !progress {
			return modern.Refuse(kerr.StreamsInvalidTopology, "Failed to compute number of partitions for all repartition topics. There may be loops in the topology that cannot be resolved.")
		}
	}
	for i := range p.Subtopologies {
		for _, info := range p.Subtopologies[i].RepartitionSourceTopics {
			if p.counts[info.Topic] == 0 {
				return modern.Refuse(kerr.StreamsInvalidTopology, "Failed to compute number of partitions for all repartition topics, because a repartition source topic is never used as a sink topic.")
			}
		}
	}
	return nil
}

// largestSource counts repartition topics as they shall be, and not as they may be already.
func (p *planning) largestSource(s *Subtopology) (n int32) {
	for _, info := range s.RepartitionSourceTopics {
		n = max(n, p.counts[info.Topic])
	}
	for _, topic := range s.SourceTopics {
		n = max(n, p.count(topic))
	}
	return n
}

// copartitioned are the topics of a group, whose records with the same key must come to the same task.
func copartitioned(s *Subtopology, g *kmsg.StreamsGroupHeartbeatRequestTopologySubtopologyCopartitionGroup) (topics []string) {
	for _, i := range g.SourceTopics {
		topics = append(topics, s.SourceTopics[i])
	}
	for _, i := range g.RepartitionSourceTopics {
		topics = append(topics, s.RepartitionSourceTopics[i].Topic)
	}
	return modern.Sorted(topics)
}

// copartition gives the repartition topics of a group as many partitions as the others have, and returns
// what is in the way.
func (p *planning) copartition(topics []string) (problem string, err *modern.Error) {
	repartition, others := make(map[string]int32), make(map[string]int32)
	var n int32
	for _, topic := range topics {
		if _, ok := p.counts[topic]; ok {
			repartition[topic] = p.count(topic)
		} else {
			others[topic] = p.count(topic)
		}
	}
	switch {
	case len(topics) == 0:
		return "", nil
	case len(others) > 0:
		n = others[slices.Sorted(maps.Keys(others))[0]]
		for _, count := range others { //lint:maporder any of them will do
			if count != n {
				return "Following topics do not have the same number of partitions: [" + countsText(others) + "]", nil
			}
		}
	case len(p.fixed) > 0:
		n = p.count(p.fixed[0])
		if slices.ContainsFunc(p.fixed, func(topic string) bool { return p.count(topic) != n }) {
			return "Following topics do not have the same number of partitions: [" + countsText(repartition) + "]", nil
		}
	default:
		n = slices.Max(slices.Collect(maps.Values(repartition))) //lint:maporder the largest is the same in any order
	}
	for _, topic := range topics {
		if count, ok := repartition[topic]; ok {
			if p.counts[topic] = n; count != n && slices.Contains(p.fixed, topic) {
				return fmt.Sprintf("Number of partitions [%d] of repartition topic [%s] doesn't match number of partitions [%d] of the source topic.", count, topic, n), nil
			}
		}
	}
	return "", nil
}

// countsText prints a map as Java does.
func countsText(counts map[string]int32) string {
	var parts []string
	for _, topic := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%s=%d", topic, counts[topic]))
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// compare looks for the internal topics among those that there are.
func (p *planning) compare(plan *Plan) *Plan {
	var names []string
	for i := range p.Subtopologies {
		s := &p.Subtopologies[i]
		for _, info := range slices.Concat(s.RepartitionSourceTopics, s.StateChangelogTopics) {
			n := p.counts[info.Topic]
			if info.NumPartitions != 0 {
				n = info.NumPartitions
			}
			if t := p.image.Topic(info.Topic); t == nil && !slices.Contains(names, info.Topic) {
				names, plan.Missing = append(names, info.Topic), append(plan.Missing, creation(&info, n))
			} else if t != nil && int32(len(t.Partitions)) != n {
				return incorrectlyPartitioned(fmt.Sprintf("Existing topic %s has different number of partitions: expected %d, found %d", info.Topic, n, len(t.Partitions)))
			}
		}
	}
	if len(plan.Missing) > 0 {
		plan.Tasks, plan.Problem = nil, &Status{StatusCode: MissingInternalTopics, StatusDetail: "Internal topics are missing: " + SomeOf(modern.Sorted(names), "additional topics")}
	}
	return plan
}

func creation(info *kmsg.TopicInfo, partitions int32) kmsg.CreateTopicsRequestTopic {
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = info.Topic, partitions, info.ReplicationFactor
	if t.ReplicationFactor == 0 {
		t.ReplicationFactor = -1 // the default
	}
	for _, kv := range info.Configs {
		t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: kv.Key, Value: &kv.Value})
	}
	return t
}

// Describe returns a subtopology with the partitions of its internal topics once all are there.
func (p *Plan) Describe(s *Subtopology) kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology {
	infos := func(list []kmsg.TopicInfo) []kmsg.TopicInfo {
		list = slices.Clone(list)
		for i := range list {
			if p != nil && p.Problem == nil && list[i].NumPartitions == 0 {
				list[i].NumPartitions = p.counts[list[i].Topic]
			}
		}
		slices.SortFunc(list, func(a, b kmsg.TopicInfo) int { return strings.Compare(a.Topic, b.Topic) })
		return list
	}
	return kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology{
		SubtopologyID: s.SubtopologyID, SourceTopics: modern.Sorted(s.SourceTopics), RepartitionSinkTopics: modern.Sorted(s.RepartitionSinkTopics),
		StateChangelogTopics: infos(s.StateChangelogTopics), RepartitionSourceTopics: infos(s.RepartitionSourceTopics),
	}
}
