package runner

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: no metric is a constant 0. Method: runs that provoke everything assert of every metric that it is above 0,
// and each must be so in one of them.
func TestEveryMetricIsMeasured(t *testing.T) {
	testtier.Long(t)
	const hasty = "{ acks: all, delivery.timeout.ms: 4000, request.timeout.ms: 3000 }"
	seen := map[string]bool{}
	for _, s := range []*spec.Scenario{
		load(t, hasty, `[{ at: 2s, operator: alter_quota, quota: { client: writer, producer_byte_rate: 500B } },
  { at: 2s, operator: alter_quota, quota: { client: reader, consumer_byte_rate: 100B } }, { at: 12s, for: 5s, fault: kill, target: active_controller },
  { at: 14s, for: 2s, fault: kill, target: { clients: reader-1 } }, { at: 15s, for: 20s, fault: kill, target: { nodes: [broker-1, broker-2] } }]`, "{}"),
		scenariotest.Open(t, "../allowed-unclean-election.yaml"),
		scenariotest.Open(t, "../in-flight-reorder.yaml"),
		scenariotest.Open(t, "../tiered-store-outage.yaml"),
		loadText(t, strings.Replace(small, "enable.auto.commit: false", "enable.auto.commit: true", 1), safe,
			"[{ at: 14s, for: 2s, fault: kill, target: { clients: [reader] } }]", "{}"),
		load(t, "{ acks: all, enable.idempotence: false, request.timeout.ms: 500, linger.ms: 0 }",
			"[{ at: 5s, for: 20s, fault: link, zones: [a, b], latency: 100ms, loss: 30% }]", "{}"),
	} {
		s.Expect.DuringFault, s.Expect.Thresholds, s.Expect.AfterHeal = nil, nil, nil
		for _, m := range spec.Metrics() {
			if m.Clients == "mirrors" {
				continue
			}
			a := spec.Assertion{Metric: m.Name, Unit: m.Unit, Compare: spec.Greater}
			if len(m.Statistics) > 0 {
				a.Stat = "max"
			}
			s.Expect.DuringFault, s.Expect.Thresholds = append(s.Expect.DuringFault, a), append(s.Expect.Thresholds, a)
		}
		for i, h := range runSeed(t, s, 1).Thresholds {
			name := s.Expect.Thresholds[i%len(s.Expect.Thresholds)].Metric
			seen[name] = seen[name] || h.Held
		}
	}
	for _, h := range runTestdata(t, "failover", "workload.consumers.billing.config.auto.offset.reset=latest",
		`expect.thresholds={ mirror_lag: "max>0", mirror_delay: "max>0s", skipped_records: "count>0" }`).Thresholds {
		seen[h.Metric] = h.Held
	}
	for _, m := range spec.Metrics() {
		if !seen[m.Name] {
			t.Errorf("%s was never above 0", m.Name)
		}
	}
}

// Goal: every metric of the vocabulary is measured, in every statistic, series and
// phase that the loader accepts. Method: one run under a fault asserts all of them
// with limits that hold, and no threshold may be without a value.
func TestEveryStatisticIsMeasured(t *testing.T) {
	testtier.Long(t)
	var lines []string
	for _, m := range spec.Metrics() {
		if m.Clients == "mirrors" { // see TestKilledMirrorCopiesAgain
			continue
		}
		stats := m.Statistics
		if len(stats) == 0 {
			stats = []string{""}
		}
		limit := map[spec.UnitKind]string{
			spec.UnitDuration: "<1h", spec.UnitCount: "<1000000", spec.UnitShare: "<100%", spec.UnitBytes: "<1TiB",
		}[m.Unit]
		var all []string
		for _, s := range stats {
			all = append(all, `"`+s+limit+`"`)
		}
		list := "[" + strings.Join(all, ", ") + "]"
		lines = append(lines, m.Name+": "+list)
		series := m.Series
		if m.Clients != "" {
			series = append(series, map[string]string{"producers": "writer", "consumers": "reader", "groups": "readers"}[m.Clients])
		}
		if len(series) > 0 {
			lines[len(lines)-1] = m.Name + ": { " + strings.Join(series, ": "+list+", ") + ": " + list + " }"
		}
	}
	body := "{ " + strings.Join(lines, ",\n  ") + " }"
	tiered := strings.NewReplacer("per_zone: 1, config: {", "per_zone: 1, config: { remote.log.storage.system.enable: true,",
		"\n    config: { min", "\n    config: { remote.storage.enable: true, min").Replace(small)
	s := loadText(t, tiered, safe, "[{ at: 10s, for: 12s, fault: kill, target: { leader_of: orders/0 } }]",
		"{ during_fault: "+body+", thresholds: "+body+" }")
	res := runSeed(t, s, 1)
	if res.Verdict != reports.Pass || len(res.Thresholds) < 100 {
		t.Errorf("%d thresholds\n%s", len(res.Thresholds), reports.Text(res, false))
	}
	for _, h := range res.Thresholds {
		if h.Measured == "nothing" {
			t.Errorf("%s (%s) is not measured", h.Name, h.Phase)
		}
	}
}

