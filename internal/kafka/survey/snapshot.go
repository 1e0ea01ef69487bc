package survey

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Snapshot is the state of a cluster at one time. It is not modified after Take returns.
type Snapshot struct {
	// At is when the end offsets were requested.
	At       time.Time
	Metadata kadm.Metadata
	// TopicErrors has the topics that the cluster listed without partitions. They are not in Metadata.
	TopicErrors map[string]error
	// Unreachable has the error of each listed broker that did not respond.
	Unreachable map[int32]error
	// Starts and Ends lack the partitions whose leader is missing or did not respond.
	Starts, Ends kadm.ListedOffsets
	// LocalStarts has the first offsets on the leaders' disks. It lacks the brokers that are too old for tiered storage.
	LocalStarts kadm.ListedOffsets
	// LogDirs lacks the brokers that did not describe theirs.
	LogDirs kadm.DescribedAllLogDirs
	// Producers is set by TakeWithProducers. It lacks the partitions whose leader did not describe theirs.
	Producers map[Partition][]Producer
	Groups    Groups
	// ListedGroups also names the groups that a broker has listed, but that could not be described.
	ListedGroups []string
	// GroupsErr is set if some or all groups are missing from Groups.
	GroupsErr error
}

// Take reads a snapshot. It fails only if no broker returns metadata. Each step may take up to timeout.
func Take(ctx context.Context, client *kgo.Client, timeout time.Duration) (*Snapshot, error) {
	return take(ctx, client, timeout, false)
}

// TakeWithProducers also reads the state of each partition's producers, which Markers needs.
func TakeWithProducers(ctx context.Context, client *kgo.Client, timeout time.Duration) (*Snapshot, error) {
	return take(ctx, client, timeout, true)
}

func take(ctx context.Context, client *kgo.Client, timeout time.Duration, producers bool) (*Snapshot, error) {
	response, err := readMetadata(ctx, client, timeout)
	if err != nil {
		return nil, err
	}
	s := &Snapshot{
		Metadata: metadataOf(response), TopicErrors: topicErrorsOf(response), Unreachable: map[int32]error{},
		Starts: kadm.ListedOffsets{}, Ends: kadm.ListedOffsets{}, LocalStarts: kadm.ListedOffsets{}, LogDirs: kadm.DescribedAllLogDirs{},
	}
	// Commits are read before end offsets, so that no commit is ahead of its end.
	s.readGroups(ctx, client, timeout)
	s.At = time.Now()
	s.readBrokers(ctx, client, timeout)
	if producers {
		s.readProducers(ctx, client, timeout)
	}
	s.readSizes(ctx, client, timeout)
	s.Groups.addLag(s.Starts, s.Ends)
	return s, ctx.Err()
}

// The client sends a metadata request to any one broker. If that broker hangs, another
// request goes out after metadataPatience, to the next broker.
const (
	metadataPatience = time.Second
	metadataAttempts = 3
)

func readMetadata(ctx context.Context, client *kgo.Client, timeout time.Duration) (*kmsg.MetadataResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	type result struct {
		response *kmsg.MetadataResponse
		err      error
	}
	results := make(chan result, metadataAttempts)
	for attempt := 1; ; attempt++ {
		go func() {
			response, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, client)
			results <- result{response, err}
		}()
		var again <-chan time.Time
		if attempt < metadataAttempts {
			again = time.After(metadataPatience)
		}
		select {
		case <-again:
		case r := <-results:
			return r.response, r.err
		}
	}
}

func metadataOf(response *kmsg.MetadataResponse) kadm.Metadata {
	m := kadm.Metadata{Controller: response.ControllerID, Topics: kadm.TopicDetails{}}
	if response.ClusterID != nil {
		m.Cluster = *response.ClusterID
	}
	for _, b := range response.Brokers {
		m.Brokers = append(m.Brokers, kadm.BrokerDetail{NodeID: b.NodeID, Host: b.Host, Port: b.Port, Rack: b.Rack})
	}
	slices.SortFunc(m.Brokers, func(a, b kadm.BrokerDetail) int { return cmp.Compare(a.NodeID, b.NodeID) })
	for _, t := range response.Topics {
		if t.Topic == nil || len(t.Partitions) == 0 {
			continue
		}
		topic := kadm.TopicDetail{Topic: *t.Topic, ID: t.TopicID, IsInternal: t.IsInternal, Partitions: kadm.PartitionDetails{}}
		for _, p := range t.Partitions {
			topic.Partitions[p.Partition] = kadm.PartitionDetail{
				Topic: topic.Topic, Partition: p.Partition, Leader: p.Leader, LeaderEpoch: p.LeaderEpoch,
				Replicas: p.Replicas, ISR: p.ISR, OfflineReplicas: p.OfflineReplicas, Err: kerr.ErrorForCode(p.ErrorCode),
			}
		}
		m.Topics[topic.Topic] = topic
	}
	return m
}

func topicErrorsOf(response *kmsg.MetadataResponse) map[string]error {
	errs := map[string]error{}
	for _, t := range response.Topics {
		if t.Topic != nil && len(t.Partitions) == 0 {
			errs[*t.Topic] = cmp.Or(kerr.ErrorForCode(t.ErrorCode), error(kerr.LeaderNotAvailable))
		}
	}
	return errs
}

