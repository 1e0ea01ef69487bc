package spec

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// nearestWay is something that people ask of a scenario under a name that it lacks, and what to write instead.
type nearestWay struct {
	names   string // separated by spaces; case and separators do not matter
	advice  string
	example string // an event, or a PATH=VALUE in nearestKeys
}

func (w nearestWay) String() string { return w.advice + ", as in " + w.example }

// nearestEvents answers unknown values of fault and operator.
var nearestEvents = []nearestWay{
	{"gc gc_pause long_gc stop_the_world freeze sigstop vm_pause", "pause freezes a process, as a long garbage collection does",
		"{ at: 10s, for: 8s, fault: pause, target: { node: broker-1 } }"},
	{"oom oom_kill out_of_memory memory_pressure memory_leak", "new_clients fills the heap; for other leaks use hang, or kill for the crash",
		"{ at: 10s, for: 8s, fault: kill, target: { node: broker-1 } }"},
	{"crash broker_crash broker_failure broker_down kill_broker pod_kill sigkill", "kill ends a process without a clean shutdown",
		"{ at: 10s, for: 8s, fault: kill, target: { node: broker-1 } }"},
	{"node_failure host_failure kernel_panic spot_termination", "power_loss stops a machine, which loses its unsynced data",
		"{ at: 10s, for: 8s, fault: power_loss, target: { node: broker-1 } }"},
	{"az_outage az_failure zone_failure rack_failure datacenter_outage", "zone_outage takes a whole zone down",
		"{ at: 10s, for: 8s, fault: zone_outage, target: { zone: b } }"},
	{"network_partition netsplit split_brain blackhole firewall isolate", "partition cuts the network between zones or nodes",
		"{ at: 10s, for: 8s, fault: partition, between: [[a], [b, c]] }"},
	{"latency delay network_delay network_latency slow_network packet_loss", "link adds latency or packet loss, or limits the bandwidth",
		"{ at: 10s, for: 8s, fault: link, zones: [a, b], latency: 300ms, loss: 1% }"},
	{"dns_failure dns_outage dns_timeout", "dns makes the lookups of its target fail",
		"{ at: 10s, for: 8s, fault: dns, target: brokers, fail: true }"},
	{"cpu cpu_throttle cpu_throttling cpu_stress cpu_hog noisy_neighbor noisy_neighbour", "stress takes a share of the CPU away from nodes",
		"{ at: 10s, for: 8s, fault: stress, target: brokers, cpu: 90% }"},
	{"cert_expiry cert_expired certificate_expiry certificate_expired tls_failure auth_failure", "auth makes new logins fail",
		"{ at: 10s, for: 8s, fault: auth, target: brokers, reason: certificate_expired }"},
	{"drain node_drain evict eviction pod_eviction reboot shutdown", "restart shuts a node down cleanly, and can give it a new address",
		"{ at: 10s, operator: restart, target: { node: broker-1 }, down_for: 20s, change_ip: true }"},
	{"disk_full full_disk", "disk can make writes fail for lack of space",
		"{ at: 10s, for: 8s, fault: disk, target: { node: broker-1 }, full: true }"},
	{"slow_disk disk_slow disk_latency io_delay", "disk can delay every operation",
		"{ at: 10s, for: 8s, fault: disk, target: { node: broker-1 }, latency: 250ms }"},
	{"disk_failure disk_error log_dir_failure jbod_failure", "disk can make operations fail, also on one disk of several",
		"{ at: 10s, for: 8s, fault: disk, target: { node: broker-1 }, error: 100% }"},
	{"clock_skew clock_drift time_skew ntp_failure", "clock makes a machine's clock jump or drift",
		"{ at: 10s, for: 8s, fault: clock, target: { node: broker-1 }, drift: 50ms }"},
	{"controller_failover controller_failure zookeeper_outage", "any fault of a node can target the active controller",
		"{ at: 10s, for: 8s, fault: kill, target: active_controller }"},
	{"deploy rolling_deploy rollout rebalance", "rolling_restart also replaces clients one at a time",
		"{ at: 10s, operator: rolling_restart, target: { clients: [reader] } }"},
	{"slow slow_consumer slow_downstream slow_database", "slow_application makes consumers take longer for each record",
		"{ at: 10s, for: 8s, fault: slow_application, target: { clients: [reader] }, processing_time: 1s }"},
	{"scale_up scale_down scale_out scale_in autoscale hpa", "scale changes the number of clients, and add_brokers that of brokers",
		"{ at: 10s, operator: scale, target: { clients: [reader] }, count: 6 }"},
	{"s3 s3_outage s3_down store_outage bucket_outage tiered_storage remote_storage", "object_store makes the store of tiered topics fail",
		"{ at: 10s, for: 8s, fault: object_store, effect: outage }"},
	{"cleaner_crash log_cleaner cleaner_death stop_compaction", "stop_cleaner ends the compaction of logs",
		"{ at: 10s, fault: stop_cleaner, target: brokers }"},
}

