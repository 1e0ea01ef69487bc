package fidelity

import (
	"slices"

	"github.com/windtunnel/windtunnel/reports"
)

// holeAfterRoll is the one difference that the scenario does not foretell: the brokers report when they meet it.
var holeAfterRoll = Difference{
	ID: "hole-after-roll", Evidence: Measured,
	Scope: &Scope{"a broker finds such a hole during the run", func(*scenario) bool { return false }},
	Reverses: &Reversal{"always", func(*scenario, *reports.Result) string {
		return "a replica would lack records in the middle of its log"
	}},
	Title: "holes in a recovered log",
	Kafka: "A segment is synced in the background after it has rolled. If a power loss in that moment takes whole batches " +
		"from its end and leaves the next segment, the log recovers with a hole.",
	Ours: "Recovery cuts the log at the hole, and the replica fetches the rest from the leader.",
}

// ReportHoles adds that difference to a report if a broker has cut a log at a hole.
func (h *Hazards) ReportHoles(f *reports.Fidelity) {
	if slices.ContainsFunc(h.processes, func(p process) bool { return p.hazards.HasCutAtHole }) {
		f.NotModelled = append(f.NotModelled, holeAfterRoll.reported())
	}
}

// metInRun returns the differences that the brokers have reported.
func metInRun(r *reports.Result) []Difference {
	if r.Fidelity == nil || !slices.Contains(r.Fidelity.NotModelled, holeAfterRoll.reported()) {
		return nil
	}
	return []Difference{holeAfterRoll}
}
