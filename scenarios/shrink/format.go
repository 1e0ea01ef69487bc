package shrink

import (
	"strings"
	"unicode"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// commentWidth is where the lines of a comment are wrapped.
const commentWidth = 118

// Format writes a scenario for people to read, below a comment with one paragraph for each text that is not empty.
func Format(s *spec.Scenario, comments ...string) []byte {
	plain := *s
	plain.Runs = 1 // only its own seed is known to fail
	if plain.Expect.Minimums.Faults == faults(s) {
		plain.Expect.Minimums.Faults = 0 // the loader's default
	}
	return append([]byte(Comment(comments...)), spec.Marshal(&plain)...)
}

// Comment returns YAML comment lines, with one paragraph for each text that is not empty.
func Comment(texts ...string) string {
	var b strings.Builder
	for _, text := range texts {
		line := ""
		for _, word := range strings.Fields(OneLine(text)) {
			if line != "" && len(line)+len(word) > commentWidth {
				b.WriteString("#" + line + "\n")
				line = ""
			}
			line += " " + word
		}
		if line != "" {
			b.WriteString("#" + line + "\n")
		}
	}
	return b.String()
}

// OneLine replaces line breaks and control characters with spaces, so that a text cannot escape from a comment or
// control a terminal.
func OneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, text)
}
