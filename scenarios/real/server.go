package real

import (
	"context"
	"os/exec"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
)

// server is the program that a cluster's nodes run: brokerd or Apache Kafka.
type server interface {
	// properties returns the lines that a node needs besides those that both programs take.
	properties(s *scenarios.Scenario, one *node) []string
	// escape prepares a line for the properties file.
	escape(line string) string
	// format prepares the nodes' log directories, once their files are written.
	format(ctx context.Context, nodes []*node) error
	// command returns the next process of a node. The caller holds the node's lock.
	command(one *node) *exec.Cmd
	// readyTime is how long a cluster of so many nodes may take to start.
	readyTime(nodes int) time.Duration
	// lastWords picks the line of a log that best explains a failure.
	lastWords(log string) string
}

func serverOf(o *Options) server {
	if o.Kafka != nil {
		return kafkaServer{o.Kafka}
	}
	return brokerdServer(o.Brokerd)
}

// brokerdServer is the path of brokerd.
type brokerdServer string

func (brokerdServer) properties(s *scenarios.Scenario, _ *node) []string {
	if s.BehavesAsKafka() {
		return []string{"windtunnel.behavior=apache-kafka"}
	}
	return nil // brokerd's default
}
func (brokerdServer) escape(line string) string             { return line }
func (brokerdServer) format(context.Context, []*node) error { return nil }
func (brokerdServer) readyTime(int) time.Duration           { return readyTime }

func (b brokerdServer) command(one *node) *exec.Cmd {
	return exec.Command(string(b), "--config", one.config, "--cluster-id", clusterID)
}

func (brokerdServer) lastWords(log string) string {
	log = strings.TrimSpace(log)
	return log[strings.LastIndexByte(log, '\n')+1:]
}
