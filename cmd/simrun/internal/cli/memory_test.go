package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Goal: --max-memory takes sizes as people write them, and refuses what no run could keep.
func TestMemoryFlag(t *testing.T) {
	for text, want := range map[string]int64{"2GB": 2e9, "512MiB": 512 << 20, "1.5GB": 15e8, "10MB": 0, "0": 0, "lots": 0, "": 0} {
		var m memoryFlag
		if err := m.Set(text); int64(m) != want || (err != nil) != (want == 0) {
			t.Errorf("%q is %d bytes, want %d: %v", text, m, want, err)
		}
	}
}

// Goal: a scenario that no machine can hold gets a warning that names the cause.
func TestValidateWarnsOfMemory(t *testing.T) {
	file := filepath.Join(t.TempDir(), "greedy.yaml")
	err := os.WriteFile(file, []byte(`name: greedy
duration: 10s
cluster: { zones: [a, b, c], controllers: { per_zone: 1 }, brokers: { per_zone: 1 } }
topics: { t: { partitions: 3, replication.factor: 3 } }
workload:
  producers:
    - { name: p, count: 10000, topic: t, executor: constant-vus, vus: 10000, message_size: 512KiB, config: { buffer.memory: 4294967296 } }
`), 0o644)
	if err != nil {
		t.Fatal(err)
	}
	got := simrun(t, "validate", file)
	if got.status != exitPass || !strings.Contains(got.stderr, " TB of memory") || !strings.Contains(got.stderr, "records in flight") {
		t.Errorf("%+v", got)
	}
}
