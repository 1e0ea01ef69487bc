package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// The terminal shows the worst and the first of long lists; result.json and the
// page have the rest.
const (
	textAnomaliesMax      = 5
	textFaultsMax         = 12
	textHaltsMax          = 6
	textUnavailabilityMax = 3
	textStallsMax         = 8
	textTrafficMax        = 6
	textReasonsMax        = 6
	errorsMax             = 5 // on the page too
)

// Text is the whole terminal summary of one run, at most 80 columns wide: the verdict
// first, the command that repeats the run last. Colour is for terminals only and
// changes no character.
func Text(r *Result, color bool) string {
	t := &terminal{color: color}
	t.verdict(r)
	if r.Program != nil {
		return t.programRun(r)
	}
	t.causes(r)
	t.claims(r)
	t.linearizability(r)
	t.thresholds(r)
	t.records(r)
	t.objectStores(r)
	t.failovers(r)
	t.faults(r)
	t.halts(r)
	t.latency(r)
	t.latencyBreakdown(r)
	t.unavailability(r)
	t.churn(r)
	t.headroom(r)
	t.zoneTraffic(r)
	t.anomalies(r)
	t.caveats(r)
	if r.Replay != "" {
		t.section("Replay", "")
		t.command("  ", clean(r.Replay))
	}
	return t.text.String()
}

// Line is one run in one line, for --quiet. A long name or reason makes the line wider than 80 columns.
func Line(r *Result, color bool) string {
	t := &terminal{color: color}
	word := textlayout.Pad(strings.ToUpper(string(r.Verdict)), verdictColumns)
	what := clean(r.Scenario) + " " + SeedText(r.Seed)
	if r.LoadTest != nil {
		what = clean(r.Scenario)
	}
	var fact string
	switch {
	case len(r.Reasons) > 0:
		fact = clean(r.PlainReasons()[0])
	case len(r.Shortfalls) > 0:
		fact = join(shortfallTexts(r.Shortfalls)...)
	default:
		made, held := r.claimTally()
		fact = join(fmt.Sprintf("%d/%d guarantees", held, made), shortCount(r.Records.Acked)+" acked",
			speedText(r.VirtualSeconds, r.CPUSeconds))
	}
	if r.Partial {
		fact = join("partial", fact)
	}
	if mode := modeText(r.Scale, r.Fast); mode != "" {
		fact = join(mode, fact)
	}
	what = textlayout.Pad(what, 28)
	return t.paint(r.Verdict.mark().style, clean(word)) +
		strings.TrimRight("  "+what+"  "+fact, " ") + "\n"
}

// headline is the verdict's own line, with the records that did not go the whole way. It wraps only between those.
func (t *terminal) headline(r *Result) {
	facts := []string{r.RunName()}
	if mode := modeText(r.Scale, r.Fast); mode != "" {
		facts[0] = mode + "  " + facts[0]
	}
	facts = append(facts, shortfallTexts(r.Shortfalls)...)
	t.title(r.Verdict, clean(r.Scenario), facts...)
}

// coveredText is the time that a partial run covers.
func (r *Result) coveredText() string {
	seconds := r.VirtualSeconds
	if r.StoppedSeconds != nil {
		seconds = *r.StoppedSeconds
	}
	if seconds < 0 {
		return "a part of the warm-up"
	}
	return "the first " + clockText(seconds) + " of " + r.Time() + " time"
}

// notices say in which way a run is unusual.
func (r *Result) notices() (texts []string) {
	if r.Partial {
		texts = append(texts, "Interrupted: everything below covers "+r.coveredText()+" only.")
	}
	for _, s := range r.Stuck {
		if s.Expected {
			texts = append(texts, "Stuck as expected (expect.stuck): "+clean(s.Text)+".")
		}
	}
	if len(r.KnownBugs) > 0 {
		texts = append(texts, "The broker runs with these bugs switched on: "+clean(strings.Join(r.KnownBugs, ", ")))
	}
	return texts
}

// readingNotes say how to read the figures of a run.
func (r *Result) readingNotes() (texts []string) {
	if note := r.closeCallNote(); note != "" {
		texts = append(texts, note)
	}
	if r.Scale > 1 {
		texts = append(texts, r.ScaleNote())
	}
	if r.Fast {
		texts = append(texts, r.FastNote())
	}
	return append(texts, r.assumptionNotes()...)
}

