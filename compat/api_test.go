package compat

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// No importable package of the root module has changed incompatibly.
func TestAPI(t *testing.T) { checkAPI(t, "api", ".") }

// Nor has the package of the k6 module, which xk6 builds import.
func TestAPIOfK6(t *testing.T) { checkAPI(t, "api-k6", "bench/k6") }

func checkAPI(t *testing.T, archive, module string) {
	if *record {
		pack(t, archive, writeStubs(t, released(t, filepath.Join("src", module)), "./..."))
	}
	moduleDir := filepath.Join("..", module)
	api := loadAPI(t, unpack(t, archive), moduleDir)
	today := loadAPI(t, writeStubs(t, moduleDir, slices.Sorted(maps.Keys(api.stubs))...), moduleDir)
	for _, importPath := range slices.Sorted(maps.Keys(api.stubs)) {
		old, err := api.Import(importPath)
		check(t, err)
		now, err := today.Import(importPath)
		check(t, err)
		for _, change := range incompatible(old, now) {
			t.Errorf("%s: %s; keep the released form, if need be as a deprecated forwarder", importPath, change)
		}
	}
}

func incompatible(old, now *types.Package) (messages []string) {
	for _, change := range apidiff.Changes(old, now).Changes {
		if !change.Compatible {
			messages = append(messages, change.Message)
		}
	}
	return messages
}

// A stub keeps everything that apidiff needs to notice a breaking change, and allows additions.
func TestAPIStubsShowBreakingChanges(t *testing.T) {
	const source = `package p
const Max, Ratio = 3, 0.25
type Options struct{ Name string; size int; base }
type base struct{ ID int }
func (*base) Close() {}
type List[T any] struct{ items []T }
func (l *List[T]) Add(T) {}
type Sink interface{ Write(Options) }
func Open(name string, more ...int) *Options { return nil }`
	known := &releasedAPI{current: map[string]*types.Package{}}
	compileAs := func(importPath, text string) *types.Package {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, "p.go", text, 0)
		check(t, err)
		pkg, err := (&types.Config{Importer: known, IgnoreFuncBodies: true}).Check(importPath, fset, []*ast.File{file}, nil)
		check(t, err)
		known.current[importPath] = pkg
		return pkg
	}
	compile := func(text string) *types.Package { return compileAs("p", text) }
	// moved declares the types in an internal package, and everything else as the source does.
	moved := func(text string) *types.Package {
		compileAs("p/internal/q", text)
		rest := regexp.MustCompile(`(?m)^(type|func \().*$`).ReplaceAllString(strings.TrimPrefix(text, "package p"), "")
		face := compile(`package p; import q "p/internal/q"; type (Options = q.Options; List[T any] = q.List[T]; Sink = q.Sink)` + rest)
		return compile(stubOf(face, facesAmong(face)))
	}
	old := compile(stubOf(compile(source), nil))
	if got := incompatible(old, compile(source+"\nfunc Added() {}")); got != nil {
		t.Errorf("an addition is reported: %q", got)
	}
	if got := incompatible(old, moved(source)); got != nil {
		t.Errorf("moving types behind aliases is reported: %q", got)
	}
	for from, to := range map[string]string{
		"= 3": "= 4", "0.25": "0.5", "size int": "size []int", "ID int": "ID int64", "Close": "Stop",
		"Add(T)": "Add(*T)", "Write(Options)": "Write(Options); Flush()", "...int": "[]int",
	} {
		if incompatible(old, compile(strings.Replace(source, from, to, 1))) == nil {
			t.Errorf("changing %q to %q is not reported", from, to)
		}
		if incompatible(old, moved(strings.Replace(source, from, to, 1))) == nil {
			t.Errorf("changing %q to %q behind an alias is not reported", from, to)
		}
	}
}

// unpromised is the package that docs/go-packages.md leaves out of the promise.
const unpromised = "/scenarios/hunt"

// writeStubs writes each importable package as Go declarations into a new directory. Unlike export
// data, they are small and every later version of Go can read them.
func writeStubs(t *testing.T, moduleDir string, patterns ...string) (dir string) {
	var public []*types.Package
	for importPath, pkg := range loadPackages(t, moduleDir, patterns...) {
		if pkg.Name() != "main" && pkg.Scope().Len() > 0 && !isInternal(importPath) && !strings.HasSuffix(importPath, unpromised) {
			public = append(public, pkg)
		}
	}
	dir = t.TempDir()
	faces := facesAmong(public...)
	for _, pkg := range public {
		writeFile(t, filepath.Join(dir, pkg.Path(), "api.go"), []byte(stubOf(pkg, faces)))
	}
	return dir
}

func loadPackages(t *testing.T, dir string, patterns ...string) map[string]*types.Package {
	t.Helper()
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedTypes}, patterns...)
	check(t, err)
	byPath := map[string]*types.Package{}
	for _, pkg := range loaded {
		if len(pkg.Errors) > 0 {
			t.Fatalf("%s is gone or does not compile: %v", pkg.PkgPath, pkg.Errors)
		}
		byPath[pkg.PkgPath] = pkg.Types
	}
	return byPath
}

// releasedAPI type-checks the recorded stubs on demand.
type releasedAPI struct {
	fset    *token.FileSet
	stubs   map[string]*ast.File
	checked map[string]*types.Package
	current map[string]*types.Package // the same packages today, and what the stubs import
}

func loadAPI(t *testing.T, dir, moduleDir string) *releasedAPI {
	api := &releasedAPI{fset: token.NewFileSet(), stubs: map[string]*ast.File{}, checked: map[string]*types.Package{}}
	var needed []string
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		file, err := parser.ParseFile(api.fset, filepath.Join(dir, name), nil, 0)
		check(t, err)
		api.stubs[path.Dir(name)] = file
		needed = append(needed, path.Dir(name))
		for _, spec := range file.Imports {
			imported, err := strconv.Unquote(spec.Path.Value)
			check(t, err)
			needed = append(needed, imported)
		}
		return nil
	}))
	if len(api.stubs) == 0 {
		t.Fatalf("%s has no package", dir)
	}
	slices.Sort(needed)
	api.current = loadPackages(t, moduleDir, slices.Compact(needed)...)
	return api
}

// Import returns a package as it was released, or today's if it belongs to another module.
func (a *releasedAPI) Import(importPath string) (*types.Package, error) {
	stub := a.stubs[importPath]
	if stub == nil {
		return a.current[importPath], nil
	}
	if a.checked[importPath] == nil {
		pkg, err := (&types.Config{Importer: a, IgnoreFuncBodies: true}).Check(importPath, a.fset, []*ast.File{stub}, nil)
		if err != nil {
			return nil, fmt.Errorf("the recorded API of %s: %w", importPath, err)
		}
		a.checked[importPath] = pkg
	}
	return a.checked[importPath], nil
}
