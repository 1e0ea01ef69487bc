package patch

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/fileio"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
	"github.com/windtunnel/windtunnel/reports"
)

// editScenario edits a scenario's own file, so that it loads as it would with --set for each change.
func editScenario(t *tree, name string, changes []reports.Change) error {
	if len(changes) == 0 {
		return nil
	}
	f, err := t.open(name)
	if err != nil {
		return err
	}
	var settings []yamltree.Setting
	for _, c := range changes {
		settings = append(settings, yamltree.Setting(c))
	}
	applied, err := spec.Apply([]byte(f.text), name, settings)
	if err != nil {
		return fmt.Errorf("the changes do not fit %s as it is on the disk", name)
	}
	want := valuesOf(string(applied), name)
	for _, shared := range []bool{false, true} {
		edited := f
		for _, c := range changes {
			edited = scenarioEdit{parseLines(edited, 1, len(edited.starts)), shared}.apply(c)
		}
		if want != nil && maps.Equal(valuesOf(edited.text, name), want) {
			t.edited[fileio.RealPath(name)] = edited.text
			return nil
		}
	}
	return fmt.Errorf("simrun found no edit of %s that changes only these values; use --set", name)
}

// valuesOf returns nil for a text that does not load.
func valuesOf(text, name string) map[string]string {
	s, err := spec.Load([]byte(text), name)
	if err != nil {
		return nil
	}
	values := map[string]string{}
	for _, setting := range s.Settings() {
		values[setting.Path] = setting.Value
	}
	return values
}

// scenarioEdit writes a change into the text of a scenario. The scenario's loader says where a path leads.
type scenarioEdit struct {
	document
	// shared edits a value at the anchor or in the defaults from which an entry inherits it, and not in the entry.
	shared bool
}

func (d scenarioEdit) apply(c reports.Change) *file {
	steps := spec.Follow([]byte(d.text), yamltree.Setting(c))
	if d.root == nil || len(steps) == 0 {
		return d.file
	}
	value := c.Value
	if strings.ContainsAny(value, ",#") && !strings.ContainsAny(value[:1], `[{"'`) {
		value = strconv.Quote(value)
	}
	edits := d.set(steps, value)
	if len(edits) == 0 {
		return d.file
	}
	chosen := edits[len(edits)-1] // the edit of the entry itself, not of its anchor
	if value == removed {
		chosen = edits[0]
	}
	return newFile(d.name, chosen.applyTo(d.text))
}

func (d scenarioEdit) set(steps []yamltree.Step, value string) []edit {
	nodes, taken := d.walk(steps)
	last := nodes[len(nodes)-1]
	var missing []string
	for _, step := range steps[taken:] {
		missing = append(missing, step.Key)
	}
	switch {
	case missing == nil && value == removed:
		return d.remove(nodes)
	case missing == nil && !isEmpty(last):
		return d.overwrite(nodes, value)
	case last.Style&yaml.LiteralStyle != 0:
		return d.setInText(last, setting{name: missing[0], value: value})
	case value == removed:
		return nil
	case last.Kind == yaml.ScalarNode && !isEmpty(last): // a short form, such as brokers: 3
		return d.overwrite(nodes, steps[taken-1].Value())
	}
	return d.addBelow(nodes, missing, entry{flow: value})
}

// walk takes the steps that the text has. It returns the nodes from the root to the value of the last one.
func (d scenarioEdit) walk(steps []yamltree.Step) (nodes []*yaml.Node, taken int) {
	nodes = []*yaml.Node{d.root}
	for _, step := range steps {
		last := nodes[len(nodes)-1]
		if d.shared && last.Alias != nil {
			last = last.Alias
			nodes[len(nodes)-1] = last
		}
		if step.Line == 0 || last.Kind == yaml.ScalarNode {
			break
		}
		next := d.nodesOf(step)
		if isInherited := !slices.Contains(next, last); len(next) < 2 || isInherited && !d.shared {
			break
		}
		nodes = next
		taken++
	}
	return nodes, taken
}

// nodesOf returns the nodes from the root to the value of a step. The place of a list's entry is that of its first key.
func (d document) nodesOf(step yamltree.Step) []*yaml.Node {
	nodes := d.pathTo(d.offset(step.Line, step.Column))
	above := nodes[:len(nodes)-1]
	if len(above) == 0 || above[len(above)-1].Kind != yaml.MappingNode {
		return nodes
	}
	if step.InList {
		return above
	}
	pairs := above[len(above)-1].Content
	return append(above, pairs[slices.Index(pairs, nodes[len(above)])|1])
}

// setInText edits a pasted .properties file.
func (d document) setInText(block *yaml.Node, s setting) []edit {
	indent := indentOf(d.line(block.Line + 1))
	last := block.Line + 1 + strings.Count(strings.TrimRight(block.Value, "\n"), "\n")
	for line := last; line > block.Line; line-- {
		a, found := findAssignment(d.file, s.name, origin{Line: line})
		switch {
		case !found || a.prefix != "" || !a.isAlone():
		case s.value == removed:
			return []edit{d.removeLines(line, line)}
		default:
			return []edit{d.replace(a.start+len(a.name+a.operator), a.end, s.value)}
		}
	}
	if s.value == removed {
		return nil
	}
	return []edit{d.insertAfter(last, indent+s.name+"="+s.value)}
}
