package live

import (
	"fmt"
	"strings"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	"github.com/windtunnel/windtunnel/reports"
)

// Result is that of a check.
type Result struct {
	Program *reports.Program
	Faults  []reports.Fault // with times since the mark
	Missed  []string        // the faults that were allowed to have no effect, and had none
	Seed    uint64
}

// describe lists the events that have had a beginning.
func (c *Cluster) describe(since *Mark, events []*Event) (faults []reports.Fault) {
	begun := c.faults.Report()
	for _, e := range events {
		switch {
		case e.loseDisk && e.fault != nil && e.index+1 < len(begun):
			faults = append(faults, begun[e.index:e.index+2]...)
		case e.fault != nil:
			faults = append(faults, begun[e.index])
		case e.outage != nil:
			faults = append(faults, describeOutage(e))
		case e.hits() > 0:
			faults = append(faults, reports.Fault{Name: "fail", Target: e.text, Detail: plural.Of(int64(e.hits()), "request"),
				FromSeconds: history.Seconds(e.armedAt), ToSeconds: history.Seconds(e.endedAt)})
		}
	}
	for i := range faults {
		faults[i].FromSeconds -= history.Seconds(since.at)
		faults[i].ToSeconds -= history.Seconds(since.at)
	}
	return faults
}

// Text describes the result for people. The faults' times count from what began names.
func (r *Result) Text(began string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\nFaults, in seconds since %s (seed %d):\n", strings.TrimSpace(reports.ProgramText(r.Program)), began, r.Seed)
	for _, f := range r.Faults {
		line := strings.TrimSpace(f.Name + " " + f.Target)
		if f.Detail != "" {
			line += " (" + f.Detail + ")"
		}
		fmt.Fprintf(&b, "  %.3f to %.3f  %s\n", f.FromSeconds, f.ToSeconds, line)
	}
	if len(r.Faults) == 0 {
		b.WriteString("  none\n")
	}
	return b.String()
}
