package reports

import (
	"strings"
	"unicode"

	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// How texts are cleaned and joined.

// clean makes a text from outside safe for one line of a terminal: control
// characters, which could move the cursor or colour the screen, become spaces.
func clean(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t' || r == '\r':
			return ' '
		case unicode.IsControl(r) || unicode.Is(unicode.Cf, r) || r == unicode.ReplacementChar:
			return '?'
		case unicode.IsSpace(r):
			return ' '
		}
		return r
	}, s)
}

// join puts facts side by side; empty ones are left out.
func join(facts ...string) string {
	kept := facts[:0:0]
	for _, f := range facts {
		if f != "" {
			kept = append(kept, f)
		}
	}
	return strings.Join(kept, " · ")
}

// glue cannot be in a text from outside, because clean takes control characters away.
const glue = textlayout.Glue

// glued puts facts side by side and lets lines break between them only.
func glued(facts ...string) string {
	kept := facts[:0:0]
	for i, f := range facts {
		if f == "" {
			continue
		}
		f = strings.ReplaceAll(f, " ", glue)
		if i < len(facts)-1 {
			f += glue + "·"
		}
		kept = append(kept, f)
	}
	return strings.TrimSuffix(strings.Join(kept, " "), glue+"·")
}
