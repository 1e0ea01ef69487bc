package programdrill

import (
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a loss after a refused write is a risk of its own, and equal findings of other drills are one risk.
func TestRefusedWriteIsItsOwnRisk(t *testing.T) {
	loss := reports.Finding{Kind: reports.FindingAcceptedWithoutResult, Severity: reports.Fails}
	first := problem{Finding: loss, drills: []*drill.Drill{{Name: outputLeader}}}
	for name, want := range map[string]bool{hangThenKill: true, refusedWrite: false} {
		if got := first.speaksFor(loss, &drill.Drill{Name: name}); got != want {
			t.Errorf("%s: %v, want %v", name, got, want)
		}
	}
}

// Goal: a program with a dependency cannot pass if it abandons results, unless the user's own check covers them.
func TestPossibleDualWrite(t *testing.T) {
	for _, c := range []struct {
		abandoned, dependencies int64
		verify                  string
		want                    reports.Verdict
	}{{1, 1, "", reports.Inconclusive}, {0, 1, "", reports.Pass}, {1, 0, "", reports.Pass}, {1, 1, "true", reports.Pass}} {
		run := trialOf(func(seen *reports.Program) {
			seen.Work[0].Abandoned, seen.Dependencies = c.abandoned, make([]reports.ProgramDependency, c.dependencies)
		})
		p := &Program{From: "in", To: out, Verify: c.verify, trial: run.Program}
		if got := p.Report([]Outcome{{Standard()[0], []*reports.Result{run}}}).Verdict; got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// Goal: a program that stops safely at a malformed record passes only if another drill has shown it at work.
func TestHaltNeedsAnotherDrill(t *testing.T) {
	stuck := trialOf(func(seen *reports.Program) {
		seen.Findings = []reports.Finding{{Kind: reports.FindingStuck, Severity: reports.Fails}}
	})
	halted := Outcome{&drill.Drill{Name: malformedRecord}, []*reports.Result{stuck}}
	passed := Outcome{Standard()[0], []*reports.Result{trialOf(nil)}}
	p := &Program{From: "in", To: out, trial: trialOf(nil).Program}
	if r := p.Report([]Outcome{halted}); r.Verdict != reports.Inconclusive || len(r.doubts) != 1 {
		t.Errorf("alone: %s, with the doubts %q", r.Verdict, r.doubts)
	}
	if r := p.Report([]Outcome{passed, halted}); r.Verdict != reports.Pass {
		t.Errorf("beside a drill that passes: %s", r.Verdict)
	}
}

// Goal: a stop counts as safe only if no result is in doubt.
func TestStopWithAResultInDoubt(t *testing.T) {
	p := Program{From: "in", To: out}
	for inDoubt, want := range map[int64]bool{0: false, 1: true} {
		if got := p.mayHaveLost(reports.ProgramWork{Missing: new(int64), InDoubt: inDoubt}); got != want {
			t.Errorf("%d records in doubt: got %v", inDoubt, got)
		}
	}
}
