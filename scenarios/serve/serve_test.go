package serve

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// api is a server whose handler a test calls directly.
type api struct {
	*Server
	t *testing.T
}

var orders = Options{Brokers: 3, Seed: 1, Topics: []Topic{{"orders", 1, []string{"min.insync.replicas=2"}}, {"invoices", 1, nil}}}

func start(t *testing.T, o Options) api {
	s, err := Start(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return api{s, t}
}

// bubble runs a subtest in virtual time.
func bubble(t *testing.T, name string, test func(t *testing.T, a api)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) { test(t, start(t, orders)) })
	})
}

func (a api) call(route, body string) (status int, response string) {
	method, path, _ := strings.Cut(route, " ")
	w := httptest.NewRecorder()
	a.ServeHTTP(w, httptest.NewRequest(method, path, strings.NewReader(body)))
	return w.Code, w.Body.String()
}

// must returns the response to a request that succeeds.
func (a api) must(route, body string) string {
	a.t.Helper()
	status, response := a.call(route, body)
	if status != http.StatusOK {
		a.t.Fatalf("%s: %d %s", route, status, response)
	}
	return response
}

func parse[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err, text)
	}
	return value
}

func (a api) newMark() int { return parse[map[string]int](a.t, a.must("POST /marks", ""))["mark"] }

// wantVerdict checks the verdict since a mark, and that its report has some texts.
func (a api) wantVerdict(mark int, expect string, want reports.Verdict, texts ...string) *reports.Program {
	a.t.Helper()
	got := parse[verdictReply](a.t, a.must(fmt.Sprint("POST /verdict?since=", mark), expect))
	report := strings.Join(strings.Fields(got.Report), " ")
	for _, text := range append(texts, strings.ToUpper(string(want))) {
		if got.Verdict != want || !strings.Contains(report, text) {
			a.t.Fatalf("want %s with %q, and got\n%s", want, text, got.Report)
		}
	}
	return got.Program
}

func (a api) client(options ...kgo.Opt) *kgo.Client {
	base := []kgo.Opt{kgo.SeedBrokers(a.cluster.Addrs()...), kgo.Dialer(a.cluster.Dial), kgo.DefaultProduceTopic("orders")}
	client, err := kgo.NewClient(append(base, options...)...)
	if err != nil {
		a.t.Fatal(err)
	}
	a.t.Cleanup(client.Close)
	return client
}

func (a api) produce(client *kgo.Client, values ...string) {
	a.t.Helper()
	for _, value := range values {
		if err := client.ProduceSync(a.t.Context(), kgo.KeyStringRecord(value, value)).FirstErr(); err != nil {
			a.t.Fatal(err)
		}
	}
}

// service copies orders to invoices until the test ends. It hangs at "poison", and drops "drop".
func (a api) service(commits bool) *kgo.Client {
	client := a.client(kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(), kgo.ClientID("billing"))
	go func(ctx context.Context) {
		for ctx.Err() == nil {
			fetches := client.PollFetches(ctx)
			for _, r := range fetches.Records() {
				if string(r.Value) == "poison" {
					return
				}
				if string(r.Value) != "drop" {
					client.ProduceSync(ctx, &kgo.Record{Topic: "invoices", Key: r.Key})
				}
				if commits {
					_ = client.CommitRecords(ctx, r) // the verdict shows whether it worked
				}
			}
			if fetches.IsClientClosed() {
				return
			}
		}
	}(a.t.Context())
	return client
}

const powerLoss = "{fault: power_loss, target: brokers}"

// A verdict has the losses of all producers since its mark, and not those of an earlier test.
func TestLoss(t *testing.T) {
	bubble(t, "of a client", func(t *testing.T, a api) {
		client, first := a.client(kgo.DisableIdempotentWrite()), a.newMark()
		a.produce(client, "a", "b")
		a.must("POST /events", powerLoss)
		a.wantVerdict(first, "", reports.Fail, "lost 2 records", "power_loss")
		second := a.newMark()
		a.produce(client, "c")
		if p := a.wantVerdict(second, "", reports.Pass, "none"); p.Acked != 1 {
			t.Errorf("%d acknowledged since the mark", p.Acked)
		}
		a.wantVerdict(first, "", reports.Fail, "lost 2 records")
		a.wantVerdict(0, `{"allow_loss": true}`, reports.Pass, "2 lost")
	})
	bubble(t, "of input and earlier records", func(t *testing.T, a api) {
		a.produce(a.client(), "a", "b")
		mark := a.newMark()
		a.must("POST /topics/orders/records", `{"records": [{"value": "c"}]}`)
		a.must("POST /events", powerLoss)
		a.wantVerdict(mark, "", reports.Fail, "lost 2 records from before this test", "lost 1 record of the test's input")
	})
}

