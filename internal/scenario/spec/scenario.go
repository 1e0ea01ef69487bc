// Package spec owns the scenario file: its keys, its strict loader, and the
// reference and JSON Schema generated from the struct tags below. The tags are
// the only place where a key is described. Package scenarios is its public face.
//
// The loader never fills a gap by guessing: what it does not understand is an
// error with file, line, column, the offending text and the nearest valid word.
package spec

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
)

// Scenario is one loaded and checked file. Everything in it is explicit:
// defaults have been filled in and Kafka properties parsed.
type Scenario struct {
	File string // the name under which it was loaded
	// PropertyWarnings name the Kafka properties that were ignored or translated, and what was assumed about traces.
	PropertyWarnings []string
	// ForLibrdkafka names the Java clients whose config has properties of librdkafka.
	ForLibrdkafka []string
	Modelled      Modelled
	// Part is zero in a loaded scenario. A run sets it in the scenario that it makes for each of several clusters.
	Part Part

	Name        string        `key:"name" need:"yes" doc:"The scenario's name: letters, digits, dots, dashes and underscores."`
	Description string        `key:"description" doc:"One sentence that says what happens."`
	Guessed     []string      `key:"guessed" doc:"What is a guess, such as [zones, load]. simrun import writes it, and every report warns about it until you remove it."`
	Seed        Seed          `key:"seed" default:"1" doc:"The first seed, decimal or 0x. The same seed gives the same run."`
	Runs        int64         `key:"runs" default:"1" min:"1" max:"1000000" doc:"How many seeds --runs all uses, counting up from seed."`
	Duration    time.Duration `key:"duration" need:"yes" min:"1s" max:"720h" doc:"Virtual time in which load is offered and faults happen. With shared-iterations it is an upper limit: the run settles once all records are sent and the timeline is over."`
	Settle      time.Duration `key:"settle" default:"0s" min:"0s" max:"24h" doc:"Virtual time after the duration in which the cluster must recover. 0s means twice the larger of replica.lag.time.max.ms and the longest session.timeout.ms; a large run then ends early once the cluster has recovered."`
	Scale       Scale         `key:"scale" doc:"Runs a scale model, such as 1/20; see [scale models](../cluster/speed.md#scale-models). --scale sets it."`
	Fast        bool          `key:"fast" default:"false" doc:"Lets producers send in bursts while nothing happens; see [fast runs](../cluster/speed.md#fast-runs). --fast sets it."`
	KnownBugs   []string      `key:"known_bugs" doc:"Bugs to switch on, from [the museum of bugs](museum.md). Each breaks one rule of the protocol on purpose."`
	Cluster     Cluster       `key:"cluster" doc:"The simulated machines and the network between them. A scenario has either this key or clusters."`
	// With Clusters, Cluster is a copy of the first, and the place to change that one.
	Clusters []Cluster     `key:"clusters" named:"yes" doc:"Two to four clusters by name, each with the keys of cluster; see [failover](../cluster/failover.md)."`
	Links    []ClusterLink `key:"links" doc:"The network between clusters. Two clusters without an entry are 35ms apart."`
	Mirrors  []Mirror      `key:"mirrors" doc:"MirrorMaker 2 workers, each of which copies from one cluster to another; see [the rules of mirrors](../reference/mirrors.md#mirrors)."`
	Topics   []Topic       `key:"topics" named:"yes" doc:"The topics, by name. At least one is required, unless a program creates its own."`
	Quotas   []Quota       `key:"quotas" doc:"Client quotas at the start; alter_quota changes them."`
	Groups   []Group       `key:"groups" named:"yes" doc:"Kafka group properties, by group name. Other groups use the brokers' config."`
	Workload Workload      `key:"workload" doc:"The built-in producers and consumers. Only simrun exec runs without producers."`
	Program  *Program      `key:"program" doc:"Your own program under simrun exec; see [testing your own service](../services/test-your-own-service.md)."`
	Timeline []Event       `key:"timeline" doc:"Faults and operator actions, in any order."`
	Expect   Expect        `key:"expect" doc:"What the run must show to pass."`
	Checks   Checks        `key:"checks" doc:"How often the expensive checks run."`
	Notes    []Note        `key:"notes" doc:"What simrun import could not settle, apart from assumed values. Every report shows these notes."`
	NotRead  []Unread      `key:"not_read" doc:"The older form of notes. Each entry is a gap that affects all drills."`
	Origins  []Origin      `key:"origins" doc:"Where each value comes from. simrun import writes it, so that advice can point to your own files. It has no effect on a run."`

	ImportedFrom *Import `key:"imported_from" doc:"What simrun import read. check and fix read it again to verify a patch."`
}

