package probe

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// The metrics that decide a symptom.
const (
	writesStop  = "produce_unavailability"
	readsStop   = "fetch_unavailability"
	commitsStop = "coordinator_unavailability"
	changesStop = "admin_unavailability"
	underMinISR = "under_min_isr_time"
	leaderMoves = "leader_moves"
	rebalances  = "rebalances"
)

func atMost(metric string, limit time.Duration) spec.Assertion {
	return spec.Assertion{Metric: metric, Stat: "max", Compare: spec.LessOrEqual, Limit: int64(limit),
		Text: "max<=" + limit.String()}
}

func none(metric string) spec.Assertion {
	return spec.Assertion{Metric: metric, Compare: spec.Equal, Text: "==0"}
}

// limitOfHarm allows any number of records with an inherent symptom. That is a risk all the same, and must not also fail the run.
func limitOfHarm(s *spec.Scenario, kind SymptomKind, metric string) spec.Assertion {
	const recordsMax = 1_000_000_000_000
	if len(InherentIn(s, kind)) == 0 {
		return none(metric)
	}
	return spec.Assertion{Metric: metric, Compare: spec.LessOrEqual, Limit: recordsMax, Text: fmt.Sprint("<=", recordsMax)}
}

// blockedMax is how long the metadata may show a partition without enough replicas: an election takes less.
const blockedMax = 10 * time.Second

// setExpectations gives a drill's scenario the thresholds that assess reads, so that a replay shows them too.
func (b *Bench) setExpectations(s *spec.Scenario, kind drill.Kind) {
	x := &s.Expect
	x.AcceptGaps = slices.Clip(b.Expect.AcceptGaps)
	isKafkaJS := func(c spec.Consumer) bool { return c.Settings.Library.Family == clientconfig.KafkaJS }
	if slices.ContainsFunc(s.Workload.Consumers, isKafkaJS) {
		x.AcceptGaps = lists.AppendNew(x.AcceptGaps, "kafkajs-codecs") // no fault bears on a missing codec
	}
	if slices.ContainsFunc(s.Libraries(), func(l clientconfig.Library) bool { return l.OtherVersion != "" }) {
		x.AcceptGaps = lists.AppendNew(x.AcceptGaps, "library-version") // the drills test the settings, and a check names this gap
	}
	if b.AcceptsLoss() {
		x.Loss = "predicted"
	}
	if kind == drill.Region {
		x.Thresholds = b.regionLimits()
		return
	}
	x.Thresholds = []spec.Assertion{
		limitOfHarm(s, Duplicates, "broker_duplicates"), limitOfHarm(s, Reordering, "reordered_records"),
	}
	var limits []spec.Assertion
	if kind != drill.Extreme {
		limits = append(b.stallLimits(s), none("produce_errors"))
	}
	reads := len(s.Workload.Consumers) > 0
	switch kind {
	case drill.Outage:
		limits = append(limits, atMost(underMinISR, blockedMax))
		if reads {
			limits = append(limits, atMost(commitsStop, blockedMax))
		}
		if fault := longestFault(s); fault != nil && fault.Target.Kind == spec.TargetActiveController {
			limits = append(limits, quorumReturns(fault))
		}
	case drill.Noise:
		limits = append(limits, none(leaderMoves))
		if reads {
			limits = append(limits, none(rebalances))
		}
	default:
	}
	if len(s.Timeline) == 0 {
		x.Thresholds = append(x.Thresholds, limits...)
		return
	}
	x.DuringFault = limits
	x.Recovery = time.Hour // whatever follows the fault counts for it
}

// quorumReturns asserts that another controller takes over before a fault ends.
func quorumReturns(fault *spec.Event) spec.Assertion {
	return atMost(changesStop, fault.End()-fault.At)
}

// AcceptsLoss reports whether the user accepts the loss that the configuration permits.
func (b *Bench) AcceptsLoss() bool { return b.Expect.Loss != "none" }

