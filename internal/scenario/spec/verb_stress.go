package spec

// Stress is the fault stress.
type Stress struct {
	CPU PPM `key:"cpu" need:"yes" min:"1%" max:"99.9%" doc:"share of the target's CPU that other processes use. At 50% everything takes twice as long."`
}

func init() {
	defineVerb(&Stress{}, Verb{
		Name: "stress", lasts: required, target: required, targets: AtZones | AtNodes,
		Odds:    Odds{Scopes: Budgeted | Unrestricted, Weight: 1, Aims: AtNodes},
		Example: "{ at: 10s, for: 8s, fault: stress, target: brokers, cpu: 90% }",
		doc:     "Other processes use the CPU, so the nodes are slower.",
	})
}

func (*Stress) traits(*Event) Trait { return NeedsProcess | SlowsCleaners | LimitsCapacity }

func (s *Stress) draw(g *Generator, _ *Event) bool {
	s.CPU = harsh[PPM](g, "cpu", 10_000, 900_000, 990_000, 999_000)
	return true
}

func (*Stress) likelyHits(f *forecast, e *Event) bool {
	return e.For >= trafficGap && f.anyRuns(&e.Target)
}
