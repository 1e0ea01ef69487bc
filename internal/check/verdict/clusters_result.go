package verdict

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/scenario/guarantee"
	"github.com/windtunnel/windtunnel/reports"
)

// joinResults makes the result of all clusters. Latencies, outages and traffic are shared, so any cluster's are those of all.
func (j *joint) joinResults() {
	last, p := j.parts[len(j.parts)-1].result, j.all.Plan
	j.result = &reports.Result{
		Scenario: p.Name, Description: p.Description, KnownBugs: p.KnownBugs, File: p.File, Warnings: slices.Clone(p.Warnings),
		ImportNotes: p.ImportNotes,
		Seed:        last.Seed, Replay: last.Replay, TraceHash: last.TraceHash, Events: last.Events, VirtualSeconds: last.VirtualSeconds,
		Partial: last.Partial, StoppedSeconds: last.StoppedSeconds, Latency: last.Latency, Histograms: last.Histograms,
		Outages: last.Outages, RTOSeconds: last.RTOSeconds, ZoneTraffic: last.ZoneTraffic, Fidelity: j.parts[0].result.Fidelity,
		ClientErrors: map[string]int64{}, Linearizability: new(reports.Linearizability),
	}
	for _, part := range j.parts {
		j.addCounts(part.result)
		j.addLists(part)
		j.addFidelity(part)
		addLinearizability(j.result.Linearizability, part.result.Linearizability)
		j.addSeries(part.result.Series)
	}
	slices.SortStableFunc(j.result.Faults, func(a, b reports.Fault) int { return cmp.Compare(a.FromSeconds, b.FromSeconds) })
	j.joinLoss()
	j.joinClaims()
	j.joinGroups()
	j.joinHarms()
	j.joinShortfalls()
	j.reportFailovers()
}

func (j *joint) addCounts(own *reports.Result) {
	res := j.result
	n, m := &res.Records, &own.Records
	n.Offered += m.Offered
	n.Acked += m.Acked
	n.Deliveries += m.Deliveries
	n.Reordered += m.Reordered
	n.Unverified += m.Unverified
	n.Unknown += m.Unknown
	n.Failed += m.Failed
	n.Compacted += m.Compacted
	n.Duplicated += m.Duplicated
	res.AnomaliesTotal += own.AnomaliesTotal
	res.FaultsInjected += own.FaultsInjected
	res.Elections += own.Elections
	res.ControllerElections += own.ControllerElections
	res.ISRShrinks += own.ISRShrinks
	res.ISRExpands += own.ISRExpands
	res.Rebalances += own.Rebalances
	res.FencedMembers += own.FencedMembers
	res.ProduceRetries += own.ProduceRetries
	res.ProduceErrors += own.ProduceErrors
	res.CallErrors += own.CallErrors
	for text, count := range own.ClientErrors {
		res.ClientErrors[text] += count
	}
	if x := own.Transactions; x != nil {
		sum := cmp.Or(res.Transactions, new(reports.Transactions))
		res.Transactions = &reports.Transactions{
			Committed: sum.Committed + x.Committed, Aborted: sum.Aborted + x.Aborted, TimedOut: sum.TimedOut + x.TimedOut,
			Unknown: sum.Unknown + x.Unknown, AbortedRecords: sum.AbortedRecords + x.AbortedRecords,
		}
	}
	if x := own.History; x != nil {
		sum := cmp.Or(res.History, new(reports.History))
		res.History = &reports.History{Records: sum.Records + x.Records, Delivered: sum.Delivered + x.Delivered}
	}
	res.RTOSeconds = later(res.RTOSeconds, own.RTOSeconds)
	res.LagRecoverySeconds = later(res.LagRecoverySeconds, own.LagRecoverySeconds)
}

// later is the longer of two times, of which -1 is never.
func later(a, b float64) float64 {
	if min(a, b) < 0 {
		return -1
	}
	return max(a, b)
}

func (j *joint) addFidelity(part *decision) {
	j.plans = append(j.plans, part.History.Plan)
	if all, own := j.result.Fidelity, part.result.Fidelity; own != nil {
		all.NotModelled = lists.AppendNew(all.NotModelled, own.NotModelled...)
		all.OutOfTolerance = lists.AppendNew(all.OutOfTolerance, own.OutOfTolerance...)
	}
}

