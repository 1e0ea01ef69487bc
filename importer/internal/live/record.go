package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/scenario/traffic"
)

// Recorder writes a trace of a cluster's traffic. It fetches records as a consumer without a
// group, and keeps only their times, partitions, sizes and key hashes.
type Recorder struct {
	// File is the trace's name in the scenario.
	File     string
	From, To time.Time
	// Patience is how long a request, or a wait for the next records, may take.
	Patience time.Duration
	// Progress is called after each fetch, with the offsets read and those in the range.
	Progress func(done, total int64)

	snapshot *survey.Snapshot
	Topics   []traffic.Topic
	unread   map[partition]error // why some or all of a partition was not read
	Moved    int64               // records whose timestamps were outside the range
	// RecordsByMinute counts records by the start of their minute, from From.
	RecordsByMinute map[time.Duration]int64

	mu          sync.Mutex
	compression map[string]compression // by topic
}

// compression sums up the batches of a topic.
type compression struct {
	Plain, Stored int64
	ByCodec       [len(CodecNames)]int64
}

var CodecNames = [...]string{"none", "gzip", "snappy", "lz4", "zstd"}

// Options are those that the client of Record needs.
func (r *Recorder) Options() []kgo.Opt {
	return []kgo.Opt{kgo.WithHooks(r), kgo.KeepControlRecords(), kgo.FetchMaxBytes(8 << 20), kgo.MaxConcurrentFetches(8), kgo.FetchMaxWait(200 * time.Millisecond)}
}

// OnFetchBatchRead implements kgo.HookFetchBatchRead.
func (r *Recorder) OnFetchBatchRead(_ kgo.BrokerMetadata, topic string, _ int32, batch kgo.FetchBatchMetrics) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.compression == nil {
		r.compression = map[string]compression{}
	}
	if c := r.compression[topic]; int(batch.CompressionType) < len(CodecNames) {
		c.Plain, c.Stored = c.Plain+int64(batch.UncompressedBytes), c.Stored+int64(batch.CompressedBytes)
		c.ByCodec[batch.CompressionType] += int64(batch.UncompressedBytes)
		r.compression[topic] = c
	}
}

// CompressionOf sums up the batches of a recorded topic.
func (r *Recorder) CompressionOf(topic string) compression {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.compression[topic]
}

type partition struct {
	topic  string
	number int32
}

// offsets is what is left to read of a partition.
type offsets struct{ next, end int64 }

// Topic is a topic to record.
type Topic struct {
	Name       string
	Partitions int
	// SizeMax is the largest record that the scenario's topic takes.
	SizeMax     int64
	IsCompacted bool
}

// Record writes the trace of some topics. The snapshot explains why a partition cannot be read.
func (r *Recorder) Record(ctx context.Context, client *kgo.Client, snapshot *survey.Snapshot, topics []Topic, out io.Writer) error {
	r.snapshot = snapshot
	left, err := r.listOffsets(ctx, client, topics)
	if err != nil {
		return fmt.Errorf("find the offsets of the time range: %w", err)
	}
	var b traffic.Builder
	err = r.fetch(ctx, client, left, newSummarizer(topics, r, &b).add)
	trace := b.Trace()
	defer func() { _ = trace.Close() }() // a temporary file
	switch {
	case err != nil:
		return err
	case trace.Records == 0:
		return r.emptyError(topics)
	}
	trace.StartMillis, trace.LengthMillis = r.From.UnixMilli(), r.To.UnixMilli()-r.From.UnixMilli()
	r.Topics = trace.Topics
	return trace.Encode(out)
}

func (r *Recorder) listOffsets(ctx context.Context, client *kgo.Client, topics []Topic) (map[partition]offsets, error) {
	ctx, cancel := context.WithTimeout(ctx, 4*r.Patience) // two requests for each bound
	defer cancel()
	var names []string
	for _, t := range topics {
		names = append(names, t.Name)
	}
	var bounds [2]kadm.ListedOffsets
	for i, at := range []time.Time{r.From, r.To} {
		var err error
		if bounds[i], err = kadm.NewClient(client).ListOffsetsAfterMilli(ctx, at.UnixMilli(), names...); len(bounds[i]) == 0 && err != nil {
			return nil, err
		}
	}
	left := map[partition]offsets{}
	r.unread = map[partition]error{}
	for _, t := range topics {
		for number := range int32(t.Partitions) {
			first, hasFirst := bounds[0].Lookup(t.Name, number)
			end, hasEnd := bounds[1].Lookup(t.Name, number)
			if !hasFirst || !hasEnd || first.Err != nil || end.Err != nil {
				r.unread[partition{t.Name, number}] = cmp.Or(first.Err, end.Err, errNoResponse)
			} else if first.Offset >= 0 && first.Offset < end.Offset {
				left[partition{t.Name, number}] = offsets{first.Offset, end.Offset}
			}
		}
	}
	return left, nil
}

