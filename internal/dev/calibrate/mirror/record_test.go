package mirror

import (
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

// Goal: no stored run was removed or changed, and every set-up has three runs with its present values.
func TestEverySetupIsMeasured(t *testing.T) {
	const record = harness.Log("kafka.jsonl")
	if err := record.CheckSealed(); err != nil {
		t.Fatal(err)
	}
	stored, err := harness.Read[kafkaRun](record)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range setups {
		if runs := len(runsOf(s, stored)); runs < 3 {
			t.Errorf("%s has %d runs; run make calibrate-mirror CALIBRATE_FLAGS='-setups %s'", s.Name, runs, s.Name)
		}
	}
}
