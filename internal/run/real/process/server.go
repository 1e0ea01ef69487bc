package process

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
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
	if one.Controller && s.HasDynamicQuorum() { // the other controllers must reach it through its proxy
		lines = append(lines, "advertised.listeners=CONTROLLER://"+one.Address)
	}
	if b.PlacementSeed != 0 {
		lines = append(lines, fmt.Sprint("windtunnel.placement.seed=", b.PlacementSeed))
	}
	if b.Program {
		lines = append(lines, internalTopicDefaults(s, one)...)
	}
	return lines
}

func internalTopicDefaults(s *plan.Cluster, one *Node) (lines []string) {
	for _, kv := range s.InternalTopicDefaults(&one.Machine) {
		lines = append(lines, kv.Name+"="+kv.Value)
	}
	return lines
}

func (Brokerd) escape(line string) string             { return line }
func (Brokerd) format(context.Context, []*Node) error { return nil }
func (Brokerd) readyTime(int) time.Duration           { return readyTime }

func (b Brokerd) command(one *Node) *exec.Cmd {
	id := []byte(ClusterID)
	id[0] += byte(b.Cluster)
	cmd := exec.Command(b.Path, slices.Concat(b.Args, []string{"--config", one.config, "--cluster-id", string(id)}, one.quorumFlags())...)
	cmd.Env = append(cmd.Environ(), "BROKERD_DISPOSABLE_DATA=true") // faults replace disks and restore backups on purpose
	return cmd
}

func (Brokerd) lastWords(log string) string {
	log = strings.TrimSpace(log)
	return log[strings.LastIndexByte(log, '\n')+1:]
}
