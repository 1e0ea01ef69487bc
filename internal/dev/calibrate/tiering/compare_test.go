package tiering

import (
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: the record is sealed, and every set-up has a run in it and a scenario that loads.
func TestEverySetupIsRecorded(t *testing.T) {
	t.Chdir("../../../..")
	stored, err := harness.Read[storedRun](record)
	if sealErr := record.CheckSealed(); err != nil || sealErr != nil {
		t.Fatal(err, sealErr)
	}
	for _, s := range setups {
		if !slices.ContainsFunc(stored, func(run storedRun) bool { return run.Definition == s.definition() }) {
			t.Errorf("%s has no run; make calibrate-tiering adds one", s.name)
		}
		if _, err := spec.Load(s.scenario(100), s.name); err != nil {
			t.Error(err)
		}
	}
}
