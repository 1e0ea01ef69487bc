package fidelity

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

var update = flag.Bool("update", false, "write docs/appendix/fidelity.md again")

// Goal: docs/appendix/fidelity.md is the table, followed by the calibration.
func TestPage(t *testing.T) {
	const page = "../../../docs/appendix/fidelity.md"
	calibration, err := os.ReadFile("../../dev/calibrate/method.md")
	if err != nil {
		t.Fatal(err)
	}
	want := Page(string(calibration))
	if *update {
		if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	have, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, string(have)); diff != "" {
		t.Errorf("docs/appendix/fidelity.md is stale; make docs writes it again (-want +have):\n%s", diff)
	}
}

// Goal: every row has its own name, a rule and evidence, and stands in the list that fits its scope.
func TestEveryRowIsComplete(t *testing.T) {
	seen := map[string]bool{}
	for i, d := range All() {
		if seen[d.ID] || d.ID == "" || d.Kafka == "" || d.Evidence == "" {
			t.Errorf("row %q is incomplete or stands twice", d.ID)
		}
		seen[d.ID] = true
		if modelled := i < len(brokerRules)+len(clientRules); modelled != (d.Scope == nil) || !modelled && d.Ours == "" {
			t.Errorf("row %q: modelled is %v, but it has scope %v and our rule %q", d.ID, modelled, d.Scope, d.Ours)
		}
	}
}

const template = `
name: scope
duration: 60s
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { per_zone: 1, config: { log.retention.bytes: %d } }
topics:
  orders: { partitions: 1, replication.factor: 3 }
  dlq.g: { partitions: 1, replication.factor: 3, config: { errors.deadletterqueue.group.enable: true } }
workload:
  producers: [{ name: p, topic: orders, executor: constant-arrival-rate, rate: 1/s }]
  consumers: [%s]
%s
`

