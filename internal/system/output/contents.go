package output

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

// listFile is the list of what was written into a directory, with one entry on each line.
const listFile = ".windtunnel-files"

// listStart is how each line of the list begins.
const listStart = `{"output":`

// entry is a file, or a directory with a list of its own.
type entry struct {
	Group    string `json:"output"`
	File     string `json:"file,omitempty"` // relative and with slashes, like Child
	Checksum string `json:"xxh3,omitempty"`
	Child    string `json:"directory,omitempty"`

	isUnlisted, isJournal bool // see layout
}

// contents is what commands have written into one directory.
type contents struct {
	dir     string
	entries []entry // in the order of writing
	byFile  map[string][]entry
}

// readContents reads a directory's list, and adds what a kind recognizes without a list.
func readContents(dir string, kind Kind) (*contents, error) {
	c := &contents{dir: dir, byFile: map[string][]entry{}}
	list, err := Read(c.path(listFile))
	if err != nil && !isAbsent(err) {
		return nil, err
	}
	// Another process may have just created the list.
	if start := list[:min(len(list), len(listStart))]; !strings.HasPrefix(listStart, string(start)) {
		return nil, &refusal{c.path(listFile), notOurs}
	}
	for line := range bytes.Lines(list) {
		var e entry
		line = line[max(bytes.LastIndex(line, []byte(listStart)), 0):]
		isWhole := json.Unmarshal(line, &e) == nil // a full disk can tear a line, whose file was then never written
		if name := e.File + e.Child; isWhole && filepath.IsLocal(name) && path.Clean(name) != "." {
			c.add(e)
		}
	}
	for _, l := range kind.unlisted {
		c.addUnlisted(l, kind.group)
	}
	return c, nil
}

func (c *contents) add(e entry) {
	c.entries = append(c.entries, e)
	if e.File != "" {
		c.byFile[e.File] = append(c.byFile[e.File], e)
	}
}

func (c *contents) path(name string) string { return filepath.Join(c.dir, filepath.FromSlash(name)) }

func (c *contents) isListed(name string) bool {
	return slices.ContainsFunc(c.byFile[name], func(e entry) bool { return !e.isUnlisted })
}

// owns reports whether a file is still as a command has written it.
func (c *contents) owns(name string) bool {
	info, err := os.Lstat(c.path(name))
	if len(c.byFile[name]) == 0 || err != nil || info.IsDir() {
		return false
	}
	if !c.isListed(name) {
		return info.Mode().IsRegular()
	}
	sum, err := checksumOf(c.path(name))
	return err == nil && slices.ContainsFunc(c.byFile[name], func(e entry) bool { return e.Checksum == sum })
}

// remove deletes the files of some entries, unless a user has changed them, and takes the entries out of the list.
// It deletes in the reverse order of writing, so that the file which marks an output as complete goes first.
func (c *contents) remove(isWanted func(entry) bool) error {
	var rest []entry
	isListShorter := false
	for _, e := range slices.Backward(c.entries) {
		if !isWanted(e) {
			rest = append(rest, e)
			continue
		}
		isListShorter = isListShorter || !e.isUnlisted
		if e.File != "" && c.owns(e.File) {
			if err := os.Remove(c.path(e.File)); err != nil && !isAbsent(err) {
				return err
			}
		}
		c.removeIfEmpty(e.File + e.Child)
	}
	if !isListShorter {
		return nil
	}
	slices.Reverse(rest)
	list := encode(slices.DeleteFunc(rest, func(e entry) bool { return e.isUnlisted }))
	if len(list) == 0 {
		return os.Remove(c.path(listFile))
	}
	return fileio.WriteWhole(c.path(listFile), list, 0o644)
}

// removeIfEmpty deletes the directories on a relative path that have nothing left.
func (c *contents) removeIfEmpty(name string) {
	for ; name != "."; name = path.Dir(name) {
		if info, err := os.Lstat(c.path(name)); err == nil && info.IsDir() {
			_ = os.Remove(c.path(name)) // it fails unless the directory is empty
		}
	}
}

// appendToList records entries with one write, because several processes may add to a list at the same time.
func appendToList(dir string, entries []entry) error {
	if len(entries) == 0 {
		return nil
	}
	list, err := os.OpenFile(filepath.Join(dir, listFile), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	_, err = list.Write(encode(entries))
	return errors.Join(err, list.Close())
}

func encode(entries []entry) []byte {
	var lines bytes.Buffer
	for _, e := range entries {
		_ = json.NewEncoder(&lines).Encode(e) // an entry has only strings
	}
	return lines.Bytes()
}

// checksumOf returns only the type of a symbolic link or a socket, which a user's program can leave in a cluster's directory.
func checksumOf(file string) (string, error) {
	if info, err := os.Lstat(file); err == nil && !info.Mode().IsRegular() {
		return info.Mode().Type().String(), nil
	}
	in, err := os.Open(file)
	if err != nil {
		return "", err
	}
	defer func() { _ = in.Close() }() // it is only read
	return checksum(in)
}

func checksum(content io.Reader) (string, error) {
	hash := xxh3.New()
	_, err := io.Copy(hash, content)
	return fmt.Sprintf("%016x", hash.Sum64()), err
}

// glob returns the names below a directory that match patterns of [path.Match]. The pattern DIR/** matches what filesBelow returns.
func glob(dir string, patterns ...string) (names []string) {
	files := os.DirFS(dir)
	for _, pattern := range patterns {
		pattern, isTree := strings.CutSuffix(pattern, "/**")
		matches, _ := fs.Glob(files, pattern) // the patterns are well-formed
		if !isTree {
			names = append(names, matches...)
			continue
		}
		for _, match := range matches {
			names = append(names, filesBelow(dir, match)...)
		}
	}
	return names
}

// filesBelow lists a tree, with a slash after each directory. It follows no symbolic link.
func filesBelow(dir, tree string) (names []string) {
	_ = filepath.WalkDir(filepath.Join(dir, tree), func(file string, e fs.DirEntry, err error) error {
		name, _ := filepath.Rel(dir, file)
		switch {
		case err != nil: // what cannot be read is not listed, and so is never deleted
		case e.IsDir():
			names = append(names, filepath.ToSlash(name)+"/")
		default:
			names = append(names, filepath.ToSlash(name))
		}
		return nil
	})
	return names
}
