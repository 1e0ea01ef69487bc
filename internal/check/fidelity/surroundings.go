package fidelity

import (
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// ofSurroundings are the parts of a deployment that the simulator lacks. A scope follows from what the scenario
// does, never from its names or its description.
var ofSurroundings = []Difference{
	{
		ID: "cold-and-shared-machines", Title: "cold JVMs", Evidence: Measured, Scope: &shortLatencies,
		Kafka: "A JVM is far slower for its first thousands of requests, and processes on one machine delay each other.",
		Ours:  "Every JVM is warm, and has a machine of its own and the round trips of `cluster.network`.",
	},
	{
		ID: "application-threads", Title: "the application's own threads", Evidence: Read, Scope: &demandedThroughput,
		Kafka: "The application serializes and compresses in its own thread, which can be several times slower than the client.",
		Ours:  "A producer's application takes no time for a record.",
	},
	{
		ID: "other-memory", Title: "other uses of a broker's memory", Evidence: Read,
		Scope: &statedHeap,
		Kafka: "Requests in flight, groups, metadata and quotas also fill the heap. Direct memory and `vm.max_map_count` can run out too.",
		Ours:  "Only connections, producer ids, fetch sessions, partitions and segments count, and only on brokers.",
	},
	{
		ID: "kafka-connect", Title: "Kafka Connect's workers", Evidence: Read,
		Scope: &noScenario,
		Kafka: "Connect's workers rebalance their tasks, keep their state in three topics, and do not restart a failed task.",
		Ours:  "A connector is a plain producer or consumer.",
	},
	{
		ID: "stream-processors", Title: "the checkpoints of Flink and Spark", Evidence: Read,
		Scope: &noScenario,
		Kafka: "Flink and Spark assign partitions themselves, and restart a whole job from a checkpoint.",
		Ours:  "A job is a consumer group.",
	},
	{
		ID: "tiered-storage", Title: "tiering that the scenario does not describe", Evidence: Read, Scope: &undescribedTiering,
		Kafka: "A broker deletes a segment only once it is uploaded, and serves old records from the remote store.",
		Ours:  "A topic without `remote.storage.enable` keeps all records on the brokers' disks.",
	},
	{
		ID: "log-directories", Title: "failed log directories before Kafka 3.7", Evidence: Read, Scope: &faultsOfSeveralDisks,
		Kafka: "Before 3.7, a KRaft broker never tells the controller of a failed log directory, so the partitions there stay without " +
			"a working leader.",
		Ours: "Every release handles a failed directory as 3.7 does.",
	},
	{
		ID: "failed-write-backs", Title: "disk errors that outlast their fault", Evidence: Read, Scope: &failingSyncs,
		Kafka: "A broker syncs no segment when it starts. So it meets the error of a failed write-back when that segment rolls, and halts again.",
		Ours:  "A broker meets all such errors when it recovers its logs, and goes on.",
	},
	{
		ID: "proxies", Title: "proxies and load balancers", Evidence: Read,
		Scope: &droppedIdleConnections,
		Kafka: "A proxy accepts connections to a dead broker, and may drop an idle connection without a reset.",
		Ours:  "Clients connect straight to the brokers.",
	},
	{
		ID: "schema-registry", Title: "the schema registry", Evidence: Read,
		Scope: &noScenario,
		Kafka: "A client blocks or fails while it cannot look up a schema.",
		Ours:  "Simulated records have no schema.",
	},
	{
		ID: "automatic-balancing", Title: "automatic balancing and scaling", Evidence: Read,
		Scope: &noScenario,
		Kafka: "A balancer or an autoscaler reacts to a fault, and so adds moves and rebalances of its own.",
		Ours:  "Only the timeline moves replicas and scales clients.",
	},
	{
		ID: "other-libraries", Title: "libraries without a model", Evidence: Read, Scope: &otherLibraries, subjects: librariesWithoutModel,
		Kafka: "A library such as pykafka, or a framework such as Alpakka, has its own buffers, commits and retries.",
		Ours:  "The client follows the rules of the nearest library that has a model.",
	},
	{
		ID: "kafka-bugs", Title: reports.GapOfBugs, Evidence: Read,
		Scope: &noScenario,
		Kafka: "Each release of Kafka and of a client library has bugs of its own.",
		Ours:  "The simulator follows their rules, and runs none of their code.",
	},
}

var (
	otherLibraries = Scope{"such a `client`", func(s *scenario) bool {
		return len(librariesWithoutModel(s)) > 0
	}}
	statedHeap           = Scope{"`brokers.heap`", func(s *scenario) bool { return s.Layout.Brokers.Heap > 0 }}
	undescribedTiering   = Scope{"`cluster.tiered`", func(s *scenario) bool { return s.Layout.Tiered }}
	faultsOfSeveralDisks = Scope{"several disks before release 3.7, with a fault of a disk", func(s *scenario) bool {
		isEarlyKRaft := s.Brokers.Settings.Release.Before("3.7") && !s.Layout.UsesZooKeeper()
		return isEarlyKRaft && s.Layout.Disks.Count > 1 && anyEvent(s, func(e *event) bool {
			return plan.Is[*spec.DiskFault](e) || e.Has(spec.ReplacesDisk|spec.DamagesData|spec.FailsSyncs)
		})
	}}
	failingSyncs = Scope{"a `disk` fault with `error`", func(s *scenario) bool {
		return anyEvent(s, func(e *event) bool { return e.Has(spec.FailsSyncs) })
	}}
	droppedIdleConnections = Scope{"`network.idle_timeout`", func(s *scenario) bool { return s.Network.IdleTimeout > 0 }}
	// A longer limit is about timeouts.
	shortLatencies = Scope{"a limit on latency below 1 s", func(s *scenario) bool {
		return anyAssertion(s, func(a spec.Assertion) bool {
			return strings.HasSuffix(a.Metric, "_latency") && a.Limit < int64(time.Second) && a.Compare.Holds(0, a.Limit)
		})
	}}
	clientMakers    = Scope{"`new_clients`", func(s *scenario) bool { return len(s.Workload.ClientMakers(s.Duration)) > 0 }}
	timedNewClients = Scope{"a client for each record, and a limit on latency below 1 s", func(s *scenario) bool {
		perRecord := func(p spec.Producer) bool { return p.NewClients != nil && p.NewClients.Per != "" }
		return slices.ContainsFunc(s.Workload.Producers, perRecord) && shortLatencies.contains(s)
	}}
	slowClientStart    = when("always", "each record waits for its new client", func(*scenario, *reports.Result) bool { return true })
	demandedThroughput = Scope{"a least throughput", func(s *scenario) bool {
		return anyAssertion(s, func(a spec.Assertion) bool { return isThroughput(a.Metric) && !a.Compare.Holds(0, a.Limit) })
	}}
)

func anyAssertion(s *scenario, holds func(spec.Assertion) bool) bool {
	return slices.ContainsFunc(s.Expect.Thresholds, holds) || slices.ContainsFunc(s.Expect.DuringFault, holds)
}

// librariesWithoutModel lists those that a scenario's clients use.
func librariesWithoutModel(s *scenario) (names []string) {
	for _, l := range s.Libraries() {
		if name := l.WithoutModel(); name != "" {
			names = lists.AppendNew(names, name)
		}
	}
	return names
}
