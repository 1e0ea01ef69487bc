package support

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

const changesTheCluster = "simrun changes only its own topics and groups there; use --real"

// eventLimits has the first row that fits an event decide. A verb without a row works everywhere.
var eventLimits = []eventLimit{
	{"dependency expel refuse_write", "", Simulator | VirtualKafka | Deployment, "it acts on your own program; use simrun exec", nil},

	{"add_brokers add_controllers admin_storm alter_quota decommission downgrade replace_controller restore_backup upgrade", "",
		Deployment, changesTheCluster, nil},
	{"disk dns hang hold_rpc link reset_connections stress", "", Deployment, "no command injects it; use kill, pause or a partition", nil},
	{"alter_config", "of brokers", Deployment, changesTheCluster, func(_ *plan.Cluster, e *plan.Event) bool { return e.Topic() == "" }},
	{"preferred_election unclean_election", "in all topics", Deployment, "name one of the scenario's topics",
		func(_ *plan.Cluster, e *plan.Event) bool { return e.Topic()+e.Partition() == "" }},
	{"reassign", "with throttle", Deployment, changesTheCluster,
		func(_ *plan.Cluster, e *plan.Event) bool { return spec.As[spec.Reassign](e.Action).Throttle > 0 }},
	{"partition", "that does not isolate nodes both ways", Deployment, "use shape: isolate with a node or a zone as the target",
		func(_ *plan.Cluster, e *plan.Event) bool {
			return !e.Has(spec.Isolates) || e.Target.Kind == spec.TargetClients || spec.As[spec.Partition](e.Action).Direction != "both"
		}},
	{"pause", "of clients", Deployment, "they run inside simrun, which cannot pause itself; use stalls",
		func(_ *plan.Cluster, e *plan.Event) bool { return e.Target.Kind == spec.TargetClients }},

	{"auth", "", Real | Virtual, "the real cluster has no authentication; use a partition", nil},
	{"clock", "", Real, "every process uses this machine's clock; simulate the wrong clock", nil},
	{"fail_over", "", Real | Virtual, "the built-in clients use one cluster; test your own failover with simrun exec", nil},
	{"object_store", "", Real, "the brokers have no object store; simulate its faults", nil},
	{"recreate_topic", "", Real | Virtual, "real clients do not report whether they used the old or the new topic; use delete_records", nil},
	{"delete_topic", "", Real | Virtual, "the final read of a real run needs every topic; use delete_records", nil},
	{"resize_disk", "", Real, "the nodes share this machine's file system; simulate the larger disk", nil},
	{"scale", "", Real | Virtual, "write several entries with start_at and stop_at", nil},
	{"slow_application", "", Real | Virtual, "use the consumers' stalls", nil},
	{"stop_cleaner", "", Real, "simrun cannot stop one thread of a broker; simulate the fault", nil},
	{"poison_pill", "", Kafka, "the driver of a real library deserializes nothing; simulate the bad record", nil},

	{"add_controllers replace_controller", "", Kafkatest | Virtual | Kafka,
		"the quorum is static there; use the simulator, or brokerd", nil},
	{"drain_disk replace_disk", "", Real, "these nodes have one log directory; simulate the action", nil},
	{"disk", "on one disk of several", Real, "these nodes have one log directory; simulate the fault",
		func(_ *plan.Cluster, e *plan.Event) bool { return e.Target.HasDisk }},
	{"disk", "other than full or lose", Real, "the nodes write to this machine's file system; use pause for a stalled broker",
		func(_ *plan.Cluster, e *plan.Event) bool {
			keys := spec.As[spec.DiskFault](e.Action)
			return keys.Full == keys.Lose || keys.Latency > 0 || keys.Bandwidth > 0 || keys.IOPS > 0 || keys.Error > 0 || e.Has(spec.DamagesData)
		}},
	{"disk", "with full", Kafka, "simrun cannot fill this machine's file system; use kill for a failed disk",
		func(_ *plan.Cluster, e *plan.Event) bool { return spec.As[spec.DiskFault](e.Action).Full }},
	{"link", "with duplicate or reorder", Real, "a TCP proxy sees no packets; use latency and jitter",
		func(_ *plan.Cluster, e *plan.Event) bool {
			keys := spec.As[spec.LinkFault](e.Action)
			return keys.Duplicate > 0 || keys.Reorder > 0
		}},
	{"partition", "as a ring, a bridge of other than three zones, or a split of one zone", Real, "name the two sides with between",
		func(s *plan.Cluster, e *plan.Event) bool {
			keys := spec.As[spec.Partition](e.Action)
			isSplit := keys.Shape == "halves" || keys.Shape == "majority"
			return keys.Shape == "majorities-ring" || keys.Shape == "bridge" && len(s.Zones) != 3 || isSplit && len(s.Zones) == 1
		}},
	{"pause", "of a share group or of consumers with copy_to", Real, "they run inside simrun, which cannot pause itself; use stalls",
		func(s *plan.Cluster, e *plan.Event) bool {
			return hitsConsumer(s, e, func(c *spec.Consumer) bool { return c.Share || c.CopyTo != "" })
		}},
	{"pause", "of clients without the key client", Brokerd, "they run inside simrun, which cannot pause itself; name their library",
		func(s *plan.Cluster, e *plan.Event) bool {
			isInside := func(p plan.Client) bool { return p.IsIn(&e.Target) && s.Workload.Producers[p.Entry].Client == "" }
			return slices.ContainsFunc(s.Producers, isInside) || hitsConsumer(s, e, func(c *spec.Consumer) bool { return c.Client == "" })
		}},
	{"poison_pill", "with processing_time", Real, "use the consumers' stalls",
		func(_ *plan.Cluster, e *plan.Event) bool { return e.Action.(*spec.PoisonPill).ProcessingTime > 0 }},
	{"poison_pill", "for consumers with client or copy_to", Real, "they cannot stop at one record; simulate the bad record",
		func(s *plan.Cluster, e *plan.Event) bool {
			topic, _, _ := spec.ParsePartition(e.Partition())
			return slices.ContainsFunc(s.Workload.Consumers, func(c spec.Consumer) bool {
				return c.Client+c.CopyTo != "" && slices.Contains(c.Topics, topic)
			})
		}},
	{"reassign", "of a whole topic", Real, "write an event for each partition",
		func(_ *plan.Cluster, e *plan.Event) bool { return e.Partition() == "" }},
	{"restart rolling_restart", "with change_ip", Real, "a real node restarts on the same loopback address; leave out change_ip",
		func(_ *plan.Cluster, e *plan.Event) bool { return e.ChangeIP() }},
	{"rolling_restart", "of the built-in clients with surge", Real, "each process stops before its successor starts; leave out surge",
		func(s *plan.Cluster, e *plan.Event) bool {
			return e.Action.(*spec.RollingRestart).Surge > 0 && !s.IsProgram(&e.Target)
		}},
	{"upgrade downgrade", "of software", Kafka,
		"a run in real time has the jars of one release; use rolling_restart, or change only the features",
		func(_ *plan.Cluster, e *plan.Event) bool { return e.Upgrade().Software != "" }},
	{"expel refuse_write", "with several clusters", Real, "describe only one cluster",
		func(s *plan.Cluster, _ *plan.Event) bool { return s.ClusterName != "" }},

	{"add_brokers poison_pill reset_offsets resize_disk restore_backup", "", Virtual, inRealTime, nil},
	{"kill pause restart rolling_restart", "of the built-in clients", Virtual, inRealTime,
		func(s *plan.Cluster, e *plan.Event) bool {
			return slices.ContainsFunc(s.Producers, func(p plan.Client) bool { return p.IsIn(&e.Target) })
		}},

	{"recreate_topic", "", VirtualKafka, "simrun cannot see which of the two topics a broker of Kafka serves; use delete_records", nil},
	{"stop_cleaner", "", VirtualKafka, "simrun cannot stop one thread of a JVM; simulate the fault without Kafka", nil},
	{"stress", "", VirtualKafka, "Kafka's computing takes no virtual time; use pause", nil},
	{"add_brokers", "", Kafkatest, "start with all brokers, and move replicas with reassign", nil},
	{"delete_topic", "", Kafkatest, "delete the topic with an admin client", nil},
	{"unclean_election", "", Kafkatest, "give the topic unclean.leader.election.enable=true", nil},
	{"drain_disk", "", Kafkatest, "send AlterReplicaLogDirs with an admin client", nil},
	{"replace_disk", "", Kafkatest, "LoseDisk gives a node an empty disk", nil},
	{"expel", "", Kafkatest, "set a short max.poll.interval.ms, and let your handler outlast it", nil},
	{"fail_over", "", Kafkatest, "give your own clients the other cluster's address", nil},
	{"poison_pill", "", Kafkatest, "produce the bad record with a client", nil},
	{"refuse_write", "", Kafkatest, "fail a Produce request instead", nil},
	{"reset_offsets", "", Kafkatest, "commit the offsets with an admin client", nil},
	{"resize_disk", "", Kafkatest, "fill and free a disk with the fault disk", nil},
	{"restore_backup", "", Kafkatest, "LoseDisk gives a node an empty disk", nil},
	{"scale", "", Kafkatest, "start or close your own clients", nil},
	{"slow_application", "", Kafkatest, "slow your own handler down", nil},
}

func hitsConsumer(s *plan.Cluster, e *plan.Event, is func(*spec.Consumer) bool) bool {
	return slices.ContainsFunc(s.Consumers, func(c plan.Client) bool { return c.IsIn(&e.Target) && is(&s.Workload.Consumers[c.Entry]) })
}
