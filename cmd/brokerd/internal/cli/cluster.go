package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/devca"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/server"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/settings"
	"github.com/windtunnel/windtunnel/internal/text/properties"
)

// A cluster on one machine is a process for each node: a node can then be
// killed, paused and looked at as in production, and each has its own memory
// and its own core.

// clusterFlags are those of dev-cluster.
type clusterFlags struct {
	nodes, zones int
	data         string
	basePort     int
	overrides    []string
	restart      bool
	tls          bool
}

const nodesMax = 26

func (a *App) devClusterCommand() *cobra.Command {
	var f clusterFlags
	cmd := &cobra.Command{
		Use:   "dev-cluster",
		Short: "Run a cluster on this machine, with one process for each node",
		Long: `dev-cluster starts a cluster on this machine and prints its bootstrap servers.

Each node is a process with its own configuration in DIR/node-N. You can kill it, pause
it, and restart it with brokerd --config. The ports and the data stay in DIR, so the next
start brings back the same cluster. Ctrl-C stops all nodes. The nodes share
DIR/object-store for tiered topics. With DIR/commands.yaml, simrun can inject a
scenario's faults into the cluster.

With --tls, it creates a CA and certificates in DIR/tls, encrypts every listener and
requires client certificates. brokerd env prints the variables that clients need.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("zones") {
				f.zones = min(f.zones, max(f.nodes, 1))
			}
			return a.devCluster(&f)
		},
	}
	flags := cmd.Flags()
	flags.IntVar(&f.nodes, "nodes", 3, "number of nodes; the first three are also controllers")
	flags.IntVar(&f.zones, "zones", 3, "number of zones (broker.rack a, b, c, ...); at most the number of nodes")
	flags.StringVar(&f.data, "data", defaultClusterDir, "`directory` for configurations, logs and data")
	flags.IntVar(&f.basePort, "base-port", 0, "use consecutive ports from this `port` on; 0 picks free ones")
	flags.StringArrayVar(&f.overrides, "override", nil, "set a property on every node: `key=value`; may be repeated")
	flags.BoolVar(&f.restart, "restart", false, "restart a node that exits or is killed")
	flags.BoolVar(&f.tls, "tls", false, "create a CA and certificates, and require TLS with a client certificate")
	return cmd
}

// member is one node of the cluster.
type member struct {
	id      int
	zone    string
	dir     string
	client  int    // port
	quorum  int    // port; 0 of a node that is no controller
	tls     bool   // with the certificates of devca
	logDirs string // as its configuration has it
	process *exec.Cmd
	started time.Time
	ended   bool // the process is no more
}

func (m *member) name() string   { return fmt.Sprintf("node-%d", m.id) }
func (m *member) config() string { return filepath.Join(m.dir, "server.properties") }
func (m *member) address() string {
	return net.JoinHostPort("localhost", strconv.Itoa(m.client))
}

func (a *App) devCluster(f *clusterFlags) error {
	if f.nodes < 1 || f.nodes > nodesMax || f.zones < 1 || f.zones > f.nodes {
		return fmt.Errorf("--nodes %d --zones %d: expected 1 to %d nodes, and no more zones than nodes", f.nodes, f.zones, nodesMax)
	}
	extra, err := settings.Flags(f.overrides)
	if err != nil {
		return err
	}
	members, clusterID, err := a.prepare(f, extra)
	if err != nil {
		return err
	}
	signal.Ignore(syscall.SIGPIPE) // as its nodes, which end with it
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // nohup
		signal.Notify(signals, syscall.SIGHUP) // the terminal has gone
	}
	defer signal.Stop(signals)
	c := &cluster{
		app: a, members: members, id: clusterID, restart: f.restart,
		ends: make(chan ended, len(members)), again: make(chan *member, len(members)), up: make(chan *member, len(members)),
	}
	return c.run(signals)
}

// prepare writes a configuration for each node that has none.
func (a *App) prepare(f *clusterFlags, extra []settings.Given) (members []*member, clusterID string, err error) {
	idFile := filepath.Join(f.data, "cluster.id")
	if data, err := os.ReadFile(idFile); err == nil {
		members, err := a.existing(f)
		return members, strings.TrimSpace(string(data)), err
	}
	for i := range f.nodes {
		m := &member{id: i + 1, tls: f.tls, zone: string(rune('a' + i%f.zones)), dir: filepath.Join(f.data, fmt.Sprintf("node-%d", i+1))}
		members = append(members, m)
	}
	if err := cmp.Or(refuseExisting(f, idFile, members), choosePorts(members, f.basePort)); err != nil {
		return nil, "", err
	}
	if f.tls {
		if err := devca.Create(filepath.Join(f.data, tlsDir)); err != nil {
			return nil, "", err
		}
	}
	if err := os.MkdirAll(filepath.Join(f.data, server.DevStoreDir), host.DirMode); err != nil {
		return nil, "", fmt.Errorf("create the object store: %w", err)
	}
	var voters []string
	for _, m := range members {
		if m.quorum != 0 {
			voters = append(voters, fmt.Sprintf("%d@localhost:%d", m.id, m.quorum))
		}
	}
	for _, m := range members {
		if err := m.write(len(members), strings.Join(voters, ","), extra); err != nil {
			return nil, "", fmt.Errorf("configure %s: %w", m.name(), err)
		}
	}
	if clusterID, err = server.NewClusterID(); err != nil {
		return nil, "", err
	}
	if err := os.WriteFile(idFile, []byte(clusterID+"\n"), host.FileMode); err != nil {
		return nil, "", fmt.Errorf("save the cluster's id: %w", err)
	}
	return members, clusterID, nil
}

// refuseExisting fails if a new cluster would write to a path that exists, because that path is not the cluster's.
func refuseExisting(f *clusterFlags, idFile string, members []*member) error {
	paths := []string{idFile}
	if f.tls {
		paths = append(paths, filepath.Join(f.data, tlsDir))
	}
	for _, m := range members {
		paths = append(paths, m.dir)
	}
	for _, path := range paths {
		if _, err := os.Lstat(path); err == nil {
			return fmt.Errorf("%s exists, and %s holds no dev-cluster: give another --data, or move it away", path, f.data)
		}
	}
	return nil
}

// existing prepares a cluster that has run before.
func (a *App) existing(f *clusterFlags) ([]*member, error) {
	members, err := readMembers(f.data)
	switch {
	case err != nil:
		return nil, err
	case len(members) != f.nodes:
		return nil, fmt.Errorf("%s has a cluster of %d nodes: give --nodes %d, or another --data", f.data, len(members), len(members))
	case len(f.overrides) > 0:
		return nil, fmt.Errorf("--override applies only to a new cluster, and %s has one already: edit each node's server.properties, or give another --data", f.data)
	case f.tls && !members[0].tls:
		return nil, fmt.Errorf("%s has a cluster without TLS: give another --data, or remove that directory", f.data)
	}
	for _, m := range members {
		if err := m.follow(); err != nil {
			return nil, err
		}
	}
	if dir := filepath.Join(f.data, tlsDir); members[0].tls && devca.Expired(dir, time.Now()) {
		_, _ = fmt.Fprintf(a.Stderr, "The certificates in %s have expired or are missing. Creating new ones; run brokerd env again.\n", dir)
		return members, devca.Create(dir)
	}
	return members, nil
}

// readMembers reads the configurations in a cluster's directory, and changes nothing.
func readMembers(dir string) (members []*member, err error) {
	for id := 1; id <= nodesMax; id++ {
		m := &member{id: id, dir: filepath.Join(dir, fmt.Sprintf("node-%d", id))}
		given, err := settings.File(m.config())
		if errors.Is(err, os.ErrNotExist) {
			break
		}
		if err != nil {
			return nil, err
		}
		for _, g := range given {
			switch g.Name {
			case "broker.rack":
				m.zone = g.Value
			case "listeners":
				first, _, _ := strings.Cut(g.Value, ",")
				m.client, _ = strconv.Atoi(first[strings.LastIndexByte(first, ':')+1:]) // the node reports a bad port
			case "log.dirs":
				m.logDirs = g.Value
			case "ssl.keystore.location":
				m.tls = strings.HasSuffix(g.Value, string(filepath.Separator)+filepath.Join(tlsDir, devca.NodeFile))
			}
		}
		members = append(members, m)
	}
	return members, nil
}

func addresses(members []*member) (list []string) {
	for _, m := range members {
		list = append(list, m.address())
	}
	return list
}

// follow corrects the paths in a node's configuration if the cluster's directory was moved or
// copied. The node would otherwise start empty at the old place, or write to the original's data.
func (m *member) follow() error {
	now, err := filepath.Abs(filepath.Dir(m.dir))
	if err != nil {
		return err
	}
	const separator = string(filepath.Separator)
	was, ours := strings.CutSuffix(m.logDirs, separator+filepath.Join(m.name(), dataDir))
	if !ours || was == now {
		return nil
	}
	text, err := os.ReadFile(m.config())
	if err != nil {
		return err
	}
	moved := strings.ReplaceAll(string(text), properties.Line("", was+separator), properties.Line("", now+separator))
	return os.WriteFile(m.config(), []byte(moved), host.FileMode)
}

const (
	dataDir = "data" // in a node's directory
	tlsDir  = "tls"  // in the cluster's directory
)

var defaultClusterDir = filepath.Join("data", "cluster")

// choosePorts takes free ports. They are only known to be free now.
func choosePorts(members []*member, base int) error {
	var held []net.Listener
	defer func() {
		for _, l := range held {
			_ = l.Close() // the nodes bind them next
		}
	}()
	next := func() (int, error) {
		port := 0
		if base != 0 {
			port = base + len(held)
		}
		l, err := net.Listen("tcp", net.JoinHostPort("localhost", strconv.Itoa(port)))
		if err != nil {
			return 0, fmt.Errorf("choose a port: %w", err)
		}
		held = append(held, l)
		return l.Addr().(*net.TCPAddr).Port, nil
	}
	var err error
	for _, m := range members {
		if m.client, err = next(); err != nil {
			return err
		}
	}
	for _, m := range members[:min(len(members), controllersMax)] {
		if m.quorum, err = next(); err != nil {
			return err
		}
	}
	return nil
}

// write makes the node's directory and configuration.
func (m *member) write(nodes int, voters string, extra []settings.Given) error {
	if err := os.MkdirAll(m.dir, host.DirMode); err != nil {
		return err
	}
	data, err := filepath.Abs(filepath.Join(m.dir, dataDir))
	if err != nil {
		return err
	}
	roles, listeners := "broker", "PLAINTEXT://"+m.address()
	if m.tls {
		listeners = "SSL://" + m.address()
	}
	if m.quorum != 0 {
		roles += ",controller"
		listeners += fmt.Sprintf(",CONTROLLER://localhost:%d", m.quorum)
	}
	pairs := append([]string{
		"node.id", strconv.Itoa(m.id), "process.roles", roles, "broker.rack", m.zone, "listeners", listeners,
		"controller.quorum.voters", voters, "log.dirs", data, config.ObjectStoreProperty, filepath.Join(data, "..", "..", server.DevStoreDir),
	}, clusterDefaults(nodes)...)
	if m.tls {
		certificates := filepath.Join(data, "..", "..", tlsDir)
		pairs = append(pairs, "listener.security.protocol.map", "SSL:SSL,CONTROLLER:SSL", "ssl.client.auth", "required",
			"ssl.keystore.location", filepath.Join(certificates, devca.NodeFile), "ssl.truststore.location", filepath.Join(certificates, devca.CAFile))
	}
	for _, g := range extra {
		pairs = override(pairs, g.Name, g.Value)
	}
	var text strings.Builder
	for i := 0; i < len(pairs); i += 2 {
		fmt.Fprintln(&text, properties.Line(pairs[i], pairs[i+1]))
	}
	return os.WriteFile(m.config(), []byte(text.String()), host.FileMode)
}

func override(pairs []string, name, value string) []string {
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i] == name {
			pairs[i+1] = value
			return pairs
		}
	}
	return append(pairs, name, value)
}
