// Package msk reads the clusters of Amazon MSK.
package msk

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/platform"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/cloud"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/kafka/mskrules"
)

const (
	amazonMSK = "Amazon MSK"
	// mskControllers is the number of controllers or ZooKeeper nodes that MSK runs beside the brokers.
	mskControllers = 3
	// A call of one of the two common modules counts as a resource of these kinds.
	awsModule        = "msk-kafka-cluster"
	cloudPosseModule = "msk-apache-kafka-cluster"
)

// New returns the platform of Amazon MSK.
func New(r *inventory.Reader) platform.Platform {
	anyCluster := false
	return platform.Platform{Cloud: &cloud.Service{
		Modules:        []cloud.Module{{Source: awsModule, SwitchName: "create"}, {Source: cloudPosseModule, SwitchName: "enabled"}},
		TerraformTypes: map[string]string{"AWS::MSK::Cluster": "aws_msk_cluster", "AWS::MSK::Configuration": "aws_msk_configuration"},
		Open:           func(s *cloud.Stack) cloud.StackReader { return &mskStack{Stack: s, into: r, anyCluster: &anyCluster} },
	}}
}

// mskStack is the resources of MSK in one stack.
type mskStack struct {
	*cloud.Stack
	into                     *inventory.Reader
	clusters, configurations []cloud.Resource
	// anyCluster is set once any stack of the import has a cluster.
	anyCluster *bool
}

func (s *mskStack) Add(c cloud.Resource) bool {
	switch {
	case mskReaders[c.Kind] != nil:
		s.clusters = append(s.clusters, c)
		*s.anyCluster = true
	case c.Kind == "aws_msk_configuration":
		c.Get("server_properties") // a file that it includes must not be read as a broker's own
		s.configurations = append(s.configurations, c)
	default:
		return false
	}
	return true
}

// Declare offers each cluster. If no stack has a cluster and nothing is unread, each configuration stands for one.
func (s *mskStack) Declare() (hasCluster bool) {
	offer := func(c cloud.Resource, m msk) {
		m.at = c.At
		m.version = c.Word("kafka_version")
		m.brokers = s.Number(c, "number_of_broker_nodes")
		m.storageMode = c.Word("storage_mode")
		name := cmp.Or(c.Word("cluster_name").Value, c.Word("name").Value, c.Address)
		s.into.Offer(inventory.Candidate{Name: name, At: c.At, Home: inventory.Home{Path: s.Path, Tool: s.Tool},
			Build: func() inventory.Cluster { return s.buildMSK(m) }})
		hasCluster = true
	}
	for _, c := range s.clusters {
		offer(c, mskReaders[c.Kind](s, c))
	}
	if !*s.anyCluster && len(s.Pending.List) == 0 {
		for _, c := range s.configurations {
			s.Pending.Gap(c.At, fact.OfBrokers, "no file has the MSK cluster of this configuration. Add the cluster's file to the command.")
			offer(c, msk{config: s.PropertiesOf(c.Get("server_properties"))})
		}
	}
	return hasCluster
}

// msk is a cluster of Amazon MSK.
type msk struct {
	at                                 fact.Origin
	version, instanceType, storageMode fact.Fact[string]
	clientProtocol, encryptsInCluster  fact.Fact[string]
	brokers, brokersPerZone            fact.Fact[int]
	volumeGiB, volumeMiBPerSecond      fact.Fact[int]
	subnets                            *tree.Node
	config                             []fact.Property
}

var mskReaders = map[string]func(*mskStack, cloud.Resource) msk{
	"aws_msk_cluster": (*mskStack).mskCluster, awsModule: (*mskStack).awsModuleCluster, cloudPosseModule: (*mskStack).cloudPosseCluster,
}

func (s *mskStack) mskCluster(c cloud.Resource) msk {
	group := c.Block("broker_node_group_info")
	volume := group.Block("storage_info", "ebs_storage_info")
	transit := c.Block("encryption_info", "encryption_in_transit")
	return msk{
		instanceType: group.Word("instance_type"), subnets: group.Get("client_subnets"),
		clientProtocol: transit.Word("client_broker"), encryptsInCluster: transit.Word("in_cluster"),
		volumeGiB:          cmp.Or(s.Number(volume, "volume_size"), s.Number(group, "ebs_volume_size")),
		volumeMiBPerSecond: s.provisionedThroughput(volume),
		config:             s.attachedConfiguration(c.Word("configuration_info", "arn"), c.Word("configuration_info", "revision")),
	}
}

