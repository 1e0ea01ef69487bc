package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// summaryFailuresMax is how many failed runs of a scenario a summary names.
const summaryFailuresMax = 10

// Summary is the outcome of many runs, over scenarios and seeds. It keeps a few
// figures of each run and never the run itself. The order of Add changes nothing
// but the order of the scenarios, so that parallel jobs print the same text.
type Summary struct {
	scenarios []*scenarioSummary
}

type scenarioSummary struct {
	name                      string
	scale                     int64
	fast                      bool
	notChecked                []string // of a scale model, the same for every seed
	gaps                      []string
	runs                      int
	pass, fail, inconclusive  int
	partial                   int
	records                   Records
	shortfalls                []Shortfall // of the runs that had each
	permitted                 int64       // of the lost ones
	virtual, cpu              float64
	peakRSS                   int64
	failures                  []failure
	linearizability           linearizabilityTally
	differences               []string // the same for every seed
	lost, gap, recovery, lag  worst
	produce, endToEnd, during worst
	across                    worst // bytes between zones
	rebalances, errors        worst
}

// worst is the largest value of a measure and the seed that showed it.
type worst struct {
	value float64
	seed  uint64
	known bool
}

// never stands above every time that was measured.
const never = 1e18

func (w *worst) add(value float64, seed uint64) {
	if value < 0 {
		value = never
	}
	if !w.known || value > w.value || value == w.value && seed < w.seed {
		*w = worst{value, seed, true}
	}
}

type failure struct {
	seed      uint64
	verdict   Verdict
	reason    string
	replay    string
	cause     string // the text of its first cause
	violation string // of linearizability, with its picture
}

// Add counts a run.
func (s *Summary) Add(r *Result) {
	i := slices.IndexFunc(s.scenarios, func(c *scenarioSummary) bool { return c.name == r.Scenario })
	if i < 0 {
		i = len(s.scenarios)
		s.scenarios = append(s.scenarios, &scenarioSummary{name: r.Scenario, scale: r.Scale, fast: r.Fast, notChecked: r.NotChecked})
		s.scenarios[i].gaps = r.gapSentences()
		if risks := r.riskSentences(); len(risks) > 0 {
			s.scenarios[i].gaps = slices.Insert(s.scenarios[i].gaps, 0, "At risk: "+strings.Join(risks, " "))
		}
	}
	s.scenarios[i].fast = s.scenarios[i].fast || r.Fast // the first run may have been repeated exactly
	s.scenarios[i].add(r)
}

// Verdict is the worst of all runs: a failure, else undecided, else a pass.
// Without any run it is Inconclusive.
func (s *Summary) Verdict() Verdict {
	verdict := Inconclusive
	for i, c := range s.scenarios {
		switch v := c.verdict(); {
		case v == Fail:
			return Fail
		case i == 0:
			verdict = v
		case v == Inconclusive:
			verdict = Inconclusive
		}
	}
	return verdict
}

func (c *scenarioSummary) verdict() Verdict {
	switch {
	case c.fail > 0:
		return Fail
	case c.inconclusive > 0:
		return Inconclusive
	}
	return Pass
}

func (c *scenarioSummary) add(r *Result) {
	c.runs++
	c.linearizability.add(r)
	c.differences = r.differences()
	switch r.Verdict {
	case Pass:
		c.pass++
	case Fail:
		c.fail++
	default:
		c.inconclusive++
	}
	if r.Partial {
		c.partial++
	}
	if r.Verdict != Pass {
		reason := ""
		if len(r.Reasons) > 0 {
			reason = r.PlainReasons()[0]
		} else if len(r.Anomalies) > 0 {
			reason = r.Anomalies[0].sentence()
		}
		f := failure{seed: r.Seed, verdict: r.Verdict, reason: reason, replay: r.Replay}
		if len(r.Causes) > 0 && r.Causes[0].Kind != CauseUnknown {
			f.cause = r.Causes[0].Finding()
		}
		if r.linearizability().Status == CheckViolated {
			f.violation = r.linearizabilityPhrase()
		}
		c.failures = append(c.failures, f)
	}
	c.virtual += r.VirtualSeconds
	c.cpu += r.CPUSeconds
	c.peakRSS = max(c.peakRSS, r.PeakRSSBytes)
	c.shortfalls = addShortfalls(c.shortfalls, r.Shortfalls)
	c.records.Acked += r.Records.Acked
	c.records.Lost += r.Records.Lost
	if r.lossPermitted() {
		c.permitted += r.Records.Lost
	}
	c.records.Duplicated += r.Records.Duplicated
	c.records.Reordered += r.Records.Reordered
	c.records.Unverified += r.Records.Unverified
	if u, ok := r.worst(); ok {
		c.gap.add(u.length, r.Seed)
	}
	c.lost.add(float64(r.Records.Lost), r.Seed)
	for _, x := range []struct {
		of      *worst
		seconds float64
	}{{&c.recovery, r.RTOSeconds}, {&c.lag, r.LagRecoverySeconds}} {
		if x.seconds >= 0 || !r.Partial { // an interrupted run has not come to it
			x.of.add(x.seconds, r.Seed)
		}
	}
	p := &r.Latency.Produce
	if p.Outside.Count > 0 {
		c.produce.add(p.Outside.P99, r.Seed)
	}
	if p.During.Count > 0 {
		c.during.add(p.During.P99, r.Seed)
	}
	if e := &r.Latency.E2E.Outside; e.Count > 0 {
		c.endToEnd.add(e.P99, r.Seed)
	}
	_, across := zoneBytes(r.ZoneTraffic)
	c.across.add(float64(across), r.Seed)
	c.rebalances.add(float64(r.Rebalances), r.Seed)
	c.errors.add(float64(r.ProduceErrors+r.CallErrors), r.Seed)
}

