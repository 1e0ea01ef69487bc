package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/junit"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports/document"
)

// The terminal and JUnit name so many partitions or topics in one row; the page and result.json have more.
const checkNamesMax = 8

var markNotChecked = mark{markNotMade.sign, "not checked", document.Soft}

// checkRow is one conclusion on linearizability, as the terminal, the page and JUnit show it.
type checkRow struct {
	mark       mark
	name, text string
}

func (s CheckStatus) mark() mark {
	switch s {
	case CheckPassed:
		return markHeld
	case CheckViolated:
		return markFailed
	case CheckUndecided:
		return markUndecided
	case CheckNotApplicable:
		return markNotMade
	}
	return markNotChecked
}

// linearizabilityRows has the conclusion, the exempt topics, and what porcupine found.
func (r *Result) linearizabilityRows() []checkRow {
	rows := []checkRow{r.conclusionRow()}
	if l := r.linearizability(); l.Status != CheckNotRun {
		rows = slices.Concat(rows, l.partitionRows(), l.exemptRows(), r.porcupineRows())
	}
	return rows
}

func (r *Result) conclusionRow() checkRow {
	l := r.linearizability()
	row := checkRow{mark: l.Status.mark(), name: "linearizability" + r.linearizabilityScope()}
	if l.Status == CheckNotRun {
		row.text = l.Why + "."
		return row
	}
	why := cmp.Or(l.Why+r.pictureClause(), "each partition behaved as one log")
	if l.Status == CheckPassed && len(l.Exempt) > 0 {
		why += ", except where that does not apply"
	}
	row.text = fmt.Sprintf("%s. The streaming checker saw %s in %s.", why,
		plural.Of(l.Records, "acknowledged record"), plural.Of(l.Partitions, "partition"))
	return row
}

// partitionRows names the partitions that are not known to be linearizable, with one row for each conclusion and reason.
func (l *Linearizability) partitionRows() (rows []checkRow) {
	var kinds []PartitionCheck
	names := map[PartitionCheck][]string{}
	for _, check := range l.Others {
		kind := PartitionCheck{Status: check.Status, Why: check.Why, Blame: check.Blame}
		kinds = lists.AppendNew(kinds, kind)
		names[kind] = append(names[kind], check.Partition)
	}
	for _, kind := range kinds {
		text := kind.Why
		if kind.Blame != "" {
			text += "; " + kind.Blame.clause()
		}
		rows = append(rows, checkRow{kind.Status.mark(), firstOf(names[kind], checkNamesMax, ", "), text + "."})
	}
	return rows
}

// exemptRows has one row for each reason.
func (l *Linearizability) exemptRows() (rows []checkRow) {
	var reasons []string
	topics := map[string][]string{}
	for _, t := range l.Exempt {
		if topics[t.Why] == nil {
			reasons = append(reasons, t.Why)
		}
		topics[t.Why] = append(topics[t.Why], fmt.Sprintf("%s (%s)", t.Topic, plural.Of(t.Records, "record")))
	}
	for _, why := range reasons {
		rows = append(rows, checkRow{markNotMade, firstOf(topics[why], checkNamesMax, ", "), why + "."})
	}
	return rows
}

// porcupineRows has one row for each of porcupine's conclusions, the gravest first, and one for what porcupine did not receive.
func (r *Result) porcupineRows() (rows []checkRow) {
	const name = "porcupine"
	l, flag := r.linearizability(), " --porcupine checks the whole history of every partition."
	if r.LoadTest != nil { // its tool has no such flag
		flag = ""
	}
	for _, status := range []CheckStatus{CheckViolated, CheckUndecided, CheckPassed, CheckNotApplicable} {
		checks := l.porcupineWith(status)
		if len(checks) == 0 {
			continue
		}
		var parts []string
		for _, p := range checks {
			parts = append(parts, p.summary())
		}
		text := plural.Of(len(checks), "partition") + ": " + firstOf(parts, checkNamesMax, ", ") + "."
		if status != CheckViolated {
			text = plural.Of(operationsOf(checks), "operation") + " on " + text
		}
		rows = append(rows, checkRow{status.mark(), name, text})
	}
	switch others := l.Partitions - len(l.Porcupine); {
	case l.Status == CheckNotRun:
		return []checkRow{{markNotChecked, name, l.Why + "."}}
	case len(rows) == 0:
		rows = append(rows, checkRow{markNotChecked, name, l.NoPorcupine + "." + flag})
	case others > 0:
		rows = append(rows, checkRow{markNotChecked, name, plural.Of(others, "other partition") + "." + flag})
	}
	return rows
}

