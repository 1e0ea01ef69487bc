package setting

import (
	"fmt"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a change removes the keys that it replaces, and touches no key that is absent or already right.
func TestChangesAreMinimal(t *testing.T) {
	listed := changed(t, slices.Concat(
		Unset(Brokers.At("count")), Set(Brokers.At("nodes"), "[a, b, c]"),
		Unset(Controllers.At("count")), Set(Controllers.At("nodes"), "[a]"), Set(Controllers.At("combined_with"), "[broker-1]"))...)
	counted := changed(t, slices.Concat(Unset(Controllers.At("count")), Set(Controllers.At("nodes"), "[a]"))...)
	for _, c := range []struct {
		Setting
		to, want string
	}{
		{BrokerCount(nil, listed), "4", "[cluster.brokers.nodes=[a, b, c, a]]"},
		{BrokerCount(nil, counted), "4", "[cluster.brokers.nodes=[a, b, c, a] cluster.brokers.count=null]"},
		{OffsetsTopicFactor(counted), "2", "[cluster.brokers.config.offsets.topic.replication.factor=2]"},
	} {
		if got := fmt.Sprint(c.To(c.to)); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

// Goal: the effective value of a cluster's property is that cluster's, also if a topic has the cluster's name.
func TestPropertyOfOneOfSeveralClusters(t *testing.T) {
	s, err := spec.Load([]byte(`name: two
duration: 1m
clusters:
  east: { zones: 3, controllers: 3, brokers: { count: 3, config: { num.io.threads: 2 } } }
  west: { zones: 3, controllers: 3, brokers: { count: 3, config: { num.io.threads: 3 } } }
topics: { east: { cluster: east, partitions: 1, replication.factor: 3, config: { min.insync.replicas: 1 } } }
mirrors: [{ name: mm, from: east, to: west }]
workload: { producers: [{ name: shop, topic: east, rate: 1/s }] }
`), "two.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]int64{
		"clusters.east.brokers.config.num.io.threads": 2,
		"clusters.west.brokers.config.num.io.threads": 3,
		"topics.east.config." + MinISR:                1,
	} {
		if got := PropertyOf(s, reports.Change{Path: path}).Effective; got != want {
			t.Errorf("%s: got %d, want %d", path, got, want)
		}
	}
}

// Goal: a change keeps its path if the user's file does not have the property, or even the topic.
func TestAsWrittenKeepsANewProperty(t *testing.T) {
	s := changed(t)
	for _, path := range []string{"workload.producers.c.config.acks", "topics.new.config.retention.ms"} {
		if got := AsWritten(s, reports.Change{Path: path}).Path; got != path {
			t.Errorf("%s became %s", path, got)
		}
	}
}

// Goal: a property is read from its own broker, topic or client, and a value is unknown only while its subject is open.
func TestValuesAndTheirDoubts(t *testing.T) {
	base := changed(t)
	brokers, topic := Brokers.Config("compression.type"), Topic(&base.Topics[0]).Config("compression.type")
	producer := spec.OfProducer.Named(base.Workload.Producers[0].Name).Config("compression.type")
	s := changed(t, slices.Concat(Set(brokers, "gzip"), Set(topic, "zstd"), Set(producer, "lz4"))...)
	if got := ValueIn(s, brokers) + " " + ValueIn(s, topic) + " " + ValueIn(s, producer); got != "gzip zstd lz4" {
		t.Error(got)
	}
	s.Guessed = []string{"open"}
	for origin, want := range map[*spec.Origin]bool{
		{Unknown: true, Subject: "open"}: true, {Unknown: true, Subject: "answered"}: false, {Subject: "open"}: false,
	} {
		origin.Of = []string{topic.String()}
		if s.Origins = []spec.Origin{*origin}; (&Files{Source: s}).IsUnknown(topic.String()) != want {
			t.Errorf("%+v", origin)
		}
	}
}
