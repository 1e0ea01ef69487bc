// Package helm fills in the plain values of a chart, and hands the values of a published chart to its platform.
package helm

import (
	"cmp"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/kubernetes"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// A chart is a program, and only Helm can run it. This file fills in plain values, follows conditions on them, and names the rest.

var (
	helmAction = regexp.MustCompile(`(?s)\{\{-?\s*(.*?)\s*-?\}\}`)
	helmValue  = regexp.MustCompile(`^\$?\.Values((?:\.\w+)+)$`)
	helmBlock  = regexp.MustCompile(`^(?:toYaml +(\S+)|(\S+) *\| *toYaml) *\| *n?indent +\d+$`)
	helmName   = regexp.MustCompile(`\$?\w*(\.\w+)+`)
)

// template is the state of one file while it is rendered.
type template struct {
	*Reader
	// chartValues is nil if the chart's values are not among the files.
	chartValues *tree.Node
	// inserted has the values that each line of the template inserts.
	inserted map[int][]*tree.Node
	// stopped is the first place that could not be evaluated.
	stopped fact.Origin
	// open has an entry for each if, with and range that has not ended.
	open []branch
	// unknown has the first and the last line of each branch whose condition could not be evaluated.
	unknown [][2]int
	// loops has the first and the last line of each loop that could not be evaluated.
	loops [][2]int
}

type branch struct {
	active, taken bool
	// dot is the name of the value that a with has made the dot, or empty.
	dot string
	// unknownFrom is the line of the first condition of the block that could not be evaluated, or 0.
	unknownFrom int
	// loopFrom is the line of a range that has something to repeat, or 0.
	loopFrom int
}

const templateNeedsHelm = "this template needs Helm. Run: "

// RenderHelm returns the resources of a template that has an operator's resources. Where the evaluation stops, it names
// the command that runs Helm.
func (r *Reader) RenderHelm(f userfile.File) ([]*tree.Node, error) {
	settingsAt, settings := r.SettingsOf(f)
	isOff := (settings != 0 || userfile.HasStrimziKind(f.Text)) && r.isSwitchedOff(f)
	if isOff || isPartial(f) && r.IsTemplateOfChart(f) {
		if r.Included[userfile.Absolute(f.Name)] = true; !isOff {
			r.notePartial(f)
		}
		return nil, nil
	}
	chart := r.placeOf(f).chart
	gap := func(at fact.Origin, reach fact.Reach, literals string) {
		text := templateNeedsHelm + r.helmCommand(chart)
		if !r.placeOf(f).isInChart && !userfile.UsesHelm(f.Text) {
			text = "a program fills in this template. Save its result, and run: " + r.CommandWith(f.Name+"=RESULT")
		}
		note := fact.Note{At: at, Reach: reach, Text: text, Literals: literals}
		if reach&fact.Overrides != 0 {
			note.Within = userfile.Absolute(f.Name) + listSeparator + userfile.Absolute(filepath.Join(chart, "values.yaml"))
		}
		if !r.gapOnce(note) {
			r.Included[userfile.Absolute(f.Name)] = true
		}
	}
	if !userfile.HasStrimziKind(f.Text) {
		if settings != 0 && !userfile.Monitoring.MatchString(f.Text) {
			r.valuesOfChart(chart)
			gap(settingsAt, settings, "")
		}
		return nil, nil
	}
	values, variants := r.valuesOfChart(chart)
	r.noteVariants(f, variants, reachOfKinds(f.Text))
	r.noteScripts(f)
	t := template{Reader: r, chartValues: values, inserted: map[int][]*tree.Node{}}
	documents, err := r.ParseYAML(t.render(f), kubernetes.MayConcernKafka)
	if r.Values > userfile.ValuesMax {
		return nil, err
	}
	// An unknown value leaves the template's literals as they are. An unknown condition or block may switch them off, or repeat them.
	var overrides fact.Reach
	if err != nil || t.stopped != (fact.Origin{}) {
		overrides = fact.Overrides
	}
	for _, d := range documents {
		d.Walk(t.pointToValues)
		d.Get("spec").Walk(func(value *tree.Node) {
			if strings.Contains(value.Text+strings.Join(value.Keys, ""), "«") {
				t.stopped = cmp.Or(t.stopped, value.At)
			}
		})
	}
	if reach := reachOfKinds(f.Text); reach != 0 && (err != nil || t.stopped != fact.Origin{}) {
		gap(cmp.Or(t.stopped, f.At(0)), reach|overrides, t.certainLiterals(f, documents))
	}
	return documents, nil
}

// IsTemplateOfChart reports whether Helm renders a file, or includes it in another, whatever the file then becomes.
func (r *Reader) IsTemplateOfChart(f userfile.File) bool {
	if !strings.Contains(f.Name, "templates") || f.Key != "" || !isPartial(f) && !(userfile.IsYAMLName(f.Name) && userfile.IsTemplate(f)) {
		return false
	}
	p := r.placeOf(f)
	return p.isInChart && userfile.IsWithin(p.absolute, filepath.Join(p.absoluteChart, "templates"))
}

func reachOfKinds(text string) (reach fact.Reach) {
	for _, kind := range userfile.StrimziKind.FindAllStringSubmatch(text, -1) {
		reach |= map[string]fact.Reach{"": fact.OfBrokers, "NodePool": fact.OfBrokers, "Topic": fact.OfTopics,
			"MirrorMaker2": fact.OfMirrors}[kind[1]]
	}
	return reach
}

// pointToValues gives an inserted value its place in the file of values, where the user would change it.
func (t *template) pointToValues(rendered *tree.Node) {
	for _, value := range t.inserted[rendered.At.Line] {
		if value.Kind == rendered.Kind && value.Inline() == rendered.Inline() {
			*rendered = *value
			return
		}
	}
}

// render returns a template as YAML in which every line keeps its number.
func (t *template) render(f userfile.File) userfile.File {
	var out strings.Builder
	write := func(text string) {
		if t.innermost().active {
			out.WriteString(text)
		} else {
			out.WriteString(strings.Repeat("\n", strings.Count(text, "\n")))
		}
	}
	line, done := 1, 0
	for _, span := range helmAction.FindAllStringSubmatchIndex(f.Text, -1) {
		write(f.Text[done:span[0]])
		line += strings.Count(f.Text[done:span[0]], "\n")
		before := f.Text[max(0, span[0]-200):span[0]]
		before = before[strings.LastIndex(before, "\n")+1:]
		write(t.run(f.Text[span[2]:span[3]], f.At(line), before))
		breaks := strings.Count(f.Text[span[0]:span[1]], "\n")
		out.WriteString(strings.Repeat("\n", breaks))
		line, done = line+breaks, span[1]
	}
	write(f.Text[done:])
	f.Text = out.String()
	return f
}

// innermost returns the branch that encloses the present line. Outside all blocks the text is active, and has no dot.
func (t *template) innermost() branch {
	if len(t.open) == 0 {
		return branch{active: true}
	}
	return t.open[len(t.open)-1]
}

// run returns the text for an action, which follows the text before on its line.
func (t *template) run(action string, at fact.Origin, before string) string {
	action = t.withoutDot(action)
	word, rest, _ := strings.Cut(action, " ")
	switch {
	case word == "end" || word == "else":
		if len(t.open) == 0 {
			return ""
		}
		last := t.open[len(t.open)-1]
		t.open = t.open[:len(t.open)-1]
		if last.loopFrom > 0 {
			t.loops = append(t.loops, [2]int{last.loopFrom, at.Line})
		}
		if word == "else" {
			last.dot = t.innermost().dot
			last.active = !last.taken && t.innermost().active && (rest == "" || t.holds(&last, strings.TrimPrefix(rest, "if "), at))
			last.taken = last.taken || last.active
			t.open = append(t.open, last)
		} else if last.unknownFrom > 0 {
			t.unknown = append(t.unknown, [2]int{last.unknownFrom, at.Line})
		}
	case word == "if" || word == "with" || word == "range" || word == "define":
		t.begin(word, strings.TrimSpace(rest), at)
	case !t.innermost().active || strings.HasPrefix(action, "/*") || strings.Contains(action, ":="):
	case helmBlock.MatchString(action) || strings.TrimSpace(before) == "":
		return t.block(action, at, before)
	default:
		return t.scalar(action, at)
	}
	return ""
}

// begin opens a block. A loop is evaluated only if it has nothing to repeat.
func (t *template) begin(word, subject string, at fact.Origin) {
	b := branch{dot: t.innermost().dot}
	if _, collection, hasNames := strings.Cut(subject, ":="); hasNames && word == "range" {
		subject = strings.TrimSpace(collection)
	}
	b.active = t.innermost().active && word != "define" && t.holds(&b, subject, at)
	if word == "range" && b.active {
		t.stopped, b.loopFrom = cmp.Or(t.stopped, at), at.Line
	}
	switch {
	case word == "with" && helmValue.MatchString(subject):
		b.dot = subject
	case word == "with" || word == "range":
		b.dot = "$item"
	}
	b.taken = b.active
	t.open = append(t.open, b)
}

// fromDot matches the dot, and a field of the dot.
var fromDot = regexp.MustCompile(`(^|[ (])\.(\w[\w.]*)?`)

// withoutDot gives the values within a with their full names.
func (t *template) withoutDot(action string) string {
	if t.innermost().dot == "" {
		return action
	}
	return fromDot.ReplaceAllStringFunc(action, func(found string) string {
		before, field, _ := strings.Cut(found, ".")
		return before + strings.TrimSuffix(t.innermost().dot+"."+field, ".")
	})
}

// holds evaluates a condition that is one value. It stops at any other condition, and takes that to be true.
func (t *template) holds(b *branch, condition string, at fact.Origin) bool {
	name, negated := strings.CutPrefix(condition, "not ")
	if !helmValue.MatchString(name) || t.chartValues == nil {
		t.stopped, b.unknownFrom = cmp.Or(t.stopped, at), cmp.Or(b.unknownFrom, at.Line)
		return true
	}
	return negated == isEmptyForHelm(t.lookup(name))
}

// isEmptyForHelm is the test of Helm's if and default. It holds for false and 0, but not for "false" and "0".
func isEmptyForHelm(v *tree.Node) bool {
	if v == nil || v.Kind != yaml.ScalarNode || v.IsQuoted {
		return v == nil || len(v.Values) == 0 && v.Text == ""
	}
	value, isBool := yamltree.ParseBool(v.Text)
	return v.Text == "" || v.Text == "0" || isBool && !value
}

func (t *template) lookup(name string) *tree.Node {
	parts := helmValue.FindStringSubmatch(name)
	if parts == nil {
		return nil
	}
	if text, ok := t.Options.Variables[".Values"+parts[1]]; ok {
		return &tree.Node{At: fact.OfVariableFlag(".Values" + parts[1]), Kind: yaml.ScalarNode, Text: text}
	}
	return t.chartValues.Get(strings.Split(parts[1][1:], ".")...)
}

// block renders toYaml of a value between braces, on one line.
func (t *template) block(action string, at fact.Origin, before string) string {
	if parts := helmBlock.FindStringSubmatch(action); parts != nil {
		if v := t.lookup(parts[1] + parts[2]); v != nil {
			t.inserted[at.Line] = append(t.inserted[at.Line], v)
			indent, _ := strconv.Atoi(action[strings.LastIndex(action, " ")+1:])
			return strings.Repeat(" ", max(1, min(indent, 200)-len(before))) + v.Inline()
		}
	}
	if !strings.Contains(strings.ToLower(action), "labels") {
		t.stopped = cmp.Or(t.stopped, at)
	}
	return ""
}

var plainWord = regexp.MustCompile(`^[\w./,+-]*$`)

// scalar renders a value, also through default, quote and int.
func (t *template) scalar(action string, at fact.Origin) string {
	stages := strings.Split(action, "|")
	if words := strings.Fields(stages[0]); len(words) == 3 && words[0] == "default" {
		stages = append([]string{words[2], "default " + words[1]}, stages[1:]...)
	}
	name := strings.TrimSpace(stages[0])
	value := t.lookup(name)
	text := value.String()
	// Without the chart's values, a default in the template says nothing about the cluster.
	known := text != "" || helmValue.MatchString(name) && t.chartValues != nil
	for _, stage := range stages[1:] {
		switch function, argument, _ := strings.Cut(strings.TrimSpace(stage), " "); function {
		case "default":
			if isEmptyForHelm(value) {
				value = nil
				text = strings.Trim(argument, `"`)
				known = known && !strings.HasPrefix(argument, ".")
			}
		case "quote", "squote", "int", "int64", "toString":
		default:
			known = false
		}
	}
	if known && text != "" && plainWord.MatchString(text) {
		if value != nil {
			t.inserted[at.Line] = append(t.inserted[at.Line], value)
		}
		return text
	}
	if variable := helmName.FindString(action); variable != "" {
		return fact.MarkUnresolved(strings.TrimPrefix(variable, "$"))
	}
	return fact.MarkUnresolved("of this template")
}
