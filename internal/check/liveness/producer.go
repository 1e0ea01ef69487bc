package liveness

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// outcome is what a streak of failures shows, from the harmless to the worst.
type outcome uint8

const (
	recovered outcome = iota
	unproven
	stuck
)

// attempts are a client's failures at one kind of work.
type attempts struct {
	*history.Streak
	succeededAt clock.Instant // the client's last success at that work, in any partition
	lastDue     clock.Instant // of all of its work
}

// outcomeOf classifies the failures with which a client's work has ended.
func (c *Checker) outcomeOf(a attempts) outcome {
	calm := c.History.Faults.LastHeal()
	if a.Count == 0 || a.lastDue.Sub(a.LastDue) > failingMin { // later work went elsewhere
		return recovered
	}
	if a.LastDue.Sub(max(calm, a.FirstDue)) >= failingMin {
		return stuck
	}
	failedFor := a.FailedAt.Sub(calm)
	switch {
	case a.succeededAt > calm && a.FirstDue <= calm && failedFor >= retryingMin && a.succeededAt < a.FailedAt:
		return stuck // in this partition only
	case a.succeededAt > calm:
		return recovered
	case failedFor >= retryingMin:
		return stuck
	case a.LastDue < calm:
		return unproven
	case failedFor >= failingMin, len(c.History.Faults.Windows) == 0:
		return stuck
	}
	return unproven
}

// rejectedForGood reports whether leaders have refused a producer's last records with errors that no retry cures, for
// long enough since the last event that can decide what they accept. Other faults neither excuse nor cure that.
func (c *Checker) rejectedForGood(a attempts) bool {
	changed := c.History.Faults.LastHealOf(func(e *plan.Event) bool {
		return e.Operator != "" && !e.Has(spec.Restarts) || e.Has(spec.SetsClock|spec.ChangesSoftware)
	})
	return a.Permanent && a.lastDue.Sub(a.LastDue) <= failingMin && a.LastDue.Sub(max(changed, a.PermanentFrom)) >= failingMin
}

// failure is a streak of failed records in one partition, or in all.
type failure struct {
	history.Streak
	at         lin.Partition // where the first of them failed
	everywhere bool
}

// failuresOf lists the failures of a producer since its last acknowledgement from any partition, and then those of
// each partition, oldest first. A slow producer's records are too far apart in any one partition to show a streak.
func failuresOf(p *history.ProducerProgress) []failure {
	var each []failure
	for at, streak := range p.Failing {
		each = append(each, failure{Streak: *streak, at: at})
	}
	slices.SortFunc(each, func(a, b failure) int {
		return cmp.Or(cmp.Compare(a.FirstDue, b.FirstDue), cmp.Compare(a.at.Topic, b.at.Topic), cmp.Compare(a.at.Index, b.at.Index))
	})
	var all failure
	for _, f := range each {
		switch {
		case f.LastDue <= p.AckedAt:
		case all.Count == 0:
			all = f
			all.everywhere = true
		default:
			all.Merge(&f.Streak)
		}
	}
	if all.Count == 0 || all.FirstDue < p.AckedAt.Add(-history.StallMin) { // other partitions went on working
		return each
	}
	all.Permanent, all.PermanentFrom, all.InvalidAt = true, all.LastDue, p.InvalidAt
	for _, f := range each {
		// A timeout long ago, in a partition that has had no record since, says nothing about why the others fail now.
		isOldTimeout := !f.Permanent && all.LastDue.Sub(f.LastDue) > failingMin
		if f.LastDue > p.AckedAt && !mark.If(isOldTimeout, "rejected-after-an-old-timeout") {
			all.Permanent, all.PermanentFrom = all.Permanent && f.Permanent, min(all.PermanentFrom, f.PermanentFrom)
			if f.at.Index >= 0 { // rejections in one partition do not explain timeouts in another
				all.InvalidAt = min(all.InvalidAt, f.InvalidAt)
			}
		}
	}
	return append([]failure{all}, each...)
}

// checkProducers reports each entry of the workload once, by the producer that has been stuck longest.
func (c *Checker) checkProducers(r *Report) {
	h, number := c.History, int32(0)
	for i := range h.Plan.Workload.Producers {
		entry := &h.Plan.Workload.Producers[i]
		if s, all := c.allKilled(entry, number); all {
			r.Stuck = append(r.Stuck, s)
			number += int32(entry.Count)
			continue
		}
		worst, count := recovered, 0
		var first Stuck
		for range entry.Count {
			result, finding := c.checkProducer(number)
			number++
			if result == stuck {
				count++
			}
			if result > worst || result == worst && finding.SinceSeconds < first.SinceSeconds {
				worst, first = result, finding
			}
		}
		switch worst {
		case unproven:
			r.Unproven = append(r.Unproven, first.Text+". The load ended too soon to show whether the producer recovers: "+
				"raise duration in the scenario")
		case stuck:
			first.Name, first.Clients = entry.Name, count
			if count > 1 {
				first.Text += fmt.Sprintf(" (%d of the %d producers of %s are stuck)", count, entry.Count, entry.Name)
			}
			r.Stuck = append(r.Stuck, first)
		}
	}
}

