package fidelity

import (
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// A scope errs on the side of naming a difference: it says "could affect", not "did".

type (
	scenario = plan.Cluster
	event    = plan.Event
	consumer = spec.Consumer
)

var (
	noScenario = Scope{"none", func(*scenario) bool { return false }}

	controllerFaults = Scope{"a fault or restart that can hit a controller", func(s *scenario) bool {
		return anyEvent(s, func(e *event) bool { return disturbsNodes(e) && s.CanHitController(e) })
	}}
	controllerDataLoss = Scope{"a controller's disk is lost, damaged or restored", func(s *scenario) bool {
		return anyEvent(s, func(e *event) bool { return (e.Has(spec.ReplacesDisk | spec.DamagesData)) && s.CanHitController(e) })
	}}
	emptyVoterAndFaults = Scope{"a controller of a static quorum loses its disk, and a fault has other controllers as its target",
		func(s *scenario) bool {
			return !s.HasDynamicQuorum() && !s.UsesZooKeeper() && anyEvent(s, func(loss *event) bool {
				hitsOthers := func(e *event) bool {
					return disturbsNodes(e) && s.CanHitController(e) && e.Target.Text != loss.Target.Text
				}
				return loss.Has(spec.ReplacesDisk) && s.CanHitController(loss) && anyEvent(s, hitsOthers)
			})
		}}
	brokersCloseFirst = Scope{"the brokers' `connections.max.idle.ms` is below `network.idle_timeout`", func(s *scenario) bool {
		kept := s.Brokers.Settings.ConnectionsMaxIdleMillis
		return kept >= 0 && kept < s.Network.IdleTimeout.Milliseconds()
	}}
	addressFaults = Scope{"a DNS fault or a new address", func(s *scenario) bool {
		return anyEvent(s, func(e *event) bool {
			return (spec.As[spec.DNSFault](e.Action).Fail || e.ChangeIP()) && disturbsNodes(e)
		})
	}}
	reassignmentFaults = Scope{"a reassignment or decommission, with a fault", func(s *scenario) bool {
		return anyEvent(s, func(e *event) bool { return e.Fault != "" && disturbsNodes(e) }) &&
			s.AnyEvent(spec.MovesReplicas)
	}}
	timeLookups = Scope{"offsets reset by duration, with a fault", func(s *scenario) bool {
		return anyEvent(s, disturbsNodes) && (anyEvent(s, func(e *event) bool { return e.ByDuration() > 0 }) ||
			anyConsumer(s, func(c *consumer) bool { return resetsByDuration(c.Config) }))
	}}
	truncatedSegments = Scope{"a disk fault with `truncate`", func(s *scenario) bool {
		return anyEvent(s, func(e *event) bool { return spec.As[spec.DiskFault](e.Action).Truncate > 0 })
	}}
	busySyncedLogs = Scope{"`flush.messages=1`, where Kafka's syncs of full batches would take half of a partition's time",
		func(s *scenario) bool {
			return slices.ContainsFunc(s.FullSize.Topics, func(t spec.Topic) bool { return isBusyWithSyncs(s.FullSize, &t) })
		}}
	rollsBeforePowerLoss = Scope{"`flush.messages=1` with `retention.ms` or tiered storage, and a segment that can roll before a power loss",
		func(s *scenario) bool {
			return anyEvent(s.FullSize, func(e *event) bool {
				return e.LosesPower() && slices.ContainsFunc(s.FullSize.Topics, func(t spec.Topic) bool {
					return t.Settings.FlushMessages == 1 && (expiresByTime(&t) || s.FullSize.IsTiered(&t)) && rollsBy(s.FullSize, &t, e.At)
				})
			})
		}}
	clockSetBackAndFaults = Scope{"a node's clock set back by a second or more, with another fault", func(s *scenario) bool {
		setsBack := func(e *event) bool {
			keys := spec.As[spec.ClockFault](e.Action)
			return disturbsNodes(e) && max(-keys.Bump, keys.Strobe) >= time.Second
		}
		return anyEvent(s, setsBack) && anyEvent(s, func(e *event) bool { return disturbsNodes(e) && !e.SetsClock() })
	}}
	clockFaultsInModernGroups = Scope{"a clock fault with a consumer-protocol or share group", func(s *scenario) bool {
		return anyEvent(s, func(e *event) bool {
			keys := spec.As[spec.ClockFault](e.Action)
			return keys.Bump != 0 || keys.Strobe != 0 || keys.Drift != 0
		}) &&
			anyConsumer(s, func(c *consumer) bool { return c.Share || c.Settings.GroupProtocol == clientconfig.ProtocolConsumer })
	}}
	mixedGroups = Scope{"a group with members of both protocols", func(s *scenario) bool {
		return anyConsumer(s, func(a *consumer) bool {
			return anyConsumer(s, func(b *consumer) bool {
				return a.Group == b.Group && a.Settings.GroupProtocol != b.Settings.GroupProtocol
			})
		})
	}}
	mixedGroupsAtOnce = Scope{"members of both protocols that start within `group.initial.rebalance.delay.ms` and a second of each other",
		func(s *scenario) bool {
			forming := time.Duration(s.Brokers.Settings.GroupInitialRebalanceDelayMillis)*time.Millisecond + time.Second
			return anyConsumer(s, func(a *consumer) bool {
				return anyConsumer(s, func(b *consumer) bool {
					return a.Group == b.Group && a.Settings.GroupProtocol != b.Settings.GroupProtocol && (firstJoin(a)-firstJoin(b)).Abs() <= forming
				})
			})
		}}
	consumerQuotas = Scope{"a `consumer_byte_rate` quota", func(s *scenario) bool {
		return slices.ContainsFunc(s.Quotas, func(q spec.Quota) bool { return q.ConsumerByteRate > 0 }) ||
			anyEvent(s, func(e *event) bool { return spec.As[spec.AlterQuota](e.Action).Quota.ConsumerByteRate > 0 })
	}}
	shareGroupFaults = Scope{"a share group, with a fault or restart", func(s *scenario) bool {
		return hasShareGroup(s) && anyEvent(s, disturbsNodes)
	}}
	shareGroupsFromLatest = Scope{"a share group that does not start at the earliest record, with a fault or restart", func(s *scenario) bool {
		return anyConsumer(s, func(c *consumer) bool { return c.Share && !s.FromTheStart(c) }) && anyEvent(s, disturbsNodes)
	}}
	shareGroupDataLoss = Scope{"a share group, with a fault that can lose records", func(s *scenario) bool {
		return hasShareGroup(s) && canLoseRecords(s)
	}}
	shareGroupRetention = Scope{"a share group, with `log.retention.bytes`", func(s *scenario) bool {
		return hasShareGroup(s) && s.Brokers.Settings.TopicDefaults.RetentionBytes >= 0
	}}
	shareGroupsByDuration = Scope{"a share group that starts by duration", func(s *scenario) bool {
		return slices.ContainsFunc(s.Groups, func(g spec.Group) bool { return resetsByDuration(g.Config) })
	}}
	deadLetterQueues = Scope{"a dead-letter queue", func(s *scenario) bool {
		return anyConsumer(s, func(c *consumer) bool { return c.Share && s.DeadLetterQueue(c.Group) != "" })
	}}
)

func anyEvent(s *scenario, holds func(*event) bool) bool {
	return slices.ContainsFunc(s.Timeline, func(e event) bool { return holds(&e) })
}

func anyConsumer(s *scenario, holds func(*consumer) bool) bool {
	return slices.ContainsFunc(s.Workload.Consumers, func(c consumer) bool { return holds(&c) })
}

// firstJoin is when a consumer first runs. A pause at its start puts that off.
func firstJoin(c *consumer) time.Duration {
	at := c.StartAt
	for _, pause := range c.Pauses {
		if pause.At <= at {
			at = max(at, pause.At+pause.For)
		}
	}
	return at
}

// isBusyWithSyncs reports whether Kafka's syncs could limit the writes to a topic. It assumes full batches, because a producer that
// must wait fills its batches. A partition that is busy half of the time needs as long to catch up as its outage has lasted.
func isBusyWithSyncs(s *scenario, t *spec.Topic) bool {
	const (
		syncsPerAppend = 5 // the segment, and an msync and an fsync of each of its two indexes
		busyShare      = 0.5
	)
	if t.Settings.FlushMessages != 1 {
		return false
	}
	syncTime := max(s.Disks.SyncLatency, s.Disks.WriteLatency) // a sync with nothing to write takes write_latency
	appendTime := s.Disks.WriteLatency + syncsPerAppend*syncTime
	return fullBatchesPerSecond(s, t)/float64(t.Partitions)*appendTime.Seconds() >= busyShare
}

func expiresByTime(t *spec.Topic) bool {
	return t.Settings.CleanupPolicy.Has(config.CleanupDelete) && t.Settings.RetentionMillis >= 0
}

// rollsBy reports whether a topic's load begins a second segment by some time, if it is spread evenly.
func rollsBy(s *scenario, t *spec.Topic, at time.Duration) bool {
	bytes := s.WrittenTo(t.Name).Bytes * at.Seconds() / float64(t.Partitions)
	return t.Settings.SegmentMillis-t.Settings.SegmentJitterMillis < at.Milliseconds() || bytes >= float64(t.Settings.SegmentBytes)
}

// fullBatchesPerSecond is the highest rate of a topic's producers, in full batches. It omits the producers that have no rate.
func fullBatchesPerSecond(s *scenario, t *spec.Topic) (batches float64) {
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		hasRate := plan.Executes[*spec.ConstantRate](p) || plan.Executes[*spec.RampingRate](p)
		if hasRate && p.Writes(t.Name) {
			records := p.Load.OffersMost(time.Second) / float64(len(p.TopicNames()))
			batches += records / float64(p.RecordsPerBatch())
		}
	}
	return batches
}

