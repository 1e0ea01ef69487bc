package cli

import (
	"errors"
	"fmt"
	"runtime"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Bounds of what one call may ask for.
const (
	runsMax = 1_000_000
	jobsMax = 1024
)

// outputFlags say what is printed and written.
type outputFlags struct {
	out        string
	format     formatFlag
	trace      string
	quiet      bool
	details    bool
	cpuProfile string
	memProfile string
}

// runFlags are the flags of a run.
type runFlags struct {
	outputFlags
	maxMemory memoryFlag
	seed      seedFlag
	runs      runsFlag
	jobs      jobsFlag
	shard     pool.Shard
	verify    bool
	real      bool
	againstFlags
	kafka      *runner.Kafka // nil unless it runs in the simulation
	deployment deploymentFlags

	experiments experimentsFlag
}

// addTo adds the flags of a command that runs a single seed.
func (f *outputFlags) addTo(set *pflag.FlagSet) {
	f.addReportFlags(set, "write HTML, JSON and JUnit XML into this `directory`, with a subdirectory for each of several runs")
	f.addQuietFlag(set)
	set.Var((*pathFlag)(&f.trace), "trace", "write one line for each simulated event to this `file`")
	set.Var((*pathFlag)(&f.cpuProfile), "cpuprofile", "write a CPU profile to this `file`")
	set.Var((*pathFlag)(&f.memProfile), "memprofile", "write a profile of the heap at its peak to this `file`")
}

func (f *outputFlags) addReportFlags(set *pflag.FlagSet, outUsage string) {
	set.SortFlags = false
	set.VarP((*pathFlag)(&f.out), "out", "o", outUsage)
	f.format = "text"
	set.Var(&f.format, "format", "print text, or JSON with one object on each line")
}

func (f *outputFlags) addQuietFlag(set *pflag.FlagSet) {
	set.BoolVarP(&f.quiet, "quiet", "q", false, "show no progress, and only one line for a run that passes")
	set.BoolVar(&f.details, "details", false, "print the whole summary of a run, not only its first screen")
}

// addBatchFlags adds the flags that runs and sweeps share.
func (f *runFlags) addBatchFlags(set *pflag.FlagSet, defaultRuns uint64) {
	set.SortFlags = false
	set.Var(&f.seed, "seed", "the first seed, decimal or 0x hexadecimal (default: the scenario's seed)")
	f.runs.count = defaultRuns
	set.Var(&f.runs, "runs", "how many consecutive seeds to run; 'all' uses the value of 'runs' in the scenario file")
	f.jobs = defaultJobs()
	set.Var(&f.jobs, "jobs", "the number of runs at a time, each in its own process")
	addShardFlag(set, &f.shard)
	f.maxMemory.addTo(set)
}

func addShardFlag(set *pflag.FlagSet, spec *pool.Shard) {
	set.Var(spec, "shard", "split the runs into N shards and run only shard I, counting from 1; simrun merge joins the results")
}

func (f *runFlags) addTo(set *pflag.FlagSet) {
	f.addBatchFlags(set, 1)
	f.experiments.addTo(set)
	set.BoolVar(&f.verify, "verify", false, "run each seed in two processes, and fail if their simulated events differ")
	set.BoolVar(&f.real, "real", false, "also run the scenario on real processes, and compare the results")
	set.Var(againstOrURL{&f.against, &f.deployment.url}, "against",
		"also run on brokerd, as --real does; or on Apache Kafka; or on the deployment at a URL such as kafka://host:9092")
	f.addKafkaHome(set)
	f.addTime(set)
	set.Var((*pathFlag)(&f.brokerd), "brokerd",
		"the path of the `brokerd` binary that --real starts (default: the broker built into simrun)")
	f.outputFlags.addTo(set)
	f.deployment.addTo(set)
}

// pathFlag is a path that may be left out, and is not empty: --out "$DIR" without a
// DIR would otherwise be no --out at all.
type pathFlag string

func (p *pathFlag) Type() string   { return "path" }
func (p *pathFlag) String() string { return string(*p) }

func (p *pathFlag) Set(text string) error {
	if text == "" {
		return errors.New("the path is empty; give one, or leave the flag out")
	}
	*p = pathFlag(text)
	return nil
}

// seedFlag is a seed that may be left out.
type seedFlag struct {
	value uint64
	given bool
}

// or returns the seed, or the scenario's if none was given.
func (s *seedFlag) or(scenario *spec.Scenario) uint64 {
	if s.given {
		return s.value
	}
	return uint64(scenario.Seed)
}

func (s *seedFlag) Type() string { return "N" }

func (s *seedFlag) String() string {
	if !s.given {
		return ""
	}
	return strconv.FormatUint(s.value, 10)
}

func (s *seedFlag) Set(text string) error {
	value, err := spec.ParseSeed(text)
	if err != nil {
		return err
	}
	s.value, s.given = uint64(value), true
	return nil
}

// runsFlag is a number of seeds, or all that a scenario asks for.
type runsFlag struct {
	count uint64
	all   bool
	given bool
}

func (r *runsFlag) Type() string { return "N" }

func (r *runsFlag) String() string {
	if r.all {
		return "all"
	}
	return strconv.FormatUint(r.count, 10)
}

func (r *runsFlag) Set(text string) error {
	r.given = true
	if text == "all" {
		r.all = true
		return nil
	}
	count, err := strconv.ParseUint(text, 10, 64)
	if err != nil || count < 1 || count > runsMax {
		return fmt.Errorf("must be a number from 1 to %d, or all", runsMax)
	}
	r.count, r.all = count, false
	return nil
}

type jobsFlag int

func defaultJobs() jobsFlag { return jobsFlag(min(runtime.NumCPU(), jobsMax)) }

func (j *jobsFlag) Type() string   { return "N" }
func (j *jobsFlag) String() string { return strconv.Itoa(int(*j)) }

func (j *jobsFlag) Set(text string) error {
	count, err := strconv.Atoi(text)
	if err != nil || count < 1 || count > jobsMax {
		return fmt.Errorf("must be a number from 1 to %d", jobsMax)
	}
	*j = jobsFlag(count)
	return nil
}

// againstFlag is the program that a real run starts; empty is not given.
type againstFlag string

const againstKafka againstFlag = "kafka"

func (f *againstFlag) Type() string   { return "brokerd|kafka" }
func (f *againstFlag) String() string { return string(*f) }

func (f *againstFlag) Set(text string) error {
	if text = strings.ToLower(text); text != "brokerd" && againstFlag(text) != againstKafka {
		return errors.New("must be brokerd or kafka")
	}
	*f = againstFlag(text)
	return nil
}

type formatFlag string

func (f *formatFlag) Type() string   { return "text|json" }
func (f *formatFlag) String() string { return string(*f) }

func (f *formatFlag) Set(text string) error {
	if text != "text" && text != "json" {
		return errors.New("must be text or json")
	}
	*f = formatFlag(text)
	return nil
}