// awsModuleCluster reads the arguments of terraform-aws-modules/msk-kafka-cluster.
func (s *mskStack) awsModuleCluster(c cloud.Resource) msk {
	config := s.PropertiesOf(c.Get("configuration_server_properties"))
	if len(config) == 0 || c.Word("create_configuration").Value == "false" {
		config = s.attachedConfiguration(c.Word("configuration_arn"), c.Word("configuration_revision"))
	}
	volume := c.Block("broker_node_storage_info", "ebs_storage_info")
	return msk{
		instanceType: c.Word("broker_node_instance_type"), subnets: c.Get("broker_node_client_subnets"),
		clientProtocol: c.Word("encryption_in_transit_client_broker"), encryptsInCluster: c.Word("encryption_in_transit_in_cluster"),
		volumeGiB:          cmp.Or(s.Number(volume, "volume_size"), s.Number(c, "broker_node_ebs_volume_size")),
		volumeMiBPerSecond: s.provisionedThroughput(volume),
		config:             config,
	}
}

// cloudPosseCluster reads the arguments of cloudposse/msk-apache-kafka-cluster.
func (s *mskStack) cloudPosseCluster(c cloud.Resource) msk {
	return msk{
		brokersPerZone: cmp.Or(s.Number(c, "broker_per_zone"), fact.Of(1, c.At.DefaultOf("Cloud Posse's module"))),
		instanceType:   c.Word("broker_instance_type"), subnets: c.Get("subnet_ids"),
		clientProtocol: c.Word("client_broker"), encryptsInCluster: c.Word("encryption_in_cluster"),
		volumeGiB: s.Number(c, "broker_volume_size"), config: s.PropertiesOf(c.Get("properties")),
	}
}

func (s *mskStack) provisionedThroughput(volume cloud.Resource) fact.Fact[int] {
	switch enabled := volume.Word("provisioned_throughput", "enabled"); {
	case strings.EqualFold(enabled.Value, "true"):
		speed := s.Number(volume, "provisioned_throughput", "volume_throughput")
		return fact.Of(speed.Value, speed.At.DependingOn(enabled.At))
	case enabled.At.InDoubt():
		return fact.Fact[int]{At: enabled.At.UnresolvedBy("%s", enabled.At.Why)}
	}
	return fact.Fact[int]{}
}

// attachedConfiguration returns the properties of the configuration that a cluster refers to, by its ARN or its address.
func (s *mskStack) attachedConfiguration(arn, revision fact.Fact[string]) []fact.Property {
	i := slices.IndexFunc(s.configurations, func(c cloud.Resource) bool {
		return arn.Known() && (c.Address == arn.Value || c.Word("arn").Value == arn.Value)
	})
	at := arn.At
	switch {
	case at == fact.Origin{}:
		if len(s.configurations) > 0 && len(s.clusters) == 1 {
			s.Warn(s.configurations[0].At, "the cluster at %s does not refer to this configuration, so it does not apply.", s.clusters[0].At)
		}
		return nil
	case i < 0 && len(s.configurations) == 1:
		i = 0
		at = at.Assuming("The cluster's configuration is taken to be %s. %s", s.configurations[0].Address, s.LiveCommand())
	case i < 0:
		return []fact.Property{fact.AnyAt(at.UnresolvedBy("The cluster's MSK configuration was not found. %s", s.LiveCommand()))}
	}
	if latest := s.configurations[i].Word("latest_revision"); latest.Known() && revision.Known() && latest.Value != revision.Value {
		at = at.Assuming("The cluster has an older revision of its configuration than the file shows. %s", s.LiveCommand())
	}
	text := s.configurations[i].Get("server_properties")
	list := s.PropertiesOf(text)
	if text != nil && !text.IsUnresolved() {
		at = at.DependingOn(text.At)
	}
	if !at.InDoubt() {
		return list
	}
	for i := range list {
		list[i].At = list[i].At.DependingOn(at)
	}
	return append(list, fact.AnyAt(at.UnresolvedBy("%s", at.Why)))
}