// fetch reads what is left of each partition. One that fails or stalls is given up, and noted.
func (r *Recorder) fetch(ctx context.Context, client *kgo.Client, left map[partition]offsets, add func(*kgo.Record) error) (err error) {
	starts, done, total := map[string]map[int32]kgo.Offset{}, int64(0), int64(0)
	for p, o := range left {
		if total += o.end - o.next; starts[p.topic] == nil {
			starts[p.topic] = map[int32]kgo.Offset{}
		}
		starts[p.topic][p.number] = kgo.NewOffset().At(o.next)
	}
	client.AddConsumePartitions(starts)
	for len(left) > 0 && err == nil {
		poll, cancel := context.WithTimeout(ctx, r.Patience)
		fetches := client.PollFetches(poll)
		cancel()
		if errors.Is(fetches.Err0(), context.DeadlineExceeded) || ctx.Err() != nil {
			break
		}
		finished := map[string][]int32{}
		fetches.EachPartition(func(got kgo.FetchTopicPartition) {
			p := partition{got.Topic, got.Partition}
			o, wanted := left[p]
			if !wanted {
				return
			}
			for _, record := range got.Records {
				if record.Offset < o.end && !record.Attrs.IsControl() && err == nil {
					err = add(record)
				}
				next := min(record.Offset+1, o.end)
				done, o.next = done+next-o.next, next
			}
			if left[p] = o; got.Err != nil && o.next < o.end {
				r.unread[p] = got.Err
			}
			if got.Err != nil || o.next == o.end {
				delete(left, p)
				finished[p.topic] = append(finished[p.topic], p.number)
			}
		})
		client.PauseFetchPartitions(finished)
		r.Progress(done, total)
	}
	for p := range left {
		r.unread[p] = errNoResponse
	}
	return errors.Join(err, ctx.Err())
}

// summarizer turns records into those of a trace.
type summarizer struct {
	recorder *Recorder
	builder  *traffic.Builder
	topics   map[string]Topic
	// seed is never stored, so a guessed key cannot be checked against the trace.
	seed maphash.Seed
}

func newSummarizer(topics []Topic, r *Recorder, b *traffic.Builder) *summarizer {
	r.RecordsByMinute = map[time.Duration]int64{}
	s := &summarizer{recorder: r, builder: b, topics: map[string]Topic{}, seed: maphash.MakeSeed()}
	for _, t := range topics {
		s.topics[t.Name] = t
	}
	return s
}

// simulatedKeyBytes is the size of a replayed key. What a real key and headers take beyond it counts as value.
const simulatedKeyBytes = 8

func (s *summarizer) add(record *kgo.Record) error {
	r, t := s.recorder, s.topics[record.Topic]
	millis := min(max(record.Timestamp.UnixMilli(), r.From.UnixMilli()), r.To.UnixMilli()-1)
	if millis != record.Timestamp.UnixMilli() {
		r.Moved++
	}
	r.RecordsByMinute[(time.Duration(millis-r.From.UnixMilli())*time.Millisecond).Truncate(time.Minute)]++
	size := len(record.Value) + max(len(record.Key)-simulatedKeyBytes, 0)
	for _, header := range record.Headers {
		size += len(header.Key) + len(header.Value)
	}
	limit := min(t.SizeMax, traffic.SizeMax)
	out := traffic.Record{Millis: millis, Partition: record.Partition, Size: int32(max(0, min(int64(size), limit))),
		Keyed: record.Key != nil || t.IsCompacted}
	if out.Keyed {
		out.Key = uint32(maphash.Bytes(s.seed, record.Key))
	}
	if out.Keyed && record.Value == nil {
		out.Size = traffic.Tombstone
	}
	return s.builder.Add(record.Topic, out)
}
