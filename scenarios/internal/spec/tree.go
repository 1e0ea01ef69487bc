package spec

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
)

const noTags = "YAML tags and directives are not supported; the key decides a value's type"

// nodeKind is what a node of the tree is.
type nodeKind uint8

const (
	nodeScalar nodeKind = iota
	nodeMapping
	nodeSequence
	nodeNull
)

var nodeKindNames = [...]string{"a single value", "a mapping", "a list", "nothing"}

// node is one YAML node with its place. Scalars stay text: what a value means
// depends on the key, never on how it looks. Aliases share nodes, so a built tree is never changed.
type node struct {
	kind   nodeKind
	line   int
	column int
	text   string
	keys   []*node // mapping
	values []*node // mapping and sequence
}

// source is one file while it is being loaded.
type source struct {
	file  string
	lines []string
	// problems are the errors so far, and repeats counts those that were there already.
	problems []*Error
	repeats  int
	anchors  map[string]*node
	// expanded counts the values that aliases, defaults and ranges have added.
	expanded int
}

// fail says what is wrong at a node, with the offending text and, where there is one,
// the word that was probably meant.
func (s *source) fail(n *node, message, got string, meant ...string) *Error {
	e := &Error{File: s.file, Line: max(1, n.line), Column: max(1, n.column), Message: message, Got: got, Suggestion: cmp.Or(meant...)}
	if e.Line <= len(s.lines) {
		e.Source = s.lines[e.Line-1]
	}
	return e
}

// failAt is the same of the node's own text.
func (s *source) failAt(n *node, message string, meant ...string) *Error {
	return s.fail(n, message, n.text, meant...)
}

// place is a node that is nothing but a place.
func place(line, column int) *node { return &node{line: line, column: column} }

// parse reads bytes into a tree. The YAML library is kept from anything that
// could make it slow or make its recursion deep.
func (s *source) parse(data []byte) (root *node, problem *Error) {
	if problem := s.readLines(data); problem != nil {
		return nil, problem
	}
	defer func() {
		// The library is not ours: a panic in it is a mistake in the file, as
		// far as the user is concerned.
		if r := recover(); r != nil {
			root, problem = nil, s.failAt(place(1, 1), "the file cannot be read as YAML")
		}
	}()
	tokens := lexer.Tokenize(s.yamlText())
	if problem := s.checkTokens(tokens); problem != nil {
		return nil, problem
	}
	file, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if err != nil {
		var at yaml.Error
		if errors.As(err, &at) && at.GetToken() != nil && at.GetToken().Position != nil {
			position := at.GetToken().Position
			// The library shows the character itself, which nobody can see.
			message := strings.ReplaceAll(at.GetMessage(), "found character '\t' that cannot start any token", "indent with spaces, not tabs")
			return nil, s.explainSyntax(s.failAt(place(position.Line, position.Column), "not valid YAML: "+message))
		}
		return nil, s.failAt(place(1, 1), "the file cannot be read as YAML")
	}
	documents := slices.DeleteFunc(file.Docs, func(d *ast.DocumentNode) bool { return d.Body == nil })
	switch {
	case len(documents) > 1:
		return nil, s.failAt(place(documents[1].Body.GetToken().Position.Line, 1), "a scenario file holds one YAML document; put this one into a file of its own")
	case len(documents) == 0:
		return nil, s.failAt(place(1, 1), "the file is empty")
	}
	s.anchors = map[string]*node{}
	return s.build(documents[0].Body, 0)
}

func (s *source) build(from ast.Node, depth int) (*node, *Error) {
	n := placeOf(from)
	if depth > depthMax {
		return nil, s.failAt(n, fmt.Sprintf("nested more than %d deep", depthMax))
	}
	switch from := from.(type) {
	case *ast.MappingNode:
		return s.buildMapping(n, from.Values, depth)
	case *ast.MappingValueNode:
		return s.buildMapping(n, []*ast.MappingValueNode{from}, depth)
	case *ast.SequenceNode:
		n.kind = nodeSequence
		for _, value := range from.Values {
			item, err := s.build(value, depth+1)
			if err != nil {
				return nil, err
			}
			n.values = append(n.values, item)
		}
	case *ast.NullNode:
		n.kind = nodeNull
	case *ast.LiteralNode:
		n.text = from.Value.Value
	case *ast.AnchorNode:
		value, err := s.build(from.Value, depth)
		s.anchors[from.Name.GetToken().Value] = value
		return value, err
	case *ast.AliasNode:
		return s.resolveAlias(n, from.Value.GetToken().Value, depth)
	case *ast.TagNode, *ast.DirectiveNode:
		return nil, s.fail(n, noTags, from.GetToken().Value)
	default:
		if from == nil || from.GetToken() == nil {
			return nil, s.failAt(n, "the file cannot be read as YAML")
		}
		n.text = strings.TrimFunc(from.GetToken().Value, func(r rune) bool { return r > unicode.MaxASCII && unicode.IsSpace(r) })
	}
	return n, nil
}

