package journal

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"math"
	"os"
	"slices"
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
	encoded []byte // the last entry, behind its length
	calls   []func(*replay)
}

const (
	tapeBufferBytes = 256 << 10
	lengthBytes     = 4
)

func newTape(dir string) (*tape, error) {
	file, err := os.CreateTemp(dir, "journal-")
	if err != nil {
		return nil, err
	}
	_ = os.Remove(file.Name()) // so that a killed run leaves nothing; Windows refuses, and close tries again
	return &tape{file: file, buffer: bufio.NewWriterSize(file, tapeBufferBytes), encoded: make([]byte, lengthBytes)}, nil
}

func (t *tape) write(e *entry) {
	c := coder{bytes: t.encoded[:lengthBytes], writes: true}
	e.code(&c)
	t.encoded = c.bytes
	binary.LittleEndian.PutUint32(t.encoded, uint32(len(t.encoded)-lengthBytes))
	_, _ = t.buffer.Write(t.encoded) // the buffer keeps the first error, for Flush
}

func (t *tape) writeCall(at time.Duration, feed func(*replay)) {
	t.calls = append(t.calls, feed)
	t.write(&entry{At: at, Kind: call})
}

// read calls visit with every entry, in order. The entry is valid during that call. feed is nil unless the entry is a call.
func (t *tape) read(visit func(e *entry, feed func(*replay))) error {
	if err := t.buffer.Flush(); err != nil {
		return err
	}
	entries := entryReader{from: bufio.NewReaderSize(io.NewSectionReader(t.file, 0, math.MaxInt64), tapeBufferBytes)}
	var e entry
	for calls := t.calls; ; {
		switch err := entries.next(&e); {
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

type entryReader struct {
	from    io.Reader
	length  [lengthBytes]byte
	encoded []byte
}

func (r *entryReader) next(e *entry) error {
	if _, err := io.ReadFull(r.from, r.length[:]); err != nil {
		return err
	}
	length := int(binary.LittleEndian.Uint32(r.length[:]))
	r.encoded = slices.Grow(r.encoded[:0], length)[:length]
	if _, err := io.ReadFull(r.from, r.encoded); err != nil {
		return errors.New("an entry is incomplete: " + err.Error()) // not wrapped, or it could pass for the end of the tape
	}
	e.code(&coder{bytes: r.encoded})
	return nil
}

func (t *tape) close() {
	_ = t.file.Close() // nothing in it is needed any more
	_ = os.Remove(t.file.Name())
}
