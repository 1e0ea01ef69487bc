package controller

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Kafka lets an admin request destroy the contents of an internal topic. This controller refuses such a request, unless its own
// static configuration allows the loss. Brokers always refuse Produce and DeleteRecords for these topics.

const uncleanElectionName = "unclean.leader.election.enable"

// protected returns the internal topic of a name. It returns nil for any other topic, and if the operator allows the loss.
func (t *change) protected(topic string) *meta.InternalTopic {
	if !t.k.cfg.Broker.ProtectsInternalTopics() {
		return nil
	}
	return meta.FindInternalTopic(topic)
}

// refuseLoss says what a change would lose, what to do instead, and how to insist.
func refuseLoss(change string, topic *meta.InternalTopic, instead string) *failure {
	return fail(kerr.PolicyViolation, "%s would lose %s. %s. To accept the loss, restart every node with %s=true.",
		change, topic.Contents, instead, config.InternalTopicLossProperty)
}

func (t *change) protectFromDeletion(name string) *failure {
	if topic := t.protected(name); topic != nil {
		return refuseLoss("Deleting "+name, topic, "Keep the topic: the brokers remove its obsolete records themselves")
	}
	return nil
}

// protectFromGrowth refuses new partitions, because coordinators find a key's records by its hash and the number of partitions.
func (t *change) protectFromGrowth(name string) *failure {
	if topic := t.protected(name); topic != nil {
		return refuseLoss("Adding partitions to "+name, topic, "To spread its load, reassign the partitions that it has")
	}
	return nil
}

// protectFromProperties checks the properties of a new or changed topic. They must keep the records whatever the defaults are,
// because each broker has its own defaults, and those change at a restart.
func (t *change) protectFromProperties(name string, values []meta.ConfigValue) *failure {
	topic := t.protected(name)
	if topic == nil {
		return nil
	}
	worstDefaults := config.Topic{CleanupPolicy: config.CleanupDelete | config.CleanupCompact} // with a retention of 0
	before, _ := config.StoredTopic(t.image.TopicConfig(name), worstDefaults)
	after, _ := config.StoredTopic(values, worstDefaults)
	keepsCleanup := t.image.Topic(name) != nil && hasSameCleanup(&before, &after)
	switch {
	case topic.LosesRecords(&after) && !keepsCleanup:
		return refuseLoss("With these properties, the cleanup of "+name, topic, "The topic needs "+topic.SafeSettings())
	case after.UncleanLeaderElection && !before.UncleanLeaderElection:
		return refuseUncleanElections(topic)
	}
	return nil
}

func refuseUncleanElections(topic *meta.InternalTopic) *failure {
	return refuseLoss("Unclean elections in "+topic.Name, topic, "That topic needs "+uncleanElectionName+"=false")
}

// protectFromDefaults checks the new dynamic properties of one broker or of all against the internal topics that would inherit them.
func (t *change) protectFromDefaults(broker string, values []meta.ConfigValue) *failure {
	old := config.Layers{Default: t.image.BrokerConfig("")}
	changed := config.Layers{Default: values}
	if broker != "" {
		old.Broker = t.image.BrokerConfig(broker)
		changed = config.Layers{Broker: values, Default: old.Default}
	}
	for _, internal := range meta.InternalTopics {
		topic := t.protected(internal.Name)
		if topic == nil || t.image.Topic(topic.Name) == nil {
			continue
		}
		before, after := t.settingsUnder(&old, topic.Name), t.settingsUnder(&changed, topic.Name)
		if topic.LosesRecords(&after) && !hasSameCleanup(&before, &after) {
			return refuseLoss("With these defaults, the cleanup of "+topic.Name, topic, "First set "+topic.SafeSettings()+" on that topic")
		}
		if after.UncleanLeaderElection && !before.UncleanLeaderElection {
			return refuseUncleanElections(topic)
		}
	}
	return nil
}

// settingsUnder returns the settings that a topic has on a broker with these dynamic properties and this node's static ones.
func (t *change) settingsUnder(dynamic *config.Layers, topic string) config.Topic {
	broker, _ := config.StoredBroker(dynamic.Dynamic(), t.k.cfg.Broker)
	settings, _ := config.StoredTopic(t.image.TopicConfig(topic), broker.TopicDefaults)
	return settings
}

func hasSameCleanup(a, b *config.Topic) bool {
	return a.CleanupPolicy == b.CleanupPolicy && a.RetentionMillis == b.RetentionMillis && a.RetentionBytes == b.RetentionBytes
}
