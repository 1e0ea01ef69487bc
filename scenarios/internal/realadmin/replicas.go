package realadmin

import (
	"context"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/scenarios/internal/journal"
	"github.com/windtunnel/windtunnel/scenarios/internal/wait"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// replicasEvery is how often each broker is asked for its metadata.
	replicasEvery = 250 * time.Millisecond
	// replicasFresh is for how long its response counts.
	replicasFresh = time.Second
)

// ReplicaWatch measures for how long partitions are under-replicated. It takes the worst
// of the brokers' views: a broker that is cut off from the controllers still reports a
// whole ISR, while none can report a short one for long after it has rejoined.
type ReplicaWatch struct {
	mu      sync.Mutex
	views   map[int32]replicaView
	leaders map[string]map[int32]int32
	// factors are the replicas that each partition had when it was last in sync. Those that a reassignment adds do not count.
	factors map[partitionID]int
}

type partitionID struct {
	topic [16]byte
	index int32
}

type replicaView struct {
	at              time.Duration
	underReplicated int
}

// NewReplicaWatch returns a watch that knows nothing yet.
func NewReplicaWatch() *ReplicaWatch {
	return &ReplicaWatch{views: map[int32]replicaView{}, leaders: map[string]map[int32]int32{}, factors: map[partitionID]int{}}
}

// Run asks the brokers until the context ends.
func (w *ReplicaWatch) Run(ctx context.Context, admin *kgo.Client, j *journal.Journal, brokers []int32) {
	var all sync.WaitGroup
	defer all.Wait()
	for _, id := range brokers {
		all.Go(func() {
			for wait.Sleep(ctx, replicasEvery) {
				limited, cancel := context.WithTimeout(ctx, replicasFresh)
				resp, err := admin.Broker(int(id)).Request(limited, kmsg.NewPtrMetadataRequest())
				cancel()
				if err == nil { // otherwise the broker is down or paused
					w.observe(id, resp.(*kmsg.MetadataResponse), j.Now(), j.UnderReplicated)
				}
			}
		})
	}
}

func (w *ReplicaWatch) observe(broker int32, m *kmsg.MetadataResponse, now time.Duration, report func(underReplicated int)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	view := replicaView{at: now}
	for _, t := range m.Topics {
		leaders := map[int32]int32{}
		for _, p := range t.Partitions {
			leaders[p.Partition] = p.Leader
			id := partitionID{t.TopicID, p.Partition}
			if w.factors[id] == 0 || len(p.ISR) == len(p.Replicas) {
				w.factors[id] = len(p.Replicas)
			}
			if len(p.ISR) < min(w.factors[id], len(p.Replicas)) {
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
	report(worst)
}

// Leader returns the leader of a partition in the latest response, or -1.
func (w *ReplicaWatch) Leader(topic string, partition int32) int32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	if id, ok := w.leaders[topic][partition]; ok {
		return id
	}
	return -1
}
