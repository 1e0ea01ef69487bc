package simcluster

import (
	"cmp"
	"math"
	"time"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/footprint"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
)

const (
	// openFilesDefault is the least that Kafka's operations guide recommends.
	openFilesDefault = 100_000
	// checkpointEvery is replica.high.watermark.checkpoint.interval.ms. Kafka then opens a file, and halts if it cannot.
	checkpointEvery = 5 * time.Second
	// The brokers are measured often only if the scenario has a limit of its own or new_clients.
	measureSeldom, measureOften = time.Second, 100 * time.Millisecond
	// measureAtStart keeps a broker that restarts into a full heap from serving clients until the next measurement.
	measureAtStart = 10 * time.Millisecond
)

// limits measures the brokers' heaps, open files and connections, and makes a broker that runs out behave as Kafka does.
type limits struct {
	cluster *Cluster
	makers  []spec.ClientMaker
	brokers []limitedBroker // in the order of Cluster.Brokers
	isTight bool

	next, nextMeasurement clock.Instant
}

type limitedBroker struct {
	host netsim.HostID
	now  Sample
	// last is the newest sample of the broker at work within the scenario's duration. Projections start from it.
	last    Sample
	peak    footprint.Amounts
	reached *Shortage // the first one

	accepted   map[netsim.HostID]int64 // connections by their dialer; only looked up
	filesUntil clock.Instant           // when the broker last had a file to spare
	firstEnds  map[log.Partition]int64 // the end offsets when the logs were first seen; only looked up
	// unpaid is the fraction of a new connection that the broker has not yet worked for.
	unpaid float64
}

// Sample is a broker's use at a time of the scenario.
type Sample struct {
	footprint.Broker
	footprint.Use
	At time.Duration
}

func newLimits(c *Cluster) *limits {
	full := c.Plan.FullSize // a scale model divides neither the clients nor the heap
	l := &limits{cluster: c, makers: full.Workload.ClientMakers(full.Duration), next: history.Origin}
	l.isTight = len(l.makers) > 0 || full.Brokers.OpenFiles > 0 || full.Brokers.LimitsConnections()
	for _, id := range c.Brokers {
		b := limitedBroker{host: id, accepted: map[netsim.HostID]int64{}, firstEnds: map[log.Partition]int64{}, filesUntil: history.Origin}
		b.now.Broker = emptyBroker(c.Hosts[id].machine, cmp.Or(full.Brokers.OpenFiles, openFilesDefault))
		l.brokers = append(l.brokers, b)
	}
	return l
}

func emptyBroker(m *spec.Machine, openFiles int64) footprint.Broker {
	s := &m.Settings
	b := footprint.Broker{TLS: m.TLS, CleanerBytes: s.LogCleanerDedupeBufferBytes}
	b.Limits = footprint.Amounts{int64(m.Heap), openFiles, s.MaxConnections, s.MaxConnectionsPerIP}
	for r := range footprint.Resources {
		ofJVM := r == footprint.Heap || r == footprint.OpenFiles // brokerd has no fixed heap, and closes the files that it does not need
		if b.Limits[r] == math.MaxInt32 || ofJVM && !s.Behavior.IsKafka() {
			b.Limits[r] = footprint.Unlimited
		}
	}
	return b
}

// Next implements sim.Timeline.
func (l *limits) Next() clock.Instant { return l.next }

// Act implements sim.Timeline.
func (l *limits) Act(now clock.Instant, w *sim.World) {
	if now >= l.nextMeasurement {
		l.nextMeasurement = now.Add(measureSeldom)
		if l.isTight {
			l.nextMeasurement = now.Add(measureOften)
			l.countConnections()
		}
		l.measureAll(now)
	}
	if now == history.Origin && l.isTight {
		for i := range l.brokers {
			w.Network().SetAdmission(l.brokers[i].host, func(from netsim.HostID) netsim.Admission { return l.admit(&l.brokers[i], from) })
		}
	}
	l.next = l.nextMeasurement
	if at := now.Sub(history.Origin); len(l.makers) > 0 && at < l.cluster.Plan.Duration {
		l.chargeNewClients(at)
		l.next = now.Add(chargeEvery)
	}
}

