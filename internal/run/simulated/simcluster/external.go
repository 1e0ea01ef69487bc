package simcluster

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/listener"
	"github.com/windtunnel/windtunnel/broker/security/sasl"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/kafka/jaas"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

const (
	// ExternalZone is the zone of the external clients' host. No node may be in it.
	ExternalZone = "clients"
	// ExternalPort is where brokers accept the connections of external clients, on the simulated network.
	ExternalPort = 9094
	// LoginPort is where they accept those of external clients that must log in.
	LoginPort = 9095
	// toolsZone keeps the reader and the administrator out of the faults of zones.
	toolsZone = "tools"
)

// External is a simulated cluster whose clients run outside the simulation. A machine on one host relays their
// connections. Nothing is recorded in the history but the faults, and no invariant is checked: external clients may
// create, grow and delete any topic, which the checkers of a scenario do not expect.
type External struct {
	*Cluster
	ClientsHost netsim.HostID
	ReaderHost  netsim.HostID // relays the connections that read topics back
	// InstanceHosts relay the connections of a service, with one host for each instance.
	InstanceHosts []netsim.HostID
}

// InstanceName names the host of an instance, whose index counts from 0.
func InstanceName(index int) string { return fmt.Sprint("instance-", index+1) }

// NewExternal lays out the nodes of a scenario, without its workload and timeline. Start builds the rest.
func NewExternal(p *plan.Cluster, instances int) *External {
	x := &External{Cluster: New(p.NodesOnly())}
	x.Hosts = slices.DeleteFunc(x.Hosts, func(h Host) bool { return h.Role.IsTool() })
	add := func(h Host) netsim.HostID {
		x.add(h)
		return netsim.HostID(len(x.Hosts) - 1)
	}
	add(Host{Name: "admin", Zone: toolsZone, Role: RoleAdmin})
	x.ReaderHost = add(Host{Name: "reader", Zone: toolsZone, Role: RoleAuditor})
	x.ClientsHost = add(Host{Name: ExternalZone, Zone: ExternalZone, Role: RoleAuditor})
	for i := range instances {
		x.InstanceHosts = append(x.InstanceHosts, add(Host{Name: InstanceName(i), Zone: ExternalZone, Role: RoleAuditor}))
	}
	return x
}

// AddGuest adds a host that other hosts can connect to, and that faults can hit by its name, group or zone. It comes before Start.
func (x *External) AddGuest(name, group, zone string) netsim.HostID {
	x.add(Host{Name: name, Group: group, Zone: zone, Role: RoleGuest})
	return netsim.HostID(len(x.Hosts) - 1)
}

// HighWatermarks has an entry for each partition of a topic, which is -1 for a partition without a leader.
func (x *External) HighWatermarks(topic string) (ends []int64) {
	t := x.Image().Topic(topic)
	for number := int32(0); t != nil && int(number) < len(t.Partitions); number++ {
		end := int64(-1)
		if leader := x.LeaderLogNamed(topic, number); leader != nil {
			end = leader.HighWatermark()
		}
		ends = append(ends, end)
	}
	return ends
}

// ExternalOptions are what External.Start needs.
type ExternalOptions struct {
	Options
	Start      clock.Wall       // the wall clock at instant zero
	Advertised []client.Address // what each broker tells external clients to connect to
	// Login opens LoginPort for a user, unless that is empty.
	Login spec.Login
	// Boot returns the machine of a host of the clients, the reader, an instance or a guest, each time that the host starts.
	Boot func(netsim.HostID) edge.Machine
}

// Start builds the world. Its hosts boot with its first step.
func (x *External) Start(o ExternalOptions) error {
	if reasons := support.Refusals(x.Plan, support.Kafkatest); len(reasons) > 0 {
		return errors.New("a cluster for outside clients does not apply " + reasons[0])
	}
	cfg := sim.Config{Seed: o.Seed, Topology: x.Topology(x.Plan), Start: o.Start, TraceTo: o.TraceTo, Timelines: o.Timelines}
	cfg.Observers = o.Observers
	if x.outside = o.Outside; x.outside != nil {
		cfg.Observers = append(cfg.Observers, x.outside)
	}
	for i := range x.Hosts {
		cfg.Hosts = append(cfg.Hosts, x.hostConfig(netsim.HostID(i)))
	}
	for _, id := range slices.Concat([]netsim.HostID{x.ReaderHost, x.ClientsHost}, x.InstanceHosts, x.Guests) {
		cfg.Hosts[id] = sim.HostConfig{Boot: func(sim.BootInfo) edge.Machine { return o.Boot(id) }}
		cfg.Topology.Hosts[id].Unmetered = id == x.ReaderHost
	}
	for i, id := range x.Brokers {
		h, ports := &x.Hosts[id], &cfg.Topology.Hosts[id].Ports
		listeners := listener.Plain(h.Name, clientPort)
		*ports = append(*ports, netsim.Port{Number: ExternalPort, Listener: edge.Listener(len(listeners.All))})
		listeners.All = append(listeners.All, listener.Listener{Name: "EXTERNAL", Host: o.Advertised[i].Host, Port: o.Advertised[i].Port})
		if o.Login.User != "" {
			*ports = append(*ports, netsim.Port{Number: LoginPort, Listener: edge.Listener(len(listeners.All))})
			withLogin := listeners.All[len(listeners.All)-1]
			withLogin.Name, withLogin.Protocol = "LOGIN", listener.SASLPlaintext
			listeners.All = append(listeners.All, withLogin)
		}
		if !x.SeesReplicas() { // such a node has one listener, which takes the connections of all ports
			continue
		}
		cfg.Hosts[id].Boot = func(info sim.BootInfo) edge.Machine {
			node := x.node(h)
			node.Listeners, node.Seed, node.LongRunning = listeners, info.Seed, info.Number == 1
			x.secure(&node)
			return broker.New(node)
		}
	}
	if err := cfg.Topology.Validate(); err != nil {
		return fmt.Errorf("the network cannot be built: %w", err)
	}
	x.operator, x.login = o.Operator, o.Login
	x.Attach(sim.New(cfg))
	return nil
}

// secure lets the cluster's user, if it has one, log in to a node with PLAIN or SCRAM.
func (c *Cluster) secure(node *broker.Config) {
	login, s := c.login, &node.Security
	if login.User == "" {
		return
	}
	binary.BigEndian.PutUint64(s.Secret[:], node.Seed|1)
	settings := config.Sasl{EnabledMechanisms: config.Words{sasl.Plain, sasl.ScramSHA256, sasl.ScramSHA512}}
	settings.ReceiveBytesMax, settings.FailureDelayMillis = 512<<10, 100 // Kafka's defaults
	settings.Plain.Entry = &jaas.Entry{Users: map[string]string{login.User: login.Password}}
	s.Sasl = slices.Repeat([]config.Sasl{settings}, len(node.Listeners.All))
	for _, name := range []string{sasl.ScramSHA256, sasl.ScramSHA512} {
		mechanism, _ := sasl.ScramMechanismOf(name) // both are known
		user := config.BootstrapUser{Mechanism: mechanism, Name: login.User, Password: login.Password, Iterations: sasl.IterationsMin}
		s.Bootstrap = append(s.Bootstrap, user)
	}
}
