package swarm

import (
	"fmt"
	"math/bits"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/liveness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
	"github.com/windtunnel/windtunnel/sim/client/clientconfig"
	"github.com/windtunnel/windtunnel/sim/invariant"
)

// eventsPerRunMax bounds one run: the longest honest ones need a tenth of it. A
// run that needs more is a storm, which is a finding.
const eventsPerRunMax = 40_000_000

// Judgement is what one run of a random scenario comes to.
type Judgement struct {
	Failed    bool
	Explained bool // inconclusive, for reasons of the list below only
	Missed    bool // explained, and all that was not decided is what a fault would have done
	Kind      string
	Text      string // the reasons, one a line
	Result    *reports.Result
}

// excuse says when an inconclusive reason is no bug. Any other reason is a failure: in these small runs nothing outgrows
// the checkers' memory, and every log can be read to its end once everything has settled.
type excuse uint8

const (
	_ excuse = iota // no excuse: what is in no table
	// missedByChance: a fault or an operation came to nothing. Everything else that the run has shown counts.
	missedByChance
	// aboutKafka: Apache Kafka might do worse than the simulator. The swarm tests our broker, whatever Kafka would do.
	aboutKafka
	// tookTooLong: other faults, or a slow load, have delayed something beyond the end.
	tookTooLong
	// leftUnavailable: excusable only if the timeline leaves nodes down or destroys data, so that a partition may have no
	// leader for ever, or too few in-sync replicas.
	leftUnavailable
	// hitDamage: excusable only if the timeline damages stored data, at which a reader stops.
	hitDamage
	// notFullyRead: what the checkers say in turn of a partition that one of the last two has kept from being read.
	notFullyRead
)

var kindExcuses = map[reports.ReasonKind]excuse{
	reports.TargetMissing:        missedByChance, // there may be no leader, follower, coordinator or active controller just then
	reports.NoEffect:             missedByChance, // nothing may be sent just then, and partitions may already be where they are moved
	reports.TooFewFaults:         missedByChance, // follows from both
	reports.NotModelled:          aboutKafka,
	reports.LoadUnfinished:       tookTooLong, // with small buffers, small fetches and far zones
	reports.RecoveryUnproven:     tookTooLong,
	reports.PartitionUnavailable: leftUnavailable,
	reports.FinalReadStalled:     hitDamage,
	reports.NotFullyRead:         notFullyRead,
}

// refusalExcuses are those of operations that the cluster refused, by Kafka's error.
var refusalExcuses = map[string]excuse{
	kerr.OffsetOutOfRange.Message:            missedByChance, // more records were to be deleted than there are
	kerr.NoReassignmentInProgress.Message:    missedByChance, // the move to cancel was over
	kerr.InvalidReplicaAssignment.Message:    missedByChance, // or no replica would be in sync without it
	kerr.PreferredLeaderNotAvailable.Message: missedByChance, // the election is requested once
	kerr.InvalidUpdateVersion.Message:        tookTooLong,    // levels wait for the software of the last broker
	kerr.LeaderNotAvailable.Message:          leftUnavailable,
}

// unfinishedExcuses are those of operations that were not complete at the end, by what can block their verb. Liveness
// checks by itself that every replica gets in sync again.
var unfinishedExcuses = map[spec.Blocker]excuse{
	spec.ByTiming:      missedByChance,
	spec.ByOtherFaults: tookTooLong,
	spec.ByLostNodes:   leftUnavailable,
}

func excuseOf(r reports.Reason) excuse {
	switch r.Kind {
	case reports.OperationRefused:
		return refusalExcuses[r.Error]
	case reports.OperationUnfinished:
		return unfinishedExcuses[spec.FindVerb(r.Verb).Blocked]
	}
	return kindExcuses[r.Kind]
}

// Try runs a scenario once and judges it. It never panics: an assertion of the
// simulated system is a finding like any other.
func Try(s *spec.Scenario, seed uint64) (j Judgement) {
	defer func() {
		if p := recover(); p != nil {
			j = Judgement{Failed: true, Kind: "panic: " + shrink.Kind(fmt.Sprint(p)), Text: fmt.Sprintf("%v\n%s", p, debug.Stack())}
		}
	}()
	storm := false
	outcome, err := runner.Run(s, runner.Options{Seed: seed, Progress: func(p runner.Progress) bool {
		storm = p.Events > eventsPerRunMax
		return !storm
	}})
	if err != nil {
		return Judgement{Failed: true, Kind: "cannot be built", Text: err.Error()}
	}
	if storm {
		return Judgement{Failed: true, Kind: "storm", Text: fmt.Sprintf("more than %d events", eventsPerRunMax), Result: outcome.Result}
	}
	j = Judge(s, outcome.Result)
	if duration := longerLoad(s, outcome.Result, j.Failed); duration > s.Duration {
		return tryFor(s, seed, duration)
	}
	return j
}

