package model

import (
	"cmp"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/internal/kafka/mskrules"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// addTiering follows addTopics. It keeps the tiered storage that the input describes in full, and reports the rest.
func (m *model) addTiering() {
	isOn, at := m.settings.Tiering.Enabled, m.least(pathBrokerConfig+"."+inventory.TieringSwitch)
	if isOn {
		m.fitMetadataTopic()
		m.checkLogDirectories(at)
		m.checkTieringRelease(at)
	} else if at.Kind == fact.Unresolved {
		m.warnOfTiering(at, "It is unknown whether the brokers have tiered storage.")
	}
	var unknown, withoutSwitch, allLocal []string
	var firstWithout origin
	for _, t := range m.topicList {
		switch isTiered := t.settings.Tiering.Enabled; {
		case isTiered && !isOn:
			withoutSwitch, firstWithout = append(withoutSwitch, t.name), cmp.Or(firstWithout, m.ofTopicProperty(t, config.RemoteStorageProperty))
			t.dropTiering()
		case isTiered:
			m.checkTieredTopic(t)
		}
		if m.hasUnknownTiering(t) {
			unknown = append(unknown, t.name)
		} else if t.uploadsAndKeepsAll() {
			allLocal = append(allLocal, t.name)
		}
	}
	m.noteAbout(fact.Warning, "Tiering frees no disk space unless local.retention.ms is below the retention. Set it for", allLocal)
	if len(withoutSwitch) > 0 {
		m.TieringGap(firstWithout, "Kafka refuses a tiered topic unless the brokers have %s=true, which simrun has not found. "+
			"Add the brokers' files, or --brokers. The scenario leaves out the tiering of: %s.", inventory.TieringSwitch, nameList(withoutSwitch))
		last := len(m.List) - 1
		m.List = slices.Concat(m.List[last:], m.List[:last]) // the first screen has room for only a few gaps
	}
	if isOn && len(unknown) == len(m.topicList) {
		m.warnOfTiering(at, "The brokers have tiered storage, but the input does not show how much of any topic they keep on their disks.")
	} else if len(unknown) > 0 {
		m.warnOfTiering(at, "It is unknown how much of these topics is in tiered storage: "+nameList(unknown)+".")
	}
}

// checkLogDirectories reports brokers that would not start.
func (m *model) checkLogDirectories(at origin) {
	hasSeveral := func(n inventory.Node) bool { return n.Broker && n.Machine.HasSeveralVolumes }
	if m.release != "" && m.release < "3.8" && slices.ContainsFunc(m.files.Cluster.Nodes, hasSeveral) {
		m.Gap(at, 0, "Kafka %s would refuse to start with tiered storage and several log directories. Use Kafka 3.8, or one volume.", m.release)
		for i := range m.nodes { // as after the second cure
			own := &m.nodes[i].machine
			own.diskBytes, own.diskCount = min(own.diskBytes*max(own.diskCount, 1), diskBytesMax), 0
		}
	}
}

// checkTieringRelease reports brokers that accept the properties of tiered storage and upload nothing. MSK has its own releases.
func (m *model) checkTieringRelease(at origin) {
	const firstWithTiering = "3.6"
	c := &m.files.Cluster
	if release := minorRelease(c.Release.Value); release != "" && release < firstWithTiering && c.ManagedBy != inventory.ByMSK {
		m.TieringGap(at, "Kafka %s has no working tiered storage, so its disks hold the whole retention. Use Kafka 3.9 or later.", release)
	}
}

// warnOfTiering is no gap, because the value that is unknown has an assumption of its own.
func (m *model) warnOfTiering(at origin, text string) {
	m.Append(fact.Note{At: at, Severity: fact.Warning, Text: text, ShowsTiering: true})
}

func (m *model) ofTopicProperty(t *topic, name string) origin {
	return m.least(topicPath(t.name, "config."+name))
}

// hasUnknownTiering reports whether a value that decides what the brokers keep of a topic could not be read.
func (m *model) hasUnknownTiering(t *topic) bool {
	isUnresolved := func(name string) bool {
		return cmp.Or(m.ofTopicProperty(t, name), m.least(pathBrokerConfig+".log."+name)).Kind == fact.Unresolved
	}
	if t.settings.Tiering.Enabled && (isUnresolved("local.retention.ms") || isUnresolved("local.retention.bytes")) {
		return true
	}
	return isUnresolved(config.RemoteStorageProperty) || m.settings.Tiering.Enabled && m.isAssumed(topicPath(t.name, "config"))
}

func (t *topic) uploadsAndKeepsAll() bool {
	s := &t.settings
	return s.Uploads() && s.LocalRetention() == config.AgeAndSize{Millis: s.RetentionMillis, Bytes: s.RetentionBytes}
}

func (t *topic) dropTiering() {
	t.config = slices.DeleteFunc(t.config, func(kv config.KV) bool { return kv.Name == config.RemoteStorageProperty })
	t.settings.Tiering.Enabled = false
}

// checkTieredTopic applies the rules of Kafka, and those of MSK.
func (m *model) checkTieredTopic(t *topic) {
	at, s := m.ofTopicProperty(t, config.RemoteStorageProperty), &t.settings
	if err := s.CheckTiering(false); err != nil {
		m.TieringGap(at, "Kafka would refuse the tiering of %s, so the scenario leaves it out: %v.", t.name, err)
		t.dropTiering()
		return
	}
	if t.live && len(m.After.LocalStarts[t.name]) == 0 && t.metrics == nil {
		m.Gap(at, fact.InCapacity, "The brokers do not report which records of %s are local, so its records may be larger than measured.", t.name)
	}
	if t.live || m.files.Cluster.ManagedBy != inventory.ByMSK {
		return
	}
	checkMinimum := func(name string, value int64) {
		if least := mskrules.TieredMinimum(name); value >= 0 && value < least {
			m.Warn(cmp.Or(m.ofTopicProperty(t, name), at), "MSK would refuse the tiered topic %s, which needs at least %s=%d.", t.name, name, least)
		}
	}
	checkMinimum("retention.ms", s.RetentionMillis)
	checkMinimum("segment.bytes", s.SegmentBytes)
	checkMinimum("segment.ms", s.SegmentMillis)
	if s.RetentionMillis >= 0 && s.Tiering.LocalRetentionMillis == s.RetentionMillis {
		m.Warn(at, "MSK would refuse the tiered topic %s, whose local.retention.ms must be less than its retention.ms.", t.name)
	}
}

// fitMetadataTopic gives __remote_log_metadata the replicas that it has, or that are possible.
func (m *model) fitMetadataTopic() {
	const prefix = "rlmm.config.remote.log.metadata.topic."
	factor := int64(m.fitInternalTopic(remotelog.Topic, prefix+"replication.factor", m.settings.Tiering.TopicReplicationFactor).factor)
	if at := m.least(pathBrokerConfig + "." + prefix + "replication.factor"); factor == 1 && len(m.nodes) > 1 {
		m.Warn(at, "%s has one replica. With that disk, the brokers lose track of uploaded segments. "+
			"Set %sreplication.factor=3, and reassign that topic.", remotelog.Topic, prefix)
	}
	if m.settings.Tiering.TopicMinISR > factor {
		m.brokerConfig = setProperty(m.brokerConfig, prefix+"min.isr", factor)
		m.replace(pathBrokerConfig+"."+prefix+"min.isr", fittedToBrokers)
	}
}

// keepHistoryLocal dates a tiered topic's history within the local retention, because a measured size counts only the brokers' disks.
func (t *topic) keepHistoryLocal() {
	const usualAge = time.Hour // of a history without an age
	millis := t.settings.LocalRetention().Millis
	if t.settings.Tiering.Enabled && millis >= 0 && cmp.Or(t.historyAge, usualAge).Milliseconds() >= millis {
		t.historyAge = max(time.Duration(millis*99/100/1000), 1) * time.Second
	}
}

// addTieringOrigins records the lines behind cluster.tiered. A running cluster has no such line.
func (m *model) addTieringOrigins() {
	for _, n := range m.List {
		if n.ShowsTiering && n.At != (fact.Origin{}) {
			m.from("cluster.tiered", n.At)
		}
	}
}

func (m *model) isTiered() bool {
	return slices.ContainsFunc(m.List, func(n fact.Note) bool { return n.ShowsTiering })
}
