package linearizability

import (
	"encoding/binary"
	"slices"
	"sort"
)

// Store keeps bytes for the checker outside its own memory, and returns them exactly.
type Store interface {
	// Keep copies bytes.
	Keep(b []byte) Stored
}

// Stored is what a Store keeps.
type Stored interface {
	// Bytes are valid until the next call of the store or of anything it keeps.
	Bytes() []byte
	Release()
}

const (
	pageRuns = 128
	// residentPagesDefault is 20 MB. Each partition adds pagesPerPartition, for its two ends.
	residentPagesDefault = 4096
	pagesPerPartition    = 2
	hotRunsMin           = 16 // that a page has room for
	sparePagesMax        = 64
	encodedRunBytes      = 33
)

// hotWindow is a queue of runs sorted by base offset. Its pages move to the Store and back, so that
// the checker knows millions of batches exactly in little memory.
type hotWindow struct {
	pager *pager
	pages []*runPage
	// starts has the place of each page's first run. A page ends where the next one starts, and is full unless it has been split.
	starts []int
	head   int // the place of the lowest run
	count  int
}

// runPage is up to pageRuns consecutive places of a hot window.
type runPage struct {
	runs   []run  // nil while the page is only in the store
	stored Stored // nil if the page has changed since it was stored
	base   int64  // of its first run, while runs is nil
	spare  bool   // it belongs to no window
}

// pager decides which pages of all windows are in memory: the last ones to have entered it.
type pager struct {
	store    Store // nil: all pages stay
	limit    int
	resident []*runPage // a ring, once it has limit pages
	next     int
	spare    []*runPage
	encoded  []byte
}

// locate returns the number of the page that has the run at index i, and the run's index in that page. The page is then in memory.
func (h *hotWindow) locate(i int) (number, within int) {
	place := h.head + i
	if number = len(h.starts) - 1; place < h.starts[number] {
		if number = int(uint(place-h.starts[0]) / pageRuns); h.starts[number+1] <= place {
			number = sort.SearchInts(h.starts, place+1) - 1
		}
	}
	if page := h.pages[number]; page.runs == nil {
		h.pager.load(page)
	}
	return number, place - h.starts[number]
}

// at returns a run to read. It stays valid when its page leaves the memory.
func (h *hotWindow) at(i int) *run {
	number, within := h.locate(i)
	return &h.pages[number].runs[within]
}

// edit returns a run to change before the next call.
func (h *hotWindow) edit(i int) *run {
	number, within := h.locate(i)
	h.pages[number].forgetStored()
	return &h.pages[number].runs[within]
}

// length is the number of places that a page has in use.
func (h *hotWindow) length(number int) int {
	if number+1 < len(h.starts) {
		return h.starts[number+1] - h.starts[number]
	}
	return h.head + h.count - h.starts[number]
}

// all yields the runs in their order, to read.
func (h *hotWindow) all(yield func(*run) bool) {
	for i := 0; i < h.count; {
		runs := h.pageFrom(i)
		for k := range runs {
			if !yield(&runs[k]) {
				return
			}
		}
		i += len(runs)
	}
}

// pageFrom returns the runs from index i to the end of its page, to read.
func (h *hotWindow) pageFrom(i int) []run {
	number, within := h.locate(i)
	return h.pages[number].runs[within:h.length(number)]
}

