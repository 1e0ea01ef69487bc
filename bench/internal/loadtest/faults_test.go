package loadtest

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/run/real/faultlog"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

const drilled = `
name: drilled
duration: 30s
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 1 } }
topics: { orders: { partitions: 2, replication.factor: 3 } }
workload:
  producers: [{ name: shop, topic: orders, rate: 10/s }]
  consumers: [{ name: billing, group: billing, topic: orders }]
timeline: [{ at: 10s, for: 5s, fault: kill, target: { node: broker-1 } }]
expect: { %s }
`

// outage records 30 s of load with a latency of 100 ms. The records that are due at 10 s wait for 4 s, and one of them fails.
func outage(t *testing.T) (part *Part, began time.Time) {
	runProcess(t, func(t *testing.T, p *process) {
		began = time.Now()
		reader := p.subscribe(billing)
		for time.Since(began) < 30*time.Second {
			if time.Since(began) == 10*time.Second {
				failed := &kgo.Record{Value: p.stamp()}
				deliver(reader, p.send(9, 4*time.Second)...)
				p.respond(failed, kerr.RequestTimedOut)
			}
			deliver(reader, p.send(10, 100*time.Millisecond)...)
			advance(900 * time.Millisecond)
			p.Sample(time.Now())
		}
		part = p.Finish(t.Context())
	})
	part.Tool = ToolK6
	return part, began
}

