package reports

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// The most lines that the caveats of a first screen take.
const (
	caveatLinesOfPass  = 3
	caveatLinesOfOther = 5
)

// caveat qualifies the verdict of this run. What is true of every run is no caveat: Text and the manual say that.
type caveat struct {
	// wordings has the shortest wording first. Each is one or more whole sentences.
	wordings []string
	// noun counts the caveat if no wording fits.
	noun string
}

// caveats shows as many caveats as fit into a few lines, the gravest first, and counts the others.
func (s *screen) caveats(r *Result) {
	list := r.caveats()
	if len(list) == 0 {
		return
	}
	room := caveatRoom{lines: caveatLinesOfOther, elsewhere: "--details"}
	if r.Verdict == Pass {
		room.lines = caveatLinesOfPass
	}
	if r.LoadTest != nil { // its tool has no --details
		room.elsewhere = "the report"
	}
	head := s.paint(yellow, textlayout.Pad("Caveats", briefColumns))
	s.add(paragraph{head: head, columns: briefColumns, text: room.fill(list), rank: essential})
}

func (r *Result) caveats() (list []caveat) {
	add := func(noun string, texts ...string) {
		for _, text := range texts {
			list = append(list, caveat{beginningsOf(clean(text)), noun})
		}
	}
	for _, text := range r.Warnings {
		add("warning", labelledWarning(text))
	}
	for _, text := range r.NotChecked {
		add("unchecked item", "Not checked: "+text)
	}
	if calls := r.closeCalls(); len(calls) > 0 {
		list = append(list, caveat{[]string{closeCallCount(calls), r.closeCallNote()}, "note"})
	}
	if r.Scale > 1 {
		add("note", fmt.Sprintf("Multiply the counts of records by %d.", r.Scale))
	}
	add("note", r.assumptionNotes()...)
	for _, text := range r.gapSentences() {
		list = append(list, caveat{[]string{clean(text)}, "note"}) // a part of this list would pass for all of it
	}
	for _, miss := range r.relevantFidelity().OutOfTolerance { // the last gap names them; longer wordings add their figures
		last := &list[len(list)-1]
		last.wordings = append(last.wordings, last.wordings[len(last.wordings)-1]+" "+clean(miss.sentence()))
	}
	return list
}

func closeCallCount(calls []Threshold) string {
	return "Close call: " + plural.Of(len(calls), "threshold") + " passed by less than the model's error."
}

var sentenceEnd = regexp.MustCompile(`\. \p{Lu}`)

// beginningsOf returns the first sentence of a text, its first two sentences, and so on up to the whole text.
func beginningsOf(text string) (beginnings []string) {
	for _, match := range sentenceEnd.FindAllStringIndex(text, -1) {
		beginnings = append(beginnings, text[:match[0]+1])
	}
	return append(beginnings, strings.TrimSuffix(text, ".")+".")
}

// caveatRoom is the space for caveats, and the place that has all of them in full.
type caveatRoom struct {
	lines     int
	elsewhere string
}

// fill first gives each caveat its shortest wording, and then uses the room that is left for longer wordings.
func (room caveatRoom) fill(list []caveat) string {
	chosen := make([]string, len(list))
	try := func(i int, wording string) {
		before := chosen[i]
		chosen[i] = wording
		if len(textlayout.Fit(room.text(list, chosen), columnsMax-briefColumns)) > room.lines {
			chosen[i] = before
		}
	}
	for i, c := range list {
		try(i, c.wordings[0])
	}
	for i, c := range list {
		for _, wording := range c.wordings {
			try(i, wording)
		}
	}
	return room.text(list, chosen)
}

// text joins the chosen wordings, and says what is left out. A caveat without a chosen wording is only counted.
func (room caveatRoom) text(list []caveat, chosen []string) string {
	var nouns, counts []string
	hidden := map[string]int{}
	for i, c := range list {
		if chosen[i] == "" {
			hidden[c.noun]++
			nouns = append(nouns, c.noun)
		}
	}
	for _, noun := range slices.Compact(nouns) {
		counts = append(counts, plural.Of(hidden[noun], noun))
	}
	pointer := "See " + room.elsewhere + "."
	if len(counts) > 0 {
		pointer = "In " + room.elsewhere + ": " + strings.Join(counts, ", ") + "."
	}
	return strings.Join(chosen, " ") + " " + pointer
}
