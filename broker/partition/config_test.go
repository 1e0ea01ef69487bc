package partition

import (
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// Goal: a broker keeps the records of every internal topic against stored properties and against its own defaults, unless the
// operator allows the loss or asks for Kafka's behavior.
func TestEveryInternalTopicKeepsItsRecords(t *testing.T) {
	shortRetention := []config.KV{{Name: "cleanup.policy", Value: "compact,delete"}, {Name: "retention.ms", Value: "1"}}
	for _, topic := range meta.InternalTopics {
		for _, stored := range [][]config.KV{nil, shortRetention} {
			image := &meta.Image{TopicConfigs: []meta.ResourceConfig{{Resource: topic.Name, Values: stored}}}
			protecting, allowing, kafka := config.DefaultBroker(), config.DefaultBroker(), config.DefaultBroker()
			allowing.AllowInternalTopicLoss, kafka.Behavior = true, config.BehaviorApacheKafka
			for i, broker := range []config.Broker{protecting, allowing, kafka} {
				cfg, reason := (&Manager{cfg: broker, image: image}).checkedTopicConfig(topic.Name)
				if want := i == 0; cfg.SuspendsDeletions != want || strings.Contains(reason, topic.Contents) != want {
					t.Errorf("%s with %v on broker %d: %t, %q", topic.Name, stored, i, cfg.SuspendsDeletions, reason)
				}
			}
		}
	}
}