// OwnLimits are the scenario's upper limits on stalls.
func (b *Bench) OwnLimits() []spec.Assertion {
	return lists.Filter(b.Expect.DuringFault, func(a spec.Assertion) bool {
		return strings.HasSuffix(a.Metric, "_unavailability") && a.Compare <= spec.LessOrEqual
	})
}

func (b *Bench) stallLimits(s *spec.Scenario) []spec.Assertion {
	if b.MaxStall == 0 {
		return b.OwnLimits()
	}
	limits := []spec.Assertion{atMost(writesStop, b.MaxStall)}
	if len(s.Workload.Consumers) > 0 {
		limits = append(limits, atMost(readsStop, b.MaxStall))
	}
	return limits
}

// missed returns the threshold of an assertion if a run has missed it, and else nil.
func missed(r *reports.Result, a spec.Assertion) *reports.Threshold {
	asserted := reports.Threshold{Metric: a.Metric, Series: a.Series, Stat: a.Stat, Compare: reports.Relation(a.Compare.String()),
		Limit: time.Duration(a.Limit).Seconds()} // each limit of a drill is a time or zero
	for i, t := range r.Thresholds {
		if t.AssertsSameAs(&asserted) && !t.Held && !t.Undecided {
			return &r.Thresholds[i]
		}
	}
	return nil
}

// HasKind reports whether some symptoms include a kind.
func HasKind(symptoms []Symptom, kind SymptomKind) bool {
	return slices.ContainsFunc(symptoms, func(s Symptom) bool { return s.Kind == kind })
}

func (o *Outcome) add(kind SymptomKind, format string, args ...any) {
	if !HasKind(o.Symptoms, kind) {
		o.Symptoms = append(o.Symptoms, Symptom{Kind: kind, Text: fmt.Sprintf(format, args...)})
	}
}

func figuresOf(r *reports.Result) *Figures {
	f := &Figures{Lost: r.Records.Lost, Duplicated: r.Records.Duplicated, Reordered: r.Records.Reordered, Failed: r.ProduceErrors}
	for _, u := range r.Unavailability {
		f.WritesStop = max(f.WritesStop, u.LongestSeconds)
		f.ReadsStop = max(f.ReadsStop, u.FetchLongestSeconds)
	}
	return f
}

// unrestOf returns an Outcome's Unrest.
func unrestOf(r *reports.Result, kind drill.Kind) (unrest []string) {
	if len(r.Halts) > 0 {
		unrest = append(unrest, "A node halts, or a client exits with an error.")
	}
	if len(r.FailedDisks) > 0 {
		unrest = append(unrest, "A log directory goes offline.")
	}
	if missed(r, none(leaderMoves)) != nil {
		unrest = append(unrest, "The controller elects new leaders.")
	}
	if missed(r, none(rebalances)) != nil {
		unrest = append(unrest, "A group rebalances.")
	}
	if kind == drill.Noise && r.ControllerElections > 0 {
		unrest = append(unrest, "Another controller takes over.")
	}
	return unrest
}

// assess reads the figures, the symptoms and the doubt of a complete run.
func (b *Bench) assess(o *Outcome) {
	r := o.Trial.Result
	f := figuresOf(r)
	o.Figures = f
	o.Unrest = unrestOf(r, o.Drill.Kind)
	ofRegion := o.Drill.Kind == drill.Region
	if ofRegion {
		o.assessRegion()
	} else if !b.AcceptsLoss() {
		o.assessLoss()
	}
	if o.Drill.Kind != drill.Extreme && !ofRegion {
		o.assessAvailability(b.stallLimits(o.Scenario))
	}
	for _, stuck := range r.Stuck {
		o.add(Stuck, "A client never recovers: %s.", strings.TrimSuffix(stuck.Text, "."))
	}
	if f.Duplicated > 0 && !ofRegion {
		o.add(Duplicates, "The brokers store %s twice.", plural.Of(f.Duplicated, "record"))
	}
	if f.Reordered > 0 && !ofRegion {
		o.add(Reordering, "The brokers store %s out of order.", plural.Of(f.Reordered, "record"))
	}
	isInherent := func(s Symptom) bool { return len(InherentIn(o.Scenario, s.Kind)) > 0 }
	o.Inherent = lists.Filter(o.Symptoms, isInherent)
	o.Symptoms = slices.DeleteFunc(o.Symptoms, isInherent)
	if !o.AtRisk() {
		o.assessVerdict()
	}
}

