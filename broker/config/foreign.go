package config

import (
	"slices"
	"strings"
)

// Real files hold properties that Apache Kafka's broker does not know and ignores: those of a vendor's distribution, of
// plugins, and of clients. Other unknown names are errors, so that a misspelt one is found.

// vendorPrefixes begin the properties of distributions, metrics reporters and other plugins, which never run here.
// A plugin that guards data is refused by the property that loads it, such as authorizer.class.name.
var vendorPrefixes = strings.Fields(`
	aiven. automq. client.quota.callback.static. cloudera. confluent. cruise.control. datadog. external.kafka.metrics. jmx.
	kafka.csv.metrics. kafka.datadog. kafka.ganglia. kafka.graphite. kafka.http.metrics. kafka.log4j. kafka.prometheus. kafka.rest.
	kafka.statsd. kafka.timeline.metrics. ldap. log4j. metrics.context. metrics.jmx. opa.authorizer. producer.metrics. prometheus.
	ranger. rlmm.config. rsm.config. schema.registry. strimzi. zookeeper.`)

// vendorFeatures turn on what a vendor's broker guarantees and this one does not. They are refused unless they are off.
var vendorFeatures = []struct{ names, what, instead string }{
	{"confluent.key.schema.validation confluent.value.schema.validation", "Confluent's schema validation", "validate in the producers"},
	{"confluent.tier.enable", "Confluent's tiered storage", "size retention.ms and retention.bytes for the local disk"},
	{"confluent.log.placement.constraints confluent.placement.constraints confluent.offsets.topic.placement.constraints " +
		"confluent.transaction.state.log.placement.constraints", "Confluent's replica placement", "spread replicas with broker.rack"},
	{"confluent.security.event.logger.enable confluent.security.event.router.config", "Confluent's audit log", "expect no audit events"},
	{"confluent.append.record.interceptor.classes broker.interceptor.class", "a Java interceptor", "check records in the producers"},
	{"confluent.multitenant.listener.names", "Confluent's multi-tenancy", "separate tenants with prefixed ACLs"},
	{"confluent.proxy.protocol.version", "the PROXY protocol", "turn it off in the load balancer"},
	{"enable.fips", "Confluent's FIPS mode", "run brokerd with GODEBUG=fips140=on"},
	{"elasticstream.enable", "AutoMQ's object storage", "size the local disk for all data"},
}

// vendorFeature returns why a property is refused. The text is empty if the feature is off.
func vendorFeature(kv KV) (problem string, found bool) {
	for _, f := range vendorFeatures {
		if !slices.Contains(strings.Fields(f.names), kv.Name) {
			continue
		}
		if isOff(kv.Value) {
			return "", true
		}
		return "is not supported (it turns on " + f.what + "): remove it, and " + f.instead, true
	}
	return "", false
}

func isOff(value string) bool {
	return slices.Contains([]string{"", "false", "none"}, strings.ToLower(strings.TrimSpace(value)))
}

// ofVendor reports whether a property is a vendor's or a plugin's, and can be left out.
func ofVendor(kv KV) bool {
	if problem, found := vendorFeature(kv); found {
		return problem == ""
	}
	hasPrefix := slices.ContainsFunc(vendorPrefixes, func(prefix string) bool { return strings.HasPrefix(kv.Name, prefix) })
	return hasPrefix && !IsBrokerProperty(kv.Name)
}

// clientProperties are those of Java's producer, consumer and admin client that a broker does not have.
var clientProperties = strings.Fields(`
	acks allow.auto.create.topics auto.commit.interval.ms auto.offset.reset batch.size bootstrap.resolve.timeout.ms bootstrap.servers
	buffer.memory buffer.memory.allocation.strategy check.crcs client.dns.lookup client.id client.rack default.api.timeout.ms
	delivery.timeout.ms enable.auto.commit enable.idempotence enable.metrics.push exclude.internal.topics fetch.max.wait.ms
	fetch.min.bytes group.id group.instance.id group.protocol group.remote.assignor heartbeat.interval.ms interceptor.classes
	internal.throw.on.fetch.stable.offset.unsupported isolation.level key.deserializer key.serializer linger.ms max.block.ms
	max.in.flight.requests.per.connection max.partition.fetch.bytes max.poll.interval.ms max.poll.records max.request.size
	metadata.cluster.check.enable metadata.max.age.ms metadata.max.idle.ms metadata.recovery.rebootstrap.trigger.ms
	metadata.recovery.strategy partition.assignment.strategy partitioner.adaptive.partitioning.enable
	partitioner.availability.timeout.ms partitioner.class partitioner.ignore.keys partitioner.rack.aware receive.buffer.bytes
	reconnect.backoff.max.ms reconnect.backoff.ms retries retry.backoff.max.ms retry.backoff.ms sasl.mechanism security.protocol
	send.buffer.bytes session.timeout.ms share.acknowledgement.mode share.acquire.mode transaction.timeout.ms transactional.id
	value.deserializer value.serializer`)

// IsBrokerProperty reports whether Kafka's broker knows a name, whether or not this one implements it.
func IsBrokerProperty(name string) bool {
	_, known := brokerTable.Lookup(name)
	return known
}

// WhyForeign says why a broker ignores a property that is not one of Kafka's broker. It is empty for any other property.
func WhyForeign(kv KV) string {
	switch {
	case ofVendor(kv):
		return "it belongs to a vendor's distribution or to a plugin"
	case slices.Contains(clientProperties, kv.Name):
		return "it belongs to clients, and Kafka's broker ignores it too"
	}
	return ""
}