// A group that runs and does not move keeps a test from passing, and is held against that test only.
func TestStuckGroup(t *testing.T) {
	testtier.Long(t)
	bubble(t, "after commits", func(t *testing.T, a api) {
		a.service(true)
		a.produce(a.client(), "a", "poison", "b")
		time.Sleep(10 * time.Second)
		a.wantVerdict(0, "", reports.Fail, "stuck: group billing is at orders/0 offset 1", "nothing has moved for 4m0s")
		next := a.newMark()
		a.wantVerdict(next, "", reports.Pass, "the same as in an earlier test")
		a.produce(a.client(), "c")
		a.wantVerdict(next, `{"settle": 5}`, reports.Fail, "nothing has moved for 5s")
		a.wantVerdict(next, `{"allow_lag": true}`, reports.Pass, "whether group billing is stuck")
		if status, text := a.call("POST /wait", ""); status != http.StatusServiceUnavailable || !strings.Contains(text, "orders/0 offset 1") {
			t.Errorf("the wait: %d %s", status, text)
		}
	})
	bubble(t, "without a commit", func(t *testing.T, a api) {
		a.produce(a.client(), "a")
		service := a.service(false)
		time.Sleep(10 * time.Second)
		a.wantVerdict(0, "", reports.Inconclusive, "has never committed")
		a.wantVerdict(0, `{"work": [{"from": "orders", "to": "invoices"}]}`, reports.Pass, "1 done")
		service.Close()
		a.wantVerdict(0, "", reports.Pass, "its consumers are closed")
	})
}

// A service that outlives its tests is checked in each, on that test's records alone.
func TestServiceAcrossMarks(t *testing.T) {
	testtier.Long(t)
	const work = `{"work": [{"from": "orders", "to": "invoices", "exactly_once": true}]}`
	for _, commits := range []bool{true, false} {
		bubble(t, fmt.Sprint("commits ", commits), func(t *testing.T, a api) {
			a.service(commits)
			producer := a.client()
			for _, values := range [][]string{{"a", "b"}, {"a", "drop", "c"}, {"a", "b", "c"}} {
				mark := a.newMark()
				a.produce(producer, values...)
				switch {
				case values[1] != "drop":
					a.must(fmt.Sprint("POST /wait?since=", mark), work)
					a.wantVerdict(mark, work, reports.Pass, fmt.Sprint(len(values), " done"), "0 skipped · 0 redelivered")
				case commits:
					a.wantVerdict(mark, work, reports.Fail, "1 missing")
				default:
					a.wantVerdict(mark, work, reports.Inconclusive, "1 pending")
				}
			}
		})
	}
}

// A transaction that stays open fails a test, and those of a producer at work do not.
func TestTransactions(t *testing.T) {
	bubble(t, "open", func(t *testing.T, a api) {
		client := a.client(kgo.TransactionalID("shop"), kgo.TransactionTimeout(5*time.Minute))
		_ = client.BeginTransaction() // the produce would fail
		a.produce(client, "a")
		a.wantVerdict(0, "", reports.Fail, "1 transaction open")
		committed, all := a.must("GET /topics/orders/records", ""), a.must("GET /topics/orders/records?isolation=read_uncommitted", "")
		if len(parse[recordsBody](t, committed).Records) != 0 || len(parse[recordsBody](t, all).Records) != 1 {
			t.Errorf("committed: %s; all: %s", committed, all)
		}
	})
	bubble(t, "steady", func(t *testing.T, a api) {
		client, done := a.client(kgo.TransactionalID("shop")), make(chan struct{})
		ctx, stop := context.WithCancel(t.Context())
		go func() {
			defer close(done)
			for i := 0; ctx.Err() == nil; i++ {
				_ = client.BeginTransaction() // the verdict shows whether they worked
				client.ProduceSync(t.Context(), kgo.StringRecord(fmt.Sprint(i)))
				time.Sleep(time.Second)
				_ = client.EndTransaction(t.Context(), kgo.TryCommit)
			}
		}()
		defer func() {
			stop()
			<-done
		}()
		time.Sleep(5500 * time.Millisecond)
		mark := a.newMark()
		time.Sleep(time.Second)
		a.wantVerdict(mark, "", reports.Pass, "committed")
	})
	bubble(t, "timed out", func(t *testing.T, a api) {
		client := a.client(kgo.TransactionalID("shop"), kgo.TransactionTimeout(10*time.Second))
		_ = client.BeginTransaction() // the produce would fail
		a.produce(client, "a")
		a.wantVerdict(0, "", reports.Fail, "until transaction.timeout.ms aborted it")
	})
}

