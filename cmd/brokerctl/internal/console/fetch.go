package console

import (
	"context"
	"errors"

	"github.com/windtunnel/windtunnel/internal/problem"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	fetchBytesMax = 8 << 20
	// A partition's first fetch is small, since most reads want a few records. Each further one doubles.
	partitionBytesMin = 32 << 10
	partitionBytesMax = 1 << 20
	// readBytesMax ends a read whose records are far larger than the topic's average.
	readBytesMax = 256 << 20
)

// span is the offsets [from, to) of one partition.
type span struct {
	partition int32
	from, to  int64
}

// fetcher reads spans of one topic with plain Fetch requests. It joins no group and commits nothing.
type fetcher struct {
	client *kgo.Client
	topic  kadm.TopicDetail
	// bytes counts the keys and values that were read.
	bytes int
}

// read calls visit for every record of the spans, in offset order within a partition.
func (f *fetcher) read(ctx context.Context, spans []span, visit func(*kgo.Record)) error {
	byLeader := map[int32]map[int32]span{}
	for _, s := range spans {
		if leader := f.topic.Partitions[s.partition].Leader; s.from < s.to {
			if byLeader[leader] == nil {
				byLeader[leader] = map[int32]span{}
			}
			byLeader[leader][s.partition] = s
		}
	}
	for leader, left := range byLeader {
		for limit := int32(partitionBytesMin); len(left) > 0; limit = min(2*limit, partitionBytesMax) {
			response, err := f.request(left, limit).RequestWith(ctx, f.client.Broker(int(leader)))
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

func (f *fetcher) request(spans map[int32]span, partitionBytes int32) *kmsg.FetchRequest {
	topic := kmsg.NewFetchRequestTopic()
	topic.Topic, topic.TopicID = f.topic.Topic, f.topic.ID
	for _, s := range spans {
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.PartitionMaxBytes = s.partition, s.from, partitionBytes
		topic.Partitions = append(topic.Partitions, p)
	}
	request := kmsg.NewPtrFetchRequest()
	request.ReplicaID, request.MaxBytes, request.Topics = -1, fetchBytesMax, append(request.Topics, topic)
	return request
}

// consume visits the records of a response and shortens the spans by what it held.
func (f *fetcher) consume(response *kmsg.FetchResponse, spans map[int32]span, visit func(*kgo.Record)) error {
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
			options := kgo.ProcessFetchPartitionOpts{Offset: s.from, Topic: f.topic.Topic, Partition: s.partition}
			fetched, next := kgo.ProcessFetchPartition(options, raw, kgo.DefaultDecompressor(), nil)
			if errors.Is(fetched.Err, kerr.OffsetOutOfRange) {
				return problem.Refused("records of partition %d were deleted while they were being read; try again", s.partition)
			} else if fetched.Err != nil {
				return fetched.Err
			}
			for _, record := range fetched.Records {
				if record.Offset < s.to {
					f.bytes += len(record.Key) + len(record.Value)
					visit(record)
				}
			}
			advanced = advanced || next > s.from
			s.from = max(s.from, next)
			if spans[s.partition] = s; s.from >= s.to {
				delete(spans, s.partition)
			}
		}
	}
	switch {
	case f.bytes > readBytesMax:
		return problem.Input("these records take more than %d MiB; choose one partition, or use brokerctl consume", readBytesMax>>20)
	case !advanced && response.ThrottleMillis == 0:
		// A broker returns at least one batch if there is any, so compaction has removed the rest.
		clear(spans)
	}
	return nil
}
