package real

import (
	"cmp"
	"context"

	"github.com/windtunnel/windtunnel/internal/run/real/driverload"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Kafka is an installation of Apache Kafka. With it in Options, a run starts Kafka's brokers and controllers instead of
// brokerd, and entries that name no client run on its Java clients instead of franz-go.
type Kafka struct {
	jvm  *kafkajvm.Installation
	home string
}

// FindKafka returns the Apache Kafka of a scenario's cluster.release. home is an unpacked release, and must be that release.
// With an empty home, Maven fetches the release. Either way it needs a JDK 17 or later.
func FindKafka(ctx context.Context, s *spec.Scenario, home string, progress func(text string)) (*Kafka, error) {
	if len(s.Clusters) > 0 {
		return nil, errSeveralClusters
	}
	jvm, err := process.FindKafka(ctx, plan.Compile(s).Only().FullSize, home, progress)
	if err != nil {
		return nil, err
	}
	return &Kafka{jvm, home}, nil
}

// String names the release, for example "Apache Kafka 4.4.0".
func (k *Kafka) String() string { return "Apache Kafka " + k.jvm.Version }

// InstallClients installs the client libraries that a scenario names in the user's cache directory, unless they are there.
// It refuses what the run cannot do. kafka is nil for a run on brokerd. Run calls it too.
func InstallClients(ctx context.Context, s *spec.Scenario, kafka *Kafka, progress func(text string)) error {
	if len(s.Clusters) > 0 {
		return errSeveralClusters
	}
	_, err := installClients(ctx, plan.Compile(s).Only().FullSize, kafka, progress)
	return err
}

func installClients(ctx context.Context, s *plan.Cluster, kafka *Kafka, progress func(string)) (*driverload.Drivers, error) {
	if err := checkFor(engineOf(kafka), s); err != nil {
		return nil, err
	}
	if kafka == nil {
		return driverload.Install(ctx, s, nil, progress)
	}
	return driverload.Install(ctx, s, kafka.jvm, progress)
}

// CheckJava returns an error that says what to install, unless this machine has the JDK that Apache Kafka needs.
func CheckJava() error { return cmp.Or(process.CheckSystem(), kafkajvm.CheckJDK()) }