// Cluster is the simulated hardware.
type Cluster struct {
	Name string // "" unless it is one of several

	Behavior    string      `key:"behavior" default:"apache-kafka" enum:"apache-kafka|windtunnel" doc:"Which rules the nodes follow where Apache Kafka and Windtunnel's broker differ; see [the differences from Kafka](fidelity.md)."`
	Release     string      `key:"release" doc:"The Apache Kafka release, 3.6 to 4.4, also written as 3.9.1. It sets the brokers' defaults and rules, and those of Java clients that name no release; see [Kafka releases](../reference/libraries.md#kafka-releases). Without this key it is 4.4."`
	Metadata    string      `key:"metadata" default:"kraft" enum:"kraft|zookeeper" doc:"zookeeper, with a release up to 3.9, gives the brokers ZooKeeper's session timeout. The controllers then stand for the ZooKeeper nodes, and its controller is not modelled."`
	ManagedBy   string      `key:"managed_by" enum:"strimzi|confluent|msk|statefulset|compose" doc:"What restarts the brokers. It chooses the rolling restart of simrun check, and has no effect on a run."`
	Tiered      bool        `key:"tiered" default:"false" doc:"The real cluster has tiered storage that this scenario does not describe. simrun check and simrun size then give no advice about disks."`
	Zones       []string    `key:"zones" need:"yes" doc:"Failure domains, by name or as a number. A broker's zone is also its rack."`
	Controllers Controllers `key:"controllers" short:"count" need:"yes" doc:"The KRaft quorum: dedicated nodes named controller-1 and so on. A number is short for count."`
	Brokers     Brokers     `key:"brokers" short:"count" need:"yes" doc:"The brokers, named broker-1 and so on. A number is short for count."`
	Network     Network     `key:"network" doc:"Latency and capacity between nodes."`
	Disks       Disks       `key:"disks" doc:"The disk of each node."`
	ObjectStore ObjectStore `key:"object_store" doc:"The object store of brokers with remote.log.storage.system.enable; see [tiered storage](../cluster/tiered-storage.md)."`

	OffsetsReplicas Assignment `key:"offsets_replicas" doc:"The brokers of each partition of __consumer_offsets, the preferred leader first. With offsets.topic.num.partitions: 1 and [[1, 2, 3]], broker 1 coordinates every group. Without this key the controller places them."`

	OffsetsHistory      InternalHistory `key:"offsets_history" short:"size" doc:"What __consumer_offsets holds at the start, which a new group coordinator must load. It can also be written as the history of that topic under topics."`
	TransactionsHistory InternalHistory `key:"transactions_history" short:"size" doc:"The same for __transaction_state."`
}

// Controllers says how many controllers there are and where. Exactly one of
// the fields is given.
type Controllers struct {
	PerZone int64    `key:"per_zone" min:"1" max:"9" doc:"Controllers in each zone."`
	Count   int64    `key:"count" min:"1" max:"9" doc:"Controllers in total, assigned to the zones in turn."`
	Nodes   []string `key:"nodes" repeats:"yes" doc:"The zone of each controller, for layouts such as [a, b, c, a, b]."`

	StartTime    *Range   `key:"start_time" doc:"As brokers.start_time."`
	CombinedWith []string `key:"combined_with" doc:"The brokers that share a process with controller-1, controller-2 and so on, such as [broker-1, broker-2, broker-3]. An event that kills, pauses, restarts or isolates one node of a pair hits both."`
	Ephemeral    bool     `key:"ephemeral" default:"false" doc:"As brokers.ephemeral."`

	Quorum string        `key:"quorum" enum:"static|dynamic" doc:"dynamic (KIP-853) is the default if events change the voters."`
	Added  []AddedBroker // by the timeline's add_controllers, in the order of the file
}

