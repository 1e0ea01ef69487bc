package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
	"github.com/windtunnel/windtunnel/reports/document"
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
	d := newDocument()
	t := &details{top: &d.Section, Section: &d.Section}
	t.verdict(r)
	if r.Program != nil {
		t.programRun(r)
		return d.Text(color)
	}
	t.sections(r)
	(&screen{d.Open(document.Section{Column: briefColumns})}).otherSeeds(r)
	t.command("Replay", r.Replay)
	return d.Text(color)
}

// details builds the sections of the full text, which the page has too. It adds lines to the section that it has opened last.
type details struct {
	*document.Section
	top *document.Section
}

// labelColumns is where the text beside a label starts.
const labelColumns = 15

// section opens a part, with facts about it beside its title.
func (t *details) section(title, facts string) {
	t.Section = t.top.Open(document.Section{Title: title, Facts: facts, Indent: 2, Column: labelColumns})
}

// command has a section with one command, unless the command is empty.
func (t *details) command(title, text string) {
	if text != "" {
		t.section(title, "")
		t.Add(document.Command{Text: text})
	}
}

func (t *details) sections(r *Result) {
	t.causes(r)
	t.harms(r)
	t.claims(r)
	t.linearizability(r)
	t.thresholds(r)
	t.records(r)
	t.faults(r)
	t.halts(r)
	t.measurements(r)
	t.anomalies(r)
	t.caveats(r)
}

func (t *details) measurements(r *Result) {
	t.phases(r)
	t.latency(r)
	t.latencyBreakdown(r)
	t.unavailability(r)
	t.churn(r)
	t.headroom(r)
	t.zoneTraffic(r)
}

// Line is one run in one line, for --quiet. A long name or reason makes the line wider than 80 columns.
func Line(r *Result, color bool) string {
	word := textlayout.Pad(strings.ToUpper(string(r.Verdict)), len(Inconclusive))
	what := r.Scenario + " " + SeedText(r.Seed)
	if r.LoadTest != nil {
		what = r.Scenario
	}
	var fact string
	switch {
	case len(r.Reasons) > 0:
		fact = r.PlainReasons()[0]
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
	return document.Paint(color, r.Verdict.Tone(), word) + strings.TrimRight(document.Clean("  "+what+"  "+fact), " ") + "\n"
}

// headline is the verdict's own line, with the records that did not go the whole way. It wraps only between those.
func (r *Result) headline() document.Headline {
	facts := []string{r.RunName()}
	if mode := modeText(r.Scale, r.Fast); mode != "" {
		facts[0] = mode + "  " + facts[0]
	}
	facts = append(facts, shortfallTexts(r.Shortfalls)...)
	return r.Verdict.Headline(r.Scenario, facts...)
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
			texts = append(texts, "Stuck as expected (expect.stuck): "+s.Text+".")
		}
	}
	if len(r.KnownBugs) > 0 {
		texts = append(texts, "The broker runs with these bugs switched on: "+strings.Join(r.KnownBugs, ", "))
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

func (t *details) verdict(r *Result) {
	t.Add(r.headline())
	t.Say(document.Soft, r.Description)
	t.Say(document.Unsure, r.notices()...)
	reasons := t.Open(document.Section{BlocksMax: textReasonsMax, Noun: "reason"})
	for _, reason := range r.PlainReasons() {
		reasons.Add(r.Verdict.Because(reason))
	}
	t.Say(document.Soft, r.lede())
	if model := r.Fidelity.model(); len(model) > 0 {
		t.Say(document.Soft, "Model: "+glued(model...))
	}
}

// lede says how long the run took, and what it cost.
func (r *Result) lede() string {
	switch {
	case r.LoadTest != nil:
		return r.LoadTest.lede(r.VirtualSeconds)
	case r.InLockstep():
		return glued(secondsText(r.VirtualSeconds)+" of virtual time", "trace "+r.TraceHash)
	case r.Real:
		return secondsText(r.VirtualSeconds) + " on real processes"
	case r.hasOnlyProgram():
		return secondsText(r.VirtualSeconds) + " of virtual time"
	}
	facts := []string{secondsText(r.VirtualSeconds) + " virtual in " + secondsText(r.CPUSeconds) + " CPU", plural.Of(int64(r.Events), "event")}
	if speed := speedText(r.VirtualSeconds, r.CPUSeconds); speed != "" {
		facts[0] += " (" + speed + ")"
	}
	if r.PeakRSSBytes > 0 {
		facts = append(facts, BytesText(r.PeakRSSBytes))
	}
	if r.TraceHash != "" {
		facts = append(facts, "trace "+r.TraceHash)
	}
	return glued(facts...)
}

// hasOnlyProgram reports whether the result has no figures of the cluster, as a case of simrun test.
func (r *Result) hasOnlyProgram() bool { return r.Program != nil && r.Events == 0 && !r.Real }

// caveats has everything that qualifies the verdict, including what is true of every simulated run.
func (t *details) caveats(r *Result) {
	var warnings []string
	for _, text := range r.Warnings {
		warnings = append(warnings, labelledWarning(text))
	}
	if all := slices.Concat(warnings, notChecked(r.NotChecked), r.readingNotes(), r.differences(), r.limitsOfEveryPass()); len(all) > 0 {
		section := t.top.Open(document.Section{ID: "caveats"})
		section.Add(document.Blank{})
		section.Say(document.Unsure, all...)
	}
	if r.Verdict == Pass {
		t.command("More seeds", r.MoreSeeds)
	}
}

// notChecked labels what the verdict does not cover.
func notChecked(texts []string) (sentences []string) {
	for _, text := range texts {
		sentences = append(sentences, "Not checked: "+text)
	}
	return sentences
}

// claims lists the guarantees that passed side by side, and gives the reason for each of the others.
func (t *details) claims(r *Result) {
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
		if c := &r.Claims[i]; r.claimMark(c) == markHeld {
			if names[c.of()] == nil {
				topics = append(topics, c.of())
			}
			names[c.of()] = append(names[c.of()], c.Name)
		}
	}
	for _, of := range topics {
		t.Add(markHeld.line(strings.Join(names[of], ", ") + of))
	}
	for _, m := range []mark{markFailed, markBroken, markUndecided, markNotChecked, markNotMade} {
		for i := range r.Claims {
			if c := &r.Claims[i]; r.claimMark(c) == m {
				t.Add(m.line(c.title() + ": " + c.Why))
			}
		}
	}
	t.claimMeanings(r)
}

