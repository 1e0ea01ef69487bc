package spec

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Range is a span of durations from which the seed draws one.
type Range struct{ Min, Max time.Duration }

// String is the range as written in a file: 4s, or 3s..5s.
func (r Range) String() string {
	text := quantity.Format(int64(r.Min), quantity.Durations)
	if r.Max != r.Min {
		text += ".." + quantity.Format(int64(r.Max), quantity.Durations)
	}
	return text
}

// rangeMax bounds both ends of a Range.
const rangeMax = time.Hour

// parseRange reads 4s, 3s..5s, 3..5s and 3s-5s.
func parseRange(text string) (r Range, problem *quantity.Problem) {
	low, high, two := strings.Cut(text, "..")
	if from, to, dash := strings.Cut(text, "-"); !two && dash && from != "" {
		low, high = from, to
	} else if !two {
		high = low
	}
	if r.Max, problem = quantity.Duration(high); problem != nil {
		return r, problem
	}
	if unit := strings.TrimLeft(high, "0123456789. "); strings.Trim(low, "0123456789. ") == "" && !strings.ContainsAny(unit, "0123456789") {
		low += unit
	}
	if r.Min, problem = quantity.Duration(low); problem == nil && (r.Min < 0 || r.Max < r.Min || r.Max > rangeMax) {
		problem = &quantity.Problem{Message: "must be from 0s to 1h, with the lower end of a range first"}
	}
	return r, problem
}

// Override is what some brokers have instead of the cluster's settings and machines.
type Override struct {
	Nodes     []string     `key:"nodes" doc:"The brokers that differ, such as [broker-2]."`
	Zone      string       `key:"zone" doc:"All brokers of a zone instead."`
	Config    []KV         `key:"config" doc:"Kafka broker properties on top of cluster.brokers.config. Those that decide a guarantee, retention or a coordinator's rules must be equal on all brokers and are refused here."`
	Disks     DiskOverride `key:"disks" doc:"What their disks have instead of cluster.disks."`
	Interface *Bandwidth   `key:"interface" doc:"Instead of cluster.network.interface."`
	StartTime *Range       `key:"start_time" doc:"Instead of cluster.brokers.start_time."`
	CPUSpeed  Hundredths   `key:"cpu_speed" doc:"Instead of cluster.brokers.cpu_speed."`
	Machine   string       `key:"machine" doc:"Instead of cluster.brokers.machine, and of its cores and memory."`
	Cores     int64        `key:"cores" min:"1" max:"1024" doc:"Instead of cluster.brokers.cores."`
	Memory    Size         `key:"memory" min:"256MB" max:"1TiB" doc:"Instead of cluster.brokers.memory."`
}

// ChangesHardware reports whether the override has a key besides config.
func (o *Override) ChangesHardware() bool {
	return o.Disks != (DiskOverride{}) || o.Interface != nil || o.StartTime != nil || o.CPUSpeed != 0 ||
		o.Machine != "" || o.Cores != 0 || o.Memory != 0
}

// DiskOverride is Disks with every key optional.
type DiskOverride struct {
	WriteLatency *time.Duration `key:"write_latency" min:"0s" max:"10s" doc:"As in cluster.disks."`
	SyncLatency  *time.Duration `key:"sync_latency" min:"0s" max:"10s" doc:"As in cluster.disks."`
	ReadLatency  *time.Duration `key:"read_latency" min:"0s" max:"10s" doc:"As in cluster.disks."`
	Bandwidth    *Size          `key:"bandwidth" per:"second" max:"1TiB" doc:"As in cluster.disks."`
	IOPS         *int64         `key:"iops" min:"0" max:"10000000" doc:"As in cluster.disks."`
	QueueDepth   *int64         `key:"queue_depth" min:"1" max:"1024" doc:"As in cluster.disks."`
	Count        *int64         `key:"count" min:"1" max:"64" doc:"As in cluster.disks."`
	Capacity     *Size          `key:"capacity" max:"1PiB" doc:"As in cluster.disks."`
	PageCache    *Size          `key:"page_cache" min:"16MB" max:"1TiB" doc:"As in cluster.disks."`
	DirtyLimit   *Size          `key:"dirty_limit" min:"1MB" max:"1TiB" doc:"As in cluster.disks."`
}

