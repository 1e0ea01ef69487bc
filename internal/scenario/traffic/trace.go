package traffic

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/windtunnel/windtunnel/internal/system/extsort"
)

// Trace is a checked trace whose records can be read in the order of time, by any number of cursors.
type Trace struct {
	Topics                    []Topic
	Records                   int64
	StartMillis, LengthMillis int64
	// Assumption says what had to be assumed to read a text; mostly empty.
	Assumption string

	// The records are in the blocks of a file in the binary format, or else in a sorter.
	file   io.ReaderAt
	blocks run
	sorter extsort.Sorter[Record]
	close  func() error
}

// Topic sums up the records of one topic. Its name is empty in a trace that names no topics.
type Topic struct {
	Name             string
	Records, Keyless int64
	Bytes            int64
	Partitions       int32 // the highest one, plus one
	SizeMax          int32
}

const topicBytesMax = 249

// run is the blocks from one offset to another.
type run struct{ from, to int64 }

func (t *Trace) count(r Record) {
	topic := &t.Topics[r.Topic]
	t.Records++
	topic.Records++
	topic.Bytes += int64(max(r.Size, 0))
	topic.Partitions, topic.SizeMax = max(topic.Partitions, r.Partition+1), max(topic.SizeMax, r.Size)
	if !r.Keyed {
		topic.Keyless++
	}
}

// Open reads and checks a trace in the binary format, in CSV or in JSON Lines. A text may be
// compressed with gzip and need not be sorted.
func Open(path string) (*Trace, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, errors.New("not a regular file; a trace is read more than once")
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	size, err := file.Seek(0, io.SeekEnd)
	var t *Trace
	if err == nil {
		t, err = read(file, size)
	}
	if err != nil || t.file != io.ReaderAt(file) {
		_ = file.Close() // it was only read
		return t, err
	}
	t.close = file.Close
	return t, nil
}

func read(file io.ReaderAt, size int64) (t *Trace, err error) {
	head := make([]byte, len(Magic))
	if n, _ := file.ReadAt(head, 0); n > 0 && string(head[:n]) == Magic[:n] {
		t, err = decode(file, size)
	} else {
		t, err = readText(io.NewSectionReader(file, 0, size))
	}
	if err == nil && t.Records == 0 {
		return nil, errors.New("the trace has no records")
	}
	return t, err
}

// Close releases the trace's file.
func (t *Trace) Close() error {
	if t.sorter != nil {
		t.sorter.Close()
	}
	if t.close == nil {
		return nil
	}
	return t.close()
}

// memoryRecordsMax is how many records a Builder sorts in memory: 24 MB.
const memoryRecordsMax = 1 << 20

// Builder makes a Trace of records in any order. What does not fit in memory goes to a temporary file.
type Builder struct {
	trace       Trace
	topics      map[string]uint16
	first, last int64
	memoryMax   int // 0 is memoryRecordsMax
}

// Add adds a record of a topic. Its numbers must be within the limits of a trace.
func (b *Builder) Add(topic string, r Record) error {
	t := &b.trace
	index, known := b.topics[topic]
	if !known {
		if len(t.Topics) == TopicsMax || len(topic) > topicBytesMax {
			return fmt.Errorf("a trace has at most %d topics, with names of at most %d bytes", TopicsMax, topicBytesMax)
		}
		if index = uint16(len(t.Topics)); index == 0 {
			b.topics, b.first = map[string]uint16{}, r.Millis
		}
		b.topics[topic], t.Topics = index, append(t.Topics, Topic{Name: topic})
	}
	r.Topic, b.first, b.last = index, min(b.first, r.Millis), max(b.last, r.Millis)
	t.count(r)
	b.sorter().Add(r)
	if err := t.sorter.Err(); err != nil {
		return fmt.Errorf("sort the trace in a temporary file: %w", err)
	}
	return nil
}

// sorter keeps records of the same millisecond in the order in which they were added.
func (b *Builder) sorter() extsort.Sorter[Record] {
	t := &b.trace
	if t.sorter == nil {
		byTime := func(a, b Record) int { return cmp.Compare(a.Millis, b.Millis) }
		t.sorter = extsort.New(byTime, extsort.Options{Capacity: cmp.Or(b.memoryMax, memoryRecordsMax), Stable: true})
	}
	return t.sorter
}

// Records is how many have been added.
func (b *Builder) Records() int64 { return b.trace.Records }

// Trace returns the trace, which the caller must close. It starts at its first record, and ends
// one mean gap after its last, so that a loop keeps its rate.
func (b *Builder) Trace() *Trace {
	t := &b.trace
	b.sorter().Sort()
	span := b.last - b.first
	t.StartMillis, t.LengthMillis = b.first, min(MillisMax, span+max(1, span/max(1, t.Records-1)))
	return t
}

// Cursor reads the records of a Trace in the order of time.
type Cursor struct {
	sorted extsort.Cursor[Record] // nil for a file in the binary format
	blocks blockReader
	err    error
}

// Cursor returns a cursor at the trace's first record.
func (t *Trace) Cursor() *Cursor {
	if t.sorter != nil {
		return &Cursor{sorted: t.sorter.Cursor()}
	}
	return &Cursor{blocks: blockReader{file: t.file, offset: t.blocks.from, end: t.blocks.to}}
}

// Next returns the next record, or false at the end and after an error.
func (c *Cursor) Next() (r Record, ok bool) {
	if c.sorted != nil {
		return c.sorted.Next()
	}
	for c.err == nil && len(c.blocks.rest) == 0 {
		if c.blocks.offset == c.blocks.end {
			return Record{}, false
		}
		_, c.err = c.blocks.nextBlock()
	}
	if c.err == nil {
		r, c.err = c.blocks.record()
	}
	return r, c.err == nil
}

// Err is why the cursor ended early, or nil.
func (c *Cursor) Err() error {
	if c.sorted != nil {
		return c.sorted.Err()
	}
	return c.err
}
