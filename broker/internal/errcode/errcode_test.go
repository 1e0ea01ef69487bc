package errcode

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
)

// Every constant has the number that the Kafka protocol gives to its name.
func TestEveryCodeIsKafkas(t *testing.T) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "errcode.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	pkg, err := new(types.Config).Check("errcode", fset, []*ast.File{file}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range pkg.Scope().Names() {
		code, _ := constant.Int64Val(pkg.Scope().Lookup(name).(*types.Const).Val())
		want := "NONE"
		if e := kerr.TypedErrorForCode(int16(code)); e != nil {
			want = e.Message
		}
		if !strings.EqualFold(name, strings.ReplaceAll(want, "_", "")) {
			t.Errorf("%s = %d, but Kafka's error %d is %s", name, code, code, want)
		}
	}
}
