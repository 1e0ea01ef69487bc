package repofile

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/fileio"
	"github.com/windtunnel/windtunnel/internal/lists"
	"github.com/windtunnel/windtunnel/internal/properties"
)

// An entry about something that the import cannot read would hide each later change of it. So its name has a hash of the lines that
// could make such a change.

// Users' files store the names of gaps, so these patterns are part of the format: a change reopens the gaps that teams have accepted.
var (
	settingLine = regexp.MustCompile(`(?i)(^|[^a-z]|required)acks|ack.?mode|replic|in.?sync|isr\b|unclean|idempot|retries|retry|in.?flight|` +
		`offset|commit|beginning|timeout|retention|persist|emptydir|ephemeral|(^|[^a-z])(rack|zone)|quorum|brokers?.?(count|nodes)|` +
		`guarantee|subnet|topic.*[(, :=]\d\b|(^| )(--set\S*|--values|-f)[ =]|starting.?position`)
	// clientLine is narrower than settingLine, because it applies to a whole project.
	clientLine = regexp.MustCompile(`(?i)(^|[^a-z]|required|kafka|producer)acks|ack.?mode|idempoten(ce|t\W{0,2} ?[:=(]|twrite)|` +
		`offsets?.?(reset|initial)|(start|reset).?offset|from.?beginning|auto.?commit|in.?sync.?replicas|replication.?factor|` +
		`(kafka|producer|consumer|record).*(retries|retry|attempts)|retries(_config|["'])|(delivery|message|session).?timeout|max.?in.?flight`)
	// topicLine matches the calls that may create a topic, also through a function of the project.
	topicLine   = regexp.MustCompile(`(?i)(create|ensure|new|add|make|declare|init|setup) ?\w*topic|topic.*[(, :=]\d\b|replica`)
	smallValue  = regexp.MustCompile(`(?i)^[\s-]*[\w."-]+ *[:=] *["']?(-?\d|true|false|all)["']?,?$`)
	commentLine = regexp.MustCompile(`^(#|//|/?\*)`)
)

// GapName returns FILE#HASH for a gap. The hash covers the gap's own line and each line that may hold a setting of Kafka, in the file
// or in its chart, Terraform module or project. It covers no line number. So the name survives moved lines, and changes with a setting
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
		covered = append(covered, linesLike(f.linesOf(name), isSetting)...)
	}
	return f.Own(file) + "#" + hashOf(append(covered, f.settingsOfProject(file, clientLine)...))
}

// ClientName returns FILE#HASH for a client whose values the program computes. The hash covers the settings of the client's project.
func (f *File) ClientName(file string) string {
	if f.projectOf(file) == "" {
		return f.Own(file)
	}
	return f.Own(file) + "#" + hashOf(f.settingsOfProject(file, clientLine))
}

// TopicName returns TOPIC#HASH for a topic whose values a program computes. One such topic can stand for all that a function creates,
// so the hash covers each line of the project that may create a topic.
func (f *File) TopicName(topic, file string) string {
	if f.projectOf(file) == "" {
		return topic
	}
	return topic + "#" + hashOf(f.settingsOfProject(file, topicLine))
}

var (
	programName  = regexp.MustCompile(`\.(go|java|kt|scala|py|[cm]?[jt]s|cs|rb|rs|php|exs?|clj)$`)
	settingsName = regexp.MustCompile(`\.(ya?ml|json|toml|ini|conf|properties|env)$`)
	manifestName = regexp.MustCompile(`^(go\.mod|pom\.xml|build\.(gradle.*|sbt)|package\.json|pyproject\.toml|requirements\.txt|.*\.sln)$`)
	// asideName matches tests, and what differs between a developer's directory and a fresh clone.
	asideName = regexp.MustCompile(`^(\..*|node_modules|vendor|target|build|dist|bin|obj|out|venv|env|tests?|testdata|test_.*)$|` +
		`(_test|Tests?|[.-]test|\.spec)\.\w+$`)
)