func (s *Snapshot) readGroups(ctx context.Context, client *kgo.Client, timeout time.Duration) {
	// If the listing waits for a broker that hangs, the groups of the others still get their full time.
	listCtx, cancelList := context.WithTimeout(ctx, timeout)
	defer cancelList()
	listed, listErr := kadm.NewClient(client).ListGroups(listCtx)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	groups, err := describeGroups(ctx, client, listed.Groups())
	maps.DeleteFunc(groups, func(_ string, g Group) bool { return g.State == StateDead }) // deleted since the listing
	s.Groups, s.ListedGroups, s.GroupsErr = groups, listed.Groups(), cmp.Or(listErr, err)
}

// The timestamps with which ListOffsets asks for the ends of a log.
const (
	latestOffset   = -1
	earliestOffset = -2
	// earliestLocalOffset needs localOffsetVersion of the request (KIP-405).
	earliestLocalOffset, localOffsetVersion = -4, 8
)

// readBrokers asks each broker directly for its offsets. The client's own routing
// would retry until the timeout for every partition that has no leader.
func (s *Snapshot) readBrokers(ctx context.Context, client *kgo.Client, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	led := s.partitionsByLeader()
	var lock sync.Mutex
	var readers sync.WaitGroup
	for _, b := range s.Metadata.Brokers {
		readers.Go(func() {
			broker := client.Broker(int(b.NodeID))
			var starts, localStarts *kmsg.ListOffsetsResponse
			ends, err := listOffsetsRequest(led[b.NodeID], latestOffset, timeout).RequestWith(ctx, broker)
			if err == nil {
				starts, err = listOffsetsRequest(led[b.NodeID], earliestOffset, timeout).RequestWith(ctx, broker)
			}
			if err == nil && starts.Version >= localOffsetVersion {
				localStarts, _ = listOffsetsRequest(led[b.NodeID], earliestLocalOffset, timeout).RequestWith(ctx, broker) // they stay unknown
			}
			lock.Lock()
			defer lock.Unlock()
			if err != nil {
				s.Unreachable[b.NodeID] = err
				return
			}
			addOffsets(s.Ends, ends)
			addOffsets(s.Starts, starts)
			if localStarts != nil {
				addOffsets(s.LocalStarts, localStarts)
			}
		})
	}
	readers.Wait()
}

// readSizes has its own deadline, because some managed services never respond. The sizes then stay unknown, as for a user
// who may not read them.
func (s *Snapshot) readSizes(ctx context.Context, client *kgo.Client, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var lock sync.Mutex
	var readers sync.WaitGroup
	for _, b := range s.Metadata.Brokers {
		if s.Unreachable[b.NodeID] != nil {
			continue
		}
		readers.Go(func() {
			if dirs, _ := kadm.NewClient(client).DescribeBrokerLogDirs(ctx, b.NodeID, nil); len(dirs) > 0 {
				lock.Lock()
				defer lock.Unlock()
				s.LogDirs[b.NodeID] = dirs
			}
		})
	}
	readers.Wait()
}

// partitionsByLeader has the partitions of each broker id.
func (s *Snapshot) partitionsByLeader() map[int32]kadm.TopicsSet {
	led := map[int32]kadm.TopicsSet{}
	s.Metadata.Topics.EachPartition(func(p kadm.PartitionDetail) {
		set := led[p.Leader]
		set.Add(p.Topic, p.Partition)
		led[p.Leader] = set
	})
	return led
}

func listOffsetsRequest(partitions kadm.TopicsSet, timestamp int64, timeout time.Duration) *kmsg.ListOffsetsRequest {
	request := kmsg.NewPtrListOffsetsRequest()
	request.TimeoutMillis = int32(timeout.Milliseconds())
	for topic, numbers := range partitions {
		t := kmsg.NewListOffsetsRequestTopic()
		t.Topic = topic
		for number := range numbers {
			p := kmsg.NewListOffsetsRequestTopicPartition()
			p.Partition, p.Timestamp = number, timestamp
			t.Partitions = append(t.Partitions, p)
		}
		request.Topics = append(request.Topics, t)
	}
	return request
}

func addOffsets(to kadm.ListedOffsets, response *kmsg.ListOffsetsResponse) {
	for _, t := range response.Topics {
		if to[t.Topic] == nil {
			to[t.Topic] = map[int32]kadm.ListedOffset{}
		}
		for _, p := range t.Partitions {
			to[t.Topic][p.Partition] = kadm.ListedOffset{Topic: t.Topic, Partition: p.Partition, Offset: p.Offset, Err: kerr.ErrorForCode(p.ErrorCode)}
		}
	}
}

// Offsets returns the first offset and the high watermark of a partition.
func (s *Snapshot) Offsets(topic string, partition int32) (start, end int64, known bool) {
	first, last := listedOr(s.Starts, topic, partition), listedOr(s.Ends, topic, partition)
	if first.Err != nil || last.Err != nil {
		return 0, 0, false
	}
	return min(first.Offset, last.Offset), last.Offset, true
}

// localOffsets is Offsets for the part of a log that Size counts. A tiered partition has its older records only in the object store.
func (s *Snapshot) localOffsets(topic string, partition int32) (start, end int64, known bool) {
	start, end, known = s.Offsets(topic, partition)
	if local := listedOr(s.LocalStarts, topic, partition); local.Err == nil {
		start = min(max(start, local.Offset), end)
	}
	return start, end, known
}

// Size returns the bytes of a partition's log on its leader.
func (s *Snapshot) Size(p kadm.PartitionDetail) (bytes int64, known bool) {
	for _, dir := range s.LogDirs[p.Leader] {
		if log, ok := dir.Topics.Lookup(p.Topic, p.Partition); ok && !log.IsFuture {
			return log.Size, true
		}
	}
	return 0, false
}
