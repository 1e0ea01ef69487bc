package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/internal/system/loopback"
	"github.com/windtunnel/windtunnel/scenarios/serve"
)

const serveHelp = `serve keeps a replicated cluster up for tests in any language, until its standard input closes. So the
cluster ends with the process that has started it, even if that is killed.

When the brokers are ready it prints one line of JSON, with bootstrap_servers, schema_registry_url and url. At the url a test
injects and heals faults, waits until the cluster is healthy, creates, writes and reads topics, and gets the
verdict on what its clients did. docs/services/test-frameworks.md has the routes, a pytest plugin and a JUnit extension.

Without FILE there are three brokers, in the zones a, b and c. From a scenario, serve uses the cluster, the topics
and expect.program. The brokers run in this process, on the simulator's network and disks, in real time.`

type serveFlags struct {
	serve.Options
	seed        seedFlag
	ignoreStdin bool
}

func (a *App) serveCommand() *cobra.Command {
	var f serveFlags
	cmd := &cobra.Command{
		Use:   "serve [flags] [FILE]",
		Short: "Keep a cluster with faults up for pytest, JUnit or any other tests",
		Long:  serveHelp,
		Example: "  simrun serve --topic orders:3 --fast-failover\n" +
			"  simrun serve cluster.yaml --set topics.orders.partitions=6",
		ValidArgsFunction: completeScenario,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := a.serveOptions(&f, args, cmd.Flags().Changed("brokers")); err != nil {
				return err
			}
			return a.serve(&f)
		},
	}
	set := cmd.Flags()
	set.SortFlags = false
	set.IntVar(&f.Brokers, "brokers", 3, "the `number` of brokers, without FILE")
	const topicHelp = "create a topic, `NAME[:PARTITIONS][:PROPERTY=VALUE]...`, such as orders:3:min.insync.replicas=2 (repeatable)"
	set.Func("topic", topicHelp, func(text string) error {
		t, err := parseTopicFlag(text)
		f.Topics = append(f.Topics, t)
		return err
	})
	set.StringArrayVar(&f.BrokerConfig, "broker-config", nil, "set a broker property, `NAME=VALUE` (repeatable)")
	set.BoolVar(&f.FastFailover, "fast-failover", false, "replace a dead leader after 1 s instead of Kafka's 9 s, and start brokers and groups at once")
	set.Var(&f.seed, "seed", "the seed of the cluster's random choices (default: the scenario's, or 1)")
	set.Var(&a.scenarioFlags.settings, "set", "override a key or Kafka property of FILE (repeatable)")
	set.BoolVar(&f.ignoreStdin, "ignore-stdin", false, "run until Ctrl-C or SIGTERM, for example in the background of a script")
	return cmd
}

// parseTopicFlag reads NAME[:PARTITIONS][:PROPERTY=VALUE]... A part without "=" continues the value before it, as in
// leader.replication.throttled.replicas=0:1.
func parseTopicFlag(text string) (serve.Topic, error) {
	parts := strings.Split(text, ":")
	t := serve.Topic{Name: parts[0], Partitions: 1}
	for i, part := range parts[1:] {
		partitions, err := strconv.Atoi(part)
		switch {
		case strings.Contains(part, "="):
			t.Config = append(t.Config, part)
		case len(t.Config) > 0:
			t.Config[len(t.Config)-1] += ":" + part
		case i == 0 && err == nil:
			t.Partitions = partitions
		default:
			return t, errors.New("write NAME, NAME:PARTITIONS or NAME:PARTITIONS:PROPERTY=VALUE")
		}
	}
	return t, nil
}

// serveOptions completes the options from the scenario, if one is named.
func (a *App) serveOptions(f *serveFlags, args []string, brokersGiven bool) error {
	f.Seed = 1
	switch {
	case len(args) > 1:
		return errors.New("serve takes at most one scenario: simrun serve [FILE]")
	case len(args) == 0 && len(a.scenarioFlags.settings) > 0:
		return errors.New("--set changes a scenario; name a scenario file, or replace --set with --broker-config or --topic")
	case len(args) == 1 && brokersGiven:
		return errors.New("the scenario already sets the number of brokers; pass either a scenario file or --brokers, not both")
	case len(args) == 1:
		one, err := a.load(args[0])
		if err != nil {
			return err
		}
		f.Scenario, f.Seed = one.scenario, uint64(one.scenario.Seed)
	}
	if f.seed.given {
		f.Seed = f.seed.value
	}
	f.Log = func(text string) { a.warn("simrun: %s\n", text) }
	return nil
}

// served is the line that serve prints.
type served struct {
	BootstrapServers  string `json:"bootstrap_servers"`
	URL               string `json:"url"`
	SchemaRegistryURL string `json:"schema_registry_url"`
	// Clusters is set for a scenario with several clusters. The other fields then mean the first cluster.
	Clusters map[string]serve.Addresses `json:"clusters,omitempty"`
}

// headerTimeout is how long a client may take to send the head of a request.
const headerTimeout = 30 * time.Second

func (a *App) serve(f *serveFlags) error {
	stop := watchInterrupt(io.Discard)
	defer stop.close()
	cluster, err := serve.Start(f.Options)
	if err != nil {
		return err
	}
	defer cluster.Close()
	registry, err := cluster.SchemaRegistryURL()
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("no loopback port for the API: %w", err)
	}
	server := &http.Server{Handler: protectServed(cluster), ReadHeaderTimeout: headerTimeout}
	defer func() { _ = server.Close() }() // the process ends
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(listener) }()
	if warning := cluster.Warning(); warning != "" {
		a.warn("simrun: warning: not checked: %s\n", warning)
	}
	url := "http://" + listener.Addr().String()
	clusters, err := cluster.Clusters(url)
	if err != nil {
		return err
	}
	addresses := served{cluster.BootstrapServers(), url, registry, clusters}
	if err := json.NewEncoder(a.Stdout).Encode(addresses); err != nil {
		return fmt.Errorf("print to stdout: %w", err)
	}
	select {
	case err := <-failed:
		return err
	case <-stop.first:
	case <-a.stdinClosed(f.ignoreStdin):
	}
	return nil
}

// stdinClosed is closed at the end of standard input, or never.
func (a *App) stdinClosed(ignore bool) <-chan struct{} {
	closed := make(chan struct{})
	if ignore {
		return closed
	}
	go func() {
		defer close(closed)
		began := time.Now()
		if a.Stdin != nil {
			_, _ = io.Copy(io.Discard, a.Stdin) // an error is an end too
		}
		if time.Since(began) < atOnce {
			a.warn("simrun: standard input is closed, so the cluster stops; keep it open, or use --ignore-stdin\n")
		}
	}()
	return closed
}

// atOnce is so short that no test can have used the cluster.
const atOnce = time.Millisecond

// protectServed has the guard of the events URL. Since this API also returns records, it refuses a foreign host name
// too: after DNS rebinding, a page's GET has no Origin.
func protectServed(next http.Handler) http.Handler {
	return loopback.ProtectOrigin(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !loopback.IsHost(loopback.HostName(r)) {
			http.Error(w, "Refused: the Host header is not a loopback address.", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	}), loopback.IsHost)
}
