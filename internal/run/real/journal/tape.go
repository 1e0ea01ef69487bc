package journal

import (
	"bufio"
	"cmp"
	"encoding/gob"
	"errors"
	"io"
	"math"
	"os"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
)

// kind says what an entry records.
type kind uint8

const (
	call kind = iota // the next of the tape's calls
	callFailed
	sent
	copied // Record.ID is a copy of Offset in Record.Partition
	acked
	failed
	orphaned
	logStart
	appended
	committed // by the group in Text
	delivered
	markerRead
	foreignRead // a record of the user's program
	skipped
)

// isRead reports whether an entry moves a reader.
func (k kind) isRead() bool { return k >= delivered }

// entry is one observation. Its kind says which fields it has.
type entry struct {
	At     time.Duration
	Kind   kind
	Record Record
	Offset int64 // -1 for an acknowledgement without one
	Text   string

	AcksAll                   bool
	Definite, Late, Permanent bool // as in history.Failure

	Reader     int32
	From       int64 // the reader's position before; -1 if the partition has just been assigned to it
	ProducerID int64 // of a transactional record, or -1
	Marker     lin.Marker
	Seen       lin.Seen
}

// tape keeps the entries in a temporary file, because there are several for each record.
type tape struct {
	file    *os.File
	buffer  *bufio.Writer
	encoder *gob.Encoder
	calls   []func(*replay)
	err     error // the first; the tape is incomplete after it
}

const tapeBufferBytes = 256 << 10

func newTape(dir string) (*tape, error) {
	file, err := os.CreateTemp(dir, "journal-")
	if err != nil {
		return nil, err
	}
	_ = os.Remove(file.Name()) // so that a killed run leaves nothing; Windows refuses, and close tries again
	buffer := bufio.NewWriterSize(file, tapeBufferBytes)
	return &tape{file: file, buffer: buffer, encoder: gob.NewEncoder(buffer)}, nil
}

func (t *tape) write(e *entry) {
	if t.err == nil {
		t.err = t.encoder.Encode(e)
	}
}

func (t *tape) writeCall(at time.Duration, feed func(*replay)) {
	t.calls = append(t.calls, feed)
	t.write(&entry{At: at, Kind: call})
}

// read calls visit with every entry, in order. feed is nil unless the entry is a call.
func (t *tape) read(visit func(e *entry, feed func(*replay))) error {
	if err := cmp.Or(t.err, t.buffer.Flush()); err != nil {
		return err
	}
	decoder := gob.NewDecoder(bufio.NewReaderSize(io.NewSectionReader(t.file, 0, math.MaxInt64), tapeBufferBytes))
	for calls := t.calls; ; {
		var e entry
		switch err := decoder.Decode(&e); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case e.Kind == call:
			visit(&e, calls[0])
			calls = calls[1:]
		default:
			visit(&e, nil)
		}
	}
}

func (t *tape) close() {
	_ = t.file.Close() // nothing in it is needed any more
	_ = os.Remove(t.file.Name())
}
