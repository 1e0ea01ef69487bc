package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/kafka/connect"
	"github.com/windtunnel/windtunnel/internal/run/real/deployment"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/build"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/internal/text/secret"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/reports/document"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// rehearse runs one scenario on a cluster that exists, and then in a simulation of that cluster. The real run decides the verdict.
func (a *App) rehearse(all []loaded, f *runFlags) error {
	if err := f.checkRehearsal(len(all)); err != nil {
		return err
	}
	one := all[0]
	f.deployment.printsJSON = f.format == "json"
	if err := deployment.Check(one.scenario, f.deployment.isTimelineOnly); err != nil {
		return fmt.Errorf("%s: %w", one.name, err)
	}
	commands, err := a.readCommands(f.deployment.commands)
	if err != nil {
		return err
	}
	if err := a.prepareRehearsalOutput(one.scenario, f); err != nil {
		return err
	}
	a.stop = watchInterruptOfHealer(a.Stderr)
	defer a.stop.close()
	ctx, cancel := a.stop.context()
	defer cancel()
	terminal := a.newOperatorTerminal(f.quiet)
	rehearsal, err := a.prepareRehearsal(ctx, one.scenario, &f.deployment, commands, terminal)
	if err != nil {
		return err
	}
	defer rehearsal.Close()
	for _, line := range rehearsal.Plan() {
		a.warn("%s\n", document.Clean(line))
	}
	if err := terminal.confirm(ctx, rehearsal.ClusterID(), f.deployment.confirm); err != nil {
		return err
	}
	seed := uint64(one.scenario.Seed)
	if f.seed.given {
		seed = f.seed.value
	}
	if f.deployment.isTimelineOnly {
		return a.runTimelineOnly(ctx, rehearsal, seed, f)
	}
	var real *reports.Result
	runErr, healErr := a.runAndHeal(rehearsal, func() (err error) {
		real, err = a.World.Rehearse(ctx, rehearsal, WorldOptions{Seed: seed, Progress: terminal.say, Status: terminal.update})
		return err
	})
	a.reportHealing(healErr, &f.deployment)
	if runErr == nil {
		real.File, real.Seed, real.Build = one.name, seed, build.ID()
		real.Replay = fmt.Sprintf("simrun %s%s --seed %s", one.args(), f.deployment.text(), reports.SeedText(seed))
		terminal.say("simulating the cluster")
		runErr = a.reportRehearsal(rehearsal, real, f)
	}
	return a.endRehearsal(runErr, healErr, &f.deployment)
}

func (a *App) prepareRehearsalOutput(s *spec.Scenario, f *runFlags) error {
	if f.deployment.isTimelineOnly {
		return a.outDir(f.out, output.Faults).Check()
	}
	return a.outDir(f.out, output.Parent).Claim(a.worldDirs(s.Name, f))
}

func (a *App) endRehearsal(runErr, healErr error, f *deploymentFlags) error {
	if healErr != nil { // a long report has scrolled the first line away
		a.complain(cmp.Or(runErr, errComplained))
		return errors.New("the cluster is NOT healed; run simrun heal" + f.healText())
	}
	return runErr
}

// runAndHeal heals the cluster also after a panic.
func (a *App) runAndHeal(r *deployment.Rehearsal, run func() error) (runErr, healErr error) {
	defer func() { healErr = r.Heal() }()
	if runErr = run(); a.stop.stopped() {
		runErr = errors.New("interrupted")
	} else if runErr != nil {
		runErr = errors.New(document.Clean(strings.ReplaceAll(runErr.Error(), "\n", "; "))) // it may quote a command's output
	}
	return runErr, nil
}

func (f *runFlags) checkRehearsal(files int) error {
	switch {
	case files > 1 || f.runs.count > 1 || f.runs.all || f.verify || f.shard.Count > 0:
		return errors.New("a deployment takes one scenario and one run at a time; leave out --runs, --verify, --shard and further files")
	case f.real || f.time != "" || f.brokerd != "" || f.kafkaHome != "":
		return errors.New("--real, --time, --brokerd and --kafka-home are about brokers that simrun starts; leave them out for a deployment")
	case f.trace != "" || f.cpuProfile != "" || f.memProfile != "":
		return errors.New("--trace, --cpuprofile and --memprofile are about a simulation; leave them out for a deployment")
	case f.deployment.isTimelineOnly && f.out == "":
		return errors.New("--timeline-only needs --out DIR, where it saves the faults for simrun merge")
	}
	return nil
}

