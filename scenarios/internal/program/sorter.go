package program

import (
	"bufio"
	"container/heap"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"unsafe"
)

// sorter sorts any number of entries in bounded memory: each full buffer goes to a temporary file as a sorted run, and
// the runs are merged in the end. An entry must hold no pointer, since its bytes are written as they are.
type sorter[T any] struct {
	compare  func(a, b T) int
	capacity int
	buffer   []T
	file     *os.File
	runs     int64
	err      error // the first; the entries are incomplete after it
}

const (
	sorterBytes    = 8 << 20
	runBufferBytes = 16 << 10
)

func newSorter[T any](compare func(a, b T) int) *sorter[T] {
	var entry T
	return &sorter[T]{compare: compare, capacity: sorterBytes / int(unsafe.Sizeof(entry))}
}

func bytesOf[T any](entries []T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(&entries[0])), len(entries)*int(unsafe.Sizeof(entries[0])))
}

func (s *sorter[T]) add(entry T) {
	if s.err != nil {
		return
	}
	if s.buffer = append(s.buffer, entry); len(s.buffer) == s.capacity {
		s.err = s.spill()
	}
}

func (s *sorter[T]) spill() (err error) {
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "windtunnel-program-"); err != nil {
			return fmt.Errorf("create a temporary file: %w", err)
		}
		_ = os.Remove(s.file.Name()) // so that a killed run leaves nothing; Windows refuses, and close tries again
	}
	slices.SortFunc(s.buffer, s.compare)
	if _, err := s.file.Write(bytesOf(s.buffer)); err != nil {
		return fmt.Errorf("write a temporary file: %w", err)
	}
	s.buffer, s.runs = s.buffer[:0], s.runs+1
	return nil
}

// sorted yields all entries in order. The caller checks err afterwards.
func (s *sorter[T]) sorted() iter.Seq[T] {
	return func(yield func(T) bool) {
		slices.SortFunc(s.buffer, s.compare)
		m := &merger[T]{compare: s.compare}
		rest := s.buffer
		m.add(func(into []T) bool {
			n := copy(into, rest)
			rest = rest[n:]
			return n > 0
		})
		var entry T
		size := int64(s.capacity) * int64(unsafe.Sizeof(entry))
		for i := range s.runs {
			r := bufio.NewReaderSize(io.NewSectionReader(s.file, i*size, size), runBufferBytes)
			m.add(func(into []T) bool {
				_, err := io.ReadFull(r, bytesOf(into))
				if err != nil && err != io.EOF {
					s.err = fmt.Errorf("read a temporary file: %w", err)
				}
				return err == nil
			})
		}
		for len(m.runs) > 0 && yield(m.runs[0].head[0]) {
			if r := m.runs[0]; r.next(r.head[:]) {
				heap.Fix(m, 0)
			} else {
				heap.Pop(m)
			}
		}
	}
}

func (s *sorter[T]) close() {
	if s.file != nil {
		_ = s.file.Close() // nothing in it is needed any more
		_ = os.Remove(s.file.Name())
	}
	s.file, s.buffer, s.runs, s.err = nil, nil, 0, os.ErrClosed
}

// merger is a heap of runs, by their first entries.
type merger[T any] struct {
	compare func(a, b T) int
	runs    []*run[T]
}

type run[T any] struct {
	head [1]T
	next func(into []T) bool
}

func (m *merger[T]) add(next func(into []T) bool) {
	if r := (&run[T]{next: next}); next(r.head[:]) {
		heap.Push(m, r)
	}
}

func (m *merger[T]) Len() int           { return len(m.runs) }
func (m *merger[T]) Less(i, j int) bool { return m.compare(m.runs[i].head[0], m.runs[j].head[0]) < 0 }
func (m *merger[T]) Swap(i, j int)      { m.runs[i], m.runs[j] = m.runs[j], m.runs[i] }
func (m *merger[T]) Push(r any)         { m.runs = append(m.runs, r.(*run[T])) }

func (m *merger[T]) Pop() any {
	m.runs = m.runs[:len(m.runs)-1]
	return nil
}
