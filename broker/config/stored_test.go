package config

import (
	"strings"
	"testing"
)

// Goal: a stored property that cannot be parsed costs no other, wherever it stands, and suspends the topic's deletions.
func TestStoredTopic(t *testing.T) {
	defaults := DefaultBroker().TopicDefaults
	want := defaults
	want.RetentionMillis, want.MinInsyncReplicas = -1, 2
	if got, err := StoredTopic(lines("min.insync.replicas=2 retention.ms=-1"), defaults); err != nil || got != want {
		t.Errorf("%+v, %v", got, err)
	}
	want.SuspendsDeletions = true
	for _, unparsable := range []string{"a.future.property=1", "cleanup.policy=archive", "retention.bytes=1GB", "segment.bytes=1"} {
		for _, text := range []string{"# min.insync.replicas=2 retention.ms=-1", "min.insync.replicas=2 # retention.ms=-1 zz=1"} {
			got, err := StoredTopic(lines(strings.Replace(text, "#", unparsable, 1)), defaults)
			name, _, _ := strings.Cut(unparsable, "=")
			if got != want || err == nil || !strings.Contains(err.Error(), name) {
				t.Errorf("%s in %s: %+v, %v", unparsable, text, got, err)
			}
		}
	}
}

// Goal: the same holds for the dynamic properties of brokers, which all topics inherit, and for those of groups.
func TestStoredBrokerAndGroup(t *testing.T) {
	broker, err := StoredBroker(lines("log.future=1 log.retention.ms=-1 log.retention.bytes=much"), DefaultBroker())
	topic, _ := StoredTopic(lines("segment.ms=5"), broker.TopicDefaults)
	if err == nil || topic.RetentionMillis != -1 || topic.RetentionBytes != -1 || !topic.SuspendsDeletions {
		t.Errorf("%+v, %v", topic, err)
	}
	if got := broker.Groups.Single(lines("future=1 share.delivery.count.limit=7")).ShareGroups.DeliveryCountLimit; got != 7 {
		t.Errorf("the group's limit is %d", got)
	}
}

// Goal: every property that sets the partitions of a new topic keeps the limit of a request.
func TestEveryDefaultOfPartitionsIsLimited(t *testing.T) {
	found := 0
	for _, p := range BrokerProperties() {
		if !strings.HasSuffix(p.Name, "num.partitions") {
			continue
		}
		found++
		_, atLimit := ParseBroker([]KV{{p.Name, "10000"}})
		if _, above := ParseBroker([]KV{{p.Name, "10001"}}); atLimit != nil || above == nil {
			t.Errorf("%s: %v and %v", p.Name, atLimit, above)
		}
	}
	if found != 5 {
		t.Errorf("%d such properties", found)
	}
}

// Goal: DescribeConfigs names a stored property that this release does not know, and hides its value.
func TestUnknownPropertiesAreDescribed(t *testing.T) {
	stored := lines("future=hush")
	for source, entries := range map[Source][]Entry{
		SourceDynamicTopic:   DescribeTopic(stored, new(Layers), []string{"future", "other"}),
		SourceDynamicBroker:  DescribeBroker(&Layers{Broker: stored, Default: stored}, []string{"future"}),
		SourceDynamicDefault: DescribeDefault(stored, nil),
	} {
		if len(entries) != 1 || entries[0].Property.Name != "future" || entries[0].Source != source || !entries[0].Null {
			t.Errorf("source %d: %+v", source, entries)
		}
	}
}
