package load

import (
	"fmt"
	"time"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/reports"
)

// report returns a run in the form of simrun's reports. Its charts and latencies leave the warm-up out.
func (r *Result) report(limits []latencyLimit) *reports.Result {
	part := r.part()
	for _, limit := range limits {
		part.Thresholds = append(part.Thresholds, limit.judge(r))
	}
	var out *reports.Result
	if part.Checked {
		out = part.Findings()
	} else {
		out = r.receiptsOnly(part)
	}
	out.Records.Lost, out.Records.Redelivered = max(out.Records.Lost, r.Missing), r.Duplicates
	if r.Seconds > 0 {
		out.LoadTest.AckedPerSecond, out.LoadTest.DeliveredPerSecond = r.PublishRate(), r.ConsumeRate()
	}
	out.Groups = nil
	for i := range r.Workload.subscriptions() {
		out.Groups = append(out.Groups, reports.Group{Group: subscriptionName(i)})
	}
	switch {
	case r.Missing > 0 && !out.HasReason(reports.RecordsLost):
		out.Reasons = append(out.Reasons, reports.Reason{Kind: reports.RecordsLost, Text: r.remark()})
	case r.Failed > 0 || r.Unsent > 0:
		out.Reasons = append(out.Reasons, reports.Reason{Kind: reports.ThresholdMissed, Text: r.remark()})
	}
	return part.Decide(out)
}

// receiptsOnly is the report of a run whose logs were not checked.
func (r *Result) receiptsOnly(part *loadtest.Part) *reports.Result {
	out := part.Measurements()
	l := out.LoadTest
	l.Unchecked = append(l.Unchecked, reports.UncheckedDuplicated, reports.UncheckedReordered)
	if r.Workload.subscriptions() == 0 {
		l.Unchecked = append(l.Unchecked, reports.UncheckedLost)
		out.Linearizability.Why = "the workload has no consumer"
		out.NotChecked = append(out.NotChecked, "whether records were lost: the workload has no consumer.")
		return out
	}
	const why = "every subscription must receive every acknowledged record"
	out.Claims = []reports.Claim{{Name: "no_lost_acks", Made: true, Held: r.Missing == 0, Why: why}}
	out.Linearizability.Why = "the target tells no offsets"
	out.NotChecked = append(out.NotChecked, "the order of records, and the log at the end: the target tells no offsets.")
	return out
}

// part is what was recorded, with the counts of the receipts and with the seconds after the warm-up.
func (r *Result) part() *loadtest.Part {
	part := *r.recorded
	part.Records = reports.Records{
		Offered: r.Acked + r.Failed + r.Unsent, Acked: r.Acked, Unknown: r.Failed, Failed: r.Unsent,
		Delivered: r.Received, Deliveries: r.Received + r.Duplicates,
	}
	part.Seconds = nil
	for i, p := range r.Periods {
		if isWhole := i == 0 || p.length > periodLength/2; !p.Warmup && isWhole {
			part.Seconds = append(part.Seconds, loadtest.Second{
				Unix: r.Begin.Round(time.Second).Unix() + int64(i), Acked: p.Acked, Delivered: p.Received, Errors: p.Failed, Lag: p.Backlog,
				Produce: p.latencies[0], EndToEnd: p.latencies[2],
			})
		}
	}
	return &part
}

func subscriptionName(i int) string { return fmt.Sprintf("subscription-%d", i) }
