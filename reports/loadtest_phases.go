package reports

import (
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/reports/document"
)

// LoadPhase is what a load test has measured before its first fault, or during or after one fault. Faults that overlap share a phase.
type LoadPhase struct {
	Phase  string   `json:"phase"`            // before, during or after
	Faults []string `json:"faults,omitempty"` // each is a verb and a target
	// Errors counts those of producers and of consumers.
	Errors     int64   `json:"errors"`
	Acked      int64   `json:"acked"`
	Deliveries int64   `json:"deliveries"`
	ProduceP99 float64 `json:"produce_p99_ms"`
	E2EP99     float64 `json:"e2e_p99_ms"`
}

// briefPhasesMax is the time before the first fault, and the times during and after two faults.
const briefPhasesMax = 5

// phases shows the table on the first screen, if it is short.
func (s *screen) phases(r *Result) {
	if r.LoadTest != nil && len(r.LoadTest.Phases) > 0 && len(r.LoadTest.Phases) <= briefPhasesMax {
		s.blank()
		s.Add(r.LoadTest.phaseTable("Phases", "  "))
	}
}

func (t *details) phases(r *Result) {
	if r.LoadTest != nil && len(r.LoadTest.Phases) > 0 {
		t.section("Phases", "before, during and after each fault")
		t.Add(r.LoadTest.phaseTable("", ""))
	}
}

func (l *LoadTest) phaseTable(head, indent string) *document.Table {
	table := &document.Table{Columns: slices.Concat(
		[]document.Column{{Head: head, Shrinks: true}},
		document.Columns(document.Column{IsFigure: true, Min: 7}, "acked", "errors", "produce p99", "end to end p99"),
	)}
	latency := func(millis float64, records int64) string {
		if records == 0 {
			return "–"
		}
		return latencyCell(millis)
	}
	for _, p := range l.Phases {
		produce, endToEnd := latency(p.ProduceP99, p.Acked), latency(p.E2EP99, p.Deliveries)
		table.Row(document.Cells(indent+p.name(), shortCount(p.Acked), count(p.Errors), produce, endToEnd)...)
	}
	return table
}

// name leaves out the targets, which the list of faults has in the same order.
func (p *LoadPhase) name() string {
	var verbs []string
	for _, fault := range p.Faults {
		verb, _, _ := strings.Cut(fault, " ")
		verbs = lists.AppendNew(verbs, verb)
	}
	return strings.TrimSpace(p.Phase + " " + strings.Join(verbs, ", "))
}
