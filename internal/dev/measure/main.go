package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/cpucost"
)

const (
	release    = "4.4"
	recordPath = "internal/dev/calibration/cpu.jsonl"
	costsDir   = "internal/scenario/cpucost/"
	pagePath   = "docs/appendix/costs.md"
)

type options struct {
	record         string
	rounds         int
	warmUp, window time.Duration
}

func main() {
	var o options
	flag.StringVar(&o.record, "record", recordPath, "the append-only `file` of runs")
	flag.IntVar(&o.rounds, "rounds", 3, "runs of each workload")
	flag.DurationVar(&o.warmUp, "warm-up", 3*time.Second, "how long each workload runs at a higher rate before any is measured")
	flag.DurationVar(&o.window, "window", 1500*time.Millisecond, "how long a run is measured; pauses, latency and breakdown take multiples")
	harness.Main("measure", o.step)
}

func (o *options) step(ctx context.Context, args []string) error {
	all, err := harness.Read[run](harness.Log(o.record))
	switch {
	case err != nil:
		return err
	case len(args) > 0 && args[0] == "run":
		return o.measure(ctx, args[1:])
	case len(args) == 1 && args[0] == "fit":
		return writeFits(all)
	case len(args) == 1 && args[0] == "compare":
		return report(ctx, all)
	}
	return errors.New("name a step after the flags: run, fit or compare")
}

func writeFits(all []run) error {
	costs, err := fitCosts(all)
	if err != nil {
		return err
	}
	path, err := fitPath(all, costs)
	if err != nil {
		return err
	}
	return errors.Join(writeJSON("costs.json", costs), writeJSON("path.json", path))
}

func writeJSON[T cpucost.Costs | *cpucost.Path](name string, value T) error {
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(costsDir+name, append(text, '\n'), 0o644)
}

func report(ctx context.Context, all []run) error {
	cores, err := compareCores(all)
	if err != nil {
		return err
	}
	latencies, err := compareLatencies(ctx, all)
	if err != nil {
		return err
	}
	text, err := tables(all, cores, latencies)
	if err != nil {
		return err
	}
	fmt.Print(text)
	return errors.Join(harness.WritePage(pagePath, "cpu-costs", text), checkCores(cores), checkLatencies(latencies))
}
