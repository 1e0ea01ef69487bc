package compat

import (
	"archive/zip"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var (
	releaseDir = flag.String("release", "", "`directory` with a release's programs, and its source in src/")
	record     = flag.String("record", "", "write testdata/`COMMIT` again from -release, and test only that release")
)

const (
	firstRelease release = "75d17af9"
	// secondRelease added the console, shards and traffic traces.
	secondRelease release = "7f3ea9ab"
	// thirdRelease added the reports of load tests, the integrations, and simrun's serve, fix and limit.
	thirdRelease release = "31e98fd1"
	// fourthRelease added simrun check with its drills and baselines, the drills of a program, and scenarios with origins and mirrors.
	fourthRelease release = "a9df4d93"
	// fifthRelease added the packages importer and advisor, simrun size with its price files, --prometheus, and a program's
	// dependencies and results outside Kafka.
	fifthRelease release = "b9743143"
	// sixthRelease added tiered storage, .windtunnel.yaml and the saved cases of simrun test.
	sixthRelease release = "483e1fa6"
)

// release is the commit of a release, and the name of its directory in testdata.
type release string

// releasesSince returns a release of testdata/releases.txt and the later ones. While a release is recorded, it returns no other.
func releasesSince(t *testing.T, first release) []string {
	text, err := os.ReadFile("testdata/releases.txt")
	check(t, err)
	names := strings.Fields(string(text))
	if *record != "" && !slices.Contains(names, *record) {
		names = append(names, *record)
	}
	from := slices.Index(names, string(first))
	if from < 0 {
		t.Fatalf("testdata/releases.txt lacks %s", first)
	}
	return slices.DeleteFunc(names[from:], func(name string) bool { return *record != "" && name != *record })
}

// eachRelease runs a test for every release.
func eachRelease(t *testing.T, test func(*testing.T, release)) {
	eachReleaseSince(t, firstRelease, test)
}

// eachReleaseSince is eachRelease for what earlier releases did not have.
func eachReleaseSince(t *testing.T, first release, test func(*testing.T, release)) {
	for _, name := range releasesSince(t, first) {
		t.Run(name, func(t *testing.T) { test(t, release(name)) })
	}
}

// withLastRelease runs a test of the flags, keys or names that the manual shows. Only the last release has a recording of those.
func withLastRelease(t *testing.T, test func(*testing.T, release)) {
	names := releasesSince(t, firstRelease)
	last := names[len(names)-1]
	t.Run(last, func(t *testing.T) { test(t, release(last)) })
}

func (r release) isLast(t *testing.T) bool {
	names := releasesSince(t, firstRelease)
	return string(r) == names[len(names)-1]
}

func (r release) recording() bool { return string(r) == *record }

func (r release) path(name string) string { return filepath.Join("testdata", string(r), name) }

// pack stores a directory as NAME.zip.
func (r release) pack(t *testing.T, name, dir string) {
	t.Helper()
	check(t, os.MkdirAll(r.path(""), 0o755))
	file, err := os.Create(r.path(name + ".zip"))
	check(t, err)
	archive := zip.NewWriter(file)
	check(t, errors.Join(archive.AddFS(os.DirFS(dir)), archive.Close(), file.Close()))
}

// unpack extracts NAME.zip into a temporary directory.
func (r release) unpack(t *testing.T, name string) string {
	t.Helper()
	archive, err := zip.OpenReader(r.path(name + ".zip"))
	check(t, err)
	dir := t.TempDir()
	check(t, errors.Join(os.CopyFS(dir, archive), archive.Close()))
	return dir
}

// requireNames fails for each name of the release that today's code lacks. list takes the path of a program, or of the sourceTree.
func (r release) requireNames(t *testing.T, file, program string, list func(path string) []string) {
	t.Helper()
	if r.recording() {
		names := slices.Compact(slices.Sorted(slices.Values(list(released(t, program)))))
		writeFile(t, r.path(file), []byte(strings.Join(names, "\n")+"\n"))
	}
	text, err := os.ReadFile(r.path(file))
	check(t, err)
	if strings.TrimSpace(string(text)) == "" {
		t.Fatalf("%s is empty", r.path(file))
	}
	today := list(current(t, program))
	for line := range strings.Lines(string(text)) {
		if name := strings.TrimSpace(line); !slices.Contains(today, name) {
			t.Errorf("%s: %s is gone", r.path(file), name)
		}
	}
}

// released returns the path of a file of the release in -release.
func released(t *testing.T, name string) string {
	t.Helper()
	if *releaseDir == "" {
		t.Fatal("-release DIR is missing; make upgrade and make compat-record pass it")
	}
	path, err := filepath.Abs(filepath.Join(*releaseDir, name))
	check(t, err)
	return path
}

// eachBuildSince runs a test that needs no recording on today's programs. While a release is recorded it also runs on that
// release's, which shows that the test describes what was released.
func eachBuildSince(t *testing.T, first release, test func(t *testing.T, program func(*testing.T, string) string)) {
	if slices.Contains(releasesSince(t, first), *record) {
		t.Run(*record, func(t *testing.T) { test(t, released) })
	}
	t.Run("today", func(t *testing.T) { test(t, current) })
}
