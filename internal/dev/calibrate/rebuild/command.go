// Package rebuild times how long an empty broker of Apache Kafka takes to copy its data over a limited link, under load.
// It compares that time with the projection of simrun check, writes internal/dev/calibration/rebuild.md,
// and fails above 25 % of difference.
package rebuild

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
)

const (
	record    = harness.Log("internal/dev/calibration/rebuild.jsonl")
	page      = "internal/dev/calibration/rebuild.md"
	tolerance = 0.25
)

// storedRun is one line of the record. A run that ended with an error is stored too.
type storedRun struct {
	Setup      string  `json:"setup"`
	Definition string  `json:"definition"`
	Kafka      string  `json:"kafka"`
	Machine    string  `json:"machine"`
	Seconds    float64 `json:"seconds,omitempty"`
	// AckedShare is the part of the offered load that the leader acknowledged meanwhile.
	AckedShare float64 `json:"acked_share,omitempty"`
	Error      string  `json:"error,omitempty"`
}

// Command defines the flags of this calibration, and returns its work.
func Command() harness.Command {
	runs := flag.Int("runs", 1, "runs on Kafka to add for each set-up; 0 uses only the stored runs")
	simrun := flag.String("simrun", "bin/simrun", "the `program` that projects")
	return func(ctx context.Context, names []string) error {
		chosen, err := harness.Choose(setups, names, func(s setup) string { return s.name })
		for i := 0; i < *runs*len(chosen) && err == nil; i++ {
			err = addRun(ctx, chosen[i%len(chosen)])
		}
		if err != nil {
			return err
		}
		return compare(ctx, *simrun)
	}
}

func addRun(ctx context.Context, s setup) error {
	kafka, err := kafkajvm.Fetch(ctx, release, harness.Progress)
	if err != nil {
		return err
	}
	run := storedRun{Setup: s.name, Definition: s.definition(), Kafka: kafka.Version, Machine: harness.Processor()}
	if err := measure(ctx, kafka, s, &run); err != nil {
		run.Error = strings.ReplaceAll(err.Error(), os.TempDir(), "")
	}
	harness.Progress(fmt.Sprintf("%s: %.0f s %s", s.name, run.Seconds, run.Error))
	return errors.Join(record.Append(run), ctx.Err())
}

func compare(ctx context.Context, simrun string) error {
	stored, err := harness.Read[storedRun](record)
	if err != nil {
		return err
	}
	var misses error
	table := "| set-up | Apache Kafka | projected | error |\n|---|--:|--:|--:|\n"
	for _, s := range setups {
		times, texts := s.timesIn(stored)
		if len(times) == 0 {
			return fmt.Errorf("%s has no complete run on Kafka", s.name)
		}
		projected, err := project(ctx, simrun, s)
		if err != nil {
			return err
		}
		off := projected/harness.Median(times) - 1
		table += fmt.Sprintf("| %s | %s | %.0f s | %+.0f %% |\n", s.title(), strings.Join(texts, ", "), projected, 100*off)
		if math.Abs(off) > tolerance {
			misses = errors.Join(misses, fmt.Errorf("the projection of %s is off by %+.0f %%", s.name, 100*off))
		}
	}
	fmt.Print(table)
	return errors.Join(harness.WritePage(page, "calibrate-rebuild", table), misses)
}

// timesIn returns the times of the set-up's complete runs, and a text for each of its runs.
func (s setup) timesIn(stored []storedRun) (times []float64, texts []string) {
	for _, run := range stored {
		switch {
		case run.Definition != s.definition():
		case run.Error != "":
			texts = append(texts, "failed")
		default:
			times, texts = append(times, run.Seconds), append(texts, fmt.Sprintf("%.0f s", run.Seconds))
		}
	}
	return times, texts
}

// project asks simrun as a user would.
func project(ctx context.Context, simrun string, s setup) (seconds float64, err error) {
	dir, err := os.MkdirTemp("", "calibraterebuild")
	if err != nil {
		return 0, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // it is temporary
	file := filepath.Join(dir, s.name+".yaml")
	if err := os.WriteFile(file, []byte(s.scenario()), 0o644); err != nil {
		return 0, err
	}
	check := exec.CommandContext(ctx, simrun, "check", file, "--drill", "rebuild-at-peak", "--risks-only", "--format", "json")
	check.Stderr = os.Stderr
	output, failure := check.Output() // a risk is an exit status too
	var report struct {
		Rows []struct{ Capacity struct{ Seconds float64 } }
	}
	if json.Unmarshal(output, &report) != nil || len(report.Rows) != 1 || report.Rows[0].Capacity.Seconds == 0 {
		return 0, errors.Join(fmt.Errorf("simrun check has projected no time for %s", s.name), failure)
	}
	return report.Rows[0].Capacity.Seconds, nil
}