// find returns the index of the last run with base <= offset, or -1. Most offsets lie near the end,
// where the runs are still in the processor's cache: within the right page, it goes back from the end
// in steps that double, and then bisects.
func (h *hotWindow) find(offset int64) int {
	if h.count == 0 {
		return -1
	}
	page := len(h.pages) - 1
	if page > 0 && h.pages[page].firstBase() > offset {
		page = sort.Search(page-1, func(i int) bool { return h.pages[i+1].firstBase() > offset })
	}
	first := max(0, h.starts[page]-h.head)
	runs := h.pageFrom(first)
	low, high := len(runs), len(runs)
	for step := 1; low > 0 && runs[low-1].base > offset; step *= 2 {
		low, high = max(0, low-step), low-1
	}
	for low < high {
		middle := int(uint(low+high) >> 1)
		if runs[middle].base <= offset {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return first + low - 1
}

// insert puts a run at index i. Near the end, which is the usual place, the later runs move up and the pages stay full.
// Elsewhere only the runs of one page move.
func (h *hotWindow) insert(i int, r *run) {
	if h.count-i > pageRuns {
		h.widen(i)
	} else {
		h.extend()
		for j := h.count - 1; j > i; j-- {
			moved := *h.at(j - 1)
			*h.edit(j) = moved
		}
	}
	*h.edit(i) = *r
}

// extend adds a place at the end.
func (h *hotWindow) extend() {
	if len(h.pages) == 0 || h.length(len(h.pages)-1) == pageRuns {
		h.pages, h.starts = append(h.pages, h.pager.newPage(len(h.pages) > 0)), append(h.starts, h.head+h.count)
	}
	h.count++
	h.freePassed()
	number, within := h.locate(h.count - 1)
	h.pages[number].grow(within + 1)
}

// widen adds a place at index i, which is not in the last page.
func (h *hotWindow) widen(i int) {
	number, within := h.locate(i)
	if h.length(number) == pageRuns {
		h.split(number)
		number, within = h.locate(i)
	}
	later := h.starts[number+1:]
	for k := range later {
		later[k]++
	}
	h.count++
	page, length := h.pages[number], h.length(number)
	page.grow(length)
	page.forgetStored()
	copy(page.runs[within+1:length], page.runs[within:])
}

// split moves the upper half of a full page, which is in memory, to a new page.
func (h *hotWindow) split(number int) {
	upper := h.pages[number].runs[pageRuns/2:]
	page := h.pager.newPage(true)
	page.grow(len(upper))
	copy(page.runs, upper)
	h.pages, h.starts = slices.Insert(h.pages, number+1, page), slices.Insert(h.starts, number+1, h.starts[number]+pageRuns/2)
	h.freePassed()
}

func (h *hotWindow) pop() run {
	lowest := *h.at(0)
	h.head, h.count = h.head+1, h.count-1
	h.freePassed()
	return lowest
}

// freePassed frees the first page if none of its runs is left.
func (h *hotWindow) freePassed() {
	if len(h.pages) > 1 && h.starts[1] <= h.head {
		h.pager.free(h.pages[0])
		h.pages[0] = nil
		h.pages, h.starts = h.pages[1:], h.starts[1:]
	}
}

// cutTo drops the runs from index count on.
func (h *hotWindow) cutTo(count int) {
	h.count = count
	for last := len(h.pages) - 1; last > 0 && h.starts[last] >= h.head+count; last-- {
		h.pager.free(h.pages[last])
		h.pages, h.starts = h.pages[:last], h.starts[:last]
	}
}

// grow makes room for so many runs in a page that is in memory.
func (p *runPage) grow(runs int) {
	if runs > len(p.runs) {
		p.forgetStored()
		size := min(max(runs, 2*len(p.runs)), pageRuns)
		p.runs = append(make([]run, 0, size), p.runs...)[:size]
	}
}

func (p *runPage) firstBase() int64 {
	if p.runs == nil {
		return p.base
	}
	return p.runs[0].base
}

func (p *runPage) forgetStored() {
	if p.stored != nil {
		p.stored.Release()
		p.stored = nil
	}
}

// newPage returns a page that is in memory. The first of a window starts small.
func (g *pager) newPage(whole bool) *runPage {
	for k := len(g.spare) - 1; k >= 0; k-- {
		page := g.spare[k]
		if g.spare = g.spare[:k]; page.runs != nil {
			page.spare = false
			return page
		}
	}
	size := hotRunsMin
	if whole {
		size = pageRuns
	}
	page := &runPage{runs: make([]run, size)}
	g.admit(page)
	return page
}

func (g *pager) free(page *runPage) {
	page.forgetStored()
	if page.spare = true; len(g.spare) < sparePagesMax {
		g.spare = append(g.spare, page)
	} else {
		page.runs = nil
	}
}

// admit notes a page that has entered the memory, and moves another one out if there are too many.
func (g *pager) admit(page *runPage) {
	switch {
	case g.store == nil:
	case len(g.resident) < g.limit:
		g.resident = append(g.resident, page)
	default:
		g.evict(g.resident[g.next])
		g.resident[g.next], g.next = page, (g.next+1)%len(g.resident)
	}
}

func (g *pager) evict(page *runPage) {
	if page.spare {
		page.runs = nil
		return
	}
	if page.stored == nil {
		b, le := g.encoded[:0], binary.LittleEndian
		for i := range page.runs {
			r := &page.runs[i]
			b = le.AppendUint64(le.AppendUint64(le.AppendUint64(b, uint64(r.base)), uint64(r.id)), r.event)
			b = le.AppendUint32(le.AppendUint32(b, uint32(r.first)), uint32(r.count))
			b = append(b, bit(r.acked)|bit(r.read)<<1|bit(r.dup)<<2)
		}
		g.encoded, page.stored = b, g.store.Keep(b)
	}
	page.base, page.runs = page.runs[0].base, nil
}

func bit(b bool) byte {
	if b {
		return 1
	}
	return 0
}

func (g *pager) load(page *runPage) {
	b, le := page.stored.Bytes(), binary.LittleEndian
	page.runs = make([]run, len(b)/encodedRunBytes)
	for i := range page.runs {
		page.runs[i] = run{
			base: int64(le.Uint64(b)), id: BatchID(le.Uint64(b[8:])), event: le.Uint64(b[16:]),
			first: int32(le.Uint32(b[24:])), count: int32(le.Uint32(b[28:])),
			acked: b[32]&1 != 0, read: b[32]&2 != 0, dup: b[32]&4 != 0,
		}
		b = b[encodedRunBytes:]
	}
	g.admit(page)
}
