package simcluster

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// Retention is what may delete the oldest records of a topic.
type Retention struct {
	// holdsCopiedHistory is set if a new mirror writes records that are older than the run.
	holdsCopiedHistory bool

	deletes bool          // cleanup.policy has delete
	age     time.Duration // the least retention.ms in the run, less the age of events; negative keeps for ever
	Longest time.Duration // the most
	Bytes   int64         // the least retention.bytes of a partition; negative is no limit
	// compacted logs shrink by their cleaners too, so that their size proves nothing, nor
	// does the age of records: a cleaner may have taken the young ones of a segment.
	compacted bool
	// vague is set if a fault changes clocks or stored bytes, from which brokers compute the age of records.
	// Then only the policy is checked.
	vague bool
	// tieringOffAt is when an operator first switches tiered storage off, or 0.
	tieringOffAt clock.Instant
}

func retentionOf(s *plan.Cluster, t *spec.Topic) Retention {
	least := func(a, b int64) int64 { // negative is no limit
		if a < 0 || b < 0 {
			return max(a, b)
		}
		return min(a, b)
	}
	millis, bytes := t.Settings.RetentionMillis, t.Settings.RetentionBytes
	longest := millis
	for _, x := range s.SettingsOf(t) {
		millis, bytes = least(millis, x.RetentionMillis), least(bytes, x.RetentionBytes)
		if longest >= 0 && (x.RetentionMillis < 0 || x.RetentionMillis > longest) {
			longest = x.RetentionMillis
		}
	}
	if millis >= 0 { // a record with an old event time expires that much sooner after its send
		millis = max(0, millis-s.EventAge(t).Milliseconds())
	}
	copiesHistory := func(f spec.Inflow) bool { return f.Copy == t.Name && f.History.Size > 0 && f.Mirror.StartAt != nil }
	return Retention{
		holdsCopiedHistory: slices.ContainsFunc(s.Inflows, copiesHistory),

		deletes: t.Settings.CleanupPolicy.Has(config.CleanupDelete), age: clock.Span(millis, time.Millisecond), Longest: clock.Span(longest, time.Millisecond),
		Bytes: bytes, compacted: t.Compacted(),
		vague: s.AnyEvent(spec.SetsClock | spec.DamagesData), tieringOffAt: tieringOffAt(s, t),
	}
}

func tieringOffAt(s *plan.Cluster, t *spec.Topic) (first clock.Instant) {
	for i := range s.Timeline {
		e := &s.Timeline[i]
		if a, alters := e.Action.(*spec.AlterConfig); alters && a.Topic == t.Name && a.EndsTiering() {
			first = min(cmp.Or(first, clock.Never), history.Origin.Add(e.At))
		}
	}
	return first
}

// dropsRemote reports whether a log begins where its local part does, after an operator has given up the remote part (KIP-950).
func (x *Retention) dropsRemote(l leaderTiers, now clock.Instant) bool {
	return x.tieringOffAt > 0 && now >= x.tieringOffAt && l.start == l.localStart
}

// leaderLog is the log of a leader in an epoch: where it begins now, and its bytes.
type leaderLog struct {
	epoch       int32
	start, size int64
}

// logOf looks at a leader. Its segments before the log start have a little longer to live: they
// are deleted when that has been written down.
func logOf(p *partition.Partition) leaderLog {
	l := leaderLog{epoch: p.LeaderEpoch(), start: p.StartOffset()}
	local := l.start
	if p.Log().Config().Tiering.Enabled {
		local, l.size = max(local, p.Log().Remote().PendingOffset()), p.Log().Remote().Usage().RemoteBytes
	}
	for at, active := local, false; !active; {
		var bytes int64
		bytes, at, active = p.Log().Segment(at)
		l.size += bytes
	}
	return l
}

// reason says why a leader's log begins at an offset behind the one where it began
// before; zero if nothing permits it. By size a segment goes only if what remains
// still has retention.bytes, by age only if the youngest record in it is older than
// retention.ms: the record's time is that at which it was due. A new leader
// may have deleted as a follower, whose log is not known: then only the
// policy is checked, and whether anything can be that old yet.
func (x *Retention) reason(p *predicted, log leaderLog, now clock.Instant) lin.LogStartReason {
	inTerm := len(p.epochs) > 0 && p.epochs[len(p.epochs)-1].epoch == log.epoch
	big := x.Bytes >= 0 && (x.vague || x.compacted || !inTerm || log.size >= x.Bytes)
	mayBeThatOld := now >= clock.Instant(x.age) || x.holdsCopiedHistory
	old := x.age >= 0 && (x.vague || mayBeThatOld && (!inTerm || x.compacted || x.aged(p, log.start, now)))
	if x.deletes && (big || old) {
		return lin.RetentionReason
	}
	return 0
}

