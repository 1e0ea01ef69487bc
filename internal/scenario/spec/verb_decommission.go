package spec

import (
	"fmt"
	"slices"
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
			"unregistered, which ends the event. A controller is removed from the voters (KIP-853), and then shut down.",
	})
}

func (*Decommission) traits(e *Event) Trait {
	if e.Target.namesOneController() {
		return KeepsReplicas | ChangesVoters | RetiresController
	}
	return RetiresBroker | MovesReplicas
}

// check requires one node by name, and enough others to take its replicas.
func (*Decommission) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	place := path + "/target"
	if e.Target.Kind != TargetNodes || len(e.Target.Nodes) != 1 {
		return l.Fail(l.At(place), "decommission needs one node by name, such as { node: broker-1 }", e.Target.Text)
	}
	remaining := s.brokersAt(e)
	for o := range eventsOf[*Decommission](s) {
		if o.At > e.At {
			continue
		}
		if o.has(RetiresBroker) {
			remaining--
		}
		if o != e && slices.Equal(o.Target.Nodes, e.Target.Nodes) {
			return l.Refuse(place, fmt.Sprintf("%s is already decommissioned on line %d", e.Target.Text, o.Line))
		}
	}
	if e.has(RetiresController) {
		return l.checkControllerRemoval(s, e, place)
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

// follow takes a node out after another has joined.
func (*Decommission) follow(g *Generator, e, earlier *Event) bool {
	if !earlier.has(AddsBrokers|AddsControllers) || !g.chance("decommission", 50) {
		return false
	}
	if earlier.has(AddsControllers) {
		e.Target = namedNodes(pick(g, "controller", g.nodes(controllers)...))
	} else {
		e.Target = g.oneBroker()
	}
	e.At = earlier.At + g.millis("until decommission", 0, 10*time.Second)
	return true
}
