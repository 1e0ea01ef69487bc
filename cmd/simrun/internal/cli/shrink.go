package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/shrink"
	"github.com/spf13/cobra"
)

func (a *App) shrinkCommand() *cobra.Command {
	var seed seedFlag
	var reason, out string
	var quiet bool
	cmd := &cobra.Command{
		Use:   "shrink FILE",
		Short: "Look for a smaller scenario that fails in the same way",
		Long: "shrink leaves out events, clients, nodes and properties, and makes times shorter and loads lighter, as long as\n" +
			"the run does not pass for the same reason: the first, or the one that --reason names. It writes what is left.\n" +
			"Ctrl-C ends the search with the smallest scenario so far.",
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
				one.scenario.Seed = scenarios.Seed(seed.value)
			}
			if out == "" {
				out = bareName(one.name) + ".small.yaml"
			}
			return a.shrink(one, reason, out, quiet)
		},
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().Var(&seed, "seed", "the seed that fails, decimal or 0x (default: the scenario's)")
	cmd.Flags().StringVar(&reason, "reason", "", "some `words` of the reason that must stay (default: the first)")
	cmd.Flags().VarP((*pathFlag)(&out), "out", "o", "the `file` that is written (default: NAME.small.yaml)")
	cmd.Flags().BoolVarP(&quiet, "quiet", "q", false, "no progress")
	return cmd
}

func (a *App) shrink(one loaded, reason, path string, quiet bool) error {
	s := one.scenario
	a.stop = watchInterrupt(a.Stderr)
	defer a.stop.close()
	reasons, err := a.reasons(s)
	at := slices.IndexFunc(reasons, func(why string) bool { return strings.Contains(why, reason) })
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", one.name, err)
	case a.stop.stopped():
		a.status = a.stop.status()
		return nil
	case len(reasons) == 0:
		return fmt.Errorf("%s passes with seed %s: there is nothing to look for", one.name, reports.SeedText(uint64(s.Seed)))
	case at < 0:
		return fmt.Errorf("%s does not pass, but no reason says %q; the first is: %s", one.name, reason, reasons[0])
	}
	why := shrink.Kind(reasons[at])
	// What is there stays until the search is over: it may be the scenario itself.
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return explain("write", path, "--out", err)
	}
	a.print("%s\n", reasons[at])
	tries, said, best := 0, time.Now(), s
	small := shrink.Shrink(s, uint64(s.Seed), func(candidate *scenarios.Scenario, _ uint64) bool {
		if a.stop.stopped() {
			return false
		}
		tries++
		if now := time.Now(); !quiet && now.Sub(said) > progressLines {
			a.warn("simrun: %d tries; of %s there are left %s\n", tries, sizes(s), sizes(best))
			said = now
		}
		reasons, err := a.reasons(candidate)
		same := slices.ContainsFunc(reasons, func(other string) bool { return shrink.Kind(other) == why })
		if err != nil || !same || a.stop.stopped() {
			return false
		}
		best = candidate
		return true
	})
	text := scenarios.Marshal(small)
	if _, err = file.WriteAt(text, 0); err == nil {
		err = file.Truncate(int64(len(text)))
	}
	if closed := file.Close(); err == nil {
		err = closed
	}
	if err != nil {
		return explain("write", path, "--out", err)
	}
	a.print("Of %s there are left %s.\n  simrun %s\n", sizes(s), sizes(small), shellQuote(path))
	if a.stop.stopped() {
		a.status = a.stop.status()
	}
	return nil
}

// reasons runs a scenario and returns why it does not pass; none if it does.
func (a *App) reasons(s *scenarios.Scenario) ([]string, error) {
	out, err := a.engage(s, Options{Seed: uint64(s.Seed), Progress: func(Progress) bool { return !a.stop.stopped() }})
	if c, ok := err.(*crash); ok {
		return []string{c.Error()}, nil
	}
	if err != nil || out.Result.Verdict == reports.Pass {
		return nil, err
	}
	return append(out.Result.Reasons, string(out.Result.Verdict)), nil
}

// sizes says how large a scenario is.
func sizes(s *scenarios.Scenario) string {
	return fmt.Sprintf("%d events, %d kinds of clients, %d nodes and %s", len(s.Timeline),
		len(s.Workload.Producers)+len(s.Workload.Consumers), len(s.Cluster.Nodes()), s.Duration)
}
