package pool

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: the scenario in a report loads with its trace after the original is gone.
func TestReportKeepsTheTrace(t *testing.T) {
	dir, text := t.TempDir(), []byte(`name: replayed
duration: 1s
cluster: { zones: 1, controllers: 1, brokers: 1 }
topics: { t: { partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: p, topic: t, trace: ../load.csv }] }
`)
	trace, copied := filepath.Join(dir, "load.csv"), filepath.Join(t.TempDir(), FileScenario)
	if err := os.WriteFile(trace, []byte("timestamp_ms,size\n0,100\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := copyTraces(&Job{File: filepath.Join(dir, "scenarios", "replayed.yaml"), Source: text}, filepath.Dir(copied)); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(trace); err != nil {
		t.Fatal(err)
	}
	if _, err := spec.Load(text, copied); err != nil {
		t.Error(err)
	}
}
