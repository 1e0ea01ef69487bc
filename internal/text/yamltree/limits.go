package yamltree

import (
	"fmt"
	"strings"

	"github.com/goccy/go-yaml/token"
)

// Limits of a scenario file. They admit 10,000 topics with the placement of 100,000 replicas.
// They are checked before the YAML library parses the file, because its cost grows with the
// square of the nesting, and of the entries without a value.
const (
	FileBytesMax   = 4 << 20
	LineBytesMax   = 4096
	PunctuationMax = 600_000
	DepthMax       = 24
	KeysMax        = 10_000
	EmptyValuesMax = 5_000
	AnchorsMax     = 10_000
	// ExpandedMax bounds the values that aliases, defaults and ranges add to those of the file.
	ExpandedMax = 1_000_000
	// PathBytesMax bounds the paths, such as $.topics.orders.config, that the library builds for every value.
	PathBytesMax = 128 << 20
)

// checkLines bounds the number of tokens before they are made: there are at most two for each mark.
func (s *Source) checkLines() *Error {
	marks := 0
	for i, line := range s.lines {
		if len(line) > LineBytesMax {
			return s.FailAt(place(i+1, 1), fmt.Sprintf("the line is too long: %d bytes, at most %d", len(line), LineBytesMax))
		}
		for at := range len(line) {
			dash := line[at] == '-' && (at+1 == len(line) || line[at+1] == ' ' || line[at+1] == '\t')
			if dash || strings.IndexByte(`,:[]{}?#&*!|>"'%`, line[at]) >= 0 {
				marks++
			}
		}
		if marks > PunctuationMax {
			return s.FailAt(place(i+1, 1), fmt.Sprintf("the file is too large: more than %d punctuation marks", PunctuationMax))
		}
	}
	return nil
}

// level is a list or mapping that is open at a token, or the key of an entry between brackets.
type level struct {
	opener token.Type
	column int
	// inBrackets is set within [] and {}.
	inBrackets       bool
	depth, pathBytes int
	keys             int
}

// nesting follows the structure of a file closely enough to bound the cost of parsing it.
type nesting []level

func isBracket(t token.Type) bool { return t == token.SequenceStartType || t == token.MappingStartType }

func (n nesting) top() level { return n[len(n)-1] }

func (n *nesting) pop() { *n = (*n)[:len(*n)-1] }

func (n *nesting) popToBracket() {
	for n.top().inBrackets && !isBracket(n.top().opener) {
		n.pop()
	}
}

// open begins a bracket, a list item or a key, and closes the blocks that its column ends.
func (n *nesting) open(opener token.Type, column, keyBytes int) {
	bracket := isBracket(opener)
	keys := 0
	for !bracket && !isBracket(n.top().opener) && len(*n) > 1 && n.top().column >= column {
		closed := n.top()
		if closed.column == column && closed.opener == token.MappingValueType {
			if opener == token.SequenceEntryType { // a list need not be indented below its key
				break
			}
			keys = closed.keys
		}
		n.pop()
	}
	parent := n.top()
	next := level{opener, column, bracket || parent.inBrackets, parent.depth + 1, parent.pathBytes + keyBytes + len("[10000]"), keys + 1}
	if parent.opener == token.MappingStartType && opener == token.MappingValueType {
		next.depth-- // the bracket has counted this mapping
	}
	*n = append(*n, next)
}

// follow takes the next token that is no comment. If that is a colon, key is the token before it.
func (n *nesting) follow(t, key *token.Token) {
	switch t.Type {
	case token.SequenceStartType, token.MappingStartType, token.SequenceEntryType, token.MappingKeyType:
		n.open(t.Type, t.Position.Column, 0)
	case token.MappingValueType:
		n.open(t.Type, key.Position.Column, len(key.Value))
	case token.CollectEntryType:
		n.popToBracket()
	case token.SequenceEndType, token.MappingEndType:
		if n.popToBracket(); n.top().inBrackets {
			n.pop()
		}
	}
}

// checkTokens refuses a file that would be costly to parse, or that the library would misread.
func (s *Source) checkTokens(tokens token.Tokens) *Error {
	open := nesting{{}}
	pathBytes, emptyValues, anchors := 0, 0, 0
	previous := &token.Token{Position: &token.Position{}}
	for _, t := range tokens {
		at, before := t.Position, len(open)
		switch t.Type {
		case token.CommentType:
			continue
		case token.TagType:
			return s.Fail(place(at.Line, at.Column), noTags, t.Value)
		case token.AnchorType:
			if before := beforeComments(previous.Prev); before != nil && before.Type == token.AnchorType || previous.Type == token.AnchorType {
				return s.Fail(place(at.Line, at.Column), "a value can have only one anchor", "")
			}
			if t.Next != nil && t.Next.Position.Line != at.Line {
				return s.FailAt(place(at.Line, at.Column), "this anchor has no name; put a text that begins with & in quotes")
			}
			anchors++
		case token.MappingValueType:
			if isBlockText(previous) {
				return s.FailAt(place(at.Line, at.Column), "this colon has no key; write the key before it, in the same line")
			}
			at = previous.Position
			// The library would read the key as the value of that item.
			if dash := beforeComments(previous.Prev); dash != nil && dash.Type == token.SequenceEntryType && dash.Position.Column == at.Column {
				return s.FailAt(place(dash.Position.Line, at.Column), "this list item is empty; give it a value, or remove the dash")
			}
		}
		open.follow(t, previous)
		if endsEmptyValue(previous, t, open.top(), len(open) <= before) {
			emptyValues++
		}
		pathBytes += open.top().pathBytes
		problem := ""
		switch {
		case open.top().depth > DepthMax+1: // the document itself is the first level
			problem = fmt.Sprintf("nested more than %d deep", DepthMax)
		case open.top().keys > KeysMax:
			problem = fmt.Sprintf("more than %d keys in one mapping", KeysMax)
		case emptyValues > EmptyValuesMax:
			problem = fmt.Sprintf("more than %d entries without a value", EmptyValuesMax)
		case anchors > AnchorsMax:
			problem = fmt.Sprintf("more than %d anchors", AnchorsMax)
		case pathBytes > PathBytesMax:
			problem = "too many values below such long keys; shorten the keys"
		}
		if problem != "" {
			return s.FailAt(place(at.Line, at.Column), problem)
		}
		previous = t
	}
	return nil
}

// endsEmptyValue reports whether a token shows that the entry before it has no value.
func endsEmptyValue(previous, t *token.Token, now level, sibling bool) bool {
	opened := func(t *token.Token) bool {
		return t != nil && (t.Type == token.MappingValueType || t.Type == token.SequenceEntryType || t.Type == token.MappingKeyType)
	}
	switch t.Type {
	case token.MappingValueType:
		return sibling && opened(beforeComments(previous.Prev))
	case token.SequenceEntryType, token.MappingKeyType:
		return sibling && opened(previous)
	case token.CollectEntryType, token.MappingEndType, token.SequenceEndType:
		bareKey := now.opener == token.MappingStartType && previous.Indicator != token.FlowCollectionIndicator && !opened(beforeComments(previous.Prev))
		return opened(previous) || t.Type == token.CollectEntryType && bareKey
	}
	return false
}

func beforeComments(t *token.Token) *token.Token {
	for t != nil && t.Type == token.CommentType {
		t = t.Prev
	}
	return t
}
