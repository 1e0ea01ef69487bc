// Package accuracy holds how far the simulator's latency and throughput were from published runs of Apache Kafka.
// `make published` writes accuracy.json, and docs/appendix/published.md has the rows.
package accuracy

import (
	_ "embed"
	"encoding/json"
	"math"
	"slices"
	"sync"
)

//go:embed accuracy.json
var measuredJSON []byte

// Errors is the measured error of each kind of figure.
type Errors struct {
	P50  Error `json:"p50"`  // of the publish latency
	P99  Error `json:"p99"`  // of the publish latency
	Rate Error `json:"rate"` // the highest rate that a cluster acknowledges
}

// Error compares some rows, by the ratio of Kafka's figure to the simulator's. The simulator is too kind where the ratio of a
// latency is above 1, and where the ratio of a rate is below 1.
type Error struct {
	// Rows is 0 if nothing has been measured. The ratios are then 1.
	Rows   int     `json:"rows"`
	Median float64 `json:"median"`
	// Bound is the ratio that 80 % of the rows do not pass in the kind direction, and Worst is the ratio that no row passes.
	// Both are at least 1 for a latency, and at most 1 for a rate. A simulated figure times Bound is a cautious figure for Kafka.
	Bound float64 `json:"bound"`
	Worst float64 `json:"worst"`
}

// Measured returns the errors of the last run of `make published`.
func Measured() Errors { return measured() }

var measured = sync.OnceValue(func() (e Errors) {
	if err := json.Unmarshal(measuredJSON, &e); err != nil {
		panic("accuracy.json: " + err.Error())
	}
	return e
})

// OfLatencies summarizes the ratios of Kafka's latencies to the simulator's.
func OfLatencies(ratios []float64) Error {
	e := summarize(slices.Sorted(slices.Values(ratios)))
	e.Bound, e.Worst = max(e.Bound, 1), max(e.Worst, 1)
	return e
}

// OfRates summarizes the ratios of Kafka's rates to the simulator's.
func OfRates(ratios []float64) Error {
	sorted := slices.Sorted(slices.Values(ratios))
	slices.Reverse(sorted)
	e := summarize(sorted)
	e.Bound, e.Worst = min(e.Bound, 1), min(e.Worst, 1)
	return e
}

// summarize takes ratios in the order from the harshest row to the kindest.
func summarize(ratios []float64) Error {
	n := len(ratios)
	if n == 0 {
		return Error{Median: 1, Bound: 1, Worst: 1}
	}
	round := func(ratio float64) float64 { return math.Round(100*ratio) / 100 }
	covered := (4*n + 4) / 5 // 80 %, rounded up
	return Error{Rows: n, Median: round((ratios[(n-1)/2] + ratios[n/2]) / 2), Bound: round(ratios[covered-1]), Worst: round(ratios[n-1])}
}
