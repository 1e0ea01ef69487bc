package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/check/logread"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// Reading says how to read a topic for its check.
type Reading struct {
	Connection []kgo.Opt
	TopicID    [16]byte      // as it was during the test; zero if unknown
	Patience   time.Duration // how long the cluster may make no progress
	Progress   func(text string)
	// AfterDeliveries begins the read at the last record that a consumer has received. A log changes only at its ends, so it has
	// the earlier deliveries if it still has that record.
	AfterDeliveries bool
}

// bounds is what the final read has learned of a partition's offsets.
type bounds struct {
	readFrom, readTo int64 // an offset between them without a record was removed by retention or compaction
	target           int64 // where the read is to end
	logEnd           int64 // unknownEnd until the leader has reported it
	settled          bool  // the high watermark has passed all that is to be read
}

const (
	unknownEnd = math.MaxInt64
	// copySlack is how far from the acknowledged offsets the other copies of a retried record are looked for.
	copySlack = 10_000

	requestTimeout = 3 * time.Second
	retryPause     = 250 * time.Millisecond
	progressEvery  = 5 * time.Second
)

// finalRead is the read of one topic in progress.
type finalRead struct {
	*Ledger
	Reading
	client *kgo.Client
	moved  time.Time
	said   time.Time
	err    error // the last
}

// finalError is one that no retry can cure.
type finalError string

func (e finalError) Error() string { return string(e) }

func isFinal(err error) bool {
	_, is := errors.AsType[finalError](err)
	return is
}

// read fills in the stored records and the bounds of each partition. The error says why some are incomplete.
func (l *Ledger) read(ctx context.Context, r Reading) error {
	for _, p := range l.written() {
		p.logEnd = unknownEnd
	}
	client, err := kgo.NewClient(append(slices.Clip(r.Connection), kgo.MetadataMinAge(retryPause))...)
	if err != nil {
		return err
	}
	defer client.Close()
	f := &finalRead{Ledger: l, Reading: r, client: client, moved: time.Now(), said: time.Now()}
	endsErr := f.awaitEnds(ctx)
	if isFinal(endsErr) {
		return endsErr
	}
	return cmp.Or(f.fetch(ctx), endsErr)
}

// written returns the partitions that have acknowledged a record.
func (l *Ledger) written() map[int32]*partition {
	written := map[int32]*partition{}
	for number, p := range l.partitions {
		if p != nil && p.acked() > 0 {
			written[int32(number)] = p
		}
	}
	return written
}

func (f *finalRead) say(waitingFor string) {
	if time.Since(f.said) >= progressEvery && f.Progress != nil {
		f.said = time.Now()
		f.Progress(fmt.Sprintf("checking %s: %s", f.topic, waitingFor))
	}
}

const errForbidden = finalError("the client may not read it")

func (f *finalRead) giveUp(ctx context.Context, waitingFor string) error {
	f.say(waitingFor)
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(f.err, kerr.TopicAuthorizationFailed):
		return errForbidden
	case isFinal(f.err):
		return f.err
	case time.Since(f.moved) < f.Patience:
		return nil
	}
	return fmt.Errorf("no progress for %s: %w", quantity.SecondsText(f.Patience.Seconds()), cmp.Or(f.err, errors.New(waitingFor)))
}

// awaitEnds waits until each partition has a leader whose high watermark has passed the acknowledged records that it has.
func (f *finalRead) awaitEnds(ctx context.Context) error {
	for {
		f.err = f.findEnds(ctx)
		waiting := 0
		for _, p := range f.written() {
			if !p.settled {
				waiting++
			}
		}
		if waiting == 0 {
			return nil
		}
		if err := f.giveUp(ctx, fmt.Sprintf("%d of its partitions have no leader, or have not replicated all records", waiting)); err != nil {
			return err
		}
		time.Sleep(retryPause)
	}
}

