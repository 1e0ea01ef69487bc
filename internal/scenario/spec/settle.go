package spec

import "time"

// DefaultSettle is the settle time of a scenario that names none: twice the longest of the replica lag time and the
// consumers' sessions.
func (s *Scenario) DefaultSettle() time.Duration {
	longest := s.Cluster.Brokers.Settings.ReplicaLagTimeMaxMillis
	for i := range s.Workload.Consumers {
		longest = max(longest, s.Workload.Consumers[i].Settings.SessionTimeoutMillis)
	}
	return 2 * time.Duration(longest) * time.Millisecond
}
