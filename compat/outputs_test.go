package compat

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// earlierOutputs has a command of a release for each layout of an output, and a command of today that writes over that output.
var earlierOutputs = map[string][2]string{
	"run":     {"short.yaml", "short.yaml --runs 2"},
	"runs":    {"short.yaml --runs 3", "short.yaml"},
	"shard":   {"short.yaml --runs 4 --shard 1/2", "short.yaml"},
	"sweep":   {"sweep short.yaml --runs 1 --vary timeline.0.for=2s,3s", "short.yaml"},
	"real":    {"short.yaml --real --set duration=10s", "short.yaml"},
	"exec":    {"exec exec.yaml OUT -- true", "short.yaml"},
	"drills":  {"exec --from orders --to invoices OUT -- false", "short.yaml"},
	"check":   {"check short.yaml --risks-only --runs 1 --drill broker-crash", "short.yaml"},
	"hunt":    {"hunt short.yaml --runs 3", "hunt short.yaml --runs 2"},
	"limit":   {"limit short.yaml duration --from 20s --to 21s --runs 1", "limit short.yaml duration --from 20s --to 21s --runs 1"},
	"compare": {"compare REPORTS/run --baseline REPORTS/runs", "compare REPORTS/run"},
}

// Today's commands write into the output of a release that kept no list of its files. They leave a user's files, and nothing else of it.
func TestWritingOverAnOutput(t *testing.T) {
	eachReleaseSince(t, sixthRelease, func(t *testing.T, r release) {
		if r.recording() {
			recordOutputs(t, r)
		}
		reports := t.TempDir()
		writeOutput(t, current(t, "simrun"), "short.yaml", filepath.Join(reports, "run"), "")
		for name, commands := range earlierOutputs {
			earlier, fresh := filepath.Join(r.unpack(t, "outputs"), name), t.TempDir()
			for _, dir := range []string{earlier, fresh} {
				for _, own := range []string{"notes.txt", "produce.baseline.hgrm", "01-mine.yaml", "mine-1/result.json"} {
					writeFile(t, filepath.Join(dir, own), []byte("mine"))
				}
				writeOutput(t, current(t, "simrun"), commands[1], dir, reports)
			}
			if diff := cmp.Diff(namesBelow(t, fresh), namesBelow(t, earlier)); diff != "" {
				t.Errorf("%s (-new directory +earlier output):\n%s", name, diff)
			}
		}
	})
}

func writeOutput(t *testing.T, simrun, args, dir, reports string) {
	if !strings.Contains(args, "OUT") {
		args += " OUT"
	}
	cmd := command(t, simrun, strings.Fields(strings.NewReplacer("OUT", "--out "+dir, "REPORTS", reports).Replace(args))...)
	cmd.Dir = "testdata/runs"
	if output, status := run(t, cmd); status == 2 {
		t.Fatalf("%s: exit status %d\n%s", cmd, status, output)
	}
}

func namesBelow(t *testing.T, dir string) (names []string) {
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		names = append(names, name)
		return err
	}))
	return names
}

// recordOutputs keeps the content only of the files by which an output is recognized.
func recordOutputs(t *testing.T, r release) {
	dir := t.TempDir()
	for name, commands := range earlierOutputs {
		if name != "compare" {
			writeOutput(t, released(t, "simrun"), commands[0], filepath.Join(dir, name), dir)
		}
	}
	writeOutput(t, released(t, "simrun"), earlierOutputs["compare"][0], filepath.Join(dir, "compare"), dir)
	markers := []string{"result.json", "junit.xml", "check.json", "hunt.json", "gate.json", "limit.html"}
	for _, name := range namesBelow(t, dir) {
		path := filepath.Join(dir, name)
		text, err := os.ReadFile(path)
		switch {
		case err != nil: // a directory
		case slices.Contains(markers, filepath.Base(name)) || filepath.Ext(name) == ".jsonl":
			writeFile(t, path, []byte(strings.ReplaceAll(string(text), dir, "out")))
		default:
			writeFile(t, path, nil)
		}
	}
	r.pack(t, "outputs", dir)
}
