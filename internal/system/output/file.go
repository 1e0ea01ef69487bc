package output

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"syscall"

	"github.com/zeebo/xxh3"

	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

// File is a single file that a user has named. If its Path is empty, no file is wanted, and Check and Write do nothing.
// A file that exists is replaced only if it is empty, as one from mktemp is, or if IsOurs knows its content.
// A device or a pipe is written as it is.
type File struct {
	Path string
	// Flag is how the user names the file, for messages.
	Flag string
	// IsOurs receives the start of the file. If it is nil, no file is replaced, not even an empty one.
	IsOurs func(start []byte) bool
	// IsPrivate keeps other users from reading the file.
	IsPrivate bool
	// Inputs are the files that the command reads.
	Inputs []string
}

// startBytes is how much of a file IsOurs receives. No scenario is larger.
const startBytes = 8 << 20

// Check refuses a file that is an input or a user's, or that cannot be written.
func (f File) Check() error {
	if f.Path == "" {
		return nil
	}
	return f.Explain(f.refuse())
}

// Write replaces the file in one step.
func (f File) Write(data []byte) error {
	if f.Path == "" {
		return nil
	}
	return f.Fill(func(w io.Writer) error { _, err := w.Write(data); return f.Explain(err) })
}

// Fill replaces the file with what a function writes, unless the function fails.
func (f File) Fill(write func(io.Writer) error) error {
	if f.isStream() {
		stream, err := f.Create()
		if err != nil {
			return err
		}
		defer func() { _ = stream.Close() }() // a stream has no buffer
		return write(stream)
	}
	if err := f.Check(); err != nil {
		return err
	}
	file := &fileio.Replacement{Path: fileio.RealPath(f.Path), Mode: f.mode()}
	if err := write(file); err != nil {
		return file.Finish(err)
	}
	return f.Explain(file.Finish(nil))
}

// Create opens the file itself, for output that a user may read while it grows, or after a crash.
func (f File) Create() (*os.File, error) {
	if err := f.Check(); err != nil {
		return nil, err
	}
	file, err := os.OpenFile(f.Path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, f.mode())
	return file, f.Explain(err)
}

func (f File) refuse() error {
	info, err := os.Stat(f.Path)
	switch {
	case isAbsent(err) && exists(f.Path): // a symbolic link to nothing
		return &refusal{f.Path, notOurs}
	case isAbsent(err):
		return probe(filepath.Dir(f.Path), 0)
	case err != nil:
		return err
	case info.IsDir():
		return syscall.EISDIR
	case f.isStream():
		return nil
	case f.IsOurs == nil:
		return &refusal{f.Path, present}
	case isInput(f.Path, f.Inputs):
		return &refusal{f.Path, anInput}
	}
	start, err := fileio.ReadStart(f.Path, startBytes)
	if err == nil && len(start) > 0 && !f.IsOurs(start) {
		return &refusal{f.Path, notOursOrChanged}
	}
	return err
}

func (f File) isStream() bool {
	info, err := os.Stat(f.Path)
	return err == nil && !info.Mode().IsRegular() && !info.IsDir()
}

func (f File) mode() os.FileMode {
	if f.IsPrivate {
		return 0o600
	}
	return 0o644
}

// Explain adds the place and the cure to an error of writing the file.
func (f File) Explain(err error) error { return Explain("write", f.Path, f.Flag, err) }

// BeginsWith returns an IsOurs for a format with a fixed start.
func BeginsWith(prefix string) func([]byte) bool {
	return func(start []byte) bool { return bytes.HasPrefix(start, []byte(prefix)) }
}

var eventLine = regexp.MustCompile(`^-?\d+\.\d{9} \S+ \w`)

// IsEventTrace is the IsOurs of a trace of simulated events.
func IsEventTrace(start []byte) bool { return eventLine.Match(start) }

// IsProfile is the IsOurs of a profile. Each profile names the program that it was taken from.
func IsProfile(start []byte) bool {
	packed, err := gzip.NewReader(bytes.NewReader(start))
	if err != nil {
		return false
	}
	profile, _ := io.ReadAll(io.LimitReader(packed, startBytes)) // a part is enough
	hasSamples := bytes.Contains(profile, []byte("\x0bnanoseconds")) || bytes.Contains(profile, []byte("\x0binuse_space"))
	program, _ := os.Executable()
	return hasSamples && bytes.Contains(profile, []byte(filepath.Base(program)))
}

const sealStart = "# simrun replaces this file only while it is unchanged: "

// Seal adds a last line to a YAML file that users are likely to edit. With that line IsSealed notices any change.
func Seal(text []byte) []byte {
	return fmt.Appendf(bytes.Clone(text), "%s%016x\n", sealStart, xxh3.Hash(text))
}

// IsSealed is the IsOurs of what Seal returns.
func IsSealed(file []byte) bool {
	at := bytes.LastIndex(file, []byte(sealStart))
	return at >= 0 && bytes.Equal(file, Seal(file[:at]))
}
