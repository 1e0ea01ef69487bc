package console

import (
	"context"
	"fmt"
	"mime"
	"net/http"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// serveRecord downloads the whole key, value or headers of one record, which a page may show only in part.
func (c *Console) serveRecord(w http.ResponseWriter, r *http.Request) {
	part := r.PathValue("part")
	record, err := c.readRecord(r)
	var data []byte
	if err == nil {
		data, err = partOf(record, part)
	}
	if err != nil {
		err = c.client.Explain(err)
		http.Error(w, err.Error(), statusCode(err))
		return
	}
	name := fmt.Sprintf("%s-%d-%d.%s", record.Topic, record.Partition, record.Offset, part)
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	_, _ = w.Write(data) // the download may have been cancelled
}

func (c *Console) readRecord(r *http.Request) (found *kgo.Record, err error) {
	s, name := c.monitor.latest.Load(), r.PathValue("topic")
	if s.snapshot == nil || !s.snapshot.Metadata.Topics.Has(name) {
		return nil, problem.Missing("topic %q does not exist", name)
	}
	topic := s.snapshot.Metadata.Topics[name]
	partition, err := partitionNumber(r.PathValue("partition"), len(topic.Partitions))
	if err != nil {
		return nil, err
	}
	offset, err := strconv.ParseUint(r.PathValue("offset"), 10, 62)
	if err != nil {
		return nil, problem.Input("offset %q: write a whole number from 0", r.PathValue("offset"))
	}
	c.readSlots <- struct{}{}
	defer func() { <-c.readSlots }()
	ctx, cancel := context.WithTimeout(c.ctx, c.client.Timeout())
	defer cancel()
	fetcher := ops.Fetcher{Client: c.client.Client, Topic: topic}
	only := ops.Span{Partition: partition, From: int64(offset), To: int64(offset) + 1}
	if err := fetcher.Read(ctx, []ops.Span{only}, func(record *kgo.Record) { found = record }); err != nil {
		return nil, s.readProblem(name, err)
	}
	if found == nil {
		return nil, problem.Missing("partition %d of topic %q has no record at offset %d", partition, name, offset)
	}
	return found, nil
}

func partOf(record *kgo.Record, part string) (data []byte, err error) {
	switch part {
	case "key":
		return record.Key, nil
	case "value":
		return record.Value, nil
	case "headers":
		for _, h := range record.Headers {
			data = fmt.Appendf(data, "%s=%s\n", h.Key, h.Value)
		}
		return data, nil
	}
	return nil, problem.Missing("a record has a key, a value and headers, but no %q", part)
}
