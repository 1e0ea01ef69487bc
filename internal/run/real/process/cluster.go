// Package process starts, signals and restarts the nodes of a real run, as processes of brokerd or Apache Kafka on this
// machine. It sends them no request.
package process

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/system/loopback"
)

// Cluster is every process of a scenario.
type Cluster struct {
	server Server
	dir    string
	ports  []*loopback.Port // reserved until Close, also while their nodes are down
	Nodes  []*Node
}

// ClusterID is a Kafka UUID; any will do, since the data is new.
const ClusterID = "d2luZHR1bm5lbC1yZWFsMA"

// NewCluster gives every node of a scenario a port, a proxy and a configuration file in dir. It starts none.
func NewCluster(s *plan.Cluster, program Server, dir string, n *proxy.Network) (*Cluster, error) {
	c := &Cluster{server: program, dir: dir}
	for _, info := range s.Nodes {
		port, err := loopback.Reserve()
		if err != nil {
			return nil, fmt.Errorf("find a free port: %w", err)
		}
		c.ports = append(c.ports, port)
		backend := port.Addr.String()
		one := &Node{Node: info, server: program, proxies: n, Backend: backend,
			config: filepath.Join(dir, info.Name+".properties"), Disk: filepath.Join(dir, info.Name)}
		if one.Address, err = n.Serve(one.Party(), backend); err != nil {
			return nil, err
		}
		c.Nodes = append(c.Nodes, one)
	}
	for _, one := range c.Nodes {
		if err := c.configure(s, one); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// setProperties gives a node its properties: those of the scenario, and where it is.
func (c *Cluster) setProperties(s *plan.Cluster, one *Node) {
	role, name := "broker", "PLAINTEXT"
	if one.Controller {
		role, name = "controller", "CONTROLLER"
	}
	one.lines = []string{
		fmt.Sprintf("node.id=%d", one.ID), "process.roles=" + role,
		c.quorumProperty(s, one), "controller.listener.names=CONTROLLER",
		"listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
		"listeners=" + name + "://" + one.Backend,
		"log.dirs=" + one.Disk,
	}
	if !one.Controller {
		one.lines = append(one.lines, "advertised.listeners="+name+"://"+one.Address, "broker.rack="+one.Zone)
	}
	one.lines = append(one.lines, c.server.properties(s, one)...)
	for _, kv := range one.Machine.Config {
		if kv.Name != "advertised.listeners" { // the run chooses the names
			one.lines = append(one.lines, kv.Name+"="+kv.Value)
		}
	}
}

func (c *Cluster) configure(s *plan.Cluster, one *Node) (err error) {
	c.setProperties(s, one)
	if one.log, err = os.Create(filepath.Join(c.dir, one.Name+".log")); err != nil {
		return fmt.Errorf("create the log of %s: %w", one.Name, err)
	}
	return one.Configure()
}

// Brokers are the nodes that hold data and belong to the cluster now.
func (c *Cluster) Brokers() []*Node {
	return slices.DeleteFunc(c.Members(), func(n *Node) bool { return n.Controller })
}

// Seeds are the brokers that were there at the start, from which clients learn of
// the others.
func (c *Cluster) Seeds() (out []string) {
	for _, n := range c.Nodes {
		if !n.Controller && n.AtStart() {
			out = append(out, n.Address)
		}
	}
	return out
}

// ReadyTime is how long the cluster may take to start.
func (c *Cluster) ReadyTime() time.Duration { return c.server.readyTime(len(c.Nodes)) }

// StartAll boots every node that is there from the start, controllers first.
func (c *Cluster) StartAll(ctx context.Context) error {
	if err := c.server.format(ctx, c.Nodes); err != nil {
		return err
	}
	for _, controllers := range []bool{true, false} {
		for _, n := range c.Nodes {
			if n.Controller == controllers && n.AtStart() {
				if err := n.Start(); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// stopGrace is how long processes may take to stop at the end.
const stopGrace = 10 * time.Second

// Close ends every process.
func (c *Cluster) Close() {
	for _, port := range c.ports {
		defer port.Release()
	}
	ctx, cancel := context.WithTimeout(context.Background(), stopGrace)
	defer cancel()
	for _, n := range c.Nodes {
		n.Signal(resumeSignal)
		n.Kill()
	}
	for _, n := range c.Nodes {
		_ = n.Wait(ctx)
		_ = n.log.Close()
	}
}

// LastWords are the last lines of a node's log, for an error.
func (c *Cluster) LastWords() string {
	var out []string
	for _, n := range c.Nodes {
		text, err := os.ReadFile(n.log.Name())
		if err != nil {
			continue
		}
		out = append(out, n.Name+": "+c.server.lastWords(string(text)))
	}
	return strings.Join(out, "\n")
}

// Members are the nodes that belong to the cluster now.
func (c *Cluster) Members() []*Node {
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(n *Node) bool { return !n.belongs() })
}

// Down lists the nodes that were told to end, and that nothing has started again.
func (c *Cluster) Down() (ids []int32) {
	for _, n := range c.Nodes {
		n.mu.Lock()
		if n.ending {
			ids = append(ids, n.ID)
		}
		n.mu.Unlock()
	}
	return ids
}

// Processes returns the process ids of the running nodes, by their names.
func (c *Cluster) Processes() map[string]int {
	ids := map[string]int{}
	for _, n := range c.Nodes {
		n.mu.Lock()
		if n.cmd != nil {
			ids[n.Name] = n.cmd.Process.Pid
		}
		n.mu.Unlock()
	}
	return ids
}

// Runs reports whether the node with an id has a process that is not paused.
func (c *Cluster) Runs(id int32) bool {
	return slices.ContainsFunc(c.Nodes, func(n *Node) bool { return n.ID == id && n.Running() && n.pauses.Load() == 0 })
}

// BrokerIDs are those of all brokers, also of the ones that the timeline adds or removes.
func (c *Cluster) BrokerIDs() (ids []int32) {
	for _, n := range c.Nodes {
		if !n.Controller {
			ids = append(ids, n.ID)
		}
	}
	return ids
}
