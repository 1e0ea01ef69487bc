// Package tree has the values of YAML and JSON with their places, and the ways in which tools merge and patch them.
package tree

import (
	"iter"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Node is a YAML value with its place. A nil tree is a missing value, and all methods accept one.
//
// The scenario's loader is not used here: it refuses several documents, tags and long lines, which manifests have.
type Node struct {
	At       fact.Origin
	Kind     yaml.Kind
	Text     string
	IsQuoted bool
	// Tag is a local tag, such as !Ref, or empty.
	Tag    string
	Keys   []string // of a mapping
	Values []*Node  // of a mapping or a list
}

// Get follows keys. Of a repeated key the last counts.
func (t *Node) Get(path ...string) *Node {
	for _, key := range path {
		if t == nil {
			return nil
		}
		parent := t
		t = nil
		for i, k := range parent.Keys {
			if k == key {
				t = parent.Values[i]
			}
		}
	}
	return t
}

func (t *Node) String() string {
	if t == nil {
		return ""
	}
	return t.Text
}

// Items returns the entries of a list.
func (t *Node) Items() []*Node {
	if t == nil || t.Kind != yaml.SequenceNode {
		return nil
	}
	return t.Values
}

// Entries returns the keys of a mapping that have a value.
func (t *Node) Entries() iter.Seq2[string, *Node] {
	return func(yield func(string, *Node) bool) {
		for i := 0; t != nil && i < len(t.Keys); i++ {
			if t.Values[i] != nil && !yield(t.Keys[i], t.Values[i]) {
				return
			}
		}
	}
}

// Walk visits every value, the inner values first.
func (t *Node) Walk(visit func(*Node)) {
	if t == nil {
		return
	}
	for _, value := range t.Values {
		value.Walk(visit)
	}
	visit(t)
}

// Clone returns a copy that shares nothing with the tree.
func (t *Node) Clone() *Node {
	if t == nil {
		return nil
	}
	clone := *t
	clone.Keys, clone.Values = slices.Clone(t.Keys), slices.Clone(t.Values)
	for i, value := range clone.Values {
		clone.Values[i] = value.Clone()
	}
	return &clone
}

func (t *Node) PlacedAt(at fact.Origin) *Node {
	if t == nil {
		return nil
	}
	moved := *t
	moved.At = at
	return &moved
}

// IsTrue knows the words of YAML 1.1, which Kubernetes and Helm follow.
func (t *Node) IsTrue() bool {
	value, _ := yamltree.ParseBool(t.String())
	return value
}

// Words returns the texts of a list, or a scalar as a list of one.
func (t *Node) Words() (words []string) {
	if t != nil && t.Kind == yaml.ScalarNode {
		return []string{t.Text}
	}
	for _, item := range t.Items() {
		words = append(words, item.String())
	}
	return words
}

// Flatten lists the values below a mapping under dotted names. A list becomes Kafka's comma-separated text.
func (t *Node) Flatten(prefix string) (list []fact.Property) {
	if t == nil {
		return nil
	}
	if t.Kind != yaml.MappingNode {
		return []fact.Property{{Name: prefix, Value: strings.Join(t.Words(), ","), At: t.At}}
	}
	for i, key := range t.Keys {
		list = append(list, t.Values[i].Flatten(strings.TrimPrefix(prefix+"."+key, "."))...)
	}
	return list
}

// Merge puts patches on a tree, the weakest first. It skips a nil patch.
func Merge(base *Node, patches ...*Node) *Node {
	for _, patch := range patches {
		if patch != nil {
			base = Overlay(base, patch, "", func(string, *Node, *Node) {})
		}
	}
	return base
}

// Overlay puts one tree on another as a merge patch does. replaced is called for each scalar that changes.
func Overlay(base, patch *Node, path string, replaced func(path string, old, now *Node)) *Node {
	switch {
	case patch != nil && patch.Tag == "!reset": // this tag and the next are Compose's
		return nil
	case base == nil || patch == nil || patch.Tag == "!override":
		return patch
	case base.Kind == yaml.ScalarNode && patch.Kind == yaml.ScalarNode && base.Text != patch.Text:
		replaced(path, base, patch)
		return patch
	case base.Kind != yaml.MappingNode || patch.Kind != yaml.MappingNode:
		return patch
	}
	out := &Node{At: base.At, Kind: yaml.MappingNode, Keys: slices.Clone(base.Keys), Values: slices.Clone(base.Values)}
	index := map[string]int{}
	for i, key := range out.Keys {
		index[key] = i
	}
	for i, key := range patch.Keys {
		if at, ok := index[key]; ok {
			out.Values[at] = Overlay(out.Values[at], patch.Values[i], strings.TrimPrefix(path+"."+key, "."), replaced)
		} else {
			out.AddKey(key, patch.Values[i])
		}
	}
	return out
}

// Merge adds the keys of other mappings that t lacks, as << does.
func (t *Node) Merge(others []*Node) {
	if len(others) == 0 {
		return
	}
	has := map[string]bool{}
	for _, key := range t.Keys {
		has[key] = true
	}
	for _, other := range others {
		for i := 0; other != nil && i < len(other.Keys); i++ {
			if key := other.Keys[i]; !has[key] {
				has[key] = true
				t.AddKey(key, other.Values[i])
			}
		}
	}
}

func (t *Node) Inline() string {
	if t == nil {
		return "null"
	}
	var parts []string
	for i, v := range t.Values {
		if t.Kind == yaml.MappingNode {
			parts = append(parts, strconv.Quote(t.Keys[i])+": "+v.Inline())
		} else {
			parts = append(parts, v.Inline())
		}
	}
	switch t.Kind {
	case yaml.MappingNode:
		return "{" + strings.Join(parts, ", ") + "}"
	case yaml.SequenceNode:
		return "[" + strings.Join(parts, ", ") + "]"
	}
	return strconv.Quote(t.Text)
}

func (t *Node) ByKey() map[string]*Node {
	values := map[string]*Node{}
	for i := 0; t != nil && i < len(t.Keys); i++ {
		values[t.Keys[i]] = t.Values[i]
	}
	return values
}

func (t *Node) AddKey(key string, value *Node) {
	t.Keys = append(t.Keys, key)
	t.Values = append(t.Values, value)
}

func (t *Node) IsUnresolved() bool { return t != nil && t.At.Kind == fact.Unresolved }

// OnlyBlock unwraps a nested block, which JSON has as a list of one.
func (t *Node) OnlyBlock() *Node {
	switch {
	case t == nil || t.Kind != yaml.SequenceNode:
		return t
	case len(t.Values) == 0:
		return nil
	}
	return t.Values[0]
}

// Argument follows nested blocks. What lies within a value in doubt is in doubt.
func (t *Node) Argument(path ...string) *Node {
	for _, name := range path {
		if t = t.OnlyBlock(); t == nil || t.IsUnresolved() {
			break
		}
		t = t.Get(name).DependingOn(t.At)
	}
	return t
}

func (t *Node) DependingOn(other fact.Origin) *Node {
	if t == nil || !other.InDoubt() {
		return t
	}
	doubted := *t
	doubted.At = t.At.DependingOn(other)
	return &doubted
}

// Before is the place from which a parser counts the lines and columns of a text within a file.
func (t *Node) Before() fact.Origin {
	at := fact.Origin{File: t.At.File, Line: t.At.Line - 1, Column: max(t.At.Column-1, 0)}
	if t.IsQuoted {
		at.Column++
	}
	return at
}

// ConfigOf lists the properties of a mapping, of a list of NAME=VALUE, or of the text of a .properties file.
func ConfigOf(config *Node) (list []fact.Property) {
	if config == nil || config.Keys != nil {
		return config.Flatten("")
	}
	for _, item := range append([]*Node{config}, config.Items()...) {
		if item.String() == "" {
			continue
		}
		parsed, err := fact.ParseProperties(item.Text, item.Before())
		if err != nil || slices.ContainsFunc(parsed, func(p fact.Property) bool {
			return !strings.Contains(p.Name, ".") && p.Name != "listeners"
		}) {
			list = append(list, fact.AnyAt(item.At.UnresolvedBy("this is not a list of properties, and may set any.")))
		}
		list = append(list, parsed...)
	}
	return list
}

// Listed returns the entries of some lists, without empty entries.
func Listed(parent *Node, keys ...string) (list []*Node) {
	for _, key := range keys {
		list = append(list, parent.Get(key).Items()...)
	}
	return slices.DeleteFunc(list, func(t *Node) bool { return t == nil })
}
