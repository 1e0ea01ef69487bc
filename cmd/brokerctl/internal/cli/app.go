// Package cli owns brokerctl's command line: one file for each group of
// commands. A command asks the cluster, fills a view and shows it; it never
// formats by itself, and it never prints an error.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/connect"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/system/build"
	"github.com/windtunnel/windtunnel/internal/text/secret"
)

// App is the program with what it needs from outside.
type App struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Env            func(name string) string
	ConfigDir      func() (string, error)
	Now            func() time.Time
	// Terminal says that somebody is there to be asked.
	Terminal bool
	// StdoutIsTerminal makes consume escape control characters. Piped records stay raw.
	StdoutIsTerminal bool

	format formatFlag
	// failures are the errors of the running command.
	failures []error
	// views are the shapes of the commands' JSON by command path, for the reference.
	views map[string]reflect.Type
}

// Main is the program: it returns the exit status for the arguments.
func (a *App) Main(ctx context.Context, args []string) int {
	a.failures = nil
	root := a.Root()
	root.SetArgs(args)
	root.SetIn(a.Stdin)
	stdout := &watchedWriter{Writer: a.Stdout}
	root.SetOut(stdout)
	root.SetErr(a.Stderr)
	root.InitDefaultCompletionCmd(args...)
	if completion, _, _ := root.Find([]string{"completion"}); completion != root { // cobra would take an unknown shell for a success
		completion.Args, completion.RunE = cobra.ArbitraryArgs, helpOrUnknown
	}
	if err := root.ExecuteContext(ctx); err != nil {
		a.failures = append(a.failures, inFlags(err))
	} else if stdout.err != nil {
		a.failures = append(a.failures, fmt.Errorf("print to stdout: %w", stdout.err))
	}
	return int(a.report(args))
}

// report prints the command's failures, and returns its exit status.
func (a *App) report(args []string) problem.Status {
	if len(a.failures) == 0 {
		return problem.StatusDone
	}
	if errors.Is(errors.Join(a.failures...), context.Canceled) {
		a.note("brokerctl: interrupted")
		return problem.StatusInterrupted
	}
	// A message may repeat an argument, and so may a broker's refusal. The word after a switch is not its value.
	var secrets secret.Set
	secrets.AddArguments(lists.Without(args, []string{"--sasl-delegation-token"}))
	for _, err := range a.failures {
		if !errors.Is(err, errSaid) {
			a.note("brokerctl: %s", secrets.HideValues(err.Error()))
		}
	}
	return problem.StatusOf(a.failures[0])
}

// errSaid is the reason of an exit status that the output has already explained.
var errSaid = errors.New("already said")

const longHelp = `brokerctl administers a Kafka cluster from a shell: topics, records, consumer
groups, ACLs, users, quotas, reassignments, configuration. It speaks the Kafka
protocol and works with any Kafka cluster.

The connection comes from flags, environment variables or a profile, in that
order of precedence: brokerctl --brokers a:9092, BROKERCTL_BROKERS=a:9092, or
brokerctl profile create NAME --brokers a:9092. Kafka's --bootstrap-server and
--command-config client.properties work too, and so do KAFKA_URL and its
certificates, which brokerd env prints.

A change that can lose data first prints what it loses. It then needs the name of what
it changes, typed at a terminal or given with --confirm. If a part of a command fails,
the command prints what it has and exits with the status of the first failure.

Exit status:
  0    success
  1    the cluster rejected the request, or cluster health found a problem
  2    a flag, argument, file or profile is invalid, or a loss was not confirmed
  3    no broker could be reached, or none responded in time
  4    the topic, group or user does not exist
  130  interrupted`

// Root is the tree of commands.
func (a *App) Root() *cobra.Command {
	a.views = map[string]reflect.Type{}
	a.format = formatFlag(show.FormatText)
	root := &cobra.Command{
		Use:           "brokerctl",
		Short:         "Administer a Kafka cluster",
		Long:          longHelp,
		Example:       "  brokerctl cluster info\n  brokerctl topic create orders --partitions 6 --retention 36h\n  echo hello | brokerctl produce orders\n  brokerctl consume orders --offset start -n 1",
		Version:       build.Version(),
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.ArbitraryArgs,
		RunE:          helpOrUnknown,
	}
	flags := root.PersistentFlags()
	flags.SortFlags = false
	root.Flags().SortFlags = false
	connect.AddFlags(flags)
	flags.Var(&a.format, "format", "output format: text, wide (all columns), json or yaml")
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return problem.Input("%w; %s --help lists the flags", err, cmd.CommandPath())
	})
	root.SetUsageTemplate(usageTemplate(root.UsageTemplate()))
	root.AddCommand(a.clusterCommand(), a.topicCommand(), a.produceCommand(), a.consumeCommand(), a.groupCommand(), a.transactionCommand(),
		a.aclCommand(), a.userCommand(), a.tokenCommand(), a.quotaCommand(), a.configCommand(), a.featureCommand(),
		a.quorumCommand(), a.reassignCommand(), a.logDirsCommand(), a.profileCommand(), a.consoleCommand())
	for _, s := range connect.Settings {
		if s.Words != nil {
			completeFlag(root, s.Name, words(s.Words...))
		}
	}
	completeFlag(root, "format", words(show.Formats()...))
	completeFlag(root, "profile", a.completeProfiles)
	return root
}

