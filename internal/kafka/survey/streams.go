package survey

import (
	"cmp"
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// describeStreamsGroup puts a streams group (KIP-1071) into the shape of a consumer group: a member is assigned
// the partitions that its active tasks read. Neither kadm nor the client knows the request.
func describeStreamsGroup(ctx context.Context, client *kgo.Client, name string) (kadm.DescribedConsumerGroup, error) {
	admin := kadm.NewClient(client)
	coordinator := admin.FindGroupCoordinators(ctx, name)[name]
	if coordinator.Err != nil {
		return kadm.DescribedConsumerGroup{}, coordinator.Err
	}
	req := kmsg.NewPtrStreamsGroupDescribeRequest()
	req.Groups = []string{name}
	resp, err := req.RequestWith(ctx, client.Broker(int(coordinator.NodeID)))
	if err != nil || len(resp.Groups) != 1 {
		return kadm.DescribedConsumerGroup{}, cmp.Or(err, error(kerr.GroupIDNotFound))
	}
	group := &resp.Groups[0]
	described := kadm.DescribedConsumerGroup{
		Group: name, Coordinator: kadm.BrokerDetail{NodeID: coordinator.NodeID, Host: coordinator.Host, Port: coordinator.Port},
		State: group.State, Epoch: group.Epoch, AssignmentEpoch: group.AssignmentEpoch, Err: kerr.ErrorForCode(group.ErrorCode),
	}
	if group.AssignorName != nil {
		described.AssignorName = *group.AssignorName
	}
	sources := make(map[string][]string)
	var topics []string
	if group.Topology != nil {
		for _, t := range group.Topology.Subtopologies {
			reads := slices.Clone(t.SourceTopics)
			for _, info := range t.RepartitionSourceTopics {
				reads = append(reads, info.Topic)
			}
			sources[t.SubtopologyID], topics = reads, append(topics, reads...)
		}
	}
	existing := kadm.TopicDetails{}
	if len(topics) > 0 {
		if existing, err = admin.ListTopicsWithInternal(ctx, topics...); err != nil {
			return kadm.DescribedConsumerGroup{}, err
		}
	}
	for _, m := range group.Members {
		described.Members = append(described.Members, kadm.ConsumerGroupMember{
			MemberID: m.MemberID, InstanceID: m.InstanceID, RackID: m.RackID, MemberEpoch: m.MemberEpoch, ClientID: m.ClientID, ClientHost: m.ClientHost, MemberType: -1,
			Assignment: readBy(m.Assignment.ActiveTasks, sources, existing), TargetAssignment: readBy(m.TargetAssignment.ActiveTasks, sources, existing),
		})
	}
	return described, nil
}

// readBy returns what tasks read: a topic need not have a partition for each of them.
func readBy(tasks []kmsg.TaskIDs, sources map[string][]string, existing kadm.TopicDetails) kadm.TopicsSet {
	set := kadm.TopicsSet{}
	for _, t := range tasks {
		for _, topic := range sources[t.SubtopologyID] {
			for _, p := range t.Partitions {
				if _, ok := existing[topic].Partitions[p]; ok {
					set.Add(topic, p)
				}
			}
		}
	}
	return set
}
