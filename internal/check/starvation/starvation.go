// Package starvation measures how long the processes of a real run waited for a processor. One machine plays a whole
// cluster, and other work may compete with it. Package verdict decides what the delays can have changed.
package starvation

import (
	"cmp"
	"slices"
	"time"
)

// Report is the delays of one run. Times are the scenario's.
type Report struct {
	Measured time.Duration // from time zero
	Delays   []Delay
	// Jitter is the longest of the delays that are too short for the list. Those do not add up: a process that waits for a
	// moment at every request keeps up all the same.
	Jitter time.Duration
}

// Delay is time in which a process had work and no processor.
type Delay struct {
	Process  string
	From, To time.Duration
	// Standstill is how long it waited in one piece, and so could not send a heartbeat.
	Standstill time.Duration
}

// DelayMin is the shortest wait that is a Delay.
const DelayMin = 200 * time.Millisecond

// Lost is how much of a span any process was delayed.
func (r *Report) Lost(from, to time.Duration) (lost time.Duration) {
	for _, d := range slices.SortedFunc(slices.Values(r.Delays), func(a, b Delay) int { return cmp.Compare(a.From, b.From) }) {
		if begin, end := max(from, d.From), min(to, d.To); begin < end {
			lost += end - begin
			from = end
		}
	}
	return lost
}

// Longest is the delay with the longest standstill; the zero Delay if there is none.
func (r *Report) Longest() (longest Delay) {
	for _, d := range r.Delays {
		if d.Standstill > longest.Standstill {
			longest = d
		}
	}
	return longest
}
