package loadtest

import (
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
)

// Skipped is a threshold of a scenario that the script does not apply.
type Skipped struct {
	Name string `json:"name"`
	Why  string `json:"why"`
	// Outage is set if the threshold would have judged an outage.
	Outage bool `json:"outage,omitempty"`
}

// String names the threshold with its reason.
func (s Skipped) String() string { return s.Name + " (" + s.Why + ")" }

// UnjudgedOutage describes an outage that a skipped threshold would have judged, or returns "".
func (p *Part) UnjudgedOutage() string {
	i := slices.IndexFunc(p.Skipped, func(s Skipped) bool { return s.Outage && !s.isAppliedBy(p.Faults) })
	if i < 0 {
		return ""
	}
	const text = "%s stopped for %s, and the script did not apply %s"
	switch longest := p.LongestStalls(); {
	case longest.Produce.Length >= stallMin:
		return fmt.Sprintf(text, "writes", quantity.LengthText(longest.Produce.Length), p.Skipped[i])
	case longest.Fetch.Length >= stallMin && p.sawLeaderChange(): // on a healthy cluster, a rebalance stops reads too
		return fmt.Sprintf(text, "reads", quantity.LengthText(longest.Fetch.Length), p.Skipped[i])
	}
	return ""
}

func (p *Part) sawLeaderChange() bool {
	for _, states := range p.States.Partitions {
		for i := 1; i < len(states); i++ {
			if before := states[i-1].Leader; before >= 0 && states[i].Leader != before {
				return true
			}
		}
	}
	return false
}

func (p *Part) addSkipped(r *reports.Result) {
	for _, skipped := range p.Skipped {
		if !skipped.isAppliedBy(p.Faults) {
			r.NotChecked = append(r.NotChecked, skipped.String()+".")
		}
	}
	if text := p.UnjudgedOutage(); text != "" {
		r.Reasons = append(r.Reasons, reports.Reason{Kind: reports.CheckerUndecided, Text: text})
	}
}
