package crosscheck_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/internal/run/simulated/crosscheck"
)

// Goal: the sample is everything at first, and then its share, whatever the sizes.
func TestSample(t *testing.T) {
	const sampleFirst, sampleOneIn = 32 << 10, 1024 // as CONTRIBUTING.md promises
	for _, size := range []int{100, 16 << 10, 1 << 20} {
		var s crosscheck.Sampler
		taken := 0
		for read := 0; read < 1<<30; read += size {
			if s.Takes(size) {
				taken += size
			} else if read < sampleFirst {
				t.Fatalf("%d bytes at %d are left out", size, read)
			}
		}
		if want := 1 << 30 / sampleOneIn; taken < want || taken > want+2*sampleFirst+size {
			t.Errorf("%d bytes of 1 GiB are taken in pieces of %d", taken, size)
		}
	}
}

// Goal: a response that the two decoders read differently is reported.
func TestResponse(t *testing.T) {
	sent := kmsg.NewPtrFetchResponse()
	sent.Version = 12
	sent.Topics = []kmsg.FetchResponseTopic{{Topic: "orders", Partitions: []kmsg.FetchResponseTopicPartition{{HighWatermark: 7, RecordBatches: []byte("abc")}}}}
	frame := edge.NewBuffer(sent.AppendTo(nil))
	ours := &wire.FetchResponse{Version: sent.Version}
	if err := ours.ReadFrame(frame, 0); err != nil {
		t.Fatal(err)
	}
	var found []string
	c := crosscheck.New(func(text string) { found = append(found, text) })
	c.Response(ours, frame, 0)
	ours.Topics[0].Partitions[0].HighWatermark++
	c.Response(ours, frame, 0)
	if len(found) != 1 || !strings.Contains(found[0], "End:8") {
		t.Errorf("found %q", found)
	}
}
