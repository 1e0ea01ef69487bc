package loadtest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// history is what all generators have observed of one partition.
type history struct {
	audit.History
	partition string
	counts    audit.Counts
	// isIncomplete is set if a generator of an earlier release has written to the partition.
	isIncomplete bool
	logs         map[TopicKey][][]audit.Epoch
}

// histories joins the checks of all generators, in the order of the partitions' names.
func (p *Part) histories() (all []*history) {
	byName := map[string]*history{}
	of := func(topic string, number int32) *history {
		name := PartitionName(topic, number)
		if byName[name] == nil {
			byName[name] = &history{partition: name, logs: map[TopicKey][][]audit.Epoch{}}
		}
		return byName[name]
	}
	for _, c := range p.Checks {
		for number, counts := range c.Partitions {
			h := of(c.Topic, number)
			_, hasHistory := c.Histories[number]
			h.counts.Add(counts)
			h.isIncomplete = h.isIncomplete || !hasHistory
		}
		for number, own := range c.Histories {
			of(c.Topic, number).add(own, c.TopicKey)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		all = append(all, byName[name])
	}
	return all
}

// add joins one generator's check. The generators' clocks may differ by any amount, so only the log orders their operations.
func (h *history) add(own audit.History, key TopicKey) {
	h.Violation, h.Doubt = cmp.Or(h.Violation, own.Violation), cmp.Or(h.Doubt, own.Doubt)
	h.HasUnplaced = h.HasUnplaced || own.HasUnplaced
	for _, other := range h.logs[key] {
		h.Violation = cmp.Or(h.Violation, audit.CompareLogs(other, own.Log))
	}
	h.logs[key] = append(h.logs[key], own.Log)
	if own.Porcupine != nil {
		sum := cmp.Or(h.Porcupine, &audit.Porcupine{})
		h.Porcupine = &audit.Porcupine{
			Operations: sum.Operations + own.Porcupine.Operations,
			IsPartial:  sum.IsPartial || own.Porcupine.IsPartial, HasRejected: sum.HasRejected || own.Porcupine.HasRejected,
		}
	}
}

// hasOwnViolation reports whether the history has a violation that does not follow from a loss.
func (h *history) hasOwnViolation() bool { return h.Violation != nil && h.counts.Lost == 0 }

// NotLinearizable is the value of MetricNotLinearizable.
func (p *Part) NotLinearizable() int {
	return len(lists.Filter(p.histories(), (*history).hasOwnViolation))
}

func (h *history) conclude() reports.PartitionCheck {
	violated := func(kind, why string) reports.PartitionCheck {
		return reports.PartitionCheck{Partition: h.partition, Status: reports.CheckViolated, Kind: kind, Why: why}
	}
	check := reports.PartitionCheck{Partition: h.partition, Status: reports.CheckNotRun}
	switch n := &h.counts; {
	case n.Lost > 0:
		return violated(linearizability.LostAck.String(), "acknowledged writes are not in the log")
	case h.Violation != nil:
		return violated(h.Violation.Kind, h.Violation.Kind)
	case n.Duplicated > 0:
		return violated(linearizability.DuplicateBatch.String(), "a write took effect twice")
	case n.Reordered > 0:
		return violated(linearizability.Reorder.String(), "writes took effect out of order")
	case n.Unverified > 0:
		check.Status, check.Why = reports.CheckUndecided, "the final read could not verify every record"
	case h.Doubt != "":
		check.Status, check.Why = reports.CheckUndecided, h.Doubt
	case h.isIncomplete:
		check.Why = "the k6 module of an earlier release did not record the order of requests in time"
	case h.HasUnplaced:
		check.Why = "some acknowledgements had no offset, as with acks=0"
	case n.Removed > 0:
		check.Why = "retention or compaction removed unread records"
	case n.LossOnly > 0:
		check.Why = "no violation was found, but the check cannot see duplicates of some records"
	default:
		check.Status = reports.CheckPassed
	}
	return check
}

// addLinearizability adds the conclusion on each partition. Lost, duplicated, reordered and unverified records have their reasons
// already, and every other violation or doubt gets one here.
func (p *Part) addLinearizability(r *reports.Result) {
	l := &reports.Linearizability{Records: p.Counts().Acked}
	for _, h := range p.histories() {
		if h.counts.Acked > 0 {
			l.Partitions++
		}
		check := h.conclude()
		if check.Status != reports.CheckPassed {
			l.Others = append(l.Others, check)
		}
		if h.Porcupine != nil {
			l.Porcupine = append(l.Porcupine, h.porcupineCheck(check.Status))
		}
		p.addReasonOf(h, r)
	}
	if len(l.Porcupine) == 0 {
		l.NoPorcupine = "porcupine gets only writes that are at their acknowledged offsets"
	}
	l.Status, l.Why = p.concludeLinearizability(l)
	r.Linearizability = l
}

func (h *history) porcupineCheck(whole reports.CheckStatus) reports.PorcupineCheck {
	own := h.Porcupine
	check := reports.PorcupineCheck{Partition: h.partition, Status: reports.CheckPassed, Operations: own.Operations, Partial: own.IsPartial}
	switch {
	case own.HasRejected && h.Violation != nil:
		check.Status, check.Why = reports.CheckViolated, h.Violation.Kind
	case whole == reports.CheckViolated:
		check.Status, check.Why = reports.CheckUndecided, "porcupine did not receive the violation"
	case h.Doubt != "":
		check.Status, check.Why = reports.CheckUndecided, h.Doubt
	case own.IsPartial:
		check.Why = "the beginning of the history"
	}
	return check
}

func (p *Part) addReasonOf(h *history, r *reports.Result) {
	switch {
	case h.hasOwnViolation():
		v := h.Violation
		if r.AnomaliesTotal++; r.AnomaliesTotal <= anomaliesMax {
			text := fmt.Sprintf("%s %s: %s", v.Kind, h.partition, v.Text)
			r.Anomalies = append(r.Anomalies, reports.Finding{Kind: v.Kind, Partition: h.partition, Offset: v.Offset, Text: text})
		}
		if !p.allows(MetricNotLinearizable) && !r.HasReason(reports.NotLinearizable) { // the first partition stands for all
			r.Reasons = append(r.Reasons, reports.Reason{Kind: reports.NotLinearizable, Text: h.partition + " is not linearizable: " + v.Text})
		}
	case h.Doubt != "" && h.Violation == nil && h.counts.Unverified == 0:
		reason := reports.Reason{Kind: reports.CheckerUndecided, Text: "the check for linearizability is undecided: " + h.Doubt}
		if !slices.ContainsFunc(r.Reasons, func(other reports.Reason) bool { return other.Text == reason.Text }) {
			r.Reasons = append(r.Reasons, reason)
		}
	}
}

func (p *Part) concludeLinearizability(l *reports.Linearizability) (status reports.CheckStatus, why string) {
	for _, status := range []reports.CheckStatus{reports.CheckViolated, reports.CheckUndecided, reports.CheckNotRun} {
		checks := lists.Filter(l.Others, func(check reports.PartitionCheck) bool { return check.Status == status })
		switch {
		case len(checks) == 1:
			return status, fmt.Sprintf("%s (%s)", checks[0].Why, checks[0].Partition)
		case len(checks) > 1:
			return status, fmt.Sprintf("%s (%s and %s)", checks[0].Why, checks[0].Partition, plural.Of(len(checks)-1, "other partition"))
		}
	}
	switch {
	case !p.Checked:
		return reports.CheckNotRun, "KAFKA_CHECK is false"
	case l.Records == 0:
		return reports.CheckNotRun, "no record of the test was acknowledged"
	}
	return reports.CheckPassed, ""
}