func (t *terminal) verdict(r *Result) {
	s := r.Verdict.mark().style
	t.headline(r)
	if r.Description != "" {
		t.hang("", 0, dim, clean(r.Description))
	}
	for _, text := range r.notices() {
		t.hang("", 0, yellow, text)
	}
	for i, reason := range r.PlainReasons() {
		if i == textReasonsMax {
			t.hang("  ", 2, s, fmt.Sprintf("and %s", plural.Of(int64(len(r.Reasons)-i), "more reason")))
			break
		}
		t.hang(t.paint(s, "→ "), 2, plain, clean(reason))
	}
	if r.LoadTest != nil {
		t.hang("", 0, dim, r.LoadTest.lede(r.VirtualSeconds))
		return
	}
	if r.Real {
		t.hang("", 0, dim, secondsText(r.VirtualSeconds)+" on real processes")
		return
	}
	speed := speedText(r.VirtualSeconds, r.CPUSeconds)
	if speed != "" {
		speed = " (" + speed + ")"
	}
	rss := ""
	if r.PeakRSSBytes > 0 {
		rss = BytesText(r.PeakRSSBytes)
	}
	trace := ""
	if r.TraceHash != "" {
		trace = "trace " + clean(r.TraceHash)
	}
	t.hang("", 0, dim, glued(secondsText(r.VirtualSeconds)+" virtual in "+secondsText(r.CPUSeconds)+" CPU"+speed,
		plural.Of(int64(r.Events), "event"), rss, trace))
	if model := r.Fidelity.model(); len(model) > 0 {
		t.hang("", 0, dim, "Model: "+glued(model...))
	}
}

// caveats has everything that qualifies the verdict, including what is true of every simulated run.
func (t *terminal) caveats(r *Result) {
	var warnings []string
	for _, text := range r.Warnings {
		warnings = append(warnings, labelledWarning(text))
	}
	notes := slices.Concat(r.readingNotes(), r.differences(), r.limitsOfEveryPass())
	if len(warnings)+len(r.NotChecked)+len(notes) > 0 {
		t.line()
	}
	t.differences("", warnings)
	t.notChecked("", r)
	t.differences("", notes)
	if r.Verdict == Pass && r.MoreSeeds != "" {
		t.section("More seeds", "")
		t.command("  ", clean(r.MoreSeeds))
	}
}

// notChecked lists what the verdict does not cover.
func (t *terminal) notChecked(prefix string, r *Result) {
	for _, text := range r.NotChecked {
		t.hang("", 0, yellow, prefix+"Not checked: "+clean(text))
	}
}

// claims lists the guarantees that passed side by side, and gives the reason for each of the others.
func (t *terminal) claims(r *Result) {
	if len(r.Claims) == 0 {
		return
	}
	made, held := r.claimTally()
	facts := []string{fmt.Sprintf("%d of %d passed", held, made)}
	if n := r.claimsWith(markNotChecked); n > 0 {
		facts = append(facts, fmt.Sprint(n, " not checked"))
	}
	if n := r.claimsWith(markNotMade); n > 0 {
		facts = append(facts, plural.Irregular(int64(n), "does not apply", "do not apply"))
	}
	t.section("Guarantees", glued(facts...))
	names := map[string][]string{} // by their topics, which are in the order of the first claim
	var topics []string
	for i := range r.Claims {
		if c := &r.Claims[i]; c.Made && c.Held && c.checks() {
			if names[c.of()] == nil {
				topics = append(topics, c.of())
			}
			names[c.of()] = append(names[c.of()], clean(c.Name))
		}
	}
	for _, of := range topics {
		t.marked(markHeld, strings.Join(names[of], ", ")+clean(of))
	}
	for _, m := range []mark{markFailed, markUndecided, markNotChecked, markNotMade} {
		for i := range r.Claims {
			if c := &r.Claims[i]; r.claimMark(c) == m {
				t.marked(m, clean(c.title())+": "+clean(c.Why))
			}
		}
	}
}

