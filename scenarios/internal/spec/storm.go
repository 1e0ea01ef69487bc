package spec

import (
	"fmt"
	"strings"
)

// StormPrefix is what the names of the topics of an admin_storm begin with.
const StormPrefix = "admin-storm-"

// StormConfig is their configuration: what is deleted shall be gone before the end.
var StormConfig = []KV{{Name: "file.delete.delay.ms", Value: "1000"}}

// StormReplicas is how many replicas they have.
func (c *Cluster) StormReplicas() int64 { return min(3, c.brokerCount()) }

// stormRateMax is more than an administrator's client sends in a second.
const stormRateMax = 1000

// checkStorm bounds the replicas that a storm's topics have at a time, and keeps its
// names from being the scenario's.
func (l *loader) checkStorm(s *Scenario, e *Event, path string) *Error {
	if e.Rate.Count == 0 || e.Rate.PerSecond() > stormRateMax {
		return l.Refuse(path+"/rate", fmt.Sprintf("the rate of admin_storm must be above 0 and at most %d/s, such as 10/s", stormRateMax))
	}
	if e.Names*e.Partitions*s.Cluster.StormReplicas() > replicasMax {
		return l.Refuse(path+"/partitions", fmt.Sprintf("more than %d replicas in the cluster", replicasMax))
	}
	for i := range s.Topics {
		if strings.HasPrefix(s.Topics[i].Name, StormPrefix) {
			return l.Refuse(path+"/operator", fmt.Sprintf("topic names that start with %s are reserved for admin_storm; rename %s", StormPrefix, s.Topics[i].Name))
		}
	}
	return nil
}
