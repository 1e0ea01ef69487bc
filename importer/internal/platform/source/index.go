package source

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/syntax/program"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// index finds the definition of a name among the programs of a tree. It parses a file only when that is needed.
type index struct {
	set   *userfile.Set
	files []userfile.File
	// holders has the files that have a word.
	holders map[word][]*program.File
	findings
}

type word struct {
	text     string
	language program.Language
}

func newIndex(set *userfile.Set, files []userfile.File) *index {
	return &index{set: set, files: files, holders: map[word][]*program.File{}}
}

type parsed struct {
	file *program.File
	err  error
}

func (x *index) parse(f userfile.File) parsed {
	return userfile.Derive(x.set, f, func() parsed {
		file, err := program.Parse(f.Name, f.Text)
		return parsed{file, err}
	})
}

// family is equal for languages that can call each other.
func family(l program.Language) program.Language {
	if l == program.Kotlin {
		return program.Java
	}
	return l
}

// holdersMax bounds the files that are parsed for one name.
const holdersMax = 200

// holding returns the files of a language that have a name.
func (x *index) holding(name string, language program.Language) []*program.File {
	key := word{name, family(language)}
	if known, isKnown := x.holders[key]; isKnown {
		return known
	}
	var found []*program.File
	for _, f := range x.files {
		if family(program.LanguageOf(f.Name)) == key.language && len(found) < holdersMax && strings.Contains(f.Text, name) {
			if file := x.parse(f).file; file != nil && len(file.Find(name)) > 0 {
				found = append(found, file)
			}
		}
	}
	x.holders[key] = found
	return found
}

func folded(name string) string {
	return strings.ToLower(strings.NewReplacer("_", "", "-", "", ".", "").Replace(name))
}

// isCalled reports whether a name is that of a file, of its package or of one of its classes.
func isCalled(f *program.File, name string) bool {
	isClass := func(i int) bool { return f.Is(i-1, "class", "object", "interface", "enum") }
	return folded(userfile.BaseName(f.Name)) == folded(name) || folded(filepath.Base(filepath.Dir(f.Name))) == folded(name) ||
		slices.ContainsFunc(f.Find(name), isClass)
}

// canSee reports whether a file can mean something of another file with a path such as Constants.ACKS.
// A qualifier that is an object counts only for a method, and only if the file names that object's class.
func canSee(from, to *program.File, path program.Chain, isMethod bool) bool {
	isBeside := filepath.Dir(from.Name) == filepath.Dir(to.Name)
	namesClass := len(from.Find(userfile.BaseName(to.Name))) > 0
	imported, isImported := from.Imports[path[0].Name]
	isOfModule := slices.ContainsFunc(strings.FieldsFunc(imported, func(r rune) bool { return r == '.' || r == '/' }),
		func(part string) bool {
			return strings.Contains(folded(userfile.BaseName(to.Name)), folded(part)) || isCalled(to, part)
		})
	if len(path) == 1 || slices.Contains([]string{"this", "self", "super"}, path[0].Name) && len(path) == 2 {
		isOfModule = isOfModule || from.Language == program.Kotlin && strings.Contains(imported, filepath.Base(filepath.Dir(to.Name))+".")
		sharesPackage := from.Language == program.Go || from.Language == program.Kotlin
		return isImported && isOfModule || sharesPackage && isBeside || family(from.Language) == program.Java && namesClass
	}
	knowsType := namesClass || from.Language == program.Go && isBeside
	return isCalled(to, path[len(path)-2].Name) || isImported && isOfModule || isMethod && knowsType
}

// nearest returns the candidate whose file shares the most of its path with another file, unless two do.
func nearest[T any](from *program.File, candidates []T, fileOf func(T) *program.File) (best T, found bool) {
	most := -1
	for _, candidate := range candidates {
		if shared := userfile.SharedDepth(from.Name, fileOf(candidate).Name); shared >= most {
			best, found, most = candidate, shared > most, shared
		}
	}
	return best, found
}