func (s *mskStack) buildMSK(m msk) inventory.Cluster {
	s.ReportGaps()
	zones, zonesAt := s.mskZones(m)
	brokers := m.brokerCount(fact.Of(len(zones), zonesAt))
	if brokers.Value%len(zones) != 0 {
		s.Gap(brokers.At, 0, "MSK needs a multiple of the %d zones as its number of brokers, and would refuse %d.", len(zones), brokers.Value)
	}
	if m.storageMode.Value == "TIERED" && !mskrules.OffersTiering(m.instanceType.Value, m.version.Value) {
		s.Gap(m.storageMode.At, 0, "MSK would refuse tiered storage, which needs Kafka 3.6 or 2.8.2.tiered, and a size above kafka.t3.small.")
	}
	if speed := m.volumeMiBPerSecond; speed.Value > 0 && !mskrules.ProvisionsThroughput(m.instanceType.Value) {
		s.Gap(speed.At, 0, "MSK would refuse provisioned throughput, which needs at least kafka.m5.4xlarge or kafka.m7g.2xlarge.")
	}
	managed := m.at.DefaultOf(amazonMSK)
	c := inventory.Cluster{
		At: m.at, Release: m.version, BrokersAt: brokers.At, ManagedBy: inventory.ByMSK,
		RackAware: fact.Of(true, managed), TLS: m.usesTLS(),
		ZooKeeper: m.version.Known() && m.version.Value < "4" && !strings.Contains(m.version.Value, "kraft"),
		Config:    s.into.WithServiceDefaults(inventory.BrokerProperties, m.config, m.defaults(fact.Of(len(zones), zonesAt))),
	}
	c.Limits = shape{isExpress: m.isExpress(), brokers: brokers.Value, subnets: len(zones), hasAssumedSubnets: zonesAt.InDoubt()}.limits
	machine := inventory.Machine{Type: m.instanceType, DiskBytes: shifted(m.volumeGiB, 30),
		DiskBytesPerSecond: shifted(m.volumeMiBPerSecond, 20)}
	for i := range min(brokers.Value, userfile.NodesMax+1) {
		c.Nodes = append(c.Nodes,
			inventory.Node{At: m.at, Broker: true, Zones: []string{zones[i%len(zones)]}, ZonesAt: zonesAt, Machine: machine})
	}
	c.AddNodes(inventory.Node{At: m.at, Controller: true}, fact.Of(mskControllers, managed))
	return c
}

func (m msk) isExpress() bool { return mskrules.IsExpress(m.instanceType.Value) }

func (m msk) isTiered() bool {
	return m.storageMode.Value == "TIERED" || strings.HasSuffix(m.version.Value, "tiered")
}

func (m msk) brokerCount(zones fact.Fact[int]) fact.Fact[int] {
	switch at := cmp.Or(m.brokers.At, m.brokersPerZone.At); {
	case m.brokers.Known():
		return m.brokers
	case at.Kind == fact.Unresolved:
		return fact.Of(zones.Value, at.Assuming("The scenario has %d brokers: %s", zones.Value, at.Why))
	case m.brokersPerZone.Known():
		return fact.Of(m.brokersPerZone.Value*zones.Value, at.WholeLine().DependingOn(zones.At))
	}
	return fact.Fact[int]{Value: zones.Value}
}

// usesTLS is false only if both the clients and the followers are set to plain text.
func (m msk) usesTLS() fact.Fact[bool] {
	managed := m.at.DefaultOf(amazonMSK)
	followers := managed.DependingOn(m.encryptsInCluster.At)
	if m.encryptsInCluster.Known() {
		followers = m.encryptsInCluster.At
	}
	switch {
	case !strings.EqualFold(m.encryptsInCluster.Value, "false"):
		return fact.Of(true, followers)
	case m.clientProtocol.Known():
		return fact.Of(m.clientProtocol.Value != "PLAINTEXT", m.clientProtocol.At.DependingOn(followers))
	}
	return fact.Of(true, managed.DependingOn(m.clientProtocol.At))
}

