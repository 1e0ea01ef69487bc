package reports

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports/document"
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
	d := newDocument()
	d.Column, d.LinesMax = briefColumns, briefOtherLines
	if r.Verdict == Pass {
		d.LinesMax = briefPassLines
	}
	s := &screen{&d.Section}
	s.verdict(r)
	s.answer(r)
	return d.Text(color)
}

// screen builds the first screen. The page begins with the same blocks.
type screen struct{ *document.Section }

// answer is all that follows the verdict and its reasons.
func (s *screen) answer(r *Result) {
	s.causes(r)
	if r.Verdict != Pass {
		s.blank()
	}
	s.missed(r)
	s.faults(r)
	s.exits(r)
	s.failedDisks(r)
	s.records(r)
	s.harms(r)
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
	s.otherSeeds(r)
	s.phases(r)
	s.latency(r)
	s.blank()
	s.caveats(r)
	s.model(r)
	if r.Verdict != Pass {
		s.next(r)
	}
}

// Opening is the lines with which Brief begins, whatever experiments add to the result: the verdict and its first reason.
// The reason of a harm is left out, because it names a cause that the experiments must confirm first.
func Opening(r *Result, color bool) string {
	d := newDocument()
	d.Add(r.headline())
	if len(r.Reasons) > 0 && r.harmBehind(r.Reasons[0]) == nil {
		d.Add(r.Verdict.Because(r.PlainReasons()[0]))
	}
	return d.Text(color)
}

func (s *screen) verdict(r *Result) {
	s.Add(r.headline())
	for i, reason := range r.PlainReasons() {
		rank := firstStays(i)
		if i >= briefReasonsMax {
			rank = document.CountedOnly
		}
		s.Open(document.Section{Rank: rank, Noun: "reason"}).Add(r.Verdict.Because(reason))
	}
	if len(r.Anomalies) > 0 {
		s.Open(document.Section{Rank: document.Useful, Indent: 2}).Say(document.Plain, r.Anomalies[0].sentence())
	}
	for i, text := range r.notices() {
		s.Open(document.Section{Rank: firstStays(i), Noun: "note"}).Say(document.Unsure, text)
	}
}

// firstStays is the rank of an item in a list of which at least the first item is shown.
func firstStays(index int) document.Rank {
	if index == 0 {
		return document.Essential
	}
	return document.Important
}

// ranked returns a section that the terminal shows for as long as its rank allows. What is added to the screen itself always stays.
func (s *screen) ranked(rank document.Rank) *document.Section {
	return s.Open(document.Section{Rank: rank})
}

func (s *screen) blank() { s.ranked(document.Spacing).Add(document.Blank{}) }

// missed names the thresholds behind the verdict's sentences as the scenario spells them.
func (s *screen) missed(r *Result) {
	for _, reason := range r.Reasons[:min(len(r.Reasons), briefReasonsMax)] {
		if t := r.thresholdOf(reason); t != nil {
			s.ranked(document.Important).Add(document.Line{Label: "Missed", Tone: document.Bad, Text: t.Name + r.phaseText(t)})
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
		s.Line("Fatal", firstOf(facts, briefPartsMax, "; "))
	}
}

// Summary is a clause with the process and the name of its error, without the details behind the name.
func (h Halt) Summary() string {
	return fmt.Sprintf("%s exited %s (%s)", h.Node, plural.Of(int64(h.Count), "time"), h.errorName())
}

func (h Halt) errorName() string {
	if h.Cause == HaltDiskFull {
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
	} else if len(r.Groups) > 1 {
		facts = append(facts, fmt.Sprintf("%s delivered to %d groups", count(n.Delivered), len(r.Groups)))
	} else if len(r.Groups) > 0 {
		facts = append(facts, count(n.Delivered)+" delivered")
	}
	facts = append(facts, lost, r.counted(n.Duplicated, UncheckedDuplicated), r.counted(n.Reordered, UncheckedReordered),
		unlessZero(&n.Redelivered, "redelivered"), unlessZero(&n.Unverified, "unverified"))
	if x := r.Transactions; x != nil {
		facts = append(facts, fmt.Sprintf("%s of %s transactions committed", count(x.Committed), count(x.Committed+x.Aborted+x.Unknown)),
			unlessZero(&x.AbortedRecords, "records in aborted ones"))
	}
	s.Line("Records", glued(append(facts, r.sendErrors())...))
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
	return plural.Of(r.ProduceErrors, "send error") + " (" + name + ")"
}

// skipped says why a PASS has records that a group never got.
func (s *screen) skipped(r *Result) {
	if r.Verdict != Pass {
		return
	}
	for i, p := range r.PassedOver {
		s.ranked(firstStays(i)).Line("Skipped", p.clause())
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
	addStatements(s.Section, first.Summary, first.Facts)
	for i, part := range list[0].parts(briefPartsMax) {
		s.ranked(firstStays(i)).Add(part)
	}
	s.Line("Overload", r.overloadBeside(&list[0]))
	addStatements(s.Section, first.Outcome)
	s.Add(list[0].zoomButton())
	for _, c := range list[1:min(len(list), briefCausesMax)] {
		other := s.ranked(document.Useful)
		other.Add(document.Blank{})
		c.addStory(other, c.story(), 1)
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
		return s.Kind == SymptomMinimum || s.Kind == SymptomLoss && r.failsForLoss(s.Name)
	})
}

// failsForLoss reports whether the run fails for the records that a partition has lost, or that a group of that name has skipped.
func (r *Result) failsForLoss(name string) bool {
	if slices.ContainsFunc(r.Groups, func(g Group) bool { return g.Group == name }) {
		return slices.ContainsFunc(r.Reasons, func(reason Reason) bool { return reason.Kind == RecordsSkipped && reason.Client == name })
	}
	return r.HasReason(RecordsLost) || r.HasReason(LossMispredicted)
}

// next has the commands that search for a cure, and that repeat the run.
func (s *screen) next(r *Result) {
	if r.Experiments != nil {
		s.Say(document.Soft, r.Experiments.Note)
	}
	if r.Replay == "" {
		return
	}
	if r.Fix != "" {
		s.ranked(document.Important).Add(document.Command{Label: "Fix", Text: r.Fix})
	}
	s.Add(document.Command{Label: "Replay", Text: r.Replay})
}