// Brokers says how many brokers there are. Exactly one of PerZone, Count and Nodes
// is given.
type Brokers struct {
	PerZone  int64         `key:"per_zone" min:"1" max:"100" doc:"Brokers in each zone, numbered zone by zone: with 2, broker-1 and broker-2 are in the first."`
	Count    int64         `key:"count" min:"1" max:"300" doc:"Brokers in total, assigned to the zones in turn."`
	Nodes    []string      `key:"nodes" repeats:"yes" doc:"The zone of each broker, for layouts such as [a, a, b, b] with only a controller in a third zone."`
	Config   []KV          `key:"config" doc:"Kafka broker properties, by their Kafka names; see config.md. Controllers get them too."`
	Settings config.Broker // Config on top of Kafka's defaults
	Implied  []KV          // the properties that cluster.release and cluster.metadata add to Config
	Added    []AddedBroker // by the timeline's add_brokers, in the order of the file

	StartTime *Range     `key:"start_time" doc:"Time from the launch of a process until it runs, drawn from the seed for each start after time zero. Registration and log recovery come on top. Without this key it is a JVM's, 3s..9s, under apache-kafka and 0s under windtunnel."`
	Machine   string     `key:"machine" doc:"A broker size of Amazon MSK, such as kafka.m7g.xlarge, or an EC2 instance type, such as ec2.i3en.2xlarge. It sets cores and memory, and caps the network interface and the disk at the size's baseline; see [broker sizes](../sizing/machines.md#broker-sizes)."`
	Cores     int64      `key:"cores" min:"1" max:"1024" doc:"Processor cores (vCPUs) of each broker. num.network.threads and num.io.threads bound how many are in use. Without this key and machine it is 8."`
	CPUSpeed  Hundredths `key:"cpu_speed" doc:"Speed of each broker's processor, from 0.01 to 5.00. At 2 all work takes half as long as at 1, the speed without this key; see [the model of processors](../reference/machine-model.md#processors)."`
	Memory    Size       `key:"memory" min:"256MB" max:"1TiB" doc:"Memory of each broker. What the heap leaves of it is the page cache, unless disks.page_cache says otherwise."`
	Heap      Size       `key:"heap" min:"128MB" max:"1TiB" doc:"The JVM's heap (-Xmx). The smaller it is, the more often a broker stops to collect garbage. A broker dies when it is [full](../reference/applications-reference.md#client-leaks-and-the-limits-of-a-broker). Without this key it is half of memory, and at most 6GiB."`
	OpenFiles int64      `key:"open_files" min:"256" max:"2147483647" doc:"Each broker's ulimit -n. Without this key it is 100000."`
	Racks     *bool      `key:"racks" doc:"false: the brokers have no broker.rack. Topics without replicas, and __consumer_offsets, then get one of the placements that Kafka may choose, in which replicas share a zone. Without this key it is true."`
	TLS       bool       `key:"tls" default:"false" doc:"The brokers' connections, to clients and to each other, are encrypted. That takes processor time for each handshake, request and byte."`
	Ephemeral bool       `key:"ephemeral" default:"false" doc:"Their disks are lost with their pods. Only simrun check uses it."`
	Overrides []Override `key:"overrides" doc:"Brokers whose settings or machines differ from the others'. Where entries overlap, the later one wins."`

	LivenessProbe LivenessProbe `key:"liveness_probe" doc:"Kills a broker that takes too long to start, for example while it recovers its logs."`
	StopTime      time.Duration `key:"stop_time" default:"0s" min:"0s" max:"1h" doc:"Extra time that a clean stop takes after the handover of the partitions. The time to flush and close the logs comes on top."`
	GracePeriod   time.Duration `key:"termination_grace_period" min:"1s" max:"24h" doc:"A broker that has not stopped this long after a restart's SIGTERM is killed, and must recover its logs. Without this key there is no limit."`
	// AdvertiseAddresses is set by an advertised.listeners whose host is POD_IP or an IP address.
	AdvertiseAddresses bool
	// Divisor is set in a scale model. It divides the capacities that no key holds: those of machine and memory, and defaults.
	Divisor Scale
}

// AddedBroker is a broker that joins the running cluster.
type AddedBroker struct {
	Zone  string
	Event int // index in the timeline
}

