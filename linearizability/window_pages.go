package linearizability

import (
	"encoding/binary"
	"slices"
)

const (
	pageOperations = 64
	// residentOperationPages is how many pages of one recorder stay in memory: the last ones to have entered it.
	residentOperationPages = 8
)

// operationLog is a recorder's operations in the order of their recording. Its pages move to the Store and back,
// because a large cluster has hundreds of recorders.
type operationLog struct {
	store    Store // nil: all pages stay
	pages    []operationPage
	resident []int32 // indexes of pages, oldest first
	count    int
	encoded  []byte
}

type operationPage struct {
	operations []operation // nil while the page is only in the store
	stored     Stored      // nil if the page has changed since it was stored
}

// add appends an operation and returns its index.
func (l *operationLog) add(o operation) int32 {
	i := int32(l.count)
	if l.count++; i%pageOperations == 0 {
		l.pages = append(l.pages, operationPage{})
		l.pages[i/pageOperations].operations = l.admit(i / pageOperations)
	}
	page := l.changed(i)
	page.operations = append(page.operations, o)
	return i
}

func (l *operationLog) at(i int32) operation { return l.page(i).operations[i%pageOperations] }

// edit returns an operation to change before the next call.
func (l *operationLog) edit(i int32) *operation { return &l.changed(i).operations[i%pageOperations] }

// all returns a copy of the operations.
func (l *operationLog) all() []operation {
	all := make([]operation, 0, l.count)
	for i := range l.pages {
		if page := &l.pages[i]; page.operations != nil {
			all = append(all, page.operations...)
		} else {
			all = appendDecoded(all, page.stored.Bytes())
		}
	}
	return all
}

// page returns the page of an operation, in memory.
func (l *operationLog) page(i int32) *operationPage {
	page := &l.pages[i/pageOperations]
	if page.operations == nil {
		room := l.admit(i / pageOperations)
		page.operations = appendDecoded(room, page.stored.Bytes())
	}
	return page
}

func (l *operationLog) changed(i int32) *operationPage {
	page := l.page(i)
	if page.stored != nil {
		page.stored.Release()
		page.stored = nil
	}
	return page
}

// admit notes a page that enters the memory and returns room for it, which is that of the oldest if there are too many.
func (l *operationLog) admit(index int32) []operation {
	room := []operation{}
	if l.store == nil {
		return room
	}
	if len(l.resident) == residentOperationPages {
		oldest := &l.pages[l.resident[0]]
		if oldest.stored == nil {
			l.encoded = appendEncoded(l.encoded[:0], oldest.operations)
			oldest.stored = l.store.Keep(l.encoded)
		}
		room, oldest.operations = oldest.operations[:0], nil
		l.resident = slices.Delete(l.resident, 0, 1)
	}
	l.resident = append(l.resident, index)
	return room
}

// operationWords is an operation as numbers.
type operationWords [12]int64

func (o *operation) words() operationWords {
	flags := bit(o.acked) | bit(o.acksAll)<<1 | bit(o.failed)<<2 | bit(o.copied)<<3 | bit(o.late)<<4 | byte(o.kind)<<5
	return operationWords{int64(flags), o.call, o.reply, int64(o.event), int64(o.id), o.base,
		int64(o.count), int64(o.first), int64(o.reader), o.asked, o.bound, o.end}
}

func (w *operationWords) operation() operation {
	flags := w[0]
	return operation{
		kind: operationKind(flags >> 5), acked: flags&1 != 0, acksAll: flags&2 != 0, failed: flags&4 != 0, copied: flags&8 != 0, late: flags&16 != 0,
		call: w[1], reply: w[2], event: uint64(w[3]), id: BatchID(w[4]), base: w[5],
		count: int32(w[6]), first: int32(w[7]), reader: int32(w[8]), asked: w[9], bound: w[10], end: w[11],
	}
}

// appendEncoded writes each number as its difference from the same number of the operation before.
func appendEncoded(b []byte, operations []operation) []byte {
	var last operationWords
	for i := range operations {
		words := operations[i].words()
		for k, word := range &words {
			b = binary.AppendVarint(b, word-last[k])
		}
		last = words
	}
	return b
}

func appendDecoded(operations []operation, b []byte) []operation {
	for words := new(operationWords); len(b) > 0; operations = append(operations, words.operation()) {
		for k := range words {
			difference, n := binary.Varint(b)
			words[k], b = words[k]+difference, b[n:]
		}
	}
	return operations
}
