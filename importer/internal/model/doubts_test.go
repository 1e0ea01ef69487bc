package model

import (
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// certaintyOf says whether the value at a path is certain, assumed or unknown.
func certaintyOf(s *imported, path string) string {
	origins := s.OriginsOf(path)
	switch {
	case slices.ContainsFunc(origins, func(o spec.Origin) bool { return o.Unknown }):
		return "unknown"
	case slices.ContainsFunc(origins, func(o spec.Origin) bool { return o.Subject != "" }):
		return "assumed"
	}
	return "certain"
}

// Goal: a doubt reaches each value that the unread file could set, and no other. Only a value that could not be evaluated is unknown.
func TestHowFarADoubtReaches(t *testing.T) {
	const (
		acks, factor = "workload.producers.to-example.config.acks", "topics.t.replication.factor"
		minISR       = "cluster.brokers.config.min.insync.replicas"
		topic        = "resource \"kafka_topic\" \"t\" {\n  name = \"t\"\n  partitions = 1\n  replication_factor = "
		client       = "-- app/pom.xml --\n-- app/conf/app.properties --\nbootstrap.servers=b:9092\nacks=all\n"
		ofClients    = "bootstrap.servers={{ servers }}\nacks=1\n"
		ofBrokers    = "-- kafka/server.properties.j2 --\nlog.dirs=/data\nmin.insync.replicas={{ n }}\n"
		offsets      = "cluster.brokers.config.offsets.topic.replication.factor"
		statefulSet  = "-- kafka.yaml --\napiVersion: apps/v1\nkind: StatefulSet\nmetadata: { name: kafka }\n" +
			"spec: { replicas: '${N}', template: { spec: { containers: [{ name: kafka, image: apache/kafka," +
			" env: [{ name: KAFKA_NODE_ID, value: '1' }, { name: KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR, value: '5' }] }] } } }\n"
		terragrunt = "-- live/terragrunt.hcl --\nterraform { source = \"../kafka\" }\n"
		overlay    = "-- prod/kustomization.yaml --\nresources: [../base]\ntransformers: [x.yaml]\n"
		kustomized = "-- base/kustomization.yaml --\nresources: [topic.yaml]\n-- base/topic.yaml --\n" +
			"{ apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaTopic, metadata: { name: t }, spec: { partitions: 1, replicas: 3 } }\n"
	)
	for name, c := range map[string]struct{ files, path, want string }{
		"the standard cluster":        {"--cluster standard\n" + client, minISR, "certain"},
		"beside unread brokers":       {"--cluster standard\n" + client + ofBrokers, minISR, "unknown"},
		"a template of the project":   {client + "-- app/deploy/producer.tpl --\n" + ofClients, acks, "assumed"},
		"a template of another":       {client + "-- other/pom.xml --\n-- other/producer.tpl --\n" + ofClients, acks, "certain"},
		"beside unknown brokers":      {statefulSet, offsets, "unknown"},
		"a stated factor":             {"-- kafka/main.tf --\n" + topic + "3\n}\n", factor, "certain"},
		"a computed factor":           {"-- kafka/main.tf --\n" + topic + "data.a.b.c\n}\n", factor, "unknown"},
		"a module under Terragrunt":   {"-- kafka/main.tf --\n" + topic + "3\n}\n" + terragrunt, factor, "assumed"},
		"a base under an unread step": {kustomized + overlay, factor, "assumed"},
	} {
		s := importSample(t, c.files)
		if s == nil {
			t.Errorf("%s is refused", name)
		} else if strings.Contains(s.text, "measured:") {
			t.Errorf("%s has a measured value, but only files were read:\n%s", name, s.text)
		} else if got := certaintyOf(s, c.path); got != c.want {
			t.Errorf("%s: the value is %s, want %s: %+v\n%v", name, got, c.want, s.OriginsOf(c.path), s.Notes)
		}
	}
}
