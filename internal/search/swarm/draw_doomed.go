package swarm

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// doomed names the client, the group and the topics of a workload that cannot work.
const doomed = "doomed"

// doomedShare is one in how many scenarios get such a workload.
const doomedShare = 8

// doomedWorkloads each add clients that get little or nothing done, whatever the cluster does.
var doomedWorkloads = []struct{ producer, consumer string }{
	{ // every transaction times out
		producer: "transaction: 12s, config: { transaction.timeout.ms: 1000 }",
	},
	{ // every poll outlasts its interval
		consumer: "processing_time: 400ms, start_at: 8s, config: { auto.offset.reset: earliest, enable.auto.commit: false, max.poll.interval.ms: 7000 }",
	},
	{ // every poll outlasts its transaction
		consumer: "copy_to: doomed-copies, processing_time: 400ms, start_at: 8s, " +
			"config: { auto.offset.reset: earliest, enable.auto.commit: false, transaction.timeout.ms: 1000 }",
	},
}

// addDoomed gives some scenarios a workload that cannot work, on topics of its own, if the loader accepts it.
func (d *drawer) addDoomed(s *spec.Scenario) *spec.Scenario {
	if d.often("workable", doomedShare) {
		return s
	}
	w := pick(d, "doomed workload", doomedWorkloads...)
	text := "name: doomed\nduration: 1h\ncluster: { zones: 3, controllers: 1, brokers: 3 }\n" +
		"topics: { doomed: { partitions: 1, replication.factor: 1 }, doomed-copies: { partitions: 1, replication.factor: 1 } }\n" +
		"workload:\n  producers: [{ name: doomed, topic: doomed, rate: 10/s, message_size: 32B, " + w.producer + " }]\n"
	if w.consumer != "" {
		text += "  consumers: [{ name: doomed-reader, group: doomed, topic: doomed, " + w.consumer + " }]\n"
	}
	extra, err := spec.Load([]byte(text), FileName)
	if err != nil {
		panic(err) // the constants above
	}
	with := *s
	with.Topics = slices.Concat(s.Topics, extra.Topics)
	with.Workload.Producers = slices.Concat(s.Workload.Producers, extra.Workload.Producers)
	with.Workload.Consumers = slices.Concat(s.Workload.Consumers, extra.Workload.Consumers)
	with.Expect.Safety, with.Expect.AfterHeal = nil, nil // all_read and stable_groups are about every group
	if loaded, err := spec.Load(spec.Marshal(&with), FileName); err == nil {
		return loaded
	}
	return s
}
