package kafkalog

import (
	"cmp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/configlog"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

var (
	brokerTable = table{inventory.BrokerProperties, func(name string) *config.Property {
		if name == inventory.ZooKeeperSession {
			return &config.Property{Name: name, Type: config.TypeInt, Default: "18000"}
		}
		row, _ := config.LookupBroker(name)
		return row
	}}
	topicTable = table{inventory.TopicProperties, func(name string) *config.Property {
		row, _ := config.LookupTopic(name)
		return row
	}}

	// Every release prints these properties.
	alwaysOfBroker = strings.Fields(`auto.create.topics.enable broker.rack default.replication.factor listeners log.retention.hours
		log.retention.ms message.max.bytes min.insync.replicas num.partitions offsets.topic.replication.factor replica.lag.time.max.ms
		transaction.state.log.min.isr transaction.state.log.replication.factor unclean.leader.election.enable`)
	alwaysOfTopic = strings.Fields(`cleanup.policy compression.type flush.messages max.message.bytes min.insync.replicas retention.bytes
		retention.ms segment.bytes segment.ms unclean.leader.election.enable`)

	// addressNames are the properties that show a node's quorum, and whether it uses TLS.
	addressNames = strings.Fields(`listeners advertised.listeners listener.security.protocol.map controller.quorum.voters
		controller.quorum.bootstrap.servers zookeeper.connect`)
)

// readBrokers reads the blocks in the order of time, because a broker logs its block again after each dynamic change.
func (r reader) readBrokers() {
	blocks := r.blocksOf(configlog.Broker, configlog.DescribedBroker)
	slices.SortStableFunc(blocks, func(a, b *configlog.Block) int { return a.LastLine - b.LastLine })
	for _, b := range blocks {
		switch {
		case r.file.Found && b.Class == configlog.Broker:
			r.Warn(r.file.At(0), "this broker's log may be old, and was not read. Name the file to read it.")
		case b.OnlyDynamic && len(b.Entries) == 0:
			r.Warn(r.file.At(0), "without --all, kafka-configs shows only the dynamic properties. Add --all.")
		default:
			r.readBroker(b)
		}
	}
}

func (r reader) readBroker(b *configlog.Block) {
	n := inventory.LoggedBroker{At: r.file.At(b.Line), Settings: r.settings(b, brokerTable), OnlyDynamic: b.OnlyDynamic}
	n.Unknown = r.checkWhole(b, alwaysOfBroker)
	if version := apacheVersion(b.Version); version != "" {
		n.Release = fact.Of(version, r.measuredAt(b, b.Line))
	}
	add := func(name, value string) {
		if e, _ := b.Find(name); value != "" {
			n.Identity = append(n.Identity, fact.Prop(name, value, r.measuredAt(b, cmp.Or(e.Line, b.Line))))
		}
	}
	isID := func(text string) bool { return len(inventory.ParseIDs(text)) == 1 && fact.IsNumber(text) }
	n.ID = lists.First([]string{b.Entity, valueOf(b, "node.id"), valueOf(b, "broker.id")}, isID)
	add("node.id", n.ID)
	roles := strings.Split(valueOf(b, "process.roles"), ",")
	roles = slices.DeleteFunc(roles, func(role string) bool { return role != "broker" && role != "controller" })
	add("process.roles", strings.Join(roles, ","))
	for _, name := range addressNames {
		add(name, valueOf(b, name))
	}
	if n.HasRack = r.isSet(b, "broker.rack"); n.HasRack.Value {
		rack := fact.Prop("broker.rack", nameIn(b, "broker.rack"), n.HasRack.At)
		if rack.Value == "" {
			rack.At = rack.At.UnresolvedBy("broker.rack is no plain name.")
		}
		n.Identity = append(n.Identity, rack)
	}
	r.Logs.Brokers = append(r.Logs.Brokers, n)
}

func (r reader) readTopic(b *configlog.Block) {
	if !fact.IsTopicName(b.Entity) {
		r.Gap(r.file.At(b.Line), 0, "the name of this topic is not valid in Kafka, so its properties were not read.")
		return
	}
	t := inventory.LoggedTopic{Name: b.Entity, At: r.file.At(b.Line), Settings: r.settings(b, topicTable)}
	t.Unknown = r.checkWhole(b, alwaysOfTopic)
	for i, p := range t.Settings {
		e, _ := b.Find(p.Name)
		t.Settings[i].IsInherited = !e.IsOfTopic && !b.OnlyDynamic
	}
	r.Logs.Topics = append(r.Logs.Topics, t)
}
