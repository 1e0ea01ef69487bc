package runner_test

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Goal: what would have no effect on Apache Kafka, or could not be checked there, is refused before any JVM is needed.
func TestKafkaRefusals(t *testing.T) {
	const start = `
name: refused
duration: 20s
cluster: { zones: 3, controllers: 1, brokers: { count: 3 } }
workload: { producers: [{ name: p, topic: t, rate: 1/s }] }
`
	const topic = "topics: { t: { partitions: 1, replication.factor: 3 } }\n"
	for text, want := range map[string]string{
		topic + "timeline: [{ at: 1s, for: 1s, fault: stress, target: one, cpu: 50% }]": "line 7, stress",
		topic + "timeline: [{ at: 1s, operator: recreate_topic, topic: t }]":            "line 7, recreate_topic",
		strings.Replace(topic, "3 }", "3, history: 1MB }", 1):                           "topics, history",
	} {
		s, err := spec.Load([]byte(start+text), "refused.yaml")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := runner.Run(s, runner.Options{Kafka: &runner.Kafka{}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
