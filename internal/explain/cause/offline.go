package cause

import (
	"slices"

	"github.com/windtunnel/windtunnel/reports"
)

// showOffline marks a partition as offline while its whole ISR is down. The metadata says so only later, and in a cluster without
// controllers never. nodes has the lanes of the brokers.
func showOffline(lane *reports.Lane, nodes []reports.Lane) {
	var spans []reports.Span
	for _, span := range lane.Spans {
		for _, down := range allDown(span, nodes) {
			if before := span; down.FromSeconds > span.FromSeconds {
				before.ToSeconds = down.FromSeconds
				spans = append(spans, before)
			}
			spans, span.FromSeconds = append(spans, down), down.ToSeconds
		}
		if span.FromSeconds < span.ToSeconds || len(spans) == 0 {
			spans = append(spans, span)
		}
	}
	lane.Spans = spans
}

// allDown returns the parts of a partition's span in which every member of its ISR is down.
func allDown(span reports.Span, nodes []reports.Lane) []reports.Span {
	if span.State == reports.StateOffline {
		return nil
	}
	common := []reports.Span{span}
	for _, name := range span.ISR {
		at := slices.IndexFunc(nodes, func(l reports.Lane) bool { return l.Kind == reports.LaneNode && l.Name == name })
		if at < 0 {
			return nil
		}
		var narrower []reports.Span
		for _, part := range common {
			for _, own := range nodes[at].Spans {
				from, to := max(part.FromSeconds, own.FromSeconds), min(part.ToSeconds, own.ToSeconds)
				if own.State == reports.StateDown && from < to {
					narrower = append(narrower, reports.Span{FromSeconds: from, ToSeconds: to, State: reports.StateOffline})
				}
			}
		}
		common = narrower
	}
	return common
}
