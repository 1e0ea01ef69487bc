// Package mirrorconfig owns MirrorMaker 2's properties: their names and defaults in Apache Kafka 4.2, and its rules for which
// topics and groups it copies under which names. It copies nothing itself.
package mirrorconfig

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

// Property is one property as written.
type Property struct{ Name, Value string }

// Flow names the two clusters of a mirror by their aliases.
type Flow struct{ Source, Target string }

// The properties that causes and cures name.
const (
	CheckpointsEnabled = "emit.checkpoints.enabled"
	CheckpointInterval = "emit.checkpoints.interval.seconds"
	GroupSyncEnabled   = "sync.group.offsets.enabled"
	GroupSyncInterval  = "sync.group.offsets.interval.seconds"
	OffsetLagMax       = "offset.lag.max"
	FlushInterval      = "offset.flush.interval.ms"
	TopicsInterval     = "refresh.topics.interval.seconds"
	GroupsInterval     = "refresh.groups.interval.seconds"
	TasksMax           = "tasks.max"
	ReplicationFactor  = "replication.factor"
	PolicyClass        = "replication.policy.class"
)

// The properties that only a scenario has.
const (
	// Release is that of the worker, such as 3.9. Before 4.0 the replication policy takes more topics for internal ones.
	Release = "windtunnel.kafka.release"
	// CheckpointPrefix stands before topics and topics.exclude for a checkpoint connector that has a filter of its own.
	CheckpointPrefix = "windtunnel.checkpoints."
)

// Settings are the properties of one flow, on top of the defaults.
type Settings struct {
	Flow
	Topics, Groups Filter
	// CheckpointTopics are those of the copied topics whose offsets are translated.
	CheckpointTopics Filter
	// IsBefore4 is set for a worker of a release before Kafka 4.0.
	IsBefore4 bool
	// Identity is set for IdentityReplicationPolicy, under which a copy has the name of its source.
	Identity  bool
	Separator string

	Checkpoints, GroupSync, TopicRefresh, GroupRefresh Timer
	FlushMillis                                        int64
	OffsetSyncs, SyncsOnTarget                         bool
	OffsetLagMax, Tasks                                int64

	// The replicas of the copies and of the mirror's own topics; -1 is the brokers' default.
	Replicas, CheckpointReplicas, SyncReplicas, PositionReplicas int64
	// ExcludedProperties are patterns of the topic properties that a copy does not get.
	ExcludedProperties []string
	ExactlyOnce        bool

	// Consumer and Producer are the overrides of a task's clients, without their prefixes.
	Consumer, Producer []Property
	// Ignored names the properties that cannot matter in a simulation.
	Ignored []string
}

// Timer is a periodic job of a mirror.
type Timer struct {
	Enabled bool
	Seconds int64
}

// Period is 0 if the job never runs.
func (t Timer) Period() time.Duration {
	if !t.Enabled || t.Seconds < 0 {
		return 0
	}
	return time.Duration(max(t.Seconds, 1)) * time.Second
}

// Defaults returns the settings of a flow without properties.
func Defaults(flow Flow) Settings {
	return Settings{
		Flow: flow, Separator: ".", CheckpointTopics: Filter{Include: []string{".*"}},
		Topics:       Filter{Include: []string{".*"}, Exclude: []string{`mm2.*\.internal`, `.*\.replica`, "__.*"}},
		Groups:       Filter{Include: []string{".*"}, Exclude: []string{"console-consumer-.*", "connect-.*", "__.*"}},
		Checkpoints:  Timer{Enabled: true, Seconds: 60},
		GroupSync:    Timer{Seconds: 60},
		TopicRefresh: Timer{Enabled: true, Seconds: 600},
		GroupRefresh: Timer{Enabled: true, Seconds: 600},
		FlushMillis:  60_000, OffsetSyncs: true, OffsetLagMax: 100, Tasks: 1,
		Replicas: 2, CheckpointReplicas: 3, SyncReplicas: 3, PositionReplicas: 3,
		ExcludedProperties: []string{
			`(leader|follower)\.replication\.throttled\.replicas`, `message\.timestamp\.(type|difference\.max\.ms)`,
			`unclean\.leader\.election\.enable`, `min\.insync\.replicas`,
		},
	}
}

// Filter selects names by regular expressions, each of which must match a whole name.
type Filter struct{ Include, Exclude []string }

// Matches reports whether a name is included and not excluded.
func (f Filter) Matches(name string) bool {
	return matchesAny(f.Include, name) && !matchesAny(f.Exclude, name)
}

func matchesAny(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		matches, _ := regexp.MatchString("^(?:"+pattern+")$", name) // Set has compiled it
		return matches
	})
}

// RemoteName is the name of a topic's copy.
func (s *Settings) RemoteName(topic string) string {
	if s.Identity {
		return topic
	}
	return s.Source + s.Separator + topic
}

// Copies reports whether the mirror copies a topic. Only a prefix tells it that a topic has come from its own target.
func (s *Settings) Copies(topic string) bool {
	if !s.Identity && s.Separator != "" {
		if parts := strings.Split(topic, s.Separator); slices.Contains(parts[:len(parts)-1], s.Target) {
			return false
		}
	}
	return s.Topics.Matches(topic) && !s.IsInternal(topic)
}

// IsInternal reports whether the replication policy keeps a topic from being copied, whatever the filter says. The source is
// ReplicationPolicy.isInternalTopic, which KIP-1074 has narrowed in Kafka 4.0.
func (s *Settings) IsInternal(topic string) bool {
	hasSuffix := strings.HasSuffix(topic, s.Separator+"internal")
	switch {
	case strings.HasPrefix(topic, "__") || strings.HasPrefix(topic, "."):
		return true
	case s.IsBefore4:
		return hasSuffix || strings.HasSuffix(topic, ".internal") || strings.HasSuffix(topic, "-internal")
	}
	return hasSuffix && strings.HasPrefix(topic, "mm2")
}

// CopiesProperty reports whether a copy gets a property of its source topic.
func (s *Settings) CopiesProperty(name string) bool { return !matchesAny(s.ExcludedProperties, name) }

// Translates reports whether the mirror writes checkpoints for a group.
func (s *Settings) Translates(group string) bool {
	return s.OffsetSyncs && s.Checkpoints.Period() > 0 && s.Groups.Matches(group)
}
