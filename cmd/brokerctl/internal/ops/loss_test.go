package ops

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Goal: a move needs a confirmation if it gives up complete copies, and no other move does.
func TestMoveEffects(t *testing.T) {
	type ids = []int32
	for name, c := range map[string]struct {
		leader                int32
		replicas, isr, target ids
		want                  string
	}{
		"to other brokers":            {1, ids{1, 2}, ids{1, 2}, ids{3, 4}, ""},
		"the only replica moves":      {1, ids{1}, ids{1}, ids{2}, ""},
		"a lagging replica goes":      {1, ids{1, 2, 3}, ids{1, 2}, ids{1, 2}, ""},
		"the only in-sync one goes":   {1, ids{1, 2, 3}, ids{1}, ids{2, 3}, "No in-sync replica of t:0 stays"},
		"away from a dead broker":     {-1, ids{1}, ids{1}, ids{2}, "No in-sync replica of t:0 stays"},
		"a factor of 1 in place of 3": {1, ids{1, 2, 3}, ids{1, 2, 3}, ids{1}, "the failure of 1 disk"},
	} {
		partition := kadm.PartitionDetail{Topic: "t", Leader: c.leader, Replicas: c.replicas, ISR: c.isr}
		topic, targets := kadm.TopicDetail{Topic: "t", Partitions: kadm.PartitionDetails{0: partition}}, Assignments{{"t", 0}: c.target}
		got := ""
		for _, effect := range append(strandedEffect(topic, targets), thinnedEffect(topic, targets)...) {
			got += effect.What
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// Goal: the default of a topic follows Kafka's order: the stronger source first, and within a source the smaller unit.
func TestTopicDefaults(t *testing.T) {
	broker := layersOf([]ConfigRow{
		{Name: "log.retention.hours", Value: "24", Source: "file", Synonyms: []SynonymRow{{"log.retention.hours", "168", "default"}}},
		{Name: "log.retention.minutes", Source: "default"},
		{Name: "log.retention.ms", Value: "-1", Source: "all brokers"},
	})
	unset := []kadm.AlterConfig{{Op: kadm.DeleteConfig, Name: "log.retention.ms"}}
	set := []kadm.AlterConfig{{Op: kadm.SetConfig, Name: "log.retention.ms", Value: new("5")}}
	for want, l := range map[string]layers{
		"-1":        broker,
		"86400000":  broker.with(kmsg.ConfigSourceDynamicDefaultBrokerConfig, unset),
		"5":         broker.with(kmsg.ConfigSourceDynamicBrokerConfig, set),
		"604800000": {},
	} {
		if got := l.topicDefaults()[RetentionMillis]; got != want {
			t.Errorf("%v gives %s, want %s", l, got, want)
		}
	}
}

// Goal: every guarded property has a change that needs a confirmation, and the opposite change needs none.
func TestEveryGuardedPropertyCanHarm(t *testing.T) {
	changes := map[string][2]string{
		CleanupPolicy: {"", "compact"}, RetentionMillis: {"-1", "1"}, RetentionBytes: {"-1", "0"},
		localRetentionAge: {"-2", "1"}, localRetentionBytes: {"2", "1"}, compactionLag: {"2", "1"}, tombstoneRetention: {"2", "1"},
		MinInSyncReplicas: {"2", "1"}, UncleanElection: {"false", "true"}, RemoteStorage: {"true", "false"},
	}
	topic := settings{CleanupPolicy: "compact,delete", RemoteStorage: "true"}.over(layers{}.topicDefaults())
	for name := range guarded {
		safe, harmful := settings{name: changes[name][0]}.over(topic), settings{name: changes[name][1]}.over(topic)
		if there, back := harmsBetween(safe, harmful), harmsBetween(harmful, safe); len(there) != 1 || len(back) != 0 {
			t.Errorf("%s %q: %d harms, and %d on the way back", name, changes[name], len(there), len(back))
		}
	}
}

// Goal: replacing a stored value that is no number starts deletions, so it needs a confirmation.
func TestUnreadableLimit(t *testing.T) {
	defaults := layers{}.topicDefaults()
	if harms := harmsBetween(settings{RetentionMillis: "7 days"}.over(defaults), defaults); len(harms) != 1 {
		t.Errorf("%d harms", len(harms))
	}
}
