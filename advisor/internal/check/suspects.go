package check

import (
	"slices"

	"github.com/windtunnel/windtunnel/advisor/internal/advice"
	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/advisor/internal/probe"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// exposedBy has the standard drills that are likeliest to show the lack of a safeguard, by its rule. The table only saves runs:
// a cure must pass all drills, so a missing or wrong row costs time, but cannot leave a risk without its cure.
var exposedBy = map[string][]string{
	"brokers":                         {"broker-crash"},
	"replication-factor":              {"broker-crash"},
	"no-spare-replica":                {"broker-crash"},
	"offsets-replication-factor":      {"broker-crash"},
	"transactions-replication-factor": {"broker-crash"},
	"controllers":                     {"broker-crash", "controller-crash"},
	"retries":                         {"broker-crash", "connections-break"},
	"acks":                            {"broker-replaced"},
	"idempotence":                     {"broker-replaced", "connections-break"},
	"zones":                           {"zone-power-loss"},
	"controller-zones":                {"zone-power-loss"},
	"racks":                           {"zone-power-loss"},
	"placement":                       {"zone-power-loss"},
	"roll-waits-for-ready":            {"rolling-restart"},
	"min-insync-replicas":             {"lone-leader"},
	"unclean-election":                {"stale-broker"},
	"ephemeral-storage":               {"pods-deleted"},
	"bootstrap-servers":               {"bootstrap-down"},
	"retention":                       {"applications-down"},
	"offset-reset":                    {"partitions-added"},
	"sync-group-offsets":              {"region-lost"},

	"remote-metadata-replication-factor": {"broker-crash", "broker-replaced"},
}

// suspects returns the cases that are likeliest to show the need for a treatment, or else the first failing case.
func (c *Check) suspects(t advice.Treatment) []probe.Case {
	likely := lists.Filter(c.allCases(), func(one probe.Case) bool {
		return slices.Contains(exposedBy[t.Rule], one.Drill.Name) || slices.Contains(c.foundIn[t.Rule], one)
	})
	if len(likely) == 0 {
		return examples(c.outcomes)[:1]
	}
	return likely
}

// likelyCause is a treatment, with the symptom that the lack of it usually causes.
type likelyCause struct {
	advice.Treatment
	symptom probe.Symptom
	drills  []*drill.Drill
}

// likelyCauses returns the treatments that usually cure a symptom of some outcomes. A cause in an earlier drill comes first, because
// the drills begin with the commonest faults.
func (c *Check) likelyCauses(treatments []advice.Treatment, outcomes []*probe.Outcome) (causes []likelyCause) {
	for _, t := range treatments {
		var shown []*probe.Outcome
		for _, o := range outcomes {
			own := *o
			own.Symptoms = lists.Filter(o.Symptoms, func(s probe.Symptom) bool {
				return usuallyCures(t.Rule, s.Kind, o.Drill) || slices.Contains(c.foundIn[t.Rule], o.Case)
			})
			shown = append(shown, &own)
		}
		if symptom, drills := gravest(shown); len(drills) > 0 {
			causes = append(causes, likelyCause{t, symptom, drills})
		}
	}
	slices.SortStableFunc(causes, func(a, b likelyCause) int {
		return slices.Index(c.options.Drills, a.drills[0]) - slices.Index(c.options.Drills, b.drills[0])
	})
	return causes
}

// usuallyCures reports whether a safeguard is the usual cure for a kind of symptom in a drill.
func usuallyCures(rule string, kind probe.SymptomKind, d *drill.Drill) bool {
	isRepeat, isExposed := kind == probe.Duplicates || kind == probe.Reordering, slices.Contains(exposedBy[rule], d.Name)
	switch rule {
	case "idempotence", "in-flight":
		return isRepeat
	case "retries":
		return isExposed && kind == probe.FailedSends
	case "acks", "min-insync-replicas", "unclean-election", "retention", "offset-reset":
		return isExposed && kind == probe.Loss
	}
	return isExposed && !isRepeat && kind != probe.FailedSends
}
