package lab

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
)

// source has a topic that no client writes to, so that its settings decide no guarantee.
const source = `
name: shop
duration: 1m
cluster: { zones: 3, controllers: 3, brokers: 3 }
topics:
  orders: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
  clicks: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
  idle: { partitions: 1, replication.factor: 3, config: { min.insync.replicas: 2 } }
workload:
  producers:
    - { name: shop, topic: orders, rate: 1/s }
    - { name: web, topic: clicks, rate: 1/s, config: { enable.idempotence: false } }
  consumers: [{ name: billing, group: billing, topic: orders }]
`

// vary returns the variant of source with some path=value.
func vary(t *testing.T, settings ...string) *Variant {
	t.Helper()
	var changes []reports.Change
	for _, setting := range settings {
		path, value, _ := strings.Cut(setting, "=")
		changes = append(changes, reports.Change{Path: path, Value: value})
	}
	v, err := New(Options{File: "shop.yaml", Source: []byte(source)}).Vary(changes...)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// Goal: a cure may move a setting to the value that protects records in Kafka, and never away from that value.
func TestWeakens(t *testing.T) {
	const brokers, consumer = "cluster.brokers.config.", "workload.consumers.billing.config."
	for _, c := range []struct{ path, safe, unsafe string }{
		{"topics.idle.replication.factor", "3", "2"},
		{"topics.idle.config.min.insync.replicas", "2", "1"},
		{"topics.idle.config.unclean.leader.election.enable", "false", "true"},
		{brokers + "min.insync.replicas", "2", "1"},
		{brokers + "transaction.state.log.min.isr", "2", "1"},
		{brokers + "rlmm.config.remote.log.metadata.topic.min.isr", "2", "1"},
		{brokers + "offsets.topic.replication.factor", "3", "2"},
		{"workload.producers.web.config.acks", "all", "1"},
		{"workload.producers.web.config.acks", "all", "0"},
		{"workload.producers.web.config.enable.idempotence", "true", "false"},
		{consumer + "isolation.level", "read_committed", "read_uncommitted"},
		{consumer + "auto.offset.reset", "earliest", "latest"},
		{consumer + "enable.auto.commit", "false", "null"},
	} {
		safe := vary(t, c.path+"="+c.safe).Scenario
		unsafe := vary(t, c.path+"="+c.unsafe).Scenario
		if !Weakens(safe, unsafe) {
			t.Errorf("%s: a cure may change %s to %s", c.path, c.safe, c.unsafe)
		}
		if Weakens(unsafe, safe) {
			t.Errorf("%s: a cure may not change %s to %s", c.path, c.unsafe, c.safe)
		}
		if Weakens(unsafe, unsafe) {
			t.Errorf("%s: a cure may not keep %s", c.path, c.unsafe)
		}
	}
}

// Goal: any other setting weakens a scenario if a topic loses a guarantee by it. Here a producer without idempotence keeps
// its records in order only with one request in flight.
func TestWeakensByAGuarantee(t *testing.T) {
	ordered := func(producers string) *Variant {
		settings := []string{"workload.producers.shop.config.enable.idempotence=false"}
		for name := range strings.FieldsSeq(producers) {
			settings = append(settings, "workload.producers."+name+".config.max.in.flight.requests.per.connection=1")
		}
		return vary(t, settings...)
	}
	for _, c := range []struct {
		before, after string
		weakens       bool
	}{
		{"shop web", "", true},
		{"shop web", "shop", true},
		{"shop", "", true},
		{"shop", "web", true},
		{"shop", "shop", false},
		{"shop", "shop web", false},
	} {
		if got := Weakens(ordered(c.before).Scenario, ordered(c.after).Scenario); got != c.weakens {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

// Goal: a cure must offer half of the records, and may leave only a tenth more behind. Unread records are not dropped yet.
func TestDropsRecords(t *testing.T) {
	type counts struct{ offered, callErrors, failed, unread int64 }
	result := func(n counts) *reports.Result {
		return &reports.Result{Records: reports.Records{Offered: n.offered}, CallErrors: n.callErrors, Shortfalls: []reports.Shortfall{
			{Kind: reports.ShortfallFailed, Records: n.failed}, {Kind: reports.ShortfallUnread, Records: n.unread},
		}}
	}
	base := result(counts{offered: 1000, callErrors: 20, failed: 60, unread: 40})
	for variant, want := range map[counts]bool{
		{offered: 500}:                  false,
		{offered: 499}:                  true,
		{offered: 1000, callErrors: 50}: false,
		{offered: 1000, callErrors: 51}: true,
		{offered: 1000, failed: 110}:    false,
		{offered: 1000, failed: 111}:    true,
		{offered: 1000, unread: 900}:    false,
	} {
		if got := DropsRecords(base, result(variant)); got != want {
			t.Errorf("%+v: got %t", variant, got)
		}
	}
	if flawless := result(counts{offered: 1000}); DropsRecords(flawless, flawless) {
		t.Error("a run without a shortfall drops records")
	}
}

// Goal: a cure that ends a loop of aborted transactions writes fewer records, and drops none.
func TestRepeatedRecordsAreNotDropped(t *testing.T) {
	looping := &reports.Result{Records: reports.Records{Offered: 3453}, Transactions: &reports.Transactions{AbortedRecords: 2853}}
	if DropsRecords(looping, &reports.Result{Records: reports.Records{Offered: 1200}}) {
		t.Error("the cure counts as dropping records")
	}
}

// Goal: a consumer that stores its offsets after its work keeps doing so.
func TestWeakensByAnEarlyCommit(t *testing.T) {
	const library = "workload.consumers.billing.client=librdkafka"
	late := vary(t, library, "workload.consumers.billing.config.enable.auto.offset.store=false").Scenario
	if early := vary(t, library).Scenario; !Weakens(late, early) || Weakens(early, late) {
		t.Error("only the change to early commits must weaken the scenario")
	}
}
