package real

import (
	"context"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// replicasEvery is how often each broker is asked for its metadata.
	replicasEvery = 250 * time.Millisecond
	// replicasFresh is for how long its response counts.
	replicasFresh = time.Second
)

// replicaWatch measures for how long partitions are under-replicated. It takes the worst
// of the brokers' views: a broker that is cut off from the controllers still reports a
// whole ISR, while none can report a short one for long after it has rejoined.
type replicaWatch struct {
	mu      sync.Mutex
	views   map[int32]replicaView
	leaders map[string]map[int32]int32
	seconds []int // under-replicated partitions at the start of each second

	under         bool
	since         time.Duration
	longest, from time.Duration
}

type replicaView struct {
	at              time.Duration
	underReplicated int
}

func newReplicaWatch() *replicaWatch {
	return &replicaWatch{views: map[int32]replicaView{}, leaders: map[string]map[int32]int32{}}
}

// run asks the brokers until the context ends.
func (w *replicaWatch) run(ctx context.Context, admin *kgo.Client, nodes []*node, now func() time.Duration) {
	var all sync.WaitGroup
	defer all.Wait()
	for _, n := range nodes {
		if n.Controller {
			continue
		}
		all.Go(func() {
			for sleep(ctx, replicasEvery) {
				limited, cancel := context.WithTimeout(ctx, replicasFresh)
				resp, err := admin.Broker(int(n.ID)).Request(limited, kmsg.NewPtrMetadataRequest())
				cancel()
				if err == nil { // otherwise the broker is down or paused
					w.observe(n.ID, resp.(*kmsg.MetadataResponse), now())
				}
			}
		})
	}
}

func (w *replicaWatch) observe(broker int32, m *kmsg.MetadataResponse, now time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	view := replicaView{at: now}
	for _, t := range m.Topics {
		leaders := map[int32]int32{}
		for _, p := range t.Partitions {
			leaders[p.Partition] = p.Leader
			if len(p.ISR) < len(p.Replicas) {
				view.underReplicated++
			}
		}
		if t.Topic != nil {
			w.leaders[*t.Topic] = leaders
		}
	}
	w.views[broker] = view
	worst := 0
	for _, v := range w.views {
		if now-v.at <= replicasFresh {
			worst = max(worst, v.underReplicated)
		}
	}
	for time.Duration(len(w.seconds))*time.Second <= now {
		w.seconds = append(w.seconds, worst)
	}
	if w.under && now-w.since > w.longest {
		w.longest, w.from = now-w.since, w.since
	}
	if !w.under {
		w.since = now
	}
	w.under = worst > 0
}

// leader returns the leader of a partition in the latest response, or -1.
func (w *replicaWatch) leader(topic string, partition int32) int32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	if id, ok := w.leaders[topic][partition]; ok {
		return id
	}
	return -1
}

// report adds the measurements to a result, in the places where a simulation has them.
func (w *replicaWatch) report(res *reports.Result) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for second, count := range w.seconds {
		if second == len(res.Series) {
			res.Series = append(res.Series, reports.SeriesPoint{Second: int64(second)})
		}
		res.Series[second].UnderReplicated = count
	}
	if w.longest > 0 {
		res.Stalls = append(res.Stalls, reports.Stall{What: reports.StallUnderReplicated, LongestSeconds: w.longest.Seconds(), FromSeconds: w.from.Seconds()})
	}
}
