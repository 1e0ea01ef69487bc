package fidelity

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Reversal says when a difference could turn a PASS into a FAIL on Apache Kafka.
type Reversal struct {
	// Text describes those runs.
	Text string
	// risk returns a clause on what could go otherwise in a run, or "".
	risk func(*scenario, *reports.Result) string
}

// Doubts returns a reason for each difference that could reverse the verdict of a run, unless the scenario accepts that difference.
func Doubts(s *plan.Cluster, r *reports.Result) (doubts []reports.Reason) {
	if !s.BehavesAsKafka() {
		return nil
	}
	for _, d := range slices.Concat(Unmodelled(s), metInRun(r)) {
		if d.Reverses == nil || slices.Contains(s.Expect.AcceptGaps, d.ID) {
			continue
		}
		if risk := d.Reverses.risk(s, r); risk != "" {
			text := fmt.Sprintf("the simulator leaves out %s, which could reverse the verdict: %s. "+
				"To accept that, add %s to expect.accept_gaps", d.Title, risk, d.ID)
			doubts = append(doubts, reports.Reason{Kind: reports.NotModelled, Text: text})
		}
	}
	return doubts
}

// UnknownGaps returns a warning for each name in expect.accept_gaps that is no row of the table.
func UnknownGaps(s *plan.Cluster) (warnings []string) {
	for _, name := range s.Expect.AcceptGaps {
		if !slices.ContainsFunc(All(), func(d Difference) bool { return d.ID == name }) {
			warnings = append(warnings, fmt.Sprintf("expect.accept_gaps has the unknown name %q. docs/appendix/fidelity.md lists the names.", name))
		}
	}
	return warnings
}

// unmeasuredShare stands for a difference whose size is unknown. It is the tolerance of the calibration.
const unmeasuredShare = 0.2

var (
	narrowStalls = Reversal{"a limit on an outage holds by less than 20 %", func(_ *scenario, r *reports.Result) string {
		return narrowPass(r, isOutage, func(limit float64) float64 { return unmeasuredShare * limit })
	}}
	narrowReadStalls = Reversal{"a limit on a group's outage holds by less than 20 %", func(_ *scenario, r *reports.Result) string {
		ofGroups := func(metric string) bool { return isOutage(metric) && metric != "produce_unavailability" }
		return narrowPass(r, ofGroups, func(limit float64) float64 { return unmeasuredShare * limit })
	}}
	// KRaft's default election timeout is one second.
	narrowElections = Reversal{"a limit on an outage holds by less than 1 s, after an election", func(_ *scenario, r *reports.Result) string {
		if r.ControllerElections == 0 {
			return ""
		}
		return narrowPass(r, isOutage, func(limit float64) float64 { return min(1, unmeasuredShare*limit) })
	}}
	anyLostConnection = Reversal{"always", func(*scenario, *reports.Result) string {
		return "a node whose clock was set back would be cut off once its connections break"
	}}
	anyShortSegment = Reversal{"always", func(*scenario, *reports.Result) string {
		return "the broker could serve no fetch that includes the truncated segment"
	}}
	anyEarlyMigration = Reversal{"always", func(*scenario, *reports.Result) string {
		return "a consumer could fail as it joins a classic group that has not formed yet"
	}}
	anyBusyLog = Reversal{"always", func(*scenario, *reports.Result) string {
		return "a partition with flush.messages=1 could take its batches too slowly, so that its producers fall behind"
	}}
	anyUnsyncedIndex = Reversal{"always", func(*scenario, *reports.Result) string {
		return "Kafka could lose the acknowledged records of a segment that rolled shortly before the power loss"
	}}
	narrowThroughput = Reversal{"a limit on throughput holds by less than 14 %", func(_ *scenario, r *reports.Result) string {
		return narrowPass(r, isThroughput, func(limit float64) float64 { return 0.14 * limit })
	}}
	// In the calibration's rolling restart, kafkajs read about four times as many records again as its model.
	narrowRedeliveries = Reversal{"redeliveries reach a quarter of their limit", func(_ *scenario, r *reports.Result) string {
		counts := func(metric string) bool { return metric == "redelivered_records" || metric == "duplicate_ratio" }
		return narrowPass(r, counts, func(limit float64) float64 { return 0.75 * limit })
	}}

	lostRecords = when("records are lost", "the share group may stall", func(_ *scenario, r *reports.Result) bool {
		return r.Records.Lost > 0
	})
	anyElection = when("the quorum elects a new leader", "committed metadata may be lost", func(_ *scenario, r *reports.Result) bool {
		return r.ControllerElections > 0
	})
	missingCodec = when("always", "a consumer without that codec crashes", func(*scenario, *reports.Result) bool { return true })
	exitingPolls = when("the fault hits a Java consumer", "an application that does not catch the exception exits", failsJavaLogin)
	hugeBatches  = when("a batch can exceed the quota of all windows", "the consumer may stall for good", exceedsQuota)
)

