package kafkajvm

import (
	"bufio"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Goal: every call ends exactly once with what the JVM replied, and a wrong installation is
// refused with the cure. The JVM is a script here; make against-kafka runs the real one.

// scripted returns a driver whose JVM replies to each verb with lines, in which # is the call.
func scripted(t testing.TB, replies map[string]string) *Driver {
	requests, toJVM := io.Pipe()
	fromJVM, out := io.Pipe()
	go func() {
		for lines := bufio.NewScanner(requests); lines.Scan(); {
			f := strings.Split(lines.Text(), "\t")
			reply, ok := replies[f[2]]
			if !ok {
				reply = "# ok\n"
			}
			_, _ = io.WriteString(out, strings.NewReplacer("#", f[0], " ", "\t").Replace(reply))
		}
	}()
	d := newDriver(toJVM, fromJVM, func() { _, _ = fromJVM.Close(), requests.Close() })
	t.Cleanup(d.Kill)
	return d
}

func TestSend(t *testing.T) {
	for _, c := range []struct {
		reply  string
		offset int64
		err    string
	}{
		{"# queued\n# ok 7\n", 7, ""},
		{"# ok 7\n# queued\n", 7, ""},
		{"# error TimeoutException bGF0ZQ==\n", -1, "TimeoutException"},
		{"# ok\n", -1, ErrEnded.Error()},
	} {
		p, err := scripted(t, map[string]string{"send": c.reply}).NewProducer(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		for range 2 * sendsAheadMax { // each must give its place in the window back
			done := make(chan struct{})
			p.Send(&kgo.Record{Topic: "orders"}, func(offset int64, err error) {
				if offset != c.offset || (err == nil) != (c.err == "") || err != nil && err.Error() != c.err {
					t.Errorf("%q: offset %d, %v", c.reply, offset, err)
				}
				close(done)
			})
			<-done
		}
	}
}

func TestKillEndsTheCallsInFlight(t *testing.T) {
	d := scripted(t, map[string]string{"send": "# queued\n"})
	p, _ := d.NewProducer(t.Context(), nil)
	var got error
	p.Send(&kgo.Record{}, func(_ int64, err error) { got = err })
	d.Kill()
	if later := p.Flush(t.Context()); !errors.Is(got, ErrEnded) || !errors.Is(later, ErrEnded) || d.Err() != nil {
		t.Errorf("the send ended with %v, a later call with %v, and the driver with %v", got, later, d.Err())
	}
}

func TestPoll(t *testing.T) {
	d := scripted(t, map[string]string{"poll": "# moved orders 2\n# generation 5\n# record orders 2 9 - dg==\n# record orders 2 10 aw== - aA== eA==\n# position orders 2 12\n# ok\n"})
	c, _ := d.NewConsumer(t.Context(), nil, []string{"orders"})
	got, err := c.Poll(t.Context(), time.Second)
	want := Polled{Moved: map[string][]int32{"orders": {2}}, Generations: []int32{5}, Positions: []Position{{"orders", 2, 12}}, Records: []*kgo.Record{
		{Topic: "orders", Partition: 2, Offset: 9, Value: []byte("v")},
		{Topic: "orders", Partition: 2, Offset: 10, Key: []byte("k"), Headers: []kgo.RecordHeader{{Key: "h", Value: []byte("x")}}},
	}}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(kgo.RecordAttrs{})); diff != "" || err != nil {
		t.Error(err, diff)
	}
}

func TestMalformedReplyIsReported(t *testing.T) {
	d := scripted(t, map[string]string{"poll": "# record orders two\n# ok\n"})
	c, _ := d.NewConsumer(t.Context(), nil, nil)
	if _, err := c.Poll(t.Context(), time.Second); !errors.Is(err, ErrEnded) || d.Err() == nil {
		t.Errorf("the poll ended with %v, and the driver with %v", err, d.Err())
	}
}

func FuzzDispatch(f *testing.F) {
	f.Add("1\trecord\torders\t2\t10\taw==\t-\taA==\teA==")
	f.Add("1\terror\tKafkaException")
	f.Fuzz(func(t *testing.T, line string) {
		polled, ends := &Polled{Moved: map[string][]int32{}}, 0
		d := &Driver{calls: map[uint64]*call{1: {reply: polled.add, end: func(*fields, error) { ends++ }}}}
		_, _ = d.dispatch(line), d.dispatch(line)
		if ends+len(d.calls) != 1 {
			t.Errorf("the call ended %d times, and %d are left", ends, len(d.calls))
		}
	})
}

func TestWrongHome(t *testing.T) {
	for file, want := range map[string]string{
		"libs/kafka_2.13-3.9.1.jar":   "this is Kafka 3.9.1, and simrun needs 4.0 or later",
		"kafka-clients-4.4.0.jar":     "there is no kafka_2.13-VERSION.jar",
		"core/src/main/scala/x.scala": "unpacked binary release",
	} {
		home := t.TempDir()
		path := filepath.Join(home, file)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, nil, 0o644)); err != nil {
			t.Fatal(err)
		}
		if _, err := Find(t.Context(), home, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("with %s: %v, want %q", file, err, want)
		}
	}
}

func TestReleaseIsThatOfTheConformanceTests(t *testing.T) {
	version := regexp.MustCompile(`<kafka.version>.*<`)
	ours, _ := sources.ReadFile("pom.xml")
	theirs, err := os.ReadFile("../../../conformance/jvm/pom.xml")
	if a, b := string(version.Find(ours)), string(version.Find(theirs)); err != nil || a == "" || a != b {
		t.Errorf("pom.xml has %q, and conformance/jvm/pom.xml has %q (%v)", a, b, err)
	}
}

func TestEscapeProperty(t *testing.T) {
	if got, want := EscapeProperty("log.dirs=C:\\é 😀\n"), "log.dirs=C:"+strings.ReplaceAll("/u005c/u00e9 /ud83d/ude00/u000a", "/", `\`); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
