package fileio

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

// Goal: a directory is an output only if a tool that writes to that name is beside it, or has left its files in it.
func TestIsBuildOutput(t *testing.T) {
	for _, c := range []struct {
		dir, file string
		want      bool
	}{
		{"target", "pom.xml", true},
		{"target", "target/classes/a.properties", true},
		{"build", "build.gradle.kts", true},
		{"build", "build/resources/main/a.properties", true},
		{".idea", "main.tf", true},
		{".pytest_cache", "a.py", true},
		{".argocd", "main.tf", false},
		{"build", "package.json", false},
		{"build", "build/bdist.linux-x86_64/a.py", true},
		{"build", "pyproject.toml", false},
		{"build", "go.mod", false},
		{"build", "pom.xml", false},
		{"target", "source/a.properties", false},
		{"dist", "dist/package.json", false},
		{"deploy", "package.json", false},
	} {
		root := t.TempDir()
		if err := os.CopyFS(root, fstest.MapFS{c.file: {}, c.dir + "/kafka.yaml": {}}); err != nil {
			t.Fatal(err)
		}
		if got := IsBuildOutput(filepath.Join(root, c.dir)); got != c.want {
			t.Errorf("%s with %s: got %t", c.dir, c.file, got)
		}
	}
}

// Goal: the repository's .gitignore marks an output, but no other directory of that name, and no directory with an ordinary name.
func TestIgnored(t *testing.T) {
	for _, c := range []struct {
		dir, lines string
		want       bool
	}{
		{"web/dist", "*.log\r\ndist/\r\n", true},
		{"web/dist", "**/dist", true},
		{"web/dist", "web/dist", true},
		{"web/dist", "/web/dist/", true},
		{"web/dist", "dist\n!other", true},
		{".state", ".state", true},
		{"web/dist", "/dist", false},
		{"web/dist", "# dist", false},
		{"web/dist", "dist\n!web/dist/", false},
		{"web/dist", "dist/bundle.js", false},
		{"web/dist", "", false},
		{"rendered", "rendered", false},
	} {
		root := t.TempDir()
		files := fstest.MapFS{
			".gitignore": {Data: []byte("dist")}, // outside the repository
			"shop/.git":  {}, "shop/.gitignore": {Data: []byte(c.lines)}, "shop/" + c.dir + "/kafka.yaml": {},
		}
		if err := os.CopyFS(root, files); err != nil {
			t.Fatal(err)
		}
		if got := IsBuildOutput(filepath.Join(root, "shop", c.dir)); got != c.want {
			t.Errorf("%s with %q: got %t", c.dir, c.lines, got)
		}
	}
}
