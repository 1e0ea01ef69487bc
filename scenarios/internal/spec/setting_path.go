package spec

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/sim/client/clientconfig"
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

// shape is what the loader expects at a place in the tree.
type shape struct {
	typ    reflect.Type      // nil if only the tree itself tells
	named  bool              // a slice that is written as a mapping from names
	client clientconfig.Role // set for the properties of a client
}

// defaultsShape describes the key defaults, which the loader writes out before it decodes.
type defaultsShape struct {
	Topics    Topic    `key:"topics"`
	Producers Producer `key:"producers"`
	Consumers Consumer `key:"consumers"`
}

// alternativeKeys exclude each other, so a setting of one replaces the others.
var alternativeKeys = map[reflect.Type][]string{
	reflect.TypeFor[Brokers]():     {"per_zone", "count", "nodes"},
	reflect.TypeFor[Controllers](): {"per_zone", "count", "nodes"},
	reflect.TypeFor[Producer]():    {"spread", "zone"},
	reflect.TypeFor[Consumer]():    {"spread", "zone"},
	reflect.TypeFor[Event]():       {"for", "restart_after"},
}

func (s shape) fields() []field {
	if s.typ == nil || s.typ.Kind() != reflect.Struct {
		return nil
	}
	return fieldsOf(s.typ)
}

func (s shape) keys() (keys []string) {
	for _, f := range s.fields() {
		keys = append(keys, f.key)
	}
	return keys
}

func (s shape) ofField(f field) shape {
	typ := s.typ.Field(f.index).Type
	if typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}
	return shape{typ, f.named, configKinds()[s.typ].client}
}

// entry is the shape of a slice's entries.
func (s shape) entry() shape {
	if s.typ == nil || s.typ.Kind() != reflect.Slice {
		return shape{}
	}
	return shape{typ: s.typ.Elem()}
}

func (s shape) isProperties() bool {
	return s.typ == reflect.TypeFor[[]KV]() || s.typ == reflect.TypeFor[Levels]()
}

// isFreeForm reports whether the value has a decoder of its own, which checks its keys.
func (s shape) isFreeForm() bool {
	return s.typ == nil || s.typ == reflect.TypeFor[Target]() || s.typ == reflect.TypeFor[[]Assertion]() || s.typ == reflect.TypeFor[Assignment]()
}

// pathEdit applies one setting to a tree.
type pathEdit struct {
	setting  Setting
	segments []string
	value    *node       // nil removes
	added    func(*node) // is called with each key and container that the edit creates
}

// descend returns a copy of n with the path from segment at onwards set. n is nil if the file
// has nothing there, and so is the result if nothing is left. n itself stays as it is, because
// aliases share their nodes.
func (p *pathEdit) descend(n *node, s shape, at int) (*node, *SettingError) {
	if at == len(p.segments) {
		return p.value, nil
	}
	if n != nil && n.kind == nodeNull {
		n = nil
	}
	switch {
	case s.isProperties():
		return p.setProperty(n, s, at)
	case s.isFreeForm():
		return p.descendFreeForm(n, s, at)
	case s.named:
		return p.descendNamed(n, s.entry(), at)
	case s.typ.Kind() == reflect.Slice:
		return p.descendList(n, s.entry(), at)
	case len(s.fields()) > 0:
		return p.descendStruct(n, s, at)
	}
	return nil, p.fail(p.upTo(at)+" is a single value and has no keys", p.upTo(at))
}

func (p *pathEdit) descendStruct(n *node, s shape, at int) (*node, *SettingError) {
	keys := s.keys()
	if i := p.longestMatch(keys, at); i >= 0 {
		if others := alternativeKeys[s.typ]; n != nil && n.kind == nodeMapping && p.value != nil && slices.Contains(others, p.from(at)) {
			n = withoutKeys(n, func(key string) bool { return key != keys[i] && slices.Contains(others, key) })
		}
		return p.setKey(n, keys[i], s.ofField(s.fields()[i]), at)
	}
	if at == 0 && p.setting.isOfDefaults() {
		return p.setKey(n, "defaults", shape{typ: reflect.TypeFor[defaultsShape]()}, at)
	}
	if i := p.longestMatch(keysOf(n), at); i >= 0 { // so that a wrong key can be removed
		return p.setKey(n, n.keys[i].text, shape{}, at)
	}
	problem := p.unknown("key", keys, at)
	problem.parent, problem.rest = p.upTo(at), p.from(at)
	return nil, problem
}

