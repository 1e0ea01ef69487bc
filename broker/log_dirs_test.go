package broker_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/listener"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// jbod is a controller, and three brokers with three log directories each, of which a client talks to the first broker.
type jbod struct {
	secured
	nodes [4]*broker.Node // by id and host
}

var jbodDirs = []string{"/a", "/b", "/c"}

func newJBOD(t *testing.T, properties ...config.KV) *jbod {
	settings, err := config.ParseBroker(properties)
	if err != nil {
		t.Fatal(err)
	}
	c := &jbod{secured: secured{t: t, client: &tester{}}}
	d := disk.Defaults()
	d.Devices, d.Capacity = 3, 1<<30
	cfg := sim.Config{Seed: 1, Topology: netsim.Topology{SameZone: netsim.Link{Latency: netsim.Constant(200 * time.Microsecond)}}}
	for i := range c.nodes {
		name := fmt.Sprint("n", i)
		cfg.Topology.Hosts = append(cfg.Topology.Hosts, netsim.Host{Name: name, Zone: "a", Ports: []netsim.Port{
			{Number: 9092, Listener: edge.ListenerClient}, {Number: 9093, Listener: edge.ListenerController},
		}})
		cfg.Hosts = append(cfg.Hosts, sim.HostConfig{Disk: &d, Cost: sim.BrokerCost(), Boot: func(info sim.BootInfo) edge.Machine {
			c.nodes[i] = broker.New(broker.Config{
				NodeID: int32(i), ClusterID: "jbod", IsBroker: i > 0, IsController: i == 0, Listeners: listener.Plain(name, 9092),
				Voters: []controller.Voter{{Host: "n0", Port: 9093}}, Broker: settings, Seed: info.Seed, LogDirs: jbodDirs,
			})
			return c.nodes[i]
		}})
	}
	cfg.Topology.Hosts = append(cfg.Topology.Hosts, netsim.Host{Name: "client", Zone: "a"})
	cfg.Hosts = append(cfg.Hosts, sim.HostConfig{Boot: func(sim.BootInfo) edge.Machine { return c.client }})
	c.w = sim.New(cfg)
	c.run(10 * time.Second)
	c.connect("n1", 9092)
	c.create("t", []int32{1, 2, 3}, []int32{1, 2, 3}, []int32{1, 2, 3})
	return c
}

func (c *jbod) create(name string, replicas ...[]int32) {
	c.t.Helper()
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: -1, ReplicationFactor: -1}
	for i, ids := range replicas {
		assignment := kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(i), Replicas: ids}
		topic.ReplicaAssignment = append(topic.ReplicaAssignment, assignment)
	}
	req := &kmsg.CreateTopicsRequest{Version: 5, TimeoutMillis: 1000, Topics: []kmsg.CreateTopicsRequestTopic{topic}}
	if code := c.call(req).(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode; code != 0 {
		c.t.Fatalf("create %s: error %d", name, code)
	}
	c.run(time.Second)
}

func (c *jbod) produce(topic string, partition int32, version int16) int16 {
	var b record.Builder
	b.Reset(nil, record.NoProducer(record.None))
	b.Append(1, nil, []byte("value"), nil)
	req := &kmsg.ProduceRequest{Version: version, Acks: -1, TimeoutMillis: 5000, Topics: []kmsg.ProduceRequestTopic{
		{Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: partition, Records: b.Finish()}}},
	}}
	return c.call(req).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode
}

func (c *jbod) move(topic string, partition int32, dir string) int16 {
	req := &kmsg.AlterReplicaLogDirsRequest{Version: 2, Dirs: []kmsg.AlterReplicaLogDirsRequestDir{
		{Dir: dir, Topics: []kmsg.AlterReplicaLogDirsRequestDirTopic{{Topic: topic, Partitions: []int32{partition}}}},
	}}
	return c.call(req).(*kmsg.AlterReplicaLogDirsResponse).Topics[0].Partitions[0].ErrorCode
}

// expectDirs compares DescribeLogDirs of the first broker.
func (c *jbod) expectDirs(want string) {
	c.t.Helper()
	var words []string
	for _, d := range c.call(&kmsg.DescribeLogDirsRequest{Version: 4}).(*kmsg.DescribeLogDirsResponse).Dirs {
		words = append(words, d.Dir)
		if d.ErrorCode != 0 || d.TotalBytes != 1<<30 {
			words = append(words, fmt.Sprintf("(error %d, %d bytes)", d.ErrorCode, d.TotalBytes))
		}
		for _, topic := range d.Topics {
			for _, p := range topic.Partitions {
				words = append(words, fmt.Sprintf("%s-%d%s", topic.Topic, p.Partition, map[bool]string{true: "-future"}[p.IsFuture]))
			}
		}
	}
	if got := strings.Join(words, " "); got != want {
		c.t.Errorf("the directories are %s, want %s", got, want)
	}
}

