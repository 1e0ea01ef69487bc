package reports

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// The lines of a first screen. The command line adds one that says where the report is.
const (
	briefPassLines  = 19
	briefOtherLines = 39
)

const (
	briefReasonsMax = 3
	briefCausesMax  = 3
	briefPartsMax   = 3
	// briefColumns is where the text beside a label starts.
	briefColumns = 9
)

// Brief is the first screen of one run, at most 80 columns wide. The answer comes first: the verdict, the causes of a failure,
// the faults, the records, what was checked, the outages and the latencies. A few lines of caveats follow. A PASS takes 19 lines
// and any other verdict 39, unless the answer itself needs more: no part of the answer is dropped or cut. Text has everything.
func Brief(r *Result, color bool) string {
	if r.Program != nil {
		return Text(r, color)
	}
	s := &screen{color: color}
	s.verdict(r)
	s.causes(r)
	if r.Verdict != Pass {
		s.blank()
	}
	s.missed(r)
	s.faults(r)
	s.exits(r)
	s.records(r)
	s.skipped(r)
	s.objectStores(r)
	s.failovers(r)
	if r.LoadTest != nil {
		s.loadTest(r)
	}
	s.checks(r)
	s.risks(r)
	s.outage(r)
	s.longestWait(r)
	s.latency(r)
	s.blank()
	s.caveats(r)
	s.model(r)
	if r.Verdict == Pass {
		return s.fit(briefPassLines)
	}
	s.next(r)
	return s.fit(briefOtherLines)
}

// Opening is the lines with which Brief begins, whatever experiments add to the result: the verdict and its first reason.
func Opening(r *Result, color bool) string {
	s := &screen{color: color}
	s.verdict(r)
	shown := 1
	if len(r.Reasons) > 0 {
		shown++
	}
	s.paragraphs = s.paragraphs[:shown]
	return s.fit(briefOtherLines)
}

func (s *screen) verdict(r *Result) {
	s.whole(essential, func(t *terminal) { t.headline(r) })
	sign := s.paint(r.Verdict.mark().style, "→ ")
	for i, reason := range r.PlainReasons() {
		p := paragraph{head: sign, columns: 2, text: clean(reason), rank: firstStays(i), noun: "reason"}
		if i >= briefReasonsMax {
			p.rank = countedOnly
		}
		s.add(p)
	}
	if len(r.Anomalies) > 0 {
		s.add(paragraph{head: "  ", columns: 2, text: clean(r.Anomalies[0].sentence()), rank: useful})
	}
	for i, text := range r.notices() {
		s.add(paragraph{style: yellow, text: text, rank: firstStays(i), noun: "note"})
	}
}

// firstStays is the rank of an item in a list of which at least the first item is shown.
func firstStays(index int) rank {
	if index == 0 {
		return essential
	}
	return important
}

// labelled adds a line of facts that is never dropped.
func (s *screen) labelled(label, text string) { s.ranked(essential, label, text) }

// ranked adds a line of facts that stays for as long as its rank allows.
func (s *screen) ranked(rank rank, label, text string) {
	s.add(paragraph{head: s.paint(bold, textlayout.Pad(label, briefColumns)), columns: briefColumns, text: text, rank: rank})
}

// missed names the thresholds behind the verdict's sentences as the scenario spells them.
func (s *screen) missed(r *Result) {
	for _, reason := range r.Reasons[:min(len(r.Reasons), briefReasonsMax)] {
		if t := r.thresholdOf(reason); t != nil {
			head := s.paint(markFailed.style, textlayout.Pad("Missed", briefColumns))
			s.add(paragraph{head: head, columns: briefColumns, text: clean(t.Name + r.phaseText(t)), rank: important})
		}
	}
}

// exits names the processes that stopped themselves, grouped by their error.
func (s *screen) exits(r *Result) {
	var facts []string
	for rest := slices.Clone(r.Halts); len(rest) > 0; {
		first := rest[0]
		isAlike := func(h Halt) bool { return h.errorName() == first.errorName() }
		var others []string
		for _, h := range lists.Filter(rest[1:], isAlike) {
			others = append(others, h.Node)
		}
		fact := first.Summary()
		if len(others) > 0 {
			fact += ", as did " + firstOf(others, briefPartsMax, ", ")
		}
		facts, rest = append(facts, fact), slices.DeleteFunc(rest, isAlike)
	}
	if len(facts) > 0 {
		s.labelled("Fatal", clean(firstOf(facts, briefPartsMax, "; ")))
	}
}

// Summary is a clause with the process and the name of its error, without the details behind the name.
func (h Halt) Summary() string {
	return fmt.Sprintf("%s exited %s (%s)", h.Node, plural.Of(int64(h.Count), "time"), h.errorName())
}

func (h Halt) errorName() string {
	if strings.HasSuffix(h.Why, "no space left on device") {
		return "its disk was full"
	}
	name, _, _ := strings.Cut(h.Why, ": ")
	return name + strings.Repeat(")", max(0, strings.Count(name, "(")-strings.Count(name, ")")))
}

