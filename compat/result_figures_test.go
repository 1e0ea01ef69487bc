package compat

import "strings"

// What all scenarios of testdata/runs have in common.
const (
	rate        = 50 // records a second
	duration    = 60
	offered     = rate * duration
	recordBytes = 200
	wireBytes   = offered * recordBytes
)

// everyRun checks the relations that hold in any result.
func everyRun(r result) {
	r.equals("seed", 7)
	r.text("description")
	r.is("replay", "simrun "+r.text("file")+" --seed 7")
	if hash := r.text("trace_hash"); len(hash) != 16 {
		r.t.Errorf("trace_hash is %q", hash)
	}
	r.between("events", offered, 1e7)
	r.between("virtual_seconds", duration, 1000)
	r.between("cpu_seconds", 1e-3, 1000)
	r.between("peak_rss_bytes", 1<<20, 8<<30)

	acked := r.sum("records.acked")
	r.equals("records.offered", offered)
	r.equals("records.acked", offered-r.sum("records.failed")-r.sum("records.unknown"))
	r.equals("records.unverified", 0)
	r.equals("produce_errors", offered-acked)
	r.equals("groups.group=billing.redelivered", r.sum("records.redelivered"))
	r.equals("groups.rebalances", r.sum("rebalances"))
	r.equals("rpo.records", r.sum("records.lost"))
	r.equals("isr_expands", r.sum("isr_shrinks"))
	r.equals("controller_elections", 0)

	r.equals("series.acked", acked)
	r.equals("series.delivered", r.sum("records.delivered"))
	r.equals("series.errors", r.sum("produce_errors"))
	r.equals("peak_lag_records", r.max("series.lag"))
	r.between("series.worst_partition_lag", r.max("series.lag")/3, r.max("series.lag"))
	r.between("series.second", duration-1, r.sum("virtual_seconds"))
	slowest := r.sum("latency.produce.whole.max")
	r.between("series.produce_max_ms", slowest*0.99, slowest*1.01)
	r.between("series.produce_p99_ms", r.max("series.produce_p50_ms"), slowest*1.01)
	r.between("series.e2e_p99_ms", r.sum("latency.e2e.whole.p50"), r.sum("latency.e2e.whole.max")*1.01)

	r.equals("latency.produce.whole.count", acked)
	checkPhases(r, "latency.produce")
	checkPhases(r, "latency.e2e")
	r.between("latency.produce.before.p50", 1, 100) // a few round trips of 4 ms

	r.between("clients.name=shop.bytes", acked*recordBytes, 3*wireBytes)
	r.equals("clients.longest_throttle_seconds", 0)
	r.between("zone_traffic.from=a.to=b.bytes", wireBytes/10, 20*wireBytes)
	r.is("nodes.name=broker-2.zone", "b")
	r.is("nodes.name=broker-2.role", "broker")
	r.equals("nodes.role=controller.boots", 3)
	r.equals("nodes.replicas", 3*r.sum("nodes.leaders"))
}

// checkPhases checks that the phases add up and that each one's quantiles rise.
func checkPhases(r result, path string) {
	r.equals(path+".outside.count", r.sum(path+".before.count")+r.sum(path+".after.count"))
	r.equals(path+".whole.count", r.sum(path+".outside.count")+r.sum(path+".during.count"))
	for _, phase := range []string{".before", ".during", ".after", ".outside", ".whole"} {
		previous := 0.0
		for _, quantile := range []string{".p50", ".p95", ".p99", ".p999", ".max"} {
			r.between(path+phase+quantile, previous, r.sum(path+".whole.max")*1.01)
			previous = r.sum(path + phase + quantile)
		}
	}
}

