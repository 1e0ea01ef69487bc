package partition

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
)

// topicConfig returns a topic's effective settings.
func (m *Manager) topicConfig(topic string) config.Topic {
	cfg, _ := m.checkedTopicConfig(topic) // logSuspensions reports it
	return cfg
}

// checkedTopicConfig is topicConfig, with the reason if the topic's properties suspend its deletions.
func (m *Manager) checkedTopicConfig(topic string) (cfg config.Topic, reason string) {
	cfg, err := config.StoredTopic(m.image.TopicConfig(topic), m.cfg.TopicDefaults)
	if err != nil {
		return cfg, "this release cannot parse a property: " + strings.ReplaceAll(err.Error(), "\n", "; ") +
			". Remove the property from the topic, or run the release that has set it"
	}
	// The controller refuses such settings, but an older controller or this broker's own defaults can bring them about.
	if internal := meta.FindInternalTopic(topic); internal != nil && m.cfg.ProtectsInternalTopics() && internal.LosesRecords(&cfg) {
		cfg.SuspendsDeletions = true
		return cfg, "its cleanup policy would lose " + internal.Contents + ". Set " + internal.SafeSettings() + " on the topic"
	}
	return cfg, ""
}

// logSuspensions logs this broker's topics whose deletions are suspended, if they are new or have changed since an older image.
func (m *Manager) logSuspensions(c *step.Context, old *meta.Image) {
	hasNewDefaults := !equalConfigs(old.BrokerConfigs, m.image.BrokerConfigs)
	for _, t := range m.image.Topics {
		isSame := !hasNewDefaults && old.Topic(t.Name) != nil && slices.Equal(old.TopicConfig(t.Name), m.image.TopicConfig(t.Name))
		if isSame || !m.hasReplicaOf(t) {
			continue
		}
		if _, reason := m.checkedTopicConfig(t.Name); reason != "" {
			c.Logf(edge.Error, "deleting no records of topic %s, because %s", t.Name, reason)
		}
	}
}

func (m *Manager) hasReplicaOf(t *meta.Topic) bool {
	return slices.ContainsFunc(t.Partitions, func(p *meta.Partition) bool { return slices.Contains(p.Replicas, m.brokerID) })
}

func configsChanged(old, image *meta.Image) bool {
	return !equalConfigs(old.TopicConfigs, image.TopicConfigs) || !equalConfigs(old.BrokerConfigs, image.BrokerConfigs)
}

func equalConfigs(a, b []meta.ResourceConfig) bool {
	return slices.EqualFunc(a, b, func(a, b meta.ResourceConfig) bool {
		return a.Resource == b.Resource && slices.Equal(a.Values, b.Values)
	})
}

// topic returns a topic of the image, or nil.
func (m *Manager) topic(name string) *meta.Topic {
	i, ok := slices.BinarySearchFunc(m.image.Topics, name, func(t *meta.Topic, name string) int {
		return strings.Compare(t.Name, name)
	})
	if !ok {
		return nil
	}
	return m.image.Topics[i]
}
