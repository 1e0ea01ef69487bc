package verdict

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// What is told of a limit that was missed by little shows that it was.
func TestMissedByLittle(t *testing.T) {
	for _, c := range []struct {
		unit  spec.UnitKind
		value int64
		want  string
	}{
		{spec.UnitDuration, 15_000_400_000, "15.0004s"}, {spec.UnitDuration, 15_034_000_000, "15.03s"},
		{spec.UnitDuration, 14_999_900_000, "15s"},
		{spec.UnitBytes, 15_000_000_001, "15000000001 B"}, {spec.UnitBytes, 15_000_000_000, "15.0 GB"},
		{spec.UnitBytes, 16_000_000_000, "16.0 GB"},
	} {
		if got := measuredText(&spec.Assertion{Unit: c.unit, Compare: spec.LessOrEqual, Limit: 15_000_000_000}, c.value); got != c.want {
			t.Errorf("%d at a limit of 15,000,000,000 is told as %s, want %s", c.value, got, c.want)
		}
	}
}
