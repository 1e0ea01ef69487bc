package compat

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// tieredContentsFile lists what the release served from the recorded data directory and its store.
const tieredContentsFile = "tiered.txt"

// A data directory with tiered topics opens together with its objects. Every record is served, also those that only the store has.
// Today's node then tiers more records, and keeps every object of the release.
func TestTieredData(t *testing.T) { eachReleaseSince(t, sixthRelease, checkTieredData) }

func checkTieredData(t *testing.T, r release) {
	if r.recording() {
		recordTieredData(t, r)
	}
	dir := r.unpack(t, "tiered")
	objects := objectsIn(t, dir)
	b := openTieredData(t, current(t, "brokerd"), dir)
	want, err := os.ReadFile(r.path(tieredContentsFile))
	check(t, err)
	if diff := cmp.Diff(string(want), b.tieredContents(t)); diff != "" {
		t.Errorf("contents (-release +today):\n%s", diff)
	}

	b.writeEvents(t, "after-the-upgrade")
	b.awaitTiered(t, "events")
	b.stop(t)
	b = openTieredData(t, current(t, "brokerd"), dir)
	records := readTopic(t, b.address, "events", kgo.ReadUncommitted())
	for partition := range int32(eventPartitions) {
		if got, want := len(records[partition]), (recordedRounds+1)*eventsPerRound; got != want {
			t.Errorf("events/%d has %d records after another upload and a restart, want %d", partition, got, want)
		}
	}
	b.stop(t)
	objectsAfter := objectsIn(t, dir)
	for name, content := range objects {
		if objectsAfter[name] != content {
			t.Errorf("the object %s has changed or is gone", name)
		}
	}
}

// openTieredData starts a node whose data directory and store are below dir.
func openTieredData(t *testing.T, brokerd, dir string) dataNode {
	store := filepath.Join(dir, "store")
	check(t, os.MkdirAll(store, 0o700))
	return openData(t, brokerd, filepath.Join(dir, "data"),
		"remote.log.storage.system.enable=true", "windtunnel.object.store="+store, "rlmm.config.remote.log.metadata.topic.num.partitions=2",
		"remote.log.manager.task.interval.ms=200", "log.retention.check.interval.ms=200", "log.initial.task.delay.ms=0")
}

// objectsIn returns the contents of the store's segments by their names.
func objectsIn(t *testing.T, dir string) map[string]string {
	store, objects := os.DirFS(filepath.Join(dir, "store")), map[string]string{}
	check(t, fs.WalkDir(store, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".segment" {
			return err
		}
		content, err := fs.ReadFile(store, name)
		objects[name] = string(content)
		return err
	}))
	if len(objects) == 0 {
		t.Fatal("the store is empty")
	}
	return objects
}

// Each round of events becomes a segment of its own in each partition.
const (
	eventPartitions = 2
	eventsPerRound  = 3
	recordedRounds  = 3
)

// recordTieredData leaves events only in the store. The topic payments has an aborted transaction in the store, and a committed one
// that is only on the disk.
func recordTieredData(t *testing.T, r release) {
	dir := t.TempDir()
	b := openTieredData(t, released(t, "brokerd"), dir)
	brokerctl := func(line string) {
		succeed(t, command(t, released(t, "brokerctl"), append(strings.Fields(line), "-b", b.address)...))
	}
	const tiered = " -c remote.storage.enable=true -c local.retention.ms=1"
	brokerctl(fmt.Sprint("topic create events --partitions ", eventPartitions, tiered))
	brokerctl("topic create payments --partitions 1" + tiered)
	for round := range recordedRounds {
		b.writeEvents(t, fmt.Sprint("round-", round))
		b.awaitTiered(t, "events")
	}
	b.transact(t, kgo.TryCommit, "committed-in-the-store")
	b.transact(t, kgo.TryAbort, "aborted-in-the-store")
	b.awaitTiered(t, "payments")
	brokerctl("config set topic/payments local.retention.ms=-2") // as long as the topic's retention, which is for ever
	b.transact(t, kgo.TryCommit, "committed-on-the-disk")
	b.stop(t)

	r.pack(t, "tiered", dir)
	b = openTieredData(t, released(t, "brokerd"), r.unpack(t, "tiered"))
	writeFile(t, r.path(tieredContentsFile), []byte(b.tieredContents(t)))
	b.stop(t)
}

func (b dataNode) writeEvents(t *testing.T, round string) {
	var records []*kgo.Record
	for i := range eventPartitions * eventsPerRound {
		records = append(records, &kgo.Record{
			Topic: "events", Partition: int32(i % eventPartitions), Key: fmt.Appendf(nil, "key-%d", i), Value: []byte(round),
			Headers: []kgo.RecordHeader{{Key: "source", Value: []byte("web")}},
		})
	}
	client := newClient(t, b.address, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	check(t, client.ProduceSync(bounded(t), records...).FirstErr())
}

// awaitTiered returns when a topic's records are only in the store.
func (b dataNode) awaitTiered(t *testing.T, topic string) {
	admin := kadm.NewClient(newClient(t, b.address))
	ends, err := admin.ListEndOffsets(bounded(t), topic)
	check(t, err)
	check(t, ends.Error())
	await(t, "the records of "+topic+" have left the disk", func() bool {
		starts, err := admin.ListLocalLogStartOffsets(bounded(t), topic)
		haveLeft := err == nil
		for partition, end := range ends[topic] {
			haveLeft = haveLeft && starts[topic][partition].Offset == end.Offset
		}
		return haveLeft
	})
}

// tieredContents lists each partition's offsets and records. The records below "local" come from the store.
func (b dataNode) tieredContents(t *testing.T) string {
	ctx, admin := bounded(t), kadm.NewClient(newClient(t, b.address))
	var text strings.Builder
	for _, topic := range []string{"events", "payments"} {
		records := readTopic(t, b.address, topic, kgo.ReadUncommitted())
		localStarts, err := admin.ListLocalLogStartOffsets(ctx, topic)
		check(t, err)
		for partition := range int32(len(records)) {
			fmt.Fprintf(&text, "%s/%d local=%d\n", topic, partition, localStarts[topic][partition].Offset)
			for _, r := range records[partition] {
				fmt.Fprintf(&text, "  @%d time=%d key=%q value=%q headers=%q", r.Offset, r.Timestamp.UnixMilli(), r.Key, r.Value, r.Headers)
				fmt.Fprintf(&text, " first-at-that-time=%d\n", offsetAtTimeOf(t, admin, r))
			}
		}
	}
	for _, r := range readTopic(t, b.address, "payments", kgo.ReadCommitted())[0] {
		fmt.Fprintf(&text, "read_committed payments/0@%d %s\n", r.Offset, r.Value)
	}
	return text.String()
}

// offsetAtTimeOf searches a record's partition by time, which needs the time indexes in the store.
func offsetAtTimeOf(t *testing.T, admin *kadm.Client, r *kgo.Record) int64 {
	found, err := admin.ListOffsetsAfterMilli(bounded(t), r.Timestamp.UnixMilli(), r.Topic)
	check(t, err)
	check(t, found.Error())
	return found[r.Topic][r.Partition].Offset
}
