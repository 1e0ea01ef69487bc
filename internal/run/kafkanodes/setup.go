//go:build linux && amd64

package kafkanodes

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/lockstep"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/netsim"
)

// The files that each JVM has in its lockstep.SharedDir, besides its disk.
const (
	hostsFile      = "hosts"
	propertiesFile = "server.properties"
)

// jvmOptions keep a JVM from this machine's names and temporary files.
var jvmOptions = []string{"-Djdk.net.hosts.file=" + shared(hostsFile), "-Djava.io.tmpdir=" + lockstep.SharedDir}

func shared(name string) string { return path.Join(lockstep.SharedDir, name) }

func addressOf(id netsim.HostID) netip.Addr {
	const perByte = 250
	return netip.AddrFrom4([4]byte{10, 1, byte(id / perByte), byte(1 + id%perByte)})
}

func portOf(h *simcluster.Host) uint16 {
	if h.Role == simcluster.RoleController {
		return simcluster.ControllerPort
	}
	return simcluster.ClientPort
}

func hostsText(c *simcluster.Cluster) []byte {
	text := fmt.Appendln(nil, "127.0.0.1 localhost")
	for id, n := range c.Plan.Nodes {
		text = fmt.Appendln(text, addressOf(netsim.HostID(id)), n.Name)
	}
	return text
}

// configuration is the properties of a node, and the flags with which its first disk is formatted.
type configuration struct {
	properties  string
	formatFlags []string
}

// configure returns the configuration of each node. diskOf returns the parent of the log directories for the name of a node.
func configure(c *simcluster.Cluster, kafka *kafkajvm.Installation, diskOf func(name string) string) (list []configuration) {
	var all []*process.Node
	for id, n := range c.Plan.Nodes {
		address := fmt.Sprint(n.Name, ":", portOf(&c.Hosts[id]))
		all = append(all, &process.Node{Node: n, Address: address, Backend: address, Disk: logDirsOf(&c.Hosts[id], diskOf(n.Name))})
	}
	for i, text := range (process.Kafka{Installation: kafka}).Files(c.Plan, all) {
		if c.Plan.HasObjectStore() {
			text += storeProperties
		}
		list = append(list, configuration{text, all[i].FormatFlags()})
	}
	return list
}

func commandOf(name string, cmd *exec.Cmd) lockstep.Command {
	return lockstep.Command{Name: name, Args: cmd.Args, Dir: "/", Env: []string{"LC_ALL=C.UTF-8", "TZ=UTC"}, SeesHugePages: true}
}

// file is a name with its contents.
type file struct {
	name     string
	contents []byte
}

// start starts a JVM that has some files, and returns its lockstep.SharedDir.
func start(m *lockstep.Machine, c lockstep.Command, files ...file) (*lockstep.Guest, *os.Root, error) {
	g, err := m.Start(c)
	if err != nil {
		return nil, nil, err
	}
	dir, err := g.OpenShared()
	if err != nil {
		return nil, nil, err
	}
	for _, f := range files {
		if err := dir.WriteFile(f.name, f.contents, 0o600); err != nil {
			return nil, nil, errors.Join(err, dir.Close())
		}
	}
	return g, dir, nil
}

// runTool runs a JVM to its end in a machine of its own, and then lets a function read its files.
func runTool(machine lockstep.Config, cmd *exec.Cmd, files []file, read func(*os.Root) error) error {
	const limit = 10 * time.Minute
	var printed output
	command := commandOf("tool", cmd)
	command.Output, command.Errors = &printed, &printed
	return lockstep.Run(machine, func(m *lockstep.Machine) error {
		g, dir, err := start(m, command, files...)
		if err != nil {
			return err
		}
		defer func() { _ = dir.Close() }() // a directory has nothing to write
		if err := m.RunUntil(limit, nil, func() bool { return g.Exited() != nil }); err != nil {
			return err
		}
		if status := g.Exited(); status == nil || *status != 0 {
			return errors.New(kafkajvm.LastError(printed.since(0)))
		}
		return read(dir)
	})
}
