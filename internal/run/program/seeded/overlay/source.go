package overlay

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// library is the source of a toolchain's standard library, of which it reads only the packages that are edited.
type library struct {
	dir      string
	packages map[string][]*sourceFile
}

// sourceFile is a file of the standard library with the changes that are planned for it.
type sourceFile struct {
	path    string // below the library's directory
	text    string
	syntax  *ast.File
	changes []change
}

// change replaces a range of bytes, which may be empty.
type change struct {
	from, to int
	code     string
}

// editLibrary returns the new text of each edited file, by the file's path below dir.
func editLibrary(dir string, edits []edit) (map[string]string, error) {
	l := library{dir: dir, packages: map[string][]*sourceFile{}}
	for _, e := range edits {
		if err := l.plan(e); err != nil {
			return nil, err
		}
	}
	edited := map[string]string{}
	for _, files := range l.packages {
		for _, f := range files {
			if len(f.changes) > 0 {
				edited[f.path] = f.changedText()
			}
		}
	}
	return edited, nil
}

func (l *library) plan(e edit) error {
	var files []*sourceFile
	for name := range strings.FieldsSeq(e.in) {
		if err := l.load(name); err != nil {
			return err
		}
		files = append(files, l.packages[name]...)
	}
	places, planAt := strings.Fields(e.atStartOf), (*sourceFile).planAtStart
	if e.asFieldOf != "" {
		places, planAt = []string{e.asFieldOf}, (*sourceFile).planField
	} else if e.insteadOf != "" {
		places, planAt = []string{e.insteadOf}, (*sourceFile).planReplacement
	}
	for _, place := range places {
		found := 0
		for _, f := range files {
			changes := planAt(f, place, e.code)
			f.changes = append(f.changes, changes...)
			found += len(changes)
		}
		if found == 0 {
			return fmt.Errorf("its package %s has no %q", e.in, place)
		}
	}
	return nil
}

// load parses the files of a package that are built for this machine.
func (l *library) load(name string) error {
	if l.packages[name] != nil {
		return nil
	}
	entries, err := os.ReadDir(filepath.Join(l.dir, name))
	if err != nil {
		return err
	}
	for _, entry := range entries {
		isSource := strings.HasSuffix(entry.Name(), ".go") && !strings.HasSuffix(entry.Name(), "_test.go")
		isBuilt, _ := build.Default.MatchFile(filepath.Join(l.dir, name), entry.Name()) // false for a file that cannot be read
		if !isSource || !isBuilt {
			continue
		}
		path := filepath.Join(name, entry.Name())
		text, err := os.ReadFile(filepath.Join(l.dir, path))
		if err != nil {
			return err
		}
		// A newer Go may have syntax that this parser lacks. The rest of such a file is still parsed.
		syntax, _ := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		l.packages[name] = append(l.packages[name], &sourceFile{path: path, text: string(text), syntax: syntax})
	}
	return nil
}

func (f *sourceFile) insertion(at token.Pos, code string) change {
	offset := int(at - f.syntax.FileStart)
	return change{offset, offset, code}
}

func (f *sourceFile) planAtStart(name, code string) (changes []change) {
	for _, declaration := range f.syntax.Decls {
		function, isFunction := declaration.(*ast.FuncDecl)
		if isFunction && function.Body != nil && qualifiedName(function) == name {
			changes = append(changes, f.insertion(function.Body.Lbrace+1, " "+withNames(code, function)+";"))
		}
	}
	return changes
}

// qualifiedName is NAME for a function, and TYPE.NAME for a method.
func qualifiedName(function *ast.FuncDecl) string {
	if function.Recv == nil {
		return function.Name.Name
	}
	receiver := function.Recv.List[0].Type
	if pointer, isPointer := receiver.(*ast.StarExpr); isPointer {
		receiver = pointer.X
	}
	return fmt.Sprint(receiver) + "." + function.Name.Name
}

// withNames puts the names of a function and of its parameters into the code of an edit.
func withNames(code string, function *ast.FuncDecl) string {
	pairs := []string{"FUNC", function.Name.Name}
	if function.Recv != nil && len(function.Recv.List[0].Names) > 0 {
		pairs = append(pairs, "$0", function.Recv.List[0].Names[0].Name)
	}
	var parameters []string
	for _, field := range function.Type.Params.List {
		for _, name := range field.Names {
			parameters = append(parameters, name.Name)
			pairs = append(pairs, "$"+strconv.Itoa(len(parameters)), name.Name)
		}
	}
	return strings.NewReplacer(append(pairs, "ARGS", strings.Join(parameters, ", "))...).Replace(code)
}

// planField adds the last field of a struct, because assembly code knows the offsets of the first fields.
func (f *sourceFile) planField(name, code string) (changes []change) {
	for node := range ast.Preorder(f.syntax) {
		declared, isType := node.(*ast.TypeSpec)
		if !isType || declared.Name.Name != name {
			continue
		}
		if structure, isStruct := declared.Type.(*ast.StructType); isStruct {
			changes = append(changes, f.insertion(structure.Fields.Closing, code))
		}
	}
	return changes
}

func (f *sourceFile) planReplacement(old, code string) (changes []change) {
	end := 0
	for part := range strings.SplitAfterSeq(f.text, old) {
		end += len(part)
		if strings.HasSuffix(part, old) {
			changes = append(changes, change{end - len(old), end, code})
		}
	}
	return changes
}

func (f *sourceFile) changedText() string {
	changes := f.changes
	for _, imported := range imports {
		if slices.ContainsFunc(f.changes, func(c change) bool { return strings.Contains(c.code, imported.name+".") }) {
			changes = append(changes, f.insertion(f.syntax.Name.End(), fmt.Sprintf("; import %s %q", imported.name, imported.path)))
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(b.from, a.from) })
	text := f.text
	for _, c := range changes {
		text = text[:c.from] + c.code + text[c.to:]
	}
	return text
}
