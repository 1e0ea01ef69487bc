package process

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Server is the program that a cluster's nodes run: brokerd or Apache Kafka.
type Server interface {
	// properties returns the lines that a node needs besides those that both programs take.
	properties(s *plan.Cluster, one *Node) []string
	// escape prepares a line for the properties file.
	escape(line string) string
	// format prepares the nodes' log directories, once their files are written.
	format(ctx context.Context, nodes []*Node) error
	// command returns the next process of a node. The caller holds the node's lock.
	command(one *Node) *exec.Cmd
	// readyTime is how long a cluster of so many nodes may take to start.
	readyTime(nodes int) time.Duration
	// lastWords picks the line of a log that best explains a failure.
	lastWords(log string) string
}

// readyTime is how long a cluster of brokerd may take to start.
const readyTime = 60 * time.Second

// Brokerd runs the nodes of a cluster as brokerd.
type Brokerd struct {
	Path    string
	Args    []string // before a node's own
	Program bool     // the user's program runs
	// PlacementSeed decides where replicas are placed, unless it is 0.
	PlacementSeed int64
	// Cluster is the number of the cluster among several, each of which has its own id.
	Cluster int
}

func (b Brokerd) properties(s *plan.Cluster, one *Node) (lines []string) {
	if s.BehavesAsKafka() {
		lines = append(lines, "windtunnel.behavior=apache-kafka")
	}
	if b.PlacementSeed != 0 {
		lines = append(lines, fmt.Sprint("windtunnel.placement.seed=", b.PlacementSeed))
	}
	if b.Program {
		lines = append(lines, internalTopicDefaults(s, one)...)
	}
	return lines
}

// internalTopicDefaults fits the internal topics to a cluster of one or two brokers. The loader cannot know that the
// program has groups or transactions, which would wait forever for three replicas.
func internalTopicDefaults(s *plan.Cluster, one *Node) (lines []string) {
	brokers := len(slices.DeleteFunc(slices.Clone(s.Nodes), func(n plan.Node) bool { return n.Controller || n.AddedBy > 0 }))
	if brokers >= 3 {
		return nil
	}
	for _, name := range []string{"offsets.topic.replication.factor", "transaction.state.log.replication.factor", "transaction.state.log.min.isr",
		"share.coordinator.state.topic.replication.factor", "share.coordinator.state.topic.min.isr"} {
		value := brokers
		if strings.HasSuffix(name, "min.isr") {
			value = 1
		}
		if !slices.ContainsFunc(one.Machine.Config, func(kv spec.KV) bool { return kv.Name == name }) {
			lines = append(lines, fmt.Sprintf("%s=%d", name, value))
		}
	}
	return lines
}

func (Brokerd) escape(line string) string             { return line }
func (Brokerd) format(context.Context, []*Node) error { return nil }
func (Brokerd) readyTime(int) time.Duration           { return readyTime }

func (b Brokerd) command(one *Node) *exec.Cmd {
	id := []byte(clusterID)
	id[0] += byte(b.Cluster)
	cmd := exec.Command(b.Path, append(slices.Clip(b.Args), "--config", one.config, "--cluster-id", string(id))...)
	cmd.Env = append(cmd.Environ(), "BROKERD_DISPOSABLE_DATA=true") // faults replace disks and restore backups on purpose
	return cmd
}

func (Brokerd) lastWords(log string) string {
	log = strings.TrimSpace(log)
	return log[strings.LastIndexByte(log, '\n')+1:]
}
