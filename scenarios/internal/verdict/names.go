package verdict

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/windtunnel/windtunnel/reports"
)

// numbered matches the checkers' names for readers, members, groups and batches. The checkers know numbers only.
var numbered = regexp.MustCompile(`\b(?:(?:reader c|member )(\d+)|group g(\d+)|p(\d+)#(\d+))\b`)

// useNames replaces those by the names in the scenario.
func (d *decision) useNames(a *reports.Anomaly) {
	a.Text = numbered.ReplaceAllStringFunc(a.Text, d.nameOf)
	for i := range a.Witnesses {
		a.Witnesses[i].Action = numbered.ReplaceAllStringFunc(a.Witnesses[i].Action, d.nameOf)
	}
}

func (d *decision) nameOf(word string) string {
	h, match := d.History, numbered.FindStringSubmatch(word)
	if reader, err := strconv.ParseInt(match[1], 10, 32); err == nil {
		return h.ReaderName(int32(reader))
	}
	if group, err := strconv.Atoi(match[2]); err == nil && group < len(h.Groups) {
		return "group " + h.Groups[group].Name
	}
	producer, err := strconv.Atoi(match[3])
	switch {
	case err != nil || producer >= len(h.Producers)+len(h.Readers):
		return word
	case producer >= len(h.Producers): // a consumer that copies
		return "batch " + match[4] + " of " + h.Readers[producer-len(h.Producers)].Name
	}
	entry := h.Producers[producer]
	return "batch " + match[4] + " of " + entry.Name + "-" + strconv.Itoa(producer-slices.Index(h.Producers, entry)+1)
}
