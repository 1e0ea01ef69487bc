package doctest

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
)

var repository = os.DirFS("../../..")

// skippedDirectories hold no pages: fixtures, and what commands write into a clone.
var skippedDirectories = []string{".git", "testdata", "bin", "data", "dist", "results", "target", "node_modules", ".venv"}

// fragments are included in generated pages under docs/, where their links are checked.
var fragments = []string{
	"cmd/brokerctl/internal/cli/walkthrough.md",
	"internal/dev/calibrate/method.md",
	"internal/scenario/spec/reference_intro.md",
}

// page is what the tests need of one Markdown file.
type page struct {
	anchors   map[string]bool
	links     []string
	codeSpans []string
	goBlocks  []string
}

// htmlAnchor keeps the address of a heading that is gone.
var htmlAnchor = regexp.MustCompile(`<a id="([\w-]+)"></a>`)

// listFiles returns the paths of all files with a suffix.
func listFiles(t *testing.T, files fs.FS, suffix string) (paths []string) {
	t.Helper()
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(skippedDirectories, path.Base(name)):
			return fs.SkipDir
		case !entry.IsDir() && strings.HasSuffix(name, suffix):
			paths = append(paths, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

func readFile(t *testing.T, files fs.FS, name string) []byte {
	t.Helper()
	content, err := fs.ReadFile(files, name)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func readPages(t *testing.T, files fs.FS) map[string]*page {
	t.Helper()
	pages := map[string]*page{}
	for _, name := range listFiles(t, files, ".md") {
		if !slices.Contains(fragments, name) {
			pages[name] = parsePage(readFile(t, files, name))
		}
	}
	return pages
}

func parsePage(source []byte) *page {
	p := &page{anchors: map[string]bool{}}
	document := goldmark.New(goldmark.WithExtensions(extension.Table)).Parser().Parse(text.NewReader(source))
	for _, match := range htmlAnchor.FindAllSubmatch(source, -1) {
		p.anchors[string(match[1])] = true
	}
	var visit func(ast.Node)
	visit = func(node ast.Node) {
		switch n := node.(type) {
		case *ast.Heading:
			p.addAnchor(plainText(n, source))
		case *ast.Link:
			p.links = append(p.links, string(n.Destination))
		case *ast.Image:
			p.links = append(p.links, string(n.Destination))
		case *ast.CodeSpan:
			p.codeSpans = append(p.codeSpans, plainText(n, source))
		case *ast.FencedCodeBlock:
			if string(n.Language(source)) == "go" {
				p.goBlocks = append(p.goBlocks, string(n.Lines().Value(source)))
			}
		}
		for child := node.FirstChild(); child != nil; child = child.NextSibling() {
			visit(child)
		}
	}
	visit(document)
	return p
}

func plainText(node ast.Node, source []byte) (out string) {
	if leaf, ok := node.(*ast.Text); ok {
		return string(leaf.Value(source))
	}
	for child := node.FirstChild(); child != nil; child = child.NextSibling() {
		out += plainText(child, source)
	}
	return out
}

// addAnchor derives a heading's anchor as GitHub does: lower case, spaces become hyphens, other punctuation is dropped,
// and a repeated heading gets a number.
func (p *page) addAnchor(heading string) {
	base := strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-', r == '_', unicode.IsLetter(r), unicode.IsDigit(r):
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
	anchor := base
	for n := 1; p.anchors[anchor]; n++ {
		anchor = fmt.Sprintf("%s-%d", base, n)
	}
	p.anchors[anchor] = true
}
