package journal

import (
	"cmp"
	"slices"

	"github.com/windtunnel/windtunnel/internal/system/memory"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// fileStore keeps the checkers' pages in a temporary file. It implements lin.Store.
type fileStore struct {
	file   memory.TempFile
	buffer []byte
	err    error // the first; the checkers' conclusions are worthless after it
}

type storedPage struct {
	store  *fileStore
	offset int64
	size   int
}

func (s *fileStore) Keep(b []byte) lin.Stored {
	page := storedPage{s, s.file.Size(), len(b)}
	if s.err == nil {
		_, s.err = s.file.WriteAt(b, page.offset)
	}
	return page
}

// Bytes returns zeros after an error.
func (p storedPage) Bytes() []byte {
	s := p.store
	s.buffer = slices.Grow(s.buffer[:0], p.size)[:p.size]
	if s.err == nil {
		_, s.err = s.file.ReadAt(s.buffer, p.offset)
	}
	if s.err != nil {
		clear(s.buffer)
	}
	return s.buffer
}

// Release keeps the space: the file lasts only for one replay.
func (storedPage) Release() {}

func (s *fileStore) close() error { return cmp.Or(s.err, s.file.Close()) }
