package linearizability

import "encoding/binary"

// pageBytes is the size from which a page moves to the Store. It holds about 700 operations.
const pageBytes = 16 << 10

// operationLog is a recorder's operations in the order of their recording. Only its last page is in memory,
// because a large cluster has thousands of recorders.
type operationLog struct {
	store Store // nil: there is one page, which grows
	full  []Stored
	page  []byte
	last  operationWords // of the page
	count int
}

// add writes each number of an operation as its difference from the same number of the operation before.
func (l *operationLog) add(o *operation) {
	words := o.words()
	for k, word := range &words {
		l.page = binary.AppendVarint(l.page, word-l.last[k])
	}
	l.last = words
	l.count++
	if len(l.page) >= pageBytes && l.store != nil {
		l.full = append(l.full, l.store.Keep(l.page))
		l.page, l.last = l.page[:0], operationWords{}
	}
}

// each visits all operations. visit must not use the Store.
func (l *operationLog) each(visit func(operation)) {
	for _, page := range l.full {
		decodePage(page.Bytes(), visit)
	}
	decodePage(l.page, visit)
}

func decodePage(page []byte, visit func(operation)) {
	var words operationWords
	for len(page) > 0 {
		for k := range words {
			difference, n := binary.Varint(page)
			words[k] += difference
			page = page[n:]
		}
		visit(words.operation())
	}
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
