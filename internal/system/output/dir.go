package output

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

// Dir is a directory for the output of a command. If its Path is empty, no output is wanted, and its methods do nothing.
type Dir struct {
	Path string
	Kind Kind
	// Flag is how the user names the directory, for messages. The default is --out.
	Flag string
	// Inputs are the files that the command reads.
	Inputs []string
}

// Content is a file to be written into a Dir.
type Content struct {
	Name string // relative, with slashes
	Data []byte
	// CopyOf is the path of a file to copy, in place of Data.
	CopyOf string
}

// Child returns a directory below d. Pass it to Claim or Add, so that it goes when d's output is replaced.
func (d Dir) Child(name string, kind Kind) Dir {
	if d.Path == "" {
		return Dir{}
	}
	d.Path, d.Kind = filepath.Join(d.Path, filepath.FromSlash(name)), kind
	return d
}

// Claim prepares the directory before a run. It refuses as Check does, also for the children. Then it removes the earlier output,
// so that nothing of that output is taken for the result of a run that is killed.
func (d Dir) Claim(children ...Dir) error {
	for _, child := range children {
		if err := child.CheckFiles(); err != nil {
			return err
		}
	}
	if err := d.Check(); err != nil {
		return err
	}
	if err := d.Clear(); err != nil {
		return err
	}
	return d.list(children)
}

// Add checks further children, and makes them a part of the directory's output.
func (d Dir) Add(children ...Dir) error {
	for _, child := range children {
		if err := child.CheckFiles(); err != nil {
			return err
		}
	}
	return d.list(children)
}

// Check refuses a directory in which the output would replace an input or a user's file. It creates the directory, and proves
// that a report fits into it.
func (d Dir) Check() error {
	if d.Path == "" {
		return nil
	}
	if err := d.CheckFiles(); err != nil {
		return err
	}
	if err := os.MkdirAll(d.Path, 0o755); err != nil {
		return d.explain("create the directory", d.Path, err)
	}
	return d.explain("write into", d.Path, probe(d.Path, probeBytes))
}

// Clear removes the earlier output of the directory's group, with its children. It keeps the files of the directories in keep.
func (d Dir) Clear(keep ...string) error {
	if d.Path == "" {
		return nil
	}
	kept := map[string]bool{}
	for _, dir := range keep {
		kept[fileio.RealPath(dir)] = true
	}
	return d.explain("remove the earlier output from", d.Path, d.clear(kept))
}

// Replace removes the files of the earlier output, and writes new ones in their order. It keeps the children, and a shard's results.
func (d Dir) Replace(files ...Content) error {
	if d.Path == "" {
		return nil
	}
	earlier, err := d.refuseContents(files)
	if err != nil {
		return err
	}
	isOwnFile := func(e entry) bool { return e.Group == d.Kind.group && e.File != "" && !e.isJournal }
	if err := earlier.remove(isOwnFile); err != nil {
		return d.explain("remove the earlier output from", d.Path, err)
	}
	return d.write(files)
}

// Write adds files to the output. Each file is complete or absent.
func (d Dir) Write(files ...Content) error {
	if d.Path == "" {
		return nil
	}
	if _, err := d.refuseContents(files); err != nil {
		return err
	}
	return d.write(files)
}

// Record adds to the output what other processes have written into the directory, which was empty before they started.
func (d Dir) Record() error {
	if d.Path == "" {
		return nil
	}
	var entries []entry
	for _, name := range filesBelow(d.Path, ".") {
		sum, _ := checksumOf(filepath.Join(d.Path, name)) // without a checksum the file counts as a user's
		entries = append(entries, entry{Group: d.Kind.group, File: name, Checksum: sum})
	}
	return d.explain("write into", d.Path, appendToList(d.Path, entries))
}

// Files returns the names of the files that make up the output in the directory, also if a user has changed them.
func (d Dir) Files() ([]string, error) {
	c, err := readContents(d.Path, d.Kind)
	if err != nil {
		return nil, d.explain("read", d.Path, err)
	}
	names := d.filesOfKind()
	for _, e := range c.entries {
		if e.Group == d.Kind.group && e.Checksum != "" && exists(c.path(e.File)) {
			names = append(names, e.File)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names))), nil
}

// FreeName returns a name that no user's file has: the name itself, or else the name with a number. It is for a file whose name is
// not known before the run.
func (d Dir) FreeName(name string) string {
	const numberMax = 1000
	free, extension := name, path.Ext(name)
	for number := 2; number < numberMax && d.refuseFile(free, map[string]*contents{}) != nil; number++ {
		free = fmt.Sprint(strings.TrimSuffix(name, extension), "-", number, extension)
	}
	return free
}

// filesOfKind returns the names in the directory that its kind would write.
func (d Dir) filesOfKind() []string {
	isDirectory := func(name string) bool { return strings.HasSuffix(name, "/") }
	return slices.DeleteFunc(glob(d.Path, d.Kind.names...), isDirectory)
}

// CheckFiles is the part of Check that creates nothing: it returns an error that names the first file in the way.
func (d Dir) CheckFiles() error {
	if d.Path == "" || !exists(d.Path) {
		return nil
	}
	owners := map[string]*contents{}
	for _, name := range append(d.filesOfKind(), listFile) {
		if err := d.refuseFile(name, owners); err != nil {
			return d.explain("write", filepath.Join(d.Path, name), err)
		}
	}
	return d.explain("read", d.Path, d.refuseInputs())
}

