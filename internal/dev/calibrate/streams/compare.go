package streams

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// figures are in seconds.
type figures struct {
	// Stops is the time from the event to the last record before the first stall.
	Stops float64 `json:"stops"`
	// Resumes is the time from the end of the outage to the end of that stall; nil if the stall has no end.
	Resumes *float64 `json:"resumes,omitempty"`
	Failure string   `json:"failure,omitempty"` // that has ended the application
}

// figuresOf takes the times at which records were processed, and the end of the outage. All count from the event.
func figuresOf(times []float64, healed float64, failure string) figures {
	const stallMin = 20
	f := figures{Failure: failure}
	for _, at := range times {
		if at-f.Stops >= stallMin {
			f.Resumes = new(math.Round(10*(at-healed)) / 10)
			break
		}
		f.Stops = max(0, math.Round(10*at)/10)
	}
	return f
}

const (
	eventAt = 40
	// An application that has failed stays down, as the measured one does.
	scenarioText = `name: %s
duration: 230s
cluster:
  zones: 1
  controllers: 1
  brokers: { count: 2, start_time: 1ms, config: { offsets.topic.num.partitions: 1, offsets.topic.replication.factor: 1 } }
  offsets_replicas: [[1]]
topics:
  input: { partitions: 1, replication.factor: 1, replicas: [[1]] }
  app-changelog: { partitions: 1, replication.factor: 1, replicas: [[2]] }
workload:
  producers: [{ name: source, topic: input, rate: 4/s }]
  consumers: [{ name: app, client: kafka-streams, group: app, topic: input, state: 1kB, restart_backoff: 5m, config: { %s } }]
timeline:
  - { at: %ds, %s }
`
)

func (s setup) simulate(ctx context.Context, seeds int) (all []figures, err error) {
	text := fmt.Sprintf(scenarioText, s.name, strings.ReplaceAll(s.properties, "=", ": "), eventAt, s.event)
	scenario, err := spec.Load([]byte(text), s.name)
	if err != nil {
		return nil, err
	}
	err = harness.Simulate(ctx, scenario, seeds, func(r *reports.Result) error {
		var times []float64
		for _, point := range r.Series {
			if at := float64(point.Second - eventAt); point.Delivered > 0 && at < (outage+recovery).Seconds() {
				times = append(times, at)
			}
		}
		failure := ""
		if len(r.Halts) > 0 {
			failure = r.Halts[0].Why
		}
		all = append(all, figuresOf(times, outage.Seconds(), failure))
		return nil
	})
	return all, err
}

// compareAll returns a Markdown table, and an error for each figure that is more than 20 % and 2 s from the simulated range.
func compareAll(ctx context.Context, log harness.Log, seeds int) (table string, missed error) {
	stored, err := harness.Read[kafkaRun](log)
	if err != nil {
		return "", err
	}
	table = "| set-up | figure | Kafka Streams | simulated |\n|---|---|---|---|\n"
	for _, s := range setups {
		var measured []figures
		for _, run := range lists.Filter(stored, func(r kafkaRun) bool { return r.Setup == s.name }) {
			measured = append(measured, run.figures)
		}
		simulated, err := s.simulate(ctx, seeds)
		if err != nil {
			return table, err
		}
		for _, m := range metrics {
			kafka, ours := m.values(measured), m.values(simulated)
			if len(kafka)+len(ours) > 0 {
				table += fmt.Sprintf("| %s | %s | %v | %v |\n", s.name, m.name, kafka, slices.Compact(slices.Clone(ours)))
			}
			if !m.agrees(kafka, ours) {
				missed = errors.Join(missed, fmt.Errorf("%s, %s: out of tolerance, or not measured", s.name, m.name))
			}
		}
	}
	return table, missed
}

type metric struct {
	name  string
	slack float64
	value func(figures) *float64
}

var metrics = []metric{
	{"stops after (s)", 2, func(f figures) *float64 { return &f.Stops }},
	{"resumes after the outage (s)", 2, func(f figures) *float64 { return f.Resumes }},
	{"exits", 0, func(f figures) *float64 { return new(float64(min(len(f.Failure), 1))) }},
}

func (m metric) values(all []figures) (values []float64) {
	for _, f := range all {
		if value := m.value(f); value != nil {
			values = append(values, *value)
		}
	}
	slices.Sort(values)
	return values
}

func (m metric) agrees(kafka, simulated []float64) bool {
	if len(kafka) == 0 || len(simulated) == 0 {
		return len(kafka) == len(simulated)
	}
	c := harness.Compare(kafka, simulated)
	return c.WithinTolerance() || c.Distance() <= m.slack
}
