package spec

import (
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// applyBehavior passes cluster.behavior on to the nodes' settings.
func (l *loader) applyBehavior(c *Cluster) *yamltree.Error {
	if place := "cluster/brokers/config//" + config.BehaviorProperty; l.Has(place) {
		return l.Refuse(place, "a scenario sets this with the key cluster.behavior")
	}
	if c.Behavior == config.BehaviorApacheKafka.String() {
		c.Brokers.Settings.Behavior = config.BehaviorApacheKafka
	}
	return nil
}

// BehavesAsKafka reports whether the cluster follows Apache Kafka's rules where
// Windtunnel's differ (cluster.behavior).
func (s *Scenario) BehavesAsKafka() bool { return s.Cluster.Brokers.Settings.Behavior.IsKafka() }
