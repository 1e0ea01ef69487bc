package runner

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/system/memory"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// resources are what a run takes of the real machine.
type resources struct {
	guard *memory.Guard // nil: none
	temp  []*memory.TempFile
}

// newTemp adds a temporary file.
func (r *resources) newTemp() *memory.TempFile {
	r.temp = append(r.temp, new(memory.TempFile))
	return r.temp[len(r.temp)-1]
}

// tempBytes is the size of the temporary files.
func (r *resources) tempBytes() (bytes int64) {
	for _, file := range r.temp {
		bytes += file.Size()
	}
	return bytes
}

// removeTemp removes the temporary files, whose contents are of no use any more.
func (r *resources) removeTemp() {
	for _, file := range r.temp {
		_ = file.Close()
	}
}

// release ends the use of the resources, and turns a temporary file that could not be read into an error.
func (r *resources) release(panicked any, err *error) {
	r.guard.Close()
	r.removeTemp()
	if unreadable, ok := panicked.(disk.SpillReadError); ok {
		*err = unreadable
	} else if panicked != nil {
		panic(panicked)
	}
}

// outOfResources reports whether the run has to stop for lack of memory or temporary space.
func (r *run) outOfResources() bool {
	return r.resources.guard.Exceeded() || r.SpillError() != nil
}

// stopReason says which resource has run out, and what the user can do about it.
func (r *run) stopReason() reports.Reason {
	when := "during the warm-up"
	if elapsed := r.World.Now().Sub(history.Origin); elapsed >= 0 {
		when = "at " + quantity.MomentText(elapsed.Seconds())
	}
	err := r.SpillError()
	if err == nil {
		return reports.Reason{Kind: reports.MemoryLimit, Text: fmt.Sprintf(
			"the run stopped %s because it needed more than %s of memory; raise --max-memory, run fewer --jobs, or use fewer partitions, clients or bytes in flight",
			when, reports.BytesText(r.options.MaxMemory))}
	}
	if path := new(fs.PathError); errors.As(err, &path) {
		err = path.Err // the file has no name that the user could find
	}
	return reports.Reason{Kind: reports.TempFileFailed, Text: fmt.Sprintf(
		"the run stopped %s because it could not write its temporary file in %s (%v); free some space there, or set TMPDIR (TMP on Windows) to another directory",
		when, os.TempDir(), err)}
}