// Goal: every unmodelled row is named for a scenario that it could affect, and not for others.
func TestEveryUnmodelledRowIsNamedWhereItApplies(t *testing.T) {
	const (
		classic    = "{ name: c, group: g, topic: orders }"
		modern     = "{ name: m, group: g, topic: orders, config: { group.protocol: consumer } }"
		share      = "{ name: s, group: g, topic: orders, share: true }"
		killBroker = "timeline: [{ at: 1s, for: 5s, fault: kill, target: { node: broker-1 } }]\n"
		emptyVoter = "timeline: [{ at: 1s, for: 5s, fault: kill, target: { node: controller-1 } }, " +
			"{ at: 2s, fault: disk, lose: true, target: { node: controller-1 } }"
		clockAndKill = "timeline: [{ at: 1s, fault: clock, bump: %s, target: { node: broker-2 } }, " +
			"{ at: 2s, for: 5s, fault: kill, target: { node: broker-1 } }]"
		earliest = "groups: { g: { config: { share.auto.offset.reset: earliest } } }\n"
	)
	// These have their own tests.
	named := map[string]bool{"idle-close": true, "library-version": true, "index-syncs": true, "unsynced-time-index": true}
	for _, d := range reportedByBrokers {
		named[d.ID] = true
	}
	for _, test := range []struct {
		consumers, rest string
		retention       int
		want            []string
	}{
		{consumers: classic},
		{consumers: share},
		{consumers: classic, rest: killBroker},
		{consumers: classic, rest: "timeline: [{ at: 1s, operator: rolling_restart }]"},
		{consumers: share, rest: "timeline: [{ at: 1s, for: 5s, fault: kill, target: { clients: s } }]"},
		{consumers: classic, rest: "timeline: [{ at: 1s, for: 5s, fault: zone_outage, target: { zone: a } }]", want: []string{"quorum-protocol"}},
		{consumers: classic, rest: "timeline: [{ at: 1s, fault: disk, bitflip: 1, target: { node: controller-1 } }]", want: []string{"quorum-protocol", "forgotten-registration"}},
		{consumers: classic, rest: emptyVoter + "]", want: []string{"quorum-protocol", "forgotten-registration"}},
		{
			consumers: classic, rest: emptyVoter + ", { at: 9s, for: 5s, fault: kill, target: { node: controller-2 } }]",
			want: []string{"quorum-protocol", "empty-voter", "forgotten-registration"},
		},
		{consumers: classic, rest: "timeline: [{ at: 1s, fault: dns, change_ip: true, target: { node: broker-1 } }]", want: []string{"broker-connections"}},
		{consumers: `{ name: c, group: g, topic: orders, config: { auto.offset.reset: "by_duration:PT1M" } }`, rest: killBroker, want: []string{"offset-lookup-after-election"}},
		{consumers: classic, rest: "timeline: [{ at: 1s, operator: reassign, partition: orders/0, to: { nodes: [broker-2] } }]"},
		{consumers: classic, rest: "timeline: [{ at: 1s, for: 5s, fault: kill, target: { node: broker-1 } }, { at: 2s, operator: reassign, partition: orders/0, to: { nodes: [broker-2] } }]", want: []string{"reassignment-by-election"}},
		{consumers: modern, rest: "timeline: [{ at: 1s, fault: clock, bump: -1m, target: brokers }]", want: []string{"assignment-clock"}},
		{consumers: classic, rest: fmt.Sprintf(clockAndKill, "-1m"), want: []string{"reconnect-clock"}},
		{consumers: classic, rest: fmt.Sprintf(clockAndKill, "1m")},
		{
			consumers: classic, rest: "timeline: [{ at: 1s, fault: disk, truncate: 8B, target: { node: broker-1 } }]",
			want: []string{"truncated-segment"},
		},
		{consumers: classic + ", " + modern, want: []string{"group-migration", "migration-before-first-rebalance"}},
		{consumers: classic + ", " + strings.Replace(modern, "topic:", "start_at: 5s, topic:", 1), want: []string{"group-migration"}},
		{consumers: classic, rest: "quotas: [{ client: c, consumer_byte_rate: 1MB }]", want: []string{"fetch-above-quota"}},
		{consumers: share, rest: killBroker, want: []string{"share-state-retries", "share-start-offset"}},
		{consumers: share, rest: earliest + "timeline: [{ at: 1s, for: 5s, fault: power_loss, target: brokers }]", want: []string{"share-state-retries", "share-after-loss"}},
		{consumers: share, retention: 1 << 30, want: []string{"share-state-retention"}},
		{consumers: share, rest: `groups: { g: { config: { share.auto.offset.reset: "by_duration:PT1M" } } }`, want: []string{"share-by-duration"}},
		{consumers: share, rest: "groups: { g: { config: { errors.deadletterqueue.topic.name: dlq.g } } }", want: []string{"dead-letter-retries"}},
	} {
		if test.retention == 0 {
			test.retention = -1
		}
		var got []string
		for _, d := range Unmodelled(plan.Compile(scenariotest.Parse(t, fmt.Sprintf(template, test.retention, test.consumers, test.rest))).Only()) {
			got, named[d.ID] = append(got, d.ID), true
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s\n%s\nnames %v, want %v", test.consumers, test.rest, got, test.want)
		}
	}
	for _, d := range notModelled {
		if !named[d.ID] {
			t.Errorf("no scenario of this test meets %s", d.ID)
		}
	}
}

// Goal: a library without a model is a gap with its name, but only if a client uses the library.
func TestLibrariesWithoutAModelAreNamed(t *testing.T) {
	for _, c := range [][3]string{
		{"name: c, client: pykafka", "", "pykafka"},
		{"name: c, client: kafka-python@2.0", "", "kafka-python@2.0"},
		{"name: alpakka-reader", "description: Like Reactor Kafka.", ""},
		{"name: c, client: confluent-kafka-go", "description: Not confluent-kafka-python.", ""},
	} {
		s := scenariotest.Parse(t, fmt.Sprintf(template, -1, "{ group: g, topic: orders, "+c[0]+" }", c[1]))
		gaps := Describe(plan.Compile(s).Only()).NotModelled
		if (len(gaps) == 0) != (c[2] == "") || len(gaps) > 0 && gaps[0].Title != "libraries without a model ("+c[2]+")" {
			t.Errorf("%v: %+v", c, gaps)
		}
	}
}

// Goal: the brokers' idle timeout is a gap only where it would come before the network's.
func TestBrokersThatCloseFirst(t *testing.T) {
	s := plan.Compile(scenariotest.Parse(t, fmt.Sprintf(template, -1, "{ name: c, group: g, topic: orders }", ""))).Only()
	s.Network.IdleTimeout = time.Second
	for kept, want := range map[int64]bool{-1: false, 0: true, 999: true, 1000: false} {
		if s.Brokers.Settings.ConnectionsMaxIdleMillis = kept; brokersCloseFirst.contains(s) != want {
			t.Errorf("%d ms: %+v", kept, Unmodelled(s))
		}
	}
}
