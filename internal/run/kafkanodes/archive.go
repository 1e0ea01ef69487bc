//go:build linux && amd64

package kafkanodes

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/windtunnel/windtunnel/internal/run/lockstep"
	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
)

const trainingProperties = `node.id=1
process.roles=broker,controller
controller.quorum.voters=1@localhost:9093
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
log.dirs=` + lockstep.DiskDir + `
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
`

// speedOptions suit JVMs that take turns on one processor. Each turn begins with cold caches, which slow the interpreter most, and
// with no address translations, of which huge pages need few.
var speedOptions = []string{"-XX:CompileThresholdScaling=0.2", "-XX:+UseTransparentHugePages"}

// prepareRelease gives a release its archive of classes. The training runs in a machine with a fixed seed, so that an archive
// which is built again leads to the same runs.
func prepareRelease(ctx context.Context, kafka *kafkajvm.Installation, progress func(string)) (*release, error) {
	archive, err := kafka.ArchiveClasses(ctx, func() (classes []byte, err error) {
		progress("archiving the classes of Apache Kafka " + kafka.Version + ", once")
		const classList = "classes"
		node := kafkajvm.Formatting{ClusterID: process.ClusterID, Config: shared(propertiesFile)}
		files := []file{{hostsFile, []byte("127.0.0.1 localhost tool\n")}, {propertiesFile, []byte(trainingProperties)}}
		trainer := kafka.Trainer(node, shared(classList), jvmOptions...)
		err = runTool(lockstep.Config{Epoch: startOfTime}, trainer, files, func(dir *os.Root) error {
			classes, err = dir.ReadFile(classList)
			return err
		})
		return classes, err
	})
	if err != nil {
		return nil, fmt.Errorf("archive the classes of Kafka %s: %w", kafka.Version, err)
	}
	return &release{kafka, slices.Concat(jvmOptions, speedOptions, []string{archive})}, nil
}
