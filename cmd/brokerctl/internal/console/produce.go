package console

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// produce writes one record with acks=all and idempotence.
func (c *Console) produce(ch *change) (outcome, error) {
	record, err := ch.record()
	if err != nil {
		return outcome{}, err
	}
	topics, err := ch.LookupTopics([]string{ch.topic})
	if err != nil {
		return outcome{}, err
	}
	if err := ch.ConfirmWrite(ch.topic); err != nil {
		return outcome{}, err
	}
	// A client of its own has fresh metadata, so a key goes where other producers now send it.
	options := append(slices.Clone(c.client.Opts()), kgo.AllowIdempotentProduceCancellation())
	if text := ch.text("partition"); text != "" {
		if record.Partition, err = partitionNumber(text, len(topics[0].Partitions)); err != nil {
			return outcome{}, err
		}
		options = append(options, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	}
	producer, err := kgo.NewClient(options...)
	if err != nil {
		return outcome{}, fmt.Errorf("prepare the producer: %w", err)
	}
	defer producer.Close()
	ctx, cancel := ch.Limited()
	defer cancel()
	switch err := producer.ProduceSync(ctx, record).FirstErr(); {
	case errors.Is(err, context.DeadlineExceeded):
		return outcome{}, problem.Unreachable("the cluster did not acknowledge the record within %s; it may have been written all the same", c.client.Timeout())
	case errors.Is(err, kerr.InvalidRecord) && record.Key == nil:
		return outcome{}, problem.Refused("topic %q has refused the record; a compacted topic requires a key", ch.topic)
	case err != nil:
		return outcome{}, ch.TopicProblem("write to topic", ch.topic, err, "")
	}
	c.monitor.await(c.ctx, func(s *state) bool {
		_, end, _ := s.snapshot.Offsets(ch.topic, record.Partition)
		return end > record.Offset
	})
	return outcome{next: topicURL(ch.topic) + "/records", notice: fmt.Sprintf("Wrote the record to partition %d at offset %d.", record.Partition, record.Offset)}, nil
}

// record reads the form. An empty key is no key.
func (ch *change) record() (*kgo.Record, error) {
	// Browsers may send the line breaks of a text area as CR LF.
	record := &kgo.Record{Topic: ch.topic, Value: []byte(strings.ReplaceAll(ch.form.Get("value"), "\r\n", "\n"))}
	if key := ch.form.Get("key"); key != "" {
		record.Key = []byte(key)
	}
	if ch.text("tombstone") != "" {
		if record.Key == nil || len(record.Value) > 0 {
			return nil, problem.Input("a tombstone has a key and no value")
		}
		record.Value = nil
	}
	headers, err := ch.pairs("headers")
	for _, h := range headers {
		record.Headers = append(record.Headers, kgo.RecordHeader{Key: h[0], Value: []byte(h[1])})
	}
	return record, err
}

func partitionNumber(text string, partitions int) (int32, error) {
	n, err := strconv.ParseInt(text, 10, 32)
	if err != nil || n < 0 || n >= int64(partitions) {
		return 0, problem.Input("partition %q: the topic has partitions 0 to %d", text, partitions-1)
	}
	return int32(n), nil
}
