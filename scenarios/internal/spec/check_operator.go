package spec

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/yamltree"
)

// checkDecommission holds it to one broker by name, and to leaving enough others to
// take its replicas.
func (l *loader) checkDecommission(s *Scenario, e *Event, path string) *Error {
	place := path + "/target"
	if e.Target.Kind != TargetNodes || len(e.Target.Nodes) != 1 || !strings.HasPrefix(e.Target.Nodes[0], "broker-") {
		return l.Fail(l.At(place), "decommission needs one broker by name, such as { node: broker-1 }", e.Target.Text)
	}
	brokers, leaving := s.Cluster.brokerCount(), int64(0)
	for i := range s.Timeline {
		switch o := &s.Timeline[i]; {
		case o.Operator == "add_brokers" && o.At <= e.At:
			brokers += int64(len(o.Zones))
		case o.Operator == e.Operator && o.At <= e.At:
			leaving++
			if o != e && slices.Equal(o.Target.Nodes, e.Target.Nodes) {
				return l.Refuse(place, fmt.Sprintf("%s is already decommissioned on line %d", e.Target.Text, o.Line))
			}
		}
	}
	copies := int64(0)
	if len(s.Workload.Consumers) > 0 {
		copies = s.Cluster.Brokers.Settings.OffsetsTopicReplicationFactor
	}
	for i := range s.Topics {
		copies = max(copies, s.Topics[i].ReplicationFactor)
	}
	if brokers-leaving < copies {
		return l.Refuse(place, fmt.Sprintf("the %d remaining brokers cannot hold %d replicas of a partition", brokers-leaving, copies))
	}
	return nil
}

// checkGrowth holds a topic to growing: above what it has at the beginning and
// what earlier events have given it.
func (l *loader) checkGrowth(s *Scenario, e *Event, path string) *Error {
	topic, err := l.topic(s, e.Topic, path+"/topic")
	if err != nil {
		return err
	}
	had := topic.Partitions
	for i := range s.Timeline {
		if o := &s.Timeline[i]; o != e && o.Operator == e.Operator && o.Topic == e.Topic && o.At <= e.At {
			had = max(had, o.Partitions)
		}
	}
	if e.Partitions <= had {
		return l.Refuse(path+"/partitions", fmt.Sprintf("%s has %d partitions at that time, and the number can only increase", topic.Name, had))
	}
	return l.checkReplicaCount(s, path+"/partitions")
}

// checkReplicaCount bounds what the partitions come to that topics get in the run.
func (l *loader) checkReplicaCount(s *Scenario, path string) *Error {
	replicas := int64(0)
	for i := range s.Topics {
		replicas += s.PartitionsEver(&s.Topics[i]) * s.Topics[i].ReplicationFactor
	}
	if replicas > replicasMax {
		return l.Refuse(path, fmt.Sprintf("more than %d replicas in the cluster", replicasMax))
	}
	return nil
}

// checkAlteration reads a topic's new properties.
func (l *loader) checkAlteration(s *Scenario, e *Event, path string) *Error {
	topic, err := l.topic(s, e.Topic, path+"/topic")
	if err != nil {
		return err
	}
	if len(e.Config) == 0 {
		return l.Refuse(path+"/config", "alter_config changes nothing")
	}
	settings, wrong := config.ParseTopic(e.Config, topic.Settings)
	if wrong != nil {
		return propertyError(l.Decoder, path+"/config", wrong)
	}
	for _, kv := range e.Config {
		if !slices.Contains(alterable, kv.Name) {
			return l.Refuse(path+"/config//"+kv.Name, "only these properties can change during a run: "+strings.Join(alterable, ", "))
		}
	}
	e.Settings = settings
	return nil
}

// alterable are the properties of a topic for which those who judge a run know the weakest value in it.
var alterable = []string{"compression.type", "max.message.bytes", "min.insync.replicas", "retention.bytes", "retention.ms",
	"segment.bytes", "segment.ms", "unclean.leader.election.enable"}

