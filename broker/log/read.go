package log

import (
	"fmt"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
)

// Read returns whole batches from the one that holds from, up to maxBytes and
// below limit (exclusive; EndOffset bounds it too): only batches that end at or
// below it. With minOneBatch the first batch is returned even if it alone
// exceeds maxBytes. It never waits: recent batches come from memory, others
// from the cache of cold reads, and if they are not there, Loading is set and a
// read issued. A result may hold less than there is; a next read goes on.
func (l *Log) Read(c *step.Context, from int64, maxBytes int, limit int64, minOneBatch bool, dst []edge.Slice) ReadResult {
	r := ReadResult{Slices: dst, Next: from}
	if s := l.readMemory(&r, take{maxBytes: maxBytes, limit: limit, minOneBatch: minOneBatch}); s != nil {
		// After some batches this is a read-ahead: the reader will want the next chunk, too.
		r.Loading = r.Bytes == 0
		l.loadChunk(c, s, r.Next, r.Loading)
	}
	return r
}

// readMemory adds the batches from r.Next on that are in memory. If it stops at one that is
// only on disk, it returns that batch's segment.
func (l *Log) readMemory(r *ReadResult, t take) *segment {
	if r.Err = l.readable(r.Next); r.Err != nil {
		return nil
	}
	t.limit = min(t.limit, l.end)
	for !t.full && r.Next < t.limit {
		if recent := l.tail.from(r.Next); len(recent) > 0 {
			l.m.touch(l)
			t.tail(r, recent)
			return nil
		}
		s := l.segments[l.segmentAt(r.Next)]
		k, err := l.cachedChunk(s, r.Next)
		switch {
		case err != nil:
			if r.Bytes == 0 {
				r.Err = err
			}
			return nil
		case k == nil:
			return s
		}
		t.chunk(r, k, l)
		if !t.full { // behind the last batch there may be a gap
			r.Next = max(r.Next, min(k.next, t.limit))
		}
	}
	return nil
}

// take is how much one Read may take.
type take struct {
	maxBytes    int
	limit       int64 // exclusive, of offsets
	minOneBatch bool
	full        bool // the next batch is too large or above the limit
}

func (t *take) fits(r *ReadResult, bytes int, next int64) bool {
	if next > t.limit {
		t.full = true
		return false
	}
	if r.Bytes+bytes > t.maxBytes && (r.Bytes > 0 || !t.minOneBatch) {
		r.Full, t.full = true, true
		return false
	}
	return true
}

func (t *take) tail(r *ReadResult, entries []tailEntry) {
	for i := range entries {
		e := &entries[i]
		if !t.fits(r, e.slice.Len(), e.next) {
			return
		}
		r.add(e.slice, e.next)
	}
}

// chunk takes batches of a chunk, and leaves a cursor behind them.
func (t *take) chunk(r *ReadResult, k *chunk, l *Log) {
	if k.buffer == nil {
		return // a gap
	}
	from, at := r.Next, 0
	for rest := k.batches(); len(rest) > 0; {
		b, after, err := record.Next(rest)
		if err != nil {
			panic(fmt.Sprintf("log %s: chunk at %d holds no batch: %v", l.partition, k.position, err))
		}
		rest = after
		if b.LastOffset() >= r.Next {
			if !t.fits(r, len(b), b.NextOffset()) {
				break
			}
			r.add(k.buffer.Slice(at, at+len(b)), b.NextOffset())
		}
		at += len(b)
	}
	l.moveCursor(from, cursor{file: k.file, offset: r.Next, position: k.position + int64(at), batchBytes: batchLength(k.buffer.Bytes()[at:])})
}

// add appends a batch, joining it to the slice before where memory is contiguous.
func (r *ReadResult) add(s edge.Slice, next int64) {
	n := len(r.Slices)
	if r.Bytes > 0 && r.Slices[n-1].Buffer == s.Buffer && r.Slices[n-1].To == s.From {
		r.Slices[n-1].To = s.To
	} else {
		s.Buffer.Retain()
		r.Slices = append(r.Slices, s)
	}
	r.Bytes += s.Len()
	r.Next = next
}

func (l *Log) readable(from int64) error {
	switch {
	case l.state == deleted:
		return ErrDeleted
	case l.state != usable:
		return ErrRebuilding
	case from < l.start || from > l.end:
		return fmt.Errorf("%w: %d is not in %d to %d of %s", ErrOffsetOutOfRange, from, l.start, l.end, l.partition)
	}
	return nil
}

// cachedChunk returns the chunk that holds an offset of a segment, or nil if it must be loaded.
func (l *Log) cachedChunk(s *segment, offset int64) (*chunk, error) {
	k := l.findChunk(s, offset)
	if k != nil && k.buffer == nil {
		return nil, fmt.Errorf("%w: %s has no batch at offset %d (segment %d, byte %d)",
			ErrCorrupt, l.partition, offset, s.base, k.position)
	}
	if k == nil && s != l.active() && l.endsInGap(s, l.locate(s, offset).position) {
		return &chunk{next: s.end}, nil // not kept: there may be more such segments than the cache has room for
	}
	return k, nil
}

