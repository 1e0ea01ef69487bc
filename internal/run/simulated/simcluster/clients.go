package simcluster

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
	"github.com/windtunnel/windtunnel/internal/scenario/estimate"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// restartDelayMin is how long a supervisor needs to notice an exit.
const restartDelayMin = 100 * time.Millisecond

// hostConfig is the simulated machine of a host.
func (c *Cluster) hostConfig(id netsim.HostID) sim.HostConfig {
	h := &c.Hosts[id]
	switch {
	case h.Role.IsNode() && !c.SeesReplicas():
		return c.outsideHost(id)
	case h.Role.IsNode():
		return c.nodeHost(h, c.watchHazards)
	case h.Role == RoleMirror:
		return c.Joint.Mirrors[h.Entry].hostConfig()
	case h.Role == RoleForeign, h.Role == RoleGuest:
		return sim.HostConfig{}
	}
	boot := func(info sim.BootInfo) edge.Machine { return c.bootClient(id, info) }
	cfg := sim.HostConfig{Boot: boot, RestartAfterExit: plan.RestartAfterExit}
	if cost := clientCost(c.Plan, h, estimate.Model(c.Plan)); cost != nil {
		cfg.Cost, cfg.Adapter = cost.Light, cost
	}
	cfg.StayDown = h.Spare
	if backoff := c.PodOf(h).Backoff; backoff != nil {
		cfg.RestartAfterExit = max(backoff.Min, restartDelayMin)
		cfg.RestartAfterHaltMax = backoff.Max
	}
	if start := c.ClientStartTime(h); start != nil {
		cfg.StartTime = sim.StartTime(*start)
	} else if h.Role == RoleProducer && c.Plan.HasHistory() {
		cfg.FirstLaunch = launchAfterBalancing
	} else if len(c.Brokers) >= largeBrokers && h.Role != RoleAdmin {
		cfg.FirstLaunch = largeClientsLaunch
	}
	return cfg
}

// clientCost is the time of a client's thread. The simulator's own clients take none.
func clientCost(s *plan.Cluster, h *Host, model cpucost.Model) *ClientAdapter {
	switch h.Role {
	case RoleProducer:
		p := &s.Workload.Producers[h.Entry]
		return ProducerCost(p, perRequest(s, countPartitions(s, p.TopicNames())), model)
	case RoleConsumer:
		c := &s.Workload.Consumers[h.Entry]
		return ConsumerCost(c, perRequest(s, countPartitions(s, c.Topics)/max(c.Count, 1)), model)
	}
	return nil
}

// perRequest returns at how many of its partitions a client looks for each request. One pass over all of them yields a request for
// each broker that leads some.
func perRequest(s *plan.Cluster, partitions int64) int64 {
	var brokers int64
	for i := range s.Nodes {
		if n := &s.Nodes[i]; !n.Controller && n.AddedBy == 0 {
			brokers++
		}
	}
	return partitions / max(min(brokers, partitions), 1)
}

// countPartitions returns how many partitions some topics have at the start.
func countPartitions(s *plan.Cluster, topics []string) (partitions int64) {
	for i := range s.Topics {
		if slices.Contains(topics, s.Topics[i].Name) {
			partitions += s.Topics[i].Partitions
		}
	}
	return partitions
}

// ClientStartTime is the start_time of a producer or consumer; nil if it has none.
func (c *Cluster) ClientStartTime(h *Host) *spec.Range {
	switch h.Role {
	case RoleProducer:
		return c.Plan.Workload.Producers[h.Entry].StartTime
	case RoleConsumer:
		return c.Plan.Workload.Consumers[h.Entry].StartTime
	}
	return nil
}

// watchHazards keeps a broker process's record of Kafka's unsafe decisions, to explain findings with.
func (c *Cluster) watchHazards(h *Host, n *broker.Node) {
	if logs := n.Logs(); logs != nil {
		c.History.Hazards.Watch(h.Name, logs.Hazards())
	}
}

