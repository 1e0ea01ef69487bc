package spec

// Pause is the fault pause.
type Pause struct{}

func init() {
	defineVerb(&Pause{}, Verb{
		Name: "pause", lasts: required, target: required, targets: AtZones | AtNodes | AtClients,
		Odds:    Odds{Scopes: everyScope, Weight: 6, Aims: AtZones | AtNodes | AtClients},
		Example: "{ at: 10s, for: 8s, fault: pause, target: active_controller }",
		doc:     "Processes are paused, as by SIGSTOP or a long garbage collection, and then resume.",
	})
}

func (*Pause) traits(*Event) Trait { return Freezes | SlowsCleaners }
