package spec

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

const (
	// WarmUp is the virtual time in which the cluster boots and the topics are
	// created, before the scenario's own time zero.
	WarmUp = 15 * time.Second
	// DrainMax bounds the time after settling in which the last batches are
	// decided (delivery.timeout.ms is 120 s) and the auditor reads to the end.
	DrainMax = 5 * time.Minute
	// rejoinTime is how long a replica that came back may need to be in sync again;
	// faults closer to each other count as simultaneous.
	rejoinTime = 2 * time.Minute
)

// configuration is what the claims are a function of: of some topics and of those who write
// them the weakest decide.
func (s *Scenario) configuration(topics []string, faults faultsByFactor) *guarantee.Configuration {
	c := &guarantee.Configuration{
		EligibleLeaders: s.LeastLevel(config.EligibleLeaderReplicasVersion) > 0, EpochValidation: true,
		ReplicationFactor: math.MaxInt, MinInsyncReplicas: math.MaxInt,
	}
	for i := range s.Topics {
		t := &s.Topics[i]
		if !slices.Contains(topics, t.Name) {
			continue
		}
		c.ReplicationFactor = min(c.ReplicationFactor, int(t.ReplicationFactor))
		c.MinInsyncReplicas = min(c.MinInsyncReplicas, s.MinInsyncReplicas(t))
		c.UncleanElection = c.UncleanElection || s.UncleanElection(t)
	}
	if s.syncsBeforeAck() {
		c.Flush = guarantee.FlushBeforeAck
	}
	for i := range s.Workload.Producers {
		if !slices.ContainsFunc(topics, s.Workload.Producers[i].Writes) {
			continue
		}
		p := &s.Workload.Producers[i].Settings
		c.Producers = append(c.Producers, guarantee.ProducerTraits{
			Acks: int(p.Acks), Idempotent: p.EnableIdempotence, MaxInFlight: int(p.MaxInFlight),
			Transactional: s.Workload.Producers[i].Transaction.Every > 0, Library: libraryTraits(p),
		})
	}
	for i := range s.Workload.Consumers {
		cc := &s.Workload.Consumers[i].Settings
		copies := s.Workload.Consumers[i].CopiesOnce()
		if slices.Contains(topics, s.Workload.Consumers[i].CopyTo) {
			p := s.Workload.Consumers[i].CopyProducer()
			c.Producers = append(c.Producers, guarantee.ProducerTraits{
				Acks: int(p.Acks), Idempotent: p.EnableIdempotence, MaxInFlight: int(p.MaxInFlight), Transactional: copies, Library: libraryTraits(&p),
			})
		}
		if member := &s.Workload.Consumers[i]; member.WritesChangelog() && slices.Contains(topics, member.Changelog()) {
			p := clientconfig.DefaultProducer()
			c.Producers = append(c.Producers, guarantee.ProducerTraits{Acks: int(p.Acks), Idempotent: true, MaxInFlight: int(p.MaxInFlight)})
		}
		c.Consumers = append(c.Consumers, guarantee.ConsumerTraits{
			ReadCommitted: cc.Isolation != clientconfig.ReadUncommitted, Copies: copies, Shares: s.Workload.Consumers[i].Share,
			OffsetsExpire: s.OffsetsRetention() <= runLimit(s),
		})
	}
	for _, topic := range topics {
		for _, m := range s.Part.mirrorsInto(topic) {
			p := &m.Producer
			c.Producers = append(c.Producers, guarantee.ProducerTraits{
				Acks: int(p.Acks), Idempotent: p.EnableIdempotence, MaxInFlight: int(p.MaxInFlight), Library: libraryTraits(p),
			})
		}
	}
	b := &s.Cluster.Brokers.Settings
	c.Groups = guarantee.GroupTraits{
		ReplicationFactor: int(b.OffsetsTopicReplicationFactor), MinInsyncReplicas: int(b.TopicDefaults.MinInsyncReplicas),
		UncleanElection: s.InternalUncleanElection(),
	}
	c.Unverified = !b.TransactionPartitionVerificationEnable && s.LeastLevel(config.TransactionVersion) < 2
	c.Transactions = guarantee.GroupTraits{
		ReplicationFactor: int(b.TransactionStateReplicationFactor), MinInsyncReplicas: int(b.TransactionStateMinISR),
		UncleanElection: s.InternalUncleanElection(),
	}
	c.ShareState = guarantee.GroupTraits{
		ReplicationFactor: int(b.ShareCoordinator.TopicReplicationFactor), MinInsyncReplicas: int(b.ShareCoordinator.TopicMinISR),
		UncleanElection: s.InternalUncleanElection(),
	}
	c.Faults = faults.of(s, c.ReplicationFactor)
	for _, g := range []*guarantee.GroupTraits{&c.Groups, &c.Transactions, &c.ShareState} {
		g.MinInsyncReplicas = min(g.MinInsyncReplicas, g.ReplicationFactor)
		g.Faults = faults.of(s, g.ReplicationFactor)
	}
	if b.Tiering.Enabled && slices.ContainsFunc(s.Topics, func(t Topic) bool { return slices.Contains(topics, t.Name) && s.IsTiered(&t) }) {
		c.RemoteMetadata = s.remoteMetadataTraits(faults)
	}
	c.Compaction = compactionTraits(s)
	c.DeadLetters = slices.ContainsFunc(s.Groups, func(g Group) bool { return s.DeadLetterQueue(g.Name) != "" })
	c.NoLettersYet = s.LeastLevel(config.ShareVersion) < 2
	c.LettersMistimed = slices.ContainsFunc(s.Topics, func(t Topic) bool {
		return s.HoldsLetters(t.Name) && s.clocksOff().Milliseconds() > min(t.Settings.TimestampAfterMaxMillis, t.Settings.TimestampBeforeMaxMillis)
	})
	c.Faults.PartitionsAdded = s.Grows()
	c.Faults.ProducerStateExpires = s.ProducersExpire()
	return c
}

