package audit

import (
	"cmp"
	"encoding/binary"
	"iter"
	"sync"

	"github.com/windtunnel/windtunnel/internal/system/memory"
)

// Spool is the temporary file that ledgers share. The zero value is ready.
type Spool struct {
	mu   sync.Mutex
	file memory.TempFile
	end  int64
	err  error
}

// A block begins with the position of its chain's next block, and its own length.
const (
	blockBytes       = 2048
	blockHeaderBytes = 10
	entryBytesMax    = 5 * binary.MaxVarintLen64
)

// Close removes the file.
func (s *Spool) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	_ = s.file.Close() // nothing in it is needed any more
}

func (s *Spool) failure() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

func (s *Spool) reserve() int64 {
	s.end += blockBytes
	return s.end - blockBytes
}

func (s *Spool) write(c *blockList) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c.blocks == 0 {
		c.first = s.reserve()
		c.next = c.first
	}
	at := c.next
	c.next = s.reserve()
	binary.BigEndian.PutUint64(c.open, uint64(c.next))
	binary.BigEndian.PutUint16(c.open[8:], uint16(len(c.open)))
	_, err := s.file.WriteAt(append(c.open, make([]byte, blockBytes-len(c.open))...), at)
	s.err = cmp.Or(s.err, err)
	c.blocks++
	c.open = c.open[:blockHeaderBytes]
}

func (s *Spool) read(block []byte, at int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err == nil {
		_, s.err = s.file.ReadAt(block, at)
	}
	return s.err == nil
}

// blockList is entries of a few numbers each in a spool. Only its last block is in memory.
type blockList struct {
	open        []byte
	blocks      int
	first, next int64
}

func (c *blockList) append(s *Spool, entry ...int64) {
	if c.open == nil {
		c.open = make([]byte, blockHeaderBytes)
	}
	for _, number := range entry {
		c.open = binary.AppendVarint(c.open, number)
	}
	if len(c.open) > blockBytes-entryBytesMax {
		s.write(c)
	}
}

// each calls decode once for each entry, which must take all of the entry's numbers. It returns false if decode does, or if the
// spool has failed.
func (c *blockList) each(s *Spool, decode func(next func() int64) bool) bool {
	decodeBlock := func(b []byte) bool {
		next := func() int64 {
			value, n := binary.Varint(b)
			b = b[n:]
			return value
		}
		for len(b) > 0 {
			if !decode(next) {
				return false
			}
		}
		return true
	}
	block, at := make([]byte, blockBytes), c.first
	for range c.blocks {
		if !s.read(block, at) || !decodeBlock(block[blockHeaderBytes:binary.BigEndian.Uint16(block[8:])]) {
			return false
		}
		at = int64(binary.BigEndian.Uint64(block))
	}
	return c.open == nil || decodeBlock(c.open[blockHeaderBytes:])
}

// run is records at consecutive offsets. If they have IDs, those are consecutive too. One with a hash is a single record.
type run struct {
	offset, count int64 // the offset is noOffset for an acknowledgement without one
	id            ID
	hash          uint64
	epoch         int32 // of the leader that wrote the records; 0 in an acknowledgement, which does not name it
}

const noOffset = -1

func (r *run) end() int64 { return r.offset + r.count }

// record returns one of the records.
func (r *run) record(i int64) run {
	one := run{offset: r.offset, count: 1, id: r.id, hash: r.hash, epoch: r.epoch}
	if r.offset != noOffset {
		one.offset += i
	}
	if r.id != 0 {
		one.id += ID(i)
	}
	return one
}

// chain is a list of runs in a spool.
type chain struct {
	blockList
	last     run // not encoded yet
	previous run // the last one that is
	records  int64
	highest  int64 // of the offsets
	goesBack bool  // some offset is below an earlier one
}

func (c *chain) add(s *Spool, record run) {
	c.records++
	c.goesBack = c.goesBack || record.offset != noOffset && record.offset < c.highest
	c.highest = max(c.highest, record.offset)
	if c.last.count > 0 && record.hash == 0 && c.last.record(c.last.count) == record {
		c.last.count++
		return
	}
	if c.last.count > 0 {
		c.encodeLast(s)
	}
	c.last = record
}

func (c *chain) encodeLast(s *Spool) {
	r := &c.last
	c.append(s, r.offset-c.previous.offset, r.count, int64(r.id-c.previous.id), int64(r.hash), int64(r.epoch))
	c.previous = c.last
}

// runs ends early if the spool has failed.
func (c *chain) runs(s *Spool) iter.Seq[run] {
	return func(yield func(run) bool) {
		var r run
		isWhole := c.each(s, func(next func() int64) bool {
			r = run{offset: r.offset + next(), count: next(), id: r.id + ID(next()), hash: uint64(next()), epoch: int32(next())}
			return yield(r)
		})
		if isWhole && c.last.count > 0 {
			yield(c.last)
		}
	}
}

// cursor reads runs record by record.
type cursor struct {
	pull  func() (run, bool)
	stop  func()
	run   run
	taken int64
}

func newCursor(runs iter.Seq[run]) *cursor {
	pull, stop := iter.Pull(runs)
	return &cursor{pull: pull, stop: stop}
}

func (c *cursor) next() (record run, ok bool) {
	if c.taken == c.run.count {
		c.taken = 0
		if c.run, ok = c.pull(); !ok {
			return run{}, false
		}
	}
	c.taken++
	return c.run.record(c.taken - 1), true
}
