package spec

// ZoneOutage is the fault zone_outage.
type ZoneOutage struct {
	Mode string `key:"mode" default:"power_loss" enum:"power_loss|network|kill" doc:"power_loss drops unsynced data, network cuts the zone off, kill stops its processes."`
}

func init() {
	defineVerb(&ZoneOutage{}, Verb{
		Name: "zone_outage", lasts: required, target: required, targets: AtZones,
		Odds:    Odds{Scopes: everyScope, Weight: 3, Aims: AtZones},
		Example: "{ at: 10s, for: 8s, fault: zone_outage, target: { zone: b } }",
		doc:     "A zone fails and comes back.",
	})
}

func (z *ZoneOutage) traits(*Event) Trait {
	switch z.Mode {
	case "network":
		return HitsClients | CutsNetwork | Isolates
	case "power_loss":
		return TakesDown | LosesPower
	}
	return TakesDown
}

func (*ZoneOutage) misses(s *Scenario, e *Event) (key, why string) { return s.missesIsolation(e) }

func (z *ZoneOutage) draw(g *Generator, _ *Event) bool {
	z.Mode = pick(g, "mode", "power_loss", "network", "kill")
	return true
}

func (*ZoneOutage) likelyHits(f *forecast, e *Event) bool {
	return f.anyRuns(&e.Target) && (e.has(TakesDown) || e.For >= trafficGap)
}