// An event that proved nothing makes its own test inconclusive, and no later one.
func TestEventsWithoutEffect(t *testing.T) {
	for want, request := range map[string][2]string{
		"no client reached the moment after_commit": {"POST /events", "{when: after_commit, fault: kill, target: brokers}"},
		"had no effect":         {"POST /events", `{"fault": "reset_connections", "target": {"zone": "clients"}}`},
		"no request was failed": {"POST /failures", `{"api": "Produce", "error": 19}`},
	} {
		bubble(t, want, func(t *testing.T, a api) {
			a.must(request[0], request[1])
			a.wantVerdict(0, "", reports.Inconclusive, want)
			a.wantVerdict(0, "", reports.Inconclusive, want)
			a.wantVerdict(a.newMark(), "", reports.Pass)
		})
	}
}

// The scenario's cluster runs, the URL works as SIMRUN_EVENTS, and healing returns with all replicas in sync.
func TestScenario(t *testing.T) {
	text, err := os.ReadFile("testdata/cluster.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for name, edit := range map[string][2]string{"three brokers": {}, "one zone": {"[a, b, c]", "[east]"}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				text := bytes.Replace(text, []byte(edit[0]), []byte(edit[1]), 1)
				if edit[0] != "" {
					text = bytes.Replace(text, []byte("per_zone: 1"), []byte("per_zone: 4"), 1)
				}
				s, err := spec.Load(text, "cluster.yaml")
				if err != nil {
					t.Fatal(err)
				}
				a := start(t, Options{Scenario: s, FastFailover: edit[0] != "", Topics: []Topic{{Name: "refunds", Partitions: 2}}})
				isr := func() int { return len(parse[topicReply](t, a.must("GET /topics/orders", "")).Partitions[0].ISR) }
				event := parse[eventReply](t, a.must("POST /", "{ fault: kill, target: { leader_of: orders/0 } }"))
				a.must("GET /health", "")
				during := isr()
				a.must("DELETE /", "")
				if !strings.HasPrefix(event.What, "kill broker-") || during != 2 || isr() != 3 {
					t.Errorf("%+v; %d replicas were in sync, and now %d", event, during, isr())
				}
				a.must("DELETE /1", "")
				a.must("GET /topics/refunds", "")
			})
		})
	}
}

// Each codec, binary and null contents and headers come back as they were sent. It runs in real time, because of zstd.
func TestRecords(t *testing.T) {
	a := start(t, orders)
	a.must("POST /topics", `{"name": "events", "partitions": 2, "config": {"min.insync.replicas": 2, "preallocate": false}}`)
	long := strings.Repeat("compressible ", 100)
	var want []jsonRecord
	for _, codec := range []kgo.CompressionCodec{kgo.NoCompression(), kgo.GzipCompression(),
		kgo.SnappyCompression(), kgo.Lz4Compression(), kgo.ZstdCompression()} {
		r := &kgo.Record{Topic: "events", Key: []byte{0xff, 0}, Value: []byte(long),
			Headers: []kgo.RecordHeader{{Key: "null"}, {Key: "empty", Value: []byte{}}}}
		if err := a.client(kgo.ProducerBatchCompression(codec), kgo.RecordPartitioner(kgo.ManualPartitioner())).ProduceSync(t.Context(),
			r).FirstErr(); err != nil {
			t.Fatal(err)
		}
		want = append(want, jsonRecord{Partition: new(int32(0)), Offset: r.Offset, Timestamp: new(r.Timestamp.UnixMilli()), KeyBase64: r.Key, Value: &long,
			Headers: []jsonHeader{{Key: "null"}, {Key: "empty", Value: new("")}}})
	}
	posted := a.must("POST /topics/events/records",
		`{"records": [{"partition": 1, "timestamp": 5, "key": "", "headers": [{"key": "h", "value_base64": "/w=="}]}]}`)
	last := jsonRecord{Partition: new(int32(1)), Timestamp: new(int64(5)), Key: new(""), Headers: []jsonHeader{{Key: "h", ValueBase64: []byte{0xff}}}}
	if diff := cmp.Diff([]jsonRecord{last}, parse[recordsBody](t, posted).Records); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff(append(want, last), parse[recordsBody](t, a.must("GET /topics/events/records", "")).Records); diff != "" {
		t.Error(diff)
	}
	if left := a.must("DELETE /topics/events", ""); strings.Contains(left, "events") {
		t.Errorf("the topics after a deletion: %s", left)
	}
}

