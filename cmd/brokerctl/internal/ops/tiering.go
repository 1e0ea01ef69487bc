package ops

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// RemoteStorage is the topic property that switches tiered storage on.
const RemoteStorage = "remote.storage.enable"

// Replica is one broker's copy of a partition.
type Replica struct {
	Broker    int32
	Topic     string
	Partition int32
}

// LeaderOf returns the replica that leads a partition.
func LeaderOf(p kadm.PartitionDetail) Replica { return Replica{p.Leader, p.Topic, p.Partition} }

// RemoteUsage is what tiered replicas know about their segments in the object store. Only brokerd reports it.
type RemoteUsage map[Replica]remotelog.Usage

// ReadRemoteUsage reads the usage of some partitions, or of all for nil. It leaves out the brokers that do not respond.
// It sends its own DescribeLogDirs, because kadm drops the tagged field.
func ReadRemoteUsage(ctx context.Context, client *kgo.Client, partitions kadm.TopicsSet) RemoteUsage {
	request, usage := kmsg.NewPtrDescribeLogDirsRequest(), RemoteUsage{}
	for _, t := range partitions.Sorted() {
		request.Topics = append(request.Topics, kmsg.DescribeLogDirsRequestTopic{Topic: t.Topic, Partitions: t.Partitions})
	}
	for _, shard := range client.RequestSharded(ctx, request) {
		if response, ok := shard.Resp.(*kmsg.DescribeLogDirsResponse); ok && shard.Err == nil {
			for _, dir := range response.Dirs {
				usage.add(shard.Meta.NodeID, dir.Topics)
			}
		}
	}
	return usage
}

func (u RemoteUsage) add(broker int32, topics []kmsg.DescribeLogDirsResponseDirTopic) {
	for _, t := range topics {
		for _, p := range t.Partitions {
			p.UnknownTags.Each(func(tag uint32, value []byte) {
				var usage remotelog.Usage
				if tag == remotelog.UsageTag && usage.Decode(value) == nil {
					u[Replica{broker, t.Topic, p.Partition}] = usage
				}
			})
		}
	}
}

// OfTopic adds up what the leaders report. The sum is known only if all of them do.
func (u RemoteUsage) OfTopic(topic kadm.TopicDetail) (sum remotelog.Usage, known bool) {
	for _, p := range topic.Partitions {
		usage, known := u[LeaderOf(p)]
		if !known {
			return remotelog.Usage{}, false
		}
		sum = sum.Plus(usage)
	}
	return sum, true
}

// ObjectStoreHint explains the error with which brokerd and Apache Kafka report that a read from the object store has failed.
const ObjectStoreHint = "the broker could not read these records from the object store; its log says why"

// IsObjectStoreFailure reports whether the error of a fetch from a tiered topic comes from the object store.
func IsObjectStoreFailure(err error) bool { return errors.Is(err, kerr.UnknownServerError) }

// TieredOffsets are the first offsets of partitions: in all, and on the leaders' disks.
type TieredOffsets struct{ Starts, LocalStarts kadm.ListedOffsets }

// AssessObjectStore finds the brokers that cannot read their object store. No request of the Kafka protocol reports
// that, so it fetches from each broker one record that only the store has.
func (s *Session) AssessObjectStore(topics kadm.TopicDetails, offsets TieredOffsets) (findings []Finding) {
	ctx, cancel := s.Limited()
	defer cancel()
	probed := map[int32]bool{}
	for _, topic := range topics.Sorted() {
		for _, p := range topic.Partitions.Sorted() {
			at := TopicPartition{p.Topic, p.Partition}
			start, startErr := ListedOffset(offsets.Starts, at)
			localStart, localErr := ListedOffset(offsets.LocalStarts, at)
			if probed[p.Leader] || cmp.Or(startErr, localErr) != nil || localStart <= start {
				continue
			}
			fetcher := Fetcher{Client: s.client.Client, Topic: topic}
			_, err := fetcher.Probe(ctx, Span{p.Partition, start, start + 1})
			if IsObjectStoreFailure(err) {
				detail := fmt.Sprintf("it cannot read offset %d of %s; its log says why", start, at)
				findings = append(findings, Finding{"object store failing", fmt.Sprintf("broker %d", p.Leader), detail})
			}
			probed[p.Leader] = !errors.Is(err, kerr.TopicAuthorizationFailed)
		}
	}
	return findings
}
