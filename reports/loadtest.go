package reports

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// LoadTest describes a run of k6 or bench against a cluster that Windtunnel does not control. Such a run has no seed, and
// its timeline comes from the cluster's metadata. It has faults only if simrun has run a timeline beside it.
type LoadTest struct {
	Tool       string `json:"tool"`
	Began      string `json:"began,omitempty"` // time 0, in RFC 3339
	Generators int    `json:"generators"`      // the processes whose measurements it has
	// Segment is set in the report of one k6 process that ran a part of the test.
	Segment            string  `json:"segment,omitempty"`
	AckedPerSecond     float64 `json:"acked_per_second"`
	DeliveredPerSecond float64 `json:"delivered_per_second"`
	// Unchecked names the figures that are 0 because nothing has measured them.
	Unchecked []string `json:"unchecked,omitempty"`
	// Phases is empty without faults.
	Phases []LoadPhase `json:"phases,omitempty"`
}

// What a load test may leave unchecked.
const (
	UncheckedLost       = "lost"
	UncheckedDuplicated = "duplicated"
	UncheckedReordered  = "reordered"
	UncheckedStalls     = "stalls"
	UncheckedReplicas   = "replicas"
)

// FileLoad has the measurements of a load test in the form that simrun merge joins.
const FileLoad = "load.json"

// RunName tells a run from others of its scenario.
func (r *Result) RunName() string {
	l := r.LoadTest
	if l == nil {
		return "seed " + SeedText(r.Seed)
	}
	name := l.Tool
	switch {
	case l.Segment != "":
		name += " segment " + l.Segment
	case l.Generators > 1:
		name += fmt.Sprintf(" in %d processes", l.Generators)
	}
	if r.Against != "" {
		name += " on " + r.Against
	}
	return name
}

// Throughput returns the records that were acknowledged and delivered in a second, while there were any.
func (r *Result) Throughput() (acked, delivered float64) {
	if l := r.LoadTest; l != nil {
		return l.AckedPerSecond, l.DeliveredPerSecond
	}
	rate := func(of func(SeriesPoint) int64) float64 {
		var records, first, last int64
		for _, p := range r.Series {
			if of(p) == 0 {
				continue
			}
			if records == 0 {
				first = p.Second
			}
			records, last = records+of(p), p.Second
		}
		return float64(records) / float64(last-first+1)
	}
	return rate(func(p SeriesPoint) int64 { return p.Acked }), rate(func(p SeriesPoint) int64 { return p.Delivered })
}

func (r *Result) isUnchecked(what string) bool {
	return r.LoadTest != nil && slices.Contains(r.LoadTest.Unchecked, what)
}

// counted spells a count of records with what happened to them, unless that was not checked.
func (r *Result) counted(records int64, what string) string {
	if r.isUnchecked(what) {
		return ""
	}
	return count(records) + " " + what
}

// hasLag and hasReplicas report whether the series has these figures.
func (r *Result) hasLag() bool { return !r.Real || r.LoadTest != nil && len(r.Groups) > 0 }

func (r *Result) hasReplicas() bool {
	return !r.Real || r.LoadTest != nil && !r.isUnchecked(UncheckedReplicas)
}

// lede says when a load test ran, and how fast.
func (l *LoadTest) lede(seconds float64) string {
	when := secondsText(seconds) + " of load"
	if l.Began != "" {
		when += " from " + l.Began
	}
	return join(when, l.rates())
}

func (l *LoadTest) rates() string {
	text := count(int64(l.AckedPerSecond+0.5)) + " acked/s"
	if l.DeliveredPerSecond > 0 {
		text = join(text, count(int64(l.DeliveredPerSecond+0.5))+" delivered/s")
	}
	return text
}

func (r *Result) replicaChanges() []string {
	if !r.hasReplicas() {
		return nil
	}
	return []string{plural.Of(int64(r.Elections), "leader election"),
		plural.Of(int64(r.ISRShrinks), "ISR shrink"), plural.Of(int64(r.ISRExpands), "ISR expansion")}
}

// loadTest adds the lines of a first screen that only a load test has.
func (s *screen) loadTest(r *Result) {
	facts := []string{r.LoadTest.rates()}
	if r.hasLag() {
		facts = append(facts, "peak lag "+count(r.PeakLagRecords))
	}
	var unread int64
	for _, g := range r.Groups {
		unread += g.Unread
	}
	errors := r.ProduceErrors + r.CallErrors
	s.Line("Load", glued(append(facts, unlessZero(&unread, "unread"), unlessZero(&errors, "errors"))...))
	if r.Elections+r.ISRShrinks+r.ISRExpands > 0 {
		s.Line("Cluster", glued(r.replicaChanges()...))
	}
}
