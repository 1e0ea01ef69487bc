package output

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func put(t rapid.TB, path, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
		t.Fatal(err)
	}
}

// filesOf returns the content of each file below a directory, except the lists.
func filesOf(t rapid.TB, dir string) map[string]string {
	files := map[string]string{}
	for _, name := range filesBelow(dir, ".") {
		if !strings.HasSuffix(name, "/") && filepath.Base(name) != listFile {
			text, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
			files[name] = string(text)
		}
	}
	return files
}

// Goal: whatever users and commands do in turn, the directory has the user's files as they were, and the last output of each group.
func TestOnlyTheLastOutputAndTheUsersFilesRemain(t *testing.T) {
	names := []string{
		"result.json", "junit.xml", "scenario.yaml", "size.yaml", "notes.txt", "produce.baseline.hgrm", "porcupine-notes.html",
		"a-1/result.json", "a-1/notes.txt", "a-2/result.json", "scenario.traces/one",
	}
	commands := map[string]struct {
		kind     Kind
		children []string
		files    []string
	}{
		"run":      {Run, nil, []string{"scenario.traces/one", "scenario.yaml", "junit.xml", "result.json"}},
		"load":     {Report, nil, []string{"junit.xml", "result.json"}},
		"two runs": {Runs, []string{"a-1", "a-2"}, []string{"junit.xml"}},
		"one more": {Runs, []string{"a-2"}, []string{"junit.xml"}},
		"size":     {Size, nil, []string{"size.yaml"}},
	}
	base := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		dir, _ := os.MkdirTemp(base, "[odd name]")
		users, outputs := map[string]string{}, map[string]map[string]string{}
		for step := range rapid.IntRange(1, 8).Draw(t, "steps") {
			text := fmt.Sprint("of step ", step)
			if rapid.Bool().Draw(t, "the user acts") {
				name := rapid.SampledFrom(names).Draw(t, "file")
				users[name] = text
				put(t, filepath.Join(dir, name), text)
				continue
			}
			command := commands[rapid.SampledFrom(slices.Sorted(maps.Keys(commands))).Draw(t, "command")]
			out, written := Dir{Path: dir, Kind: command.kind}, map[string]string{}
			var children []Dir
			for _, name := range command.children {
				children, written[name+"/result.json"] = append(children, out.Child(name, Run)), text
			}
			var files []Content
			for _, name := range command.files {
				files, written[name] = append(files, Content{Name: name, Data: []byte(text)}), text
			}
			isInTheWay := slices.ContainsFunc(names, func(name string) bool { return users[name] != "" && written[name] != "" })
			err := out.Claim(children...)
			if (err != nil) != isInTheWay {
				t.Fatalf("got %v; a user's file is in the way: %t", err, isInTheWay)
			}
			if err != nil {
				continue
			}
			for _, child := range children {
				err = errors.Join(err, child.Replace(Content{Name: "result.json", Data: []byte(text)}))
			}
			if err := errors.Join(err, out.Write(files...)); err != nil {
				t.Fatal(err)
			}
			outputs[command.kind.group] = written
		}
		want := map[string]string{}
		for _, written := range outputs {
			maps.Copy(want, written)
		}
		maps.Copy(want, users)
		if diff := cmp.Diff(want, filesOf(t, dir)); diff != "" {
			t.Fatal(diff)
		}
	})
}

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("got %v; want %q", err, part)
		}
	}
}

// Goal: an earlier output that the command reads is not removed, also not from a child or under another name.
func TestAnInputIsNeverAnOutput(t *testing.T) {
	out := Dir{Path: t.TempDir(), Kind: Runs}
	child := out.Child("a-1", Run)
	if err := errors.Join(out.Claim(child), child.Write(Content{Name: "scenario.yaml", Data: []byte("name: a")})); err != nil {
		t.Fatal(err)
	}
	input, link := filepath.Join(child.Path, "scenario.yaml"), filepath.Join(t.TempDir(), "link.yaml")
	if err := os.Link(input, link); err != nil {
		t.Fatal(err)
	}
	out.Inputs, child.Inputs = []string{link}, []string{link}
	wantError(t, out.Claim(), input, "is an input")
	wantError(t, child.Replace(Content{Name: "scenario.yaml"}), input, "is an input")
	wantError(t, File{Path: input, IsOurs: BeginsWith("name"), Inputs: out.Inputs}.Write(nil), input, "is an input")
	if got := filesOf(t, out.Path)["a-1/scenario.yaml"]; got != "name: a" {
		t.Errorf("the input has %q", got)
	}
}

