// Package cli owns brokerd's command line: what is asked for, where the settings
// come from, which signals mean what, and the exit status.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/server"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/settings"
	"github.com/windtunnel/windtunnel/internal/system/build"
)

// Exit statuses.
const (
	exitStopped = 0 // a controlled shutdown
	exitHalted  = 1 // the node could not go on, or a shutdown was cut short
	exitInput   = 2 // settings or arguments that cannot be used
)

// App is the program with what it needs from outside.
type App struct {
	Stdout  io.Writer
	Stderr  io.Writer
	Environ []string
	Program string // path of brokerd, to start the nodes of a cluster
	OpenS3  server.S3Opener
}

// runFlags are those of a node.
type runFlags struct {
	dev       bool
	config    string
	overrides []string
	clusterID string
	data      string
	listen    string
	logFormat string
	logLevel  string

	strict               bool
	kafkaEnv             bool
	standalone           bool
	initialControllers   string
	noInitialControllers bool
}

// Main is the program: it returns the exit status for the arguments.
func (a *App) Main(args []string) int {
	root := a.root()
	root.SetArgs(args)
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	err := root.Execute()
	if err == nil {
		return exitStopped
	}
	_, _ = fmt.Fprintln(a.Stderr, "brokerd:", err) // there is nobody left to tell
	if errors.Is(err, host.ErrHalted) || errors.Is(err, host.ErrForced) {
		return exitHalted
	}
	return exitInput
}

const longHelp = `brokerd is a Kafka-compatible broker.

  brokerd --dev              one node on localhost:9092, with its data in ./data
  brokerd --config FILE      a node of a cluster, from Kafka's server.properties
  brokerd --kafka-env        the same from KAFKA_* variables, as in Kafka's container images
  brokerd dev-cluster        three nodes in three zones on this machine

FILE is a .properties or YAML file with Kafka's property names. The variable
WINDTUNNEL_LOG_RETENTION_MS sets log.retention.ms. Variables override the file, and
--override overrides both. Harmless properties that brokerd does not implement are
ignored with a warning. Run brokerd config to list all properties.

SIGTERM, Ctrl-C or closing the terminal starts a controlled shutdown, and a second
signal stops the node at once. SIGHUP reloads certificates, OAuth keys and tokens, and
windtunnel.log.dirs.max.bytes.

Exit status: 0 after a controlled shutdown, 1 if the node failed, 2 for invalid settings
or a start that would lose data.`

func (a *App) root() *cobra.Command {
	var f runFlags
	root := &cobra.Command{
		Use:           "brokerd --dev | --config FILE | --kafka-env",
		Short:         "A Kafka-compatible broker",
		Long:          longHelp,
		Version:       build.Version(),
		Args:          noArguments,
		SilenceErrors: true,
		SilenceUsage:  true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.run(&f)
		},
	}
	flags := root.Flags()
	flags.BoolVar(&f.dev, "dev", false, "run one combined broker and controller, with defaults for development")
	flags.StringVar(&f.config, "config", "", "read properties from this .properties or .yaml `file`")
	flags.StringArrayVar(&f.overrides, "override", nil, "set a property: `key=value`; may be repeated")
	flags.StringVar(&f.clusterID, "cluster-id", "", "the cluster's `id`; needed at a node's first start")
	flags.BoolVar(&f.standalone, "standalone", false, "make this controller the only voter of a new cluster")
	flags.StringVar(&f.initialControllers, "initial-controllers", "", "the `voters` of a new cluster, as id@host:port[:directory-id],...")
	flags.BoolVar(&f.noInitialControllers, "no-initial-controllers", false, "let this new controller join a running quorum as an observer")
	flags.BoolVar(&f.kafkaEnv, "kafka-env", false, "read KAFKA_* variables and CLUSTER_ID as Apache's, Confluent's and Bitnami's images do")
	flags.BoolVar(&f.strict, "strict", false, "refuse repeated keys, and properties that have no effect, also in admin requests")
	flags.StringVar(&f.data, "data", "data", "data `directory` of --dev")
	flags.StringVar(&f.listen, "listen", "localhost:9092", "`host:port` of --dev")
	flags.StringVar(&f.logFormat, "log-format", "text", "`format` of the log on stderr: text or json")
	flags.StringVar(&f.logLevel, "log-level", "info", "lowest `level` to log: debug, info, warn or error")
	completeWith(root, "log-format", "text", "json")
	completeWith(root, "log-level", "debug", "info", "warn", "error")
	root.AddCommand(a.configCommand(), a.clusterIDCommand(), a.devClusterCommand(), a.envCommand(), a.importCommand())
	return root
}

// noArguments is cobra.NoArgs, but does not repeat a word that may be the rest of a password in --override.
func noArguments(cmd *cobra.Command, args []string) error {
	if len(args) > 0 && cmd.Flags().Changed("override") {
		return errors.New("there is an argument that belongs to no flag: write --override key=value, and quote a value that has spaces")
	}
	return cobra.NoArgs(cmd, args)
}

func (a *App) clusterIDCommand() *cobra.Command {
	return &cobra.Command{
		Use: "cluster-id", Short: "Generate an id for a new cluster", Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			id, err := server.NewClusterID()
			if err == nil {
				_, err = fmt.Fprintln(a.Stdout, id)
			}
			return err
		},
	}
}