// variable returns the variable that a path names, in its own file or in another.
func (x *index) variable(f *program.File, path program.Chain) program.Variable {
	v := f.Lookup(path)
	if v.IsParameter || v.IsLocal || len(v.Assignments()) > 0 {
		return v
	}
	var candidates []program.Variable
	for _, other := range x.holding(path.Last().Name, f.Language) {
		exported := other.Exported(path.Last().Name)
		if len(exported.Assignments()) == 0 || !canSee(f, other, path, false) {
			continue
		}
		// In Python, the attribute of an object is often only the default of a setting.
		isOfObject := other.Language == program.Python && other.At(exported.Assignments()[0].Path.From).Parent >= 0 &&
			len(path) > 1 && !isCapitalized(path[len(path)-2].Name)
		if !isOfObject {
			candidates = append(candidates, exported)
		}
	}
	if best, found := nearest(f, candidates, func(v program.Variable) *program.File { return v.Mentions[0].Path.File }); found {
		best.Mentions = append(slices.Clone(best.Mentions), v.Mentions...)
		return best
	}
	return v
}

func isCapitalized(name string) bool { return name != "" && 'A' <= name[0] && name[0] <= 'Z' }

// constant returns the value of a variable that nothing changes, or of an entry in the literal of such a variable.
func (x *index) constant(f *program.File, path program.Chain) (value program.Expr, v program.Variable) {
	v = x.variable(f, path)
	if assignments := v.Assignments(); len(assignments) == 1 && !v.IsParameter && isFixed(v) {
		return assignments[0].Value, v
	}
	if len(path) == 1 || f.Language != program.JavaScript || len(v.Assignments()) > 0 {
		return program.Expr{}, v
	}
	object, _ := x.constant(f, path[:len(path)-1])
	for _, item := range object.Bare().Chain().Last().Body.Items() {
		if key, member, isPair := item.Cut(":"); isPair && key.Is(path.Last().Name) {
			value = member
		} else if item.Begins("...") {
			value = program.Expr{}
		}
	}
	return value, program.Variable{}
}

// isFixed is false for a field that a framework can set, and for a variable whose address is taken.
func isFixed(v program.Variable) bool {
	definition := v.Assignments()[0].Path
	f := definition.File
	head := program.Expr{File: f, From: f.StatementOf(definition.From).From, To: definition.From}
	_, _, isFinal := head.Cut("final", "val", "const", "readonly")
	_, _, isAnnotated := head.Cut("Value", "ConfigProperty", "Parameter", "Option")
	needsWord := !v.IsLocal && (family(f.Language) == program.Java || f.Language == program.CSharp)
	isInInterface := len(f.Find("interface")) > 0 && len(f.Find("class")) == 0
	hasAddress := slices.ContainsFunc(v.Mentions, func(m program.Mention) bool { return m.Path.File.Is(m.Path.From-1, "&") })
	return (isFinal || !needsWord || isInInterface) && !isAnnotated && !hasAddress
}

// function returns the function that a call names, or nil.
func (x *index) function(f *program.File, call program.Chain) *program.Function {
	last := call.Last()
	named := func(in *program.File) []*program.Function {
		all := lists.Filter(in.Functions, func(fn *program.Function) bool { return fn.Name == last.Name })
		if len(all) > 1 {
			return lists.Filter(all, func(fn *program.Function) bool { return len(fn.Parameters) == len(last.Args.Items()) })
		}
		return all
	}
	isOwn := len(call) == 1 || len(call) == 2 && (f.Language == program.Go && f.Imports[call[0].Name] == "" ||
		slices.Contains([]string{"this", "self", "cls"}, call[0].Name) || isCalled(f, call[0].Name))
	candidates := named(f)
	if !isOwn || len(candidates) == 0 {
		candidates = nil
		for _, other := range x.holding(last.Name, f.Language) {
			if other != f && canSee(f, other, call, true) {
				candidates = append(candidates, named(other)...)
			}
		}
	}
	if best, found := nearest(f, candidates, func(fn *program.Function) *program.File { return fn.Body.File }); found {
		return best
	}
	return nil
}
