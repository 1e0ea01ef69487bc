package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The pytest plugin and the JUnit extension keep the names that the manual shows, with their parameters. The names are read from the
// source, so that this test needs neither Python nor Java. It relies on an indentation of four spaces.
func TestIntegrationNames(t *testing.T) {
	withLastRelease(t, func(t *testing.T, r release) {
		r.requireNames(t, "pytest.txt", sourceTree, func(root string) []string {
			return documented(t, root, pythonNames(readFiles(t, root+"/integrations/pytest", "pyproject.toml", "src/pytest_windtunnel/*.py")))
		})
		r.requireNames(t, "junit.txt", sourceTree, func(root string) []string {
			return documented(t, root, javaNames(readFiles(t, root+"/integrations/junit", "pom.xml", "src/main/java/windtunnel/junit/*.java")))
		})
	})
}

// lastName matches the name that an entry is about: the word before its parameters, or else its last word.
var lastName = regexp.MustCompile(`(\w+)(?:\(|\W*$)`)

// documented keeps the entries whose name the manual of a source tree shows.
func documented(t *testing.T, root string, entries []string) []string {
	words := regexp.MustCompile(`\w+`).FindAllString(readFiles(t, root, "docs/services/test-frameworks.md"), -1)
	return slices.DeleteFunc(entries, func(entry string) bool {
		name := lastName.FindStringSubmatch(entry)
		return name == nil || !slices.Contains(words, name[1])
	})
}

func readFiles(t *testing.T, dir string, patterns ...string) string {
	var all strings.Builder
	for _, pattern := range patterns {
		files, err := filepath.Glob(filepath.Join(dir, pattern))
		check(t, err)
		for _, file := range files {
			text, err := os.ReadFile(file)
			check(t, err)
			all.Write(text)
		}
	}
	return all.String()
}

// findAll returns the groups of each match of a pattern, in which ^ and $ stand for the ends of a line.
func findAll(pattern, text string) [][]string {
	return regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(text, -1)
}

// findNames returns the first group of each match, behind a prefix.
func findNames(prefix, pattern, text string) (names []string) {
	for _, match := range findAll(pattern, text) {
		names = append(names, prefix+match[1])
	}
	return names
}

// splitParameters splits at the commas outside brackets.
func splitParameters(list string) (parameters []string) {
	var depth, from int
	for i, c := range list + "," {
		switch {
		case strings.ContainsRune("([{<", c):
			depth++
		case strings.ContainsRune(")]}>", c):
			depth--
		case c == ',' && depth == 0:
			parameters = append(parameters, strings.TrimSpace(list[from:i]))
			from = i + 1
		}
	}
	return slices.DeleteFunc(parameters, func(parameter string) bool { return parameter == "" })
}

func pythonNames(source string) []string {
	names := slices.Concat(
		findNames("distribution ", `^name = "(.+)"`, source),
		findNames("plugin ", `pytest11\]\n(.+)`, source),
		findNames("fixture ", `^@pytest.fixture.*\ndef ([a-z]\w*)`, source),
		findNames("option ", `\.add(?:option|ini)\(\s*"(.+?)"`, source),
		findNames("marker ", `"markers",\s*f?"(\w+)`, source),
		findNames("variable ", `environ\.get\("(\w+)"`, source),
	)
	exported := strings.Join(findNames("", `^__all__ = \[([^\]]*)`, source), "")
	for _, match := range findAll(`^class (\w+).*\n((?: .*\n|\n)*)`, source) {
		class, body := match[1], match[2]
		if !strings.Contains(exported, `"`+class+`"`) {
			continue
		}
		names = append(names, class)
		names = append(names, findNames(class+".", `(?:^    |^ +self\.)([a-z]\w*)(?::| =) `, body)...)
		for _, method := range findAll(`(@property\n)?^    def ((?:__)?[a-z]\w*)\(((?s:.*?))\) ->`, body) {
			name := class + "." + method[2]
			if method[1] != "" {
				names = append(names, name)
			} else {
				names = append(names, pythonCalls(name, splitParameters(method[3]))...)
			}
		}
	}
	// Only the plugin constructs a Fault.
	return slices.DeleteFunc(names, func(name string) bool { return strings.HasPrefix(name, "Fault.__init__") })
}

