package spec

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Decommission is the operator action decommission.
type Decommission struct{}

func init() {
	defineVerb(&Decommission{}, Verb{
		Name: "decommission", Operator: true, target: required, targets: AtNodes,
		Blocked: ByLostNodes,
		Example: "{ at: 10s, operator: decommission, target: { node: broker-4 } }",
		doc: "A broker's replicas move to other brokers, in its own zone where possible. It is then shut down and " +
			"unregistered, which ends the event.",
	})
}

func (*Decommission) traits(*Event) Trait { return RetiresBroker | MovesReplicas }

// check requires one broker by name, and enough others to take its replicas.
func (*Decommission) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	place := path + "/target"
	if e.Target.Kind != TargetNodes || len(e.Target.Nodes) != 1 || !strings.HasPrefix(e.Target.Nodes[0], "broker-") {
		return l.Fail(l.At(place), "decommission needs one broker by name, such as { node: broker-1 }", e.Target.Text)
	}
	remaining := s.brokersAt(e)
	for o := range eventsOf[*Decommission](s) {
		if o.At > e.At {
			continue
		}
		remaining--
		if o != e && slices.Equal(o.Target.Nodes, e.Target.Nodes) {
			return l.Refuse(place, fmt.Sprintf("%s is already decommissioned on line %d", e.Target.Text, o.Line))
		}
	}
	copies := int64(0)
	if len(s.Workload.Consumers) > 0 {
		copies = s.Cluster.Brokers.Settings.OffsetsTopicReplicationFactor
	}
	for i := range s.Topics {
		copies = max(copies, s.Topics[i].ReplicationFactor)
	}
	if remaining < copies {
		return l.Refuse(place, fmt.Sprintf("the %d remaining brokers cannot hold %d replicas of a partition", remaining, copies))
	}
	return nil
}

// missesRetired says why an event cannot move a partition to some brokers.
func (s *Scenario) missesRetired(e *Event, to []string) (key, why string) {
	for o := range eventsOf[*Decommission](s) {
		if name := o.Target.Nodes[0]; o.At <= e.At && slices.Contains(to, name) {
			return "/to", fmt.Sprintf("%s is decommissioned on line %d and can no longer host a partition", name, o.Line)
		}
	}
	return "", ""
}

// follow takes a broker out after another has joined.
func (*Decommission) follow(g *Generator, e, earlier *Event) bool {
	if !earlier.has(AddsBrokers) || !g.chance("decommission", 50) {
		return false
	}
	e.Target = g.oneBroker()
	e.At = earlier.At + g.millis("until decommission", 0, 10*time.Second)
	return true
}
