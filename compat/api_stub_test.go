package compat

import (
	"fmt"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// stub prints a package's exported declarations, and the unexported types that they mention.
type stub struct {
	pkg     *types.Package
	imports map[string]string // local name by import path
	faces   faces
}

// faces maps an internal package to the public package that exports its types through aliases. Such a type is the same
// to a user wherever it is declared, but apidiff cannot follow it into another package. So a stub declares it in the face.
type faces map[*types.Package]*types.Package

func facesAmong(public ...*types.Package) faces {
	found := faces{}
	for _, pkg := range public {
		for _, name := range pkg.Scope().Names() {
			if moved := movedType(pkg.Scope().Lookup(name)); moved != nil {
				found[moved.Pkg()] = pkg
			}
		}
	}
	return found
}

// movedType returns the type of the same name in an internal package for which object is an alias, or nil.
func movedType(object types.Object) *types.TypeName {
	alias, isType := object.(*types.TypeName)
	named, isNamed := types.Unalias(object.Type()).(*types.Named)
	if isType && isNamed && alias.IsAlias() && named.Obj().Name() == alias.Name() && isInternal(named.Obj().Pkg().Path()) {
		return named.Obj()
	}
	return nil
}

func isInternal(importPath string) bool {
	return slices.Contains(strings.Split(importPath, "/"), "internal")
}

var identifier = regexp.MustCompile(`\w+`)

func stubOf(pkg *types.Package, faces faces) string {
	s := stub{pkg: pkg, imports: map[string]string{}, faces: faces}
	declarations := map[string]string{}
	var add func(types.Object)
	add = func(object types.Object) {
		if declarations[object.Name()] != "" {
			return
		}
		text := s.declaration(object)
		declarations[object.Name()] = text
		for _, word := range identifier.FindAllString(text, -1) {
			if mentioned := s.lookupType(word); mentioned != nil {
				add(mentioned)
			}
		}
	}
	for _, name := range pkg.Scope().Names() {
		if object := pkg.Scope().Lookup(name); object.Exported() {
			add(object)
		}
	}
	lines := []string{"package " + pkg.Name()}
	for _, path := range slices.Sorted(maps.Keys(s.imports)) {
		lines = append(lines, fmt.Sprintf("import %s %q", s.imports[path], path))
	}
	for _, name := range slices.Sorted(maps.Keys(declarations)) {
		lines = append(lines, declarations[name])
	}
	return strings.Join(lines, "\n") + "\n"
}

// lookupType finds a type of the package, or an unexported one of a package whose face it is.
// An exported type without an alias stays undeclared, which fails: users could not name it.
func (s stub) lookupType(name string) *types.TypeName {
	found, _ := s.pkg.Scope().Lookup(name).(*types.TypeName)
	for internal, face := range s.faces {
		if found == nil && face == s.pkg && !token.IsExported(name) {
			found, _ = internal.Scope().Lookup(name).(*types.TypeName)
		}
	}
	return found
}

// qualify numbers the imports, since two may have the same name.
func (s stub) qualify(pkg *types.Package) string {
	if face := s.faces[pkg]; face != nil {
		pkg = face
	}
	if pkg == s.pkg {
		return ""
	}
	if s.imports[pkg.Path()] == "" {
		s.imports[pkg.Path()] = fmt.Sprintf("%s_%d", pkg.Name(), len(s.imports))
	}
	return s.imports[pkg.Path()]
}

func (s stub) typeText(t types.Type) string { return types.TypeString(t, s.qualify) }

func (s stub) declaration(object types.Object) string {
	switch object := object.(type) {
	case *types.Const:
		value, typeName := object.Val().ExactString(), s.typeText(object.Type())
		if object.Val().Kind() == constant.Float {
			value = fmt.Sprintf("%s.0/%s", constant.Num(object.Val()), constant.Denom(object.Val()))
		}
		if strings.HasPrefix(typeName, "untyped ") {
			typeName = ""
		}
		return fmt.Sprintf("const %s %s = %s", object.Name(), typeName, value)
	case *types.Func:
		return types.ObjectString(object, s.qualify) + " {}"
	case *types.TypeName:
		if moved := movedType(object); moved != nil {
			object = moved
		}
		if object.IsAlias() {
			return fmt.Sprintf("type %s = %s", object.Name(), s.typeText(types.Unalias(object.Type())))
		}
		return s.namedType(object.Type().(*types.Named))
	}
	return types.ObjectString(object, s.qualify)
}

func (s stub) namedType(named *types.Named) string {
	underlying := named.Underlying()
	if fields, ok := underlying.(*types.Struct); ok {
		underlying = hideFields(fields)
	}
	text := fmt.Sprintf("type %s %s", s.typeText(named), s.typeText(underlying))
	for method := range named.Methods() {
		if method.Exported() || s.isInInterface(method) {
			signature := strings.TrimPrefix(s.typeText(method.Signature()), "func")
			text += fmt.Sprintf("\nfunc (%s) %s%s {}", s.typeText(method.Signature().Recv().Type()), method.Name(), signature)
		}
	}
	return text
}

// isInInterface reports whether a method may help its type to satisfy an interface of the package.
func (s stub) isInInterface(method *types.Func) bool {
	return slices.ContainsFunc(s.pkg.Scope().Names(), func(name string) bool {
		t := s.pkg.Scope().Lookup(name).Type()
		return types.IsInterface(t) && types.NewMethodSet(t).Lookup(s.pkg, method.Name()) != nil
	})
}

// hideFields drops unexported fields, keeping only whether they allow ==.
func hideFields(of *types.Struct) *types.Struct {
	var fields []*types.Var
	var tags []string
	for i := range of.NumFields() {
		if field := of.Field(i); field.Exported() || field.Embedded() {
			fields, tags = append(fields, field), append(tags, of.Tag(i))
		}
	}
	if !types.Comparable(of) && len(fields) < of.NumFields() {
		fields = append(fields, types.NewField(0, nil, "_", types.NewSlice(types.Typ[types.Byte]), false))
	}
	return types.NewStruct(fields, tags)
}
