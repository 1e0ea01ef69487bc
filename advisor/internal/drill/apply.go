package drill

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

const constantRate = "constant-arrival-rate"

// For returns the drill for a scenario and its variants. If the scenario has what the drill needs, the drill also runs on a variant
// that lacks it, so that a cure is tested and not skipped.
func (d *Drill) For(s *spec.Scenario) *Drill {
	if len(d.Needs) == 0 {
		return d
	}
	fixed := *d
	if len(s.Clusters) > 0 && d.Kind != Region {
		s = Steady(s)
		keepFirstCluster(s)
	}
	fixed.needed, _ = placeholdersOf(s, d.worstBroker(s)).needed(d) // Apply returns the error
	return &fixed
}

// Apply returns a copy of a scenario with the drill's name, timeline and duration, a steady load and no expectations.
// The error is a NotApplicable if the scenario lacks what the drill needs.
func (d *Drill) Apply(base *spec.Scenario) (*spec.Scenario, error) {
	if len(d.Timeline) == 0 && d.Load == nil && d.Slowdown == nil {
		return nil, d.refuse(d.entry, yamltree.Error{Message: "add a timeline or a load"})
	}
	s := Steady(base)
	s.Name = d.Name
	s.Description = d.Title
	s.Duration = d.Duration
	s.Cluster.Disks.LoseUnsynced = true // otherwise one power loss in five keeps every record by luck
	victim, neededTopic := d.aim(s)
	if len(base.Clusters) > 0 && len(s.Workload.Producers) == 0 {
		return nil, fmt.Errorf("the drills test the first cluster, but %s has no producers; list the active cluster first", base.Cluster.Name)
	}
	timeline, err := placeholdersOf(s, victim).withNeededTopic(s.Topic(neededTopic)).timeline(d)
	if err != nil {
		return nil, err
	}
	if d.Load != nil {
		if err := d.Load.apply(s); err != nil {
			return nil, err
		}
	}
	if d.Slowdown != nil {
		if err := d.Slowdown.slowDown(s, timeline); err != nil {
			return nil, err
		}
	}
	text := spec.Marshal(s)
	if len(timeline.Values) > 0 {
		text = append(text, yamltree.Print(yamltree.Map().Add("timeline", timeline))...)
	}
	s, err = spec.Load(text, base.File)
	if refusal := new(yamltree.Error); errors.As(err, &refusal) {
		return nil, d.refuse(d.placeOf(refusal, text, timeline), *refusal)
	}
	if err != nil {
		return nil, err
	}
	s.Duration += (d.PerRestart + s.Cluster.Brokers.StopTime) * time.Duration(d.longestRoll(s))
	if d.OutlastsLag && len(s.Timeline) > 0 {
		outlastLag(s)
	}
	return s, nil
}

// aim leaves in a steady scenario what the drill runs on, and returns the broker to hit, and the topic that the drill needs.
func (d *Drill) aim(s *spec.Scenario) (victim spec.Node, neededTopic string) {
	if d.Kind == Region { // every topic keeps its load, because a mirror may leave out any of them
		keepMovableClients(s)
		return s.Cluster.Nodes()[0], d.neededTopic(s)
	}
	putInProduction(s)
	neededTopic = d.neededTopic(s)
	if sample := sampleOf(s, neededTopic); d.source == nil {
		sample.reduce(s)
		d.shortenHistory(s)
	} else {
		sample.reduceLoad(s)
	}
	victim = d.worstBroker(s)
	placeOn(s, victim)
	return victim, neededTopic
}

// InProduction returns a steady copy of a scenario's first cluster, whose groups have run before.
func InProduction(base *spec.Scenario) *spec.Scenario {
	s := Steady(base)
	putInProduction(s)
	return s
}

func putInProduction(s *spec.Scenario) {
	if len(s.Clusters) > 0 {
		keepFirstCluster(s)
	}
	for i := range s.Workload.Consumers {
		s.Workload.Consumers[i].Committed = !s.Workload.Consumers[i].Share
	}
}

func outlastLag(s *spec.Scenario) {
	const usualMillis, millisMax = 30_000, 600_000
	lag := min(max(s.Cluster.Brokers.Settings.ReplicaLagTimeMaxMillis, usualMillis), millisMax)
	extra := time.Duration(lag-usualMillis) * time.Millisecond * 3 / 2
	s.Duration += extra
	s.Timeline[0].For += extra
	for i := 1; i < len(s.Timeline); i++ {
		s.Timeline[i].At += extra
	}
}

