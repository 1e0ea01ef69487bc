package ops

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

const (
	fetchBytesMax = 8 << 20
	// A partition's first fetch is small, since most reads want a few records. Each further one doubles.
	partitionBytesMin = 32 << 10
	partitionBytesMax = 1 << 20
	// readBytesMax ends a read whose records are far larger than the topic's average.
	readBytesMax = 256 << 20
)

// Span is the offsets [From, To) of one partition.
type Span struct {
	Partition int32
	From, To  int64
}

// Fetcher reads spans of one topic with plain Fetch requests. It joins no group and commits nothing.
// Unlike a consumer, it never retries, so it returns the broker's error.
type Fetcher struct {
	Client *kgo.Client
	Topic  kadm.TopicDetail
	// ReadCommitted leaves out the records of aborted transactions.
	ReadCommitted bool
	// Bytes counts the keys and values that were read.
	Bytes int
}

// Read calls visit for every record of the spans, in offset order within a partition.
func (f *Fetcher) Read(ctx context.Context, spans []Span, visit func(*kgo.Record)) error {
	byLeader := map[int32]map[int32]Span{}
	for _, s := range spans {
		if leader := f.Topic.Partitions[s.Partition].Leader; s.From < s.To {
			if byLeader[leader] == nil {
				byLeader[leader] = map[int32]Span{}
			}
			byLeader[leader][s.Partition] = s
		}
	}
	for leader, left := range byLeader {
		if leader < 0 {
			return kerr.LeaderNotAvailable
		}
		for limit := int32(partitionBytesMin); len(left) > 0; limit = min(2*limit, partitionBytesMax) {
			response, err := f.request(left, limit).RequestWith(ctx, f.Client.Broker(int(leader)))
			if err == nil {
				err = f.consume(response, left, visit)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *Fetcher) request(spans map[int32]Span, partitionBytes int32) *kmsg.FetchRequest {
	topic := kmsg.NewFetchRequestTopic()
	topic.Topic, topic.TopicID = f.Topic.Topic, f.Topic.ID
	for _, s := range spans {
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.PartitionMaxBytes = s.Partition, s.From, partitionBytes
		topic.Partitions = append(topic.Partitions, p)
	}
	request := kmsg.NewPtrFetchRequest()
	request.ReplicaID, request.MaxBytes, request.Topics = -1, fetchBytesMax, append(request.Topics, topic)
	if f.ReadCommitted {
		request.IsolationLevel = 1
	}
	return request
}

// consume visits the records of a response and shortens the spans by what it held.
func (f *Fetcher) consume(response *kmsg.FetchResponse, spans map[int32]Span, visit func(*kgo.Record)) error {
	if err := kerr.ErrorForCode(response.ErrorCode); err != nil {
		return err
	}
	advanced := false
	for _, topic := range response.Topics {
		for i := range topic.Partitions {
			raw := &topic.Partitions[i]
			s, wanted := spans[raw.Partition]
			if !wanted {
				continue
			}
			options := kgo.ProcessFetchPartitionOpts{Offset: s.From, Topic: f.Topic.Topic, Partition: s.Partition}
			if f.ReadCommitted {
				options.IsolationLevel = kgo.ReadCommitted()
			}
			fetched, next := kgo.ProcessFetchPartition(options, raw, kgo.DefaultDecompressor(), nil)
			if errors.Is(fetched.Err, kerr.OffsetOutOfRange) {
				return problem.Refused("records of partition %d were deleted while they were being read; try again", s.Partition)
			} else if fetched.Err != nil {
				return fetched.Err
			}
			if next <= s.From && raw.HighWatermark < s.To {
				return problem.Refused("partition %d now ends at offset %d, and not at %d; try again", s.Partition, raw.HighWatermark, s.To)
			}
			for _, record := range fetched.Records {
				if record.Offset < s.To {
					f.Bytes += len(record.Key) + len(record.Value)
					visit(record)
				}
			}
			advanced = advanced || next > s.From
			s.From = max(s.From, next)
			if spans[s.Partition] = s; s.From >= s.To {
				delete(spans, s.Partition)
			}
		}
	}
	switch {
	case f.Bytes > readBytesMax:
		return problem.Input("these records take more than %d MiB; choose one partition, or use brokerctl consume", readBytesMax>>20)
	case !advanced && response.ThrottleMillis == 0:
		// A broker returns at least one batch if there is any, so compaction has removed the rest.
		clear(spans)
	}
	return nil
}

// Probe fetches one batch of a span, or as many as it takes to find a record. It reports whether the span has a record.
func (f *Fetcher) Probe(ctx context.Context, s Span) (hasRecord bool, err error) {
	leader := f.Topic.Partitions[s.Partition].Leader
	if leader < 0 {
		return false, kerr.LeaderNotAvailable
	}
	for left := map[int32]Span{s.Partition: s}; len(left) > 0 && !hasRecord && err == nil; {
		var response *kmsg.FetchResponse
		if response, err = f.request(left, partitionBytesMin).RequestWith(ctx, f.Client.Broker(int(leader))); err == nil {
			err = f.consume(response, left, func(*kgo.Record) { hasRecord = true })
		}
	}
	return hasRecord, err
}
