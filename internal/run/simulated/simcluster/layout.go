package simcluster

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/listener"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/estimate"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
	"github.com/windtunnel/windtunnel/sim/disk"
)

const (
	clientPort     = 9092
	controllerPort = 9093
	clusterID      = "windtunnel"
	// startOfTime is the wall clock at virtual time zero: 2025-01-01T00:00:00Z.
	startOfTime = clock.Wall(1735689600000)
)

// Role says what runs on a host.
type Role uint8

// The roles.
const (
	RoleController Role = iota
	RoleBroker
	RoleProducer
	RoleConsumer
	RoleAuditor
	RoleAdmin
	RoleCompactionAuditor
	RoleMirror
	RoleForeign // it belongs to another cluster
	RoleGuest   // a relay for a process in the lockstep machine
)

func (r Role) String() string {
	return [...]string{
		"controller", "broker", "producer", "consumer", "auditor", "admin", "compaction-auditor", "mirror", "foreign", "guest",
	}[r]
}

// IsNode reports whether the host is a controller or a broker.
func (r Role) IsNode() bool { return r <= RoleBroker }

// IsTool reports whether the host belongs to the simulator and not to what it simulates: the auditors, which do
// the final read, and the administrator.
func (r Role) IsTool() bool { return r > RoleConsumer && r < RoleMirror }

// Host is one simulated machine.
type Host struct {
	Name   string
	Zone   string
	Role   Role
	NodeID int32 // of controllers and brokers
	Entry  int   // the index of a client's entry in workload.producers or workload.consumers
	Index  int   // within that entry
	Number int32 // among all producers, or all consumers
	// Group is the name by which a target means several guests; it may be empty.
	Group string
	// Software is the release of Kafka that a controller or broker behaves as from its next boot on.
	Software config.Release
	// AddedBy is 1 + the index of the event that adds a node to the running cluster; 0 is none.
	AddedBy    int
	DisksLost  int   // by a controller
	ProbeKills int64 // by its liveness probe
	// CleanerFaults counts the active faults that stop a broker's log cleaner. CleanerDiedIn is the boot that has lost it for good.
	CleanerFaults, CleanerDiedIn int
	volume                       *client.Volume // of a consumer with state
	// Spare is set while a client's host has no process, because only a scale-up, a deploy with surge or a failover needs it.
	Spare bool
	// Predecessor is the process in another cluster whose load a producer continues at its next boot.
	Predecessor *client.Producer
	machine     *spec.Machine // of controllers and brokers
	disks       diskHistory   // of a broker with several
}

// Layout lists the hosts of a scenario: nodes, then clients.
type Layout struct {
	Hosts       []Host // by netsim.HostID
	Controllers []netsim.HostID
	Brokers     []netsim.HostID
	Producers   []netsim.HostID // by number
	Consumers   []netsim.HostID
	Mirrors     []netsim.HostID // that run in its zones
	Guests      []netsim.HostID
	voters      []controller.Voter
}

func newLayout(s *plan.Cluster) *Layout {
	l := &Layout{}
	for i := range s.Nodes {
		n := &s.Nodes[i]
		h := Host{Name: s.Qualified(n.Name), Zone: n.Zone, Role: RoleBroker, NodeID: n.ID, AddedBy: n.AddedBy, machine: &n.Machine}
		h.Software = s.Brokers.Settings.Release
		if n.Controller {
			h.Role = RoleController
		}
		l.add(h)
	}
	for _, c := range s.Producers {
		spare := int64(c.Index) >= s.Workload.Producers[c.Entry].Count || slices.Contains(s.Guests, s.Workload.Producers[c.Entry].Name)
		l.add(Host{Name: c.Name, Zone: c.Zone, Role: RoleProducer, Entry: c.Entry, Index: c.Index, Spare: spare})
	}
	for _, c := range s.Consumers {
		spare := int64(c.Index) >= s.Workload.Consumers[c.Entry].Count || slices.Contains(s.Guests, s.Workload.Consumers[c.Entry].Name)
		l.add(Host{Name: c.Name, Zone: c.Zone, Role: RoleConsumer, Entry: c.Entry, Index: c.Index, Spare: spare})
	}
	l.add(Host{Name: "auditor", Zone: s.Zones[0], Role: RoleAuditor})
	l.add(Host{Name: "admin", Zone: s.Zones[0], Role: RoleAdmin})
	if s.Compacts() {
		l.add(Host{Name: "compaction-auditor", Zone: s.Zones[0], Role: RoleCompactionAuditor})
	}
	return l
}