// Machine is everything that one node has, with overrides and defaults applied.
type Machine struct {
	Disks     Disks
	Interface Bandwidth
	Burst     Bandwidth // the rate of the interface for a moment; 0 if it has only one rate
	DiskBurst Size      // the same for the bandwidth of each disk
	Flow      Bandwidth
	StartTime Range
	CPUSpeed  Hundredths
	Config    []KV
	Settings  config.Broker
	Size      MachineSize // the zero value without the key machine
	Cores     int64
	Memory    Size // 0 if no key says it
	Heap      Size
	TLS       bool

	stress PPM // the share of its processors that a fault takes
	// These are set if a fault has replaced that limit of its disks.
	faultSetsBandwidth, faultSetsIOPS bool
}

// QueueDepthDefault is the default of disks.queue_depth. It is the queue length up to which the EC2 User Guide expects an
// SSD volume to gain ("Benchmark EBS volumes"), and the depth of SATA's command queue. An NVMe disk has more.
const QueueDepthDefault = 32

const (
	pageCacheDefault = 8 << 30
	// dirtyShare is the part of the page cache that may be dirty by default. Linux allows a fifth
	// of the available memory, and slows writers down well before that.
	dirtyShare   = 8
	usualSpeed   = Hundredths(100)
	coresDefault = 8
	// heapMax is the heap in the example of Kafka's operations guide. A small machine gives the JVM half of its memory.
	heapMax = 6 << 30
)

// jvmStartTime is how long Apache Kafka 4.4 takes from its launch until it registers: 3 to 5 s at best,
// and 7 to 9 s on two shared cores.
var jvmStartTime = Range{Min: 3 * time.Second, Max: 9 * time.Second}

// Machine returns what a node of the cluster has. Of several overrides the last one wins.
func (c *Cluster) Machine(n Node) Machine {
	m := Machine{
		Disks: c.Disks, Interface: c.Network.Interface, Flow: c.Network.Flow,
		CPUSpeed: usualSpeed, Config: c.Brokers.properties(), Settings: c.Brokers.Settings,
	}
	if m.Settings.Behavior.IsKafka() {
		m.StartTime = jvmStartTime
	}
	if n.Controller {
		setIfGiven(&m.StartTime, c.Controllers.StartTime)
	} else {
		setIfGiven(&m.StartTime, c.Brokers.StartTime)
		m.CPUSpeed = cmp.Or(c.Brokers.CPUSpeed, usualSpeed)
		m.TLS, m.Heap = c.Brokers.TLS, c.Brokers.Heap
		m.resize(c.Brokers.Machine, c.Brokers.Cores, c.Brokers.Memory)
	}
	for i := range c.Brokers.Overrides {
		if o := &c.Brokers.Overrides[i]; o.covers(n) {
			m.apply(o)
		}
	}
	m.complete(max(c.Brokers.Divisor, 1))
	if n.Controller { // a dirty_limit may be meant for the larger cache of the brokers
		m.Disks.DirtyLimit = min(m.Disks.DirtyLimit, m.Disks.PageCache)
	}
	return m
}

// resize applies the keys machine, cores and memory of one place. Each may be absent.
func (m *Machine) resize(name string, cores int64, memory Size) {
	if name != "" {
		m.Size = machineSize(name)
		m.Cores = m.Size.Cores
		m.Memory = m.Size.Memory
	}
	m.Cores = cmp.Or(cores, m.Cores)
	m.Memory = cmp.Or(memory, m.Memory)
}

// complete applies the limits of the machine's size, and the defaults.
func (m *Machine) complete(n Scale) {
	m.Heap = cmp.Or(m.Heap, min(m.Memory/2, heapMax), heapMax)
	cache := Size(pageCacheDefault)
	if m.Memory > 0 {
		cache = m.Memory - m.Heap
	}
	divide(&cache, n, 1)
	divide(&m.Size.Interface, n, 1)
	divide(&m.Size.Burst, n, 1)
	divide(&m.Size.Flow, n, 1)
	divide(&m.Size.DiskCapacity, n, 1)
	divide(&m.Size.DriveBandwidth, n, 1)
	d := &m.Disks
	d.Count = max(lowerLimit(d.Count, m.Size.LocalDisks), 1)
	sharing := Scale(1)
	if m.Size.LocalDisks == 0 { // volumes share the instance's connection to EBS
		sharing = Scale(d.Count)
	}
	divide(&m.Size.DiskBandwidth, n*sharing, 1)
	divide(&m.Size.IOPS, n*sharing, 1)
	m.Flow = cmp.Or(m.Flow, m.Size.Flow)
	d.Capacity = lowerLimit(d.Capacity, m.Size.DiskCapacity)
	m.Cores = cmp.Or(m.Cores, coresDefault)
	if burst := lowerLimit(m.Interface, m.Size.Burst); m.Size.Interface > 0 && m.Size.Burst > 0 && burst > m.Size.Interface {
		m.Burst = burst
	}
	m.Interface = lowerLimit(m.Interface, m.Size.Interface)
	if d.Bandwidth = lowerLimit(d.Bandwidth, m.Size.DiskBandwidth); d.Bandwidth == m.Size.DiskBandwidth {
		m.DiskBurst = m.Size.DriveBandwidth
	}
	d.IOPS = lowerLimit(d.IOPS, m.Size.IOPS)
	d.PageCache = cmp.Or(d.PageCache, cache)
	d.DirtyLimit = cmp.Or(d.DirtyLimit, d.PageCache/dirtyShare)
}