// InherentIn returns the producers whose libraries cannot prevent a kind of symptom. It returns none while another producer
// could have that symptom too, because a cure may then remove a part of the symptom.
func InherentIn(s *spec.Scenario, kind SymptomKind) (producers []*spec.Producer) {
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		library := p.Settings.Library
		keepsOrder := kind == Reordering && (p.Settings.MaxInFlight == 1 || library.Family == clientconfig.Sarama)
		switch {
		case kind == Duplicates && !library.HasIdempotence(), kind == Reordering && library.Family == clientconfig.KafkaJS:
			producers = append(producers, p)
		case !p.Settings.EnableIdempotence && !keepsOrder:
			return nil
		}
	}
	return producers
}

func (o *Outcome) assessLoss() {
	if o.Figures.Lost > 0 {
		o.add(Loss, "The cluster loses %s.", plural.Of(o.Figures.Lost, "acknowledged record"))
	}
	for _, skipped := range o.Trial.PassedOver {
		// A group that starts at the latest offset has asked to skip old records, but not those of a partition that is added later.
		grows := slices.ContainsFunc(o.Scenario.Timeline, func(e spec.Event) bool { return e.ChangesPartitions() })
		wantsAll := func(c spec.Consumer) bool {
			return c.Group == skipped.Group && (skipped.Unfinished || o.Scenario.FromTheStart(&c) || grows && drill.AsksForLatest(&c))
		}
		if slices.ContainsFunc(o.Scenario.Workload.Consumers, wantsAll) && !HasKind(o.Symptoms, Loss) {
			verb := "receives"
			if skipped.Unfinished {
				verb = "finishes"
			}
			o.add(Loss, "Group %s never %s %s: %s.", skipped.Group, verb, plural.Of(skipped.Records, "record"), skipped.Why)
			o.Symptoms[len(o.Symptoms)-1].Group = skipped.Group
		}
	}
}

func (o *Outcome) assessAvailability(limits []spec.Assertion) {
	r := o.Trial.Result
	if o.Drill.Kind == drill.Outage {
		if outage := cmp.Or(stalledUntilHeal(o.Scenario, r), blockedUntilHeal(r)); outage.Stops != "" {
			outage.Kind = Outage
			outage.Text += " for as long as the fault lasts."
			o.Symptoms = append(o.Symptoms, outage)
		}
	}
	if o.Figures.Failed > 0 {
		o.add(FailedSends, "The producers fail to deliver %s.", plural.Of(o.Figures.Failed, "record"))
	}
	if missed(r, none(leaderMoves)) != nil || r.Real && o.Drill.Kind == drill.Noise && r.Elections > 0 {
		o.add(Unstable, "A minor, everyday disturbance makes the controller elect new leaders.")
	}
	if rebalanced := missed(r, none(rebalances)) != nil; rebalanced && o.Drill.Slowdown != nil {
		o.add(Unstable, "A slow application is removed from its group, which then repeats the application's work.")
	} else if rebalanced {
		o.add(Unstable, "A minor, everyday disturbance makes a group rebalance.")
	}
	subjects := map[string]string{writesStop: "Writes stop for", readsStop: "Reads stop for", commitsStop: "Commits stop for"}
	for _, limit := range limits {
		if t := missed(r, limit); t != nil && t.Value != nil {
			o.add(LongStall, "%s %s. The limit is %s.", cmp.Or(subjects[limit.Metric], limit.Metric+" is"),
				t.Unit.Text(*t.Value), t.Unit.Text(t.Limit))
		}
	}
}

