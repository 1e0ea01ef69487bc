package repofile

import (
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/lists"
)

// A program often takes a setting from a constant, a variable of its environment or a key of its own configuration. Such a name need
// not look like a setting of Kafka. A hash therefore follows each value by its names, from one definition to the next.

// keyEnd is what stands between the name of a setting and its value.
const keyEnd = `[\w.]*["'\]]* ?(:=|[:=,(])`

var (
	clientKey = regexp.MustCompile(`(?i)(acks|idempoten|retr(y|ies)|attempts|flight|open.?requests|auto.?commit|from.?beginning|isolation|` +
		`(delivery|message|session|request|write).?timeout|max.?(poll|block)|offsets?.?(reset|initial)|(start|reset).?offset)` + keyEnd)
	topicKey = regexp.MustCompile(`(?i)(replica|partitions|unclean|newtopic)` + keyEnd)
	// definitionForm matches a name that gets a value: in an assignment, a mapping, a tag of Go, a Dockerfile, XML or Kubernetes.
	// Any of its groups may be the name, because a type stands before the name in Java, and behind the name in Go.
	definitionForm = regexp.MustCompile(`^(?:ENV|ARG) (\w+)|name: ["']?(\w+)["']?,? ?value:|(?:name|key)="([\w.:-]+)" value=|<([\w.-]+)>|` +
		"^(\\w+) \\S+ `|" + `(\w[\w.-]*)["'\]]*(?:, (\w+))*(?: (\w+))? ?(?::=|[:=])`)
	// valueName matches a path, such as cfg.Broker.MaxRetries. Its group is the path's last name, without the get of a getter.
	valueName = regexp.MustCompile(`(?:[\w-]+\.)*(?:[gG]et_?)?([A-Za-z][\w-]*)`)
	// distinctName matches a constant, and a name of several words. Other names, such as count, mean something else in each file.
	distinctName = regexp.MustCompile(`[a-z][A-Z]|[_-]\w|^[A-Z\d]+$`)
)

// stepsMax bounds a chain of definitions, such as a field, its tag and a variable of the environment.
const stepsMax = 4

// definition is a line that gives a name a value.
type definition struct{ file, line, value string }

// sourcesOfValues returns the lines of a program that set a key, and the lines that define the names in those values.
func (f *File) sourcesOfValues(file string, key *regexp.Regexp) []string {
	project := f.projectOf(file)
	if project == "" {
		return nil
	}
	var step []definition
	for _, line := range linesLike(linesOfSource(file), key.MatchString) {
		for _, span := range key.FindAllStringIndex(line, -1) {
			step = append(step, definition{absolute(file), line, valueAt(line, span[1])})
		}
	}
	seen := map[definition]bool{}
	for range stepsMax {
		step = slices.DeleteFunc(step, func(d definition) bool { return seen[d] })
		for _, d := range step {
			seen[d] = true
		}
		step = f.definitionsBehind(step, project, key)
	}
	var lines []string
	for d := range seen { // the hash sorts the lines
		lines = append(lines, d.line)
	}
	return lines
}

// valueAt returns the expression that begins at an index. After an opening bracket, that is all arguments of the call.
func valueAt(line string, start int) string {
	isCall, depth := line[start-1] == '(', 0
	for i, c := range line[start:] {
		switch c {
		case '(', '[', '{':
			depth++
		case ')', ']', '}':
			depth--
		}
		if depth < 0 || depth == 0 && c == ',' && !isCall {
			return line[start : start+i]
		}
	}
	return line[start:]
}

// use is a name in a value.
type use struct {
	file, letters string
	isDistinct    bool
	// isOfSetting is for a name such as retries.
	isOfSetting bool
}

// definitionsBehind returns the definitions of the names in some values.
func (f *File) definitionsBehind(values []definition, project string, key *regexp.Regexp) (found []definition) {
	var uses []use
	var names, distinctNames []string
	for _, d := range values {
		for _, match := range valueName.FindAllStringSubmatch(d.value, -1) {
			u := use{d.file, lettersOf(match[1]), distinctName.MatchString(match[1]), key.MatchString(match[1] + "=")}
			uses, names = lists.AppendNew(uses, u), lists.AppendNew(names, u.letters)
			if u.isDistinct {
				distinctNames = lists.AppendNew(distinctNames, u.letters)
			}
		}
	}
	inProject, inRepository := f.definitionsBelow(project, names), f.definitionsBelow(f.top(), distinctNames)
	for _, u := range uses {
		near := lists.Filter(inProject[u.letters], func(d definition) bool {
			return u.isDistinct || u.isOfSetting || !programName.MatchString(d.file)
		})
		near = append(near, definitionsIn(u.file, u.letters)...)
		// A file outside every project may deploy the program. Another project may be its library, if its own project lacks the name.
		far := lists.Filter(inRepository[u.letters], func(d definition) bool {
			return u.isDistinct && (len(near) == 0 || f.projectAround(d.file) == f.top())
		})
		found = slices.Concat(found, near, far)
	}
	return found
}

// definitionsBelow returns a map that has the definitions of at least some names. It reads the files only if one of the names is new.
func (f *File) definitionsBelow(dir string, names []string) map[string][]definition {
	known := remembered(&f.definitions, dir, func() map[string][]definition { return map[string][]definition{} })
	names = lists.Filter(names, func(name string) bool { return known[name] == nil })
	if len(names) == 0 {
		return known
	}
	for _, name := range names {
		known[name] = []definition{}
	}
	for _, file := range f.filesBelow(dir) {
		letters := lettersOfFile(file)
		for _, name := range names {
			if strings.Contains(letters, name) {
				known[name] = append(known[name], definitionsIn(file, name)...)
			}
		}
	}
	return known
}

// definitionsIn takes the letters of a name. A definition may have a prefix, as APP_MAX_RETRIES has for the field MaxRetries.
func definitionsIn(file, name string) (found []definition) {
	const suffixMin = 4 // a shorter name is the end of too many others
	isName := func(word string) bool {
		return lettersOf(word) == name || len(name) >= suffixMin && strings.HasSuffix(lettersOf(word), name)
	}
	for _, line := range linesLike(linesOfSource(file), func(line string) bool { return strings.Contains(lettersOf(line), name) }) {
		spans := definitionForm.FindAllStringIndex(line, -1)
		for i, match := range definitionForm.FindAllStringSubmatch(line, -1) {
			if slices.ContainsFunc(match[1:], isName) {
				found = append(found, definition{file, line, valueAt(line, spans[i][1])})
			}
		}
	}
	return found
}

var separators = strings.NewReplacer(".", "", "_", "", "-", "")

// lettersOf gives max_retries, MAX_RETRIES and maxRetries the same spelling.
func lettersOf(text string) string { return strings.ToLower(separators.Replace(text)) }

func lettersOfFile(name string) string { return lettersOf(textOf(name, sourceBytesMax)) }
