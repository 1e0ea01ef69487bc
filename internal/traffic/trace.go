package traffic

import (
	"bufio"
	"cmp"
	"container/heap"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
)

// Trace is a checked trace whose records can be read in the order of time, by any number of cursors.
type Trace struct {
	Topics                    []Topic
	Records                   int64
	StartMillis, LengthMillis int64
	// Assumption says what had to be assumed to read a text; mostly empty.
	Assumption string

	// The records are in sorted runs of a file, and in memory.
	file   io.ReaderAt
	runs   []run
	memory []Record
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
	head := make([]byte, len(magic))
	if n, _ := file.ReadAt(head, 0); n > 0 && string(head[:n]) == magic[:n] {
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
	spill       blockWriter
	first, last int64
	spilledUpTo int64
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
	if t.memory = append(t.memory, r); len(t.memory) < cmp.Or(b.memoryMax, memoryRecordsMax) {
		return nil
	}
	if err := b.spillRun(); err != nil {
		return fmt.Errorf("sort the trace in a temporary file: %w", err)
	}
	return nil
}

// Records is how many have been added.
func (b *Builder) Records() int64 { return b.trace.Records }

func sortByTime(records []Record) {
	slices.SortStableFunc(records, func(a, b Record) int { return cmp.Compare(a.Millis, b.Millis) })
}

func (b *Builder) spillRun() error {
	t := &b.trace
	if t.file == nil {
		file, err := os.CreateTemp("", "windtunnel-trace-")
		if err != nil {
			return err
		}
		t.file, t.close, b.spill.out = file, file.Close, bufio.NewWriter(file)
		if os.Remove(file.Name()) != nil { // Windows removes no open file
			t.close = func() error { return errors.Join(file.Close(), os.Remove(file.Name())) }
		}
	}
	sortByTime(t.memory)
	if len(t.runs) == 0 || t.memory[0].Millis < b.spilledUpTo { // sorted input stays one run
		t.runs = append(t.runs, run{from: b.spill.written})
	}
	for _, r := range t.memory {
		b.spill.add(r)
	}
	b.spill.endRecords()
	t.runs[len(t.runs)-1].to, b.spilledUpTo, t.memory = b.spill.written, t.memory[len(t.memory)-1].Millis, t.memory[:0]
	return b.spill.out.Flush()
}

// Trace returns the trace, which the caller must close. It starts at its first record, and ends
// one mean gap after its last, so that a loop keeps its rate.
func (b *Builder) Trace() *Trace {
	t := &b.trace
	sortByTime(t.memory)
	span := b.last - b.first
	t.StartMillis, t.LengthMillis = b.first, min(MillisMax, span+max(1, span/max(1, t.Records-1)))
	return t
}

// Cursor reads the records of a Trace in the order of time.
type Cursor struct {
	sources sources
	err     error
}

// source is one sorted run and its next record.
type source struct {
	head   Record
	order  int
	blocks blockReader
	memory []Record
}

// Cursor returns a cursor at the trace's first record.
func (t *Trace) Cursor() *Cursor {
	c := &Cursor{}
	for i, r := range append(slices.Clip(t.runs), run{}) {
		s := &source{order: i, blocks: blockReader{file: t.file, offset: r.from, end: r.to}}
		if i == len(t.runs) {
			s.memory = t.memory
		}
		if c.advance(s) {
			heap.Push(&c.sources, s)
		}
	}
	return c
}

// Next returns the next record, or false at the end and after an error.
func (c *Cursor) Next() (Record, bool) {
	if len(c.sources) == 0 || c.err != nil {
		return Record{}, false
	}
	r := c.sources[0].head
	if c.advance(c.sources[0]) {
		heap.Fix(&c.sources, 0)
	} else {
		heap.Pop(&c.sources)
	}
	return r, true
}

// Err is why the cursor ended early, or nil.
func (c *Cursor) Err() error { return c.err }

func (c *Cursor) advance(s *source) bool {
	if len(s.memory) > 0 {
		s.head, s.memory = s.memory[0], s.memory[1:]
		return true
	}
	for c.err == nil && len(s.blocks.rest) == 0 {
		if s.blocks.offset == s.blocks.end {
			return false
		}
		_, c.err = s.blocks.nextBlock()
	}
	if c.err == nil {
		s.head, c.err = s.blocks.record()
	}
	return c.err == nil
}

// sources is a heap. Records of the same millisecond keep the order in which they were added.
type sources []*source

func (h sources) Len() int      { return len(h) }
func (h sources) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *sources) Push(s any)   { *h = append(*h, s.(*source)) }

func (h sources) Less(i, j int) bool {
	return cmp.Or(cmp.Compare(h[i].head.Millis, h[j].head.Millis), h[i].order-h[j].order) < 0
}

func (h *sources) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
