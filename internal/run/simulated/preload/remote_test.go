package preload

import (
	"fmt"
	"testing"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

func tieredHistory(t *testing.T, history, config string) *Topic {
	t.Helper()
	s := scenariotest.Parse(t, fmt.Sprintf(`
name: history
duration: 1s
cluster: { zones: 1, controllers: 1, brokers: { count: 3, config: { remote.log.storage.system.enable: true } } }
topics: { orders: { partitions: 1, replication.factor: 3, history: { %s }, config: { remote.storage.enable: true, %s } } }
workload: { producers: [{ name: shop, topic: orders, rate: 1/s }] }
`, history, config))
	return New(plan.Compile(s).Only(), 1, 1_700_000_000_000).Of(0, 0)
}

// Goal: an object has the length that its catalog states, and a valid tail, whether or not its batches share their timestamps.
func TestObjectsMatchTheirCatalog(t *testing.T) {
	for _, c := range [][2]string{{"size: 9MB", "segment.bytes: 2MB"}, {"size: 90MB, age: 1s", "segment.bytes: 20MB"}, {"size: 3GB", ""}} {
		topic := tieredHistory(t, c[0], c[1])
		for _, batches := range topic.segments(0) {
			o := topic.newObject(0, batches)
			listed, end := o.describe(), make([]byte, topic.batchBytes+o.tailBytes)
			o.Fill(end, o.Size()-int64(len(end)))
			last, tail := record.Split(end)
			if _, err := remotelog.DecodeTail(tail, listed.SegmentID); err != nil || last.NextOffset() != listed.End {
				t.Errorf("%v, batches %v: the last batch ends at %d, and the tail has the error %v", c, batches, last.NextOffset(), err)
			}
		}
	}
}

// Goal: the disks get the local retention of a history, and less than one segment more.
func TestLocalPartOfAHistory(t *testing.T) {
	for config, megabytes := range map[string]int64{
		"local.retention.ms: 10m": 10, "local.retention.bytes: 30MB": 30, "local.retention.ms: 0": 0, "local.retention.bytes: 0": 0,
		"local.retention.ms: 20m, local.retention.bytes: 30MB": 20, "retention.ms: -1": 99,
	} {
		got := tieredHistory(t, "size: 100MB, age: 100m", "segment.bytes: 2MB, "+config).localBytes(0)
		if got < megabytes*1e6 || got > (megabytes+2)*1e6 {
			t.Errorf("%s: %d bytes are local", config, got)
		}
	}
}

// Goal: billion-tiered has the billion records in the store that its description claims, without counting those on the disks.
func TestBillionRecordsLieInTheStore(t *testing.T) {
	topic := New(plan.Compile(scenariotest.Shipped(t, "billion-tiered")).Only(), 1, 1<<40).Of(0, 0)
	var remote int64
	for partition := range topic.partitions {
		remote += topic.Records - topic.localBytes(partition)/topic.batchBytes*topic.RecordsPerBatch
	}
	if remote < 1e9 {
		t.Errorf("only %d records are not local", remote)
	}
}
