package verdict

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
)

// isGone reports whether all replicas of a partition are down for good.
func (d *decision) isGone(p lin.Partition) bool {
	return int(p.Index) < len(d.History.Topics[p.Topic].Partitions) && d.History.Partition(p).Gone
}

// countGone counts the records of partitions whose replicas are all down for good as lost. No final read can reach them, so
// that is no longer a doubt. With several clusters, a copy may make up for them, and the decision on all clusters counts them.
func (d *decision) countGone() {
	h, undrained := d.History, d.log.Undrained
	for _, p := range d.log.Partitions {
		if p.Drained {
			continue
		}
		doubt := undrained[0] // which has one entry for each such partition
		undrained = undrained[1:]
		if d.isGone(p.Name) {
			d.gone = append(d.gone, p.Name)
			d.log.Inconclusive = slices.DeleteFunc(d.log.Inconclusive, func(text string) bool { return text == doubt })
			if h.Plan.ClusterName == "" {
				d.log.Lost += max(0, h.Partition(p.Name).Retained()-p.Lost)
			}
		}
	}
	if len(d.gone) > 0 {
		d.notChecked(fmt.Sprintf("the final contents of %d partitions such as %s, and any transactions: their replicas are down for good.",
			len(d.gone), h.Plan.Qualified(h.Name(d.gone[0]))))
	}
}

// incomplete reports whether the final read cannot have seen everything.
func (d *decision) incomplete() bool { return d.Partial || len(d.gone) > 0 }

// withoutReplicas takes no_lost_acks back if a partition that it covers is gone, unless the user has demanded it.
func (d *decision) withoutReplicas(c reports.Claim) reports.Claim {
	covers := func(p lin.Partition) bool {
		return c.Topics == nil || slices.Contains(c.Topics, d.History.Topics[p.Topic].Name)
	}
	if c.Name == lin.ClaimNoLostAcks && c.Made && slices.ContainsFunc(d.gone, covers) {
		c.Held, c.Why = false, "The timeline takes all replicas of a partition down for good."
		c.Made = slices.Contains(d.History.Plan.Expect.Safety, c.Name) || d.contradicted(c.Name)
	}
	return c
}

// limitsLoss reports whether a threshold says how much may be lost. With one cluster, lost_records needs expect.loss beside it.
func (d *decision) limitsLoss() bool {
	return d.bounds("recovery_point", "") || d.bounds("recovery_point_records", "") || d.clusters != nil && d.bounds("lost_records", "")
}

// bounds reports whether a threshold gives a metric an upper limit, as a whole or for a group.
func (d *decision) bounds(metric, group string) bool {
	expect := &d.History.Plan.Expect
	return slices.ContainsFunc(slices.Concat(expect.DuringFault, expect.Thresholds), func(a spec.Assertion) bool {
		return a.Metric == metric && cmp.Or(a.Series, group) == group && !a.Compare.Holds(math.MaxInt64, a.Limit)
	})
}
