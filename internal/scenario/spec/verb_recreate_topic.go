package spec

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// RecreateTopic is the operator action recreate_topic.
type RecreateTopic struct {
	Topic      string        `key:"topic" need:"yes" doc:"the topic."`
	Partitions int64         `key:"partitions" min:"1" max:"10000" doc:"the partitions of the new topic, at least and by default those of the old one."`
	Gap        time.Duration `key:"gap" default:"0s" min:"0s" max:"1h" doc:"how long the topic does not exist."`
}

const emptyInstead = "; to empty a partition, use delete_records instead"

func init() {
	defineVerb(&RecreateTopic{}, Verb{
		Name: "recreate_topic", Operator: true, checkAll: (*loader).checkRecreations,
		Example: "{ at: 10s, operator: recreate_topic, topic: orders, gap: 2s }",
		doc: "A topic is deleted and, after 'gap', created again with its initial properties. The new topic has another id " +
			"(KIP-516) and must hold none of the old records. Running consumers behave as Java's 4.4 do against Apache Kafka " +
			"4.4. They may commit their old position for the new topic and skip the records before it, which the report " +
			"counts. Or they may wait, even after a restart, until the new topic reaches the old leader epoch and their " +
			"metadata is refreshed. Resetting the group's offsets ends that. A topic can be recreated once, and no other " +
			"event may name it. It lasts until every new partition has a leader.",
	})
}

func (*RecreateTopic) traits(*Event) Trait {
	return KeepsReplicas | ChangesPartitions | DeletesRecords | DeletesTopic
}

func (r *RecreateTopic) change() string { return r.Topic }

// recreates reports whether the timeline deletes a topic, and perhaps creates it again.
func (s *Scenario) recreates(topic string) bool {
	return slices.ContainsFunc(s.Timeline, func(e Event) bool { return e.has(DeletesTopic) && e.Topic() == topic })
}

// Lives lists the topics of a run: those that there are at the start and, behind them, the ones that
// recreate_topic puts in the place of one of them, in the order of the file. A topic that is deleted for good has a
// successor too, which is never created.
func (s *Scenario) Lives() []Topic {
	lives := slices.Clone(s.Topics)
	for _, r := range eventsOf[*RecreateTopic](s) {
		t := *s.Topic(r.Topic)
		if r.Partitions > t.Partitions {
			t.Partitions, t.Replicas = r.Partitions, nil // the controller places them
		}
		lives = append(lives, t)
	}
	for _, d := range eventsOf[*DeleteTopic](s) {
		lives = append(lives, *s.Topic(d.Topic))
	}
	return lives
}

// PartitionsEver is how many partitions a topic, or the one that is created again under its name, ever has.
func (s *Scenario) PartitionsEver(t *Topic) int64 {
	count := s.PartitionsAtEnd(t)
	for _, r := range eventsOf[*RecreateTopic](s) {
		if r.Topic == t.Name {
			count = max(count, r.Partitions)
		}
	}
	return count
}

// checkRecreations refuses a topic whose two incarnations the checkers could not tell apart.
func (l *loader) checkRecreations(s *Scenario) *yamltree.Error {
	for e, r := range eventsOf[*RecreateTopic](s) {
		path := s.pathOf(e)
		topic, err := l.topic(s, r.Topic, path+"/topic")
		if err != nil {
			return err
		}
		if r.Partitions > 0 && r.Partitions < topic.Partitions {
			return l.Refuse(path+"/partitions", fmt.Sprintf("%s has %d partitions, and the new topic may not have fewer", topic.Name, topic.Partitions))
		}
		if why := s.Keeps(topic, e); why != "" {
			return l.Refuse(path+"/topic", why)
		}
		if err := l.checkReplicaCount(s, path+"/partitions"); err != nil {
			return err
		}
	}
	return nil
}

// names reports whether an event is about a topic.
func (e *Event) names(topic string) bool {
	return e.Topic() == topic || topicOf(e.Partition()) == topic || slices.Contains(e.Topics(), topic)
}

// Keeps says why an event cannot delete or recreate a topic; "" if it can.
func (s *Scenario) Keeps(t *Topic, e *Event) string {
	_, isForGood := e.Action.(*DeleteTopic)
	for i := range s.Timeline {
		switch o := &s.Timeline[i]; {
		case o == e || !o.names(t.Name):
		case isForGood && o.At < e.At && !o.has(DeletesTopic):
		case isForGood:
			return fmt.Sprintf("line %d also names %s, which does not exist after this event", o.Line, t.Name)
		default:
			return fmt.Sprintf("line %d also names %s, and it is unclear whether that means the old or the new topic", o.Line, t.Name)
		}
	}
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; slices.Contains(c.Topics, t.Name) && (c.Share || c.CopyTo != "") {
			return fmt.Sprintf("%s reads %s as a share group or with copy_to, which cannot be checked across a deleted topic"+
				emptyInstead, c.Name, t.Name)
		}
	}
	switch {
	case s.Transactional(t.Name):
		return fmt.Sprintf("%s is written in transactions, which cannot be checked across a deleted topic"+emptyInstead, t.Name)
	case t.Compacted():
		return fmt.Sprintf("%s is compacted, and its keys cannot be checked across a deleted topic; set its cleanup.policy to delete",
			t.Name)
	case s.HoldsLetters(t.Name):
		return fmt.Sprintf("%s is a dead-letter queue, which cannot be deleted", t.Name)
	}
	for _, r := range s.releases() {
		if version, _ := r.Newest(kmsg.Produce, produceByID); version < produceByID && !isForGood {
			return fmt.Sprintf("the nodes run %s, and before Kafka 4.1 Produce requests have no topic id, "+
				"so a request in flight could belong to either topic"+emptyInstead, &r)
		}
	}
	return ""
}

// produceByID is the first version of Produce that names topics by id (KIP-516).
const produceByID = 13

// arrange takes a topic that no group reads. One that commits at that moment may wait for ever for a leader epoch of
// the old topic, as Java's consumers do.
func (r *RecreateTopic) arrange(g *Generator, e *Event) bool {
	topic := g.topic("recreated topic")
	if g.Scenario.readBy(topic.Name, func(*Consumer) bool { return true }) || !g.chance("recreate", 50) {
		return false
	}
	e.At = g.millis("recreated at", g.From, g.Until)
	r.Topic = topic.Name
	r.Partitions = topic.Partitions + g.number("more partitions", 0, 2)
	r.Gap = pick(g, "time without a topic", 0, time.Second, 5*time.Second)
	return true
}
