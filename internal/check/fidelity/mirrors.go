package fidelity

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// ofMirrors are the gaps of a mirror. Their scopes look at its target.
var ofMirrors = []Difference{
	{
		ID: "copied-history", Title: "the history that a mirror has copied before the run", Evidence: Read,
		Scope: &earlierCopies, Reverses: &copiesCannotFit,
		Kafka: "The copies of old records fill the target's disks, and a group without offsets reads them again.",
		Ours:  "The target starts empty, unless the mirror has `start_at` and copies the history in the run.",
	},
}

var (
	earlierCopies = Scope{"a mirror without `start_at`, of a topic with `history`", func(s *scenario) bool {
		return slices.ContainsFunc(s.Inflows, wasCopiedEarlier)
	}}
	copiesCannotFit = when("that history exceeds the target's disks", "that history does not fit on the target's disks", overfillsTarget)
)

func wasCopiedEarlier(flow spec.Inflow) bool {
	return flow.History.Size > 0 && flow.Mirror.StartAt == nil
}

func overfillsTarget(s *scenario, _ *reports.Result) bool {
	var needed, space float64
	for _, flow := range s.Inflows {
		if wasCopiedEarlier(flow) {
			needed += float64(flow.History.Size) * float64(s.Topic(flow.Copy).ReplicationFactor)
		}
	}
	for _, n := range s.Nodes {
		if !n.Controller {
			space += float64(n.Machine.Disks.Capacity) * float64(n.Machine.Disks.Count)
		}
	}
	return space > 0 && needed > space
}
