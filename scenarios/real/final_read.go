package real

import (
	"context"
	"fmt"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// finalReadWait bounds how long the auditor reads without getting on.
const finalReadWait = 30 * time.Second

// audit reads every partition from its first record to its end, after everything
// has come to rest. Without it a lost record would not be noticed.
func (w *workload) finalRead(ctx context.Context) error {
	at := &reader{number: w.readers, auditor: true, at: map[lin.Partition]int64{}}
	w.readers++
	admin, err := w.client("auditor")
	if err != nil {
		return err
	}
	starts, err := w.list(ctx, admin, -2, uncommitted)
	if err != nil {
		return err
	}
	ends, err := w.listStrictly(ctx, admin, at.number)
	if err != nil {
		return err
	}
	from := map[string]map[int32]kgo.Offset{}
	left := 0
	for p, start := range starts {
		w.recorder.logStart(p, start)
		unlock := w.recorder.observe()
		w.recorder.Checkers.Log.ReaderReset(at.number, p, start, w.recorder.Event())
		unlock()
		at.at[p] = start
		if ends[p] > start {
			topic := w.scenario.Topics[p.Topic].Name
			if from[topic] == nil {
				from[topic] = map[int32]kgo.Offset{}
			}
			from[topic][p.Index] = kgo.NewOffset().At(start)
			left++
		}
	}
	if left > 0 {
		cl, err := w.reader("auditor", kgo.ConsumePartitions(from))
		if err != nil {
			return err
		}
		if err := w.readTo(ctx, cl, at, ends); err != nil {
			return err
		}
	}
	defer w.recorder.observe()()
	for p, end := range ends {
		w.recorder.Checkers.Log.Drained(at.number, p, end, w.recorder.Event())
	}
	return nil
}

func (w *workload) readTo(ctx context.Context, cl *kgo.Client, at *reader, ends map[lin.Partition]int64) error {
	missing := func() int64 {
		var sum int64
		for p, end := range ends {
			sum += max(0, end-at.at[p])
		}
		return sum
	}
	for missing() > 0 {
		poll, cancel := context.WithTimeout(ctx, finalReadWait)
		fetches := cl.PollFetches(poll)
		cancel()
		w.hand(at, fetches)
		if fetches.NumRecords() == 0 {
			return fmt.Errorf("no records arrived for %v, with %d records left", finalReadWait, missing())
		}
	}
	return nil
}

// listStrictly asks for the ends, which must cover what was acknowledged before
// (KIP-207).
func (w *workload) listStrictly(ctx context.Context, cl *kgo.Client, reader int32) (map[lin.Partition]int64, error) {
	unlock := w.recorder.observe()
	for t := range w.scenario.Topics {
		if w.scenario.HoldsLetters(w.scenario.Topics[t].Name) {
			continue
		}
		for p := range int32(w.scenario.PartitionsAtEnd(&w.scenario.Topics[t])) {
			w.recorder.Checkers.Log.InvokeRead(reader, lin.Partition{Topic: int32(t), Index: p}, w.recorder.Event())
		}
	}
	unlock()
	ends, err := w.list(ctx, cl, -1, uncommitted)
	defer w.recorder.observe()()
	for p, end := range ends {
		w.recorder.Checkers.Log.HighWatermark(reader, p, end, -1, true, w.recorder.Event())
	}
	return ends, err
}

// list asks every leader for its offsets, but of dead-letter queues, whose records no producer of ours has sent: -1 for the end, or that of what is stable for
// readers of committed records, -2 for the start.
func (w *workload) list(ctx context.Context, cl *kgo.Client, timestamp int64, isolation int8) (map[lin.Partition]int64, error) {
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID, req.IsolationLevel = -1, isolation
	for t := range w.scenario.Topics {
		if w.scenario.HoldsLetters(w.scenario.Topics[t].Name) {
			continue
		}
		topic := kmsg.NewListOffsetsRequestTopic()
		topic.Topic = w.scenario.Topics[t].Name
		for p := range int32(w.scenario.PartitionsAtEnd(&w.scenario.Topics[t])) {
			part := kmsg.NewListOffsetsRequestTopicPartition()
			part.Partition, part.Timestamp = p, timestamp
			topic.Partitions = append(topic.Partitions, part)
		}
		req.Topics = append(req.Topics, topic)
	}
	out := map[lin.Partition]int64{}
	for _, shard := range cl.RequestSharded(ctx, req) {
		if shard.Err != nil {
			return nil, fmt.Errorf("list offsets: %w", shard.Err)
		}
		for _, topic := range shard.Resp.(*kmsg.ListOffsetsResponse).Topics {
			for _, p := range topic.Partitions {
				if p.ErrorCode != 0 {
					return nil, fmt.Errorf("list offsets of %s-%d: error %d", topic.Topic, p.Partition, p.ErrorCode)
				}
				out[lin.Partition{Topic: w.topic(topic.Topic), Index: p.Partition}] = p.Offset
			}
		}
	}
	return out, nil
}
