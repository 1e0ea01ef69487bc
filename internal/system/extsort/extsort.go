// Package extsort sorts any number of entries in bounded memory: each full buffer goes to a temporary file as a sorted
// run, and the runs are merged when they are read. An entry must hold no pointer, since its bytes are written as they are.
package extsort

import (
	"bufio"
	"container/heap"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"unsafe"
)

// Sorter collects entries. Sorter and Cursor are interfaces for the sake of the build: Go compiles the methods of a generic
// struct again in every package that can reach the struct through a field, and most packages can reach a scenario's trace.
type Sorter[T any] interface {
	// Add adds an entry. Err says whether that has failed.
	Add(entry T)
	// Sort sorts what is in memory. From then until the next Add, any number of goroutines may make cursors.
	Sort()
	// Sorted yields all entries in order. The caller checks Err afterwards.
	Sorted() iter.Seq[T]
	// Err is why entries are missing, or nil.
	Err() error
	// Close releases the memory and the temporary file.
	Close()
	// Cursor returns a cursor at the first entry.
	Cursor() Cursor[T]
}

type sorter[T any] struct {
	compare  func(a, b T) int
	stable   bool
	capacity int
	buffer   []T
	sorted   bool // the buffer is
	file     *os.File
	runs     []section
	last     T     // of the file
	err      error // the first; the entries are incomplete after it
}

// section is a run's bytes in the file.
type section struct{ from, to int64 }

// Options are a sorter's limits. The zero value is fine.
type Options struct {
	Capacity int  // entries in memory; 0 is as many as fit in 8 MB
	Stable   bool // equal entries keep the order in which they were added, which is slower
	// Expected is about how many entries will come. The buffer then need not grow, which would hold two copies of it.
	Expected int
}

const (
	bufferBytesDefault = 8 << 20
	runBufferBytes     = 16 << 10
)

// New returns an empty sorter, which the caller must close.
func New[T any](compare func(a, b T) int, o Options) Sorter[T] {
	var entry T
	if o.Capacity == 0 {
		o.Capacity = bufferBytesDefault / int(unsafe.Sizeof(entry))
	}
	return &sorter[T]{compare: compare, stable: o.Stable, capacity: o.Capacity, buffer: make([]T, 0, min(o.Expected, o.Capacity))}
}

func (s *sorter[T]) Add(entry T) {
	if s.err != nil {
		return
	}
	s.buffer = append(s.buffer, entry)
	s.sorted = false
	if len(s.buffer) == s.capacity {
		s.err = s.spill()
	}
}

func (s *sorter[T]) spill() (err error) {
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "windtunnel-sort-"); err != nil {
			return fmt.Errorf("create a temporary file: %w", err)
		}
		_ = os.Remove(s.file.Name()) // so that a killed run leaves nothing; Windows refuses, and Close tries again
	}
	s.Sort()
	written, err := s.file.Write(bytesOf(s.buffer))
	if err != nil {
		return fmt.Errorf("write a temporary file: %w", err)
	}
	switch n := len(s.runs); {
	case n == 0:
		s.runs = append(s.runs, section{})
	case s.compare(s.buffer[0], s.last) < 0: // sorted input stays one run
		s.runs = append(s.runs, section{s.runs[n-1].to, s.runs[n-1].to})
	}
	s.runs[len(s.runs)-1].to += int64(written)
	s.last = s.buffer[len(s.buffer)-1]
	s.buffer = s.buffer[:0]
	return nil
}

func bytesOf[T any](entries []T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(&entries[0])), len(entries)*int(unsafe.Sizeof(entries[0])))
}

func (s *sorter[T]) Sort() {
	switch {
	case s.sorted:
		return
	case s.stable:
		slices.SortStableFunc(s.buffer, s.compare)
	default:
		slices.SortFunc(s.buffer, s.compare)
	}
	s.sorted = true
}

func (s *sorter[T]) Sorted() iter.Seq[T] {
	return func(yield func(T) bool) {
		c := s.Cursor()
		for entry, ok := c.Next(); ok && yield(entry); entry, ok = c.Next() {
		}
		if s.err == nil {
			s.err = c.Err()
		}
	}
}

func (s *sorter[T]) Err() error { return s.err }

func (s *sorter[T]) Close() {
	if s.file != nil {
		_ = s.file.Close() // nothing in it is needed any more
		_ = os.Remove(s.file.Name())
	}
	s.file, s.buffer, s.runs, s.err = nil, nil, nil, os.ErrClosed
}

// Cursor reads a sorter's entries in order.
type Cursor[T any] interface {
	// Next returns the next entry, or false at the end and after an error.
	Next() (entry T, ok bool)
	// Err is why the cursor ended early, or nil.
	Err() error
}

type cursor[T any] struct {
	merger merger[T]
	err    error
}

func (s *sorter[T]) Cursor() Cursor[T] {
	s.Sort()
	c := &cursor[T]{merger: merger[T]{compare: s.compare}}
	for i, r := range s.runs {
		c.add(&run[T]{order: i, file: bufio.NewReaderSize(io.NewSectionReader(s.file, r.from, r.to-r.from), runBufferBytes)})
	}
	c.add(&run[T]{order: len(s.runs), memory: s.buffer})
	return c
}

func (c *cursor[T]) add(r *run[T]) {
	if c.advance(r) {
		heap.Push(&c.merger, r)
	}
}

func (c *cursor[T]) Next() (entry T, ok bool) {
	if len(c.merger.runs) == 0 || c.err != nil {
		return entry, false
	}
	first := c.merger.runs[0]
	entry = first.head[0]
	if c.advance(first) {
		heap.Fix(&c.merger, 0)
	} else {
		heap.Pop(&c.merger)
	}
	return entry, true
}

func (c *cursor[T]) Err() error { return c.err }

func (c *cursor[T]) advance(r *run[T]) bool {
	if r.file == nil {
		n := copy(r.head[:], r.memory)
		r.memory = r.memory[n:]
		return n > 0
	}
	_, err := io.ReadFull(r.file, bytesOf(r.head[:]))
	if err != nil && !errors.Is(err, io.EOF) {
		c.err = fmt.Errorf("read a temporary file: %w", err)
	}
	return err == nil
}

// run is a sorted run, in the file or in memory, with its next entry.
type run[T any] struct {
	head   [1]T
	order  int
	file   *bufio.Reader
	memory []T
}

// merger is a heap of runs, by their next entries. Of equal ones, that of the earlier run comes first.
type merger[T any] struct {
	compare func(a, b T) int
	runs    []*run[T]
}

func (m *merger[T]) Len() int      { return len(m.runs) }
func (m *merger[T]) Swap(i, j int) { m.runs[i], m.runs[j] = m.runs[j], m.runs[i] }
func (m *merger[T]) Push(r any)    { m.runs = append(m.runs, r.(*run[T])) }

func (m *merger[T]) Less(i, j int) bool {
	order := m.compare(m.runs[i].head[0], m.runs[j].head[0])
	return order < 0 || order == 0 && m.runs[i].order < m.runs[j].order
}

func (m *merger[T]) Pop() any {
	m.runs = m.runs[:len(m.runs)-1]
	return nil
}