// loadMax is how long after the last event a client may need to recover in a random scenario. Connections that were
// dropped silently are found one by one, each after a timeout, until connections.max.idle.ms has closed the rest.
// A client that knows only old IP addresses waits five minutes before it bootstraps again.
const loadMax = 10 * time.Minute

// longerLoad is the duration with which to repeat a run, if all that is wrong with it is that a client had not
// recovered when the load ended. Otherwise it is 0.
func longerLoad(s *spec.Scenario, res *reports.Result, failed bool) time.Duration {
	unproven := slices.ContainsFunc(res.TypedReasons, func(r reports.Reason) bool { return r.Kind == reports.RecoveryUnproven })
	if !failed && !unproven {
		return 0
	}
	others := *res
	others.Stuck = slices.DeleteFunc(slices.Clone(res.Stuck), func(x reports.Stuck) bool {
		return x.Role != reports.StuckGroup || x.Obstacle == reports.ObstacleNoLaterPoll ||
			mark.If(waitedForTimeouts(res, &x), "group-at-old-addresses")
	})
	if Judge(s, &others).Failed {
		return 0
	}
	var end time.Duration
	for _, e := range s.Timeline {
		end = max(end, e.End())
	}
	if failed && s.Duration >= end+liveness.PatienceMin {
		mark.Hit("transactions-that-barely-commit")
		return end + loadMax
	}
	return end + liveness.PatienceMin
}

// tryFor runs a scenario again with another duration.
func tryFor(s *spec.Scenario, seed uint64, duration time.Duration) Judgement {
	text, err := spec.Apply(spec.Marshal(s), s.Name, []yamltree.Setting{{Path: "duration", Value: duration.String()}})
	if err == nil {
		s, err = spec.Load(text, s.Name)
	}
	if err != nil {
		return Judgement{Failed: true, Kind: "cannot be built", Text: err.Error()}
	}
	j := Try(s, seed)
	j.Text = "with --set duration=" + duration.String() + "\n" + j.Text
	return j
}

// Judge sorts a result.
func Judge(s *spec.Scenario, res *reports.Result) Judgement {
	j := Judgement{Result: res}
	if mark.If(hasLostCatalog(s, res), "remote-metadata-is-lost") {
		j.Explained = true
		return j
	}
	fail := func(kind, text string) {
		if !j.Failed {
			j.Failed, j.Kind = true, kind
		}
		j.Text += text + "\n"
	}
	for i := range res.Anomalies {
		if a := &res.Anomalies[i]; !permitted(s, res, a) {
			fail(a.Kind, a.Partition+": "+a.Text)
		}
	}
	if short := res.Shortage; short != nil && !short.Projected && !leaksToTheLimit(s) {
		fail("out of "+string(short.Resource), short.Text())
	}
	afterHeal := len(res.Thresholds) - len(s.Expect.AfterHeal) // they come last
	for i := range res.Thresholds {
		isExcused := afterHeal >= 0 && i >= afterHeal &&
			(cannotRecover(res, s.Expect.AfterHeal[i-afterHeal].Name) || isLateByFailedSyncs(res, &res.Thresholds[i]))
		if t := &res.Thresholds[i]; !t.Held && !isExcused {
			fail("missed: "+shrink.Kind(t.Name), t.Name+" was "+t.Measured)
		}
	}
	for _, c := range res.Claims {
		if c.Made && !c.Held && c.Name == "all_read" && !stopped(res) && !skipsOnlyOlderEpochs(res) { // the others fail by their anomalies
			fail("missed: all_read", c.Why)
		}
	}
	for _, reason := range res.TypedReasons {
		if clusterStalls(res, reason) && !damaged(s) { // no reader gets past a hole in the only copy
			fail("stuck: "+shrink.Kind(reason.Text), reason.Text)
		}
	}
	for _, stuck := range res.Stuck {
		if !excusedStuck(s, &stuck) && !starvedByTimeouts(s, res, &stuck) {
			fail("stuck: "+shrink.Kind(stuck.Text), stuck.Text)
		}
	}
	if l := res.PermittedLoss; l != nil && l.Predicted != l.Observed && !mark.If(l.Predicted < l.Observed && l.Unpredictable, "loss-that-nobody-predicts") && !damaged(s) {
		fail("loss is not the predicted one", fmt.Sprintf("%d acknowledged records must have been lost and %d were", l.Predicted, l.Observed))
	}
	if !isUndecided(res) || j.Failed {
		return j
	}
	j.Explained, j.Missed = true, true
	for _, reason := range res.TypedReasons {
		if reason.Kind == reports.ResourceExhausted {
			continue
		}
		j.Missed = j.Missed && (excuseOf(reason) == missedByChance || excuseOf(reason) == aboutKafka)
		if !excused(s, reason, res.TypedReasons) {
			j.Explained = false
			fail("inconclusive: "+shrink.Kind(reason.Text), reason.Text)
		}
	}
	if len(res.TypedReasons) < len(res.Reasons) {
		j.Explained = false
		fail("inconclusive: a reason without a kind", strings.Join(res.Reasons, "\n"))
	}
	return j
}

