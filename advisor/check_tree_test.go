package advisor_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/windtunnel/windtunnel/advisor"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

func writeCluster(t *testing.T, environment string, replicas int) {
	text := `{ apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: { name: bus }, spec: { zookeeper: { replicas: 3 },
  cruiseControl: {}, kafka: { replicas: 3, config: { default.replication.factor: 3, min.insync.replicas: 2 } } } }
`
	for _, topic := range []string{"apples", "beans"} {
		text += fmt.Sprintf("---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: { name: %s }\n"+
			"spec:\n  partitions: 3\n  replicas: %d\n", topic, replicas)
	}
	if err := os.Mkdir(environment, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(environment, "kafka.yaml"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func checkTree(t *testing.T, options advisor.CheckOptions) (report *advisor.TreeReport, runs int64) {
	var counter atomic.Int64
	options.Engine = func(s *spec.Scenario, o runner.Options) (*runner.Outcome, error) {
		counter.Add(1)
		return runner.Run(s, o)
	}
	options.Drills, options.Seeds, options.RisksOnly = []string{"broker-crash"}, 1, true
	options.Given = []string{"acks=all", "zones=3", "controller-zones=3"}
	check, err := advisor.NewCheck(options)
	if err != nil {
		t.Fatal(err)
	}
	tree, err := importer.ReadEach([]string{"."}, importer.Options{})
	if err == nil {
		report, err = check.RunEach(t.Context(), tree, "imported")
	}
	if err != nil {
		t.Fatal(err)
	}
	return report, counter.Load()
}

// Goal: equal clusters are checked once and all patched, one cause is one finding, the cache changes nothing but the runs, and the
// report of several clusters is a baseline.
func TestEveryClusterIsChecked(t *testing.T) {
	t.Chdir(t.TempDir())
	writeCluster(t, "dev", 3)
	writeCluster(t, "prod", 2)
	writeCluster(t, "staging", 2)
	cache, out := t.TempDir(), t.TempDir()
	r, runs := checkTree(t, advisor.CheckOptions{Cache: cache})
	if r.Verdict != reports.Fail || len(r.Clusters) != 2 || r.Clusters[0].Selector != "prod" || r.Clusters[1].Verdict != reports.Pass {
		t.Fatalf("got %s", r.Text(advisor.Terminal{}))
	}
	found := r.Clusters[0].Findings
	if len(found) != 1 || len(found[0].Places) != 2 || !strings.Contains(found[0].Weakness, "min.insync.replicas=2") {
		t.Errorf("want one finding with two places: %+v", found)
	}
	if patch := string(r.Patch.Text()); strings.Count(patch, "+  replicas: 3") != 4 || len(r.Patch.Files()) != 2 {
		t.Errorf("want four edits in two files:\n%s", patch)
	}

	again, runsAgain := checkTree(t, advisor.CheckOptions{Cache: cache})
	first, _ := json.Marshal(r)
	second, _ := json.Marshal(again)
	if runs == 0 || runsAgain != 0 || len(first) == 0 || string(first) != string(second) {
		t.Errorf("%d runs and then %d, with the reports\n%s\n%s", runs, runsAgain, first, second)
	}

	if err := r.Write(t.Context(), out); err != nil {
		t.Fatal(err)
	}
	if sarif, _ := os.ReadFile(filepath.Join(out, "check.sarif")); strings.Count(string(sarif), `"level": "error"`) != 2 {
		t.Errorf("want an error for each place:\n%s", sarif)
	}
	if known, _ := checkTree(t, advisor.CheckOptions{Cache: cache, Baseline: out}); known.Verdict != reports.Pass {
		t.Errorf("the baseline is not accepted: %s", known.Text(advisor.Terminal{}))
	}
}
