package scenarios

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
		doc: "Bytes a second that producers sent in requests which were answered, from their start_at to their end: what producer_byte_rate limits."},
	{name: "fetch_throughput", unit: UnitBytes, series: []string{"total"}, clients: "consumers", needs: needsDeliveries,
		doc: "Bytes a second of the answers to consumers' fetches, from their start_at to their stop_at: what consumer_byte_rate limits."},
	{name: "produce_throttle_time", unit: UnitDuration, clients: "producers", stats: throttleStats,
		doc: "How long brokers had producers wait with an answer (throttle_time_ms), 0s included."},
	{name: "fetch_throttle_time", unit: UnitDuration, clients: "consumers", stats: throttleStats, needs: needsDeliveries,
		doc: "The same of consumers' fetches."},
	{name: "produce_unavailability", unit: UnitDuration, scales: keepsItsValue, series: []string{"per_partition"}, stats: stats,
		doc: "The longest time in which a partition acknowledged nothing of what was offered; statistics are over partitions."},
	{name: "fetch_unavailability", unit: UnitDuration, scales: keepsItsValue, series: []string{"per_partition"}, clients: "groups", stats: stats, needs: needsDeliveries,
		doc: "The longest time in which a group was given nothing of a partition although acknowledged records were there; statistics are over partitions and groups. A group that its pauses or stop_at have stopped does not count; one whose application hangs (stalls) does."},
	{name: "group_unavailability", unit: UnitDuration, scales: keepsItsValue, series: []string{"per_group"}, clients: "groups", stats: stats, needs: needsGroups,
		doc: "The longest time in which a group that runs had a partition that no living member owned; statistics are over groups."},
	{name: "paused_partition_time", unit: UnitDuration, scales: keepsItsValue, series: []string{"per_group"}, clients: "groups", stats: stats, whole: true, needs: needsGroups,
		doc: "What rebalances cost a group: the time in which a partition had no living owner although the group was meant to run, added up over its partitions; statistics are over groups."},
	{name: "admin_unavailability", unit: UnitDuration, scales: keepsItsValue, stats: longest,
		doc: "The longest time in which an administrator in the first zone could change nothing. It is probed, if asserted, by setting a topic's property once a second, with request.timeout.ms of 2 s."},
	{name: "recovery_time", unit: UnitDuration, scales: keepsItsValue, stats: longest, whole: true,
		doc: "From the start of a fault until every partition takes writes and every group is given records again, of the fault for which it took longest; where several are active, from the start of the newest. A stall that begins after a heal counts towards the fault that ended last. Stalls of less than a second do not count, on top of linger.ms, of what applications work on what they were given and, to readers of committed records, of a transaction. A partition that nobody writes to any more takes writes when its leader and min.insync.replicas are there."},
	{name: "under_replicated_time", unit: UnitDuration, scales: keepsItsValue, stats: longest,
		doc: "The longest time with any partition short of in-sync replicas; those that a reassignment adds do not count."},
	{name: "under_min_isr_time", unit: UnitDuration, scales: keepsItsValue, stats: longest,
		doc: "The longest time with any partition below min.insync.replicas."},
	{name: "broker_start_time", unit: UnitDuration, scales: keepsItsValue, stats: longest, whole: true,
		doc: "The longest time from a broker's launch until it serves, with any kills by its liveness probe in between."},
	{name: "produce_errors", unit: UnitCount, scales: followsTheLoad, series: []string{"count"},
		doc: "Records whose send failed in the end, by the intended send."},
	{name: "lost_records", unit: UnitCount, scales: followsTheLoad, series: []string{"count"}, whole: true,
		doc: "Acknowledged records that are gone."},
	{name: "reordered_records", unit: UnitCount, scales: followsTheLoad, series: []string{"count"}, whole: true,
		doc: "Records behind a later record of the same producer and partition."},
	{name: "broker_duplicates", unit: UnitCount, scales: followsTheLoad, series: []string{"count"}, whole: true,
		doc: "Records that stand in the log twice."},
	{name: "consumer_lag", unit: UnitCount, scales: followsTheLoad, series: []string{"per_partition", "total"}, clients: "groups", stats: stats, needs: needsDeliveries,
		doc: "Acknowledged records not yet delivered, looked at every second: of all groups and partitions, of the partition that is worst at the time, or of one group. A group counts from its start_at to its stop_at, or until it is killed for good as a whole."},
	{name: "leader_moves", unit: UnitCount, scales: keepsItsValue, series: []string{"count"},
		doc: "Elections of partition leaders after the first; who leads again after a time without a leader counts, too."},
	{name: "unclean_elections", unit: UnitCount, scales: keepsItsValue, series: []string{"count"},
		doc: "Leaders elected from outside the in-sync set."},
	{name: "isr_shrinks", unit: UnitCount, scales: keepsItsValue, series: []string{"count"},
		doc: "Replicas taken out of the in-sync set."},
	{name: "isr_expands", unit: UnitCount, scales: keepsItsValue, series: []string{"count"},
		doc: "Replicas taken back into the in-sync set."},
	{name: "rebalances", unit: UnitCount, scales: keepsItsValue, series: []string{"count"}, clients: "groups", needs: needsGroups,
		doc: "Generations that groups have completed after the first in which they were stable; a static member that is back within its session begins none."},
	{name: "controller_elections", unit: UnitCount, scales: keepsItsValue, series: []string{"count"},
		doc: "Controllers that became active after the first."},
	{name: "duplicate_ratio", unit: UnitShare, scales: keepsItsValue, whole: true, needs: needsDeliveries,
		doc: "Extra deliveries for each acknowledged record."},
	{name: "cross_zone_bytes", unit: UnitBytes, series: []string{"total"}, whole: true,
		doc: "Bytes that crossed zones."},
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
	{"online_partitions", "Share of partitions that have a leader which runs and knows it."},
	{"stable_groups", "Share of groups that are stable; one that its start_at or a pause has let begin less than 15 s ago counts as stable, and so does one that is stopped, paused or killed for good as a whole."},
	{"consumer_lag", "Lag; baseline is its p99 from before the fault, or what is offered in a tenth of a second and, to readers of committed records, while a transaction lasts. Once reached, up to twice as much is as usual."},
	{"produce_latency", "Produce latency of a second, its p99; baseline is twice the p99 from before the fault."},
}

var stats = []string{"p50", "p75", "p90", "p95", "p99", "p999", "p9999", "min", "max", "mean"}

func findMetric(name string) (metric, bool) {
	i := slices.IndexFunc(metrics, func(m metric) bool { return m.name == name })
	if i < 0 {
		return metric{}, false
	}
	return metrics[i], true
}
