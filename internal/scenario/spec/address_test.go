package spec

import "testing"

// Goal: a path has one address, whatever dots its names have, and the address has that path.
func TestAddresses(t *testing.T) {
	s := &Scenario{
		Clusters: []Cluster{{Name: "eu.west"}}, Mirrors: []Mirror{{Name: "a.b"}},
		Topics:   []Topic{{Name: "orders"}, {Name: "orders.v2"}, {Name: "app.config"}},
		Workload: Workload{Producers: []Producer{{Name: "shop.eu"}}, Consumers: []Consumer{{Name: "shop"}}},
	}
	for _, c := range []struct {
		path string
		want Address
		name string
	}{
		{"fast", Address{Key: "fast"}, "fast"},
		{"quotas", Address{Key: "quotas"}, "quotas"},
		{"cluster", Address{Kind: OfCluster}, ""},
		{"cluster.disks.flush", Address{OfCluster, "", "disks.flush", ""}, "flush"},
		{"cluster.brokers.overrides.0.config.num.io.threads", Address{OfCluster, "", "brokers.overrides.0", "num.io.threads"}, "num.io.threads"},
		{"clusters.eu.west.brokers.count", Address{OfCluster, "eu.west", "brokers.count", ""}, "count"},
		{"topics.orders.history.size", Address{OfTopic, "orders", "history.size", ""}, "size"},
		{"topics.orders.v2.partitions", Address{OfTopic, "orders.v2", "partitions", ""}, "partitions"},
		{"topics.orders2.partitions", Address{OfTopic, "orders2", "partitions", ""}, "partitions"},
		{"topics.app.config.replication.factor", Address{OfTopic, "app.config", "replication.factor", ""}, "replication.factor"},
		{"topics.app.config.config.retention.ms", Address{OfTopic, "app.config", "", "retention.ms"}, "retention.ms"},
		{"groups.a.b.config.consumer.session.timeout.ms", Address{OfGroup, "a.b", "", "consumer.session.timeout.ms"},
			"consumer.session.timeout.ms"},
		{"workload.producers.shop.eu.config.acks", Address{OfProducer, "shop.eu", "", "acks"}, "acks"},
		{"workload.consumers.shop.state.volume", Address{OfConsumer, "shop", "state.volume", ""}, "volume"},
		{"mirrors.a.b.config.config.properties.exclude", Address{OfMirror, "a.b", "", "config.properties.exclude"}, "config.properties.exclude"},
		{"timeline.2", Address{OfEvent, "2", "", ""}, ""},
		{"timeline.2.config.min.insync.replicas", Address{OfEvent, "2", "", "min.insync.replicas"}, "min.insync.replicas"},
		{"quotas.0.producer_byte_rate", Address{OfQuota, "0", "producer_byte_rate", ""}, "producer_byte_rate"},
	} {
		if got := s.ParseAddress(c.path); got != c.want || got.String() != c.path || got.Name() != c.name {
			t.Errorf("%s is %#v, with the path %s and the name %s", c.path, got, got, got.Name())
		}
	}
}
