package main

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/scenario/accuracy"
)

// The bounds beyond which a row misses, as ratios of the simulator's figure to Kafka's.
func p50Holds(ratio float64) bool    { return ratio >= 0.6 && ratio <= 1.4 }
func p99Holds(ratio float64) bool    { return ratio >= 0.5 && ratio <= 2 }
func rateHolds(ratio float64) bool   { return ratio >= 0.75 && ratio <= 1.25 }
func rateTooHigh(ratio float64) bool { return ratio > 1.35 }

// errorsOf returns the error of the model in some rows.
func errorsOf(list []comparison) accuracy.Errors {
	var p50, p99, rate []float64
	for _, c := range list {
		switch {
		case c.Newer:
		case c.seeksHighestRate():
			rate = append(rate, c.Kafka.Rate/c.ours.Rate)
		default:
			p50, p99 = append(p50, c.Kafka.P50/c.ours.P50), append(p99, c.Kafka.P99/c.ours.P99)
		}
	}
	return accuracy.Errors{P50: accuracy.OfLatencies(p50), P99: accuracy.OfLatencies(p99), Rate: accuracy.OfRates(rate)}
}

// tables returns the generated part of the page.
func tables(list []comparison) string {
	var latencies, rates, newer strings.Builder
	var held struct{ p50, p99, both, rate, tooHigh int }
	for _, c := range list {
		if c.Newer {
			newer.WriteString(c.rateRow())
			continue
		}
		if c.seeksHighestRate() {
			ratio := c.ours.Rate / c.Kafka.Rate
			held.rate += count(rateHolds(ratio))
			held.tooHigh += count(rateTooHigh(ratio))
			rates.WriteString(c.rateRow())
			continue
		}
		p50, p99 := c.ours.P50/c.Kafka.P50, c.ours.P99/c.Kafka.P99
		held.p50 += count(p50Holds(p50))
		held.p99 += count(p99Holds(p99))
		held.both += count(p50Holds(p50) && p99Holds(p99))
		fmt.Fprintf(&latencies, "| `%s` | %s | %s | %s%s | %s | %s |\n",
			c.Name, c.setUp(), c.Kafka.latencyText(), c.ours.latencyText(), c.shortfall(), ratioText(p50, p50Holds), ratioText(p99, p99Holds))
	}
	e := errorsOf(list)
	return fmt.Sprintf(tablesText, latencies.String(), held.p50, e.P50.Rows, held.p99, held.both,
		rates.String(), held.rate, e.Rate.Rows, held.tooHigh, newer.String(), errorText(e.P50), errorText(e.P99), errorText(e.Rate))
}

func (c *comparison) rateRow() string {
	return fmt.Sprintf("| `%s` | %s | %d | %.0f | %.0f | %s |\n",
		c.Name, c.setUp(), c.Offered/1000, c.Kafka.Rate/1000, c.ours.Rate/1000, ratioText(c.ours.Rate/c.Kafka.Rate, rateHolds))
}

const tablesText = `
## Publish latency at 200,000 records a second

| row | set-up | Kafka: p50 / p99 / p99.9, ms | simulated | ratio of p50 | ratio of p99 |
|---|---|---|---|---|---|
%s
The p50 is within 40 %% in %d of %d rows, and the p99 within a factor of two in %d. Both hold in %d of them.

## The highest rate, in thousands of records a second

| row | set-up | offered | Kafka | simulated | ratio |
|---|---|---|---|---|---|
%s
The rate is within 25 %% in %d of %d rows. It is more than 35 %% too high in %d of them.

## Apache Kafka 3.4, in thousands of records a second

| row | set-up | offered | Kafka | simulated | ratio |
|---|---|---|---|---|---|
%s
## The error of the model

In this table, a ratio is Kafka's figure divided by the simulated figure. So multiply a simulated figure by the ratio to estimate Kafka's.
The last two columns look only at errors on the optimistic side: a simulated latency that is too low, or a rate that is too high.

| figure | median | 80 %% of the rows are within | worst |
|---|---|---|---|
| p50 | %s |
| p99 | %s |
| highest rate | %s |

`

func count(holds bool) int {
	if holds {
		return 1
	}
	return 0
}

func (r *row) setUp() string {
	if r.isInCloud() {
		return r.Title
	}
	parts := []string{r.Source, "acks=" + r.Acks}
	add := func(applies bool, text string) {
		if applies {
			parts = append(parts, text)
		}
	}
	add(r.Fsync, "fsync")
	add(r.Partitions == 1, "1 partition")
	add(r.Partitions > 100, fmt.Sprintf("%d partitions", r.Partitions))
	add(r.Groups > 1, fmt.Sprintf("%d groups", r.Groups))
	add(r.Clients == 1, "1 producer")
	add(r.Keyed, fmt.Sprintf("%d producers with keys", r.Clients))
	add(r.Backlog, "backlog")
	return strings.Join(parts, ", ")
}

func (f figures) latencyText() string {
	var parts []string
	for _, millis := range []float64{f.P50, f.P99, f.P999} {
		parts = append(parts, strconv.FormatFloat(millis, 'f', count(millis < 100), 64))
	}
	return strings.Join(parts, " / ")
}

// shortfall says so if the simulated cluster did not take a fixed rate.
func (c *comparison) shortfall() string {
	if c.ours.Rate >= 0.97*float64(c.Offered) {
		return ""
	}
	return fmt.Sprintf(", at only %.0f,000 a second", c.ours.Rate/1000)
}

func ratioText(ratio float64, holds func(float64) bool) string {
	if holds(ratio) {
		return fmt.Sprintf("%.2f", ratio)
	}
	return fmt.Sprintf("**%.2f**", ratio)
}

func errorText(e accuracy.Error) string {
	return fmt.Sprintf("%.2f | %.2f | %.2f", e.Median, e.Bound, e.Worst)
}
