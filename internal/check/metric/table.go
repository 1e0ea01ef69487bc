// Package metric measures what thresholds are about, from the history of a simulated or a real run. The names, units
// and series of the metrics are in package scenarios. It decides no verdict.
package metric

import (
	"math"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Never is a duration without an end.
const Never = math.MaxInt64

// Value is a measurement in the unit of its metric.
type Value struct {
	Amount int64
	Where  string // the partition or group that it is about, if it is one of several
	Known  bool   // false if nothing happened that could be measured
	// Partition and Group are the parts of Where for a stall of writes or reads.
	Partition, Group string
	// Span is when a stall was; the zero Span for other measurements.
	Span history.Span
	// Leaderless is set for a group's wait that is the time in which its partition had no leader.
	Leaderless bool
}

func known(amount int64) Value { return Value{Amount: amount, Known: true} }

// Source is what it takes to measure a metric. Each source includes those before it.
type Source uint8

// The sources.
const (
	Records  Source = iota // what clients sent and received
	Waits                  // how long they waited, which follows from Kafka's timeouts on any machine that keeps up
	Timing                 // their latencies, on machines that behave like the scenario's
	Replicas               // how fast leaders and replicas recover on such machines
	Inside                 // a view into the cluster and its clients, which only the simulator has
)

// Real is what a run on real processes can measure.
const Real = Waits

// Deployed is what a run on a real deployment can measure.
const Deployed = Replicas

// table says how each metric is measured.
var table = map[string]struct {
	source  Source
	measure func(*query) Value
}{
	"produce_latency":            {Timing, (*query).produceLatency},
	"e2e_latency":                {Timing, (*query).endToEndLatency},
	"produce_throughput":         {Inside, func(q *query) Value { return q.throughput(q.ProducersNamed(q.Series)) }},
	"fetch_throughput":           {Inside, func(q *query) Value { return q.throughput(q.ConsumersNamed(q.Series)) }},
	"produce_throttle_time":      {Inside, func(q *query) Value { return q.throttleTime(q.ProducersNamed(q.Series)) }},
	"fetch_throttle_time":        {Inside, func(q *query) Value { return q.throttleTime(q.ConsumersNamed(q.Series)) }},
	"produce_unavailability":     {Waits, (*query).produceUnavailability},
	"fetch_unavailability":       {Waits, (*query).fetchUnavailability},
	"group_unavailability":       {Inside, (*query).groupUnavailability},
	"paused_partition_time":      {Inside, (*query).pausedPartitionTime},
	"coordinator_unavailability": {Waits, func(q *query) Value { return q.stall(&q.Cluster.Coordinators, "", true) }},
	"admin_unavailability":       {Inside, func(q *query) Value { return q.stall(&q.Cluster.Admin, "", true) }},
	"recovery_time":              {Waits, (*query).recoveryTime},
	"under_replicated_time":      {Waits, func(q *query) Value { return q.stall(&q.Cluster.UnderReplicated, "", true) }},
	"under_min_isr_time":         {Waits, func(q *query) Value { return q.stall(&q.Cluster.UnderMinISR, "", true) }},
	"broker_start_time":          {Inside, (*query).brokerStartTime},
	"produce_errors":             {Waits, (*query).produceErrors},
	"lost_records":               {Records, func(q *query) Value { return known(q.result.Records.Lost) }},
	"recovery_point":             {Waits, func(q *query) Value { return known(int64(q.result.RecoveryPoint().Seconds * 1e9)) }},
	"recovery_point_records":     {Records, func(q *query) Value { return known(q.result.RecoveryPoint().Records) }},
	"redelivered_records":        {Waits, (*query).redeliveredRecords},
	"skipped_records":            {Records, (*query).skippedRecords},
	mirrorLag:                    {Inside, (*query).mirrorLag},
	mirrorDelay:                  {Inside, (*query).mirrorLag},
	"reordered_records":          {Records, func(q *query) Value { return known(q.result.Records.Reordered) }},
	"broker_duplicates":          {Records, func(q *query) Value { return known(q.result.Records.Duplicated) }},
	"consumer_lag":               {Waits, (*query).consumerLag},
	"leader_moves":               {Inside, func(q *query) Value { return known(q.Cluster.LeaderElections.In(q.period)) }},
	"unclean_elections":          {Inside, func(q *query) Value { return known(q.Cluster.UncleanElections.In(q.period)) }},
	"isr_shrinks":                {Inside, func(q *query) Value { return known(q.Cluster.ISRShrinks.In(q.period)) }},
	"isr_expands":                {Inside, func(q *query) Value { return known(q.Cluster.ISRExpands.In(q.period)) }},
	"rebalances":                 {Waits, (*query).rebalances},
	"controller_elections":       {Inside, func(q *query) Value { return known(q.Cluster.ControllerElections.In(q.period)) }},
	"duplicate_ratio":            {Waits, func(q *query) Value { return known(redeliveredPPM(q.result.Records)) }},
	"cross_zone_bytes":           {Inside, (*query).crossZoneBytes},
	"upload_lag":                 {Inside, (*query).uploadLag},
}

// SourceOf is what it takes to measure a metric.
func SourceOf(metric string) Source { return table[metric].source }

// NeedsModel reports whether Apache Kafka's code cannot show a metric in a simulation. Such a metric depends on how fast the brokers
// compute, or on a view into their logs.
func NeedsModel(metric string) bool {
	switch metric {
	case "produce_throughput", "fetch_throughput", "broker_start_time", "upload_lag":
		return true
	}
	return SourceOf(metric) == Timing
}

// SourceOfRecovery is what it takes to see a state that after_heal waits for.
func SourceOfRecovery(state string) Source {
	switch state {
	case consumerLag:
		return Waits
	case produceLatency:
		return Timing
	case inSyncReplicas, preferredLeaders, onlinePartitions:
		return Replicas
	}
	return Inside
}

// CountsFromBoot reports whether a state returns by a timer that has run since the cluster's boot.
func CountsFromBoot(state string) bool { return state == preferredLeaders }

// IsSum reports whether a metric adds durations up, and so grows with the length of a run.
func IsSum(metric string) bool { return metric == "paused_partition_time" }

// IsBacklog reports whether a metric counts records that have piled up.
func IsBacklog(metric string) bool { return metric == consumerLag }

// IsErrors reports whether a metric counts records that have failed.
func IsErrors(metric string) bool { return metric == "produce_errors" }

// query is one threshold in one period.
type query struct {
	*spec.Assertion
	*history.History
	period  history.Period
	sampler *Sampler
	result  *reports.Result
	mirrors []MirrorSamples
}

// Measure measures what a threshold is about, once the run is over. The result must have its records, its recovery
// time and its zone traffic.
func (s *Sampler) Measure(a *spec.Assertion, period history.Period, result *reports.Result) Value {
	q := &query{Assertion: a, History: s.history, period: period, sampler: s, result: result}
	return q.measure()
}

func (q *query) measure() Value {
	if !q.touches(history.Span{From: history.Origin, To: q.Now()}) {
		return Value{} // zero of nothing would keep any limit
	}
	return table[q.Metric].measure(q)
}

// touches reports whether any of a span lies in the period.
func (q *query) touches(s history.Span) bool {
	in := q.Faults.Overlap(s.From, s.To)
	return q.period == history.Whole || q.period == history.During && in > 0 || q.period == history.Outside && s.To.Sub(s.From) > in
}

func (q *query) recoveryTime() Value {
	if q.result.RTOSeconds < 0 {
		return known(Never)
	}
	v := known(int64(math.Round(q.result.RTOSeconds * float64(time.Second))))
	v.Span = q.Faults.LongestOutage()
	return v
}

func (q *query) brokerStartTime() (longest Value) {
	for _, s := range q.Cluster.BrokerStarts {
		if s.To == clock.Never {
			return known(Never)
		}
		longest = known(max(longest.Amount, int64(s.To.Sub(s.From))))
	}
	return longest
}

func (q *query) produceErrors() Value {
	errors, offered := q.Counts.ProduceErrors.In(q.period), false
	if q.period == history.During {
		errors += q.Counts.ErrorsIntoFault
	}
	for t := range q.Topics {
		for p := range q.Topics[t].Partitions {
			offered = offered || q.Topics[t].Partitions[p].OfferedIn(q.period)
		}
	}
	return Value{Amount: errors, Known: errors > 0 || offered}
}

func (q *query) rebalances() Value {
	sum := int64(0)
	for _, g := range q.groups() {
		sum += g.Rebalances.In(q.period)
	}
	return known(sum)
}

// redeliveredPPM rounds up: one of many is not none.
func redeliveredPPM(r reports.Records) int64 {
	acked := max(1, r.Acked)
	return (r.Redelivered*1_000_000 + acked - 1) / acked
}

func (q *query) crossZoneBytes() Value {
	sum := int64(0)
	for _, z := range q.result.ZoneTraffic {
		if z.From != z.To {
			sum += z.Bytes
		}
	}
	return known(sum)
}
