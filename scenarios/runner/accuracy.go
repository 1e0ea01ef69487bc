package runner

import "github.com/windtunnel/windtunnel/internal/scenario/accuracy"

// P99Error returns the factor by which Apache Kafka's p99 of the produce latency may be above a simulated one. It is at least 1,
// and covers 80% of the runs in docs/appendix/published.md.
func P99Error() float64 { return accuracy.Measured().P99.Bound }