// hasLostCatalog reports whether the faults have destroyed the list of some remote segments, in a scenario that does not promise
// durability. Readers then skip those segments, or reset their offsets for ever, so the rest of the run shows nothing.
func hasLostCatalog(s *spec.Scenario, res *reports.Result) bool {
	isAtRisk := slices.ContainsFunc(res.Claims, func(c reports.Claim) bool { return c.Name == lin.ClaimNoLostAcks && !c.Made })
	isLost := slices.ContainsFunc(res.Anomalies, func(a reports.Anomaly) bool { return a.Kind == "invariant: "+invariant.CatalogKept })
	return isLost && (isAtRisk || damaged(s))
}

// skipsOnlyOlderEpochs reports whether the groups have read everything but the records that Kafka's consumer also skips after an
// unclean election.
func skipsOnlyOlderEpochs(res *reports.Result) bool {
	return len(res.PassedOver) > 0 &&
		!slices.ContainsFunc(res.PassedOver, func(p reports.PassedOver) bool { return p.OfOlderEpoch != p.Records }) &&
		!slices.ContainsFunc(res.Groups, func(g reports.Group) bool { return g.Unread > 0 })
}

// isUndecided reports whether a run is inconclusive, or would be without the shortage that its scenario brings about.
func isUndecided(res *reports.Result) bool {
	others := slices.DeleteFunc(shrink.Failures(res), func(f shrink.Failure) bool { return f.Reason == reports.ResourceExhausted })
	onlyDoubts := len(others) > 0 && !slices.ContainsFunc(others, func(f shrink.Failure) bool { return !f.Inconclusive })
	return res.Verdict == reports.Inconclusive || onlyDoubts
}

// leaksToTheLimit reports whether a scenario has the swarm's leak, and the kill that ends the leak. Without the kill a shortage is
// a failure of its own kind, so that shrinking cannot turn another stall into an endless leak.
func leaksToTheLimit(s *spec.Scenario) bool {
	return slices.ContainsFunc(s.Timeline, func(e spec.Event) bool { return e.TakesDown() && slices.Contains(e.Target.Clients, leaker) })
}

// clusterStalls reports whether a reason is about a cluster that does not come to rest, and not about one of its clients.
func clusterStalls(res *reports.Result, reason reports.Reason) bool {
	if reason.Kind == reports.BatchesUndecided {
		return len(res.Stuck) == 0
	}
	return reason.Kind == reports.NoProgress && reason.Client == "" && !isStrandedMove(reason)
}

// isStrandedMove reports whether a reason is about a move to a broker that an operator has retired. Any other replica that
// stays out of sync gives the run a second reason.
func isStrandedMove(reason reports.Reason) bool {
	return reason.Kind == reports.NoProgress && reason.Verb != "" && spec.FindVerb(reason.Verb).Traits().Has(spec.RetiresBroker)
}

// cannotRecover reports whether the scenario itself has put a state of after_heal out of reach.
func cannotRecover(res *reports.Result, state string) bool {
	switch state {
	case "stable_groups":
		return stopped(res)
	case "in_sync_replicas":
		return slices.ContainsFunc(res.TypedReasons, isStrandedMove)
	}
	return false
}

// isLateByFailedSyncs reports whether repeated exits explain a late recovery. Linux reports a failed write-back at the file's next
// sync, even to a new process and after the disk has healed. Each such file can therefore cost a restart.
func isLateByFailedSyncs(res *reports.Result, t *reports.Threshold) bool {
	const restartSeconds = 15
	if t.Held || t.Value == nil || *t.Value == reports.Never {
		return false
	}
	return mark.If(slices.ContainsFunc(res.Halts, func(h reports.Halt) bool {
		isFailedSync := strings.Contains(h.Why, "sync of ") && strings.HasSuffix(h.Why, "input/output error")
		return isFailedSync && *t.Value <= t.Limit+float64(restartSeconds*(h.Count-1))
	}), "one-restart-for-each-failed-file")
}

