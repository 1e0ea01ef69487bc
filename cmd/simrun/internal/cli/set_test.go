package cli

import (
	"path/filepath"
	"testing"
)

// The toy engine fails odd seeds only if the override reaches it.
const failOddSeeds = "description=fail on odd seeds"

func TestSetReachesRunsAndTheirReplay(t *testing.T) {
	file, dir := scenarioFile(t, "good", "pass"), t.TempDir()
	simrun(t, file, "--set", failOddSeeds, "--runs", "2", "--out", dir).want(t, exitFail, " --set '"+failOddSeeds+"' --seed ")
	simrun(t, "replay", filepath.Join(dir, "good-1")).want(t, exitFail, "odd", "Replayed")
}

func TestEveryScenarioCommandChecksSet(t *testing.T) {
	for _, args := range [][]string{{"smoke"}, {"validate", "smoke"}, {"shrink", "smoke"}, {"hunt", "smoke"}, {"show", "smoke"}, {"exec", "smoke", "--", "true"}} {
		simrun(t, append([]string{args[0], "--set", "topics.order.partitions=1"}, args[1:]...)...).
			want(t, exitInput, `did you mean "topics.orders.partitions"?`)
	}
}
