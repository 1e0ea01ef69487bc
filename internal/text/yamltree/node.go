package yamltree

import "slices"

// Kind is what a Node is.
type Kind uint8

// The kinds of Node.
const (
	Scalar Kind = iota
	Mapping
	Sequence
	Null
)

// String names the kind in an error.
func (k Kind) String() string {
	return [...]string{"a single value", "a mapping", "a list", "nothing"}[k]
}

// Node is one YAML node with its place. Aliases share nodes, so a parsed tree is never changed.
type Node struct {
	Kind         Kind
	Line, Column int
	Text         string  // of a scalar
	Keys         []*Node // of a mapping
	Values       []*Node // of a mapping or a list
	// Layout is nil unless the node's writer has wishes for Print.
	Layout *Layout
}

// Text returns a scalar.
func Text(text string) *Node { return &Node{Text: text} }

// List returns a list.
func List(items ...*Node) *Node { return &Node{Kind: Sequence, Values: items} }

// Words returns a list of scalars.
func Words(words []string) *Node {
	list := List()
	for _, word := range words {
		list.Values = append(list.Values, Text(word))
	}
	return list
}

// Map returns an empty mapping.
func Map() *Node { return &Node{Kind: Mapping} }

// place returns a node that is nothing but a place.
func place(line, column int) *Node { return &Node{Line: line, Column: column} }

// WithText returns a scalar at the node's place.
func (n *Node) WithText(text string) *Node { return &Node{Line: n.Line, Column: n.Column, Text: text} }

// Empty returns a mapping or list without entries at the node's place.
func (n *Node) Empty(kind Kind) *Node { return &Node{Kind: kind, Line: n.Line, Column: n.Column} }

// Put appends a pair to a mapping.
func (n *Node) Put(key, value *Node) {
	n.Keys = append(n.Keys, key)
	n.Values = append(n.Values, value)
}

// Add appends a pair to a mapping, and returns the mapping.
func (n *Node) Add(key string, value *Node) *Node {
	n.Put(Text(key), value)
	return n
}

// KeyNames lists the keys of a mapping. n may be nil.
func (n *Node) KeyNames() (names []string) {
	if n != nil {
		for _, key := range n.Keys {
			names = append(names, key.Text)
		}
	}
	return names
}

// Get returns the value of a key, or nil. n may be nil.
func (n *Node) Get(key string) *Node {
	if n == nil {
		return nil
	}
	if i := slices.IndexFunc(n.Keys, func(k *Node) bool { return k.Text == key }); i >= 0 {
		return n.Values[i]
	}
	return nil
}

// With returns a copy of a mapping in which a key that it has holds another value; nil removes the key.
func (n *Node) With(key string, value *Node) *Node {
	out := n.Empty(Mapping)
	for i := range n.Keys {
		if n.Keys[i].Text != key {
			out.Put(n.Keys[i], n.Values[i])
		} else if value != nil {
			out.Put(n.Keys[i], value)
		}
	}
	return out
}

// Renamed returns a copy of a mapping in which a key has another name.
func (n *Node) Renamed(key, name string) *Node {
	out := *n
	out.Keys = slices.Clone(n.Keys)
	if i := slices.Index(n.KeyNames(), key); i >= 0 {
		out.Keys[i] = n.Keys[i].WithText(name)
	}
	return &out
}

// WithEach returns a copy of a mapping or a list with each value changed. n may be nil.
func (n *Node) WithEach(change func(value *Node) *Node) *Node {
	if n == nil {
		return nil
	}
	out := *n
	out.Values = make([]*Node, len(n.Values))
	for i, value := range n.Values {
		out.Values[i] = change(value)
	}
	return &out
}

// isFlat reports whether a node is a word, is empty, or is a list of such nodes.
func (n *Node) isFlat() bool {
	return !slices.ContainsFunc(n.Values, func(value *Node) bool { return n.Kind == Mapping || !value.isFlat() })
}
