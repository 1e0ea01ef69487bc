package msk

import (
	"fmt"
	"strconv"

	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/kafka/mskrules"
)

// The lists are those of MSK's developer guide.
const (
	// standardProperties is "Custom Amazon MSK configurations".
	standardProperties = `allow.everyone.if.no.acl.found auto.create.topics.enable compression.type connections.max.idle.ms
		default.replication.factor delete.topic.enable group.initial.rebalance.delay.ms group.max.session.timeout.ms
		group.min.session.timeout.ms leader.imbalance.per.broker.percentage log.cleaner.delete.retention.ms
		log.cleaner.min.cleanable.ratio log.cleanup.policy log.flush.interval.messages log.flush.interval.ms
		log.message.timestamp.difference.max.ms log.message.timestamp.type log.retention.bytes log.retention.hours
		log.retention.minutes log.retention.ms log.roll.ms log.segment.bytes max.incremental.fetch.session.cache.slots
		message.max.bytes min.insync.replicas num.io.threads num.network.threads num.partitions num.recovery.threads.per.data.dir
		num.replica.fetchers offsets.retention.minutes offsets.topic.replication.factor replica.fetch.max.bytes
		replica.fetch.response.max.bytes replica.lag.time.max.ms replica.selector.class replica.socket.receive.buffer.bytes
		socket.receive.buffer.bytes socket.request.max.bytes socket.send.buffer.bytes transaction.max.timeout.ms
		transaction.state.log.min.isr transaction.state.log.replication.factor transactional.id.expiration.ms
		unclean.leader.election.enable zookeeper.connection.timeout.ms zookeeper.session.timeout.ms`
	// expressProperties is "Static configurations on MSK Express brokers".
	expressProperties = `allow.everyone.if.no.acl.found auto.create.topics.enable compression.type connections.max.idle.ms
		delete.topic.enable group.initial.rebalance.delay.ms group.max.session.timeout.ms leader.imbalance.per.broker.percentage
		log.cleanup.policy log.message.timestamp.after.max.ms log.message.timestamp.before.max.ms log.message.timestamp.type
		log.retention.bytes log.retention.ms max.connections.per.ip max.incremental.fetch.session.cache.slots message.max.bytes
		num.partitions offsets.retention.minutes replica.fetch.max.bytes replica.selector.class socket.receive.buffer.bytes
		socket.request.max.bytes socket.send.buffer.bytes transaction.max.timeout.ms transactional.id.expiration.ms`
	// expressTopicProperties is "Topic-level configurations on Express Brokers".
	expressTopicProperties = `cleanup.policy compression.type delete.retention.ms max.compaction.lag.ms max.message.bytes
		message.timestamp.after.max.ms message.timestamp.before.max.ms message.timestamp.type min.compaction.lag.ms
		retention.bytes retention.ms`
)

// standardRanges has the least and the greatest value of the properties for which that list states a range.
var standardRanges = map[string][2]int{
	"replica.lag.time.max.ms": {10_000, 30_000}, "zookeeper.connection.timeout.ms": {6000, 18_000},
	"zookeeper.session.timeout.ms": {6000, 18_000},
}

// PropertyLimits is for a cluster of Standard brokers about which nothing more is known.
func PropertyLimits(_ *inventory.Cluster, change inventory.Change) inventory.Limit {
	if change.OfTopic {
		return tieredTopicLimit(change)
	}
	bounds, hasRange := standardRanges[change.Name]
	if value, err := strconv.Atoi(change.Value); hasRange && err == nil && (value < bounds[0] || value > bounds[1]) {
		return inventory.Limit{Verdict: inventory.Refused, Text: fmt.Sprintf("MSK takes %d to %d for %s.", bounds[0], bounds[1], change.Name)}
	}
	return inventory.OnlyProperties(change, standardProperties, amazonMSK)
}

func tieredTopicLimit(change inventory.Change) inventory.Limit {
	least := mskrules.TieredMinimum(change.Name)
	value, err := strconv.ParseInt(change.Value, 10, 64)
	isTooLow := err == nil && value >= 0 && value < least
	if !change.IsTiered || !isTooLow {
		return inventory.Limit{}
	}
	return inventory.Limit{Verdict: inventory.Refused, Text: fmt.Sprintf("MSK needs at least %s=%d for a tiered topic.", change.Name, least)}
}

var secondCluster = inventory.Limit{Verdict: inventory.Manual,
	Text: "MSK cannot change the subnets of a cluster, and Terraform or CloudFormation would replace the cluster. " +
		"Create a second cluster with this layout, and move the clients and the records to it."}

// shape is what decides how a cluster can change.
type shape struct {
	isExpress        bool
	brokers, subnets int
	// hasAssumedSubnets is set if no file shows their number.
	hasAssumedSubnets bool
}

func (s shape) limits(c *inventory.Cluster, change inventory.Change) inventory.Limit {
	const express = "A cluster of Express brokers"
	switch {
	case change.Name == inventory.SettingBrokers:
		return s.brokersLimit(change)
	case change.Name == inventory.SettingZones: // client_subnets is ForceNew in internal/service/kafka/cluster.go of the AWS provider
		return secondCluster
	case change.Name == inventory.SettingMachine && s.isExpress != mskrules.IsExpress(change.Value):
		return inventory.Limit{Verdict: inventory.Manual, Text: "A change between Standard and Express brokers needs a new cluster."}
	case change.Name == inventory.SettingMachine && !mskrules.Offers(change.Value, c.Release.Value):
		return inventory.Limit{Verdict: inventory.Refused, Text: fmt.Sprintf("MSK has no %s for Kafka %s.", change.Value, c.Release.Value)}
	case change.Name == inventory.SettingMachine: // "Update the Amazon MSK cluster broker size"
		return inventory.Limit{Text: "MSK restarts one broker at a time to change the size. It may refuse a smaller size."}
	case !s.isExpress:
		return PropertyLimits(c, change)
	case change.OfTopic:
		return inventory.OnlyProperties(change, expressTopicProperties, express)
	}
	return inventory.OnlyProperties(change, expressProperties, express)
}

// brokersLimit follows "Expand the number of brokers" and "Remove a broker": the number is a multiple of the subnets.
func (s shape) brokersLimit(change inventory.Change) inventory.Limit {
	const multipleOfAny = 6 // "Create an MSK Provisioned cluster": Standard brokers have 2 or 3 subnets
	brokers, _ := strconv.Atoi(change.Value)
	isNewCluster, step := change.Zones != s.subnets, max(change.Zones, 1)
	if !isNewCluster && s.hasAssumedSubnets && s.brokers%multipleOfAny == 0 {
		step = multipleOfAny
	}
	switch {
	case brokers%step != 0 && (brokers > s.brokers || brokers%s.subnets != 0):
		return inventory.Limit{Verdict: inventory.Refused, Text: fmt.Sprintf("MSK needs a multiple of %d brokers for the subnets.", step)}
	case isNewCluster:
		return secondCluster
	case brokers < s.brokers:
		return inventory.Limit{Verdict: inventory.Manual, Text: "MSK removes only brokers without partitions. First move all replicas off " +
			"the same number of brokers in each zone. Then run aws kafka update-broker-count, and last change the files."}
	}
	return inventory.Limit{}
}
