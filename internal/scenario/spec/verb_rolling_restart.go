package spec

import (
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// RollingRestart is the operator action rolling_restart.
type RollingRestart struct {
	Gap      time.Duration `key:"gap" default:"0s" min:"0s" max:"1h" doc:"an extra wait before the next node."`
	DownFor  time.Duration `key:"down_for" default:"0s" min:"0s" max:"720h" doc:"how long each node stays down; 2s without this key."`
	WaitFor  string        `key:"wait_for" default:"in_sync" enum:"in_sync|ready" doc:"when the next node is restarted. in_sync waits until every replica is in sync; ready only until the node serves, as a readiness probe on its port does."`
	Surge    int64         `key:"surge" default:"0" min:"0" max:"100" doc:"for clients: so many new processes start before as many old ones are stopped, as with Kubernetes' maxSurge. With 0 each is stopped before its successor starts."`
	ChangeIP bool          `key:"change_ip" default:"false" doc:"each node returns with a new IP address."`
}

// The values of wait_for.
const (
	WaitForInSync = "in_sync"
	WaitForReady  = "ready"
)

func init() {
	defineVerb(&RollingRestart{}, Verb{
		Name: "rolling_restart", Operator: true, target: optional, targets: AtZones | AtNodes | AtClients,
		Odds:    Odds{Scopes: Survivable | Unrestricted, Weight: 2, Once: true},
		Blocked: ByOtherFaults,
		Example: "{ at: 10s, operator: rolling_restart, target: { zone: a } }",
		doc: "Nodes are shut down cleanly and restarted one by one, each once the previous one is in sync or ready (wait_for). " +
			"The default target is every broker. With clients as the target it is a rolling deploy: each process is replaced once " +
			"the start_time of the previous replacement has passed.",
	})
}

func (*RollingRestart) traits(*Event) Trait { return Restarts | OneAtATime }

func (r *RollingRestart) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	deploys := s.Deploys(e)
	switch {
	case r.Surge > 0 && !deploys:
		return l.Refuse(path+"/surge", "surge applies to the workload's clients, such as target: { clients: [billing] }")
	case r.Surge > 0 && r.DownFor > 0:
		return l.Refuse(path+"/down_for", "with surge no client is down; set start_time on the clients for the time that a new process takes")
	case deploys && l.Has(path+"/wait_for"):
		return l.Refuse(path+"/wait_for",
			"wait_for applies to nodes only; to pace a rolling restart of clients, set start_time on the clients or gap on this event")
	}
	return l.checkReturn(s, e, r.DownFor, path)
}

// Deploys reports whether an event restarts clients of the workload.
func (s *Scenario) Deploys(e *Event) bool {
	return e.Target.Kind == TargetClients && e.has(Restarts) && !s.IsProgram(&e.Target)
}

// Spares is how many processes some consumers can have beyond their count, after a scale-up and in a deploy with surge.
func (s *Scenario) Spares(c *Consumer) int64 {
	return s.MostClients(c.Name, c.Count) - c.Count + s.surge(c)
}

func (s *Scenario) surge(c *Consumer) (spares int64) {
	for e, r := range eventsOf[*RollingRestart](s) {
		if e.Target.Kind == TargetClients && areOf(e.Target.Clients, c.Name, c.Count) {
			spares = max(spares, min(r.Surge, c.Count))
		}
	}
	return spares
}

func (r *RollingRestart) draw(g *Generator, e *Event) bool {
	r.DownFor, r.ChangeIP = g.comeback(e)
	if g.freely("only until ready", 50) {
		r.WaitFor = WaitForReady
	}
	if g.freely("gap", 75) {
		r.Gap = g.millis("gap", 0, 3*time.Second)
	}
	return true
}
