package spec

import (
	"strings"
	"unicode/utf8"
)

// printedLine lists the nodes that start on one line of a printed tree, from left to right.
type printedLine []printedNode

type printedNode struct {
	column int
	node   *node
}

func (l printedLine) nodeAt(column int) *node {
	n := l[0].node
	for _, printed := range l {
		if printed.column <= column {
			n = printed.node
		}
	}
	return n
}

// treePrinter writes a tree as YAML and remembers where each node went, so that an error in
// the text can be traced back to the file or the setting that the node came from.
type treePrinter struct {
	text   []byte
	lines  []printedLine
	column int // of the next character, from 1
}

// inlineBytesMax is the longest list of single values that is printed on one line.
const inlineBytesMax = lineBytesMax / 2

func printTree(root *node) ([]byte, []printedLine) {
	var p treePrinter
	p.startLine(0)
	p.printBlock(root, 0)
	return append(p.text, '\n'), p.lines
}

func (p *treePrinter) startLine(indent int) {
	if len(p.lines) > 0 {
		p.text = append(p.text, '\n')
	}
	p.lines, p.column = append(p.lines, nil), 1
	p.write(strings.Repeat(" ", indent))
}

func (p *treePrinter) write(text string) {
	p.text = append(p.text, text...)
	p.column += utf8.RuneCountInString(text)
}

func (p *treePrinter) writeNode(n *node, text string) {
	line := &p.lines[len(p.lines)-1]
	*line = append(*line, printedNode{p.column, n})
	p.write(text)
}

// printBlock prints a list or mapping whose first line is already indented.
func (p *treePrinter) printBlock(n *node, indent int) {
	if len(n.values) == 0 {
		p.printInline(n)
	}
	for i, value := range n.values {
		if i > 0 {
			p.startLine(indent)
		}
		if n.kind == nodeMapping {
			p.writeNode(n.keys[i], quoted(n.keys[i].text)+":")
		} else {
			p.writeNode(n, "-")
		}
		if len(value.values) == 0 || flat(value) && len(inline(value)) <= inlineBytesMax {
			p.write(" ")
			p.printInline(value)
			continue
		}
		if n.kind == nodeMapping {
			p.startLine(indent + 2)
		} else {
			p.write(" ")
		}
		p.printBlock(value, indent+2)
	}
}

func (p *treePrinter) printInline(n *node) {
	switch n.kind {
	case nodeNull:
		p.writeNode(n, "null")
	case nodeSequence:
		p.writeNode(n, "[")
		for i, item := range n.values {
			if i > 0 {
				p.write(", ")
			}
			p.printInline(item)
		}
		p.write("]")
	default:
		p.writeNode(n, inline(n))
	}
}
