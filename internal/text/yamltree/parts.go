package yamltree

import (
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// keysPerPart is how many keys of one block mapping the YAML library gets at a time. Its cost grows with the square of their number.
const keysPerPart = 128

// part is the tokens of a file, or those of some further entries of a long mapping. The library parses each part by itself.
type part struct {
	tokens token.Tokens
	column int          // of the keys
	after  *token.Token // the colon of the entry before them; nil for the file
}

// divide returns the file without the later entries of its long mappings, and then the parts that have those entries.
func divide(tokens token.Tokens, keysMax int) []*part {
	parts := []*part{{}}
	filling, open := []*part{parts[0]}, nesting{{}}
	colons := map[int]*token.Token{} // the last one, by the column of its key
	moved := 0
	// begin moves the tokens before an index to their part, and ends the parts that have no key in a column.
	begin := func(index, column int) {
		top := filling[len(filling)-1]
		top.tokens, moved = append(top.tokens, tokens[moved:index]...), index
		for len(filling) > 1 && filling[len(filling)-1].column > column {
			filling = filling[:len(filling)-1]
		}
	}
	previous := -1
	for i, t := range tokens {
		if t.Type == token.CommentType {
			continue
		}
		first := i // of what the token opens
		if t.Type == token.MappingValueType && previous >= 0 {
			first = keyStart(tokens, previous)
		}
		open.follow(t, tokens[first])
		previous = i
		switch column := tokens[first].Position.Column; {
		case open.top().inBrackets:
		case t.Type == token.DocumentHeaderType || t.Type == token.DocumentEndType:
			begin(i, 0)
			open = nesting{{}}
		case t.Type == token.SequenceEntryType || t.Type == token.MappingKeyType:
			begin(i, column)
		case t.Type == token.MappingValueType:
			start := max(moved, lineStart(tokens, first))
			begin(start, tokens[start].Position.Column)
			if keys := open.top().keys; keys > keysMax && (keys-1)%keysMax == 0 && start == first {
				begin(start, column-1)
				next := &part{column: column, after: colons[column]}
				parts, filling = append(parts, next), append(filling, next)
			}
			colons[column] = t
		}
	}
	begin(len(tokens), 0)
	return parts
}

// withLastValue makes an empty value explicit if tokens end in its anchor, which the library refuses at the end of its input.
func withLastValue(tokens token.Tokens) token.Tokens {
	end := len(tokens)
	for end > 0 && tokens[end-1].Type == token.CommentType {
		end--
	}
	if end < 4 || tokens[end-2].Type != token.AnchorType || beforeComments(tokens[end-2].Prev) == nil {
		return tokens
	}
	if key := beforeComments(beforeComments(tokens[end-2].Prev).Prev); key != nil && key.Position.Column >= tokens[end-2].Position.Column {
		return tokens // the anchor is not within that entry
	}
	at := *tokens[end-1].Position
	at.Column++
	return append(tokens[:end:end], &token.Token{Type: token.ImplicitNullType, Value: "null", Position: &at})
}

// keyStart returns the index of a key's first token, which may be that of its anchor or alias.
func keyStart(tokens token.Tokens, last int) int {
	switch inLine := last - lineStart(tokens, last); {
	case inLine >= 1 && tokens[last-1].Type == token.AliasType:
		return last - 1
	case inLine >= 2 && tokens[last-2].Type == token.AnchorType:
		return last - 2
	}
	return last
}

// lineStart returns the index of the first token in the line of another.
func lineStart(tokens token.Tokens, index int) int {
	for index > 0 && tokens[index-1].Position.Line == tokens[index].Position.Line && !isBlockText(tokens[index-1]) {
		index--
	}
	return index
}

// isBlockText reports whether a token is the text behind | or >. The library places an empty one in the line of the next key.
func isBlockText(t *token.Token) bool {
	header := beforeComments(t.Prev)
	return header != nil && (header.Type == token.LiteralType || header.Type == token.FoldedType)
}

// furtherEntries has the entries of each part but the file, by the colon of the entry before them.
type furtherEntries map[*token.Token][]*ast.MappingValueNode

// join takes the parts that continue a mapping, and returns all its entries.
func (f furtherEntries) join(entries []*ast.MappingValueNode) []*ast.MappingValueNode {
	for len(entries) > 0 {
		colon := entries[len(entries)-1].Start
		further, continues := f[colon]
		if !continues {
			break
		}
		delete(f, colon)
		entries = append(entries, further...)
	}
	return entries
}
