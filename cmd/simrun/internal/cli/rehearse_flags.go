package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/windtunnel/windtunnel/internal/kafka/connect"
	"github.com/windtunnel/windtunnel/internal/run/real/deployment"
)

// deploymentFlags are about a cluster that exists.
type deploymentFlags struct {
	url                        string // empty: the command is about no such cluster
	commands, journalDir       string
	confirm, prefix            string
	printsJSON, isTimelineOnly bool
	// own has these flags, and connection those of brokerctl.
	own, connection *pflag.FlagSet
}

// addConnection adds the flags that reach a cluster and its journal. The manual of brokerctl explains those of the login.
func (f *deploymentFlags) addConnection(set *pflag.FlagSet) {
	f.own, f.connection = pflag.NewFlagSet("", pflag.ContinueOnError), pflag.NewFlagSet("", pflag.ContinueOnError)
	f.own.Var((*pathFlag)(&f.journalDir), "journal-dir",
		"the `directory` for the journal that heals a deployment after a crash (default: in your configuration directory)")
	connect.AddFlags(f.connection)
	f.connection.VisitAll(func(flag *pflag.Flag) {
		if flag.Name != "brokers" && flag.Name != "bootstrap-server" { // the URL has them
			flag.Hidden = flag.Name != "command-config"
			f.own.AddFlag(flag)
		}
	})
	set.AddFlagSet(f.own)
}

func (f *deploymentFlags) addTo(set *pflag.FlagSet) {
	f.addConnection(set)
	f.own.Var((*pathFlag)(&f.commands), "commands", "the `file` whose commands inject the faults into a deployment")
	f.own.StringVar(&f.confirm, "confirm", "", "run on the deployment with this cluster `id`, without a question")
	f.own.StringVar(&f.prefix, "prefix", "windtunnel-", "the `text` that begins the names of simrun's topics and groups on a deployment")
	f.own.BoolVar(&f.isTimelineOnly, "timeline-only", false,
		"send no load to the deployment: run the faults beside a k6 test, and save them in --out for simrun merge")
	set.AddFlagSet(f.own)
}

// checkUnused refuses the flags of a deployment if there is none.
func (f *deploymentFlags) checkUnused() (err error) {
	f.own.VisitAll(func(flag *pflag.Flag) {
		if flag.Changed {
			err = fmt.Errorf("--%s needs --against kafka://HOST:PORT", flag.Name)
		}
	})
	return err
}

// access resolves the connection as brokerctl does. It takes only a profile that the user has named, so that the password of the current
// profile never goes to another cluster.
func (f *deploymentFlags) access(terminal *operatorTerminal) (values connect.Values, a deployment.Access, err error) {
	brokers, isSecure, err := connect.ParseURL(f.url)
	if err != nil {
		return nil, a, fmt.Errorf("the cluster's URL: %w", err)
	}
	err = f.connection.Set("brokers", strings.Join(brokers, ","))
	if isSecure {
		err = errors.Join(err, f.connection.Set("tls", "true"))
	}
	if err != nil {
		return nil, a, err
	}
	profiles := os.UserConfigDir
	if !f.connection.Lookup("profile").Changed && os.Getenv("BROKERCTL_PROFILE") == "" {
		profiles = func() (string, error) { return "", os.ErrNotExist }
	}
	if values, err = connect.FromFlags(f.connection, os.Getenv, profiles); err != nil {
		return nil, a, err
	}
	address := values["brokers"]
	address.Place = "the URL"
	values["brokers"] = address
	a = deployment.Access{JournalDir: f.journalDir, Say: terminal.say}
	if terminal.hasPerson {
		a.Person = terminal
	}
	if a.JournalDir == "" {
		dir, err := os.UserConfigDir()
		if err != nil {
			return nil, a, fmt.Errorf("find a directory for the journal: %w; name one with --journal-dir", err)
		}
		a.JournalDir = filepath.Join(dir, "windtunnel", "journals")
	}
	a.Login, err = values.Options()
	return values, a, err
}

// text is for the command that repeats a rehearsal. It has no login, and no confirmation.
func (f *deploymentFlags) text() string {
	text := " --against " + shellQuote(f.url)
	if f.commands != "" {
		text += " --commands " + shellQuote(f.commands)
	}
	return text
}

// healText has the arguments of simrun heal.
func (f *deploymentFlags) healText() string {
	text := " " + shellQuote(f.url)
	if f.journalDir != "" {
		text += " --journal-dir " + shellQuote(f.journalDir)
	}
	return text
}

// againstOrURL is the flag --against of a command that can also run on a deployment.
type againstOrURL struct {
	started *againstFlag
	url     *string
}

func (againstOrURL) Type() string     { return "brokerd|kafka|URL" }
func (f againstOrURL) String() string { return string(*f.started) + *f.url }

func (f againstOrURL) Set(text string) error {
	*f.started, *f.url = "", ""
	if strings.Contains(text, "://") {
		*f.url = text
		return nil
	}
	if f.started.Set(text) != nil {
		return errors.New("must be brokerd or kafka, or a URL such as kafka://host:9092")
	}
	return nil
}

func (a *App) healCommand() *cobra.Command {
	var f deploymentFlags
	cmd := &cobra.Command{
		Use:   "heal [flags] kafka://HOST:PORT",
		Short: "Heal a deployment after a run that was killed",
		Long: `A run on a deployment writes each fault and each topic to a journal. If that run was killed,
or could not heal the cluster, heal undoes what the journal has. The next run does so too.
It takes the login flags of brokerctl.`,
		Example: "  simrun heal kafka://kafka-1:9092",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.url = args[0]
			values, access, err := f.access(a.newOperatorTerminal(false))
			if err != nil {
				return err
			}
			a.stop = watchInterruptOfHealer(a.Stderr)
			defer a.stop.close()
			hasHealed, err := deployment.HealEarlier(cmd.Context(), access, values.Seeds())
			switch {
			case err != nil:
				return a.healingError(err, &f)
			case !hasHealed:
				a.print("%s has no journal of this cluster, so there is nothing to undo.\n", access.JournalDir)
			}
			return nil
		},
	}
	f.addConnection(cmd.Flags())
	return cmd
}
