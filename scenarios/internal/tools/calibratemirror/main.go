// Command calibratemirror compares the simulator's mirror with MirrorMaker 2. For each set-up in setups.go it runs two clusters of
// Apache Kafka and a worker, kills the source, and appends what the failover lost and read again to kafka.jsonl. It then simulates
// each set-up with many seeds and prints a Markdown table. It exits with 1 if a figure is out of tolerance.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"syscall"

	"github.com/windtunnel/windtunnel/scenarios/internal/tools/runlog"
)

type options struct {
	record  string
	setups  string
	runs    int
	jobs    int
	seeds   int
	machine string
	keep    string
	yaml    bool
}

func main() {
	var o options
	machine := fmt.Sprintf("%d cores, %s/%s", runtime.NumCPU(), runtime.GOOS, runtime.GOARCH)
	flag.StringVar(&o.record, "record", "scenarios/internal/tools/calibratemirror/kafka.jsonl", "the append-only `file` of runs on Kafka")
	flag.StringVar(&o.setups, "setups", "", "the comma-separated `names` of set-ups (default: all)")
	flag.IntVar(&o.runs, "runs", 0, "runs on Kafka to add for each set-up; 0 uses only the stored runs")
	flag.IntVar(&o.jobs, "jobs", 3, "runs on Kafka at a time; each has three JVMs")
	flag.IntVar(&o.seeds, "seeds", 20, "seeds to simulate for each set-up; 0 only measures Kafka")
	flag.StringVar(&o.machine, "machine", machine, "how the record describes this machine")
	flag.StringVar(&o.keep, "keep", "", "keep the logs and data of each run in this existing `directory`")
	flag.BoolVar(&o.yaml, "yaml", false, "print the scenario of each set-up, and run nothing")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := calibrate(ctx, &o, flag.Args())
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "calibratemirror:", err)
		os.Exit(1)
	}
}

func calibrate(ctx context.Context, o *options, args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("unexpected argument %q; choose set-ups with -setups", args[0])
	}
	if o.runs < 0 || o.seeds < 0 || o.jobs < 1 {
		return errors.New("-runs and -seeds are at least 0, and -jobs is at least 1")
	}
	chosen, err := chooseSetups(o.setups)
	if err != nil {
		return err
	}
	stored, err := runlog.Read[kafkaRun](runlog.Log(o.record))
	if err != nil {
		return err
	}
	if o.yaml {
		return printScenarios(chosen, stored)
	}
	if o.runs > 0 {
		if err := measure(ctx, o, chosen); err != nil {
			return err
		}
	}
	if o.seeds == 0 {
		return nil
	}
	return compareAll(ctx, o, chosen)
}

func progress(text string) { fmt.Fprintln(os.Stderr, text) }