// Goal: the figures are those that a fault must give. Method: the leader of one
// partition is killed; it is fenced after the session of 9 s.
func TestUnavailabilityOfAKilledLeader(t *testing.T) {
	testtier.Long(t)
	s := load(t, safe, "[{ at: 10s, for: 20s, fault: kill, target: { leader_of: orders/0 } }]", `{
  during_fault: { produce_unavailability: { per_partition: ["max>5s", "max<15s"] }, fetch_unavailability: { per_partition: ["max>5s", "max<11s"] },
    admin_unavailability: "max<1s", under_replicated_time: "max>8s", consumer_lag: { per_partition: "max<10000" }, isr_shrinks: ">=3", produce_errors: "==0" },
  thresholds: { produce_unavailability: "max<2s", group_unavailability: "max<5s", isr_shrinks: "==0", leader_moves: "<=2" } }`)
	res := runSeed(t, s, 1)
	if res.Verdict != reports.Pass {
		t.Error(reports.Text(res, false))
	}
	if res.RTOSeconds < 5 || res.RTOSeconds > 20 {
		t.Errorf("RTO %v s", res.RTOSeconds)
	}
	for _, u := range res.Unavailability {
		if u.LongestSeconds > 1 && (u.FromSeconds < 9 || u.FromSeconds > 11) {
			t.Errorf("%s was unavailable from %v s, the fault began at 10 s", u.Partition, u.FromSeconds)
		}
	}
}

// Goal: readers of committed records who wait for the end of each transaction are served: the fault is
// over for them when they are given records again. Method: transactions of 3 s, and a leader that is away
// for three times as long as it takes to replace it.
func TestTransactionsAreNoOutage(t *testing.T) {
	testtier.Long(t)
	text := strings.NewReplacer("message_size:", "transaction: { every: 3s }\n      message_size:",
		"auto.offset.reset:", "isolation.level: read_committed, auto.offset.reset:").Replace(small)
	res := runSeed(t, loadText(t, text, safe, "[{ at: 10s, for: 28s, fault: kill, target: { leader_of: orders/1 } }]", "{}"), 1)
	if res.Verdict != reports.Pass || res.RTOSeconds < 5 || res.RTOSeconds > 20 {
		t.Errorf("RTO %v s\n%s", res.RTOSeconds, reports.Text(res, false))
	}
}

// Goal: a partition that never works again is not taken for one that was always
// well, nor held to be unavailable for longer than somebody wanted something of it.
// Method: two of three brokers are down for good; sends fail after their delivery
// time-out, at most 10 s after the load has ended at 40 s, and the run goes on.
func TestUnavailableForEver(t *testing.T) {
	testtier.Long(t)
	s := load(t, "{ acks: all, delivery.timeout.ms: 10000, request.timeout.ms: 5000 }",
		"[{ at: 10s, fault: kill, target: { nodes: [broker-1, broker-2] } }]",
		`{ during_fault: { produce_unavailability: { per_partition: "max<25s" }, recovery_time: "max<1h", produce_errors: ">0" } }`)
	res := runSeed(t, s, 1)
	var missed []string
	for _, h := range res.Thresholds {
		if !h.Held {
			missed = append(missed, h.Name+" "+h.Measured)
		}
	}
	if res.RTOSeconds != -1 || len(missed) != 2 || !strings.HasSuffix(missed[1], "never") {
		t.Errorf("RTO %v, missed %q\n%s", res.RTOSeconds, missed, reports.Text(res, false))
	}
	for _, u := range res.Unavailability {
		if u.FromSeconds+u.LongestSeconds > 50 {
			t.Errorf("%s was unavailable from %v s for %v s, and nothing was wanted of it after 50 s", u.Partition, u.FromSeconds, u.LongestSeconds)
		}
	}
}

