package yamltree

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// Setting overrides one key or Kafka property of a scenario file.
type Setting struct {
	// Path is the keys from the top of the file, joined by dots. An entry of a list is addressed
	// by its name or its index from 0: workload.producers.shop.config.acks, timeline.0.for.
	Path string
	// Value is plain text, or YAML if it starts with a bracket, a brace or a quote.
	// The value null removes the key.
	Value string
}

// ParseSetting reads PATH=VALUE.
func ParseSetting(text string) (Setting, error) {
	path, value, found := strings.Cut(text, "=")
	s := Setting{Path: strings.TrimSpace(path), Value: strings.TrimSpace(value)}
	switch {
	case !found || s.Path == "":
		return s, errors.New("write PATH=VALUE, such as topics.orders.config.min.insync.replicas=2")
	case s.Value == "":
		return s, fmt.Errorf("the value is empty; to remove the key, write %s=null", s.Path)
	}
	return s, nil
}

// String returns PATH=VALUE.
func (s Setting) String() string { return s.Path + "=" + s.Value }

// SettingError is a Setting with a wrong path or value.
type SettingError struct {
	Setting    Setting
	Message    string
	Suggestion string // the nearest valid path or value; may be empty

	// parent is the part of the path that exists, and rest is the part that does not.
	parent, rest string
	// choices lists what the path could continue with.
	choices string
	// alreadyAbsent is set if the setting removes a key that the file does not have.
	alreadyAbsent bool
}

// Error returns the setting, the message and the suggestion on one line.
func (e *SettingError) Error() string {
	text := e.Setting.Path + "=" + clip(e.Setting.Shown().Value) + ": " + e.Message
	if e.Suggestion != "" {
		text += fmt.Sprintf("; did you mean %q?", e.Suggestion)
	} else if e.choices != "" {
		text += "; choose from: " + e.choices
	}
	return strings.Map(Printable, text)
}

// Apply returns the text of a file with the settings applied in order. check accepts
// the result, which has none of the file's comments. Without settings it is data itself.
//
// The error is a *SettingError if one setting is at fault, and otherwise an *Error that points
// into data.
func (s *Schema) Apply(data []byte, name string, settings []Setting, check func(text []byte) error) ([]byte, error) {
	if len(settings) == 0 {
		return data, check(data)
	}
	e := &editor{Source: Source{File: name}, schema: s, check: check, origins: map[*Node]int{}}
	if err := e.read(data); err != nil {
		return nil, err
	}
	for _, ofDefaults := range []bool{true, false} { // defaults come first, because apply may write them out
		for _, setting := range settings {
			if setting.isOfDefaults() != ofDefaults {
				continue
			}
			if problem := e.apply(setting); problem != nil {
				return nil, problem
			}
		}
	}
	return e.validText()
}

// editor changes the YAML tree of one file.
type editor struct {
	Source
	schema   *Schema
	check    func(text []byte) error
	root     *Node
	settings []Setting
	// origins maps each node that a setting added to its index in settings.
	origins map[*Node]int
	// steps lead to the value of the latest setting.
	steps []Step
}

func (e *editor) read(data []byte) *Error {
	root, problem := e.Parse(data)
	if problem != nil {
		return problem
	}
	if root.Kind != Mapping {
		return e.FailAt(root, "the scenario must be a mapping, not "+root.Kind.String())
	}
	e.root = e.Canonical(root, e.schema, e.schema.Root)
	return e.Errors()
}

// apply applies one setting. A path that is not in the file as written is tried again with the
// file's defaults and ranges written out.
func (e *editor) apply(s Setting) *SettingError {
	problem := e.applyToTree(s)
	if problem == nil {
		return nil
	}
	expanded := e.fork()
	if root, err := e.schema.Expand(&expanded.Source, e.root); err == nil && expanded.Errors() == nil && !s.isOfDefaults() {
		expanded.root = root
		if problem = expanded.applyToTree(s); problem == nil {
			*e = *expanded
			return nil
		}
	}
	if problem.alreadyAbsent {
		e.settings = append(e.settings, s)
		return nil
	}
	if problem.Suggestion == "" {
		problem.Suggestion = expanded.findElsewhere(problem)
	}
	return problem
}

func (s Setting) isOfDefaults() bool { return strings.HasPrefix(s.Path+".", DefaultsKey+".") }

