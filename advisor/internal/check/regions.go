package check

import (
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// drillsFor gives a scenario with one cluster no rows for the drills of a region, unless the user has asked for only those.
func drillsFor(s *spec.Scenario, all []*drill.Drill) []*drill.Drill {
	others := lists.Filter(all, func(d *drill.Drill) bool { return d.Kind != drill.Region })
	if len(s.Clusters) == 0 && len(others) > 0 {
		return others
	}
	return slices.Clone(all)
}

func isCopy(s *spec.Scenario, t *spec.Topic) bool { return t.Implied && len(s.Clusters) > 0 }

func (c *Check) describeRegions() {
	s := c.base.Scenario
	if len(s.Clusters) == 0 {
		return
	}
	c.note("Only the drills of a region run on all clusters. The other drills test %s alone.", s.Cluster.Name)
	c.note("A mirror copies asynchronously, so the loss of a region loses the newest records. Unless the scenario limits that loss, "+
		"a recovery point of up to %s is no risk. Of the scenario's other thresholds, only the limits on redelivered and skipped "+
		"records and on unavailability apply.", SecondsText(probe.RecoveryPointMax.Seconds()))
	if len(s.Links) == 0 {
		c.note("The distance between the clusters is assumed. State their latency under links.")
	}
	if slices.ContainsFunc(s.Workload.Consumers, func(entry spec.Consumer) bool { return entry.Share }) {
		c.note("MirrorMaker does not copy the state of share groups, so the drills of a region leave them out.")
	}
}