// faultsByFactor caches faultTraits, which would otherwise be computed four times for every topic.
type faultsByFactor map[int]guarantee.FaultTraits

func (f faultsByFactor) of(s *Scenario, replicationFactor int) guarantee.FaultTraits {
	if _, known := f[replicationFactor]; !known {
		f[replicationFactor] = faultTraits(s, replicationFactor)
	}
	return f[replicationFactor]
}

// runLimit bounds how long a run takes, whatever happens in it.
func runLimit(s *Scenario) time.Duration {
	return WarmUp + s.Duration + s.Settle + 2*DrainMax
}

// ProducersExpire tells whether a partition may forget a producer during the run: it
// does so once the newest timestamp that it has of it is producer.id.expiration.ms
// old, and a record may be late by all of the run.
func (s *Scenario) ProducersExpire() bool {
	expiration := time.Duration(s.Cluster.Brokers.Settings.ProducerIDExpirationMillis) * time.Millisecond
	return expiration-s.clocksOff()-s.mostEventAge() <= runLimit(s) // a broker goes by the timestamp of a producer's last batch
}

// OffsetsRetention is how long the offsets of an empty group are kept at least.
func (s *Scenario) OffsetsRetention() time.Duration {
	return max(time.Duration(s.Cluster.Brokers.Settings.OffsetsRetentionMinutes)*time.Minute-s.clocksOff(), 0)
}

