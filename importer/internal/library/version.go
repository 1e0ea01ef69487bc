package library

import (
	"fmt"
	"github.com/windtunnel/windtunnel/broker/config"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// number is a major, a minor and a patch version.
type number []int

// anyPart is above each part of a real version.
const anyPart = 1 << 20

var (
	newest = number{anyPart, anyPart, anyPart}
	digits = regexp.MustCompile(`^\d+(\.\d+){0,2}`)
)

func partsOf(text string) (parts number) {
	for part := range strings.SplitSeq(digits.FindString(text), ".") {
		n, _ := strconv.Atoi(part) // no digits give 0
		parts = append(parts, n)
	}
	return parts
}

func (n number) filled(with int) number {
	return slices.Concat(n, slices.Repeat(number{with}, 3-len(n)))
}

// previous returns the newest version that is older.
func (n number) previous() number {
	last := len(n) - 1
	for last > 0 && n[last] == 0 {
		last--
	}
	return append(slices.Clone(n[:last]), n[last]-1).filled(anyPart)
}

func parseNumber(text string) number { return partsOf(text).filled(0) }

// Version is the versions that a project's files allow. The zero Version is not known.
type Version struct {
	// Text is what the files state, such as "Spring Boot 2.5.4".
	Text     string
	from, to number
	// isPinned is set if the files state one version, which may still bring a range of the library's versions.
	isPinned bool
}

// IsKnown reports whether a file says anything about the version.
func (v Version) IsKnown() bool { return v.from != nil }

// IsBefore reports whether all allowed versions are older than one version.
func (v Version) IsBefore(version string) bool {
	return v.IsKnown() && slices.Compare(v.to, parseNumber(version)) < 0
}

// IsSince reports whether no allowed version is older than one version.
func (v Version) IsSince(version string) bool {
	return v.IsKnown() && slices.Compare(v.from, parseNumber(version)) >= 0
}

var constraint = regexp.MustCompile(`(===?|~=|[<>!]=?|[~^\[])?\s*v?(\d+(?:\.\d+){0,2})(\.[*x+])?[\w.+-]*`)

// parseVersion reads a version or a range, as Go, Maven, Gradle, pip, Poetry, npm and NuGet write them.
func parseVersion(text string) (v Version) {
	for _, match := range constraint.FindAllStringSubmatch(text, -1) {
		if !v.IsKnown() {
			v = Version{from: parseNumber("0"), to: newest}
		}
		parts := partsOf(match[2])
		switch operator := match[1]; {
		case operator == "!=":
		case strings.Contains(text, "||"):
			return Version{}
		case operator == "<":
			v.to = parts.filled(0).previous()
		case operator == "<=":
			v.to = parts.filled(0)
		case operator == ">", operator == ">=":
			v.from = parts.filled(0)
		case operator == "[": // Maven's [1,2) is taken to have no upper end
			return Version{from: parts.filled(0), to: newest}
		default:
			v.from, v.to = parts.filled(0), upperEnd(operator, parts, match[3] != "")
		}
	}
	return v
}

func upperEnd(operator string, parts number, isWildcard bool) number {
	switch {
	case isWildcard:
		return parts.filled(anyPart)
	case operator == "~=":
		return parts[:max(len(parts)-1, 1)].filled(anyPart)
	case operator == "~", operator == "^" && parts[0] == 0:
		return parts[:min(len(parts), 2)].filled(anyPart)
	case operator == "^":
		return parts[:1].filled(anyPart)
	}
	return parts.filled(0)
}

// JavaRelease returns the simulated release of the Java client that is nearest to the version. It returns "" for a range of releases,
// and for a release that is newer than all.
func (v Version) JavaRelease() string {
	const oldest = "3.6"
	if v.IsBefore(oldest) {
		return oldest
	}
	var release config.Release
	if !v.IsKnown() || !slices.Equal(v.from[:2], v.to[:2]) || release.Parse(fmt.Sprint(v.from[0], ".", v.from[1])) != nil {
		return ""
	}
	return release.String()
}