func (t *details) thresholds(r *Result) {
	if len(r.Thresholds) == 0 {
		return
	}
	t.section("Thresholds", fmt.Sprintf("%d of %d passed", r.thresholdTally(), len(r.Thresholds)))
	table := &document.Table{Columns: []document.Column{{Max: 50}, {Min: 7, Max: 7}, {Shrinks: true}}}
	for i := range r.Thresholds {
		h := &r.Thresholds[i]
		m := r.thresholdMark(h)
		name := document.Cell{Sign: m.sign, Tone: m.tone, Text: h.Name, Hint: m.word}
		table.Row(name, document.Cell{Text: h.Phase}, document.Cell{Text: join(h.measuredText(), h.Why)})
	}
	t.Add(table)
}

func (t *details) records(r *Result) {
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
	t.Line("", glued(lost, r.counted(n.Duplicated, UncheckedDuplicated), r.counted(n.Reordered, UncheckedReordered),
		count(n.Unverified)+" unverified"))
	t.Line("", glued(count(n.Redelivered)+" redelivered", count(n.Unknown)+" of unknown outcome",
		count(n.Failed)+" failed"))
	if n.Compacted > 0 {
		t.Line("", count(n.Compacted)+" removed by compaction")
	}
	for _, f := range r.fates() {
		t.Line(f.Name, f.Value)
	}
	if p := r.PermittedLoss; p != nil && !r.HasReason(RecordsLost) { // whose text explains the loss
		verb := "as predicted from the elections"
		switch {
		case p.Unpredictable:
			verb = "which cannot be predicted"
		case p.Predicted != p.Observed:
			verb = "but " + count(p.Predicted) + " predicted from the elections"
		}
		t.Line("permitted", fmt.Sprintf("%s lost, %s: %s", count(p.Observed), verb, p.Why))
	}
	t.objectStores(r)
	t.failovers(r)
}

func (t *details) faults(r *Result) {
	if r.LoadTest != nil && len(r.Faults) == 0 { // the user may have caused some
		return
	}
	t.section("Faults", plural.Irregular(int64(r.FaultsInjected), "injected", "injected"))
	t.BlocksMax = textFaultsMax
	for i := range r.Faults {
		f := &r.Faults[i]
		what := f.Name + " " + f.Target
		if f.Detail != "" {
			what += " (" + f.Detail + ")"
		}
		if f.ToSeconds > f.FromSeconds {
			what += ", for " + secondsText(f.ToSeconds-f.FromSeconds)
		}
		t.Line("at "+clockText(f.FromSeconds), what)
	}
}

func (t *details) halts(r *Result) {
	if len(r.Halts) == 0 {
		return
	}
	total := 0
	for i := range r.Halts {
		total += r.Halts[i].Count
	}
	t.section("Halts", plural.Irregular(int64(total), "time a process stopped itself", "times a process stopped itself"))
	t.BlocksMax = textHaltsMax
	for i := range r.Halts {
		h := &r.Halts[i]
		t.Line(h.Node, fmt.Sprintf("%s; last reason: %s", plural.Of(int64(h.Count), "time"), h.Why))
	}
}

