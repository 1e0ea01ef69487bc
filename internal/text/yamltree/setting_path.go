package yamltree

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Keys, names and Kafka properties all may contain dots, so a path is split at every dot and
// the type of each value decides how many segments its next key takes.

// pathSegmentsMax is far more than the deepest key and the longest property name have together.
const pathSegmentsMax = 64

// splitPath accepts timeline[0].for as well as timeline.0.for.
func splitPath(path string) ([]string, error) {
	segments := strings.Split(strings.NewReplacer("[", ".", "]", "").Replace(path), ".")
	switch {
	case slices.Contains(segments, "") && !nameRange.MatchString(path):
		return nil, errors.New("the path has an empty key; join keys with single dots")
	case len(segments) > pathSegmentsMax:
		return nil, fmt.Errorf("the path has more than %d keys", pathSegmentsMax)
	}
	return segments, nil
}

// shape is what the decoder expects at a place in the tree. The zero value accepts anything.
type shape struct {
	schema *Schema
	typ    reflect.Type
	field  *Field // nil for an entry of a list
}

func (s *Schema) rootShape() shape { return shape{schema: s, typ: s.Root} }

func (s shape) fields() []*Field { return s.schema.Fields(s.typ) }

func (s shape) keys() []string { return s.schema.keys(s.typ) }

func (s shape) ofField(f *Field) shape { return shape{s.schema, f.ValueType(), f} }

// entry is the shape of a list's entries.
func (s shape) entry() shape { return shape{schema: s.schema, typ: s.typ.Elem()} }

func (s shape) inside() Inside {
	if s.typ == nil {
		return AnyKey
	}
	return s.schema.codecs[s.typ].inside
}

func (s shape) isProperties() bool { return s.inside() == KafkaProperties }

func (s shape) isFreeForm() bool { return s.inside() == AnyKey || s.inside() == OneKey }

func (s shape) isList() bool {
	_, hasCodec := s.schema.codecs[s.typ]
	return !hasCodec && s.typ.Kind() == reflect.Slice
}

// canonical returns a new value in the form that the rest of the tree has, so that later settings reach below its short
// forms. A value with an error stays as it is, for the loader to report.
func (s shape) canonical(value *Node) *Node {
	var source Source
	written := value
	switch {
	case value == nil:
	case s.field != nil:
		value = source.canonicalField(value, s.schema, s.field)
	case s.typ != nil && len(s.fields()) > 0:
		value = source.Canonical(value, s.schema, s.typ)
	}
	if source.Errors() != nil {
		return written
	}
	return value
}

// pathEdit applies one setting to a tree. It alone decides which node a path means.
type pathEdit struct {
	setting  Setting
	segments []string
	value    *Node       // nil removes
	entry    *Node       // the mapping of the innermost struct on the path so far
	added    func(*Node) // is called with each key and container that the edit creates
	steps    []Step      // from the root to where the edit has come
}

// descend returns a copy of n with the path from segment at onwards set. n is nil if the file
// has nothing there, and so is the result if nothing is left. n itself stays as it is, because
// aliases share their nodes.
func (p *pathEdit) descend(n *Node, s shape, at int) (*Node, *SettingError) {
	if at == len(p.segments) {
		p.value = s.canonical(p.value)
		return p.value, nil
	}
	if n != nil && n.Kind == Null {
		n = nil
	}
	switch {
	case s.isProperties():
		return p.setProperty(n, s, at)
	case s.isFreeForm():
		return p.descendFreeForm(n, s, at)
	case s.field != nil && s.field.Named:
		return p.descendNamed(n, s.entry(), at)
	case s.isList():
		return p.descendList(n, s.entry(), at)
	case len(s.fields()) > 0:
		return p.descendStruct(n, s, at)
	}
	return nil, p.fail(p.upTo(at)+" is a single value and has no keys", p.upTo(at))
}

// take records a step, and descends into its value.
func (p *pathEdit) take(step Step, s shape, at int) (*Node, *SettingError) {
	index := len(p.steps)
	p.steps = append(p.steps, step)
	value, problem := p.descend(step.before, s, at)
	p.steps[index].after = value
	return value, problem
}

func (p *pathEdit) descendStruct(n *Node, s shape, at int) (*Node, *SettingError) {
	keys := s.keys()
	p.entry = n
	if i := p.longestMatch(keys, at); i >= 0 {
		if others := s.schema.Structs[s.typ].Alternatives; n != nil && n.Kind == Mapping && p.value != nil && slices.Contains(others, p.from(at)) {
			n = withoutKeys(n, func(key string) bool { return key != keys[i] && slices.Contains(others, key) })
		}
		return p.setKey(n, keys[i], s.ofField(s.fields()[i]), at)
	}
	if at == 0 && p.setting.isOfDefaults() {
		return p.setKey(n, DefaultsKey, shape{schema: s.schema, typ: s.schema.Defaults}, at)
	}
	if i := p.longestMatch(n.KeyNames(), at); i >= 0 { // so that a wrong key can be removed
		return p.setKey(n, n.Keys[i].Text, shape{}, at)
	}
	problem := p.unknown("key", keys, at)
	if advice := s.schema.insteadOfKey(p.segments[at]); advice != "" {
		return nil, p.fail(problem.Message+": "+advice, "")
	}
	problem.parent, problem.rest = p.upTo(at), p.from(at)
	return nil, problem
}

