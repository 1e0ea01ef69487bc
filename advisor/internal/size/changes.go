package size

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

// changeList collects the changes that turn a scenario's cluster into a candidate.
type changeList []reports.Change

const removed = "null"

func (l *changeList) set(path, value string) {
	*l = append(*l, reports.Change{Path: path, Value: value})
}

func (l *changeList) removeIf(isStated bool, path string) {
	if isStated {
		l.set(path, removed)
	}
}

// update sets a number, or removes it if the new one is 0.
func (l *changeList) update(path string, old, value int64, text string) {
	switch {
	case value == old:
	case value == 0:
		l.set(path, removed)
	default:
		l.set(path, text)
	}
}

// changesTo returns only what differs from the user's scenario.
func (z *sizer) changesTo(c *candidate, d *demand) []reports.Change {
	var l changeList
	z.addBrokers(&l, c, d)
	z.addMachine(&l, c.Machine)
	z.addDisks(&l, c)
	z.addThreads(&l, c.Machine.Cores)
	z.addWidePaths(&l, d)
	return l
}

func (z *sizer) addBrokers(l *changeList, c *candidate, d *demand) {
	const perZoneMax = 100
	s := z.scenario
	b, today := &s.Cluster.Brokers, brokersOf(s)
	if c.Brokers == len(today) {
		return
	}
	switch {
	case b.PerZone > 0 && c.Brokers <= perZoneMax*len(d.zones):
		l.set("cluster.brokers.per_zone", strconv.Itoa(c.Brokers/len(d.zones)))
	case len(d.zones) == len(s.Cluster.Zones):
		l.removeIf(b.PerZone > 0, "cluster.brokers.per_zone")
		l.removeIf(b.Nodes != nil, "cluster.brokers.nodes")
		l.set("cluster.brokers.count", strconv.Itoa(c.Brokers))
	default: // a zone has only a controller
		l.removeIf(b.Count > 0, "cluster.brokers.count")
		l.set("cluster.brokers.nodes", "["+strings.Join(slices.Repeat(d.zones, c.Brokers/len(d.zones)), ", ")+"]")
	}
	l.removeIf(d.scenario.Cluster.Controllers.CombinedWith != nil, "cluster.controllers.combined_with")
	l.removePlacement(d.scenario)
}

// removePlacement leaves the replicas to the controller.
func (l *changeList) removePlacement(s *spec.Scenario) {
	l.removeIf(s.Cluster.OffsetsReplicas != nil, "cluster.offsets_replicas")
	for _, t := range s.Topics {
		l.removeIf(t.Replicas != nil, spec.OfTopic.Named(t.Name).At("replicas").String())
	}
}

func (z *sizer) addMachine(l *changeList, m *price.Machine) {
	c := &z.scenario.Cluster
	b := &c.Brokers
	l.removeIf(b.Overrides != nil, "cluster.brokers.overrides")
	if b.Cores > 0 || !m.IsKnown {
		l.update("cluster.brokers.cores", b.Cores, m.Cores, fmt.Sprint(m.Cores))
	}
	if b.Memory > 0 || !m.IsKnown {
		l.update("cluster.brokers.memory", int64(b.Memory), int64(m.Memory), sizeText(m.Memory))
	}
	if b.Machine == m.Name && m.IsKnown {
		return
	}
	if m.IsKnown {
		l.set("cluster.brokers.machine", m.Name)
		l.removeIf(c.Network.Interface > 0, "cluster.network.interface")
	} else {
		l.removeIf(b.Machine != "", "cluster.brokers.machine")
		l.update("cluster.network.interface", int64(c.Network.Interface), int64(m.Network), fmt.Sprintf("%dbit", m.Network))
	}
	// A speed that was fitted to today's machine says nothing good about another. A file states one for a pod's share of a core.
	isOfPod := slices.ContainsFunc(z.scenario.OriginsOf("cluster.brokers.cpu_speed"), func(o spec.Origin) bool {
		return o.File != "" && o.Measured == ""
	})
	l.removeIf(b.CPUSpeed > 100 || b.CPUSpeed > 0 && isOfPod, "cluster.brokers.cpu_speed")
	l.removeIf(2*price.Bytes(b.Heap) > m.Memory, "cluster.brokers.heap")
	l.removeIf(c.Disks.PageCache > 0, "cluster.disks.page_cache")
	l.removeIf(c.Disks.DirtyLimit > 0, "cluster.disks.dirty_limit")
}

