// Package scenarios owns the scenario file: its vocabulary, its strict loader,
// the files that are shipped, and the reference and JSON Schema generated from
// the struct tags below. The tags are the only place where a key is described.
//
// The loader never fills a gap by guessing: what it does not understand is one
// error with file, line, column, the offending text and the nearest valid word.
package scenarios

import (
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/sim/client/clientconfig"
)

// Scenario is one loaded and checked file. Everything in it is explicit:
// defaults have been filled in and Kafka properties parsed.
type Scenario struct {
	File string // the name under which it was loaded
	// PropertyWarnings name the Kafka properties that were ignored or translated, and what was assumed about traces.
	PropertyWarnings []string
	Modelled         Modelled

	Name        string        `key:"name" need:"yes" doc:"The scenario's name: lower-case letters, digits and dashes."`
	Description string        `key:"description" doc:"One sentence that says what happens."`
	Seed        Seed          `key:"seed" default:"1" doc:"The first seed, decimal or 0x; a run with the same seed is the same run."`
	Runs        int64         `key:"runs" default:"1" min:"1" max:"1000000" doc:"How many seeds to run, counting up from seed."`
	Duration    time.Duration `key:"duration" need:"yes" min:"1s" max:"720h" doc:"Virtual time during which load is offered and faults happen. Load that is counted in records (shared-iterations) ends when they are sent, and the run settles once the timeline is over too; the duration is then the limit."`
	Settle      time.Duration `key:"settle" default:"0s" min:"0s" max:"24h" doc:"Virtual time after the duration in which everything must come to rest; 0s takes twice the larger of replica lag and group session."`
	Scale       Scale         `key:"scale" doc:"Runs a scale model, such as 1/20; see [model-your-cluster.md](model-your-cluster.md#run-a-scale-model). --scale sets it."`
	KnownBugs   []string      `key:"known_bugs" doc:"Switches of the museum that are turned on; each breaks one rule of the protocol on purpose."`
	Cluster     Cluster       `key:"cluster" need:"yes" doc:"The simulated machines and what connects them."`
	Topics      []Topic       `key:"topics" need:"yes" named:"yes" doc:"The topics, by name."`
	Quotas      []Quota       `key:"quotas" doc:"What clients may ask of the cluster, from its start; alter_quota changes it."`
	Groups      []Group       `key:"groups" named:"yes" doc:"What groups of consumers have for themselves, by name; others have what the brokers' config says."`
	Workload    Workload      `key:"workload" doc:"The built-in producers and consumers. Only simrun exec runs without producers."`
	Program     *Program      `key:"program" doc:"Your own program under simrun exec; see [test-your-own-service.md](test-your-own-service.md)."`
	Timeline    []Event       `key:"timeline" doc:"Faults and operator actions, in any order."`
	Expect      Expect        `key:"expect" doc:"What the run must show to pass."`
	Checks      Checks        `key:"checks" doc:"How much the costly checkers look at."`
}

// Cluster is the simulated hardware.
type Cluster struct {
	Behavior    string      `key:"behavior" default:"apache-kafka" enum:"apache-kafka|windtunnel" doc:"Whose rules the nodes follow where Apache Kafka and Windtunnel's own broker differ; see fidelity.md."`
	Zones       []string    `key:"zones" need:"yes" doc:"Failure domains; each is also the rack of its brokers."`
	Controllers Controllers `key:"controllers" short:"count" need:"yes" doc:"The metadata quorum. Controllers are nodes of their own, named controller-1 and so on."`
	Brokers     Brokers     `key:"brokers" short:"count" need:"yes" doc:"The brokers, named broker-1 and so on."`
	Network     Network     `key:"network" doc:"Latency and capacity between nodes."`
	Disks       Disks       `key:"disks" doc:"The disk of each node."`
}

// Controllers says how many controllers there are and where. Exactly one of
// the fields is given.
type Controllers struct {
	PerZone int64    `key:"per_zone" min:"1" max:"9" doc:"Controllers in each zone."`
	Count   int64    `key:"count" min:"1" max:"9" doc:"Controllers in all, dealt to the zones in turn."`
	Nodes   []string `key:"nodes" repeats:"yes" doc:"The zone of each controller, for layouts such as [a, b, c, a, b]."`

	StartTime *Range `key:"start_time" doc:"As brokers.start_time."`
}