// skewsTimestamps reports whether the timeline moves clocks so far that a leader may reject a record. The drift of a whole
// run is far less than the default of message.timestamp.after.max.ms.
func skewsTimestamps(s *spec.Scenario) bool {
	var skew time.Duration
	for i := range s.Timeline {
		skew += s.Timeline[i].Bump.Abs() + s.Timeline[i].Strobe.Abs()
	}
	return slices.ContainsFunc(s.Topics, func(t spec.Topic) bool {
		return skew.Milliseconds() > min(t.Settings.TimestampAfterMaxMillis, t.Settings.TimestampBeforeMaxMillis)/2
	})
}

// excusedStuck reports whether the scenario itself keeps a client from working, as it would on Apache Kafka.
func excusedStuck(s *spec.Scenario, stuck *reports.Stuck) bool {
	if stuck.Role == reports.StuckProducer && stuck.Obstacle == reports.ObstacleTooFewRetries {
		return s.Duration >= loadMax // in one partition, the retries may be enough now and then
	}
	setsClocks := skewsTimestamps(s)
	unheard := slices.ContainsFunc(s.Workload.Producers, func(p spec.Producer) bool {
		return p.Name == stuck.Name && p.Settings.Acks == clientconfig.AcksNone
	})
	if mark.If(setsClocks && unheard, "rejected-without-a-response") { // no response names the obstacle
		return true
	}
	switch stuck.Obstacle {
	case reports.ObstacleUnavailable:
		return !Calm(s)
	case reports.ObstacleRejected: // their timestamps are too far from a leader's clock
		return setsClocks
	case reports.ObstacleOverloaded, reports.ObstacleUnfilledBatches, reports.ObstacleBootstrapLost,
		reports.ObstacleMembersStopped, reports.ObstacleHangingTransaction, reports.ObstacleUnassigned, reports.ObstacleTooFewRetries,
		reports.ObstacleOffsetDeleted, reports.ObstacleHalfRebalanced, reports.ObstacleIdleConnection:
		return true
	}
	return stuck.Expected || stuck.Name == doomed || damaged(s)
}

// starvedByTimeouts reports whether dead connections or stale addresses keep a client from working, and no longer run
// would change that: it has lost the last of a fixed number of records, or the network drops its other connections
// as idle while it waits on one.
func starvedByTimeouts(s *spec.Scenario, res *reports.Result, stuck *reports.Stuck) bool {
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
	return p.Records > 0 || mark.If(len(p.Stages) > 0 && p.Stages[len(p.Stages)-1].Target.Count == 0, "ramp-that-ends-in-a-fault")
}

// permitted tells whether an anomaly is legal in this configuration, or what a fault
// has put there.
func permitted(s *spec.Scenario, res *reports.Result, a *reports.Anomaly) bool {
	if !made(res, a.Claim) || a.KafkaRule != "" {
		return true
	}
	if mark.If(movedByBitFlip(s, res, a), "duplicate-after-a-bit-flip") {
		return true
	}
	follows := slices.Contains(afterDamage, a.Kind) && slices.ContainsFunc(res.Anomalies, func(other reports.Anomaly) bool {
		return other.Partition == a.Partition && slices.Contains(ofDamage, other.Kind)
	})
	mark.If(follows && a.Kind == lin.NonMonotonicRead.String(), "bit-flipped-in-an-offset")
	return damaged(s) && (slices.Contains(ofDamage, a.Kind) || mark.If(follows, "lost-to-a-flipped-bit"))
}

// movedByBitFlip reports whether a batch only seems to be stored twice or out of order. A flipped bit in its base offset, or in
// a record's offset delta, shows the batch at another offset than its producer got. The same read then also breaks the
// sequence of offsets, which a batch that a leader has appended twice never does.
func movedByBitFlip(s *spec.Scenario, res *reports.Result, a *reports.Anomaly) bool {
	flipsBits := slices.ContainsFunc(s.Timeline, func(e spec.Event) bool { return e.BitFlip > 0 })
	if !flipsBits || a.Kind != lin.DuplicateBatch.String() && a.Kind != lin.Reorder.String() {
		return false
	}
	breaks := []string{lin.SkippedRecords.String(), lin.NonMonotonicRead.String(), lin.InconsistentOffset.String()}
	return movedInCompactedLog(s, a) || slices.ContainsFunc(res.Anomalies, func(other reports.Anomaly) bool {
		isSameRead := slices.ContainsFunc(a.Witnesses, func(w reports.Witness) bool { return w.Event == other.Event })
		return other.Partition == a.Partition && isSameRead && slices.Contains(breaks, other.Kind)
	})
}