func (t *terminal) thresholds(r *Result) {
	if len(r.Thresholds) == 0 {
		return
	}
	t.section("Thresholds", fmt.Sprintf("%d of %d passed", r.thresholdTally(), len(r.Thresholds)))
	const phase, gap = 7, 2
	name := 0
	for i := range r.Thresholds {
		name = max(name, textlayout.Width(clean(r.Thresholds[i].Name)))
	}
	name = min(name, 48)
	for i := range r.Thresholds {
		h := &r.Thresholds[i]
		m := r.thresholdMark(h)
		head := "  " + t.paint(m.style, m.sign) + " "
		names := textlayout.Fit(clean(h.Name), name)
		for _, line := range names[:len(names)-1] {
			t.line(head, line)
			head = "    "
		}
		// The phase is left of the measured value, so that the values line up.
		head += textlayout.Pad(names[len(names)-1], name+gap)
		phases := textlayout.Fit(clean(h.Phase), phase)
		for _, line := range phases[:len(phases)-1] {
			t.line(head, line)
			head = textlayout.Pad("", 4+name+gap)
		}
		head += textlayout.Pad(phases[len(phases)-1], phase+gap)
		at, why := 4+name+gap+phase+gap, clean(h.Why)
		if slices.ContainsFunc(strings.Fields(why), func(word string) bool { return textlayout.Width(word) > columnsMax-at }) {
			t.hang(head, at, plain, clean(h.measuredText()))
			t.hang("      ", 6, plain, why)
			continue
		}
		t.hang(head, at, plain, join(clean(h.measuredText()), why))
	}
}

func (t *terminal) records(r *Result) {
	n := &r.Records
	t.section("Records", glued(count(n.Acked)+" acked of "+count(n.Offered)+" offered", count(n.Delivered)+" delivered"))
	lost := r.counted(n.Lost, UncheckedLost)
	if r.lossPermitted() {
		lost += ", as permitted"
	}
	switch {
	case n.Lost == 0 || r.Real:
	case r.RPO.Seconds == 0: // at once, or nobody knows when
		lost += fmt.Sprintf(" (%s)", BytesText(r.RPO.Bytes))
	default:
		lost += fmt.Sprintf(" (%s, acked within %s)", BytesText(r.RPO.Bytes), secondsText(r.RPO.Seconds))
	}
	t.labelled("", glued(lost, r.counted(n.Duplicated, UncheckedDuplicated), r.counted(n.Reordered, UncheckedReordered),
		count(n.Unverified)+" unverified"))
	t.labelled("", glued(count(n.Redelivered)+" redelivered", count(n.Unknown)+" of unknown outcome",
		count(n.Failed)+" failed"))
	if n.Compacted > 0 {
		t.labelled("", count(n.Compacted)+" removed by compaction")
	}
	for _, f := range r.fates() {
		t.labelled(f.Name, clean(f.Value))
	}
	if p := r.PermittedLoss; p != nil && !r.HasReason(RecordsLost) { // whose text explains the loss
		verb := "as predicted from the elections"
		switch {
		case p.Unpredictable:
			verb = "which cannot be predicted"
		case p.Predicted != p.Observed:
			verb = "but " + count(p.Predicted) + " predicted from the elections"
		}
		t.labelled("permitted", fmt.Sprintf("%s lost, %s: %s", count(p.Observed), verb, clean(p.Why)))
	}
}

func (t *terminal) faults(r *Result) {
	if r.LoadTest != nil {
		return
	}
	t.section("Faults", plural.Irregular(int64(r.FaultsInjected), "injected", "injected"))
	for i := range r.Faults {
		if i == textFaultsMax {
			t.line("  and ", plural.Irregular(int64(len(r.Faults)-i), "more", "more"))
			return
		}
		f := &r.Faults[i]
		what := clean(f.Name) + " " + clean(f.Target)
		if f.Detail != "" {
			what += " (" + clean(f.Detail) + ")"
		}
		if f.ToSeconds > f.FromSeconds {
			what += ", for " + secondsText(f.ToSeconds-f.FromSeconds)
		}
		t.labelled("at "+clockText(f.FromSeconds), what)
	}
}