// allKilled describes an entry of the workload whose producers, numbered from first on, were all killed for good. If
// they had a fixed number of records to send, the verdict compares that with what they sent instead.
func (c *Checker) allKilled(entry *spec.Producer, first int32) (s Stuck, all bool) {
	var last clock.Instant
	for number := first; number < first+int32(entry.Count); number++ {
		killed := c.History.Producer(number).KilledAt
		if killed == 0 || entry.Records() > 0 {
			return s, false
		}
		last = max(last, killed)
	}
	s = c.stuckProducer(first, reports.StuckProducer, last)
	s.Name, s.Clients = entry.Name, int(entry.Count)
	s.Text = fmt.Sprintf("%s sent nothing since %s", entry.Name, clockText(last))
	return explained(s, Obstacle{reports.ObstacleMembersStopped, "all of its producers were killed, and none restarts"}), true
}

func (c *Checker) checkProducer(number int32) (worst outcome, finding Stuck) {
	p := c.History.Producer(number)
	// A transaction that cannot commit also fails its records, so it says more.
	if worst = c.outcomeOf(attempts{Streak: &p.Aborting, succeededAt: p.CommittedAt, lastDue: p.Aborting.LastDue}); worst > recovered {
		finding = c.abortingProducer(number)
		if p.TimedOut && c.transactsTooLong(number) { // no longer load would change that
			worst = stuck
		}
	}
	for _, f := range failuresOf(p) {
		a := attempts{Streak: &f.Streak, succeededAt: p.AckedAt, lastDue: p.LastDue}
		result := c.outcomeOf(a)
		if p.Aborting.Count == 0 && c.rejectedForGood(a) {
			result = stuck
		}
		if result > worst || result == stuck && finding.Role == reports.StuckTransactions && p.AckedAt < p.Aborting.FirstDue {
			worst, finding = result, c.failingProducer(number, &f)
		}
	}
	since := max(p.AckedAt, p.CommittedAt, c.History.Producers[number].From)
	if worst < stuck && p.Busy && c.History.Now().Sub(max(since, c.History.Faults.LastHeal())) >= PatienceMin {
		return stuck, c.waitingProducer(number, since)
	}
	return worst, finding
}

func (c *Checker) stuckProducer(number int32, role reports.StuckRole, since clock.Instant) Stuck {
	return Stuck{
		Stuck: reports.Stuck{Role: role, Client: c.History.ProducerName(number), SinceSeconds: secondsOf(since)},
		At:    nowhere, Producer: number,
	}
}

// failingProducer describes a producer whose records fail.
func (c *Checker) failingProducer(number int32, f *failure) Stuck {
	h := c.History
	p := h.Producer(number)
	streak, at := &f.Streak, f.at
	failed, where := int64(0), ""
	s := c.stuckProducer(number, reports.StuckProducer, streak.FirstDue)
	if s.At = at; at.Index >= 0 {
		s.Partition = h.Name(at)
	}
	if !f.everywhere && p.AckedAt > max(streak.FirstDue, h.Faults.LastHeal()) { // other partitions work
		failed, where = streak.Count, " from "+cmp.Or(s.Partition, h.Topics[at.Topic].Name)
	} else {
		for _, other := range p.Failing {
			failed += other.Count
		}
	}
	after := c.afterFaults()
	if streak.LastDue < h.Faults.LastHeal().Add(failingMin) && (streak.Permanent || streak.LastDue < h.Faults.LastHeal()) {
		after = "" // the last event says nothing about it
	}
	s.Text = fmt.Sprintf("producer %s got no acknowledgement%s since %s%s; %s of its sends failed in that time (%s)",
		s.Client, where, clockText(streak.FirstDue), after, plural.Number(failed), streak.Reason)
	obstacle := c.Cluster.ProducerObstacle(number, at)
	if obstacle.Kind == "" || obstacle.Kind == reports.ObstacleOverloaded {
		obstacle = cmp.Or(recordsObstacle(h.ProducerEntry(number), p, streak), obstacle, c.invalidObstacle(number),
			c.prematureObstacle(number, streak))
		mark.If(!streak.Permanent && obstacle.Kind == reports.ObstacleRejected, "rejected-among-other-failures")
	}
	return explained(s, obstacle)
}

// recordsObstacle is that of records which are refused, or which expire unsent. The end of the load flushes the last unfilled batch,
// and a refusal of that batch alone does not explain a long streak.
func recordsObstacle(entry *spec.Producer, p *history.ProducerProgress, s *history.Streak) Obstacle {
	rejected, unfilled := rejection(p, s), batchObstacle(entry, s)
	if s.Permanent && s.LastDue.Sub(s.PermanentFrom) < failingMin && s.PermanentFrom.Sub(s.FirstDue) >= failingMin {
		return cmp.Or(unfilled, rejected)
	}
	return cmp.Or(rejected, unfilled)
}

