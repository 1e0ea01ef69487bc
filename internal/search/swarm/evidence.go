package swarm

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// This file has the evidence of the excuses that are not about damage.

var harmOfReason = map[reports.ReasonKind]reports.HarmKind{
	reports.RecordsLost: reports.HarmLost, reports.RecordsDuplicated: reports.HarmDuplicated,
	reports.RecordsReordered: reports.HarmReordered, reports.RecordsSkipped: reports.HarmSkipped,
}

// harmsOf returns the harms that a reason is about.
func (t *trial) harmsOf(r *reports.Reason) []reports.Harm {
	return lists.Filter(t.res.Harms, func(h reports.Harm) bool { return h.Kind == harmOfReason[r.Kind] && h.Group == r.Client })
}

// isPermittedHarm reports whether the verdict blames no bug for a harm. What a failover or a mirror keeps from a group has no places,
// and is a failure: the swarm's groups translate their offsets.
func (t *trial) isPermittedHarm(r *reports.Reason) bool {
	harms := t.harmsOf(r)
	return len(harms) > 0 && !slices.ContainsFunc(harms, func(h reports.Harm) bool {
		return h.Blame == reports.BlameBug || h.Kind == reports.HarmSkipped && len(h.Places) == 0
	})
}

// isHarmOfFindings reports whether findings in the partitions of a harm say how it came about. Each of those is judged by itself.
func (t *trial) isHarmOfFindings(r *reports.Reason) bool {
	return slices.ContainsFunc(t.harmsOf(r), func(h reports.Harm) bool {
		return len(h.Places) > 0 && !slices.ContainsFunc(h.Places, func(p reports.Place) bool {
			return !slices.ContainsFunc(t.res.Anomalies, func(a reports.Finding) bool { return a.Partition == p.Partition })
		})
	})
}

func (t *trial) isPermittedBreak(r *reports.Reason) bool {
	switch r.Kind {
	case reports.GuaranteeBroken:
		return slices.ContainsFunc(t.res.Claims, func(c reports.Claim) bool { return c.Name == r.Subject && c.Observed == reports.Broken })
	case reports.NotLinearizable:
		return !slices.ContainsFunc(t.res.Linearizability.Others, func(p reports.PartitionCheck) bool { return p.Blame == reports.BlameBug })
	}
	return false
}

func (*trial) isUnpredictableLoss(c complaint) bool {
	return c.loss != nil && mark.If(c.loss.Predicted < c.loss.Observed && c.loss.Unpredictable, "loss-that-nobody-predicts")
}

// skipsOnlyOlderEpochs reports whether the groups have read everything but the records that Kafka's consumer also skips after an
// unclean election.
func (t *trial) skipsOnlyOlderEpochs() bool {
	res := t.res
	return len(res.PassedOver) > 0 &&
		!slices.ContainsFunc(res.PassedOver, func(p reports.PassedOver) bool { return p.OfOlderEpoch != p.Records }) &&
		!slices.ContainsFunc(res.Groups, func(g reports.Group) bool { return g.Unread > 0 })
}

// skipsOnlyReusedOffsets reports whether the groups have read everything, but for share groups in partitions that have lost records.
// A share group's state is kept by offset, so the new records at those offsets count as finished.
func (t *trial) skipsOnlyReusedOffsets() bool {
	hasLost := func(p reports.Place) bool {
		return slices.ContainsFunc(t.res.Linearizability.Others, func(c reports.PartitionCheck) bool { return c.Partition == p.Partition })
	}
	var excused, skipped int64
	for _, h := range t.res.Harms {
		isShared := slices.ContainsFunc(t.s.Workload.Consumers, func(c spec.Consumer) bool { return c.Group == h.Group && c.Share })
		if h.Kind == reports.HarmSkipped && isShared && len(lists.Filter(h.Places, hasLost)) == len(h.Places) {
			excused += h.Records
		}
	}
	for _, p := range t.res.PassedOver {
		skipped += p.Records - p.OfOlderEpoch
	}
	return excused > 0 && excused == skipped && !slices.ContainsFunc(t.res.Groups, func(g reports.Group) bool { return g.Unread > 0 })
}

