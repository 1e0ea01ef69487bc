package cli

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/reports"
)

// processCost matches what differs between two executions of one run: CPU time and memory.
var processCost = regexp.MustCompile(`(?m)time="[0-9.]+"|^.*CPU.*$|[0-9.,]+x\b`)

// withoutCost returns what a command printed and wrote, without the directory's name and the cost.
func withoutCost(t *testing.T, e ended, out string) []string {
	t.Helper()
	texts := []string{e.stdout}
	err := filepath.WalkDir(out, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		texts = append(texts, path)
		if filepath.Dir(path) == out && entry.Name() != ".windtunnel-files" { // its checksums cover the cost
			text, err := os.ReadFile(path)
			texts = append(texts, string(text))
			return err
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for i, text := range texts {
		texts[i] = processCost.ReplaceAllString(strings.ReplaceAll(text, out, "OUT"), "")
	}
	return texts
}

func TestMergeGivesTheReportOfOneMachine(t *testing.T) {
	testtier.Long(t)
	odd := scenarioFile(t, "odd", "fail on odd seeds")
	for name, args := range map[string][]string{
		"runs":  {odd, "smoke", "--runs", "2"},
		"sweep": {"sweep", odd, "--vary", varyBehaviour, "--runs", "2"},
	} {
		t.Run(name, func(t *testing.T) {
			whole, shards, merged := t.TempDir(), t.TempDir(), t.TempDir()
			want := simrun(t, slices.Concat(args, []string{"--out", whole})...)
			for _, index := range []string{"3", "1", "2"} {
				if index == "2" {
					simrun(t, "merge", shards).want(t, exitInput, "shard 2/3 is missing")
				}
				simrun(t, slices.Concat(args, []string{"--shard", index + "/3", "--out", filepath.Join(shards, index)})...)
			}
			got := simrun(t, "merge", shards, "--out", merged)
			got.want(t, exitFail)
			if diff := cmp.Diff(withoutCost(t, want, whole), withoutCost(t, got, merged)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestShardResumesAfterATornLine(t *testing.T) {
	testtier.Long(t)
	out := t.TempDir()
	args := []string{scenarioFile(t, "odd", "fail on odd seeds"), "--runs", "2", "--jobs", "1", "--shard", "1/1", "--out", out}
	simrun(t, args...).want(t, exitFail, "Shard 1/1 is complete")
	path := filepath.Join(out, "shard-1-of-1.jsonl")
	text, _ := os.ReadFile(path)
	torn := text[:bytes.Index(text, []byte(`{"unit":1`))+20]
	if err := os.WriteFile(path, torn, 0o644); err != nil {
		t.Fatal(err)
	}
	simrun(t, "merge", out).want(t, exitInput, "is unfinished, with 1 of its 2 runs")
	simrun(t, append(args, "--seed", "5")...).want(t, exitInput, "cannot resume", "--seed 5")

	// The failure before the kill still counts, and its run is not repeated.
	if err := os.RemoveAll(filepath.Join(out, "odd-1")); err != nil {
		t.Fatal(err)
	}
	simrun(t, args...).want(t, exitFail, "resuming", "2 runs")
	if _, err := os.Stat(filepath.Join(out, "odd-1")); err == nil {
		t.Error("the first run was repeated")
	}
	simrun(t, "merge", out, "--out", out).want(t, exitFail, "1 of 2 runs have no directory")
	simrun(t, "replay", filepath.Join(out, "odd-1")).want(t, exitFail, "Replayed")
}

// A run that a signal cuts short must not be recorded as done.
func TestInterruptedShardIsUnfinished(t *testing.T) {
	out := t.TempDir()
	interrupted(t, syscall.SIGTERM, 1, nil, scenarioFile(t, "endless", "endless"), "--shard", "1/1", "--out", out).
		want(t, 143, "has finished 0 of its 1 runs")
	simrun(t, "merge", out).want(t, exitInput, "unfinished")
}

// A process that was killed gives an inconclusive run, as on one machine, and is tried again.
func TestShardRetriesALostRun(t *testing.T) {
	testtier.Long(t)
	out := t.TempDir()
	for range 2 {
		simrun(t, scenarioFile(t, "dying", "killed"), "--shard", "1/2", "--out", out).want(t, exitInconclusive)
	}
	if text, _ := os.ReadFile(filepath.Join(out, "shard-1-of-2.jsonl")); bytes.Count(text, []byte(`"retry":true`)) != 2 {
		t.Errorf("the journal is:\n%s", text)
	}
	simrun(t, scenarioFile(t, "dying", "killed"), "--shard", "2/2", "--out", out).want(t, exitPass, "with 0 of the 1 runs")
	got := simrun(t, "merge", out, "--format", "json")
	if r := got.results(t); got.status != exitInconclusive || len(r) != 1 || r[0].Verdict != reports.Inconclusive {
		t.Errorf("%+v", got)
	}
}

func TestShardNeedsADirectory(t *testing.T) {
	simrun(t, "smoke", "--shard", "1/2").want(t, exitInput, "--shard needs --out")
}
