package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

const (
	// comparisonColumnsMax is the width to which metrics are added to the table.
	comparisonColumnsMax = 100
	// comparisonMetricsMin are shown even if the table gets wider.
	comparisonMetricsMin = 3
	comparisonValueMax   = 40
	comparisonFailedMax  = 10
)

// textColumn is a column of the table in the terminal.
type textColumn struct {
	head  comparisonCell
	cells []comparisonCell
	right bool
	// styles has the style of each cell's first line; nil is plain.
	styles []style
}

func (c *textColumn) width() int {
	width := max(textlayout.Width(c.head.Text), textlayout.Width(c.head.Below))
	for _, cell := range c.cells {
		width = max(width, textlayout.Width(cell.Text), textlayout.Width(cell.Below))
	}
	return width
}

// Text returns one table with a row for each variant, and the reason why each variant that did
// not pass did not. Of the metrics it shows those on which the variants have most effect.
func (c *Comparison) Text(color bool) string {
	t := &terminal{color: color}
	t.line(t.paint(bold, clean(c.Title)), "  ", c.mode()+c.subtitle())
	t.line()
	columns := c.labelColumns()
	used := 0
	for i := range columns {
		used += columns[i].width() + len(textlayout.ColumnGap)
	}
	varying, constant := splitConstant(c.metricColumns())
	shown, hidden := fitMetrics(varying, comparisonColumnsMax-used)
	t.comparisonTable(append(columns, shown...))
	t.line()
	if slices.ContainsFunc(c.Variants, func(v *Variant) bool { return len(v.runs) > 1 }) {
		t.line(t.paint(dim, "Each figure is the median over the "+c.Repeats()+", with their range below it."))
	}
	if constant != "" {
		t.hang("", 0, dim, "The same in every run: "+constant)
	}
	if len(hidden) > 0 {
		t.hang("", 0, dim, "Only on the page and in JSON: "+glued(hidden...))
	}
	for _, note := range c.allNotes() {
		t.hang("", 0, yellow, clean(note))
	}
	t.failedVariants(c)
	return t.text.String()
}

// labelColumns returns the columns that identify a variant, and its verdict.
func (c *Comparison) labelColumns() []textColumn {
	column := func(head comparisonCell, cell func(int, *Variant) comparisonCell) textColumn {
		column := textColumn{head: head}
		for i, v := range c.Variants {
			column.cells = append(column.cells, cell(i, v))
		}
		return column
	}
	columns := []textColumn{column(comparisonCell{Below: "#"}, func(i int, _ *Variant) comparisonCell { return comparisonCell{Text: strconv.Itoa(i + 1)} })}
	if c.hasNames() {
		columns = append(columns, column(comparisonCell{Below: "report"}, func(_ int, v *Variant) comparisonCell { return comparisonCell{Text: clean(v.Name)} }))
	}
	for p, label := range c.pathLabels() {
		columns = append(columns, column(twoLines(clean(label)), func(_ int, v *Variant) comparisonCell {
			value := clean(v.Values[p])
			first := textlayout.Shorten(value, max(comparisonValueMax, (textlayout.Width(value)+1)/2))
			return comparisonCell{first, value[len(first):]}
		}))
	}
	verdicts := column(comparisonCell{Below: "verdict"}, func(_ int, v *Variant) comparisonCell { return v.verdictCell() })
	for i, v := range c.Variants {
		verdicts.styles = append(verdicts.styles, v.verdict().mark().style)
		if len(v.runs) == 1 {
			verdicts.cells[i].Below = ""
		}
	}
	return append(columns, verdicts)
}

// twoLines breaks a heading at the space, or else the dot or hyphen, that is nearest to its middle.
func twoLines(text string) comparisonCell {
	best := comparisonCell{Below: text}
	const shortEnough = 10
	breaks := ".-"
	if strings.Contains(text, " ") {
		breaks = " "
	}
	for i, r := range text {
		cell := comparisonCell{strings.TrimSpace(text[:min(i+1, len(text))]), text[min(i+1, len(text)):]}
		if len(text) > shortEnough && strings.ContainsRune(breaks, r) && max(len(cell.Text), len(cell.Below)) < max(len(best.Text), len(best.Below)) {
			best = cell
		}
	}
	return best
}

// fitMetrics picks the metrics with the largest effect that fit into a width, in their usual order.
func fitMetrics(metrics []metricColumn, width int) (shown []textColumn, hidden []string) {
	columns, order := make([]textColumn, len(metrics)), make([]int, len(metrics))
	rank := make([]float64, len(metrics))
	for i, m := range metrics {
		columns[i], order[i], rank[i] = textColumn{head: twoLines(m.label), cells: m.cells, right: true}, i, m.effect()
		if m.pinned {
			rank[i] = 2
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(rank[b], rank[a]) })
	fits := make([]bool, len(metrics))
	for n, i := range order {
		width -= columns[i].width() + len(textlayout.ColumnGap)
		fits[i] = n < comparisonMetricsMin || width+len(textlayout.ColumnGap) >= 0
	}
	for i, m := range metrics {
		if fits[i] {
			shown = append(shown, columns[i])
		} else {
			hidden = append(hidden, m.label)
		}
	}
	return shown, hidden
}

func (t *terminal) comparisonTable(columns []textColumn) {
	var rows [][]string
	addRow := func(cell func(*textColumn) string) {
		row := make([]string, len(columns))
		for i := range columns {
			row[i] = cell(&columns[i])
		}
		rows = append(rows, row)
	}
	addRow(func(c *textColumn) string { return t.paint(bold, c.head.Text) })
	addRow(func(c *textColumn) string { return t.paint(bold, c.head.Below) })
	for row := range columns[0].cells {
		addRow(func(c *textColumn) string {
			if c.styles != nil {
				return t.paint(c.styles[row], c.cells[row].Text)
			}
			return c.cells[row].Text
		})
		addRow(func(c *textColumn) string { return t.paint(dim, c.cells[row].Below) })
	}
	for _, line := range textlayout.Table(rows, func(i int) bool { return columns[i].right }) {
		if line != "" {
			t.line(line)
		}
	}
}

func (t *terminal) failedVariants(c *Comparison) {
	listed := 0
	for i, v := range c.Variants {
		run := v.example()
		if run == nil || run.verdict == Pass {
			continue
		}
		if listed++; listed == 1 {
			t.section("Did not pass", "")
		}
		if listed > comparisonFailedMax {
			continue
		}
		m := run.verdict.mark()
		t.hang("  "+t.paint(m.style, m.sign)+" ", 4, plain, clean(fmt.Sprintf("#%d, %s: %s", i+1, run.name, cmp.Or(run.reason, string(run.verdict)))))
		if run.replay != "" {
			t.command("    ", clean(run.replay))
		}
	}
	if more := listed - comparisonFailedMax; more > 0 {
		t.line("  and ", plural.Of(int64(more), "more variant"))
	}
}
