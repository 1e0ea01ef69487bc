package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: the command prints exactly the mutants that the tests of a package miss.
func TestSurvivorsOfASample(t *testing.T) {
	testtier.Long(t)
	var out strings.Builder
	if err := run(t.Context(), &out, options{}, []string{"testdata/sample"}); err != nil {
		t.Fatal(err)
	}
	want := "testdata/sample/sample.go:5:26: remove the condition `!stopped`: survived, and changes no value in any test\n" +
		"testdata/sample/sample.go:8:35: swap min and max in `max(a, b)`: survived\n" +
		"testdata/sample/sample.go:12:68: replace / with * in `brokers * price / months`: survived, and changes no value in any test\n" +
		"testdata/sample/sample.go:12:68: drop the divisor `months`: survived, and changes no value in any test\n" +
		"testdata/sample/sample.go:12:60: drop the factor `brokers`: survived, and changes no value in any test\n" +
		"testdata/sample/sample.go:15:2: drop the assignment to `*passes`: survived\n" +
		"6 survived, 7 were killed, and 0 timed out\n"
	if diff := cmp.Diff(want, out.String()); diff != "" {
		t.Error(diff)
	}
	if err := run(t.Context(), &out, options{}, []string{"no/such/package"}); err == nil {
		t.Error("a misspelled package has no survivors, instead of an error")
	}
}

// Goal: with -also, a mutant that only another package's test notices is killed.
func TestAnotherPackageKillsAMutant(t *testing.T) {
	testtier.Long(t)
	user, err := filepath.Abs("testdata/user")
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := run(t.Context(), &out, options{also: []string{user}}, []string{"testdata/sample"}); err != nil {
		t.Fatal(err)
	}
	if got := out.String(); strings.Contains(got, "max(a, b)") || !strings.HasSuffix(got, "5 survived, 8 were killed, and 0 timed out\n") {
		t.Errorf("the survivors are\n%s", got)
	}
}

// Goal: each kind of expression gets its mutants, and an expression in which a call cannot stand gets none.
func TestMutantsOfStatements(t *testing.T) {
	for statement, want := range map[string]string{
		"if ok { return }":                 "if True(1, False(2, ok)) { return }",
		"_ = ok || (a<b && ok)":            "_ = False(1, ok) || (True(2, Less(3, a,b)) && True(4, ok))",
		"switch { case ok: }":              "switch { case True(1, False(2, ok)): }",
		"switch ok { case ok: }":           "",
		"for a != b { }":                   "",
		"_ = min(a-1, b)":                  "_ = Min(1, Subtract(2, a,1), b)",
		"a, ok = 2+1, true":                "*Variable(1, &a), *Variable(2, &ok) = Constant[int](3, 2+1), False(4, true)",
		"_, _, _ = a*b, a/b, a+b":          "_, _, _ = Multiply(1, a,b), Divide(4, a,b), Add(6, a,b)",
		"a += b; b--":                      "*Variable(1, &a) += b; *Variable(2, &b)--",
		"m := map[int]int{}; m[a] = b":     "m := map[int]int{}; Map(1, m)[a] = b",
		"for a = b; ; a++ { }":             "for *Variable(1, &a) = b; ; a++ { }",
		"err = nil":                        "",
		"if err != nil { return }":         "",
		"const c = 1; var _ [c + 1]int":    "",
		"_ = make([]int, 0, a+1)":          "",
		"_ = map[int]int{1: 2}":            "_ = map[int]int{1: Constant[int](1, 2)}",
		"type kind int; var _ kind = 1":    "",
		"var _ int64 = 1<<a - 1":           "",
		`_ = err.Error() + "is no number"`: "",
	} {
		const head, tail = "package p\nfunc f(a, b int, ok bool, err error) {\n", "\n}\n"
		mutated := plantAll(t, head+statement+tail)
		got := strings.NewReplacer(plantedImport, "", "planted_.", "").Replace(mutated)
		if got = strings.TrimSuffix(strings.TrimPrefix(got, head), tail); got != want {
			t.Errorf("%s\nbecomes %s\nwant    %s", statement, got, want)
		}
	}
}

func plantAll(t *testing.T, source string) string {
	p := &planter{files: token.NewFileSet(), info: &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}}
	file, err := parser.ParseFile(p.files, "p.go", source, 0)
	if err == nil {
		_, err = new(types.Config).Check("p", p.files, []*ast.File{file}, p.info)
	}
	if err != nil {
		t.Fatal(err)
	}
	return string(p.plant(file, []byte(source), func(int) bool { return true }))
}

const oldRule = `package old

func verdictOf(rows []row, limit int) verdict {
	worst := slices.MaxFunc(rows, compareRows)
	if worst.lost > limit && !worst.expected {
		return fail
	}
	if worst.doubt != "" || len(rows) < rowsMin {
		return inconclusive
	}
	return conclude(rows, limit, worst.lost, worst.doubt, len(rows))
}
`

// Goal: moved lines are old, even with exported and qualified names. An edited line is new, even if it has only lost a condition.
func TestWhichLinesAreNew(t *testing.T) {
	c := &changes{oldPassages: map[string]bool{}}
	c.addOld([]byte(oldRule))
	for name, edit := range map[string]struct {
		pairs []string
		want  []int
	}{
		"another package":     {[]string{"package old", `package p; import "a/table"`, "[]row", "[]table.Row", ".lost", ".Lost"}, nil},
		"a comment":           {[]string{"return fail", "return fail // of course"}, nil},
		"a removed condition": {[]string{" && !worst.expected", ""}, []int{5}},
		"another result":      {[]string{"return fail", "return pass"}, []int{6}},
		"another text":        {[]string{`!= ""`, `!= "none"`}, []int{8}},
	} {
		isNew := c.newLines([]byte(strings.NewReplacer(edit.pairs...).Replace(oldRule)))
		if got := slices.DeleteFunc([]int{3, 4, 5, 6, 8, 9, 11}, func(line int) bool { return !isNew(line) }); !slices.Equal(got, edit.want) {
			t.Errorf("%s: the lines %v are new, want %v", name, got, edit.want)
		}
	}
}

// Goal: uncommitted and untracked files count as changed, and a deleted file's code is old wherever it is.
func TestChangesOfARepository(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git")
	}
	t.Chdir(t.TempDir())
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range map[string]string{"moved.go": oldRule, "edited.go": "package a", "kept.go": "package b"} {
		must(os.WriteFile(name, []byte(text), 0o644))
	}
	_, err := git("init", "-q")
	must(err)
	_, err = git("add", ".")
	must(err)
	tree, err := git("write-tree") // unlike a commit, a tree needs no author
	must(err)
	must(os.Rename("moved.go", "untracked.go"))
	must(os.WriteFile("edited.go", []byte("package c"), 0o644))
	c, err := readChanges(strings.TrimSpace(string(tree)))
	must(err)
	if diff := cmp.Diff(map[string]bool{"edited.go": true, "untracked.go": true}, c.files); diff != "" || c.newLines([]byte(oldRule))(5) {
		t.Errorf("the moved code is new, or other files have changed: %s", diff)
	}
}
