package spec

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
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

// errorsMax is how many errors of one file are reported, and repeatsMax how often aliases and
// ranges may repeat them, before the loader stops looking.
const (
	errorsMax  = 50
	repeatsMax = 200
)

// errSkipped stands for a check that cannot be made because of an error that is already recorded.
var errSkipped = &Error{Message: "skipped"}

// record adds errors to those of the file, each once. On a line with a character that only looks
// like ASCII, that character is the error.
func (s *source) record(err *Error) {
	for ; err != nil && err != errSkipped; err = err.Next {
		e := *cmp.Or(s.lookalikeError(err.Line), err)
		e.Next = nil
		if slices.ContainsFunc(s.problems, func(o *Error) bool { return o.Line == e.Line && o.Column == e.Column && o.Message == e.Message }) {
			s.repeats++
		} else if !s.tooManyErrors() {
			s.problems = append(s.problems, &e)
		}
	}
}

func (s *source) tooManyErrors() bool { return len(s.problems) >= errorsMax || s.repeats >= repeatsMax }

// allErrors returns the recorded errors in the order of the file, or nil.
func (s *source) allErrors() (first *Error) {
	slices.SortStableFunc(s.problems, func(a, b *Error) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
	if len(s.problems) >= errorsMax {
		first = &Error{File: s.file, Line: s.problems[len(s.problems)-1].Line, Column: 1, Message: fmt.Sprintf("stopped after %d errors", errorsMax)}
	}
	for _, e := range slices.Backward(s.problems) {
		e.Next, first = first, e
	}
	return first
}

// listedMax bounds the names that a message lists.
const listedMax = 40

func listNames(names []string) string {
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
	fmt.Fprintf(&b, "%s:%d:%d: %s", e.File, e.Line, e.Column, strings.Map(printable, e.Message))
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
		b.WriteRune(printable(r))
	}
	b.WriteString("\n  " + strings.Repeat(" ", min(column, len(line))) + "^")
	return b.String()
}

// printable keeps the caret under its character: one column for each rune, and
// nothing that moves a terminal's cursor.
func printable(r rune) rune {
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

func nearest(word string, candidates []string) string { return config.Nearest(word, candidates) }
