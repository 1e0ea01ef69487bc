package audit

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/bench/internal/kfaketest"
)

const patience = 10 * time.Second

// brokerWorld is a ledger whose records are in partition 1 of a broker.
type brokerWorld struct {
	*world
	*kfaketest.Cluster
	ctx context.Context
}

func (w *brokerWorld) send(records int) {
	for range records {
		value, id := w.stamped(1, generator)
		r := w.Store(1, value)
		w.ledger.Acked(r, Ack{ID: id, Offset: r.Offset})
	}
}

// ackOnly acknowledges a record that the broker does not deliver.
func (w *brokerWorld) ackOnly(offset int64) []byte {
	value, id := w.stamped(1, generator)
	w.ledger.Acked(&kgo.Record{Partition: 1, Value: value}, Ack{ID: id, Offset: offset})
	return value
}

func (w *brokerWorld) refuse(key kmsg.Key, err *kerr.Error) *kfake.FaultHandle {
	return w.Fault(kfake.Fault{Keys: []kmsg.Key{key}, Err: err, Count: -1})
}

// reportLogEnd makes the leader's log longer than its high watermark.
func (w *brokerWorld) reportLogEnd(end int64) {
	w.ControlKey(kmsg.OffsetForLeaderEpoch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		w.KeepControl()
		partitions := []kmsg.OffsetForLeaderEpochResponseTopicPartition{{Partition: 1, EndOffset: end}}
		topics := []kmsg.OffsetForLeaderEpochResponseTopic{{Topic: kfaketest.Topic, Partitions: partitions}}
		return &kmsg.OffsetForLeaderEpochResponse{Version: request.GetVersion(), Topics: topics}, nil, true
	})
}

// finalReads begin with three acknowledged records in the log.
var finalReads = map[string]struct {
	story func(*brokerWorld)
	want  Counts
	why   string
}{
	"healthy":         {func(*brokerWorld) {}, Counts{Acked: 3}, ""},
	"a truncated log": {func(w *brokerWorld) { w.ackOnly(3) }, Counts{Acked: 4, Lost: 1}, ""},
	"an overwritten record": {func(w *brokerWorld) {
		w.ackOnly(3)
		w.send(2)
	}, Counts{Acked: 6, Lost: 1}, ""},
	"an emptied partition": {func(w *brokerWorld) {
		value, id := w.stamped(2, generator)
		w.ledger.Acked(&kgo.Record{Partition: 0, Value: value}, Ack{ID: id, Offset: 0})
	}, Counts{Acked: 4, Lost: 1}, ""},
	"copies before and after all acknowledged offsets": {func(w *brokerWorld) {
		value, id := w.stamped(2, generator)
		w.Store(0, value)
		w.ledger.Acked(w.Store(0, value), Ack{ID: id, Offset: 1})
		w.Store(0, value)
	}, Counts{Acked: 4, Duplicated: 2}, ""},
	"acks=0": {func(w *brokerWorld) {
		w.Store(1, w.ackOnly(noOffset))
		w.ackOnly(noOffset)
	}, Counts{Acked: 5, Lost: 1}, ""},
	"a record that is never replicated": {func(w *brokerWorld) {
		w.ackOnly(3)
		w.reportLogEnd(4)
	}, Counts{Acked: 4, Unverified: 1}, ": 1 of its partitions"},
	"a record with acks=0 that is never replicated": {func(w *brokerWorld) {
		w.ackOnly(noOffset)
		w.reportLogEnd(4)
	}, Counts{Acked: 4, Unverified: 1}, "not replicated"},
	"a record that is replicated late": {func(w *brokerWorld) {
		value := w.ackOnly(3)
		w.reportLogEnd(4)
		time.AfterFunc(patience/2, func() { w.Store(1, value) })
	}, Counts{Acked: 4}, ""},
	"an unknown log end": {func(w *brokerWorld) {
		w.ackOnly(3)
		w.refuse(kmsg.OffsetForLeaderEpoch, kerr.UnknownServerError)
	}, Counts{Acked: 4, Unverified: 1}, "no progress for 10 s"},
	"no offsets": {
		func(w *brokerWorld) { w.refuse(kmsg.ListOffsets, kerr.UnknownServerError) },
		Counts{Acked: 3, Unverified: 3}, "UNKNOWN_SERVER_ERROR",
	},
	"a broker that learns of the topic late": {func(w *brokerWorld) {
		time.AfterFunc(time.Second, w.refuse(kmsg.Metadata, kerr.UnknownTopicOrPartition).Remove)
	}, Counts{Acked: 3}, ""},
	"no permission": {
		func(w *brokerWorld) { w.refuse(kmsg.Fetch, kerr.TopicAuthorizationFailed) },
		Counts{Acked: 3, Unverified: 3}, "may not read",
	},
	"fetches without a response": {func(w *brokerWorld) {
		w.ControlKey(kmsg.Fetch.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			w.KeepControl()
			return nil, nil, true
		})
	}, Counts{Acked: 3, Unverified: 3}, "3 records are left"},
	"retention": {func(w *brokerWorld) { w.Must(w.DeleteRecords(kfaketest.Topic, 1, 2)) }, Counts{Acked: 3, Removed: 2}, ""},
	"retention during the read": {func(w *brokerWorld) {
		w.ControlKey(kmsg.Fetch.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) { return nil, nil, true })
		time.AfterFunc(time.Second/2, func() { w.Must(w.DeleteRecords(kfaketest.Topic, 1, 3)) })
	}, Counts{Acked: 3, Removed: 3}, ""},
	"a deleted topic": {func(w *brokerWorld) { w.Must(w.DeleteTopic(kfaketest.Topic)) }, Counts{Acked: 3, Unverified: 3}, "deleted before"},
	"a recreated topic": {func(w *brokerWorld) {
		w.Must(w.DeleteTopic(kfaketest.Topic))
		w.Must(w.CreateTopic(kfaketest.Topic, 2, nil))
	}, Counts{Acked: 3, Unverified: 3}, "created again"},
	"an interrupted read": {func(w *brokerWorld) {
		ctx, cancel := context.WithCancelCause(w.ctx)
		cancel(errors.New("interrupted"))
		w.ctx = ctx
	}, Counts{Acked: 3, Unverified: 3}, "interrupted"},
}

