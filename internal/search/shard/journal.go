package shard

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

// ErrBusy is the error of opening a journal that is in use.
var ErrBusy = errors.New("another process is already running")

// Journal is the file to which one shard appends. It is safe for concurrent use.
type Journal struct {
	// Earlier has the records that the file held when it was opened.
	Earlier *Set

	mutex    sync.Mutex
	file     *os.File
	records  int
	finished bool  // the last line says so
	err      error // of a write, which may have left half a line
}

// Open creates the journal of a shard in dir, or resumes the one that is there. It drops a
// last line that a kill has torn, and refuses a journal of other work or one that is in use.
func Open(dir string, spec Spec, header Header) (*Journal, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	file, err := os.OpenFile(filepath.Join(dir, spec.FileName()), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	j := &Journal{file: file, Earlier: &Set{Header: header}}
	if err := j.resume(spec, &header); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return j, nil
}

func (j *Journal) resume(spec Spec, header *Header) error {
	if !fileio.TryLock(j.file) {
		return fmt.Errorf("%w shard %s into %s", ErrBusy, &spec, j.Path())
	}
	found, err := scanOpen(j.file)
	if err != nil {
		return err
	}
	if found.header != nil {
		difference := found.header.difference(header)
		if found.header.Spec != spec {
			difference = "shard " + found.header.String()
		}
		if difference != "" {
			return fmt.Errorf("cannot resume %s: it is from %s; delete that file to start again, or choose another --out",
				j.Path(), difference)
		}
	}
	if err := j.file.Truncate(found.validBytes); err != nil {
		return err
	}
	if _, err := j.file.Seek(found.validBytes, 0); err != nil {
		return err
	}
	if found.header == nil {
		return writeLine(j, headerLine{formatVersion, spec, *header})
	}
	if found.lacksNewline {
		if _, err := j.file.WriteString("\n"); err != nil {
			return err
		}
	}
	j.Earlier.add(found.records)
	j.Earlier.sort()
	j.records, j.finished = len(found.records), found.finished
	return nil
}

// Path returns the name of the file.
func (j *Journal) Path() string { return j.file.Name() }

// Append adds a record of a unit and syncs it. A unit may have any number of records.
func Append[T any](j *Journal, unit int, data T) error {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	if err := writeLine(j, recordLine[T]{Unit: &unit, Data: data}); err != nil {
		return err
	}
	j.records++
	j.finished = false
	return nil
}

// Finish marks the shard as complete.
func (j *Journal) Finish() error {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	if j.finished {
		return j.err
	}
	j.finished = true
	return writeLine(j, finishLine{Finished: true, Records: j.records})
}

// Close releases the file.
func (j *Journal) Close() error { return j.file.Close() }

// writeLine writes nothing after a failure, so that a torn line stays the last one.
func writeLine[T any](j *Journal, line T) error {
	if j.err != nil {
		return j.err
	}
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(line); err != nil {
		return fmt.Errorf("encode a line of %s: %w", j.Path(), err)
	}
	if _, j.err = j.file.Write(text.Bytes()); j.err == nil {
		j.err = j.file.Sync()
	}
	return j.err
}
