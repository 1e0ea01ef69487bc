package journal

import (
	"encoding/binary"
	"iter"
	"slices"

	"github.com/windtunnel/windtunnel/internal/system/memory"
	lin "github.com/windtunnel/windtunnel/linearizability"
)

// slot is what was observed at an offset.
type slot struct {
	id        lin.BatchID // 0 if nothing was
	committed bool        // a consumer has received it, or every replica in sync had it
}

const (
	pageSlots = 1024
	slotBytes = 9
	// residentPagesMax is enough for the writers of a partition and for a few readers that lag.
	residentPagesMax = 4
)

// slotFile has the pages that do not fit into memory.
type slotFile struct {
	memory.TempFile
	err error // the first; the slots are worthless after it
}

// slots has a slot for every offset of one partition, and keeps only the pages in memory that were used last. There are pages only where
// something was observed, because a broken broker may report any offset.
type slots struct {
	file     *slotFile
	places   map[int64]int64 // of all pages in the file, by their number; notStored for one that has not been there
	resident []*page         // the last one used comes first
}

const notStored = -1

type page struct {
	number    int64
	isChanged bool // since it was read from the file
	bytes     [pageSlots * slotBytes]byte
}

func newSlots(file *slotFile) slots { return slots{file: file, places: map[int64]int64{}} }

func (s *slots) get(offset int64) slot {
	b := s.page(offset / pageSlots).bytes[offset%pageSlots*slotBytes:]
	return slot{id: lin.BatchID(binary.LittleEndian.Uint64(b[1:])), committed: b[0] == 1}
}

func (s *slots) set(offset int64, to slot) {
	p := s.page(offset / pageSlots)
	b := p.bytes[offset%pageSlots*slotBytes:]
	p.isChanged, b[0] = true, 0
	if to.committed {
		b[0] = 1
	}
	binary.LittleEndian.PutUint64(b[1:], uint64(to.id))
}

// between yields the offsets from one up to another that may have been set, in no order.
func (s *slots) between(from, to int64) iter.Seq[int64] {
	return func(yield func(int64) bool) {
		for number := range s.places {
			for offset := max(from, number*pageSlots); offset < min(to, (number+1)*pageSlots); offset++ {
				if !yield(offset) {
					return
				}
			}
		}
	}
}

// page is valid until the next call.
func (s *slots) page(number int64) *page {
	i := slices.IndexFunc(s.resident, func(p *page) bool { return p.number == number })
	if i < 0 {
		if len(s.resident) < residentPagesMax {
			s.resident = append(s.resident, new(page))
		}
		i = len(s.resident) - 1
		s.store(s.resident[i])
		s.load(s.resident[i], number)
	}
	p := s.resident[i]
	copy(s.resident[1:], s.resident[:i])
	s.resident[0] = p
	return p
}

func (s *slots) store(p *page) {
	if !p.isChanged || s.file.err != nil {
		return
	}
	if s.places[p.number] == notStored {
		s.places[p.number] = s.file.Size()
	}
	_, s.file.err = s.file.WriteAt(p.bytes[:], s.places[p.number])
}

func (s *slots) load(p *page, number int64) {
	*p = page{number: number}
	switch place, exists := s.places[number]; {
	case !exists:
		s.places[number] = notStored
	case place != notStored && s.file.err == nil:
		_, s.file.err = s.file.ReadAt(p.bytes[:], place)
	}
}
