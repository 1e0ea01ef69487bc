package main

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/reports"
)

//go:embed method.md
var method string

// row is one scenario in both worlds.
type row struct {
	name, description string
	kafka             []kafkaRun
	simulated         []figures
}

func (r *row) passes() (kafka, simulated int) {
	for i := range r.kafka {
		if r.kafka[i].Verdict == reports.Pass {
			kafka++
		}
	}
	for i := range r.simulated {
		if r.simulated[i].Verdict == reports.Pass {
			simulated++
		}
	}
	return kafka, simulated
}

// misses lists everything that is out of tolerance, or was not measured.
func misses(rows []row) (out []string) {
	for i := range rows {
		r := &rows[i]
		if len(r.kafka) == 0 {
			out = append(out, fmt.Sprintf("`%s` has no run on Kafka.", r.name))
			continue
		}
		if kafka, simulated := r.passes(); kafka < len(r.kafka) && simulated == len(r.simulated) {
			out = append(out, fmt.Sprintf("`%s` passes with every seed, but in only %d of %d runs on Kafka.", r.name, kafka, len(r.kafka)))
		}
		for _, m := range metrics {
			if c := m.compare(r); !c.withinTolerance() {
				out = append(out, fmt.Sprintf("`%s`, %s: %s on Kafka, %s in simulation.", r.name, m.heading(), m.text(c.median), c.rangeText()))
			}
		}
	}
	return out
}

func table(rows []row, seeds int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "## Calibration\n\nEach cell has Kafka's median, then the simulator's range over %d seeds. "+
		"A figure in bold is out of tolerance.\n\n| scenario | runs that pass, Kafka / simulated |", seeds)
	for _, m := range metrics {
		fmt.Fprintf(&b, " %s |", m.heading())
	}
	b.WriteString("\n|---|---|" + strings.Repeat("---|", len(metrics)) + "\n")
	for i := range rows {
		b.WriteString(rows[i].line())
	}
	if missed := misses(rows); len(missed) > 0 {
		b.WriteString("\nOut of tolerance or not measured:\n\n* " + strings.Join(missed, "\n* ") + "\n")
	} else {
		b.WriteString("\nEvery figure is within tolerance, and no scenario passes in simulation and fails on Kafka.\n")
	}
	b.WriteString("\nThe runs on Kafka:\n\n" + machines(rows) + "\n" + method + "\n### Scenarios\n\n| scenario | what happens |\n|---|---|\n")
	for i := range rows {
		fmt.Fprintf(&b, "| `%s` | %s |\n", rows[i].name, rows[i].description)
	}
	return b.String()
}

func (r *row) line() string {
	if len(r.kafka) == 0 {
		return fmt.Sprintf("| `%s` | not measured |%s\n", r.name, strings.Repeat(" |", len(metrics)))
	}
	kafka, simulated := r.passes()
	line := fmt.Sprintf("| `%s` | %d of %d / %d of %d |", r.name, kafka, len(r.kafka), simulated, len(r.simulated))
	for _, m := range metrics {
		c := m.compare(r)
		cell := m.text(c.median) + " / " + c.rangeText()
		if !c.withinTolerance() {
			cell = "**" + cell + "**"
		}
		line += " " + cell + " |"
	}
	return line + "\n"
}

// machines says where the runs on Kafka come from.
func machines(rows []row) (text string) {
	counts := map[string]int{}
	for i := range rows {
		for _, r := range rows[i].kafka {
			counts[fmt.Sprintf("%s, %d at a time: %s", r.Against, r.Jobs, r.Machine)]++
		}
	}
	for _, where := range slices.Sorted(maps.Keys(counts)) {
		text += fmt.Sprintf("* %d on %s.\n", counts[where], where)
	}
	for i := range rows {
		for _, r := range rows[i].kafka {
			if r.Note != "" {
				text += fmt.Sprintf("* `%s`: %s\n", r.Scenario, r.Note)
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
	if least, most := c.text(c.least), c.text(c.most); least != most {
		return least + "–" + most
	}
	return c.text(c.least)
}
