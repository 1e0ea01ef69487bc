package spec

import (
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// MoveLeader is the operator action move_leader.
type MoveLeader struct {
	Partition string `key:"partition" need:"yes" doc:"topic/partition."`
	To        Target `key:"to" need:"yes" doc:"the new leader."`
}

func init() {
	defineVerb(&MoveLeader{}, Verb{
		Name: "move_leader", Operator: true,
		Odds:    Odds{Scopes: everyScope, Weight: 1, OnRequest: true},
		Blocked: ByTiming, // its broker may be out of sync just then
		Example: "{ at: 10s, operator: move_leader, partition: orders/0, to: { follower_of: orders/0 } }",
		doc: "A partition's leadership is moved to one of its replicas, by a reassignment to another order and a preferred " +
			"election.",
	})
}

func (*MoveLeader) traits(*Event) Trait { return KeepsReplicas }

func (m *MoveLeader) check(l *loader, s *Scenario, _ *Event, path string) *yamltree.Error {
	return l.knownPartition(s, m.Partition, path+"/partition")
}

func (m *MoveLeader) misses(s *Scenario, e *Event) (key, why string) {
	return s.missesRetired(e, m.To.Nodes)
}

func (m *MoveLeader) draw(g *Generator, _ *Event) bool {
	if len(g.Scenario.Topics) == 0 {
		return false
	}
	topic := g.topic("moved topic")
	if g.Scope == Survivable || g.freely("to a follower", 75) { // the only broker that is sure to be a replica
		m.Partition = g.partition(topic)
		m.To.Kind = TargetFollowerOf
		m.To.Topic, m.To.Partition, _ = ParsePartition(m.Partition)
		return topic.ReplicationFactor > 1
	}
	m.To = namedNodes(g.shuffledBrokers()[0])
	m.Partition = g.partition(topic)
	return true
}

func (m *MoveLeader) likelyHits(f *forecast, _ *Event) bool {
	return m.To.Kind == TargetFollowerOf && f.allServe(brokers)
}