// setProperty replaces a Kafka property in any of the forms and names that the loader reads.
func (p *pathEdit) setProperty(n *node, s shape, at int) (*node, *SettingError) {
	name := p.from(at)
	if n != nil {
		n = propertyMapping(n)
	}
	if n != nil && n.kind == nodeMapping {
		synonym := func(key string) bool { return key != name && s.client.JavaName(key) == s.client.JavaName(name) }
		if slices.ContainsFunc(keysOf(n), synonym) {
			if n = withoutKeys(n, synonym); p.value == nil {
				return n, nil
			}
		}
	}
	edited, problem := p.setKey(n, name, shape{}, at)
	if problem != nil && problem.alreadyAbsent { // unless it is a mistyped name
		problem.Suggestion = p.nearestPath(keysOf(n), at)
		problem.alreadyAbsent = problem.Suggestion == "" || isPropertyName(name)
	}
	return edited, problem
}

func isPropertyName(name string) bool {
	for _, kind := range configKinds() {
		if kind.rows[name] != nil {
			return true
		}
	}
	return false
}

// propertyMapping returns properties that are written as name=value as a mapping. What the
// loader would refuse it returns as it is.
func propertyMapping(n *node) *node {
	pairs, items := n.empty(nodeMapping), []*node{n}
	if n.kind == nodeSequence {
		items = n.values
	}
	for _, item := range items {
		if item.kind == nodeSequence || !addAssignments(pairs, item) {
			return n
		}
	}
	for i, key := range pairs.keys {
		if name, text, found := strings.Cut(key.text, "="); found && pairs.values[i].kind == nodeNull {
			pairs.keys[i], pairs.values[i] = key.withText(strings.TrimSpace(name)), key.withText(strings.TrimSpace(text))
		}
	}
	return pairs
}

func withoutKeys(mapping *node, remove func(key string) bool) *node {
	for _, key := range keysOf(mapping) {
		if remove(key) {
			mapping = mapping.with(key, nil)
		}
	}
	return mapping
}

func (p *pathEdit) descendNamed(n *node, entry shape, at int) (*node, *SettingError) {
	names := keysOf(n)
	if i := p.longestMatch(names, at); i >= 0 {
		return p.setKey(n, names[i], entry, at)
	}
	// A new entry is created only if this setting completes it; otherwise the name is mistyped.
	end := at + 1
	for end < len(p.segments) && p.longestMatch(entry.keys(), end) < 0 {
		end++
	}
	complete := p.value != nil && p.value.kind == nodeMapping
	if end < len(p.segments) {
		key := entry.keys()[p.longestMatch(entry.keys(), end)]
		complete = !slices.ContainsFunc(entry.fields(), func(f field) bool { return f.required && f.key != key })
	}
	if !complete || slices.ContainsFunc(names, nameRange.MatchString) { // a range may have the name
		return nil, p.unknown("entry", names, at)
	}
	return p.setKey(n, strings.Join(p.segments[at:end], "."), entry, at)
}

func (p *pathEdit) descendList(n *node, entry shape, at int) (*node, *SettingError) {
	list, problem := p.copyContainer(n, nodeSequence, at)
	if problem != nil {
		return nil, problem
	}
	names := make([]string, len(list.values))
	for i := range names {
		names[i] = childName(list, i)
	}
	index, next := p.longestMatch(names, at), at+1
	if index >= 0 {
		next += strings.Count(names[index], ".")
	} else if number, err := strconv.ParseUint(p.segments[at], 10, 31); err == nil {
		index = int(number)
	}
	if index == len(list.values) && next == len(p.segments) && p.value != nil {
		list.values = append(list.values, nil)
	}
	if index < 0 || index >= len(list.values) {
		return nil, p.unknown("entry", names, at)
	}
	item, problem := p.descend(list.values[index], entry, next)
	if list.values[index] = item; item == nil {
		list.values = slices.Delete(list.values, index, index+1)
	}
	return list, problem
}

