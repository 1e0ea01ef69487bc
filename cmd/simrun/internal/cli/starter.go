package cli

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios"
)

//go:embed starter.yaml
var starter []byte

// starterFile is where init writes unless it is given a name.
const starterFile = "scenario.yaml"

func (a *App) initCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "init [FILE]",
		Short: "Write a commented scenario to start from",
		Long:  "init writes a small, commented scenario to FILE, by default " + starterFile + ", or to stdout if FILE is -.\nIt never overwrites a file.",
		Args:  cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			path := append(args, starterFile)[0]
			if path == "-" {
				a.printData("%s", starter)
				return nil
			}
			if err := a.outFile(path, "init", nil).Write(starter); err != nil {
				return err
			}
			a.print("Wrote %s. Run it with: simrun %s\n", path, shellQuote(path))
			return nil
		},
	}
}

func (a *App) showCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "show NAME",
		Short:   "Print a built-in scenario",
		Long:    "show prints the file of a built-in scenario. simrun list and simrun list --museum show the names.",
		Example: "  simrun show zone-failure > mine.yaml",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return errors.New("show takes one name from simrun list or simrun list --museum")
			}
			return nil
		},
		ValidArgsFunction: func(_ *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return builtInNames(prefix), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error {
			// The docs name these scenarios by their paths, such as scenarios/museum/NAME.yaml.
			text, err := readBuiltIn(bareName(args[0]))
			if err != nil {
				return fmt.Errorf("%w (simrun list shows all)", err)
			}
			one, err := a.scenarioFlags.apply(source{args[0], text})
			a.printData("%s", spec.WithoutSecrets(one.text, nil))
			return err
		},
	}
	a.scenarioFlags.addTo(cmd)
	return cmd
}

// readBuiltIn returns the text of a shipped or museum scenario.
func readBuiltIn(name string) ([]byte, error) {
	if slices.Contains(scenarios.Museum(), name) {
		return scenarios.ReadMuseum(name)
	}
	text, err := scenarios.ReadShipped(name)
	if near := config.Nearest(name, builtInNames("")); err != nil && slices.Contains(scenarios.Museum(), near) {
		return nil, fmt.Errorf("no shipped scenario %q; did you mean %q?", name, near)
	}
	return text, err
}

// builtInNames lists the shipped and museum scenarios that begin with a prefix.
func builtInNames(prefix string) []string {
	return slices.DeleteFunc(append(scenarios.Shipped(), scenarios.Museum()...), func(name string) bool { return !strings.HasPrefix(name, prefix) })
}

// completeScenario offers the built-in names. Where none matches, the shell offers files.
func completeScenario(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
	if cmd.Name() == "exec" && len(args) > 0 {
		return nil, cobra.ShellCompDirectiveDefault
	}
	names := builtInNames(prefix)
	entries, _ := os.ReadDir(".") // without them there are only the names
	for _, e := range entries {
		// A shell that gets names adds no files, so those of this directory are offered with them.
		if len(names) > 0 && strings.HasPrefix(e.Name(), prefix) && (e.IsDir() || strings.HasSuffix(e.Name(), ".yaml") || strings.HasSuffix(e.Name(), ".yml")) {
			names = append(names, e.Name())
		}
	}
	return names, cobra.ShellCompDirectiveDefault
}
