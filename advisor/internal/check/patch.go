package check

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/reports"
)

// MakePatch gives the cure of each finding so far its instructions, and returns the patch of their first stage.
// It sets the source's scenario, and the changes that wait for a later stage.
func (c *Check) MakePatch(src *importer.PatchSource) *importer.Patch {
	src.Scenario = c.Source
	tested := slices.Concat(c.Report.Changes()...)
	if c.Report.ReachedLimit || len(c.Report.Accepted) > 0 { // the findings then have only a part of what the drills have tested
		tested = slices.Concat(c.cured.Changes[len(c.base.Changes):], tested)
	}
	p := c.advisor.Guard.StagePart(c.base, tested, src, c.Report.Changes())
	c.reportLimit()
	for i, cure := range c.Report.cures() {
		cure.Instructions = p.Cures[i]
		cure.Steps = slices.DeleteFunc(slices.Clone(cure.Steps), func(step string) bool { return strings.Contains(cure.Text, step) })
	}
	return p
}

// sayWhatToDoInstead completes each cure that a running cluster does not take as an edit.
func (c *Check) sayWhatToDoInstead() {
	instead := c.options.Limits.Instead(c.Report.Changes()...)
	for i, cure := range c.Report.cures() {
		cure.Text = strings.Join(append([]string{cure.Text}, instead[i]...), " ")
	}
}

// order says, for the first screen, which cures have an edit that must wait. It is empty if none has.
func (r *Report) order() string {
	if !slices.ContainsFunc(r.cures(), func(cure *Cure) bool { return len(cure.Later) > 0 }) {
		return ""
	}
	return "Some of these changes are safe only after manual steps, so the patch leaves them out. --details has the stages."
}

func (r *Report) cures() (cures []*Cure) {
	for _, f := range r.Findings {
		if f.Cure != nil {
			cures = append(cures, f.Cure)
		}
	}
	return cures
}

// Changes returns the changes of each cure.
func (r *Report) Changes() (changes [][]reports.Change) {
	for _, cure := range r.cures() {
		changes = append(changes, cure.Changes)
	}
	return changes
}
