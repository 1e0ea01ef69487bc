package loadtest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Watcher polls a cluster for the leaders and ISRs of some topics, and for the offsets that lag is computed from. It
// keeps what it last learned while the cluster does not respond.
type Watcher struct {
	client  *kgo.Client // nil without options, and if they are invalid, which the test's own clients report
	stop    context.CancelFunc
	polling sync.WaitGroup

	mu        sync.Mutex
	topics    map[string]*watchedTopic
	committed map[string]kadm.OffsetResponses // by group
	states    States
}

type watchedTopic struct {
	id      [16]byte
	offsets map[int32]Offsets // nil unless they are wanted
	epochs  map[int32]int32
}

// Offsets are those of one partition.
type Offsets struct{ Start, End, Committed int64 }

// States are the changes of partitions and brokers, by name.
type States struct {
	Partitions map[string][]State `json:"partitions"`
	Brokers    map[string][]State `json:"brokers"`
}

// State is what the metadata has said from a time on.
type State struct {
	From     time.Time `json:"from"`
	Leader   int32     `json:"leader"` // negative for a partition without one, and for a broker that is not listed
	ISR      []int32   `json:"isr,omitempty"`
	Replicas int       `json:"replicas,omitempty"`
	// IsPreferred is set if the leader is the partition's first replica.
	IsPreferred bool `json:"is_preferred,omitempty"`
}

const (
	metadataEvery = 500 * time.Millisecond
	offsetsEvery  = time.Second
	// pollTimeout is short, so that a frozen broker does not hide what the others know.
	pollTimeout = time.Second
	// statesMax bounds the changes that are kept of one partition or broker.
	statesMax = 1000
)

// NewWatcher starts one, which Stop must end.
func NewWatcher(connection []kgo.Opt) *Watcher {
	ctx, stop := context.WithCancel(context.Background())
	w := &Watcher{stop: stop, topics: map[string]*watchedTopic{}, committed: map[string]kadm.OffsetResponses{}, states: newStates()}
	if connection == nil {
		return w
	}
	client, err := kgo.NewClient(slices.Concat(connection, []kgo.Opt{kgo.MetadataMinAge(metadataEvery)})...)
	if err == nil {
		w.client = client
		w.polling.Go(func() { repeat(ctx, metadataEvery, w.refreshMetadata) })
		w.polling.Go(func() { repeat(ctx, offsetsEvery, w.RefreshOffsets) })
	}
	return w
}

func newStates() States { return States{map[string][]State{}, map[string][]State{}} }

func repeat(ctx context.Context, every time.Duration, poll func(context.Context)) {
	next := time.NewTimer(every / 10) // the first topic is named at once
	defer next.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-next.C:
		}
		next.Reset(every)
		poll(ctx)
	}
}

// Watch adds a topic.
func (w *Watcher) Watch(topic string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.topics[topic] = &watchedTopic{epochs: map[int32]int32{}}
}

// WatchOffsets adds the offsets of a watched topic.
func (w *Watcher) WatchOffsets(topic string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if t := w.topics[topic]; t != nil && t.offsets == nil {
		t.offsets = map[int32]Offsets{}
	}
}

// WatchGroup adds the committed offsets of a group.
func (w *Watcher) WatchGroup(group string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.committed[group] == nil {
		w.committed[group] = kadm.OffsetResponses{}
	}
}

// Forget removes a topic. Its states stay.
func (w *Watcher) Forget(topic string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.topics, topic)
}

// TopicID returns the first id that a topic had, or zero.
func (w *Watcher) TopicID(topic string) (id [16]byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if t := w.topics[topic]; t != nil {
		id = t.id
	}
	return id
}

// Offsets returns those of a topic's partitions, with what a group has committed.
func (w *Watcher) Offsets(topic, group string) map[int32]Offsets {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := map[int32]Offsets{}
	if t := w.topics[topic]; t != nil {
		maps.Copy(all, t.offsets)
	}
	for number, o := range all {
		o.Committed = noPosition
		if committed, has := w.committed[group].Lookup(topic, number); has && committed.Err == nil {
			o.Committed = max(committed.At, noPosition)
		}
		all[number] = o
	}
	return all
}

// Stop ends the polling, and returns the changes that it has seen.
func (w *Watcher) Stop() States {
	w.stop()
	w.polling.Wait()
	if w.client != nil {
		w.client.Close()
	}
	return w.states
}

