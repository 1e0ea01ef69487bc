package yamltree

import (
	"slices"
	"strings"
	"testing"
)

func parse(t *testing.T, text []byte) *Node {
	t.Helper()
	var s Source
	root, err := s.Parse(text)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return root
}

// Goal: each wish of a Layout shows in the text, and none changes what is read back.
func TestLayout(t *testing.T) {
	shared := Map().Add("retention.ms", Text("1000"))
	shared.Layout = &Layout{Anchor: "short", Flow: true}
	names := Words(slices.Repeat([]string{"a-rather-long-name"}, 8))
	names.Layout = &Layout{Flow: true, Above: []string{"All of them."}}
	count := &Node{Text: "3", Layout: &Layout{Beside: "measured"}}
	inner := Map().Add("count", count).Add("names", names).Add("first", shared).Add("second", shared)
	inner.Layout = &Layout{Block: true}
	root := Map().Add("name", Text("two words")).Add("inner", inner)
	root.Layout = &Layout{Above: []string{"Title.", "", "- " + strings.Repeat("note ", 25)}}
	const want = `# Title.
#
# - note note note note note note note note note note note note note note note note note note note note note note note
#   note note

name: "two words"

inner:
  count: 3 # measured
  # All of them.
  names: [a-rather-long-name, a-rather-long-name, a-rather-long-name, a-rather-long-name, a-rather-long-name,
    a-rather-long-name, a-rather-long-name, a-rather-long-name]
  first: &short { retention.ms: 1000 }
  second: *short
`
	text := Print(root)
	if string(text) != want {
		t.Errorf("got\n%s", text)
	}
	got := parse(t, text).Get("inner")
	if Inline(got.Get("second")) != "{ retention.ms: 1000 }" || len(got.Get("names").Values) != 8 || got.Get("count").Text != "3" {
		t.Errorf("read back as %s", Inline(got))
	}
}

// Goal: any text survives as a key and as a value, and a list of any length stays within the limit of a line.
func TestPrintedTextIsReadBack(t *testing.T) {
	texts := []string{"null", "NULL", "~", "-1", "a: [b] #\"c\"", "two\nlines", "tab\t", "\x01\x7f", "é\u202eb", "*alias", `back\slash`, "{1..3}"}
	long := slices.Repeat([]string{"name"}, LineBytesMax)
	root := Map().Add("long", Words(long))
	for _, text := range texts {
		root.Add(text, Text(text))
	}
	got := parse(t, Print(root))
	for _, text := range texts {
		if value := got.Get(text); value == nil || value.Text != text {
			t.Errorf("%q is read back as %+v", text, value)
		}
	}
	if n := len(got.Get("long").Values); n != len(long) {
		t.Errorf("%d of %d entries", n, len(long))
	}
}
