package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"github.com/windtunnel/windtunnel/advisor"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/build"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/reports/document"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// againstFlags choose the brokers of a real run.
type againstFlags struct {
	against            againstFlag
	kafkaHome, brokerd string
	time               string // empty unless the user or a fallback has chosen
}

func (f *againstFlags) addAgainst(set *pflag.FlagSet, usage string) {
	set.Var(&f.against, "against", usage)
	f.addKafkaHome(set)
}

func (f *againstFlags) addKafkaHome(set *pflag.FlagSet) {
	set.Var((*pathFlag)(&f.kafkaHome), "kafka-home",
		"the `directory` of an unpacked Kafka release for --against kafka (default: fetch one with Maven)")
}

// checkAgainst refuses flags that contradict each other, and a machine without Java.
func (a *App) checkAgainst(f *againstFlags) error {
	switch {
	case f.against != againstKafka && f.kafkaHome != "":
		return errors.New("--kafka-home needs --against kafka")
	case f.against != againstKafka:
		return nil
	case f.brokerd != "":
		return errors.New("--brokerd cannot be used with --against kafka, which starts no brokerd; leave out one of the two flags")
	}
	return a.World.CheckJava()
}

func (f *againstFlags) worldOptions(progress func(string)) WorldOptions {
	return WorldOptions{Brokerd: f.brokerd, Kafka: f.against == againstKafka, KafkaHome: f.kafkaHome, Progress: progress}
}

// againstText is for the command that repeats a run. Each flag has a leading space.
func (f *againstFlags) againstText() (text string) {
	if f.against == againstKafka {
		text += " --against kafka"
	}
	if f.kafkaHome != "" {
		text += " --kafka-home " + shellQuote(f.kafkaHome)
	}
	return text
}

// checkOnKafka makes the runs of simrun check on Apache Kafka. It keeps their reports and logs only with --out.
type checkOnKafka struct {
	ctx    context.Context
	app    *App
	flags  *checkFlags
	status *statusLine
	runs   int // so far
}

func (k *checkOnKafka) Check(s *spec.Scenario) error {
	_, err := k.runsInRealTime(s)
	return err
}

// runsInRealTime chooses the time for a drill. why is empty if the user has asked for real time.
func (k *checkOnKafka) runsInRealTime(s *spec.Scenario) (why *runner.KafkaObstacle, err error) {
	if k.flags.time != timeReal {
		return k.app.kafkaFallback(&k.flags.againstFlags, s)
	}
	_, err = k.app.World.CheckForKafka(s)
	return new(runner.KafkaObstacle), err
}

func (k *checkOnKafka) Run(s *spec.Scenario, title string) (*reports.Result, error) {
	k.status.say("")
	defer k.status.say("")
	if !k.flags.quiet {
		k.app.warn("simrun: running the drill %s on Apache Kafka\n", document.Clean(title))
	}
	out, err := k.newDirectory(title)
	if err != nil {
		return nil, err
	}
	dir := out.Path
	if k.flags.out == "" {
		defer func() { _ = os.RemoveAll(dir) }() // what is left lies in the temporary directory
	}
	outcome, err := k.runDrill(s, out)
	if k.ctx.Err() != nil {
		return nil, errors.New("interrupted")
	}
	if err != nil {
		reason, _, _ := strings.Cut(err.Error(), "\n") // the other lines quote the nodes' logs
		return nil, errors.New("the run has failed (with --out, its logs are kept): " + reason)
	}
	result := outcome.Result
	result.Seed, result.Replay = uint64(s.Seed), "simrun"+k.flags.againstText()+" "+shellQuote(filepath.Join(dir, pool.FileScenario))
	if result.Real {
		result.Replay += " --time real"
	}
	return result, pool.WriteReport(dir, &pool.Job{Source: spec.Marshal(s)}, outcome)
}

func (k *checkOnKafka) runDrill(s *spec.Scenario, out output.Dir) (*runner.Outcome, error) {
	progress := func(text string) { k.status.update("%s", text) }
	obstacle, err := k.runsInRealTime(s)
	if err != nil {
		return nil, err
	}
	if obstacle != nil {
		if obstacle.Why != "" {
			k.app.warn("%s%s\n", realTimeNote, obstacle.Why)
		}
		o := k.flags.worldOptions(progress)
		o.Seed = uint64(s.Seed)
		result, err := k.app.runInWorld(k.ctx, s, o, out)
		return &runner.Outcome{Result: result}, err
	}
	kafka, err := k.flags.prepareKafka(k.ctx, progress, loaded{name: s.Name, scenario: s})
	if err != nil {
		return nil, err
	}
	outcome, err := k.app.Engine.Run(s, runner.Options{Seed: uint64(s.Seed), Kafka: kafka, Progress: func(p runner.Progress) bool {
		progress(fmt.Sprintf("%.0f s of %.0f s on Apache Kafka", p.Virtual.Seconds(), p.Total.Seconds()))
		return k.ctx.Err() == nil
	}})
	if err == nil {
		outcome.Result.Build = build.ID()
	}
	return outcome, err
}

// newDirectory returns the directory of the next run.
func (k *checkOnKafka) newDirectory(title string) (output.Dir, error) {
	if k.flags.out == "" {
		path, err := os.MkdirTemp("", "windtunnel-real-")
		return k.app.outDir(path, output.RealRun), err
	}
	k.runs++
	check := k.app.outDir(k.flags.out, output.Check)
	dir := check.Child(fmt.Sprint(advisor.DirKafka, "/", k.runs, "-", strings.ReplaceAll(title, " ", "-")), output.RealRun)
	return dir, check.Add(dir)
}
