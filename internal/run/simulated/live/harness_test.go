package live

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/reports"
)

// harness is a cluster in a synctest bubble, with the topics orders (two partitions) and invoices (one).
type harness struct {
	*Cluster
	t      *testing.T
	ctx    context.Context
	expect Expectations
	since  *Mark
	keys   int // how many records the test has made
}

const settleTime = 2 * time.Second

func withCluster(t *testing.T, brokers int, test func(*harness)) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*WaitMax)
		defer cancel()
		h := &harness{t: t, ctx: ctx, expect: Expectations{Settle: settleTime}}
		settings := Settings{
			Brokers: brokers, FastFailover: true,
			Topics: []TopicSettings{{Name: "orders", Partitions: 2}, {Name: "invoices", Partitions: 1}},
			BrokerConfig: []string{
				"offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
				"transaction.abort.timed.out.transaction.cleanup.interval.ms=200",
			},
		}
		s, err := settings.Scenario()
		h.must(err)
		h.Cluster, err = Start(plan.Compile(s).Only(), 1)
		h.must(err)
		t.Cleanup(h.Stop)
		h.since = h.Beginning()
		test(h)
	})
}

func (h *harness) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *harness) wantError(err error, text string) {
	h.t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		h.t.Fatalf("got the error %v, want %q", err, text)
	}
}

// advance moves the bubble's clock, and reports whether the test still runs.
func (h *harness) advance(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-h.ctx.Done():
		return false
	}
}

func (h *harness) inject(event string) *Event {
	h.t.Helper()
	e, err := h.Inject(event)
	h.must(err)
	return e
}

func (h *harness) fail(f Failure) *Event {
	h.t.Helper()
	e, err := h.Fail(f)
	h.must(err)
	return e
}

// losePower destroys all records, since no broker has synced any.
func (h *harness) losePower() {
	h.inject("{fault: power_loss, target: brokers}").Heal()
	h.must(h.WaitHealthy(h.ctx, time.Minute))
}

func (h *harness) newKey() []byte {
	h.keys++
	return fmt.Append(nil, h.keys)
}

// input stores records in a partition of orders, as the test's input.
func (h *harness) input(partition int32, count int) {
	h.t.Helper()
	var records []Record
	for range count {
		records = append(records, Record{Partition: partition, Key: h.newKey()})
	}
	_, err := h.Produce(h.ctx, "orders", records, time.Minute)
	h.must(err)
}

// stored reads orders back.
func (h *harness) stored() (records []Record) {
	h.t.Helper()
	h.must(h.Records(h.ctx, Read{Topic: "orders", Limit: time.Minute}, func(r Record) error {
		records = append(records, r)
		return nil
	}))
	return records
}

func (h *harness) client(id string, options ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(h.Addrs()...), kgo.Dialer(h.Dial), kgo.ClientID(id), kgo.DisableClientMetrics(), kgo.AlwaysRetryEOF(),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MetadataMinAge(100 * time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 100 * time.Millisecond }),
	}, options...)...)
	h.must(err)
	h.t.Cleanup(cl.Close)
	return cl
}

// consumer reads orders, and commits only when the test says so.
func (h *harness) consumer(group string, options ...kgo.Opt) *kgo.Client {
	return h.client(group, append(options, kgo.ConsumerGroup(group), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())...)
}

// send produces one record to a partition of orders.
func (h *harness) send(cl *kgo.Client, partition int32) error {
	return cl.ProduceSync(h.ctx, &kgo.Record{Topic: "orders", Partition: partition, Key: h.newKey()}).FirstErr()
}

func (h *harness) poll(cl *kgo.Client, count int) (records []*kgo.Record) {
	h.t.Helper()
	for len(records) < count {
		records = append(records, cl.PollFetches(h.ctx).Records()...)
		h.must(h.ctx.Err())
	}
	return records
}

func (h *harness) commit(cl *kgo.Client, records ...*kgo.Record) {
	h.t.Helper()
	h.must(cl.CommitRecords(h.ctx, records...))
}

// check checks the running clients, and compares the verdict and each finding's kind and count: "lost:3 stuck:1".
func (h *harness) check(verdict reports.Verdict, findings string) *Result {
	h.t.Helper()
	return h.compare(h.Check(h.ctx, h.since, &h.expect), verdict, findings)
}

// finish is like check, at the end of a test.
func (h *harness) finish(verdict reports.Verdict, findings string) *Result {
	h.t.Helper()
	r, err := h.Finish(&h.expect)
	h.must(err)
	return h.compare(r, verdict, findings)
}

func (h *harness) compare(r *Result, verdict reports.Verdict, findings string) *Result {
	h.t.Helper()
	var got []string
	for _, f := range r.Program.Findings {
		got = append(got, fmt.Sprintf("%s:%d", f.Kind, f.Count))
	}
	if r.Program.Verdict() != verdict || strings.Join(got, " ") != findings {
		h.t.Fatalf("got %s with %q, want %s with %q\n%s", r.Program.Verdict(), got, verdict, findings, r.Text("the mark"))
	}
	return r
}

func (h *harness) wantText(r *Result, text string) {
	h.t.Helper()
	if got := strings.Join(strings.Fields(r.Text("the mark")), " "); !strings.Contains(got, text) {
		h.t.Fatalf("the result lacks %q:\n%s", text, got)
	}
}
