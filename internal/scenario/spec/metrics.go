package spec

import "slices"

// metric defines what a threshold can be about. How it is measured is in internal/metric.
type metric struct {
	name    string
	unit    UnitKind
	series  []string // the keys that may stand below it
	clients string   // "producers", "consumers" or "groups", whose names may stand there as well
	stats   []string // one of them must be named; nil for a plain number
	whole   bool     // always over the whole run
	needs   readerNeed
	scales  scaling
	doc     string
}

// scaling is what becomes of a metric in a scale model.
type scaling uint8

const (
	doesNotScale scaling = iota
	keepsItsValue
	followsTheLoad
)

// readerNeed is what a scenario must have for a measurement about consumers.
type readerNeed uint8

const (
	needsGroups     readerNeed = iota + 1 // any consumer
	needsDeliveries                       // a consumer of a topic that is written
	needsMirrors
	needsTieredTopic
)

// longest is the only statistic of what there is one of.
var longest = []string{"max"}

// throttleStats are those that Kafka's clients have of it.
var throttleStats = []string{"mean", "max"}

var metrics = []metric{
	{name: "produce_latency", unit: UnitDuration, series: []string{"per_partition"}, clients: "producers", stats: stats,
		doc: "From the intended send to the acknowledgement."},
	{name: "e2e_latency", unit: UnitDuration, series: []string{"per_partition"}, clients: "consumers", stats: stats, needs: needsDeliveries,
		doc: "From the intended send to the first delivery to a group."},
	{name: "produce_throughput", unit: UnitBytes, series: []string{"total"}, clients: "producers",
		doc: "Bytes a second in Produce requests that got a response, from the producers' start_at to their end, " +
			"or to the last of their records. producer_byte_rate limits this."},
	{name: "fetch_throughput", unit: UnitBytes, series: []string{"total"}, clients: "consumers", needs: needsDeliveries,
		doc: "Bytes a second in responses to consumers' fetches, from their start_at to their stop_at. consumer_byte_rate limits this."},
	{name: "produce_throttle_time", unit: UnitDuration, clients: "producers", stats: throttleStats,
		doc: "The throttle_time_ms in Produce responses, including 0s."},
	{name: "fetch_throttle_time", unit: UnitDuration, clients: "consumers", stats: throttleStats, needs: needsDeliveries,
		doc: "The throttle_time_ms in responses to consumers' fetches."},
	{name: "produce_unavailability", unit: UnitDuration, scales: keepsItsValue, series: []string{"per_partition"}, stats: stats,
		doc: "The longest time in which a partition was offered records and acknowledged none. Statistics are over partitions."},
	{name: "fetch_unavailability", unit: UnitDuration, scales: keepsItsValue, series: []string{"per_partition"}, clients: "groups", stats: stats, needs: needsDeliveries,
		doc: "The longest time in which a group received nothing from a partition that had acknowledged records for it, or that had no leader (sampled every second). Statistics are over partitions and groups. A group stopped by pauses or stop_at does not count; one that stalls does."},
	{name: "group_unavailability", unit: UnitDuration, scales: keepsItsValue, series: []string{"per_group"}, clients: "groups", stats: stats, needs: needsGroups,
		doc: "The longest time in which a running group had a partition without a live owner. Statistics are over groups."},
	{name: "paused_partition_time", unit: UnitDuration, scales: keepsItsValue, series: []string{"per_group"}, clients: "groups", stats: stats, whole: true, needs: needsGroups,
		doc: "What rebalances cost a running group: the time its partitions had no live owner, summed over partitions. Statistics are over groups."},
	{name: "coordinator_unavailability", unit: UnitDuration, scales: keepsItsValue, stats: longest, needs: needsGroups,
		doc: "The longest time in which the metadata shows a partition of __consumer_offsets without a leader or below min.insync.replicas, " +
			"or a coordinator loads cluster.offsets_history. " +
			"Whichever groups it coordinates can neither commit nor rebalance then, although they may go on fetching."},
	{name: "admin_unavailability", unit: UnitDuration, scales: keepsItsValue, stats: longest,
		doc: "The longest time in which an admin client in the first zone could not change anything. If asserted, it is probed by setting a topic property once a second, with a request.timeout.ms of 2 s."},
	{name: "recovery_time", unit: UnitDuration, scales: keepsItsValue, stats: longest, whole: true,
		doc: "The longest outage: from the start of a fault until every partition accepts writes and every group receives records again. With overlapping faults it counts from the newest. A stall that follows 10 s without any is an outage of its own, and counts from its own start. It is never if a client stays stuck. Stalls shorter than a second do not count, nor do linger.ms, processing time and, for read_committed consumers, an open transaction. A partition without producers accepts writes once it has a leader and min.insync.replicas."},
	{name: "under_replicated_time", unit: UnitDuration, scales: keepsItsValue, stats: longest,
		doc: "The longest time with any under-replicated partition. Replicas that a reassignment adds do not count."},
	{name: "under_min_isr_time", unit: UnitDuration, scales: keepsItsValue, stats: longest,
		doc: "The longest time with any partition offline or below min.insync.replicas."},
	{name: "broker_start_time", unit: UnitDuration, scales: keepsItsValue, stats: longest, whole: true,
		doc: "The longest time from a broker's launch until it serves, with any kills by its liveness probe in between."},
	{name: "produce_errors", unit: UnitCount, scales: followsTheLoad, series: []string{"count"},
		doc: "Records whose send finally failed."},
	{name: "lost_records", unit: UnitCount, scales: followsTheLoad, series: []string{"count"}, whole: true,
		doc: "Acknowledged records that are gone."},
	{name: "recovery_point", unit: UnitDuration, scales: keepsItsValue, stats: longest, whole: true,
		doc: "The RPO: the time in which the records were acknowledged that are lost, or that the other cluster lacked at a fail_over."},
	{name: "recovery_point_records", unit: UnitCount, scales: followsTheLoad, series: []string{"count"}, whole: true,
		doc: "The number of those records."},
	{name: "redelivered_records", unit: UnitCount, scales: followsTheLoad, series: []string{"count"}, whole: true,
		clients: "groups", needs: needsDeliveries,
		doc: "Deliveries of records that the group had received before, from any cluster."},
	{name: "skipped_records", unit: UnitCount, scales: followsTheLoad, series: []string{"count"}, whole: true,
		clients: "groups", needs: needsDeliveries,
		doc: "Acknowledged records that are not lost, and that the group will never receive."},
	{name: "mirror_lag", unit: UnitCount, series: []string{"total"}, clients: "mirrors", stats: stats, needs: needsMirrors,
		doc: "Records that a mirror's source has acknowledged and its target has not, sampled every second. The worst mirror counts."},
	{name: "mirror_delay", unit: UnitDuration, clients: "mirrors", stats: stats, needs: needsMirrors,
		doc: "The age of the oldest of those records."},
	{name: "reordered_records", unit: UnitCount, scales: followsTheLoad, series: []string{"count"}, whole: true,
		doc: "Records that follow a later record of the same producer in their partition."},
	{name: "broker_duplicates", unit: UnitCount, scales: followsTheLoad, series: []string{"count"}, whole: true,
		doc: "Records that are in the log twice."},
	{name: "consumer_lag", unit: UnitCount, scales: followsTheLoad, series: []string{"per_partition", "total"}, clients: "groups", stats: stats, needs: needsDeliveries,
		doc: "Acknowledged records not yet delivered, sampled every second: in total, of the worst partition, or of one group. A group counts from its start_at to its stop_at, or until all its members are killed permanently."},
	{name: "leader_moves", unit: UnitCount, scales: keepsItsValue, series: []string{"count"},
		doc: "Elections of partition leaders after the first, including the return of the same leader after a time without one."},
	{name: "unclean_elections", unit: UnitCount, scales: keepsItsValue, series: []string{"count"},
		doc: "Leaders elected from outside the in-sync set."},
	{name: "isr_shrinks", unit: UnitCount, scales: keepsItsValue, series: []string{"count"},
		doc: "Replicas taken out of the in-sync set."},
	{name: "isr_expands", unit: UnitCount, scales: keepsItsValue, series: []string{"count"},
		doc: "Replicas taken back into the in-sync set."},
	{name: "rebalances", unit: UnitCount, scales: keepsItsValue, series: []string{"count"}, clients: "groups", needs: needsGroups,
		doc: "Generations that groups completed after their first stable one. A static member that returns within its session causes none."},
	{name: "controller_elections", unit: UnitCount, scales: keepsItsValue, series: []string{"count"},
		doc: "Controllers that became active after the first."},
	{name: "duplicate_ratio", unit: UnitShare, scales: keepsItsValue, whole: true, needs: needsDeliveries,
		doc: "Extra deliveries for each acknowledged record."},
	{name: "cross_zone_bytes", unit: UnitBytes, series: []string{"total"}, whole: true,
		doc: "Bytes that crossed zones."},
	{name: "upload_lag", unit: UnitBytes, stats: stats, needs: needsTieredTopic,
		doc: "Bytes in the closed segments that the leaders of all tiered partitions have not uploaded, sampled every second."},
}

