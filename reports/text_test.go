package reports

// Goal: the terminal's texts read well in 80 columns and say the same with and
// without colour. Method: golden files for the reader, properties for the rest.

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/internal/text/textlayout"
	"github.com/windtunnel/windtunnel/reports/document"
)

func TestTextGolden(t *testing.T) {
	golden(t, "pass.txt", []byte(Text(sample(), false)))
	golden(t, "fail.txt", []byte(Text(failed(), false)))
	golden(t, "permitted.txt", []byte(Text(permitted(), false)))
	golden(t, "inconclusive.txt", []byte(Text(undecided(), false)))
	golden(t, "lines.txt", []byte(Line(sample(), false)+Line(failed(), false)+Line(undecided(), false)))
	golden(t, "empty.txt", []byte(Text(&Result{Scenario: "empty", Verdict: Inconclusive, Reasons: reasonsOf("Nothing happened.")}, false)))
	golden(t, "progress.txt", []byte(Progress(ProgressState{Scenario: "zone-failure", Seed: 42, Events: 12_300_000,
		VirtualSeconds: 252, TotalSeconds: 720, CPUSeconds: 3.4, Acked: 1_260_000})+"\n"+
		Progress(ProgressState{Scenario: "zone-failure", Seed: 43, Run: 2, Runs: 500})+"\n"))
}

func summary() *Summary {
	s := new(Summary)
	for seed := range uint64(500) {
		r := sample()
		if seed%40 == 7 {
			r = failed()
		}
		if seed == 300 {
			r = undecided()
		}
		r.Seed = seed
		r.Replay = fmt.Sprintf("simrun scenarios/zone-failure.yaml --seed %d", seed)
		r.RTOSeconds += float64(seed%97) / 10
		s.Add(r, "")
	}
	other := sample()
	other.Scenario, other.LagRecoverySeconds = "rolling-restart", -1
	s.Add(other, "")
	return s
}

func TestSummaryGolden(t *testing.T) { golden(t, "summary.txt", []byte(summary().Text(false))) }

// Goal: the overview opens with the run that lost the most, and its table has the failures before the runs that passed.
func TestOverviewHasTheWorstRunFirst(t *testing.T) {
	s := new(Summary)
	s.Add(&Result{Scenario: "calm", Verdict: Pass}, "calm-0/report.html")
	for seed := range uint64(2 * summaryPageRunsMax) {
		r := &Result{Scenario: "lossy", Seed: seed, Verdict: Pass}
		if lost := map[uint64]int64{5: 1, 311: 3}[seed]; lost > 0 {
			r.Verdict, r.Records.Lost = Fail, lost
		}
		s.Add(r, fmt.Sprintf("lossy-%d/report.html", seed))
	}
	page, err := s.HTML()
	order := regexp.MustCompile(`(?s)^[^"]*"lossy-311/report.html">The worst run is seed 311, which lost 3 acknowledged records.*` +
		`lost records.*the worst 200.*"lossy-311/.*"lossy-5/.*"lossy-0/.*"calm-0/`)
	if _, links, _ := strings.Cut(string(page), "<a "); err != nil || !order.MatchString(links) {
		t.Errorf("%v\n%.3000s", err, links)
	}
}

func TestSummaryVerdict(t *testing.T) {
	of := func(verdicts ...Verdict) Verdict {
		s := new(Summary)
		for i, v := range verdicts {
			s.Add(&Result{Scenario: fmt.Sprint(i % 2), Verdict: v}, "")
		}
		return s.Verdict()
	}
	for _, c := range []struct {
		want Verdict
		got  Verdict
	}{
		{Inconclusive, of()}, {Pass, of(Pass, Pass, Pass)}, {Fail, of(Pass, Inconclusive, Fail)}, {Fail, of(Fail, Pass)},
		{Inconclusive, of(Pass, Inconclusive)}, {Inconclusive, of(Inconclusive, Pass, Pass)},
	} {
		if c.want != c.got {
			t.Errorf("verdict %s, want %s", c.got, c.want)
		}
	}
}

