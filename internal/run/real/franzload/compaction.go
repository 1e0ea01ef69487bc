package franzload

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/internal/run/real/realadmin"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// sighting is when and by whom a record was served, as its reader's client knows it.
// It travels in the record's context.
type sighting struct{}

// sightings watches what a reader's client fetches, for the judge of compaction:
// franz-go hands records out long after it was given them.
type sightings struct {
	workload *load.Workload
	mu       sync.Mutex
	client   *kgo.Client
	longest  time.Duration // of the fetches so far
	leaders  map[lin.Partition]leadership
	strange  int64 // a replica that is none of those seen before or later
}

// leadership is who leads a partition as far as a client knows, and when it was
// first seen to know it. Its epochs only grow: what it knew then and knows now it
// has known all the time.
type leadership struct {
	replica     int64
	sinceMillis int64
}

func newSightings(w *load.Workload) *sightings {
	return &sightings{workload: w, leaders: map[lin.Partition]leadership{}}
}

// OnNewClient implements kgo.HookNewClient.
func (s *sightings) OnNewClient(cl *kgo.Client) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.client = cl
}

const fetchKey = 1

// OnBrokerE2E implements kgo.HookBrokerE2E; it comes before what an answer holds.
func (s *sightings) OnBrokerE2E(_ kgo.BrokerMetadata, key int16, e2e kgo.BrokerE2E) {
	if key != fetchKey {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.longest = max(s.longest, e2e.DurationE2E())
}

// OnFetchRecordBuffered implements kgo.HookFetchRecordBuffered.
func (s *sightings) OnFetchRecordBuffered(r *kgo.Record) {
	topic := s.workload.Topic(r.Topic)
	if topic < 0 || !s.workload.Plan.Topics[topic].Compacted() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	at := lin.Partition{Topic: topic, Index: r.Partition}
	now := s.workload.Journal.Now()
	seen := lin.Seen{AskedMillis: (now - s.longest).Milliseconds(), FetchedMillis: now.Milliseconds()}
	leader, epoch, err := s.client.PartitionLeader(r.Topic, r.Partition)
	replica := replicaOf(leader, epoch)
	known, ok := s.leaders[at]
	if err == nil && (!ok || known.replica != replica) {
		known = leadership{replica, seen.FetchedMillis}
		s.leaders[at] = known
	}
	// Whoever led when the request was sent leads now, or it is unknown who answered.
	if seen.Replica = replica; err != nil || known.sinceMillis >= seen.AskedMillis {
		s.strange--
		seen.Replica = s.strange
	}
	r.Context = context.WithValue(context.Background(), sighting{}, seen)
}

// replicaOf identifies one leader during one epoch.
func replicaOf(leader, epoch int32) int64 { return int64(epoch)<<32 | int64(uint32(leader)) }

// seenOf is where a record comes from.
func seenOf(r *kgo.Record) (seen lin.Seen) {
	if r.Context != nil {
		seen, _ = r.Context.Value(sighting{}).(lin.Seen)
	}
	return seen
}

// ReadCompacted reads the compacted topics along with the load, until the context ends: it sees what the final read
// will not find any more.
func (l *Library) ReadCompacted(ctx context.Context) error {
	var topics []string
	for i := range l.Plan.Topics {
		if t := &l.Plan.Topics[i]; t.Compacted() {
			topics = append(topics, t.Name)
		}
	}
	if len(topics) == 0 {
		return nil
	}
	cl, err := l.reader(realadmin.ObserverID, kgo.ConsumeTopics(topics...), kgo.MetadataMaxAge(time.Second),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	if err != nil {
		return err
	}
	for reader := l.Journal.NewObserver(); ctx.Err() == nil; {
		l.record(reader, cl.PollFetches(ctx))
	}
	return nil
}
