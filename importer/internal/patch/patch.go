// Package patch turns changes of a scenario into edits of the user's own files. It writes no file.
//
// The editors only propose. An edit counts once the import, or the scenario's loader, has read the new value back and found
// nothing else changed. A change without such an edit is given in its library's syntax, or as a step in words.
package patch

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// Source is a scenario, and what it takes to read its files again.
type Source struct {
	Scenario *spec.Scenario
	// Root is the top of the user's tree. The patch's paths are relative to Root, and no file outside it is edited.
	Root string
	// Variables are those of --var, which a scenario does not record.
	Variables map[string]string
	// Stopped may be nil. Once it returns true, no further edit is tried.
	Stopped func() bool
	// Disk may be nil, or have the files as the import has read them.
	Disk *userfile.Disk
	// After may be nil, or the patch of another cluster in the same tree. The new patch includes it, and replaces it.
	After *Patch
	// Environments may be nil, or have the other clusters that an edit could reach.
	Environments *Environments
	// Later has the paths of the changes that must wait for the manual steps, each with a sentence on why.
	Later map[string]string
	// Withheld may have a sentence on why no imported file is to be edited. The cures then have only their lines.
	Withheld string
}

// Patch is some cures, each on top of those before it.
type Patch struct {
	Cures []Instructions
	// Omitted says why the cures could not be written into a scenario that was not imported.
	Omitted string
	// Partial is set if the edits of imported files leave out a change.
	Partial bool
	// Immediate has the changes that a running cluster has once the patch is deployed, and before any manual step.
	Immediate []reports.Change

	tree *tree
	// earlier are the cures of Source.After.
	earlier []Instructions
}

// Instructions say how to make one cure. They hold nothing of a file but the changed keys and values.
type Instructions struct {
	Diff     []Hunk    `json:"diff,omitempty"`
	Snippets []Snippet `json:"snippets,omitempty"`
	// Steps are sentences on what no edit does.
	Steps []string `json:"steps,omitempty"`
	// Later are sentences on the edits that are safe only after the steps of all cures. The patch leaves them out.
	Later []string `json:"later,omitempty"`
}

// Snippet is settings in the syntax of their library.
type Snippet struct {
	// File says where they belong, such as "producer.properties of shop".
	File  string   `json:"file"`
	Lines []string `json:"lines"`
}

// Make returns the patch of some cures. Without a scenario, the patch is empty.
func Make(src Source, cures ...[]reports.Change) *Patch {
	s := src.Scenario
	p := &Patch{tree: newTree(src.Root)}
	src.Disk = cmp.Or(src.Disk, &userfile.Disk{})
	if src.After != nil {
		p.tree, p.earlier, p.Partial = src.After.tree.clone(), slices.Concat(src.After.earlier, src.After.Cures), src.After.Partial
	}
	if s == nil {
		return p
	}
	parsed, zones := parseCures(s, cures)
	if len(s.Origins) > 0 && len(cures) > 0 {
		p.makeCures(src, parsed, zones)
		return p
	}
	for _, changes := range parsed {
		var in Instructions
		in.describe(changes)
		p.Cures = append(p.Cures, in)
	}
	all := slices.Concat(cures...)
	for i := range all {
		all[i].Path = namedPath(s.Cluster.Name, s.ParseAddress(all[i].Path))
	}
	if err := editScenario(p.tree, s.File, all); err != nil {
		p.Omitted = err.Error()
	}
	return p
}

// Lines returns the diff and the snippets for a screen.
func (in Instructions) Lines() (lines []string) {
	for _, h := range in.Diff {
		lines = append(lines, fmt.Sprintf("%s:%d", h.File, h.Line))
		lines = append(lines, prefixed("-", h.Removed)...)
		lines = append(lines, prefixed("+", h.Added)...)
	}
	for _, s := range in.Snippets {
		lines = append(lines, "In "+s.File+":")
		lines = append(lines, prefixed("  ", s.Lines)...)
	}
	return printables(lines)
}

func printables(lines []string) (out []string) {
	for _, line := range lines {
		out = append(out, printable(line))
	}
	return out
}

func prefixed(prefix string, lines []string) (out []string) {
	for _, line := range lines {
		out = append(out, prefix+line)
	}
	return out
}

// addSteps leaves out empty sentences.
func (in *Instructions) addSteps(steps ...string) {
	in.Steps = lists.AppendNew(in.Steps, lists.Filter(steps, func(step string) bool { return step != "" })...)
}
