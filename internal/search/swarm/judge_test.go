package swarm

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
	"github.com/windtunnel/windtunnel/sim/invariant"
)

// Goal: each outcome that the swarm expects is excused only with its evidence, and hides no failure beside it.
func TestExcusesNeedTheirEvidence(t *testing.T) {
	const (
		file = `
name: excuses
duration: 20s
cluster: { zones: 1, controllers: 1, brokers: 3 }
topics: { t: { partitions: 1, replication.factor: 1 }, c: { partitions: 1, replication.factor: 1, config: { cleanup.policy: compact } } }
workload:
  producers: [{ name: p, topic: t, rate: 1/s }, { name: leaker, topic: t, rate: 1/s }]
  consumers: [{ name: g, group: g, topic: t }]
`
		failedSync = "sync of t-0/0.log: input/output error"
		days       = "timeline: [{ at: 1s, fault: clock, target: one, bump: -30d }]"
		seconds    = "timeline: [{ at: 1s, fault: clock, target: one, bump: -30s }]"
		bitFlip    = "timeline: [{ at: 1s, fault: disk, target: one, bitflip: 1 }]"
		truncate   = "timeline: [{ at: 1s, fault: disk, target: one, truncate: 1B }]"
		inSync     = seconds + "\nexpect: { after_heal: { in_sync_replicas: { reach: 100%, within: 1m } } }"
		online     = seconds + "\nexpect: { after_heal: { online_partitions: { reach: 100%, within: 1m } } }"
	)
	group := func(o reports.Obstacle) reports.Result {
		return reports.Result{Stuck: []reports.Stuck{{Role: reports.StuckGroup, Name: "g", Obstacle: o}}}
	}
	reasons := func(list ...reports.Reason) reports.Result { return reports.Result{TypedReasons: list} }
	late := func(list ...reports.Reason) reports.Result {
		return reports.Result{TypedReasons: list, Thresholds: []reports.Threshold{{Held: false}}}
	}
	duplicate := func(beside reports.Anomaly) reports.Result {
		twice := reports.Anomaly{Kind: "duplicate-batch", Partition: "t-0", Witnesses: []reports.Witness{{Event: 7}}}
		return reports.Result{Anomalies: []reports.Anomaly{twice, beside}}
	}
	seenAt := func(partition string, offset int64) reports.Result {
		places := []reports.Witness{{Offset: 19}, {Offset: offset}}
		return reports.Result{Anomalies: []reports.Anomaly{{Kind: "duplicate-batch", Partition: partition, Witnesses: places}}}
	}
	ofClient := func(fault, name string) string {
		return "timeline: [{ at: 1s, for: 1s, fault: " + fault + ", target: { clients: [" + name + "] } }]"
	}
	unread := func(r reports.Result) reports.Result {
		r.Claims = []reports.Claim{{Name: "all_read", Made: true}}
		return r
	}
	skipped := func(records, left int64) reports.Result {
		passed := []reports.PassedOver{{Records: records, OfOlderEpoch: 2}}
		return unread(reports.Result{PassedOver: passed, Groups: []reports.Group{{Unread: left}}})
	}
	restarted := func(exits int, why string, took float64) reports.Result {
		return reports.Result{Halts: []reports.Halt{{Count: exits, Why: why}}, Thresholds: []reports.Threshold{{Value: &took, Limit: 60}}}
	}
	broken := func(rule, claim string, isMade bool) reports.Result {
		return reports.Result{Anomalies: []reports.Anomaly{{Kind: "invariant: " + rule}}, Claims: []reports.Claim{{Name: claim, Made: isMade}}}
	}
	producer := reports.Result{Stuck: []reports.Stuck{{Role: reports.StuckProducer, Obstacle: reports.ObstacleRejected}}}
	undecided, twoBatches, reordered := producer, seenAt("c-0", 83), seenAt("c-0", 83)
	undecided.TypedReasons = []reports.Reason{{Kind: reports.BatchesUndecided}, {Kind: reports.NoProgress, Client: "p"}}
	twoBatches.Anomalies[0].Witnesses[1].Batch = "another"
	reordered.Anomalies[0].Kind = "reorder"
	stranded, exhausted := reports.Reason{Kind: reports.NoProgress, Verb: "decommission"}, reports.Reason{Kind: reports.ResourceExhausted}
	for name, c := range map[string]struct {
		rest   string
		result reports.Result
		fails  bool
	}{
		"rejected by a wrong clock":        {days, group(reports.ObstacleRejected), false},
		"rejected by a nearly right clock": {seconds, group(reports.ObstacleRejected), true},
		"stuck beside a wrong clock":       {days, group(""), true},

		"a stranded move":                 {inSync, late(stranded), false},
		"late without one":                {inSync, late(), true},
		"offline beside one":              {online, late(stranded), true},
		"another replica beside one":      {"", reasons(stranded, reports.Reason{Kind: reports.NoProgress}), true},
		"a batch without an outcome, too": {"", reasons(stranded, reports.Reason{Kind: reports.BatchesUndecided}), true},

		"a batch that a bit has moved": {bitFlip, duplicate(reports.Anomaly{Kind: "skipped-records", Partition: "t-0", Event: 7}), false},
		"a duplicate in another read":  {bitFlip, duplicate(reports.Anomaly{Kind: "skipped-records", Partition: "t-0", Event: 8}), true},
		"in another partition":         {bitFlip, duplicate(reports.Anomaly{Kind: "skipped-records", Partition: "t-1", Event: 7}), true},
		"with its offsets in sequence": {bitFlip, duplicate(reports.Anomaly{Kind: "corrupt-record", Partition: "t-0", Event: 7}), true},
		"one bit away, compacted":      {bitFlip, seenAt("c-0", 83), false},
		"further away, compacted":      {bitFlip, seenAt("c-0", 84), true},
		"one bit away, without a gap":  {bitFlip, seenAt("t-0", 83), true},
		"without a flipped bit":        {truncate, duplicate(reports.Anomaly{Kind: "skipped-records", Partition: "t-0", Event: 7}), true},

		"two batches one bit apart":         {bitFlip, twoBatches, true},
		"reordered by one bit":              {bitFlip, reordered, false},
		"no progress after damage":          {bitFlip, reasons(reports.Reason{Kind: reports.NoProgress}), false},
		"no progress after a restart":       {"", reasons(reports.Reason{Kind: reports.NoProgress, Verb: "restart"}), true},
		"late after a refused decommission": {inSync, late(reports.Reason{Kind: reports.NoEffect, Verb: "decommission"}), true},
		"batches of a rejected producer":    {days, undecided, false},
		"rejected by two clocks 40m off":    {"timeline: [{ at: 1s, fault: clock, target: one, bump: 40m }]", producer, false},

		"late by a failed sync":     {online, restarted(2, failedSync, 75), false},
		"later than that":           {online, restarted(2, failedSync, 76), true},
		"never after a failed sync": {online, restarted(2, failedSync, reports.Never), true},
		"late by other exits":       {online, restarted(2, "sync of t-0/0.log: no such file", 75), true},

		"skipped in an older epoch": {"", skipped(2, 0), false},
		"skipped beyond that epoch": {"", skipped(3, 0), true},
		"skipped there, and unread": {"", skipped(2, 1), true},
		"half rebalanced":           {"", unread(group(reports.ObstacleHalfRebalanced)), false},
		"no later poll":             {"", group(reports.ObstacleNoLaterPoll), true},

		"unread":                             {days, unread(reports.Result{}), true},
		"unread by a rejected group":         {days, unread(group(reports.ObstacleRejected)), false},
		"unread by an overloaded group":      {days, unread(group(reports.ObstacleOverloaded)), true},
		"unread behind an open transaction":  {"", unread(group(reports.ObstacleHangingTransaction)), false},
		"unread by timeouts without a cause": {"", unread(group(reports.ObstacleTransactionTimeout)), true},
		"unread beside a rejected producer":  {days, unread(producer), true},
		"unread by fenced members":           {"", unread(reports.Result{FencedMembers: 1}), false},
		"unread without a known broker":      {"", unread(reasons(reports.Reason{Kind: reports.BootstrapLost})), false},

		"a lost catalog without durability": {"", broken(invariant.CatalogKept, lin.ClaimNoLostAcks, false), false},
		"a lost catalog with durability":    {"", broken(invariant.CatalogKept, lin.ClaimNoLostAcks, true), true},
		"a lost catalog without order":      {"", broken(invariant.CatalogKept, lin.ClaimNoReorder, false), true},
		"a damaged catalog":                 {bitFlip, broken(invariant.CatalogKept, lin.ClaimNoLostAcks, true), false},
		"another rule without durability":   {"", broken("another", lin.ClaimNoLostAcks, false), true},

		"a leak that ends":            {ofClient("kill", leaker), reports.Result{Shortage: &reports.Shortage{}}, false},
		"a leak that only pauses":     {ofClient("pause", leaker), reports.Result{Shortage: &reports.Shortage{}}, true},
		"the kill of another client":  {ofClient("kill", "p"), reports.Result{Shortage: &reports.Shortage{}}, true},
		"a projected shortage":        {"", reports.Result{Shortage: &reports.Shortage{Projected: true}}, false},
		"a shortage without a leak":   {"", reports.Result{Shortage: &reports.Shortage{}}, true},
		"a miss beside a shortage":    {"", reasons(exhausted, reports.Reason{Kind: reports.NoEffect}), false},
		"undecided beside a shortage": {"", reasons(exhausted, reports.Reason{Kind: reports.CheckerUndecided}), true},
	} {
		c.result.Verdict = reports.Fail
		if j := Judge(scenariotest.Parse(t, file+c.rest), &c.result); j.Failed != c.fails {
			t.Errorf("%s: failed is %t: %s", name, j.Failed, j.Kind)
		}
	}
}

