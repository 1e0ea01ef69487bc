// Package lab runs variants of one scenario in this process, side by side, and remembers their results. The searches of
// the packages advice and limit are built on it. It decides nothing.
package lab

import (
	"fmt"
	"runtime"
	"slices"
	"sync"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/search/runcache"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Options are what a Lab works with.
type Options struct {
	Engine pool.Engine
	File   string
	Source []byte // of the scenario, with the command line's changes
	// Parallel is how many runs go on at a time. No result depends on it.
	Parallel int
	// Stopped reports whether the user has interrupted the work, or its time is over.
	Stopped func() bool
	// RepeatsExactly replaces a fast run that is inconclusive only because it was fast by an exact run.
	RepeatsExactly bool
	// Progress is called often while runs go on, by one of them at a time. It may be nil.
	Progress func(runs int)
	// Cache keeps trials between processes.
	Cache runcache.Cache
}

// Lab runs the variants of a scenario.
type Lab struct {
	Options
	// EventsMax ends a run early; 0 is never.
	EventsMax uint64
	// Review, if not nil, reads the whole result of each run and returns its Trial.Objection.
	Review func(*spec.Scenario, *reports.Result) string

	variants map[string]*Variant // by their changes
	// variedBytes adds up the texts from which the variants were made.
	variedBytes uint64

	mutex  sync.Mutex // guards the rest while runs go on
	known  map[key]*Trial
	runs   int
	events uint64
	// clientEvents adds up each run's events times its consumers.
	clientEvents      uint64
	records, replicas uint64
}

// Variant is a scenario that the loader has accepted.
type Variant struct {
	Changes  []reports.Change
	Scenario *spec.Scenario
	text     string
}

// Job is a variant with a seed.
type Job struct {
	*Variant
	Seed uint64

	watch Watch
}

// Watch ends a run as soon as its samples are enough.
type Watch struct {
	// Name stands for Proceed in the cache, so it holds every value on which Proceed depends, apart from the scenario.
	Name    string
	Proceed func([]runner.Sample) bool
}

type key struct {
	text  string
	seed  uint64
	watch string
}

func (j Job) key() key { return key{j.text, j.Seed, j.watch.Name} }

// Trial is what is kept of a run.
type Trial struct {
	*reports.Result
	Candidates []reports.Candidate
	Objection  string // see Lab.Review
	// Watched is nil unless the run had a Watch.
	Watched *runner.Watched
}

// Complete reports whether the run began and was not cut short, other than by its Watch.
func (t *Trial) Complete() bool {
	endedByWatch := t.Watched != nil && t.Watched.Ended
	return (!t.Partial || endedByWatch) && t.VirtualSeconds > 0 && !t.HasReason(reports.NotStarted)
}

// New returns a lab that has run nothing.
func New(o Options) *Lab {
	return &Lab{Options: o, known: map[key]*Trial{}, variants: map[string]*Variant{}}
}

// Vary returns the scenario with some changes, or why the loader refuses it.
func (l *Lab) Vary(changes ...reports.Change) (*Variant, error) {
	name := fmt.Sprintf("%q", changes)
	if v := l.variants[name]; v != nil {
		return v, nil
	}
	var settings []yamltree.Setting
	for _, c := range changes {
		settings = append(settings, yamltree.Setting(c))
	}
	l.variedBytes += uint64(len(l.Source))
	s, err := spec.LoadWith(l.Source, l.File, settings)
	if err != nil {
		return nil, err
	}
	l.variants[name] = newVariant(s, changes)
	return l.variants[name], nil
}

// Of returns a scenario as a variant that no list of changes describes, or why the loader refuses it.
func (l *Lab) Of(s *spec.Scenario) (*Variant, error) { return l.load(spec.Marshal(s), nil) }

// IsLike reports whether two variants are the same scenario, by whatever changes.
func (v *Variant) IsLike(other *Variant) bool { return v.text == other.text }

// Extend returns a variant with further changes.
func (l *Lab) Extend(v *Variant, changes []reports.Change) (*Variant, error) {
	return l.Vary(slices.Concat(v.Changes, changes)...)
}

// Edit returns a variant as a function changes it.
func (l *Lab) Edit(v *Variant, edit func(*spec.Scenario)) (*Variant, error) {
	s, err := spec.Load([]byte(v.text), l.File)
	if err != nil {
		return nil, err
	}
	edit(s)
	return l.load(spec.Marshal(s), v.Changes)
}

func (l *Lab) load(text []byte, changes []reports.Change) (*Variant, error) {
	s, err := spec.Load(text, l.File)
	if err != nil {
		return nil, err
	}
	return newVariant(s, changes), nil
}

func newVariant(s *spec.Scenario, changes []reports.Change) *Variant {
	return &Variant{Changes: changes, Scenario: s, text: string(spec.Marshal(s))}
}

// Remember takes over a run that was made elsewhere, for RunScenario.
func (l *Lab) Remember(s *spec.Scenario, out *runner.Outcome) {
	seeded := *s
	seeded.Seed = spec.Seed(out.Result.Seed)
	l.known[key{text: string(spec.Marshal(&seeded)), seed: out.Result.Seed}] = trialOf(out)
}

// IsTooLong reports whether a run has reached EventsMax.
func (l *Lab) IsTooLong(t *Trial) bool { return l.EventsMax > 0 && t.Events >= l.EventsMax }

// Spent returns the runs and the simulated events so far.
func (l *Lab) Spent() (runs int, events uint64) { return l.runs, l.events }

// Records returns the records that the runs so far have acknowledged.
func (l *Lab) Records() uint64 { return l.records }

// Replicas adds up the replicas of the runs so far.
func (l *Lab) Replicas() uint64 { return l.replicas }

// Work is the simulated events so far, plus as many as would take the time that large scenarios have added: with hundreds of clients,
// each event takes longer, and a variant takes longer to load than to run.
func (l *Lab) Work() uint64 {
	const bytesPerEvent, consumersPerDoubling = 2, 450
	return l.events + l.clientEvents/consumersPerDoubling + l.variedBytes/bytesPerEvent
}

// Run returns the trials of some jobs, in their order. It returns false if the lab was stopped before all had ended.
func (l *Lab) Run(jobs ...Job) ([]*Trial, bool) {
	queue, queued := make(chan Job, len(jobs)), map[key]bool{}
	for _, j := range jobs {
		if l.known[j.key()] == nil && !queued[j.key()] {
			queued[j.key()] = true
			queue <- j
		}
	}
	close(queue)
	var workers sync.WaitGroup
	for range max(1, l.Parallel) {
		workers.Go(func() {
			for j := range queue {
				l.run(j)
			}
		})
	}
	workers.Wait()
	var trials []*Trial
	for _, j := range jobs {
		if l.known[j.key()] == nil {
			return nil, false
		}
		trials = append(trials, l.known[j.key()])
	}
	return trials, true
}

// RunScenario returns the trial of any scenario with its own seed, or nil if the lab was stopped. Several goroutines may
// call it at a time, but not during Run.
func (l *Lab) RunScenario(s *spec.Scenario) *Trial { return l.RunWatched(s, Watch{}) }

// RunWatched is RunScenario for a run that takes samples.
func (l *Lab) RunWatched(s *spec.Scenario, w Watch) *Trial {
	j := Job{Variant: &Variant{Scenario: s, text: string(spec.Marshal(s))}, Seed: uint64(s.Seed), watch: w}
	known := func() *Trial {
		l.mutex.Lock()
		defer l.mutex.Unlock()
		return l.known[j.key()]
	}
	if known() == nil {
		l.run(j)
	}
	return known()
}

// yieldEvents is how often a run yields to the scheduler. Go preempts a goroutine with a signal once it has run for 10 ms, and a signal
// is expensive in a virtual machine.
const yieldEvents = 512

// run keeps the trial of a job, unless the lab is stopped. A run that crashes or cannot start is not Complete.
func (l *Lab) run(j Job) {
	stopped := false
	proceed := func(runner.Progress) bool {
		runtime.Gosched()
		l.mutex.Lock()
		defer l.mutex.Unlock()
		if l.Progress != nil {
			l.Progress(l.runs)
		}
		stopped = l.Stopped()
		return !stopped
	}
	if !proceed(runner.Progress{}) {
		return
	}
	trial := l.cached(j)
	if trial == nil {
		if trial = l.simulate(j, proceed); !stopped {
			l.keep(j, trial)
		}
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if !stopped && l.known[j.key()] == nil {
		l.known[j.key()] = trial
		l.runs++
		l.events += trial.Events
		l.records += uint64(trial.Records.Acked)
		for _, t := range j.Scenario.Topics {
			l.replicas += uint64(t.Partitions * t.ReplicationFactor)
		}
		for _, c := range j.Scenario.Workload.Consumers {
			l.clientEvents += trial.Events * uint64(c.Count)
		}
	}
}

func (l *Lab) simulate(j Job, proceed func(runner.Progress) bool) *Trial {
	var out *runner.Outcome
	options := runner.Options{Seed: j.Seed, StopAtEvent: l.EventsMax, Progress: proceed, ProgressEvery: yieldEvents, Watch: j.watch.Proceed}
	s, err := spec.Load([]byte(j.text), l.File) // each run gets a scenario of its own
	if err == nil {
		out, err = l.Engine.Run(s, options)
	}
	if err == nil && l.RepeatsExactly && options.Watch == nil && out.Result.NeedsExactRun() {
		s.Fast = false
		out, err = l.Engine.Run(s, options)
	}
	if err != nil {
		standIn := &pool.Job{Name: j.Scenario.Name, File: l.File, Seed: j.Seed}
		out = &runner.Outcome{Result: standIn.StandIn(reports.Reason{Kind: reports.RunErrored, Text: err.Error()})}
	}
	trial := trialOf(out)
	if l.Review != nil {
		trial.Objection = l.Review(j.Scenario, out.Result)
	}
	return trial
}

// trialOf keeps a run without its bulky parts.
func trialOf(out *runner.Outcome) *Trial {
	small := *out.Result
	small.Series, small.Histograms, small.Nodes, small.PartitionLatency = nil, nil, nil, nil
	if small.Timeline != nil {
		small.Timeline = &reports.Timeline{}
		for _, lane := range out.Result.Timeline.Lanes {
			if lane.Kind == reports.LanePartition {
				small.Timeline.Lanes = append(small.Timeline.Lanes, reports.Lane{Kind: lane.Kind, Name: lane.Name, Marks: lane.Marks})
			}
		}
	}
	return &Trial{Result: &small, Candidates: out.Candidates, Watched: out.Watched}
}
