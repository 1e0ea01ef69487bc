package spec

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

//go:embed machine_sizes.json
var machineSizesJSON []byte

// MachineSize is a broker size of a managed service, or an instance type. A limit of 0 has no source, and is not applied.
type MachineSize struct {
	Name      string
	Cores     int64
	Memory    Size
	Interface Bandwidth
	Burst     Bandwidth // of the interface, for a moment
	Flow      Bandwidth // of one connection
	// ThreadsPerCore is how many of the Cores, which are virtual, share a physical core.
	ThreadsPerCore int64
	// DiskBandwidth and IOPS are those of each local disk, or else of all volumes together.
	DiskBandwidth Size
	IOPS          int64
	LocalDisks    int64
	DiskCapacity  Size // of each local disk
	// DriveBandwidth is that of the whole drive of which a local disk is a share: the highest DiskBandwidth of the family.
	DriveBandwidth Size
	// VolumeBandwidth is that of a volume without provisioned throughput.
	VolumeBandwidth Size
	// These replace the defaults of network.same_zone, network.cross_zone and disks.sync_latency, unless they are 0.
	SameZoneLatency, CrossZoneLatency, SyncLatency time.Duration
	Unknown                                        string // what the sources do not say, and which keys say it instead
}

// sourced is a figure of machine_sizes.json.
type sourced struct{ Value, Source string }

type sourcedRange struct{ Least, Median, Most sourced }

type machineSizesFile struct {
	Sources map[string]string
	// Latencies are those of every size.
	Latencies struct {
		SameZone  sourcedRange `json:"same_zone"`
		CrossZone sourcedRange `json:"cross_zone"`
	}
	// Services has what all sizes with a prefix share.
	Services map[string]struct {
		Flow              sourced
		VolumeBandwidth   sourced `json:"volume_bandwidth"`
		VolumeSyncLatency sourced `json:"volume_sync_latency"`
		LocalSyncLatency  sourced `json:"local_sync_latency"`
	}
	// Bursts has the highest rate of the interface of each family's smallest size.
	Bursts map[string]sourced
	// ThreadsPerCore is by family, too.
	ThreadsPerCore map[string]sourced `json:"threads_per_core"`
	Sizes          []struct {
		Name, Unknown                  string
		Cores, Memory, Interface, IOPS sourced
		DiskBandwidth                  sourced `json:"disk_bandwidth"`
		LocalDisks                     sourced `json:"local_disks"`
		DiskCapacity                   sourced `json:"disk_capacity"`
	}
}

// read returns a figure, or 0 if the file leaves it out. The file is part of the binary, so a defect in it is a bug.
func (f *machineSizesFile) read(figure sourced, parse func(string) (int64, *quantity.Problem)) int64 {
	if figure == (sourced{}) {
		return 0
	}
	value, problem := parse(figure.Value)
	if problem != nil || f.Sources[figure.Source] == "" {
		panic(fmt.Sprintf("machine_sizes.json: %+v needs a valid value and a listed source", figure))
	}
	return value
}

func (f *machineSizesFile) readTime(figure sourced) time.Duration {
	return time.Duration(f.read(figure, func(text string) (int64, *quantity.Problem) {
		d, problem := quantity.Duration(text)
		return int64(d), problem
	}))
}

var machineFigures = sync.OnceValue(func() *machineSizesFile {
	var f machineSizesFile
	if err := json.Unmarshal(machineSizesJSON, &f); err != nil {
		panic("machine_sizes.json: " + err.Error())
	}
	return &f
})

// machineSizes returns the sizes, each family from its smallest up.
var machineSizes = sync.OnceValue(func() (sizes []MachineSize) {
	f := machineFigures()
	sameZone, crossZone := CloudLatencies()
	for _, s := range f.Sizes {
		prefix, instanceType, _ := strings.Cut(s.Name, ".")
		family, _, _ := strings.Cut(instanceType, ".")
		service := f.Services[prefix]
		syncLatency := service.VolumeSyncLatency
		if s.LocalDisks != (sourced{}) {
			service.VolumeBandwidth, syncLatency = sourced{}, service.LocalSyncLatency
		}
		sizes = append(sizes, MachineSize{
			Name:             s.Name,
			Cores:            f.read(s.Cores, quantity.Count),
			ThreadsPerCore:   f.read(f.ThreadsPerCore[family], quantity.Count),
			Memory:           Size(f.read(s.Memory, quantity.Size)),
			Interface:        Bandwidth(f.read(s.Interface, quantity.Bandwidth)),
			Burst:            Bandwidth(f.read(f.Bursts[family], quantity.Bandwidth)),
			DiskBandwidth:    Size(f.read(s.DiskBandwidth, quantity.Size)),
			IOPS:             f.read(s.IOPS, quantity.Count),
			Flow:             Bandwidth(f.read(service.Flow, quantity.Bandwidth)),
			LocalDisks:       f.read(s.LocalDisks, quantity.Count),
			DiskCapacity:     Size(f.read(s.DiskCapacity, quantity.Size)),
			VolumeBandwidth:  Size(f.read(service.VolumeBandwidth, quantity.Size)),
			SameZoneLatency:  sameZone.Median,
			CrossZoneLatency: crossZone.Median,
			SyncLatency:      f.readTime(syncLatency),
			Unknown:          s.Unknown,
		})
	}
	for i := range sizes {
		for _, other := range sizes {
			if s := &sizes[i]; s.LocalDisks > 0 && other.family() == s.family() {
				s.DriveBandwidth = max(s.DriveBandwidth, other.DiskBandwidth)
			}
		}
	}
	return sizes
})

