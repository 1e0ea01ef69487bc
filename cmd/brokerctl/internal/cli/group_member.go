package cli

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

type groupMember struct {
	Client     string        `json:"client" head:"CLIENT" doc:"its client id"`
	Instance   *string       `json:"instance" head:"INSTANCE" doc:"group.instance.id of a static member, else null"`
	Member     string        `json:"member" head:"MEMBER" wide:"yes" doc:"its id"`
	Host       string        `json:"host" head:"HOST" wide:"yes" doc:"its host"`
	Rack       *string       `json:"rack" head:"RACK" wide:"yes" doc:"its client.rack, or null"`
	Protocol   *string       `json:"protocol" head:"PROTOCOL" wide:"yes" doc:"classic or consumer: the protocol of a consumer group's member; null for a classic group or if not reported"`
	Epoch      *int32        `json:"epoch" head:"EPOCH" doc:"its member epoch; null for a classic group"`
	Subscribed *show.Names   `json:"subscribed" head:"SUBSCRIBED" wide:"yes" doc:"topics to which it subscribes by name; null for a classic group"`
	Pattern    *string       `json:"pattern" head:"PATTERN" wide:"yes" doc:"regular expression of the topics to which it subscribes, or null"`
	Assigned   partitionSet  `json:"assigned" head:"ASSIGNED" doc:"partitions that it owns"`
	Target     *partitionSet `json:"target" head:"TARGET" doc:"its target assignment; null for a classic group"`
}

// partitionSet is partitions of several topics.
type partitionSet []topicPartitions

type topicPartitions struct {
	Topic      string   `json:"topic" doc:"name of the topic"`
	Partitions show.IDs `json:"partitions" doc:"numbers of the partitions"`
}

func partitionsOf(set kadm.TopicsSet) partitionSet {
	out := partitionSet{}
	for _, topic := range set.Sorted() {
		if topic.Topic != "" { // from brokers that tell ids only
			out = append(out, topicPartitions{topic.Topic, topic.Partitions})
		}
	}
	return out
}

// String writes them as flags take them, runs in short: orders:0-2,7 payments:1.
func (p partitionSet) String() string {
	if len(p) == 0 {
		return "-"
	}
	words := make([]string, len(p))
	for i, topic := range p {
		words[i] = topic.Topic + ":" + ops.Runs(topic.Partitions)
	}
	return strings.Join(words, " ")
}

func membersOf(g survey.Group) []groupMember {
	out := []groupMember{}
	if g.Coordinated == nil {
		for i, m := range g.Members {
			out = append(out, groupMember{Client: m.ClientID, Instance: m.InstanceID, Member: m.MemberID, Host: m.ClientHost, Assigned: partitionsOf(g.Assignment(i))})
		}
		return out
	}
	for _, m := range g.Coordinated.Members {
		row := groupMember{
			Client: m.ClientID, Instance: m.InstanceID, Member: m.MemberID, Host: m.ClientHost, Rack: m.RackID, Epoch: &m.MemberEpoch,
			Subscribed: new(show.Names(slices.Sorted(slices.Values(m.SubscribedTopics)))), Pattern: m.SubscribedTopicRegex,
			Assigned: partitionsOf(m.Assignment), Target: new(partitionsOf(m.TargetAssignment)),
		}
		if protocols := []string{"classic", "consumer"}; int(m.MemberType) >= 0 && int(m.MemberType) < len(protocols) {
			row.Protocol = &protocols[m.MemberType]
		}
		out = append(out, row)
	}
	return out
}
