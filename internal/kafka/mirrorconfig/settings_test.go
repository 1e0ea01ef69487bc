package mirrorconfig

import (
	"slices"
	"strings"
	"testing"
	"time"
)

var eastToWest = Flow{Source: "east", Target: "west"}

func TestCanonicalNames(t *testing.T) {
	for written, want := range map[string]string{
		"east->west.topics":             "topics",
		"topics.blacklist":              "topics.exclude",
		"west.offset.flush.interval.ms": FlushInterval,
		"east.consumer.isolation.level": "consumer.isolation.level",
		"producer.override.batch.size":  "producer.batch.size",
		"east.producer.batch.size":      "",
		"source.cluster.alias":          "source.cluster.alias",
	} {
		if got := eastToWest.Canonical(written); got != want {
			t.Errorf("%s is %q, want %q", written, got, want)
		}
	}
}

func TestWhichTopicsAreCopied(t *testing.T) {
	s := Defaults(eastToWest)
	if err := s.Set(Property{"topics", "orders, .*pay.*"}); err != nil {
		t.Fatal(err)
	}
	for topic, want := range map[string]bool{
		"orders": true, "orders2": false, "north.pay": true, "west.pay": false, "north.west.pay": false, "pay.west": true, "__pay": false,
	} {
		if s.Copies(topic) != want {
			t.Errorf("%s: want %t", topic, want)
		}
	}
	err := s.Set(Property{PolicyClass, "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"})
	if err != nil || s.RemoteName("orders") != "orders" || !s.Copies("west.pay") {
		t.Errorf("the identity policy has a prefix, or sees one: %v", err)
	}
}

func TestBadPropertiesAreRefused(t *testing.T) {
	for p, suggestion := range map[Property]string{
		{"offset.lag.mx", "1"}: OffsetLagMax, {TasksMax, "0"}: "", {"topics", "(?!a)"}: "", {PolicyClass, "com.example.Own"}: "",
	} {
		s := Defaults(eastToWest)
		if err := s.Set(p); err == nil || err.Suggestion != suggestion {
			t.Errorf("%v: %#v", p, err)
		}
	}
}

// settingsWith applies properties that are written as NAME=VALUE.
func settingsWith(t *testing.T, properties ...string) *Settings {
	t.Helper()
	s := Defaults(eastToWest)
	for _, property := range properties {
		name, value, _ := strings.Cut(property, "=")
		if err := s.Set(Property{name, value}); err != nil {
			t.Fatalf("%s: %v", property, err)
		}
	}
	return &s
}

// Goal: a group gets offsets in the target only with offset syncs, with checkpoints, and if the filter of groups selects it.
func TestWhichGroupsAreTranslated(t *testing.T) {
	for _, c := range []struct {
		property, group string
		want            bool
	}{
		{"groups=.*", "billing", true},
		{"groups=.*", "console-consumer-7", false},
		{"groups=.*", "connect-sink", false},
		{"groups=.*", "__own", false},
		{"groups=bill", "billing", false},
		{"groups.exclude=bill.*", "billing", false},
		{"groups.exclude=bill.*", "connect-sink", true},
		{"emit.offset-syncs.enabled=false", "billing", false},
		{"emit.checkpoints.enabled=false", "billing", false},
		{"emit.checkpoints.interval.seconds=-1", "billing", false},
		{"emit.checkpoints.interval.seconds=0", "billing", true},
	} {
		if got := settingsWith(t, c.property).Translates(c.group); got != c.want {
			t.Errorf("with %s, the group %s is translated: %t", c.property, c.group, got)
		}
	}
}

// Goal: the periodic jobs have Kafka's defaults, and each property sets its own job. A negative interval turns a job off.
func TestPeriodsOfJobs(t *testing.T) {
	type periods struct{ checkpoints, groupSync, topicRefresh, groupRefresh time.Duration }
	const minute, tenMinutes = time.Minute, 10 * time.Minute
	for property, want := range map[string]periods{
		"tasks.max=1":                           {minute, 0, tenMinutes, tenMinutes},
		"emit.checkpoints.interval.seconds=5":   {5 * time.Second, 0, tenMinutes, tenMinutes},
		"sync.group.offsets.enabled=TRUE":       {minute, minute, tenMinutes, tenMinutes},
		"sync.group.offsets.interval.seconds=5": {minute, 0, tenMinutes, tenMinutes},
		"refresh.topics.enabled=false":          {minute, 0, 0, tenMinutes},
		"refresh.topics.interval.seconds=-1":    {minute, 0, 0, tenMinutes},
		"refresh.groups.enabled=false":          {minute, 0, tenMinutes, 0},
		"refresh.groups.interval.seconds=60":    {minute, 0, tenMinutes, minute},
	} {
		s := settingsWith(t, property)
		if got := (periods{s.Checkpoints.Period(), s.GroupSync.Period(), s.TopicRefresh.Period(), s.GroupRefresh.Period()}); got != want {
			t.Errorf("%s: %v, want %v", property, got, want)
		}
	}
}

