package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
	"github.com/windtunnel/windtunnel/scenarios"
)

// Goal: init writes a valid scenario, and never over a user's file.
func TestInit(t *testing.T) {
	t.Chdir(t.TempDir())
	simrun(t, "init").want(t, exitPass, "simrun scenario.yaml")
	simrun(t, "validate", starterFile).want(t, exitPass, "valid")
	if err := os.WriteFile("mine.yaml", []byte("mine"), 0o644); err != nil {
		t.Fatal(err)
	}
	simrun(t, "init", "mine.yaml").want(t, exitInput, "mine.yaml, which exists already")
	if text, err := os.ReadFile("mine.yaml"); string(text) != "mine" {
		t.Errorf("the file now holds %q, %v", text, err)
	}
	simrun(t, "init", filepath.Join("missing", "a.yaml")).want(t, exitInput, "no such file or directory")
	if got := simrun(t, "init", "-").stdout; got != string(starter) {
		t.Errorf("init - prints %s", got)
	}
}

// Goal: every shipped and museum scenario has a name of its own, under which show prints its file.
func TestShowEveryBuiltInScenario(t *testing.T) {
	testtier.Long(t)
	for dir, names := range map[string][]string{"": scenarios.Shipped(), "museum": scenarios.Museum()} {
		files, err := filepath.Glob(filepath.Join("../../../../scenarios", dir, "*.yaml"))
		if err != nil || len(files) != len(names) {
			t.Fatalf("%d files in scenarios/%s, %d names, %v", len(files), dir, len(names), err)
		}
		for i, file := range files {
			want, err := os.ReadFile(file)
			if got, _ := readBuiltIn(bareName(file)); err != nil || string(got) != string(want) {
				t.Errorf("%s is not what show prints, %v", file, err)
			}
			if i == 0 && simrun(t, "show", bareName(file)).stdout != string(want) {
				t.Errorf("show does not print %s", file)
			}
		}
	}
	simrun(t, "show", "raft-no-flsh").want(t, exitInput, `did you mean "raft-no-flush"`)
	simrun(t, "list", "--museum").want(t, exitPass, "raft-no-flush")
}

// Goal: the shell completes commands, built-in scenarios, and the user's files beside them.
func TestCompletion(t *testing.T) {
	t.Chdir(t.TempDir())
	simrun(t, "init", "smoky.yaml").want(t, exitPass)
	simrun(t, "completion", "bash").want(t, exitPass, "bash completion")
	for line, want := range map[string][]string{
		"sm":              {"smoke", "smoky.yaml"},
		"vali":            {"validate"},
		"show raft-no-fl": {"raft-no-flush"},
		"exec smo":        {"smoke", "smoky.yaml"},
	} {
		offered := strings.Fields(simrun(t, append([]string{"__complete"}, strings.Fields(line)...)...).stdout)
		for _, word := range want {
			if !slices.Contains(offered, word) {
				t.Errorf("simrun %s<TAB> offers %v, not %s", line, offered, word)
			}
		}
	}
}
