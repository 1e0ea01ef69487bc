package k6script

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/bench/results"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// thresholds are k6's, by metric.
type thresholds map[string][]string

// skipped is the argument of the k6 module's skipThreshold.
type skipped struct {
	Name   string `json:"name"`
	Why    string `json:"why"`
	Outage bool   `json:"outage,omitempty"` // it would have judged an outage
}

// counterpart is the k6 metric that measures what one of a scenario does.
type counterpart struct {
	metric string
	// statistic is the only one that it has. Empty is a Trend, which has all.
	statistic string
	byClients bool
	consumes  bool
}

var counterparts = map[string]counterpart{
	"produce_latency":        {metric: "kafka_writer_batch_seconds", byClients: true},
	"e2e_latency":            {metric: "kafka_end_to_end_seconds", byClients: true, consumes: true},
	"produce_unavailability": {metric: "kafka_produce_stall", statistic: "value"},
	"fetch_unavailability":   {metric: "kafka_fetch_stall", statistic: "value", consumes: true},
	"produce_errors":         {metric: "kafka_writer_error_count", statistic: "count"},
	"lost_records":           {metric: results.MetricLost, statistic: "count"},
	"reordered_records":      {metric: results.MetricReordered, statistic: "count"},
	"broker_duplicates":      {metric: results.MetricDuplicated, statistic: "count"},
	"consumer_lag":           {metric: "kafka_consumer_lag", consumes: true},
}

var statistics = map[string]string{
	"p50": "p(50)", "p75": "p(75)", "p90": "p(90)", "p95": "p(95)", "p99": "p(99)", "p999": "p(99.9)", "p9999": "p(99.99)",
	"min": "min", "max": "max", "mean": "avg",
}

func (out *script) addThresholds(s *spec.Scenario) {
	x := &s.Expect
	out.Always, out.Healthy, out.Drill = thresholds{}, thresholds{}, thresholds{}
	for _, a := range x.Thresholds {
		out.addThreshold(a, "thresholds", out.Healthy)
	}
	for _, a := range x.DuringFault {
		out.addThreshold(a, "during_fault", out.Drill)
	}
	if !out.AllowsLoss {
		out.Always[results.MetricLost] = append(out.Always[results.MetricLost], "count==0")
	}
	if out.AllowsLoss || slices.ContainsFunc(out.Always[results.MetricLost], func(limit string) bool { return limit != "count==0" }) {
		// The election that loses records also takes back what consumers have received.
		out.Always[results.MetricNotLinearizable] = []string{"count>=0"}
	}
	if len(out.Consumers) > 0 && !slices.ContainsFunc(out.Consumers, func(c consumer) bool { return c.StopAt > 0 }) {
		out.Always["kafka_records_unread"] = []string{"value==0"}
	}
	if x.Loss == "predicted" || x.Loss == "some" {
		out.leaveOut("The scenario sets expect.loss to '%s', which k6 cannot check. The k6 script will not fail if records are lost.",
			x.Loss)
		if out.Always[results.MetricLost] == nil {
			out.Always[results.MetricLost] = []string{"count>=0"}
		}
	}
	for _, r := range x.AfterHeal {
		out.skipAlways("expect.after_heal."+r.Name, false)
	}
	if len(out.Healthy)+len(out.Drill) > 0 && len(s.Timeline) > 0 {
		out.leaveOut("This k6 script does not know when faults happen, so it applies expect.thresholds to the whole run. " +
			"With DRILL=true it applies expect.during_fault instead. After --timeline-only, simrun merge applies both to their phases.")
	}
	out.Always["kafka_writer_message_count"] = []string{"count>0"}
	// The minimum of faults defaults to those of the timeline, which is left out already.
	if m := x.Minimums; m.Acked > 1 || m.Delivered+m.Elections+m.Compacted+m.Rebalances > 0 {
		out.skipAlways("expect.minimums", false)
	}
}

func (out *script) addThreshold(a spec.Assertion, section string, to thresholds) {
	metric, limit, ok := out.translate(a)
	if !ok {
		out.skipAlways(fmt.Sprintf("expect.%s: %s", section, a), strings.HasSuffix(a.Metric, "_unavailability"))
		return
	}
	switch {
	case a.Whole():
		to = out.Always
	case section == "during_fault":
		out.SkippedHealthy = append(out.SkippedHealthy, skipped{Name: a.String(), Why: "set DRILL=true", Outage: true})
	default:
		out.SkippedInDrill = append(out.SkippedInDrill, skipped{Name: a.String(), Why: "this threshold applies only without DRILL=true"})
	}
	to[metric] = append(to[metric], limit)
}

func (out *script) skipAlways(name string, outage bool) {
	out.leaveOut("This k6 script cannot check %s. Use simrun to check that expectation.", name)
	one := skipped{Name: name, Why: "only a simulation can check this expectation", Outage: outage}
	out.SkippedHealthy = append(out.SkippedHealthy, one)
	out.SkippedInDrill = append(out.SkippedInDrill, one)
}

func (out *script) translate(a spec.Assertion) (metric, limit string, ok bool) {
	c, ok := counterparts[a.Metric]
	if !ok || c.consumes && len(out.Consumers) == 0 {
		return "", "", false
	}
	metric, statistic := c.metric, statistics[a.Stat]
	switch {
	case c.statistic == "value": // the longest of all partitions and groups, which bounds any other statistic from above
		statistic = c.statistic
		ok = (a.Series == "" || a.Series == "per_partition") && (a.Stat == "max" || a.Compare <= spec.LessOrEqual)
		if ok && a.Stat != "max" {
			out.leaveOut("k6 has no percentile over partitions, so k6 applies the threshold %s to the worst partition.", a)
		}
	case c.statistic != "":
		statistic = c.statistic
	case a.Series == "" || a.Series == "total":
	case c.byClients && out.hasClients(a.Series):
		metric += tag(a.Series)
	default:
		ok = false
	}
	value := float64(a.Limit)
	if a.Unit == spec.UnitDuration {
		value = float64(a.Limit) / float64(time.Millisecond)
	}
	return metric, fmt.Sprintf("%s%s%s", statistic, a.Compare, strconv.FormatFloat(value, 'f', -1, 64)), ok && statistic != ""
}

func (out *script) hasClients(name string) bool {
	return slices.ContainsFunc(out.Producers, func(p producer) bool { return p.Name == name }) ||
		slices.ContainsFunc(out.Consumers, func(c consumer) bool { return c.Name == name })
}