// fork returns an editor for a trial. Edits copy the nodes on their path, so trees can be shared.
func (e *editor) fork() *editor {
	other := *e
	other.settings, other.expanded = slices.Clip(e.settings), 0
	return &other
}

func (e *editor) applyToTree(s Setting) *SettingError {
	value, err := parseSettingValue(s.Value)
	if err != nil {
		return &SettingError{Setting: s, Message: err.Error()}
	}
	segments, err := splitPath(s.Path)
	if err != nil {
		return &SettingError{Setting: s, Message: err.Error()}
	}
	edit := pathEdit{setting: s, segments: segments, value: value, added: func(n *Node) { e.origins[n] = len(e.settings) }}
	root, problem := edit.descend(e.root, e.schema.rootShape(), 0)
	if problem != nil {
		return problem
	}
	markTree(edit.value, edit.added)
	e.root, e.steps = root, edit.steps
	e.settings = append(e.settings, s)
	return nil
}

func markTree(n *Node, mark func(*Node)) {
	if n == nil {
		return
	}
	mark(n)
	for _, key := range n.Keys {
		mark(key)
	}
	for _, value := range n.Values {
		markTree(value, mark)
	}
}

// parseSettingValue returns nil for null.
func parseSettingValue(text string) (*Node, error) {
	switch {
	case !utf8.ValidString(text):
		return nil, errors.New("the value is not UTF-8 text")
	case text == "null":
		return nil, nil
	case text == "" || !strings.ContainsAny(text[:1], `[{"'`):
		return Text(text), nil
	}
	var s Source
	value, problem := s.Parse([]byte(text))
	if problem = cmp.Or(problem, s.Errors()); problem != nil {
		return nil, errors.New(problem.Message)
	}
	return value, nil
}

// validText prints the tree and checks it.
func (e *editor) validText() ([]byte, error) {
	text, lines := new(printer).print(e.root)
	err := e.check(text)
	if problem := new(Error); errors.As(err, &problem) {
		return nil, e.attribute(problem, lines)
	}
	header := "# Keys overridden on the command line:\n"
	for _, s := range e.settings {
		header += "#   " + strings.Map(Printable, clip(s.Path)+"="+clip(s.Shown().Value)) + "\n"
	}
	return append([]byte(header), text...), err
}

// attribute turns the loader's errors in the printed text into the error of a setting, or into
// errors at their places in the user's file.
func (e *editor) attribute(problem *Error, lines []printedLine) error {
	var first *Error
	for next := &first; problem != nil; problem = problem.Next {
		n := e.root
		if problem.Line <= len(lines) {
			n = lines[problem.Line-1].nodeAt(problem.Column)
		}
		if index, added := e.origins[n]; added {
			return &SettingError{Setting: e.settings[index], Message: problem.Message, Suggestion: problem.Suggestion}
		}
		*next = e.Fail(n, problem.Message, problem.Got, problem.Suggestion)
		next = &(*next).Next
	}
	return first
}

// findElsewhere returns a longer path that ends like the unknown one and is valid with the
// setting's value, such as workload.producers.shop.config.acks for acks. It may be empty.
func (e *editor) findElsewhere(problem *SettingError) string {
	if problem.rest == "" {
		return ""
	}
	paths := candidatePaths(e.root, e.schema.rootShape(), "", problem)
	// What the file already sets is tried first: it would override the same property at a higher level.
	isAbsent := func(path string) bool { return e.fork().applyToTree(Setting{path, "null"}) != nil }
	for _, path := range append(slices.DeleteFunc(slices.Clone(paths), isAbsent), paths...) {
		trial := e.fork()
		if trial.applyToTree(Setting{path, problem.Setting.Value}) != nil {
			continue
		}
		if _, err := trial.validText(); err == nil {
			return path
		}
	}
	return ""
}

// Settings lists the values of a tree in the form that Apply takes.
func Settings(root *Node) []Setting { return appendSettings(nil, "", root) }

func appendSettings(list []Setting, path string, n *Node) []Setting {
	switch {
	case n.Kind == Scalar:
		return append(list, Setting{path, n.Text})
	case n.isFlat():
		return append(list, Setting{path, Inline(n)})
	}
	for i, value := range n.Values {
		list = appendSettings(list, joinDotted(path, childName(n, i)), value)
	}
	return list
}
