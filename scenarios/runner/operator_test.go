package runner

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// operated is a small cluster of Apache Kafka's behavior, with a gap for each field of operatedKeys.
const operated = `
name: operated
duration: 50s
cluster:
  zones: [a, b, c]
  brokers: { count: 3, config: { offsets.topic.num.partitions: 1, log.retention.check.interval.ms: 1000 } }
  %s
topics: { orders: { partitions: 3, replication.factor: 2, replicas: [[1, 2], [2, 3], [3, 1]], config: { segment.ms: 1000 } } }
workload:
  producers: [{ name: writer, topic: orders, rate: 10/s, message_size: 32B, keys: uniform, %s }]
  consumers: [{ name: reader, group: readers, topic: orders, %s }]
timeline: [%s]
`

type operatedKeys struct{ cluster, producer, consumer, timeline string }

// runOperated returns the result of a run, and the metadata at its end.
func runOperated(t *testing.T, keys operatedKeys) (*reports.Result, *meta.Image) {
	t.Helper()
	if keys.cluster == "" {
		keys.cluster = "controllers: 3"
	}
	r := prepare(t, scenariotest.Parse(t, fmt.Sprintf(operated, keys.cluster, keys.producer, keys.consumer, keys.timeline)), 1)
	out, err := r.complete()
	if err != nil {
		t.Fatal(err)
	}
	return out.Result, r.Image()
}

func wantReasons(t *testing.T, res *reports.Result, want ...reports.ReasonKind) {
	t.Helper()
	var got []reports.ReasonKind
	for _, r := range res.Reasons {
		got = append(got, r.Kind)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the reasons are %q, want the kinds %v", res.ReasonTexts(), want)
	}
}

// Goal: a preferred election gives a returned broker its partition back, and one that changes no leader makes the run inconclusive.
func TestPreferredElection(t *testing.T) {
	const crash = "{ at: 5s, for: 12s, fault: kill, target: { node: broker-1 } }, "
	for scope, elects := range map[string]bool{"": true, "topic: orders": true, "partition: orders/0": true, "partition: orders/1": false} {
		res, image := runOperated(t, operatedKeys{timeline: crash + "{ at: 35s, operator: preferred_election, " + scope + " }"})
		if leader := image.Partition("orders", 0).Leader; (leader == 1) != elects {
			t.Errorf("%q: broker %d leads", scope, leader)
		}
		if elects {
			wantReasons(t, res)
		} else {
			wantReasons(t, res, reports.NoEffect)
		}
	}
}

// Goal: an operator's unclean election loses what only the old leader has. That fails the run as harm, and not as a bug of the broker.
func TestUncleanElection(t *testing.T) {
	res, _ := runOperated(t, operatedKeys{timeline: `{ at: 2s, for: 20s, fault: kill, target: { node: broker-2 } },
		{ at: 20s, for: 25s, fault: kill, target: { node: broker-1 } }, { at: 35s, operator: unclean_election, partition: orders/0 }`})
	isBug := func(r reports.Reason) bool {
		return r.Kind == reports.InvariantViolated || r.Kind == reports.GuaranteeViolated
	}
	if len(res.Reasons) == 0 || res.Reasons[0].Kind != reports.RecordsLost || slices.ContainsFunc(res.Reasons, isBug) {
		t.Errorf("the reasons are %q", res.ReasonTexts())
	}
}

// Goal: each broker of the target gets the properties, also one that is down at first.
func TestAlterBrokers(t *testing.T) {
	res, image := runOperated(t, operatedKeys{timeline: `{ at: 5s, for: 15s, fault: kill, target: { node: broker-1 } },
		{ at: 10s, operator: alter_config, target: brokers, config: { leader.replication.throttled.rate: 5000 } }`})
	wantReasons(t, res)
	for _, id := range strings.Fields("1 2 3") {
		if got := image.BrokerConfig(id); !slices.Contains(got, spec.KV{Name: "leader.replication.throttled.rate", Value: "5000"}) {
			t.Errorf("broker %s has %v", id, got)
		}
	}
}

// Goal: the records of a deleted topic are no loss, but a producer that still writes the topic fails the run.
func TestDeleteTopic(t *testing.T) {
	const deletion = "{ at: 20s, operator: delete_topic, topic: orders }"
	res, image := runOperated(t, operatedKeys{producer: "for: 15s", timeline: deletion})
	if wantReasons(t, res); image.Topic("orders") != nil {
		t.Error("orders still exists")
	}
	res, _ = runOperated(t, operatedKeys{timeline: deletion})
	wantReasons(t, res, reports.NoProgress)
}

// Goal: after the deletion of one topic, the final read still finds the new partitions of another.
func TestTopicGrowsAfterADeletion(t *testing.T) {
	text := fmt.Sprintf(operated, "controllers: 3", "", "", `{ at: 5s, operator: delete_topic, topic: obsolete },
		{ at: 20s, operator: add_partitions, topic: orders, partitions: 4 }`)
	text = strings.Replace(text, "topics: { ", "topics: { obsolete: { partitions: 2, replication.factor: 1 }, ", 1)
	text = strings.NewReplacer("keys: uniform,", "config: { metadata.max.age.ms: 5000 },", "topic: orders,  }",
		"topic: orders, config: { metadata.max.age.ms: 5000, auto.offset.reset: earliest } }").Replace(text)
	text = strings.Replace(text, "config: { offsets", "config: { min.insync.replicas: 2, offsets", 1) // the final read then begins at once
	wantReasons(t, runSeed(t, scenariotest.Parse(t, text), 1))
}

// Goal: retention goes by a record's timestamp, so records that are older than its 7 days expire while a consumer pauses.
func TestEventAge(t *testing.T) {
	const pause = "pauses: [{ at: 10s, for: 30s }]"
	res, _ := runOperated(t, operatedKeys{producer: "event_age: 6d", consumer: pause})
	wantReasons(t, res)
	res, _ = runOperated(t, operatedKeys{producer: "event_age: 8d", consumer: pause})
	wantReasons(t, res, reports.RecordsSkipped)
}
