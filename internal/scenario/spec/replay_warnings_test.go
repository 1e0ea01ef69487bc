package spec

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Goal: a user learns that a trace is cut short, or that it leaves the end of the run without load.
func TestReplayWarnsOfATraceOfAnotherLength(t *testing.T) {
	dir := t.TempDir()
	trace := "timestamp_s,size\n"
	for second := range 100 {
		trace += fmt.Sprintf("%d,100\n", second)
	}
	if err := os.WriteFile(filepath.Join(dir, "t.csv"), []byte(trace), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ duration, keys, want string }{
		{"100s", "loop: false", ""},
		{"50s", "speed: 2x", ""},
		{"200s", "loop: true", ""},
		{"200s", "loop: false", "Set loop: true"},
		{"50s", "loop: false", "only the first 50 s"},
		{"50s", "loop: true", "only the first 50 s"},
	} {
		s, err := Load(fmt.Appendf(nil, `
name: replayed
duration: %s
cluster: { zones: 1, controllers: 1, brokers: 1 }
topics: { t: { partitions: 1, replication.factor: 1 } }
workload: { producers: [{ name: p, topic: t, trace: t.csv, %s }] }
`, c.duration, c.keys), filepath.Join(dir, "s.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(s.Warnings(), "\n"); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s with %s: warnings %q, want %q", c.duration, c.keys, got, c.want)
		}
	}
}