// Goal: every partition has to keep what is asserted per partition.
func TestPerPartitionNamesTheWorst(t *testing.T) {
	testtier.Long(t)
	s := load(t, safe, "[{ at: 10s, for: 10s, fault: pause, target: { leader_of: orders/1 } }]",
		`{ during_fault: { produce_latency: { per_partition: "p99<1ms" } } }`)
	res := runSeed(t, s, 1)
	h := res.Thresholds[0]
	if h.Held || !strings.HasPrefix(h.Why, "orders-") || len(res.PartitionLatency) != 3 {
		t.Errorf("%+v, %d partitions", h, len(res.PartitionLatency))
	}
	worst := slices.MaxFunc(res.PartitionLatency, func(a, b reports.PartitionLatency) int { return int(a.During.P99 - b.During.P99) })
	if worst.Partition != h.Why {
		t.Errorf("the worst is %s, the threshold names %s", worst.Partition, h.Why)
	}
}

// A group that its operator has stopped wants nothing.
func TestPresence(t *testing.T) {
	s := load(t, safe, "[]", "{}")
	c := &s.Workload.Consumers[0]
	c.StartAt, c.StopAt = 5*time.Second, 30*time.Second
	c.Pauses = []spec.Window{{At: 10 * time.Second, For: 5 * time.Second}}
	s.Workload.Consumers = append(s.Workload.Consumers, *c)
	s.Workload.Consumers[1].Pauses, s.Workload.Consumers[1].StopAt = nil, 8*time.Second
	p := history.NewPresence(plan.Compile(s).Only(), "readers", 0)
	for _, c := range []struct {
		now, from time.Duration
		running   bool
	}{{4 * time.Second, 0, false}, {6 * time.Second, 5 * time.Second, true}, {11 * time.Second, 5 * time.Second, false},
		{16 * time.Second, 15 * time.Second, true}, {31 * time.Second, 15 * time.Second, false}} {
		if from, running := p.Since(clock.Instant(c.now)); from != clock.Instant(c.from) || running != c.running {
			t.Errorf("at %s: since %s, running %v", c.now, time.Duration(from), running)
		}
	}
}

// Goal: a rebalance is counted once, however many members it has, and where none happens
// there is none: neither when a group forms, nor when a static member is back in time.
func TestRebalancesAreCounted(t *testing.T) {
	testtier.Long(t)
	for static, want := range map[bool]int{true: 0, false: 2} {
		s := load(t, safe, "[]", "{}")
		one := s.Workload.Consumers[0]
		one.Name, one.Count, one.Pauses = "other", 1, []spec.Window{{At: 10 * time.Second, For: 10 * time.Second}}
		s.Workload.Consumers = append(s.Workload.Consumers, one)
		for i := range s.Workload.Consumers {
			s.Workload.Consumers[i].InstanceIDs = static
		}
		if res := runSeed(t, s, 1); res.Rebalances != want {
			t.Errorf("static %v: %d rebalances, want %d", static, res.Rebalances, want)
		}
	}
}

// An application that hangs gives its group nothing, and nobody has stopped it.
func TestHangingApplicationIsUnavailable(t *testing.T) {
	testtier.Long(t)
	s := load(t, safe, "[]", `{ thresholds: { fetch_unavailability: "max<=10s" } }`)
	s.Workload.Consumers[0].Stalls = []spec.Window{{At: 10 * time.Second, For: 20 * time.Second}}
	if h := runSeed(t, s, 1).Thresholds[0]; h.Held || !strings.HasPrefix(h.Measured, "20") && !strings.HasPrefix(h.Measured, "19") {
		t.Errorf("%+v", h)
	}
}
