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

// firstRelease has no console, shards or traffic traces.
const firstRelease release = "75d17af9"

// release is the commit of a release, and the name of its directory in testdata.
type release string

// eachRelease runs a test for every release in testdata/releases.txt.
func eachRelease(t *testing.T, test func(*testing.T, release)) {
	text, err := os.ReadFile("testdata/releases.txt")
	check(t, err)
	names := strings.Fields(string(text))
	if *record != "" {
		names = []string{*record}
	}
	if len(names) == 0 {
		t.Fatal("testdata/releases.txt is empty")
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) { test(t, release(name)) })
	}
}

// eachLaterRelease is eachRelease for what the first release did not have.
func eachLaterRelease(t *testing.T, test func(*testing.T, release)) {
	eachRelease(t, func(t *testing.T, r release) {
		if r == firstRelease {
			t.Skip("this release did not have it")
		}
		test(t, r)
	})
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

// requireNames fails for each name of the release that today's code lacks. list takes the path of a program.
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

// eachBuild runs a test that needs no recording on today's programs. While a release is recorded it also runs on that
// release's, which shows that the test describes what was released.
func eachBuild(t *testing.T, test func(t *testing.T, program func(*testing.T, string) string)) {
	if *record != "" && release(*record) != firstRelease {
		t.Run(*record, func(t *testing.T) { test(t, released) })
	}
	t.Run("today", func(t *testing.T) { test(t, current) })
}
