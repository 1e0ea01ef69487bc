package live

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/check/program"
)

// partitionID names a partition of one incarnation of a topic.
type partitionID struct {
	topic   string
	topicID [16]byte
	number  int32
}

func comparePartitions(a, b partitionID) int {
	return cmp.Or(cmp.Compare(a.topic, b.topic), cmp.Compare(a.number, b.number))
}

// partitionOf resolves a topic's name or id; exists is false if there is no such topic.
func (c *Cluster) partitionOf(name string, id [16]byte, number int32) (p partitionID, exists bool) {
	var t *meta.Topic
	if image := c.sim.Image(); name != "" {
		t = image.Topic(name)
	} else {
		t = image.TopicByID(id)
	}
	if t == nil || number < 0 || int(number) >= len(t.Partitions) {
		return p, false
	}
	return partitionID{t.Name, t.ID, number}, true
}

// announceTopics tells the tracker of the topics and partitions that no client has noticed yet.
func (c *Cluster) announceTopics() {
	for _, t := range c.sim.Image().Topics {
		c.tracker.LearnTopic(t.Name, t.ID, len(t.Partitions))
	}
}

// consumers returns the clients' consumers, with the partitions that still exist. The caller holds the lock.
func (c *Cluster) consumers() []program.Consumer {
	c.announceTopics()
	all := c.tracker.Consumers()
	for i := range all {
		all[i].Reads = slices.DeleteFunc(all[i].Reads, func(r program.Reading) bool { return c.sim.PartitionNamed(r.Topic, r.Partition) == nil })
	}
	return all
}
