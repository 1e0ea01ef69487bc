package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

const (
	textCausesMax   = 5
	textSymptomsMax = 4
	textPartsMax    = 5
	textPlacesMax   = 3
)

// causes prints each cause with the symptoms that it explains.
func (t *terminal) causes(r *Result) {
	if len(r.Causes) == 0 {
		return
	}
	t.section("Causes", "")
	for i := range r.Causes {
		if i == textCausesMax {
			t.line("  and ", plural.Irregular(int64(len(r.Causes)-i), "more", "more"), " in result.json")
			return
		}
		c := &r.Causes[i]
		s := c.story()
		if i > 0 {
			t.line()
		} else {
			s = s.after(r.firstReason())
		}
		t.cause("  ", s, c.Parts, textPartsMax)
		indent := textlayout.Pad("", 2+briefColumns)
		if scope := c.scopeText(); scope != "" {
			t.hang(indent, len(indent), dim, clean(scope))
		}
		if sweep := c.advisedSweep(); sweep != "" {
			t.command("  ", clean(sweep))
		}
	}
}

func (t *terminal) cause(indent string, s story, parts []CausePart, partsMax int) {
	t.statements(indent, slices.Concat(s.Summary, s.Facts))
	t.causeParts(indent, parts, partsMax)
	t.statements(indent, s.Outcome)
}

func (t *terminal) statements(indent string, list []statement) {
	for _, s := range list {
		t.hang(indent+t.paint(bold, textlayout.Pad(s.Label, briefColumns)), len(indent)+briefColumns, plain, clean(s.Text))
	}
}

func (t *terminal) causeParts(indent string, parts []CausePart, partsMax int) {
	for _, p := range parts[:min(len(parts), partsMax)] {
		t.hang(fmt.Sprintf("%s%14s  ", indent, secondsText(p.Seconds)), len(indent)+16, plain, clean(p.Text))
	}
}

// scopeText says how often the cause occurred, and which symptoms it explains.
func (c *Cause) scopeText() string {
	var facts []string
	if c.Count > 1 {
		facts = append(facts, fmt.Sprintf("This is the worst of %s such incidents.", count(int64(c.Count))))
	}
	if symptoms := c.symptomsText(); symptoms != "" {
		facts = append(facts, "Explains: "+symptoms)
	}
	return strings.Join(facts, " ")
}

// symptomsText lists the symptoms that the cause's own text does not state.
func (c *Cause) symptomsText() string {
	var names []string
	for _, s := range c.Explains {
		switch s.Kind {
		case SymptomThreshold, SymptomExpected, SymptomStuck:
			names = append(names, s.Name+" ("+cmp.Or(s.Phase, "stuck")+")")
		case SymptomGuarantee, SymptomFinding, SymptomMinimum, SymptomReason:
			names = append(names, s.Name)
		}
	}
	return firstOf(names, textSymptomsMax, "; ")
}

// firstOf joins the first names and counts the rest.
func firstOf(names []string, limit int, separator string) string {
	if len(names) <= limit {
		return strings.Join(names, separator)
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], separator), len(names)-limit)
}

// foldedAnomaly is all findings of one kind.
type foldedAnomaly struct {
	first      *Anomaly
	count      int
	partitions []string
}

func foldAnomalies(all []Anomaly) (out []foldedAnomaly) {
	for i := range all {
		a := &all[i]
		at := slices.IndexFunc(out, func(f foldedAnomaly) bool { return f.first.Kind == a.Kind })
		if at < 0 {
			at, out = len(out), append(out, foldedAnomaly{first: a})
		}
		f := &out[at]
		if f.count++; a.Partition != "" && !slices.Contains(f.partitions, a.Partition) {
			f.partitions = append(f.partitions, a.Partition)
		}
	}
	return out
}

// others counts the findings behind the first. If the result lacks some findings, the count is a lower bound.
func (f *foldedAnomaly) others(incomplete bool) string {
	if f.count == 1 {
		return ""
	}
	text := count(int64(f.count)) + " of this kind"
	if incomplete {
		text = "At least " + text
	}
	if len(f.partitions) > 0 {
		text += ", in " + firstOf(f.partitions, textPlacesMax, ", ")
	}
	return " (" + text + ".)"
}