// Text is the summary in at most 80 columns: one block per scenario with its
// verdicts, the worst values over its seeds, and the seeds that did not pass
// with the command that repeats each; then the scenarios side by side, if there
// are several.
func (s *Summary) Text(color bool) string {
	t := &terminal{color: color}
	for i, c := range s.scenarios {
		if i > 0 {
			t.line()
		}
		t.scenario(c)
	}
	if len(s.scenarios) > 1 {
		t.sideBySide(s.scenarios)
	}
	return t.text.String()
}

// sideBySide compares scenarios, which may be one outage of several layouts: what
// was lost (RPO), how long it took (RTO), and what it costs when all is well.
func (t *terminal) sideBySide(list []*scenarioSummary) {
	const row = "  %s %8s %11s %11s %8s %11s"
	const nameColumns = 24
	t.line()
	t.line(t.paint(bold, "Side by side"), t.paint(dim, "  worst over the seeds; p99 is produce latency in ms outside faults"))
	t.line(t.paint(dim, fmt.Sprintf(row, textlayout.Pad("", nameColumns), "lost", "RTO", "outage", "p99", "cross-zone")))
	cell := func(w worst, spell func(float64) string) string {
		if !w.known {
			return "–"
		}
		return spell(w.value)
	}
	for _, c := range list {
		name := t.rowName(clean(c.name), nameColumns)
		t.line(fmt.Sprintf(row, name, cell(c.lost, worstCount), cell(c.recovery, worstSeconds),
			cell(c.gap, secondsText), cell(c.produce, millisText), cell(c.across, func(n float64) string { return BytesText(int64(n)) })))
	}
}

func (t *terminal) scenario(c *scenarioSummary) {
	v := c.verdict()
	runs := plural.Of(int64(c.runs), "run")
	if mode := modeText(c.scale, c.fast); mode != "" {
		runs = mode + "  " + runs
	}
	t.title(v, clean(c.name), runs)
	if c.scale > 1 {
		t.notChecked("", &Result{NotChecked: c.notChecked})
	}
	if v == Pass {
		t.differences("", c.gaps)
	}
	some := func(n int, what string) string {
		if n == 0 {
			return ""
		}
		return count(int64(n)) + " " + what
	}
	t.hang("  ", 2, plain, glued(count(int64(c.pass))+" passed", some(c.fail, "failed"),
		some(c.inconclusive, "inconclusive"), some(c.partial, "interrupted"),
		secondsText(c.virtual)+" virtual in "+secondsText(c.cpu)+" CPU"))
	n := &c.records
	lost := count(n.Lost) + " lost"
	switch {
	case n.Lost > 0 && c.permitted == n.Lost:
		lost += " as permitted"
	case c.permitted > 0:
		lost += ", " + count(c.permitted) + " of them as permitted"
	}
	t.hang("  ", 2, plain, glued(count(n.Acked)+" acked", lost, count(n.Duplicated)+" duplicated",
		count(n.Reordered)+" reordered", count(n.Unverified)+" unverified"))
	for _, text := range c.linearizability.lines() {
		t.hang("  ", 2, plain, text)
	}
	if len(c.shortfalls) > 0 {
		list := slices.SortedFunc(slices.Values(c.shortfalls), func(a, b Shortfall) int { return cmp.Compare(a.Kind, b.Kind) })
		t.hang("  ", 2, yellow, "in the affected runs: "+glued(shortfallTexts(list)...))
	}
	t.differences("  ", c.differences)
	t.line(t.paint(dim, "  worst over the seeds"))
	for _, row := range []struct {
		name string
		worst
		spell func(float64) string
	}{
		{"longest produce stall", c.gap, secondsText},
		{"RTO", c.recovery, worstSeconds},
		{"lag recovery", c.lag, worstSeconds},
		{"produce p99, no fault", c.produce, worstMillis},
		{"produce p99, fault", c.during, worstMillis},
		{"end to end p99, no fault", c.endToEnd, worstMillis},
		{"rebalances", c.rebalances, worstCount},
		{"application errors", c.errors, worstCount},
	} {
		if row.known {
			t.line(fmt.Sprintf("    %-26s %12s   seed %s", row.name, row.spell(row.value), SeedText(row.seed)))
		}
	}
	t.failures(c)
}

func worstSeconds(s float64) string {
	if s == never {
		return "never"
	}
	return eventually(s)
}

func worstMillis(ms float64) string { return secondsText(ms / 1000) }

func worstCount(n float64) string { return count(int64(n)) }

func (t *terminal) failures(c *scenarioSummary) {
	if len(c.failures) == 0 {
		return
	}
	list := slices.Clone(c.failures)
	slices.SortStableFunc(list, func(a, b failure) int { return cmp.Compare(a.seed, b.seed) })
	t.line(t.paint(dim, "  did not pass"))
	for i, f := range list {
		if i == summaryFailuresMax {
			t.hang("    ", 4, plain, "and "+plural.Of(int64(len(list)-i), "seed")+" more")
			return
		}
		text := "seed " + SeedText(f.seed) + " " + string(f.verdict)
		if f.reason != "" {
			text += ": " + clean(f.reason)
		}
		m := f.verdict.mark()
		t.hang("    "+t.paint(m.style, m.sign)+" ", 6, plain, clean(text))
		if i == 0 && f.cause != "" { // the other seeds mostly repeat it
			t.hang("      ", 6, plain, "Cause: "+clean(f.cause))
		}
		if f.violation != "" {
			t.hang("      ", 6, plain, f.violation)
		}
		if f.replay != "" {
			t.command("      ", clean(f.replay))
		}
	}
}
