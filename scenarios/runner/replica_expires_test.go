package runner

import (
	"fmt"
	"testing"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: a consumer that never gets to ask its preferred read replica is stuck for that reason, and a longer
// metadata.max.age.ms cures it. Method: the replica leads the other partition, whose fetches always wait to the end.
func TestPreferredReplicaExpires(t *testing.T) {
	const file = `
name: replica-expires
duration: 30s
cluster:
  zones: [a, b]
  controllers: 1
  network: { same_zone: { latency: 3ms }, cross_zone: { latency: 1ms } } # the leader responds sooner than the replica
  brokers:
    per_zone: 1
    config: { offsets.topic.replication.factor: 2, replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector }
topics: { t: { partitions: 2, replication.factor: 2 } }
workload:
  producers: [{ name: p, topic: t, rate: 2/s, message_size: 32B, keys: { distribution: uniform } }]
  consumers:
    - { name: c, group: g, topic: t, racks: true, config: { fetch.min.bytes: 9000, fetch.max.wait.ms: 2000, metadata.max.age.ms: %d } }
`
	for age, isStuck := range map[int]bool{2000: true, 5000: false} {
		r := prepare(t, scenariotest.Parse(t, fmt.Sprintf(file, age)), 1)
		r.drive()
		res := r.outcome().Result
		if isStuck != (len(res.Stuck) > 0) || isStuck && res.Stuck[0].Obstacle != reports.ObstacleReplicaExpires {
			t.Errorf("metadata.max.age.ms=%d: %s", age, reports.Text(res, false))
		}
	}
}