// SettingsOf returns what a topic begins with, and with each change of its properties in the run.
func (s *Scenario) SettingsOf(t *Topic) []*config.Topic {
	list := []*config.Topic{&t.Settings}
	for i := range s.Timeline {
		if e := &s.Timeline[i]; e.Operator == "alter_config" && e.Topic == t.Name {
			list = append(list, &e.Settings)
		}
	}
	return list
}

// minISRWarnings names the topics whose min.insync.replicas protects less than it seems to.
func (s *Scenario) minISRWarnings() []string {
	var names []string
	for i := range s.Topics {
		t := &s.Topics[i]
		above := func(e Event) bool { return e.Topic == t.Name && e.Settings.MinInsyncReplicas > t.ReplicationFactor }
		if t.Settings.MinInsyncReplicas > t.ReplicationFactor || slices.ContainsFunc(s.Timeline, above) {
			names = append(names, t.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("min.insync.replicas is above the replication.factor of %s. Kafka 4 uses the smaller of the two, "+
		"so writes succeed with fewer copies, and stop when any replica fails. Raise replication.factor.", yamltree.ListNames(names))}
}

// MinInsyncReplicas is the least min.insync.replicas that a topic has in the run. As in Kafka 4, it is at most the
// replication factor.
func (s *Scenario) MinInsyncReplicas(t *Topic) int {
	least := min(t.Settings.MinInsyncReplicas, t.ReplicationFactor)
	for _, x := range s.SettingsOf(t) {
		least = min(least, x.MinInsyncReplicas)
	}
	return int(least)
}

// UncleanElection tells whether a topic has unclean.leader.election.enable at any time of the run.
func (s *Scenario) UncleanElection(t *Topic) bool {
	return slices.ContainsFunc(s.SettingsOf(t), func(x *config.Topic) bool { return x.UncleanLeaderElection })
}

// checkDeletion refuses what brokers would (POLICY_VIOLATION).
func (l *loader) checkDeletion(s *Scenario, e *Event, path string) *Error {
	path += "/partition"
	if err := l.knownPartition(s, e.Partition, path); err != nil {
		return err
	}
	topic, _, _ := ParsePartition(e.Partition)
	if s.Topic(topic).Settings.CleanupPolicy == config.CleanupCompact {
		return l.Refuse(path, "brokers refuse to delete records unless the topic's cleanup.policy includes delete")
	}
	return nil
}

func (l *loader) checkMove(s *Scenario, e *Event, path string) *Error {
	if err := l.checkReplicas(s, e, path); err != nil {
		return err
	}
	return l.knownPartition(s, e.Partition, path+"/partition")
}

func (l *loader) checkBackup(s *Scenario, e *Event, path string) *Error {
	if e.Age > e.At {
		return l.Refuse(path+"/age", "the backup would be older than the start of the scenario")
	}
	return l.checkDown(s, e, path, "age")
}

func (l *loader) checkQuotaChange(s *Scenario, e *Event, path string) *Error {
	return l.checkQuota(s, &e.Quota, path+"/quota")
}

// checkReplicas holds a reassignment to brokers by name.
func (l *loader) checkReplicas(s *Scenario, e *Event, path string) *Error {
	if e.Operator != "reassign" {
		return nil
	}
	if e.To.Kind == TargetNone {
		if e.Throttle > 0 {
			return l.Refuse(path+"/throttle", "there is nothing to throttle: without 'to' a reassignment is cancelled")
		}
		return nil
	}
	if e.To.Kind != TargetNodes {
		return l.Refuse(path+"/to", "reassign needs brokers by name, like { nodes: [broker-1, broker-4] }")
	}
	for _, name := range e.To.Nodes {
		if slices.ContainsFunc(s.Cluster.Nodes(), func(n Node) bool { return n.Name == name && n.Controller }) {
			return l.Refuse(path+"/to", fmt.Sprintf("%s is a controller and holds no partitions", name))
		}
	}
	return nil
}
