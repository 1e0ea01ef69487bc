package advice

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/explain/tuning"
	"github.com/windtunnel/windtunnel/internal/kafka/mirrorconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
)

const (
	// controlSeeds is how many seeds the base gets in a drill before a symptom counts as the fault of a change.
	controlSeeds = 6
	// An operator's action may take slowdownMax times as long as before, and slowdownMin seconds longer in any case.
	slowdownMax = 2
	slowdownMin = 30
	// drillBatch is how many cases run before the guard looks for harm.
	drillBatch = 6
)

// Guard decides whether a change is fit for production.
type Guard struct {
	// Ranges has the values that advice may set. Without any, every value is permitted.
	Ranges tuning.Table
	// Limits has what the user's platform lets a user change. It may be nil.
	Limits *importer.Limits
	Bench  *probe.Bench
	Drills []*drill.Drill
	Seeds  probe.Seeds
	// EventsMax limits what the bench's lab has spent in all. 0 is no limit.
	EventsMax uint64

	// light has the variants that the drills run in place of others. It is nil if they run each variant as it is.
	light map[*lab.Variant]*lab.Variant
}

// NewGuard returns the guard for a scenario that has its own timeline. It runs the standard drills under a light load, in a
// lab of its own. The scenario's own runs show what a change does under the full load.
func NewGuard(o lab.Options, seed uint64) *Guard {
	return &Guard{
		Ranges: tuning.Documented(), Bench: probe.NewBench(lab.New(o)), Drills: drill.Standard(),
		Seeds: probe.Seeds{First: seed, Count: 1}, light: map[*lab.Variant]*lab.Variant{},
	}
}

// Review is what the guard has found.
type Review struct {
	// Harm is a sentence on why a plan is no advice, and Harmed the case that shows it.
	Harm   string
	Harmed probe.Case
	// Unfinished is set if the drills could not all be run.
	Unfinished bool
	// Worse and WorseInDrills have a sentence for each figure that gets worse: under the scenario's own timeline, and in the drills.
	Worse, WorseInDrills []string
	// Rollout is a sentence if old and new clients cannot run side by side.
	Rollout string
}

// permits refuses, without a run, a change that gives up a guarantee, leaves the documented range, or that the platform refuses.
func (g *Guard) permits(base, variant *spec.Scenario, changes []reports.Change) bool {
	return !lab.Weakens(base, variant) && !g.Limits.Refuses(changes) && !slices.ContainsFunc(changes, func(c reports.Change) bool {
		p := setting.PropertyOf(variant, c)
		value, err := strconv.ParseInt(p.Value, 10, 64)
		isNoAmount := p.Name == "acks" || p.Name == mirrorconfig.ReplicationFactor
		if err != nil || g.Ranges == nil || c.Value == "null" || isNoAmount || p.Address.Property == "" {
			return false
		}
		documented := g.Ranges.Find(p.Property)
		return documented == nil || documented.Clamp(value) != value
	})
}

// Review compares the runs of the scenario's own timeline without and with a plan, and then the drills, the suspects first.
func (g *Guard) Review(plan Plan, before, after []*probe.Outcome, suspects ...probe.Case) Review {
	before, after = probe.OfDrill(before, nil), probe.OfDrill(after, nil)
	if harm := evidentHarm(plan); harm != "" {
		return Review{Harm: harm}
	}
	for _, o := range after {
		if harm := ownHarm(plan, before, o); harm != "" {
			return Review{Harm: harm, Harmed: o.Case}
		}
	}
	cases := g.Seeds.Of(g.Drills...)
	if review := g.findHarm(plan, lists.AppendNew(slices.Clone(suspects), cases...)); review.Harm != "" || review.Unfinished {
		return review
	}
	was, ok := g.run(plan.Base, cases)
	is, _ := g.run(plan.Variant, cases)
	if !ok || len(cases) > 0 && probe.WorstFigures(is) == nil {
		return Review{Unfinished: true}
	}
	return Review{
		Worse: worseFigures(before, paired(before, after)), WorseInDrills: g.worseInDrills(plan, was, is), Rollout: g.reviewRollout(plan),
	}
}

// evidentHarm returns a sentence on the harm that takes no run to see, or "".
func evidentHarm(plan Plan) string {
	switch {
	case givesUpKeyOrder(plan):
		return "Records with the same key would go to different partitions, and lose their order."
	case givesUpFsync(plan):
		return "A power loss of all replicas could then lose acknowledged records, as with Kafka's default."
	}
	return ""
}