// Brokers says how many brokers there are. Exactly one of PerZone, Count and Nodes
// is given.
type Brokers struct {
	PerZone  int64         `key:"per_zone" min:"1" max:"100" doc:"Brokers in each zone; zone after zone, so that broker-1 and broker-2 share the first."`
	Count    int64         `key:"count" min:"1" max:"300" doc:"Brokers in all, dealt to the zones in turn."`
	Nodes    []string      `key:"nodes" repeats:"yes" doc:"The zone of each broker, for layouts such as [a, a, b, b] with a third zone for a controller alone."`
	Config   []KV          `key:"config" doc:"Kafka broker properties, by their Kafka names; see config.md. Controllers get them too."`
	Settings config.Broker // Config on top of Kafka's defaults
	Added    []AddedBroker // by the timeline's add_brokers, in the order of the file

	StartTime *Range     `key:"start_time" doc:"Time from the launch of a process until it runs, drawn from the seed for each start after time zero. Registration and log recovery come on top. Without this key it is a JVM's, 3s..9s, under apache-kafka and 0s under windtunnel."`
	CPUSpeed  Hundredths `key:"cpu_speed" doc:"Speed of each broker's processor, from 0.01 to 5.00. At 1, the speed without this key, a broker handles about 150,000 small requests or 2.5 GB a second."`
	Overrides []Override `key:"overrides" doc:"Brokers whose settings or machines differ from the others'. Where entries overlap, the later one wins."`

	LivenessProbe LivenessProbe `key:"liveness_probe" doc:"Kills a broker that takes too long to start, for example while it recovers its logs."`
	// AdvertiseAddresses is set by an advertised.listeners whose host is POD_IP or an IP address.
	AdvertiseAddresses bool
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
	Links     []ZoneLink `key:"links" doc:"Between particular zones, instead of cross_zone or same_zone: a region that is far away."`
	Interface Bandwidth  `key:"interface" default:"0bit" doc:"Capacity of each machine's network interface, in and out, for all of its connections together; 0bit is no limit."`

	IdleTimeout time.Duration `key:"idle_timeout" default:"0s" min:"0s" max:"2h" doc:"A NAT or load balancer between the clients and the brokers drops a connection that is idle for this long, and sends no reset; 0s is none. TCP keep-alive starts only after 2h."`
	DNSCache    time.Duration `key:"dns_cache" default:"30s" min:"0s" max:"720h" doc:"How long a JVM reuses the address that it has looked up (networkaddress.cache.ttl): the clients' and, with behavior apache-kafka, the nodes'. A failed lookup is remembered for 10s."`
}

// Link is one direction of a connection between two machines.
type Link struct {
	Latency   time.Duration `key:"latency" min:"0s" max:"1m" doc:"One-way delay; with p99, its median. Where nothing is said it is 250us in same_zone and 1ms elsewhere."`
	Jitter    time.Duration `key:"jitter" default:"0s" min:"0s" max:"1m" doc:"Added to the delay, uniformly from zero to this."`
	P99       time.Duration `key:"p99" default:"0s" min:"0s" max:"1m" doc:"The delay of one packet in a hundred, instead of jitter: delays are then lognormal, as on a busy network."`
	Measured  []string      `key:"measured" repeats:"yes" doc:"Delays that were measured, instead of latency: each is equally likely, for example [280us, 300us, 310us, 2ms]."`
	Loss      PPM           `key:"loss" default:"0%" doc:"Share of packets lost, always; TCP shows it as delay, less throughput and resets."`
	Bandwidth Bandwidth     `key:"bandwidth" default:"0bit" doc:"Capacity in each direction, shared by all machines of the two zones; 0bit is no limit."`

	Delays []time.Duration // Measured, parsed
}

// ZoneLink is the link between two zones, in both directions.
type ZoneLink struct {
	Between []string `key:"between" need:"yes" repeats:"yes" doc:"The two zones; one zone twice is the network within it."`
	Link    Link     `key:"link" need:"yes" doc:"What lies between them."`
}

