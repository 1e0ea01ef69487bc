package realadmin

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// leadersEvery is how often the leaders are polled.
const leadersEvery = 500 * time.Millisecond

// WatchLeaders counts the leader elections in all topics until the context ends. A leader that is replaced again
// between two polls is missed, so the count is a lower bound.
func (a *Admin) WatchLeaders(ctx context.Context, j *journal.Journal) {
	known := map[partitionID]kmsg.MetadataResponseTopicPartition{}
	for ok := true; ok; ok = wait.Sleep(ctx, leadersEvery) {
		limited, cancel := wait.WithTimeout(ctx, termsLimit)
		m, err := a.watchRequest().RequestWith(limited, a.Requests)
		if cancel(); err != nil {
			continue // the broker is down, or too busy
		}
		for _, t := range m.Topics {
			for _, p := range t.Partitions {
				was, seen := known[partitionID{t.TopicID, p.Partition}]
				if seen && p.LeaderEpoch <= was.LeaderEpoch {
					continue // no news, or a broker with stale metadata
				}
				if seen && p.Leader >= 0 && p.Leader != was.Leader {
					j.LeaderElected(a.partition(*cmp.Or(t.Topic, new(string)), p.Partition))
				}
				known[partitionID{t.TopicID, p.Partition}] = p
			}
		}
	}
}

const (
	// termsEvery is how often a broker is asked, and termsLimit how long it may take.
	termsEvery = 500 * time.Millisecond
	termsLimit = 5 * time.Second
)

// WatchTerms asks every broker for what it leads, until the context ends. The checker of share groups needs that.
func (a *Admin) WatchTerms(ctx context.Context, j *journal.Journal, brokers []int32) {
	var all sync.WaitGroup
	for _, id := range brokers {
		all.Go(func() {
			for wait.Sleep(ctx, termsEvery) {
				a.fetchTerms(ctx, j, id)
			}
		})
	}
	all.Wait()
}

func (a *Admin) fetchTerms(ctx context.Context, j *journal.Journal, broker int32) {
	ctx, cancel := context.WithTimeout(ctx, termsLimit)
	defer cancel()
	l := journal.Leadership{Broker: broker, Requested: j.Now()}
	resp, err := a.Client.Broker(int(broker)).Request(ctx, a.metadataRequest())
	if err != nil {
		return // it is down, or too busy
	}
	l.Answered = j.Now()
	for _, t := range resp.(*kmsg.MetadataResponse).Topics {
		for _, p := range t.Partitions {
			if p.Leader == broker && t.Topic != nil {
				l.Partition, l.Epoch = a.partition(*t.Topic, p.Partition), p.LeaderEpoch
				j.Leads(l)
			}
		}
	}
}
