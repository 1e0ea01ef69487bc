package kafkatest

import (
	"context"
	"strconv"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/simulated/live"
)

// A Record is a record as a consumer receives it.
type Record struct {
	Partition  int32
	Offset     int64
	Timestamp  time.Time
	Key, Value []byte
	Headers    []Header
}

// A Header is a header of a [Record].
type Header struct {
	Key   string
	Value []byte
}

// Records reads a topic back as a read_committed consumer would, ordered by partition and offset. It waits for
// partitions that have no leader, and fails the test after five minutes. Faults of the [Clients] do not affect it.
func (c *Cluster) Records(topic string) (records []Record) {
	c.t.Helper()
	c.must(c.live.Records(context.Background(), live.Read{Topic: topic, Limit: live.WaitMax}, func(r live.Record) error {
		records = append(records, fromLive(r))
		return nil
	}))
	return records
}

// Produce stores input for the code under test, and returns the records with their partitions and offsets. It ignores
// their Partition: it picks one by the key, as Java's producer and franz-go do, or in turn for records without a key.
//
// It retries for five minutes and stores nothing twice. Faults of the [Clients] and a [Failure] do not affect it, and it
// reaches no moment of "when". The test fails if the records are lost later.
func (c *Cluster) Produce(topic string, records ...Record) []Record {
	c.t.Helper()
	return c.produce(topic, live.AnyPartition, records)
}

// ProduceTo is [Cluster.Produce] to one partition.
func (c *Cluster) ProduceTo(topic string, partition int32, records ...Record) []Record {
	c.t.Helper()
	c.Leader(topic, partition) // fails the test if there is no such partition
	return c.produce(topic, partition, records)
}

// Numbered returns n records whose keys and values are "0", "1" and so on, as input for [Cluster.Produce].
func Numbered(n int) (records []Record) {
	for i := range n {
		records = append(records, Record{Key: []byte(strconv.Itoa(i)), Value: []byte(strconv.Itoa(i))})
	}
	return records
}

func (c *Cluster) produce(topic string, partition int32, records []Record) (stored []Record) {
	c.t.Helper()
	input := make([]live.Record, len(records))
	for i, r := range records {
		input[i] = toLive(r, partition)
	}
	output, err := c.live.Produce(context.Background(), topic, input, live.WaitMax)
	c.must(err)
	for _, r := range output {
		stored = append(stored, fromLive(r))
	}
	return stored
}

func fromLive(r live.Record) Record {
	record := Record{Partition: r.Partition, Offset: r.Offset, Timestamp: r.Timestamp, Key: r.Key, Value: r.Value}
	for _, h := range r.Headers {
		record.Headers = append(record.Headers, Header(h))
	}
	return record
}

func toLive(r Record, partition int32) live.Record {
	record := live.Record{Partition: partition, Timestamp: r.Timestamp, Key: r.Key, Value: r.Value}
	for _, h := range r.Headers {
		record.Headers = append(record.Headers, live.Header(h))
	}
	return record
}
