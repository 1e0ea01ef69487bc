package tiering

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

const (
	page      = "internal/dev/calibration/tiering.md"
	tolerance = 0.25
	seeds     = 5
)

var comparedFigures = []struct {
	title string
	bytes func(figures) int64
}{
	{"copied by the empty broker", func(f figures) int64 { return f.Copied }},
	{"growth in the outage", func(f figures) int64 { return f.AfterOutage - f.BeforeOutage }},
}

func compare() error {
	stored, err := harness.Read[storedRun](record)
	if err != nil {
		return err
	}
	var misses error
	table := "| set-up | figure | Apache Kafka, MB | simulated | error |\n|---|---|--:|--:|--:|\n"
	for _, s := range setups {
		simulated := make([]storedRun, seeds)
		for i := range simulated {
			if simulated[i].figures, err = simulate(s, uint64(i+1)); err != nil {
				return fmt.Errorf("simulate %s: %w", s.name, err)
			}
		}
		runs := slices.DeleteFunc(slices.Clone(stored), func(run storedRun) bool { return run.Definition != s.definition() })
		for _, figure := range comparedFigures {
			kafka, texts := valuesOf(runs, figure.bytes)
			ours, _ := valuesOf(simulated, figure.bytes)
			if len(kafka) == 0 {
				return fmt.Errorf("%s has no complete run on Kafka", s.name)
			}
			off := harness.Median(ours)/harness.Median(kafka) - 1
			table += fmt.Sprintf("| %s | %s | %s | %.1f | %+.0f %% |\n",
				s.title, figure.title, strings.Join(texts, ", "), harness.Median(ours)/1e6, 100*off)
			if math.Abs(off) > tolerance {
				misses = errors.Join(misses, fmt.Errorf("%s, %s: the simulator is off by %+.0f %%", s.name, figure.title, 100*off))
			}
		}
	}
	fmt.Print(table)
	return errors.Join(harness.WritePage(page, "calibrate-tiering", table), misses)
}

// valuesOf returns a figure of the complete runs, and a text for each run.
func valuesOf(runs []storedRun, bytes func(figures) int64) (values []int64, texts []string) {
	for _, run := range runs {
		if run.Error != "" {
			texts = append(texts, "failed")
			continue
		}
		values, texts = append(values, bytes(run.figures)), append(texts, fmt.Sprintf("%.1f", float64(bytes(run.figures))/1e6))
	}
	return values, texts
}

const (
	follower     = 2
	scenarioText = `name: tiering
duration: 10m
cluster:
  release: "4.4"
  zones: [a]
  controllers: { nodes: [a] }
  brokers: { nodes: [a, a], config: %s }
topics:
  events: { partitions: %d, replication.factor: 2, replicas: %s, config: %s }
workload:
  producers:
    - { name: writer, client: franz-go, topic: events, rate: %d/s, message_size: %dB, config: { compression.type: none } }
timeline:
  - { at: 0s, for: %s, fault: kill, target: { node: broker-2 } }
  - { at: 1s, fault: disk, target: { node: broker-2 }, lose: true }
  - { at: %ds, for: %s, fault: object_store, effect: outage }
`
)

// simulate runs a seed twice, because the time of the outage depends on when the follower has joined.
func simulate(s setup, seed uint64) (figures, error) {
	const lateOutage = 300 // seconds
	hasJoined := func(samples []runner.Sample) bool {
		return len(samples) > seconds(fillTime) && samples[len(samples)-1].UnderReplicated == 0
	}
	samples, err := runUntil(s.scenario(lateOutage), seed, hasJoined)
	if err != nil {
		return figures{}, err
	}
	joined := len(samples) - 1
	start, end := joined+seconds(settleTime), joined+seconds(settleTime+outageTime)
	samples, err = runUntil(s.scenario(start), seed, func(samples []runner.Sample) bool { return len(samples) > end })
	if err != nil {
		return figures{}, err
	}
	return figures{samples[joined].DiskBytes[follower], samples[start].DiskBytes[follower], samples[end].DiskBytes[follower]}, nil
}

func seconds(d time.Duration) int { return int(d / time.Second) }

// scenario gives __remote_log_metadata two replicas, so that the leader has one, as it does on Kafka.
func (s setup) scenario(outageSecond int) []byte {
	brokerConfig, _ := json.Marshal(s.brokerProperties(2)) // strings and numbers can always be encoded
	topicConfig, _ := json.Marshal(s.topicProperties())
	replicas, _ := json.Marshal(slices.Repeat([][]int{{1, follower}}, s.partitions))
	return fmt.Appendf(nil, scenarioText, brokerConfig, s.partitions, replicas, topicConfig,
		s.recordsPerSecond, recordBytes, fillTime, outageSecond, outageTime)
}

func runUntil(text []byte, seed uint64, isDone func([]runner.Sample) bool) ([]runner.Sample, error) {
	scenario, err := spec.Load(text, "tiering")
	if err != nil {
		return nil, err
	}
	out, err := runner.Run(scenario, runner.Options{Seed: seed, Watch: func(samples []runner.Sample) bool { return !isDone(samples) }})
	if err != nil {
		return nil, err
	}
	if !out.Watched.Ended {
		return nil, errors.New("the run has ended before the measurement")
	}
	return out.Watched.Samples, nil
}
