package verdict

import (
	"fmt"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/history"
)

// reportAftermath names the effects of faults that outlasted their windows, unless a threshold covers that time.
// during_fault alone would pass over them.
func (d *decision) reportAftermath() {
	h := d.History
	var produce, fetch time.Duration
	for t := range h.Topics {
		for p := range h.Topics[t].Partitions {
			produce = max(produce, h.Topics[t].Partitions[p].Produce.Aftermath)
			for _, g := range h.Groups {
				if g.Subscribed[t] {
					fetch = max(fetch, g.Partitions[t][p].Fetch.Aftermath)
				}
			}
		}
	}
	for _, x := range []struct {
		metric, what string
		lasted       time.Duration
	}{
		{"produce_unavailability", "a produce stall", produce},
		{"fetch_unavailability", "a fetch stall", fetch},
		{"under_replicated_time", "under-replication", h.Cluster.UnderReplicated.Aftermath},
		{"under_min_isr_time", "too few in-sync replicas", h.Cluster.UnderMinISR.Aftermath},
	} {
		covered := slices.ContainsFunc(h.Scenario.Expect.Thresholds, func(a scenarios.Assertion) bool { return a.Metric == x.metric })
		if x.lasted >= history.StallMin && !covered {
			d.notChecked(fmt.Sprintf("%s of %s that fell after the fault's window. Extend the window with expect.recovery, or add %s to expect.thresholds.",
				x.lasted.Round(100*time.Millisecond), x.what, x.metric))
		}
	}
}
