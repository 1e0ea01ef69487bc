package spec

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Goal: every size has its cores and memory, and a limit without a source is named to the user.
func TestEveryMachineSizeIsCompleteOrSaysSo(t *testing.T) {
	for _, size := range MachineSizes() {
		complete := size.Interface > 0 && size.DiskBandwidth > 0 && size.IOPS > 0
		if size.Cores == 0 || size.Memory == 0 || !complete && size.Unknown == "" {
			t.Errorf("%+v", size)
		}
		warnings := machineFile{brokers: "per_zone: 1, machine: " + size.Name}.mustLoad(t).Warnings()
		if named := strings.Contains(strings.Join(warnings, ""), size.Name+" does not set"); named != (size.Unknown != "") {
			t.Errorf("%s: warnings %q", size.Name, warnings)
		}
	}
}

// Goal: machine sets cores and memory and caps the limits, other keys refine it, and writing the scenario loses none of that.
func TestMachineKeys(t *testing.T) {
	type machine struct {
		Cores       int64
		Cache, Disk Size
		Interface   Bandwidth
	}
	const large = "machine: kafka.m5.8xlarge"
	for _, c := range []struct {
		brokers, cluster string
		want             machine
	}{
		{"tls: true", "", machine{8, 8 << 30, 500e6, 0}},
		{"cores: 2, memory: 4Gi", "", machine{2, 2 << 30, 500e6, 0}},
		{"machine: kafka.m7g.xlarge", "", machine{4, 10 << 30, 156_250_000, 1876e6}},
		{"machine: M7g.XLarge, cores: 3", "disks: { page_cache: 1GB }; network: { interface: 10Gbit }", machine{3, 1e9, 156_250_000, 1876e6}},
		{large, "network: { interface: 1Gbit }", machine{32, 122 << 30, 250 << 20, 1e9}},
		{large, "disks: { bandwidth: 500MB }", machine{32, 122 << 30, 500e6, 10e9}},
		{large, "disks: { bandwidth: 1000MiB }", machine{32, 122 << 30, 850e6, 10e9}},
		{large + ", cores: 9, overrides: [{ zone: a, machine: kafka.m5.large }]", "", machine{2, 4 << 30, 81_250_000, 750e6}},
		{"machine: express.m7g.large", "", machine{2, 4 << 30, 500e6, 0}},
	} {
		s := machineFile{brokers: "per_zone: 1, " + c.brokers, cluster: c.cluster}.mustLoad(t)
		for _, s := range []*Scenario{s, mustLoad(t, Marshal(s))} {
			m := s.Cluster.Machine(Node{Name: "broker-1", Zone: "a"})
			if diff := cmp.Diff(c.want, machine{m.Cores, m.Disks.PageCache, m.Disks.Bandwidth, m.Interface}); diff != "" {
				t.Errorf("%s, %s (-want +got):\n%s", c.brokers, c.cluster, diff)
			}
		}
	}
}

