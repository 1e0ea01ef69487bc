package model

import (
	"cmp"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// machine is a broker's hardware in the scenario. What is zero keeps the simulator's default.
type machine struct {
	size                          string
	milliCores, memory, pageCache int64
	diskBytes, diskBytesPerSecond int64 // of each disk
	diskCount                     int64
	// speed is the factor of a fit.
	speed float64
}

// The loader's ranges.
const (
	pageCacheMin                   = 16_000_000
	coresMax, disksMax             = 1024, 64
	heapMin, openFilesMin          = 128_000_000, 256
	memoryMin, memoryMax           = 256_000_000, 1 << 40
	diskBytesMax, diskBandwidthMax = 1 << 50, 1 << 40
)

func (m *model) addMachines() {
	m.lifecycleFrom()
	m.storageFrom("brokers", m.nodes)
	m.storageFrom("controllers", m.controllers)
	m.from("cluster.brokers.tls", cmp.Or(m.files.Cluster.TLS.At, origin{}.Assuming("The connections are not encrypted.")))
	known := map[string]bool{}
	for i := range m.nodes {
		d := m.nodes[i].declared.Machine
		own := machine{
			milliCores: min(d.MilliCores.Value, 1000*coresMax), diskBytes: min(d.DiskBytes.Value, diskBytesMax),
			diskBytesPerSecond: min(d.DiskBytesPerSecond.Value, diskBandwidthMax), speed: m.fit.Speed,
			diskCount: min(d.Disks.Value, disksMax),
		}
		if d.MemoryBytes.Value > 0 {
			own.memory = min(max(d.MemoryBytes.Value, memoryMin), memoryMax)
		}
		if d.HeapBytes.Value > 0 && own.memory > 0 {
			own.pageCache = max(own.memory-d.HeapBytes.Value, pageCacheMin)
		}
		m.machineFrom(d)
		if _, tried := known[d.Type.Value]; !tried && d.Type.Known() {
			known[d.Type.Value] = m.knowsSize(d.Type)
		}
		if known[d.Type.Value] {
			own.size = d.Type.Value
		}
		m.nodes[i].machine = own
	}
	m.addLimits()
	for _, path := range []string{"cluster.network", "cluster.disks"} {
		m.assume(path, "Where no file states them, the speeds of cluster.network and cluster.disks are the simulator's defaults.")
	}
}

// machineFrom records the origins of a broker's hardware, also where the scenario has it under overrides.
func (m *model) machineFrom(d inventory.Machine) {
	from := func(path string, at origin) { m.from("cluster."+path, cmp.Or(at, origin{}.DefaultOf("simrun"))) }
	from("brokers.machine", d.Type.At)
	from("brokers.cores", cmp.Or(d.MilliCores.At, d.Type.At))
	from("brokers.cpu_speed", d.MilliCores.At)
	from("brokers.memory", cmp.Or(d.MemoryBytes.At, d.Type.At))
	from("disks.page_cache", d.HeapBytes.At)
	from("disks.page_cache", d.MemoryBytes.At)
	if d.Disks.Known() {
		from("disks.count", d.Disks.At)
	}
	from("disks.capacity", d.DiskBytes.At)
	from("disks.bandwidth", d.DiskBytesPerSecond.At)
}

func (m *model) knowsSize(size fact.Fact[string]) bool {
	brokers := flow().Add("count", whole(1)).Add("machine", yamltree.Text(size.Value))
	_, err := probe{cluster: flow().Add("zones", whole(1)).Add("controllers", whole(1)).Add("brokers", brokers)}.load()
	if err != nil {
		m.Warn(size.At, "the simulator has no figures for this instance type, so the brokers have its default machine.")
	}
	return err == nil
}

// commonMachine has what all brokers share.
func (m *model) commonMachine() machine {
	first := m.nodes[0].machine
	if slices.ContainsFunc(m.nodes, func(n node) bool { return n.machine != first }) {
		return machine{}
	}
	return first
}

// addSize adds a size, unless it is unknown.
func addSize(to *yamltree.Node, key string, bytes int64) {
	scale := decimalSizes
	if bytes%(1<<20) == 0 {
		scale = quantity.Sizes
	}
	if bytes > 0 {
		to.Add(key, yamltree.Text(quantity.Format(bytes, scale)))
	}
}

// addTo adds the keys that cluster.brokers and its overrides have.
func (c machine) addTo(brokers *yamltree.Node) {
	addText(brokers, "machine", c.size)
	percent := int64(100)
	if cores := (c.milliCores + 999) / 1000; cores > 0 {
		brokers.Add("cores", whole(cores))
		percent = c.milliCores / cores / 10 // a share of a core, as Kubernetes limits it, is a slower core
	}
	if percent = max(int64(math.Round(float64(percent)*cmp.Or(c.speed, 1))), 1); percent != 100 {
		brokers.Add("cpu_speed", textf("%d.%02d", percent/100, percent%100))
	}
	addSize(brokers, "memory", c.memory)
}

// lowestLimit returns the lowest value that any broker's files state.
func (m *model) lowestLimit(of func(*inventory.Machine) fact.Fact[int64]) (lowest fact.Fact[int64]) {
	for i := range m.nodes {
		if limit := of(&m.nodes[i].declared.Machine); limit.Value > 0 && (lowest.Value == 0 || limit.Value < lowest.Value) {
			lowest = limit
		}
	}
	return lowest
}

// addLimits gives all brokers the smallest heap and the fewest open files, because a scenario has one value of each.
func (m *model) addLimits() {
	if files := m.lowestLimit(func(d *inventory.Machine) fact.Fact[int64] { return d.OpenFiles }); files.Value > 0 {
		m.openFiles = min(max(files.Value, openFilesMin), math.MaxInt32)
		m.from("cluster.brokers.open_files", files.At)
	}
	heap := m.lowestLimit(func(d *inventory.Machine) fact.Fact[int64] { return d.HeapBytes })
	if heap.Value == 0 {
		return
	}
	m.heap = min(max(heap.Value, heapMin), memoryMax)
	for i := range m.nodes {
		if memory := m.nodes[i].machine.memory; memory > 0 {
			m.heap = min(m.heap, memory-pageCacheMin)
		}
	}
	m.from("cluster.brokers.heap", heap.At)
}

func (c machine) disks() *yamltree.Node {
	disks := flow()
	if c.diskCount > 1 {
		disks.Add("count", whole(c.diskCount))
	}
	addSize(disks, "capacity", c.diskBytes)
	addSize(disks, "bandwidth", c.diskBytesPerSecond)
	addSize(disks, "page_cache", c.pageCache)
	return disks
}

// fitDisks drops the size of a disk that is smaller than what the broker really holds.
func (m *model) fitDisks() {
	held := make([]int64, len(m.nodes))
	var layout spec.Cluster
	for _, n := range m.nodes {
		layout.Brokers.Nodes = append(layout.Brokers.Nodes, n.zone)
	}
	for _, t := range m.topicList {
		replicas := make([]int64, len(m.nodes))
		if t.replicas == nil && t.history > 0 { // the controller gives a broker in a small zone more replicas, and any broker one more
			const rounding = 1e-9
			partitions := int64(t.partitions)
			for i, share := range layout.ReplicaShares(&spec.Topic{Partitions: partitions, ReplicationFactor: int64(t.factor)}) {
				replicas[i] = int64(math.Ceil(share*float64(partitions) - rounding))
			}
		}
		for _, brokers := range t.replicas {
			for _, broker := range brokers {
				replicas[broker-1]++
			}
		}
		for i, count := range replicas { // of the broker's fullest disk
			if disks := max(m.nodes[i].machine.diskCount, 1); count > 0 {
				held[i] += (t.history/int64(t.partitions) + 1) * ((count + disks - 1) / disks)
			}
		}
	}
	for i := range m.nodes {
		if n := &m.nodes[i]; n.machine.diskBytes > 0 && held[i] >= n.machine.diskBytes {
			m.Warn(n.declared.At, "the brokers hold more than this disk's size, so the scenario sets no capacity.")
			n.machine.diskBytes = 0
		}
	}
}