// Goal: a group gets more time to recover only where connections can die silently: one request timeout for each broker.
func TestTimeForDeadConnections(t *testing.T) {
	var plain, moved, behindNAT spec.Scenario
	plain.Timeline, behindNAT.Cluster.Network.IdleTimeout = []spec.Event{{}}, 1
	moved.Timeline = []spec.Event{{Fault: "kill", ChangeIP: true}, {Operator: "add_brokers", Zones: []string{"a"}}}
	for s, want := range map[*spec.Scenario]float64{&plain: 0, &moved: 90, &behindNAT: 60} {
		s.Cluster.Brokers.Count = 2
		if got := (&drawer{s: s}).deadConnectionTime(); got.Seconds() != want {
			t.Errorf("got %s, want %.0f s", got, want)
		}
	}
}

// Goal: too few retries excuse a stuck producer only after the longest load. They excuse other clients after any load.
func TestTooFewRetriesNeedTheLongestLoad(t *testing.T) {
	for _, short := range []bool{false, true} {
		s := &spec.Scenario{Duration: loadMax}
		if short {
			s.Duration--
		}
		if got := excusedStuck(s, &reports.Stuck{Role: reports.StuckProducer, Obstacle: reports.ObstacleTooFewRetries}); got == short {
			t.Errorf("a producer after %s: excused is %v", s.Duration, got)
		}
		if !excusedStuck(s, &reports.Stuck{Obstacle: reports.ObstacleTooFewRetries}) {
			t.Errorf("another client after %s is not excused", s.Duration)
		}
	}
}