// knownFigures has the checks of each scenario in testdata/runs.
var knownFigures = map[string]func(r result){
	"outage": func(r result) {
		r.is("verdict", "pass")
		r.equals("records.delivered", offered+r.sum("records.redelivered"))
		for _, count := range []string{"records.lost", "records.duplicated", "records.reordered", "anomalies_total", "rpo.bytes", "rpo.seconds"} {
			r.equals(count, 0)
		}
		r.holds("claims.name=no_lost_acks.made", true)
		r.holds("claims.name=no_lost_acks.held", true)
		r.holds("claims.name=read_committed.made", false)
		r.is("thresholds.name", "produce_latency per_partition p50<1s")
		r.is("thresholds.phase", "outside")
		r.holds("thresholds.held", true)
		r.equals("partition_latency.kind=produce.whole.count", offered)
		checkPhases(r, "partition_latency.partition=orders-0")

		r.equals("faults_injected", 1)
		r.equals("faults.name=kill.from_seconds", 20)
		r.equals("faults.name=kill.to_seconds", 35)
		r.is("faults.nodes", r.text("faults.target"))
		r.equals("nodes.name="+r.text("faults.target")+".boots", 2)
		partitions := r.sum("nodes.leaders")
		r.between("elections", 1, 2*partitions)
		r.equals("isr_shrinks", partitions)
		r.between("series.under_replicated", partitions, partitions)
		r.between("stalls.what=a partition under-replicated.longest_seconds", 1, 40)
		r.between("stalls.what=a partition under-replicated.from_seconds", 20, 35)

		// The leader is replaced when its session of 9 s ends.
		r.equals("latency.produce.before.count", 20*rate)
		r.between("unavailability.partition=orders-0.from_seconds", 19, 21)
		r.between("unavailability.partition=orders-0.longest_seconds", 6, 20)
		r.between("latency.produce.during.max", 6000, 20000)
		r.between("rto_seconds", r.max("unavailability.longest_seconds"), 40)
	},
	"loss": func(r result) {
		lost := r.sum("records.lost")
		r.is("verdict", "pass")
		r.holds("claims.name=no_lost_acks.made", false)
		r.between("records.lost", 1, 25*rate)
		r.equals("records.delivered", offered-lost+r.sum("records.redelivered"))
		r.equals("permitted_loss.predicted", lost)
		r.equals("permitted_loss.observed", lost)
		r.between("rpo.bytes", lost*recordBytes, 2*lost*recordBytes)
		r.between("rpo.seconds", 1, 30)
	},
	"transactions": func(r result) {
		const transactions = duration * 2
		r.is("verdict", "pass")
		r.holds("claims.name=read_committed.made", true)
		r.between("transactions.aborted", transactions*0.1, transactions*0.3)
		r.between("transactions.committed", transactions*0.6, transactions-r.sum("transactions.aborted")+1)
		r.equals("transactions.aborted_records", offered-r.sum("records.delivered"))
		for _, count := range []string{"faults_injected", "elections", "rto_seconds", "lag_recovery_seconds", "produce_retries"} {
			r.equals(count, 0)
		}
	},
	"errors": func(r result) {
		r.is("verdict", "fail")
		r.between("records.failed", 10*rate, 35*rate)
		r.holds("thresholds.phase=during.held", false)
		if reasons := strings.Join(typed[string](r, "reasons"), "\n"); !strings.Contains(reasons, "produce_errors") {
			r.t.Errorf("no reason names the missed threshold: %s", reasons)
		}
		byCause := typed[map[string]any](r, "client_errors")[0]
		if got := byCause["produce: delivery.timeout.ms"]; got != r.sum("produce_errors") {
			r.t.Errorf("client_errors is %v with %v produce_errors", byCause, r.sum("produce_errors"))
		}
	},
	"halt": func(r result) {
		r.is("halts.node", "broker-2")
		r.equals("halts.count", r.sum("nodes.name=broker-2.boots")-1)
		r.is("faults.name=disk.detail", "full")
		r.equals("faults_injected", 2)
		r.equals("passed_over.group=billing.records", offered-r.sum("records.delivered")+r.sum("records.redelivered"))
		// The consumer is away from 30 s to 50 s.
		r.between("peak_lag_records", 15*rate, 40*rate)
		r.between("lag_recovery_seconds", 4, 40)
		r.between("unavailability.fetch_longest_seconds", 0, 30)
		r.between("unavailability.fetch_from_seconds", 10, duration)
		r.between("groups.paused_partition_seconds", 1, 3*40)
	},
	"bug": func(r result) {
		r.is("verdict", "fail")
		r.is("known_bugs", "idem-no-sequence-check")
		r.holds("claims.name=no_broker_duplicates.held", false)
		r.between("records.duplicated", 1, offered)
		r.between("produce_retries", 1, offered)
		r.equals("records.delivered", offered+r.sum("records.duplicated")+r.sum("records.redelivered"))
		r.between("anomalies_total", float64(len(r.values("anomalies"))), offered)
		const duplicate = "anomalies.kind=duplicate-batch"
		r.is(duplicate+".claim", "no_broker_duplicates")
		r.between(duplicate+".at_seconds", 20, duration)
		r.between(duplicate+".offset", 1, offered)
		r.between(duplicate+".event", 1, r.sum("events"))
		r.between(duplicate+".witnesses.event", 1, r.max(duplicate+".event"))
		r.between(duplicate+".witnesses.at_seconds", 20, r.max(duplicate+".at_seconds"))
	},
}