// projectOf returns the directory of a program's project, or the top of the repository. It returns "" for a file that is no program.
func (f *File) projectOf(file string) string {
	top := absolute(filepath.Dir(f.Path))
	if !programName.MatchString(file) || !exists(file) || !isWithin(file, top) {
		return ""
	}
	for dir := filepath.Dir(absolute(file)); dir != top; dir = filepath.Dir(dir) {
		entries, _ := os.ReadDir(dir) // a directory that cannot be listed shows no project
		if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return manifestName.MatchString(e.Name()) }) {
			return dir
		}
	}
	return top
}

// settingsOfProject returns the lines that match a pattern in a program's project, which the program may import or load.
func (f *File) settingsOfProject(file string, pattern *regexp.Regexp) []string {
	project := f.projectOf(file)
	search := project + " " + pattern.String()
	if found, isKnown := f.projects[search]; isKnown || project == "" {
		return found
	}
	var found []string
	_ = filepath.WalkDir(project, func(name string, entry fs.DirEntry, err error) error { // the import names what cannot be read
		isAside := err != nil || name != project && asideName.MatchString(entry.Name())
		switch {
		case entry == nil, entry.IsDir() && (isAside || name != project && exists(filepath.Join(name, "report.html"))):
			return fs.SkipDir
		case !isAside && (programName.MatchString(name) || settingsName.MatchString(name)):
			found = append(found, settingsIn(name, pattern)...)
		}
		return nil
	})
	if f.projects == nil {
		f.projects = map[string][]string{}
	}
	f.projects[search] = found
	return found
}

// settingWords has a word of each alternative of clientLine and topicLine. Few lines have one, and the patterns are slow.
var settingWords = strings.Fields("ack idempot offset beginning commit replica retr attempts timeout flight topic")

// settingsIn returns nothing for the output of simrun, which quotes settings.
func settingsIn(name string, pattern *regexp.Regexp) []string {
	const bytesMax, lineMax = 1 << 20, 1000
	lines := readLines(name, bytesMax)
	if slices.ContainsFunc(lines, func(l string) bool {
		return strings.HasPrefix(l, "# Written by simrun") || strings.HasPrefix(l, `"verdict":`)
	}) {
		return nil
	}
	return linesLike(lines, func(line string) bool {
		lower := strings.ToLower(line)
		hasWord := slices.ContainsFunc(settingWords, func(word string) bool { return strings.Contains(lower, word) })
		return len(line) < lineMax && hasWord && pattern.MatchString(line)
	})
}

func hashOf(lines []string) string {
	sum := sha256.Sum256([]byte(strings.Join(slices.Sorted(slices.Values(lines)), "\n")))
	return fmt.Sprintf("%x", sum[:4])
}

func (f *File) linesOf(name string) []string {
	const bytesMax = 16 << 20
	if f.lines == nil {
		f.lines = map[string][]string{}
	}
	if _, isKnown := f.lines[name]; !isKnown {
		f.lines[name] = readLines(name, bytesMax)
	}
	return f.lines[name]
}

// readLines ignores a file's encoding, its line ends and its spacing.
func readLines(name string, bytesMax int64) (lines []string) {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	data, _ := fileio.ReadStart(name, bytesMax) // the gap may be that the file cannot be read
	for line := range strings.Lines(properties.Decode(data)) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}

func isSetting(line string) bool {
	return settingLine.MatchString(line) || smallValue.MatchString(line)
}

// linesLike also returns a value that stands on the line after its name.
func linesLike(lines []string, matches func(string) bool) (found []string) {
	previous := ""
	for _, line := range lines {
		if line == "" || commentLine.MatchString(line) {
			continue
		}
		continues := strings.HasPrefix(line, "value:") || strings.HasSuffix(previous, "=") || strings.HasSuffix(previous, "_CONFIG,")
		if continues && matches(previous) {
			found = append(found, previous+line)
		} else if matches(line) {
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