// pythonCalls lists the ways to call a method. A new optional parameter at the end only adds to them.
func pythonCalls(method string, parameters []string) (calls []string) {
	parameters = slices.DeleteFunc(parameters, func(parameter string) bool { return parameter == "self" })
	positional := true
	required := 0
	for i, parameter := range parameters {
		name, _, _ := strings.Cut(parameter, ":")
		if strings.HasPrefix(name, "*") {
			positional = false
		} else if !strings.Contains(parameter, "=") {
			required++
		}
		if name != "*" {
			calls = append(calls, fmt.Sprintf("%s(%s)", method, name))
		}
		if positional {
			calls = append(calls, fmt.Sprintf("%s(%s) as argument %d", method, name, i+1))
		}
	}
	for count := required; count <= len(parameters); count++ {
		calls = append(calls, fmt.Sprintf("%s() with at most %d required", method, count))
	}
	return calls
}

func javaNames(source string) []string {
	return slices.Concat(
		findNames("maven ", `^  <(?:groupId|artifactId)>(.+)<`, source),
		findNames("setting ", `System\.get(?:env|Property)\("(.+?)"`, source),
		javaTypes("", "", source),
	)
}

// javaTypes lists the public types at one indentation, with their members.
func javaTypes(outer, indent, source string) (names []string) {
	declaration := `public [a-z ]*(?:class|record|enum|interface) (\w+)(?:\(([^)]*)\))?([^{]*)\{`
	inner := indent + "    "
	for _, match := range findAll("^"+indent+declaration+`.*\n((?:`+inner+`.*\n|\n)*)`, source) {
		name := outer + match[1]
		components, supertypes, body := match[2], match[3], match[4]
		names = append(names, name)
		names = append(names, findNames(name+" is a ", `\b([A-Z]\w+)`, supertypes)...)
		if components != "" {
			names = append(names, name+": "+javaSignature(match[1], components))
		}
		for _, component := range splitParameters(components) {
			names = append(names, name+": "+component+"()")
		}
		names = append(names, findNames(name+".", "^"+inner+`([A-Z_]+)(?:[,;(]|$)`, body)...)
		for _, method := range findAll("^"+inner+`public ([^({=;]+)\(([^)]*)\)`, body) {
			if !strings.HasPrefix(method[1], "record ") {
				names = append(names, name+": "+javaSignature(strings.ReplaceAll(method[1], "synchronized ", ""), method[2]))
			}
		}
		names = append(names, javaTypes(name+".", inner, body)...)
	}
	return names
}

// javaSignature leaves out the names of the parameters, which no caller uses.
func javaSignature(method, parameters string) string {
	var types []string
	for _, parameter := range splitParameters(parameters) {
		types = append(types, parameter[:strings.LastIndex(parameter, " ")])
	}
	return method + "(" + strings.Join(types, ", ") + ")"
}

const samplePython = `__all__ = ["Cluster"]
class Cluster:
    url: str

    def kill(self, node: dict[str, int], wait: int = 0, *, when: str = "") -> None:
        self._killed = True
`

const sampleJava = `public final class Cluster implements Extension {
    public enum Moment {
        BEFORE,
        AFTER
    }

    public record Header(String key) {}

    public Fault kill(Map<String, Long> node, int wait) {
    }
    private void start() {}
}
`

// The lists of names lose an entry with each change that breaks a caller, and with no other change.
func TestIntegrationNamesShowBreakingChanges(t *testing.T) {
	for _, c := range []struct {
		from, to string
		breaks   bool
	}{
		{`["Cluster"]`, "[]", true},
		{"url", "address", true},
		{"when", "moment", true},
		{"int = 0", "int", true},
		{"wait: int = 0, *", "*, wait: int = 0", true},
		{"*,", "*, zone: str,", true},
		{"*,", `zone: str = "", *,`, false},
		{"int],", "int] = {},", false},
		{"_killed", "_dead", false},
		{"AFTER", "LATER", true},
		{"String key", "String name", true},
		{"int wait", "long wait", true},
		{"public Fault", "Fault", true},
		{"public final class", "final class", true},
		{" implements Extension", "", true},
		{"Extension", "Closeable, Extension", false},
		{"int wait", "int seconds", false},
		{"private void start", "public void begin", false},
	} {
		edit := strings.NewReplacer(c.from, c.to).Replace
		before := slices.Concat(pythonNames(samplePython), javaNames(sampleJava))
		after := slices.Concat(pythonNames(edit(samplePython)), javaNames(edit(sampleJava)))
		gone := slices.DeleteFunc(before, func(name string) bool { return slices.Contains(after, name) })
		if (len(gone) > 0) != c.breaks {
			t.Errorf("changing %q to %q removes %q", c.from, c.to, gone)
		}
	}
}
