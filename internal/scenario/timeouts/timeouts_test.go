package timeouts

import (
	"reflect"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

const everyKindOfClient = `
name: timeouts
duration: 1m
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 1 }, disks: { count: 2 } }
topics:
  orders: { partitions: 2, replication.factor: 3, config: { retention.bytes: 1000000 } }
  prices: { partitions: 1, replication.factor: 3, config: { cleanup.policy: compact } }
workload:
  producers:
    - { name: shop, topic: orders, rate: 100/s, message_size: 1000B, transaction: { every: 1s }, config: { buffer.memory: 1000000 } }
    - { name: feed, topic: prices, rate: 1/s, keys: uniform }
  consumers:
    - { name: classic, group: classic, topic: orders }
    - { name: modern, group: modern, topic: orders, config: { group.protocol: consumer } }
    - { name: worker, group: workers, share: true, topic: orders }
`

var (
	isTimeout = regexp.MustCompile(`(Timeout\w*|Expiration|Retention|Idle|Lag\w*|LockDuration|MaxBlock|MaxPollInterval|MaxAge)(Millis|Minutes)$`)
	// isNone matches the bounds of a timeout, and the groups that no scenario has.
	isNone = regexp.MustCompile(`\.(Group)?(Min|Max)(SessionTimeout|RecordLockDuration)|TransactionMaxTimeout|StreamsGroups|TopicDefaults|Broker\.Topic\.`)
)

// Goal: every timeout among the properties of brokers, topics and clients is in the table. Method: each gets a value that
// no other has.
func TestEveryTimeoutIsListed(t *testing.T) {
	s := scenariotest.Parse(t, everyKindOfClient)
	want := map[string]time.Duration{}
	var mark func(path string, v reflect.Value)
	mark = func(path string, v reflect.Value) {
		switch {
		case v.Kind() == reflect.Struct:
			for i := range v.NumField() {
				mark(path+"."+v.Type().Field(i).Name, v.Field(i))
			}
		case isTimeout.MatchString(path) && !isNone.MatchString(path):
			n := int64(100_001 + len(want))
			v.SetInt(n)
			want[path] = millis(n)
			if isTimeout.FindStringSubmatch(path)[2] == "Minutes" {
				want[path] *= 60_000
			}
		}
	}
	s.Topics[1].Settings.Tiering.Enabled = true
	mark("Broker", reflect.ValueOf(&s.Cluster.Brokers.Settings).Elem())
	mark("Topic", reflect.ValueOf(&s.Topics[1].Settings).Elem())
	mark("Producer", reflect.ValueOf(&s.Workload.Producers[0].Settings).Elem())
	mark("Consumer", reflect.ValueOf(&s.Workload.Consumers[0].Settings).Elem())
	if len(want) < 30 {
		t.Fatalf("only %d timeouts were found", len(want))
	}
	all := Of(plan.Compile(s).Only())
	for path, value := range want {
		if !slices.ContainsFunc(all, func(x Timeout) bool { return x.Value == value }) {
			t.Errorf("%s is not in the table", path)
		}
	}
}

// Goal: sizes count by the time in which the load fills them, and periodic checks by their interval.
func TestValues(t *testing.T) {
	s := scenariotest.Parse(t, everyKindOfClient)
	all := Of(plan.Compile(s).Only())
	for _, want := range []Timeout{
		{Property: "buffer.memory", Value: 10 * time.Second, Latest: 70 * time.Second},
		{Property: "replica.lag.time.max.ms", Value: 30 * time.Second, Latest: 45 * time.Second, Tolerates: 29500 * time.Millisecond},
		{Property: "transaction.timeout.ms", Value: time.Minute, Latest: 70 * time.Second, Tolerates: time.Minute},
	} {
		if !slices.Contains(all, want) {
			t.Errorf("%+v is not among %+v", want, all)
		}
	}
	if !slices.ContainsFunc(all, func(x Timeout) bool { return x.Property == "retention.bytes" && x.Value == 20*time.Second }) {
		t.Errorf("two partitions of 1 MB take 20 s to fill: %+v", all)
	}
	if got := Strictest(plan.Compile(s).Only()); got.Property != "controller.quorum.fetch.timeout.ms" {
		t.Errorf("the strictest is %+v", got)
	}
	s.Cluster.Controllers.PerZone, s.Cluster.Controllers.Count = 0, 1
	if got := Strictest(plan.Compile(s).Only()); got.Property != "broker.session.timeout.ms" || got.Tolerates != 7*time.Second {
		t.Errorf("with one controller the strictest is %+v", got)
	}
}
