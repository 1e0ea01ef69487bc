// Package inventory collects the clusters, topics, clients and mirrors that the platforms declare, and chooses one cluster.
// It keeps only the properties that the simulator implements, so no password leaves it.
package inventory

import (
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/kafka/mirrorconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
)

// Description is what some files say together.
type Description struct {
	Request userfile.Request
	// Files are those that were recognised.
	Files   []string
	Cluster Cluster
	// Topics and Groups have distinct names.
	Topics  []*Topic
	Groups  []*Group
	Clients []Client
	// Sites are the clusters that Mirrors connect. The first is Cluster, which has the topics and the clients.
	Sites   []Site
	Mirrors []Mirror
	Notes   fact.Notes
	// Environment is that of the cluster's files, such as prod, or empty. IsStandard is set for the standard cluster.
	Environment string
	IsStandard  bool
	// LeavesOutDeployed is set if the cluster is a sample or a test's, and so lacks topics or mirrors that are neither.
	LeavesOutDeployed bool
	// ForOtherTopics is set if topics were left out because they are for a cluster that no file declares. It is the value of
	// --cluster that puts those topics on the standard cluster.
	ForOtherTopics string
	// Variants are values of --cluster, each of which settles a gap about files that apply only on request.
	Variants []string
	// Selecting is as in a userfile.Set.
	Selecting []fact.Property
}

// Cluster is the nodes and what they share.
type Cluster struct {
	// At is the zero Origin if no file describes a broker.
	At fact.Origin
	// Name and Namespace are those of a declared cluster, or empty.
	Name, Namespace string
	// Release and MetadataVersion are as written, such as 3.7.x.kraft and 3.9-IV0.
	Release, MetadataVersion fact.Fact[string]
	ZooKeeper                bool
	Nodes                    []Node
	// BrokersAt and ControllersAt are the origins of the numbers of those nodes. Without BrokersAt, the cluster may have
	// more brokers than Nodes lists.
	BrokersAt, ControllersAt fact.Origin
	// ManagedBy is what restarts the brokers, as in a scenario's cluster.managed_by. It is empty if that is not known.
	ManagedBy string
	// IsUnattended is set for a Compose service that restarts by itself, keeps a volume, and either serves no program on localhost
	// or is started by a workflow that deploys.
	IsUnattended bool
	// IsMarkedLocal is set if the image is made only for development.
	IsMarkedLocal bool
	// StoppedAt is the value that scales all brokers to zero. It is the zero Origin if a broker runs, or may run.
	StoppedAt fact.Origin
	// zeroAt is a value that gives some brokers no replicas.
	zeroAt fact.Origin
	// RackAware is set if the brokers have their zones as racks. It is not known if no file describes a broker.
	RackAware fact.Fact[bool]
	// TLS is set if the clients or the followers connect with TLS.
	TLS    fact.Fact[bool]
	Config []fact.Property
	Keys   KeysFunc
	// Limits may be nil. HasCruiseControl is set if Cruise Control runs beside the brokers.
	Limits           LimitsFunc
	HasCruiseControl bool
}

// The values of Cluster.ManagedBy.
const (
	ByStrimzi     = "strimzi"
	ByConfluent   = "confluent"
	ByMSK         = "msk"
	ByStatefulSet = "statefulset"
	ByCompose     = "compose"
)

// Counted reports whether Nodes has all brokers. Their number may still be an assumption.
func (c *Cluster) Counted() bool { return c.BrokersAt != fact.Origin{} }

// Node is a broker, a controller or both. A ZooKeeper node counts as a controller.
type Node struct {
	At                 fact.Origin
	ID                 fact.Fact[int32]
	Broker, Controller bool
	// Zones are those in which it may run. It is empty if no file names any.
	Zones   []string
	ZonesAt fact.Origin
	// Spread is set if the scheduler must spread the node and its like evenly over Zones.
	Spread  bool
	Machine Machine
	// Ephemeral is set if the node's disk is lost with its pod.
	Ephemeral fact.Fact[bool]
	// BetterLogDirectory is on the only persistent volume of an ephemeral node, which writes its logs elsewhere. It may be empty.
	BetterLogDirectory string
	// HasNoClaimTemplates is set for the pod of a workload that is no StatefulSet.
	HasNoClaimTemplates bool
	// GraceSeconds is how long its pod may take to stop. ProbeSeconds is how long after its launch a broker that does not serve
	// is killed. Each is unknown if no file states it.
	GraceSeconds, ProbeSeconds fact.Fact[int]
	// OwnFile is set if it has a .properties file, and Config is what that sets.
	OwnFile bool
	Config  []fact.Property
	// Addresses are those that reach the node, as HOST or HOST:PORT.
	Addresses []string
}

// Machine is a broker's hardware. What no file states is zero.
type Machine struct {
	// Type is an instance type, such as kafka.m7g.large.
	Type                               fact.Fact[string]
	MilliCores, MemoryBytes, HeapBytes fact.Fact[int64]
	OpenFiles                          fact.Fact[int64] // ulimit -n
	DiskBytes, DiskBytesPerSecond      fact.Fact[int64]
	// HasSeveralVolumes is set if the node has several log directories.
	HasSeveralVolumes bool
	// Disks is how many disks of DiskBytes the node has, if that is known to be more than one.
	Disks fact.Fact[int64]
}