// Reason is a loader's error without its line, for a text that the user never sees.
func Reason(e *yamltree.Error) string {
	text := e.Message
	if e.Got != "" {
		text += fmt.Sprintf(", got %q", e.Got)
	}
	if e.Suggestion != "" {
		text += fmt.Sprintf("; did you mean %q?", e.Suggestion)
	}
	return text
}

// Steady returns a copy of a scenario without a timeline, expectations or origins, whose clients work from start to end.
func Steady(base *spec.Scenario) *spec.Scenario {
	s := *base
	s.Timeline = nil
	s.Cluster.Brokers.Added, s.Cluster.Controllers.Added = nil, nil
	s.Origins = nil
	s.ImportedFrom = nil
	s.NotRead, s.Notes = nil, nil
	s.Expect = spec.Expect{Loss: "none", Minimums: spec.Minimums{Acked: 1}, Program: base.Expect.Program}
	s.Topics = slices.Clone(s.Topics)
	steadyRegions(&s)
	s.Workload.Producers = slices.Clone(s.Workload.Producers)
	s.Workload.Consumers = slices.Clone(s.Workload.Consumers)
	steadyNewClients(&s)
	for i := range s.Workload.Producers {
		steadyProducer(&s.Workload.Producers[i], s.Duration)
	}
	for i := range s.Workload.Consumers {
		c := &s.Workload.Consumers[i]
		c.StartAt, c.StopAt = 0, 0
		c.Pauses, c.Stalls = nil, nil
	}
	return &s
}

// steadyProducer holds a ramp at its peak, spreads a fixed number of records over the duration, and loops a trace.
func steadyProducer(p *spec.Producer, duration time.Duration) {
	p.StartAt, p.For = 0, 0
	p.Established = p.NewClients == nil // a drill's fault comes after seconds, when a new producer has reached few of its partitions
	perSecond := func(r spec.Rate) float64 { return float64(r.Count) / cmp.Or(r.Per, time.Second).Seconds() }
	switch keys := p.Load.(type) {
	case *spec.Replay:
		spec.Edit[spec.Replay](&p.Load).Loop = true
	case *spec.RampingRate:
		peak := keys.Rate
		for _, stage := range keys.Stages {
			if perSecond(stage.Target) > perSecond(peak) {
				peak = stage.Target
			}
		}
		p.SetLoad(&spec.ConstantRate{Rate: peak})
	case *spec.SharedIterations:
		p.SetLoad(&spec.ConstantRate{Rate: spec.Rate{Count: max(1, keys.Records/int64(duration.Seconds())), Per: time.Second}})
	}
}

func (surge *Surge) apply(s *spec.Scenario) error {
	if slices.Contains(s.Guessed, importer.SubjectLoad) {
		return NotApplicable("the load is not known")
	}
	const ramp = time.Second
	for i := range s.Workload.Producers {
		p := &s.Workload.Producers[i]
		if p.Executor != constantRate {
			return NotApplicable("producer " + p.Name + " has no rate")
		}
		peak := spec.Rate{Count: p.Rate().Count * surge.Times, Per: p.Rate().Per}
		p.SetLoad(&spec.RampingRate{Rate: p.Rate(), Stages: []spec.Stage{
			{Duration: surge.At, Target: p.Rate()},
			{Duration: ramp, Target: peak},
			{Duration: surge.For, Target: peak},
			{Duration: ramp, Target: p.Rate()},
			{Duration: max(ramp, s.Duration-surge.At-surge.For-2*ramp), Target: p.Rate()},
		}})
	}
	return nil
}

// longestRoll counts the processes of the rolling restart that has most. The two roles of a combined node are one process.
// In a user's drill, per_restart counts the nodes that the target names.
func (d *Drill) longestRoll(s *spec.Scenario) (most int64) {
	for _, e := range s.Timeline {
		if !e.Rolls() {
			continue
		}
		nodes := e.Target.Nodes
		if d.source == nil {
			nodes = lists.Without(nodes, s.Cluster.NodeNames(func(n spec.Node) bool { return n.Controller }))
		}
		count := int64(len(nodes))
		for _, c := range s.Workload.Consumers {
			if slices.Contains(e.Target.Clients, c.Name) {
				count += c.Count
			}
		}
		most = max(most, count)
	}
	return most
}
