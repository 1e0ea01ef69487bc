package cli

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"

	"github.com/windtunnel/windtunnel/internal/run/real/deployment"
	"github.com/windtunnel/windtunnel/internal/run/real/faultlog"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/reports/document"
)

// runTimelineOnly runs a timeline beside the user's load test, and saves the faults for simrun merge, which decides the verdict.
func (a *App) runTimelineOnly(ctx context.Context, r *deployment.Rehearsal, seed uint64, f *runFlags) error {
	out, log := a.outDir(f.out, output.Faults), r.NewLog()
	if err := log.Write(out); err != nil { // so that no merge passes if simrun is killed
		return err
	}
	runErr, healErr := a.runAndHeal(r, func() error { return r.RunTimeline(ctx, seed, log) })
	a.reportHealing(healErr, &f.deployment)
	if healErr != nil {
		log.Doubts = append(log.Doubts, faultlog.Doubt{Kind: reports.NotSettled, Text: "simrun could not heal the cluster"})
	}
	for i := range log.Doubts { // they may quote a command's output
		log.Doubts[i].Text = a.secrets.HideValues(log.Doubts[i].Text)
	}
	if runErr = errors.Join(runErr, log.Write(out)); runErr == nil {
		runErr = a.showFaults(log, f)
	}
	return a.endRehearsal(runErr, healErr, &f.deployment)
}

func (a *App) showFaults(log *faultlog.Log, f *runFlags) error {
	if len(log.Doubts) > 0 {
		a.status = statusOf(reports.Inconclusive)
	}
	if f.format == "json" {
		line, err := json.Marshal(log)
		a.printData("%s\n", line)
		return err
	}
	for _, doubt := range log.Doubts {
		a.print("INCONCLUSIVE: %s\n", document.Clean(doubt.Text))
	}
	a.print("Faults   %s in %s\n", plural.Of(len(log.Faults), "event"), filepath.Join(f.out, faultlog.File))
	a.print("Next     When k6 has ended, run simrun merge with its report and %s for the verdict.\n", shellQuote(f.out))
	return nil
}
