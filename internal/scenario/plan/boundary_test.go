package plan_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

const repository = "../../.."

// walkSource visits every node of the Go files that are not tests, with its file's path from the root of the repository.
func walkSource(t *testing.T, visit func(file string, n ast.Node) (problem string)) {
	files := token.NewFileSet()
	for _, root := range []string{"scenarios", "importer", "advisor", "cmd", "reports", "internal", "bench/internal"} {
		err := fs.WalkDir(os.DirFS(repository), root, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
				return err
			}
			file, err := parser.ParseFile(files, filepath.Join(repository, name), nil, parser.SkipObjectResolution)
			if err != nil || file.Name.Name == "historytest" { // which writes plans for tests
				return err
			}
			for n := range ast.Preorder(file) {
				if problem := visit(name, n); problem != "" {
					t.Errorf("%s:%d: %s", name, files.Position(n.Pos()).Line, problem)
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// holdsName reports whether an expression is the name of an entry's verb or executor.
func holdsName(e ast.Expr) bool {
	if call, ok := e.(*ast.CallExpr); ok {
		e = call.Fun
	}
	selector, ok := e.(*ast.SelectorExpr)
	return ok && slices.Contains([]string{"Fault", "Operator", "Verb", "Executor"}, selector.Sel.Name)
}

// spellsName reports whether an expression has the name of a verb or an executor as a constant.
func spellsName(e ast.Expr) (spells bool) {
	names := slices.Concat(spec.Verbs(), spec.Executors())
	for n := range ast.Preorder(e) {
		switch n := n.(type) {
		case *ast.BasicLit:
			spells = spells || n.Kind == token.STRING && slices.Contains(names, n.Value[1:len(n.Value)-1])
		case *ast.Ident:
			spells = spells || n.Name == "ExecutorReplay"
		}
	}
	return spells
}

// comparesName reports whether a node decides by the name of a verb or an executor.
func comparesName(n ast.Node) bool {
	var operands []ast.Expr
	switch n := n.(type) {
	case *ast.SwitchStmt:
		return n.Tag != nil && holdsName(n.Tag)
	case *ast.IndexExpr:
		return holdsName(n.Index)
	case *ast.BinaryExpr:
		operands = []ast.Expr{n.X, n.Y}
	case *ast.CallExpr:
		operands = n.Args
	}
	return slices.ContainsFunc(operands, holdsName) && slices.ContainsFunc(operands, spellsName)
}

// Goal: only the files of the verbs and the executors decide by their names.
func TestNamesAreComparedOnlyAtHome(t *testing.T) {
	for source, want := range map[string]bool{
		`e.Fault == "kill"`: true, `"replay" != p.Executor`: true, `table[e.Verb()]`: true, `func() { switch e.Verb() {} }`: true,
		`slices.Contains([]string{"restart"}, e.Operator)`: true, `e.Fault != ""`: false,
	} {
		e, err := parser.ParseExpr(source)
		if err != nil || slices.ContainsFunc(slices.Collect(ast.Preorder(e)), comparesName) != want {
			t.Errorf("%s: the search must give %t: %v", source, want, err)
		}
	}
	home := regexp.MustCompile(`^internal/scenario/spec/(verb|executor)(_\w+)?\.go$`)
	walkSource(t, func(file string, n ast.Node) string {
		if comparesName(n) && !home.MatchString(file) {
			return "test a spec.Trait or the type of the keys, not a name"
		}
		return ""
	})
}

// Goal: the code of a run reads the plan of its own cluster. It names no Scenario, no Event of the file and no list of
// clusters, and works out nothing that the plan has.
func TestOnlyThePlanReadsAScenario(t *testing.T) {
	// These make, import, change or choose scenarios.
	above := regexp.MustCompile(`^internal/(scenario/(spec|plan)/|run/real/shorten/|run/simulated/live/settings|search/(hunt|swarm|soak)/|` +
		`run/real/deployment/(fit|rehearsal)\.go|search/explore/cluster_events|dev/(calibrate|campaign/|harness/|published/|scrape/))`)
	// These join the clusters of a run.
	joins := regexp.MustCompile(`/(crosscluster/tracker|verdict/clusters|simcluster/joint)\.go$`)
	walkSource(t, func(file string, n ast.Node) string {
		selector, ok := n.(*ast.SelectorExpr)
		if !ok || !strings.HasPrefix(file, "internal/") || above.MatchString(file) {
			return ""
		}
		owner := selector.X
		if inner, ok := owner.(*ast.SelectorExpr); ok {
			owner = inner.Sel
		}
		switch name := fmt.Sprintf("%v.%v", owner, selector.Sel); name {
		case "scenarios.Scenario", "spec.Scenario", "scenarios.Event", "spec.Event", "plan.Plan", "Plan.Machine", "Plan.ClientZone":
			if name != "plan.Plan" || !joins.MatchString(file) {
				return "read the plan instead of " + name
			}
		}
		return ""
	})
}