func (c *Cluster) bootClient(id netsim.HostID, info sim.BootInfo) edge.Machine {
	h, load := &c.Hosts[id], &c.Plan.Workload
	identity := client.Identity{Name: h.Name, Seed: info.Seed, Boot: info.Number, Bootstrap: c.bootstrap(h)}
	identity.ExitsOnError = c.PodOf(h).ExitsOnError
	switch h.Role {
	case RoleProducer:
		identity.Name = load.Producers[h.Entry].Name // the client.id, which quotas match
		identity.LongRunning = c.longRunning(info, load.Producers[h.Entry].StartAt) && h.Predecessor == nil
		identity.StartsAt = c.processStart(load.Producers[h.Entry].StartAt)
		cfg, isAdded := c.producerConfig(h, identity), int64(h.Index) >= load.Producers[h.Entry].Count
		isFirstProcess := info.Number == 1 && h.Predecessor == nil && !isAdded
		cfg.Established = load.Producers[h.Entry].Established && isFirstProcess
		p := client.NewProducer(cfg)
		if info.Number == 1 && isAdded {
			p.Resume(p, c.World.Now()) // a scale-up has added it, so its load begins now
		}
		if h.Predecessor != nil {
			c.producers[h.Number], h.Predecessor = h.Predecessor, nil
		}
		c.replaceProducer(h.Number, p)
		return p
	case RoleConsumer:
		identity.Name = load.Consumers[h.Entry].Name
		identity.LongRunning = c.longRunning(info, load.Consumers[h.Entry].StartAt) && c.World.Now() < history.Origin
		identity.StartsAt = c.processStart(load.Consumers[h.Entry].StartAt)
		if info.Number > 1 {
			c.Observer.restarted(h.Number)
		}
		return c.bootApplication(h, identity)
	case RoleAuditor:
		return client.NewConsumer(c.auditorConfig(identity))
	case RoleCompactionAuditor:
		return client.NewConsumer(c.compactionAuditorConfig(identity))
	default:
		c.Admin, c.AdminHost = client.NewAdmin(c.adminConfig(identity)), id
		return c.Admin
	}
}

// processStart keeps a late client from holding metadata and connections from before the events that precede its start.
// Without such an event, the client may bootstrap early, because it gets the same metadata.
func (c *Cluster) processStart(startAt time.Duration) clock.Instant {
	for i := range c.Plan.Timeline {
		if c.Plan.Timeline[i].At < startAt {
			return history.Origin.Add(startAt)
		}
	}
	return 0
}

// longRunning reports whether a client stands for one that was started long before the scenario, so that the seed
// chooses the phase of its timers.
func (c *Cluster) longRunning(info sim.BootInfo, startAt time.Duration) bool {
	return c.Plan.BehavesAsKafka() && info.Number == 1 && startAt == 0
}

// replaceProducer lets a new process continue the load of the one before it.
func (c *Cluster) replaceProducer(number int32, p *client.Producer) {
	if c.producers[number] != nil {
		p.Resume(c.producers[number], c.World.Now())
		if transactionalID, _ := p.Identity(); transactionalID == "" {
			for _, first := range p.NextBatchIDs() {
				c.History.Checkers.Log.Current().Restarted(lin.BatchID(first))
			}
		}
	}
	c.producers[number] = p
}

// bootstrap is every broker that belongs to the cluster when the client starts, those of
// the client's own zone first. The auditors and the administrator must outlast the decommission of all
// of these, so they also know the brokers that will be added.
func (c *Cluster) bootstrap(h *Host) (out []client.Address) {
	load := &c.Plan.Workload
	if h.Role == RoleProducer && load.Producers[h.Entry].OneBootstrap || h.Role == RoleConsumer && load.Consumers[h.Entry].OneBootstrap {
		return []client.Address{{Host: c.Hosts[c.Brokers[0]].Name, Port: clientPort}}
	}
	for _, near := range []bool{true, false} {
		for _, id := range c.Brokers {
			b := &c.Hosts[id]
			there := b.AddedBy == 0 || c.World.Boots(id) > 0
			mark.If(h.Role.IsTool() && !there, "first-brokers-decommissioned")
			if (h.Role.IsTool() || there && !slices.Contains(c.Decommissioned, id)) && (b.Zone == h.Zone) == near {
				out = append(out, client.Address{Host: b.Name, Port: clientPort})
			}
		}
	}
	return out
}

