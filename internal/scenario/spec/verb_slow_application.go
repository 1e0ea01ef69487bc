package spec

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// SlowApplication is the fault slow_application.
type SlowApplication struct {
	ProcessingTime time.Duration `key:"processing_time" need:"yes" min:"1us" max:"1h" doc:"the time for each record while the fault lasts."`
}

func init() {
	defineVerb(&SlowApplication{}, Verb{
		Name: "slow_application", noun: "slowdown", lasts: required, target: required, targets: AtNodes | AtClients,
		Example: "{ at: 10s, for: 8s, fault: slow_application, target: { clients: [reader] }, processing_time: 200ms }",
		doc: "Consumers take longer for each record, as when their database is overloaded. Their heartbeats continue. " +
			"It also slows the records that are left of the current poll, and processes that start meanwhile.",
	})
}

func (*SlowApplication) traits(*Event) Trait { return KeepsReplicas | LimitsCapacity }

func (a *SlowApplication) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	const needsConsumers = "slow_application needs consumers of the workload as its target, such as { clients: [billing] }"
	if e.Target.Kind != TargetClients {
		return l.Refuse(path+"/target", needsConsumers)
	}
	for _, name := range e.Target.Clients {
		i := slices.IndexFunc(s.Workload.Consumers, func(c Consumer) bool { return areOf([]string{name}, c.Name, c.Count) })
		if i < 0 {
			return l.Refuse(path+"/target", needsConsumers)
		}
		if usual := s.Workload.Consumers[i].ProcessingTime; a.ProcessingTime <= usual {
			return l.Refuse(path+"/processing_time", fmt.Sprintf("%s always takes %s for a record, so this is no slower", name, usual))
		}
	}
	return nil
}

func (a *SlowApplication) scale(n Scale) { a.ProcessingTime *= time.Duration(n) }

// SlowestProcessing is the longest time that some consumers take for a record during the run.
func (s *Scenario) SlowestProcessing(c *Consumer) time.Duration {
	slowest := c.ProcessingTime
	for e, keys := range eventsOf[*SlowApplication](s) {
		if areOf(e.Target.Clients, c.Name, c.Count) {
			slowest = max(slowest, keys.ProcessingTime)
		}
	}
	return slowest
}

func (a *SlowApplication) arrange(g *Generator, e *Event) bool {
	c := g.steadyConsumer("slow application")
	if c == nil || c.Share {
		return false
	}
	e.At = g.millis("slow at", g.From, (g.From+g.Until)/2)
	e.For = g.millis("slow for", trafficGap, max(trafficGap, g.Until-e.At))
	e.Target = Target{Kind: TargetClients, Clients: []string{c.Name}}
	a.ProcessingTime = pick(g, "slow processing", 10*time.Millisecond, time.Second)
	return true
}

func (*SlowApplication) likelyHits(f *forecast, e *Event) bool {
	return e.For >= trafficGap && f.carriesLoad() && f.receivesRecords(e.Target.Clients)
}
