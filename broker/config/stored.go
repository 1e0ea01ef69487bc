package config

import (
	"errors"
	"slices"
)

// The metadata log can hold properties that this release cannot parse, because a newer release has stored them. Such a property
// must cost no other property. It may also be the one that keeps a topic's records, so nothing is deleted while it is there.

// StoredTopic returns the settings of a topic in the metadata. If some properties cannot be parsed, the error lists them, and the
// settings have all other properties and SuspendsDeletions.
func StoredTopic(stored []KV, defaults Topic) (Topic, error) {
	settings, err := parseEach(stored, defaults, ParseTopic)
	if err != nil {
		settings.SuspendsDeletions = true
	}
	return settings, err
}

// StoredBroker is StoredTopic for the dynamic properties of a broker. Any of them may be a default of all topics.
func StoredBroker(stored []KV, static Broker) (Broker, error) {
	settings, err := parseEach(stored, static, func(kvs []KV, base Broker) (Broker, error) { return UpdateBroker(base, kvs) })
	if err != nil {
		settings.TopicDefaults.SuspendsDeletions = true
	}
	return settings, err
}

// parseEach applies the properties that parse accepts to base, and returns the errors of the others.
func parseEach[T any](properties []KV, base T, parse func([]KV, T) (T, error)) (T, error) {
	if settings, err := parse(properties, base); err == nil {
		return settings, nil
	}
	settings := base
	var accepted []KV
	var problems []error
	for _, kv := range properties {
		tried := append(slices.Clone(accepted), kv)
		next, err := parse(tried, base)
		if err != nil {
			problems = append(problems, err)
			continue
		}
		settings, accepted = next, tried
	}
	return settings, errors.Join(problems...)
}
