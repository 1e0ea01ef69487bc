package loadtest

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/reports"
)

// Goal: the samples have the percentiles of the records and are few, whenever the stalls come and however the rate changes.
func TestThinnedSamplesKeepThePercentiles(t *testing.T) {
	testtier.Long(t)
	type phase struct {
		seconds, rate int
		stalled       bool
	}
	for name, phases := range map[string][]phase{
		"a small test":         {{15, 100, false}, {5, 100, true}},
		"a stall at the start": {{1, 20_000, true}, {49, 20_000, false}},
		"a stall at the end":   {{47, 20_000, false}, {3, 20_000, true}},
		"a steep ramp":         {{5, 50, true}, {20, 1000, false}, {5, 300_000, false}},
	} {
		var thinner Thinner[string]
		series, random := thinner.Series("", nil), rand.New(rand.NewPCG(1, 2))
		var records, samples []time.Duration
		take := func(all []Samples[string]) {
			for _, s := range all {
				samples = append(samples, slices.Repeat([]time.Duration{s.Latency}, int(s.Count))...)
			}
		}
		now := time.Unix(1000, 0)
		for _, p := range phases {
			for range p.seconds {
				for range p.rate {
					latency := time.Duration((1 + random.ExpFloat64()) * float64(time.Millisecond))
					if p.stalled {
						latency += time.Duration(random.Int64N(int64(5 * time.Second)))
					}
					records = append(records, latency)
					series.Record(latency, now.UnixNano())
				}
				now = now.Add(time.Second)
				take(thinner.Live(now, time.Unix(1050, 0).Sub(now)))
			}
		}
		take(thinner.Final())
		slices.Sort(records)
		slices.Sort(samples)
		for _, quantile := range []float64{0.5, 0.9, 0.95, 0.99, 1} {
			at := func(all []time.Duration) float64 { return float64(all[int(quantile*float64(len(all)-1))]) }
			if math.Abs(at(samples)/at(records)-1) > 0.05 {
				t.Errorf("%s: p%g is %v, and by record %v", name, 100*quantile, time.Duration(at(samples)), time.Duration(at(records)))
			}
		}
		if len(samples) > min(len(records), samplesMax) {
			t.Errorf("%s: %d samples of %d records", name, len(samples), len(records))
		}
	}
}

// Goal: a bucket stands for its latencies within 0.4 %.
func TestBuckets(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		latency := time.Duration(rapid.Int64Range(1, microsMax).Draw(t, "micros")) * time.Microsecond
		var b Buckets
		b.Record(latency, 3)
		if got := unpack(b.Pack()); got.total != 3 || math.Abs(got.millisAt(1)/Millis(latency)-1) > 0.004 {
			t.Fatalf("%v became %d of %v ms", latency, got.total, got.millisAt(1))
		}
	})
}

// Goal: stretches count each offset once.
func TestStretches(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var s Stretches
		seen := map[int64]bool{}
		for _, from := range rapid.SliceOf(rapid.Int64Range(0, 60)).Draw(t, "from") {
			to, before := from+1+from%4, len(seen)
			for offset := from; offset < to; offset++ {
				seen[offset] = true
			}
			if fresh := s.add(Stretch{from, to}); fresh != int64(len(seen)-before) {
				t.Fatalf("%d..%d has %d new offsets, not %d: %v", from, to, len(seen)-before, fresh, s)
			}
		}
	})
}

// Goal: failures in a row are one stall, and an idle time is none.
func TestStallMeter(t *testing.T) {
	const second = int64(time.Second)
	var m StallMeter
	m.Served(100*second, 101*second)
	m.Failed(200*second, 210*second)
	m.Failed(209*second, 219*second)
	m.Served(218*second, 222*second)
	m.Failed(300*second, 301*second)
	m.Served(400*second, 401*second)
	if got, want := m.Longest(), (Stall{time.Unix(200, 0), 22 * time.Second}); got != want {
		t.Errorf("%v, want %v", got, want)
	}
}

// segment is a k6 process with 100 records of one latency.
func segment(generator uint64, name string, latency time.Duration, lost int64) Source {
	p := NewPart(generator)
	var b Buckets
	b.Record(latency, 100)
	_ = p.Produce.RecordValues(int64(latency), 100)
	p.Tool, p.Name, p.Segment, p.Checked = ToolK6, "test", name, true
	p.Records = reports.Records{Offered: 100, Acked: 100, Delivered: 100, Deliveries: 100}
	p.Seconds = []Second{{Unix: 1000, Acked: 100, Lag: 60, Produce: b.Pack()}, {Unix: 1001}}
	p.Checks = []Check{{Result: audit.Result{Topic: "t", Partitions: map[int32]audit.Counts{0: {Acked: 100, Lost: lost}}}}}
	p.Checks[0].Histories = map[int32]audit.History{0: {}}
	from := int64(generator-1) * 90
	p.Progress = []Progress{{Group: "g", Partition: "t-0", Position: from + 100, End: 200, Delivered: Stretches{{from, from + 100}}}}
	p.Thresholds = []Threshold{
		{Metric: "latency", Source: "p(40)<50", Join: JoinLatencies, Latencies: b.Pack(), Failed: latency > 50*time.Millisecond},
		{Metric: "lag", Source: "max<100", Join: JoinLag, Value: 60},
		{Metric: "unread", Source: "value==0", Join: JoinUnread, Empty: true},
		{Metric: "records", Source: "count>=200", Join: JoinSum, Value: 100, Failed: true},
	}
	return Source{"dir-" + name, &p}
}