// Topic is a topic, as declared or as a tool has described it.
type Topic struct {
	Name               string
	At                 fact.Origin
	Partitions, Factor fact.Fact[int]
	Home               Home
	// Owner is nil unless the declaration can name its cluster.
	Owner *Owner
	// IsOfPlatform is set if an operator or a cloud service creates the topic in its own cluster, which Compose never runs.
	IsOfPlatform bool
	// IsFallback is set for a program's topic that another file declares too. It counts if that file is of another cluster or environment.
	IsFallback bool
	// Replicas has the broker ids of the partitions that a tool has listed, the preferred leader first.
	Replicas map[int][]int32
	Config   []fact.Property
	Keys     KeysFunc
	// Limits is nil if the declaration only creates the topic, and never changes it.
	Limits LimitsFunc
	// Twins has each declaration of a topic that was joined from several. It is empty for any other topic.
	Twins []Topic
	// Observed is set if the running cluster has described it, and Degraded if a replica was then out of sync.
	Observed, Degraded bool
	// ShowsMinISR is set if that description has min.insync.replicas, which it prints unless the value is Kafka's default.
	ShowsMinISR bool
	// WithoutELR is set if that description lacks the eligible leader replicas of Kafka 4.
	WithoutELR bool
}

// Owner is the cluster that a resource names. An empty or unresolved part matches any cluster.
type Owner struct{ Name, Namespace string }

// Matches reports whether a cluster may be the one that is named.
func (o *Owner) Matches(c *Candidate) bool {
	return o == nil || fact.MayEqual(o.Name, c.Name) && fact.MayEqual(o.Namespace, c.Namespace)
}

// Group is a consumer group as kafka-consumer-groups describes it.
type Group struct {
	Name string
	At   fact.Origin
	// Members is not known if the output lacks their columns.
	Members fact.Fact[int]
	// Assignor is the name in the protocol, such as range.
	Assignor string
	// Partitions has, by topic, the number of partitions up to the highest that the output lists.
	Partitions map[string]int
}

// Client is the producers or the consumers of an application.
type Client struct {
	Name string
	At   fact.Origin
	Role clientconfig.Role
	// Library is a scenario's name for it; empty for plain Java.
	Library fact.Fact[string]
	Home    Home
	Config  []fact.Property
	Keys    KeysFunc
	// Topics is empty if the file names none.
	Topics   []string
	TopicsAt fact.Origin
	Group    fact.Fact[string]
	// HasRandomGroup is set if each start makes a new group. auto.offset.reset then says where the consumer is meant to begin.
	HasRandomGroup bool
	// Threads is the number of consumers in one process.
	Threads fact.Fact[int]
	// Replicas is the number of processes, and GraceSeconds how long each may take to stop.
	Replicas, GraceSeconds fact.Fact[int]
	// These stand for transactional.id, group.instance.id and client.rack, whose values differ between instances.
	Transactional, Static, Racks fact.Fact[bool]
	// OneBootstrap is set if bootstrap.servers names one broker. It is unresolved if the one address only may be a broker's.
	OneBootstrap fact.Fact[bool]
	servers      fact.Fact[string]
	HasContainer bool
	// IsAmongOwnSettings is set if the client's file also has a program's own settings.
	IsAmongOwnSettings bool
	// Code is nil unless source code makes the client. Only Description.Distinct sets Alike.
	Code  *Code
	Alike []Client
}

// Mirror is one enabled flow of MirrorMaker 2.
type Mirror struct {
	// Name is distinct, and valid in a scenario. From and To are the names of two Sites.
	Name, From, To string
	At             fact.Origin
	// Flow has the aliases as the file spells them.
	mirrorconfig.Flow
	// Config has the properties that take effect, with topics and groups, under the names that a scenario has for them.
	Config []fact.Property
	// Release is that of the worker's Kafka, as written. It is not known if no file states it.
	Release fact.Fact[string]
	// KeyOf returns the key under which a property takes effect. InManifest is set if that key is one of YAML.
	KeyOf      func(name string) Key
	InManifest bool

	// SourceEnd and TargetEnd are zero once the cluster is chosen.
	SourceEnd, TargetEnd Endpoint
}

// KeysFunc returns the keys under which a file would give a cluster, a topic or a client a setting, the preferred key first.
// The name is that of a property, or one of the settings below. A nil KeysFunc means that only the file's other lines can show where.
type KeysFunc func(name, value string) []Key

// The settings that are no Kafka properties.
const (
	SettingFactor     = "replication.factor"
	SettingPartitions = "partitions"
	SettingRacks      = "racks"
)

// Key is a value in YAML or in a .properties file. Section is a dotted path, and Name stays one key.
type Key struct {
	Section, Name, Value string
	// FromRoot is set if Section begins at the top of the document, and not at the declaration.
	FromRoot bool
	// IsItem is set if Value is one more item of the list at Name.
	IsItem bool
	// At is set for the values of a chart, and for a mirror. Section then begins at the mapping that is there.
	At fact.Origin
	// IsLine is set if Value is one more line of the text at Name. Without a Name that text is at At.
	IsLine bool
}