func newLog(t *testing.T, expect string) *faultlog.Log {
	t.Helper()
	s, err := spec.Load(fmt.Appendf(nil, drilled, expect), "drilled.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return faultlog.New(plan.Compile(s).Only(), "staging", []string{"orders"})
}

// killAt returns the log of a timeline whose fault lasts for 5 s.
func killAt(t *testing.T, began time.Time, at float64, expect string) *faultlog.Log {
	t.Helper()
	log := newLog(t, expect)
	log.Began, log.Doubts, log.Injected = began, nil, 1
	log.Faults = []reports.Fault{{Name: "kill", Target: "broker-1", FromSeconds: at, ToSeconds: at + 5}}
	return log
}

func resultWith(t *testing.T, part *Part, log *faultlog.Log) *reports.Result {
	t.Helper()
	whole := mustMerge(t, []Source{{"k6", part}})
	if err := whole.AddFaults(log); err != nil {
		t.Fatal(err)
	}
	return whole.Result()
}

// Goal: each record and each error counts in one phase, and the wait of a record that a fault has stalled is the fault's.
func TestPhases(t *testing.T) {
	part, began := outage(t)
	log := killAt(t, began, 10.2, "")
	log.Faults[0].ToSeconds = 12.5 // before the records get through
	r := resultWith(t, part, log)
	var rows []string
	for _, p := range r.LoadTest.Phases {
		rows = append(rows, fmt.Sprint(p.Phase, p.Faults, p.Acked, p.Errors, math.Round(p.ProduceP99/100)))
	}
	equal(t, "phases", rows, []string{"before[] 100 0 1", "during[kill broker-1] 9 1 40", "after[kill broker-1] 160 0 1"})
	produce := r.Latency.Produce
	equal(t, "records", []int64{produce.Before.Count, produce.During.Count, produce.After.Count}, []int64{100, 9, 160})
	equal(t, "recovery time", math.Round(r.RTOSeconds), 4)
	if text := reports.Brief(r, false); !strings.Contains(text, "broker-1 crashed at 10") || !strings.Contains(text, "during kill") {
		t.Error(text)
	}

	log.Faults = append(log.Faults,
		reports.Fault{Name: "pause", Target: "broker-3", FromSeconds: 20.5, ToSeconds: 22.5},
		reports.Fault{Name: "pause", Target: "broker-2", FromSeconds: 11, ToSeconds: 15.5})
	rows = nil
	for _, p := range resultWith(t, part, log).LoadTest.Phases {
		rows = append(rows, fmt.Sprint(p.Phase, p.Faults, p.Acked))
	}
	equal(t, "phases of three faults", rows, []string{
		"before[] 100", "during[kill broker-1 pause broker-2] 29", "after[kill broker-1 pause broker-2] 40",
		"during[pause broker-3] 30", "after[pause broker-3] 70",
	})
}

// Goal: each of the scenario's thresholds applies to its own phase, and one that the test cannot decide never passes.
func TestThresholdsOfTheScenario(t *testing.T) {
	part, began := outage(t)
	for expect, want := range map[string]reports.Verdict{
		`thresholds: { produce_latency: "max<200ms" }`:                            reports.Pass,
		`thresholds: { produce_latency: "p50<50ms" }`:                             reports.Fail,
		`thresholds: { e2e_latency: "p999<200ms" }`:                               reports.Pass,
		`during_fault: { e2e_latency: "p99<3s" }`:                                 reports.Fail,
		`during_fault: { produce_latency: "mean<3s" }`:                            reports.Pass,
		`during_fault: { produce_unavailability: { per_partition: "max<=5s" } }`:  reports.Pass,
		`during_fault: { produce_unavailability: { per_partition: "max<=3s" } }`:  reports.Fail,
		`during_fault: { produce_unavailability: { per_partition: "p50<=3s" } }`:  reports.Inconclusive,
		`thresholds: { produce_unavailability: { per_partition: "max<=200ms" } }`: reports.Pass,
		`thresholds: { produce_unavailability: { per_partition: "max<=50ms" } }`:  reports.Fail,
		`during_fault: { fetch_unavailability: { per_partition: "max<=1s" } }`:    reports.Pass,
		`thresholds: { fetch_unavailability: { per_partition: "max<=50ms" } }`:    reports.Fail,
		`thresholds: { produce_errors: { count: "==0" } }`:                        reports.Pass,
		`during_fault: { produce_errors: { count: "==0" } }`:                      reports.Fail,
		`thresholds: { consumer_lag: "max<100" }`:                                 reports.Pass,
		`thresholds: { consumer_lag: "min>100" }`:                                 reports.Fail,
		`thresholds: { lost_records: { count: "==0" } }`:                          reports.Pass,
		`thresholds: { lost_records: { count: ">0" } }`:                           reports.Fail,
		`thresholds: { recovery_time: "max<=5s" }`:                                reports.Pass,
		`thresholds: { recovery_time: "max<=3s" }`:                                reports.Fail,
		`thresholds: { isr_shrinks: { count: "==0" } }`:                           reports.Inconclusive,
		`thresholds: { produce_latency: { shop: "p99<1s" } }`:                     reports.Inconclusive,
		`recovery: 1m, during_fault: { produce_latency: "p50<200ms" }`:            reports.Pass,
		`after_heal: { produce_latency: { reach: baseline, within: 2s } }`:        reports.Pass,
		`after_heal: { consumer_lag: { reach: baseline, within: 2s } }`:           reports.Pass,
		`after_heal: { online_partitions: { reach: 100%, within: 2s } }`:          reports.Pass,
		`after_heal: { in_sync_replicas: { reach: 100%, within: 8s } }`:           reports.Pass,
		`after_heal: { in_sync_replicas: { reach: 100%, within: 3s } }`:           reports.Fail,
		`after_heal: { preferred_leaders: { reach: 100%, within: 5s } }`:          reports.Fail,
		`after_heal: { preferred_leaders: { reach: 100%, within: 5m } }`:          reports.Inconclusive,
		`after_heal: { stable_groups: { reach: 100%, within: 5s } }`:              reports.Inconclusive,
	} {
		part.States.Partitions = map[string][]State{"orders-0": {
			{From: began, Leader: 1, ISR: []int32{1, 2}, Replicas: 2, IsPreferred: true},
			{From: began.Add(14 * time.Second), Leader: 2, ISR: []int32{2}, Replicas: 2},
			{From: began.Add(20 * time.Second), Leader: 2, ISR: []int32{1, 2}, Replicas: 2},
		}}
		r := resultWith(t, part, killAt(t, began, 10, expect))
		if r.Verdict != want || len(r.Thresholds) != 1 {
			t.Errorf("%s: %s %q, want %s", expect, r.Verdict, r.PlainReasons(), want)
		}
	}
}

// Goal: a test does not pass for faults that it has not met.
func TestTimelinesThatProveNothing(t *testing.T) {
	part, began := outage(t)
	for name, change := range map[string]func(*faultlog.Log){
		"simrun was killed":             func(l *faultlog.Log) { *l = *newLog(t, "") },
		"a fault had no effect":         func(l *faultlog.Log) { l.Doubts = []faultlog.Doubt{{Kind: reports.NoEffect, Text: "planted"}} },
		"a fault came after the load":   func(l *faultlog.Log) { l.Began = began.Add(20 * time.Second) },
		"a fault came before the load":  func(l *faultlog.Log) { l.Began = began.Add(-12 * time.Second) },
		"the load ended during a fault": func(l *faultlog.Log) { l.DurationSeconds, l.Faults[0].ToSeconds = 60, 40 },
	} {
		log := killAt(t, began, 10, "")
		change(log)
		equal(t, name, resultWith(t, part, log).Verdict, reports.Inconclusive)
	}
	for want, change := range map[string]func(*Part, *faultlog.Log){
		"another run":     func(_ *Part, l *faultlog.Log) { l.Began = began.Add(-time.Hour) },
		"did not use":     func(_ *Part, l *faultlog.Log) { l.Cluster = "production" },
		`["payments"]`:    func(_ *Part, l *faultlog.Log) { l.Topics = []string{"payments"} },
		"earlier release": func(p *Part, _ *faultlog.Log) { p.Version = 1 },
	} {
		own, log := *part, killAt(t, began, 10, "")
		change(&own, log)
		if err := mustMerge(t, []Source{{"k6", &own}}).AddFaults(log); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

// Goal: a threshold that the script has skipped no longer counts as unchecked once the timeline applies it.
func TestTimelineAppliesSkippedThresholds(t *testing.T) {
	part, began := outage(t)
	part.Skipped = []Skipped{{"produce_unavailability per_partition max<=5s", "set DRILL=true", true}, {"expect.minimums", "why", false}}
	equal(t, "without the timeline", part.Result().Verdict, reports.Inconclusive)
	r := resultWith(t, part, killAt(t, began, 10, `during_fault: { produce_unavailability: { per_partition: "max<=5s" } }`))
	if r.Verdict != reports.Pass || !slices.Equal(r.NotChecked, []string{"expect.minimums (why)."}) {
		t.Errorf("%s %q, and not checked: %q", r.Verdict, r.ReasonTexts(), r.NotChecked)
	}
}
