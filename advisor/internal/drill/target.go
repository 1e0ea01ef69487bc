package drill

import (
	"fmt"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// worstBroker returns the broker whose loss hurts most or, for a drill that hits a zone, a broker of the worst zone.
func (d *Drill) worstBroker(s *spec.Scenario) spec.Node {
	return s.WorstBroker(spec.Failure{OfZone: d.HitsZone(), OnlyRecords: d.Kind == Extreme})
}

// placeOn lets a broker lead the first partition of each small topic, which a drill could otherwise miss by luck.
// Of topics with equal replication and producers it places only the first, so that the broker's load stays realistic.
func placeOn(s *spec.Scenario, victim spec.Node) {
	seen := map[string]bool{}
	for i := range s.Topics {
		t := &s.Topics[i]
		if !isSmall(&s.Cluster, t) || s.Cluster.Placement(t) != nil {
			continue
		}
		class := fmt.Sprintln(t.ReplicationFactor, s.MinInsyncReplicas(t), s.UncleanElection(t))
		for _, p := range s.Workload.Producers {
			if p.Writes(t.Name) {
				class += fmt.Sprintln(p.Client, p.Config)
			}
		}
		if !seen[class] {
			t.Replicas = s.Cluster.PlacementFrom(victim, t)
		}
		seen[class] = true
	}
}
