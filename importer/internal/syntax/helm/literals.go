package helm

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/syntax/kubernetes"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

var (
	keyAndValue = regexp.MustCompile(`^([ -]*)([\w."-]+): +(.*?)\s*$`)
	// insertion matches a line that is only an action, and insertedIndent the indentation that the action gives its text.
	insertion      = regexp.MustCompile(`^\s*\{\{`)
	controlAction  = regexp.MustCompile(`^\s*\{\{-?\s*((if|else|end|with|range)\b|/\*|\$\w+ *:?=)`)
	insertedIndent = regexp.MustCompile(`indent +(\d+)\s*-?\}\}\s*$`)
)

// certainLiterals returns the places of the values that a template's resources have whatever Helm makes of the rest, as in
// fact.Note.Literals. No condition within the resource encloses such a value, no other branch differs, and no block can repeat its key.
func (t *template) certainLiterals(f userfile.File, documents []*tree.Node) string {
	if len(t.loops) > 0 {
		return ""
	}
	lines := strings.Split(f.Text, "\n")
	values := map[string][]string{} // by key; a second value is enough to show that they differ
	for _, line := range lines {
		if parts := keyAndValue.FindStringSubmatch(line); parts != nil && len(values[parts[2]]) < 2 {
			values[parts[2]] = lists.AppendNew(values[parts[2]], parts[3])
		}
	}
	var places strings.Builder
	for _, d := range documents {
		isTopic := kubernetes.KindOf(d) == "KafkaTopic" // a cluster also runs without a topic that a condition encloses
		d.Get("spec").Walk(func(n *tree.Node) {
			if n.At.File != f.Name || n.At.Line < 1 || n.At.Line > len(lines) || strings.Contains(lines[n.At.Line-1], "{{") {
				return
			}
			isOptional := func(span [2]int) bool {
				return (isTopic || d.At.Line < span[0]) && span[0] <= n.At.Line && n.At.Line <= span[1]
			}
			parts := keyAndValue.FindStringSubmatch(lines[n.At.Line-1])
			if parts == nil || len(values[parts[2]]) > 1 || slices.ContainsFunc(t.unknown, isOptional) {
				return
			}
			if !mayRepeatKey(lines[n.At.Line:], len(parts[1])) {
				places.WriteString(n.At.String() + "\n")
			}
		})
	}
	return places.String()
}

// mayRepeatKey reports whether the rest of a mapping with an indentation inserts keys, of which the last one wins.
func mayRepeatKey(rest []string, indent int) bool {
	for _, line := range rest {
		switch text := strings.TrimLeft(line, " "); {
		case text == "" || text[0] == '#' || controlAction.MatchString(line):
		case insertion.MatchString(line):
			parts := insertedIndent.FindStringSubmatch(line)
			if parts == nil || parts[1] == strconv.Itoa(indent) {
				return true
			}
		case len(line)-len(text) < indent:
			return false
		}
	}
	return false
}