// setProperty replaces a Kafka property in any of the forms and names that the loader reads.
func (p *pathEdit) setProperty(n *Node, s shape, at int) (*Node, *SettingError) {
	name := p.from(at)
	if n != nil {
		n = Flatten(propertyMapping(n))
	}
	if n != nil && n.Kind == Mapping {
		canonical := func(name string) string { return s.schema.Properties.Canonical(s.field.Owner, p.entry, name) }
		synonym := func(key string) bool { return key != name && canonical(key) == canonical(name) }
		if i := slices.IndexFunc(n.KeyNames(), synonym); i >= 0 && n.Get(name) == nil {
			n.Keys[i] = n.Keys[i].WithText(name) // Flatten has made a copy
		}
		n = withoutKeys(n, synonym)
	}
	edited, problem := p.setKey(n, name, shape{}, at)
	if problem != nil && problem.alreadyAbsent { // unless it is a mistyped name
		problem.Suggestion = p.nearestPath(n.KeyNames(), at)
		problem.alreadyAbsent = problem.Suggestion == "" || s.schema.Properties.Known(name)
	}
	return edited, problem
}

func withoutKeys(mapping *Node, remove func(key string) bool) *Node {
	for _, key := range mapping.KeyNames() {
		if remove(key) {
			mapping = mapping.With(key, nil)
		}
	}
	return mapping
}

func (p *pathEdit) descendNamed(n *Node, entry shape, at int) (*Node, *SettingError) {
	names := n.KeyNames()
	if i := p.longestMatch(names, at); i >= 0 {
		return p.setKey(n, names[i], entry, at)
	}
	// A new entry is created only if this setting completes it; otherwise the name is mistyped.
	end := at + 1
	for end < len(p.segments) && p.longestMatch(entry.keys(), end) < 0 {
		end++
	}
	complete := p.value != nil && p.value.Kind == Mapping
	if end < len(p.segments) {
		key := entry.keys()[p.longestMatch(entry.keys(), end)]
		complete = !slices.ContainsFunc(entry.fields(), func(f *Field) bool { return f.Required && f.Key != key })
	}
	if !complete || slices.ContainsFunc(names, nameRange.MatchString) { // a range may have the name
		return nil, p.unknown("entry", names, at)
	}
	return p.setKey(n, strings.Join(p.segments[at:end], "."), entry, at)
}

func (p *pathEdit) descendList(n *Node, entry shape, at int) (*Node, *SettingError) {
	list, problem := p.copyContainer(n, Sequence, at)
	if problem != nil {
		return nil, problem
	}
	names := make([]string, len(list.Values))
	for i := range names {
		names[i] = childName(list, i)
	}
	index, next := p.longestMatch(names, at), at+1
	if index >= 0 {
		next += strings.Count(names[index], ".")
	} else if number, err := strconv.ParseUint(p.segments[at], 10, 31); err == nil {
		index = int(number)
	}
	if index == len(list.Values) && next == len(p.segments) && p.value != nil {
		list.Values = append(list.Values, nil)
	}
	if index < 0 || index >= len(list.Values) {
		return nil, p.unknown("entry", names, at)
	}
	step := Step{Key: strings.Join(p.segments[at:next], "."), InList: true, before: list.Values[index]}
	if step.before != nil {
		step.Line, step.Column = step.before.Line, step.before.Column
	}
	item, problem := p.take(step, entry, next)
	if list.Values[index] = item; item == nil {
		list.Values = slices.Delete(list.Values, index, index+1)
	}
	return list, problem
}

func (p *pathEdit) descendFreeForm(n *Node, s shape, at int) (*Node, *SettingError) {
	if n != nil && n.Kind == Sequence {
		return p.descendList(n, shape{}, at)
	}
	key := p.segments[at]
	if i := p.longestMatch(n.KeyNames(), at); i >= 0 {
		key = n.Keys[i].Text
	} else if p.value == nil && p.nearestPath(n.KeyNames(), at) != "" {
		return nil, p.unknown("key", n.KeyNames(), at)
	} else if s.inside() == OneKey {
		n = nil
	}
	return p.setKey(n, key, shape{}, at)
}