// Network describes the links of a healthy cluster.
type Network struct {
	SameZone  Link       `key:"same_zone" short:"latency" doc:"Between two machines of one zone: nodes, or a client and a node."`
	CrossZone Link       `key:"cross_zone" short:"latency" doc:"Between different zones."`
	Links     []ZoneLink `key:"links" doc:"Links between particular zones, such as a distant region. They replace cross_zone or same_zone."`
	Interface Bandwidth  `key:"interface" default:"0bit" doc:"Capacity of each machine's network interface in each direction, shared by all its connections; 0bit is no limit."`
	Flow      Bandwidth  `key:"flow" default:"0bit" doc:"Capacity of one TCP connection in one direction, which a cloud limits. 0bit is the limit of brokers.machine, or none."`

	IdleTimeout time.Duration `key:"idle_timeout" default:"0s" min:"0s" max:"2h" doc:"A NAT or load balancer between the clients and the brokers drops a connection that is idle for this long, and sends no reset; 0s is none. TCP keep-alive starts only after 2h."`
	DNSCache    time.Duration `key:"dns_cache" default:"30s" min:"0s" max:"720h" doc:"How long a JVM reuses the address that it has looked up (networkaddress.cache.ttl): the clients' and, with behavior apache-kafka, the nodes'. A failed lookup is remembered for 10s."`
}

// Link is one direction of a connection between two machines.
type Link struct {
	Latency   time.Duration `key:"latency" min:"0s" max:"1m" doc:"One-way delay; with p99, its median. The default is 250us in same_zone and 1ms elsewhere; with brokers.machine it is 35us and 470us, as measured on AWS."`
	Jitter    time.Duration `key:"jitter" default:"0s" min:"0s" max:"1m" doc:"Extra delay, uniformly distributed from zero to this."`
	P99       time.Duration `key:"p99" default:"0s" min:"0s" max:"1m" doc:"The 99th percentile of the delay, instead of jitter. Delays are then lognormal, as on a busy network."`
	Measured  []string      `key:"measured" repeats:"yes" doc:"Measured delays to draw from, instead of latency, such as [280us, 300us, 310us, 2ms]."`
	Loss      PPM           `key:"loss" default:"0%" doc:"Share of packets that are lost. TCP turns loss into delay, lower throughput and resets."`
	Bandwidth Bandwidth     `key:"bandwidth" default:"0bit" doc:"Capacity in each direction, shared by all machines of the two zones; 0bit is no limit."`

	Delays []time.Duration // Measured, parsed
	// DefaultLatency is the Latency that the loader has chosen, or 0 if the file states the delays.
	DefaultLatency time.Duration
}

// ZoneLink is the link between two zones, in both directions.
type ZoneLink struct {
	Between []string `key:"between" need:"yes" repeats:"yes" doc:"The two zones. The same zone twice is the network within it."`
	Link    Link     `key:"link" need:"yes" doc:"The link's delay, loss and capacity."`
}

// Disks describes the disk of every node.
type Disks struct {
	WriteLatency time.Duration `key:"write_latency" default:"100us" min:"0s" max:"10s" doc:"Time for a write to reach the page cache."`
	SyncLatency  time.Duration `key:"sync_latency" default:"500us" min:"0s" max:"10s" doc:"Time for fsync. An ec2 machine has its own default."`
	ReadLatency  time.Duration `key:"read_latency" default:"100us" min:"0s" max:"10s" doc:"Time for a read that misses the page cache."`
	Bandwidth    Size          `key:"bandwidth" per:"second" default:"500MB" max:"1TiB" doc:"Throughput, such as 250MB/s; 0B is no limit. brokers.machine changes the default: 250MiB in MSK, 125MiB on EBS, and a local disk's own rate."`
	IOPS         int64         `key:"iops" default:"0" min:"0" max:"10000000" doc:"Operations a second, each of at most 256 KiB; 0 is no limit."`
	QueueDepth   int64         `key:"queue_depth" default:"32" min:"1" max:"1024" doc:"Syncs, reads and write-backs that a disk serves at once. Their latencies overlap, and they share its bandwidth and IOPS. Set 1 for a spinning disk."`
	Count        int64         `key:"count" min:"1" max:"64" doc:"Disks of each node, with one log directory on each. Each has this bandwidth, IOPS and capacity, and they share the page cache. Without this key it is the local disks of brokers.machine, or 1."`
	PageCache    Size          `key:"page_cache" min:"16MB" max:"1TiB" doc:"Memory in which the operating system keeps files; older records are read from the disk. Without this key it follows from brokers.memory, or else is 8GiB."`
	DirtyLimit   Size          `key:"dirty_limit" min:"1MB" max:"1TiB" doc:"Bytes that may wait in the page cache to be written (vm.dirty_bytes). Write-back starts at half of it; above it, writers go at the pace of the disk. Without this key it is an eighth of page_cache."`
	Capacity     Size          `key:"capacity" default:"0B" max:"1PiB" doc:"Size of each disk; 0B is no limit."`
	Flush        Flush         `key:"flush" default:"os" doc:"When logs are synced: os leaves it to the operating system, as Kafka does, so a power loss takes unsynced pages. 'every N' records and before_ack set the default of the topic property flush.messages."`

	LoseUnsynced bool `key:"lose_unsynced" default:"false" doc:"A power loss takes all unsynced data, and not a random part."`
}

