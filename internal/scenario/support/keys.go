package support

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

const (
	remove     = "only the simulator applies it; remove the key"
	inRealTime = "only a run in real time has it"
	ownProgram = "run the real application with simrun exec"
)

const featuresProperty = "windtunnel.bootstrap.features"

var keyLimits = []keyLimit{
	{"known_bugs", Kafka | VirtualKafka | Deployment, "only the simulator's broker can switch these bugs on; remove the key",
		in("scenario", func(s *plan.Cluster) bool { return len(s.KnownBugs) > 0 })},
	{"scale", Real | Virtual | VirtualKafka, "real disks, links and JVMs keep their speed; lower the rates instead",
		in("scenario", func(s *plan.Cluster) bool { return s.Scale > 1 })},
	{"history", Real | Virtual | VirtualKafka, "a real cluster would have to write all of those records first; let a producer write them",
		in("topics", func(s *plan.Cluster) bool { return s.HasHistory() })},
	{"more than 20 nodes", Kafka | VirtualKafka, "those are too many JVMs for one machine; reduce the cluster",
		inCluster(func(s *plan.Cluster) bool { return len(s.Nodes) > 20 })},
	{"metadata: zookeeper", Kafka | VirtualKafka, "simrun starts Kafka only in KRaft mode; remove the key",
		inCluster(func(s *plan.Cluster) bool { return s.UsesZooKeeper() })},
	{"a dynamic quorum", Kafkatest | Virtual | Kafka, "the voters are static there; use the simulator, or brokerd",
		inCluster(func(s *plan.Cluster) bool { return s.HasDynamicQuorum() })},
	{"network.idle_timeout", Local, "the proxies keep idle connections; remove the key",
		inCluster(func(s *plan.Cluster) bool { return s.Network.IdleTimeout > 0 })},
	{"offsets_history or transactions_history", Local | Virtual | VirtualKafka, "the internal topics begin empty; remove the key",
		inCluster(func(s *plan.Cluster) bool { return s.OffsetsHistory.Size+s.TransactionsHistory.Size > 0 })},
	{"remote.log.storage.system.enable", Local, "the brokers have no object store; simulate tiered topics",
		in("cluster.brokers", func(s *plan.Cluster) bool { return s.HasObjectStore() })},
	{"liveness_probe", Local | Virtual, "a broker's start takes this machine's time; remove the key",
		inBrokers(func(b *spec.Brokers) bool { return b.LivenessProbe.KillUnlessServingAfter > 0 })},
	{"max.connections or max.connections.per.ip", Local | Kafkatest | Virtual,
		"all clients connect from one address; remove the property",
		inBrokers(func(b *spec.Brokers) bool { return b.LimitsConnections() })},
	{"stop_time", Local | VirtualKafka, "a broker stops as fast as it can; remove the key",
		inBrokers(func(b *spec.Brokers) bool { return b.StopTime > 0 })},
	{"advertised.listeners with IP addresses", Local, "every broker keeps its loopback address; remove the property",
		inBrokers(func(b *spec.Brokers) bool { return b.AdvertiseAddresses })},
	{featuresProperty, Kafka, "a run in real time starts with the newest features; remove the property",
		inBrokers(func(b *spec.Brokers) bool { return len(b.Settings.BootstrapFeatures) > 0 })},
	{"other windtunnel.* properties", Kafka | VirtualKafka, "Kafka has no such property; remove it",
		inBrokers(func(b *spec.Brokers) bool {
			isOurs := func(kv spec.KV) bool { return strings.HasPrefix(kv.Name, "windtunnel.") && kv.Name != featuresProperty }
			return slices.ContainsFunc(b.Config, isOurs)
		})},
	{"trace", Real | Virtual, "set a rate instead",
		inProducers(func(_ *plan.Cluster, p *spec.Producer) bool { return plan.Executes[*spec.Replay](p) })},
	{"several topics", Real | Virtual, "write one entry for each topic",
		inProducers(func(_ *plan.Cluster, p *spec.Producer) bool { return len(p.Topics) > 1 })},
	{"event_age", Real | Virtual, remove, inProducers(func(_ *plan.Cluster, p *spec.Producer) bool { return p.EventAge > 0 })},
	{"message_sizes", Real | Virtual, "set one message_size instead",
		inProducers(func(_ *plan.Cluster, p *spec.Producer) bool { return p.MessageSizes != nil })},
	{"compressibility", Real | Virtual, remove,
		inProducers(func(s *plan.Cluster, p *spec.Producer) bool { return p.Compressibility != nil && s.Compresses(p) })},
	{"new_clients", Real | Virtual | VirtualKafka, remove,
		inProducers(func(_ *plan.Cluster, p *spec.Producer) bool { return p.NewClients != nil })},
	{"start_time", Real | Virtual, remove, inProducers(func(_ *plan.Cluster, p *spec.Producer) bool { return p.StartTime != nil })},
	{"on_error or restart_backoff", Real | Virtual, remove,
		inProducers(func(_ *plan.Cluster, p *spec.Producer) bool {
			return p.OnError == spec.ExitOnError || p.RestartBackoff != nil
		})},
	{"new_clients", Real | VirtualKafka, remove, inConsumers(func(c *spec.Consumer) bool { return c.NewClients != nil })},
	{"start_time", Real, remove, inConsumers(func(c *spec.Consumer) bool { return c.StartTime != nil })},
	{"on_error, restart_backoff or liveness_probe", Real, remove,
		inConsumers(func(c *spec.Consumer) bool {
			return c.OnError == spec.ExitOnError || c.RestartBackoff != nil || c.Probed()
		})},
	{"commits_changes", Real, remove, inConsumers(func(c *spec.Consumer) bool { return c.CommitsChanges })},
	{"state, leave_group or kafka-streams", Real, ownProgram,
		inConsumers(func(c *spec.Consumer) bool { return c.State != nil || c.KeepsSession() || c.Settings.Library.Streams })},
	{"copy_to without transactions", Real, ownProgram,
		inConsumers(func(c *spec.Consumer) bool { return c.CopyTo != "" && !c.CopiesOnce() })},
	{"sink", Real, ownProgram, inConsumers(func(c *spec.Consumer) bool { return c.Sink != nil })},
	{"program.servers", Real, "simrun starts servers only in virtual time; start them yourself, and name them under program.dependencies",
		in("scenario", func(s *plan.Cluster) bool { return s.Program != nil && len(s.Program.Servers) > 0 })},
	{"program.tls or program.sasl", Real, "only the brokers in virtual time have those; let the program use plain connections",
		in("scenario", func(s *plan.Cluster) bool { return s.Program.IsSecured() })},
	{"behavior: windtunnel", VirtualKafka, "that is the behavior of Windtunnel's broker; remove the key",
		inCluster(func(s *plan.Cluster) bool { return !s.BehavesAsKafka() })},
	{"a dead-letter queue", VirtualKafka, "simrun checks such a queue only in the logs of Windtunnel's broker; simulate without Kafka",
		in("groups", func(s *plan.Cluster) bool {
			return slices.ContainsFunc(s.Topics, func(t spec.Topic) bool { return s.HoldsLetters(t.Name) })
		})},
	{"program.sasl", VirtualKafka, "Kafka's brokers take no login there; let the program connect without one",
		in("scenario", func(s *plan.Cluster) bool { return s.Program != nil && s.Program.SASL.User != "" })},
	{"quotas or groups", Deployment, "they would change the cluster's own settings; remove the key",
		in("scenario", func(s *plan.Cluster) bool { return len(s.Quotas)+len(s.Groups) > 0 })},
	{"share", Deployment, "simrun checks share groups only on the nodes that it starts; use --real",
		inConsumers(func(c *spec.Consumer) bool { return c.Share })},
	{"remote.storage.enable", Deployment, "simrun cannot check the uploads; simulate tiered topics",
		in("topics", func(s *plan.Cluster) bool { return s.HasTieredTopic() })},
	{"any entry", Virtual, inRealTime, inConsumers(func(*spec.Consumer) bool { return true })},
	{"client, constant-vus, or no idempotence", Virtual, inRealTime,
		inProducers(func(_ *plan.Cluster, p *spec.Producer) bool {
			return p.Client != "" || plan.Executes[*spec.ConstantVUs](p) || !p.Settings.EnableIdempotence
		})},
	{"a compacted topic", Virtual, inRealTime,
		inProducers(func(s *plan.Cluster, p *spec.Producer) bool { return s.Topic(p.Topic).Compacted() })},

	{"start_time", Real, "",
		inCluster(func(s *plan.Cluster) bool { return s.Brokers.StartTime != nil || s.Controllers.StartTime != nil })},
	{"cpu_speed", Real | VirtualKafka, "", inBrokers(func(b *spec.Brokers) bool { return b.CPUSpeed != 0 })},
	{"machine", Real | VirtualKafka, "", inBrokers(func(b *spec.Brokers) bool { return b.Machine != "" })},
	{"cores", Real | VirtualKafka, "", inBrokers(func(b *spec.Brokers) bool { return b.Cores != 0 })},
	{"memory", Real | VirtualKafka, "", inBrokers(func(b *spec.Brokers) bool { return b.Memory != 0 })},
	{"heap", Real | Virtual | VirtualKafka, "", inBrokers(func(b *spec.Brokers) bool { return b.Heap != 0 })},
	{"tls", Real | VirtualKafka, "", inBrokers(func(b *spec.Brokers) bool { return b.TLS })},
	{"open_files", Real | Virtual | VirtualKafka, "", inBrokers(func(b *spec.Brokers) bool { return b.OpenFiles != 0 })},
	{"the machines of overrides", Real | VirtualKafka, "",
		inBrokers(func(b *spec.Brokers) bool {
			return slices.ContainsFunc(b.Overrides, func(o spec.Override) bool { return o.ChangesHardware() })
		})},
	{"disks.iops", Real, "", inCluster(func(s *plan.Cluster) bool { return s.Disks.IOPS != 0 })},
	{"disks.page_cache", Real | VirtualKafka, "", inCluster(func(s *plan.Cluster) bool { return s.Disks.PageCache != 0 })},
	{"disks.dirty_limit", Real, "", inCluster(func(s *plan.Cluster) bool { return s.Disks.DirtyLimit != 0 })},
	{"disks.count", Real, "", inCluster(func(s *plan.Cluster) bool { return s.Disks.Count > 1 })},
	{"disks.queue_depth", Real, "",
		inCluster(func(s *plan.Cluster) bool {
			return s.Disks.QueueDepth != spec.QueueDepthDefault && s.Disks.QueueDepth != 0
		})},
	{"network.flow", Real, "", inCluster(func(s *plan.Cluster) bool { return s.Network.Flow != 0 })},
	{"cpu_speed", Real | Virtual, "", inProducers(func(_ *plan.Cluster, p *spec.Producer) bool { return p.CPUSpeed != 0 })},
	{"cpu_speed", Real, "", inConsumers(func(c *spec.Consumer) bool { return c.CPUSpeed != 0 })},
}
