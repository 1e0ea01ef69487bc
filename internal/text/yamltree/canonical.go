package yamltree

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// Spelled returns the word that a text spells in another case or with other separators, such as
// replication.factor for replicationFactor. Any other text it returns as it is.
func Spelled(text string, words []string) string {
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

// Canonical returns the tree of a struct with each key in its documented spelling and each short
// form written out. What it does not understand it leaves for the decoder to refuse.
func (s *Source) Canonical(n *Node, schema *Schema, of reflect.Type) *Node {
	if n.Kind != Mapping {
		return n
	}
	out, fields, keys := n.Empty(Mapping), schema.Fields(of), schema.keys(of)
	top := of == schema.Root
	for i, key := range n.Keys {
		name, value := Spelled(key.Text, keys), n.Values[i]
		if synonym, ok := schema.Structs[of].Synonyms[letters(name)]; ok {
			name = synonym
		}
		at := slices.Index(keys, name)
		switch {
		case top && (strings.HasPrefix(name, "x-") || name == "$schema"): // a place for anchors
			continue
		case top && name == DefaultsKey:
			value = s.canonicalDefaults(value, schema)
		case at >= 0 && out.Get(name) != nil:
			s.Record(s.FailAt(key, fmt.Sprintf("duplicate key; %s is already set in another spelling", name)))
			continue
		case at >= 0:
			value = s.canonicalField(value, schema, fields[at])
		}
		out.Put(key.WithText(name), value)
	}
	return out
}

func (s *Source) canonicalDefaults(n *Node, schema *Schema) *Node {
	if n.Kind != Mapping {
		return n
	}
	for _, f := range schema.Fields(schema.Defaults) {
		if value := n.Get(f.Key); value != nil {
			n = n.With(f.Key, s.Canonical(value, schema, f.Type))
		}
	}
	return n
}

func (s *Source) canonicalField(n *Node, schema *Schema, f *Field) *Node {
	switch of := f.ValueType(); {
	case n.Kind == Scalar && f.Short != "":
		out := n.Empty(Mapping)
		out.Put(n.WithText(f.Short), n)
		return out
	case f.Rewrite != nil:
		return f.Rewrite(n)
	case len(schema.Fields(of)) > 0:
		return s.Canonical(n, schema, of)
	case of.Kind() == reflect.Slice && len(schema.Fields(of.Elem())) > 0:
		return n.WithEach(func(entry *Node) *Node { return s.Canonical(entry, schema, of.Elem()) })
	}
	return n
}