// Topic is a topic that exists before the load starts.
type Topic struct {
	Name              string
	Partitions        int64        `key:"partitions" need:"yes" min:"1" max:"10000" doc:"Number of partitions."`
	ReplicationFactor int64        `key:"replication.factor" need:"yes" min:"1" max:"100" doc:"Replicas of each partition, spread over the zones."`
	Config            []KV         `key:"config" doc:"Kafka topic properties, by their Kafka names; see config.md."`
	Settings          config.Topic // Config on top of the brokers' defaults
	Implied           bool         // the loader has added it, as a changelog or as a mirror's copy

	Replicas Assignment `key:"replicas" doc:"The brokers of each partition, the preferred leader first. Without this key the controller places them."`
	History  History    `key:"history" short:"size" doc:"Records that the topic holds when the scenario begins; see [topics with history](../reference/machine-model.md#topics-with-history)."`

	Clusters  []string      `key:"cluster" doc:"With clusters: the cluster that has the topic, or a list of clusters that each have such a topic. Without this key it is the first."`
	CreatedAt time.Duration `key:"created_at" default:"0s" min:"0s" max:"720h" doc:"With mirrors: when the topic is created. A mirror finds it at its next refresh, and its producers cannot start before."`
}

// Group is what a group of consumers has for itself from the start.
type Group struct {
	Name   string
	Config []KV `key:"config" need:"yes" doc:"Kafka group properties, by their Kafka names; see config.md. A share group that is to begin at the first record needs share.auto.offset.reset: earliest."`
}

// Compacted tells whether cleanup.policy has compact.
func (t *Topic) Compacted() bool { return t.Settings.CleanupPolicy.Has(config.CleanupCompact) }

// TopicIndex is where a topic stands among all; -1 if there is none of that name.
func (s *Scenario) TopicIndex(name string) int {
	for i := range s.Topics {
		if s.Topics[i].Name == name {
			return i
		}
	}
	return -1
}

// Topic is the topic with a name, or nil.
func (s *Scenario) Topic(name string) *Topic {
	if i := s.TopicIndex(name); i >= 0 {
		return &s.Topics[i]
	}
	return nil
}

// Compacts tells whether any topic is compacted.
func (s *Scenario) Compacts() bool {
	return slices.ContainsFunc(s.Topics, func(t Topic) bool { return t.Compacted() })
}

// Workload is everything that the clients do.
type Workload struct {
	Producers []Producer `key:"producers" doc:"Producers. Each entry is a number of identical clients."`
	Consumers []Consumer `key:"consumers" doc:"Consumers. Each entry is a number of identical clients."`

	Growth  *PPM `key:"growth" doc:"How much the load grows in a month, such as 4%. simrun check and simrun size plan for it; it has no effect on a run. Without this key the growth is unknown."`
	Average *PPM `key:"average" doc:"The mean load as a share of this one, which is then the peak. It has no effect on a run. Without this key the mean is unknown."`
}

