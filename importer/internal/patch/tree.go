package patch

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/aymanbagabas/go-udiff"

	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

// tree is the user's files, with the edits in memory. Its maps are by real path, since git follows no symbolic link.
type tree struct {
	root             string
	original, edited map[string]string
	// realPaths is by the name under which the import has read a file.
	realPaths map[string]string
	// spent is the work of all editors.
	spent struct{ readings, files, bytes, clients int }
}

func newTree(root string) *tree {
	return &tree{root: fileio.RealPath(root), original: map[string]string{}, edited: map[string]string{}, realPaths: map[string]string{}}
}

// clone returns a tree whose further edits leave this tree as it is.
func (t *tree) clone() *tree {
	c := *t
	c.edited = maps.Clone(t.edited)
	return &c
}

// overlay returns the present text of a file that has been read from the disk.
func (t *tree) overlay(name, content string) string {
	if t.realPaths[name] == "" {
		t.realPaths[name] = fileio.RealPath(name)
	}
	path := t.realPaths[name]
	if _, known := t.original[path]; !known {
		t.original[path] = content
	}
	return t.text(path)
}

func (t *tree) text(path string) string {
	if text, isEdited := t.edited[path]; isEdited {
		return text
	}
	return t.original[path]
}

// toolOutput matches Terraform's plans and states, Helm's rendered manifests, the CDK's templates and the logs of Kafka's clients.
var toolOutput = regexp.MustCompile(`"(terraform_version|planned_values|aws:cdk:path)"|(?m:^# Source: .*/templates/)|Config values:`)

// open returns a file that a patch may edit.
func (t *tree) open(name string) (*file, error) {
	path := fileio.RealPath(name)
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > userfile.FileBytesMax {
		return nil, fmt.Errorf("%s is no file that can be edited", name)
	}
	if relative, err := filepath.Rel(t.root, path); err != nil || !filepath.IsLocal(relative) {
		return nil, fmt.Errorf("%s is outside this repository or directory", name)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	switch text := t.overlay(name, string(data)); {
	case strings.Contains(text, "\x00") || strings.Count(text, "\r") != strings.Count(text, "\r\n"):
		return nil, fmt.Errorf("%s has an encoding or line ends that git cannot patch", name)
	case toolOutput.MatchString(text) || filepath.Ext(name) == userfile.RenderedExtension:
		return nil, fmt.Errorf("%s is the output of a tool", name)
	case strings.Contains(text, ".Capabilities.APIVersions") && strings.Contains(text, "kafka.strimzi.io"):
		return nil, fmt.Errorf("%s has a branch for each version of Strimzi, and only the cluster knows which applies", name)
	default:
		return newFile(name, text), nil
	}
}

// proposal is edits of one file that belong together, in the order of the file.
type proposal []edit

func inOrder(edits ...[]edit) proposal {
	return slices.SortedStableFunc(slices.Values(slices.Concat(edits...)), func(a, b edit) int { return a.start - b.start })
}

func (p proposal) result() string {
	text := p[0].file.text
	for _, e := range slices.Backward(p) {
		text = e.applyTo(text)
	}
	return keepFormatted(p[0].file, text)
}

func (t *tree) apply(p proposal) { t.edited[fileio.RealPath(p[0].file.name)] = p.result() }

func (t *tree) undo(p proposal) { t.edited[fileio.RealPath(p[0].file.name)] = p[0].file.text }

// hunkOf gives an edit the line that it has in the file on the disk, whatever earlier edits have inserted above.
func (t *tree) hunkOf(e edit) Hunk {
	h := e.shown
	for _, back := range udiff.Lines(e.file.text, t.original[fileio.RealPath(h.File)]) {
		if back.End <= e.file.start(e.shown.Line) {
			h.Line += strings.Count(back.New, "\n") - strings.Count(e.file.text[back.Start:back.End], "\n")
		} else if back.Start < e.file.start(e.shown.Line) {
			h.Line -= max(0, e.shown.Line-e.file.lineAt(back.Start)-strings.Count(back.New, "\n"))
		}
	}
	return h
}

// Files returns the real paths of the files that the patch changes.
func (p *Patch) Files() []string {
	t := p.tree
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.edited)), func(path string) bool { return t.edited[path] == t.original[path] })
}

// Heading is the first line of every patch.
const Heading = "# Written by simrun, for git apply.\n"

// Text returns the patch in git's format, after a comment with what is left to do. Unlike the Instructions, it has the
// neighbours of each changed line, which git needs. It has no secret.
func (p *Patch) Text() []byte {
	var b strings.Builder
	b.WriteString(Heading)
	var all Instructions
	for _, in := range slices.Concat(p.earlier, p.Cures) {
		for _, s := range in.Snippets {
			all.addSteps(strings.Join(Instructions{Snippets: []Snippet{s}}.Lines(), "\n"))
		}
		all.addSteps(lists.Filter(printables(in.Steps), func(step string) bool { return step != madeEarlier })...)
		all.Later = lists.AppendNew(all.Later, printables(in.Later)...)
	}
	for _, step := range all.AllSteps() {
		b.WriteString("# " + strings.ReplaceAll(step, "\n", "\n# ") + "\n")
	}
	for _, path := range p.Files() {
		relative, _ := filepath.Rel(p.tree.root, path) // open has checked that
		from, to := gitPath("a/"+relative), gitPath("b/"+relative)
		b.WriteString(fileDiff{from, to, p.tree.original[path], p.tree.edited[path]}.text())
	}
	return []byte(b.String())
}

var needsEscape = regexp.MustCompile(`[\x00-\x1f"\\]`)

func gitPath(path string) string {
	path = needsEscape.ReplaceAllStringFunc(filepath.ToSlash(path), func(c string) string { return fmt.Sprintf(`\%03o`, c[0]) })
	if strings.ContainsAny(path, `\ `) {
		return `"` + path + `"`
	}
	return path
}
