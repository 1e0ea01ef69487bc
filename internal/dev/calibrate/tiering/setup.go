package tiering

import (
	"fmt"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

const (
	kafkaVersion = "4.4.0"
	topic        = "events"
	recordBytes  = 1000

	// The load runs for fillTime before the empty follower starts. Once the follower is in sync, settleTime passes, and then the outage.
	fillTime   = 70 * time.Second
	settleTime = 30 * time.Second
	outageTime = 45 * time.Second

	// method changes with the way of measuring. The runs of another method stay in the record, and do not count.
	method = 1
)

// setup is a leader and a follower of one tiered topic.
type setup struct {
	name, title                  string
	partitions, recordsPerSecond int
	// topic and broker are properties, as name=value between spaces.
	topic, broker string
}

var setups = []setup{
	{
		name: "by-size", title: "1 MB/s, 6 partitions that keep 3 MB each", partitions: 6, recordsPerSecond: 1000,
		topic:  "segment.bytes=1048576 local.retention.bytes=3000000 file.delete.delay.ms=10000",
		broker: "remote.log.manager.task.interval.ms=2000 log.retention.check.interval.ms=2000",
	},
	{
		name: "by-age", title: "2 MB/s, 3 partitions that keep 15 s, uploads every 10 s", partitions: 3, recordsPerSecond: 2000,
		topic:  "segment.bytes=2097152 local.retention.ms=15000 file.delete.delay.ms=10000",
		broker: "remote.log.manager.task.interval.ms=10000 log.retention.check.interval.ms=5000",
	},
	{
		name: "skips-uploaded", title: "1 MB/s, uploads after 15 s, a follower that skips them", partitions: 4, recordsPerSecond: 1000,
		topic:  "segment.bytes=1048576 local.retention.ms=30000 remote.copy.lag.ms=15000 file.delete.delay.ms=5000",
		broker: "remote.log.manager.task.interval.ms=2000 log.retention.check.interval.ms=2000 follower.fetch.last.tiered.offset.enable=true",
	},
}

func (s setup) definition() string {
	return harness.Hash(fmt.Appendln(nil, method, kafkaVersion, recordBytes, fillTime, settleTime, outageTime,
		s.partitions, s.recordsPerSecond, s.topicProperties(), s.brokerProperties(1)))
}

func (s setup) topicProperties() map[string]string {
	return parseProperties(s.topic + " remote.storage.enable=true")
}

func (s setup) brokerProperties(metadataReplicas int) map[string]string {
	const shared = "%s remote.log.storage.system.enable=true log.initial.task.delay.ms=0 offsets.topic.replication.factor=1 " +
		"%[2]s.num.partitions=1 %[2]s.min.isr=1 %[2]s.replication.factor=%d"
	return parseProperties(fmt.Sprintf(shared, s.broker, "rlmm.config.remote.log.metadata.topic", metadataReplicas))
}

func parseProperties(text string) map[string]string {
	properties := map[string]string{}
	for _, property := range strings.Fields(text) {
		name, value, _ := strings.Cut(property, "=")
		properties[name] = value
	}
	return properties
}
