package results

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
	"github.com/windtunnel/windtunnel/bench/internal/loadtest/audit"
	"github.com/windtunnel/windtunnel/internal/run/real/faultlog"
	"github.com/windtunnel/windtunnel/internal/system/output"
	"github.com/windtunnel/windtunnel/reports"
)

// process is a k6 process with 100 acknowledged records.
type process struct {
	generator uint64
	lost      int64
	hour      int64 // in which it ran
}

func (p process) write(t *testing.T, dir string) {
	t.Helper()
	part := loadtest.NewPart(p.generator)
	part.Tool = loadtest.ToolK6
	part.Name = "load"
	part.Checked = true
	part.Running = loadtest.Period{From: p.hour*3600e9 + 1e9, To: p.hour*3600e9 + 9e9}
	part.Records = reports.Records{Offered: 100, Acked: 100}
	part.Checks = []loadtest.Check{{Result: audit.Result{Topic: "t", Partitions: map[int32]audit.Counts{0: {Acked: 100, Lost: p.lost}}}}}
	if err := part.Write(dir, part.Result()); err != nil {
		t.Fatal(err)
	}
}

// Goal: a merge finds each process once, wherever the joint report is written and however often the merge is repeated.
func TestMerge(t *testing.T) {
	for _, out := range []string{"elsewhere", "pods", "pods/all"} {
		t.Chdir(t.TempDir())
		process{generator: 1, lost: 3}.write(t, "pods/1")
		process{generator: 2}.write(t, "pods/zone/node/2")
		for range 2 {
			if _, err := Merge([]string{"pods"}, out); err != nil {
				t.Fatal(err)
			}
			r, err := reports.Read(out)
			if err != nil || r.Verdict != reports.Fail || r.Records.Acked != 200 || r.Records.Lost != 3 {
				t.Fatalf("into %s: %v, %+v", out, err, r)
			}
		}
	}
}

// Goal: the report of a process is not taken for an earlier merge because other reports are below it.
func TestReportAboveOthers(t *testing.T) {
	for name, c := range map[string]struct {
		above process
		want  reports.Verdict // none if the merge is refused
	}{
		"a process of the same test": {process{generator: 2, lost: 3, hour: 1}, reports.Fail},
		"a later run":                {process{generator: 2, lost: 3, hour: 2}, ""},
		"an earlier run":             {process{generator: 2, lost: 3}, reports.Pass},
		"the merge of the one below": {process{generator: 1, hour: 1}, reports.Pass},
	} {
		dir := t.TempDir()
		c.above.write(t, dir)
		process{generator: 1, hour: 1}.write(t, filepath.Join(dir, "below"))
		var got reports.Verdict
		r, err := Merge([]string{dir}, "")
		if err == nil {
			got = r.Verdict
		}
		if got != c.want {
			t.Errorf("%s: verdict %q, error %v", name, got, err)
		}
	}
}

// Goal: a merge leaves out no path that the user has named, and replaces no report of a process.
func TestMergeRefuses(t *testing.T) {
	t.Chdir(t.TempDir())
	process{generator: 1}.write(t, "one")
	process{generator: 2}.write(t, "two")
	process{generator: 3}.write(t, "cut")
	if err := os.Truncate(filepath.Join("cut", loadtest.FilePart), 20); err != nil {
		t.Fatal(err)
	}
	for other, want := range map[string]string{
		"absent": "absent holds no report", "cut": "copy the directory again", "one": "same load generator", "two": "would replace",
	} {
		if _, err := Merge([]string{"one", other}, "two"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("with %s: want %q, got %v", other, want, err)
		}
	}
	if _, err := Merge([]string{"absent"}, ""); !errors.Is(err, ErrNoLoadTest) {
		t.Errorf("without any report: %v", err)
	}
}

func writeFaults(t *testing.T, dir string) {
	t.Helper()
	log := faultlog.Log{Version: 1, Topics: []string{"t"}, Doubts: []faultlog.Doubt{{Kind: reports.Interrupted, Text: "killed"}}}
	if err := log.Write(output.Dir{Path: dir, Kind: output.Faults}); err != nil {
		t.Fatal(err)
	}
}

// Goal: a merge never leaves out the timeline that has run beside the test, also if it merges an earlier merge.
func TestMergeFindsTheFaults(t *testing.T) {
	t.Chdir(t.TempDir())
	process{generator: 1}.write(t, "staging/k6")
	writeFaults(t, "staging/faults")
	for _, paths := range [][]string{{"staging"}, {"staging/faults", "staging/k6"}, {"staging", "staging/faults"}, {"merged"}} {
		out := "merged"
		if paths[0] == out {
			out = ""
		}
		if r, err := Merge(paths, out); err != nil || !r.HasReason(reports.Interrupted) {
			t.Errorf("%q: %v, %+v", paths, err, r)
		}
	}
	writeFaults(t, "other")
	writeFaults(t, "cut")
	if err := os.Truncate(filepath.Join("cut", faultlog.File), 20); err != nil {
		t.Fatal(err)
	}
	for want, paths := range map[string][]string{
		"both have a faults.json": {"staging", "other"}, "has only faults": {"other"}, "copy the file again": {"staging/k6", "cut"},
	} {
		if _, err := Merge(paths, ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want %q, got %v", paths, want, err)
		}
	}
}