// movedInCompactedLog has the evidence for a log in which gaps are legal: the two offsets of one batch differ by one bit's value.
func movedInCompactedLog(s *spec.Scenario, a *reports.Anomaly) bool {
	topic := s.Topic(a.Partition[:max(0, strings.LastIndex(a.Partition, "-"))])
	if topic == nil || !topic.Compacted() || len(a.Witnesses) != 2 || a.Witnesses[0].Batch != a.Witnesses[1].Batch {
		return false
	}
	distance := a.Witnesses[1].Offset - a.Witnesses[0].Offset
	return distance > 0 && bits.OnesCount64(uint64(distance)) == 1
}

// made tells whether a claim was made, of one topic at least: what is found in others is not
// listed. A finding without a claim contradicts every configuration.
func made(res *reports.Result, claim string) bool {
	of := func(c reports.Claim) bool { return c.Name == claim }
	return !slices.ContainsFunc(res.Claims, of) || slices.ContainsFunc(res.Claims, func(c reports.Claim) bool { return of(c) && c.Made })
}

// stopped reports whether a group has stopped for a reason that the swarm checks on its own. Then no member may be left to
// own a partition, or to read it.
func stopped(res *reports.Result) bool {
	obstacles := []reports.Obstacle{
		reports.ObstacleRejected, reports.ObstacleTransactionTimeout, reports.ObstacleHangingTransaction, reports.ObstacleHalfRebalanced,
	}
	isBlocked := func(s reports.Stuck) bool {
		return s.Role == reports.StuckGroup && slices.Contains(obstacles, s.Obstacle)
	}
	return res.FencedMembers > 0 || lost(res) || mark.If(slices.ContainsFunc(res.Stuck, isBlocked), "copier-behind-a-nat")
}

// lost tells whether a group has lost the cluster: a draw may decommission every broker
// that it bootstraps from.
func lost(res *reports.Result) bool {
	return slices.ContainsFunc(res.TypedReasons, func(r reports.Reason) bool { return r.Kind == reports.BootstrapLost })
}

// ofDamage is what is found where readers meet a batch that its disk has damaged. In a
// compacted log it is missed like one that the cleaner should have kept. A leader that comes
// back with a shorter log has its followers cut theirs.
var ofDamage = []string{
	history.CorruptRecord, lin.SkippedRecords.String(), history.SkippedByGroup,
	lin.NewestRemoved.String(), lin.TombstoneRemoved.String(), lin.Resurrected.String(), lin.CompactedTooYoung.String(),
	"invariant: an elected leader holds the committed prefix", "invariant: an in-sync replica holds the committed prefix",
}

// afterDamage is what can follow in the same partition: a batch's base offset lies outside its CRC.
var afterDamage = []string{lin.LostAck.String(), lin.InconsistentOffset.String(), lin.NonMonotonicRead.String()}

// damaged tells whether the timeline destroys data under a running broker, which
// then serves what its disk gives it: a simulated reader reports a wrong CRC and
// reads on, and what the batch held may be gone without an election.
func damaged(s *spec.Scenario) bool {
	return slices.ContainsFunc(s.Timeline, func(e spec.Event) bool { return e.Damages() })
}

// excused reports whether one of a run's reasons is no bug.
func excused(s *spec.Scenario, reason reports.Reason, all []reports.Reason) bool {
	switch excuseOf(reason) {
	case missedByChance, aboutKafka, tookTooLong:
		return true
	case leftUnavailable:
		return !Calm(s)
	case hitDamage:
		return damaged(s)
	case notFullyRead:
		return slices.ContainsFunc(all, func(other reports.Reason) bool {
			e := excuseOf(other)
			return (e == leftUnavailable || e == hitDamage) && excused(s, other, nil)
		})
	}
	return false
}

// Calm tells whether the timeline leaves every node up and no data destroyed at
// the end, as far as the file says.
func Calm(s *spec.Scenario) bool {
	return !slices.ContainsFunc(s.Timeline, func(e spec.Event) bool {
		return e.TakesDown() && e.For == 0 || e.Damages() || e.ReplacesDisk()
	})
}
