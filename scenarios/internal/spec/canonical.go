package spec

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// spelled returns the word that a text spells in another case or with other separators, such as
// replication.factor for replicationFactor. Any other text it returns as it is.
func spelled(text string, words []string) string {
	if len(words) == 0 || slices.Contains(words, text) {
		return text
	}
	folded := letters(text)
	for _, word := range words {
		if letters(word) == folded {
			return word
		}
	}
	return text
}

var separators = strings.NewReplacer("_", "", "-", "", ".", "", " ", "")

func letters(word string) string { return separators.Replace(strings.ToLower(word)) }

// withText returns a single value at the node's place.
func (n *node) withText(text string) *node { return &node{line: n.line, column: n.column, text: text} }

// empty returns a mapping or list without entries at the node's place.
func (n *node) empty(kind nodeKind) *node { return &node{kind: kind, line: n.line, column: n.column} }

func (n *node) put(key, value *node) { n.keys, n.values = append(n.keys, key), append(n.values, value) }

// keySynonyms are other names that people use for a key.
var keySynonyms = map[reflect.Type]map[string]string{
	reflect.TypeFor[Consumer](): {"topics": "topic", "groupid": "group"},
	reflect.TypeFor[Producer](): {"topics": "topic"},
}

// defaultsTypes are the entries that the top-level key defaults can complete.
var defaultsTypes = []struct {
	key string
	of  reflect.Type
}{{"topics", reflect.TypeFor[Topic]()}, {"producers", reflect.TypeFor[Producer]()}, {"consumers", reflect.TypeFor[Consumer]()}}

// canonical returns the tree of a struct with each key in its documented spelling and each short
// form written out. What it does not understand it leaves for the decoder to refuse.
func (s *source) canonical(n *node, of reflect.Type) *node {
	if n.kind != nodeMapping {
		return n
	}
	out, fields, keys := n.empty(nodeMapping), fieldsOf(of), shape{typ: of}.keys()
	top := of == reflect.TypeFor[Scenario]()
	for i, key := range n.keys {
		name, value := spelled(key.text, keys), n.values[i]
		if synonym, ok := keySynonyms[of][letters(name)]; ok {
			name = synonym
		}
		at := slices.Index(keys, name)
		switch {
		case top && (strings.HasPrefix(name, "x-") || name == "$schema"): // a place for anchors
			continue
		case top && name == "defaults":
			value = s.canonicalDefaults(value)
		case at >= 0 && valueOf(out, name) != nil:
			s.record(s.failAt(key, fmt.Sprintf("duplicate key; %s is already set in another spelling", name)))
			continue
		case at >= 0:
			value = s.canonicalField(value, fields[at], pointee(of.Field(fields[at].index).Type))
		}
		out.put(key.withText(name), value)
	}
	return out
}

func (s *source) canonicalDefaults(n *node) *node {
	if n.kind != nodeMapping {
		return n
	}
	out := n.empty(nodeMapping)
	for i, key := range n.keys {
		value := n.values[i]
		for _, kind := range defaultsTypes {
			if kind.key == key.text {
				value = s.canonical(value, kind.of)
			}
		}
		out.put(key, value)
	}
	return out
}

func (s *source) canonicalField(n *node, f field, of reflect.Type) *node {
	switch {
	case n.kind == nodeScalar && f.short != "":
		out := n.empty(nodeMapping)
		out.put(n.withText(f.short), n)
		return out
	case n.kind == nodeScalar && f.key == "zones" && f.required:
		return countedZones(n)
	case of.Kind() == reflect.Struct && len(fieldsOf(of)) > 0:
		return s.canonical(n, of)
	case of.Kind() != reflect.Slice || of.Elem().Kind() != reflect.Struct || len(fieldsOf(of.Elem())) == 0:
		return n
	}
	out := *n
	out.values = make([]*node, len(n.values))
	for i, entry := range n.values {
		out.values[i] = s.canonical(entry, of.Elem())
	}
	return &out
}

// countedZones turns zones: 3 into [a, b, c].
func countedZones(n *node) *node {
	count, err := strconv.Atoi(n.text)
	if err != nil || count < 1 || count > 26 {
		return n
	}
	out := n.empty(nodeSequence)
	for i := range count {
		out.values = append(out.values, n.withText(string(rune('a'+i))))
	}
	return out
}
