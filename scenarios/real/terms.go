package real

import (
	"context"
	"sync"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// terms are the leader epochs in which brokers have led partitions, as each of them says itself: a
// leader keeps who has which record of a share group for as long as it believes that it leads.
type terms struct {
	mu   sync.Mutex
	list map[ledBy][]term
}

type ledBy struct {
	broker int32
	at     lin.Partition
}

// term is a leader epoch, which the broker has named when it was asked at from and at to, and so
// all the time between: epochs only grow.
type term struct {
	epoch    int32
	from, to time.Duration
}

// of is the epoch in which a broker has led a partition through all of a span; -1 if it may not have.
func (t *terms) of(broker int32, p lin.Partition, from, to time.Duration) int32 {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, x := range t.list[ledBy{broker, p}] {
		if x.from <= from && to <= x.to {
			return x.epoch
		}
	}
	return -1
}

// told takes in that a broker leads in an epoch, as it has said between two instants.
func (t *terms) callFailed(broker int32, p lin.Partition, epoch int32, asked, answered time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	key := ledBy{broker, p}
	if n := len(t.list[key]); n > 0 && t.list[key][n-1].epoch == epoch {
		t.list[key][n-1].to = asked
		return
	}
	t.list[key] = append(t.list[key], term{epoch, answered, asked})
}

const (
	// termsEvery is how often a broker is asked, and termsLimit how long it may take.
	termsEvery = 500 * time.Millisecond
	termsLimit = 5 * time.Second
)

// watchTerms asks every broker for what it leads, until the context ends.
func (f *faults) watchTerms(ctx context.Context) {
	var all sync.WaitGroup
	defer all.Wait()
	for _, n := range f.cluster.nodes {
		if n.Controller {
			continue
		}
		all.Go(func() {
			for sleep(ctx, termsEvery) {
				asked := f.recorder.now()
				limited, cancel := context.WithTimeout(ctx, termsLimit)
				resp, err := f.admin.Broker(int(n.ID)).Request(limited, f.metadataRequest())
				cancel()
				if err != nil {
					continue // it is down, or too busy
				}
				answered := f.recorder.now()
				for _, t := range resp.(*kmsg.MetadataResponse).Topics {
					for _, p := range t.Partitions {
						if p.Leader == n.ID && t.Topic != nil {
							f.recorder.terms.callFailed(n.ID, lin.Partition{Topic: f.workload.topic(*t.Topic), Index: p.Partition}, p.LeaderEpoch, asked, answered)
						}
					}
				}
			}
		})
	}
}
