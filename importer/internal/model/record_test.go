package model

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/importer/internal/live"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/traffic"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Goal: a recording has exactly the records of its time range, with their sizes, and is replayed with each topic's codec.
func TestRecording(t *testing.T) {
	testtier.Long(t)
	files := fromFiles(t, userfile.Options{}, "producer.properties").files
	t.Chdir(t.TempDir())
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "plain", "packed", "idle"))
	must(t, err)
	defer cluster.Close()
	connect := func(options ...kgo.Opt) *kgo.Client {
		client, err := kgo.NewClient(append(options, kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.ProducerLinger(0))...)
		must(t, err)
		t.Cleanup(client.Close)
		return client
	}
	start := time.Now().Add(-time.Hour).Truncate(time.Second)
	for topic, codec := range map[string]kgo.CompressionCodec{"plain": kgo.NoCompression(), "packed": kgo.GzipCompression()} {
		producer := connect(kgo.ProducerBatchCompression(codec))
		for second := range time.Duration(4) {
			must(t, producer.ProduceSync(t.Context(), &kgo.Record{
				Topic: topic, Timestamp: start.Add(second * time.Second), Key: make([]byte, 8+100), Value: make([]byte, 20_000),
				Headers: []kgo.RecordHeader{{Key: "id", Value: make([]byte, 10)}},
			}).FirstErr())
		}
	}
	var read int64
	r := &live.Recorder{File: "t.trace", From: start, To: start.Add(3 * time.Second), Patience: 5 * time.Second}
	r.Progress = func(done, total int64) { read = done + total }
	client := connect(r.Options()...)
	now, err := survey.Take(t.Context(), client, r.Patience)
	must(t, err)
	c := FromFiles(&files)
	c.SetLive(live.Read(t.Context(), client, now, now))
	var out bytes.Buffer
	must(t, c.Record(t.Context(), client, r, &out))
	must(t, os.WriteFile(r.File, out.Bytes(), 0o600))
	s, text := load(t, c, Outage{})
	if len(s.Workload.Producers) != 2 || len(r.UnreadReasons()) > 0 || r.Moved != 0 || read != 6+6 || len(c.Brokers) != 1 || !c.QuotasRead {
		t.Fatalf("%d offsets, unread: %v:\n%s", read, r.UnreadReasons(), text)
	}
	packed := &s.Workload.Producers[1]
	want := []spec.KV{{Name: "acks", Value: "1"}, {Name: "linger.ms", Value: "20"}, {Name: "compression.type", Value: "gzip"}}
	if packed.Topic != "packed" || !slices.Equal(packed.Config, want) || !strings.Contains(text, "compressibility: 100%") {
		t.Errorf("it is imported as:\n%s", text)
	}
	trace, err := s.OpenTrace(packed)
	must(t, err)
	if trace.Records != 6 || trace.LengthMillis != 3000 || trace.Topics[0].SizeMax != 20_112 || trace.Topics[0].Keyless > 0 {
		t.Errorf("the trace is %+v", trace)
	}
	must(t, trace.Close())
}

// Goal: a replay has the measured compressibility, and room for its largest record.
func TestReplayEntry(t *testing.T) {
	r := &live.Recorder{Topics: []traffic.Topic{{Name: "t", SizeMax: 2_000_000}}}
	r.OnFetchBatchRead(kgo.BrokerMetadata{}, "t", 0, kgo.FetchBatchMetrics{CompressionType: 1, UncompressedBytes: 1000, CompressedBytes: 250})
	m := (&Cluster{Reading: live.Reading{Before: snapshot(0, 0, "t"), After: snapshot(30, 0, "t")}, recording: r}).newModel()
	m.addReplays()
	got := yamltree.Inline(m.replayTree(&m.replays[0]))
	if !strings.Contains(got, "compressibility: 75%") || !strings.Contains(got, "max.request.size: 2000256") {
		t.Errorf("the entry is %s", got)
	}
}