// Producer is a group of identical producers.
type Producer struct {
	Name     string   `key:"name" need:"yes" doc:"The entry's name, which is also the client.id unless config sets one. The clients are named NAME-1, NAME-2 and so on."`
	Client   string   `key:"client" doc:"The client library: java, librdkafka, sarama, franz-go, kafkajs, kafka-go, kafka-python, aiokafka, or a wrapper such as confluent-kafka-python or spring-kafka; java@3.6 also names the release. It sets the defaults, the names in config and the behaviour under faults; see [client libraries](../cluster/clients.md). Without this key it is java."`
	Count    int64    `key:"count" default:"1" min:"1" max:"10000" doc:"How many producers."`
	Spread   string   `key:"spread" enum:"zones" doc:"zones assigns the clients to the zones in turn, which is the default."`
	Zone     string   `key:"zone" doc:"Puts all of them in one zone instead."`
	Cluster  string   `key:"cluster" doc:"With clusters: the cluster beside which they run until a fail_over. Without this key it is that of their topic."`
	Topic    string   `key:"topic" doc:"The topic that they write, or a list of topics, which each producer writes in turn with one buffer.memory. It is required unless a trace names the topics."`
	Topics   []string // all of them, if there are several; Topic is then the first
	Executor string   `key:"executor" enum:"@executor" doc:"How load is generated. Without this key it follows from trace, stages, rate, records or vus. Arrival rates and replay are open models: a stall does not lower the offered load."`
	// Load has the keys of the executor. As reads them, and Edit changes them.
	Load Executor

	Compressibility *PPM          `key:"compressibility" doc:"The share of each value that compression can remove: 75% shrinks it to a quarter, and 0% is random data. Without this key all values share their bytes and compress to almost nothing."`
	MessageSize     Size          `key:"message_size" bare:"yes" default:"1KiB" min:"32B" max:"16MiB" doc:"Bytes of a record's value; the first 32 identify the record."`
	Record          *Record       `key:"record" doc:"Under simrun exec: what the records hold, instead of message_size bytes; see [input for your service](../services/test-your-own-service.md#give-it-input)."`
	MessageSizes    *Sizes        `key:"message_sizes" doc:"A distribution of sizes instead of message_size, such as { p50: 1KiB, p99: 100KiB, max: 2MB }. Records above a limit fail, and the run goes on."`
	Keys            Keys          `key:"keys" short:"distribution" doc:"How keys are chosen. A word is short for distribution."`
	PartitionShares []string      `key:"partition_shares" repeats:"yes" doc:"Each partition's share of the records, such as [12%, 12%, 64%, 12%]. The application then names the partition, so the partitioner has no say. A key stays in one partition."`
	Tombstones      PPM           `key:"tombstones" default:"0%" doc:"Share of records that have a key and no value, so that compaction removes the key. It needs keys."`
	BatchRecords    int64         `key:"batch_records" default:"0" min:"0" max:"100000" doc:"Close every batch at this many records; 0 leaves it to batch.size and linger.ms."`
	Transaction     Transaction   `key:"transaction" short:"every" doc:"Makes each producer send in transactions, with its own name as transactional.id."`
	StartAt         time.Duration `key:"start_at" default:"0s" min:"0s" max:"720h" doc:"When they start."`
	StartTime       *Range        `key:"start_time" doc:"Time from the launch of a process until it uses its client, such as 5s or 20s..40s, for each start after time zero. Without this key it is 0s."`
	For             time.Duration `key:"for" default:"0s" min:"0s" max:"720h" doc:"How long they send; 0s is until the duration ends."`
	Config          []KV          `key:"config" doc:"Kafka producer properties, by their Kafka names (config.md) or those of the client library (clients.md)."`
	Settings        clientconfig.Producer

	CPUSpeed     Hundredths `key:"cpu_speed" doc:"Speed of the core on which each producer's sender thread runs, as for brokers; see [the model of clients](../reference/machine-model.md#clients)."`
	OneBootstrap bool       `key:"one_bootstrap" default:"false" doc:"Their bootstrap.servers names only broker-1, and not every broker."`
	Established  bool       `key:"established" default:"false" doc:"They have run for long, so the leaders know them, and no batch can overtake their first batch in a partition (first-sequence in [the differences from Kafka](fidelity.md)). A restarted producer and an added partition are still new. The drills set this key; real runs ignore it."`

	EventAge time.Duration `key:"event_age" min:"1ms" max:"87600h" doc:"Dates each record's timestamp this far back, as in a backfill."`

	NewClients *NewClients `key:"new_clients" doc:"The application makes a client for each request, or [leaks clients](../reference/applications-reference.md#client-leaks-and-the-limits-of-a-broker)."`

	OnError        string        `key:"on_error" enum:"continue|exit" doc:"exit ends the process at the first send or call that fails, and the records in its buffer are gone. Without this key the application continues."`
	RestartBackoff *Range        `key:"restart_backoff" doc:"The wait before a process that has exited is launched again. It doubles with each exit in a row: 10s..5m is Kubernetes' CrashLoopBackOff. Without this key it is 5s."`
	GracePeriod    time.Duration `key:"termination_grace_period" min:"1s" max:"24h" doc:"How long a process may take to stop in a restart or a scale-down before it is killed. Without this key it is 30s, as in Kubernetes."`
}

