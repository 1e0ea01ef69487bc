package patch

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

// valuesKeys has the keys under which charts take the settings that are no properties, by the settings' names in a scenario.
var valuesKeys = map[string][]string{"count": {"replicaCount", "replicas"}, factor: {factor, "replicas"}}

var (
	helmOutput = regexp.MustCompile(`(?m)^# Source: .*/templates/`)
	// valuesLine matches NAME: VALUE and NAME=VALUE, which is no comment.
	valuesLine = regexp.MustCompile(`^[\s-]*["']?([\w.-]+)["']?\s*[:=]\s*["']?([\w.+-]+)["']?\s*(?:#.*)?$`)
	withLine   = regexp.MustCompile(`:\d+$`)
)

// InValues returns the place of a setting in the user's values, if a file is the output of Helm that stands for those values.
// The line is 0 unless exactly one line has the setting's name and value. The path is empty if the values cannot be found.
func InValues(s *spec.Scenario, file string, setting spec.KV) (path string, line int) {
	source := sourceOf(s, file)
	if source == "" || !helmOutput.MatchString(textOf(file)) {
		return "", 0
	}
	files := []string{source}
	if !userfile.IsRegular(source) { // a chart, whose template may have the value too
		files, _ = filepath.Glob(filepath.Join(source, "*values*.y*ml"))
		source = ""
	}
	var found []origin
	for _, name := range files {
		for i, text := range strings.Split(textOf(name), "\n") {
			if states(text, setting) {
				found = append(found, origin{File: name, Line: i + 1})
			}
		}
	}
	if len(found) == 1 {
		return found[0].File, found[0].Line
	}
	return source, 0
}

// sourceOf returns the file or the chart for which an output stands, or "".
func sourceOf(s *spec.Scenario, output string) string {
	if s.ImportedFrom == nil {
		return ""
	}
	for _, path := range s.ImportedFrom.Paths {
		if source, input := userfile.SplitPath(path); source != "" && filepath.Clean(input) == filepath.Clean(output) {
			return withLine.ReplaceAllString(source, "")
		}
	}
	return ""
}

// textOf is empty for a file that cannot be read.
func textOf(name string) string {
	if !userfile.IsRegular(name) {
		return ""
	}
	data, _ := fileio.ReadStart(name, userfile.FileBytesMax)
	return string(data)
}

// states accepts any spelling of the name, such as minInsyncReplicas or KAFKA_CFG_MIN_INSYNC_REPLICAS.
func states(line string, setting spec.KV) bool {
	parts := valuesLine.FindStringSubmatch(line)
	if parts == nil || parts[2] != setting.Value {
		return false
	}
	written := strings.TrimPrefix(strings.TrimPrefix(relaxed(parts[1]), "kafka"), "cfg")
	return slices.ContainsFunc(append([]string{setting.Name}, valuesKeys[setting.Name]...), func(name string) bool {
		return relaxed(name) == written
	})
}
