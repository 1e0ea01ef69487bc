package kube_test

import (
	"testing"

	"github.com/windtunnel/windtunnel/importer/internal/filetest"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Goal: the readers report what each format means, and where. The comment above a case has the format's rule.
func TestTranscripts(t *testing.T) { filetest.Transcripts(t, "strimzi", "kubernetes", "helm*") }

// Goal: Compose's tag !reset means nothing to Kubernetes, so a repeated resource with that tag still declares its cluster.
func TestRepeatedResourceWithResetTag(t *testing.T) {
	d, err := filetest.Read(t, `a.yaml b.yaml
-- a.yaml --
{ kind: Kafka, metadata: { name: bus }, spec: { kafka: { replicas: 3 } } }
-- b.yaml --
!reset { kind: Kafka, metadata: { name: bus }, spec: { kafka: { replicas: 5 } } }
`)
	if err != nil {
		t.Fatal(err)
	}
	brokers := lists.Filter(d.Cluster.Nodes, func(n inventory.Node) bool { return n.Broker })
	if len(brokers) != 5 {
		t.Errorf("want the 5 brokers of b.yaml, got %d", len(brokers))
	}
}