// LoadEnd is when producers stop to send.
func (s *Scenario) LoadEnd(p *Producer) time.Duration {
	if p.For > 0 {
		return min(s.Duration, p.StartAt+p.For)
	}
	return s.Duration
}

// Transaction says how an application uses transactions; without Every it does not.
type Transaction struct {
	Every time.Duration `key:"every" need:"yes" min:"1ms" max:"24h" doc:"How long after its first record a transaction ends. The application waits for the end, and sends the records that became due meanwhile late."`
	Abort PPM           `key:"abort" default:"0%" doc:"Share of transactions that the application aborts after sending their records. It also aborts failed transactions, and replaces a fenced producer."`
}

// Keys says how record keys are chosen.
type Keys struct {
	Distribution string     `key:"distribution" default:"none" enum:"none|uniform|zipf|sequential|hot" doc:"none sends no key. hot gives one key its share and spreads the rest evenly."`
	Cardinality  int64      `key:"cardinality" default:"1000" min:"1" max:"100000000" doc:"Number of different keys."`
	Exponent     Hundredths `key:"exponent" default:"0.99" doc:"How steep zipf is, in steps of 0.01 from 0.01 to 5.00."`
	Share        PPM        `key:"share" default:"50%" doc:"The hot key's share of all records."`
}

