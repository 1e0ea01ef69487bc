// Command calibrate compares the simulator with Apache Kafka. Run it from the root of the repository:
//
//	calibrate [SUBJECT] [flags] [NAME...]
//
// Each package below this directory is a subject. Without a subject, the command takes the scenarios in internal/dev/calibration.
// It appends each run on Kafka to kafka.jsonl there, simulates every scenario with many seeds, and writes table.md, to which
// docs/appendix/fidelity.md links, and the misses that reports name. It exits with 1 if a figure is out of tolerance.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/dev/calibrate/limits"
	"github.com/windtunnel/windtunnel/internal/dev/calibrate/mirror"
	"github.com/windtunnel/windtunnel/internal/dev/calibrate/rebuild"
	"github.com/windtunnel/windtunnel/internal/dev/calibrate/streams"
	"github.com/windtunnel/windtunnel/internal/dev/calibrate/tiering"
	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

type options struct {
	harness.Options
	dir       string
	kafkaHome string
	misses    string
	print     bool
	brokerd   string
	diff      bool
	anomalies bool
	draw      int
	drawSeed  uint64
}

var subjects = map[string]func() harness.Command{
	"limits": limits.Command, "mirror": mirror.Command, "rebuild": rebuild.Command, "streams": streams.Command, "tiering": tiering.Command,
}

func main() {
	command := scenariosCommand
	if len(os.Args) > 1 && subjects[os.Args[1]] != nil {
		command = subjects[os.Args[1]]
		os.Args = slices.Delete(os.Args, 1, 2)
	}
	harness.Main("calibrate", command())
}

func scenariosCommand() harness.Command {
	o := options{Options: harness.Options{Runs: 1, Jobs: 1}}
	o.DefineFlags("scenario")
	flag.StringVar(&o.dir, "dir", "internal/dev/calibration", "the `directory` of the scenarios, the stored runs and the table")
	flag.StringVar(&o.kafkaHome, "kafka-home", "", "the `directory` of an unpacked Kafka release (default: fetch one with Maven)")
	flag.StringVar(&o.misses, "misses", "internal/check/fidelity/calibration.json",
		"the `file` from which reports take the rows that are out of tolerance")
	flag.BoolVar(&o.print, "print", false, "print each run of the named scenarios beside the simulated range, and write no table")
	flag.BoolVar(&o.diff, "diff", false, "compare the client models with the real libraries, run by run, and write no table")
	flag.BoolVar(&o.anomalies, "anomalies", false, "compare only lost, duplicated and reordered records, for the random scenarios in -dir")
	flag.IntVar(&o.draw, "draw", 0, "with -diff or -anomalies: first write so many random scenarios into -dir")
	flag.Uint64Var(&o.drawSeed, "seed", 1, "the seed of -draw")
	flag.StringVar(&o.brokerd, "brokerd", "", "with -diff: run on this `program`, and not on Apache Kafka")
	return o.calibrate
}

// calibrate measures the named scenarios on Kafka, or all if there are no names. The table always has all.
func (o *options) calibrate(ctx context.Context, names []string) error {
	if err := o.Check(); err != nil {
		return err
	}
	if !o.diff && (o.draw > 0 && !o.anomalies || o.brokerd != "") {
		return errors.New("-brokerd needs -diff, and -draw needs -diff or -anomalies")
	}
	if err := drawScenarios(o); err != nil {
		return err
	}
	all, err := loadSubjects(o.dir)
	if err != nil {
		return err
	}
	chosen, err := harness.Choose(all, names, func(s subject) string { return s.Name })
	if err != nil {
		return err
	}
	if err := recordIn(o.dir).Seal(); err != nil {
		return err
	}
	if o.Runs > 0 {
		if err := measure(ctx, o, chosen); err != nil {
			return err
		}
	}
	if o.Seeds == 0 {
		return nil
	}
	if o.anomalies {
		return compareAnomalies(ctx, o, all)
	}
	if o.diff {
		return diffClients(ctx, o, chosen)
	}
	if o.print {
		all = chosen
	}
	rows, err := compareAll(ctx, o, all)
	if err != nil {
		return err
	}
	if o.print {
		fmt.Print(details(rows))
		return nil
	}
	if err := writeResults(o, rows); err != nil {
		return err
	}
	if missed := misses(rows); len(missed) > 0 {
		return fmt.Errorf("out of tolerance or not measured:\n  %s", strings.Join(missed, "\n  "))
	}
	return nil
}

func compareAll(ctx context.Context, o *options, all []subject) (rows []row, err error) {
	stored, err := readRuns(o.dir)
	if err != nil {
		return nil, err
	}
	for _, s := range all {
		r := newRow(s, stored)
		if len(r.kafka) > 0 {
			progress("simulating %s with %d seeds", s.Name, o.Seeds)
			if r.simulated, err = simulate(ctx, s.Scenario, o.Seeds); err != nil {
				return nil, err
			}
		}
		if len(r.kafka) > 0 && startsJVM(s) {
			if err := r.simulateStarts(ctx, s, min(o.Seeds, slowStartSeeds)); err != nil {
				return nil, err
			}
		}
		rows = append(rows, r)
	}
	return rows, nil
}

func (r *row) simulateStarts(ctx context.Context, s subject, seeds int) (err error) {
	r.slowStart, err = simulate(ctx, withStartTime(s.Scenario, slowStart), seeds)
	for _, start := range r.measuredStarts() {
		more, failed := simulate(ctx, withStartTime(s.Scenario, start), seeds)
		r.asMeasured = append(r.asMeasured, more...)
		err = errors.Join(err, failed)
	}
	return err
}

func writeResults(o *options, rows []row) error {
	path := filepath.Join(o.dir, "table.md")
	if err := os.WriteFile(path, []byte(table(rows, o.Seeds)), 0o644); err != nil {
		return fmt.Errorf("write the table: %w", err)
	}
	text, err := json.MarshalIndent(missedRows(rows), "", "\t")
	if err == nil {
		err = os.WriteFile(o.misses, append(text, '\n'), 0o644)
	}
	if err != nil {
		return fmt.Errorf("write the misses for reports: %w", err)
	}
	progress("wrote %s and %s", path, o.misses)
	return nil
}

func progress(format string, args ...any) { harness.Progress(fmt.Sprintf(format, args...)) }
