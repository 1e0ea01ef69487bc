package main

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/real"
)

// Goal: no run ever leaves the record, and only the machine's load excludes one.

func TestEveryStoredRunIsSealed(t *testing.T) {
	if err := recordIn(shippedDir).CheckSealed(); err != nil {
		t.Fatalf("%v; make calibrate RUNS=0 seals new runs", err)
	}
}

// Method: it reads every version of the file in git's history, where a checkout has one.
func TestNoRunOfAnyCommitIsMissing(t *testing.T) {
	path := string(recordIn(shippedDir))
	history, err := exec.Command("git", "log", "--patch", "--format=", "--no-color", "--no-ext-diff", "--", path).Output()
	if err != nil {
		t.Skipf("no git history: %v", err)
	}
	lines, err := recordIn(shippedDir).Lines()
	if err != nil {
		t.Fatal(err)
	}
	for i := range lines {
		lines[i] = harness.MeasurementOf(lines[i])
	}
	for line := range strings.Lines(string(history)) {
		if strings.HasPrefix(line, "+{") && !slices.Contains(lines, harness.MeasurementOf(line[1:])) {
			t.Errorf("this run was committed, and is gone: %s", line[1:])
		}
	}
}

func TestSealNoticesWhatIsNotAnAppend(t *testing.T) {
	for name, c := range map[string]struct {
		edit    func(lines []string) []string
		allowed bool
	}{
		"the last run is removed": {func(l []string) []string { return l[:2] }, false},
		"a run is replaced":       {func(l []string) []string { return append(l[1:], l[2]) }, false},
		"a figure is changed":     {func(l []string) []string { return append(l[:2], strings.Replace(l[2], `"lost":2`, `"lost":0`, 1)) }, false},
		"a note is added":         {func(l []string) []string { return append(l[:2], strings.Replace(l[2], "{", `{"note":"x",`, 1)) }, true},
		"a run is appended":       {func(l []string) []string { return append(l, l[0]) }, true},
	} {
		dir := t.TempDir()
		for lost := range 3 {
			if err := appendRun(dir, &kafkaRun{figures: figures{Lost: float64(lost)}}); err != nil {
				t.Fatal(err)
			}
		}
		lines, _ := recordIn(dir).Lines()
		if err := os.WriteFile(string(recordIn(dir)), []byte(strings.Join(c.edit(lines), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		if err := recordIn(dir).Seal(); (err == nil) != c.allowed {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOnlyTheMachineExcludesARun(t *testing.T) {
	s := subject{Scenario: &spec.Scenario{Name: "x"}, hash: "now"}
	run := func(d *delays) kafkaRun {
		return kafkaRun{Scenario: "x", Hash: "now", Delays: d, figures: figures{ProduceGap: 999}}
	}
	r := newRow(s, []kafkaRun{
		run(nil), run(&delays{Measured: 40, Waited: 10, Standstill: 1}),
		run(&delays{Measured: 40, Waited: 10.1}), run(&delays{Measured: 40, Waited: 2, Standstill: 1.1}),
		{Scenario: "x", Hash: "earlier"}, {Scenario: "y", Hash: "now"},
	})
	const want = "Of 5 stored runs, 2 are excluded because the machine was too busy, " +
		"and 1 are of an earlier text of their scenario. The other 2 count."
	if got := census([]row{r}); got != want {
		t.Errorf("got %q", got)
	}
}

// Goal: the libraries' scenarios of one fault share a cluster, and no others do.
func TestOnlyLibrariesShareACluster(t *testing.T) {
	all, err := loadSubjects(shippedDir)
	if err != nil {
		t.Fatal(err)
	}
	faultOf := func(s subject) string { return strings.TrimPrefix(s.Name, newRow(s, nil).library+"-") }
	all = slices.DeleteFunc(all, func(s subject) bool {
		return !strings.HasSuffix(s.Name, "kill-leader") && !strings.HasSuffix(s.Name, "-member")
	})
	for i, a := range all {
		for _, b := range all[:i] {
			want := faultOf(a) == faultOf(b) && faultOf(a) != a.Name && faultOf(b) != b.Name
			if got := real.SideBySide(a.Scenario, b.Scenario); got != want {
				t.Errorf("%s beside %s: %v", a.Name, b.Name, got)
			}
		}
	}
}
