package realadmin

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/check/logread"
	"github.com/windtunnel/windtunnel/internal/run/real/journal"
	"github.com/windtunnel/windtunnel/internal/system/wait"
	lin "github.com/windtunnel/windtunnel/linearizability"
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
	mu     sync.Mutex
	views  map[int32]replicaView
	newest map[partitionName]kmsg.MetadataResponseTopicPartition // the latest response of the highest leader epoch
	// factors are the replicas that each partition had when it was last in sync. Those that a reassignment adds do not count.
	factors map[partitionID]int
	minISR  func(topic string) int
}

type partitionName struct {
	topic string
	index int32
}

type partitionID struct {
	topic [16]byte
	index int32
}

type replicaView struct {
	at                          time.Duration
	underReplicated             int
	blocksWrites, blocksCommits bool
}

// NewReplicaWatch returns a watch that knows nothing yet.
func NewReplicaWatch(minISR func(topic string) int) *ReplicaWatch {
	return &ReplicaWatch{
		minISR: minISR,
		views:  map[int32]replicaView{}, newest: map[partitionName]kmsg.MetadataResponseTopicPartition{}, factors: map[partitionID]int{},
	}
}

// Brokers is what the driver knows of the brokers' processes.
type Brokers interface {
	BrokerIDs() []int32
	Runs(broker int32) bool
	// Down lists the brokers that do not run.
	Down() []int32
}

// Run asks the brokers until the context ends.
func (w *ReplicaWatch) Run(ctx context.Context, a *Admin, j *journal.Journal, c Brokers) {
	var all wait.Group
	tasks := wait.SchedulerOf(ctx)
	defer all.Wait(tasks)
	all.Go(tasks, func() { w.reportPartitions(ctx, a, j, c.Runs) })
	for _, id := range c.BrokerIDs() {
		all.Go(tasks, func() {
			for wait.Sleep(ctx, replicasEvery) {
				limited, cancel := wait.WithTimeout(ctx, replicasFresh)
				resp, err := logread.Broker(a.Requests, id).Request(limited, a.watchRequest())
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
	view.blocksWrites, view.blocksCommits = w.blockedIn(m)
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			if name := (partitionName{*cmp.Or(t.Topic, new(string)), p.Partition}); p.LeaderEpoch >= w.newest[name].LeaderEpoch {
				w.newest[name] = p
			}
			id := partitionID{t.TopicID, p.Partition}
			if w.factors[id] == 0 || len(p.ISR) == len(p.Replicas) {
				w.factors[id] = len(p.Replicas)
			}
			if len(p.ISR) < min(w.factors[id], len(p.Replicas)) {
				view.underReplicated++
			}
		}
	}
	w.views[broker] = view
	for _, v := range w.views {
		if now-v.at <= replicasFresh {
			view.underReplicated = max(view.underReplicated, v.underReplicated)
		}
	}
	report(view.underReplicated)
}

// Leader returns the newest leader of a partition that any broker knows, or -1.
func (w *ReplicaWatch) Leader(topic string, partition int32) int32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	if p, known := w.newest[partitionName{topic, partition}]; known {
		return p.Leader
	}
	return -1
}

// reportPartitions writes the changes of the scenario's partitions to the journal until the context ends. runs reports
// whether a broker's process does: its peers name it as a leader until its session is over.
func (w *ReplicaWatch) reportPartitions(ctx context.Context, a *Admin, j *journal.Journal, runs func(broker int32) bool) {
	reported := map[lin.Partition]journal.PartitionState{}
	session := time.Duration(a.scenario.Brokers.Settings.SessionTimeoutMillis) * time.Millisecond
	for wait.Sleep(ctx, replicasEvery) {
		j.Blocked(w.blocked(j.Now(), session))
		w.mu.Lock()
		newest := maps.Clone(w.newest)
		w.mu.Unlock()
		for name, p := range newest {
			at, state := a.partition(name.topic, name.index), journal.PartitionState{Led: runs(p.Leader), InSync: len(p.ISR)}
			state.Replicas, state.IsLeaderPreferred = len(p.Replicas), slices.Index(p.Replicas, p.Leader) == 0
			if was, known := reported[at]; at.Topic >= 0 && (!known || was != state) {
				reported[at] = state
				j.PartitionChanged(at, state)
			}
		}
	}
}
