// Package build says which build of a command runs.
package build

import (
	"cmp"
	"runtime/debug"
	"strings"
)

// stamp is the version of an archive, which its build sets with -ldflags -X. Go knows none with -buildvcs=false.
var stamp string

// Version is what --version prints behind the command's name: the module's version, the
// revision that it was built from, and Go's version.
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown: it was built without Go modules"
	}
	return versionOf(info)
}

func versionOf(info *debug.BuildInfo) string {
	const devel = "(devel)" // as Go calls what has no version
	version := info.Main.Version
	if version == "" || version == devel {
		version = cmp.Or(stamp, devel)
	}
	settings := map[string]string{} // only looked up
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	parts := []string{version}
	if revision := settings["vcs.revision"]; revision != "" {
		if settings["vcs.modified"] == "true" {
			revision += " with changes"
		}
		parts = append(parts, "revision "+revision)
	}
	return strings.Join(append(parts, info.GoVersion), ", ")
}