func when(text, risk string, holds func(*scenario, *reports.Result) bool) Reversal {
	return Reversal{text, func(s *scenario, r *reports.Result) string {
		if holds(s, r) {
			return risk
		}
		return ""
	}}
}

func isOutage(metric string) bool {
	return strings.HasSuffix(metric, "_unavailability") || metric == "recovery_time"
}

func isThroughput(metric string) bool { return strings.HasSuffix(metric, "_throughput") }

// narrowPass describes the first threshold that has held by less than a margin. A threshold that demands a bad figure does not count.
func narrowPass(r *reports.Result, counts func(metric string) bool, margin func(limit float64) float64) string {
	for _, t := range r.Thresholds {
		if !t.Held || t.Value == nil || *t.Value == reports.Never || !counts(t.Metric) {
			continue
		}
		spare := t.Limit - *t.Value
		isLimit := t.Compare == reports.Below || t.Compare == reports.AtMost
		if isThroughput(t.Metric) {
			spare, isLimit = -spare, t.Compare == reports.Above || t.Compare == reports.AtLeast
		}
		if isLimit && spare < margin(t.Limit) {
			return fmt.Sprintf("%s held only narrowly, with %s", t.Name, t.Measured)
		}
	}
	return ""
}

func failsJavaLogin(s *scenario, _ *reports.Result) bool {
	return anyEvent(s, func(e *event) bool {
		return plan.Is[*spec.AuthFault](e) && slices.ContainsFunc(s.Consumers, func(c plan.Client) bool {
			isHit := e.Target.Kind != spec.TargetClients || c.IsIn(&e.Target)
			library := s.Workload.Consumers[c.Entry].Settings.Library
			return isHit && library.Family == clientconfig.Java && !library.Spring // Spring's reaction is modelled
		})
	})
}

func exceedsQuota(s *scenario, _ *reports.Result) bool {
	s = s.FullSize
	windows, _ := s.Brokers.Settings.Number("quota.window.num")
	seconds, _ := s.Brokers.Settings.Number("quota.window.size.seconds")
	isTooLow := func(q spec.Quota) bool {
		return q.ConsumerByteRate > 0 && slices.ContainsFunc(s.Workload.Producers, func(p spec.Producer) bool {
			return max(int64(p.MessageSize), p.Settings.BatchSizeBytes) > int64(q.ConsumerByteRate)*(windows-1)*seconds
		})
	}
	return slices.ContainsFunc(s.Quotas, isTooLow) ||
		anyEvent(s, func(e *event) bool { return isTooLow(spec.As[spec.AlterQuota](e.Action).Quota) })
}

// outlivesNewPartitions reports whether an application has outgrown its changelog, and none of its own processes has exited.
func outlivesNewPartitions(s *scenario, r *reports.Result) bool {
	return anyConsumer(s, func(app *consumer) bool {
		hasExited := func(c plan.Client) bool {
			isMember := s.Workload.Consumers[c.Entry].Group == app.Group
			return isMember && slices.ContainsFunc(r.Halts, func(h reports.Halt) bool { return h.Node == c.Name })
		}
		return s.OutgrowsChangelog(app) && !slices.ContainsFunc(s.Consumers, hasExited)
	})
}
