package txn

import (
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Goal: what is written is read as it was, and no value of a log, which may be an imported
// one, brings the coordinator down. Method: values that the fuzzer makes of real ones; what
// can be read is written and read again.
func FuzzStatus(f *testing.F) {
	open := status{state: Ongoing, producerID: 7, previousID: 6, epoch: 3, lastEpoch: noEpoch, timeoutMillis: 60_000, started: 5, updated: 9,
		partitions: []topicPartition{{"orders", 0}, {"orders", 2}, {"users", 1}}}
	first := status{producerID: 7, previousID: noProducer, lastEpoch: noEpoch, started: noTime}
	for _, s := range []status{open, first} {
		f.Add(s.value().AppendTo(nil))
		old := s.value()
		old.Version = 0 // of Kafka before transaction.version 1
		f.Add(old.AppendTo(nil))
	}
	f.Fuzz(func(t *testing.T, value []byte) {
		s, err := statusOf(value)
		if err != nil {
			return
		}
		written := s.value().AppendTo(nil)
		again, err := statusOf(written)
		if err != nil || !reflect.DeepEqual(s, again) {
			t.Fatalf("%+v is read again as %+v, %v", s, again, err)
		}
		var v kmsg.TxnMetadataValue
		if err := v.ReadFrom(written); err != nil || v.Version != valueVersion {
			t.Fatalf("version %d, %v", v.Version, err)
		}
	})
}