// hasStoppedGroup reports whether a group has stopped for a reason that the swarm checks on its own. Then no member may be left to
// own a partition, or to read it. A draw may also decommission every broker that a group bootstraps from.
func (t *trial) hasStoppedGroup() bool {
	obstacles := []reports.Obstacle{
		reports.ObstacleRejected, reports.ObstacleTransactionTimeout, reports.ObstacleHangingTransaction, reports.ObstacleHalfRebalanced,
		reports.ObstacleBootstrapLost,
	}
	isBlocked := func(s reports.Stuck) bool {
		return s.Role == reports.StuckGroup && slices.Contains(obstacles, s.Obstacle)
	}
	return t.res.FencedMembers > 0 || mark.If(slices.ContainsFunc(t.res.Stuck, isBlocked), "copier-behind-a-nat")
}

// isStrandedMove covers a move to a broker that an operator has retired, and the replica that therefore never gets in sync. Any other
// replica that stays out of sync gives the run a second reason.
func (t *trial) isStrandedMove(c complaint) bool {
	isMove := func(r reports.Reason) bool {
		return r.Kind == reports.NoProgress && r.Verb != "" && spec.FindVerb(r.Verb).Traits().Has(spec.RetiresBroker)
	}
	waitsForIt := isRecovery(c, "in_sync_replicas") || c.reason != nil && isUnfinished(c.reason, spec.ByLostNodes)
	return c.reason != nil && isMove(*c.reason) || waitsForIt && slices.ContainsFunc(t.res.Reasons, isMove)
}

func isStrandedRestore(_ *trial, r *reports.Reason) bool {
	return r.Kind == reports.NoProgress && r.Subject == remotelog.Topic
}

func (t *trial) isLeakToTheLimit(r *reports.Reason) bool {
	short := t.res.Shortage
	return r.Kind == reports.ResourceExhausted && short != nil && (short.Projected || leaksToTheLimit(t.s))
}

// leaksToTheLimit reports whether a scenario has the swarm's leak, and the kill that ends the leak. Without the kill a shortage is
// a failure of its own kind, so that shrinking cannot turn another stall into an endless leak.
func leaksToTheLimit(s *spec.Scenario) bool {
	return slices.ContainsFunc(s.Timeline, func(e spec.Event) bool { return e.TakesDown() && slices.Contains(e.Target.Clients, leaker) })
}

// hasTooFewRetries needs the longest load for a producer: in one partition, the retries may be enough now and then.
func (t *trial) hasTooFewRetries(x *reports.Stuck) bool {
	return x.Obstacle == reports.ObstacleTooFewRetries && (x.Role != reports.StuckProducer || t.s.Duration >= loadMax)
}

// isRejectedByClock reports whether a client's timestamps may be too far from a leader's clock. With acks=0 no response says so.
func (t *trial) isRejectedByClock(x *reports.Stuck) bool {
	if !skewsTimestamps(t.s) {
		return false
	}
	getsNoResponse := slices.ContainsFunc(t.s.Workload.Producers, func(p spec.Producer) bool {
		return p.Name == x.Name && p.Settings.Acks == clientconfig.AcksNone
	})
	return mark.If(getsNoResponse, "rejected-without-a-response") || x.Obstacle == reports.ObstacleRejected
}

