package verdict

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/internal/check/history"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// linearGuarantees make a partition linearizable together. Without one of them, the checkers accept histories that are not.
var linearGuarantees = []struct{ name, otherwise string }{
	{lin.ClaimNoLostAcks, "the loss of acknowledged records"},
	{lin.ClaimNoBrokerDuplicates, "duplicates"},
	{lin.ClaimNoReorder, "reordering"},
	{lin.ClaimNoDivergentReplicas, "replicas that diverge"},
}

// linearKinds are the findings that no single log can explain. The others are about groups, transactions, metadata, or the
// timing of retention and compaction.
var linearKinds = []lin.Kind{
	lin.InconsistentOffset, lin.DuplicateBatch, lin.PhantomRecord, lin.PhantomRead, lin.FailedAppendPresent, lin.TornBatch,
	lin.SplitByHighWatermark, lin.HoleBelowHighWatermark, lin.ReadAboveHighWatermark, lin.StaleAppend, lin.StaleRead, lin.LostAck,
	lin.Reorder, lin.SkippedRecords, lin.NonMonotonicRead, lin.HighWatermarkRegress, lin.DigestMismatch, lin.NewestRemoved,
}

func violatesLinearizability(a reports.Anomaly) bool {
	isKind := func(k lin.Kind) bool { return k.String() == a.Kind }
	return slices.ContainsFunc(linearKinds, isKind) || a.Kind == history.CorruptRecord || a.Kind == history.LostHistory
}

// exemption says why a partition need not be linearizable; "" if it must be.
func (d *decision) exemption(p lin.Partition) string {
	for _, g := range linearGuarantees {
		if !d.History.Guarantees.MadeOf(g.name, d.History.Topics[p.Topic].Name) {
			return "the configuration permits " + g.otherwise
		}
	}
	return ""
}

// reportLinearizability says what the checkers of logs have covered and concluded. It changes no verdict: their findings do.
func (d *decision) reportLinearizability() {
	l := &reports.Linearizability{Partitions: len(d.log.Partitions), Porcupine: d.porcupine}
	for _, p := range d.log.Partitions {
		records := d.History.AckedIn(p.Name)
		l.Records += records
		if why := d.exemption(p.Name); why != "" {
			topic := d.History.Plan.Qualified(d.History.Topics[p.Name.Topic].Name)
			addExempt(l, reports.ExemptTopic{Topic: topic, Records: records, Why: why})
		}
	}
	if len(l.Porcupine) == 0 {
		l.NoPorcupine = d.whyNoPorcupine()
	}
	l.Status, l.Why = d.concludeLinearizability(l)
	d.result.Linearizability = l
}

func addExempt(l *reports.Linearizability, topic reports.ExemptTopic) {
	if i := slices.IndexFunc(l.Exempt, func(known reports.ExemptTopic) bool { return known.Topic == topic.Topic }); i >= 0 {
		l.Exempt[i].Records += topic.Records
		return
	}
	l.Exempt = append(l.Exempt, topic)
}

func (d *decision) concludeLinearizability(l *reports.Linearizability) (status reports.CheckStatus, why string) {
	if i := slices.IndexFunc(d.result.Anomalies, violatesLinearizability); i >= 0 {
		first := &d.result.Anomalies[i]
		return reports.CheckViolated, first.Kind + " in " + cmp.Or(d.History.Plan.Qualified(first.Partition), "a partition")
	}
	promised := l.Records
	for _, topic := range l.Exempt {
		promised -= topic.Records
	}
	switch doubt := d.linearizabilityDoubt(); {
	case l.Records == 0:
		return reports.CheckNotRun, "no record of the scenario's own load was acknowledged"
	case promised == 0:
		return reports.CheckNotApplicable, l.Exempt[0].Why
	case doubt != "":
		return reports.CheckUndecided, doubt
	}
	return reports.CheckPassed, ""
}

// linearizabilityDoubt says why a run without a violation may still not be linearizable; "" if it is.
func (d *decision) linearizabilityDoubt() string {
	if d.Partial {
		return "the run ended early, without a violation until then"
	}
	for _, p := range d.log.Partitions {
		switch name := d.History.Plan.Qualified(d.History.Name(p.Name)); {
		case d.exemption(p.Name) != "":
		case !p.Drained:
			return "the final read could not reach the end of " + name
		case p.Lost > 0 || d.History.Partition(p.Name).Truncation.At > 0:
			return name + " lost offsets that clients had seen"
		}
	}
	if slices.ContainsFunc(d.log.Inconclusive, func(text string) bool { return !slices.Contains(d.log.Undrained, text) }) {
		return "the streaming checker could not verify every record"
	}
	for _, check := range d.porcupine {
		if check.Status == reports.CheckUndecided {
			return "porcupine could not decide on " + check.Partition
		}
	}
	return ""
}

// statusOrder says which conclusion stands for several clusters: the last. A cluster without records takes nothing from the
// others, and one that need not be linearizable shows in the exempt topics.
var statusOrder = []reports.CheckStatus{
	reports.CheckNotRun, reports.CheckNotApplicable, reports.CheckPassed, reports.CheckUndecided, reports.CheckViolated,
}

// addLinearizability adds the check of one cluster to that of all.
func addLinearizability(all, own *reports.Linearizability) {
	if slices.Index(statusOrder, own.Status) > slices.Index(statusOrder, all.Status) {
		all.Status, all.Why = own.Status, own.Why
	}
	all.Records += own.Records
	all.Partitions += own.Partitions
	all.Exempt = append(all.Exempt, own.Exempt...)
	all.Porcupine = append(all.Porcupine, own.Porcupine...)
	all.NoPorcupine = ""
	if len(all.Porcupine) == 0 {
		all.NoPorcupine = own.NoPorcupine
	}
}
