package estimate

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
)

// Quiet returns how many loaded topics have less than a record a second for each partition even at full size, so that
// no model keeps that rate, and the longest mean time between the records of a partition in this model, with its topic.
func Quiet(s *plan.Cluster) (topics int, gap time.Duration, topic string) {
	for i := range s.Topics {
		t := &s.Topics[i]
		if full := partitionRate(s.FullSize, t); full <= 0 || full*gapMax.Seconds() >= 1 {
			continue
		}
		topics++
		if d := time.Duration(float64(time.Second) / max(partitionRate(s, t), 1e-6)); d > gap {
			gap, topic = d, t.Name
		}
	}
	return topics, gap, topic
}
