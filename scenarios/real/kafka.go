package real

import (
	"context"

	"github.com/windtunnel/windtunnel/scenarios/internal/kafkajvm"
)

// Kafka is an installation of Apache Kafka. With it in Options, a run starts Kafka's
// brokers and controllers instead of brokerd, and its Java clients instead of franz-go.
type Kafka struct{ jvm *kafkajvm.Installation }

// FindKafka returns the Apache Kafka in home, an unpacked release of 4.0 or later. With an
// empty home, Maven fetches one. Either way it needs a JDK 17 or later.
func FindKafka(ctx context.Context, home string, progress func(text string)) (*Kafka, error) {
	jvm, err := kafkajvm.Find(ctx, home, progress)
	if err != nil {
		return nil, err
	}
	return &Kafka{jvm}, nil
}

// String names the release, for example "Apache Kafka 4.4.0".
func (k *Kafka) String() string { return "Apache Kafka " + k.jvm.Version }
