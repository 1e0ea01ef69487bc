package cause

import (
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/scenarios"
)

func TestEveryReasonHasWords(t *testing.T) {
	for reason, describe := range describers {
		if describe == nil {
			t.Errorf("reason %d has no description", reason)
		}
	}
}

func TestEveryMetricHasAMethod(t *testing.T) {
	for _, m := range scenarios.Metrics() {
		// Traffic between zones is no wait, and has no single cause.
		if m.Name != "cross_zone_bytes" && !slices.ContainsFunc(methods, func(x method) bool { return x.metric == m.Name }) {
			t.Errorf("no method explains a missed threshold of %s", m.Name)
		}
	}
}
