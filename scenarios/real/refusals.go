package real

import (
	"errors"
	"fmt"
	"strings"

	"github.com/windtunnel/windtunnel/internal/run/real/deployment"
	"github.com/windtunnel/windtunnel/internal/run/real/driverload"
	"github.com/windtunnel/windtunnel/internal/run/real/realfault"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/scenario/support"
)

var errSeveralClusters = errors.New("on real brokers only simrun exec runs several clusters, and only on brokerd; " +
	"run the scenario in the simulator with simrun run, or describe one of its clusters under the key cluster")

// CheckForKafka returns an error that lists everything in a scenario that a run on Apache
// Kafka cannot do, each with the reason. Run calls it too.
func CheckForKafka(s *spec.Scenario) error {
	if len(s.Clusters) > 0 {
		return errSeveralClusters
	}
	return checkFor(support.Kafka, plan.Compile(s).Only().FullSize)
}

func checkFor(engine support.Engines, s *plan.Cluster) error {
	reasons := append(support.Refusals(s, engine), driverload.Refusals(s, engine == support.Kafka)...)
	if len(reasons) == 0 {
		return nil
	}
	name := map[support.Engines]string{support.Brokerd: "brokerd", support.Kafka: "Apache Kafka"}[engine]
	return fmt.Errorf("this scenario cannot run against %s:\n  %s", name, strings.Join(reasons, "\n  "))
}

// engineOf takes nil for brokerd.
func engineOf(k *Kafka) support.Engines {
	if k == nil {
		return support.Brokerd
	}
	return support.Kafka
}

// notChecked names what a scenario describes, and what real processes on one machine cannot show.
func notChecked(engine support.Engines, s *plan.Cluster) (texts []string) {
	if engine == support.Deployment {
		return deployment.NotChecked(s)
	}
	if keys := support.Ignored(s, engine); len(keys) > 0 {
		texts = append(texts, "the effect of "+strings.Join(keys, ", ")+": real processes use this machine's hardware, "+
			"whatever the scenario says.")
	}
	if len(s.KnownBugs) > 0 && engine == support.Brokerd {
		texts = append(texts, "the effect of known_bugs: only the simulator's broker can switch them on.")
	}
	for _, l := range s.Libraries() {
		if l.OtherVersion != "" {
			texts = append(texts, fmt.Sprintf("%s %s, because simrun installs %s; %s.",
				l, l.OtherVersion, l.Version(), clientconfig.RunTheRealLibrary))
		}
	}
	hasUnsynced := s.AnyEvent(spec.LosesPower) && s.Disks.Flush.Mode != spec.FlushBeforeAck
	if hasUnsynced && engine != support.Virtual && !realfault.DropsUnsynced(s, engine) {
		texts = append(texts, "the loss of unsynced data in a power loss: the data survives in this machine's page cache. "+
			"On Apache Kafka, disks.lose_unsynced makes simrun remove it.")
	}
	return texts
}
