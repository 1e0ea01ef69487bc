package spec

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Lives lists the topics of a run: those that there are at the start and, behind them, the ones that
// recreate_topic puts in the place of one of them, in the order of the file.
func (s *Scenario) Lives() []Topic {
	lives := slices.Clone(s.Topics)
	for i := range s.Timeline {
		if e := &s.Timeline[i]; e.Operator == "recreate_topic" {
			t := *s.Topic(e.Topic)
			if e.Partitions > t.Partitions {
				t.Partitions, t.Replicas = e.Partitions, nil // the controller places them
			}
			lives = append(lives, t)
		}
	}
	return lives
}

// PartitionsEver is how many partitions a topic, or the one that is created again under its name, ever has.
func (s *Scenario) PartitionsEver(t *Topic) int64 {
	count := s.PartitionsAtEnd(t)
	for i := range s.Timeline {
		if e := &s.Timeline[i]; e.Operator == "recreate_topic" && e.Topic == t.Name {
			count = max(count, e.Partitions)
		}
	}
	return count
}

// checkRecreations holds recreate_topic to what those who judge a run can tell apart.
func (l *loader) checkRecreations(s *Scenario) *Error {
	for i := range s.Timeline {
		e, path := &s.Timeline[i], fmt.Sprintf("timeline[%d]", i)
		if e.Operator != "recreate_topic" {
			continue
		}
		topic, err := l.topic(s, e.Topic, path+"/topic")
		if err != nil {
			return err
		}
		if e.Partitions > 0 && e.Partitions < topic.Partitions {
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

// names tells whether an operator's action, or a poison pill, is about a topic.
func (e *Event) names(topic string) bool {
	of, _, _ := ParsePartition(e.Partition)
	return e.Topic == topic || of == topic || slices.Contains(e.Topics, topic)
}

// Keeps says why an event cannot recreate a topic; "" if it can.
func (s *Scenario) Keeps(t *Topic, e *Event) string {
	for i := range s.Timeline {
		if o := &s.Timeline[i]; o != e && o.names(t.Name) {
			return fmt.Sprintf("line %d also names %s, and it is unclear whether that means the old or the new topic", o.Line, t.Name)
		}
	}
	for i := range s.Workload.Consumers {
		if c := &s.Workload.Consumers[i]; slices.Contains(c.Topics, t.Name) && (c.Share || c.CopyTo != "") {
			return fmt.Sprintf("%s reads %s as a share group or with copy_to, which cannot be checked across a recreated topic", c.Name, t.Name)
		}
	}
	switch {
	case s.Transactional(t.Name):
		return fmt.Sprintf("%s is written in transactions, which cannot be checked across a recreated topic", t.Name)
	case t.Compacted():
		return fmt.Sprintf("%s is compacted, and its keys cannot be checked across a recreated topic", t.Name)
	case s.HoldsLetters(t.Name):
		return fmt.Sprintf("%s is a dead-letter queue, which cannot be recreated", t.Name)
	}
	releases := []config.Release{s.Cluster.Brokers.Settings.Release}
	for i := range s.Timeline {
		if e := &s.Timeline[i]; e.Software != "" {
			releases = append(releases, e.Release)
		}
	}
	for _, r := range releases {
		if version, _ := r.Newest(kmsg.Produce, produceByID); version < produceByID {
			return fmt.Sprintf("the nodes run %s, and before Kafka 4.1 Produce requests have no topic id, so a request in flight could belong to either topic", &r)
		}
	}
	return ""
}

// produceByID is the first version of Produce that names topics by id (KIP-516).
const produceByID = 13