const severalDisks = "cluster.disks.count gives each broker several disks, with one log directory on each"

// nearestKeys has the parts of a deployment that are not simulated. They may be named as a key at any level, a node or a fault.
var nearestKeys = []nearestWay{
	{"tiered_storage remote_storage remote_log tiering s3",
		"cluster.object_store describes the store of the topics with remote.storage.enable; the brokers need their own switch",
		"cluster.brokers.config.remote.log.storage.system.enable=true"},
	{"jbod log_dirs volumes disks_per_broker", severalDisks, "cluster.disks.count=4"},
	{"connect kafka_connect connect_worker connectors debezium",
		"Kafka Connect is not simulated; model a source connector as a producer, and a sink connector as a consumer",
		"workload.consumers.reader.processing_time=2ms"},
	{"registry apicurio karapace",
		"a schema registry is not simulated; a consumer's stalls model the time in which the registry is down",
		"workload.consumers.reader.stalls=[{ at: 10s, for: 8s }]"},
	{"memory_limit", "only brokers have memory; write an application's out-of-memory kill as a fault",
		"timeline=[{ at: 10s, for: 8s, fault: kill, target: { clients: [reader] } }]"},
	{"leak client_leak connection_leak producer_leak churn client_per_request producer_per_request short_lived",
		"new_clients lets an application make or leak clients", "workload.consumers.reader.new_clients={ rate: 5/s, leak: true }"},
	{"ulimit nofile file_descriptors", "open_files limits a broker's file descriptors", "cluster.brokers.open_files=4096"},
	{"jvm jvm_options", "of the JVM, only a broker's heap is simulated; use fault: pause for a long garbage collection",
		"cluster.brokers.heap=2GiB"},
	{"mirror mirrormaker mm2 replicator cluster_link standby_cluster dr_cluster second_cluster",
		"name the clusters under clusters and connect them under mirrors", "scenarios/region-failover.yaml"},
	{"kafka_streams ksql ksqldb flink spark state_store",
		"a stream processor is a consumer with state, and perhaps with client: kafka-streams",
		"workload.consumers.reader.state=100MB"},
	{"proxy rest_proxy load_balancer gateway ingress sidecar service_mesh",
		"proxies are not simulated; cut, delay or reset the clients' connections",
		"timeline=[{ at: 10s, fault: reset_connections, target: { clients: [reader] } }]"},
	{"database postgres downstream", "other services are not simulated; slow down the consumers that wait for them",
		"timeline=[{ at: 10s, for: 8s, fault: slow_application, target: { clients: [reader] }, processing_time: 1s }]"},
	{"zookeeper zk",
		"the controllers stand for ZooKeeper; set cluster.metadata: zookeeper with a 3.x release, and aim faults at a controller",
		"timeline=[{ at: 10s, for: 8s, fault: kill, target: active_controller }]"},
	{"cruise_control self_balancing", "automatic balancing is not simulated; write its moves as reassignments",
		"timeline=[{ at: 10s, operator: reassign, partition: orders/0, to: { nodes: [broker-2, broker-3] } }]"},
}

func findWay(table []nearestWay, name string) string {
	for _, way := range table {
		names := strings.Fields(way.names)
		if slices.Contains(names, yamltree.Spelled(name, names)) {
			return way.String()
		}
	}
	return ""
}

// distinctiveLength is the length from which a name is recognised inside another, as registry is in schema-registry-url.
const distinctiveLength = 8

// insteadOfPart returns the nearest way for a part of a deployment, however it is spelled or numbered.
func insteadOfPart(written string) string {
	written = stemOf(written)
	for _, way := range nearestKeys {
		for name := range strings.FieldsSeq(way.names) {
			if stem := stemOf(name); written == stem || len(stem) >= distinctiveLength && strings.Contains(written, stem) {
				return way.String()
			}
		}
	}
	return ""
}

var (
	separators   = strings.NewReplacer("_", "", "-", "", ".", "", " ", "")
	pluralOrCopy = regexp.MustCompile(`s*([-_]\d+)?$`)
)

func stemOf(name string) string {
	return separators.Replace(pluralOrCopy.ReplaceAllString(strings.ToLower(name), ""))
}

func insteadOfWord(key, word string) string {
	other, isVerb := map[string]string{"fault": "operator", "operator": "fault"}[key]
	if !isVerb {
		return ""
	}
	if slices.Contains(namesOf(verbsOf(other == "operator")), word) {
		return "write " + other + ": " + word
	}
	return cmp.Or(findWay(nearestEvents, word), insteadOfPart(word))
}