// defaults are those that differ from Apache Kafka's, by "Default Amazon MSK configuration" and "Express brokers read-only
// configurations" in MSK's developer guide. The guide leaves the offsets topic and the transaction log at Kafka's defaults.
func (m msk) defaults(zones fact.Fact[int]) []fact.Property {
	managed := m.at.DefaultOf(amazonMSK)
	byType := managed.DependingOn(m.instanceType.At)
	if m.isExpress() {
		vCPUs := m.vCPUs()
		return []fact.Property{
			fact.Prop("auto.create.topics.enable", "false", managed),
			fact.Prop("default.replication.factor", "3", byType),
			fact.Prop("min.insync.replicas", "2", byType),
			fact.Prop("num.io.threads", strconv.Itoa(max(8, 2*vCPUs)), byType),
			fact.Prop("num.network.threads", strconv.Itoa(max(8, vCPUs)), byType),
			fact.Prop("unclean.leader.election.enable", "false", byType),
		}
	}
	factor := min(zones.Value, 3)
	return append(m.tieringDefaults(byType.DependingOn(m.storageMode.At)),
		fact.Prop("auto.create.topics.enable", "false", managed),
		fact.Prop("default.replication.factor", strconv.Itoa(factor), managed.DependingOn(zones.At)),
		fact.Prop("min.insync.replicas", strconv.Itoa(max(factor-1, 1)), managed.DependingOn(zones.At)),
		fact.Prop("num.network.threads", mskrules.NetworkThreads, byType),
		fact.Prop("num.replica.fetchers", mskrules.ReplicaFetchers, byType),
		fact.Prop("unclean.leader.election.enable", strconv.FormatBool(!m.isTiered()), byType.DependingOn(m.storageMode.At)),
	)
}

// tieringDefaults are the guide's column for a tiered cluster. They come first, and so replace the other defaults of their names.
func (m msk) tieringDefaults(at fact.Origin) []fact.Property {
	enabled := fact.Prop(inventory.TieringSwitch, "true", cmp.Or(m.storageMode.At, m.version.At).WholeLine())
	if m.storageMode.At.Kind == fact.Unresolved {
		return []fact.Property{enabled}
	}
	if !m.isTiered() {
		return nil
	}
	vCPUs := m.vCPUs()
	return []fact.Property{
		enabled,
		fact.Prop("log.segment.bytes", strconv.Itoa(mskrules.TieredSegmentBytes), at),
		fact.Prop("num.io.threads", strconv.Itoa(max(8, vCPUs)), at),
		fact.Prop("num.network.threads", strconv.Itoa(max(5, vCPUs/2)), at),
		fact.Prop("num.replica.fetchers", strconv.Itoa(max(2, vCPUs/4)), at),
		fact.Prop("remote.log.reader.threads", strconv.Itoa(max(10, vCPUs*67/100)), at),
	}
}

// vCPUs is 16 for the size 4xlarge. It is 0 for the sizes without a number, which have at most 4 and get the least number of threads.
func (m msk) vCPUs() int {
	size := m.instanceType.Value[strings.LastIndex(m.instanceType.Value, ".")+1:]
	multiple, _ := strconv.Atoi(strings.TrimSuffix(size, "xlarge"))
	return 4 * multiple
}

// mskZones returns a zone for each subnet. MSK wants them in different zones, and spreads the brokers evenly.
func (s *mskStack) mskZones(m msk) (zones []string, at fact.Origin) {
	subnets := m.subnets.Items()
	count := 3
	if m.brokers.Known() && m.brokers.Value%3 != 0 {
		count = 2
	}
	switch {
	case len(subnets) > 0:
		at = m.subnets.At
	case m.isExpress(): // "Create an MSK Provisioned cluster" in the developer guide
		subnets, at = make([]*tree.Node, 3), m.instanceType.At.DefaultOf("MSK, for Express brokers")
	case m.subnets.IsUnresolved():
		subnets = make([]*tree.Node, count)
		at = m.subnets.At.Assuming("The scenario has %d zones: %s", count, m.subnets.At.Why)
	default:
		subnets = make([]*tree.Node, count)
		at = m.at.Assuming("No file lists the cluster's subnets. The scenario has %d zones.", count)
	}
	for i, subnet := range subnets[:min(len(subnets), userfile.NodesMax)] {
		zone := cmp.Or(s.ZoneOfSubnet[subnet.String()], fmt.Sprintf("az-%d", i+1))
		if slices.Contains(zones, zone) {
			s.Gap(at, 0, "two of the subnets are in the zone %s, which MSK would refuse.", zone)
		} else if subnet.String() != "" && !subnet.At.InDoubt() {
			s.ZoneOfSubnet[subnet.Text] = zone
		}
		zones = append(zones, zone)
	}
	return zones, at
}

// shifted converts a number of MiB (20) or GiB (30) to bytes.
func shifted(n fact.Fact[int], bits int) fact.Fact[int64] { return fact.Of(int64(n.Value)<<bits, n.At) }
