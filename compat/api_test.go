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
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

const module = "github.com/windtunnel/windtunnel"

// No importable package of the root module has changed incompatibly.
func TestAPI(t *testing.T) {
	eachListedReleaseSince(t, firstRelease, func(t *testing.T, r release) { checkAPI(t, r, "api", ".") })
}

// Nor has the package of the k6 module, which xk6 builds import.
func TestAPIOfK6(t *testing.T) {
	eachListedReleaseSince(t, firstRelease, func(t *testing.T, r release) { checkAPI(t, r, "api-k6", "bench/k6") })
}

func checkAPI(t *testing.T, r release, archive, moduleDir string) {
	if r.recording() {
		recordAPI(t, r, archive, released(t, filepath.Join("src", moduleDir)))
	}
	old, today := loadAPI(t, r, archive, filepath.Join("..", moduleDir))
	for _, change := range incompatible(t, old, today) {
		t.Errorf("%s; keep the released form, if need be as a deprecated forwarder", change)
	}
}

func incompatible(t *testing.T, old, today *api) (messages []string) {
	for _, importPath := range slices.Sorted(maps.Keys(old.files)) {
		was, err := old.Import(importPath)
		check(t, err)
		now, err := today.Import(importPath)
		check(t, err)
		for _, change := range apidiff.Changes(was, now).Changes {
			if !change.Compatible {
				messages = append(messages, importPath+": "+change.Message)
			}
		}
	}
	return messages
}

const sampleTypes = `
const Max, Ratio = 3, 0.25
type Options struct{ Name string; size int; base; Inner Inner }
type Inner struct{ Depth int }
type base struct{ ID int }
func (*base) Close() {}
type List[T any] struct{ items []T }
func (l *List[T]) Add(T) {}
type Sink interface{ Write(Options) }
func Open(name string, more ...int) *Options { return nil }`

var breakingEdits = map[string]string{
	"= 3": "= 4", "0.25": "0.5", "size int": "size []int", "ID int": "ID int64", "Close": "Stop", "Name string;": "",
	"Depth": "Level", "Add(T)": "Add(*T)", "Write(Options)": "Write(Options); Flush()", "...int": "[]int",
}

// sampleAPI returns the stub of a package p. Its source may import the package that has the declarations in hidden.
func sampleAPI(t *testing.T, source, hidden string) *api {
	compiled, err := parseAPI(t, map[string]string{"m/p": "package p\n" + source, "m/internal/q": "package q\n" + hidden}).Import("m/p")
	check(t, err)
	stubs := newStubSet("m", map[string]*types.Package{"m/p": compiled}, noPreference)
	return parseAPI(t, map[string]string{"m/p": stubs.stubOf(compiled)})
}

// A stub keeps everything that apidiff needs to notice a breaking change, and allows additions.
func TestAPIStubsShowBreakingChanges(t *testing.T) {
	old := sampleAPI(t, sampleTypes, "")
	if got := incompatible(t, old, sampleAPI(t, sampleTypes+"\nfunc Added() {}", "")); got != nil {
		t.Errorf("an addition is reported: %q", got)
	}
	for from, to := range breakingEdits {
		if incompatible(t, old, sampleAPI(t, strings.Replace(sampleTypes, from, to, 1), "")) == nil {
			t.Errorf("changing %q to %q is not reported", from, to)
		}
	}
}

// Types may move into an internal package behind aliases, also under new names. What they lose there is still noticed,
// whether the release had them in the public package or behind the aliases.
func TestAPIFollowsAliases(t *testing.T) {
	const face = `import "m/internal/q"
const Max, Ratio = q.Max, q.Ratio
type (Options = q.Settings; Inner = q.Inner; List[T any] = q.List[T]; Sink = q.Sink)
var Open = q.Open`
	moved := func(declarations string) *api {
		return sampleAPI(t, face, strings.ReplaceAll(declarations, "Options", "Settings"))
	}
	for _, old := range []*api{sampleAPI(t, sampleTypes, ""), moved(sampleTypes)} {
		if got := incompatible(t, old, moved(sampleTypes)); got != nil {
			t.Errorf("the move is reported: %q", got)
		}
		for from, to := range breakingEdits {
			if incompatible(t, old, moved(strings.Replace(sampleTypes, from, to, 1))) == nil {
				t.Errorf("changing %q to %q behind the aliases is not reported", from, to)
			}
		}
	}
}

// The settings behind a functional option may change, unless the API also hands them to the user.
func TestAPIOfOptions(t *testing.T) {
	const option = "type Option func(*settings)\ntype settings struct{ Size int }\n"
	for source, breaks := range map[string]bool{option: false, option + "func Parse() *settings { return nil }": true} {
		got := incompatible(t, sampleAPI(t, source, ""), sampleAPI(t, strings.Replace(source, "Size", "Bytes", 1), ""))
		if (got != nil) != breaks {
			t.Errorf("renaming Size is reported as %q in:\n%s", got, source)
		}
	}
}

