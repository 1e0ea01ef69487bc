package main

import (
	"slices"

	"github.com/windtunnel/windtunnel/scenarios/real"
)

// The rule that excludes a run looks only at the machine, never at a figure or a verdict. method.md states it.
const (
	waitedShareMax       = 0.25
	standstillSecondsMax = 1.0
	// runsMin is how many runs that count a scenario needs.
	runsMin = 3
)

// delays is how long the processes of a run waited for a processor.
type delays struct {
	Measured   float64 `json:"measured_seconds"`
	Waited     float64 `json:"waited_seconds"`
	Standstill float64 `json:"standstill_seconds"`
}

// include keeps the worse of two measurements of one cluster.
func (d *delays) include(m real.Delays) {
	if d.Measured == 0 || m.Waited.Seconds()/m.Measured.Seconds() > d.Waited/d.Measured {
		d.Measured, d.Waited = hundredths(m.Measured.Seconds()), hundredths(m.Waited.Seconds())
	}
	d.Standstill = max(d.Standstill, hundredths(m.Standstill.Seconds()))
}

// excluded reports whether the machine was too busy. A run without a measurement of that counts.
func (r *kafkaRun) excluded() bool {
	d := r.Delays
	return d != nil && (d.Waited > waitedShareMax*d.Measured || d.Standstill > standstillSecondsMax)
}

// counted returns the runs that are not excluded.
func counted(runs []kafkaRun) []kafkaRun {
	return slices.DeleteFunc(slices.Clone(runs), func(r kafkaRun) bool { return r.excluded() })
}
