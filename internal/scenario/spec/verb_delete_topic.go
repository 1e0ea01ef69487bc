package spec

import "github.com/windtunnel/windtunnel/internal/text/yamltree"

// DeleteTopic is the operator action delete_topic.
type DeleteTopic struct {
	Topic string `key:"topic" need:"yes" doc:"the topic."`
}

func init() {
	defineVerb(&DeleteTopic{}, Verb{
		Name: "delete_topic", noun: "deletion of a topic", Operator: true, checkAll: (*loader).checkDeletions,
		Example: "{ at: 10s, operator: delete_topic, topic: orders }",
		doc: "A topic is deleted for good, and its records do not count as lost. The simulated clients never create a topic, as with " +
			"auto.create.topics.enable=false, so a producer that goes on writing the topic is stuck and fails the run. To model a " +
			"topic that comes back, use recreate_topic. Only earlier events may name the topic.",
	})
}

func (*DeleteTopic) traits(*Event) Trait {
	return KeepsReplicas | ChangesPartitions | DeletesRecords | DeletesTopic
}

func (d *DeleteTopic) change() string { return d.Topic }

// checkDeletions refuses a topic that the checkers cannot follow to its deletion.
func (l *loader) checkDeletions(s *Scenario) *yamltree.Error {
	for e, d := range eventsOf[*DeleteTopic](s) {
		path := s.pathOf(e) + "/topic"
		topic, err := l.topic(s, d.Topic, path)
		if err != nil {
			return err
		}
		if why := s.Keeps(topic, e); why != "" {
			return l.Refuse(path, why)
		}
	}
	return nil
}

// arrange adds a topic that no client uses, because the clients of a deleted topic would be stuck.
func (d *DeleteTopic) arrange(g *Generator, e *Event) bool {
	if !g.chance("delete a topic", 5) {
		return false
	}
	topic := g.Scenario.Topics[0]
	topic.Name, topic.History = "obsolete", History{}
	g.Scenario.Topics = append(g.Scenario.Topics, topic)
	e.At, d.Topic = g.millis("deleted at", g.From, g.Until), topic.Name
	return true
}