// setKey continues below a key of a mapping, and creates the mapping and the key if needed.
func (p *pathEdit) setKey(n *Node, key string, s shape, at int) (*Node, *SettingError) {
	mapping, problem := p.copyContainer(n, Mapping, at)
	if problem != nil {
		return nil, problem
	}
	next := at + 1 + strings.Count(key, ".")
	index := slices.Index(mapping.KeyNames(), key)
	if index < 0 && p.value == nil && next == len(p.segments) {
		problem := p.fail("the scenario does not set this, so there is nothing to remove", "")
		problem.alreadyAbsent = true
		return nil, problem
	}
	if index < 0 {
		index = len(mapping.Keys)
		mapping.Add(key, nil)
		p.added(mapping.Keys[index])
	}
	step := Step{Key: key, Line: mapping.Keys[index].Line, Column: mapping.Keys[index].Column, before: mapping.Values[index]}
	if next == len(p.segments) { // the loader reports some wrong values at their key
		mapping.Keys[index] = Text(key)
		p.added(mapping.Keys[index])
	}
	value, problem := p.take(step, s, next)
	if mapping.Values[index] = value; value == nil {
		mapping.Keys, mapping.Values = slices.Delete(mapping.Keys, index, index+1), slices.Delete(mapping.Values, index, index+1)
	}
	return mapping, problem
}

func (p *pathEdit) copyContainer(n *Node, kind Kind, at int) (*Node, *SettingError) {
	if n == nil {
		n = &Node{Kind: kind}
		p.added(n)
		return n, nil
	}
	if n.Kind != kind {
		return nil, p.fail(fmt.Sprintf("%s is %s in the file, not %s; set it as a whole", p.upTo(at), n.Kind, kind), "")
	}
	copied := *n
	copied.Keys, copied.Values = slices.Clone(n.Keys), slices.Clone(n.Values)
	return &copied, nil
}

// longestMatch returns the index of the longest key with which the path continues, or -1.
func (p *pathEdit) longestMatch(keys []string, at int) int {
	best, rest := -1, p.from(at)+"."
	for i, key := range keys {
		if strings.HasPrefix(rest, key+".") && (best < 0 || len(key) > len(keys[best])) {
			best = i
		}
	}
	return best
}

func (p *pathEdit) upTo(at int) string { return strings.Join(p.segments[:at], ".") }
func (p *pathEdit) from(at int) string { return strings.Join(p.segments[at:], ".") }

func (p *pathEdit) fail(message, suggestion string) *SettingError {
	return &SettingError{Setting: p.setting, Message: message, Suggestion: suggestion}
}

func (p *pathEdit) unknown(what string, known []string, at int) *SettingError {
	problem := p.fail(fmt.Sprintf("%s has no %s %q", cmp.Or(p.upTo(at), "the scenario"), what, p.segments[at]), p.nearestPath(known, at))
	problem.choices = ListNames(known)
	return problem
}

// nearestPath returns the path with its unknown part replaced by a similar key, or "".
func (p *pathEdit) nearestPath(known []string, at int) string {
	for end := at + 1; end <= len(p.segments); end++ {
		if key := nearest(strings.Join(p.segments[at:end], "."), known); key != "" && strings.Count(key, ".") <= end-at-1 {
			return strings.Join(slices.Concat(p.segments[:at], []string{key}, p.segments[end:]), ".")
		}
	}
	if key := nearest(p.from(at), known); key != "" {
		return joinDotted(p.upTo(at), key)
	}
	return ""
}

// childName returns the key of a mapping's value, and the name or else the index of a list's entry.
func childName(n *Node, index int) string {
	if n.Kind == Mapping {
		return n.Keys[index].Text
	}
	if name := n.Values[index].Get("name"); name != nil && name.Text != "" {
		return name.Text
	}
	return strconv.Itoa(index)
}

func joinDotted(path, key string) string { return strings.TrimPrefix(path+"."+key, ".") }

// candidatePaths lists the paths below problem.parent that could end in problem.rest. Outside
// of problem.parent's own path, only the first entry of each list is followed.
func candidatePaths(n *Node, s shape, path string, problem *SettingError) (paths []string) {
	inside := problem.parent == "" || strings.HasPrefix(path+".", problem.parent+".")
	switch {
	case !inside && path != "" && !strings.HasPrefix(problem.parent, path+"."), s.isFreeForm():
	case s.isProperties():
		paths = append(paths, joinDotted(path, problem.rest))
	case s.isList() && n != nil:
		for i, item := range n.Values {
			if i == 0 || !inside {
				paths = append(paths, candidatePaths(item, s.entry(), joinDotted(path, childName(n, i)), problem)...)
			}
		}
	default:
		for _, f := range s.fields() {
			if inside && strings.HasPrefix(problem.rest+".", f.Key+".") {
				paths = append(paths, joinDotted(path, problem.rest))
			}
			paths = append(paths, candidatePaths(n.Get(f.Key), s.ofField(f), joinDotted(path, f.Key), problem)...)
		}
	}
	return paths
}
