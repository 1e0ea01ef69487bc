package cli

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

func (a *App) validateCommand() *cobra.Command {
	var quiet bool
	cmd := &cobra.Command{
		Use:   "validate FILE...",
		Short: "Check scenario files and estimate their CPU time and memory, without running them",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("no scenario given; name files or built-in scenarios (simrun list)")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			for _, name := range args {
				one, err := a.load(name)
				if err != nil {
					a.complain(err)
					a.status = a.exitStatus(badInput, reports.Inconclusive)
					continue
				}
				a.warnOfOverloads(one)
				if a.warnOfMemory(one, 0); !quiet {
					a.print("%s: valid\n  %s\n", name, costText(runner.Estimate(one.scenario)))
					if gainsByFast(one, fastWorthNaming) {
						a.print("  %s\n", fastHint)
					}
				}
			}
			return nil
		},
	}
	cmd.Flags().BoolVarP(&quiet, "quiet", "q", false, "print only errors and warnings")
	return cmd
}

func (a *App) listCommand() *cobra.Command {
	var museum bool
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the built-in scenarios",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			var rows [][]string
			names := scenarios.Shipped()
			if museum {
				names = scenarios.Museum()
			}
			for _, name := range names {
				text, err := readBuiltIn(name)
				if err != nil {
					return err
				}
				s, err := spec.Load(text, name)
				if err != nil {
					return err
				}
				rows = append(rows, []string{name, s.Description})
			}
			a.printData("%s\n", strings.Join(textlayout.Table(rows, nil), "\n"))
			return nil
		},
	}
	cmd.Flags().BoolVar(&museum, "museum", false, "list the scenarios that switch on a known broker bug, and therefore fail")
	return cmd
}

func (a *App) schemaCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "schema",
		Short: "Print the JSON Schema of scenario files, for editors",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			_, err := a.Stdout.Write(spec.Schema())
			return err
		},
	}
}