// loadChunk reads from an offset on for a reader that is not a fetch. If the load is needed and
// its pool has no room, Loaded follows when it has; a read-ahead is left out instead.
func (l *Log) loadChunk(c *step.Context, s *segment, offset int64, needed bool) {
	if p := &l.m.cold.pools[otherPool]; !needed && 2*p.reserved >= p.bytesMax {
		return
	}
	d := load{wanted: offset, pool: otherPool}
	l.planLoad(s, &d, l.locate(s, offset))
	if l.requestLoad(c, s, &d) == nil {
		l.awaitRoom(c, otherPool)
	}
}

// endsInGap says whether nothing follows a position of a segment that has ended:
// offsets up to the next segment, if any are left, are those of records that
// compaction has taken away.
func (l *Log) endsInGap(s *segment, position int64) bool {
	return s != l.active() && position >= s.size && s.written == s.size
}

// OffsetForTime finds the first record at or after a time (milliseconds) below
// limit (exclusive), as ListOffsets asks: by the time index, then batch by
// batch, then within the batch. from is 0, or the Next of the call before, which ended
// with Loading: what follows the index entry may be more than the caches hold.
func (l *Log) OffsetForTime(c *step.Context, ms, limit, from int64) TimeResult {
	none := TimeResult{Offset: -1, Timestamp: record.NoTimestamp, Epoch: UndefinedEpoch}
	if none.Err = l.readable(l.end); none.Err != nil {
		return none
	}
	limit, from = min(limit, l.end), max(l.start, from)
	for _, s := range l.segments {
		if s.maxTimestamp < ms || s.end <= from {
			continue
		}
		at := max(from, s.times.floor(s.base, ms))
		var ahead []byte // batches from at on that lie in memory
		for at < min(limit, s.end) {
			b, after := record.Split(ahead)
			if b == nil {
				var err error
				if b, after, err = l.batchAt(c, at); err == errGap {
					break
				}
				if b == nil {
					none.Loading, none.Err, none.Next = err == nil, err, at
					return none
				}
			}
			ahead = after
			if b.MaxTimestamp() >= ms {
				if r, ok := l.recordAt(b, ms, limit); ok || r.Err != nil {
					return r
				}
			}
			at = b.NextOffset()
		}
	}
	return none
}

// MaxTimestampOffset finds the record with the largest timestamp (KIP-734), the
// first of its batch; it is not found when it is not below limit. A segment whose own has
// been deleted has no say in it: no index tells which of its others is the youngest.
func (l *Log) MaxTimestampOffset(c *step.Context, limit int64) TimeResult {
	none := TimeResult{Offset: -1, Timestamp: record.NoTimestamp, Epoch: UndefinedEpoch}
	if none.Err = l.readable(l.end); none.Err != nil {
		return none
	}
	var best *segment
	for _, s := range l.segments {
		if s.maxOffset >= l.start && s.maxTimestamp >= 0 && (best == nil || s.maxTimestamp > best.maxTimestamp) {
			best = s
		}
	}
	if best == nil || best.maxOffset >= min(limit, l.end) {
		return none
	}
	b, _, err := l.batchAt(c, best.maxOffset)
	if b == nil {
		none.Loading, none.Err = err == nil, err
		return none
	}
	if r, ok := l.recordAt(b, b.MaxTimestamp(), limit); ok || r.Err != nil {
		return r
	}
	return none
}

// errGap says that no batch of a segment ends at or above an offset.
var errGap = fmt.Errorf("%w: no batch in the segment", ErrCorrupt)

// batchAt returns the batch that holds offset, or follows it in its segment, or
// nil while it is loading; and batches behind it, if they are there, too.
func (l *Log) batchAt(c *step.Context, offset int64) (b record.Batch, after []byte, err error) {
	if recent := l.tail.from(offset); len(recent) > 0 {
		return record.Batch(recent[0].slice.Bytes()), nil, nil
	}
	s := l.segments[l.segmentAt(offset)]
	k, err := l.cachedChunk(s, offset)
	if k == nil {
		if err == nil {
			l.loadChunk(c, s, offset, true)
		}
		return nil, nil, err
	}
	for rest := k.batches(); len(rest) > 0; {
		b, after, err := record.Next(rest)
		if err != nil {
			break
		}
		if b.LastOffset() >= offset {
			return b, after, nil
		}
		rest = after
	}
	return nil, nil, errGap
}

// recordAt finds the first record of a batch at or after a time.
func (l *Log) recordAt(b record.Batch, ms, limit int64) (TimeResult, bool) {
	none := TimeResult{Offset: -1, Timestamp: record.NoTimestamp, Epoch: UndefinedEpoch}
	reader := &l.m.reader
	if err := reader.Reset(b, &l.m.scratch); err != nil {
		none.Err = fmt.Errorf("%w: %s at offset %d: %v", ErrCorrupt, l.partition, b.BaseOffset(), err)
		return none, false
	}
	for {
		_, ok, err := reader.Next()
		if err != nil {
			none.Err = fmt.Errorf("%w: %s at offset %d: %v", ErrCorrupt, l.partition, b.BaseOffset(), err)
			return none, false
		}
		if !ok {
			return none, false
		}
		if o := reader.Offset(); reader.Timestamp() >= ms && o >= l.start && o < limit {
			return TimeResult{Offset: o, Timestamp: reader.Timestamp(), Epoch: b.LeaderEpoch(), Found: true}, true
		}
	}
}