// Parallel jobs finish in any order, and the text is the same.
func TestSummaryDoesNotDependOnOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var runs []*Result
		for seed := range uint64(8) {
			r := &Result{Scenario: "s", Seed: seed, Verdict: rapid.SampledFrom([]Verdict{Pass, Fail, Inconclusive}).Draw(t, "verdict"),
				RTOSeconds: float64(rapid.IntRange(-1, 2).Draw(t, "rto"))}
			runs = append(runs, r)
		}
		var a, b Summary
		for _, r := range runs {
			a.Add(r, "")
		}
		for _, r := range rapid.Permutation(runs).Draw(t, "order") {
			b.Add(r, "")
		}
		if diff := cmp.Diff(a.Text(false), b.Text(false)); diff != "" {
			t.Fatal(diff)
		}
	})
}

var escapes = regexp.MustCompile("\x1b\\[[0-9]+m")

func TestColorChangesNoCharacter(t *testing.T) {
	for _, r := range []*Result{sample(), failed(), undecided()} {
		colored := Text(r, true) + Line(r, true)
		if colored == Text(r, false)+Line(r, false) {
			t.Errorf("%s: no colour", r.Verdict)
		}
		if diff := cmp.Diff(Text(r, false)+Line(r, false), escapes.ReplaceAllString(colored, "")); diff != "" {
			t.Errorf("%s (-plain +coloured):\n%s", r.Verdict, diff)
		}
	}
}

func TestControlCharactersDoNotReachTheTerminal(t *testing.T) {
	s := new(Summary)
	for _, text := range hostile {
		r := poison(text)
		s.Add(r, "")
		out := Text(r, false) + Line(r, false) + s.Text(false) + Progress(ProgressState{Scenario: text})
		if i := strings.IndexFunc(out, func(c rune) bool { return c != '\n' && (c < ' ' || c == 0x7f || c == 0x202e || c == 0x2028) }); i >= 0 {
			t.Errorf("%q leaves %q", text, out[i:min(i+20, len(out))])
		}
	}
}

// texts are the names and sentences that may come along: long, wide, hostile.
var texts = rapid.OneOf(
	rapid.SampledFrom(append(slices.Clone(hostile), "", "日本語の長い名前日本語の長い名前日本語の長い名前", strings.Repeat("long", 60), strings.Repeat("many words ", 40))),
	rapid.String(),
)

// figures include the absurd.
var figures = rapid.OneOf(rapid.Float64(), rapid.Float64Range(-1, 1e6), rapid.SampledFrom([]float64{0, -1, math.NaN(), math.Inf(1), 1e-9, 999.96, 99.96, 59.97}))

func drawResult(t *rapid.T) *Result {
	text := func(what string) string { return texts.Draw(t, what) }
	figure := func() float64 { return figures.Draw(t, "figure") }
	integer := func() int64 { return rapid.Int64().Draw(t, "integer") }
	quantiles := func() Quantiles {
		return Quantiles{integer(), figure(), figure(), figure(), figure(), figure()}
	}
	r := poison(text("text"))
	r.Verdict = rapid.SampledFrom([]Verdict{Pass, Fail, Inconclusive, Verdict(text("verdict"))}).Draw(t, "verdict")
	r.Seed, r.Events, r.Partial = rapid.Uint64().Draw(t, "seed"), rapid.Uint64().Draw(t, "events"), rapid.Bool().Draw(t, "partial")
	r.VirtualSeconds, r.CPUSeconds, r.PeakRSSBytes = figure(), figure(), integer()
	r.Records = Records{integer(), integer(), integer(), integer(), integer(), integer(), integer(), integer(), integer(), integer(), integer(), integer()}
	r.RPO = RPO{integer(), integer(), figure()}
	r.RTOSeconds, r.LagRecoverySeconds, r.PeakLagRecords = figure(), figure(), integer()
	r.Latency.Produce = Phases{quantiles(), quantiles(), quantiles(), quantiles(), quantiles()}
	r.Elections, r.ProduceRetries = int(integer()), integer()
	r.Claims = append(r.Claims, Claim{text("claim"), []string{text("topic")}, true, true, text("why"), false, ""})
	r.Thresholds = append(r.Thresholds, Threshold{Name: text("name"), Phase: text("phase"), Measured: text("measured"), Held: true, Why: text("why")})
	r.Faults = append(r.Faults, Fault{text("verb"), text("target"), text("detail"), []string{text("node")}, figure(), figure(), 0})
	r.Unavailability = append(r.Unavailability, Unavailability{text("partition"), figure(), figure(), figure(), figure(), text("error")})
	r.Stalls = append(r.Stalls, Stall{text("what"), figure(), figure()})
	r.ZoneTraffic = append(r.ZoneTraffic, ZoneTraffic{text("from"), text("to"), rapid.Int64Range(0, 1<<50).Draw(t, "bytes")})
	r.Shortfalls = []Shortfall{{ShortfallFailed, integer(), integer()}, {ShortfallUnread, integer(), integer()}}[:rapid.IntRange(0, 2).Draw(t, "shortfalls")]
	r.Replay = "simrun " + text("replay")
	return r
}

