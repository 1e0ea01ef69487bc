package scenarios

import (
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strings"
)

//go:embed museum/*.yaml
var museumFiles embed.FS

// Museum lists the names of the museum's scenarios, sorted. Each turns on one known bug of a
// real system, and is expected to fail.
func Museum() []string {
	entries, err := fs.ReadDir(museumFiles, "museum")
	if err != nil {
		panic(err) // embedded at build time
	}
	names := make([]string, len(entries))
	for i, entry := range entries {
		names[i] = strings.TrimSuffix(entry.Name(), ".yaml")
	}
	slices.Sort(names)
	return names
}

// ReadMuseum returns the text of one of the museum's scenarios.
func ReadMuseum(name string) ([]byte, error) {
	data, err := museumFiles.ReadFile("museum/" + name + ".yaml")
	if err != nil {
		return nil, fmt.Errorf("no museum scenario %q", name)
	}
	return data, nil
}
