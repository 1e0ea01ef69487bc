package meta

import (
	"slices"
	"strconv"

	"github.com/windtunnel/windtunnel/broker/config"
)

// Empty returns the image before the first record.
func Empty() *Image { return &Image{Offset: -1} }

// Topic finds a topic by name, or nil.
func (m *Image) Topic(name string) *Topic {
	if i, ok := slices.BinarySearchFunc(m.Topics, name, compareTopicName); ok {
		return m.Topics[i]
	}
	return nil
}

// TopicByID finds a topic by id, or nil.
func (m *Image) TopicByID(id TopicID) *Topic {
	index := m.idIndex()
	if i, ok := slices.BinarySearchFunc(index, id, compareTopicID); ok {
		return index[i]
	}
	return nil
}

// idIndex is rebuilt for an image that was built as a literal.
func (m *Image) idIndex() []*Topic {
	if len(m.topicsByID) == len(m.Topics) {
		return m.topicsByID
	}
	index := slices.Clone(m.Topics)
	slices.SortFunc(index, func(a, b *Topic) int { return a.ID.Compare(b.ID) })
	return index
}

// Partition finds a partition, or nil.
func (m *Image) Partition(topic string, index int32) *Partition {
	t := m.Topic(topic)
	if t == nil || index < 0 || int(index) >= len(t.Partitions) {
		return nil
	}
	return t.Partitions[index]
}

// Broker finds a registration, or nil. Every fetch of a follower asks: a search
// that calls a function to compare costs three times as much.
func (m *Image) Broker(id int32) *Broker {
	from, to := 0, len(m.Brokers)
	if to > 0 { // ids are mostly consecutive
		if i := int(id) - int(m.Brokers[0].ID); i >= 0 && i < to && m.Brokers[i].ID == id {
			return m.Brokers[i]
		}
	}
	for from < to {
		middle := int(uint(from+to) / 2)
		switch b := m.Brokers[middle]; {
		case b.ID == id:
			return b
		case b.ID < id:
			from = middle + 1
		default:
			to = middle
		}
	}
	return nil
}

// Active tells whether a broker may lead and join an ISR: it is registered,
// unfenced and not in controlled shutdown (KIP-841).
func (m *Image) Active(id int32) bool {
	b := m.Broker(id)
	return b != nil && !b.Fenced && !b.InControlledShutdown
}

// Config returns the overrides of a resource, sorted by name; nil if it has none.
func (m *Image) Config(kind ConfigResource, name string) []ConfigValue {
	return values(*kind.place()(m), name)
}

// TopicConfig returns a topic's overrides, sorted by name; nil if it has none.
func (m *Image) TopicConfig(name string) []ConfigValue { return values(m.TopicConfigs, name) }

// GroupConfig returns a group's overrides, sorted by name; nil if it has none.
func (m *Image) GroupConfig(name string) []ConfigValue { return values(m.GroupConfigs, name) }

// BrokerConfig returns the overrides of a broker (its id in decimal) or of all
// brokers (""), sorted by name; nil if there are none.
func (m *Image) BrokerConfig(resource string) []ConfigValue {
	return values(m.BrokerConfigs, resource)
}

// ConfigLayers collects the places that a broker's properties come from; static
// is how it was started.
func (m *Image) ConfigLayers(broker int32, static []config.KV) config.Layers {
	return config.Layers{Broker: m.BrokerConfig(strconv.Itoa(int(broker))), Default: m.BrokerConfig(""), Static: static}
}

// FeatureLevel returns the finalised level of a feature, 0 if it has none.
func (m *Image) FeatureLevel(name string) int16 { return m.Features.Of(name) }

func values(list []ResourceConfig, name string) []ConfigValue {
	if i, ok := slices.BinarySearchFunc(list, name, compareResource); ok {
		return list[i].Values
	}
	return nil
}

// Lookup returns the value of one override.
func Lookup(values []ConfigValue, name string) (string, bool) {
	if i, ok := slices.BinarySearchFunc(values, name, compareConfigName); ok {
		return values[i].Value, true
	}
	return "", false
}
