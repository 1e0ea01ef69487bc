package cli

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/reports/document"
	"github.com/windtunnel/windtunnel/scenarios/runner"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
)

func (a *App) shrinkCommand() *cobra.Command {
	var seed seedFlag
	var reason, out string
	var quiet bool
	var against againstFlags
	cmd := &cobra.Command{
		Use:   "shrink FILE",
		Short: "Find a smaller scenario that fails in the same way",
		Long: "shrink removes events, clients, nodes and properties, shortens times and lowers loads. It keeps a change only if\n" +
			"the run still fails for the same reason and with the same kind of cause: the first reason, or the one that\n" +
			"--reason names. A replicated topic stays replicated. Ctrl-C writes the smallest scenario so far.",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return fmt.Errorf("shrink takes one scenario, not %d", len(args))
			}
			return nil
		},
		RunE: func(_ *cobra.Command, args []string) error {
			one, err := a.load(args[0])
			if err != nil {
				return err
			}
			if seed.given {
				one.scenario.Seed = spec.Seed(seed.value)
			}
			if out == "" {
				out = bareName(one.name) + ".small.yaml"
			}
			if err := a.shrinkOn(&against, one, quiet); err != nil {
				return err
			}
			return a.shrink(one, reason, out, quiet, against.againstText())
		},
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().Var(&seed, "seed", "the seed that fails, decimal or 0x hexadecimal (default: the scenario's seed)")
	cmd.Flags().StringVar(&reason, "reason", "",
		"if the run fails for several reasons, shrink for the reason that contains these `words` (default: the first reason)")
	cmd.Flags().VarP((*pathFlag)(&out), "out", "o", "write the smaller scenario to this `file` (default: NAME.small.yaml)")
	against.addAgainst(cmd.Flags(), "with `kafka`: shrink a failure of Apache Kafka in virtual time")
	cmd.Flags().BoolVarP(&quiet, "quiet", "q", false, "no progress")
	return cmd
}

// shrinkOn makes each further run use the brokers that the flags choose.
func (a *App) shrinkOn(f *againstFlags, one loaded, quiet bool) error {
	switch {
	case f.against == "":
		return a.checkAgainst(f)
	case f.against != againstKafka:
		return errors.New("shrink needs runs that repeat, so its --against takes only kafka")
	}
	f.time = timeVirtual
	kafka, err := a.virtualKafka(f, quiet, one)
	engine := a.Engine
	a.Engine = func(s *spec.Scenario, o runner.Options) (*runner.Outcome, error) {
		o.Kafka = kafka
		return engine(s, o)
	}
	return err
}

// shrink writes the smallest scenario. flags belong to the command that runs it.
func (a *App) shrink(one loaded, reason, path string, quiet bool, flags string) error {
	s, file := one.scenario, a.outFile(path, "--out", output.IsSealed)
	if err := cmp.Or(file.Check(), pinTraces(s)); err != nil {
		return err
	}
	a.stop = watchInterrupt(a.Stderr)
	defer a.stop.close()
	failures, err := a.failures(s)
	at := slices.IndexFunc(failures, func(f shrink.Failure) bool { return strings.Contains(f.Text, reason) })
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", one.name, err)
	case a.stop.stopped():
		a.status = a.stop.status()
		return nil
	case len(failures) == 0:
		return fmt.Errorf("%s passes with seed %s: there is no failure to shrink; give a failing seed with --seed",
			one.name, reports.SeedText(uint64(s.Seed)))
	case at < 0:
		return fmt.Errorf("%s does not pass, but none of its reasons contains %q; the first reason is: %s",
			one.name, reason, failures[0].Text)
	}
	answer := new(document.Document)
	answer.Say(document.Plain, failures[at].Text)
	answer.Line("Cause:", failures[at].CauseText)
	a.print("%s", answer.Text(a.color))
	small, failure := a.smallest(s, failures[at], quiet)
	text := shrink.Format(small, "Shrunk from "+one.name+".", failure.Text, failure.CauseText)
	if err := file.Write(output.Seal(text)); err != nil {
		return err
	}
	a.print("Before: %s\nAfter:  %s\n  simrun %s%s\n", sizes(s), sizes(small), shellQuote(path), flags)
	if a.stop.stopped() {
		a.status = a.stop.status()
	}
	return nil
}

// pinTraces makes the paths of replayed traces absolute, so that a scenario written to another directory finds them.
func pinTraces(s *spec.Scenario) (err error) {
	for i := range s.Workload.Producers {
		if p := &s.Workload.Producers[i]; p.Trace() != "" && err == nil {
			path := s.TracePath(p)
			spec.Edit[spec.Replay](&p.Load).Trace, err = filepath.Abs(path)
		}
	}
	return err
}

// smallest returns the smallest scenario that it finds with the same failure, and how that one fails.
func (a *App) smallest(s *spec.Scenario, failure shrink.Failure, quiet bool) (*spec.Scenario, shrink.Failure) {
	runs, shown, best := 0, time.Now(), s
	small := shrink.Shrink(s, uint64(s.Seed), func(candidate *spec.Scenario, _ uint64) bool {
		if a.stop.stopped() || !shrink.KeepsFailover(s, candidate) {
			return false
		}
		runs++
		if now := time.Now(); !quiet && now.Sub(shown) > progressLines {
			a.warn("simrun: %d runs; the smallest so far has %s\n", runs, sizes(best))
			shown = now
		}
		failures, err := a.failures(candidate)
		same, found := failure.Find(failures)
		if err != nil || !found || a.stop.stopped() {
			return false
		}
		best, failure = candidate, same
		return true
	})
	return small, failure
}

// failures runs a scenario and returns why it does not pass; none if it does.
func (a *App) failures(s *spec.Scenario) ([]shrink.Failure, error) {
	result, err := a.Engine.Simulate(s, func(uint64) bool { return !a.stop.stopped() })
	if err != nil {
		return nil, err
	}
	return shrink.Failures(result), nil
}

// sizes says how large a scenario is.
func sizes(s *spec.Scenario) string {
	return fmt.Sprintf("%s, %s, %s, %s", plural.Of(len(s.Timeline), "event"),
		plural.Of(len(s.Workload.Producers)+len(s.Workload.Consumers), "client group"), plural.Of(len(s.Cluster.Nodes()), "node"),
		s.Duration)
}
