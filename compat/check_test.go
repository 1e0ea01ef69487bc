package compat

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// checkInputs has a directory for each of checkCases. A stored baseline describes those files, so add a case instead of changing one.
const checkInputs = "testdata/check"

// checkCases have the flags of two checks that together print every key but those of an interrupted check.
var checkCases = map[string]string{
	"stated":  "--drill broker-replaced --drill pods-deleted --var ACKS=1",
	"guessed": "--drill zone-power-loss --drill noise-disk --fast --scale 1/2",
}

func checkCommand(t *testing.T, simrun, name string, more ...string) *exec.Cmd {
	args := slices.Concat([]string{"check", name, "--runs", "1", "--risks-only", "--quiet"}, strings.Fields(checkCases[name]), more)
	cmd := command(t, simrun, args...)
	cmd.Dir = checkInputs
	cmd.Stderr = t.Output()
	return cmd
}

// A baseline of a release still accepts the risks, the guesses and the unread file that it has, and no other risk. The JSON of those
// checks has every key that the release printed, with the same type.
func TestCheckBaselinesAndKeys(t *testing.T) {
	eachReleaseSince(t, fourthRelease, func(t *testing.T, r release) {
		if r.recording() {
			recordBaselines(t, r)
		}
		baselines := r.unpack(t, "baselines")
		if !r.isLast(t) {
			checkAll(t, current(t, "simrun"), baselines)
			checkForeignBaseline(t, current(t, "simrun"), baselines)
			return
		}
		r.requireNames(t, "check-keys.txt", "simrun", func(simrun string) (keys []string) {
			for _, report := range checkAll(t, simrun, baselines) {
				keys = append(keys, typedKeys("", report.root)...)
			}
			// The cures of those cases are safe only after manual steps. This one is an edit.
			edited, _ := checkCommand(t, simrun, "edited", "--drill", "broker-replaced", "--format", "json").Output() // it has a risk
			keys = append(keys, typedKeys("", parseResult(t, string(edited)).root)...)
			return append(keys, typedKeys("", checkForeignBaseline(t, simrun, baselines).root)...)
		})
	})
}

// checkForeignBaseline requires that the baseline of another case accepts no risk.
func checkForeignBaseline(t *testing.T, simrun, baselines string) result {
	report := interruptedCheck(t, simrun, "stated", filepath.Join(baselines, "guessed"))
	report.is("baseline.rows.broker-replaced", "new")
	report.is("baseline.verdict", "fail")
	return report
}

func recordBaselines(t *testing.T, r release) {
	dir := t.TempDir()
	for name := range checkCases {
		out := t.TempDir()
		_ = checkCommand(t, released(t, "simrun"), name, "--out", out).Run() // it exits with the verdict
		text, err := os.ReadFile(filepath.Join(out, "check.json"))
		check(t, err)
		writeFile(t, filepath.Join(dir, name, "check.json"), text)
	}
	r.pack(t, "baselines", dir)
}

func readCheck(t *testing.T, dir string) result {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "check.json"))
	check(t, err)
	return parseResult(t, string(text))
}

// checkAll runs the cases side by side, and requires that its own baseline accepts each.
func checkAll(t *testing.T, simrun, baselines string) map[string]result {
	printed := map[string]*strings.Builder{}
	var running sync.WaitGroup
	for name := range checkCases {
		cmd := checkCommand(t, simrun, name, "--baseline", filepath.Join(baselines, name), "--format", "json")
		printed[name] = new(strings.Builder)
		cmd.Stdout = printed[name]
		running.Go(func() {
			if err := cmd.Run(); err != nil {
				t.Errorf("%s: %v", cmd, err)
			}
		})
	}
	running.Wait()
	reports := map[string]result{}
	for name, text := range printed {
		reports[name] = parseResult(t, text.String())
		requireKnown(t, readCheck(t, filepath.Join(baselines, name)), reports[name])
	}
	return reports
}

func requireKnown(t *testing.T, baseline, report result) {
	t.Helper()
	states := typed[map[string]any](report, "baseline.findings")[0] // an ID can contain dots
	for _, id := range typed[string](baseline, "findings.id") {
		if states[id] != "known" {
			t.Errorf("the finding %s is not known; the states are %v", id, states)
		}
	}
	for _, drill := range typed[string](baseline, "rows.drill") {
		report.is("baseline.rows."+drill, "known")
	}
	report.is("baseline.verdict", "pass")
}

// interruptedCheck presses Ctrl-C once the table of drills is printed, during the search for cures.
func interruptedCheck(t *testing.T, simrun, name, baseline string) result {
	out := t.TempDir()
	cmd := checkCommand(t, simrun, name, "--baseline", baseline, "--out", out)
	if help, _ := fullHelp(t, simrun, []string{"check"}); strings.Contains(help, "--details") {
		cmd.Args = append(cmd.Args, "--details") // a release without that flag always prints the table
	}
	stdout, err := cmd.StdoutPipe()
	check(t, err)
	check(t, cmd.Start())
	_, err = bufio.NewReader(stdout).ReadByte()
	check(t, err)
	check(t, cmd.Process.Signal(os.Interrupt))
	_, err = io.Copy(io.Discard, stdout)
	check(t, err)
	_ = cmd.Wait() // it exits as an interrupted program does
	return readCheck(t, out)
}

// typedKeys lists the path and the type of each value in the JSON of a check.
func typedKeys(path string, value any) (keys []string) {
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			keys = append(keys, typedKeys(path+"[]", element)...)
		}
	case map[string]any:
		for key, element := range value {
			if path == ".baseline.findings" || path == ".baseline.rows" { // their keys are IDs and names of drills
				key = "*"
			}
			keys = append(keys, typedKeys(path+"."+key, element)...)
		}
	default:
		keys = []string{fmt.Sprintf("%s (%T)", path, value)}
	}
	return keys
}

// A scenario that a release imported still loads. Its origins and its unread file still keep a drill from passing.
func TestImportedScenarios(t *testing.T) {
	eachReleaseSince(t, fourthRelease, func(t *testing.T, r release) {
		if r.recording() {
			recordImports(t, r)
		}
		dir, simrun := r.unpack(t, "imports"), current(t, "simrun")
		quickCheck := func(name string, status int) result {
			return printedResult(t, status, simrun, "check", filepath.Join(dir, name), "--drill", "noise-disk", "--runs", "1", "--risks-only")
		}
		quickCheck("stated.yaml", exitStatus["pass"])
		guessed := quickCheck("guessed.yaml", exitStatus["inconclusive"])
		guessed.is("rows.depends_on", "unread-files")
		guessed.is("assumptions.key=controllers.value", "1")
		guessed.is("assumptions.key=zones.value", "3")
	})
}

func recordImports(t *testing.T, r release) {
	dir := t.TempDir()
	for name := range checkCases {
		cmd := command(t, released(t, "simrun"), "import", name, "--var", "ACKS=1")
		cmd.Dir = checkInputs
		text, err := cmd.Output()
		check(t, err)
		writeFile(t, filepath.Join(dir, name+".yaml"), text)
	}
	r.pack(t, "imports", dir)
}
