package compat

import (
	"strconv"
	"testing"
)

// printedType is what a command of simrun prints with --format json. If a type moves, correct its row.
type printedType struct{ command, importPath, name string }

// keys lists the JSON keys of the type in a source tree.
func (p printedType) keys(t *testing.T, root string) (names []string) {
	_, loaded := loadPackages(t, root, p.importPath)
	object := loaded[p.importPath].Scope().Lookup(p.name)
	if object == nil {
		t.Fatalf("%s has no type %s; correct the row of %s", p.importPath, p.name, p.command)
	}
	keys := map[string]jsonKey{}
	collectKeys(keys, p.command+" ", object.Type())
	for path, key := range keys {
		names = append(names, path+" ("+key.kind+")")
		if !key.optional {
			names = append(names, path+" (always printed)")
		}
	}
	return names
}

var printedTypes = []printedType{
	{"fix", module + "/advisor/internal/fix", "Report"},
	{"limit", module + "/advisor/internal/limit", "Report"},
	{"compare --baseline", reportsPackage, "Gate"},
}

// Every key that a release could print is still there with its type, and has not become optional. The keys come from the Go
// types, so they do not depend on what a search finds.
func TestPrintedKeys(t *testing.T) {
	eachListedReleaseSince(t, thirdRelease, func(t *testing.T, r release) {
		r.requireNames(t, "printed-keys.txt", sourceTree, func(root string) (names []string) {
			for _, printed := range printedTypes {
				names = append(names, printed.keys(t, root)...)
			}
			return names
		})
	})
}

const (
	lingerScenario = "testdata/runs/linger.yaml"
	lingerPath     = "workload.producers.shop.config.linger.ms"
)

// Whichever cure simrun fix prints, a script can pass its changes to --set, and the scenario then passes.
func TestFixMeaning(t *testing.T) {
	eachBuildSince(t, thirdRelease, func(t *testing.T, program func(*testing.T, string) string) {
		simrun := program(t, "simrun")
		report := printedResult(t, 0, simrun, "fix", lingerScenario)
		report.is("scenario", "linger")
		report.equals("seed", 7)
		report.holds("passes", false)
		first := result{t, report.values("fixes")[0]}
		args := []string{lingerScenario, "--out", t.TempDir()}
		for _, value := range first.values("changes") {
			change := result{t, value}
			args = append(args, "--set", change.text("path")+"="+change.text("value"))
		}
		succeed(t, command(t, simrun, args...))
	})
}

// Whichever values simrun limit tries, the longest linger that passes is a little below the threshold of 500 ms.
func TestLimitMeaning(t *testing.T) {
	eachBuildSince(t, thirdRelease, func(t *testing.T, program func(*testing.T, string) string) {
		report := printedResult(t, 0, program(t, "simrun"),
			"limit", lingerScenario, lingerPath, "--from", "100", "--to", "900", "--runs", "1", "--out", t.TempDir())
		report.is("path", lingerPath)
		report.equals("runs", 1)
		report.holds("monotonic", true)
		report.is("beyond.verdict", "fail")
		report.is("points.value="+report.text("limit")+".verdict", "pass")
		limit, err := strconv.Atoi(report.text("limit"))
		if err != nil || limit < 400 || limit >= 500 {
			t.Errorf("the limit is %s", report.text("limit"))
		}
	})
}