func (z *sizer) addDisks(l *changeList, c *candidate) {
	var want price.Disks // a known size has its own local disks
	if local := c.Machine.Disks; local == nil {
		want = price.Disks{Capacity: c.Capacity, Bandwidth: c.Bandwidth, IOPS: z.service.Volume.IOPS}
	} else if !c.Machine.IsKnown {
		want = *local
	}
	if !c.Machine.IsKnown && c.Machine.Disks == nil {
		want.Bandwidth = c.diskBandwidth()
	}
	have := &z.scenario.Cluster.Disks
	l.update("cluster.disks.count", have.Count, want.Count, fmt.Sprint(want.Count))
	l.update("cluster.disks.capacity", int64(have.Capacity), int64(want.Capacity), sizeText(want.Capacity))
	l.update("cluster.disks.iops", have.IOPS, want.IOPS, fmt.Sprint(want.IOPS))
	// The loader fills in a default bandwidth that depends on the machine, so only the text shows whether the scenario states one.
	isStated := slices.ContainsFunc(z.scenario.Settings(), func(s yamltree.Setting) bool { return s.Path == bandwidthPath })
	// That text has the defaults of today's machine too, which must not pass to a machine with other disks.
	today, next := knownSize(z.scenario.Cluster.Brokers.Machine), knownSize(c.Machine.Name)
	isDefaultOfBoth := have.Bandwidth == today.VolumeBandwidth && have.Bandwidth == next.VolumeBandwidth
	isStated = isStated && !isDefaultOfBoth
	hasTodaysSync := today.SyncLatency > 0 && have.SyncLatency == today.SyncLatency
	l.removeIf(hasTodaysSync && today.SyncLatency != next.SyncLatency, "cluster.disks.sync_latency")
	switch isDefault := c.Machine.IsKnown && spec.Size(want.Bandwidth) == next.VolumeBandwidth; {
	case isDefault:
		l.removeIf(isStated, bandwidthPath)
	case !isStated || price.Bytes(have.Bandwidth) != want.Bandwidth:
		l.set(bandwidthPath, sizeText(want.Bandwidth))
	}
}

const bandwidthPath = "cluster.disks.bandwidth"

// knownSize returns the zero value for any other name.
func knownSize(name string) spec.MachineSize {
	sizes := spec.MachineSizes()
	if i := slices.IndexFunc(sizes, func(s spec.MachineSize) bool { return s.Name == name }); i >= 0 {
		return sizes[i]
	}
	return spec.MachineSize{}
}

const replicaBuffer = "replica.socket.receive.buffer.bytes"

// addThreads raises the thread counts, without which a larger machine would stand idle. MSK's best practices give an I/O thread
// to each core, and a network thread to every second one.
func (z *sizer) addThreads(l *changeList, cores int64) {
	settings := &z.scenario.Cluster.Brokers.Settings
	l.raise("num.io.threads", settings.IOThreads, cores)
	l.raise("num.network.threads", settings.NetworkThreads, cores/2)
}

// raise sets a property of the brokers, unless it is higher already.
func (l *changeList) raise(name string, old, value int64) {
	l.update("cluster.brokers.config."+name, old, max(old, value), fmt.Sprint(value))
}

// addWidePaths gives a large load more fetchers and larger socket buffers from the start.
func (z *sizer) addWidePaths(l *changeList, d *demand) {
	settings := &z.scenario.Cluster.Brokers.Settings
	const wideFromBytes = 100e6
	if d.Stored+d.Read < wideFromBytes {
		return
	}
	// With small buffers a cluster takes minutes to drain a backlog or to rebuild a broker, and its runs have several times the events.
	l.raise("num.replica.fetchers", settings.ReplicaFetchers, capacity.WideFetchers)
	for _, name := range []string{replicaBuffer, "socket.send.buffer.bytes"} {
		if bytes, _ := settings.Number(name); bytes > 0 { // -1 is the operating system's
			l.raise(name, bytes, capacity.WideBufferBytes)
		}
	}
}

// sizeText spells a size for a scenario.
func sizeText(b price.Bytes) string {
	for _, unit := range []struct {
		name  string
		bytes price.Bytes
	}{{"GiB", price.GiB}, {"MiB", price.MiB}, {"GB", 1e9}, {"MB", 1e6}} {
		if b%unit.bytes == 0 {
			return fmt.Sprintf("%d%s", b/unit.bytes, unit.name)
		}
	}
	return fmt.Sprintf("%dB", b)
}

// withChanges returns a scenario with some changes.
func withChanges(s *spec.Scenario, changes []reports.Change) (*spec.Scenario, error) {
	text, err := spec.Apply(spec.Marshal(s), s.File, settingsOf(changes))
	if err != nil {
		return nil, err
	}
	return spec.Load(text, s.File)
}
