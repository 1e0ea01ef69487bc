package yamltree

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
	"github.com/goccy/go-yaml/token"
)

const noTags = "YAML tags and directives are not supported; the key decides a value's type"

// Source is one file while it is being loaded. Set File, and call Parse.
type Source struct {
	File  string
	lines []string
	// problems are the errors so far, and repeats counts those that were there already.
	problems []*Error
	repeats  int
	anchors  map[string]*Node
	further  furtherEntries
	// expanded counts the values that aliases, defaults and ranges have added.
	expanded int
}

// Fail says what is wrong at a node, with the offending text and, where there is one,
// the word that was probably meant.
func (s *Source) Fail(n *Node, message, got string, meant ...string) *Error {
	e := &Error{File: s.File, Line: max(1, n.Line), Column: max(1, n.Column), Message: message, Got: got, Suggestion: cmp.Or(meant...)}
	if e.Line <= len(s.lines) {
		e.Source = s.lines[e.Line-1]
	}
	e.hideSecrets()
	return e
}

// FailAt is the same of the node's own text.
func (s *Source) FailAt(n *Node, message string, meant ...string) *Error {
	return s.Fail(n, message, n.Text, meant...)
}

// Parse reads bytes into a tree. The YAML library is kept from anything that
// could make it slow or make its recursion deep.
func (s *Source) Parse(data []byte) (*Node, *Error) { return s.parse(data, keysPerPart) }

func (s *Source) parse(data []byte, keysMax int) (root *Node, problem *Error) {
	if problem := s.readLines(data); problem != nil {
		return nil, problem
	}
	defer func() {
		// The library is not ours: a panic in it is a mistake in the file, as
		// far as the user is concerned.
		if r := recover(); r != nil {
			root, problem = nil, s.FailAt(place(1, 1), "the file cannot be read as YAML")
		}
	}()
	tokens := lexer.Tokenize(s.yamlText())
	if problem := s.checkTokens(tokens); problem != nil {
		return nil, problem
	}
	var documents []*ast.DocumentNode
	s.anchors, s.further = map[string]*Node{}, furtherEntries{}
	for i, p := range divide(tokens, keysMax) {
		own, failure := s.parsePart(withLastValue(p.tokens))
		switch {
		case failure != nil && (problem == nil || failure.Line < problem.Line):
			problem = failure
		case i == 0:
			documents = own
		case failure == nil:
			s.further[p.after] = own[0].Body.(*ast.MappingNode).Values
		}
	}
	switch {
	case problem != nil:
		return nil, problem
	case len(documents) > 1:
		return nil, s.FailAt(place(documents[1].Body.GetToken().Position.Line, 1), "a scenario file holds one YAML document; put this one into a file of its own")
	case len(documents) == 0:
		return nil, s.FailAt(place(1, 1), "the file is empty")
	}
	if root, problem = s.build(documents[0].Body, 0); problem == nil && len(s.further) > 0 { // no entry may be dropped
		return nil, s.FailAt(place(1, 1), "the file cannot be read as YAML")
	}
	return root, problem
}

// parsePart returns the documents that are not empty.
func (s *Source) parsePart(tokens token.Tokens) ([]*ast.DocumentNode, *Error) {
	file, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if err != nil {
		var at yaml.Error
		if errors.As(err, &at) && at.GetToken() != nil && at.GetToken().Position != nil {
			position := at.GetToken().Position
			// The library shows the character itself, which nobody can see.
			message := strings.ReplaceAll(at.GetMessage(), "found character '\t' that cannot start any token", "indent with spaces, not tabs")
			return nil, s.explainSyntax(s.FailAt(place(position.Line, position.Column), "not valid YAML: "+message))
		}
		return nil, s.FailAt(place(1, 1), "the file cannot be read as YAML")
	}
	return slices.DeleteFunc(file.Docs, func(d *ast.DocumentNode) bool { return d.Body == nil }), nil
}

func (s *Source) build(from ast.Node, depth int) (*Node, *Error) {
	n := placeOf(from)
	if depth > DepthMax {
		return nil, s.FailAt(n, fmt.Sprintf("nested more than %d deep", DepthMax))
	}
	switch from := from.(type) {
	case *ast.MappingNode:
		return s.buildMapping(n, s.further.join(from.Values), depth)
	case *ast.MappingValueNode:
		return s.buildMapping(n, []*ast.MappingValueNode{from}, depth)
	case *ast.SequenceNode:
		n.Kind = Sequence
		for _, value := range from.Values {
			item, err := s.build(value, depth+1)
			if err != nil {
				return nil, err
			}
			n.Values = append(n.Values, item)
		}
	case *ast.NullNode:
		n.Kind = Null
	case *ast.LiteralNode:
		n.Text = from.Value.Value
	case *ast.AnchorNode:
		value, err := s.build(from.Value, depth)
		s.anchors[from.Name.GetToken().Value] = value
		return value, err
	case *ast.AliasNode:
		return s.resolveAlias(n, from.Value.GetToken().Value, depth)
	case *ast.TagNode, *ast.DirectiveNode:
		return nil, s.Fail(n, noTags, from.GetToken().Value)
	default:
		if from == nil || from.GetToken() == nil {
			return nil, s.FailAt(n, "the file cannot be read as YAML")
		}
		n.Text = strings.TrimFunc(from.GetToken().Value, func(r rune) bool { return r > unicode.MaxASCII && unicode.IsSpace(r) })
	}
	return n, nil
}

