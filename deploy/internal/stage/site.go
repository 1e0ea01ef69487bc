package main

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	published = "https://windtunnel.github.io/windtunnel/"
	indexPage = "README.md"

	// appendixWeight ranks the generated pages, which mention nearly every term, and the contributors' pages below the others.
	appendixWeight = "---\nsearch: { boost: 0.1 }\n---\n"
)

// tree holds the contents of files by their paths.
type tree map[string]string

func readTree(source fs.FS, root string) (tree, error) {
	files := tree{}
	err := fs.WalkDir(source, root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(source, name)
		files[name] = string(data)
		return err
	})
	return files, err
}

func (t tree) names() []string { return slices.Sorted(maps.Keys(t)) }

func (t tree) write(dir string) error {
	for name, content := range t {
		if err := writeFile(filepath.Join(dir, name), []byte(content)); err != nil {
			return err
		}
	}
	return nil
}

// buildSite replaces dir with the site, and checks its links.
func buildSite(reports gallery, mkdocs, dir, revision string) error {
	project, err := siteProject(reports.source, revision)
	if err != nil {
		return err
	}
	work, err := os.MkdirTemp("", "site")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(work) }() // a leftover temporary directory does not harm the site
	if err := project.write(work); err != nil {
		return err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	generator := exec.Command(mkdocs, "build", "--config-file", filepath.Join(work, "mkdocs.yml"), "--site-dir", dir)
	if output, err := generator.CombinedOutput(); err != nil {
		return fmt.Errorf("mkdocs: %w\n%s", err, output)
	}
	if err := reports.publish(dir, ""); err != nil {
		return err
	}
	site, err := readTree(os.DirFS(dir), ".")
	if err != nil {
		return err
	}
	return checkLinks(site, reports.source, revision)
}

// siteProject returns the generator's input: mkdocs.yml and docs/.
func siteProject(source fs.FS, revision string) (tree, error) {
	docs, err := readTree(source, "docs")
	if err != nil {
		return nil, err
	}
	settings, err := readTree(source, "deploy/site")
	if err != nil {
		return nil, err
	}
	nav, groups := readMenu(docs["docs/"+indexPage])
	if err := checkMenu(docs, groups); err != nil {
		return nil, err
	}
	project := tree{}
	project["mkdocs.yml"] = settings["deploy/site/mkdocs.yml"] + "site_url: " + published + "\n" + nav
	for name, content := range settings {
		if asset, ok := strings.CutPrefix(name, "deploy/site/assets/"); ok {
			project["docs/assets/"+asset] = content
		}
	}
	for name, content := range docs {
		if path.Ext(name) != ".md" {
			project[name] = content
			continue
		}
		project[name], err = renderBlocks(linkInSite(content, name, docs, revision))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if strings.HasPrefix(groups[name], "Appendix") || path.Dir(name) == "docs/decisions" {
			project[name] = appendixWeight + project[name]
		}
	}
	return project, nil
}

var menuEntry = regexp.MustCompile(`^- \[([^\]]+)\]\(([^):#]+\.md)\)`)

// readMenu turns the headings and lists of the start page into the generator's key nav, and returns the group of each page.
func readMenu(start string) (nav string, groups map[string]string) {
	lines := []string{"nav:", "- Overview: " + indexPage}
	groups = map[string]string{}
	var heading, group string
	for line := range strings.Lines(start) {
		if title, ok := strings.CutPrefix(line, "## "); ok {
			heading = strings.TrimSpace(title)
		}
		entry := menuEntry.FindStringSubmatch(line)
		if entry == nil || heading == "" || strings.HasPrefix(entry[2], "../") {
			continue
		}
		if group != heading {
			group = heading
			lines = append(lines, fmt.Sprintf("- %q:", group))
		}
		lines = append(lines, fmt.Sprintf("  - %q: %q", strings.ReplaceAll(entry[1], "`", ""), entry[2]))
		groups[path.Join("docs", entry[2])] = group
	}
	return strings.Join(lines, "\n") + "\n", groups
}

// checkMenu requires each page to be in the menu, or to be linked by its directory's README, which is in the menu.
func checkMenu(docs tree, groups map[string]string) error {
	var problems []error
	for _, name := range docs.names() {
		if path.Ext(name) != ".md" || name == "docs/"+indexPage {
			continue
		}
		index := path.Join(path.Dir(name), indexPage)
		inMenu := groups[name] != ""
		inIndex := groups[index] != "" && strings.Contains(docs[index], "]("+path.Base(name)+")")
		if !inMenu && !inIndex {
			problems = append(problems, fmt.Errorf("%s is in no menu: list it in %s", name, index))
		}
	}
	return errors.Join(problems...)
}

// linkInSite makes a page's links lead to the built pages, or to the repository if they leave docs/.
func linkInSite(text, page string, docs tree, revision string) string {
	toRoot := strings.Repeat("../", strings.Count(page, "/")-1)
	text = replaceLinks(text, func(address string) string {
		target := path.Join(path.Dir(page), address)
		if _, ok := docs[target]; !ok {
			return inRepository(target, revision)
		}
		return toRoot + htmlName(strings.TrimPrefix(target, "docs/"))
	})
	return strings.ReplaceAll(text, "]("+published, "](./"+toRoot)
}

func htmlName(name string) string {
	if path.Base(name) == indexPage {
		return path.Join(path.Dir(name), "index.html")
	}
	if stem, ok := strings.CutSuffix(name, ".md"); ok {
		return stem + ".html"
	}
	return name
}