func (w *Watcher) refreshMetadata(ctx context.Context) {
	request := kmsg.NewPtrMetadataRequest()
	w.mu.Lock()
	for name := range w.topics {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	w.mu.Unlock()
	if len(request.Topics) == 0 { // which would ask for all
		return
	}
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	if response, err := request.RequestWith(ctx, w.client); err == nil {
		w.noteMetadata(response, time.Now())
	}
}

func (w *Watcher) noteMetadata(response *kmsg.MetadataResponse, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if slices.ContainsFunc(response.Topics, w.isStale) {
		return
	}
	for _, topic := range response.Topics {
		t := w.watched(topic)
		if t == nil {
			continue
		}
		if t.id == [16]byte{} {
			t.id = topic.TopicID
		}
		for _, p := range topic.Partitions {
			t.epochs[p.Partition] = p.LeaderEpoch
			state := State{From: now, Leader: p.Leader, ISR: slices.Sorted(slices.Values(p.ISR)), Replicas: len(p.Replicas)}
			state.IsPreferred = len(p.Replicas) > 0 && p.Replicas[0] == p.Leader
			noteState(w.states.Partitions, PartitionName(*topic.Topic, p.Partition), state)
		}
	}
	listed := map[string]bool{}
	for _, b := range response.Brokers {
		listed[brokerName(b.NodeID)] = true
		noteState(w.states.Brokers, brokerName(b.NodeID), State{From: now, Leader: b.NodeID})
	}
	for name := range w.states.Brokers {
		if !listed[name] {
			noteState(w.states.Brokers, name, State{From: now, Leader: -1})
		}
	}
}

func (w *Watcher) watched(topic kmsg.MetadataResponseTopic) *watchedTopic {
	if topic.Topic == nil || topic.ErrorCode != 0 {
		return nil
	}
	return w.topics[*topic.Topic]
}

// isStale recognizes the response of a broker that is cut off from the controller.
func (w *Watcher) isStale(topic kmsg.MetadataResponseTopic) bool {
	t := w.watched(topic)
	return t != nil && t.id == topic.TopicID && slices.ContainsFunc(topic.Partitions, func(p kmsg.MetadataResponseTopicPartition) bool {
		return p.LeaderEpoch >= 0 && p.LeaderEpoch < t.epochs[p.Partition]
	})
}

func brokerName(id int32) string { return fmt.Sprintf("broker-%d", id) }

func noteState(all map[string][]State, name string, s State) {
	list := all[name]
	if len(list) > 0 {
		last := &list[len(list)-1]
		hasSameLeader := last.Leader == s.Leader && last.IsPreferred == s.IsPreferred
		if hasSameLeader && last.Replicas == s.Replicas && slices.Equal(last.ISR, s.ISR) {
			return
		}
	}
	all[name] = append(list[:min(len(list), statesMax-1)], s)
}

// RefreshOffsets asks for the offsets now.
func (w *Watcher) RefreshOffsets(ctx context.Context) {
	var topics []string
	w.mu.Lock()
	for name, t := range w.topics {
		if t.offsets != nil {
			topics = append(topics, name)
		}
	}
	groups := slices.Collect(maps.Keys(w.committed))
	w.mu.Unlock()
	if len(topics) == 0 || w.client == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	// A response that has errors still has the offsets of the other brokers.
	admin := kadm.NewClient(w.client)
	var starts, ends kadm.ListedOffsets
	var committed kadm.FetchOffsetsResponses
	var requests sync.WaitGroup
	requests.Go(func() { starts, _ = admin.ListStartOffsets(ctx, topics...) })
	requests.Go(func() { ends, _ = admin.ListEndOffsets(ctx, topics...) })
	requests.Go(func() { committed = admin.FetchManyOffsets(ctx, groups...) })
	requests.Wait()

	w.mu.Lock()
	defer w.mu.Unlock()
	ends.Each(func(end kadm.ListedOffset) {
		start, has := starts.Lookup(end.Topic, end.Partition)
		if t := w.topics[end.Topic]; t != nil && t.offsets != nil && has && start.Err == nil && end.Err == nil {
			t.offsets[end.Partition] = Offsets{Start: start.Offset, End: end.Offset}
		}
	})
	for group, response := range committed {
		if response.Err == nil && response.Fetched != nil {
			w.committed[group] = response.Fetched
		}
	}
}
