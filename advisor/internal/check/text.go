package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

const (
	textWidth  = 110
	labelWidth = 10
)

// SecondsText writes a stall in whole seconds, since a light load measures it no more exactly.
func SecondsText(seconds float64) string { return fmt.Sprintf("%.0f s", seconds) }

// printable keeps a user's name from moving a terminal's cursor.
func printable(text string) string { return strings.Map(yamltree.Printable, text) }

// Terminal renders a report as text.
type Terminal struct {
	Color bool
	// Command repeats the check, quoted for a shell.
	Command string
	// Outputs has the flags for the files that the check writes, each with a leading space.
	Outputs string
}

func (t Terminal) paint(status Status, text string) string {
	code := map[Status]string{OK: "32", AtRisk: "31", Depends: "33", Undecided: "33", Skipped: "2"}[status]
	if !t.Color {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

// Heading says what was run.
func (r *Report) Heading() string {
	ran := lists.Filter(r.Rows, func(row Row) bool { return row.Status != Skipped || row.Warns })
	upTo := ""
	if r.HasFewerSeeds {
		upTo = "up to "
	}
	text := fmt.Sprintf("%s: %s · %s with %s%s each", r.Scenario, r.Cluster, plural.Of(len(ran), "drill"), upTo,
		plural.Of(r.Seeds, "seed"))
	if r.ReachedLimit {
		text += " · cut short at the limit of work"
	}
	if r.LightLoad {
		text += " · faults under a light load"
	}
	if r.Fast {
		text += " · fast runs"
	}
	if r.Scale > 0 {
		text += fmt.Sprintf(" · a scale model of 1/%d", r.Scale)
	}
	return text
}

// Result is a row's status in words.
func (row *Row) Result() string {
	var kinds []string
	for _, s := range row.Symptoms {
		kind := strings.ReplaceAll(string(s.Kind), "-", " ")
		if s.Stops == probe.Commits || s.Stops == probe.Elections { // the table has no column for these
			kind += " of " + string(s.Stops)
		}
		kinds = append(kinds, kind)
	}
	switch {
	case row.Status == AtRisk:
		return "risk: " + strings.Join(kinds, ", ")
	case row.Status == Depends:
		return "depends on " + strings.Join(row.DependsOn, ", ")
	case row.HasAcceptedRisk:
		return "an accepted risk"
	case row.Status == OK && row.Kind == drill.Extreme:
		return "ok (no configuration could stay available)"
	case row.Status == OK:
		return "ok"
	case row.onlyWarns():
		return "warning: " + row.Why
	}
	return string(row.Status) + ": " + row.Why
}

func (row *Row) onlyWarns() bool { return row.Status == Skipped && row.Warns }

// Table returns the heading and the rows. They are final after RunDrills.
func (t Terminal) Table(r *Report) string {
	return t.TableOf(r, []string{"lost", "failed", "writes stop", "reads stop"}, func(row *Row) []string {
		if f := row.Figures; f != nil {
			return []string{fmt.Sprint(f.Lost), fmt.Sprint(f.Failed), SecondsText(f.WritesStop), SecondsText(f.ReadsStop)}
		}
		return []string{"-", "-", "-", "-"}
	})
}

// TableOf is Table with other columns between a drill and its result. cells returns a text for each heading.
func (t Terminal) TableOf(r *Report, headings []string, cells func(*Row) []string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\n", printable(r.Heading()))
	rows := r.FaultRows()
	table := [][]string{{"drill"}}
	for _, heading := range headings {
		table[0] = append(table[0], fmt.Sprintf("%6s", heading))
	}
	table[0] = append(table[0], "result")
	for _, row := range rows {
		table = append(table, t.tableRow(&row, cells(&row)))
	}
	if len(rows) > 0 {
		isFigure := func(column int) bool { return column > 0 && column <= len(headings) }
		fmt.Fprintln(&b, strings.Join(textlayout.Table(table, isFigure), "\n"))
	}
	if len(rows) > 0 && len(rows) < len(r.Rows) {
		b.WriteString("\n")
	}
	t.writeCapacityTable(&b, r)
	return b.String()
}

func (t Terminal) tableRow(row *Row, cells []string) []string {
	return slices.Concat([]string{printable(row.Title)}, cells, []string{t.paint(row.Status, printable(row.Result()))})
}

// Findings returns all that follows the table.
func (t Terminal) Findings(r *Report) string {
	var b strings.Builder
	for i := range r.Findings {
		t.writeFinding(&b, i+1, &r.Findings[i])
	}
	b.WriteString("\n")
	shown, rest := reports.NotesOnScreen(r.ImportNotes)
	if r.showsAllWarnings {
		shown = lists.Filter(r.ImportNotes, func(n reports.Note) bool { return n.Severity != reports.NoteInfo })
		rest = lists.Filter(r.ImportNotes, func(n reports.Note) bool { return n.Severity == reports.NoteInfo })
	}
	for _, n := range shown {
		writeUnwrapped(&b, n.Label(), n.String())
	}
	if len(rest) > 0 {
		WriteLabelled(&b, "Note", "The import has "+plural.Of(len(rest), "more note")+". --format json and --out list all.")
	}
	for _, a := range r.Assumptions {
		WriteLabelled(&b, "Assumed", a.Text+" "+a.consequence(r.Interrupted))
	}
	if r.has(Depends) {
		t.writeCommand(&b, "Answer", " --init")
	}
	for _, text := range r.Accepted {
		WriteLabelled(&b, "Accepted", text)
	}
	for _, text := range r.Unused {
		WriteLabelled(&b, "Unused", text)
	}
	for _, text := range r.Notes {
		WriteLabelled(&b, "Note", text)
	}
	for _, text := range r.NotChecked {
		WriteLabelled(&b, "Left out", text)
	}
	if i := slices.IndexFunc(r.Rows, func(row Row) bool { return row.Status == AtRisk && row.Scenario != "" }); i >= 0 {
		t.writeCommand(&b, "Replay", " --show "+r.Rows[i].Drill+" > drill.yaml && simrun drill.yaml")
	}
	if r.Apply != "" {
		fmt.Fprintf(&b, "%-*s%s\n", labelWidth, "Apply", printable(r.Apply))
	}
	return strings.TrimRight(b.String(), "\n") + "\n\n" + t.Verdict(r.Verdict, r.Summary())
}

func (a *Assumption) consequence(interrupted bool) string {
	switch {
	case a.Alternative == "" || interrupted && len(a.Drills) == 0:
		return "No alternative was run."
	case a.Masked && len(a.Drills) == 0:
		return "Other risks hide the effect of this assumption, so run the check again after you apply the cures."
	case len(a.Drills) == 0:
		return fmt.Sprintf("The verdicts are the same with %s=%s.", a.Key, a.Alternative)
	}
	return fmt.Sprintf("With %s=%s the verdict differs in %s.", a.Key, a.Alternative, plural.Of(len(a.Drills), "drill"))
}

// Label is "risk", "possible risk" or "improvement".
func (f *Finding) Label() string {
	if len(f.DependsOn) > 0 {
		return "possible risk"
	}
	return string(f.Severity)
}

// Summary counts the findings, and the rows that are neither green nor red.
func (r *Report) Summary() string {
	count := func(label string) int {
		return len(lists.Filter(r.Findings, func(f Finding) bool { return f.Label() == label }))
	}
	parts := []string{plural.Of(count("risk"), "risk")}
	// A drill fails whatever is assumed, also if each of its causes rests on an assumption.
	var failed []string
	for _, row := range lists.Filter(r.Rows, func(row Row) bool { return row.Status == AtRisk }) {
		failed = append(failed, row.Drill)
	}
	if count("risk") == 0 && len(failed) > 0 {
		parts[0] = fmt.Sprintf("%s failed (%s)", plural.Of(len(failed), "drill"), yamltree.ListNames(failed))
	}
	for _, label := range []string{"possible risk", "improvement"} {
		if count(label) > 0 {
			parts = append(parts, plural.Of(count(label), label))
		}
	}
	parts = append(parts, r.confirmations()...)
	if len(r.Accepted) > 0 {
		parts = append(parts, plural.Of(len(r.Accepted), "accepted risk"))
	}
	addRows := func(status Status, text string) {
		if n := len(lists.Filter(r.Rows, func(row Row) bool { return row.Status == status && !row.onlyWarns() })); n > 0 {
			parts = append(parts, plural.Of(n, "drill")+text)
		}
	}
	addRows(Depends, " decided by an assumption")
	addRows(Undecided, " undecided")
	addRows(Skipped, " skipped")
	if r.Interrupted {
		parts = append(parts, probe.Interrupted)
	}
	return strings.Join(parts, ", ")
}

func (t Terminal) writeFinding(b *strings.Builder, number int, f *Finding) {
	status := Depends
	if f.Label() == string(Risk) {
		status = AtRisk
	}
	title := fmt.Sprintf("%s%s %d", strings.ToUpper(f.Label()[:1]), f.Label()[1:], number)
	fmt.Fprintf(b, "\n%s  %s\n", t.paint(status, title), printable(cmp.Or(f.Where(), "(no file states this)")))
	WriteLabelled(b, "  Effect", f.Effect+" "+f.Trigger)
	WriteLabelled(b, "  Cause", f.Weakness)
	if len(f.DependsOn) > 0 {
		WriteLabelled(b, "  Unless", "An assumption is wrong: "+strings.Join(f.DependsOn, ", ")+".")
	}
	if f.Cure != nil {
		WriteLabelled(b, "  Cure", f.Cure.Text)
		t.writeInstructions(b, f)
		WriteLabelled(b, "  Tested", f.Cure.Result)
		WriteLabelled(b, "  Cost", f.Cure.Cost)
	}
	if f.Kafka != nil {
		WriteLabelled(b, "  Kafka", f.Kafka.Details())
	}
}

func (t Terminal) writeInstructions(b *strings.Builder, f *Finding) {
	for i, line := range f.Cure.Lines() {
		switch {
		case i == 0 && line == f.Where():
			continue
		case strings.HasPrefix(line, "-"):
			line = t.paint(AtRisk, line)
		case strings.HasPrefix(line, "+"):
			line = t.paint(OK, line)
		}
		fmt.Fprintf(b, "%*s%s\n", labelWidth, "", line)
	}
	for _, step := range f.Cure.AllSteps() {
		WriteLabelled(b, "  Step", step)
	}
}

func (t Terminal) writeCommand(b *strings.Builder, label, flags string) {
	fmt.Fprintf(b, "%-*s%s%s\n", labelWidth, label, printable(t.Command), flags)
}

// WriteLabelled wraps a text beside its label. It writes nothing for an empty text.
func WriteLabelled(b *strings.Builder, label, text string) {
	if text == "" {
		return
	}
	for _, line := range textlayout.Wrap(printable(text), textWidth-labelWidth) {
		fmt.Fprintf(b, "%-*s%s\n", labelWidth, label, line)
		label = ""
	}
}
