package main

import (
	"fmt"
	"math"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// figures are what the calibration compares of one run, simulated or on Kafka.
type figures struct {
	Verdict reports.Verdict
	// These are in seconds.
	ProduceGap, DeliveryDelay, WholeISR float64
	// These are counts.
	Errors, Redelivered, Lost, Duplicated, Reordered float64
}

func countVerdict(runs []figures, verdict reports.Verdict) (count int) {
	for i := range runs {
		if runs[i].Verdict == verdict {
			count++
		}
	}
	return count
}

func figuresOf(s *spec.Scenario, res *reports.Result) figures {
	f := figures{Verdict: res.Without(reports.ThresholdUnchecked).Verdict, DeliveryDelay: res.Latency.E2E.Whole.Max / 1000,
		WholeISR:    max(0, underReplicatedUntil(res)-lastHeal(s).Seconds()),
		Redelivered: float64(res.Records.Redelivered), Lost: float64(res.Records.Lost),
		Duplicated: float64(res.Records.Duplicated), Reordered: float64(res.Records.Reordered)}
	for _, u := range res.Unavailability {
		f.ProduceGap = max(f.ProduceGap, u.LongestSeconds)
	}
	for _, count := range res.ClientErrors {
		f.Errors += float64(count)
	}
	for _, seconds := range []*float64{&f.ProduceGap, &f.DeliveryDelay, &f.WholeISR} {
		*seconds = hundredths(*seconds)
	}
	return f
}

func hundredths(seconds float64) float64 { return math.Round(seconds*100) / 100 }

// lastHeal is when the last fault ends, or the last operation begins.
func lastHeal(s *spec.Scenario) (last time.Duration) {
	for i := range s.Timeline {
		last = max(last, s.Timeline[i].End())
	}
	return last
}

// underReplicatedUntil is the last moment at which a partition was under-replicated. A result
// has the exact end of the longest such time, and of later ones the second.
func underReplicatedUntil(res *reports.Result) (until float64) {
	for _, s := range res.Stalls {
		if s.What == reports.StallUnderReplicated {
			until = s.FromSeconds + s.LongestSeconds
		}
	}
	for _, p := range res.Series {
		if p.UnderReplicated > 0 {
			until = max(until, float64(p.Second))
		}
	}
	return until
}

// metric is one column of the table.
type metric struct {
	title   string
	seconds bool
	of      func(*figures) float64
}

var metrics = []metric{
	{"produce gap", true, func(f *figures) float64 { return f.ProduceGap }},
	{"delivery delay", true, func(f *figures) float64 { return f.DeliveryDelay }},
	{"whole ISR", true, func(f *figures) float64 { return f.WholeISR }},
	{"errors", false, func(f *figures) float64 { return f.Errors }},
	{"redelivered", false, func(f *figures) float64 { return f.Redelivered }},
	{"lost", false, func(f *figures) float64 { return f.Lost }},
	{"duplicated", false, func(f *figures) float64 { return f.Duplicated }},
	{"reordered", false, func(f *figures) float64 { return f.Reordered }},
}

// toleranceSeconds is how far Kafka's figure for a time may lie outside the simulator's range, however short the time is.
const toleranceSeconds = 1.0

// comparison is that of one metric.
type comparison struct {
	metric
	harness.Comparison
}

func (m metric) compare(measured figures, simulated []figures) comparison {
	var values []float64
	for i := range simulated {
		values = append(values, m.of(&simulated[i]))
	}
	return comparison{m, harness.Compare([]float64{m.of(&measured)}, values)}
}

// occurs reports whether either side has more than nothing. Two zeros prove nothing.
func (c comparison) occurs() bool {
	largest := max(c.Median, c.Most)
	return largest > 0 && (!c.seconds || largest > toleranceSeconds)
}

func (c comparison) agrees() bool {
	return c.WithinTolerance() || c.seconds && c.Distance() <= toleranceSeconds
}

// String lists the figures for a line of progress.
func (f *figures) String() string {
	text := string(f.Verdict)
	for _, m := range metrics {
		if value := m.of(f); value != 0 {
			text += ", " + m.title + " " + m.text(value)
		}
	}
	return text
}

func (m metric) heading() string {
	if m.seconds {
		return m.title + " (s)"
	}
	return m.title
}

func (m metric) text(value float64) string {
	if m.seconds {
		return fmt.Sprintf("%.1f", value)
	}
	return fmt.Sprint(value)
}

func (c comparison) rangeText() string {
	if least, most := c.text(c.Least), c.text(c.Most); least != most {
		return least + "–" + most
	}
	return c.text(c.Least)
}
