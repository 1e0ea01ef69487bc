package container_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/filetest"
)

// Goal: a command that no shell runs is a gap only in a variable that sets a property.
func TestCommandInAVariable(t *testing.T) {
	for name, want := range map[string]bool{"KAFKA_BROKER_RACK": true, "HOST_ADDRESS": false} {
		d, err := filetest.Read(t, "-- compose.yaml --\nservices: { a: { image: apache/kafka, environment: { "+name+": $$(hostname -f) } } }")
		if err != nil {
			t.Fatal(err)
		}
		isAboutShell := func(n fact.Note) bool { return strings.Contains(n.Text, "no shell") }
		if slices.ContainsFunc(d.Notes.Gaps(), isAboutShell) != want {
			t.Errorf("%s: the gaps are %v", name, d.Notes.Gaps())
		}
	}
}

// Goal: a pod with Kafka's image and a ConfigMap that no file has is a broker, unless its command only waits.
func TestPodThatOnlyWaits(t *testing.T) {
	const pods = `-- pods.yaml --
{ apiVersion: v1, kind: Pod, metadata: { name: kafka }, spec: { containers: [{ image: apache/kafka }] } }
---
{ apiVersion: v1, kind: Pod, metadata: { name: second },
  spec: { containers: [{ image: apache/kafka, command: COMMAND }], volumes: [{ name: v, configMap: { name: absent } }] } }
`
	for command, want := range map[string]int{
		`[sh, -c, "trap : TERM INT; sleep infinity & wait"]`: 1,
		`[/bin/bash, -c, "while true; do sleep 30; done"]`:   1,
		`[tail, -f, /dev/null]`:                              1,
		`[/scripts/start.sh]`:                                2,
		`[sh, -c, "./start.sh & sleep infinity"]`:            2,
		`[sh, -c, "sleep 5\nexec launcher"]`:                 2,
	} {
		d, err := filetest.Read(t, strings.Replace(pods, "COMMAND", command, 1))
		if err != nil {
			t.Fatal(err)
		}
		if len(d.Cluster.Nodes) != want {
			t.Errorf("%s: %d nodes, want %d", command, len(d.Cluster.Nodes), want)
		}
	}
}