func (j *joint) addLists(part *decision) {
	res, own, qualified := j.result, part.result, part.History.Plan.Qualified
	res.Warnings = append(res.Warnings, own.Warnings...)
	res.NotChecked = append(res.NotChecked, own.NotChecked...)
	res.Faults = append(res.Faults, own.Faults...)
	res.Nodes = append(res.Nodes, own.Nodes...)
	res.Damaged = append(res.Damaged, own.Damaged...)
	res.Halts = append(res.Halts, own.Halts...)
	res.FailedDisks = append(res.FailedDisks, own.FailedDisks...)
	res.ObjectStores = append(res.ObjectStores, own.ObjectStores...)
	res.Limits = append(res.Limits, own.Limits...)
	if res.Shortage == nil {
		res.Shortage = own.Shortage
	}
	for file, html := range own.Pictures {
		addPicture(res, file, html)
	}
	for _, c := range own.Clients {
		c.Name = qualified(c.Name)
		res.Clients = append(res.Clients, c)
	}
	for _, s := range own.Stuck {
		s.Partition = qualified(s.Partition)
		res.Stuck = append(res.Stuck, s)
	}
	for _, a := range own.Anomalies {
		a.Partition = qualified(a.Partition)
		res.Anomalies = append(res.Anomalies, a)
	}
	for _, u := range own.Unavailability {
		u.Partition = qualified(u.Partition)
		res.Unavailability = append(res.Unavailability, u)
	}
	for _, l := range own.PartitionLatency {
		l.Partition = qualified(l.Partition)
		res.PartitionLatency = append(res.PartitionLatency, l)
	}
	for _, s := range own.Stalls {
		s.What += " in " + part.History.Plan.ClusterName
		res.Stalls = append(res.Stalls, s)
	}
}

// addSeries adds to the first cluster's points, which have the latencies and the mirrors' lag.
func (j *joint) addSeries(own []reports.SeriesPoint) {
	res := j.result
	if res.Series == nil {
		res.Series = slices.Clone(own)
		return
	}
	for i := range min(len(own), len(res.Series)) {
		p := &res.Series[i]
		p.Acked += own[i].Acked
		p.Delivered += own[i].Delivered
		p.Errors += own[i].Errors
		p.Lag += own[i].Lag
		p.UnderReplicated += own[i].UnderReplicated
		p.WorstLag = max(p.WorstLag, own[i].WorstLag)
		res.PeakLagRecords = max(res.PeakLagRecords, p.Lag)
	}
}

func (j *joint) joinLoss() {
	res, report := j.result, j.all.Report
	res.Anomalies = append(res.Anomalies, report.Findings...)
	res.AnomaliesTotal += len(report.Findings)
	res.Records.Duplicated += report.Repeats
	res.Records.Lost = report.Lost
	if report.Lost == 0 {
		return
	}
	res.RPO = reports.RPO{Records: report.Lost, Seconds: report.LostWithin.Seconds()}
	for _, part := range j.parts {
		res.RPO.Bytes += report.Lost * part.History.Counts.AckedBytes / max(1, res.Records.Acked)
	}
}

// joinClaims lists a guarantee once if it applies to all clusters alike, and otherwise with the clusters or topics that it is about.
func (j *joint) joinClaims() {
	res := j.result
	for _, part := range j.parts {
		p := part.History.Plan
		for _, c := range part.result.Claims {
			about := []string{p.ClusterName}
			if c.Topics != nil {
				about = nil
			}
			for _, topic := range c.Topics {
				about = append(about, p.Qualified(topic))
			}
			c.Topics = about
			c.Held = c.Held && !j.contradicted(c.Name)
			at := slices.IndexFunc(res.Claims, func(o reports.Claim) bool {
				return o.Name == c.Name && o.Made == c.Made && (c.Made || o.Why == c.Why && o.Observed == c.Observed)
			})
			if at < 0 {
				res.Claims = append(res.Claims, c)
				continue
			}
			res.Claims[at].Topics = append(res.Claims[at].Topics, about...)
			res.Claims[at].Held = res.Claims[at].Held && c.Held
		}
	}
	for i := range res.Claims {
		c := &res.Claims[i]
		if slices.EqualFunc(c.Topics, j.parts, func(name string, part *decision) bool { return name == part.History.Plan.ClusterName }) {
			c.Topics = nil
		}
		if c.Name == guarantee.ClaimNoBrokerDuplicates && c.Made && j.all.Report.Repeats > 0 &&
			slices.Contains(j.all.Plan.Expect.Safety, c.Name) {
			c.Held = false // idempotence does not help a mirror that has crashed
		}
	}
}