// rejection is the obstacle of records that the leader refuses for good. A fenced producer gets such errors too.
// While the leader refuses record after record, others may expire in the producer's queue.
func rejection(p *history.ProducerProgress, s *history.Streak) Obstacle {
	isAmongOthers := !s.Permanent && s.InvalidAt > max(0, s.FailedAt.Add(-failingMin))
	if !s.Permanent && !mark.If(isAmongOthers, "rejected-with-a-full-buffer") || p.TimedOut {
		return Obstacle{}
	}
	return Obstacle{Kind: reports.ObstacleRejected}
}

// batchObstacle is that of a producer whose records come too slowly to fill a batch before they expire.
func batchObstacle(p *spec.Producer, s *history.Streak) Obstacle {
	timeout := millis(p.Settings.DeliveryTimeoutMillis)
	if p.BatchRecords < 2 || s.Count > p.BatchRecords*(1+int64(s.LastDue.Sub(s.FirstDue)/timeout)) {
		return Obstacle{}
	}
	return Obstacle{reports.ObstacleUnfilledBatches, fmt.Sprintf("the records expire before enough of them arrive to fill a batch of "+
		"batch_records (%d)", p.BatchRecords)}
}

// abortingProducer describes a producer whose transactions fail.
func (c *Checker) abortingProducer(number int32) Stuck {
	p := c.History.Producer(number)
	s := c.stuckProducer(number, reports.StuckTransactions, p.Aborting.FirstDue)
	s.Text = fmt.Sprintf("producer %s committed none of its %s transactions since %s%s",
		s.Client, plural.Number(p.Aborting.Count), clockText(p.Aborting.FirstDue), c.afterFaults())
	obstacle := c.Cluster.ProducerObstacle(number, nowhere)
	if timeout := c.timeoutObstacle(number); timeout.Kind != "" && (obstacle.Kind == "" || c.transactsTooLong(number)) {
		obstacle = timeout
	}
	return explained(s, cmp.Or(obstacle, c.invalidObstacle(number), c.retriesObstacle(number)))
}

// invalidObstacle is that of a producer whose transactions fail because a leader refuses records in them.
func (c *Checker) invalidObstacle(number int32) Obstacle {
	p := c.History.Producer(number)
	if p.Aborting.Count == 0 || p.InvalidAt < max(p.Aborting.FirstDue, p.Aborting.FailedAt.Add(-failingMin)) {
		return Obstacle{}
	}
	mark.Hit("transactions-of-invalid-records")
	return Obstacle{reports.ObstacleRejected, "a leader rejects records in its transactions (" + p.InvalidReason + ")"}
}

// retriesObstacle is that of a producer whose transactions keep ending, each because its first records have run out of
// retries before the one before it was complete.
func (c *Checker) retriesObstacle(number int32) Obstacle {
	p := c.History.Producer(number)
	if p.Aborting.Count < roundsMin || p.PrematureAt < max(p.Aborting.FirstDue, p.Aborting.FailedAt.Add(-failingMin)) {
		return Obstacle{}
	}
	mark.Hit("too-few-retries-for-a-transaction")
	return c.tooFewRetries(number)
}

// prematureObstacle is that of a producer whose records in one partition keep running out of retries for the same reason, while its
// other transactions commit. The markers of a distant partition take the longest.
func (c *Checker) prematureObstacle(number int32, s *history.Streak) Obstacle {
	commitsElsewhere := c.History.Producer(number).CommittedAt > s.FailedAt.Add(-failingMin)
	if s.Count < roundsMin || s.PrematureAt <= max(0, s.FailedAt.Add(-failingMin)) || !commitsElsewhere {
		return Obstacle{}
	}
	mark.Hit("too-few-retries-for-one-partition")
	return c.tooFewRetries(number)
}

func (c *Checker) tooFewRetries(number int32) Obstacle {
	retries := c.History.ProducerEntry(number).Settings.Retries
	return Obstacle{reports.ObstacleTooFewRetries, fmt.Sprintf("the producer uses up its retries (%d) on CONCURRENT_TRANSACTIONS errors",
		retries)}
}

// transactsTooLong reports whether a producer is configured to keep its transactions open beyond their timeout.
func (c *Checker) transactsTooLong(number int32) bool {
	return c.History.ProducerEntry(number).Transaction.Every > c.History.TransactionTimeout(number)
}

// timeoutObstacle is that of a producer whose last transaction outlasted its timeout.
func (c *Checker) timeoutObstacle(number int32) Obstacle {
	if p := c.History.Producer(number); p.Aborting.Count == 0 || !p.TimedOut {
		return Obstacle{}
	}
	timeout := c.History.TransactionTimeout(number).Milliseconds()
	return Obstacle{reports.ObstacleTransactionTimeout, fmt.Sprintf("its transactions outlast transaction.timeout.ms (%d)", timeout)}
}

// waitingProducer describes a producer that neither succeeds nor gives up.
func (c *Checker) waitingProducer(number int32, since clock.Instant) Stuck {
	s := c.stuckProducer(number, reports.StuckProducer, since)
	s.Text = fmt.Sprintf("producer %s finished no send or transaction since %s%s, and was still waiting when the run ended",
		s.Client, clockText(since), c.afterFaults())
	return explained(s, c.Cluster.ProducerObstacle(number, nowhere))
}