// assessVerdict keeps a run that has no known symptom, and did not pass, from counting as sound.
func (o *Outcome) assessVerdict() {
	r := *o.Trial.Result
	if rest := slices.DeleteFunc(slices.Clone(r.Reasons), o.hasJudged); len(rest) < len(r.Reasons) {
		r.Reasons, r.Verdict = rest, reports.Decide(rest)
	}
	if r.Verdict == reports.Pass {
		return
	}
	metNothing := len(o.Scenario.Timeline) > 0 && r.FaultsInjected == 0 && r.Records.Acked > 0
	if metNothing && o.Drill.Kind == drill.Noise && r.Verdict == reports.Inconclusive {
		o.Skipped = "this disturbance affects no traffic"
		return
	}
	o.Doubt = cmp.Or(strings.Join(r.PlainReasons()[:min(1, len(r.Reasons))], ""), "the run did not pass")
	if r.Verdict == reports.Fail && !r.HasReason(reports.Crashed) {
		o.add(Violation, "The run fails: %s.", strings.TrimSuffix(o.Doubt, "."))
	}
}

// hasJudged reports whether a reason is about a harm on which assess has decided already. The drill of a region tolerates what
// a mirror writes twice or late. Any other drill tolerates the skips of a group that has not asked for every record.
func (o *Outcome) hasJudged(reason reports.Reason) bool {
	if o.Drill.Kind == drill.Region {
		return reason.Kind == reports.RecordsDuplicated || reason.Kind == reports.RecordsReordered
	}
	return reason.Kind == reports.RecordsSkipped
}

// stalledUntilHeal names a partition whose clients waited from the first half of the longest fault until its end.
func stalledUntilHeal(s *spec.Scenario, r *reports.Result) (outage Symptom) {
	fault := longestFault(s)
	if fault == nil {
		return outage
	}
	if missed(r, quorumReturns(fault)) != nil {
		outage = Symptom{Stops: Elections, Text: "The cluster can neither elect a leader nor change a topic"}
	}
	spans := func(from, length float64) bool {
		return from < (fault.At+fault.End()).Seconds()/2 && from+length >= fault.End().Seconds()
	}
	for _, u := range r.Unavailability {
		if spans(u.FromSeconds, u.LongestSeconds) {
			return Symptom{Stops: Writes, Text: "Writes to " + u.Partition + " stop", Partition: u.Partition}
		}
		if outage.Stops == "" && spans(u.FetchFromSeconds, u.FetchLongestSeconds) {
			outage = Symptom{Stops: Reads, Text: "Reads from " + u.Partition + " stop", Partition: u.Partition}
		}
	}
	return outage
}

// stallsLate reports whether some clients have waited throughout the last part of the longest fault. Such a stall can begin late:
// a consumer has nothing to wait for until the producers' timeouts have passed.
func stallsLate(s *spec.Scenario, r *reports.Result) bool {
	fault := longestFault(s)
	if fault == nil {
		return false
	}
	spansEnd := func(from, length float64) bool {
		return from <= (fault.End()-blockedMax).Seconds() && from+length >= fault.End().Seconds()
	}
	return slices.ContainsFunc(r.Unavailability, func(u reports.Unavailability) bool {
		return spansEnd(u.FromSeconds, u.LongestSeconds) || spansEnd(u.FetchFromSeconds, u.FetchLongestSeconds)
	})
}

// blockedUntilHeal says what the metadata shows without enough replicas, which only the end of the fault brings back.
func blockedUntilHeal(r *reports.Result) Symptom {
	switch {
	case missed(r, atMost(commitsStop, blockedMax)) != nil:
		return Symptom{Stops: Commits, Text: "Groups whose offsets are on the failed brokers can neither commit nor rebalance"}
	case missed(r, atMost(underMinISR, blockedMax)) != nil:
		return Symptom{Stops: Writes, Text: "A partition has too few in-sync replicas to accept writes"}
	}
	return Symptom{}
}
