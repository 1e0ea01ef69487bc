package spec

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// AddPartitions is the operator action add_partitions.
type AddPartitions struct {
	Topic      string `key:"topic" need:"yes" doc:"the topic."`
	Partitions int64  `key:"partitions" need:"yes" min:"1" max:"10000" doc:"the new, larger number of partitions."`
}

func init() {
	defineVerb(&AddPartitions{}, Verb{
		Name: "add_partitions", noun: "new partitions", Operator: true,
		Odds:    Odds{Scopes: Unrestricted, Weight: 1, Once: true},
		Blocked: ByLostNodes,
		Example: "{ at: 10s, operator: add_partitions, topic: orders, partitions: 6 }",
		doc: "A topic gets more partitions, as with kafka-topics --alter --partitions. Clients see them at their next metadata " +
			"refresh (metadata.max.age.ms), and keys move to other partitions. A static member that returns as group leader " +
			"misses partitions added while it was away (KIP-814). It lasts until each new partition has a leader.",
	})
}

func (*AddPartitions) traits(*Event) Trait { return KeepsReplicas | ChangesPartitions }

// check requires more partitions than the topic has at the start, and than earlier events have given it.
func (a *AddPartitions) check(l *loader, s *Scenario, e *Event, path string) *yamltree.Error {
	topic, err := l.topic(s, a.Topic, path+"/topic")
	if err != nil {
		return err
	}
	had := topic.Partitions
	for o, other := range eventsOf[*AddPartitions](s) {
		if o != e && other.Topic == a.Topic && o.At <= e.At {
			had = max(had, other.Partitions)
		}
	}
	if a.Partitions <= had {
		return l.Refuse(path+"/partitions", fmt.Sprintf("%s has %d partitions at that time, and the number can only increase", topic.Name, had))
	}
	return l.checkReplicaCount(s, path+"/partitions")
}

// checkReplicaCount bounds what the partitions come to that topics get in the run.
func (l *loader) checkReplicaCount(s *Scenario, path string) *yamltree.Error {
	replicas := int64(0)
	for i := range s.Topics {
		replicas += s.PartitionsEver(&s.Topics[i]) * s.Topics[i].ReplicationFactor
	}
	if replicas > replicasMax {
		return l.Refuse(path, fmt.Sprintf("more than %d replicas in the cluster", replicasMax))
	}
	return nil
}

func (a *AddPartitions) change() string { return fmt.Sprintf("%s to %d", a.Topic, a.Partitions) }

// PartitionsAtEnd is how many partitions a topic has after the timeline's add_partitions.
func (s *Scenario) PartitionsAtEnd(t *Topic) int64 {
	count := t.Partitions
	for _, a := range eventsOf[*AddPartitions](s) {
		if a.Topic == t.Name {
			count = max(count, a.Partitions)
		}
	}
	return count
}

// Grows tells whether the timeline adds partitions to a topic.
func (s *Scenario) Grows() bool {
	return slices.ContainsFunc(s.Topics, func(t Topic) bool { return s.PartitionsAtEnd(&t) > t.Partitions })
}

// draw also makes the clients refresh their metadata. With Kafka's five minutes the run would end before they do.
func (a *AddPartitions) draw(g *Generator, _ *Event) bool {
	topic := g.topic("growing topic")
	a.Topic = topic.Name
	a.Partitions = topic.Partitions + g.number("more partitions", 1, 4)
	age := KV{Name: "metadata.max.age.ms", Value: pick(g, "metadata.max.age.ms", "10000", "2000")}
	refresh := func(properties *[]KV) {
		if !slices.ContainsFunc(*properties, func(kv KV) bool { return kv.Name == age.Name }) {
			*properties = append(*properties, age)
		}
	}
	w := &g.Scenario.Workload
	for i := range w.Producers {
		refresh(&w.Producers[i].Config)
	}
	for i := range w.Consumers {
		refresh(&w.Consumers[i].Config)
	}
	return true
}
