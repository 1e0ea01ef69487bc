package live

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/check/stuck"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// liveness is what a check has learned by waiting for the running clients.
type liveness struct {
	findings   []reports.Finding
	notChecked []string
	running    []string // the groups
	// transactionsEnded is set if each transaction that was open when the wait began has ended since.
	transactionsEnded bool
}

// knownLag is a lag that a check has seen. It is held against one mark only.
type knownLag struct {
	group       string
	id          partitionID
	offset, end int64
}

func (l lag) key() knownLag { return knownLag{l.Group, l.id, l.offset, l.end} }

// checkLiveness waits until each running group has committed what is stored, and the declared work is done.
func (c *Cluster) checkLiveness(ctx context.Context, cl *kgo.Client, since *Mark, x *Expectations) (l liveness) {
	unended := c.tracker.OpenTransactions(since.sequence)
	c.awaitReconnects(ctx, cl, since, x)
	excused := map[knownLag]lag{}
	w := &workWait{cluster: c, client: cl, since: since, expect: x, hopeless: c.noClientIsLeft}
	w.members = func() ([]program.Consumer, string) { return c.runningMembers(), "" }
	w.excuses = func(one lag) bool {
		declared := slices.ContainsFunc(x.Work, func(work program.Work) bool { return work.From == one.Topic })
		if declared && !one.Commits {
			return true // the results decide
		}
		if !x.AllowLag && !c.lagIsEarlier(one, since) {
			return false
		}
		excused[one.key()] = one
		return true
	}
	w.run(ctx, checkStages)
	for _, m := range c.runningMembers() {
		l.running = append(l.running, m.Group)
	}
	l.transactionsEnded = w.open == "" && w.err == nil
	if w.err != nil || ctx.Err() != nil {
		l.findings = append(l.findings, undecided(fmt.Sprintf("the groups could not be checked: %v", cmp.Or(w.err, ctx.Err()))))
		return l
	}
	for _, one := range excused {
		c.holdLagAgainst(one, since)
		l.noteOnce(fmt.Sprintf("whether group %s is stuck: its lag is allowed, or is the same as in an earlier test.", one.Group))
	}
	if w.doom != "" && len(w.lags) > 0 { // the missing result may still arrive, and the lag must not pass unseen then
		l.findings = append(l.findings, undecided("the check did not wait for the groups to catch up, because a result was missing"))
		return l
	}
	for _, one := range w.lags {
		if slices.Contains(l.running, one.Group) { // it may have been closed since the last look
			c.holdLagAgainst(one, since)
			l.addStuck(one, w.gaveUp, x.AdviceOnLag)
		}
	}
	if l.transactionsEnded {
		l.findings = append(l.findings, c.findTimedOut(ctx, cl, unended)...)
	}
	return l
}

func (c *Cluster) runningMembers() []program.Consumer {
	c.lock()
	defer c.unlock()
	return slices.DeleteFunc(c.consumers(), func(m program.Consumer) bool { return !m.Running })
}

// reconnectMax is librdkafka's longest backoff, and the longest of the common clients.
const reconnectMax = 10 * time.Second

// awaitReconnects gives the lagging members that a fault has disconnected since a mark the time to connect again. During
// its backoff a stuck client looks like a closed client, whose lag passes.
func (c *Cluster) awaitReconnects(ctx context.Context, cl *kgo.Client, since *Mark, x *Expectations) {
	c.lock()
	findAbsent := func() []program.Consumer {
		return slices.DeleteFunc(c.consumers(), func(m program.Consumer) bool { return m.CutOffAt.Before(since.began) || m.Running })
	}
	absent := findAbsent()
	ends := c.ends()
	c.unlock()
	if x.AllowLag || len(absent) == 0 {
		return
	}
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, reconnectMax)
	defer cancel()
	if lags, err := c.lags(ctx, cl, absent, ends); err == nil && len(lags) == 0 {
		return
	}
	c.lock()
	defer c.unlock()
	c.await(ctx, reconnectMax, func() bool {
		absent = findAbsent()
		if len(absent) > 0 {
			x.report("a consumer of group "+absent[0].Group+" has not reconnected", time.Since(began))
		}
		return len(absent) == 0
	})
}

func (c *Cluster) noClientIsLeft() bool {
	c.lock()
	defer c.unlock()
	for x := range c.conns {
		if x.observed != nil {
			return false
		}
	}
	// A client that the cluster has cut off may be about to connect again.
	return c.sim.World.Now().Sub(c.lastCutOff) > reconnectMax
}

func (c *Cluster) lagIsEarlier(l lag, since *Mark) bool {
	c.lock()
	defer c.unlock()
	first := c.knownLags[l.key()]
	return first != nil && first.at < since.at
}

func (c *Cluster) holdLagAgainst(l lag, since *Mark) {
	c.lock()
	defer c.unlock()
	if key := l.key(); c.knownLags[key] == nil {
		c.knownLags[key] = since
	}
}

func (l *liveness) noteOnce(text string) {
	l.notChecked = lists.AppendNew(l.notChecked, text)
}

// addStuck reports the first few lags.
func (l *liveness) addStuck(one lag, gaveUp, advice string) {
	left := stuck.Unfinished{Unfetched: one.Fetched < one.end, OwesCommit: one.Commits}
	finding := reports.Finding{Kind: reports.FindingStuck, Severity: reports.Fails, Count: one.end - one.offset}
	finding.Text = fmt.Sprintf("a consumer is stuck: %s, %s. %s", one, gaveUp, advice)
	if !left.Certain() {
		finding.Severity = reports.Undecided
		finding.Text = fmt.Sprintf("a consumer may be stuck: %s, %s. It is still open and has never committed. %s", one, gaveUp, advice)
	}
	same := 0
	for _, f := range l.findings {
		if f.Severity == finding.Severity {
			same++
		}
	}
	if same < examplesMax {
		l.findings = append(l.findings, finding)
	}
}

// addTo completes the checker's result.
func (l *liveness) addTo(checked *reports.Program) {
	if l.transactionsEnded { // what is open now was begun afterwards, by a producer that is at work
		checked.Findings = slices.DeleteFunc(checked.Findings, func(f reports.Finding) bool { return f.Kind == reports.FindingOpenTransaction })
	}
	for _, g := range checked.Groups {
		if g.Lag != nil && *g.Lag > 0 && !slices.Contains(l.running, g.Group) {
			checked.NotChecked = append(checked.NotChecked, fmt.Sprintf("why group %s has not committed %s: its consumers are closed. "+
				"If it must catch up, wait for its work before you close them.", g.Group, plural.Of(*g.Lag, "record")))
		}
	}
	checked.Findings = append(checked.Findings, l.findings...)
	checked.NotChecked = append(checked.NotChecked, l.notChecked...)
}
