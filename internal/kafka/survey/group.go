package survey

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The types of groups. In all but a classic group the coordinator assigns the partitions.
const (
	TypeClassic  = "classic"
	TypeConsumer = "consumer"
	TypeShare    = "share"
	TypeStreams  = "streams"
)

// The states of a group without members. Brokers also describe an unknown group as dead.
const (
	StateDead  = "Dead"
	StateEmpty = "Empty"
)

// Group is a group of any type, with its members and its lag.
type Group struct {
	kadm.DescribedGroupLag
	// Coordinated describes a consumer, share or streams group. It is nil for a classic group.
	Coordinated *kadm.DescribedConsumerGroup

	commits      kadm.OffsetResponses
	shareOffsets kadm.ShareOffsets
}

// Type is TypeClassic, TypeConsumer, TypeShare or TypeStreams.
func (g Group) Type() string {
	if g.Coordinated == nil {
		return TypeClassic
	}
	return g.ProtocolType
}

// Committed returns the group's committed offset for a partition, if it has one.
func (g Group) Committed(topic string, partition int32) (int64, bool) {
	found, ok := g.Lag.Lookup(topic, partition)
	return found.Commit.At, ok && found.Commit.At >= 0
}

// Assignment returns the partitions of Members[i].
func (g Group) Assignment(i int) kadm.TopicsSet {
	if g.Coordinated != nil {
		return g.Coordinated.Members[i].Assignment
	}
	assigned := kadm.TopicsSet{}
	if a, ok := g.Members[i].Assigned.AsConsumer(); ok {
		for _, topic := range a.Topics {
			assigned.Add(topic.Topic, topic.Partitions...)
		}
	}
	return assigned
}

// Subscription returns the topics that the members subscribe to by name or have partitions of, sorted.
func (g Group) Subscription() []string {
	var topics []string
	for i, m := range g.Members {
		topics = append(topics, g.Assignment(i).Topics()...)
		if g.Coordinated != nil {
			topics = append(topics, g.Coordinated.Members[i].SubscribedTopics...)
		} else if join, ok := m.Join.AsConsumer(); ok {
			topics = append(topics, join.Topics...)
		}
	}
	return distinct(topics)
}

// distinct sorts topic names and drops repeats, and the empty name of brokers that return only ids.
func distinct(topics []string) []string {
	slices.Sort(topics)
	return slices.DeleteFunc(slices.Compact(topics), func(topic string) bool { return topic == "" })
}

// Groups are groups by name.
type Groups map[string]Group

// Lags describes the named groups and computes their lag. The number of requests
// does not grow with the number of groups, except for streams groups.
func Lags(ctx context.Context, client *kgo.Client, names []string) (Groups, error) {
	groups, err := describeGroups(ctx, client, names)
	if err != nil {
		return nil, err
	}
	var topics []string
	for _, g := range groups {
		topics = slices.AppendSeq(append(topics, g.Subscription()...), maps.Keys(g.commits))
	}
	var starts, ends kadm.ListedOffsets
	if topics = distinct(topics); len(topics) > 0 {
		// A partition whose leader does not respond gets an error in its own row.
		admin := kadm.NewClient(client)
		if starts, err = admin.ListStartOffsets(ctx, topics...); err != nil && !isShardError(err) {
			return nil, err
		}
		if ends, err = admin.ListEndOffsets(ctx, topics...); err != nil && !isShardError(err) {
			return nil, err
		}
	}
	groups.addLag(starts, ends)
	return groups, nil
}

func isShardError(err error) bool {
	_, ok := errors.AsType[*kadm.ShardErrors](err)
	return ok
}

// describeGroups reads the members and committed offsets of the named groups.
func describeGroups(ctx context.Context, client *kgo.Client, names []string) (Groups, error) {
	groups := Groups{}
	if len(names) == 0 { // to kadm, no name means every group
		return groups, nil
	}
	admin := kadm.NewClient(client)
	if err := groups.describeClassic(ctx, admin, names); err != nil {
		return nil, err
	}
	// Errors are dropped here: a broker that does not know a protocol has none of its groups.
	if others := groups.undescribed(); len(others) > 0 {
		described, _ := admin.DescribeConsumerGroups(ctx, others...)
		for _, g := range described {
			groups.replace(g, TypeConsumer)
		}
	}
	if others := groups.undescribed(); len(others) > 0 {
		described, _ := admin.DescribeShareGroups(ctx, others...)
		for _, g := range described {
			groups.replace(fromShareGroup(g), TypeShare)
		}
	}
	for _, name := range groups.undescribed() {
		if g, err := describeStreamsGroup(ctx, client, name); err == nil {
			groups.replace(g, TypeStreams)
		}
	}
	groups.fetchCommits(ctx, admin)
	return groups, nil
}

