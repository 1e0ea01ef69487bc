package probe

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: every job gets the scenario that its drill makes, whatever an earlier job did to its own copy.
func TestAppliedDrillsGiveEachJobItsOwnScenario(t *testing.T) {
	base := scenariotest.Parse(t, oneCluster)
	drills := drill.Standard()
	var applied appliedDrills
	for range 2 {
		for _, d := range drills {
			for usesLightLoad, loaded := range map[bool]*spec.Scenario{false: base, true: drill.Light(base)} {
				want, wantErr := d.Apply(loaded)
				got, err := applied.scenario(drillOnBase{drill: d, base: base, usesLightLoad: usesLightLoad})
				if (err == nil) != (wantErr == nil) {
					t.Fatalf("%s: got the error %v, want %v", d.Name, err, wantErr)
				}
				if err != nil {
					continue
				}
				if diff := cmp.Diff(string(spec.Marshal(want)), string(spec.Marshal(got))); diff != "" {
					t.Errorf("%s: %s", d.Name, diff)
				}
				got.Duration += time.Hour
				for i := range got.Timeline {
					got.Timeline[i].At += time.Second
				}
			}
		}
	}
}
