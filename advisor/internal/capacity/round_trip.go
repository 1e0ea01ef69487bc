package capacity

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// RoundTripNote says so if the verdict of a drill turns on a round trip that the scenario does not state, and else returns "".
// r is a result of [Assess] with the same scenario and options. If the round trip could matter, the drill runs once more: a failure
// with the shortest round trip that was measured in a cloud, and a pass with the longest.
func RoundTripNote(l *lab.Lab, s *spec.Scenario, o Options, r *Result) string {
	varied := drill.InProduction(s)
	link := assumedLinkOf(varied)
	if link == nil || r.Drill == DiskSpace || r.LacksSpace() || r.Failure == UploadsBehind {
		return ""
	}
	assumed := link.Latency
	switch {
	case r.Status == Failed && mayPassIfNearer(r):
		link.Latency = link.measured.Least
	case r.Status == Passed && link.mayFailIfFarther(varied, o, r):
		link.Latency = link.measured.Most
	default:
		return ""
	}
	o.Seed, o.Drills, o.Timeline = r.Seed, []Drill{r.Drill}, slices.Concat(s.Timeline, o.Timeline)
	again, err := Assess(l, varied, o)
	if err != nil || l.Stopped() || again.Status() == r.Status {
		return ""
	}
	verbs := map[Status]string{Passed: "passes", Failed: "fails"}
	return fmt.Sprintf("The drill %q %s with the assumed round trip of %s %s, but %s with %s, which was also measured on AWS. "+
		"Measure yours with ping, and state half of it, as in --set cluster.network.%s.latency=%dus.",
		r.Title, verbs[r.Status], roundTripText(assumed), link.where, cmp.Or(verbs[again.Status()], "is undecided"),
		roundTripText(link.Latency), link.key, link.Latency.Microseconds())
}

func roundTripText(latency time.Duration) string {
	return fmt.Sprintf("%.2g ms", 2000*latency.Seconds())
}

// assumedLink is a link of a scenario whose latency is a default.
type assumedLink struct {
	*spec.Link
	key, where string
	measured   spec.LatencyRange
}

// assumedLinkOf returns the longest link of the cluster, or nil if the scenario states its delay.
func assumedLinkOf(s *spec.Scenario) *assumedLink {
	sameZone, crossZone := spec.CloudLatencies()
	link := assumedLink{Link: &s.Cluster.Network.SameZone, key: "same_zone", where: "within a zone", measured: sameZone}
	if len(s.Cluster.Zones) > 1 {
		link = assumedLink{Link: &s.Cluster.Network.CrossZone, key: "cross_zone", where: "between zones", measured: crossZone}
	}
	if !link.HasDefaultLatency() || link.P99 > 0 {
		return nil
	}
	return &link
}

// mayPassIfNearer does not rule out a saturated resource: a drill that fails with a full interface can pass with a shorter round trip.
func mayPassIfNearer(r *Result) bool { return r.Failure != Stops && r.Failure != DiskBehind }

// mayFailIfFarther is generous, because it only decides whether a repeat is worth its time.
func (link *assumedLink) mayFailIfFarther(s *spec.Scenario, o Options, r *Result) bool {
	slowdown := float64(link.measured.Most) / float64(link.Latency)
	if slowdown <= 1 {
		return false
	}
	factor := cmp.Or(o.Headroom, 1)
	if r.Drill == Growth {
		factor *= max(grownBy(s, Horizon), growthMin)
	}
	// A request with acks=all takes several round trips, and a lost zone leaves fewer connections.
	const busyShare = 0.2
	isBusy := factor*roundTripsNeeded(s)*2*link.measured.Most.Seconds() > busyShare
	mayBeTooSlow := o.MaxP99 > 0 && slowdown*r.P99Millis > 1000*o.MaxP99.Seconds()
	mayBeTooLong := r.Drill == Rebuild && slowdown*r.Seconds > cmp.Or(o.RebuildMax, RebuildMax).Seconds()
	return isBusy || mayBeTooSlow || mayBeTooLong
}

// roundTripsNeeded estimates how many round trips the busiest connection needs for one second of the load.
// A round trip moves one window, and at most one batch of a producer for each partition.
func roundTripsNeeded(s *spec.Scenario) float64 {
	b, brokers, load := &s.Cluster.Brokers.Settings, int64(len(brokersOf(s))), LoadOf(s)
	followerWindow := windowOf(b.SocketSendBufferBytes, b.ReplicaSocketReceiveBufferBytes)
	fetchers := max(brokers*(brokers-1)*b.ReplicaFetchers, 1)
	needed := (load.Stored - load.Written) / float64(fetchers) / followerWindow
	ofProducers, ofConsumers := make([]float64, len(s.Workload.Producers)), make([]float64, len(s.Workload.Consumers))
	for i := range s.Topics {
		t := &s.Topics[i]
		bytes, leaders := s.WrittenTo(t.Name).Bytes, min(t.Partitions, brokers)
		perPartition := bytes / float64(t.Partitions)
		needed = max(needed, perPartition/followerWindow)
		for j, p := range s.Workload.Producers {
			if p.Topic == t.Name || slices.Contains(p.Topics, t.Name) {
				ofProducers[j] += bytes / float64(p.Count*leaders) / windowOf(p.Settings.SendBufferBytes, b.SocketReceiveBufferBytes)
				needed = max(needed, ofProducers[j], perPartition/float64(p.Count*max(p.Settings.BatchSizeBytes, 1)))
			}
		}
		for j, c := range s.Workload.Consumers {
			if slices.Contains(c.Topics, t.Name) {
				connections := min(c.Count*leaders, t.Partitions)
				ofConsumers[j] += bytes / float64(connections) / windowOf(b.SocketSendBufferBytes, c.Settings.ReceiveBufferBytes)
				needed = max(needed, ofConsumers[j])
			}
		}
	}
	return needed
}

// windowOf returns the smallest of some socket buffers and of a usual request. A buffer of -1 sets no limit.
func windowOf(buffers ...int64) float64 {
	const requestBytes = 1 << 20
	window := int64(requestBytes)
	for _, bytes := range buffers {
		if bytes > 0 {
			window = min(window, bytes)
		}
	}
	return float64(window)
}