func (c *Cluster) topic(name string) client.Topic {
	index := c.indexOf[name]
	return client.Topic{Name: name, Index: index, Number: c.incarnationOf(index)}
}

// incarnationOf lets clients map a topic id to the first topic of a name or to its replacement; nil if there is one only.
func (c *Cluster) incarnationOf(first int32) func(id [16]byte) int32 {
	t := &c.History.Topics[first]
	if t.Next == 0 {
		return nil
	}
	return func(id [16]byte) int32 {
		if t.ID == (history.TopicID{}) || t.ID == id {
			return first
		}
		return t.Next
	}
}

func (c *Cluster) producerConfig(h *Host, identity client.Identity) client.ProducerConfig {
	p := &c.Plan.Workload.Producers[h.Entry]
	load := client.Load{
		Start: history.Origin.Add(p.StartAt), End: history.Origin.Add(c.Plan.LoadEnd(p)),
		Rate: client.Rate{Count: p.Rate().Count, Per: p.Rate().Per}, VUs: p.VUs(),
		ThinkTime: spec.As[spec.ConstantVUs](p.Load).ThinkTime, Records: p.Records(),
		Instance: int64(h.Index) % p.Count, Instances: p.Count, MessageSizeBytes: int(p.MessageSize),
		BatchRecords: int32(p.BatchRecords), Keys: keysOf(&p.Keys), PartitionBounds: p.PartitionBounds(),
	}
	load.Keys.TombstonesPPM = int64(p.Tombstones)
	if p.MessageSizes != nil {
		load.Sizes = p.MessageSizes.Table
	}
	switch keys := p.Load.(type) {
	case *spec.ConstantRate:
		load.Kind = client.ConstantRate
	case *spec.RampingRate:
		load.Kind = client.RampingRate
		for _, stage := range keys.Stages {
			load.Stages = append(load.Stages, client.Stage{
				Duration: stage.Duration, Target: client.Rate{Count: stage.Target.Count, Per: stage.Target.Per},
			})
		}
	case *spec.ConstantVUs:
		load.Kind = client.ConstantVUs
	case *spec.SharedIterations:
		load.Kind = client.SharedIterations
	case *spec.Replay:
		load.Kind, load.Source = client.Replayed, c.newReplayer(h, load)
	}
	if p.Compressibility != nil && c.Plan.Compresses(p) {
		load.Variety = client.Compressible(int(*p.Compressibility+5_000) / 10_000)
	}
	var more []client.Topic
	for _, name := range p.TopicNames()[1:] {
		more = append(more, c.topic(name))
	}
	settings := p.Settings
	if p.Transaction.Every > 0 && settings.TransactionalID == "" {
		settings.TransactionalID = h.Name
	}
	var pacer client.Pacer
	if c.pacer != nil {
		pacer = c.pacer(h.Number)
	}
	return client.ProducerConfig{
		Transactions: client.TransactionPlan{Start: startOf(p.StartAt), Every: p.Transaction.Every, AbortPPM: int64(p.Transaction.Abort)},
		Identity:     identity, Index: h.Number, Settings: settings, Topic: c.topic(p.Topic), MoreTopics: more, Load: load,
		Observer: c.ProducerObserver(h.Number), Pacer: pacer, EventAge: p.EventAge,
	}
}

// ProducerNumber is that of a producer, or of the producer that a consumer has if it copies.
func (c *Cluster) ProducerNumber(id netsim.HostID) int32 {
	if h := &c.Hosts[id]; h.Role == RoleConsumer {
		return c.copierNumber(h)
	}
	return c.Hosts[id].Number
}

// copierNumber numbers the producers of consumers that copy, behind the others.
func (c *Cluster) copierNumber(h *Host) int32 { return int32(len(c.Producers)) + h.Number }

