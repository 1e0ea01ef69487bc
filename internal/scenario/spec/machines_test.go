package spec

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// machineFile is a scenario of three zones with holes for the tests of this file.
type machineFile struct{ cluster, brokers, topic, producer, consumers, timeline string }

func (f machineFile) load() (*Scenario, error) {
	or := func(text, usual string) string {
		if text == "" {
			return usual
		}
		return text
	}
	return Load([]byte(`
name: machines
duration: 1m
cluster:
  zones: [a, b, c]
  controllers: { per_zone: 1 }
  brokers: { `+or(f.brokers, "per_zone: 1")+` }
  `+strings.ReplaceAll(f.cluster, "; ", "\n  ")+`
topics:
  events: { partitions: 3, `+or(f.topic, "replication.factor: 3")+` }
workload:
  producers:
    - { name: app, topic: events, `+or(f.producer, "executor: constant-arrival-rate, rate: 100/s, message_size: 100kB")+` }
  consumers: [`+f.consumers+`]
timeline: [`+f.timeline+`]
`), "machines.yaml")
}

func (f machineFile) mustLoad(t *testing.T) *Scenario {
	t.Helper()
	s, err := f.load()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Goal: each node gets the cluster's machine with its own overrides on top, also after the scenario
// has been written and read again, where a zero must stay apart from an absent key.
func TestMachines(t *testing.T) {
	s := machineFile{
		cluster: "behavior: apache-kafka; disks: { bandwidth: 100MB, page_cache: 800MB }; network: { interface: 1Gbit }",
		brokers: `per_zone: 1, cpu_speed: 2, config: { replica.fetch.max.bytes: 2000 }, overrides: [
			{ nodes: [broker-2, broker-3], disks: { bandwidth: 0B, iops: 3000 }, start_time: 0s, config: { replica.fetch.max.bytes: 3000 } },
			{ zone: c, disks: { page_cache: 80MB }, interface: 0bit, start_time: 20s..1m, cpu_speed: 0.5 } ]`,
		topic: "replication.factor: 2, replicas: [[1, 2], [broker-3, broker-1], [2, 3]], history: { size: 1GB }",
	}.mustLoad(t)
	again, err := Load(Marshal(s), s.File)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(s, again); diff != "" {
		t.Errorf("written and read again (-want +got):\n%s", diff)
	}
	type machine struct {
		Bandwidth, DirtyLimit Size
		IOPS, FetchBytes      int64
		Interface             Bandwidth
		Start                 Range
		Speed                 Hundredths
	}
	var got []machine
	for _, n := range s.Cluster.Nodes()[:4] {
		m := s.Cluster.Machine(n)
		got = append(got, machine{m.Disks.Bandwidth, m.Disks.DirtyLimit, m.Disks.IOPS, m.Settings.ReplicaFetchMaxBytes, m.Interface, m.StartTime, m.CPUSpeed})
	}
	want := []machine{
		{100e6, 100e6, 0, 2000, 1e9, jvmStartTime, 200},
		{0, 100e6, 3000, 3000, 1e9, Range{}, 200},
		{0, 10e6, 3000, 3000, 0, Range{20 * time.Second, time.Minute}, 50},
		{100e6, 100e6, 0, 2000, 1e9, jvmStartTime, 100}, // a controller
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestDefaultStartTimeIsDocumented(t *testing.T) {
	s := machineFile{cluster: "behavior: windtunnel"}.mustLoad(t)
	if got := s.Cluster.Machine(s.Cluster.Nodes()[0]).StartTime; got != (Range{}) {
		t.Errorf("Windtunnel's broker starts in %v", got)
	}
	for _, page := range []string{string(Reference()), string(read(t, repository+"docs/sizing/machines.md"))} {
		if !strings.Contains(page, jvmStartTime.String()) {
			t.Errorf("%.20q does not say that a JVM starts in %v", page, jvmStartTime)
		}
	}
}

// Goal: every mistake in machines, replicas and history is refused with its cure.
func TestMachineMistakes(t *testing.T) {
	const rf = "replication.factor: 3, "
	override := func(text string) machineFile {
		return machineFile{brokers: "per_zone: 1, overrides: [{ " + text + " }]"}
	}
	for want, f := range map[string]machineFile{
		"a duration needs a unit":                     {brokers: "per_zone: 1, start_time: 3..5"},
		"the lower end of a range first":              {brokers: "per_zone: 1, start_time: 5s..3s"},
		"(2GB) is larger than page_cache (1GB)":       {cluster: "disks: { page_cache: 1GB, dirty_limit: 2GB }"},
		"needs nodes or zone":                         override("cpu_speed: 2"),
		"nodes and zone cannot be used together":      override("nodes: [broker-1], zone: a, cpu_speed: 2"),
		"the cluster has broker-1 to broker-3":        override("nodes: [controller-1], cpu_speed: 2"),
		"unknown zone":                                override("zone: d, cpu_speed: 2"),
		"changes nothing":                             override("zone: a"),
		"at least 1MB/s":                              override("zone: a, disks: { bandwidth: 1kB }"),
		"on broker-1, dirty_limit":                    override("zone: a, disks: { dirty_limit: 9GiB }"),
		"must be the same on all nodes":               override("zone: a, config: { min.insync.replicas: 1 }"),
		`did you mean "replica.fetch.max.bytes"`:      override("zone: a, config: { replica.fetch.max.byte: 1 }"),
		"this zone has no broker":                     {brokers: "nodes: [a, a, b], overrides: [{ zone: c, cpu_speed: 2 }]"},
		"a list of brokers for each partition":        {topic: rf + "replicas: [1, 2, 3]"},
		"lists 1 partitions, and the topic has 3":     {topic: rf + "replicas: [[1, 2, 3]]"},
		"partition 1 has 2 replicas":                  {topic: rf + "replicas: [[1, 2, 3], [1, 2], [1, 2, 3]]"},
		"starts with brokers 1 to 3":                  {topic: rf + "replicas: [[0, 1, 2], [1, 2, 3], [1, 2, 3]]"},
		"names this broker twice":                     {topic: rf + "replicas: [[1, 1, 2], [1, 2, 3], [1, 2, 3]]"},
		"less than one record":                        {topic: rf + "history: { size: 2kB }"},
		"does not fit the topic's max.message.bytes":  {topic: rf + "history: { size: 1GB, message_size: 2MB }"},
		"raise retention.ms":                          {topic: rf + "history: { size: 1GB, age: 200h }"},
		"more than retention.bytes":                   {topic: rf + "history: { size: 100GB }, config: { retention.bytes: 1000000 }"},
		"more than 100000 segments":                   {topic: rf + "history: { size: 1TB }, config: { segment.bytes: 1048576 }"},
		"more than 200 billion records":               {topic: rf + "history: { size: 20TB, message_size: 32B }"},
		"would hold 20 GB of history on a disk of 10": {topic: rf + "history: { size: 20GB }", cluster: "disks: { capacity: 10GB }"},
		"as a share group or with copy_to":            {topic: rf + "history: { size: 1GB }", consumers: "{ name: c, group: g, topic: events, share: true }"},
		"the timeline deletes": {
			topic: rf + "history: { size: 1GB }", timeline: "{ at: 1s, operator: recreate_topic, topic: events }",
		},
	} {
		if _, err := f.load(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got: %v", want, err)
		}
	}
}

// Goal: replicas that the file puts in one zone are lost together with it.
func TestExplicitReplicasCountForGuarantees(t *testing.T) {
	f := machineFile{brokers: "per_zone: 3", topic: "replication.factor: 3, config: { min.insync.replicas: 2 }",
		timeline: "{ at: 10s, for: 10s, fault: zone_outage, target: { zone: a } }"}
	if !f.mustLoad(t).Claims(0).MadeOfAll("no_lost_acks") {
		t.Error("replicas in three zones do not survive the loss of one")
	}
	f.topic += ", replicas: [[1, 4, 7], [1, 2, 3], [2, 5, 8]]"
	if f.mustLoad(t).Claims(0).MadeOfAll("no_lost_acks") {
		t.Error("a partition with all replicas in zone a survives its power loss")
	}
}

// Goal: each resource that cannot sustain the load gets one warning with the right figures, and a load
// that fits gets none. Unless a case says otherwise, 10 MB/s are replicated three times.
func TestOverloads(t *testing.T) {
	const far = "behavior: apache-kafka; network: { cross_zone: { latency: 30ms } }"
	const many = "count: 30, executor: constant-arrival-rate, rate: 100/s, message_size: 100kB"
	const reader = "{ name: c, group: g, topic: events, count: 3 }"
	for _, c := range []struct {
		file machineFile
		want string
	}{
		{machineFile{}, ""},
		{machineFile{cluster: "disks: { bandwidth: 10MB }"}, ""},
		{machineFile{cluster: "disks: { bandwidth: 1MB }"},
			"broker-1 must write 10 MB/s, and its disk moves 1 MB/s. The page cache hides this for up to 1 min 59 s"},
		{machineFile{cluster: "disks: { iops: 10 }"}, "moves 2.62 MB/s. The page cache hides this for up to 2 min 25 s, " +
			"until dirty_limit is reached. The disk's rate comes from disks.iops"},
		{machineFile{cluster: "disks: { bandwidth: 6MB }", brokers: "per_zone: 2"}, ""},
		{machineFile{cluster: "disks: { bandwidth: 4MB, count: 3 }"}, ""},
		{machineFile{cluster: "disks: { bandwidth: 6MB, count: 2 }"}, "must write 6.67 MB/s to the busiest of its 2 disks, which moves 6 MB/s"},
		{machineFile{cluster: "network: { flow: 32Mbit }"}, ""},
		{machineFile{cluster: "network: { flow: 8Mbit }"}, "3.33 MB/s must go from app in zone a to broker-1, and each connection moves 1 MB/s"},
		{machineFile{cluster: "disks: { bandwidth: 6MB }", brokers: "nodes: [a, a, b, b, c]"}, "broker-5 must write 10 MB/s"},
		{machineFile{cluster: "disks: { bandwidth: 3MB }", brokers: "per_zone: 10"}, "the busiest partition must write 3.33 MB/s"},
		{machineFile{cluster: "disks: { bandwidth: 6MB }", topic: "replication.factor: 1, replicas: [[2], [2], [3]]"}, "broker-2 must write 6.67 MB/s"},
		{machineFile{brokers: "per_zone: 1, overrides: [{ zone: b, disks: { bandwidth: 2MB } }]"}, "broker-2 must write 10 MB/s, and its disk moves 2 MB/s"},
		{machineFile{cluster: "disks: { bandwidth: 1MB }", producer: "executor: constant-vus, vus: 10, message_size: 100kB"}, ""},
		{machineFile{cluster: "disks: { bandwidth: 1MB }", producer: many + ", config: { compression.type: lz4 }"}, ""},
		{machineFile{cluster: "disks: { bandwidth: 5MB }",
			producer: "executor: ramping-arrival-rate, rate: 1/s, message_size: 100kB, stages: [{ duration: 10s, target: 80/s }, { duration: 10s, target: 1/s }]"},
			"must write 8 MB/s"},
		{machineFile{brokers: "per_zone: 1, cores: 1, cpu_speed: 0.01"}, "receive and send 16.7 MB/s in all, and it handles at most"},
		{machineFile{cluster: "network: { interface: 72Mbit }", producer: many}, "broker-1 must receive 10 MB/s, and its interface moves 9 MB/s"},
		{machineFile{cluster: "network: { interface: 100Mbit }", producer: many, consumers: reader + ", { name: d, group: h, topic: events, count: 3 }"},
			"broker-1 must send 13.3 MB/s"},
		{machineFile{cluster: "network: { interface: 72Mbit }", topic: "replication.factor: 1"}, "each client of app must send 10 MB/s"},
		{machineFile{cluster: "network: { links: [{ between: [c, a], link: { bandwidth: 16Mbit } }] }"}, "6.67 MB/s must go from zone a to zone c, and that link moves 2 MB/s"},
		{machineFile{cluster: far, producer: many}, "3.33 MB/s must go from broker-1 to broker-2, and a window of 64KiB in each round trip of 60 ms allows 1.09 MB/s"},
		{machineFile{cluster: far, producer: many, brokers: "per_zone: 1, config: { num.replica.fetchers: 4 }"}, ""},
		{machineFile{cluster: "disks: { bandwidth: 6MB }", brokers: "per_zone: 2", timeline: "{ at: 1s, for: 5s, fault: kill, target: { zone: b } }"}, ""},
		{machineFile{cluster: "network: { interface: 60Mbit }", producer: many, topic: "replication.factor: 2", timeline: "{ at: 1s, for: 5s, fault: pause, target: one }",
			consumers: reader + ", { name: d, group: h, topic: events, count: 3 }"}, "broker-1 must send 10 MB/s"},
		{machineFile{cluster: "network: { interface: 100Mbit }", producer: many, topic: "replication.factor: 2", timeline: "{ at: 1s, operator: rolling_restart }",
			consumers: reader + ", { name: d, group: h, topic: events, count: 3 }"}, ""},
		{machineFile{cluster: "network: { interface: 90Mbit }", producer: many, timeline: "{ at: 1s, fault: power_loss, target: { zone: b } }", consumers: reader + ", { name: d, group: h, topic: events, count: 3 }"},
			"broker-1 must send 13.3 MB/s"},
		{machineFile{cluster: "network: { interface: 112Mbit }", producer: many, timeline: "{ at: 1s, fault: power_loss, target: { zone: b } }", consumers: reader + ", { name: d, group: h, topic: events, count: 3 }"},
			"The power_loss event at 1 s leaves 2 of 3 brokers, too few for the load. The network interfaces cannot keep up: " +
				"broker-1 must send 15 MB/s"},
		{machineFile{timeline: "{ at: 1s, for: 5s, fault: disk, target: { node: broker-2 }, bandwidth: 2MB/s }"},
			"The disk event at 1 s leaves too little capacity. The disks cannot keep up: broker-2 must write 10 MB/s"},
		{machineFile{timeline: "{ at: 1s, for: 5s, fault: disk, target: brokers, bandwidth: 2MB/s }"}, "rate comes from the disk fault."},
		{machineFile{timeline: "{ at: 1s, for: 5s, fault: link, zones: [a, b], bandwidth: 1MB/s }"}, "that link moves 1 MB/s"},
		{machineFile{timeline: "{ at: 1s, for: 5s, fault: stress, target: { node: broker-3 }, cpu: 99.9% }"}, "The processors cannot keep up: broker-3"},
		{machineFile{cluster: far, topic: "replication.factor: 1"}, "from app in zone a to broker-2, and a window of 100KiB"},
		{machineFile{cluster: strings.Replace(far, "apache-kafka", "windtunnel", 1), producer: many}, ""},
	} {
		got := c.file.mustLoad(t).Overloads()
		if c.want == "" && len(got) > 0 || c.want != "" && (len(got) != 1 || !strings.Contains(got[0], c.want)) {
			t.Errorf("%+v:\n got %q\nwant %q", c.file, got, c.want)
		}
	}
}

// Goal: only physical cores shorten a pause, so a size with two threads on each core pauses as a machine with half of its cores.
func TestPausesFollowPhysicalCores(t *testing.T) {
	for _, size := range MachineSizes() {
		if size.ThreadsPerCore == 0 {
			t.Errorf("%s has no threads_per_core", size.Name)
		}
	}
	for name, want := range map[string]int64{"": 8, "ec2.m7g.2xlarge": 8, "ec2.m5.2xlarge": 4} {
		if m := (Machine{Cores: 8, Size: machineSize(name)}); m.PhysicalCores() != want {
			t.Errorf("%q has %d physical cores", name, m.PhysicalCores())
		}
	}
}

// Goal: a model has a narrow overload of the full size, although a part of its values has gone into batch headers.
func TestOverloadOfAModel(t *testing.T) {
	s := machineFile{cluster: "disks: { bandwidth: 9900kB }", producer: "rate: 10000/s, message_size: 1kB"}.mustLoad(t)
	s.Scale = 10
	if model := s.Model(); model.Workload.Producers[0].MessageSize > 980 || len(model.Overloads()) != 1 {
		t.Errorf("values of %d bytes, and the overloads %q", model.Workload.Producers[0].MessageSize, model.Overloads())
	}
}