// Warning must accompany a plan that the guard has not passed. rejected has the cures that the guard has rejected so far.
func (p Plan) Warning(rejected ...*Cure) string {
	harm := evidentHarm(p)
	for _, c := range rejected {
		if harm == "" && c.Variant == p.Variant {
			harm = c.Harm
		}
	}
	if harm != "" {
		return "The change is unsafe. " + harm
	}
	return "The change has not been through all standard drills, so it may add a risk."
}

// Harms reports whether a plan may do harm in some drills.
func (g *Guard) Harms(plan Plan, cases ...probe.Case) bool {
	review := g.findHarm(plan, cases)
	return review.Harm != "" || review.Unfinished
}

func (g *Guard) findHarm(plan Plan, cases []probe.Case) Review {
	for some := range slices.Chunk(cases, drillBatch) {
		after, ok := g.run(plan.Variant, some)
		if !ok {
			return Review{Unfinished: true}
		}
		for _, o := range after {
			if review := g.compareWithBase(plan, o); review.Harm != "" || review.Unfinished {
				return review
			}
		}
	}
	return Review{}
}

// compareWithBase runs the base on more and more cases, until they show whatever a plan's outcome shows.
func (g *Guard) compareWithBase(plan Plan, after *probe.Outcome) Review {
	var before []*probe.Outcome
	avoidable := avoidableSymptoms(plan)
	controls := probe.Seeds{First: g.Seeds.First, Count: max(controlSeeds, g.Seeds.Count)}
	for _, cases := range [][]probe.Case{nil, {after.Case}, g.Seeds.Of(g.Drills...), controls.Of(after.Drill)} {
		more, ok := g.run(plan.Base, cases)
		if !ok {
			return Review{Unfinished: true}
		}
		before = append(before, more...)
		after = withoutUnrelated(plan, before, after)
		if gained(before, after, avoidable...) == "" {
			return Review{}
		}
	}
	if g.isHopeless(plan, before, after) {
		return Review{}
	}
	return Review{Harm: fmt.Sprintf("%s The change causes this in the drill %q.",
		gained(before, after, avoidable...), after.Drill.Title), Harmed: after.Case}
}

// avoidableSymptoms returns the symptoms that a plan could avoid by also making the producers that it changes idempotent.
func avoidableSymptoms(plan Plan) []probe.SymptomKind {
	for _, p := range plan.Variant.Scenario.Workload.Producers {
		if lacksIdempotence(&p) && plan.changesOwnerOf(setting.Acks(&p)) {
			return []probe.SymptomKind{probe.Duplicates, probe.Reordering}
		}
	}
	return nil
}

// withoutUnrelated takes the duplicates and the reordering from an outcome, if the base has them in some drill too, and the plan cannot
// be their cause. A producer that lacks idempotence repeats a record only by chance, so a few seeds of the base may not show that.
func withoutUnrelated(plan Plan, before []*probe.Outcome, after *probe.Outcome) *probe.Outcome {
	isUnrelated := func(s probe.Symptom) bool {
		return (s.Kind == probe.Duplicates || s.Kind == probe.Reordering) && probe.Shows(before, s.Kind)
	}
	if !slices.ContainsFunc(after.Symptoms, isUnrelated) || mayRepeatRecords(plan) {
		return after
	}
	rest := *after
	rest.Symptoms = slices.DeleteFunc(slices.Clone(after.Symptoms), isUnrelated)
	return &rest
}

// mayRepeatRecords is false if a plan changes only idempotent producers, and consumers that write nothing.
func mayRepeatRecords(plan Plan) bool {
	workload := &plan.Variant.Scenario.Workload
	return slices.ContainsFunc(plan.Changes(), func(c reports.Change) bool {
		at := plan.addressOf(c.Path)
		if p := workload.ProducerAt(at); p != nil {
			return !p.Settings.EnableIdempotence || !p.Settings.Library.HasIdempotence()
		}
		consumer := workload.ConsumerAt(at)
		return consumer == nil || consumer.CopyTo != "" || consumer.State != nil
	})
}

