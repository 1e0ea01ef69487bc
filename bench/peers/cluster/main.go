//go:build linux

// Command cluster compares brokerd with Apache Kafka as clusters on this machine: three nodes
// each under replicated load, and then one node each that restarts with many partitions. The
// load generator shares the cores with the brokers, so it also reports what the brokers'
// processes alone use of CPU and memory. docs/reference/timings.md has its results.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
)

// options are the command's flags.
type options struct {
	brokerds, generators               []string
	classpathFile                      string
	only                               []string
	repeats, partitions, backlogMiB    int
	duration, warmup, jvmWarmup, pause time.Duration
	touchGiB                           int
	profiles                           string
}

func main() {
	var o options
	cmd := &cobra.Command{
		Use: "cluster", Short: "Compare clusters of brokerd and Apache Kafka on this machine",
		Args: cobra.NoArgs, SilenceUsage: true, SilenceErrors: true,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context()) },
	}
	f := cmd.Flags()
	f.StringArrayVar(&o.brokerds, "brokerd", []string{"brokerd=bin/brokerd"}, "a build to measure, as `name=program`; may be repeated")
	f.StringArrayVar(&o.generators, "generator", nil, "compare load generators instead: a build of bench, as `name=program`; may be repeated")
	f.StringVar(&o.classpathFile, "kafka-classpath", "", "a `file` with Apache Kafka's class path; without it Kafka is left out")
	f.StringSliceVar(&o.only, "only", workloadNames(), "the workloads to run")
	f.IntVar(&o.repeats, "repeats", 2, "runs of each workload on each system")
	f.DurationVar(&o.duration, "duration", 5*time.Second, "measured time of a run")
	f.DurationVar(&o.warmup, "warmup", 2*time.Second, "time before it, whose latencies do not count")
	f.DurationVar(&o.pause, "pause", time.Second, "time between two runs")
	f.DurationVar(&o.jvmWarmup, "jvm-warmup", 5*time.Minute, "unmeasured load for Kafka, so that its JVMs have compiled their hot code")
	f.IntVar(&o.backlogMiB, "backlog-mib", 256, "what the catch-up reader reads")
	f.IntVar(&o.partitions, "restart-partitions", 10_000, "partitions of the node that restarts")
	f.IntVar(&o.touchGiB, "touch-gib", 4, "page cache to use once first: a virtual machine's first use of a page is slow")
	f.StringVar(&o.profiles, "profiles", "", "a `directory` for a CPU profile of brokerd's first node in each run")
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := cmd.ExecuteContext(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "cluster:", err)
		os.Exit(1)
	}
}

func (o *options) run(ctx context.Context) (err error) {
	for _, name := range o.only {
		if !slices.Contains(workloadNames(), name) {
			return fmt.Errorf("--only: %q is none of %s", name, strings.Join(workloadNames(), ", "))
		}
	}
	systems, err := o.systems()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "bench-cluster")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := touchMemory(filepath.Join(dir, "memory"), o.touchGiB); err != nil {
		return err
	}
	if len(o.generators) > 0 {
		return o.compareGenerators(ctx, systems, dir)
	}
	if err := o.compareLoads(ctx, systems, dir); err != nil {
		return err
	}
	if !slices.Contains(o.only, restartName) {
		return nil
	}
	return o.compareRestarts(ctx, systems, dir)
}

func (o *options) systems() ([]system, error) {
	var all []system
	for _, arg := range o.brokerds {
		name, program, ok := strings.Cut(arg, "=")
		if !ok {
			return nil, fmt.Errorf("--brokerd %s: write name=program", arg)
		}
		all = append(all, system{name: name, brokerd: program})
	}
	if o.classpathFile == "" {
		return all, nil
	}
	classpath, err := os.ReadFile(o.classpathFile)
	if err != nil {
		return nil, fmt.Errorf("--kafka-classpath: %w", err)
	}
	return append(all, system{name: "kafka", classpath: strings.TrimSpace(string(classpath))}), nil
}

// touchMemory writes a file and removes it.
func touchMemory(path string, gib int) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	block := make([]byte, 1<<20)
	for i := 0; i < gib<<10 && err == nil; i++ {
		_, err = file.Write(block)
	}
	return errors.Join(err, file.Close(), os.Remove(path))
}

// progress prints a line on stderr, after the time of day.
func progress(format string, args ...any) {
	fmt.Fprintln(os.Stderr, time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}
