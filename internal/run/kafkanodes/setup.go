//go:build linux && amd64

package kafkanodes

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"os/exec"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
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

// propertiesOf returns the properties of each node. diskOf returns the parent of the log directories for the name of a node.
func propertiesOf(c *simcluster.Cluster, kafka *kafkajvm.Installation, diskOf func(name string) string) []string {
	var all []*process.Node
	for id, n := range c.Plan.Nodes {
		address := fmt.Sprint(n.Name, ":", portOf(&c.Hosts[id]))
		all = append(all, &process.Node{Node: n, Address: address, Backend: address, Disk: logDirsOf(&c.Hosts[id], diskOf(n.Name))})
	}
	texts := process.Kafka{Installation: kafka}.Files(c.Plan, all)
	for i := range texts {
		if c.Plan.HasObjectStore() {
			texts[i] += storeProperties
		}
	}
	return texts
}

func commandOf(name string, cmd *exec.Cmd) lockstep.Command {
	return lockstep.Command{Name: name, Args: cmd.Args, Dir: "/", Env: []string{"LC_ALL=C.UTF-8", "TZ=UTC"}}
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

// format returns the files of each node's new log directories. Kafka's storage tool runs in a machine of its own, so that the seed
// chooses the ids of the directories.
func format(c *simcluster.Cluster, kafka *release, machine lockstep.Config) (formatted [][]file, err error) {
	files := []file{{hostsFile, hostsText(c)}}
	var features []string
	for _, l := range c.Plan.Brokers.Settings.BootstrapFeatures {
		features = append(features, "--feature", fmt.Sprint(l.Name, "=", l.Level))
	}
	var nodes []kafkajvm.Formatting
	for i, text := range propertiesOf(c, kafka.Installation, shared) {
		name := c.Plan.Nodes[i].Name + ".properties"
		files = append(files, file{name, []byte(text)})
		nodes = append(nodes, kafkajvm.Formatting{ClusterID: process.ClusterID, Config: shared(name), Arguments: features})
	}
	err = runTool(machine, kafka.Formatter(nodes, kafka.options...), files, func(dir *os.Root) error {
		for _, n := range c.Plan.Nodes {
			written, err := readFiles(dir.FS(), n.Name)
			if err != nil {
				return err
			}
			formatted = append(formatted, written)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("format the log directories of Kafka %s: %w", kafka.Version, err)
	}
	return formatted, nil
}

// readFiles returns all files below a directory, by their paths in that directory.
func readFiles(system fs.FS, directory string) (files []file, err error) {
	err = fs.WalkDir(system, directory, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		contents, err := fs.ReadFile(system, name)
		files = append(files, file{strings.TrimPrefix(name, directory+"/"), contents})
		return err
	})
	return files, err
}

var directoryIDLine = regexp.MustCompile(`(?m)^directory\.id=.*$`)

// formatEmptyVolumes does what Kafka's images do at each start. A disk that replaces another gets a new directory id (KIP-858).
func (n *node) formatEmptyVolumes() {
	var isEmpty []bool
	for volume := range volumesOf(n.Host) {
		isEmpty = append(isEmpty, len(n.entriesOf(volume)) == 0)
	}
	for _, f := range n.formatted {
		f.name = simulatedPath(f.name)
		if volume, _ := edge.SplitVolume(f.name); !isEmpty[volume] {
			continue
		}
		if path.Base(f.name) == "meta.properties" {
			var id [16]byte
			for i := range id {
				id[i] = byte(n.random.Uint32())
			}
			id[0] &= 0x7f // Kafka draws no id that begins with a dash
			f.contents = directoryIDLine.ReplaceAllLiteral(f.contents, []byte("directory.id="+base64.RawURLEncoding.EncodeToString(id[:])))
		}
		n.disk().Plant(f.name, f.contents)
	}
}
