package spec

import "time"

// RollingRestart is the operator action rolling_restart.
type RollingRestart struct {
	Gap      time.Duration `key:"gap" default:"0s" min:"0s" max:"1h" doc:"an extra wait before the next node."`
	DownFor  time.Duration `key:"down_for" default:"0s" min:"0s" max:"720h" doc:"how long each node stays down; 2s without this key."`
	WaitFor  string        `key:"wait_for" default:"in_sync" enum:"in_sync|ready" doc:"when the next node is restarted. in_sync waits until every replica is in sync; ready only until the node serves, as a readiness probe on its port does."`
	ChangeIP bool          `key:"change_ip" default:"false" doc:"each node returns with a new IP address."`
}

// The values of wait_for.
const (
	WaitForInSync = "in_sync"
	WaitForReady  = "ready"
)

func init() {
	defineVerb(&RollingRestart{}, Verb{
		Name: "rolling_restart", Operator: true, target: optional, targets: AtZones | AtNodes,
		Odds:    Odds{Scopes: Survivable | Unrestricted, Weight: 2, Once: true},
		Blocked: ByOtherFaults,
		Example: "{ at: 10s, operator: rolling_restart, target: { zone: a } }",
		doc: "Nodes are shut down cleanly and restarted one by one, each once the previous one is in sync or ready (wait_for). " +
			"The default target is every broker.",
	})
}

func (*RollingRestart) traits(*Event) Trait { return Restarts | OneAtATime }

func (r *RollingRestart) check(l *loader, s *Scenario, e *Event, path string) *Error {
	return l.checkReturn(s, e.At+r.DownFor, path)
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