// refuseContents is CheckFiles for the files at hand. It also returns what the directory has.
func (d Dir) refuseContents(files []Content) (*contents, error) {
	c, err := readContents(d.Path, d.Kind)
	if err != nil {
		return nil, d.explain("read", d.Path, err)
	}
	owners := map[string]*contents{".": c}
	for _, f := range files {
		if err := d.refuseFile(f.Name, owners); err != nil {
			return nil, d.explain("write", c.path(f.Name), err)
		}
	}
	return c, nil
}

// refuseFile accepts a file that is absent, or that the list of a directory on its path owns. owners caches those lists.
func (d Dir) refuseFile(name string, owners map[string]*contents) (err error) {
	file, reason := filepath.Join(d.Path, filepath.FromSlash(name)), notOurs
	if isInput(file, d.Inputs) {
		return &refusal{file, anInput}
	}
	for dir := name; dir != "."; {
		dir = path.Dir(dir)
		if owners[dir] == nil {
			if owners[dir], err = readContents(filepath.Join(d.Path, dir), d.Kind); err != nil {
				return err
			}
		}
		relative, _ := filepath.Rel(dir, name)
		relative = filepath.ToSlash(relative)
		if relative == listFile || !exists(file) || owners[dir].owns(relative) {
			return nil
		}
		if owners[dir].isListed(relative) {
			reason = changed
		}
	}
	return &refusal{file, reason}
}

// refuseInputs refuses if Clear would remove an input.
func (d Dir) refuseInputs() error {
	if len(d.Inputs) == 0 {
		return nil
	}
	c, err := d.readWithChildren()
	if err != nil {
		return err
	}
	for _, e := range c.entries {
		switch {
		case e.Group != d.Kind.group:
		case e.Child != "":
			if err := d.Child(e.Child, Parent).refuseInputs(); err != nil {
				return err
			}
		case isInput(c.path(e.File), d.Inputs) && c.owns(e.File):
			return &refusal{c.path(e.File), anInput}
		}
	}
	return nil
}

// readWithChildren returns the contents with all children that are directories, and no symbolic links to somewhere else.
func (d Dir) readWithChildren() (*contents, error) {
	c, err := readContents(d.Path, d.Kind)
	if err != nil {
		return nil, err
	}
	if d.Kind.group == groupReport {
		c.addUnlistedRuns()
	}
	c.entries = slices.DeleteFunc(c.entries, func(e entry) bool {
		info, err := os.Lstat(c.path(e.Child))
		return e.Child != "" && err == nil && !info.IsDir()
	})
	return c, nil
}

func (d Dir) clear(kept map[string]bool) error {
	c, err := d.readWithChildren()
	if err != nil {
		return err
	}
	isWanted := func(e entry) bool {
		isKept := len(kept) > 0 && kept[fileio.RealPath(c.path(e.Child))]
		return e.Group == d.Kind.group && !isKept
	}
	for _, e := range c.entries {
		if e.Child != "" && isWanted(e) {
			if err := d.Child(e.Child, Parent).clear(kept); err != nil {
				return err
			}
		}
	}
	return c.remove(isWanted)
}

func (d Dir) list(children []Dir) error {
	var entries []entry
	for _, child := range children {
		if name, err := filepath.Rel(d.Path, child.Path); d.Path != "" && err == nil && name != "." {
			entries = append(entries, entry{Group: d.Kind.group, Child: filepath.ToSlash(name)})
		}
	}
	if len(entries) == 0 {
		return nil
	}
	if err := os.MkdirAll(d.Path, 0o755); err != nil {
		return d.explain("create the directory", d.Path, err)
	}
	return d.explain("write into", d.Path, appendToList(d.Path, entries))
}

// write lists the files first, so that a kill leaves no file that the next command would take for a user's.
func (d Dir) write(files []Content) error {
	var entries []entry
	for _, f := range files {
		file := filepath.Join(d.Path, filepath.FromSlash(f.Name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return d.explain("create the directory", filepath.Dir(file), err)
		}
		e := entry{Group: d.Kind.group, File: f.Name}
		if err := f.read(func(content io.Reader) (err error) { e.Checksum, err = checksum(content); return err }); err != nil {
			return err
		}
		entries = append(entries, e)
	}
	if err := appendToList(d.Path, entries); err != nil {
		return d.explain("write into", d.Path, err)
	}
	for _, f := range files {
		file := &fileio.Replacement{Path: filepath.Join(d.Path, filepath.FromSlash(f.Name)), Mode: 0o644}
		if err := file.Finish(f.read(func(content io.Reader) error { _, err := io.Copy(file, content); return err })); err != nil {
			return d.explain("write", file.Path, err)
		}
	}
	return nil
}

// read passes the file's content to a function.
func (f Content) read(use func(io.Reader) error) error {
	if f.CopyOf == "" {
		return use(bytes.NewReader(f.Data))
	}
	in, err := os.Open(f.CopyOf)
	if err != nil {
		return err
	}
	return errors.Join(use(in), in.Close())
}

func (d Dir) explain(action, path string, err error) error {
	return Explain(action, path, cmp.Or(d.Flag, "--out"), err)
}

// probeBytes is about the size of a report, so that a disk that is almost full is noticed before a long run.
const probeBytes = 4 << 20

// probe proves that some bytes can be written into a directory.
func probe(dir string, size int) error {
	file, err := os.CreateTemp(dir, ".probe-*")
	if err != nil {
		return err
	}
	_, err = file.Write(make([]byte, size))
	if err == nil {
		err = file.Sync() // some file systems find space only now
	}
	return cmp.Or(err, errors.Join(file.Close(), os.Remove(file.Name())))
}

func isInput(file string, inputs []string) bool {
	return slices.ContainsFunc(inputs, func(input string) bool { return fileio.Same(file, input) })
}