// aged reports whether what is gone below an offset was old enough: all of it, or with
// retention.bytes the last of it. One check may take segments by size, with what was
// still behind them, and then those by age.
func (x *Retention) aged(p *predicted, start int64, now clock.Instant) bool {
	var youngEnd int64
	for b := range p.acked.all() {
		// A timestamp may be a millisecond below the time at which its record was due.
		if b.base < start && now.Sub(b.due) < x.age-time.Millisecond {
			youngEnd = max(youngEnd, b.end())
		}
	}
	// The last segments may hold only batches without an acknowledgement, whose age is not known.
	return youngEnd == 0 || mark.If(x.Bytes >= 0 && youngEnd < start, "old-segments-that-nobody-acknowledged")
}

// RetentionOf is the retention that a topic is checked against.
func (c *Cluster) RetentionOf(topic int) *Retention { return &c.predictor.retention[topic] }

// OverdueRetention names a leader that keeps records which it should have deleted long ago; "" if there is none. It
// checks idle logs only: they are empty two retention checks after their newest record has reached retention.ms.
func (c *Cluster) OverdueRetention() string {
	b := &c.Plan.Brokers.Settings
	begins, checks := clock.Span(b.LogInitialTaskDelayMillis, time.Millisecond), clock.Span(b.LogRetentionCheckIntervalMillis, 2*time.Millisecond)
	for t := range c.History.Topics {
		x := c.RetentionOf(t)
		if !x.deletes || x.Longest < 0 || x.compacted || x.vague {
			continue
		}
		for p := range c.History.Topics[t].Partitions {
			kept, leader := &c.predictor.parts[t][p], c.Leader(history.At(t, p))
			if leader == nil || len(kept.epochs) == 0 || kept.acked.empty() || leader.Log().LastStableOffset() < leader.Log().EndOffset() {
				continue
			}
			if leader.Log().Config().Tiering.Enabled && !c.tiersPromptly(leader) {
				continue
			}
			lateBy := func(since clock.Instant) time.Duration {
				return c.World.Now().Sub(since.Add(x.Longest).Add(begins).Add(checks).Add(10 * time.Second))
			}
			last := kept.epochs[len(kept.epochs)-1].at // it may have been down before
			if lateBy(last) <= 0 {
				continue
			}
			for b := range kept.acked.all() {
				last = max(last, b.due)
			}
			if late := lateBy(last); late > 0 {
				return fmt.Sprintf("%s still has %d records that should have been deleted %s ago (retention.ms)",
					history.PartitionName(c.History.Topics[t].Name, int32(p)), leader.Log().EndOffset()-leader.StartOffset(), late.Round(time.Second))
			}
		}
	}
	return ""
}

// promptTaskInterval is the longest remote.log.manager.task.interval.ms for whose tasks a run waits at its end.
const promptTaskInterval = 30_000

// tiersPromptly reports whether a leader's uploads take so little time that a run can wait for them.
func (c *Cluster) tiersPromptly(leader *partition.Partition) bool {
	const secondsMax = 10
	b, remote := &c.Plan.Brokers.Settings.Tiering, leader.Log().Remote()
	isThrottled := b.CopyQuota.BytesPerSecond != quota.Unlimited || leader.Log().Config().CopyLag().Millis != 0
	isLong := remote.Usage().LagBytes > min(secondsMax*int64(c.Plan.ObjectStore.Bandwidth), 8<<20)
	return b.TaskIntervalMillis <= promptTaskInterval && !isThrottled && !isLong && c.Invariants.CanTier(remote.PartitionID())
}

// OverdueTiering names an upload or a deletion that the brokers have yet to do, and for which a run waits; "" if there is none.
func (c *Cluster) OverdueTiering() string {
	if !c.Plan.HasObjectStore() {
		return ""
	}
	if hung := c.hungUpload(); hung != "" || c.Plan.Brokers.Settings.Tiering.TaskIntervalMillis > promptTaskInterval {
		return hung
	}
	for t := range c.History.Topics {
		for p := range c.History.Topics[t].Partitions {
			leader := c.Leader(history.At(t, p))
			if leader != nil && leader.Log().Config().Uploads() && c.tiersPromptly(leader) && leader.Log().Remote().HasUpload(0) {
				return fmt.Sprintf("%s has a closed segment that is not uploaded", leader.Key())
			}
		}
	}
	if key := c.Invariants.ObsoleteObject(); key != "" {
		return fmt.Sprintf("the obsolete object %s is not deleted", key)
	}
	return ""
}