// gained returns a sentence on a risk that a drill has only with a plan, or "". A drill may trade a symptom for a lesser one that
// the cluster has in other drills anyway: a record that is reordered and no longer given up is no new risk.
// It is no trade if the graver symptom remains, or if the lesser one is avoidable.
func gained(before []*probe.Outcome, after *probe.Outcome, avoidable ...probe.SymptomKind) string {
	same := probe.OfDrill(before, after.Drill)
	hasEnded := func(kind probe.SymptomKind) bool {
		return probe.Shows(same, kind) && !probe.Shows([]*probe.Outcome{after}, kind)
	}
	for _, symptom := range after.Symptoms {
		graver := probe.Gravity[:slices.Index(probe.Gravity, symptom.Kind)]
		isTrade := slices.ContainsFunc(graver, hasEnded) && probe.Shows(before, symptom.Kind) &&
			after.Drill.Kind != drill.Noise && !slices.Contains(avoidable, symptom.Kind)
		// A drill that could not apply, as with one broker, may now show a weakness that the cluster has always had.
		wasSkipped := len(same) > 0 && same[0].Skipped != ""
		if !probe.Shows(same, symptom.Kind) && !isTrade && !wasSkipped {
			return symptom.Text
		}
	}
	for _, text := range after.Unrest {
		if !slices.ContainsFunc(same, func(o *probe.Outcome) bool { return slices.Contains(o.Unrest, text) }) {
			return text
		}
	}
	if after.Doubt != "" && !after.AtRisk() && !slices.ContainsFunc(same, (*probe.Outcome).Unsound) {
		return "The run is undecided: " + strings.TrimSuffix(after.Doubt, ".") + "."
	}
	return ""
}

func (g *Guard) run(v *lab.Variant, cases []probe.Case) (all []*probe.Outcome, ok bool) {
	if g.light != nil {
		if g.light[v] == nil {
			g.light[v] = &lab.Variant{Scenario: drill.Light(v.Scenario)}
		}
		v = g.light[v]
	}
	for some := range slices.Chunk(cases, drillBatch) {
		outcomes, ok := g.Bench.RunWithin(g.EventsMax, probe.Jobs(v, some...))
		if !ok {
			return nil, false
		}
		all = append(all, outcomes...)
	}
	return all, true
}

// givesUpKeyOrder is no part of permits, since such a run is the evidence that the keys are the weakness.
func givesUpKeyOrder(plan Plan) bool {
	for i, p := range plan.Base.Scenario.Workload.Producers {
		was, is := &p.Settings, &plan.Variant.Scenario.Workload.Producers[i].Settings
		random := is.PartitionerIgnoreKeys && !was.PartitionerIgnoreKeys ||
			is.Placement != was.Placement && is.Placement == clientconfig.PlaceRandomly
		if random && p.Keys.Distribution != "none" {
			return true
		}
	}
	return false
}

// givesUpFsync is no part of permits either: the run is the evidence that the fsync is the weakness.
func givesUpFsync(plan Plan) bool {
	return slices.ContainsFunc(plan.Base.Scenario.Topics, func(t spec.Topic) bool {
		return t.Settings.FlushMessages == 1 && plan.Variant.Scenario.Topic(t.Name).Settings.FlushMessages != 1
	})
}

// ownHarm returns a sentence on what a plan breaks under the scenario's own timeline, or "".
func ownHarm(plan Plan, before []*probe.Outcome, after *probe.Outcome) string {
	halted := slices.ContainsFunc(before, func(o *probe.Outcome) bool { return len(o.Trial.Halts) > 0 })
	if halts := after.Trial.Halts; len(halts) > 0 && !halted {
		return fmt.Sprintf("%s halts: %s.", halts[0].Node, strings.TrimSuffix(halts[0].Why, "."))
	}
	lostDisk := slices.ContainsFunc(before, func(o *probe.Outcome) bool { return len(o.Trial.FailedDisks) > 0 })
	if disks := after.Trial.FailedDisks; len(disks) > 0 && !halted && !lostDisk {
		return "A log directory goes offline: " + disks[0].Summary() + "."
	}
	changes := func(rule string) bool {
		return slices.ContainsFunc(plan.Treatments, func(t Treatment) bool { return t.Rule == rule })
	}
	for _, action := range after.Trial.Faults {
		was, is := longestAction(before, action.Name), action.ToSeconds-action.FromSeconds
		name := strings.ReplaceAll(action.Name, "_", " ")
		switch {
		case is <= was:
		case changes("gap") && action.ToSeconds > after.Scenario.Duration.Seconds():
			return fmt.Sprintf("With this change, the %s outlasts the load, so the run proves nothing. Try a longer duration.", name)
		case changes("gap") || changes("throttle") || changes("wait_for"): // taking longer is their purpose
		case is > max(slowdownMax*was, was+slowdownMin):
			return fmt.Sprintf("The %s takes %s instead of %s.", name, quantity.SecondsText(is), quantity.SecondsText(was))
		}
	}
	return ""
}

func longestAction(outcomes []*probe.Outcome, verb string) (seconds float64) {
	for _, o := range outcomes {
		for _, f := range o.Trial.Faults {
			if f.Name == verb {
				seconds = max(seconds, f.ToSeconds-f.FromSeconds)
			}
		}
	}
	return seconds
}