func (l *Layout) add(h Host) {
	id := netsim.HostID(len(l.Hosts))
	switch h.Role {
	case RoleController:
		l.Controllers = append(l.Controllers, id)
		l.voters = append(l.voters, controller.Voter{ID: h.NodeID, Host: h.Name, Port: controllerPort})
	case RoleBroker:
		l.Brokers = append(l.Brokers, id)
	case RoleProducer:
		h.Number = int32(len(l.Producers))
		l.Producers = append(l.Producers, id)
	case RoleConsumer:
		h.Number = int32(len(l.Consumers))
		l.Consumers = append(l.Consumers, id)
	case RoleMirror:
		l.Mirrors = append(l.Mirrors, id)
	case RoleGuest:
		l.Guests = append(l.Guests, id)
	}
	l.Hosts = append(l.Hosts, h)
}

// Broker returns the host of a broker id; ok is false if there is none.
func (l *Layout) Broker(id int32) (netsim.HostID, bool) {
	if id < 1 || int(id) > len(l.Brokers) {
		return 0, false
	}
	return l.Brokers[id-1], true
}

// Topology is the network of the scenario.
func (l *Layout) Topology(s *plan.Cluster) netsim.Topology {
	t := netsim.Topology{
		Loopback:  netsim.Link{Latency: netsim.Constant(20 * time.Microsecond)},
		SameZone:  link(&s.Network.SameZone),
		CrossZone: link(&s.Network.CrossZone),
	}
	for i := range s.Network.Links {
		z := &s.Network.Links[i]
		t.ZoneLinks = append(t.ZoneLinks, netsim.ZoneLink{From: z.Between[0], To: z.Between[1], Link: link(&z.Link)})
		if z.Between[0] != z.Between[1] {
			t.ZoneLinks = append(t.ZoneLinks, netsim.ZoneLink{From: z.Between[1], To: z.Between[0], Link: link(&z.Link)})
		}
	}
	nic, model := s.Network.Interface.BytesPerSecond(), estimate.Model(s)
	for _, h := range l.Hosts {
		host := netsim.Host{Name: h.Name, Zone: h.Zone, EgressBytesPerSecond: nic, IngressBytesPerSecond: nic, Unmetered: h.Role.IsTool()}
		host.FlowBytesPerSecond = s.Network.Flow.BytesPerSecond()
		if cost := clientCost(s, &h, model); cost != nil && cost.Light.Delays {
			host.ReadTime = cost.Light.Frame
		}
		if h.Role.IsNode() {
			nodeInterface(&host, &h)
		}
		switch h.Role {
		case RoleBroker:
			host.Ports = []netsim.Port{{Number: clientPort, Listener: edge.ListenerClient}}
			host.DrainTime = spec.BrokerDrainTime(h.Machine())
		case RoleController:
			host.Ports = []netsim.Port{{Number: controllerPort, Listener: edge.ListenerController}}
		case RoleGuest:
			host.Ports = []netsim.Port{{Number: ExternalPort}}
		case RoleProducer:
			buffers(&host, &s.Workload.Producers[h.Entry].Settings.Common)
		case RoleConsumer:
			buffers(&host, &s.Workload.Consumers[h.Entry].Settings.Common)
			host.DrainTime = spec.ConsumerDrainTime(&s.Workload.Consumers[h.Entry])
		}
		setAddressing(&host, h.Role, s)
		t.Hosts = append(t.Hosts, host)
	}
	return t
}

// nodeInterface gives a node's host its own interface and the socket buffers of its settings.
func nodeInterface(host *netsim.Host, h *Host) {
	nic := h.machine.Interface.BytesPerSecond()
	host.EgressBytesPerSecond, host.IngressBytesPerSecond = nic, nic
	host.BurstBytesPerSecond = h.machine.Burst.BytesPerSecond()
	host.FlowBytesPerSecond = h.machine.Flow.BytesPerSecond()
	b := (&broker.Config{Broker: h.machine.Settings}).SocketBuffers()
	host.ReceiveBufferBytes, host.Accepted = b.ReplicaReceive, &netsim.SocketBuffers{SendBytes: b.AcceptedSend, ReceiveBytes: b.AcceptedReceive}
	host.ReadsInTurn = h.Role == RoleBroker && b.AcceptedReceive > 0
}

// buffers gives a client's host the socket buffers of its settings.
func buffers(h *netsim.Host, c *clientconfig.Common) {
	h.SendBufferBytes, h.ReceiveBufferBytes = max(c.SendBufferBytes, 0), max(c.ReceiveBufferBytes, 0)
}