func (t *terminal) halts(r *Result) {
	if len(r.Halts) == 0 {
		return
	}
	total := 0
	for i := range r.Halts {
		total += r.Halts[i].Count
	}
	t.section("Halts", plural.Irregular(int64(total), "time a process stopped itself", "times a process stopped itself"))
	for i := range r.Halts {
		if i == textHaltsMax {
			t.line("  and ", plural.Irregular(int64(len(r.Halts)-i), "more process", "more processes"))
			return
		}
		h := &r.Halts[i]
		t.labelled(clean(h.Node), fmt.Sprintf("%s; last reason: %s", plural.Of(int64(h.Count), "time"), clean(h.Why)))
	}
}

// latency is the table of quantiles; the phases that saw nothing are left out.
func (t *terminal) latency(r *Result) {
	if r.Latency.Produce.Whole.Count == 0 && r.Latency.E2E.Whole.Count == 0 {
		return
	}
	t.section("Latency", "in ms, from the time at which each record was due to be sent")
	t.line(t.paint(dim, fmt.Sprintf("  %-17s %9s %9s %9s %9s %9s %10s",
		"", "p50", "p95", "p99", "p99.9", "max", "records")))
	for _, kind := range []struct {
		name   string
		phases *Phases
	}{{"produce", &r.Latency.Produce}, {"end to end", &r.Latency.E2E}} {
		name := kind.name
		for _, phase := range kind.phases.named() {
			q := phase.Quantiles
			if q.Count == 0 {
				continue
			}
			t.line(fmt.Sprintf("  %-10s %-6s %9s %9s %9s %9s %9s %10s", name, phase.Name, millisText(q.P50),
				millisText(q.P95), millisText(q.P99), millisText(q.P999), millisText(q.Max), shortCount(q.Count)))
			name = ""
		}
	}
}

// recoveryFacts are the recovery times that mean something: without a fault only "never" does.
func (r *Result) recoveryFacts() (facts []string) {
	if len(r.Faults) > 0 || r.RTOSeconds < 0 {
		facts = append(facts, "RTO "+r.eventually(r.RTOSeconds))
	}
	if len(r.Faults) > 0 && len(r.Groups) > 0 || r.LagRecoverySeconds < 0 {
		facts = append(facts, "lag recovery "+r.eventually(r.LagRecoverySeconds))
	}
	return facts
}

// outagesText lists the first outages.
func (r *Result) outagesText() string {
	var facts []string
	for _, o := range r.Outages[:min(len(r.Outages), textStallsMax)] {
		facts = append(facts, secondsText(o.ToSeconds-o.FromSeconds)+" at "+clockText(o.FromSeconds))
	}
	if more := len(r.Outages) - len(facts); more > 0 {
		facts = append(facts, fmt.Sprintf("and %d more", more))
	}
	return glued(facts...)
}

// unavailability, and churn below it, leave out what only the simulator measures: of a
// real run it would read as none.
func (t *terminal) unavailability(r *Result) {
	facts, kinds := glued(append(r.recoveryFacts(), "peak lag "+count(r.PeakLagRecords))...), []gaps{r.produceGaps(), r.fetchGaps()}
	if r.isUnchecked(UncheckedStalls) {
		kinds = nil
	}
	if !r.hasLag() {
		facts, kinds = "", kinds[:min(len(kinds), 1)]
	}
	t.section("Recovery", facts)
	if len(r.Outages) > 1 {
		t.labelled("outages", r.outagesText())
	}
	for _, g := range kinds {
		if len(g.list) == 0 {
			t.labelled(g.name, g.none)
			continue
		}
		facts := []string{fmt.Sprintf("%s, median %s, p99 %s. The longest%s", plural.Of(len(g.list), "partition"),
			secondsText(g.quantile(50)), secondsText(g.quantile(99)), g.list[0].cause())}
		for _, u := range g.list[:min(len(g.list), textUnavailabilityMax)] {
			facts = append(facts, fmt.Sprintf("%s %s at %s", clean(u.partition), secondsText(u.length), clockText(u.from)))
		}
		t.labelled(g.name, facts[0]+": "+glued(facts[1:]...))
	}
	var stalls []string
	for _, s := range r.Stalls {
		if s.LongestSeconds > 0 {
			stalls = append(stalls, fmt.Sprintf("%s for %s at %s", clean(s.What), secondsText(s.LongestSeconds), clockText(s.FromSeconds)))
		}
	}
	if len(stalls) > 0 {
		t.labelled("longest", glued(stalls[:min(len(stalls), textStallsMax)]...))
	}
}

