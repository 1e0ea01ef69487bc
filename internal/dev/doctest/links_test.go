package doctest

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	gocmp "github.com/google/go-cmp/cmp"
)

// checkLink returns the file that a link in the page from leads to, or why it is broken. A link to another site has neither.
func checkLink(files fs.FS, pages map[string]*page, from, link string) (target, problem string) {
	u, err := url.Parse(link)
	if err != nil {
		return "", "is not a URL"
	}
	if u.IsAbs() {
		return "", ""
	}
	target = from
	if u.Path != "" {
		target = path.Join(path.Dir(from), u.Path)
	}
	if _, err := fs.Stat(files, target); err != nil || path.IsAbs(u.Path) {
		return "", "leads to no file"
	}
	if p := pages[target]; u.Fragment != "" && (p == nil || !p.anchors[u.Fragment]) {
		return "", "leads to no heading"
	}
	return target, ""
}

func brokenLinks(t *testing.T, files fs.FS) (broken []string) {
	t.Helper()
	pages := readPages(t, files)
	for _, name := range slices.Sorted(maps.Keys(pages)) {
		for _, link := range pages[name].links {
			if _, problem := checkLink(files, pages, name, link); problem != "" {
				broken = append(broken, fmt.Sprintf("%s: %s %s", name, link, problem))
			}
		}
	}
	return broken
}

// Goal: every relative link and anchor in every Markdown file leads somewhere.
func TestEveryLinkResolves(t *testing.T) {
	for _, problem := range brokenLinks(t, repository) {
		t.Error(problem)
	}
}

// Goal: the check finds each kind of broken link, and accepts what GitHub resolves.
func TestBrokenLinksAreFound(t *testing.T) {
	files := fstest.MapFS{
		"README.md": {Data: []byte("# Top\n\n" +
			"[a](docs/a.md#resultjson-and---format-json) [b](docs/a.md#again-1) [c](#top) [d](docs) [e](https://example.com/x#y)\n" +
			"`[code](none.md)` ![picture](gone.png) [reference][r] [f](docs/a.md#in-a-block) [g](../out.md) [h](/docs/a.md)\n\n" +
			"| table |\n|---|\n| [i](docs/a.md#Again) |\n\n[r]: docs/b.md\n")},
		"docs/a.md": {Data: []byte("## `result.json`, and `--format json`\n## Again\n## Again\n```sh\n# in a block\n```\n" +
			"[up](../README.md#top) [own](#top)\n")},
	}
	want := []string{
		"README.md: gone.png leads to no file",
		"README.md: docs/b.md leads to no file",
		"README.md: docs/a.md#in-a-block leads to no heading",
		"README.md: ../out.md leads to no file",
		"README.md: /docs/a.md leads to no file",
		"README.md: docs/a.md#Again leads to no heading",
		"docs/a.md: #top leads to no heading",
	}
	if diff := gocmp.Diff(want, brokenLinks(t, files)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// Goal: the start page links to every page under docs/, and the index of the decisions to every decision.
func TestEveryPageIsReachable(t *testing.T) {
	pages := readPages(t, repository)
	reached := map[string]bool{"docs/README.md": true}
	for _, index := range []string{"docs/README.md", "docs/decisions/README.md"} {
		for _, link := range pages[index].links {
			target, _ := checkLink(repository, pages, index, link)
			reached[target] = true
		}
	}
	for name := range pages {
		if strings.HasPrefix(name, "docs/") && !reached[name] {
			t.Errorf("no index links to %s: add it to docs/README.md", name)
		}
	}
}

// Goal: the pages that help texts, messages and comments name exist.
func TestEveryPageNamedInCodeExists(t *testing.T) {
	pages := readPages(t, repository)
	reference := regexp.MustCompile(`docs/[\w/-]+\.md(#[\w-]+)?`)
	for _, name := range append(listFiles(t, repository, ".go"), listFiles(t, repository, ".yaml")...) {
		if path.Dir(name) == "internal/dev/doctest" {
			continue
		}
		for _, link := range reference.FindAll(readFile(t, repository, name), -1) {
			if _, problem := checkLink(repository, pages, "README.md", string(link)); problem != "" {
				t.Errorf("%s: %s %s", name, link, problem)
			}
		}
	}
}

// Goal: the folders of docs/ are the groups of the start page, and no user has to read a package's comment.
func TestFoldersFollowTheMenu(t *testing.T) {
	folderLink := regexp.MustCompile(`(?m)^- \[[^\]]+\]\(([^/)]*)`)
	groups := map[string]string{}
	for _, group := range strings.Split(string(readFile(t, repository, "docs/README.md")), "\n## ")[1:] {
		title, _, _ := strings.Cut(group, "\n")
		for _, match := range folderLink.FindAllStringSubmatch(group, -1) {
			if folder := match[1]; cmp.Or(groups[folder], title) != title || strings.HasSuffix(folder, ".md") {
				t.Errorf("%s is no folder that only the group %q has", folder, title)
			}
			groups[match[1]] = title
		}
	}
	for name, p := range readPages(t, repository) {
		if strings.HasPrefix(name, "docs/") && slices.ContainsFunc(p.links, func(link string) bool { return path.Base(link) == "doc.go" }) {
			t.Errorf("%s links to a doc.go; explain the rule in the manual", name)
		}
	}
}