func (c *Cluster) copierConfig(h *Host, identity client.Identity) client.CopierConfig {
	entry := &c.Plan.Workload.Consumers[h.Entry]
	settings := entry.CopyProducer()
	if entry.CopiesOnce() {
		settings.TransactionalID = h.Name
	}
	load := client.Load{MessageSizeBytes: int(entry.CopySize), Keys: keysOf(new(c.Plan.CopyKeys(entry)))}
	return client.CopierConfig{
		Consumer: c.ConsumerConfig(h, identity),
		Producer: client.ProducerConfig{
			Identity: identity, Index: c.copierNumber(h), Settings: settings, Topic: c.topic(entry.CopyTo),
			Load: load, Observer: c.ProducerObserver(c.copierNumber(h)), Transactions: client.TransactionPlan{Start: startOf(entry.StartAt)},
		},
	}
}

// startOf is when a client with this start_at first contacts its coordinator.
func startOf(at time.Duration) clock.Instant {
	if at == 0 {
		return history.JoinAt
	}
	return history.Origin.Add(at)
}

func keysOf(k *spec.Keys) client.Keys {
	return client.Keys{
		Distribution: map[string]client.KeyDistribution{
			"none": client.NoKeys, "uniform": client.UniformKeys, "zipf": client.ZipfKeys, "sequential": client.SequentialKeys, "hot": client.HotKey,
		}[k.Distribution],
		Cardinality: k.Cardinality, Exponent: int64(k.Exponent), SharePPM: int64(k.Share),
	}
}

// ConsumerConfig is the configuration of a consumer's process.
func (c *Cluster) ConsumerConfig(h *Host, identity client.Identity) client.ConsumerConfig {
	entry := &c.Plan.Workload.Consumers[h.Entry]
	settings := entry.Settings
	settings.GroupID = entry.Group
	if entry.InstanceIDs {
		settings.GroupInstanceID = h.Name
	}
	if entry.Racks {
		settings.ClientRack = h.Zone
	}
	out := client.ConsumerConfig{
		Identity: identity, Index: h.Number, Settings: settings, CommitAfterPoll: !entry.Share, CommitsChanges: entry.CommitsChanges,
		ProcessingTime: max(entry.ProcessingTime, c.History.Readers[h.Number].Slowed),
		KeepsSession:   entry.KeepsSession(), State: c.stateConfig(h),
		Start: startOf(entry.StartAt), Stop: clock.Never, Keys: c.Plan.Compacts(), Observer: c.ConsumerObserver,
		Share: client.ShareApplication{ReleasePPM: int64(entry.Release), RejectPPM: int64(entry.Reject), Renew: entry.Renew, Observer: c.ConsumerObserver},
	}
	for _, name := range entry.Topics {
		out.Topics = append(out.Topics, c.topic(name))
	}
	if c.Plan.HasObjectStore() {
		// A hole has failed the run already, and minutes of rereads at full speed would take hours to simulate.
		out.HolePause, out.RereadsWithoutPause = holePause, 100
	}
	c.configureWork(h, &out)
	lags := func(o spec.Consumer) bool { return o.Group == entry.Group && len(o.Lag) > 0 }
	if c.Plan.HasHistory() && slices.ContainsFunc(c.Plan.Workload.Consumers, lags) {
		out.CommittedAt = history.Origin
	}
	if entry.Committed || out.CommittedAt != 0 {
		out.Committed = func(p client.TopicPartition) (int64, bool) { return c.History.InitialCommit(h.Number, at(p)) }
	}
	if c.Plan.Poisons(entry) {
		out.Unreadable, out.SkipUnreadable = c.Pills.unreadable, entry.OnPoisonPill == "skip"
		out.ExtraWork = c.Pills.extraWork
	}
	if entry.StopAt > 0 {
		out.Stop = history.Origin.Add(entry.StopAt)
	}
	for _, p := range entry.Stalls {
		out.Stalls = append(out.Stalls, client.Window{From: history.Origin.Add(p.At), To: history.Origin.Add(p.At + p.For)})
	}
	return out
}
