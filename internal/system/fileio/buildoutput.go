package fileio

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// This file tells a directory that a build or another tool has written from a directory that people have written.

// signs has, for each usual name of an output directory, the files of the tools that always write there, and what tools put there.
// The name alone proves nothing: many projects keep their deployments in build, and a mirror has a source and a target.
var signs = map[string]string{
	"target": "pom.xml build.sbt Cargo.toml project.clj target/classes",
	"build":  "build.gradle build.gradle.kts build/CMakeCache.txt build/classes build/resources/main build/bdist.*",
	"dist":   "",
}

// ofTool matches the hidden directories that belong to a tool. Kubernetes keeps the copies of a mounted ConfigMap in ..data.
var ofTool = regexp.MustCompile(`^\.(git|hg|svn|idea|vs|vscode|settings|history|devcontainer|ipynb_checkpoints|gradle|mvn|m2|` +
	`ivy2|yarn|npm|pnpm-store|next|nuxt|venv|tox|go|cargo|nuget|.*cache|windtunnel.*|\..+)$`)

// IsBuildOutput reports whether a directory is the output of a build, or a tool's own state.
// A .gitignore can say so for a hidden directory,
// and for a directory with the usual name of an output.
func IsBuildOutput(dir string) bool {
	name := filepath.Base(dir)
	ownSigns, hasUsualName := signs[name]
	if !hasUsualName && !strings.HasPrefix(name, ".") {
		return false
	}
	isThere := func(sign string) bool {
		found, _ := fs.Glob(os.DirFS(filepath.Dir(dir)), sign) // each sign is a valid pattern
		return len(found) > 0
	}
	return ofTool.MatchString(name) || slices.ContainsFunc(strings.Fields(ownSigns), isThere) || isIgnored(dir)
}

// isIgnored reports whether a .gitignore of the repository lists a directory without wildcards. A line with ! that has the
// directory's name makes the directory count as not ignored.
func isIgnored(dir string) (isListed bool) {
	name := filepath.Base(dir)
	above, _ := filepath.Abs(filepath.Dir(dir)) // without a working directory no file can be read
	for path := name; ; path, above = filepath.Base(above)+"/"+path, filepath.Dir(above) {
		text, _ := os.ReadFile(filepath.Join(above, ".gitignore")) // a missing file lists nothing
		for line := range strings.Lines(string(text)) {
			line = strings.TrimSuffix(strings.TrimSpace(line), "/")
			if strings.HasPrefix(line, "!") && slices.Contains(strings.Split(line[1:], "/"), name) {
				return false
			}
			isListed = isListed || slices.Contains([]string{name, "**/" + name, path, "/" + path}, line)
		}
		if _, err := os.Stat(filepath.Join(above, ".git")); err == nil || above == filepath.Dir(above) {
			return isListed
		}
	}
}
