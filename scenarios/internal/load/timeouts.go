package load

import (
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
)

// SessionTimeout is how long a group may wait for a member that has been killed.
func SessionTimeout(s *scenarios.Scenario) time.Duration {
	longest := int64(0)
	for i := range s.Timeline {
		if e := &s.Timeline[i]; e.Fault != "kill" || e.Target.Kind != scenarios.TargetClients {
			continue
		}
		for g := range s.Workload.Consumers {
			longest = max(longest, s.Workload.Consumers[g].Settings.SessionTimeoutMillis)
		}
	}
	return time.Duration(longest) * time.Millisecond
}

// TransactionTimeout is how long one may stay open that a producer has left behind.
func TransactionTimeout(s *scenarios.Scenario) time.Duration {
	longest := int64(0)
	for i := range s.Workload.Producers {
		if p := &s.Workload.Producers[i]; p.Transaction.Every > 0 {
			longest = max(longest, p.Settings.TransactionTimeoutMillis+s.Cluster.Brokers.Settings.TransactionAbortTimedOutIntervalMillis)
		}
	}
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; c.CopyTo != "" {
			longest = max(longest, c.CopyProducer().TransactionTimeoutMillis+s.Cluster.Brokers.Settings.TransactionAbortTimedOutIntervalMillis)
		}
	}
	return time.Duration(longest) * time.Millisecond
}
