package loadtest

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: a recorder's own clock decides the order of its writes, and a violation fails the test although every record is in the log.
func TestRecorderChecksLinearizability(t *testing.T) {
	runProcess(t, func(t *testing.T, p *process) {
		deliver(p.subscribe(billing), append(p.send(3, time.Second), p.send(2, time.Second)...)...)
		r := p.Finish(t.Context()).Result()
		equal(t, "verdict", r.Verdict, reports.Pass)
		if text := reports.Brief(r, false); !strings.Contains(text, "linearizable: all 5 records") {
			t.Error(text)
		}
	})
	runProcess(t, func(t *testing.T, p *process) {
		p.Sending(p.cluster, "orders", Sender{})
		early := p.broker.Store(0, []byte("sent last"))
		p.send(1, time.Second)
		advance(time.Second)
		p.orders.Produced(early, Outcome{At: SteadyNanos(time.Now()), Latency: time.Millisecond, Offset: early.Offset})
		part := p.Finish(t.Context())
		r := part.Result()
		equal(t, "counts", part.Counts(), audit.Counts{Acked: 2, LossOnly: 1})
		equal(t, "metric", part.NotLinearizable(), 1)
		equal(t, "status", r.Linearizability.Status, reports.CheckViolated)
		equal(t, "reasons", r.ReasonTexts(), []string{
			"orders-0 is not linearizable: the write at offset 0 was sent after that offset or a later one had been acknowledged or read",
		})
		equal(t, "verdict", r.Verdict, reports.Fail)
	})
}

// Goal: a merge is linearizable only if each process's history is, and all processes have seen one log.
func TestMergedHistories(t *testing.T) {
	saw := func(h audit.History) func(*Part) { return func(p *Part) { p.Checks[0].Histories[0] = h } }
	stale := audit.History{Violation: &audit.Violation{Kind: "stale-append", Text: "planted"}}
	forked := audit.History{Log: []audit.Epoch{{Number: 1, To: 99}, {Number: 2, From: 99, To: 200}}}
	for name, c := range map[string]struct {
		change  func(*Part)
		status  reports.CheckStatus
		verdict reports.Verdict
	}{
		"one log": {func(*Part) {}, reports.CheckPassed, reports.Pass},
		"a later election": {
			saw(audit.History{Log: []audit.Epoch{{Number: 1, From: 50, To: 100}, {Number: 2, From: 100, To: 200}}}),
			reports.CheckPassed, reports.Pass,
		},
		"a violation in one process":  {saw(stale), reports.CheckViolated, reports.Fail},
		"two logs":                    {saw(forked), reports.CheckViolated, reports.Fail},
		"the log of another cluster":  {func(p *Part) { saw(forked)(p); p.Checks[0].Cluster = "other" }, reports.CheckPassed, reports.Pass},
		"a checker that gave up":      {saw(audit.History{Doubt: "planted"}), reports.CheckUndecided, reports.Inconclusive},
		"unverified records":          {found(audit.Counts{Acked: 9, Unverified: 1}), reports.CheckUndecided, reports.Inconclusive},
		"a loss":                      {found(audit.Counts{Acked: 9, Lost: 1}), reports.CheckViolated, reports.Fail},
		"a duplicate":                 {found(audit.Counts{Acked: 9, Duplicated: 1}), reports.CheckViolated, reports.Fail},
		"reordering":                  {found(audit.Counts{Acked: 9, Reordered: 1}), reports.CheckViolated, reports.Fail},
		"acks=0":                      {saw(audit.History{HasUnplaced: true}), reports.CheckNotRun, reports.Pass},
		"retention":                   {found(audit.Counts{Acked: 9, Removed: 1}), reports.CheckNotRun, reports.Pass},
		"records without an id":       {found(audit.Counts{Acked: 9, LossOnly: 1}), reports.CheckNotRun, reports.Pass},
		"a process without the check": {func(p *Part) { p.Checked, p.Checks = false, nil }, reports.CheckNotRun, reports.Pass},
		"an earlier release":          {func(p *Part) { p.Version, p.Checks[0].Histories = 1, nil }, reports.CheckNotRun, reports.Pass},
		"a script that allows two logs": {func(p *Part) {
			saw(forked)(p)
			p.Thresholds = []Threshold{{Metric: MetricNotLinearizable, Source: "count>=0", Join: JoinSum}}
		}, reports.CheckViolated, reports.Pass},
	} {
		for i := range 3 {
			sources := thirds()
			for _, s := range sources {
				saw(audit.History{Log: []audit.Epoch{{Number: 1, To: 100}}})(s.Part)
			}
			c.change(sources[i].Part)
			text, err := json.Marshal(sources[i].Part)
			if err != nil {
				t.Fatal(err)
			}
			if sources[i].Part, err = decodePart(text); err != nil {
				t.Fatal(err)
			}
			if r := mustMerge(t, sources).Result(); r.Linearizability.Status != c.status || r.Verdict != c.verdict {
				t.Errorf("%s in segment %d: %s %q, %+v", name, i, r.Verdict, r.ReasonTexts(), r.Linearizability)
			}
		}
	}
}

// Goal: a process whose clock is behind does not make a merge fail.
// Method: two recorders write in turn, and by the second one's clock each of its writes is over before the other's has begun.
func TestClocksOfAMergeMayDiffer(t *testing.T) {
	runProcess(t, func(t *testing.T, first *process) {
		second := &process{Recorder: NewRecorder(first.options), broker: first.broker, cluster: first.cluster}
		second.orders = second.Sending(second.cluster, "orders", Sender{Idempotent: true, Stamped: true})
		for range 3 {
			first.send(1, time.Second)
			r := second.broker.Store(0, second.stamp())
			behind := SteadyNanos(time.Now().Add(-time.Minute))
			second.orders.Produced(r, Outcome{At: behind, ID: audit.IDOf(r.Value, second.Generator()), Offset: r.Offset})
		}
		sources := []Source{{"first", first.Finish(t.Context())}, {"second", second.Finish(t.Context())}}
		for _, s := range sources {
			s.Tool = ToolK6
		}
		r := mustMerge(t, sources).Result()
		if text := reports.Brief(r, false); r.Verdict != reports.Pass || !strings.Contains(text, "linearizable by each process's clock: all 6") {
			t.Error(text)
		}
	})
}