// Disks describes the disk of every node.
type Disks struct {
	WriteLatency time.Duration `key:"write_latency" default:"100us" min:"0s" max:"10s" doc:"Time for a write to reach the page cache."`
	SyncLatency  time.Duration `key:"sync_latency" default:"500us" min:"0s" max:"10s" doc:"Time for fsync."`
	ReadLatency  time.Duration `key:"read_latency" default:"100us" min:"0s" max:"10s" doc:"Time for a read that the page cache does not answer."`
	Bandwidth    Size          `key:"bandwidth" per:"second" default:"500MB" max:"1TiB" doc:"Bytes a second; 0B is no limit."`
	IOPS         int64         `key:"iops" default:"0" min:"0" max:"10000000" doc:"Operations a second, each of at most 256 KiB; 0 is no limit."`
	PageCache    Size          `key:"page_cache" min:"16MB" max:"1TiB" doc:"Memory in which the operating system keeps files; older records are read from the disk. Without this key it is 8GiB."`
	DirtyLimit   Size          `key:"dirty_limit" min:"1MB" max:"1TiB" doc:"Bytes that may wait in the page cache to be written (vm.dirty_bytes). Write-back starts at half of it; above it, writers go at the pace of the disk. Without this key it is an eighth of page_cache."`
	Capacity     Size          `key:"capacity" default:"0B" max:"1PiB" doc:"Size of the disk; 0B is no limit."`
	Flush        Flush         `key:"flush" default:"os" doc:"When logs are synced: os as in Kafka (power loss takes unsynced pages), 'every N' records, or before_ack. It is the default of the topic property flush.messages."`
}

