package yamltree

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/spelling"
)

// Error is one mistake in a scenario file, with its place.
type Error struct {
	File       string
	Line       int // from 1
	Column     int // from 1, in characters
	Message    string
	Got        string // the offending text; empty when something is missing
	Suggestion string // the nearest valid word; may be empty
	Source     string // the line that the mistake is on
	Next       *Error // the file's next error, or nil
}

// ErrorsMax is how many errors of one file are reported, and repeatsMax how often aliases and
// ranges may repeat them, before the loader stops looking.
const (
	ErrorsMax  = 50
	repeatsMax = 200
)

// Skipped stands for a check that cannot be made because of an error that is already recorded.
var Skipped = &Error{Message: "skipped"}

// Record adds errors to those of the file, each once. On a line with a character that only looks
// like ASCII, that character is the error.
func (s *Source) Record(err *Error) {
	for ; err != nil && err != Skipped; err = err.Next {
		e := *cmp.Or(s.lookalikeError(err.Line), err)
		e.Next = nil
		if slices.ContainsFunc(s.problems, func(o *Error) bool { return o.Line == e.Line && o.Column == e.Column && o.Message == e.Message }) {
			s.repeats++
		} else if !s.TooManyErrors() {
			s.problems = append(s.problems, &e)
		}
	}
}

// TooManyErrors reports whether it is time to stop looking for more.
func (s *Source) TooManyErrors() bool { return len(s.problems) >= ErrorsMax || s.repeats >= repeatsMax }

// Errors returns the recorded errors in the order of the file, or nil.
func (s *Source) Errors() (first *Error) {
	slices.SortStableFunc(s.problems, func(a, b *Error) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
	if len(s.problems) >= ErrorsMax {
		first = &Error{File: s.File, Line: s.problems[len(s.problems)-1].Line, Column: 1, Message: fmt.Sprintf("stopped after %d errors", ErrorsMax)}
	}
	for _, e := range slices.Backward(s.problems) {
		e.Next, first = first, e
	}
	return first
}

// listedMax bounds the names that a message lists.
const listedMax = 40

// ListNames joins names for a message, and leaves out most of a long list.
func ListNames(names []string) string {
	if len(names) > listedMax {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:10], ", "), len(names)-10)
	}
	return strings.Join(names, ", ")
}

// sourceWidthMax bounds the quoted line, so that a file of one long line still
// gives a readable error.
const sourceWidthMax = 100

// Error is "file:line:col: message; got "x"; did you mean "y"?" followed by the
// line and a caret, and by the next mistake, if there is one.
func (e *Error) Error() string {
	if e.Next != nil {
		first := *e
		first.Next = nil
		return first.Error() + "\n" + e.Next.Error()
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s:%d:%d: %s", e.File, e.Line, e.Column, strings.Map(Printable, e.Message))
	if e.Got != "" {
		fmt.Fprintf(&b, "; got %q", clip(e.Got))
	}
	if e.Suggestion != "" {
		fmt.Fprintf(&b, "; did you mean %q?", e.Suggestion)
	}
	if strings.TrimSpace(e.Source) == "" {
		return b.String()
	}
	line, column := []rune(e.Source), max(0, e.Column-1)
	if len(line) > sourceWidthMax {
		start := max(0, min(column-sourceWidthMax/2, len(line)-sourceWidthMax))
		line, column = line[start:start+sourceWidthMax], column-start
	}
	b.WriteString("\n  ")
	for _, r := range line {
		b.WriteRune(Printable(r))
	}
	b.WriteString("\n  " + strings.Repeat(" ", min(column, len(line))) + "^")
	return b.String()
}

// Printable keeps the caret under its character: one column for each rune, and
// nothing that moves a terminal's cursor.
func Printable(r rune) rune {
	if r < ' ' || r >= 0x7f && r < 0xa0 {
		return ' '
	}
	return r
}

func clip(s string) string {
	if r := []rune(s); len(r) > 60 {
		return string(r[:60]) + "…"
	}
	return s
}

func nearest(word string, candidates []string) string { return spelling.Nearest(word, candidates) }

// WithoutErrors returns the same parsed file for another decoder.
func (s *Source) WithoutErrors() Source { return Source{File: s.File, lines: s.lines} }