// Goal: an instance type brings its local disks and the limit of a flow, volumes share the instance's limit, and a name
// without a prefix stays MSK's size where MSK has one.
func TestInstanceTypes(t *testing.T) {
	type machine struct {
		Name           string
		Disks          int64
		Rate, Capacity Size
		Flow           Bandwidth
	}
	for _, c := range []struct {
		machine, cluster string
		want             machine
	}{
		{"i3en.2xlarge", "", machine{"ec2.i3en.2xlarge", 2, 333_447_168, 2500e9, 5e9}},
		{"i3en.2xlarge", "disks: { count: 1, capacity: 1TB }; network: { flow: 10Gbit }",
			machine{"ec2.i3en.2xlarge", 1, 333_447_168, 1e12, 10e9}},
		{"i4i.2xlarge", "disks: { count: 4 }", machine{"ec2.i4i.2xlarge", 1, 1_130_867_072, 1875e9, 5e9}},
		{"i4i.2xlarge", "disks: { bandwidth: 500MB }", machine{"ec2.i4i.2xlarge", 1, 500e6, 1875e9, 5e9}},
		{"m5.4xlarge", "", machine{"kafka.m5.4xlarge", 1, 250 << 20, 0, 0}},
		{"ec2.m5.4xlarge", "", machine{"ec2.m5.4xlarge", 1, 125 << 20, 0, 5e9}},
		{"r6i.4xlarge", "disks: { count: 2, bandwidth: 1GB }", machine{"ec2.r6i.4xlarge", 2, 312_500_000, 0, 5e9}},
	} {
		s := machineFile{brokers: "per_zone: 1, machine: " + c.machine, cluster: c.cluster}.mustLoad(t)
		for _, s := range []*Scenario{s, mustLoad(t, Marshal(s))} {
			m := s.Cluster.Machine(Node{Name: "broker-1", Zone: "a"})
			if diff := cmp.Diff(c.want, machine{m.Size.Name, m.Disks.Count, m.Disks.Bandwidth, m.Disks.Capacity, m.Flow}); diff != "" {
				t.Errorf("%s, %s (-want +got):\n%s", c.machine, c.cluster, diff)
			}
			if m.Disks.QueueDepth != QueueDepthDefault {
				t.Errorf("%s: queue depth %d", c.machine, m.Disks.QueueDepth)
			}
			if next := m.Size.Larger()[0]; next.Cores <= m.Cores || next.Name[:7] != m.Size.Name[:7] {
				t.Errorf("the size after %s is %s", m.Size.Name, next.Name)
			}
		}
	}
}

// Goal: an instance type brings the latencies that were measured on EC2. The file's own latency stays, also if it is the usual default.
func TestLatenciesOfInstanceTypes(t *testing.T) {
	type micros struct{ SameZone, Sync int64 }
	for _, c := range []struct {
		machine, cluster string
		want             micros
	}{
		{"i3en.2xlarge", "", micros{35, 150}},
		{"ec2.m5.large", "", micros{35, 1680}},
		{"kafka.m5.large", "", micros{35, 500}},
		{"ec2.m5.large", "disks: { sync_latency: 500us }; network: { same_zone: { latency: 250us } }", micros{250, 500}},
		{"ec2.m5.large", "disks: { sync_latency: 0s }", micros{35, 0}},
	} {
		s := machineFile{brokers: "per_zone: 1, machine: " + c.machine, cluster: c.cluster}.mustLoad(t)
		for _, s := range []*Scenario{s, mustLoad(t, Marshal(s))} {
			got := micros{s.Cluster.Network.SameZone.Latency.Microseconds(), s.Cluster.Disks.SyncLatency.Microseconds()}
			if got != c.want {
				t.Errorf("%s, %s: got %+v, want %+v", c.machine, c.cluster, got, c.want)
			}
		}
	}
}

// Goal: a latency that the file leaves out follows a change of the machine in the marshalled text. A stated latency stays,
// also if it equals the default.
func TestUnstatedLatenciesFollowTheMachine(t *testing.T) {
	type micros struct{ SameZone, CrossZone, Link int64 }
	const link = "links: [{ between: [a, b], link: { loss: 1% } }]"
	for _, c := range []struct {
		brokers, network, machine string
		want                      micros
	}{
		{"", "", "kafka.m5.large", micros{35, 470, 470}},
		{"", "", "express.m7g.large", micros{35, 470, 470}},
		{"", ", cross_zone: { bandwidth: 1Gbit }", "ec2.m5.large", micros{35, 470, 470}},
		{"", ", same_zone: 250us, cross_zone: 1ms", "kafka.m5.large", micros{250, 1000, 470}},
		{", machine: m5.large", "", "null", micros{250, 1000, 1000}},
		{", machine: m5.large", ", cross_zone: 470us", "null", micros{250, 470, 1000}},
	} {
		s := machineFile{brokers: "per_zone: 1" + c.brokers, cluster: "network: { " + link + c.network + " }"}.mustLoad(t)
		text, err := Apply(Marshal(s), "test.yaml", []yamltree.Setting{{Path: "cluster.brokers.machine", Value: c.machine}})
		if err != nil {
			t.Fatal(err)
		}
		n := mustLoad(t, text).Cluster.Network
		got := micros{n.SameZone.Latency.Microseconds(), n.CrossZone.Latency.Microseconds(), n.Links[0].Link.Latency.Microseconds()}
		if got != c.want || !s.Cluster.Network.Links[0].Link.HasDefaultLatency() {
			t.Errorf("%+v: got %+v, and the original has %+v", c, got, s.Cluster.Network.Links)
		}
	}
}

