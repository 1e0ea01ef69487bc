// Package publish prepares the report of simrun check for a pull request. It compares the report with a baseline, and
// renders it as JSON, Markdown, JUnit, SARIF and HTML. It runs nothing and writes no file.
package publish

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/check"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/internal/text/junit"
	"github.com/windtunnel/windtunnel/reports"
)

// The files of a check's directory. DirDrills has a run's report for each drill.
const (
	FileJSON     = "check.json"
	FileMarkdown = "summary.md"
	FileSARIF    = "check.sarif"
	DirDrills    = "drills"
)

// version is that of FileJSON.
const version = 1

// Document is the content of FileJSON.
type Document struct {
	Version int `json:"version"`
	*check.Report
	// Baseline is nil unless the report was compared with one. Its verdict then decides the exit status.
	Baseline *Comparison `json:"baseline,omitempty"`
	// Timelines names the drills that have a report in DirDrills.
	Timelines []string `json:"-"`

	earlier *check.Report
}

// New returns the document of a report. The baseline may be nil.
func New(r, baseline *check.Report) *Document {
	d := &Document{Version: version, Report: r, earlier: baseline}
	if baseline != nil {
		d.Baseline = compare(r, baseline)
	}
	return d
}

// Outcome is the verdict that decides the exit status.
func (d *Document) Outcome() reports.Verdict {
	if d.Baseline != nil {
		return d.Baseline.Verdict
	}
	return d.Verdict
}

// Headline counts the findings, and says how they compare with the baseline.
func (d *Document) Headline() string {
	if d.Baseline == nil {
		return d.Summary()
	}
	return d.Summary() + "; " + d.Baseline.Summary()
}

// Files returns FileJSON last, so that a directory which has that file has the others too. Paths in SARIF are relative to
// root, the top of the user's repository.
func (d *Document) Files(root string) ([]output.Content, error) {
	page, errPage := d.html()
	cases, errCases := junit.Marshal(d.junit())
	sarif, errSARIF := json.MarshalIndent(sarifOf(root, d), "", "  ")
	whole, errWhole := json.MarshalIndent(d, "", "  ")
	return []output.Content{
		{Name: FileMarkdown, Data: []byte(d.markdown())}, {Name: reports.FilePage, Data: page}, {Name: reports.FileJUnit, Data: cases},
		{Name: FileSARIF, Data: append(sarif, '\n')}, {Name: FileJSON, Data: append(whole, '\n')},
	}, errors.Join(errPage, errCases, errSARIF, errWhole)
}

// Part is a labelled sentence.
type Part struct {
	Label, Text string
	// Code has printable lines of a diff or of settings.
	Code []string
}

// Parts returns the cause and the cure of a finding.
func (d *Document) Parts(f *check.Finding) []Part {
	parts := []Part{{Label: "Effect", Text: f.Effect + " " + f.Trigger}, {Label: "Cause", Text: f.Weakness}}
	if len(f.DependsOn) > 0 {
		parts = append(parts, Part{Label: "Depends on", Text: "the assumed " + strings.Join(f.DependsOn, ", ") + "."})
	}
	if f.Cure != nil {
		parts = append(parts, Part{Label: "Cure", Text: f.Cure.Text, Code: f.Cure.Lines()})
		for _, step := range f.Cure.AllSteps() {
			parts = append(parts, Part{Label: "Step", Text: step})
		}
		parts = append(parts, Part{Label: "Tested", Text: f.Cure.Result}, Part{Label: "Cost", Text: f.Cure.Cost})
	}
	if f.Kafka != nil {
		parts = append(parts, Part{Label: "Apache Kafka", Text: f.Kafka.Details()})
	}
	return slices.DeleteFunc(parts, func(p Part) bool { return p.Text == "" })
}

// Title is such as "Risk 1 (new)", for the finding at an index.
func (d *Document) Title(index int) string {
	f := &d.Findings[index]
	title := fmt.Sprintf("%s%s %d", strings.ToUpper(f.Label()[:1]), f.Label()[1:], index+1)
	if d.Baseline != nil {
		title += " (" + string(d.Baseline.Findings[f.ID]) + ")"
	}
	return title
}

// Caveats returns what the verdict does not cover.
func (d *Document) Caveats() (parts []Part) {
	for _, text := range d.Accepted {
		parts = append(parts, Part{Label: "Accepted", Text: text})
	}
	for _, text := range d.Unused {
		parts = append(parts, Part{Label: "Unused", Text: text})
	}
	for _, n := range d.ImportNotes {
		parts = append(parts, Part{Label: n.Label(), Text: n.String()})
	}
	for _, a := range d.Assumptions {
		text := a.Text
		if len(a.Drills) > 0 {
			text += check.HowToAnswer
		}
		parts = append(parts, Part{Label: "Assumed", Text: text})
	}
	for _, text := range d.Notes {
		parts = append(parts, Part{Label: "Note", Text: text})
	}
	for _, text := range d.NotChecked {
		parts = append(parts, Part{Label: "Left out", Text: text})
	}
	return parts
}

// Cells returns the figures of a row: lost, failed, writes stop and reads stop.
func (d *Document) Cells(row *check.Row) []string {
	f := row.Figures
	if f == nil {
		return []string{"-", "-", "-", "-"}
	}
	return []string{fmt.Sprint(f.Lost), fmt.Sprint(f.Failed), check.SecondsText(f.WritesStop), check.SecondsText(f.ReadsStop)}
}

func (d *Document) plainText(f *check.Finding) string {
	var lines []string
	for _, p := range d.Parts(f) {
		lines = append(lines, p.Label+": "+reports.CleanText(p.Text))
		lines = append(lines, p.Code...)
	}
	return strings.Join(lines, "\n")
}
