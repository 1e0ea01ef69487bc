package main

import (
	"fmt"
	"slices"
	"strings"
)

func table(rows []row, seeds int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "## Calibration\n\nEach cell has Kafka's median, then the simulator's range over %d seeds. "+
		"A figure in bold is out of tolerance, and `--details` says so in each run\nthat the figure bears on. "+
		"A figure with † depends on the time "+
		"in which a node starts, and is simulated with the\n`start_time` that was measured on the test machine. Such a figure does not "+
		"show that the default fits yours.\n\n| scenario | runs that pass, Kafka / simulated | excluded |", seeds)
	for _, m := range metrics {
		fmt.Fprintf(&b, " %s |", m.heading())
	}
	b.WriteString("\n|---|---|---|" + strings.Repeat("---|", len(metrics)) + "\n")
	for i := range rows {
		b.WriteString(rows[i].line())
	}
	if missed := missesWithoutCell(rows); missed != "" {
		b.WriteString("\nToo few runs, or a different verdict:\n\n" + missed)
	} else if len(misses(rows)) == 0 {
		b.WriteString("\nEvery figure is within tolerance, and no scenario passes in simulation and fails on Kafka.\n")
	}
	b.WriteString("\n" + evidenceTable(metrics, rows, comparison.agrees))
	b.WriteString("\n" + census(rows) + "\n\n### Scenarios\n\n| scenario | what happens |\n|---|---|\n")
	return b.String() + descriptions(rows)
}

// descriptions has one line for all scenarios that do the same.
func descriptions(rows []row) (text string) {
	names := map[string][]string{}
	for i := range rows {
		names[rows[i].description] = append(names[rows[i].description], rows[i].name)
	}
	for i := range rows {
		if alike := names[rows[i].description]; alike[0] == rows[i].name {
			text += fmt.Sprintf("| `%s` | %s |\n", strings.Join(alike, "`, `"), rows[i].description)
		}
	}
	return text
}

func (r *row) line() string {
	if len(r.kafka) == 0 {
		return fmt.Sprintf("| `%s` | not measured | %d |%s\n", r.name, r.excluded, strings.Repeat(" |", len(metrics)))
	}
	line := fmt.Sprintf("| `%s` | %d of %d / %d of %d | %d |", r.name, passes(r.measured()),
		len(r.kafka), passes(r.simulated), len(r.simulated), r.excluded)
	for _, m := range metrics {
		line += " " + r.cell(m) + " |"
	}
	return line + "\n"
}

func (r *row) cell(m metric) string {
	c, stored := r.compare(m)
	if !stored {
		return "–"
	}
	cell := m.text(c.Median) + " / " + c.rangeText()
	if !c.agrees() {
		cell = "**" + cell + "**"
	}
	if r.dependsOnStart(m) {
		cell += " †"
	}
	return cell
}

// details lists every run that counts beside the simulator's range.
func details(rows []row) string {
	var b strings.Builder
	for i := range rows {
		r := &rows[i]
		fmt.Fprintf(&b, "%s: passes in %d of %d runs on Kafka (%d more are excluded), and with %d of %d seeds\n",
			r.name, passes(r.measured()), len(r.kafka), r.excluded, passes(r.simulated), len(r.simulated))
		for _, m := range metrics {
			c, stored := r.compare(m)
			if !stored || c.Most == 0 && slices.Max(m.values(r.measured())) == 0 {
				continue
			}
			line := fmt.Sprintf("  %-20s Kafka %-28s simulated %s", m.heading(), fmt.Sprint(m.values(r.measured())), c.rangeText())
			if !c.agrees() {
				line += "  OUT OF TOLERANCE"
			}
			b.WriteString(line + "\n")
		}
		for n, run := range r.kafka {
			fmt.Fprintf(&b, "  run %d: %s, %d at a time: %s. %s\n", n+1, run.Against, run.Jobs, run.Machine, run.Note)
		}
	}
	return b.String()
}

// census accounts for every stored run of the scenarios.
func census(rows []row) string {
	var count, excluded, outdated int
	for i := range rows {
		count += len(rows[i].kafka)
		excluded += rows[i].excluded
		outdated += rows[i].outdated
	}
	return fmt.Sprintf("Of %d stored runs, %d are excluded because the machine was too busy, and %d are of an earlier text of their scenario. "+
		"The other %d count.", count+excluded+outdated, excluded, outdated, count)
}

// missesWithoutCell lists the misses that no bold cell shows.
func missesWithoutCell(rows []row) (text string) {
	for i := range rows {
		for _, miss := range rows[i].misses() {
			if !slices.ContainsFunc(metrics, func(m metric) bool { return m.title == miss.Figure }) {
				text += "* " + missSentence(miss) + "\n"
			}
		}
	}
	return text
}

func (m metric) heading() string {
	if m.seconds {
		return m.title + " (s)"
	}
	return m.title
}

func (m metric) text(value float64) string {
	if m.seconds {
		return fmt.Sprintf("%.1f", value)
	}
	return fmt.Sprint(value)
}

func (c comparison) rangeText() string {
	if least, most := c.text(c.Least), c.text(c.Most); least != most {
		return least + "–" + most
	}
	return c.text(c.Least)
}