// Goal: the settings that decide what a failover loses or repeats have Kafka's defaults, and each property sets its own field.
func TestDefaultsAndFields(t *testing.T) {
	for _, c := range []struct {
		name      string
		field     func(*Settings) int64
		byDefault int64
	}{
		{ReplicationFactor, func(s *Settings) int64 { return s.Replicas }, 2},
		{"checkpoints.topic.replication.factor", func(s *Settings) int64 { return s.CheckpointReplicas }, 3},
		{"offset-syncs.topic.replication.factor", func(s *Settings) int64 { return s.SyncReplicas }, 3},
		{"offset.storage.replication.factor", func(s *Settings) int64 { return s.PositionReplicas }, 3},
		{OffsetLagMax, func(s *Settings) int64 { return s.OffsetLagMax }, 100},
		{FlushInterval, func(s *Settings) int64 { return s.FlushMillis }, 60_000},
		{TasksMax, func(s *Settings) int64 { return s.Tasks }, 1},
	} {
		if before, after := c.field(settingsWith(t)), c.field(settingsWith(t, c.name+"=7")); before != c.byDefault || after != 7 {
			t.Errorf("%s is %d by default and %d when set, want %d and 7", c.name, before, after, c.byDefault)
		}
	}
	if settingsWith(t).SyncsOnTarget || !settingsWith(t, "offset-syncs.topic.location=target").SyncsOnTarget {
		t.Error("the offset syncs must be in the source, unless the property says target")
	}
	if settingsWith(t, "exactly.once.source.support=preparing").ExactlyOnce {
		t.Error("a worker that only prepares for exactly-once support has that support")
	}
}

// Goal: a copy is named after its source's alias, and does not inherit the properties that protect the original.
func TestNameAndPropertiesOfACopy(t *testing.T) {
	if got := settingsWith(t).RemoteName("orders"); got != "east.orders" {
		t.Errorf("the copy of orders is %s", got)
	}
	renamed := settingsWith(t, "replication.policy.separator=_", "source.cluster.alias=a")
	if got := renamed.RemoteName("orders"); got != "a_orders" || renamed.Copies("west_orders") || !renamed.Copies("west.orders") {
		t.Errorf("with the separator _, the copy of orders is %s, or the mirror copies back by the wrong prefix", got)
	}
	for property, want := range map[string]bool{"retention.ms": true, "min.insync.replicas": false, "unclean.leader.election.enable": false} {
		if settingsWith(t).CopiesProperty(property) != want {
			t.Errorf("%s: want %t", property, want)
		}
	}
	if !settingsWith(t, "config.properties.exclude=retention.ms").CopiesProperty("min.insync.replicas") {
		t.Error("config.properties.exclude does not replace the default list")
	}
}

// Goal: a property of a task's client reaches that client, and only a property without any effect is ignored.
func TestPropertiesOfClients(t *testing.T) {
	s := settingsWith(t, "consumer.isolation.level=read_committed", "producer.acks=1", "producer.sasl.mechanism=PLAIN")
	if !slices.Equal(s.Consumer, []Property{{"isolation.level", "read_committed"}}) || !slices.Equal(s.Producer, []Property{{"acks", "1"}}) {
		t.Errorf("the consumer has %v, and the producer %v", s.Consumer, s.Producer)
	}
	if !slices.Equal(s.Ignored, []string{"producer.sasl.mechanism"}) {
		t.Errorf("ignored: %v", s.Ignored)
	}
}

// Goal: no filter makes a mirror copy what ReplicationPolicy.isInternalTopic names in the worker's release.
func TestInternalTopicsByRelease(t *testing.T) {
	for _, c := range []struct {
		topic    string
		in3, in4 bool
	}{
		{"ledger", true, true}, {"internal", true, true}, {"ledger-internal", false, true}, {"ledger.internal", false, true},
		{"mm2-offsets.north.internal", false, false}, {"mm2-ledger", true, true}, {"__ledger", false, false}, {".ledger", false, false},
	} {
		for release, want := range map[string]bool{"2.8": c.in3, "3.9": c.in3, "4.0": c.in4, "4": c.in4} {
			s := Defaults(eastToWest)
			if s.Set(Property{Release, release}) != nil || s.Set(Property{"topics.exclude", "none"}) != nil || s.Copies(c.topic) != want {
				t.Errorf("%s in Kafka %s: want copied %t", c.topic, release, want)
			}
		}
	}
	if new(Settings).Set(Property{Release, "latest"}) == nil {
		t.Error("latest is taken for a release")
	}
}

// Goal: before Kafka 4.0 a separator adds a suffix of internal topics, and removes none.
func TestInternalTopicsWithASeparator(t *testing.T) {
	s := Defaults(eastToWest)
	s.IsBefore4, s.Separator = true, "_"
	if !s.IsInternal("ledger_internal") || !s.IsInternal("ledger.internal") {
		t.Error("a topic with either suffix is internal")
	}
}