func (t *terminal) churn(r *Result) {
	rebalances := plural.Of(int64(r.Rebalances), "rebalance")
	errors := plural.Of(r.ProduceErrors+r.CallErrors, "application error")
	facts := glued(plural.Of(int64(r.Elections), "leader election"),
		plural.Of(int64(r.ControllerElections), "controller election"), rebalances,
		plural.Of(int64(r.ISRShrinks), "ISR shrink"), plural.Of(int64(r.ISRExpands), "ISR expansion"),
		plural.Irregular(r.ProduceRetries, "produce retry", "produce retries"), errors)
	if r.LoadTest != nil {
		facts = glued(append(r.replicaChanges(), errors)...)
	} else if r.Real {
		facts = glued(rebalances, errors)
	}
	t.section("Churn", facts)
	label := "groups"
	for i := range r.Groups {
		if g := &r.Groups[i]; g.disturbed() {
			t.labelled(label, clean(g.Group)+": "+g.cost())
			label = ""
		}
	}
	label = "throttled"
	for i := range r.Clients {
		if c := &r.Clients[i]; c.LongestThrottleSeconds > 0 {
			t.labelled(label, fmt.Sprintf("%s, for up to %s at a time", clean(c.Name), secondsText(c.LongestThrottleSeconds)))
			label = ""
		}
	}
	label = "errors"
	for _, text := range r.frequentErrors(errorsMax) {
		t.labelled(label, count(r.ClientErrors[text])+" "+clean(text))
		label = ""
	}
}

func (t *terminal) zoneTraffic(r *Result) {
	total, across := zoneBytes(r.ZoneTraffic)
	if total <= 0 {
		return
	}
	pairs := slices.DeleteFunc(slices.Clone(r.ZoneTraffic), func(z ZoneTraffic) bool { return z.From == z.To })
	t.section("Zone traffic", BytesText(total)+", "+shareText(across, total)+" of it across zones")
	slices.SortStableFunc(pairs, func(a, b ZoneTraffic) int { return cmp.Compare(b.Bytes, a.Bytes) })
	var facts []string
	for _, z := range pairs[:min(len(pairs), textTrafficMax)] {
		facts = append(facts, fmt.Sprintf("%s→%s %s", clean(z.From), clean(z.To), BytesText(z.Bytes)))
	}
	if n := len(pairs) - textTrafficMax; n > 0 {
		facts = append(facts, plural.Of(int64(n), "smaller pair"))
	}
	if len(facts) > 0 {
		t.labelled("", glued(facts...))
	}
}

// anomalies prints the first finding of each kind, with the number of the others.
func (t *terminal) anomalies(r *Result) {
	total := max(r.AnomaliesTotal, len(r.Anomalies))
	if total == 0 {
		return
	}
	folded, facts := foldAnomalies(r.Anomalies), count(int64(total))
	if total > len(r.Anomalies) {
		facts += fmt.Sprintf("; result.json has the first %d", len(r.Anomalies))
	}
	t.section("Findings", facts)
	for _, f := range folded[:min(len(folded), textAnomaliesMax)] {
		t.anomaly(clean(f.first.Kind), clean(f.first.sentence()+f.first.pictureNote()+f.others(total > len(r.Anomalies))))
	}
	if n := len(folded) - textAnomaliesMax; n > 0 {
		t.line("  and ", plural.Of(int64(n), "more kind"))
	}
}

// anomaly colours the kind that the sentence opens with.
func (t *terminal) anomaly(kind, text string) {
	for i, l := range textlayout.Fit(text, columnsMax-4) {
		switch {
		case i > 0:
			t.line("    ", l)
		case strings.HasPrefix(l, kind):
			t.line("  ", t.paint(red, kind), l[len(kind):])
		default:
			t.line("  ", l)
		}
	}
}
