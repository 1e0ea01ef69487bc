package confirm

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/real"
)

// ornate has everything that a real run refuses, and more of everything than a risk needs.
const ornate = `
name: ornate
duration: 1m
cluster:
  release: 3.9
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  network: { idle_timeout: 5m }
  offsets_history: 1MB
  transactions_history: 1MB
  brokers:
    per_zone: 4
    liveness_probe: { kill_unless_serving_after: 60s }
    overrides: [{ nodes: [broker-12], config: { num.io.threads: 2 } }]
    config: { remote.log.storage.system.enable: true, max.connections: 500 }
topics:
  orders:
    { partitions: 7, replication.factor: 1, replicas: [[6], [7], [8], [9], [10], [11], [12]], config: { remote.storage.enable: true } }
  audit: { partitions: 1, replication.factor: 3 }
workload:
  producers:
    - { name: other, topic: audit, rate: 1/s }
    - { name: shop, topic: orders, rate: 9000/s, start_time: 5s, new_clients: { rate: 1/s }, restart_backoff: 10s, one_bootstrap: true }
    - { name: second, topic: orders, rate: 1/s, config: { linger.ms: 3 } }
  consumers:
    - { name: auditor, group: auditor, topic: audit }
    - { name: copier, group: copier, topic: orders, copy_to: audit }
    - name: billing
      group: billing
      topic: [orders, audit]
      processing_time: 7ms
      start_time: 5s
      new_clients: { rate: 1/s }
      on_error: exit
      restart_backoff: 10s
      leave_group: false
      liveness_probe: { kill_unless_serving_after: 60s }
      sink: { flush_every: 10s }
    - { name: last, group: last, topic: orders, config: { max.poll.records: 3 } }
`

// strictKafka refuses what the real runs refuse.
type strictKafka struct{ toyKafka }

func (*strictKafka) Check(s *spec.Scenario) error { return real.CheckForKafka(s) }

// Goal: the reductions leave a small cluster that Apache Kafka can run, and keep what makes a light load a risk.
func TestReductionsFitKafka(t *testing.T) {
	kafka := &strictKafka{toyKafka{before: []effect{loses}}}
	confirmer, risk := riskOf(t, ornate, isWeak, kafka)
	risk.Symptom.Group = "billing"
	r := confirmer.Confirm(risk)
	if r.Status != Confirmed || !strings.HasPrefix(r.Text, "Confirmed on") || r.After == nil {
		t.Fatalf("%+v", r)
	}
	s := kafka.ran[0]
	producers, consumers := s.Workload.Producers, s.Workload.Consumers
	if len(s.Cluster.Nodes()) != 4 || len(s.Topics) != 1 || len(producers) != 1 || len(consumers) != 1 {
		t.Fatalf("%s", spec.Marshal(s))
	}
	got := fmt.Sprint(producers[0].Name, " ", producers[0].OneBootstrap, " ", consumers[0].Name, " ", consumers[0].ProcessingTime)
	if got != "shop true billing 7ms" || s.WrittenTo("orders").Records > 1000 {
		t.Errorf("%s, with %g records a second", got, s.WrittenTo("orders").Records)
	}
}

// Goal: a risk in which reads stop keeps a consumer.
func TestStoppedReadsNeedAConsumer(t *testing.T) {
	_, risk := riskIn(t, isWeak, nil)
	risk.Symptom = probe.Symptom{Kind: probe.Outage, Stops: probe.Reads}
	for _, one := range oneConsumer(risk, risk.Weak.Scenario) {
		if one.text == "no consumer" {
			t.Error("the consumers may go")
		}
	}
}

// Goal: only a library without a driver gives way to Java's client, which keeps the acks.
func TestWhichClientsAreReplaced(t *testing.T) {
	const clients = `
name: clients
duration: 1m
cluster: { zones: 3, controllers: 3, brokers: 3 }
topics: { t: { partitions: 1, replication.factor: 3 } }
workload:
  producers:
    - { name: a, topic: t, rate: 1/s, client: kafka-go, config: { acks: 1 } }
    - { name: b, topic: t, rate: 1/s, client: librdkafka }
  consumers:
    - { name: c, group: c, topic: t, client: kafka-go }
    - { name: d, group: d, topic: t, client: kafka-streams }
    - { name: e, group: e, topic: t, client: librdkafka }
`
	s, err := spec.Load([]byte(clients), "clients.yaml")
	if err != nil {
		t.Fatal(err)
	}
	javaClients(Risk{}, s)[0].apply(s)
	p, c := s.Workload.Producers, s.Workload.Consumers
	got := fmt.Sprintf("%q %v %v", []string{p[0].Client, p[1].Client, c[0].Client, c[1].Client, c[2].Client}, p[0].Config, c[0].Config)
	if want := `["" "librdkafka" "" "" "librdkafka"] [{acks 1}] [{auto.offset.reset earliest}]`; got != want {
		t.Error(got)
	}
}

// Goal: a reduction that the loader refuses decides nothing, with or without the cure.
func TestRefusedReductions(t *testing.T) {
	confirmer, risk := riskIn(t, isWeak, nil)
	x := experiment{Case: risk.Cases[0], weak: risk.Weak, cured: risk.Cured}
	for _, breaksWeak := range []bool{true, false} {
		if _, decides := confirmer.reduce(risk, x, reduction{"too many replicas", func(s *spec.Scenario) {
			if isWeak(s) == breaksWeak {
				s.Topics[0].ReplicationFactor = 99
			}
		}}); decides {
			t.Errorf("the weak cluster is refused: %t, and the reduction is kept", breaksWeak)
		}
	}
}

// Goal: the reason for a drill that cannot run outlasts an earlier drill that only lacks the symptom.
func TestReasonOfARefusal(t *testing.T) {
	confirmer, risk := riskIn(t, func(*spec.Scenario) bool { return false }, new(toyKafka))
	risk.Cases = append(risk.Cases, probe.Case{Drill: &drill.Drill{Kind: drill.Region}})
	if _, err := confirmer.design(risk); errors.Is(err, errNoCase) || !strings.Contains(fmt.Sprint(err), "several clusters") {
		t.Error(err)
	}
}

// Goal: only a confirmation says that it rests on assumed values, and only a reduced cluster is described.
func TestAssumedConfirmation(t *testing.T) {
	for _, c := range []struct {
		status Status
		keys   []string
		want   string
	}{
		{Confirmed, []string{"zones"}, "Only if the assumed zones is right, which no run can show: Seen."},
		{Confirmed, nil, "Seen."}, {NotReproduced, []string{"zones"}, "Seen."},
	} {
		r := &Confirmation{Status: c.status, Text: "Seen."}
		if r.Assume(c.keys); r.Details() != c.want {
			t.Errorf("%+v: %s", c, r.Details())
		}
	}
}