func (groups Groups) describeClassic(ctx context.Context, admin *kadm.Client, names []string) error {
	described, err := admin.DescribeGroups(ctx, names...)
	if shards, ok := errors.AsType[*kadm.ShardErrors](err); ok && !shards.AllFailed {
		for _, shard := range shards.Errs {
			if request, ok := shard.Req.(*kmsg.DescribeGroupsRequest); ok {
				for _, name := range request.Groups {
					groups[name] = Group{DescribedGroupLag: kadm.DescribedGroupLag{Group: name, Coordinator: shard.Broker, DescribeErr: shard.Err}}
				}
			}
		}
	} else if err != nil {
		return err
	}
	for name, g := range described {
		groups[name] = Group{DescribedGroupLag: kadm.DescribedGroupLag{
			Group: name, Coordinator: g.Coordinator, State: g.State, ProtocolType: g.ProtocolType, Protocol: g.Protocol, Members: g.Members, DescribeErr: g.Err,
		}}
	}
	return nil
}

// undescribed lists the groups that may be of a newer type. DescribeGroups knows only classic
// groups: Kafka calls the others dead or not found, and some brokers return a state but no member.
func (groups Groups) undescribed() []string {
	var names []string
	for name, g := range groups {
		notFound := errors.Is(g.DescribeErr, kerr.GroupIDNotFound)
		if g.Coordinated == nil && (notFound || g.DescribeErr == nil && len(g.Members) == 0 && g.State != StateEmpty) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// replace records a group whose coordinator assigns the partitions, unless describing it failed.
func (groups Groups) replace(g kadm.DescribedConsumerGroup, groupType string) {
	if g.Err != nil {
		return
	}
	out := Group{Coordinated: &g, DescribedGroupLag: kadm.DescribedGroupLag{
		Group: g.Group, Coordinator: g.Coordinator, State: g.State, ProtocolType: groupType, Protocol: g.AssignorName,
	}}
	for _, m := range g.Members {
		out.Members = append(out.Members, kadm.DescribedGroupMember{MemberID: m.MemberID, InstanceID: m.InstanceID, ClientID: m.ClientID, ClientHost: m.ClientHost})
	}
	groups[g.Group] = out
}

// fromShareGroup puts a share group (KIP-932) into the shape of a consumer group.
func fromShareGroup(g kadm.DescribedShareGroup) kadm.DescribedConsumerGroup {
	out := kadm.DescribedConsumerGroup{
		Group: g.GroupID, Coordinator: g.Coordinator, State: g.GroupState, Epoch: g.GroupEpoch, AssignmentEpoch: g.AssignmentEpoch,
		AssignorName: g.Assignor, Err: g.Err,
	}
	for _, m := range g.Members {
		out.Members = append(out.Members, kadm.ConsumerGroupMember{
			MemberID: m.MemberID, RackID: m.RackID, MemberEpoch: m.MemberEpoch, ClientID: m.ClientID, ClientHost: m.ClientHost, MemberType: -1,
			SubscribedTopics: m.SubscribedTopicNames, Assignment: m.Assignment, TargetAssignment: m.Assignment, // which it has at once
		})
	}
	return out
}

// fetchCommits reads committed offsets. For a share group that is its first unfinished record.
func (groups Groups) fetchCommits(ctx context.Context, admin *kadm.Client) {
	var committing, sharing []string
	for name, g := range groups {
		switch {
		case g.DescribeErr != nil:
		case g.Type() == TypeShare:
			sharing = append(sharing, name)
		default:
			committing = append(committing, name)
		}
	}
	for name, fetched := range admin.FetchManyOffsets(ctx, committing...) {
		g := groups[name]
		g.commits, g.FetchErr = fetched.Fetched, fetched.Err
		groups[name] = g
	}
	if len(sharing) == 0 {
		return
	}
	described, err := admin.DescribeShareGroupOffsets(ctx, sharing...)
	for _, name := range sharing {
		g := groups[name]
		offsets, ok := described[name]
		if g.FetchErr = offsets.Err; !ok {
			g.FetchErr = cmp.Or(err, error(kerr.GroupIDNotFound))
		}
		g.shareOffsets, g.commits = offsets.Offsets, kadm.OffsetResponses{}
		offsets.Offsets.Each(func(o kadm.ShareOffset) {
			g.commits.Add(kadm.OffsetResponse{Offset: kadm.Offset{Topic: o.Topic, Partition: o.Partition, At: o.StartOffset}, Err: o.Err})
		})
		groups[name] = g
	}
}
