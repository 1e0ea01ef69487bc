package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
)

const noAnchors = "anchors, aliases, tags and directives are not used in scenario files"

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
// depends on the key, never on how it looks.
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

// lineEnds makes the line ends of every system the same.
var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// parse reads bytes into a tree. The YAML library is kept from anything that
// could make it slow or make its recursion deep.
func (s *source) parse(data []byte) (root *node, problem *Error) {
	if len(data) > fileBytesMax {
		return nil, s.failAt(place(1, 1), fmt.Sprintf("the file has more than %d bytes", fileBytesMax))
	}
	text := strings.TrimPrefix(lineEnds.Replace(string(data)), "\uFEFF")
	s.lines = strings.Split(text, "\n")
	if problem := s.scan(text); problem != nil {
		return nil, problem
	}
	defer func() {
		// The library is not ours: a panic in it is a mistake in the file, as
		// far as the user is concerned.
		if r := recover(); r != nil {
			root, problem = nil, s.failAt(place(1, 1), "the file cannot be read as YAML")
		}
	}()
	tokens := lexer.Tokenize(text)
	if problem := s.checkTokens(tokens); problem != nil {
		return nil, problem
	}
	file, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if err != nil {
		var at yaml.Error
		if errors.As(err, &at) && at.GetToken() != nil && at.GetToken().Position != nil {
			position := at.GetToken().Position
			// The library shows the character itself, which nobody can see.
			message := strings.ReplaceAll(at.GetMessage(), "found character '\t' that cannot start any token", "a tab where spaces belong")
			return nil, s.failAt(place(position.Line, position.Column), "not valid YAML: "+message)
		}
		return nil, s.failAt(place(1, 1), "the file cannot be read as YAML")
	}
	if len(file.Docs) > 1 && file.Docs[1].Body != nil {
		return nil, s.failAt(place(file.Docs[1].Body.GetToken().Position.Line, 1), "a scenario file holds one document")
	}
	if len(file.Docs) == 0 || file.Docs[0].Body == nil {
		return nil, s.failAt(place(1, 1), "the file is empty")
	}
	return s.build(file.Docs[0].Body, 0)
}

// scan refuses what is cheap to see in the text and costly to parse.
func (s *source) scan(text string) *Error {
	for at, r := range text {
		if r != utf8.RuneError {
			continue
		}
		if _, size := utf8.DecodeRuneInString(text[at:]); size == 1 {
			return s.failIn(text, at, "not UTF-8 text; save the file as UTF-8")
		}
	}
	if at := strings.IndexByte(text, 0); at >= 0 {
		return s.failIn(text, at, "a NUL byte in the file; save it as plain text in UTF-8")
	}
	return s.checkLines()
}

// failIn is an error at a place of the whole text.
func (s *source) failIn(text string, at int, message string) *Error {
	line := 1 + strings.Count(text[:at], "\n")
	column := 1 + utf8.RuneCountInString(text[1+strings.LastIndexByte(text[:at], '\n'):at])
	return s.failAt(place(line, column), message)
}

func (s *source) build(from ast.Node, depth int) (*node, *Error) {
	n := placeOf(from)
	if depth > depthMax {
		return nil, s.failAt(n, fmt.Sprintf("nested more than %d deep", depthMax))
	}
	switch from := from.(type) {
	case *ast.MappingNode:
		n.kind = nodeMapping
		lines := make(map[string]int, len(from.Values))
		for _, pair := range from.Values {
			if err := s.buildPair(n, pair, depth, lines); err != nil {
				return nil, err
			}
		}
	case *ast.MappingValueNode:
		n.kind = nodeMapping
		if err := s.buildPair(n, from, depth, map[string]int{}); err != nil {
			return nil, err
		}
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
	case *ast.AnchorNode, *ast.AliasNode, *ast.TagNode, *ast.MergeKeyNode, *ast.DirectiveNode:
		return nil, s.fail(n, noAnchors, from.GetToken().Value)
	default:
		if from == nil || from.GetToken() == nil {
			return nil, s.failAt(n, "the file cannot be read as YAML")
		}
		n.text = from.GetToken().Value
	}
	return n, nil
}

// buildPair adds a key and its value to a mapping. lines has the line of each earlier key.
func (s *source) buildPair(n *node, pair *ast.MappingValueNode, depth int, lines map[string]int) *Error {
	key, err := s.build(pair.Key, depth+1)
	if err != nil {
		return err
	}
	if _, complex := pair.Key.(*ast.MappingKeyNode); complex || key.kind != nodeScalar {
		return s.fail(key, "a key is a single word", "")
	}
	value, err := s.build(pair.Value, depth+1)
	if err != nil {
		return err
	}
	if len(n.keys) == 0 {
		n.line, n.column = key.line, key.column
	}
	if line, repeated := lines[key.text]; repeated {
		return s.failAt(key, fmt.Sprintf("the key is already on line %d", line))
	}
	lines[key.text] = key.line
	n.keys, n.values = append(n.keys, key), append(n.values, value)
	return nil
}

// placeOf finds a place for a node; the library keeps none for some.
func placeOf(from ast.Node) *node {
	if from == nil || from.GetToken() == nil || from.GetToken().Position == nil {
		return place(1, 1)
	}
	return place(from.GetToken().Position.Line, from.GetToken().Position.Column)
}
