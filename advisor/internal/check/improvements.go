package check

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/advisor/internal/advice"
	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

const (
	// stallMin is the shortest stall, in seconds, for which a change is sought. Kafka takes nearly as long to fence a broker.
	stallMin = 12
	// remainingMax is the share of a stall that an improvement may leave, and remainingAim the share with a margin.
	remainingMax = 2.0 / 3
	remainingAim = 0.8 * remainingMax
	// improvementsMax bounds the changes, and quickRuns the runs that a quick search for them may take.
	improvementsMax = 4
	quickRuns       = 12
)

// side is writes or reads.
type side struct {
	name  string
	stall func(*probe.Figures) float64
}

var sides = []side{
	{"Writes", func(f *probe.Figures) float64 { return f.WritesStop }},
	{"Reads", func(f *probe.Figures) float64 { return f.ReadsStop }},
}

// worst is the longest stall of some outcomes.
func (s side) worst(outcomes ...*probe.Outcome) float64 {
	return s.stall(cmp.Or(probe.WorstFigures(outcomes), &probe.Figures{}))
}

// improvement is a change that shortens a stall in a drill.
type improvement struct {
	side
	drill      *drill.Drill
	treatments []advice.Treatment
}

// FindImprovements adds a finding for each change that shortens a drill's worst stall by a third, and passes the guard.
// Each change is run on top of the cures and the improvements before it. Unless it is thorough, the search ends after a few runs.
func (c *Check) FindImprovements(isThorough bool) {
	runs := uint64(quickRuns)
	if isThorough {
		runs = runsPerStage
		c.bench.EventsMax = 0 // the user has asked for this work
	}
	found := c.draftImprovements(runs)
	// Most changes do no harm, so one review of all comes first.
	if !c.reviewImprovements(found...) && len(found) > 1 {
		for _, one := range found {
			c.reviewImprovements(one)
		}
	}
	c.Report.Interrupted = c.bench.Lab.Stopped()
}

// draftImprovements gives each side some runs, for its longest stalls first.
func (c *Check) draftImprovements(runs uint64) (found []improvement) {
	improved := c.cured
	stalled := lists.Filter(c.run(c.cured, c.allCases()), func(o *probe.Outcome) bool { return !isExtreme(o.Drill) })
	for _, s := range sides {
		eventsMax := c.eventsAfter(runs)
		slices.SortStableFunc(stalled, func(a, b *probe.Outcome) int { return cmp.Compare(s.worst(b), s.worst(a)) })
		var done []*drill.Drill
		for _, o := range stalled {
			_, events := c.Spent()
			if slices.Contains(done, o.Drill) || s.worst(o) < stallMin || len(found) == improvementsMax || events >= eventsMax {
				continue
			}
			done = append(done, o.Drill)
			for _, cure := range c.shorten(improved, s, o, eventsMax).Cures {
				found, improved = append(found, improvement{s, o.Drill, cure.Treatments}), cure.Variant
			}
		}
	}
	return found
}

// shorten searches for one change that shortens the stall of an outcome, unless the base has done that already. It leaves alone
// what earlier findings have changed.
func (c *Check) shorten(base *lab.Variant, s side, stalled *probe.Outcome, eventsMax uint64) advice.Result {
	cases := c.casesOf(stalled.Drill)
	worst := slices.MaxFunc(c.run(base, cases), func(a, b *probe.Outcome) int { return cmp.Compare(s.worst(a), s.worst(b)) })
	if s.worst(worst) < stallMin || s.worst(worst) <= remainingMax*s.worst(stalled) {
		return advice.Result{}
	}
	share := func(o *probe.Outcome) float64 { return s.worst(o) / s.worst(worst) }
	distance := func(o *probe.Outcome) float64 {
		if o.Figures == nil {
			return math.Inf(1)
		}
		return max(0, share(o)-remainingMax)
	}
	eventsMax = min(eventsMax, c.eventsAfter(runsPerSearch))
	return c.advisor.Search(advice.Problem{
		Base: base, Failing: []probe.Case{worst.Case}, Cases: cases, KeepsBase: true, Allows: c.isDescribed, Draft: true,
		Goal:   advice.Goal{Distance: distance, HasMargin: func(o *probe.Outcome) bool { return share(o) <= remainingAim }},
		Budget: advice.Budget{Cures: 1, Depth: 1, Reach: advice.Blamed, OnlyConsulted: true, EventsMax: eventsMax},
	})
}

// reviewImprovements runs all drills with some improvements, and reports them if they do no harm together.
func (c *Check) reviewImprovements(found ...improvement) (isHarmless bool) {
	var treatments []advice.Treatment
	for _, one := range found {
		treatments = append(treatments, one.treatments...)
	}
	cure := &advice.Cure{Plan: c.advisor.Apply(c.cured, treatments...), HasMargin: true} // an improvement has no limit that it could miss
	if len(treatments) == 0 || len(cure.Treatments) < len(treatments) {
		return false
	}
	if cure.Review = c.advisor.Guard.Review(cure.Plan, nil, nil); cure.Harm != "" || cure.Unfinished {
		return false
	}
	for _, one := range found {
		c.reportImprovement(one, cure)
	}
	c.cured = cure.Variant
	return true
}

// isDescribed reports whether the user's files describe the client, the topic or the cluster that has a setting.
func (c *Check) isDescribed(path string) bool {
	isUnread := c.IsAssumed(path) && strings.HasPrefix(path, "workload.")
	return len(c.Source.Origins) == 0 || c.PlaceOf(path).File != "" && !isUnread
}

// reportImprovement names each drill whose stall the cure shortens by a third. It adds nothing unless the improvement's drill is one.
func (c *Check) reportImprovement(found improvement, cure *advice.Cure) {
	before, after := c.run(c.cured, c.allCases()), c.run(cure.Variant, c.allCases())
	isShorter := func(d *drill.Drill) bool {
		was, is := found.worst(probe.OfDrill(before, d)...), found.worst(probe.OfDrill(after, d)...)
		return was >= stallMin && is <= remainingMax*was
	}
	if !isShorter(found.drill) {
		return
	}
	drills := lists.AppendNew([]*drill.Drill{found.drill}, lists.Filter(c.options.Drills, isShorter)...)
	f := Finding{Severity: Improvement}
	f.Effect = fmt.Sprintf("%s stop for %s.", found.name, SecondsText(found.worst(probe.OfDrill(before, found.drill)...)))
	if c.cured != c.base {
		f.Effect = "With the changes above, " + strings.ToLower(f.Effect)
	}
	result := fmt.Sprintf("%s then stop for %s.", found.name, SecondsText(found.worst(probe.OfDrill(after, found.drill)...)))
	if len(cure.Treatments) > 1 {
		result += fmt.Sprintf(" This result is that of %d changes together.", len(cure.Treatments))
	}
	for _, t := range found.treatments {
		c.reportTreatment(f, cure, t, drills, result)
	}
}
