package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/system/build"
	"github.com/windtunnel/windtunnel/reports"
)

// Replay states which build made a report, and does not guess.
func TestReplayNamesTheBuild(t *testing.T) {
	testtier.Long(t)
	for name, c := range map[string]struct {
		edit   func(r *reports.Result)
		status int
		want   string
	}{
		"this build, another trace":      {func(r *reports.Result) { r.TraceHash = "0" }, exitFail, "must have been edited"},
		"another build, the same run":    {func(r *reports.Result) { r.Build = "v9" }, exitPass, "made by another build (v9)"},
		"another build, other counts":    {func(r *reports.Result) { r.Build, r.Rebalances = "v9", 77 }, exitPass, "Other fields of result.json differ"},
		"another build, another trace":   {func(r *reports.Result) { r.Build, r.TraceHash = "v9", "0" }, exitFail, "(v9)"},
		"another build, another verdict": {func(r *reports.Result) { r.Build, r.Verdict = "v9", reports.Fail }, exitFail, "(v9)"},
		"no build recorded":              {func(r *reports.Result) { r.Build = "" }, exitPass, "made by another build (an older one)"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			simrun(t, scenarioFile(t, "good", "pass"), "--out", dir).want(t, exitPass)
			r, err := reports.Read(dir)
			if err != nil {
				t.Fatal(err)
			}
			if r.Build != build.ID() {
				t.Fatalf("result.json has build %q, want %q", r.Build, build.ID())
			}
			c.edit(r)
			text, err := reports.JSON(r)
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, reports.FileResult), text, 0o644); err != nil {
				t.Fatal(err)
			}
			simrun(t, "replay", dir).want(t, c.status, c.want)
		})
	}
}
