package reports

import (
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/plural"
)

// screen is a terminal text with a budget of lines. A paragraph is shown whole or not at all.
type screen struct {
	color      bool
	paragraphs []paragraph
}

// rank says how long a paragraph stays when lines run out.
type rank int

const (
	countedOnly rank = iota // never shown
	optional
	spacing // of blank lines
	useful
	important
	essential // shown even beyond the budget
)

// paragraph is a text beside a head.
type paragraph struct {
	head    string
	columns int // that the head takes
	style   style
	text    string
	rank    rank
	// noun is set for the items of a list, which then ends with a count of the hidden ones: "and 2 more warnings".
	noun string

	lines string // as they are printed
	shown bool
}

func (s *screen) paint(style style, text string) string {
	return (&terminal{color: s.color}).paint(style, text)
}

func (s *screen) add(p paragraph) {
	s.whole(p.rank, func(t *terminal) { t.hang(p.head, p.columns, p.style, p.text) })
	s.paragraphs[len(s.paragraphs)-1].noun = p.noun
}

// whole adds the lines that write prints as one paragraph.
func (s *screen) whole(r rank, write func(*terminal)) {
	t := &terminal{color: s.color}
	write(t)
	s.paragraphs = append(s.paragraphs, paragraph{lines: t.text.String(), rank: r, shown: r == essential})
}

func (s *screen) blank() { s.whole(spacing, func(t *terminal) { t.line() }) }

// fit returns the essential paragraphs and as many others as the budget allows: by rank, and then the earlier ones first.
func (s *screen) fit(budget int) string {
	height := func() int { return strings.Count(s.text(), "\n") }
	budget = max(budget, height())
	for r := important; r >= optional; r-- {
		for i := range s.paragraphs {
			if p := &s.paragraphs[i]; p.rank == r {
				p.shown = true
				if height() > budget {
					p.shown = false
				}
			}
		}
	}
	return s.text()
}

func (s *screen) text() string {
	var b strings.Builder
	var hidden int64
	for i, p := range s.paragraphs {
		if p.shown {
			b.WriteString(p.lines)
		} else if p.noun != "" {
			hidden++
		}
		endsList := i+1 == len(s.paragraphs) || s.paragraphs[i+1].noun != p.noun
		if endsList && hidden > 0 {
			b.WriteString("  and " + plural.Irregular(hidden, "more "+p.noun, "more "+p.noun+"s") + "\n")
			hidden = 0
		}
	}
	return b.String()
}
