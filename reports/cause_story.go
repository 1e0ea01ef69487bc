package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

const (
	effectLabel  = "Effect"
	notEnough    = "This change alone is not enough to pass."
	nothingHelps = "None of the settings that simrun tried helps on every seed."
)

// statement is a labelled paragraph of a cause.
type statement struct{ Label, Text string }

// story is a cause in the order in which every report tells it. The waits stand between Facts and Outcome.
type story struct {
	Summary []statement // effect, trigger and weakness
	Facts   []statement // what the simulator recorded
	Outcome []statement // the cure, or an experiment that is only evidence
}

func statements(all ...statement) []statement {
	return slices.DeleteFunc(all, func(s statement) bool { return s.Text == "" })
}

func (c *Cause) story() story {
	if c.Effect == "" { // the result of an earlier release
		return story{Facts: []statement{{"Cause", c.Finding()}}, Outcome: c.outcome()}
	}
	return story{
		Summary: statements(statement{effectLabel, c.Effect}, statement{"Trigger", c.Trigger}, statement{"Weakness", c.Weakness}),
		Facts:   statements(statement{"Evidence", strings.TrimSpace(strings.TrimPrefix(c.Finding(), c.Effect))}),
		Outcome: c.outcome(),
	}
}

// after leaves out the effect if one of the sentences above the story has stated it.
func (s story) after(said []string) story {
	s.Summary = slices.DeleteFunc(slices.Clone(s.Summary), func(x statement) bool {
		states := func(sentence string) bool { return strings.HasPrefix(sentence, strings.TrimSuffix(x.Text, ".")) }
		return x.Label == effectLabel && slices.ContainsFunc(said, states)
	})
	return s
}

// outcome words only an advised change as something to do, and calls it a cure only if the scenario then passes without a backlog.
func (c *Cause) outcome() []statement {
	t := c.Tested
	if t == nil {
		if len(c.Dropped) > 0 && c.Setting == nil {
			return []statement{{"Tested", nothingHelps}}
		}
		return nil
	}
	figure, label := t.resultText(), "Cure"
	if !t.Passes || t.Backlog > 0 {
		label = "Helps"
	}
	cautions := statement{"Caution", strings.Join(t.Cautions, " ")}
	if t.Advised {
		return statements(statement{label, t.Text + " Then " + figure}, cautions, statement{"Cost", t.Cost})
	}
	return statements(statement{"Tested", "Not advice: in an experiment with " + t.changesText() + ", " + figure}, cautions)
}

// resultText ends a sentence on what the change has done. No inconclusive run counts as better.
func (t *Tested) resultText() string {
	text := t.text()
	if t.Better > 0 {
		text += fmt.Sprintf(" (better on %d of %d seeds)", t.Better, t.Seeds)
	}
	if !t.Passes {
		return text + ". " + notEnough
	}
	return text + "."
}

func (t *Tested) changesText() string {
	var texts []string
	for _, c := range append([]Change{t.Change}, t.With...) {
		text := PropertyOf(c.Path) + "=" + ShortValue(c.Value)
		if c.Value == "null" {
			text = PropertyOf(c.Path) + " at its default"
		}
		texts = lists.AppendNew(texts, text)
	}
	return firstOf(texts, textSymptomsMax, " and ")
}

// advisedSweep is the Sweep of a cure. A sweep over a hint or an unsafe change would read as advice.
func (c *Cause) advisedSweep() string {
	if c.Tested == nil || !c.Tested.Advised {
		return ""
	}
	return c.Sweep
}
