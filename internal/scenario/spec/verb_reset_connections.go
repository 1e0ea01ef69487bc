package spec

// ResetConnections is the fault reset_connections.
type ResetConnections struct{}

func init() {
	defineVerb(&ResetConnections{}, Verb{
		Name: "reset_connections", noun: "broken connections", target: required, targets: AtZones | AtNodes | AtClients,
		Odds:    Odds{Scopes: everyScope, Weight: 4, Aims: AtZones | AtNodes | AtClients},
		Example: "{ at: 10s, fault: reset_connections, target: brokers }",
		doc:     "Every connection of the target is reset once.",
	})
}

func (*ResetConnections) traits(*Event) Trait { return HitsClients | NeedsProcess | ReachesPeers }