// lowerLimit returns the lower of two limits, where 0 is none.
func lowerLimit[T ~int64](a, b T) T { return min(cmp.Or(a, b), cmp.Or(b, a)) }

func (o *Override) covers(n Node) bool {
	return !n.Controller && (o.Zone == n.Zone || slices.Contains(o.Nodes, n.Name))
}

func (m *Machine) apply(o *Override) {
	d := &m.Disks
	setIfGiven(&d.WriteLatency, o.Disks.WriteLatency)
	setIfGiven(&d.SyncLatency, o.Disks.SyncLatency)
	setIfGiven(&d.ReadLatency, o.Disks.ReadLatency)
	setIfGiven(&d.Bandwidth, o.Disks.Bandwidth)
	setIfGiven(&d.IOPS, o.Disks.IOPS)
	setIfGiven(&d.QueueDepth, o.Disks.QueueDepth)
	setIfGiven(&d.Count, o.Disks.Count)
	setIfGiven(&d.Capacity, o.Disks.Capacity)
	setIfGiven(&d.PageCache, o.Disks.PageCache)
	setIfGiven(&d.DirtyLimit, o.Disks.DirtyLimit)
	setIfGiven(&m.Interface, o.Interface)
	setIfGiven(&m.StartTime, o.StartTime)
	m.CPUSpeed = cmp.Or(o.CPUSpeed, m.CPUSpeed)
	m.resize(o.Machine, o.Cores, o.Memory)
	if len(o.Config) == 0 {
		return
	}
	if settings, err := config.UpdateBroker(m.Settings, o.Config); err == nil { // checkOverride refuses the rest
		m.Settings = settings
	}
	m.Config = slices.DeleteFunc(slices.Clone(m.Config), func(kv KV) bool {
		return slices.ContainsFunc(o.Config, func(own KV) bool { return own.Name == kv.Name })
	})
	m.Config = append(m.Config, o.Config...)
}

func setIfGiven[T any](to, from *T) {
	if from != nil {
		*to = *from
	}
}

// perBrokerPrefixes begin the properties that may differ between brokers. The others are read by
// controllers only, or the guarantees and checkers take them to be the same everywhere.
var perBrokerPrefixes = []string{
	"broker.heartbeat.", "connections.", "controlled.shutdown.", "controller.socket.", "fetch.", "follower.replication.", "initial.broker.",
	"leader.replication.", "log.index.", "log.preallocate", "log.roll.", "log.segment.bytes", "max.incremental.", "message.max.bytes",
	"max.connections",
	"num.io.", "num.network.", "num.recovery.", "num.replica.", "replica.", "replication.quota.", "request.timeout.ms", "socket.",
}

