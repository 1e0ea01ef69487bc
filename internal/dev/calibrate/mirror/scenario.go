package mirror

import (
	"bytes"
	_ "embed"
	"fmt"
	"slices"
	"text/template"
	"time"
)

//go:embed scenario.yaml.tmpl
var scenarioText string

var scenarioTemplate = template.Must(template.New("scenario").Parse(scenarioText))

// catchUpTime lets the simulated group join the target and read it to the end.
const catchUpTime = time.Minute

// scenarioOf renders a set-up as a scenario. The worker's start time depends on the machine, so it comes from the set-up's runs on Kafka.
func scenarioOf(s setup, runs []kafkaRun) ([]byte, error) {
	values := struct {
		setup
		FailOverAt, Duration time.Duration
		RecordBytes          int
		StartTime            string
	}{
		setup:       s,
		FailOverAt:  s.KillAt + failOverAfter,
		Duration:    s.KillAt + failOverAfter + catchUpTime,
		RecordBytes: recordBytes,
		StartTime:   observedStartTime(runs),
	}
	var text bytes.Buffer
	if err := scenarioTemplate.Execute(&text, values); err != nil {
		return nil, fmt.Errorf("render the scenario of %s: %w", s.Name, err)
	}
	return text.Bytes(), nil
}

// observedStartTime returns a range such as 6500ms..8000ms, or "" if no run restarted its worker.
func observedStartTime(runs []kafkaRun) string {
	var milliseconds []float64
	for _, r := range runs {
		if r.Observed.RestartToTask > 0 {
			milliseconds = append(milliseconds, 1000*r.Observed.RestartToTask)
		}
	}
	if len(milliseconds) == 0 {
		return ""
	}
	return fmt.Sprintf("%.0fms..%.0fms", slices.Min(milliseconds), slices.Max(milliseconds))
}

func printScenarios(chosen []setup, stored []kafkaRun) error {
	for _, s := range chosen {
		text, err := scenarioOf(s, runsOf(s, stored))
		if err != nil {
			return err
		}
		fmt.Printf("---\n%s", text)
	}
	return nil
}