func (a *App) readCommands(path string) (*deployment.Commands, error) {
	if path == "" {
		return deployment.NoCommands(), nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("--commands: %w", err)
	}
	return deployment.ParseCommands(text, path)
}

// prepareRehearsal first heals what an earlier call has left.
func (a *App) prepareRehearsal(ctx context.Context, s *spec.Scenario, f *deploymentFlags, commands *deployment.Commands,
	terminal *operatorTerminal) (*deployment.Rehearsal, error) {
	values, access, err := f.access(terminal)
	if err != nil {
		return nil, err
	}
	if _, err := deployment.HealEarlier(ctx, access, values.Seeds()); err != nil {
		return nil, a.healingError(err, f)
	}
	client, err := connect.Open(ctx, values)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	terminal.say("reading the cluster")
	imported, err := a.importCluster(ctx, client)
	if err != nil {
		return nil, err
	}
	return deployment.Prepare(ctx, s, deployment.Config{
		Access: access, Client: client.Client, Seeds: values.Seeds(), Imported: imported.Cluster, Commands: commands, Prefix: f.prefix,
		IsTimelineOnly: f.isTimelineOnly,
	})
}

// importCluster reads the cluster as simrun import does.
func (a *App) importCluster(ctx context.Context, client *connect.Client) (*spec.Scenario, error) {
	cluster, err := importer.Read(nil, importer.Options{})
	if err != nil {
		return nil, err
	}
	if err := a.measureCluster(ctx, client, 0, nil, cluster); err != nil {
		return nil, err
	}
	text, _, err := cluster.Scenario(importer.Outage{})
	if err != nil {
		return nil, fmt.Errorf("describe the cluster for its simulation: %w", err)
	}
	return spec.Load(text, "the cluster")
}

// healingError prints a failed healing, and returns any other error.
func (a *App) healingError(err error, f *deploymentFlags) error {
	if _, isOfHealing := errors.AsType[*deployment.HealingError](err); isOfHealing {
		a.reportHealing(err, f)
		return errComplained
	}
	return err
}

// reportHealing makes a failed healing the first line of stdout. Nothing else has been printed there.
func (a *App) reportHealing(err error, f *deploymentFlags) {
	failure, hasFailed := errors.AsType[*deployment.HealingError](err)
	if !hasFailed {
		return
	}
	problem := secret.Hide(a.secrets.HideValues(document.Clean(failure.Error())))
	cure := fmt.Sprintf("Fix the cause, and run this with your login: simrun heal%s\nIf you heal the cluster by hand, delete %s",
		f.healText(), failure.Journal)
	if f.printsJSON {
		line, _ := json.Marshal(struct { // of two strings
			HealingFailed string `json:"healing_failed"`
			Journal       string `json:"journal"`
		}{problem, failure.Journal})
		a.printData("%s\n", line)
		a.warn("HEALING FAILED: %s\n%s\n", problem, cure)
		return
	}
	a.print("HEALING FAILED: %s\n%s\n\n", problem, cure)
}

func (a *App) reportRehearsal(r *deployment.Rehearsal, real *reports.Result, f *runFlags) error {
	s := r.Scenario
	simulated, err := a.Engine.Run(s, runner.Options{Seed: real.Seed, Progress: func(runner.Progress) bool { return !a.stop.stopped() }})
	if err != nil {
		return err
	}
	simulated.Result.Build = build.ID()
	a.printWorlds(simulated.Result, real, r.Note(), f)
	if f.format != "json" {
		a.print("\n%s: That is the verdict on the deployment.\n", strings.ToUpper(string(real.Verdict)))
	}
	a.status = statusOf(real.Verdict)
	if f.out == "" {
		return nil
	}
	return a.writeWorlds(&pool.Job{File: real.File, Source: spec.Marshal(s), Seed: real.Seed, Name: s.Name}, simulated, real, r.Note(), f)
}
