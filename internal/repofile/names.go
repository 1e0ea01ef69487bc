package repofile

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/fileio"
	"github.com/windtunnel/windtunnel/internal/lists"
	"github.com/windtunnel/windtunnel/internal/properties"
)

// Entries are the facts and the accepted risks and gaps of one cluster.
type Entries struct {
	*File
	// Cluster is the cluster's name as the file writes it.
	Cluster  string
	OwnFacts []Fact
	Accepted []Acceptance
}

// EntriesOf takes the name of a cluster, and the names of all clusters that were read. An entry never spreads to a cluster that is
// added later: a missing name, or a part of a name, counts only while it fits a single cluster. An entry for a file needs no cluster.
func (f *File) EntriesOf(cluster string, all []string) *Entries {
	fits := func(written, name string) bool {
		words := strings.Fields(f.OwnTerms(name, " "))
		return !slices.ContainsFunc(strings.Fields(written), func(word string) bool { return !slices.Contains(words, word) })
	}
	e := &Entries{File: f, Cluster: f.OwnTerms(cluster, " ")}
	applies := func(names Words, isForFile bool) bool {
		for _, w := range names {
			fitsAnother := slices.ContainsFunc(all, func(other string) bool { return other != cluster && fits(w.Text, other) })
			if w.Text == e.Cluster || fits(w.Text, cluster) && !fitsAnother {
				w.IsUsed = true
				return true
			}
		}
		return len(names) == 0 && (isForFile || len(all) == 1)
	}
	for _, fact := range f.Facts {
		if applies(fact.Cluster, len(fact.Client) > 0) {
			e.OwnFacts = append(e.OwnFacts, fact)
		}
	}
	for _, a := range f.Accept {
		if applies(a.Cluster, len(a.Gap) > 0) {
			e.Accepted = append(e.Accepted, a)
		}
	}
	return e
}

// AcceptsRisks reports whether any entry accepts a risk.
func (e *Entries) AcceptsRisks() bool {
	return slices.ContainsFunc(e.Accepted, func(a Acceptance) bool { return len(a.Risk) > 0 })
}

// Users' files store the names of gaps, so these patterns are part of the format: a change reopens the gaps that teams have accepted.
var (
	settingLine = regexp.MustCompile(`(?i)(^|[^a-z]|required)acks|ack.?mode|replic|in.?sync|isr\b|unclean|idempot|retries|retry|in.?flight|` +
		`offset|commit|beginning|timeout|retention|persist|emptydir|ephemeral|(^|[^a-z])(rack|zone)|quorum|brokers?.?(count|nodes)|` +
		`guarantee|topic.*[(, :=]\d\b`)
	smallValue  = regexp.MustCompile(`(?i)^[\s-]*[\w."-]+ *[:=] *["']?(-?\d|true|false|all)["']?,?$`)
	commentLine = regexp.MustCompile(`^(#|//|/?\*)`)
)

// GapName returns FILE#HASH for a gap. The hash covers the gap's own line and each line that may hold a setting of Kafka, in the file
// or in its chart or Terraform module. It covers no line number. So the name survives moved lines, and changes with a setting
// that the import cannot read. A gap without a file is named by its text.
func (f *File) GapName(file string, line int, text string) string {
	if !exists(file) {
		return "cluster#" + hashOf([]string{text})
	}
	var covered []string
	if lines := f.linesOf(file); line >= 1 && line <= len(lines) {
		own := lines[line-1]
		equalBefore := slices.DeleteFunc(slices.Clone(lines[:line]), func(other string) bool { return other != own })
		covered = append(covered, fmt.Sprint(own, " ", len(equalBefore)))
	}
	for _, name := range moduleOf(file) {
		covered = append(covered, settingsIn(f.linesOf(name))...)
	}
	return f.Own(file) + "#" + hashOf(covered)
}

func hashOf(lines []string) string {
	sum := sha256.Sum256([]byte(strings.Join(slices.Sorted(slices.Values(lines)), "\n")))
	return fmt.Sprintf("%x", sum[:4])
}

// linesOf ignores a file's encoding, its line ends and its spacing.
func (f *File) linesOf(name string) []string {
	const bytesMax = 16 << 20
	if lines, isKnown := f.lines[name]; isKnown {
		return lines
	}
	var data []byte
	if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
		data, _ = fileio.ReadStart(name, bytesMax) // the gap may be that the file cannot be read
	}
	var lines []string
	for line := range strings.Lines(properties.Decode(data)) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	if f.lines == nil {
		f.lines = map[string][]string{}
	}
	f.lines[name] = lines
	return lines
}

// settingsIn also returns a value that stands on the line after its name.
func settingsIn(lines []string) (found []string) {
	previous := ""
	for _, line := range lines {
		if line == "" || commentLine.MatchString(line) {
			continue
		}
		continues := strings.HasPrefix(line, "value:") || strings.HasSuffix(previous, "=") || strings.HasSuffix(previous, "_CONFIG,")
		if continues && settingLine.MatchString(previous) {
			found = append(found, previous+line)
		} else if settingLine.MatchString(line) || smallValue.MatchString(line) {
			found = append(found, line)
		}
		previous = line
	}
	return found
}

// moduleOf returns the files that share their values with a file: those of its chart or its Terraform module, or else only the file.
func moduleOf(file string) []string {
	files := []string{absolute(file)}
	add := func(name string) { files = lists.AppendNew(files, name) }
	dir := filepath.Dir(files[0])
	if strings.HasPrefix(filepath.Ext(file), ".tf") {
		eachDeploymentFile(dir, add)
		return files
	}
	if at := strings.LastIndex(filepath.ToSlash(files[0]), "/templates/"); at >= 0 {
		dir = files[0][:at]
	}
	if exists(filepath.Join(dir, "Chart.yaml")) {
		eachDeploymentFile(dir, add)
	}
	return files
}
