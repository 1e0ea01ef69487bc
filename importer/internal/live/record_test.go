package live

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/kafka/survey"
	"github.com/windtunnel/windtunnel/internal/scenario/traffic"
)

// Goal: an empty recording names what happened, and blames permissions only if a broker did.
func TestEmptyRecordingNamesItsCause(t *testing.T) {
	topics := []Topic{{Name: "a", Partitions: 1}, {Name: "b", Partitions: 1}}
	a, b := partition{"a", 0}, partition{"b", 0}
	for _, c := range []struct {
		unread       map[partition]error
		want, unsaid string
	}{
		{nil, "no record has a timestamp from", "could not be read"},
		{map[partition]error{a: kerr.LeaderNotAvailable}, "--until. 1 of 2 partitions could not be read. Offline, without a leader: a-0", "permission"},
		{map[partition]error{a: errNoResponse}, "no response in time: a-0", "permission"},
		{map[partition]error{a: kerr.TopicAuthorizationFailed, b: kerr.TopicAuthorizationFailed}, "needs Read permission: a-0, b-0", "--since"},
	} {
		got := (&Recorder{unread: c.unread, snapshot: &survey.Snapshot{}}).emptyError(topics).Error()
		if !strings.Contains(got, c.want) || strings.Contains(got, c.unsaid) {
			t.Errorf("%s\nwant %q, without %q", got, c.want, c.unsaid)
		}
	}
}

// Goal: a record counts in the minute of its timestamp, and at the range's end if its timestamp is outside the range.
func TestRecordsByMinute(t *testing.T) {
	from := time.Unix(1_700_000_007, 0)
	r := &Recorder{From: from, To: from.Add(3 * time.Minute)}
	s := newSummarizer([]Topic{{Name: "t", SizeMax: 100}}, r, new(traffic.Builder))
	for _, seconds := range []time.Duration{-1, 0, 59, 60, 500} {
		if err := s.add(&kgo.Record{Topic: "t", Timestamp: from.Add(seconds * time.Second)}); err != nil {
			t.Fatal(err)
		}
	}
	want := map[time.Duration]int64{0: 3, time.Minute: 1, 2 * time.Minute: 1}
	if !maps.Equal(r.RecordsByMinute, want) || r.Moved != 2 {
		t.Errorf("got %v with %d moved, want %v with 2", r.RecordsByMinute, r.Moved, want)
	}
}

// Goal: a replayed record fits its topic, and has a key if the real record has one or if the topic is compacted.
func TestSizesAndKeys(t *testing.T) {
	for _, c := range []struct {
		topic  Topic
		record kgo.Record
		size   int32
		keyed  bool
	}{
		{Topic{SizeMax: 100}, kgo.Record{}, 0, false},
		{Topic{SizeMax: 100}, kgo.Record{Key: []byte("k"), Value: make([]byte, 40)}, 40, true},
		{Topic{SizeMax: 100, IsCompacted: true}, kgo.Record{Value: make([]byte, 400)}, 100, true},
	} {
		var builder traffic.Builder
		from := time.Unix(1_700_000_000, 0)
		c.topic.Name, c.record.Topic = "t", "t"
		if err := newSummarizer([]Topic{c.topic}, &Recorder{From: from, To: from.Add(time.Minute)}, &builder).add(&c.record); err != nil {
			t.Fatal(err)
		}
		trace := builder.Trace()
		if got, ok := trace.Cursor().Next(); !ok || got.Size != c.size || got.Keyed != c.keyed {
			t.Errorf("%+v: got %+v, want %d bytes and keyed=%t", c.topic, got, c.size, c.keyed)
		}
		if err := trace.Close(); err != nil {
			t.Error(err)
		}
	}
}

// Goal: the batches of a topic add up, and a codec that Kafka does not have is skipped.
func TestCompressionAddsUp(t *testing.T) {
	const zstd, unknown = 4, 5
	var r Recorder
	for _, codec := range []uint8{zstd, zstd, unknown} {
		batch := kgo.FetchBatchMetrics{CompressionType: codec, UncompressedBytes: 100, CompressedBytes: 25}
		r.OnFetchBatchRead(kgo.BrokerMetadata{}, "t", 0, batch)
	}
	if got := r.CompressionOf("t"); got.Plain != 200 || got.Stored != 50 || got.ByCodec[zstd] != 200 {
		t.Errorf("got %+v", got)
	}
}