// expectPartition compares what Metadata says of a partition.
func (c *jbod) expectPartition(topic string, partition int, want string) {
	c.t.Helper()
	req := &kmsg.MetadataRequest{Version: 12, Topics: []kmsg.MetadataRequestTopic{{Topic: &topic}}}
	p := c.call(req).(*kmsg.MetadataResponse).Topics[0].Partitions[partition]
	if got := fmt.Sprintf("leader %d, ISR %v, offline %v", p.Leader, slices.Sorted(slices.Values(p.ISR)), p.OfflineReplicas); got != want {
		c.t.Errorf("%s-%d has %s, want %s", topic, partition, got, want)
	}
}

func (c *jbod) expectCode(what string, got int16, want *kerr.Error) {
	c.t.Helper()
	if err := kerr.TypedErrorForCode(got); err != want {
		c.t.Errorf("%s: %v, want %v", what, err, want)
	}
}

func (c *jbod) breakDisk(host netsim.HostID, device int, ppm uint32) {
	c.w.Disk(host).Drive(device).SetError(disk.AllKinds, edge.ErrIO, ppm)
}

// restart restarts the first broker cleanly.
func (c *jbod) restart(whileDown func()) {
	c.w.Shutdown(1, 0)
	c.run(15 * time.Second)
	whileDown()
	c.w.Start(1, 0)
	c.run(15 * time.Second)
	c.connect("n1", 9092)
}

func forBothBehaviors(t *testing.T, test func(t *testing.T, behavior config.KV)) {
	for _, name := range []string{"windtunnel", "apache-kafka"} {
		t.Run(name, func(t *testing.T) { test(t, config.KV{Name: "windtunnel.behavior", Value: name}) })
	}
}

// Goal: KIP-112 and KIP-858, as a client sees them. A failed directory takes its replicas offline, their leaders move, and the rest of
// the broker serves. A restart creates no second log, and an empty disk brings the replicas back.
func TestOneDirectoryFails(t *testing.T) {
	forBothBehaviors(t, func(t *testing.T, behavior config.KV) {
		c := newJBOD(t, behavior)
		c.create("alone", []int32{1}, []int32{1})
		c.expectDirs("/a alone-0 t-0 /b alone-1 t-1 /c t-2")
		c.expectCode("before the failure", c.produce("t", 1, 9), nil)

		c.breakDisk(1, 1, 1_000_000)
		c.expectCode("the write that fails", c.produce("t", 1, 9), kerr.KafkaStorageError)
		c.expectCode("another replica of the directory", c.produce("alone", 1, 9), kerr.KafkaStorageError)
		c.expectCode("an old client", c.produce("alone", 1, 3), kerr.NotLeaderForPartition)
		c.expectCode("another directory", c.produce("t", 2, 9), nil)
		c.expectCode("a move from the directory", c.move("t", 1, "/a"), kerr.KafkaStorageError)
		c.expectCode("a move to the directory", c.move("t", 0, "/b"), kerr.KafkaStorageError)
		c.run(time.Second)
		c.expectPartition("t", 0, "leader 1, ISR [1 2 3], offline []")
		c.expectPartition("t", 1, "leader 2, ISR [2 3], offline [1]")
		c.expectPartition("alone", 1, "leader -1, ISR [], offline [1]")
		c.create("new", []int32{1})
		c.run(time.Minute)
		const withoutB = "/a alone-0 t-0 /b (error 56, -1 bytes) /c new-0 t-2"
		c.expectDirs(withoutB)

		c.restart(func() {})
		c.expectDirs(withoutB)
		c.expectPartition("t", 1, "leader 2, ISR [2 3], offline [1]")
		c.expectPartition("alone", 1, "leader -1, ISR [], offline [1]")

		c.restart(func() {
			c.breakDisk(1, 1, 0)
			c.w.LoseDevice(1, 1)
		})
		c.expectDirs("/a alone-0 t-0 /b alone-1 t-1 /c new-0 t-2")
		c.expectPartition("t", 1, "leader 2, ISR [1 2 3], offline []")
		c.expectPartition("alone", 1, "leader 1, ISR [1], offline []")
		if end := c.nodes[1].Partitions().Get(log.Partition{Topic: "t", Index: 1}).EndOffset(); end != 1 {
			t.Errorf("the new replica ends at %d", end)
		}
	})
}