// faultTraits finds the largest number of replicas of one partition that the
// timeline lets lose acknowledged bytes at the same time. A partition has one
// replica in each zone as far as there are enough zones; where nodes are hit
// one by one, each may hold one.
func faultTraits(s *Scenario, replicationFactor int) (f guarantee.FaultTraits) {
	hit, traits := make([]hits, len(s.Timeline)), make([]Trait, len(s.Timeline))
	for i := range s.Timeline {
		hit[i] = hitsOf(s, &s.Timeline[i])
		traits[i] = TraitsOf(&s.Timeline[i])
	}
	for i := range s.Timeline {
		e := &s.Timeline[i]
		var losing, wiped, unclean hits
		for j := range s.Timeline {
			o := &s.Timeline[j]
			// Together: begun before e's nodes are back and in sync again, for
			// which an hour is more than enough and a moment too little.
			if o.At < e.At || o.At > e.End()+rejoinTime {
				continue
			}
			n, t := hit[j], traits[j]
			if t.Has(ReplacesDisk | DamagesData) {
				losing.add(n)
				wiped.add(n)
				unclean.add(n)
			}
			switch {
			case t.Has(LosesPower):
				losing.add(n)
				unclean.add(n)
			case t.Has(Restarts) && s.Cluster.Brokers.LivenessProbe.KillUnlessServingAfter > 0:
				unclean.others += replicationFactor // the probe may kill each broker as it starts
			case t.Has(TakesDown), mark.If(t.Has(Restarts) && s.Cluster.Brokers.GracePeriod > 0, "restart-that-ends-in-kills"):
				unclean.add(n)
			case t.Has(HaltsBroker):
				unclean.add(n)
				if t.Has(FailsSyncs) {
					losing.add(n)
				}
			}
		}
		f.DiskLosingReplicas = max(f.DiskLosingReplicas, losing.replicas(s, replicationFactor))
		f.UncleanRestarts = max(f.UncleanRestarts, unclean.replicas(s, replicationFactor))
		f.DisksLost = max(f.DisksLost, wiped.replicas(s, replicationFactor))
	}
	if mark.If(s.leakMayCrashBrokers(), "leak-beside-a-lost-disk") {
		f.UncleanRestarts = replicationFactor
	}
	return f
}

// hits are brokers that events hit: each that is known once, however many events hit
// it, and a bound on the others.
type hits struct {
	known  []string
	others int
}

func (h *hits) add(o hits) {
	h.others += o.others
	h.known = lists.AppendNew(h.known, o.known...)
}

// replicas bounds how many of one partition they hold: those of a zone hold no more than
// the whole zone.
func (h *hits) replicas(s *Scenario, replicationFactor int) int {
	count := h.others
	if len(h.known) == 0 {
		return min(count, replicationFactor)
	}
	nodes := s.Cluster.Nodes()
	for _, zone := range s.Cluster.Zones {
		hit := 0
		for _, node := range nodes {
			if node.Zone == zone && slices.Contains(h.known, node.Name) {
				hit++
			}
		}
		if hit > 1 { // a zone with a broker may hold one replica in any case
			hit = min(hit, replicasInZone(s, zone, replicationFactor))
		}
		count += hit
	}
	return min(count, replicationFactor)
}

func hitsOf(s *Scenario, e *Event) (h hits) {
	if e.Target.Kind != TargetNodes && e.Target.Kind != TargetZone {
		return hits{others: brokersHit(s, e)}
	}
	for _, node := range s.Cluster.Nodes() {
		if !node.Controller && (slices.Contains(e.Target.Nodes, node.Name) || e.Target.Kind == TargetZone && node.Zone == e.Target.Zone) {
			h.known = append(h.known, node.Name)
		}
	}
	return h
}

// brokersHit bounds how many brokers an event can hit of which the file does not say who
// they are.
func brokersHit(s *Scenario, e *Event) int {
	brokers := int(s.Cluster.brokerCount()) + len(s.Cluster.Brokers.Added)
	switch e.Target.Kind {
	case TargetRandom:
		return int(e.Target.Count)
	case TargetMinority:
		return (brokers - 1) / 2
	case TargetMajority:
		return brokers/2 + 1
	case TargetPrimaries, TargetAll, TargetBrokers:
		return brokers
	case TargetControllers, TargetActiveController, TargetClients:
		return 0
	}
	return 1
}

// replicasInZone bounds how many replicas of one partition a zone holds. Rack-aware
// placement goes round the zones that have a broker left; an operator who moves
// replicas may put as many there as the zone has brokers.
func replicasInZone(s *Scenario, zone string, replicationFactor int) (most int) {
	brokers := map[string]int{} // only looked up
	for _, node := range s.Cluster.Nodes() {
		if !node.Controller {
			brokers[node.Zone]++
		}
	}
	if s.anyEvent(MovesReplicas) {
		return min(replicationFactor, brokers[zone])
	}
	for left := replicationFactor; left > 0 && most < brokers[zone]; {
		most++
		for _, z := range s.Cluster.Zones {
			if brokers[z] >= most {
				left--
			}
		}
	}
	return max(most, min(replicationFactor, s.placedInZone(zone)))
}