// joinGroups takes the account of a group whose records come from several clusters from the tracker.
func (j *joint) joinGroups() {
	res := j.result
	named := func(name string) *reports.Group {
		if at := slices.IndexFunc(res.Groups, func(g reports.Group) bool { return g.Group == name }); at >= 0 {
			return &res.Groups[at]
		}
		res.Groups = append(res.Groups, reports.Group{Group: name, Account: new(reports.Account)})
		return &res.Groups[len(res.Groups)-1]
	}
	for _, part := range j.parts {
		res.PassedOver = append(res.PassedOver, part.result.PassedOver...)
		for _, own := range part.result.Groups {
			g := named(own.Group)
			g.PausedPartitionSeconds += own.PausedPartitionSeconds
			g.Rebalances += own.Rebalances
			g.Redelivered += own.Redelivered
			g.LatePolls += own.LatePolls
			g.LateAcknowledgements += own.LateAcknowledgements
			g.GivenUp += own.GivenUp
			g.Unread += own.Unread
			g.Account.Add(*own.Account)
		}
	}
	for _, tracked := range j.all.Report.Groups {
		g := named(tracked.Name)
		g.Account, g.Redelivered, g.Unread = &tracked.Account, tracked.Redelivered, tracked.Account.Unread
		skipped := reports.PassedOver{Group: g.Group, Records: g.Account.Skipped, Why: "it started past them, or its cluster lacks them"}
		res.PassedOver = slices.DeleteFunc(res.PassedOver, func(p reports.PassedOver) bool { return p.Group == g.Group && !p.Unfinished })
		if skipped.Records > 0 {
			res.PassedOver = append(res.PassedOver, skipped)
		}
	}
	for _, g := range res.Groups {
		res.Records.Delivered += g.Account.Delivered
		res.Records.Redelivered += g.Redelivered
	}
}

func (j *joint) joinShortfalls() {
	res := j.result
	add := func(s reports.Shortfall) {
		if at := slices.IndexFunc(res.Shortfalls, func(o reports.Shortfall) bool { return o.Kind == s.Kind }); at >= 0 && s.Records > 0 {
			res.Shortfalls[at].Records += s.Records
			res.Shortfalls[at].Of += s.Of
		} else if s.Records > 0 {
			res.Shortfalls = append(res.Shortfalls, s)
		}
	}
	add(reports.Shortfall{Kind: reports.ShortfallLost, Records: res.Records.Lost, Of: res.Records.Acked})
	add(reports.Shortfall{Kind: reports.ShortfallFailed, Records: res.Records.Failed, Of: res.Records.Offered})
	add(reports.Shortfall{Kind: reports.ShortfallUnknown, Records: res.Records.Unknown, Of: res.Records.Offered})
	for _, g := range res.Groups {
		add(reports.Shortfall{Kind: reports.ShortfallSkipped, Records: g.Account.Skipped, Of: g.Account.Outcomes()})
		add(reports.Shortfall{Kind: reports.ShortfallUnread, Records: g.Account.Unread, Of: g.Account.Outcomes()})
	}
	aborted := reports.Shortfall{Kind: reports.ShortfallAborted, Of: res.Records.Acked}
	for _, part := range j.parts {
		aborted.Records += part.History.Counts.AbortedUnwillingly
	}
	add(aborted)
	local := []reports.ShortfallKind{reports.ShortfallArchived, reports.ShortfallRejected, reports.ShortfallUncommitted}
	for _, part := range j.parts {
		for _, s := range part.result.Shortfalls {
			if slices.Contains(local, s.Kind) {
				add(s)
			}
		}
	}
}

func (j *joint) reportFailovers() {
	res := j.result
	for _, f := range j.all.Tracker.Failovers {
		out := reports.Failover{
			From: f.From.Plan.ClusterName, To: f.To.Plan.ClusterName, Clients: f.Event.Target.Clients, AtSeconds: history.Seconds(f.Began),
			Offsets: f.Keys().Offsets, Abandoned: f.Abandoned, Groups: []reports.FailoverGroup{},
			RecoveryPointRecords: f.Missing.Count, RecoveryPointSeconds: f.Missing.Acked.Length().Seconds(), RecoverySeconds: -1,
		}
		if f.Done != clock.Never {
			out.RecoverySeconds = f.Outage().Length().Seconds()
		}
		for _, m := range f.Moves {
			out.Groups = append(out.Groups, reports.FailoverGroup{
				Group: m.Group, Redelivered: m.Redelivered, Skipped: m.Skipped, WithoutOffsets: f.Untranslated(m),
			})
		}
		res.RTOSeconds = later(res.RTOSeconds, out.RecoverySeconds)
		res.Failovers = append(res.Failovers, out)
	}
	for _, m := range j.all.Tracker.Mirrors {
		res.Mirrors = append(res.Mirrors, reports.Mirror{
			Name: m.Name, From: m.Source.ClusterName, To: m.Target.ClusterName,
			Copied: m.Copied, PeakLagRecords: m.PeakLag, PeakDelaySeconds: m.PeakDelay.Seconds(), DeletedEarly: m.DeletedEarly(),
		})
		if m.HistoryCopiedAt > 0 && !m.OwesHistory() {
			res.Mirrors[m.Number].HistorySeconds = m.HistoryCopiedAt.Sub(m.StartsAt()).Seconds()
		}
	}
}
