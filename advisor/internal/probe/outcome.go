package probe

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Outcome is what a case did to a variant.
type Outcome struct {
	Case
	Scenario *spec.Scenario
	// Figures is nil unless the run was complete. Trial is nil if nothing was run, or if a drill's run was not complete.
	Figures *Figures
	Trial   *lab.Trial
	// Symptoms are set for drills only.
	Symptoms []Symptom
	// Inherent has the symptoms that a client library has with any settings. They are risks, but no search can remove them.
	Inherent []Symptom
	// Skipped says why the drill does not apply, and Doubt why the absence of symptoms proves nothing.
	Skipped, Doubt string
	// Unrest names what the cluster did although it should not have: a node halted, or noise caused an election or a rebalance.
	Unrest []string
}

// AtRisk reports whether the run has a symptom.
func (o *Outcome) AtRisk() bool { return len(o.Symptoms) > 0 }

// Unsound reports whether the run has a symptom, or proves nothing.
func (o *Outcome) Unsound() bool { return o.AtRisk() || o.Doubt != "" }

// WasCutOff reports whether the user or the limit of work has kept the run from an outcome.
func (o *Outcome) WasCutOff() bool { return o.Doubt == Interrupted || o.Doubt == PastLimit }

// Figures are what a drill did to the clients. The counts are records, and the times the longest stall of any partition.
type Figures struct {
	Lost       int64   `json:"lost"`
	Duplicated int64   `json:"duplicated"`
	Reordered  int64   `json:"reordered"`
	Failed     int64   `json:"failed"`
	WritesStop float64 `json:"writes_stop_seconds"`
	ReadsStop  float64 `json:"reads_stop_seconds"`
}

// Symptom is an effect that makes a run a risk.
type Symptom struct {
	Kind SymptomKind `json:"kind"`
	Text string      `json:"text"`
	// Partition is the partition that an outage names, if any.
	Partition string `json:"-"`
	// Group is the group that a loss names, if any.
	Group string `json:"-"`
	// Stops is set for an outage.
	Stops Activity `json:"stops,omitempty"`
}

// Activity is what an outage stops.
type Activity string

// The activities.
const (
	Writes    Activity = "writes"
	Reads     Activity = "reads"
	Commits   Activity = "commits"
	Elections Activity = "elections"
)

// SymptomKind classifies a Symptom.
type SymptomKind string

// The kinds of symptom.
const (
	Loss        SymptomKind = "loss"
	Outage      SymptomKind = "outage" // it lasts as long as the fault
	Stuck       SymptomKind = "stuck"
	FailedSends SymptomKind = "failed-sends"
	Duplicates  SymptomKind = "duplicates"
	Reordering  SymptomKind = "reordering"
	Unstable    SymptomKind = "unstable"  // noise moves a leader or rebalances a group
	LongStall   SymptomKind = "stall"     // beyond the user's limit
	Violation   SymptomKind = "violation" // any other reason for which the run failed
)

// Gravity orders the kinds of symptom, the worst first.
var Gravity = []SymptomKind{Loss, Outage, Stuck, FailedSends, Duplicates, Reordering, Unstable, LongStall, Violation}

// OfDrill selects the outcomes of one drill.
func OfDrill(outcomes []*Outcome, d *drill.Drill) []*Outcome {
	return lists.Filter(outcomes, func(o *Outcome) bool { return o.Drill == d })
}

// Shows reports whether any of some outcomes has a kind of symptom.
func Shows(outcomes []*Outcome, kind SymptomKind) bool {
	return slices.ContainsFunc(outcomes, func(o *Outcome) bool { return HasKind(o.Symptoms, kind) })
}

// WorstFigures returns the worst value of each figure, or nil if no run was complete.
func WorstFigures(outcomes []*Outcome) (worst *Figures) {
	for _, o := range outcomes {
		if f := o.Figures; f != nil {
			worst = cmp.Or(worst, &Figures{})
			worst.Lost = max(worst.Lost, f.Lost)
			worst.Duplicated = max(worst.Duplicated, f.Duplicated)
			worst.Reordered = max(worst.Reordered, f.Reordered)
			worst.Failed = max(worst.Failed, f.Failed)
			worst.WritesStop = max(worst.WritesStop, f.WritesStop)
			worst.ReadsStop = max(worst.ReadsStop, f.ReadsStop)
		}
	}
	return worst
}