func hasShareGroup(s *scenario) bool {
	return anyConsumer(s, func(c *consumer) bool { return c.Share })
}

func resetsByDuration(properties []spec.KV) bool {
	return slices.ContainsFunc(properties, func(kv spec.KV) bool {
		return strings.HasSuffix(kv.Name, "auto.offset.reset") && strings.HasPrefix(strings.TrimSpace(kv.Value), "by_duration")
	})
}

func canLoseRecords(s *scenario) bool {
	unclean := s.InternalUncleanElection() ||
		slices.ContainsFunc(s.Topics, func(t spec.Topic) bool { return s.UncleanElection(&t) })
	return anyEvent(s, func(e *event) bool {
		return e.Has(spec.LosesPower|spec.ReplacesDisk|spec.DamagesData|spec.FailsSyncs) || unclean && disturbsNodes(e)
	})
}

// canHitController reports whether an event's target may include a controller. An event

// disturbsNodes reports whether an event can interrupt a node or move a leader.
func disturbsNodes(e *event) bool {
	if e.Fault != "" {
		return e.Target.Kind != spec.TargetClients && e.Partition() == "" && !e.Has(spec.NeedsTiering)
	}
	return e.Target.Kind != spec.TargetNone || e.To().Kind != spec.TargetNone || e.Has(spec.ChangesSoftware|spec.OneAtATime)
}