// logCloseTime is how long the end of the process waits for its last log lines to
// be taken.
const logCloseTime = 2 * time.Second

// run is a node from its settings to its end.
func (a *App) run(f *runFlags) error {
	var log *slog.Logger
	lines := newLogWriter(a.Stderr, func(lost uint64) { log.Warn("dropped log lines because stderr was blocked", "lines", lost) })
	defer lines.Close(logCloseTime)
	log, err := logger(lines, f.logFormat, f.logLevel)
	if err != nil {
		return err
	}
	s, err := a.settings(f)
	if err != nil {
		return err
	}
	a.warnAboutSettings(f, s, log)
	options, err := a.serverOptions(f, s, log)
	if err != nil {
		return err
	}
	node, err := server.Open(options)
	if err != nil {
		return settings.Locate(err, s.Given)
	}
	if address := node.AdminAddress(); address != "" {
		log.Info("serving metrics and health checks", "address", address)
		_, _ = fmt.Fprintf(a.Stdout, "admin.listener=%s\n", address) // for programs, as bootstrap.servers below
	}
	signal.Ignore(syscall.SIGPIPE) // a node outlives whoever collects its log
	signals := make(chan os.Signal, 8)
	attached := hasTerminal() && !signal.Ignored(syscall.SIGHUP) // as nohup does
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer signal.Stop(signals)
	ended := make(chan struct{})
	defer close(ended)
	go a.attend(signals, ended, &running{node, f, s}, log, attached)
	err = node.Run(context.Background(), func() {
		log.Info("serving", "addresses", node.Addresses())
		if f.dev && len(node.Addresses()) > 0 {
			log.Info("open the web console with: " + devConsoleCommand(node))
		}
		// Whoever reads this learns nothing if it cannot be written.
		_, _ = fmt.Fprintf(a.Stdout, "bootstrap.servers=%s\n", strings.Join(node.Addresses(), ","))
	})
	if err == nil {
		log.Info("shut down cleanly")
	}
	return settings.Locate(err, s.Given)
}

func devConsoleCommand(node *server.Server) string {
	if address := node.OpenAddress(); address != "" {
		return consoleCommand([]string{address}, "")
	}
	return consoleCommand(node.Addresses()[:1], "") + " --command-config client.properties"
}

// sameWish is how long after a signal another one is taken for the same wish:
// timeout(1) and others signal the process and then its group.
const sameWish = 200 * time.Millisecond

// wish is when a signal asked for the end.
type wish time.Time

// anew notes a signal that asks for the end, and tells whether it says more than the
// one before.
func (w *wish) anew() bool {
	if time.Since(time.Time(*w)) < sameWish {
		return false
	}
	*w = wish(time.Now())
	return true
}

// hasTerminal tells whether a terminal controls this process.
func hasTerminal() bool {
	terminal, err := os.Open("/dev/tty")
	if err == nil {
		_ = terminal.Close() // nothing was written
	}
	return err == nil
}

// attend does what signals ask for until the node has ended. One that is attached to a
// terminal ends with it, which sends the signal by which others read their settings again.
func (a *App) attend(signals <-chan os.Signal, ended <-chan struct{}, r *running, log *slog.Logger, attached bool) {
	// Who asks for the end is heard while an issuer of tokens is waited for.
	again := make(chan struct{}, 1)
	defer close(again)
	go func() {
		for range again {
			a.readAgain(r, log)
		}
	}()
	var asked wish
	for {
		select {
		case <-ended:
			return
		case s := <-signals:
			if s != syscall.SIGHUP || attached && !hasTerminal() {
				if !asked.anew() {
					continue
				}
				log.Info("shutting down", "signal", s.String())
				r.node.Shutdown()
				continue
			}
			select {
			case again <- struct{}{}:
			default: // the one that waits will read the same
			}
		}
	}
}

// readAgain is what a node does when it is asked to read its settings again.
func (a *App) readAgain(r *running, log *slog.Logger) {
	late, err := a.reload(r)
	if len(late) > 0 {
		log.Warn("changed properties take effect at the next restart", "properties", late)
	}
	if err != nil {
		log.Error("reload failed; the settings that could not be reloaded keep their previous values", "cause", err)
		return
	}
	log.Info("reloaded the settings")
}

// running is a node with what it was started with.
type running struct {
	node     *server.Server
	flags    *runFlags
	settings *settings.Parsed
}

// reload reads the settings again and applies what can change at run time. late names the
// changed properties that need a restart.
func (a *App) reload(r *running) (late []string, err error) {
	s, err := a.settings(r.flags)
	if err != nil {
		return nil, err
	}
	late = slices.DeleteFunc(settings.Changed(r.settings, s), func(name string) bool { return name == server.ReloadedProperty })
	return late, r.node.Reload(s.Settings)
}

func logger(w io.Writer, format, level string) (*slog.Logger, error) {
	var l slog.Level
	if err := l.UnmarshalText([]byte(level)); err != nil {
		return nil, fmt.Errorf("--log-level %s: expected debug, info, warn or error", level)
	}
	o := &slog.HandlerOptions{Level: l}
	switch format {
	case "text":
		return slog.New(slog.NewTextHandler(w, o)), nil
	case "json":
		return slog.New(slog.NewJSONHandler(w, o)), nil
	}
	return nil, fmt.Errorf("--log-format %s: expected text or json", format)
}
