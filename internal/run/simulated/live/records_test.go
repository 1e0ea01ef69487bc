package live

import (
	"bytes"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Goal: a read waits for a leader that returns, and ends with an error, not with fewer records, if no leader returns.
func TestReadWithoutALeader(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		value := bytes.Repeat([]byte("compressible "), 100)
		h.must(h.client("shop").ProduceSync(h.ctx, &kgo.Record{Topic: "orders", Value: value}).FirstErr())
		h.inject("{fault: kill, for: 2s, target: brokers}")
		if got := h.stored(); len(got) != 1 || !bytes.Equal(got[0].Value, value) {
			h.t.Errorf("%+v", got)
		}
		h.inject("{fault: kill, target: brokers}")
		h.wantError(h.Records(h.ctx, Read{Topic: "orders", Limit: time.Second}, func(Record) error { return nil }), "could not be read")
	})
}

// Goal: input without a key goes to the partitions in turn, and the records of one key stay together.
func TestPartitionsOfInput(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		keyless := Record{Partition: AnyPartition}
		keyed := Record{Partition: AnyPartition, Key: []byte("k")}
		got, err := h.Produce(h.ctx, "orders", []Record{keyless, keyless, keyed, keyed}, time.Second)
		h.must(err)
		if got[0].Partition != 0 || got[1].Partition != 1 || got[2].Partition != got[3].Partition {
			h.t.Errorf("%+v", got)
		}
		_, err = h.Produce(h.ctx, "orders", []Record{{Partition: 2}}, time.Second)
		h.wantError(err, "the last is 1")
	})
}

// Goal: a wait for records outlasts the creation of their topic, and says what it found when its time is up.
func TestWaitForRecords(t *testing.T) {
	withCluster(t, 1, func(h *harness) {
		read := Read{Topic: "late", Limit: 5 * time.Second}
		h.wantError(h.WaitForRecords(h.ctx, read, 1), `there is no topic "late"`)
		waited := make(chan error, 1)
		go func() { waited <- h.WaitForRecords(h.ctx, read, 1) }()
		h.advance(time.Second)
		h.must(h.client("shop", kgo.AllowAutoTopicCreation()).ProduceSync(h.ctx, &kgo.Record{Topic: "late"}).FirstErr())
		h.must(<-waited)
		h.wantError(h.WaitForRecords(h.ctx, read, 2), "the topic has 1")
	})
}
