package simcluster

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/footprint"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
)

// This file turns new_clients, and the writes that roll segments, into the growth of each broker's footprint.

const (
	chargeEvery = 2 * time.Millisecond
	// requestsPerConnection are ApiVersions, and one request such as Metadata or InitProducerId.
	requestsPerConnection = 2
)

// liveBrokers share the connections of new clients.
func (l *limits) liveBrokers() float64 {
	live := 0
	for _, id := range l.cluster.Brokers {
		if l.cluster.World.Machine(id) != nil {
			live++
		}
	}
	return float64(max(live, 1))
}

// chargeNewClients lets the brokers work for the connections of the next interval.
func (l *limits) chargeNewClients(at time.Duration) {
	var connections float64
	for i := range l.makers {
		if m := &l.makers[i]; m.From <= at && at < m.To {
			connections += m.PerSecond * float64(m.Connections) * chargeEvery.Seconds() / l.liveBrokers()
		}
	}
	for i := range l.brokers {
		b := &l.brokers[i]
		b.unpaid += connections
		whole := int64(b.unpaid)
		b.unpaid -= float64(whole)
		if whole > 0 && l.cluster.World.State(b.host) == sim.Running {
			l.cluster.World.ChargeVisits(b.host, sim.Visits{Connections: whole, Requests: whole * requestsPerConnection})
		}
	}
}

// leakOf returns the connections that a client's process leaks to each broker. They end with the process.
func (l *limits) leakOf(id netsim.HostID, at time.Duration) (g footprint.Growth, leaks bool) {
	c, h := l.cluster, &l.cluster.Hosts[id]
	i := slices.IndexFunc(l.makers, func(m spec.ClientMaker) bool {
		return m.Leak && m.Entry == h.Entry && (h.Role == RoleProducer && m.Producer != nil || h.Role == RoleConsumer && m.Producer == nil)
	})
	if i < 0 || h.Spare || slices.Contains(c.DownForGood, id) {
		return g, false
	}
	m := &l.makers[i]
	g = footprint.Growth{Kind: footprint.Connection, Owner: m.Name, Sources: 1, From: m.From, To: m.To, Lifetime: footprint.Forever}
	g.PerSecond = m.PerSecond * float64(m.Connections) / float64(m.Count) / l.liveBrokers()
	if c.World.Machine(id) == nil {
		g.From = max(g.From, at)
	} else if started := c.World.StartedAt(id); started >= history.Origin {
		g.From = max(g.From, started.Sub(history.Origin))
	}
	return g, true
}

func (l *limits) leakedBy(id netsim.HostID, at time.Duration) int64 {
	if g, leaks := l.leakOf(id, at); leaks {
		return int64(g.CountAt(min(at, l.cluster.Plan.Duration)))
	}
	return 0
}

// leaks returns those of all processes.
func (l *limits) leaks(at time.Duration) (all []footprint.Growth) {
	if len(l.makers) == 0 {
		return nil
	}
	for _, id := range slices.Concat(l.cluster.Producers, l.cluster.Consumers) {
		g, leaks := l.leakOf(id, at)
		if last := len(all) - 1; leaks && last >= 0 && all[last].Owner == g.Owner && all[last].From == g.From {
			all[last].Sources++
		} else if leaks {
			all = append(all, g)
		}
	}
	return all
}

// setGrowths adds to the leaked connections what new clients leave in a broker's partitions. Producer ids belong to the logs,
// so a restart brings them back, as Kafka's snapshots do.
func (l *limits) setGrowths(b *limitedBroker, leaks []footprint.Growth, logs []*log.Log) {
	s := &l.cluster.Hosts[b.host].machine.Settings
	b.now.Growths = slices.Clip(leaks)
	for i := range l.makers {
		m := &l.makers[i]
		replicas, share := l.shareOf(m, logs)
		g := footprint.Growth{Owner: m.Name, Sources: 1, From: m.From, To: m.To, Lifetime: footprint.Forever}
		switch {
		case m.Producer != nil && m.Producer.Settings.EnableIdempotence:
			g.Kind, g.PerSecond = footprint.ProducerID, m.PerSecond*share
			// The heap must hold the peak, which comes just before a check.
			g.Lifetime = time.Duration(s.ProducerIDExpirationMillis+s.ProducerIDExpirationCheckIntervalMillis) * time.Millisecond
		case m.Producer == nil && m.Leak:
			g.Kind, g.PerSecond = footprint.SessionPartition, m.PerSecond*float64(replicas)
			b.now.SessionPartitionsMax = max(b.now.SessionPartitionsMax, s.MaxIncrementalFetchSessionCacheSlots*replicas)
		default:
			continue
		}
		b.now.Growths = append(b.now.Growths, g)
	}
}

// shareOf returns how many of some logs belong to an entry's topics, and which share of the entry's records they get.
func (l *limits) shareOf(m *spec.ClientMaker, logs []*log.Log) (replicas int64, share float64) {
	bounds := []int64{0}
	if m.Producer != nil {
		bounds = append(bounds, m.Producer.PartitionBounds()...)
	}
	for _, one := range logs {
		p := one.Partition()
		if !slices.Contains(m.Topics, p.Topic) {
			continue
		}
		replicas++
		if int(p.Index)+1 < len(bounds) {
			share += float64(bounds[p.Index+1]-bounds[p.Index]) / 1e6
		} else {
			share += 1 / float64(max(l.cluster.History.Topics[l.cluster.indexOf[p.Topic]].Existing, 1))
		}
	}
	return replicas, share / float64(len(m.Topics))
}

func (l *limits) noteNewLogs(b *limitedBroker, logs []*log.Log) {
	if l.cluster.Plan.Brokers.OpenFiles == 0 {
		return
	}
	for _, one := range logs {
		if _, known := b.firstEnds[one.Partition()]; !known {
			b.firstEnds[one.Partition()] = one.EndOffset()
		}
	}
}

// segmentGrowths continues the run's writes until retention deletes as many segments as they roll. It needs the key open_files:
// many scenarios have tiny segments only to show in a minute what takes days.
func (l *limits) segmentGrowths(b *limitedBroker) (all []footprint.Growth) {
	node, seconds := l.cluster.Node(b.host), b.last.At.Seconds()
	if node == nil || seconds == 0 {
		return nil
	}
	for _, one := range node.Logs().Logs() {
		first, known := b.firstEnds[one.Partition()]
		topic := l.cluster.Plan.FullSize.Topic(one.Partition().Topic)
		if !known || one.EndOffset() <= first || topic == nil || one.Config().CleanupPolicy.Has(config.CleanupCompact) {
			continue
		}
		settings := one.Config()
		records := float64(one.EndOffset()-first) / seconds
		if scale := l.cluster.Plan.Modelled.Scale; scale > 1 {
			settings, records = &topic.Settings, records*float64(scale)
		}
		held := max(one.EndOffset()-one.LocalStartOffset(), 1)
		writes := footprint.Writes{Records: records, Bytes: records * float64(one.Size()) / float64(held)}
		g := writes.SegmentGrowth(settings, one.SegmentCount())
		g.Owner, g.From = topic.Name, b.last.At
		all = append(all, g)
	}
	return all
}
