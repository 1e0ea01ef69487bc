package simcluster

import (
	"cmp"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/crosscluster"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Mirror connects the processes of a mirror to its two clusters. It implements client.MirrorObserver.
type Mirror struct {
	*plan.Mirror
	Host  netsim.HostID
	State *client.MirrorState

	joint                *Joint
	source, target, site *Cluster
	newest               *client.Mirror // dead or alive
	copy                 crosscluster.Copy
}

func newMirror(j *Joint, p *plan.Mirror, host netsim.HostID) *Mirror {
	return &Mirror{
		Mirror: p, Host: host, State: client.NewMirrorState(), joint: j,
		source: j.Clusters[p.Source.Number], target: j.Clusters[p.Target.Number], site: j.Clusters[p.Site.Number],
	}
}

func (m *Mirror) hostConfig() sim.HostConfig {
	return sim.HostConfig{Boot: m.boot, StartTime: sim.StartTime(m.StartTime), RestartAfterExit: plan.RestartAfterExit}
}

func (m *Mirror) boot(info sim.BootInfo) edge.Machine {
	host := &m.site.Hosts[m.Host]
	cfg := client.MirrorConfig{
		Identity: client.Identity{
			Name: m.Name, Seed: info.Seed, Boot: info.Number, Bootstrap: m.source.bootstrap(host), LongRunning: m.StartAt == nil && info.Number == 1,
		},
		Target: m.target.bootstrap(host), Settings: m.Settings, Consumer: m.Consumer, Producer: m.Producer,
		FirstProducer: int32(len(m.target.producers) + m.Number*client.MirrorTasksMax), Start: history.JoinAt,
		Earliest: func(p client.TopicPartition) int64 { return m.Tracked().Earliest(at(p)) }, WrittenAt: m.writtenAt,
		Topics: m.topics(), Groups: m.groups(), Variety: m.variety(), State: m.State, Observer: m, Bug: m.joint.Bug,
	}
	if m.StartAt != nil {
		cfg.Start = history.Origin.Add(*m.StartAt)
	}
	m.newest = client.NewMirror(cfg, m.newest)
	for _, first := range m.newest.NextBatchIDs() {
		if info.Number > 1 {
			m.target.History.Checkers.Log.Current().Restarted(lin.BatchID(first))
		}
	}
	return m.newest
}

func (m *Mirror) writtenAt(p client.TopicPartition, offset int64) clock.Instant {
	millis := m.source.predictor.preloaded.Of(p.Topic, p.Partition).Timestamp(offset) - int64(startOfTime)
	return clock.Instant(time.Duration(millis) * time.Millisecond)
}

func (m *Mirror) topics() (list []client.MirroredTopic) {
	for _, t := range m.Topics {
		source := &m.Source.Topics[t.Source]
		topic := client.MirroredTopic{
			Source: m.source.topic(source.Name), Copy: m.target.topic(m.Target.Topics[t.Copy].Name),
			Partitions: int32(m.Source.PartitionsEver(source)),
		}
		if source.CreatedAt > 0 {
			topic.CreatedAt = history.Origin.Add(source.CreatedAt)
		}
		list = append(list, topic)
	}
	return list
}

func (m *Mirror) groups() (list []client.MirroredGroup) {
	for _, g := range m.source.History.Groups {
		if g.Share || !m.Settings.Translates(g.Name) {
			continue
		}
		group := client.MirroredGroup{Name: g.Name}
		for _, t := range m.Topics {
			if g.Subscribed[t.Source] && g.Presence.Begun(history.Origin) {
				group.Reads = append(group.Reads, t.Source)
			}
		}
		list = append(list, group)
	}
	return list
}

// variety makes the copies of a mirror that compresses as compressible as the records of the source's first producer that says so.
func (m *Mirror) variety() client.Variety {
	for i := range m.Source.Workload.Producers {
		if share := m.Source.Workload.Producers[i].Compressibility; share != nil && m.Producer.Compression != 0 {
			return client.Compressible(int(*share+5_000) / 10_000)
		}
	}
	return 0
}

// mirrorTopics are the topics that mirrors keep for themselves in a cluster. They have no more replicas than there are brokers.
func (c *Cluster) mirrorTopics() (list []client.NewTopic) {
	if c.Joint == nil {
		return nil
	}
	brokers := int64(len(c.Brokers) - len(c.Plan.Brokers.Added))
	add := func(in *Cluster, name string, replicas int64) {
		if in == c && !slices.ContainsFunc(list, func(t client.NewTopic) bool { return t.Name == name }) {
			list = append(list, client.NewTopic{Name: name, Partitions: 1, ReplicationFactor: int16(min(cmp.Or(replicas, -1), brokers))})
		}
	}
	for _, m := range c.Joint.Mirrors {
		s, ofSyncs := &m.Settings, m.source
		if s.SyncsOnTarget {
			ofSyncs = m.target
		}
		names := client.MirrorTopicsOf(s.Flow, s.SyncsOnTarget)
		add(m.target, names.Positions, s.PositionReplicas)
		add(m.target, names.Checkpoints, s.CheckpointReplicas)
		add(ofSyncs, names.Syncs, s.SyncReplicas)
	}
	return list
}

// Process is nil while the worker is down.
func (m *Mirror) Process() *client.Mirror {
	p, _ := m.site.World.Machine(m.Host).(*client.Mirror)
	return p
}

// Tracked is the mirror's account.
func (m *Mirror) Tracked() *crosscluster.Mirror { return m.joint.Tracker.Mirrors[m.Number] }

// WhyStopped says why the mirror will copy nothing more; "" if it may.
func (m *Mirror) WhyStopped() string {
	switch p := m.Process(); {
	case m.site.StaysDown(m.Host):
		return "its worker stays down"
	case p != nil && p.Failure() != "":
		return "a task has failed (" + p.Failure() + "), and Kafka Connect does not restart it"
	}
	return ""
}

// Owed counts the records that the mirror should still copy, and those of partitions that it has yet to discover.
func (m *Mirror) Owed() (records, undiscovered int64) {
	for _, b := range m.Tracked().Backlogs() {
		switch p := m.Process(); {
		case b.IsGone || m.target.History.Partition(b.Copy).Gone || m.target.writtenOff():
		case p != nil && p.Overlooks(client.TopicPartition{Topic: b.Source.Topic, Partition: b.Source.Index}):
			undiscovered += b.Records
		default:
			records += b.Records
		}
	}
	return records, undiscovered
}

// Writing reports whether the mirror holds records for a target that can take them. Its source may be gone.
func (m *Mirror) Writing() bool {
	p := m.Process()
	return p != nil && !p.Idle() && !m.target.writtenOff()
}

func (m *Mirror) abandonRequests() {
	if p := m.Process(); p != nil {
		for _, b := range p.Undecided() {
			if b.Attempts > 0 {
				m.GaveUp(b, false)
			}
		}
	}
}

// Read implements client.MirrorObserver.
func (m *Mirror) Read(d *client.Delivery) {
	m.Tracked().Read(&crosscluster.Read{
		Partition: history.At(d.Topic, d.Partition), Offset: d.BaseOffset, Count: d.Count,
		Batch: lin.BatchID(d.BatchID), FirstIndex: d.FirstIndex, Fetched: d.Fetched,
	})
}

// Passed implements client.MirrorObserver.
func (m *Mirror) Passed(p client.TopicPartition, to int64) { m.Tracked().Passed(at(p), to) }

// Jumped implements client.MirrorObserver.
func (m *Mirror) Jumped(p client.TopicPartition, to int64) { m.Tracked().Jumped(at(p), to) }

func (m *Mirror) copyOf(b *client.Batch) *crosscluster.Copy {
	m.copy = crosscluster.Copy{Batch: lin.BatchID(b.ID), Source: at(b.Origins[0].TopicPartition), Of: m.copy.Of[:0]}
	for _, o := range b.Origins {
		m.copy.Of = append(m.copy.Of, history.Offsets{From: o.Offset, To: o.Offset + int64(o.Count)})
	}
	return &m.copy
}

// Sent implements client.MirrorObserver.
func (m *Mirror) Sent(b *client.Batch) {
	batch := m.target.Observer.batchOf(b)
	m.target.Observer.prepareSent(b, batch)
	m.target.History.CopySent(batch)
	m.Tracked().Sent(m.copyOf(b))
}

// Acked implements client.MirrorObserver.
func (m *Mirror) Acked(b *client.Batch, base int64) {
	batch := m.target.Observer.datedBatchOf(b)
	ack := m.target.Observer.ackOf(b, batch, base)
	m.target.History.CopyAcked(batch, ack)
	m.Tracked().Acked(m.copyOf(b), ack, b.Attempts > 1)
}

// GaveUp implements client.MirrorObserver.
func (m *Mirror) GaveUp(b *client.Batch, definite bool) {
	m.target.History.CopyGivenUp(m.target.Observer.datedBatchOf(b), definite)
}

// Syncing implements client.MirrorObserver. The target's history has only the groups that run there at some time.
func (m *Mirror) Syncing(group string, c *client.Commit) {
	if g := m.target.History.Group(group); g != nil {
		m.target.History.SyncSent(g, commitOf(c))
	}
}

// Synced implements client.MirrorObserver.
func (m *Mirror) Synced(group string, c *client.Commit, code int16) {
	if g := m.target.History.Group(group); g != nil {
		m.target.History.SyncReturned(g, commitOf(c), outcomeOf(code == 0, code))
	}
}