// Metric is what can be asserted about one metric.
type Metric struct {
	Name       string
	Unit       UnitKind
	Series     []string
	Clients    string   // "producers", "consumers" or "groups", whose names may stand there as well
	Statistics []string // none: it is one number
}

// Metrics lists everything that can be asserted.
func Metrics() (out []Metric) {
	for _, m := range metrics {
		out = append(out, Metric{m.name, m.unit, m.series, m.clients, m.stats})
	}
	return out
}

// recoveries are the states that after_heal can wait for.
var recoveries = []struct{ name, doc string }{
	{"in_sync_replicas", "Share of replicas that are in sync."},
	{"preferred_leaders", "Share of partitions led by their preferred replica."},
	{"online_partitions", "Share of partitions whose leader is running and knows that it leads."},
	{"stable_groups", "Share of groups that are stable. A group also counts as stable for 15 s after its start_at or a pause, and while it is stopped, paused or permanently killed."},
	{"consumer_lag", "Consumer lag. The baseline is its p99 before the fault, and at least the records offered in 0.1 s plus, for read_committed consumers, one transaction. Once it is reached, up to twice as much is tolerated."},
	{"produce_latency", "The p99 of each second's produce latency. The baseline is twice the p99 before the fault. " +
		"Once it is reached, a second with a broker's garbage collection counts with its median."},
}

var stats = []string{"p50", "p75", "p90", "p95", "p99", "p999", "p9999", "min", "max", "mean"}

func findMetric(name string) (metric, bool) {
	i := slices.IndexFunc(metrics, func(m metric) bool { return m.name == name })
	if i < 0 {
		return metric{}, false
	}
	return metrics[i], true
}
