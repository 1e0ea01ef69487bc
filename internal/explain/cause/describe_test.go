package cause

import (
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

func TestEveryReasonHasWords(t *testing.T) {
	for reason, describe := range describers {
		if describe == nil {
			t.Errorf("reason %d has no description", reason)
		}
	}
}

func TestEveryMetricHasAMethod(t *testing.T) {
	for _, m := range spec.Metrics() {
		// Traffic between zones is no wait, and has no single cause.
		if m.Clients == "mirrors" && jointMethods[m.Name] != nil {
			continue
		}
		if m.Name != "cross_zone_bytes" && !slices.ContainsFunc(methods, func(x method) bool { return x.metric == m.Name }) {
			t.Errorf("no method explains a missed threshold of %s", m.Name)
		}
	}
}

// Goal: causes are folded only if one change of one setting addresses both.
func TestFolding(t *testing.T) {
	cause := func(kind reports.CauseKind, path string) reports.Cause {
		return reports.Cause{Kind: kind, Count: 1, ToSeconds: 10, Setting: &reports.Setting{Name: "timeout", Path: path}}
	}
	for name, c := range map[string]struct {
		second reports.Cause
		want   int
	}{
		"the same":        {cause(reports.CauseClientTimeout, "a.timeout"), 1},
		"another setting": {cause(reports.CauseClientTimeout, "b.timeout"), 2},
		"another kind":    {cause(reports.CauseFencing, "a.timeout"), 2},
	} {
		x := new(explainer)
		x.add(cause(reports.CauseClientTimeout, "a.timeout"), reports.Symptom{Kind: reports.SymptomStall, Name: "orders-0"})
		x.add(c.second, reports.Symptom{Kind: reports.SymptomStall, Name: "orders-1"})
		if len(x.causes) != c.want || x.causes[0].Count != 3-c.want {
			t.Errorf("%s: %+v", name, x.causes)
		}
	}
}