func (s *screen) records(r *Result) {
	n := &r.Records
	lost := r.counted(n.Lost, UncheckedLost)
	if r.lossPermitted() {
		lost += ", as permitted"
	}
	facts := []string{count(n.Acked) + " acked"}
	if r.History != nil && r.History.Delivered > 0 {
		facts = append(facts, count(n.Delivered)+" new and "+count(r.History.Delivered)+" of history delivered")
	} else if len(r.Groups) == 1 && n.Delivered == n.Acked && len(r.Shortfalls) == 0 {
		facts[0] += " and delivered"
	} else if len(r.Groups) > 0 {
		facts = append(facts, count(n.Delivered)+" delivered")
	}
	facts = append(facts, lost, r.counted(n.Duplicated, UncheckedDuplicated), r.counted(n.Reordered, UncheckedReordered),
		unlessZero(&n.Redelivered, "redelivered"), unlessZero(&n.Unverified, "unverified"))
	if x := r.Transactions; x != nil {
		facts = append(facts, fmt.Sprintf("%s of %s transactions committed", count(x.Committed), count(x.Committed+x.Aborted+x.Unknown)),
			unlessZero(&x.AbortedRecords, "records in aborted ones"))
	}
	s.labelled("Records", glued(append(facts, r.sendErrors())...))
}

// sendErrors counts the sends that the application saw fail, and names the most frequent error.
func (r *Result) sendErrors() string {
	var name string
	var most int64
	for _, key := range slices.Sorted(maps.Keys(r.ClientErrors)) {
		if cause, isOfSend := strings.CutPrefix(key, "produce: "); isOfSend && r.ClientErrors[key] > most {
			name, most = cause, r.ClientErrors[key]
		}
	}
	if most == 0 || r.ProduceErrors == 0 {
		return ""
	}
	if most < r.ProduceErrors {
		name = count(most) + " of them " + name
	}
	return plural.Of(r.ProduceErrors, "send error") + " (" + clean(name) + ")"
}

// skipped says why a PASS has records that a group never got.
func (s *screen) skipped(r *Result) {
	if r.Verdict != Pass {
		return
	}
	for i, p := range r.PassedOver {
		head := s.paint(bold, textlayout.Pad("Skipped", briefColumns))
		s.add(paragraph{head: head, columns: briefColumns, text: clean(p.clause()), rank: firstStays(i)})
	}
}

// causes shows those of a run that did not pass. Of the first, only the evidence gives way; each other stays or goes as a whole.
func (s *screen) causes(r *Result) {
	list := slices.DeleteFunc(slices.Clone(r.Causes), func(c Cause) bool { return !r.DecidesVerdict(&c) })
	if c := r.causeOfStall(briefOutageMin); c != nil && !slices.ContainsFunc(list, func(other Cause) bool { return other.Kind == c.Kind }) {
		list = append(list, *c)
	}
	if r.Verdict == Pass || len(list) == 0 {
		return
	}
	s.blank()
	first := list[0].story().after(r.firstReason())
	s.whole(essential, func(t *terminal) { t.statements("", first.Summary) })
	for _, fact := range first.Facts {
		head := s.paint(bold, textlayout.Pad(fact.Label, briefColumns))
		s.add(paragraph{head: head, columns: briefColumns, text: clean(fact.Text), rank: essential})
	}
	for i := range min(len(list[0].Parts), briefPartsMax) {
		s.whole(firstStays(i), func(t *terminal) { t.causeParts("", list[0].Parts[i:], 1) })
	}
	if text := r.overloadBeside(&list[0]); text != "" {
		s.labelled("Overload", clean(text))
	}
	s.whole(essential, func(t *terminal) { t.statements("", first.Outcome) })
	for _, c := range list[1:min(len(list), briefCausesMax)] {
		s.whole(useful, func(t *terminal) {
			t.line()
			t.cause("", c.story(), c.Parts, 1)
		})
	}
}

// briefOutageMin is the length, in seconds, from which the first screen explains an outage that did not decide the verdict.
const briefOutageMin = 60

// causeOfStall returns the cause of the longest stall, or nil if that lasted at most so many seconds.
func (r *Result) causeOfStall(most float64) (longest *Cause) {
	for i := range r.Causes {
		c := &r.Causes[i]
		if length := c.ToSeconds - c.FromSeconds; length > most && c.Partition != "" && len(c.Explains) > 0 && c.Explains[0].Kind == SymptomStall {
			longest, most = c, length
		}
	}
	return longest
}

// DecidesVerdict reports whether a cause explains why the run did not pass.
func (r *Result) DecidesVerdict(c *Cause) bool {
	return c.Fails() || slices.ContainsFunc(c.Explains, func(s Symptom) bool {
		return s.Kind == SymptomMinimum || s.Kind == SymptomLoss && (r.HasReason(RecordsLost) || r.HasReason(LossMispredicted))
	})
}

// next has the commands that search for a cure, and that repeat the run.
func (s *screen) next(r *Result) {
	if r.Experiments != nil && r.Experiments.Note != "" {
		s.add(paragraph{style: dim, text: clean(r.Experiments.Note), rank: essential})
	}
	if r.Replay == "" {
		return
	}
	if r.Fix != "" {
		s.whole(important, func(t *terminal) { t.commandBeside(t.paint(bold, textlayout.Pad("Fix", briefColumns)), clean(r.Fix)) })
	}
	s.whole(essential, func(t *terminal) {
		t.commandBeside(t.paint(bold, textlayout.Pad("Replay", briefColumns)), clean(r.Replay))
	})
}