func (f *finalRead) findEnds(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	topic, err := f.describe(ctx)
	if err != nil {
		return err
	}
	logEnds := f.logEnds(ctx, topic)
	starts, startsErr := topic.Offsets(ctx, f.client, logread.LogStart)
	watermarks, watermarksErr := topic.Offsets(ctx, f.client, logread.HighWatermark)
	err = cmp.Or(startsErr, watermarksErr)
	for number, p := range f.written() {
		start, hasStart := starts[number]
		watermark, hasWatermark := watermarks[number]
		if p.settled || !hasStart || !hasWatermark {
			continue
		}
		p.logEnd = unknownEnd
		if end, known := logEnds[number]; known {
			p.logEnd = max(end, watermark)
		}
		if f.AfterDeliveries {
			start = max(start, min(p.deliveredTo-1, watermark))
		}
		p.place(start, watermark)
		if p.settled {
			f.moved = time.Now()
		}
	}
	return err
}

// place decides which offsets are read.
func (p *partition) place(logStart, watermark int64) {
	p.readFrom, p.target = logStart, watermark
	needed := max(p.highest+1, p.deliveredTo)
	if !p.withoutOffset {
		p.readFrom = max(logStart, min(p.lowest, watermark)-copySlack)
		p.target = min(watermark, max(p.highest+copySlack, p.deliveredTo))
	} else if p.logEnd != unknownEnd {
		needed = p.logEnd
	}
	p.readTo = p.readFrom
	p.settled = watermark >= min(needed, p.logEnd)
}

func (f *finalRead) describe(ctx context.Context) (*logread.Topic, error) {
	topic, err := logread.Describe(ctx, f.client, f.topic)
	switch {
	case err != nil:
		return nil, err
	case topic == nil && time.Since(f.moved) > requestTimeout: // a broker that starts may not know it yet
		return nil, finalError("it was deleted before the check")
	case topic == nil:
		return nil, kerr.UnknownTopicOrPartition
	case f.TopicID != [16]byte{} && topic.ID != f.TopicID:
		return nil, finalError("it was deleted and created again before the check")
	}
	return topic, nil
}

// logEnds asks each leader where its current epoch ends (KIP-320). That tells a record which is not replicated yet from a lost one.
func (f *finalRead) logEnds(ctx context.Context, topic *logread.Topic) map[int32]int64 {
	request := kmsg.NewPtrOffsetForLeaderEpochRequest()
	request.ReplicaID = -1
	request.Topics = []kmsg.OffsetForLeaderEpochRequestTopic{{Topic: f.topic}}
	for _, p := range topic.Partitions {
		request.Topics[0].Partitions = append(request.Topics[0].Partitions,
			kmsg.OffsetForLeaderEpochRequestTopicPartition{Partition: p.Partition, CurrentLeaderEpoch: p.LeaderEpoch, LeaderEpoch: p.LeaderEpoch})
	}
	ends := map[int32]int64{}
	for _, shard := range f.client.RequestSharded(ctx, request) {
		response, ok := shard.Resp.(*kmsg.OffsetForLeaderEpochResponse)
		if !ok || shard.Err != nil || len(response.Topics) != 1 {
			continue
		}
		for _, p := range response.Topics[0].Partitions {
			if p.ErrorCode == 0 && p.EndOffset >= 0 {
				ends[p.Partition] = p.EndOffset
			}
		}
	}
	return ends
}

func (f *finalRead) fetch(ctx context.Context) error {
	written := f.written()
	var ranges []*logread.Range
	for number, p := range written {
		ranges = append(ranges, &logread.Range{Partition: number, Next: p.readFrom, End: p.target})
	}
	reader := logread.Reader{Client: f.client, Topic: f.topic, Patience: f.Patience}
	reader.Progress = func(left int64) { f.say(fmt.Sprintf("%d records are left to read", left)) }
	err := reader.Read(ctx, ranges, func(fetched *logread.Fetched) (int64, error) {
		records, next, err := fetched.Records()
		for _, r := range records {
			written[r.Partition].stored.add(f.spool, f.runOf(r))
		}
		return next, err
	})
	for _, one := range ranges {
		written[one.Partition].readTo = one.Next
	}
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return errForbidden
	}
	return err
}
