package runner

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: topics are created when all brokers serve, so that each partition has a
// replica in every zone, as the claims take for granted. Method: seed 232, of which
// zone c was last to register when topics were created by whoever came first.
func TestTopicsLieInAllZones(t *testing.T) {
	testtier.Long(t)
	s := scenariotest.Open(t, "../zone-failure-quick.yaml")
	for _, seed := range []uint64{232, 1, 2, 3} {
		r := prepare(t, s, seed)
		r.until(history.Origin)
		for _, topic := range r.Image().Topics {
			for index, p := range topic.Partitions {
				zones := map[string]bool{}
				for _, id := range p.Replicas {
					host, _ := r.Broker(id)
					zones[r.Hosts[host].Zone] = true
				}
				if len(zones) != len(p.Replicas) {
					t.Errorf("seed %d: %s-%d lies on brokers %v, in %d zones", seed, topic.Name, index, p.Replicas, len(zones))
				}
			}
		}
	}
}
