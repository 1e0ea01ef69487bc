package supervisor

import (
	"bufio"
	"io/fs"
	"regexp"
	"strings"
)

// closedConnection matches the line in which brokerd says why it has closed a connection.
var closedConnection = regexp.MustCompile(`level=WARN msg="closing connection of [^ ]+: (.{1,300})"$`)

// loggedRefusal returns the first reason that a broker's log gives for refusing a request of this name, or "".
func loggedRefusal(logs fs.FS, request string) string {
	names, _ := fs.Glob(logs, "*broker-*.log") // the pattern is valid
	for _, name := range names {
		if reason := refusalInLog(logs, name, request); reason != "" {
			return reason
		}
	}
	return ""
}

func refusalInLog(logs fs.FS, name, request string) string {
	log, err := logs.Open(name)
	if err != nil {
		return ""
	}
	defer func() { _ = log.Close() }() // it was only read
	for lines := bufio.NewScanner(log); lines.Scan(); {
		if match := closedConnection.FindStringSubmatch(lines.Text()); match != nil && strings.HasPrefix(match[1], request+" ") {
			return match[1]
		}
	}
	return ""
}
