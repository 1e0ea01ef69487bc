package yamltree

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/goccy/go-yaml/lexer"
	"github.com/google/go-cmp/cmp"
)

const dividedSample = `a: 1
b:
  c: { d: 1,
    e: 2, f: 3 }
  # a comment
  g:
  - h: 1
    i: 2
    j: [k, l]
  - m
  "n": |
    o: 1
  p: &q two
    lines
  &r s: *q
  t:
u: >
  v
<<: { w: 1 }
x:
...
`

// anyEmptyColumn ignores that the library places an empty value one column later at the end of its input.
var anyEmptyColumn = cmp.FilterValues(func(a, b *Node) bool { return a != nil && b != nil && a.Kind == Null && b.Kind == Null },
	cmp.Comparer(func(a, b *Node) bool { return a.Line == b.Line }))

// checkDivided expects the same tree whether the mappings of a file are divided or not. The messages of errors may differ.
func checkDivided(t *testing.T, name string, text []byte) {
	whole, wholeErr := new(Source).parse(text, KeysMax)
	for keys := 1; keys <= 3; keys++ {
		divided, err := new(Source).parse(text, keys)
		if (err == nil) != (wholeErr == nil) {
			t.Fatalf("%s in parts of %d keys gives %v, and whole %v", name, keys, err, wholeErr)
		}
		if diff := cmp.Diff(whole, divided, anyEmptyColumn); err == nil && diff != "" {
			t.Fatalf("%s in parts of %d keys:\n%s", name, keys, diff)
		}
	}
}

// Goal: dividing its mappings does not change how a file is read. Method: the shipped scenarios.
func TestDividedFilesReadTheSame(t *testing.T) {
	if parts := divide(lexer.Tokenize(dividedSample), 2); len(parts) != 6 {
		t.Errorf("the sample has %d parts, want 6", len(parts))
	}
	checkDivided(t, "the sample", []byte(dividedSample))
	paths, _ := filepath.Glob("../../../scenarios/*.yaml")
	if len(paths) == 0 {
		t.Fatal("no shipped scenario")
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		checkDivided(t, path, text)
	}
}

// Goal: the key behind an empty list item does not become that item's value.
func TestEmptyItemBeforeAKey(t *testing.T) {
	_, problem := new(Source).Parse([]byte("a:\n  b:\n  - # none\n  c: 1\n"))
	if problem == nil || problem.Line != 3 || !strings.Contains(problem.Error(), "list item is empty") {
		t.Errorf("the problem is %v", problem)
	}
}

func FuzzDivide(f *testing.F) {
	f.Add([]byte(dividedSample))
	f.Add([]byte("a: |\n:"))
	f.Add([]byte("a: 1\nb: &x # empty\nc: *x\n"))
	f.Add([]byte("a: 1\nb:\n  c: 1\n  d: |\ne:\n  f: 1\n  g: > # empty\nh: 1\n"))
	f.Fuzz(func(t *testing.T, text []byte) { checkDivided(t, "the text", text) })
}