// Topic is a topic that exists before the load starts.
type Topic struct {
	Name              string
	Partitions        int64        `key:"partitions" need:"yes" min:"1" max:"10000" doc:"Number of partitions."`
	ReplicationFactor int64        `key:"replication.factor" need:"yes" min:"1" max:"100" doc:"Copies of each partition, spread over zones."`
	Config            []KV         `key:"config" doc:"Kafka topic properties, by their Kafka names; see config.md."`
	Settings          config.Topic // Config on top of the brokers' defaults

	Replicas Assignment `key:"replicas" doc:"The brokers of each partition, the preferred leader first. Without this key the controller places them."`
	History  History    `key:"history" short:"size" doc:"Records that the topic holds when the scenario begins; see [machines.md](machines.md#topics-with-history)."`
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

// PartitionsAtEnd is how many partitions a topic has once the timeline's
// add_partitions have been carried out.
func (s *Scenario) PartitionsAtEnd(t *Topic) int64 {
	count := t.Partitions
	for i := range s.Timeline {
		if e := &s.Timeline[i]; e.Operator == "add_partitions" && e.Topic == t.Name {
			count = max(count, e.Partitions)
		}
	}
	return count
}

// Grows tells whether the timeline adds partitions to a topic.
func (s *Scenario) Grows() bool {
	return slices.ContainsFunc(s.Topics, func(t Topic) bool { return s.PartitionsAtEnd(&t) > t.Partitions })
}

// Workload is everything that the clients do.
type Workload struct {
	Producers []Producer `key:"producers" doc:"Groups of identical producers."`
	Consumers []Consumer `key:"consumers" doc:"Groups of identical consumers."`
}

// Producer is a group of identical producers.
type Producer struct {
	Name            string        `key:"name" need:"yes" doc:"Name of the group, and the client.id of all of them unless config has another; clients are called name-1 and so on."`
	Count           int64         `key:"count" default:"1" min:"1" max:"10000" doc:"How many producers."`
	Spread          string        `key:"spread" enum:"zones" doc:"zones deals the clients to the zones in turn, which is the default."`
	Zone            string        `key:"zone" doc:"Puts all of them in one zone instead."`
	Topic           string        `key:"topic" doc:"The topic that they write, or a list of topics, which each producer writes in turn with one buffer.memory. It is required unless a trace names the topics."`
	Topics          []string      // all of them, if there are several; Topic is then the first
	Executor        string        `key:"executor" enum:"constant-arrival-rate|ramping-arrival-rate|constant-vus|shared-iterations|replay" doc:"How load is made. The arrival rates are open models: a stall does not lower the offered load."`
	Rate            Rate          `key:"rate" doc:"Records a second by all of them together (constant-arrival-rate; first rate of ramping-arrival-rate)."`
	Stages          []Stage       `key:"stages" doc:"Rates to move to in straight lines (ramping-arrival-rate)."`
	VUs             int64         `key:"vus" min:"1" max:"10000" doc:"Records in flight at a time in each producer (constant-vus)."`
	ThinkTime       time.Duration `key:"think_time" default:"0s" min:"0s" max:"1h" doc:"Pause after an acknowledgement before the next record (constant-vus)."`
	Records         int64         `key:"records" min:"1" max:"1000000000000" doc:"Records in all, sent as fast as the cluster takes them (shared-iterations)."`
	Trace           string        `key:"trace" doc:"The file to replay, relative to the scenario file: from simrun import --record, or CSV or JSON Lines (replay)."`
	Speed           Hundredths    `key:"speed" max:"1000" doc:"How many times as fast as it was recorded the trace is replayed, from 0.01 to 1000; 1 without this key (replay)."`
	Loop            bool          `key:"loop" default:"false" doc:"Starts the trace again when it ends (replay)."`
	Compressibility *PPM          `key:"compressibility" doc:"The share of each value that compression can remove: 75% shrinks it to a quarter, and 0% is random data. Without this key all values share their bytes and compress to almost nothing."`
	MessageSize     Size          `key:"message_size" bare:"yes" default:"1KiB" min:"32B" max:"16MiB" doc:"Bytes of a record's value; the first 32 identify the record."`
	Keys            Keys          `key:"keys" short:"distribution" doc:"How keys are chosen."`
	Tombstones      PPM           `key:"tombstones" default:"0%" doc:"Share of records that have a key and no value: a compacted topic forgets the key. What identifies such a record stands in a header. Needs keys."`
	BatchRecords    int64         `key:"batch_records" default:"0" min:"0" max:"100000" doc:"Close every batch at this many records; 0 leaves it to batch.size and linger.ms."`
	Transaction     Transaction   `key:"transaction" short:"every" doc:"Has each send its records in transactions, under its name as transactional.id."`
	StartAt         time.Duration `key:"start_at" default:"0s" min:"0s" max:"720h" doc:"When they start."`
	For             time.Duration `key:"for" default:"0s" min:"0s" max:"720h" doc:"How long they send; 0s is until the duration ends."`
	Config          []KV          `key:"config" doc:"Kafka producer properties, by their Kafka names; see config.md."`
	Settings        clientconfig.Producer
}

// LoadEnd is when producers stop to send.
func (s *Scenario) LoadEnd(p *Producer) time.Duration {
	if p.For > 0 {
		return min(s.Duration, p.StartAt+p.For)
	}
	return s.Duration
}

// Stage is one leg of a ramp.
type Stage struct {
	Duration time.Duration `key:"duration" need:"yes" min:"1ms" max:"720h" doc:"How long the leg takes."`
	Target   Rate          `key:"target" need:"yes" doc:"The rate at its end."`
}

// Transaction says how an application uses transactions; without Every it does not.
type Transaction struct {
	Every time.Duration `key:"every" need:"yes" min:"1ms" max:"24h" doc:"How long after its first record a transaction is ended. Until it is, the application waits, and sends late what is due."`
	Abort PPM           `key:"abort" default:"0%" doc:"Share of transactions that the application aborts once it has sent their records. Those that fail it aborts in any case; a producer that is fenced it replaces."`
}

// Keys says how record keys are chosen.
type Keys struct {
	Distribution string     `key:"distribution" default:"none" enum:"none|uniform|zipf|sequential|hot" doc:"none sends no key; hot gives one key its share and spreads the rest."`
	Cardinality  int64      `key:"cardinality" default:"1000" min:"1" max:"100000000" doc:"Number of different keys."`
	Exponent     Hundredths `key:"exponent" default:"0.99" doc:"How steep zipf is, in steps of 0.01 from 0.01 to 5.00."`
	Share        PPM        `key:"share" default:"50%" doc:"The hot key's share of all records."`
}

// Consumer is a group of identical consumers.
type Consumer struct {
	Name           string        `key:"name" need:"yes" doc:"Name of the clients, which are called name-1 and so on, and the client.id of all of them unless config has another."`
	Group          string        `key:"group" doc:"The consumer group that they join. It is required unless config has group.id."`
	Share          bool          `key:"share" default:"false" doc:"Whether it is a share group (KIP-932), a queue: each record goes to one of its members, whoever has time, and again to any of them until one accepts it. Members are Java's KafkaShareConsumer."`
	Release        PPM           `key:"release" default:"0%" doc:"With share, the records that the application gives back, as when it has failed and another attempt may succeed. Each of release and reject sets share.acknowledgement.mode: explicit."`
	Reject         PPM           `key:"reject" default:"0%" doc:"With share, the records that the application rejects, as those that nobody can work on: they are delivered no more."`
	Renew          bool          `key:"renew" default:"false" doc:"With share, whether the application says in time that it needs records for longer that it has not got to, so that slow work does not lose them to others (KIP-1222). It polls when half of the group's share.record.lock.duration.ms is over. Sets share.acknowledgement.mode: explicit."`
	Count          int64         `key:"count" default:"1" min:"1" max:"10000" doc:"How many consumers."`
	Spread         string        `key:"spread" enum:"zones" doc:"zones deals the clients to the zones in turn, which is the default."`
	Zone           string        `key:"zone" doc:"Puts all of them in one zone instead."`
	Topics         []string      `key:"topic" need:"yes" doc:"The topic that they read, or a list of topics."`
	CopyTo         string        `key:"copy_to" doc:"A topic to which each writes every record that it is given, in the transaction that commits its offsets: exactly once, with the producer that Kafka Streams would have."`
	ProcessingTime time.Duration `key:"processing_time" default:"0s" min:"0s" max:"1h" doc:"Time that the application takes for each record."`
	OnPoisonPill   string        `key:"on_poison_pill" default:"crash" enum:"crash|skip" doc:"What the application does when KafkaConsumer throws at a record that cannot be deserialized: crash leaves the group, ends, and is started again after five seconds, to be given the same record; skip seeks past it."`
	StartAt        time.Duration `key:"start_at" default:"0s" min:"0s" max:"720h" doc:"When they start."`
	StopAt         time.Duration `key:"stop_at" default:"0s" min:"0s" max:"720h" doc:"When they stop and leave the group (but for static members); 0s is never."`
	Pauses         []Window      `key:"pauses" doc:"Times in which they are stopped, as an operator stops a deployment: they finish what they were given and leave the group (but for static members); one that has not by the end is killed. Other processes join when the time is over. At most 100."`
	Stalls         []Window      `key:"stalls" doc:"Times in which their application does not poll, as one that hangs: the client's heartbeats go on until max.poll.interval.ms has passed."`
	InstanceIDs    bool          `key:"instance_ids" default:"false" doc:"Whether each has a group.instance.id of its own (static membership)."`
	Racks          bool          `key:"racks" default:"false" doc:"Whether each has its zone as client.rack: it then reads from a replica in that zone, if the brokers' replica.selector.class says so, and is given partitions that have one there, where not all have."`
	Config         []KV          `key:"config" doc:"Kafka consumer properties, by their Kafka names; see config.md."`
	Settings       clientconfig.Consumer
}

// Window is a span of virtual time.
type Window struct {
	At  time.Duration `key:"at" need:"yes" min:"0s" max:"720h" doc:"When it begins."`
	For time.Duration `key:"for" need:"yes" min:"1ms" max:"720h" doc:"How long it lasts."`
}

// Checks tunes the checkers; the streaming checks always see every record.
type Checks struct {
	Porcupine  PPM   `key:"porcupine" default:"10%" doc:"Share of partitions whose whole history porcupine checks as well; at least one partition unless 0%."`
	Window     int64 `key:"window" default:"256" min:"16" max:"4096" doc:"Operations in one porcupine window."`
	SweepEvery int64 `key:"sweep_every" default:"100000" min:"100" max:"1000000000" doc:"Events between two full sweeps of the cluster's invariants."`
}

// KV is one Kafka property as written.
type KV = config.KV
