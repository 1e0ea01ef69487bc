// Package cause explains a finished simulation from what package recorder has recorded: why each threshold was
// missed, each guarantee violated, each record lost and each long stall lasted. It also builds the report's timeline.
//
// A cause states its effect and the recorded facts, or that the recording shows none. Its text blames no setting: the settings
// of a cause are hints for experiments, and never a fault's length or a value that risks records. The package never changes a verdict.
package cause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/check/liveness"
	"github.com/windtunnel/windtunnel/internal/check/metric"
	"github.com/windtunnel/windtunnel/internal/explain/recorder"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simfault"
	"github.com/windtunnel/windtunnel/internal/scenario/accuracy"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
)

// Run is a simulation whose verdict has been decided.
type Run struct {
	*simcluster.Cluster
	// Scenario is as the user wrote it. Of a scale model it has the values that a sweep must change, not the cluster's.
	Plan      *plan.Cluster
	Recording *recorder.Recorder
	Sampler   *metric.Sampler
	Faults    []*simfault.Fault // those that have begun
	Stuck     []liveness.Stuck
	Damage    string // the stored bytes that faults have changed; "" if none
}

const (
	causesMax   = 20
	symptomsMax = 50 // of one cause
)

// explainer is the state of Explain.
type explainer struct {
	Run
	result *reports.Result
	causes []reports.Cause // until Explain ends, their Text has only the facts
	losses []explainedLoss
	// shortageCures has the settings that might keep a broker within its limits.
	shortageCures []*reports.Setting
	parseAddress  func(path string) spec.Address // see addressOf
}

// Explain adds the causes and the timeline to a result. If the run stalled or did not pass, it returns the changes that might help.
func Explain(run Run, result *reports.Result) []reports.Candidate {
	if run.History.Now() <= history.Origin {
		return nil // the scenario has not begun
	}
	x := &explainer{Run: run, result: result}
	x.Faults = asWritten(&run)
	x.explainShortage()
	x.explainLosses()
	x.explainFullDisks()
	x.explainGuarantees()
	x.explainStuck()
	x.explainThresholds()
	x.explainMinimums()
	x.explainSkippedRecords()
	x.explainOtherReasons()
	x.explainUnfinishedMove()
	x.explainStalls()
	x.explainBacklogs()
	x.blameProducerClocks()
	x.blameSlowGroups()
	x.blameCopies()
	slices.SortStableFunc(x.causes, func(a, b reports.Cause) int { return cmp.Compare(x.rank(&a), x.rank(&b)) })
	for i := range x.causes {
		x.causes[i].Count = max(x.causes[i].Count, 1)
		x.causes[i].Text = strings.TrimSpace(x.causes[i].Effect + " " + x.causes[i].Text)
		x.freePlacement(&x.causes[i])
	}
	failing := 0
	for failing < len(x.causes) && x.causes[failing].Fails() {
		failing++
	}
	result.Causes, result.Timeline = x.causes[:min(len(x.causes), max(causesMax, failing))], x.timeline()
	result.Headroom, result.LatencyBreakdown = x.headroom(), x.latencyBreakdown()
	markCloseCalls(result.Thresholds, accuracy.Measured())
	var candidates []reports.Candidate
	if result.Verdict != reports.Pass || len(result.Causes) > 0 {
		candidates = x.ownCandidates(x.candidates())
	}
	for i := range result.Causes {
		x.useOwnNames(&result.Causes[i])
	}
	result.SetSweeps(reports.ShellWord(result.File))
	return candidates
}

// asWritten returns the faults of a run with the events of its Scenario.
func asWritten(run *Run) (faults []*simfault.Fault) {
	simulated := run.Cluster.Plan.Timeline
	for _, f := range run.Faults {
		written := *f
		for i := range simulated {
			if f.Event == &simulated[i] {
				written.Event = &run.Plan.Timeline[i]
			}
		}
		faults = append(faults, &written)
	}
	return faults
}

// rank orders causes: those that fail the run, then losses, halts and what the scenario expects, then stalls.
// Unknown ones come last of each.
func (x *explainer) rank(c *reports.Cause) int {
	rank := 4
	switch {
	case c.Fails(), explains(c, reports.SymptomLoss) && x.result.DecidesVerdict(c):
		rank = 0
	case explains(c, reports.SymptomLoss), explains(c, reports.SymptomHalt), explains(c, reports.SymptomMinimum), explains(c, reports.SymptomExpected):
		rank = 2
	}
	if c.Kind == reports.CauseUnknown {
		rank++
	}
	return rank
}

