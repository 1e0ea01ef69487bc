package audit

import "iter"

// operation is the write or the delivery of records at consecutive offsets, with its times.
type operation struct {
	offset, count  int64
	sent, returned int64 // equal for a delivery
}

func (o *operation) end() int64 { return o.offset + o.count }

// operationCountMax keeps an operation's count within what the checker takes.
const operationCountMax = 1 << 20

// join adds the record at the next offset, if there was a moment at which all the records were in flight. The joint operation has
// only that part of their times, so its order with any other operation is as strict as that of the single records.
func (o *operation) join(next operation) bool {
	sent, returned := max(o.sent, next.sent), min(o.returned, next.returned)
	if o.count == 0 || o.count >= operationCountMax || next.offset != o.end() || sent > returned {
		return false
	}
	o.count, o.sent, o.returned = o.count+next.count, sent, returned
	return true
}

// operationList is operations in a spool. It has about one for each batch or poll.
type operationList struct {
	blockList
	last     operation // not encoded yet
	previous operation // the last one that is
}

func (l *operationList) add(s *Spool, next operation) {
	if l.last.join(next) {
		return
	}
	if o := &l.last; o.count > 0 {
		l.append(s, o.offset-l.previous.offset, o.count, o.sent-l.previous.sent, o.returned-l.previous.returned)
		l.previous = l.last
	}
	l.last = next
}

// all ends early if the spool has failed.
func (l *operationList) all(s *Spool) iter.Seq[operation] {
	return func(yield func(operation) bool) {
		var o operation
		isWhole := l.each(s, func(next func() int64) bool {
			o = operation{offset: o.offset + next(), count: next(), sent: o.sent + next(), returned: o.returned + next()}
			return yield(o)
		})
		if isWhole && l.last.count > 0 {
			yield(l.last)
		}
	}
}
