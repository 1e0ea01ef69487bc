package runner

import (
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/explain/cause"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Watched is what a run under [Options.Watch] has measured.
type Watched struct {
	// Samples has one sample for each second. The first is that of the scenario's time zero.
	Samples []Sample
	// Usage has each limited resource of each broker. The use of a disk counts writes when they enter the page cache, and can exceed 100.
	Usage []reports.Utilisation
	// Ended is set if the watcher has ended the run.
	Ended bool
}

// Sample is how far each kind of work is behind at one instant. In a scale model, records and bytes are the model's.
type Sample struct {
	// Acked and Failed count records since the start.
	Acked, Failed int64
	// ProducerDelay is the age of the oldest record that is due, has no outcome, and has not been retried.
	ProducerDelay time.Duration
	// Unread counts the records that each consumer group has still to read, once the group has started.
	Unread map[string]int64
	// FollowerBytes is what the followers in the ISR have still to copy, and MissingBytes the same for all other replicas.
	FollowerBytes, MissingBytes int64
	// PendingUploadBytes is the closed segments that the leaders of tiered topics have not uploaded.
	PendingUploadBytes int64
	// UnderReplicated counts partitions, and Unavailable those without a leader or with an ISR below min.insync.replicas.
	UnderReplicated, Unavailable int
	// ClientCrossZoneBytes and NodeCrossZoneBytes have crossed zones since the start: to or from a client, and between nodes.
	ClientCrossZoneBytes, NodeCrossZoneBytes int64
	// Latencies counts the records that were acknowledged in the last second, by their latency in microseconds.
	// A latency counts from when the record was due, and is rounded up by at most 3 %.
	Latencies map[int64]int64
	// DiskBytes is the used space of each broker's disk, by the broker's id.
	DiskBytes map[int32]int64
}

// watcher collects the samples of a run.
type watcher struct {
	Watched
	latencies map[int64]int64
}

func (w *watcher) countAck(now clock.Instant, b *client.Batch) {
	const keptBits = 6
	for _, due := range b.Intended {
		micros := max(now.Sub(due.At).Microseconds(), 1)
		dropped := max(0, math.Ilogb(float64(micros))+1-keptBits)
		w.latencies[micros|(1<<dropped-1)] += int64(due.Count)
	}
}

// watch takes a sample, and asks the watcher whether the run goes on.
func (r *run) watch(now clock.Instant, health metric.Health) {
	w, counts := r.watcher, &r.History.Counts
	s := Sample{
		Acked: counts.Acked, Failed: counts.Failed + counts.Unknown + counts.Dropped, ProducerDelay: r.producerDelay(now),
		Unread: map[string]int64{}, UnderReplicated: health.UnderReplicated, Unavailable: health.UnderMinISR, Latencies: w.latencies,
	}
	w.latencies, s.DiskBytes = map[int64]int64{}, map[int32]int64{}
	for _, host := range r.Brokers {
		s.DiskBytes[r.Hosts[host].NodeID] = r.World.Disk(host).UsedBytes()
	}
	for _, g := range r.History.Groups {
		s.Unread[g.Name], _, _ = r.History.Lag(g)
	}
	for t := range r.History.Topics {
		for p := range r.History.Topics[t].Partitions {
			if leader := r.Leader(history.At(t, p)); leader != nil {
				r.addUncopied(&s, leader)
			} else {
				s.Unavailable++
			}
		}
	}
	for host, bytes := range r.recorder.CrossZone {
		if r.Hosts[host].Role.IsNode() {
			s.NodeCrossZoneBytes += bytes
		} else {
			s.ClientCrossZoneBytes += bytes
		}
	}
	w.Samples = append(w.Samples, s)
	w.Ended = w.Ended || !r.options.Watch(w.Samples)
}

func (r *run) producerDelay(now clock.Instant) time.Duration {
	oldest := now
	for _, p := range r.LivingProducers() {
		if state, due := p.Blocked(now); state != client.WaitNothing {
			oldest = min(oldest, due)
		}
		for _, b := range p.Undecided() {
			if len(b.Intended) > 0 && b.Attempts <= 1 { // if a batch that is retried holds others up, those count
				oldest = min(oldest, b.Intended[0].At)
			}
		}
	}
	return now.Sub(oldest)
}

// addUncopied goes by offsets, because each replica deletes its old segments at a time of its own.
func (r *run) addUncopied(s *Sample, leader *partition.Partition) {
	start, end := leader.Log().LocalStartOffset(), leader.EndOffset() // a follower skips what is only in the object store
	if leader.Log().Config().Tiering.Enabled {
		s.PendingUploadBytes += leader.Log().Remote().Usage().LagBytes
	}
	for _, id := range leader.Replicas() {
		copied := start
		if host, known := r.Broker(id); known && r.Node(host) != nil && r.Node(host).Partitions() != nil {
			if replica := r.Node(host).Partitions().Get(leader.Key()); replica != nil {
				copied = min(max(replica.EndOffset(), start), end)
			}
		}
		bytes := int64(float64(leader.Log().Size()) * float64(end-copied) / float64(max(end-start, 1)))
		if slices.Contains(leader.ISR(), id) {
			s.FollowerBytes += bytes
		} else {
			s.MissingBytes += bytes
		}
	}
}

// watched follows the end of the recording.
func (r *run) watched() *Watched {
	if r.watcher == nil {
		return nil
	}
	r.watcher.Usage = cause.BrokerUsage(r.Cluster, r.recorder)
	return &r.watcher.Watched
}