// Goal: a merge adds up the checks, and evaluates each threshold for the whole test.
func TestMerge(t *testing.T) {
	dir := t.TempDir()
	second := segment(2, "1/2:1", time.Second, 3)
	if err := second.Write(dir, second.Result()); err != nil {
		t.Fatal(err)
	}
	stored, err := ReadPart(dir)
	if err != nil {
		t.Fatal(err)
	}
	whole, err := Merge([]Source{segment(1, "0:1/2", time.Millisecond, 0), {dir, stored}})
	if err != nil {
		t.Fatal(err)
	}
	r := whole.Result()
	want := reports.Records{Offered: 200, Acked: 200, Delivered: 190, Deliveries: 200, Redelivered: 10, Lost: 3}
	wantReasons := []string{"3 records acknowledged and not in the log at the end", "lag max<100: measured 120", "unread value==0: measured 10"}
	if diff := cmp.Diff(want, r.Records) + cmp.Diff(wantReasons, r.ReasonTexts()); diff != "" || r.Verdict != reports.Fail {
		t.Errorf("%s: %s", r.Verdict, diff)
	}
	if q := r.Latency.Produce.Whole; q.Count != 200 || math.Round(q.P50) != 1 || math.Round(q.P95/10) != 100 {
		t.Errorf("the latencies are %+v", q)
	}
}

// Goal: a merge never passes for a test of which it has not seen everything.
func TestMergeRefuses(t *testing.T) {
	first, later := segment(1, "0:1/2", time.Millisecond, 0), segment(2, "1/2:1", time.Millisecond, 0)
	first.Running, later.Running = Period{1e9, 5e9}, Period{6e9, 9e9}
	for want, sources := range map[string][]Source{
		"segment 1/2:1 is missing":   {first},
		"segment 1/2:2/3 is missing": {first, segment(2, "2/3:1", time.Millisecond, 0)},
		"same load generator":        {first, first},
		"overlaps":                   {first, segment(2, "1/3:1", time.Millisecond, 0)},
		"had ended 1 s before":       {first, later},
		"only one of":                {first, segment(2, "", time.Millisecond, 0)},
	} {
		if _, err := Merge(sources); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

// Goal: only a test that has shown something passes.
func TestVerdicts(t *testing.T) {
	count := func(c audit.Counts) func(*Part) { return func(p *Part) { p.Checks[0].Partitions[0] = c } }
	for name, c := range map[string]struct {
		change func(*Part)
		want   reports.Verdict
	}{
		"healthy":                  {func(*Part) {}, reports.Pass},
		"loss without a threshold": {count(audit.Counts{Acked: 100, Lost: 1}), reports.Fail},
		"unverified":               {count(audit.Counts{Acked: 100, Unverified: 1}), reports.Inconclusive},
		"a duplicate of a retry":   {count(audit.Counts{Acked: 100, Duplicated: 1}), reports.Pass},
		"a duplicate with idempotence": {func(p *Part) {
			p.Checks[0].Partitions[0], p.Checks[0].Idempotent = audit.Counts{Acked: 100, Duplicated: 1}, true
		}, reports.Fail},
		"loss that a threshold allows": {func(p *Part) {
			p.Checks[0].Partitions[0] = audit.Counts{Acked: 100, Lost: 1}
			p.Thresholds = []Threshold{{Metric: MetricLost, Source: "count<5", Value: 1}}
		}, reports.Pass},
		"a threshold without a sample": {func(p *Part) { p.Thresholds = []Threshold{{Metric: "m", Source: "p(95)<5", Empty: true}} }, reports.Inconclusive},
		"no record":                    {func(p *Part) { p.Records, p.Checks = reports.Records{}, nil }, reports.Inconclusive},
		"an idle consumer":             {func(p *Part) { p.Received["group g"] = 0 }, reports.Inconclusive},
		"an exception":                 {func(p *Part) { p.ScriptErrors = 1 }, reports.Inconclusive},
		"interrupted":                  {func(p *Part) { p.Interruption = "stopped" }, reports.Inconclusive},
	} {
		p := segment(1, "", time.Millisecond, 0).Part
		p.Thresholds = nil
		if c.change(p); p.Result().Verdict != c.want {
			t.Errorf("%s: %s %q, want %s", name, p.Result().Verdict, p.Result().ReasonTexts(), c.want)
		}
	}
}

// Goal: a damaged part is refused, or can be merged and reported.
func FuzzPart(f *testing.F) {
	text, _ := json.Marshal(segment(1, "0:1", time.Second, 3).Part)
	f.Add(text)
	f.Fuzz(func(_ *testing.T, text []byte) {
		if p, err := decodePart(text); err == nil {
			if whole, err := Merge([]Source{{"dir", p}}); err == nil {
				whole.Result()
			}
		}
	})
}
