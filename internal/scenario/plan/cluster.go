package plan

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Cluster is the plan of one cluster: its machines, its topics, the clients that use it and the events that hit it.
type Cluster struct {
	*Run
	Layout
	Rules
	spec.Part
	// Name is the scenario's, and ClusterName the cluster's own if it is one of several.
	Name, ClusterName string
	// FullSize is the cluster as the user wrote it, with the values that a sweep must change. Without a scale it is this cluster.
	FullSize *Cluster

	// Nodes lists the brokers by id, with those that an event adds, and then the controllers by id.
	Nodes  []Node
	Topics []spec.Topic
	// Incarnations lists the topics and, behind them, those that an event creates again under the same name.
	Incarnations []spec.Topic
	Quotas       []spec.Quota
	Groups       []spec.Group
	Workload     spec.Workload
	// Producers and Consumers list the single clients, entry by entry. Those beyond an entry's count are spares for a scale-up or a surge.
	Producers, Consumers []Client
	// Timeline is in the order of the file.
	Timeline []Event

	// source is what the cluster was compiled from. Events that arrive during a run are checked against it.
	source *spec.Scenario
}

// Layout is the zones, the machines and the brokers' settings of a cluster.
type Layout = spec.Cluster

// Node is a broker or a controller.
type Node struct {
	spec.Node
	Machine spec.Machine
}

// Client is one producer or consumer.
type Client struct {
	Name, Zone string
	Entry      int // the index of its entry in workload.producers or workload.consumers
	Index      int // within that entry
}

// IsIn reports whether a target names the client, or its entry.
func (c Client) IsIn(t *spec.Target) bool {
	entry := c.Name[:strings.LastIndexByte(c.Name, '-')]
	return slices.Contains(t.Clients, c.Name) || slices.Contains(t.Clients, entry)
}

func compileScaled(s *spec.Scenario) *Cluster {
	full := compileCluster(s)
	full.FullSize = full
	if model := s.Model(); model != s {
		scaled := compileCluster(model)
		scaled.FullSize = full
		return scaled
	}
	return full
}

func compileCluster(s *spec.Scenario) *Cluster {
	c := &Cluster{
		Run: compileRun(s), Layout: s.Cluster, Rules: s, source: s, Part: s.Part, Name: s.Name, ClusterName: s.Cluster.Name,
		Topics: s.Topics, Incarnations: s.Lives(), Quotas: s.Quotas, Groups: s.Groups, Workload: s.Workload,
	}
	if !s.Cluster.HasRacks() {
		c.Topics = slices.Clone(c.Topics)
		for i := range c.Topics {
			c.Topics[i].Replicas = s.Cluster.Placement(&c.Topics[i])
		}
	}
	for _, n := range s.Cluster.Nodes() {
		c.Nodes = append(c.Nodes, Node{Node: n, Machine: s.Cluster.Machine(n)})
	}
	for i := range s.Workload.Producers {
		entry := &s.Workload.Producers[i]
		c.Producers = append(c.Producers, clientsOf(&s.Cluster, i, entry.Name, entry.Zone, s.MostClients(entry.Name, entry.Count))...)
	}
	for i := range s.Workload.Consumers {
		entry := &s.Workload.Consumers[i]
		c.Consumers = append(c.Consumers, clientsOf(&s.Cluster, i, entry.Name, entry.Zone, entry.Count+s.Spares(entry))...)
	}
	for i := range s.Timeline {
		c.Timeline = append(c.Timeline, NewEvent(s.Timeline[i]))
	}
	return c
}

func clientsOf(c *spec.Cluster, entry int, name, zone string, count int64) (clients []Client) {
	for i := range int(count) {
		clients = append(clients, Client{Name: name + "-" + strconv.Itoa(i+1), Zone: c.ClientZone(zone, i), Entry: entry, Index: i})
	}
	return clients
}

// Resized returns the same cluster at another scale; nil if its clients cannot be divided by that scale.
func (c *Cluster) Resized(n spec.Scale) *Cluster {
	s := *c.FullSize.source
	s.Scale = n
	if !s.Divisible() {
		return nil
	}
	return compileScaled(&s)
}

// Guarantees are what the run is held to. cleanerSlack is how much longer than in the simulator a pass of a log cleaner
// may take.
func (c *Cluster) Guarantees(cleanerSlack time.Duration) guarantee.Claims {
	return c.source.Claims(cleanerSlack)
}

// AnyEvent reports whether an event of the timeline has one of some traits.
func (c *Cluster) AnyEvent(t spec.Trait) bool {
	return slices.ContainsFunc(c.Timeline, func(e Event) bool { return e.Has(t) })
}

// LiveEvent reads an event that is to happen at once; see Scenario.EventNow.
func (c *Cluster) LiveEvent(text []byte) (*Event, error) {
	e, err := c.source.EventNow(text)
	if err != nil {
		return nil, err
	}
	return new(NewEvent(*e)), nil
}

// Executes reports whether producers have the executor whose keys are an X.
func Executes[X spec.Executor](p *spec.Producer) bool {
	_, is := p.Load.(X)
	return is
}

// ParseAddress takes apart the path of a value in the cluster's own scenario.
func (c *Cluster) ParseAddress(path string) spec.Address { return c.source.ParseAddress(path) }

// AddressParser returns a ParseAddress for many paths.
func (c *Cluster) AddressParser() func(path string) spec.Address { return c.source.AddressParser() }

// CanHitController reports whether the target of an event may be a controller.
func (c *Cluster) CanHitController(e *Event) bool {
	switch e.Target.Kind {
	case spec.TargetActiveController, spec.TargetControllers, spec.TargetAll:
		return true
	case spec.TargetNone:
		return e.Fault != "" || e.Upgrade().Software != ""
	}
	for _, n := range c.Nodes {
		if n.Controller && (slices.Contains(e.Target.Nodes, n.Name) || e.Target.Kind == spec.TargetZone && n.Zone == e.Target.Zone) {
			return true
		}
	}
	return false
}

// NeedsIdleWrites reports whether a disk of a controller has a fault or is slow. Otherwise the simulator spares itself the empty
// batches of an idle controller, which reach every node twice a second.
func (c *Cluster) NeedsIdleWrites() bool {
	isSlow := 4*(c.Disks.SyncLatency+c.Disks.WriteLatency).Milliseconds() > c.Brokers.Settings.ControllerQuorumFetchTimeoutMillis
	hitsDisk := func(e Event) bool {
		return Is[*spec.DiskFault](&e) && !spec.As[spec.DiskFault](e.Action).Lose && c.CanHitController(&e)
	}
	return isSlow || slices.ContainsFunc(c.Timeline, hitsDisk)
}