// minISRWarnings names the topics whose min.insync.replicas protects less than it seems to.
func (s *Scenario) minISRWarnings() []string {
	var names []string
	for i := range s.Topics {
		t := &s.Topics[i]
		above := func(e Event) bool {
			keys := As[AlterConfig](e.Action)
			return keys.Topic == t.Name && keys.Settings.MinInsyncReplicas > t.ReplicationFactor
		}
		if t.Settings.MinInsyncReplicas > t.ReplicationFactor || slices.ContainsFunc(s.Timeline, above) {
			names = append(names, t.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	if s.Cluster.Brokers.Settings.FollowsKafkaBefore("3.7") {
		return []string{fmt.Sprintf("min.insync.replicas is above the replication.factor of %s, so Kafka 3.6 refuses writes with acks=all.",
			yamltree.ListNames(names))}
	}
	return []string{fmt.Sprintf("min.insync.replicas is above the replication.factor of %s. Kafka 4 uses the smaller of the two, "+
		"so writes succeed with fewer copies, and stop when any replica fails.", yamltree.ListNames(names))}
}

func (s *Scenario) transactionWarnings() (list []string) {
	most, _ := s.Cluster.Brokers.Settings.Number("transaction.max.timeout.ms")
	for i := range s.Workload.Producers {
		if p := &s.Workload.Producers[i]; p.Transaction.Every > 0 && p.Settings.TransactionTimeoutMillis > most {
			list = append(list, fmt.Sprintf("transaction.timeout.ms of %s is above the brokers' transaction.max.timeout.ms (%d), so it can never begin a transaction.", p.Name, most))
		}
	}
	return list
}

// MinInsyncReplicas is the least min.insync.replicas that a topic has in the run. As in Kafka 4, it is at most the
// replication factor.
func (s *Scenario) MinInsyncReplicas(t *Topic) int {
	least := min(t.Settings.MinInsyncReplicas, t.ReplicationFactor)
	for _, x := range s.SettingsOf(t) {
		least = min(least, x.MinInsyncReplicas)
	}
	return int(least)
}

// UncleanElection tells whether a topic can get an unclean leader at any time of the run: by its properties, or by an operator.
func (s *Scenario) UncleanElection(t *Topic) bool {
	return s.electsUncleanly(t.Name) || slices.ContainsFunc(s.SettingsOf(t), func(x *config.Topic) bool { return x.UncleanLeaderElection })
}

// remoteMetadataTraits describes __remote_log_metadata. Under the windtunnel behavior it syncs each write, and has no unclean elections.
func (s *Scenario) remoteMetadataTraits(faults faultsByFactor) guarantee.GroupTraits {
	b := &s.Cluster.Brokers.Settings
	factor := int(b.Tiering.TopicReplicationFactor)
	g := guarantee.GroupTraits{ReplicationFactor: factor, MinInsyncReplicas: min(s.RemoteMetadataMinISR(), factor)}
	g.Faults = faults.of(s, factor)
	if b.Behavior.IsKafka() {
		g.UncleanElection = s.InternalUncleanElection()
	} else {
		g.UncleanElection = s.electsUncleanly("")
		g.Faults.DiskLosingReplicas = g.Faults.DisksLost
	}
	return g
}

// syncsBeforeAck reports whether every log has flush.messages=1, including those of the internal topics.
func (s *Scenario) syncsBeforeAck() bool {
	if s.Cluster.Disks.Flush.Mode == FlushBeforeAck {
		return true
	}
	setsOwn := func(config []KV) bool {
		return slices.ContainsFunc(config, func(kv KV) bool { return kv.Name == "flush.messages" || kv.Name == "log.flush.interval.messages" })
	}
	return s.Cluster.Brokers.Settings.TopicDefaults.FlushMessages == 1 &&
		!slices.ContainsFunc(s.Topics, func(t Topic) bool { return t.Settings.FlushMessages != 1 }) &&
		!slices.ContainsFunc(s.Cluster.Brokers.Overrides, func(o Override) bool { return setsOwn(o.Config) }) &&
		!slices.ContainsFunc(s.Timeline, func(e Event) bool { return setsOwn(As[AlterConfig](e.Action).Config) })
}
