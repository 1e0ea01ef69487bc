package runner

import (
	"fmt"
	"testing"

	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: as on Apache Kafka, the clean restart of a partition's only broker duplicates the records of a producer without idempotence.
// Method: the disk is so slow that a request always waits for its sync.
func TestCleanShutdownLosesAResponse(t *testing.T) {
	const text = `
name: a
duration: 25s
cluster:
  behavior: %s
  zones: 1
  controllers: 1
  brokers: { count: 1, config: { controlled.shutdown.enable: false } }
  disks: { sync_latency: 50ms, flush: before_ack }
topics: { t: { partitions: 1, replication.factor: 1 } }
workload:
  producers: [{ name: p, topic: t, rate: 200/s, config: { enable.idempotence: false, max.in.flight.requests.per.connection: 1 } }]
timeline: [{ at: 2s, operator: restart, target: { node: broker-1 } }]`
	for behavior, want := range map[string]bool{"apache-kafka": true, "windtunnel": false} {
		res := runSeed(t, scenariotest.Parse(t, fmt.Sprintf(text, behavior)), 1)
		if res.Records.Acked == 0 || res.Records.Duplicated > 0 != want {
			t.Errorf("%s: %+v", behavior, res.Records)
		}
	}
}