// add records the cause of some symptoms. It is folded into an earlier cause of the same kind and setting, unless
// it happened at another time and explains a failure of its own or a clearly longer stall.
func (x *explainer) add(c reports.Cause, symptoms ...reports.Symptom) {
	c.Explains = symptoms
	c.Effect = cmp.Or(c.Effect, x.effectOf(symptoms[0]))
	for i := range x.causes {
		old := &x.causes[i]
		apart := c.FromSeconds > old.ToSeconds || old.FromSeconds > c.ToSeconds
		longer := symptoms[0].Kind == reports.SymptomStall && c.ToSeconds-c.FromSeconds > 1.1*(old.ToSeconds-old.FromSeconds)
		if old.Kind != c.Kind || pathOf(old) != pathOf(&c) || apart && (c.Fails() || longer) {
			continue
		}
		if (c.Fails() || old.Fails()) && (standsAlone(&c) || standsAlone(old)) {
			continue
		}
		if symptoms[0].Kind != reports.SymptomStall || !explains(old, reports.SymptomHalt) { // a halt is not counted again for its stalls
			old.Count += c.Count
		}
		for _, s := range symptoms {
			if !slices.Contains(old.Explains, s) && (len(old.Explains) < symptomsMax || c.Fails()) {
				old.Explains = append(old.Explains, s)
			}
		}
		slices.SortStableFunc(old.Explains, func(a, b reports.Symptom) int { return cmp.Compare(symptomRank(a), symptomRank(b)) })
		return
	}
	x.causes = append(x.causes, c)
}

// standsAlone reports whether a cause has no mechanism to share with others, but describes its own symptom.
func standsAlone(c *reports.Cause) bool {
	return c.Kind == reports.CauseNotProvoked || c.Kind == reports.CauseUnknown && len(c.Parts) > 0
}

func explains(c *reports.Cause, kind reports.SymptomKind) bool {
	return slices.ContainsFunc(c.Explains, func(s reports.Symptom) bool { return s.Kind == kind })
}

// pathOf identifies the setting of a cause.
func pathOf(c *reports.Cause) string {
	if c.Setting == nil {
		return ""
	}
	return c.Setting.Path
}

func symptomRank(s reports.Symptom) int {
	return slices.Index([]reports.SymptomKind{
		reports.SymptomGuarantee, reports.SymptomFinding, reports.SymptomStuck, reports.SymptomThreshold, reports.SymptomReason,
		reports.SymptomMinimum, reports.SymptomLoss,
		reports.SymptomHalt, reports.SymptomExpected, reports.SymptomStall,
	}, s.Kind)
}

// unknown is the cause of a symptom that the recording does not explain.
func (x *explainer) unknown() reports.Cause {
	return x.lasting("", say(reports.CauseUnknown, "", nil, "No cause was found in what the simulator recorded of this run"))
}

// lasting is a cause that lasts until the run ends. An effect of "" stands for that of the cause's symptom.
func (x *explainer) lasting(effect string, d description) reports.Cause {
	return reports.Cause{
		Kind: d.kind, Effect: effect, Text: d.sentence, Setting: d.setting, With: d.with, ToSeconds: history.Seconds(x.History.Now()),
	}
}

// ofClient is the one cause of a symptom, which lies with a client.
func (x *explainer) ofClient(id netsim.HostID, effect string, d description) []reports.Cause {
	c := x.lasting(effect, d)
	c.Client = x.name(id)
	return []reports.Cause{c}
}

// effectOf states a symptom as the verdict has found it.
func (x *explainer) effectOf(s reports.Symptom) string {
	switch s.Kind {
	case reports.SymptomGuarantee:
		isBroken := func(r reports.Reason) bool { return r.Kind == reports.GuaranteeBroken && r.Subject == s.Name }
		if slices.ContainsFunc(x.result.Reasons, isBroken) {
			return "The guarantee " + s.Name + " was broken."
		}
		return "The guarantee " + s.Name + " was violated."
	case reports.SymptomFinding:
		return "The checkers found an anomaly of the kind " + s.Name + "."
	case reports.SymptomThreshold, reports.SymptomExpected, reports.SymptomStuck:
		for _, t := range x.result.Thresholds {
			if t.Name == s.Name && t.Phase == s.Phase {
				return "The result for the threshold " + t.Name + " was: " + t.Measured + "."
			}
		}
		return "The clients " + s.Name + " stopped making progress."
	case reports.SymptomReason:
		i := slices.IndexFunc(x.result.Reasons, func(r reports.Reason) bool { return string(r.Kind) == s.Name })
		return "The run failed: " + strings.TrimSuffix(x.result.Reasons[i].Text, ".") + "."
	}
	return "" // the causes of all other symptoms state their own effects
}