func noPreference(*types.TypeName) bool { return false }

// recordAPI stores each importable package as Go declarations. Unlike export
// data, they are small and every later version of Go can read them.
func recordAPI(t *testing.T, r release, archive, moduleDir string) {
	modulePath, public := loadPackages(t, moduleDir, "./...")
	maps.DeleteFunc(public, func(importPath string, pkg *types.Package) bool {
		return pkg.Name() == "main" || pkg.Scope().Len() == 0 || slices.Contains(strings.Split(importPath, "/"), "internal")
	})
	stubs, dir := newStubSet(modulePath, public, noPreference), t.TempDir()
	for importPath, pkg := range public {
		writeFile(t, filepath.Join(dir, importPath, "api.go"), []byte(stubs.stubOf(pkg)))
	}
	r.pack(t, archive, dir)
}

func loadPackages(t *testing.T, dir string, patterns ...string) (modulePath string, byPath map[string]*types.Package) {
	t.Helper()
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedTypes | packages.NeedModule}, patterns...)
	check(t, err)
	byPath = map[string]*types.Package{}
	for _, pkg := range loaded {
		if len(pkg.Errors) > 0 {
			t.Fatalf("%s is gone or does not compile: %v", pkg.PkgPath, pkg.Errors)
		}
		byPath[pkg.PkgPath] = pkg.Types
		if pkg.Module != nil && pkg.Module.Main {
			modulePath = pkg.Module.Path
		}
	}
	return modulePath, byPath
}

// api type-checks stubs on demand.
type api struct {
	fset    *token.FileSet
	files   map[string]*ast.File // by import path
	checked map[string]*types.Package
	others  map[string]*types.Package // what the stubs import from other modules, as it is today
}

func parseAPI(t *testing.T, sources map[string]string) *api {
	a := &api{fset: token.NewFileSet(), files: map[string]*ast.File{}, checked: map[string]*types.Package{}}
	for importPath, source := range sources {
		file, err := parser.ParseFile(a.fset, importPath, source, 0)
		check(t, err)
		a.files[importPath] = file
	}
	return a
}

// loadAPI returns the stubs of a release, and those of the same packages today.
func loadAPI(t *testing.T, r release, archive, moduleDir string) (old, today *api) {
	old = parseAPI(t, readStubs(t, r.unpack(t, archive)))
	modulePath, loaded := loadPackages(t, moduleDir, old.importPaths()...)
	public := maps.Clone(loaded)
	maps.DeleteFunc(public, func(importPath string, _ *types.Package) bool { return old.files[importPath] == nil })
	old.others = loaded
	stubs := newStubSet(modulePath, public, func(alias *types.TypeName) bool {
		pkg, err := old.Import(alias.Pkg().Path())
		check(t, err)
		was, _ := pkg.Scope().Lookup(alias.Name()).(*types.TypeName)
		return was != nil && !was.IsAlias()
	})
	sources := map[string]string{}
	for importPath, pkg := range public {
		sources[importPath] = stubs.stubOf(pkg)
	}
	today = parseAPI(t, sources)
	today.others = stubs.imported
	return old, today
}

func readStubs(t *testing.T, dir string) map[string]string {
	sources := map[string]string{}
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		sources[path.Dir(name)] = string(text)
		return err
	}))
	if len(sources) == 0 {
		t.Fatal("the recorded API has no package")
	}
	return sources
}

// importPaths lists the stubs and what they import.
func (a *api) importPaths() []string {
	paths := slices.Collect(maps.Keys(a.files))
	for _, file := range a.files {
		for _, spec := range file.Imports {
			paths = append(paths, strings.Trim(spec.Path.Value, `"`))
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// Import returns the package of a stub, or today's package of another module.
func (a *api) Import(importPath string) (*types.Package, error) {
	file := a.files[importPath]
	if file == nil {
		return a.others[importPath], nil
	}
	pkg, seen := a.checked[importPath]
	switch {
	case pkg != nil:
		return pkg, nil
	case seen:
		return nil, fmt.Errorf("the stub of %s imports itself: alias an internal type in the lowest package that uses it", importPath)
	}
	a.checked[importPath] = nil
	pkg, err := (&types.Config{Importer: a, IgnoreFuncBodies: true}).Check(importPath, a.fset, []*ast.File{file}, nil)
	if err != nil {
		return nil, fmt.Errorf("the stub of %s: %w", importPath, err)
	}
	a.checked[importPath] = pkg
	return pkg, nil
}
