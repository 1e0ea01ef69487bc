package drill

import (
	"errors"
	"path/filepath"
	"testing"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/search/swarm"
	"github.com/windtunnel/windtunnel/scenarios/scenariotest"
)

// Goal: the loader accepts the drills on the light copy of any scenario. Otherwise no cure of that scenario could become advice.
func TestEveryScenarioHasALightCopy(t *testing.T) {
	var all []*spec.Scenario
	files, _ := filepath.Glob("../../../scenarios/*.yaml") // the pattern is valid
	for _, file := range files {
		if s := scenariotest.Open(t, file); s.NeedsProgram() == nil {
			all = append(all, s)
		}
	}
	for i := range testtier.Pick(t, 10, 30) {
		all = append(all, rapid.Custom(swarm.Draw).Example(i))
	}
	all[0].Guessed = []string{importer.SubjectLoad}
	drills := Standard()
	for i, s := range all {
		for _, d := range drills[:testtier.Pick(t, 1, len(drills))] {
			if _, err := d.Apply(Light(s)); err != nil && !errors.As(err, new(NotApplicable)) {
				t.Errorf("scenario %d, %s: %v", i, s.Name, err)
			}
		}
	}
}