// A wrong request gets its status, and a text that says what is wrong.
func TestBadRequests(t *testing.T) {
	bubble(t, "all", func(t *testing.T, a api) {
		for _, test := range []struct {
			route, body string
			status      int
			want        string
		}{
			{"GET /verdict", "", 404, "POST /verdict"},
			{"POST /events", "", 400, "the body is empty"},
			{"POST /events", "{fault: kil}", 400, `did you mean "kill"`},
			{"POST /events", strings.Repeat(" ", bodyBytesMax+1), 413, "64 KiB"},
			{"DELETE /events/7", "", 404, "no event"},
			{"POST /failures", `{"api": "Produce", "eror": 1}`, 400, `unknown field "eror"`},
			{"GET /health?timeout=soon", "", 400, "such as 30s"},
			{"GET /health?wait=1", "", 400, `no parameter "wait"`},
			{"POST /topics", `{"name": "orders"}`, 400, "already exists"},
			{"POST /topics", `{"name": "a b"}`, 400, "INVALID_TOPIC"},
			{"POST /topics", `{"name": "x", "partitions": "3"}`, 400, "partitions cannot be a JSON string"},
			{"POST /topics", `{"name": "x", "partitions": 0}`, 400, "1 to 10000 partitions"},
			{"POST /topics", `{"name": "x", "replication_factor": 4}`, 400, "INVALID_REPLICATION_FACTOR"},
			{"POST /topics", `{"name": "x", "config": {"retention": 1}}`, 400, "retention"},
			{"GET /topics/order/records", "", 404, `did you mean "orders"`},
			{"POST /topics/orders/records", `{"records": [{"partition": 1}]}`, 404, "no partition orders/1"},
			{"POST /topics/orders/records", `{"records": [{"key": "a", "key_base64": "YQ=="}]}`, 400, "both key and key_base64"},
			{"POST /topics/orders/records", `{"records": [{"value": "` + strings.Repeat("a", 2<<20) + `"}]}`, 400, "MESSAGE_TOO_LARGE"},
			{"POST /processed", `{"topic": "orders"}`, 400, "a partition and an offset"},
			{"POST /verdict?since=9", "", 404, "no mark"},
			{"POST /verdict", `{"work": [{"from": "a", "to": "b", "match": "id"}]}`, 400, "header:NAME"},
			{"POST /wait", `{"groups": ["nobody"], "settle": "1s"}`, 503, "as group nobody"},
			{"POST /events", "{fault: kill, target: brokers}", 200, "kill"},
			{"GET /health?timeout=20", "", 503, "not healthy after 20s"},
			{"GET /topics/orders/records?timeout=1s", "", 503, "could not be read within 1s"},
			{"POST /topics/orders/records?timeout=1s", `{"records": [{}]}`, 503, "could not produce"},
			{"POST /topics?timeout=1s", `{"name": "x"}`, 503, "could not create"},
		} {
			if status, text := a.call(test.route, test.body); status != test.status || !strings.Contains(text, test.want) {
				t.Errorf("%s %.80s: %d %s; want %d with %q", test.route, test.body, status, text, test.status, test.want)
			}
		}
	})
}

// The manual has every route.
func TestEveryRouteIsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../docs/appendix/routes.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, rt := range new(Server).table() {
		if route := strings.NewReplacer("{$}", "", "{event}", "N", "{topic}", "NAME").Replace(rt.pattern); !bytes.Contains(page, []byte("`"+route+"`")) {
			t.Errorf("the page lacks %s", route)
		}
	}
}
