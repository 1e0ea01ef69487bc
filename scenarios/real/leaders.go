package real

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// leadersEvery is how often the leaders are polled.
const leadersEvery = 500 * time.Millisecond

// watchLeaders counts the leader elections in all topics until the context ends. A leader that is replaced again
// between two polls is missed, so the count is a lower bound.
func (f *faults) watchLeaders(ctx context.Context) {
	type partition struct {
		topic [16]byte
		index int32
	}
	known := map[partition]kmsg.MetadataResponseTopicPartition{}
	for ok := true; ok; ok = sleep(ctx, leadersEvery) {
		limited, cancel := context.WithTimeout(ctx, termsLimit)
		m, err := kmsg.NewPtrMetadataRequest().RequestWith(limited, f.admin)
		if cancel(); err != nil {
			continue // the broker is down, or too busy
		}
		unlock := f.recorder.observe()
		for _, t := range m.Topics {
			for _, p := range t.Partitions {
				was, seen := known[partition{t.TopicID, p.Partition}]
				if seen && p.LeaderEpoch <= was.LeaderEpoch {
					continue // no news, or a broker with stale metadata
				}
				if seen && p.Leader >= 0 && p.Leader != was.Leader {
					f.recorder.Count(&f.recorder.Cluster.LeaderElections)
				}
				known[partition{t.TopicID, p.Partition}] = p
			}
		}
		unlock()
	}
}
