package program

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// noteRewind takes a commit before it is applied. A commit that a later commit has overtaken in flight is no rewind.
func (c *Checker) noteRewind(g *group, p *partition, request commitRequest, offset int64) {
	gp := g.partition(p)
	isBackwards := offset >= 0 && offset < gp.committed && request.sequence > gp.lastRequest
	if isBackwards && !c.followsLateCommit(g, p, request, offset) {
		if g.rewinds == 0 {
			g.firstRewind = rewind{partition: p, from: gp.committed, to: offset, request: request}
		}
		g.rewinds++
	}
	gp.lastRequest = max(gp.lastRequest, request.sequence)
}

// followsLateCommit reports whether a process has rejoined its group, has then committed records that it still had from
// before, and now commits what it has fetched again from the group's offset. Those are the usual repeats of a rebalance.
func (c *Checker) followsLateCommit(g *group, p *partition, request commitRequest, offset int64) bool {
	gp, groups := g.partition(p), []*group{g}
	hadBefore := slices.ContainsFunc(c.deliveries(p, gp.committed-1, groups), func(d delivery) bool {
		return d.process.index == request.process && d.at.Before(gp.resumed.at)
	})
	fetchedAgain := slices.ContainsFunc(c.deliveries(p, offset-1, groups), func(d delivery) bool {
		return d.from == gp.resumed.offset && d.at.After(gp.resumed.at)
	})
	return hadBefore && fetchedAgain
}

// rewind is a commit that has moved an offset backwards.
type rewind struct {
	partition *partition
	from, to  int64
	request   commitRequest
}

// checkCommittedOffsets only warns, because a test or a tool may move a group's offsets on purpose.
func (r *report) checkCommittedOffsets(g *group) {
	if first := &g.firstRewind; g.rewinds > 0 {
		r.find(reports.FindingCommittedBackwards, reports.Warns, &tally{count: g.rewinds},
			"group %s moved its offsets backwards in %s: at %v, %s committed offset %d of %s, where offset %d was already committed. "+
				"The next reader of the partition repeats the records in between. Never commit a lower offset than the last one.",
			g.name, plural.Of(g.rewinds, "commit"), r.since(first.request.sentAt()), r.processes[first.request.process].name,
			first.to, first.partition, first.from)
	}
	var beyond tally
	for _, p := range r.topics.partitions {
		// A log that was truncated ends before records that the program has rightly committed.
		end := max(p.log.end, p.deliveredTo, p.highWatermark)
		if gp := g.partitions[p]; gp != nil && p.log.read && min(gp.committed, gp.requested) > end {
			beyond.add(1, func() string { return fmt.Sprintf("offset %d of %s, which ends at offset %d", gp.committed, p, end) })
		}
	}
	if beyond.count > 0 {
		r.find(reports.FindingCommittedBeyondLog, reports.Warns, &beyond,
			"group %s committed beyond the end of the log: %s. After a restart, the group skips records or resets its position. "+
				"Commit the offset of the last processed record plus one.", g.name, beyond.examples[0])
	}
}

// awaitsFirstCommit reports whether Config.FirstCommit still gives the program time. A program that has never named a
// group to a broker will not commit.
func (c *Checker) awaitsFirstCommit(now time.Time) bool {
	mayCommit := len(c.groups) > 0 && c.seen.fetched > 0
	return mayCommit && c.seen.firstCommit.IsZero() && now.Sub(c.config.Start) < c.config.FirstCommit
}

func (c *Checker) noteCommitted(at time.Time) {
	if c.seen.firstCommit.IsZero() && !c.inShutdown(at) {
		c.seen.firstCommit = at
	}
}

// firstCommitSeconds is above 0 also for a commit that came before the timeline began.
func (c *Checker) firstCommitSeconds() float64 {
	if c.seen.firstCommit.IsZero() {
		return 0
	}
	return max(c.seen.firstCommit.Sub(c.config.Start), time.Millisecond).Seconds()
}
