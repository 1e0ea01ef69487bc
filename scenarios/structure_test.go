package scenarios

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

// Goal: a struct under scenarios/ has one job. Only Event, which has the keys of every verb, has more than 25 fields.
func TestStructsStaySmall(t *testing.T) {
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if spec, ok := n.(*ast.TypeSpec); ok && file.Name.Name+"."+spec.Name.Name != "scenarios.Event" {
				if s, ok := spec.Type.(*ast.StructType); ok && s.Fields.NumFields() > 25 {
					t.Errorf("%s: %s has %d fields; split it", path, spec.Name.Name, s.Fields.NumFields())
				}
			}
			return true
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