// Consumer is a group of identical consumers.
type Consumer struct {
	Name           string        `key:"name" need:"yes" doc:"The entry's name, which is also the client.id unless config sets one. The clients are named NAME-1, NAME-2 and so on."`
	Client         string        `key:"client" doc:"The client library, as for producers, or kafka-streams."`
	Group          string        `key:"group" doc:"The consumer group that they join. It is required unless config has group.id."`
	Share          bool          `key:"share" default:"false" doc:"Makes it a share group (KIP-932): each record goes to any member with capacity, and is redelivered until one accepts it. The members behave as Java's KafkaShareConsumer."`
	Release        PPM           `key:"release" default:"0%" doc:"With share: the share of records that the application releases for another attempt. It sets share.acknowledgement.mode: explicit."`
	Reject         PPM           `key:"reject" default:"0%" doc:"With share: the share of records that the application rejects, which are not delivered again. It sets share.acknowledgement.mode: explicit."`
	Renew          bool          `key:"renew" default:"false" doc:"With share: the application renews the locks of records that it has not processed yet (KIP-1222), when half of share.record.lock.duration.ms has passed. It sets share.acknowledgement.mode: explicit."`
	Count          int64         `key:"count" default:"1" min:"1" max:"10000" doc:"How many consumers."`
	Spread         string        `key:"spread" enum:"zones" doc:"zones assigns the clients to the zones in turn, which is the default."`
	Zone           string        `key:"zone" doc:"Puts all of them in one zone instead."`
	Cluster        string        `key:"cluster" doc:"With clusters: the cluster beside which they run until a fail_over. Without this key it is that of their topic."`
	Topics         []string      `key:"topic" need:"yes" doc:"The topic that they read, or a list of topics."`
	CopyTo         string        `key:"copy_to" doc:"A topic to which each consumer copies every record: in the transaction that commits its offsets, or as copy_mode says. A copy has the size of its source. It sets enable.auto.commit: false and auto.offset.reset: earliest. config may also set the producer's transaction.timeout.ms (10000 otherwise), max.request.size, buffer.memory, batch.size and max.block.ms."`
	CopyMode       string        `key:"copy_mode" enum:"exactly_once|at_least_once" doc:"at_least_once copies without transactions: the application waits for the copies of a poll before it commits, and reads again if one fails. Each redelivered record is then copied again. Without this key it is exactly_once for Java and Spring, processing.guarantee for kafka-streams, and otherwise at_least_once."`
	CopySize       Size          `key:"copy_size" bare:"yes" min:"32B" max:"16MiB" doc:"Bytes of each copy, if the application's output is larger or smaller than its input."`
	ProcessingTime time.Duration `key:"processing_time" default:"0s" min:"0s" max:"1h" doc:"Time that the application takes for each record."`
	Lag            []Lag         `key:"lag" doc:"Partitions in which the group begins behind, in the topic's history. In the others auto.offset.reset decides."`
	CommitsChanges bool          `key:"commits_changes" doc:"A commit names only the partitions whose offset has moved, as when an application commits the offsets of the records that it has polled. Without this key, Java's client commits all its partitions."`
	Committed      bool          `key:"committed" doc:"The group has run before: it begins with an offset at the end of each partition that has no lag, so auto.offset.reset does not apply at its start."`
	OnPoisonPill   string        `key:"on_poison_pill" default:"crash" enum:"crash|skip" doc:"What the application does with a record that it cannot deserialize. crash exits, restarts after restart_backoff and gets the same record again; skip seeks past it."`
	StartAt        time.Duration `key:"start_at" default:"0s" min:"0s" max:"720h" doc:"When they start."`
	StartTime      *Range        `key:"start_time" doc:"As for producers."`
	StopAt         time.Duration `key:"stop_at" default:"0s" min:"0s" max:"720h" doc:"When they stop and, unless they are static members, leave the group; 0s is never."`
	Pauses         []Window      `key:"pauses" doc:"Periods in which the deployment is stopped, at most 100. The consumers finish their records and, unless they are static members, leave the group. One that is still running at the end is killed. New processes then join."`
	Stalls         []Window      `key:"stalls" doc:"Periods in which the application hangs and does not poll. Heartbeats continue until max.poll.interval.ms has passed."`
	InstanceIDs    bool          `key:"instance_ids" default:"false" doc:"Gives each consumer its own group.instance.id (static membership)."`
	Racks          bool          `key:"racks" default:"false" doc:"Sets each consumer's client.rack to its zone. With a replica.selector.class on the brokers it then fetches from a replica in that zone. Assignors prefer partitions that have one there."`
	Config         []KV          `key:"config" doc:"Kafka consumer properties, by their Kafka names (config.md) or those of the client library (clients.md)."`
	Settings       clientconfig.Consumer

	CPUSpeed     Hundredths `key:"cpu_speed" doc:"Speed of the core on which each consumer polls, as for brokers. It does not change processing_time."`
	OneBootstrap bool       `key:"one_bootstrap" default:"false" doc:"As for producers."`

	NewClients *NewClients `key:"new_clients" doc:"As for producers. The new consumers do not join the group."`

	OnError        string          `key:"on_error" enum:"continue|exit" doc:"exit ends the process when a commit, a transaction or a login fails, or a poll returns an error. Without this key the application continues."`
	RestartBackoff *Range          `key:"restart_backoff" doc:"As for producers."`
	GracePeriod    time.Duration   `key:"termination_grace_period" min:"1s" max:"24h" doc:"As for producers."`
	LeaveGroup     *bool           `key:"leave_group" doc:"false: a member that closes keeps its session, and so its partitions, until session.timeout.ms. Without this key it is true, except for kafka-streams."`
	Sink           *BufferedSink   `key:"sink" short:"flush_every" doc:"The application buffers its results, and flushes them later."`
	State          *State          `key:"state" short:"size" doc:"A state store, which a member restores before it works on a partition; see [the state of applications](../reference/applications-reference.md#state)."`
	LivenessProbe  LivenessProbe   `key:"liveness_probe" doc:"As for brokers. A consumer serves once it has joined its group and restored its state."`
	Streams        StreamsSettings // of client: kafka-streams
}

// Window is a span of virtual time.
type Window struct {
	At  time.Duration `key:"at" need:"yes" min:"0s" max:"720h" doc:"When it begins."`
	For time.Duration `key:"for" need:"yes" min:"1ms" max:"720h" doc:"How long it lasts."`
}

// Checks tunes the checkers; the streaming checks always see every record.
type Checks struct {
	Porcupine  PPM   `key:"porcupine" default:"10%" doc:"Share of partitions that porcupine checks for linearizability too, at least one unless this is 0%. Below 100% it checks the first 200,000 operations of each, and only in a simulation."`
	Window     int64 `key:"window" default:"256" min:"16" max:"4096" doc:"Operations in one porcupine window."`
	SweepEvery int64 `key:"sweep_every" default:"100000" min:"100" max:"1000000000" doc:"Events between two full checks of the cluster's invariants."`
}

// KV is one Kafka property as written.
type KV = config.KV