// latency is the table of quantiles; the phases that saw nothing are left out.
func (t *details) latency(r *Result) {
	if r.Latency.Produce.Whole.Count == 0 && r.Latency.E2E.Whole.Count == 0 {
		return
	}
	t.section("Latency", "in ms, from the time at which each record was due to be sent")
	table := &document.Table{Columns: slices.Concat(
		[]document.Column{{Shrinks: true}},
		document.Columns(document.Column{IsFigure: true, Min: 7}, "p50", "p95", "p99", "p99.9", "max", "records"),
	)}
	addRows := func(name string, p *Phases) {
		for _, q := range p.named() {
			if q.Count > 0 {
				table.Row(document.Cells(name+", "+q.Name,
					millisText(q.P50), millisText(q.P95), millisText(q.P99), millisText(q.P999), millisText(q.Max), shortCount(q.Count))...)
			}
		}
	}
	addRows("produce", &r.Latency.Produce)
	addRows("end to end", &r.Latency.E2E)
	t.Add(table)
	if r.Latency.Produce.During.Count > 0 {
		t.Say(document.Soft, `"During" includes the recovery period after each fault (expect.recovery). "Outside" is before and after together.`)
	}
	t.Add(document.Figure{HTML: `<div id="curves"></div>`})
	t.partitionLatencies(r)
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
func (t *details) unavailability(r *Result) {
	facts, kinds := glued(append(r.recoveryFacts(), "peak lag "+count(r.PeakLagRecords))...), []gaps{r.produceGaps(), r.fetchGaps()}
	if r.isUnchecked(UncheckedStalls) {
		kinds = nil
	}
	if !r.hasLag() {
		facts, kinds = "", kinds[:min(len(kinds), 1)]
	}
	t.section("Recovery", facts)
	if len(r.Outages) > 1 {
		t.Line("outages", r.outagesText())
	}
	for _, g := range kinds {
		if len(g.list) == 0 {
			t.Line(g.name, g.none)
			continue
		}
		facts := []string{fmt.Sprintf("%s, median %s, p99 %s. The longest%s", plural.Of(len(g.list), "partition"),
			secondsText(g.quantile(50)), secondsText(g.quantile(99)), g.list[0].cause())}
		for _, u := range g.list[:min(len(g.list), textUnavailabilityMax)] {
			facts = append(facts, fmt.Sprintf("%s %s at %s", u.partition, secondsText(u.length), clockText(u.from)))
		}
		t.Line(g.name, facts[0]+": "+glued(facts[1:]...))
	}
	var stalls []string
	for _, s := range r.Stalls {
		if s.LongestSeconds > 0 {
			stalls = append(stalls, fmt.Sprintf("%s for %s at %s", s.What, secondsText(s.LongestSeconds), clockText(s.FromSeconds)))
		}
	}
	if len(stalls) > 0 {
		t.Line("longest", glued(stalls[:min(len(stalls), textStallsMax)]...))
	}
	t.partitionStalls(r)
}

func (t *details) churn(r *Result) {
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
			t.Line(label, g.Group+": "+g.cost())
			label = ""
		}
	}
	label = "throttled"
	for i := range r.Clients {
		if c := &r.Clients[i]; c.LongestThrottleSeconds > 0 {
			t.Line(label, fmt.Sprintf("%s, for up to %s at a time", c.Name, secondsText(c.LongestThrottleSeconds)))
			label = ""
		}
	}
	label = "errors"
	for _, text := range r.frequentErrors(errorsMax) {
		t.Line(label, count(r.ClientErrors[text])+" "+text)
		label = ""
	}
}

func (t *details) zoneTraffic(r *Result) {
	total, across := zoneBytes(r.ZoneTraffic)
	if total <= 0 {
		return
	}
	pairs := slices.DeleteFunc(slices.Clone(r.ZoneTraffic), func(z ZoneTraffic) bool { return z.From == z.To })
	t.section("Zone traffic", BytesText(total)+", "+shareText(across, total)+" of it across zones")
	slices.SortStableFunc(pairs, func(a, b ZoneTraffic) int { return cmp.Compare(b.Bytes, a.Bytes) })
	var facts []string
	for _, z := range pairs[:min(len(pairs), textTrafficMax)] {
		facts = append(facts, fmt.Sprintf("%s→%s %s", z.From, z.To, BytesText(z.Bytes)))
	}
	if n := len(pairs) - textTrafficMax; n > 0 {
		facts = append(facts, plural.Of(int64(n), "smaller pair"))
	}
	if len(facts) > 0 {
		t.Line("", glued(facts...))
	}
}

// anomalies prints the first finding of each kind, with the number of the others.
func (t *details) anomalies(r *Result) {
	total := max(r.AnomaliesTotal, len(r.Anomalies))
	if total == 0 {
		return
	}
	folded, facts := foldAnomalies(r.Anomalies), count(int64(total))
	if total > len(r.Anomalies) {
		facts += fmt.Sprintf("; result.json has the first %d", len(r.Anomalies))
	}
	t.section("Findings", facts)
	t.ID = "findings"
	kinds := t.Open(document.Section{BlocksMax: textAnomaliesMax, Noun: "kind", Hang: 2})
	for _, f := range folded {
		kinds.Say(document.Plain, f.first.sentence()+f.first.pictureNote()+f.others(total > len(r.Anomalies)))
	}
	t.eachFinding(r)
}
