//go:build linux

package window

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

const (
	page = "internal/dev/calibration/window.md"
	// ratioMax is the most that the simulated rate may be of Kafka's. A busy machine lengthens the real round trip a little.
	ratioMax = 1.1
)

func compare() error {
	stored, err := harness.Read[storedRun](record)
	if err != nil {
		return err
	}
	var misses error
	table := "| follower's receive buffer | MTU | round trip | Apache Kafka, MB/s | simulated | ratio |\n|---|--:|--:|--:|--:|--:|\n"
	for _, s := range setups {
		for _, p := range slices.Concat(ethernetPaths, jumboPaths) {
			rates, texts := ratesIn(stored, s, p)
			if len(rates) == 0 {
				return fmt.Errorf("%s has no complete run on Kafka with %+v", s.name, p)
			}
			simulated, err := simulate(s, p)
			if err != nil {
				return err
			}
			ratio := simulated / harness.Median(rates)
			table += fmt.Sprintf("| %s | %d | %d ms | %s | %.2f | %.2f |\n",
				s.title, p.MTU, p.RoundTripMillis, strings.Join(texts, ", "), simulated/1e6, ratio)
			if ratio > ratioMax {
				misses = errors.Join(misses, fmt.Errorf("%s with %+v: the simulator carries %.2f times as much as Kafka", s.name, p, ratio))
			}
		}
	}
	fmt.Print(table)
	return errors.Join(harness.WritePage(page, "calibrate-window", table), misses)
}

// ratesIn returns the rates of the complete runs, and a text for each run.
func ratesIn(stored []storedRun, s setup, p path) (rates []int64, texts []string) {
	for _, run := range stored {
		switch {
		case run.Setup != s.name || run.path != p:
		case run.Error != "":
			texts = append(texts, "failed")
		default:
			rates, texts = append(rates, run.BytesPerSecond), append(texts, fmt.Sprintf("%.2f", float64(run.BytesPerSecond)/1e6))
		}
	}
	return rates, texts
}

// scenarioText keeps the follower in the ISR, because the samples count the lag of those followers only.
const scenarioText = `name: window
duration: 250s
cluster:
  release: "%s"
  zones: [near, far]
  controllers: { nodes: [near] }
  brokers:
    nodes: [near, far]
    config: { replica.socket.receive.buffer.bytes: %d, replica.lag.time.max.ms: 10m, offsets.topic.replication.factor: 1 }
  network: { cross_zone: %s }
topics: { events: { partitions: 1, replication.factor: 2, replicas: [[1, 2]] } }
workload:
  producers:
    - { name: writer, zone: near, topic: events, rate: 50MB/s, for: 4s, message_size: %dB, config: { acks: 1, batch.size: %d } }
`

// simulate returns the bytes a second by which the simulated follower catches up.
func simulate(s setup, p path) (float64, error) {
	const from, to = 6, 246 // seconds
	scenario, err := spec.Load(fmt.Appendf(nil, scenarioText, release, s.receiveBytes, p.latency(), recordBytes, batchBytes), s.name)
	if err != nil {
		return 0, err
	}
	out, err := runner.Run(scenario, runner.Options{Seed: 1, Watch: func(samples []runner.Sample) bool { return len(samples) <= to }})
	if err != nil {
		return 0, err
	}
	samples := out.Watched.Samples
	if len(samples) <= to || samples[to].FollowerBytes == 0 {
		return 0, fmt.Errorf("the simulated backlog of %s did not last for %d s", s.name, to)
	}
	return float64(samples[from].FollowerBytes-samples[to].FollowerBytes) / (to - from), nil
}