func TestWidth(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := drawResult(t)
		s := new(Summary)
		s.Add(r, "")
		progress := Progress(ProgressState{r.Scenario, r.Seed, 3, rapid.Int().Draw(t, "runs"), r.Events, r.VirtualSeconds,
			figures.Draw(t, "total"), r.CPUSeconds, r.Records.Acked})
		if strings.Contains(progress, "\n") || textlayout.Width(progress) > columnsMax-1 {
			t.Fatalf("progress takes %d columns: %q", textlayout.Width(progress), progress)
		}
		if line := Line(r, false); strings.Count(line, "\n") != 1 {
			t.Fatalf("--quiet is not one line: %q", line)
		}
		for line := range strings.Lines(Text(r, false) + Brief(r, false) + s.Text(false)) {
			line = strings.TrimSuffix(line, "\n")
			isCommand := strings.HasSuffix(line, strings.TrimRight(document.Clean(r.Replay), " "))
			if textlayout.Width(line) > columnsMax && !isCommand {
				t.Fatalf("%d columns: %q", textlayout.Width(line), line)
			}
		}
	})
}

// A name that fits into a line is never cut, and neither is a number beside it.
func TestLongNamesStayWhole(t *testing.T) {
	const topic = "com.example.shop.checkout.orders-and-payments.v1-1"
	r := &Result{Thresholds: []Threshold{{Name: "produce_unavailability per_partition max<=1s", Phase: "during", Measured: "8.355s", Why: topic}},
		Unavailability: []Unavailability{{Partition: topic, LongestSeconds: 8.355, FromSeconds: 20.2}}}
	text := Text(r, false)
	for want, times := range map[string]int{topic: 2, "20.2 s": 1} {
		if strings.Count(text, want) < times {
			t.Errorf("%s is cut:\n%s", want, text)
		}
	}
}

// Goal: the command that is printed is the command, on one line, whatever quotes it has.
func TestCommandIsNeverWrapped(t *testing.T) {
	r := failed()
	r.Replay = "simrun " + textlayout.ShellWord("it's <a> & b/"+strings.Repeat("long  name ", 12)+".yaml") + " --seed 11"
	var seeds Summary
	seeds.Add(r, "")
	for _, text := range []string{Brief(r, false), Text(r, false), seeds.Text(false)} {
		if !strings.Contains(text, " "+r.Replay+"\n") {
			t.Error(text)
		}
	}
}

func TestFigures(t *testing.T) {
	for _, c := range [][2]string{
		{count(-1234567), "-1,234,567"}, {count(math.MinInt64), "-9,223,372,036,854,775,808"}, {shortCount(9_999), "9,999"},
		{shortCount(10_000), "10.0k"}, {shortCount(999_960), "1.00M"}, {shortCount(1_260_000), "1.26M"},
		{BytesText(999), "999 B"}, {BytesText(84_213_760), "84.2 MB"}, {BytesText(999_600), "1.00 MB"},
		{millisText(9.999), "10.00"}, {millisText(9842.1), "9,842"}, {millisText(0), "0.00"},
		{eventually(-1), "never"}, {eventually(0), "0 s"}, {speedText(720, 9.8), "73.5x"}, {speedText(1, 0), ""},
		{shareText(0, 9), "0%"}, {shareText(1, 1000), "less than 1%"}, {shareText(1, 3), "33%"}, {shareText(999, 1000), "more than 99%"}, {shareText(9, 9), "100%"},
	} {
		if c[0] != c[1] {
			t.Errorf("%q, want %q", c[0], c[1])
		}
	}
}