func (p *PorcupineCheck) summary() string {
	var facts []string
	if p.Status != CheckViolated {
		facts = append(facts, count(p.Operations))
	}
	if p.Why != "" && p.Status != CheckNotApplicable { // the row of its topic has the reason
		facts = append(facts, p.Why)
	}
	if p.Picture != "" {
		facts = append(facts, "see "+p.Picture)
	}
	return p.Partition + " (" + strings.Join(facts, "; ") + ")"
}

func (t *details) linearizability(r *Result) {
	t.section("Linearizability", "")
	for i, row := range r.linearizabilityRows() {
		text := row.name + ": " + row.text
		if i == 0 && r.linearizabilityScope() == "" { // the heading has the name
			text = row.text
		}
		t.Add(row.mark.line(text))
	}
	t.ID = "linearizability"
	t.porcupineChecks(r)
}

// linearizabilityCases are two cases of JUnit: the conclusion, and porcupine's part in it.
func (r *Result) linearizabilityCases(blank junit.Case) []junit.Case {
	l := r.linearizability()
	conclusion, porcupine := blank, blank
	conclusion.Name, porcupine.Name = "linearizability", "linearizability by porcupine"
	r.concludeCase(&conclusion, append([]checkRow{r.conclusionRow()}, l.exemptRows()...))
	r.concludeCase(&porcupine, r.porcupineRows())
	return []junit.Case{conclusion, porcupine}
}

// concludeCase gives a case the state of the first row, and the text of all rows.
func (r *Result) concludeCase(k *junit.Case, rows []checkRow) {
	var lines []string
	for _, row := range rows {
		lines = append(lines, row.mark.word+": "+row.name+": "+row.text)
	}
	k.Output = strings.Join(lines, "\n")
	message := rows[0].mark.word + ": " + rows[0].text
	switch m := rows[0].mark; {
	case m == markHeld:
	case m == markFailed && r.Verdict == Fail: // a scenario may accept a harm
		k.Failure = &junit.Text{Message: message, Type: "linearizability", Text: r.evidence("", k.Output)}
	case m == markUndecided && r.Verdict != Pass: // a scenario may accept the loss of a whole cluster
		k.Error = &junit.Text{Message: message, Type: string(Inconclusive), Text: r.evidence("", k.Output)}
	default:
		k.Skipped = &junit.Text{Message: message}
	}
}

// linearizabilityTally adds up the conclusions of many runs.
type linearizabilityTally struct {
	runs                        map[string]int64 // by the heading of their status
	records, exempt, operations int64            // of the linearizable runs
	scope                       string
}

func (t *linearizabilityTally) add(r *Result) {
	l := r.linearizability()
	if t.runs == nil {
		t.runs = map[string]int64{}
	}
	t.runs[l.Status.heading()]++
	if l.Status == CheckPassed {
		t.records += l.promisedRecords()
		t.exempt += l.Records - l.promisedRecords()
		t.operations += operationsOf(l.porcupineWith(CheckPassed))
		t.scope = r.linearizabilityScope()
	}
}

// lines has one line for each conclusion, the gravest first.
func (t *linearizabilityTally) lines() (lines []string) {
	for _, status := range []CheckStatus{CheckViolated, CheckUndecided, CheckNotRun, CheckNotApplicable} {
		if runs := t.runs[status.heading()]; runs > 0 {
			lines = append(lines, status.heading()+" in "+plural.Of(runs, "run"))
		}
	}
	runs := t.runs[CheckPassed.heading()]
	if runs == 0 {
		return lines
	}
	text := fmt.Sprintf("linearizable%s in %s: %s, and %s again by porcupine", t.scope, plural.Of(runs, "run"),
		plural.Of(t.records, "record"), plural.Of(t.operations, "operation"))
	if t.exempt > 0 {
		text += "; does not apply to " + plural.Of(t.exempt, "other record")
	}
	return append(lines, text)
}
