// Package probe runs the variants of a scenario under the drills, or under the scenario's own timeline, and reads the
// symptoms of each run. It changes no setting and gives no advice.
package probe

import (
	"errors"
	"math"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/lab"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Bench runs cases, and remembers their outcomes.
type Bench struct {
	Lab *lab.Lab
	// Expect has the user's limits on stalls, and says whether the user accepts a loss.
	Expect spec.Expect
	// MaxStall replaces those limits, unless it is 0.
	MaxStall time.Duration
	// SavesMemory runs each drill of a zone by itself. Its backlog takes as much memory as two other drills do.
	SavesMemory bool
	// MayEnlargeModel is set if the scale is not the user's. A model that does not start or cannot decide then gives way to a larger one.
	MayEnlargeModel bool
	// UsesLightLoad runs every drill under [drill.Light]'s load. It must not change after the first run.
	UsesLightLoad bool
	// EventsMax is the limit of work: once [lab.Lab.Work] has reached it, no further job starts. 0 is no limit.
	EventsMax uint64
	// Refusals counts how often the limit has cut off some work.
	Refusals int

	known   map[Job]*Outcome
	applied appliedDrills
}

// Case is a timeline with a seed.
type Case struct {
	// Drill is nil for the scenario's own timeline and expectations.
	Drill *drill.Drill
	Seed  uint64
	// Exact overrides the scenario's key fast, for its own timeline.
	Exact bool
	// Delay moves each event of the scenario's own timeline, and the end of its load.
	Delay time.Duration
}

// Job is a case on a variant.
type Job struct {
	Variant *lab.Variant
	Case
	// ExpectsOutage takes a stall that lasts as long as the drill's fault for an outage, without a run with a longer fault.
	ExpectsOutage bool
}

// Seeds is a number of consecutive seeds.
type Seeds struct {
	First uint64
	Count int
}

// Of returns a case for each drill and seed.
func (s Seeds) Of(drills ...*drill.Drill) (cases []Case) {
	for _, d := range drills {
		for i := range uint64(s.Count) {
			cases = append(cases, Case{Drill: d, Seed: s.First + i})
		}
	}
	return cases
}

// Own returns the cases of the scenario's own timeline.
func (s Seeds) Own() []Case { return s.Of((*drill.Drill)(nil)) }

// NewBench returns a bench on which any loss is a symptom, and no stall is.
func NewBench(l *lab.Lab) *Bench {
	return &Bench{Lab: l, Expect: spec.Expect{Loss: "none"}, known: map[Job]*Outcome{}}
}

// Jobs pairs a variant with some cases.
func Jobs(v *lab.Variant, cases ...Case) (jobs []Job) {
	for _, c := range cases {
		jobs = append(jobs, Job{Variant: v, Case: c})
	}
	return jobs
}

// Prepare applies a drill to a variant ahead of the drill's runs, and returns the error of [drill.Drill.Apply].
func (b *Bench) Prepare(d *drill.Drill, v *lab.Variant) error {
	_, err := b.applied.scenario(drillOnBase{drill: d, base: v.Scenario})
	return err
}

// Run returns the outcomes of some cases on a variant, in their order.
func (b *Bench) Run(v *lab.Variant, cases ...Case) []*Outcome { return b.RunJobs(Jobs(v, cases...)) }

// RunJobs returns the outcomes of some jobs, in their order. It starts the jobs in waves, and looks at the limit of work only between
// the waves, so that the number of cores does not decide which jobs run.
func (b *Bench) RunJobs(jobs []Job) []*Outcome {
	waiting := lists.Filter(jobs, func(j Job) bool { return b.known[j] == nil })
	for len(waiting) > 0 && b.affordableJobs() > 0 {
		wave := waiting[:min(len(waiting), b.affordableJobs())]
		waiting = waiting[len(wave):]
		for i, o := range b.runWave(wave) {
			b.known[wave[i]] = o
		}
	}
	outcomes := make([]*Outcome, len(jobs))
	for i, j := range jobs {
		if outcomes[i] = b.known[j]; outcomes[i] == nil { // it is not remembered, because the limit may rise
			outcomes[i] = b.refuse(j)
		}
		if outcomes[i].Doubt == PastLimit {
			b.Refusals++
		}
	}
	return outcomes
}

// RefusesWork reports whether the lab has reached the limit of work. That counts as a refusal, so the caller must give up its work.
func (b *Bench) RefusesWork() bool {
	if b.affordableJobs() > 0 {
		return false
	}
	b.Refusals++
	return true
}

// affordableJobs is how many jobs are unlikely to take the lab past the limit of work. It is 0 only once the lab is there.
func (b *Bench) affordableJobs() int {
	// A job may repeat its run with more time, and then costs as much as several average runs.
	const firstWave, runsPerJob = 2, 4
	runs, _ := b.Lab.Spent()
	switch work := b.Lab.Work(); {
	case b.EventsMax == 0:
		return math.MaxInt
	case work >= b.EventsMax:
		return 0
	case runs == 0 || work == 0:
		return firstWave
	default:
		return max(1, int((b.EventsMax-work)*uint64(runs)/(runsPerJob*work)))
	}
}

// refuse returns the outcome of a job past the limit of work. A drill that does not apply needs no run.
func (b *Bench) refuse(j Job) *Outcome {
	if j.Drill != nil {
		if err := b.Prepare(j.Drill, j.Variant); errors.As(err, new(drill.NotApplicable)) {
			return &Outcome{Case: j.Case, Skipped: err.Error()}
		}
	}
	return &Outcome{Case: j.Case, Doubt: PastLimit}
}

func (b *Bench) runWave(jobs []Job) []*Outcome {
	outcomes := make([]*Outcome, len(jobs))
	workers := b.Lab.Workers()
	for i, j := range jobs {
		if b.SavesMemory && j.Drill != nil && j.Drill.HitsZone() {
			workers.Wait()
			outcomes[i] = b.run(j)
			continue
		}
		workers.Go(func() { outcomes[i] = b.run(j) })
	}
	workers.Wait()
	return outcomes
}

// RunWithin returns false if a job was cut off, or if the jobs would take the lab's events beyond a limit. A limit of 0 is none.
func (b *Bench) RunWithin(eventsMax uint64, jobs []Job) ([]*Outcome, bool) {
	runs, spent := b.Lab.Spent()
	expected := spent
	for _, j := range jobs {
		if b.known[j] == nil {
			expected += spent / uint64(max(1, runs))
		}
	}
	if eventsMax > 0 && expected > max(spent, eventsMax) {
		return nil, false
	}
	outcomes := b.RunJobs(jobs)
	if slices.ContainsFunc(outcomes, (*Outcome).WasCutOff) {
		return nil, false
	}
	return outcomes, true
}

func (b *Bench) run(j Job) *Outcome {
	if b.Lab.Stopped() {
		return &Outcome{Case: j.Case, Doubt: Interrupted}
	}
	if j.Drill != nil {
		return b.runDrill(j, b.UsesLightLoad)
	}
	s := *j.Variant.Scenario
	s.Seed = spec.Seed(j.Seed)
	s.Fast = s.Fast && !j.Exact
	s.Duration += j.Delay
	s.Timeline = slices.Clone(s.Timeline)
	for i := range s.Timeline {
		s.Timeline[i].At += j.Delay
	}
	o := &Outcome{Case: j.Case, Scenario: &s, Trial: b.Lab.RunScenario(&s)}
	if o.Trial == nil {
		o.Doubt = Interrupted
	} else if o.Trial.Complete() {
		o.Figures = figuresOf(o.Trial.Result)
	}
	return o
}
