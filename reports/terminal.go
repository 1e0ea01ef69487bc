package reports

import (
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// columnsMax is the width that every terminal text keeps to.
const columnsMax = 80

// style is an ANSI attribute; the plain one writes nothing.
type style string

const (
	plain  style = ""
	bold   style = "1"
	dim    style = "2"
	red    style = "31"
	green  style = "32"
	yellow style = "33"
)

// terminal builds a text of at most columnsMax columns. Widths are counted
// before colour is applied, so that the coloured text has the same shape.
type terminal struct {
	text  strings.Builder
	color bool
}

func (t *terminal) paint(s style, text string) string {
	if !t.color || s == plain || text == "" {
		return text
	}
	return "\x1b[" + string(s) + "m" + text + "\x1b[0m"
}

func (t *terminal) line(parts ...string) {
	for _, p := range parts {
		t.text.WriteString(p)
	}
	t.text.WriteByte('\n')
}

// section opens a part: its name in bold, and facts about it beside the name.
func (t *terminal) section(name, facts string) {
	t.line()
	if facts == "" {
		t.line(t.paint(bold, name))
		return
	}
	t.hang(t.paint(bold, textlayout.Pad(name, labelColumns)), labelColumns, plain, facts)
}

// labelColumns is where the text beside a label starts.
const labelColumns = 15

// hang writes a head that takes the given columns, and a text beside it whose
// further lines keep the indentation.
func (t *terminal) hang(head string, columns int, s style, text string) {
	for i, l := range textlayout.Fit(text, columnsMax-columns) {
		if i > 0 {
			head = strings.Repeat(" ", columns)
		}
		t.line(strings.TrimRight(head+t.paint(s, strings.ReplaceAll(l, glue, " ")), " "))
	}
}

// labelled writes an indented label and a text beside it, below it if the label
// is too long.
func (t *terminal) labelled(label, text string) {
	t.hang("  "+t.rowName(label, labelColumns-4)+"  ", labelColumns, plain, text)
}

// rowName returns the first cell of a table's row. A name that is too wide gets its own lines, and the cell is blank.
func (t *terminal) rowName(name string, columns int) string {
	if textlayout.Width(name) > columns {
		t.hang("  ", 2, plain, name)
		name = ""
	}
	return textlayout.Pad(name, columns)
}

// title writes a verdict, a name and facts. A name that leaves no room for the first two facts moves below the facts.
func (t *terminal) title(v Verdict, name string, facts ...string) {
	word := clean(strings.ToUpper(string(v)))
	if textlayout.Width(word) > verdictColumns { // no verdict that a run gives
		t.hang("", 0, bold, word)
		word = ""
	}
	head := t.paint(v.mark().style, t.paint(bold, word)) + "  "
	room := columnsMax - textlayout.Width(word) - 2
	needed := textlayout.Width(name) + 2 + textlayout.Width(join(facts[:min(len(facts), 2)]...))
	if len(facts) > 2 {
		needed += 2 // for the separator at the end of the line
	}
	nameFits := needed <= room
	if nameFits {
		head += t.paint(bold, name) + "  "
		room -= textlayout.Width(name) + 2
	}
	lines := textlayout.Fit(glued(facts...), room)
	t.line(head, strings.ReplaceAll(lines[0], glue, " "))
	if len(lines) > 1 {
		t.hang("  ", 2, plain, strings.Join(lines[1:], " "))
	}
	if !nameFits {
		t.hang("  ", 2, bold, name)
	}
}

const verdictColumns = len(Inconclusive)

// mark is the sign in front of something that can hold or not.
type mark struct {
	sign  string
	word  string
	style style
}

var (
	markHeld      = mark{"✓", "passed", green}
	markFailed    = mark{"✗", "violated", red}
	markUndecided = mark{"?", "undecided", yellow}
	markNotMade   = mark{"–", "does not apply", dim}
)

func (t *terminal) marked(m mark, text string) {
	columns := max(labelColumns, 4+textlayout.Width(m.word)+1)
	t.hang("  "+t.paint(m.style, m.sign+" "+textlayout.Pad(m.word, columns-4)), columns, plain, text)
}

// command writes a shell command, broken where the shell allows it. A word longer
// than a line stays whole: cut, it could not be copied.
func (t *terminal) command(indent, text string) { t.wrapCommand(indent, 0, indent+indent, text) }

// commandBeside writes a command beside a label of briefColumns.
func (t *terminal) commandBeside(label, text string) {
	t.text.WriteString(label)
	t.wrapCommand("", briefColumns, strings.Repeat(" ", briefColumns+2), text)
}

// wrapCommand begins with line, of which so many columns are written already.
func (t *terminal) wrapCommand(line string, written int, indent, text string) {
	for i, word := range shellWords(text) {
		switch {
		case i == 0:
			line += word
		case written+textlayout.Width(line)+1+textlayout.Width(word)+2 > columnsMax:
			t.line(line, ` \`)
			line, written = indent+word, 0
		default:
			line += " " + word
		}
	}
	t.line(line)
}

// shellWords splits at spaces outside quotes and keeps the quotes.
func shellWords(s string) (words []string) {
	var word strings.Builder
	var quote rune
	for _, r := range s {
		switch {
		case quote != 0:
			if r == quote {
				quote = 0
			}
		case r == '\'' || r == '"':
			quote = r
		case r == ' ':
			if word.Len() > 0 {
				words = append(words, word.String())
				word.Reset()
			}
			continue
		}
		word.WriteRune(r)
	}
	if word.Len() > 0 {
		words = append(words, word.String())
	}
	return words
}
