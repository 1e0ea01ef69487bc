// Package cli owns simrun's command line: the flags, what to print, and the exit status. It decides no verdict, and
// leaves the scheduling of simulations to the packages pool, hunt and advisor.
package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/internal/system/build"
	"github.com/windtunnel/windtunnel/internal/text/secret"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/pool"
)

// Progress is shown in place on a terminal and as lines elsewhere.
const (
	progressTerminal = 100 * time.Millisecond
	progressLines    = 10 * time.Second
)

// App is the program with what it needs from outside.
type App struct {
	Engine pool.Engine
	// World carries a scenario out for --real; nil is a program that cannot.
	World  World
	Stdin  io.Reader
	Stdout io.Writer
	Stderr io.Writer
	// ProgressEvery is the wall time between two lines of progress where stderr
	// is no terminal; 0 is ten seconds.
	ProgressEvery time.Duration
	// CacheDir keeps the runs of simrun check. Nothing is kept if it is empty.
	CacheDir string

	color          bool // of stdout
	status         int
	detailedStatus bool
	stdoutErr      error // the first failure to write to stdout
	stop           *interrupt

	scenarioFlags scenarioFlags
	inputs        []string   // the files that the command reads
	secrets       secret.Set // of the arguments, the environment and the scenario of a program
	commandNames  []string   // a mistyped one looks like a file
	warned        []string   // the warnings about scenarios that stderr has shown
}

// Main is the program: it returns the exit status for the arguments.
func (a *App) Main(args []string) int {
	a.color = isTerminal(a.Stdout) && os.Getenv("NO_COLOR") == ""
	a.secrets.AddEnvironment(os.Environ())
	a.secrets.AddArguments(args)
	root := a.rootCommand()
	root.PersistentFlags().BoolVar(&a.detailedStatus, detailedStatusFlag, false, detailedStatusHelp)
	a.detailedStatus = wantsDetailedStatus(args)
	root.SetArgs(args)
	root.SetIn(a.Stdin)
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	if err := root.Execute(); err != nil {
		a.complain(err)
		if a.stop != nil && a.stop.stopped() {
			return a.stop.status()
		}
		return a.exitStatus(troubleOf(err), reports.Inconclusive)
	}
	if a.stdoutErr != nil {
		a.complain(fmt.Errorf("print to stdout: %w", a.stdoutErr))
		return a.exitStatus(ioError, reports.Inconclusive)
	}
	return a.status
}

// print writes text for people to stdout, in the characters that their terminal has.
func (a *App) print(format string, args ...any) {
	a.printData("%s", textlayout.ForTerminal(a.Stdout, fmt.Sprintf(format, args...)))
}

// printData writes JSON, YAML or a script to stdout, unchanged. Main reports a failure to do so.
func (a *App) printData(format string, args ...any) {
	if _, err := fmt.Fprintf(a.Stdout, format, args...); err != nil && a.stdoutErr == nil {
		a.stdoutErr = err
	}
}

// warn writes to stderr, without secrets; a failure there cannot be reported.
func (a *App) warn(format string, args ...any) {
	_, _ = io.WriteString(a.Stderr, textlayout.ForTerminal(a.Stderr, a.secrets.HideValues(fmt.Sprintf(format, args...))))
}

// errComplained says that everything about an error has been printed.
var errComplained = errors.New("already printed")

// complain prints an error. One in a scenario opens with file, line and column,
// which is where editors look for them.
func (a *App) complain(err error) {
	var inFile *yamltree.Error
	switch {
	case errors.Is(err, errComplained):
	case errors.As(err, &inFile):
		a.warn("%v\n", err)
	default:
		a.warn("simrun: %v\n", err)
	}
}

func (a *App) rootCommand() *cobra.Command {
	root := a.runCommand()
	root.Use = "simrun [run] [flags] FILE..."
	root.Short = "simrun finds out what failures do to a Kafka cluster, in a simulation."
	root.Example = rootExample
	root.Version = build.Version()
	root.PersistentPreRun = a.noteInputs
	root.SilenceErrors = true
	root.SilenceUsage = true
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) { a.print("%s", helpText(cmd)) })
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return fmt.Errorf("%w; %s --help lists the flags", err, cmd.CommandPath())
	})
	a.addCommands(root)
	a.commandNames = []string{"completion", "help"}
	completeFormat(root)
	addHelpFlags(root)
	for _, cmd := range root.Commands() {
		completeFormat(cmd)
		addHelpFlags(cmd)
		if !cmd.Hidden {
			a.commandNames = append(a.commandNames, cmd.Name())
		}
	}
	return a.withScenario(root)
}

func (a *App) runCommand() *cobra.Command {
	var f runFlags
	cmd := &cobra.Command{
		Use:     "run [flags] FILE...",
		Short:   "Run a scenario, and check its guarantees and thresholds",
		Long:    runHelp,
		Example: runExample,
		Args:    cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if info, err := os.Stat(cmd.Name()); cmd.HasParent() && len(args) == 0 && err == nil && info.Mode().IsRegular() {
				args = []string{cmd.Name()} // a scenario file that is named run
			}
			if len(args) == 0 {
				return errors.New("no scenario given; name a file or a built-in scenario (simrun list), or see simrun --help")
			}
			return a.run(args, &f)
		},
	}
	f.addTo(cmd.Flags())
	return cmd
}

// addCommands has the table of subcommands, by task.
func (a *App) addCommands(root *cobra.Command) {
	group := func(title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: title, Title: title})
		for _, cmd := range commands {
			cmd.GroupID = title
		}
		root.AddCommand(commands...)
	}
	const other = "for your shell and editor"
	group("to find what breaks", a.withScenario(a.checkCommand()), a.withScenario(a.runCommand()), a.withScenario(a.huntCommand()))
	group("to plan capacity", a.withScenario(a.sizeCommand()))
	group("to write a scenario", a.initCommand(), a.importCommand(), a.listCommand(), a.showCommand(), a.withScenario(a.validateCommand()))
	group("to understand and cure a failure", a.withScenario(a.fixCommand()), a.withScenario(a.limitCommand()),
		a.withScenario(a.sweepCommand()), a.withScenario(a.shrinkCommand()), a.replayCommand())
	group("to test your own programs and clusters", a.testCommand(),
		a.withScenario(a.execCommand()), a.serveCommand(), a.withScenario(a.k6Command()), a.healCommand())
	group("to work with reports", a.compareCommand(), a.mergeCommand())
	group(other, a.schemaCommand(), a.childCommand())
	root.SetHelpCommand(a.helpCommand())
	root.SetHelpCommandGroupID(other)
	root.SetCompletionCommandGroupID(other)
}

// withScenario adds the scenario flags and the completion of scenario names to a command that
// calls App.load.
func (a *App) withScenario(cmd *cobra.Command) *cobra.Command {
	a.scenarioFlags.addTo(cmd)
	cmd.ValidArgsFunction = completeScenario
	completeFlag(cmd, "set", completeSettingPath)
	return cmd
}
