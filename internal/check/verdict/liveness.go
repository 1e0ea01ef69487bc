package verdict

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/check/liveness"
	"github.com/windtunnel/windtunnel/reports"
)

// checkLiveness fails the run for each stuck client that the scenario does not expect. It comes before the thresholds,
// because a stuck client makes the recovery time "never".
func (d *decision) checkLiveness() {
	res := d.result
	for _, s := range d.Liveness.Stuck {
		res.Stuck = append(res.Stuck, s.Stuck)
		if res.RTOSeconds = -1; s.Role == reports.StuckGroup {
			res.LagRecoverySeconds = -1
		}
		if d.mayBeStarved(&s) {
			d.doubt(reports.MachineStarved, s.Text+", but this machine was short of CPU for most of that time")
			continue
		}
		if s.Expected || d.Model.Overload > 0 && s.Obstacle == reports.ObstacleOverloaded { // which checkModel reports
			continue
		}
		kind := reports.NoProgress
		if s.Obstacle == reports.ObstacleBootstrapLost {
			kind = reports.BootstrapLost
		}
		d.failures = append(d.failures, reports.Reason{Kind: kind, Text: s.Text, Client: clientOf(&s), SinceSeconds: s.SinceSeconds})
	}
	d.doubt(reports.RecoveryUnproven, d.Liveness.Unproven...)
}

func (d *decision) checkExpectedStuck() {
	res := d.result
	for _, name := range d.History.Plan.Expect.Stuck {
		if !slices.ContainsFunc(res.Stuck, func(s reports.Stuck) bool { return s.Name == name }) {
			d.doubt(reports.MinimumNotReached, fmt.Sprintf("%s was not stuck, but expect.stuck says that it should be", name))
		}
	}
}

func clientOf(s *liveness.Stuck) string {
	if s.Role == reports.StuckGroup {
		return s.Name
	}
	return s.Client
}

// reportShortfalls counts the records that did not go the whole way.
func (d *decision) reportShortfalls() {
	n, res := &d.History.Counts, d.result
	// ofGroups adds up the groups that have such records.
	ofGroups := func(kind reports.ShortfallKind, records func(*reports.Group) int64) reports.Shortfall {
		sum := reports.Shortfall{Kind: kind}
		for i := range res.Groups {
			if g := &res.Groups[i]; records(g) > 0 {
				sum.Records += records(g)
				sum.Of += g.Account.Acked
				if group := d.History.Groups[i]; group.Earliest || records(g) > g.Account.Acked { // it was meant to read history too
					sum.Of += d.History.PreloadedFor(group)
				}
			}
		}
		return sum
	}
	skipped := func(g *reports.Group) (records int64) {
		for _, p := range res.PassedOver {
			if p.Group == g.Group {
				records += p.Records
			}
		}
		return records
	}
	left := func(share bool) func(*reports.Group) int64 {
		return func(g *reports.Group) int64 {
			if d.History.Group(g.Group).Share != share {
				return 0
			}
			return g.Unread
		}
	}
	// A group that works commits its last records a little later, which is no shortfall.
	uncommitted := func(g *reports.Group) int64 {
		group := d.History.Group(g.Group)
		stuck := slices.ContainsFunc(res.Stuck, func(s reports.Stuck) bool { return s.Role == reports.StuckGroup && s.Name == g.Group })
		if !stuck || group.Share {
			return 0
		}
		return min(d.History.UncommittedBy(group), g.Account.Delivered)
	}
	res.Shortfalls = slices.DeleteFunc([]reports.Shortfall{
		{Kind: reports.ShortfallLost, Records: res.Records.Lost, Of: n.Acked},
		{Kind: reports.ShortfallFailed, Records: res.Records.Failed, Of: res.Records.Offered},
		{Kind: reports.ShortfallUnknown, Records: res.Records.Unknown, Of: res.Records.Offered},
		{Kind: reports.ShortfallAborted, Records: n.AbortedUnwillingly, Of: n.Acked},
		ofGroups(reports.ShortfallSkipped, skipped),
		ofGroups(reports.ShortfallArchived, func(g *reports.Group) int64 { return g.GivenUp }),
		ofGroups(reports.ShortfallRejected, func(g *reports.Group) int64 { return d.History.Group(g.Group).Rejected }),
		ofGroups(reports.ShortfallUncommitted, uncommitted),
		ofGroups(reports.ShortfallUnread, left(false)),
		ofGroups(reports.ShortfallUnfinished, left(true)),
	}, func(s reports.Shortfall) bool { return s.Records == 0 })
	for i := range res.Shortfalls { // the log may also hold records without an acknowledgement
		s := &res.Shortfalls[i]
		s.Of = max(s.Of, s.Records)
	}
}
