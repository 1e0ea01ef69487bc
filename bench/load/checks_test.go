package load

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a set answers as a map would, and forgets the pages that are full.
func TestNumberSet(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var set numberSet
		model := map[int64]bool{}
		for range rapid.IntRange(1, 4).Draw(t, "stretches") {
			from := rapid.Int64Range(0, 3).Draw(t, "page")*numbersPerPage + rapid.Int64Range(0, 2).Draw(t, "from")
			for number := range rapid.SampledFrom([]int64{1, numbersPerPage - 1, numbersPerPage + 5}).Draw(t, "length") {
				if number += from; set.has(number) != model[number] || set.add(number) == model[number] {
					t.Fatalf("%d is in the model: %v, and the set disagrees", number, model[number])
				}
				model[number] = true
			}
		}
	})
	var set numberSet
	for number := range int64(10*numbersPerPage + 1) {
		set.add(number)
	}
	if len(set.pages) != 1 {
		t.Errorf("%d pages are kept, want only the last", len(set.pages))
	}
}

// Goal: a failed message counts as a needless receipt once, whether it fails before or after it arrives.
func TestReceiptsOfFailedMessages(t *testing.T) {
	r := receipts{received: make([]numberSet, 1)}
	r.fail(1)
	fresh := r.receive(0, []int64{0, 1, 1, 2})
	if r.fail(2); fresh != 3 || r.ofFailed() != 2 {
		t.Errorf("%d new messages and %d of failed ones, want 3 and 2", fresh, r.ofFailed())
	}
}

// Goal: a message whose content has changed is missing, and a failed one that arrives hides no loss.
func TestReceipts(t *testing.T) {
	nth := func(want int) func(int) bool { return func(n int) bool { return n == want } }
	for name, m := range map[string]*memory{
		"changed":             {change: nth(5000)},
		"failed and received": {lose: nth(5000), failLate: nth(6000)},
	} {
		if r := carryOut(t, m, nil); r.OK() || r.Missing != 1 || r.report(nil).Verdict != reports.Fail {
			t.Errorf("%s: %d missing (%s), want one", name, r.Missing, r.remark())
		}
	}
}

// copier is a hook that writes the first record of a producer once more, as a broker would that does not recognize a retry.
type copier struct {
	client *kgo.Client
	isDone bool
}

func (c *copier) OnProduceRecordBuffered(r *kgo.Record) {
	if !c.isDone {
		c.isDone = true
		c.client.ProduceSync(context.Background(), &kgo.Record{Topic: r.Topic, Value: slices.Clone(r.Value)})
	}
}

// Goal: a run on Kafka checks the log. It passes as linearizable, and fails if an idempotent producer's record is there twice.
func TestLogIsChecked(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	other, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(other.Close)
	run := func(messageBytes int, options ...kgo.Opt) *Result {
		k, err := NewKafka("fake", cluster.ListenAddrs(), &Driver{ReplicationFactor: 1})
		if err != nil {
			t.Fatal(err)
		}
		k.clients.producer = options
		w := &Workload{
			Topics: 1, PartitionsPerTopic: 1, MessageSize: messageBytes, ProducersPerTopic: 1, ProducerRate: 1000,
			SubscriptionsPerTopic: 2, ConsumerPerSubscription: 1, TestDurationMinutes: 0.001,
		}
		r, err := (&Run{Workload: w, Target: k}).Do(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	if r := run(100); len(r.findings) > 0 || r.Missing > 0 || r.report(nil).Linearizability.Status != reports.CheckPassed {
		t.Errorf("%s The check says %+v", r.remark(), r.report(nil).Linearizability)
	}
	if r := run(16); len(r.findings) > 0 || r.Missing > 0 || r.EndToEndMillis(50) == 0 {
		t.Errorf("with the smallest messages: %s", r.remark())
	}
	r := run(100, kgo.WithHooks(&copier{client: other}))
	if report := r.report(nil); r.OK() || report.Verdict != reports.Fail || !strings.Contains(r.remark(), "in the log more than once") {
		t.Errorf("with a duplicate: %s, %s", report.Verdict, r.remark())
	}
}
