package mirror

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

const checkpointTopic = sourceAlias + ".checkpoints.internal"

// targetReader follows the copies and the checkpoints on the target. Read its results only after finish.
type targetReader struct {
	copies         []copiedRecord
	upstream       offsets // of the newest checkpoints
	translated     offsets // of the same, which is what RemoteClusterUtils.translateOffsets returns
	checkpointedAt time.Time

	client *harness.Load

	mu   sync.Mutex
	next map[string]offsets // the reader's position, by topic
	err  error
}

func startTargetReader(ctx context.Context, address string) *targetReader {
	t := &targetReader{upstream: offsets{}, translated: offsets{}, next: map[string]offsets{remoteTopic: {}, checkpointTopic: {}}}
	t.client = harness.NewLoad(ctx)
	t.client.Consume(t.add, kgo.SeedBrokers(address), kgo.ConsumeTopics(remoteTopic, checkpointTopic),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.MetadataMaxAge(10*time.Second))
	return t
}

func (t *targetReader) add(r *kgo.Record) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.next[r.Topic][r.Partition] = r.Offset + 1
	if r.Topic == checkpointTopic {
		t.addCheckpoint(r)
		return
	}
	t.copies = append(t.copies, copiedRecord{id: idOf(r), partition: r.Partition, offset: r.Offset, seenAt: time.Now()})
}

// addCheckpoint decodes a key of group, topic and partition, and a value of version, source offset and target offset (KIP-382).
func (t *targetReader) addCheckpoint(r *kgo.Record) {
	key := kbin.Reader{Src: r.Key}
	value := kbin.Reader{Src: r.Value}
	groupName := key.String()
	topicName := key.String()
	partition := key.Int32()
	version := value.Int16()
	t.upstream[partition] = value.Int64()
	t.translated[partition] = value.Int64()
	t.checkpointedAt = r.Timestamp
	if groupName != group || topicName != remoteTopic || version != 0 || !key.Ok() || !value.Ok() {
		t.err = fmt.Errorf("the checkpoint at offset %d is not one of group %s for topic %s", r.Offset, group, remoteTopic)
	}
}

// finish reads to the end of both topics, and stops the reader.
func (t *targetReader) finish(ctx context.Context, target *harness.Broker) error {
	ends, err := target.Admin.ListEndOffsets(ctx, remoteTopic, checkpointTopic)
	if err := errors.Join(err, ends.Error()); err != nil {
		return fmt.Errorf("list the target's end offsets: %w", err)
	}
	err = target.Await(ctx, "read the target", func() (behind error) {
		t.mu.Lock()
		defer t.mu.Unlock()
		ends.Each(func(end kadm.ListedOffset) {
			if t.next[end.Topic][end.Partition] < end.Offset {
				behind = fmt.Errorf("%s-%d has unread records", end.Topic, end.Partition)
			}
		})
		return behind
	})
	stopErr := t.client.Stop()
	return errors.Join(err, stopErr, t.err)
}

// syncedOffsets returns what MirrorMaker has committed for the group on the target.
func syncedOffsets(ctx context.Context, admin *kadm.Client) (offsets, error) {
	committed, err := admin.FetchOffsets(ctx, group)
	if err := errors.Join(err, committed.Error()); err != nil {
		return nil, fmt.Errorf("fetch the group's offsets from the target: %w", err)
	}
	synced := offsets{}
	for partition, offset := range committed[remoteTopic] {
		synced[partition] = offset.At
	}
	return synced, nil
}