// Goal: neither a list from somewhere else nor a symbolic link makes a command delete a file outside its directory.
func TestNothingOutsideIsRemoved(t *testing.T) {
	base := t.TempDir()
	out, other := Dir{Path: filepath.Join(base, "out"), Kind: Run}, Dir{Path: filepath.Join(base, "other"), Kind: Run}
	if err := other.Write(Content{Name: "result.json", Data: []byte("kept")}); err != nil {
		t.Fatal(err)
	}
	sum, _ := checksum(strings.NewReader("kept"))
	put(t, filepath.Join(out.Path, listFile), string(encode([]entry{
		{Group: groupReport, File: "../other/result.json", Checksum: sum}, {Group: groupReport, Child: "../other"},
		{Group: groupReport, Child: "link"}, {Group: groupReport, Child: "."},
	})))
	if err := errors.Join(os.Symlink(other.Path, filepath.Join(out.Path, "link")), out.Claim()); err != nil {
		t.Fatal(err)
	}
	if got := filesOf(t, other.Path)["result.json"]; got != "kept" {
		t.Errorf("the other report has %q", got)
	}
}

// Goal: the files of a cluster go with their report, and a file that a user has put among them stays.
func TestRecord(t *testing.T) {
	out := Dir{Path: t.TempDir(), Kind: RealRun}
	cluster := out.Child("cluster", Parent)
	run := func() {
		t.Helper()
		put(t, filepath.Join(cluster.Path, "broker-1/orders-0/0.log"), "records")
		err := errors.Join(os.Mkdir(filepath.Join(cluster.Path, "empty"), 0o755), os.Symlink("absent", filepath.Join(cluster.Path, "link")))
		if err := errors.Join(err, cluster.Record(), out.Add(cluster)); err != nil {
			t.Fatal(err)
		}
	}
	run()
	if err := out.Claim(); err != nil || len(filesBelow(out.Path, ".")) != 1 {
		t.Fatalf("got %v, and %q are left", err, filesBelow(out.Path, "."))
	}
	run()
	put(t, filepath.Join(cluster.Path, "broker-1/notes.txt"), "mine")
	wantError(t, out.Claim(), "notes.txt", "did not write")
}

// Goal: a single file replaces only its own kind, and a sealed file only until a user changes it.
func TestFile(t *testing.T) {
	sealed := string(Seal([]byte("name: a\n")))
	for before, isReplaced := range map[string]bool{
		"": true, sealed: true, "name: a\n": false, "# mine\n" + sealed: false, sealed + "a: 1": false,
	} {
		file := File{Path: filepath.Join(t.TempDir(), "small.yaml"), Flag: "--out", IsOurs: IsSealed}
		put(t, file.Path, before)
		err := file.Write([]byte("new"))
		want := map[bool]string{true: "new", false: before}[isReplaced]
		if got := filesOf(t, filepath.Dir(file.Path)); (err == nil) != isReplaced || !cmp.Equal(got, map[string]string{"small.yaml": want}) {
			t.Errorf("over %q: got %v and %q", before, err, got)
		}
	}
	failed := File{Path: filepath.Join(t.TempDir(), "trace")}
	wantError(t, failed.Fill(func(w io.Writer) error { _, _ = io.WriteString(w, "half"); return errors.New("cut off") }), "cut off")
	if left := filesOf(t, filepath.Dir(failed.Path)); len(left) > 0 {
		t.Errorf("a failure has left %q", left)
	}
	if err := (File{Path: os.DevNull}).Write([]byte("text")); err != nil {
		t.Error(err)
	}
}

// Goal: an error has the path once, its reason and its cure, and keeps its cause.
func TestExplain(t *testing.T) {
	for cause, cure := range map[error]string{
		syscall.EACCES: "make it writable", syscall.ENOSPC: "free some space", syscall.ENOTDIR: "a file is where", syscall.EIO: "with --out",
	} {
		err := Explain("write", "out/result.json", "--out", errors.Join(&fs.PathError{Op: "write", Path: ".temporary", Err: cause}))
		wantError(t, err, "out/result.json", cause.Error(), cure)
		if strings.Contains(err.Error(), ".temporary") || !errors.Is(err, cause) {
			t.Error(err)
		}
	}
}

// Goal: a file past the limit is refused in one line.
func TestReadRefusesALargeFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "result.json")
	put(t, path, "")
	if err := os.Truncate(path, FileBytesMax+1); err != nil {
		t.Fatal(err)
	}
	_, err := Read(path)
	wantError(t, err, path, "more than 256 MiB")
}