// countConnections leaves out the simulator's own clients.
func (l *limits) countConnections() {
	for i := range l.brokers {
		b := &l.brokers[i]
		clear(b.accepted)
		b.now.Broker.Held[footprint.Connection], b.now.BusiestAddress = 0, 0
	}
	c := l.cluster
	c.World.Network().VisitAccepted(func(from, to netsim.HostID) {
		if c.Hosts[to].Role == RoleBroker && !c.Hosts[from].Role.IsTool() {
			b := &l.brokers[to-c.Brokers[0]]
			b.accepted[from]++
			b.now.Broker.Held[footprint.Connection]++
			b.now.BusiestAddress = max(b.now.BusiestAddress, b.accepted[from])
		}
	})
}

func (l *limits) measureAll(now clock.Instant) {
	c, at := l.cluster, now.Sub(history.Origin)
	leaks := l.leaks(at)
	for i := range l.brokers {
		b := &l.brokers[i]
		node := c.Node(b.host)
		isStarting := c.World.Launching(b.host) || node != nil && !node.Ready()
		if isStarting && b.reached != nil && b.reached.Resource == footprint.Heap {
			l.nextMeasurement = now.Add(measureAtStart)
		}
		if node == nil {
			b.filesUntil = now
			continue
		}
		f, held := node.Footprint(), &b.now.Broker.Held
		held[footprint.ProducerID], held[footprint.SessionPartition] = int64(f.ProducerIDs), int64(f.SessionPartitions)
		held[footprint.Partition], held[footprint.Segment] = int64(f.Partitions), int64(f.Segments)
		if !l.isTight {
			held[footprint.Connection] = int64(f.Connections)
		}
		l.setGrowths(b, leaks, node.Logs().Logs())
		b.now.At, b.now.Use = at, b.now.UseAt(min(at, c.Plan.Duration))
		for r := range footprint.Resources {
			b.record(&b.now, r)
		}
		if at <= c.Plan.Duration && node.Ready() {
			b.last = b.now
			l.noteNewLogs(b, node.Logs().Logs())
		}
		if c.World.State(b.host) == sim.Running {
			l.enforce(now, b)
		}
	}
}

// record reports whether a resource has run out.
func (b *limitedBroker) record(s *Sample, r footprint.Resource) bool {
	b.peak[r] = max(b.peak[r], s.Wanted[r])
	exceeds := s.Exceeds(&s.Use, r)
	if exceeds && b.reached == nil {
		b.reached = &Shortage{Host: b.host, Resource: r, Sample: *s}
	}
	return exceeds
}

func (l *limits) enforce(now clock.Instant, b *limitedBroker) {
	w, s := l.cluster.World, &b.now
	if s.Wanted[footprint.OpenFiles] < s.Limits[footprint.OpenFiles] || b.reached == nil {
		b.filesUntil = now
	}
	switch {
	case s.Exceeds(&s.Use, footprint.Heap):
		w.Halt(b.host, "java.lang.OutOfMemoryError: Java heap space")
	case now.Sub(b.filesUntil) >= checkpointEvery:
		w.Halt(b.host, "its log directory failed: Too many open files")
	default:
		m := l.cluster.Hosts[b.host].machine
		pause := s.FullCollection(&s.Use, m.Cores) * 100 / time.Duration(m.CPUSpeed)
		w.SetHeapPressure(b.host, sim.HeapPressure{FreeBytes: max(s.FreeHeap(&s.Use), 1), Pause: pause})
	}
}

// admit decides about a simulated connection. Kafka closes one that exceeds the limit of its address. At its other limits
// it stops accepting, except that max.connections spares the listener of the other brokers (KIP-402).
func (l *limits) admit(b *limitedBroker, from netsim.HostID) netsim.Admission {
	role := l.cluster.Hosts[from].Role
	if role.IsTool() {
		return netsim.Admitted
	}
	with := b.now
	with.Broker.Held[footprint.Connection]++
	with.Use = with.UseAt(min(with.At, l.cluster.Plan.Duration))
	with.Wanted[footprint.ConnectionsPerIP] = b.accepted[from] + l.leakedBy(from, with.At) + 1
	switch {
	case !role.IsNode() && b.record(&with, footprint.Connections), b.record(&with, footprint.OpenFiles):
		return netsim.Ignored
	case b.record(&with, footprint.ConnectionsPerIP):
		return netsim.Rejected
	}
	b.now = with
	b.accepted[from]++
	return netsim.Admitted
}