// buildMapping fills n with the pairs, followed by what their merge keys (<<) add.
func (s *Source) buildMapping(n *Node, pairs []*ast.MappingValueNode, depth int) (*Node, *Error) {
	n.Kind = Mapping
	lines := make(map[string]int, len(pairs))
	var merged []*Node
	for i, pair := range pairs {
		key, err := s.build(pair.Key, depth+1)
		if err != nil {
			return nil, err
		}
		if _, complex := pair.Key.(*ast.MappingKeyNode); complex || key.Kind != Scalar {
			return nil, s.Fail(key, "a key must be a single word", "")
		}
		value, err := s.build(pair.Value, depth+1)
		if err != nil {
			return nil, err
		}
		if i == 0 {
			n.Line, n.Column = key.Line, key.Column
		}
		line, repeated := lines[key.Text]
		switch {
		case pair.Key.IsMergeKey() && value.Kind == Sequence:
			merged = append(merged, value.Values...)
		case pair.Key.IsMergeKey():
			merged = append(merged, value)
		case n.rejoinComma(key, value):
		case repeated:
			s.Record(s.FailAt(key, fmt.Sprintf("duplicate key; it is already on line %d", line)))
		default:
			lines[key.Text] = key.Line
			n.Keys, n.Values = append(n.Keys, key), append(n.Values, value)
		}
	}
	return n, s.merge(n, merged, lines)
}

// rejoinComma undoes YAML's split of a value such as 5,000/s, compact,delete or a:9092,b:9092
// between braces. It reports whether the pair was the rest of the mapping's last value.
func (n *Node) rejoinComma(key, value *Node) bool {
	if len(n.Values) == 0 {
		return false
	}
	touch := func(a, b *Node) bool {
		return a.Kind == Scalar && b.Kind == Scalar && a.Line == b.Line && a.Column+utf8.RuneCountInString(a.Text)+1 == b.Column
	}
	last := *n.Values[len(n.Values)-1]
	switch {
	case touch(&last, key) && value.Kind == Null:
		last.Text += "," + key.Text
	case touch(&last, key) && touch(key, value) && strings.Contains(last.Text, ":"):
		last.Text += "," + key.Text + ":" + value.Text
	default:
		return false
	}
	n.Values[len(n.Values)-1] = &last
	return true
}

// merge adds the keys of other mappings that n lacks; the first to have a key wins. lines has n's keys.
func (s *Source) merge(n *Node, others []*Node, lines map[string]int) *Error {
	for _, other := range others {
		if other.Kind != Mapping {
			return s.FailAt(other, "<< merges a mapping or a list of mappings, such as <<: *common")
		}
		for i, key := range other.Keys {
			if _, has := lines[key.Text]; !has {
				lines[key.Text] = key.Line
				n.Keys, n.Values = append(n.Keys, key), append(n.Values, other.Values[i])
			}
		}
	}
	return nil
}

func (s *Source) resolveAlias(at *Node, name string, depth int) (*Node, *Error) {
	value := s.anchors[name]
	if value == nil {
		return nil, s.Fail(at, `unknown anchor; define it with &NAME before this line, or put a text that starts with * in quotes`, "*"+name)
	}
	return value, s.charge(at, value, depth)
}

// charge counts one more use of a tree against the limits of expansion. It stops at the limit, so
// aliases that double each other cost no more than that.
func (s *Source) charge(at, tree *Node, depth int) *Error {
	s.expanded += 1 + len(tree.Text)/64
	switch {
	case depth > DepthMax:
		return s.Fail(at, fmt.Sprintf("nested more than %d deep", DepthMax), "")
	case s.expanded > ExpandedMax:
		return s.Fail(at, fmt.Sprintf("aliases, defaults and ranges expand to more than %d values", ExpandedMax), "")
	}
	for _, value := range tree.Values {
		if err := s.charge(at, value, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// placeOf finds a place for a node; the library keeps none for some.
func placeOf(from ast.Node) *Node {
	if from == nil || from.GetToken() == nil || from.GetToken().Position == nil {
		return place(1, 1)
	}
	return place(from.GetToken().Position.Line, from.GetToken().Position.Column)
}