// Goal: Marshal writes a latency that a program has set in place of the default.
func TestChangedLatencyIsWritten(t *testing.T) {
	s := machineFile{brokers: "per_zone: 1"}.mustLoad(t)
	s.Cluster.Network.CrossZone.Latency *= 3
	if got := mustLoad(t, Marshal(s)).Cluster.Network.CrossZone; got.Latency.Milliseconds() != 3 || got.HasDefaultLatency() {
		t.Errorf("got %+v, want a stated latency of 3 ms", got)
	}
}

// Goal: an interface bursts only above a baseline that has a source, and never above the file's own limit.
func TestBursts(t *testing.T) {
	for _, c := range []struct {
		machine, cluster string
		want             Bandwidth
	}{
		{"kafka.m5.large", "", 10e9}, {"i3en.large", "", 25e9}, {"kafka.m5.16xlarge", "", 0}, {"express.m7g.large", "", 0},
		{"kafka.m5.large", "network: { interface: 2Gbit }", 2e9}, {"kafka.m5.large", "network: { interface: 750Mbit }", 0},
	} {
		s := machineFile{brokers: "per_zone: 1, machine: " + c.machine, cluster: c.cluster}.mustLoad(t)
		if got := s.Cluster.Machine(Node{Name: "broker-1", Zone: "a"}).Burst; got != c.want {
			t.Errorf("%s, %s: bursts to %d, want %d", c.machine, c.cluster, got, c.want)
		}
	}
}

// Goal: only a local disk bursts, up to its family's whole drive, and not if the file limits its bandwidth.
func TestBurstsOfADisk(t *testing.T) {
	for _, c := range []struct {
		machine, cluster string
		want             Size
	}{{"i3en.large", "", 1024458752}, {"i3en.large", "disks: { bandwidth: 100MB }", 0}, {"ec2.m5.large", "", 0}} {
		s := machineFile{brokers: "per_zone: 1, machine: " + c.machine, cluster: c.cluster}.mustLoad(t)
		if got := s.Cluster.Machine(Node{Name: "broker-1", Zone: "a"}).DiskBurst; got != c.want {
			t.Errorf("%s, %s: bursts to %d, want %d", c.machine, c.cluster, got, c.want)
		}
	}
}

// Goal: a scale model divides what machine and memory imply.
func TestModelDividesTheMachine(t *testing.T) {
	s := machineFile{brokers: "per_zone: 1, machine: kafka.m5.large"}.mustLoad(t)
	s.Scale = 2
	m := s.Model().Cluster.Machine(Node{Name: "broker-1", Zone: "a"})
	if m.Interface != 375e6 || m.Disks.Bandwidth != 40_625_000 || m.Disks.IOPS != 1800 || m.Disks.PageCache != 2<<30 {
		t.Errorf("%v, %+v", m.Interface, m.Disks)
	}
}

// Goal: a wrong machine is refused with its cure.
func TestWrongMachines(t *testing.T) {
	for want, f := range map[string]machineFile{
		"kafka.m7g.2xlarge":               {brokers: "per_zone: 1, machine: kafka.m7g.2xlarg"},
		"Describe any other machine":      {brokers: "per_zone: 1, overrides: [{ zone: a, machine: n2-standard-8 }]"},
		"larger than the brokers' memory": {brokers: "per_zone: 1, memory: 4GiB", cluster: "disks: { page_cache: 8GiB }"},
		"larger than page_cache (2GiB)":   {brokers: "per_zone: 1, memory: 4GiB", cluster: "disks: { dirty_limit: 3GiB }"},
	} {
		if _, err := f.load(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}
