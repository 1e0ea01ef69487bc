package main

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// sample is the directory of the invented pages. Written in one piece, their paths would count as links to the real manual.
const sample = "docs/"

// sampleRepository returns a small manual with some files added or replaced.
func sampleRepository(changes tree) fs.FS {
	files := tree{
		"deploy/site/mkdocs.yml":  "",
		sample + "README.md":      "## Why?\n- [`A`](a.md): a\n- [More](more/README.md): b\n## Appendix\n- [Keys](keys.md): c\n",
		sample + "a.md":           "## `a.b` & `--c`\n## Again\n## Again\nList:\n- x\n  - y\n\n| h |\n|---|\n| `a\\|b` |\n",
		sample + "keys.md":        "# Keys\n",
		sample + "more/README.md": "[b](b.md)",
		sample + "more/b.md":      "[up](../README.md#why) [code](../../go.mod) [report](" + published + "reports/r.html)",
	}
	maps.Copy(files, changes)
	source := fstest.MapFS{}
	for name, content := range files {
		source[name] = &fstest.MapFile{Data: []byte(content)}
	}
	return source
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got the error %v, want one with %q", err, text)
	}
}

// Goal: the generator gets the start page's menu, and pages with GitHub's anchors, lists and tables.
func TestSiteProject(t *testing.T) {
	project, err := siteProject(sampleRepository(nil), "abc")
	if err != nil {
		t.Fatal(err)
	}
	for name, texts := range map[string][]string{
		"mkdocs.yml":         {"- \"Why?\":\n  - \"A\": \"a.md\"\n  - \"More\": \"more/README.md\"\n- \"Appendix\":\n"},
		sample + "a.md":      {"{#ab----c}", "{#again}", "{#again-1}", "<li>x\n<ul>\n<li>y", "<td><code>a|b</code>"},
		sample + "keys.md":   {appendixWeight},
		sample + "more/b.md": {`"../index.html#why"`, repository + "/blob/abc/go.mod", `"./../reports/r.html"`},
	} {
		for _, text := range texts {
			if !strings.Contains(project[name], text) {
				t.Errorf("%s lacks %q:\n%s", name, text, project[name])
			}
		}
	}
	if strings.Contains(project[sample+"a.md"], appendixWeight) {
		t.Error("the search ranks a written page as the appendix")
	}
}

// Goal: a page that a reader cannot reach, or that leads nowhere, fails the build.
func TestSiteRefusesLostPages(t *testing.T) {
	for want, changes := range map[string]tree{
		sample + "new.md is in no menu":      {sample + "new.md": ""},
		sample + "more/new.md is in no menu": {sample + "more/new.md": ""},
	} {
		_, err := siteProject(sampleRepository(changes), "abc")
		wantError(t, err, want)
	}
}

// Goal: each kind of broken link fails the build, and no sound link does.
func TestCheckLinks(t *testing.T) {
	for address, sound := range map[string]bool{
		"../#top": true, "/windtunnel/index.html?q=x": true, "p.png": true, "https://example.com/x": true,
		"../#gone": false, "#top": false, "gone.html": false, "/index.html": false, published + "gone.html": false, "%zz": false,
		inRepository(sample+"a.md#again", "abc"): true, inRepository(sample+"gone.md", "abc"): false,
	} {
		site := tree{"index.html": `<h1 id="top">`, "d/p.png": "", "d/a.html": fmt.Sprintf("<a href=%q>", address)}
		if err := checkLinks(site, sampleRepository(nil), "abc"); (err == nil) != sound {
			t.Errorf("%s: %v", address, err)
		}
	}
}

// Goal: the gallery publishes only HTML, runs a command again only after a change, and refuses a wrong status or a local path.
// Method: a script stands in for simrun, and writes its process id into the report.
func TestGallery(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs a shell")
	}
	g, dir := gallery{programs: t.TempDir(), cache: t.TempDir()}, t.TempDir()
	publish := func(input, script string) error {
		g.source = sampleRepository(tree{galleryPage: "simrun examples/x --out reports/x    # exit status 1\n", "examples/x": input})
		script = "#!/bin/sh\nmkdir -p $3; cp $1 $3/data.log; exec >$3/r.html; echo $$; " + script
		if err := os.WriteFile(filepath.Join(g.programs, "simrun"), []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
		return g.publish(dir, "")
	}
	previous := tree{}
	for _, step := range []struct {
		input, script string
		reused        bool
	}{{"a", "exit 1", false}, {"a", "exit 1", true}, {"b", "exit 1", false}, {"b", "false", false}} {
		if err := publish(step.input, step.script); err != nil {
			t.Fatal(err)
		}
		site, err := readTree(os.DirFS(dir), ".")
		if err != nil || !slices.Equal(site.names(), []string{"reports/x/r.html"}) || maps.Equal(site, previous) != step.reused {
			t.Errorf("%+v: the site is %v after %v: %v", step, site, previous, err)
		}
		previous = site
	}
	wantError(t, publish("a", "exit 0"), "ended with exit status 0")
	wantError(t, publish("a", "pwd; exit 1"), "a path of this machine")
}