// family is the name without its last part, such as "ec2.i3en.".
func (s *MachineSize) family() string { return s.Name[:strings.LastIndexByte(s.Name, '.')+1] }

// MachineSizes returns the sizes that the key machine accepts.
func MachineSizes() []MachineSize { return slices.Clone(machineSizes()) }

// machineSize returns the size with a name, or the zero value.
func machineSize(name string) MachineSize {
	sizes := machineSizes()
	if i := slices.IndexFunc(sizes, func(s MachineSize) bool { return s.Name == name }); i >= 0 {
		return sizes[i]
	}
	return MachineSize{}
}

// Larger returns the larger sizes of the same family, the smallest first.
func (s *MachineSize) Larger() []MachineSize {
	family := s.family()
	if family == "kafka.t3." { // it has one size
		family = "kafka.m5."
	}
	return slices.DeleteFunc(MachineSizes(), func(other MachineSize) bool {
		return family == "" || !strings.HasPrefix(other.Name, family) || other.Memory <= s.Memory
	})
}

// checkMachineSize refuses an unknown size, and corrects the spelling of a known one. A name without a prefix
// is MSK's size if MSK has one.
func (l *loader) checkMachineSize(name *string, path string) *yamltree.Error {
	if *name == "" {
		return nil
	}
	written := strings.ToLower(strings.TrimSpace(*name))
	for _, spelling := range []string{written, "kafka." + written, "ec2." + written} {
		if machineSize(spelling).Name != "" {
			*name = spelling
			return nil
		}
	}
	var names []string
	for _, size := range MachineSizes() {
		names = append(names, size.Name)
	}
	return l.Refuse(path, "machine must be a broker size of Amazon MSK, such as kafka.m7g.xlarge, "+
		"or an EC2 instance type, such as ec2.i3en.2xlarge; docs/sizing/machines.md lists them. "+
		"Describe any other machine with cores, memory, cluster.disks and cluster.network.interface", nearest(written, names))
}

// checkBrokerMachine gives volumes their default throughput, and leaves the throughput of local disks to the machine. It also gives
// the disks the machine's time for a sync.
func (l *loader) checkBrokerMachine(c *Cluster) *yamltree.Error {
	if err := l.checkMachineSize(&c.Brokers.Machine, "cluster/brokers/machine"); err != nil {
		return err
	}
	if c.machineHasDisks() && !l.Has("cluster/disks/bandwidth") {
		c.Disks.Bandwidth = machineSize(c.Brokers.Machine).VolumeBandwidth
	}
	if latency := machineSize(c.Brokers.Machine).SyncLatency; latency > 0 && !l.Has("cluster/disks/sync_latency") {
		c.Disks.SyncLatency = latency
	}
	return nil
}

func (c *Cluster) machineHasDisks() bool { return machineSize(c.Brokers.Machine).DiskBandwidth > 0 }

// encode returns the tree of a scenario. Beside machine, the usual defaults of some keys of disks are not the defaults, and are written.
func (s *Scenario) encode() *yamltree.Node {
	s = new(*s)
	s.Topics = slices.DeleteFunc(slices.Clone(s.Topics), func(t Topic) bool { return t.Implied })
	if len(s.Clusters) > 0 && s.Cluster.Name == s.Clusters[0].Name {
		s.Clusters = append([]Cluster{s.Cluster}, s.Clusters[1:]...)
	}
	s.Cluster.Network = s.Cluster.Network.asStated()
	s.Clusters = slices.Clone(s.Clusters)
	for i := range s.Clusters {
		s.Clusters[i].Network = s.Clusters[i].Network.asStated()
	}
	root := schema.Encode(s)
	if len(s.Clusters) == 0 {
		s.Cluster.encodeDiskDefaults(root.Get("cluster"))
		return root
	}
	for i := range s.Clusters {
		s.Clusters[i].encodeDiskDefaults(root.Get("clusters").Values[i])
	}
	return root.With("cluster", nil)
}

func (c *Cluster) encodeDiskDefaults(cluster *yamltree.Node) {
	write := func(key, value string) {
		if cluster.Get("disks") == nil {
			cluster.Add("disks", yamltree.Map())
		}
		cluster.Get("disks").Add(key, yamltree.Text(value))
	}
	if c.machineHasDisks() && c.Disks.Bandwidth == diskBandwidthDefault {
		write("bandwidth", sizeText(diskBandwidthDefault))
	}
	if machineSize(c.Brokers.Machine).SyncLatency > 0 && c.Disks.SyncLatency == syncLatencyDefault {
		write("sync_latency", "500us")
	}
}

// syncLatencyDefault is the default of disks.sync_latency.
const syncLatencyDefault = 500 * time.Microsecond

// machineWarnings name what the data of a broker size leaves open.
func (s *Scenario) machineWarnings() (texts []string) {
	names := []string{s.Cluster.Brokers.Machine}
	for i := range s.Cluster.Brokers.Overrides {
		names = append(names, s.Cluster.Brokers.Overrides[i].Machine)
	}
	for _, name := range names {
		if size := machineSize(name); size.Unknown != "" {
			texts = lists.AppendNew(texts, fmt.Sprintf("The machine %s does not set %s.", name, size.Unknown))
		}
	}
	return texts
}