func mayDifferPerBroker(name string) bool {
	return slices.ContainsFunc(perBrokerPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// checkMachines checks the overrides, and what each node ends up with. It needs the brokers that
// the timeline adds.
func (l *loader) checkMachines(s *Scenario) *yamltree.Error {
	c := &s.Cluster
	usual := *c
	usual.Brokers.Overrides = nil
	broker := usual.Machine(Node{})
	if broker.heapFillsMemory() {
		return l.Refuse("cluster/brokers/heap", heapAboveMemory(&broker))
	}
	if d := &broker.Disks; d.DirtyLimit > d.PageCache {
		return l.Refuse("cluster/disks/dirty_limit", dirtyAboveCache(d))
	}
	if broker.Memory > 0 && broker.Disks.PageCache > broker.Memory {
		return l.Refuse("cluster/disks/page_cache", fmt.Sprintf("page_cache (%s) is larger than the brokers' memory (%s); "+
			"leave it out, and it follows from the memory", sizeText(broker.Disks.PageCache), sizeText(broker.Memory)))
	}
	for i := range c.Brokers.Overrides {
		if path := fmt.Sprintf("cluster/brokers/overrides[%d]", i); !l.Failed(path) {
			l.Report(path, l.checkOverride(s, i))
		}
	}
	return nil
}

func dirtyAboveCache(d *Disks) string {
	return fmt.Sprintf("dirty_limit (%s) is larger than page_cache (%s), which holds the dirty pages", sizeText(d.DirtyLimit), sizeText(d.PageCache))
}

func sizeText(s Size) string { return quantity.Format(int64(s), quantity.Sizes) }

func (l *loader) checkOverride(s *Scenario, index int) *yamltree.Error {
	c := &s.Cluster
	o, path := &c.Brokers.Overrides[index], fmt.Sprintf("cluster/brokers/overrides[%d]", index)
	covered, err := l.overriddenBrokers(s, o, path)
	if err != nil {
		return err
	}
	if len(o.Config) == 0 && !o.ChangesHardware() {
		return l.Refuse(path, "the override changes nothing: give config, machine, cores, cpu_speed, memory, disks, interface or start_time")
	}
	if err := l.checkMachineSize(&o.Machine, path+"/machine"); err != nil {
		return err
	}
	if b := o.Disks.Bandwidth; b != nil && *b > 0 && *b < diskBandwidthMin {
		return l.Refuse(path+"/disks/bandwidth", "a disk's bandwidth must be at least 1MB/s", "1MB")
	}
	earlier := *c
	earlier.Brokers.Overrides = c.Brokers.Overrides[:index]
	for _, n := range covered {
		base := earlier.Machine(n).Settings
		update := func(kvs []KV) (config.Broker, error) { return config.UpdateBroker(base, kvs) }
		if _, err := parseProperties(l, path+"/config", o.Config, update); err != nil {
			return err
		}
		if m := c.Machine(n); m.heapFillsMemory() {
			return l.Refuse(path, "on "+n.Name+", "+heapAboveMemory(&m))
		}
		changesCache := o.Disks.DirtyLimit != nil || o.Disks.PageCache != nil || o.Machine != "" || o.Memory != 0
		if d := c.Machine(n).Disks; d.DirtyLimit > d.PageCache && changesCache {
			return l.Refuse(path+"/disks", "on "+n.Name+", "+dirtyAboveCache(&d))
		}
	}
	for _, kv := range o.Config {
		if !mayDifferPerBroker(kv.Name) {
			return l.Refuse(path+"/config//"+kv.Name, "this property must be the same on all nodes of a scenario: set it in cluster.brokers.config")
		}
	}
	return nil
}

// overriddenBrokers returns the brokers that an override names.
func (l *loader) overriddenBrokers(s *Scenario, o *Override, path string) (covered []Node, err *yamltree.Error) {
	if err := l.exclusive(path, "nodes", "zone"); err != nil {
		return nil, err
	}
	if o.Zone == "" && len(o.Nodes) == 0 {
		return nil, l.Refuse(path, "an override needs nodes or zone")
	}
	var names []string
	for _, n := range s.Cluster.Nodes() {
		if !n.Controller {
			names = append(names, n.Name)
		}
		if o.covers(n) {
			covered = append(covered, n)
		}
	}
	for i, name := range o.Nodes {
		if !slices.Contains(names, name) {
			problem := fmt.Sprintf("no such broker; the cluster has broker-1 to %s", names[len(names)-1])
			return nil, l.Refuse(fmt.Sprintf("%s/nodes[%d]", path, i), problem, nearest(name, names))
		}
	}
	if len(covered) > 0 {
		return covered, nil
	}
	if err := l.knownZone(s, o.Zone, path+"/zone"); err != nil {
		return nil, err
	}
	return nil, l.Refuse(path+"/zone", "this zone has no broker")
}

func (m *Machine) heapFillsMemory() bool { return m.Memory > 0 && m.Heap >= m.Memory }

func heapAboveMemory(m *Machine) string {
	return fmt.Sprintf("heap (%s) leaves nothing of memory (%s) for the page cache; lower it, or leave it out",
		sizeText(m.Heap), sizeText(m.Memory))
}