func (p *pathEdit) descendFreeForm(n *node, s shape, at int) (*node, *SettingError) {
	if n != nil && n.kind == nodeSequence {
		return p.descendList(n, shape{}, at)
	}
	key := p.segments[at]
	if i := p.longestMatch(keysOf(n), at); i >= 0 {
		key = n.keys[i].text
	} else if p.value == nil && p.nearestPath(keysOf(n), at) != "" {
		return nil, p.unknown("key", keysOf(n), at)
	} else if s.typ == reflect.TypeFor[Target]() { // it has one key, which the new one replaces
		n = nil
	}
	return p.setKey(n, key, shape{}, at)
}

// setKey continues below a key of a mapping, and creates the mapping and the key if needed.
func (p *pathEdit) setKey(n *node, key string, s shape, at int) (*node, *SettingError) {
	mapping, problem := p.copyContainer(n, nodeMapping, at)
	if problem != nil {
		return nil, problem
	}
	next := at + 1 + strings.Count(key, ".")
	index := slices.Index(keysOf(mapping), key)
	if index < 0 && p.value == nil && next == len(p.segments) {
		problem := p.fail("the scenario does not set this, so there is nothing to remove", "")
		problem.alreadyAbsent = true
		return nil, problem
	}
	if index < 0 {
		index = len(mapping.keys)
		mapping.add(key, nil)
		p.added(mapping.keys[index])
	} else if next == len(p.segments) { // the loader reports some wrong values at their key
		mapping.keys[index] = scalar(key)
		p.added(mapping.keys[index])
	}
	value, problem := p.descend(mapping.values[index], s, next)
	if mapping.values[index] = value; value == nil {
		mapping.keys, mapping.values = slices.Delete(mapping.keys, index, index+1), slices.Delete(mapping.values, index, index+1)
	}
	return mapping, problem
}

func (p *pathEdit) copyContainer(n *node, kind nodeKind, at int) (*node, *SettingError) {
	if n == nil {
		n = &node{kind: kind}
		p.added(n)
		return n, nil
	}
	if n.kind != kind {
		return nil, p.fail(fmt.Sprintf("%s is %s in the file, not %s; set it as a whole", p.upTo(at), nodeKindNames[n.kind], nodeKindNames[kind]), "")
	}
	copied := *n
	copied.keys, copied.values = slices.Clone(n.keys), slices.Clone(n.values)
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
	problem.choices = listNames(known)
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

func keysOf(n *node) (keys []string) {
	if n != nil {
		for _, key := range n.keys {
			keys = append(keys, key.text)
		}
	}
	return keys
}

// valueOf returns the value of a key, or nil.
func valueOf(n *node, key string) *node {
	if i := slices.Index(keysOf(n), key); i >= 0 {
		return n.values[i]
	}
	return nil
}

// childName returns the key of a mapping's value, and the name or else the index of a list's entry.
func childName(n *node, index int) string {
	if n.kind == nodeMapping {
		return n.keys[index].text
	}
	if name := valueOf(n.values[index], "name"); name != nil && name.text != "" {
		return name.text
	}
	return strconv.Itoa(index)
}

func joinDotted(path, key string) string { return strings.TrimPrefix(path+"."+key, ".") }

// candidatePaths lists the paths below problem.parent that could end in problem.rest. Outside
// of problem.parent's own path, only the first entry of each list is followed.
func candidatePaths(n *node, s shape, path string, problem *SettingError) (paths []string) {
	inside := problem.parent == "" || strings.HasPrefix(path+".", problem.parent+".")
	switch {
	case !inside && path != "" && !strings.HasPrefix(problem.parent, path+"."), s.isFreeForm():
	case s.isProperties():
		paths = append(paths, joinDotted(path, problem.rest))
	case s.typ.Kind() == reflect.Slice && n != nil:
		for i, item := range n.values {
			if i == 0 || !inside {
				paths = append(paths, candidatePaths(item, s.entry(), joinDotted(path, childName(n, i)), problem)...)
			}
		}
	default:
		for _, f := range s.fields() {
			if inside && strings.HasPrefix(problem.rest+".", f.key+".") {
				paths = append(paths, joinDotted(path, problem.rest))
			}
			paths = append(paths, candidatePaths(valueOf(n, f.key), s.ofField(f), joinDotted(path, f.key), problem)...)
		}
	}
	return paths
}
