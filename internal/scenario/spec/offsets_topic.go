package spec

import (
	"fmt"

	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// OffsetsTopic returns __consumer_offsets as the brokers would create it, but with its Placement. It is nil if the controller places it.
func (c *Cluster) OffsetsTopic() *Topic {
	b := &c.Brokers.Settings
	t := &Topic{
		Name: meta.OffsetsTopic, Partitions: b.OffsetsTopicPartitions, ReplicationFactor: b.OffsetsTopicReplicationFactor, Replicas: c.OffsetsReplicas,
		Config: []KV{{Name: "cleanup.policy", Value: "compact"}, {Name: "segment.bytes", Value: fmt.Sprint(b.OffsetsTopicSegmentBytes)}},
	}
	t.Replicas = c.Placement(t)
	if len(t.Replicas) == 0 {
		return nil
	}
	return t
}

func (l *loader) checkOffsetsReplicas(s *Scenario) *yamltree.Error {
	const path = "cluster/offsets_replicas"
	t := s.Cluster.OffsetsTopic()
	if t == nil {
		return nil
	}
	const cure = "set %s: %d in cluster.brokers.config"
	if listed := len(t.Replicas); int64(listed) != t.Partitions {
		return l.Refuse(path, fmt.Sprintf("__consumer_offsets has %d partitions; list each, or "+cure, t.Partitions, "offsets.topic.num.partitions", listed))
	}
	if listed := len(t.Replicas[0]); int64(listed) != t.ReplicationFactor {
		return l.Refuse(path,
			fmt.Sprintf("__consumer_offsets has %d replicas; list each, or "+cure, t.ReplicationFactor, "offsets.topic.replication.factor", listed))
	}
	return l.checkAssignment(s, t, path)
}