// Goal: a directory that fails as the broker creates a replica there is reported, although the controller has no assignment yet.
func TestDirectoryFailsBeforeItsAssignment(t *testing.T) {
	c := newJBOD(t)
	c.breakDisk(1, 1, 1_000_000)
	c.create("new", []int32{1, 2}, []int32{1, 2})
	c.expectPartition("new", 0, "leader 1, ISR [1 2], offline []")
	c.expectPartition("new", 1, "leader 2, ISR [2], offline [1]")
}

// Goal: a broker that cannot report a failed directory halts after log.dir.failure.timeout.ms (KAFKA-15649).
func TestUnreportedFailureHalts(t *testing.T) {
	c := newJBOD(t, config.KV{Name: "log.dir.failure.timeout.ms", Value: "5000"})
	c.w.Pause(0)
	c.breakDisk(1, 1, 1_000_000)
	c.produce("t", 1, 9)
	for _, want := range []int{0, 1} {
		c.run(3 * time.Second)
		if halts, why := c.w.Halts(1); halts != want || halts > 0 && !strings.Contains(why, "log.dir.failure.timeout.ms") {
			t.Errorf("%d halts, want %d: %s", halts, want, why)
		}
	}
}

// Goal: KIP-113. A replica moves under its throttle while it leads, also across a restart, and the controller learns its new directory.
// A directory can be named before the broker has the replica.
func TestReplicaMovesToAnotherDirectory(t *testing.T) {
	forBothBehaviors(t, func(t *testing.T, behavior config.KV) {
		c := newJBOD(t, behavior, config.KV{Name: "replica.alter.log.dirs.io.max.bytes.per.second", Value: "1"})
		c.create("theirs", []int32{2})
		c.expectCode("an unknown directory", c.move("t", 1, "/d"), kerr.LogDirNotFound)
		c.expectCode("an unknown partition", c.move("t", 3, "/a"), kerr.UnknownTopicOrPartition)
		c.expectCode("a replica of another broker", c.move("theirs", 0, "/c"), kerr.ReplicaNotAvailable)
		c.expectCode("the present directory", c.move("t", 1, "/b"), nil)
		c.produce("t", 1, 9)
		c.produce("t", 2, 9)
		c.expectCode("the first move", c.move("t", 1, "/a"), nil)
		c.run(time.Second)
		c.expectCode("the second move", c.move("t", 2, "/b"), nil)
		c.run(time.Second)
		c.expectDirs("/a t-0 t-1 /b t-2-future /c t-2")
		c.expectCode("during the move", c.produce("t", 2, 9), nil)
		c.call(&kmsg.AlterPartitionAssignmentsRequest{Topics: []kmsg.AlterPartitionAssignmentsRequestTopic{
			{Topic: "theirs", Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Replicas: []int32{1}}}},
		}})
		c.run(time.Second)
		c.restart(func() {})
		c.expectDirs("/a t-0 t-1 /b t-2 /c theirs-0")

		c.breakDisk(1, 2, 1_000_000)
		c.produce("theirs", 0, 9)
		c.run(time.Second)
		c.expectPartition("t", 2, "leader 2, ISR [1 2 3], offline []")
		c.expectPartition("theirs", 0, "leader -1, ISR [], offline [1]")
	})
}

// Goal: KIP-858. A move waits for the controller. If the old directory fails while the metadata already names the new one, the replica
// stays offline for the broker and for the controller, and comes back with its records.
func TestMoveWaitsForTheController(t *testing.T) {
	c := newJBOD(t)
	c.create("alone", []int32{1}, []int32{1})
	c.expectCode("before the move", c.produce("alone", 1, 9), nil)
	c.w.Pause(0)
	c.expectCode("the move", c.move("alone", 1, "/c"), nil)
	c.run(2 * time.Second)
	c.expectDirs("/a alone-0 t-0 /b alone-1 t-1 /c alone-1-future t-2")
	c.expectCode("while the move waits", c.produce("alone", 1, 9), nil)

	c.w.Kill(1)
	c.w.Resume(0)
	c.breakDisk(1, 1, 1_000_000)
	c.run(15 * time.Second)
	c.w.Start(1, 0)
	c.run(15 * time.Second)
	c.connect("n1", 9092)
	c.expectPartition("alone", 1, "leader -1, ISR [], offline [1]")

	c.restart(func() { c.breakDisk(1, 1, 0) })
	c.expectPartition("alone", 1, "leader 1, ISR [1], offline []")
	if end := c.nodes[1].Partitions().Get(log.Partition{Topic: "alone", Index: 1}).EndOffset(); end != 2 {
		t.Errorf("the replica ends at %d", end)
	}
}