// buildMapping fills n with the pairs, followed by what their merge keys (<<) add.
func (s *source) buildMapping(n *node, pairs []*ast.MappingValueNode, depth int) (*node, *Error) {
	n.kind = nodeMapping
	lines := make(map[string]int, len(pairs))
	var merged []*node
	for i, pair := range pairs {
		key, err := s.build(pair.Key, depth+1)
		if err != nil {
			return nil, err
		}
		if _, complex := pair.Key.(*ast.MappingKeyNode); complex || key.kind != nodeScalar {
			return nil, s.fail(key, "a key must be a single word", "")
		}
		value, err := s.build(pair.Value, depth+1)
		if err != nil {
			return nil, err
		}
		if i == 0 {
			n.line, n.column = key.line, key.column
		}
		line, repeated := lines[key.text]
		switch {
		case pair.Key.IsMergeKey() && value.kind == nodeSequence:
			merged = append(merged, value.values...)
		case pair.Key.IsMergeKey():
			merged = append(merged, value)
		case n.rejoinComma(key, value):
		case repeated:
			s.record(s.failAt(key, fmt.Sprintf("duplicate key; it is already on line %d", line)))
		default:
			lines[key.text] = key.line
			n.keys, n.values = append(n.keys, key), append(n.values, value)
		}
	}
	return n, s.merge(n, merged, lines)
}

// rejoinComma undoes YAML's split of a value such as 5,000/s, compact,delete or a:9092,b:9092
// between braces. It reports whether the pair was the rest of the mapping's last value.
func (n *node) rejoinComma(key, value *node) bool {
	if len(n.values) == 0 {
		return false
	}
	touch := func(a, b *node) bool {
		return a.kind == nodeScalar && b.kind == nodeScalar && a.line == b.line && a.column+utf8.RuneCountInString(a.text)+1 == b.column
	}
	last := *n.values[len(n.values)-1]
	switch {
	case touch(&last, key) && value.kind == nodeNull:
		last.text += "," + key.text
	case touch(&last, key) && touch(key, value) && strings.Contains(last.text, ":"):
		last.text += "," + key.text + ":" + value.text
	default:
		return false
	}
	n.values[len(n.values)-1] = &last
	return true
}

// merge adds the keys of other mappings that n lacks; the first to have a key wins. lines has n's keys.
func (s *source) merge(n *node, others []*node, lines map[string]int) *Error {
	for _, other := range others {
		if other.kind != nodeMapping {
			return s.failAt(other, "<< merges a mapping or a list of mappings, such as <<: *common")
		}
		for i, key := range other.keys {
			if _, has := lines[key.text]; !has {
				lines[key.text] = key.line
				n.keys, n.values = append(n.keys, key), append(n.values, other.values[i])
			}
		}
	}
	return nil
}

func (s *source) resolveAlias(at *node, name string, depth int) (*node, *Error) {
	value := s.anchors[name]
	if value == nil {
		return nil, s.fail(at, `unknown anchor; define it with &NAME before this line, or put a text that starts with * in quotes`, "*"+name)
	}
	return value, s.charge(at, value, depth)
}

// charge counts one more use of a tree against the limits of expansion. It stops at the limit, so
// aliases that double each other cost no more than that.
func (s *source) charge(at, tree *node, depth int) *Error {
	s.expanded += 1 + len(tree.text)/64
	switch {
	case depth > depthMax:
		return s.fail(at, fmt.Sprintf("nested more than %d deep", depthMax), "")
	case s.expanded > expandedMax:
		return s.fail(at, fmt.Sprintf("aliases, defaults and ranges expand to more than %d values", expandedMax), "")
	}
	for _, value := range tree.values {
		if err := s.charge(at, value, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// placeOf finds a place for a node; the library keeps none for some.
func placeOf(from ast.Node) *node {
	if from == nil || from.GetToken() == nil || from.GetToken().Position == nil {
		return place(1, 1)
	}
	return place(from.GetToken().Position.Line, from.GetToken().Position.Column)
}
