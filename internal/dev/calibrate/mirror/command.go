// Package mirror compares the simulator's mirror with MirrorMaker 2. For each set-up in setups.go it runs two clusters of
// Apache Kafka and a worker, kills the source, and appends what the failover lost and read again to kafka.jsonl. It then simulates
// each set-up with many seeds and prints a Markdown table. It exits with 1 if a figure is out of tolerance.
package mirror

import (
	"context"
	"flag"
	"fmt"
	"strings"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

type options struct {
	harness.Options
	record string
	setups string
	yaml   bool
}

// Command defines the flags of this calibration, and returns its work.
func Command() harness.Command {
	o := options{Options: harness.Options{Runs: 3, Jobs: 3}}
	o.DefineFlags("set-up")
	flag.StringVar(&o.record, "record", "internal/dev/calibrate/mirror/kafka.jsonl", "the append-only `file` of runs on Kafka")
	flag.StringVar(&o.setups, "setups", "", "the comma-separated `names` of set-ups (default: all)")
	flag.BoolVar(&o.yaml, "yaml", false, "print the scenario of each set-up, and run nothing")
	return o.calibrate
}

func (o *options) calibrate(ctx context.Context, args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("unexpected argument %q; choose set-ups with -setups", args[0])
	}
	if err := o.Check(); err != nil {
		return err
	}
	names := strings.FieldsFunc(o.setups, func(r rune) bool { return r == ',' })
	chosen, err := harness.Choose(setups, names, func(s setup) string { return s.Name })
	if err != nil {
		return err
	}
	stored, err := harness.Read[kafkaRun](harness.Log(o.record))
	if err != nil {
		return err
	}
	if o.yaml {
		return printScenarios(chosen, stored)
	}
	if o.Runs > 0 {
		if err := measure(ctx, o, chosen); err != nil {
			return err
		}
	}
	if o.Seeds == 0 {
		return nil
	}
	return compareAll(ctx, o, chosen)
}
