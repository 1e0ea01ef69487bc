package real

import (
	"errors"
	"fmt"
	"strings"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/model/plan"
	"github.com/windtunnel/windtunnel/scenarios/internal/model/spec"
	"github.com/windtunnel/windtunnel/scenarios/internal/real/driverload"
)

// kafkaNodesMax bounds the JVMs that a run starts on one machine.
const kafkaNodesMax = 20

// CheckForKafka returns an error that lists everything in a scenario that a run on Apache
// Kafka cannot do, each with the reason. Run calls it too.
func CheckForKafka(s *scenarios.Scenario) error {
	if len(s.Clusters) > 0 {
		return errSeveralClusters
	}
	return checkForKafka(plan.Compile(s).Only().FullSize)
}

func checkForKafka(s *plan.Cluster) error {
	var reasons []string
	refuse := func(place, reason string) {
		if reason != "" {
			reasons = append(reasons, place+": "+reason)
		}
	}
	if len(s.KnownBugs) > 0 {
		refuse("known_bugs", "only the simulated broker can switch these bugs on; remove the key")
	}
	if s.HasHistory() {
		refuse("history", "Kafka would have to write all of those records first; remove the key, and let a producer write the records")
	}
	if n := len(s.Nodes); n > kafkaNodesMax {
		refuse("cluster", fmt.Sprintf("%d nodes are too many JVMs for one machine; reduce the cluster to %d nodes", n, kafkaNodesMax))
	}
	for _, kv := range s.Brokers.Config {
		if strings.HasPrefix(kv.Name, "windtunnel.") {
			refuse(kv.Name, "Kafka has no such property; remove it")
		}
	}
	if s.UsesZooKeeper() {
		refuse("cluster.metadata", "simrun starts Kafka only in KRaft mode; remove the key, or run the scenario in simulation")
	}
	reasons = append(reasons, driverload.Refusals(s, true)...)
	for i := range s.Timeline {
		e := &s.Timeline[i]
		refuse(fmt.Sprintf("line %d, %s", e.Line, e.Verb()), eventRefusal(e))
	}
	if len(reasons) == 0 {
		return nil
	}
	return errors.New("this scenario cannot run against Apache Kafka:\n  " + strings.Join(reasons, "\n  "))
}

func eventRefusal(e *plan.Event) string {
	switch e.Action.(type) {
	case *spec.DiskFault:
		if !e.Lose || e.For > 0 || e.Has(spec.DamagesData) {
			return "Kafka writes to this machine's file system, which simrun cannot fill, slow down or damage; use fault: " +
				"pause for a stalled broker, or fault: kill for a failed disk"
		}
	case *spec.Pause:
		if e.Target.Kind == scenarios.TargetClients {
			return "the applications of the clients run inside simrun, which cannot pause itself; set stalls on the consumers instead"
		}
	case *spec.ClockFault:
		return "every JVM uses this machine's clock; leave out --real to simulate the wrong clock"
	case *spec.RecreateTopic:
		return "Java clients do not report whether they used the old or the new topic; use delete_records to empty a partition"
	case *spec.LinkFault:
		if e.Duplicate > 0 || e.Reorder > 0 {
			return "a TCP proxy sees no packets that it could duplicate or reorder; use latency and jitter instead"
		}
	case *spec.Upgrade, *spec.Downgrade:
		if e.Software != "" {
			return "a run has the jars of one release; use rolling_restart for the restarts, or change only the feature levels"
		}
	}
	return ""
}
