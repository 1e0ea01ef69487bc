// Command stage writes everything of a release archive but the programs: stage DIR REVISION, from the repository's root.
// A link in the manual to a file that the archive lacks becomes a link to that file in the repository.
//
// With -site, stage builds the manual's site into DIR instead. `make site` installs the tools for that.
package main

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

const repository = "https://github.com/windtunnel/windtunnel"

// shipped are the files and directories that are of use without the source.
var shipped = []string{
	"LICENSE", "README.md", "docs", "bench/workloads/*.yaml", "cmd/brokerd/monitoring", "scenarios/museum/*.yaml",
	"scenarios/kafka-bugs/*.yaml",
	"deploy/brokerd.service", "deploy/simrun.sbatch", "deploy/github-matrix.yml", "deploy/kubernetes/*.yaml",
	"examples/shop", "scenarios/zone-failure.yaml",
}

// inArchive returns a shipped file's path in the archive, where bench is a program.
func inArchive(name string) string { return strings.TrimPrefix(name, "bench/") }

func main() {
	tools := flag.String("site", "", "build the site with the tools in this absolute `directory`, which has python/ and programs/")
	realOnly := flag.Bool("real-only", false, "with -site: make only the gallery's reports that run on the real clock")
	flag.Parse()
	if flag.NArg() != 2 {
		fmt.Fprintln(os.Stderr, "usage: stage [-site TOOLS [-real-only]] DIR REVISION")
		os.Exit(2)
	}
	source, dir, revision := os.DirFS("."), flag.Arg(0), flag.Arg(1)
	reports := gallery{source: source, programs: filepath.Join(*tools, "programs"), cache: filepath.Join(*tools, "reports")}
	var err error
	switch {
	case *tools == "":
		err = stage(source, dir, revision)
	case *realOnly:
		err = reports.publish(dir, "exec ")
	default:
		err = buildSite(reports, filepath.Join(*tools, "python", "bin", "mkdocs"), dir, revision)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "stage:", err)
		os.Exit(1)
	}
}

func stage(source fs.FS, dir, revision string) error {
	files, err := shippedFiles(source)
	if err != nil {
		return err
	}
	for name := range files {
		data, err := fs.ReadFile(source, name)
		if err != nil {
			return err
		}
		if path.Ext(name) == ".md" {
			data = []byte(relink(string(data), name, files, revision))
		}
		if err := writeFile(filepath.Join(dir, inArchive(name)), data); err != nil {
			return err
		}
	}
	return nil
}

func writeFile(name string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return os.WriteFile(name, data, 0o644)
}

func shippedFiles(source fs.FS) (map[string]bool, error) {
	files := map[string]bool{}
	for _, pattern := range shipped {
		roots, _ := fs.Glob(source, pattern) // it fails only for a bad pattern
		if len(roots) == 0 {
			return nil, fmt.Errorf("nothing matches %s; run this from the repository's root", pattern)
		}
		for _, root := range roots {
			err := fs.WalkDir(source, root, func(name string, entry fs.DirEntry, err error) error {
				if err == nil && !entry.IsDir() {
					files[name] = true
				}
				return err
			})
			if err != nil {
				return nil, err
			}
		}
	}
	return files, nil
}

// link matches code, which stays as it is, or the start of an inline link, a link definition or an HTML attribute, and
// then a relative path.
var link = regexp.MustCompile("(?m)(?s:^ *```.*?^ *```)|`[^`\n]*`|" + `(\]\(|^\[[^\]\n]+\]: +|(?:href|src)=")([^)"#:\s]+)([)"#\s]|$)`)

// replaceLinks replaces the path of each relative link.
func replaceLinks(text string, replace func(address string) string) string {
	return link.ReplaceAllStringFunc(text, func(match string) string {
		parts := link.FindStringSubmatch(match)
		if parts[2] == "" {
			return match
		}
		return parts[1] + replace(parts[2]) + parts[3]
	})
}

func inRepository(name, revision string) string { return repository + "/blob/" + revision + "/" + name }

func relink(text, page string, files map[string]bool, revision string) string {
	return replaceLinks(text, func(address string) string {
		target := path.Join(path.Dir(page), address)
		if !files[target] {
			return inRepository(target, revision)
		}
		if inArchive(target) == target {
			return address
		}
		return strings.Repeat("../", strings.Count(page, "/")) + inArchive(target)
	})
}
