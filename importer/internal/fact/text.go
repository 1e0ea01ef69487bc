package fact

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/textlayout"
)

// MarkUnresolved marks a part of a text that an expression of Helm or Terraform would have supplied.
func MarkUnresolved(name string) string { return "«" + name + "»" }

var UnresolvedMark = regexp.MustCompile(`«([^»]*)»`)

var InlineComment = regexp.MustCompile(`\s+#.*$`)

// MayEqual compares two names, of which one may be missing or depend on a variable.
func MayEqual(a, b string) bool {
	return a == b || a == "" || b == "" || strings.ContainsAny(a+b, "«$")
}

func IsNumber(text string) bool {
	_, err := strconv.ParseInt(text, 10, 64)
	return err == nil
}

var topicName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,249}$`)

func IsTopicName(name string) bool { return topicName.MatchString(name) && name != "." && name != ".." }

// Quoted returns a name as one word of a shell's command.
func Quoted(name string) string { return textlayout.ShellWord(name) }

func SplitNames(text string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return c == ',' || c == ';' || c == ' ' || c == '\n' })
}

func SplitImage(reference string) (name, tag string) {
	name, _, _ = strings.Cut(reference, "@")
	start := strings.LastIndex(name, "/") + 1
	base, tag, _ := strings.Cut(name[start:], ":")
	return name[:start] + base, tag
}