// link converts a link of the scenario: the delay is at least the
// latency and at most latency plus jitter, lognormal, or one of those measured.
func link(l *spec.Link) netsim.Link {
	latency := netsim.Uniform(l.Latency, l.Latency+l.Jitter)
	switch {
	case len(l.Delays) > 0:
		latency = netsim.Measured(l.Delays)
	case l.P99 > 0:
		latency = netsim.Lognormal(l.Latency, l.P99)
	}
	return netsim.Link{Latency: latency, LossPPM: int32(l.Loss), BytesPerSecond: l.Bandwidth.BytesPerSecond()}
}

// diskConfig is the disk of a node.
func diskConfig(d *spec.Disks) *disk.Config {
	c := disk.Defaults()
	c.CacheLatency, c.WriteLatency, c.ReadLatency = d.WriteLatency, d.SyncLatency, d.ReadLatency
	c.Capacity, c.BytesPerMilli = int64(d.Capacity), int64(d.Bandwidth)/1000
	c.OperationsPerSecond, c.CacheBytes, c.DirtyBytesMax = d.IOPS, int64(d.PageCache), int64(d.DirtyLimit)
	c.QueueDepth, c.Devices, c.LoseUnsynced = d.QueueDepth, d.Count, d.LoseUnsynced
	return &c
}

// node makes the configuration of a controller or broker host.
func (l *Layout) node(h *Host) broker.Config {
	settings := h.machine.Settings
	settings.BrokerRack, settings.Release = h.Zone, h.Software
	return broker.Config{
		NodeID: h.NodeID, ClusterID: clusterID, Voters: l.voters,
		IsBroker: h.Role == RoleBroker, IsController: h.Role == RoleController, Broker: settings, LogDirs: h.LogDirs(),
		Overrides: append(slices.Clip(h.machine.Config),
			config.KV{Name: "broker.rack", Value: h.Zone}, config.KV{Name: "windtunnel.kafka.release", Value: h.Software.String()}),
	}
}

// nodeHost is the simulated machine of a controller or broker.
func (c *Cluster) nodeHost(h *Host, booted func(*Host, *broker.Node)) sim.HostConfig {
	m, node := h.machine, c.node(h)
	host := sim.HostConfig{
		StartTime: sim.StartTime(m.StartTime), NetworkThreads: node.NetworkThreads(),
		Boot: func(info sim.BootInfo) edge.Machine {
			cfg := c.node(h)
			cfg.Listeners = listener.Plain(c.advertisedHost(h), clientPort)
			cfg.Seed, cfg.LongRunning = info.Seed, info.Number == 1 && h.AddedBy == 0
			if !c.Plan.NeedsIdleWrites() {
				cfg.Broker.MetadataMaxIdleIntervalMillis = 0
			}
			cfg.Conditions = conditions{cluster: c, host: h, boot: info.Number}
			c.secure(&cfg)
			c.configureQuorum(h, &cfg)
			n := broker.New(cfg)
			if scale := int64(c.Plan.Modelled.Scale); scale > 1 && n.Logs() != nil {
				n.Logs().DivideCaches(scale)
			}
			if c.renewsPolls {
				id, _ := c.World.Host(h.Name)
				n.RenewIdlePolls(func(conn edge.ConnID) (time.Duration, bool) { return c.World.RenewPoll(id, conn) })
			}
			c.watchDisks(h, n)
			booted(h, n)
			return n
		},
		Disk: c.nodeDisk(h), RestartAfterExit: plan.RestartAfterExit, StayDown: h.AddedBy > 0,
	}
	if h.Role == RoleController {
		host.Cost = sim.BrokerCost()
		return host
	}
	host.Store = c.store
	host.Processors, host.Adapter = ProcessorsInModel(m, estimate.Model(c.Plan))
	return host
}

// nodeDisk is a node's disk. A scale model reads ahead less, or its small fetches would find most of their bytes cached.
// The sync of one of its batches stands for several syncs, and takes their places in the disk's queue.
func (c *Cluster) nodeDisk(h *Host) *disk.Config {
	d := diskConfig(&h.machine.Disks)
	d.BurstBytesPerMilli = int64(h.machine.DiskBurst) / 1000
	if n := int64(c.Plan.Modelled.Scale); n > 1 {
		d.ReadAheadBytes, d.ReadScale = disk.ReadAheadDefault/n, n
		d.QueueDepth = int64(float64(d.QueueDepth) / estimate.Model(c.Plan).Batches)
	}
	return d
}
