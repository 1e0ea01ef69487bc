package reports

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// ProgramText is the summary of a program on its own, with the full text of its findings.
func ProgramText(p *Program) string {
	t := &terminal{}
	for _, f := range p.Findings {
		if f.Severity != Warns {
			t.hang("→ ", 2, plain, clean(f.Text))
		}
	}
	for _, text := range p.NotChecked {
		t.hang("", 0, plain, "Not checked: "+clean(text))
	}
	t.program(p)
	return strings.TrimPrefix(t.text.String(), "\n")
}

// programRun is the rest of the summary of simrun exec. The built-in load is only the program's input there, so it gets
// one section, and its details stay in result.json and the page.
func (t *terminal) programRun(r *Result) string {
	t.program(r.Program)
	t.faults(r)
	t.halts(r)
	if n := &r.Records; n.Offered+n.Delivered > 0 {
		made, held := r.claimTally()
		t.section("Built-in load", glued(count(n.Acked)+" acked", count(n.Lost)+" lost", fmt.Sprintf("%d of %d guarantees passed", held, made)))
		t.labelled("", r.linearizabilityPhrase())
		if u, ok := r.worst(); ok {
			t.labelled("", "longest stall of writes: "+secondsText(u.length))
		}
	}
	t.thresholds(r)
	t.anomalies(r)
	t.caveats(r)
	if r.Replay != "" {
		t.section("Run again", "")
		t.command("  ", clean(r.Replay))
	}
	return t.text.String()
}

// known prints a count with its name, or says that it is unknown.
func known(n *int64, what string) string {
	if n == nil {
		return what + " unknown"
	}
	return count(*n) + " " + what
}

// unlessZero is known for a count that matters only if there is something.
func unlessZero(n *int64, what string) string {
	if n == nil || *n == 0 {
		return ""
	}
	return known(n, what)
}

func (t *terminal) program(p *Program) {
	t.section("Your program", glued(count(p.Acked)+" acked", count(p.Fetched)+" fetched"))
	t.labelled("produced", glued(known(p.Lost, "lost"), known(p.Duplicated, "duplicated"), known(p.Reordered, "reordered"),
		unlessZero(p.Failed, "failed"), unlessZero(&p.Unverified, "unverified"), unlessZero(p.Identical, "identical to an earlier record")))
	t.labelled("consumed", glued(known(p.Skipped, "skipped"), known(p.Redelivered, "redelivered"), known(p.Lag, "lag at the end"),
		plural.Of(p.Rebalances, "rebalance")))
	for _, g := range p.Groups {
		facts := []string{clean(g.Group) + ": peak lag " + count(g.PeakLag)}
		if len(p.Groups) > 1 {
			facts = append(facts, known(g.Skipped, "skipped"), known(g.Redelivered, "redelivered"), known(g.Lag, "lag at the end"))
		}
		t.labelled("group", glued(facts...))
	}
	if x := p.Transactions; x != nil {
		t.labelled("transacted", glued(count(x.Committed)+" committed", count(x.Aborted)+" aborted", known(x.Open, "left open")))
	}
	if p.Sent != nil {
		t.labelled("sent", glued(count(p.Sent.Listed)+" listed", known(p.Sent.Missing, "missing")))
	}
	t.programTopics(p.Topics)
	for _, w := range p.Work {
		t.labelled("work", clean(w.From)+" to "+clean(cmp.Or(w.To, "processed positions"))+": "+workCounts(&w))
	}
	t.programLatency(&p.Latency)
	t.programFindings(p.Findings)
	for _, r := range p.Risks {
		t.labelled("risky", fmt.Sprintf("%s (client.id %s): %s", clean(r.Setting), clean(r.Client), clean(r.Text)))
	}
}

// programTopics names the topics whose roles the lines about the work do not show.
func (t *terminal) programTopics(topics []ProgramTopic) {
	for _, one := range topics {
		if one.Role != "input" && one.Role != "result" {
			t.labelled("topic", clean(one.Topic)+": "+strings.ReplaceAll(one.Role, "_", " "))
		}
	}
}

func workCounts(w *ProgramWork) string {
	if w.Aggregate != "" {
		return glued(clean(w.Aggregate), known(w.Right, "right"), known(w.Wrong, "wrong"))
	}
	order := ""
	if w.Reordered != nil {
		order = known(w.Reordered, "out of order")
	}
	missing := w.Missing
	if w.MayHideLoss() && missing != nil && *missing == 0 {
		missing = nil
	}
	return glued(known(w.Done, "done"), known(missing, "missing"), known(w.Repeated, "repeated"), order,
		unlessZero(w.Pending, "pending"), unlessZero(w.Unmatched, "unmatched"))
}

func (t *terminal) programLatency(l *ProgramLatency) {
	label := "latency"
	for _, q := range []namedQuantiles{{"produce", l.Produce}, {"commit", l.Commit}, {"end to end", l.E2E}} {
		if q.Count > 0 {
			t.labelled(label, fmt.Sprintf("%s: p50 %s, p99 %s, p99.9 %s, max %s",
				q.Name, secondsText(q.P50/1000), secondsText(q.P99/1000), secondsText(q.P999/1000), secondsText(q.Max/1000)))
			label = ""
		}
	}
}

// programFindings prints warnings in full. The other findings are among the reasons of the verdict, so only their
// examples are left to print.
func (t *terminal) programFindings(findings []Finding) {
	for _, f := range findings {
		switch {
		case f.Severity == Warns:
			t.hang("  "+t.paint(yellow, textlayout.Pad("warning", labelColumns-2)), labelColumns, plain, clean(f.Text))
		case len(f.Examples) > 0:
			t.labelled("examples", "of "+strings.ReplaceAll(string(f.Kind), "_", " ")+":")
		}
		for _, example := range f.Examples {
			t.labelled("", "- "+clean(example))
		}
	}
}
