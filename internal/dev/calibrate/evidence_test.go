package main

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: a match needs an anomaly on Kafka and a narrow range, and an anomaly that only one side has is a miss.
func TestOutcome(t *testing.T) {
	for figures, want := range map[[3]float64]outcome{
		{0, 0, 0}: nothingHappened, {0, 0, 9}: nothingHappened, {0, 1, 9}: outOfRange, {1, 0, 0}: outOfRange,
		{75, 100, 200}: matches, {74, 100, 200}: outOfRange, {250, 100, 200}: matches, {251, 100, 200}: outOfRange,
		{150, 100, 201}: inWideRange, {2, 1, 3}: matches,
	} {
		c := comparison{anomalies[0], harness.Compare(figures[:1], figures[1:])}
		if got := c.outcome(isCountClose(c)); got != want {
			t.Errorf("%v: got %d, want %d", figures, got, want)
		}
	}
}

func TestDrawnAnomaliesLoad(t *testing.T) {
	for number := range 60 {
		_, text := drawAnomaly(7, number)
		scenariotest.Parse(t, text)
	}
}
