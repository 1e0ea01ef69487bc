package load

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/reports"
)

// measured is a run of 1,000 records at a rate, each with a latency of 5 ms.
func measured(name string, rate float64) *Result {
	r := &Result{
		Workload: &Workload{Name: name, SubscriptionsPerTopic: 1, ConsumerPerSubscription: 1}, Target: "x|y", Repeat: 1, Begin: time.Unix(1000, 0),
		Seconds: 1000 / rate, Acked: 1000, Received: 1000, published: 1000, consumed: 1000, total: newLatencies(),
		Periods: []Period{{At: time.Second, Acked: 1000, Received: 1000, latencies: new([3]loadtest.Packed)}},
	}
	r.adopt(new(loadtest.NewPart(1)))
	_ = r.total.publish.RecordValues(5e6, 1000)
	return r
}

// Goal: names stay text in a terminal and in Markdown.
func TestTableEscapesNames(t *testing.T) {
	var table bytes.Buffer
	PrintTable(&table, []*Result{measured("a | b \x1b[31m<red>\n", 100)})
	if want := `| a \| b ?\[31m\<red\> | x\|y | 1 |`; !strings.Contains(table.String(), want) {
		t.Errorf("want %s:\n%s", want, &table)
	}
}

// Goal: a latency limit fails the command and the report alike, and one with nothing to measure does not pass.
func TestLatencyLimits(t *testing.T) {
	for _, c := range []struct {
		text     string
		endToEnd bool
		want     reports.Verdict
	}{{"p99=6ms", false, reports.Pass}, {"p999<4ms", false, reports.Fail}, {"max=1s", true, reports.Inconclusive}} {
		limits, err := parseLimits("flag", []string{c.text}, c.endToEnd)
		r := measured("w", 100)
		if got := r.report(limits).Verdict; err != nil || got != c.want || (missedLimits(r, limits) == nil) != (got == reports.Pass) {
			t.Errorf("%s: %s, %v", c.text, got, err)
		}
	}
	for _, text := range []string{"20ms", "p99", "p99=20", "p101=1s", "avg=1s"} {
		if _, err := parseLimits("flag", []string{text}, false); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}

// Goal: what --out has written is a baseline, and a lost record fails its report.
func TestBaseline(t *testing.T) {
	c := &Campaign{Out: t.TempDir()}
	if err := c.write(measured("w", 100)); err != nil {
		t.Fatal(err)
	}
	b, err := readBaseline(c.Out, "10%")
	if err != nil {
		t.Fatal(err)
	}
	for rate, passes := range map[float64]bool{95: true, 80: false} {
		var text bytes.Buffer
		if err := b.compare(&text, []*Result{measured("w", rate)}); (err == nil) != passes {
			t.Errorf("at %v/s: %v\n%s", rate, err, &text)
		}
	}
	lossy := measured("w", 100)
	lossy.Missing = 2
	if r := lossy.report(nil); r.Verdict != reports.Fail || r.Records.Lost != 2 {
		t.Errorf("%s with %d lost", r.Verdict, r.Records.Lost)
	}
}

// Goal: a campaign leaves nothing of an earlier one, and replaces neither a user's file nor its baseline.
func TestOutIsClaimed(t *testing.T) {
	first := measured("w", 100)
	c := &Campaign{Out: t.TempDir(), Workloads: []*Workload{first.Workload}, Repeats: 1}
	report := c.reportDir(seriesName("w", first.Target), first.Repeat)
	if err := errors.Join(c.outDir().Claim(report), c.write(first), c.writeTable([]*Result{first})); err != nil {
		t.Fatal(err)
	}
	c.inputs = []string{filepath.Join(report.Path, reports.FileResult)}
	if err := c.claimOut(); err == nil || !strings.Contains(err.Error(), "result.json, which is an input") {
		t.Errorf("over the baseline: %v", err)
	}
	c.inputs = nil
	err := c.claimOut()
	if left, _ := os.ReadDir(c.Out); err != nil || len(left) > 0 {
		t.Errorf("got %v, and %v are left", err, left)
	}
	if err := os.WriteFile(filepath.Join(c.Out, "table.md"), []byte("mine"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := c.claimOut(); err == nil || !strings.Contains(err.Error(), "table.md") {
		t.Errorf("over a user's table: %v", err)
	}
}
