package main

import (
	"fmt"
	"strings"
)

// brokersTable sums up the comparisons, and then lists them, as Markdown.
func brokersTable(pairs []*pair) string {
	var b strings.Builder
	b.WriteString("# Apache Kafka beside Windtunnel's broker\n\n" + summary(pairs))
	b.WriteString("\nEach cell has Kafka's figure, then that of Windtunnel's broker with the same seed, and in brackets the range of all " +
		"its seeds.\nA figure in bold is out of tolerance for that whole range.\n\n| scenario | verdict |")
	for _, m := range metrics {
		fmt.Fprintf(&b, " %s |", m.heading())
	}
	b.WriteString("\n|---|---|" + strings.Repeat("---|", len(metrics)) + "\n")
	for _, p := range pairs {
		verdicts := fmt.Sprintf("%s / %s", p.kafka.Verdict, p.own[0].Verdict)
		if same := p.seedsWith(p.kafka.Verdict); same < len(p.own) {
			verdicts += fmt.Sprintf(" (%d of %d as Kafka)", same, len(p.own))
		}
		fmt.Fprintf(&b, "| `%s` | %s |", p.scenario.Name, verdicts)
		for _, m := range metrics {
			b.WriteString(" " + p.cell(m) + " |")
		}
		b.WriteString("\n")
	}
	return b.String()
}

func (p *pair) cell(m metric) string {
	c := m.compare(p.kafka, p.own)
	if c.Median == 0 && c.Most == 0 {
		return ""
	}
	cell := m.text(c.Median) + " / " + m.text(m.of(&p.own[0]))
	if m.text(c.Least) != m.text(c.Most) {
		cell += " (" + c.rangeText() + ")"
	}
	if !c.agrees() {
		cell = "**" + cell + "**"
	}
	return cell
}

func summary(pairs []*pair) string {
	var sameSeed, someSeed, falsePasses int
	for _, p := range pairs {
		sameSeed += countVerdict(p.own[:1], p.kafka.Verdict)
		someSeed += min(1, p.seedsWith(p.kafka.Verdict))
		if p.isFalsePass() {
			falsePasses++
		}
	}
	text := fmt.Sprintf("Of %d scenarios, %d have the same verdict on both brokers with one seed. Some seed gives Kafka's verdict in %d.\n"+
		"In %d, Kafka fails and every seed passes.\n\n| figure | occurs in | close with the same seed | close to the range of the seeds |\n"+
		"|---|---|---|---|\n", len(pairs), sameSeed, someSeed, falsePasses)
	for _, m := range metrics {
		var occurs, closeToSeed, closeToRange int
		for _, p := range pairs {
			withSeed := m.compare(p.kafka, p.own[:1])
			if !withSeed.occurs() {
				continue
			}
			occurs++
			if withSeed.agrees() {
				closeToSeed++
			}
			if m.compare(p.kafka, p.own).agrees() {
				closeToRange++
			}
		}
		text += fmt.Sprintf("| %s | %d | %d | %d |\n", m.title, occurs, closeToSeed, closeToRange)
	}
	return text
}
