package real

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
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

// kafkaServer runs the nodes of a cluster as JVMs.
type kafkaServer struct{ *Kafka }

func (kafkaServer) properties(s *scenarios.Scenario, one *node) (lines []string) {
	if one.Controller {
		// The quorum's responses name the leader's endpoint (KIP-853), which must be the proxy.
		lines = append(lines, "advertised.listeners=CONTROLLER://"+one.address)
	}
	if flush := s.Cluster.Disks.Flush; flush.Mode != scenarios.FlushOS {
		lines = append(lines, fmt.Sprintf("log.flush.interval.messages=%d", max(1, flush.Every)))
	}
	return lines
}

func (kafkaServer) escape(line string) string { return kafkajvm.EscapeProperty(line) }

func (k kafkaServer) format(ctx context.Context, nodes []*node) error {
	var configs []string
	for _, n := range nodes {
		configs = append(configs, n.config)
	}
	return k.jvm.Format(ctx, clusterID, configs)
}

func (k kafkaServer) command(one *node) *exec.Cmd { return k.jvm.Node(one.config, one.boots > 0) }

// kafkaStartTime is what one JVM may add to the start of a cluster on a busy machine.
const kafkaStartTime = 20 * time.Second

func (kafkaServer) readyTime(nodes int) time.Duration {
	return readyTime + time.Duration(nodes)*kafkaStartTime
}

func (kafkaServer) lastWords(log string) string { return kafkajvm.LastError(log) }

// kafkaClientID matches the client ids of Kafka's nodes: "2" on the channels to the
// controller, "raft-client-2", "broker-2-fetcher-0", "broker-2-txn-marker-sender", and
// "AddPartitionsManager-client-2" and the like.
var kafkaClientID = regexp.MustCompile(`^(?:(\d+)|broker-(\d+)-.+|[A-Za-z]+-client-(\d+))$`)

// kafkaParty returns the party of the node that uses a client id, or "" if no node does.
func kafkaParty(clientID string) string {
	if m := kafkaClientID.FindStringSubmatch(clientID); m != nil {
		return "broker-" + strings.Join(m[1:], "")
	}
	return ""
}

// kafkaFailures lists what has made a run on Kafka less than its scenario asks for.
func (w *workload) kafkaFailures() (failures []string) {
	if err := w.java.err(); err != nil {
		failures = append(failures, err.Error())
	}
	w.net.mu.Lock()
	defer w.net.mu.Unlock()
	if len(w.net.unknown) > 0 {
		failures = append(failures, fmt.Sprintf("the proxies do not know the client ids %q, so no network fault applied to their connections", w.net.unknown))
	}
	return failures
}

// distanceMin is the least latency that the proxies add. Loopback, a proxy and the
// scheduler already take about as long.
const distanceMin = 2 * time.Millisecond

// applyDistances gives each pair of zones the link of cluster.network, for the whole run.
func (f *faults) applyDistances() {
	c := &f.scenario.Cluster
	for _, from := range c.Zones {
		for _, to := range c.Zones {
			link := linkBetween(&c.Network, from, to)
			w := &impairment{latency: link.Latency, jitter: link.Jitter, loss: link.Loss, bandwidth: link.Bandwidth}
			for _, d := range link.Delays {
				w.latency += d / time.Duration(len(link.Delays))
			}
			if link.P99 > 0 || len(link.Delays) > 0 {
				f.note("A link with p99 has its median latency here, and one with measured delays has their mean.")
			}
			if w.latency+w.jitter < distanceMin {
				w.latency, w.jitter = 0, 0
			} else {
				f.note("The proxies add the latency of links, but they end TCP, so socket buffers do not limit the throughput over a distance.")
			}
			f.cluster.net.impair(between(f.parties([]string{from}), f.parties([]string{to}), "from"), w)
		}
	}
}

func linkBetween(n *scenarios.Network, a, b string) *scenarios.Link {
	for i := range n.Links {
		if ends := n.Links[i].Between; ends[0] == a && ends[1] == b || ends[0] == b && ends[1] == a {
			return &n.Links[i].Link
		}
	}
	if a == b {
		return &n.SameZone
	}
	return &n.CrossZone
}
