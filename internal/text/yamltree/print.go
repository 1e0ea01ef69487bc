package yamltree

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// Layout is how a node is to be printed.
type Layout struct {
	// Above is a comment before the node's key or dash. Each paragraph is wrapped, and one that starts with "- " hangs.
	Above []string
	// Beside is a comment after a scalar.
	Beside string
	// Flow puts a list or mapping between brackets, on as many lines as it takes. Block gives each entry its own line.
	Flow, Block bool
	// Anchor names the node where it first appears. Wherever else the tree has it, it is printed as an alias.
	Anchor string
}

func (n *Node) layout() Layout {
	if n.Layout == nil {
		return Layout{}
	}
	return *n.Layout
}

// Widths of lines.
const (
	// The longest mapping that is printed on one line: as the value of a key, and as an item of a list.
	inlineValueMax = 80
	inlineItemMax  = 130
	// inlineListMax is the longest list of single values that is printed on one line.
	inlineListMax = LineBytesMax / 2
	// wrapWidth is where comments and Layout.Flow are wrapped.
	wrapWidth = 118
)

// Print writes a mapping as people write YAML: short collections on one line, long ones as blocks, and an empty line
// before each section of the file.
func Print(root *Node) []byte {
	text, _ := (&printer{compact: true}).print(root)
	return text
}

// printer writes a tree and remembers where each node went, so that an error in the text can be traced back to the
// file or the setting that the node came from.
type printer struct {
	// compact prints short mappings on one line, and sets sections apart. Without it every key has its own line.
	compact  bool
	text     []byte
	lines    []printedLine
	column   int // of the next character, from 1
	anchored map[*Node]bool
}

// printedLine lists the nodes that start on one line, from left to right.
type printedLine []printedNode

type printedNode struct {
	column int
	node   *Node
}

func (l printedLine) nodeAt(column int) *Node {
	n := l[0].node
	for _, printed := range l {
		if printed.column <= column {
			n = printed.node
		}
	}
	return n
}

func (p *printer) print(root *Node) ([]byte, []printedLine) {
	p.anchored = map[*Node]bool{}
	p.startLine(0)
	if above := root.layout().Above; len(above) > 0 {
		p.comment(above, 0)
		p.startLine(0)
	}
	p.block(root, 0)
	return append(p.text, '\n'), p.lines
}

func (p *printer) startLine(indent int) {
	if len(p.lines) > 0 {
		p.text = append(p.text, '\n')
	}
	p.lines = append(p.lines, nil)
	p.column = 1
	p.write(strings.Repeat(" ", indent))
}

func (p *printer) write(text string) {
	p.text = append(p.text, text...)
	p.column += utf8.RuneCountInString(text)
}

func (p *printer) writeNode(n *Node, text string) {
	line := &p.lines[len(p.lines)-1]
	*line = append(*line, printedNode{p.column, n})
	p.write(text)
}

// fits reports whether so many more characters fit on the line.
func (p *printer) fits(width int) bool { return p.column-1+width <= wrapWidth }

// comment prints paragraphs from the current column on, and starts the next line.
func (p *printer) comment(paragraphs []string, indent int) {
	for _, paragraph := range paragraphs {
		continuation := "#"
		if strings.HasPrefix(paragraph, "- ") {
			continuation = "#  "
		}
		p.write("#")
		for i, word := range strings.Fields(strings.Map(Printable, paragraph)) {
			if i > 1 && !p.fits(1+len(word)) {
				p.startLine(indent)
				p.write(continuation)
			}
			p.write(" " + word)
		}
		p.startLine(indent)
	}
}

// block prints a list or mapping whose first line is already indented.
func (p *printer) block(n *Node, indent int) {
	if len(n.Values) == 0 {
		p.flow(n, indent, false)
	}
	for i, value := range n.Values {
		asBlock := p.needsBlock(value, n.Kind, indent)
		if i > 0 && indent == 0 && asBlock && p.compact {
			p.startLine(0)
		}
		if i > 0 {
			p.startLine(indent)
		}
		p.comment(value.layout().Above, indent)
		if n.Kind == Mapping {
			p.writeNode(n.Keys[i], Quote(n.Keys[i].Text)+":")
		} else {
			p.writeNode(n, "-")
		}
		if asBlock && n.Kind == Mapping {
			p.startLine(indent + 2)
		} else {
			p.write(" ")
		}
		if asBlock {
			p.block(value, indent+2)
		} else {
			p.flow(value, indent+2, value.layout().Flow)
		}
		if beside := value.layout().Beside; beside != "" {
			p.write(" # " + beside)
		}
	}
}

func (p *printer) needsBlock(n *Node, within Kind, indent int) bool {
	switch layout := n.layout(); {
	case len(n.Values) == 0 || layout.Flow:
		return false
	case layout.Block:
		return true
	case n.isFlat():
		return len(Inline(n)) > inlineListMax
	case !p.compact:
		return true
	case within == Sequence:
		return len(Inline(n)) > inlineItemMax
	}
	return indent == 0 || n.Kind != Mapping || len(Inline(n)) > inlineValueMax
}

// flow prints a node between brackets. With wrap it continues at indent whenever a line is full.
func (p *printer) flow(n *Node, indent int, wrap bool) {
	if anchor := n.layout().Anchor; p.anchored[n] {
		p.writeNode(n, "*"+anchor)
		return
	} else if anchor != "" {
		p.anchored[n] = true
		p.write("&" + anchor + " ")
	}
	switch {
	case n.Kind == Scalar:
		p.writeNode(n, Quote(n.Text))
	case n.Kind == Null:
		p.writeNode(n, "null")
	case n.Kind == Sequence:
		p.writeNode(n, "[")
		p.flowEntries(n, indent, wrap)
		p.write("]")
	case len(n.Values) == 0:
		p.writeNode(n, "{}")
	default:
		p.writeNode(n, "{ ")
		p.flowEntries(n, indent, wrap)
		p.write(" }")
	}
}

func (p *printer) flowEntries(n *Node, indent int, wrap bool) {
	for i, value := range n.Values {
		key := ""
		if n.Kind == Mapping {
			key = Quote(n.Keys[i].Text) + ": "
		}
		if i > 0 {
			p.write(",")
			if wrap && !p.fits(1+len(key)+p.headWidth(value)) {
				p.startLine(indent)
			} else {
				p.write(" ")
			}
		}
		p.write(key)
		p.flow(value, indent, wrap)
	}
}

// headWidth is the width of a node or, if it is too long for any line, of its beginning.
func (p *printer) headWidth(n *Node) int {
	if p.anchored[n] {
		return len(n.Layout.Anchor) + len("*,")
	}
	width := len(Inline(n)) + len(",")
	if width > inlineValueMax && len(n.Values) > 0 {
		return inlineValueMax / 2
	}
	return width
}

// Inline returns a node on one line.
func Inline(n *Node) string {
	p := printer{anchored: map[*Node]bool{}}
	p.startLine(0)
	p.flow(n, 0, false)
	return string(p.text)
}

// Quote puts every text in quotes that is not plainly one word. The result is printable.
func Quote(text string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-/%"
	if text != "" && strings.Trim(text, plain) == "" && !strings.ContainsAny(text[:1], "-%./") && !strings.EqualFold(text, "null") {
		return text
	}
	return strconv.Quote(text)
}
