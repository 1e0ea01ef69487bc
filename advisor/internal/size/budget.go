package size

import (
	"cmp"
	"fmt"

	"github.com/windtunnel/windtunnel/advisor/internal/capacity"
	"github.com/windtunnel/windtunnel/advisor/internal/price"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// The budget of a search. It counts events, so that the result does not depend on the machine. A 2 GHz core simulates about
// 7 million a minute.
const (
	trialsMax = 16
	// Past refineEventsMax a cluster that has passed is not undercut, and past savingEventsMax a saving gets only one drill.
	refineEventsMax, savingEventsMax = 24e6, 12e6
	// Past firstPassEventsMax the search ends without a size.
	firstPassEventsMax = 60e6
)

// isQuickToProve reports whether all drills of a candidate take at most about three minutes. A scale model has as many batches as
// the full size, and a slice of very large brokers has a large share of them. The batches of a user's own clients are not known
// before a run, so those clients rule out no candidate.
func (x *search) isQuickToProve(c *candidate) bool {
	// Moving bytesPerBatch costs a run as much as one more batch does. batchesMax is for each simulated second.
	const bytesPerBatch, batchesMax = 300e3, 22e3
	if !x.AssumesClients || x.Exact {
		return true
	}
	s := x.demand.scenario
	moved := x.factor * capacity.MovedBytes(s) * min(1, sliceBrokersMin/float64(c.Brokers))
	return moved/float64(s.Workload.Producers[0].Settings.BatchSizeBytes)+moved/bytesPerBatch <= batchesMax
}

// quickestAtCostOf replaces a candidate that is slow to prove with an open one of the same cost, if there is one.
func (x *search) quickestAtCostOf(c *candidate) *candidate {
	if x.isQuickToProve(c) {
		return c
	}
	return cmp.Or(lists.First(x.open(), func(other *candidate) bool { return other.cost <= sameCost*c.cost && x.isQuickToProve(other) }), c)
}

// skippedCompactNote names a cluster with fewer brokers than the recommended one that the search has left out to save time, or is "".
func (x *search) skippedCompactNote() string {
	if x.best == nil || x.best == x.today {
		return ""
	}
	c := mostCompact(append(lists.Filter(x.candidates, x.isOpen), x.best.candidate), x.cheapest().cost)
	if c.Brokers >= x.best.Brokers || x.isQuickToProve(c) {
		return ""
	}
	return fmt.Sprintf("%d × %s may do too, for about %s. Such large brokers take several times as long to simulate; "+
		"--max-brokers %[1]d tries them.", c.Brokers, c.Machine.Name, price.Money(c.cost, x.Prices.Currency))
}