// skewsTimestamps reports whether the timeline moves clocks so far that a leader may reject a record. The drift of a whole
// run is far less than the default of message.timestamp.after.max.ms.
func skewsTimestamps(s *spec.Scenario) bool {
	var skew time.Duration
	for i := range s.Timeline {
		skew += spec.As[spec.ClockFault](s.Timeline[i].Action).Bump.Abs() + spec.As[spec.ClockFault](s.Timeline[i].Action).Strobe.Abs()
	}
	return slices.ContainsFunc(s.Topics, func(t spec.Topic) bool {
		return skew.Milliseconds() > min(t.Settings.TimestampAfterMaxMillis, t.Settings.TimestampBeforeMaxMillis)/2
	})
}

func (t *trial) waitsForLostNodes(x *reports.Stuck) bool {
	return x.Obstacle == reports.ObstacleUnavailable && losesNodes(t.s)
}

// losesNodes reports whether the timeline leaves a node down or replaces its disk, so that a partition may have no leader for ever,
// or too few in-sync replicas.
func losesNodes(s *spec.Scenario) bool {
	return slices.ContainsFunc(s.Timeline, func(e spec.Event) bool { return e.TakesDown() && e.For == 0 || e.ReplacesDisk() })
}

// isLeftUnavailable covers what needs a partition that the run has found without a leader or enough replicas.
func (t *trial) isLeftUnavailable(r *reports.Reason) bool {
	if r.Kind == reports.PartitionUnavailable {
		return losesNodes(t.s) || t.isDamaged(r.Partition) || t.isMetadataDamaged()
	}
	needsLeader := r.Kind == reports.OperationRefused && r.Error == kerr.LeaderNotAvailable.Message
	return (needsLeader || isUnfinished(r, spec.ByLostNodes)) && (losesNodes(t.s) || len(t.res.Damaged) > 0)
}

// followsUnreadPartition covers what the checkers say in turn of a partition that the final read could not finish. The reason about
// that partition is judged by itself.
func (t *trial) followsUnreadPartition(r *reports.Reason) bool {
	return r.Kind == reports.NotFullyRead && (t.res.HasReason(reports.PartitionUnavailable) || t.res.HasReason(reports.FinalReadStalled))
}

// areBatchesOfStuckClient leaves the question to the stuck client, which is judged by itself.
func (t *trial) areBatchesOfStuckClient(r *reports.Reason) bool {
	return r.Kind == reports.BatchesUndecided && len(t.res.Stuck) > 0
}

// isStarvedByTimeouts reports whether dead connections or stale addresses keep a client from working, and no longer run
// would change that: it has lost the last of a fixed number of records, or the network drops its other connections
// as idle while it waits on one.
func (t *trial) isStarvedByTimeouts(stuck *reports.Stuck) bool {
	s, res := t.s, t.res
	waited := waitedForTimeouts(res, stuck)
	fixed := slices.ContainsFunc(s.Workload.Producers, func(p spec.Producer) bool { return p.Name == stuck.Name && hasFixedLoad(&p) })
	dropsIdle := s.Cluster.Network.IdleTimeout > 0 && stuck.Obstacle == reports.ObstacleTransactionTimeout
	return waited && (mark.If(fixed, "one-record-on-a-dropped-connection") || mark.If(dropsIdle, "connections-dropped-in-turn"))
}

// waitedForTimeouts reports whether dead connections or stale addresses are among the causes of a stuck client.
func waitedForTimeouts(res *reports.Result, stuck *reports.Stuck) bool {
	return slices.ContainsFunc(res.Causes, func(c reports.Cause) bool {
		return slices.Contains(c.Explains, reports.Symptom{Kind: reports.SymptomStuck, Name: stuck.Name}) &&
			slices.ContainsFunc(c.Parts, func(p reports.CausePart) bool { return p.Kind == reports.CauseClientTimeout })
	})
}

// hasFixedLoad reports whether a longer run gives a producer nothing more to send.
func hasFixedLoad(p *spec.Producer) bool {
	return p.Records() > 0 || mark.If(len(p.Stages()) > 0 && p.Stages()[len(p.Stages())-1].Target.Count == 0, "ramp-that-ends-in-a-fault")
}
