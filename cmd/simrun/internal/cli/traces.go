package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/windtunnel/windtunnel/scenarios"
)

// replacement is a file that takes the place of another only once it is complete. It is created by the first write.
type replacement struct {
	path string
	file *os.File
}

func (r *replacement) Write(b []byte) (n int, err error) {
	if r.file == nil {
		if r.file, err = os.Create(r.path + ".partial"); err != nil {
			return 0, err
		}
	}
	return r.file.Write(b)
}

// finish puts the file in place, or removes it if writing has failed.
func (r *replacement) finish(err error) error {
	if r.file == nil {
		return err
	}
	if err = errors.Join(err, r.file.Close()); err != nil {
		return errors.Join(err, os.Remove(r.file.Name()))
	}
	return os.Rename(r.file.Name(), r.path)
}

// copyTraces puts the traces that a job replays beside a copy of its scenario, which then runs without the originals.
func copyTraces(j *job, scenarioCopy string) error {
	if j.File == "" || !bytes.Contains(bytes.ToLower(bytes.ReplaceAll(j.Source, []byte{0}, nil)), []byte("trace")) {
		return nil
	}
	s, err := scenarios.Load(j.Source, j.File)
	if err != nil {
		return err
	}
	copied := map[string]bool{}
	for i := range s.Workload.Producers {
		if p := &s.Workload.Producers[i]; p.Trace != "" && !copied[p.Trace] {
			copied[p.Trace] = true
			if err := copyFile(s.TracePath(p), scenarios.TraceCopy(scenarioCopy, p)); err != nil {
				return fmt.Errorf("copy the trace %s: %w", p.Trace, err)
			}
		}
	}
	return nil
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // it was only read
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	out := &replacement{path: to}
	_, err = io.Copy(out, in)
	return out.finish(err)
}