// usageTemplate leaves the flags of every command to the help of the root:
// sixteen lines of connection hide the three that matter.
func usageTemplate(template string) string {
	const inherited = "{{.InheritedFlags.FlagUsages | trimTrailingWhitespaces}}"
	return strings.Replace(template, inherited, "  brokerctl --help lists the flags that all commands share: connection, --profile, --format", 1)
}

// formatFlag is a format that every command knows.
type formatFlag show.Format

func (f *formatFlag) Type() string   { return "format" }
func (f *formatFlag) String() string { return string(*f) }

func (f *formatFlag) Set(text string) error {
	// tail is consume's own, which refuses nothing else.
	known := append(show.Formats(), formatTail)
	if !slices.Contains(known, text) {
		return fmt.Errorf("expected %s", strings.Join(known, ", "))
	}
	*f = formatFlag(text)
	return nil
}

// group is a command that only holds others.
func group(use, short string, children ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use: use, Short: short,
		RunE: helpOrUnknown,
	}
	cmd.AddCommand(children...)
	return cmd
}

// helpOrUnknown is the body of a command that only holds others.
func helpOrUnknown(parent *cobra.Command, args []string) error {
	if len(args) == 0 {
		return parent.Help()
	}
	var names []string
	for _, child := range parent.Commands() {
		names = append(names, child.Name())
	}
	return problem.Input("unknown command %q%s", args[0], problem.Nearest(args[0], names, parent.CommandPath()+" --help lists them"))
}

// session is one command's conversation with a cluster.
type session struct {
	*App
	*ops.Session
	ctx    context.Context
	client *connect.Client
	admin  *kadm.Client
}

// settings resolves the connection that the flags, the environment and the
// profiles describe.
func (a *App) settings(cmd *cobra.Command) (connect.Values, error) {
	return connect.FromFlags(cmd.Flags(), a.Env, a.ConfigDir)
}

func (a *App) profiles() (*connect.Profiles, error) { return connect.LoadProfiles(a.ConfigDir) }

// connected is the body of a command that talks to a cluster. Whatever the
// client could not explain by itself is explained here.
func (a *App) connected(run func(s *session, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		if a.format == formatTail && cmd.Name() != "consume" {
			return problem.Input("--format tail is for consume only")
		}
		s, err := a.open(cmd)
		if err != nil {
			return err
		}
		defer s.client.Close()
		return s.client.Explain(run(s, args))
	}
}

// prepared is connected for a command whose flags or arguments can be wrong by
// themselves: prepare reads them, and what it refuses is said before anybody is asked.
func (a *App) prepared(prepare func(args []string) error, run func(s *session, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		if err := prepare(args); err != nil {
			return err
		}
		return a.connected(run)(cmd, args)
	}
}

func (a *App) open(cmd *cobra.Command, more ...kgo.Opt) (*session, error) {
	values, err := a.settings(cmd)
	if err != nil {
		return nil, err
	}
	client, err := connect.Open(cmd.Context(), values, more...)
	if err != nil {
		return nil, err
	}
	s := &session{App: a, ctx: cmd.Context(), client: client, admin: kadm.NewClient(client.Client)}
	s.Session = ops.NewSession(s.ctx, client, a.confirmation(cmd, client.Seeds()))
	s.admin.SetTimeoutMillis(int32(client.Timeout().Milliseconds()))
	return s, nil
}

// show prints what a command found.
func (a *App) show(view show.View) error {
	return show.Print(a.Stdout, show.Format(a.format), view)
}

// note tells the user something that is no result.
func (a *App) note(format string, args ...any) {
	_, _ = fmt.Fprintln(a.Stderr, show.Escape(fmt.Sprintf(format, args...)))
}

// shows registers the shape of a command's JSON for the reference.
func (a *App) shows(cmd *cobra.Command, path string, view any) *cobra.Command {
	a.views["brokerctl "+path] = reflect.TypeOf(view)
	return cmd
}
