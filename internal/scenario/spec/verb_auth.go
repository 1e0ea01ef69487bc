package spec

import (
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// AuthFault is the fault auth.
type AuthFault struct {
	Reason      string `key:"reason" default:"certificate_expired" enum:"certificate_expired|credentials_rejected" doc:"kafkajs does not retry rejected credentials. Spring's consumers stop after either."`
	InterBroker bool   `key:"inter_broker" default:"false" doc:"new connections from other brokers fail too, as when one certificate serves all listeners."`
}

func init() {
	defineVerb(&AuthFault{}, Verb{
		Name: "auth", lasts: required, target: required, targets: AtZones | AtNodes | AtClients,
		Odds:    Odds{Scopes: Budgeted | Unrestricted, Weight: 1, Aims: AtNodes | AtClients, OnRequest: true},
		Example: "{ at: 10s, for: 8s, fault: auth, target: { clients: [writer] } }",
		doc: "Logins fail, as when a certificate expires or a password is revoked: new connections from clients to the target " +
			"brokers, or from the target clients to any broker. Open connections live on, so the outage comes with the next " +
			"reconnect; add reset_connections or a restart to see it.",
	})
}

func (*AuthFault) traits(*Event) Trait { return NeedsProcess | AwaitsProcess }

func (a *AuthFault) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	if a.InterBroker && e.Target.Kind == TargetClients {
		return l.Refuse(path+"/inter_broker", "inter_broker applies when brokers are the target")
	}
	return l.refuseControllers(s, e, path)
}

// refuseControllers refuses a target without brokers, for a fault that lies between brokers and their clients.
func (l *loader) refuseControllers(s *Scenario, e *Event, path string) *yamltree.Error {
	if e.Target.Kind != TargetClients && s.parties(&e.Target)&brokers == 0 {
		return l.Fail(l.At(path+"/target"), e.Verb()+" affects brokers, and this target has none", e.Target.Text)
	}
	return nil
}

func (*AuthFault) draw(g *Generator, e *Event) bool {
	return e.Target.Kind == TargetClients || g.Scenario.parties(&e.Target)&brokers != 0
}