// Goal: the final read calls a record lost only if the leader's log lacks it, and says why it could not verify a record.
func TestFinalRead(t *testing.T) {
	for name, c := range finalReads {
		t.Run(name, func(t *testing.T) {
			kfaketest.Run(t, func(t *testing.T, cluster *kfaketest.Cluster) {
				w := &brokerWorld{newWorld(t), cluster, t.Context()}
				reading := Reading{Connection: w.Connection, TopicID: w.TopicInfo(kfaketest.Topic).TopicID, Patience: patience}
				w.send(3)
				c.story(w)
				began := time.Now()
				result := w.ledger.Check(w.ctx, reading)
				if diff := cmp.Diff(c.want, result.Total()); diff != "" {
					t.Error(diff)
				}
				if !strings.Contains(result.Why, c.why) || c.why == "" && result.Why != "" {
					t.Errorf("the reason is %q, want %q", result.Why, c.why)
				}
				if c.why == "" && time.Since(began) >= patience {
					t.Errorf("a complete read took %v", time.Since(began))
				}
			})
		})
	}
}

// Goal: a read that takes longer than the patience goes on while records arrive, and shows its progress.
func TestSlowFinalRead(t *testing.T) {
	kfaketest.Run(t, func(t *testing.T, cluster *kfaketest.Cluster) {
		w := &brokerWorld{newWorld(t), cluster, t.Context()}
		w.send(5)
		w.ControlKey(kmsg.Fetch.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			w.SleepControl(func() {
				select {
				case <-time.After(patience / 3):
				case <-w.ctx.Done():
				}
			})
			return nil, nil, false
		})
		var progress []string
		result := w.ledger.Check(w.ctx, Reading{
			Connection: append(w.Connection, kgo.FetchMaxPartitionBytes(1)),
			Patience:   patience,
			Progress:   func(text string) { progress = append(progress, text) },
		})
		if result.Total() != (Counts{Acked: 5}) || len(progress) == 0 || progress[0] != "checking orders: 4 records are left to read" {
			t.Errorf("%+v after %q", result, progress)
		}
	})
}
