package preload

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// Cluster describes the world that gets the history.
type Cluster struct {
	Config  sim.Config
	Brokers []netsim.HostID
	Admin   netsim.HostID
	// Topics creates the topics. Its identity and observer are not used.
	Topics    client.AdminConfig
	Bootstrap []client.Address
	// FencingTime is how long the controllers need to notice that the brokers have stopped. Their successors would wait for that.
	FencingTime time.Duration
}

const (
	// stepMax bounds each step of the prelude, in virtual time.
	stepMax = 10 * time.Minute
	poll    = 100 * time.Millisecond
)

// Install gives a world that has not begun the disks of a cluster with history.
//
// A broker keeps only logs whose topic id the controllers know. So, as with brokerd's import, a first
// cluster creates the topics and shuts down cleanly, and history replaces its empty logs. That prelude
// has a world of its own, which no checker observes and which takes none of the run's time.
func (l *Logs) Install(w *sim.World, c *Cluster) error {
	prelude, err := c.createTopics()
	if err != nil {
		return err
	}
	var catalogs catalogLogs
	if len(l.tieredTopics()) > 0 {
		if !await(prelude, func() bool { return c.hasCatalogLogs(prelude) }) {
			return errors.New("the cluster does not create " + remotelog.Topic + ": its network or disks are too slow or too small")
		}
		catalogs = l.upload(w.Store(c.Brokers[0]), prelude.Machine(c.Brokers[0]).(*broker.Node).Image())
	}
	if err := c.stopBrokers(prelude); err != nil {
		return err
	}
	for i := range c.Config.Hosts {
		h := netsim.HostID(i)
		d := w.Disk(h)
		if c.Config.Hosts[i].Disk == nil { // a client, or a node of another cluster
			continue
		}
		d.SetGenerators(l.Generator)
		if prelude.Boots(h) == 0 {
			continue // a broker that joins later
		}
		d.Restore(prelude.Disk(h).Backup())
		if slices.Contains(c.Brokers, h) {
			if err := l.plant(d, c.Config.Hosts[i].Disk, catalogs); err != nil {
				return fmt.Errorf("put history on %s: %w", w.Name(h), err)
			}
		}
	}
	return nil
}

// createTopics runs the prelude until the topics exist, and returns its world.
func (c *Cluster) createTopics() (*sim.World, error) {
	cfg := sim.Config{Topology: c.Config.Topology, Start: c.Config.Start, Hosts: make([]sim.HostConfig, len(c.Config.Hosts))}
	cfg.Seed = sim.Streams(c.Config.Seed).Seed("prelude", 0) // its processes are other incarnations
	for i, h := range c.Config.Hosts {
		if h.Disk != nil {
			cfg.Hosts[i] = h
		}
	}
	admin := client.NewAdmin(client.AdminConfig{
		Identity: client.Identity{Name: "admin", Seed: cfg.Seed, Boot: 1, Bootstrap: c.Bootstrap},
		Common:   client.DefaultCommon(), Topics: c.Topics.Topics, Brokers: c.Topics.Brokers,
	})
	cfg.Hosts[c.Admin].Boot = func(sim.BootInfo) edge.Machine { return admin }
	w := sim.New(cfg)
	for _, h := range c.Brokers {
		w.Network().Address(h) // a broker may advertise its IP address, which a network resolves only once it has named that address
	}
	if !await(w, admin.Ready) {
		return nil, errors.New("the cluster does not create its topics: its network or disks are too slow or too small")
	}
	return w, nil
}

// hasCatalogLogs reports whether every broker has created its replicas of __remote_log_metadata.
func (c *Cluster) hasCatalogLogs(w *sim.World) bool {
	for _, h := range c.Brokers {
		if w.Boots(h) == 0 {
			continue
		}
		n, runs := w.Machine(h).(*broker.Node)
		if !runs || n.Image().Topic(remotelog.Topic) == nil {
			return false
		}
		if slices.ContainsFunc(n.Partitions().Partitions(), func(p *partition.Partition) bool { return !p.Log().Usable() }) {
			return false
		}
	}
	return true
}

func (c *Cluster) stopBrokers(w *sim.World) error {
	for _, h := range c.Brokers {
		w.Shutdown(h, 0)
	}
	runs := func(h netsim.HostID) bool { return w.State(h) == sim.Running }
	if !await(w, func() bool { return !slices.ContainsFunc(c.Brokers, runs) }) {
		return errors.New("the brokers do not shut down cleanly: the network or the disks are too slow")
	}
	w.Run(w.Now().Add(c.FencingTime))
	return nil
}

func await(w *sim.World, done func() bool) bool {
	for last := w.Now().Add(stepMax); !done() && w.Now() < last; {
		w.Run(w.Now().Add(poll))
	}
	return done()
}
