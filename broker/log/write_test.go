package log

import (
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Goal: with flush.messages=1, appends that wait for a sync share the next one only where they do in Kafka. UnifiedLog.append
// flushes under the log's lock, so each producer's batch becomes visible by itself.
func TestWhichAppendsShareASync(t *testing.T) {
	const appends = 4
	for _, c := range []struct {
		behavior config.Behavior
		topic    string
		wantEnds []int64
	}{
		{config.BehaviorApacheKafka, "orders", []int64{0, 1, 2, 3, 4}},
		{config.BehaviorApacheKafka, meta.TransactionsTopic, []int64{0, 1, 2, 3, 4}},
		{config.BehaviorApacheKafka, meta.OffsetsTopic, []int64{0, 1, 4}},
		{config.BehaviorApacheKafka, meta.ShareStateTopic, []int64{0, 1, 4}},
		{config.BehaviorWindtunnel, "orders", []int64{0, 1, 4}},
	} {
		cfg := testConfig()
		cfg.Behavior, cfg.TopicDefaults.FlushMessages = c.behavior, 1
		r := newRig(cfg)
		l := r.m.Create(&r.c, Partition{c.topic, 0}, meta.TopicID{1}, cfg.TopicDefaults)
		r.collect()
		r.settle()
		for range appends {
			b := r.batch(batchOptions{bytes: 10})
			if _, err := l.Append(&r.c, b, 0, b.Len(), 0); err != nil {
				t.Fatal(err)
			}
			b.Release()
			r.collect()
		}
		ends := []int64{l.EndOffset()}
		for len(r.disk.queues) > 0 {
			r.one(0)
			ends = append(ends, l.EndOffset())
		}
		if ends = slices.Compact(ends); !slices.Equal(ends, c.wantEnds) {
			t.Errorf("%s, %s: the log end offset was %v, want %v", c.behavior, c.topic, ends, c.wantEnds)
		}
	}
}
