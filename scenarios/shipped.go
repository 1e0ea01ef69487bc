package scenarios

import (
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
)

//go:embed *.yaml museum/*.yaml
var files embed.FS

// Shipped lists the names of the scenarios that come with the program, sorted.
func Shipped() []string { return namesIn(".") }

// ReadShipped returns the text of a shipped scenario.
func ReadShipped(name string) ([]byte, error) {
	if slices.Contains(Shipped(), name) {
		return files.ReadFile(name + ".yaml")
	}
	if near := config.Nearest(name, Shipped()); near != "" {
		return nil, fmt.Errorf("no shipped scenario %q; did you mean %q?", name, near)
	}
	return nil, fmt.Errorf("no shipped scenario %q", name)
}

// Museum lists the names of the museum's scenarios, sorted. Each turns on one known bug of a
// real system, and is expected to fail.
func Museum() []string { return namesIn("museum") }

// ReadMuseum returns the text of one of the museum's scenarios.
func ReadMuseum(name string) ([]byte, error) {
	data, err := files.ReadFile("museum/" + name + ".yaml")
	if err != nil {
		return nil, fmt.Errorf("no museum scenario %q", name)
	}
	return data, nil
}

func namesIn(dir string) []string {
	entries, err := fs.ReadDir(files, dir)
	if err != nil {
		panic(err) // embedded at build time
	}
	var names []string
	for _, entry := range entries {
		if name, isScenario := strings.CutSuffix(entry.Name(), ".yaml"); isScenario {
			names = append(names, name)
		}
	}
	slices.Sort(names) // the entries are in the order of name.yaml, which differs
	return names
}
