package load

import (
	"math"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
)

// TransactionTimeout is how long one may stay open that a producer has left behind.
func TransactionTimeout(s *plan.Cluster) time.Duration {
	longest := int64(0)
	for i := range s.Workload.Producers {
		if p := &s.Workload.Producers[i]; p.Transaction.Every > 0 {
			longest = max(longest, p.Settings.TransactionTimeoutMillis+s.Brokers.Settings.TransactionAbortTimedOutIntervalMillis)
		}
	}
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; c.CopyTo != "" {
			longest = max(longest, c.CopyProducer().TransactionTimeoutMillis+s.Brokers.Settings.TransactionAbortTimedOutIntervalMillis)
		}
	}
	return time.Duration(longest) * time.Millisecond
}

// DeliveryTimeout is how long a producer may take to give a record up. Producers without such a limit do not count.
func DeliveryTimeout(s *plan.Cluster) time.Duration {
	longest := int64(0)
	for i := range s.Workload.Producers {
		if timeout := s.Workload.Producers[i].Settings.DeliveryTimeoutMillis; timeout < math.MaxInt32 {
			longest = max(longest, timeout)
		}
	}
	return time.Duration(longest) * time.Millisecond
}
