package log

import (
	"encoding/binary"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

const (
	// coldBytes is how much Read loads at a time, unless one batch is larger, and a quarter of
	// it while half of its pool is reserved. ReadForFetch loads what the fetch asks for, up to
	// fetchLoadFactor times as much.
	coldBytes       = 1 << 20
	fetchLoadFactor = 4
	// coldLoadsMax bounds the loads that one log has in flight.
	coldLoadsMax = 16
	// cursorsMax is how many readers of one log continue without a search.
	cursorsMax = 16
)

// coldState is one log's part of the cold reads.
type coldState struct {
	loads      []load   // in flight, oldest first
	chunks     []*chunk // oldest first
	cursors    []cursor // oldest first
	awaitsRoom [poolCount]bool
}

// load is a cold read in flight.
type load struct {
	file             edge.FileID
	position, length int64
	wanted           int64 // offset
	generation       uint32
	pool             poolID
	reserved         int64 // bytes
	// Of a fetch: how much it has room for, and whether it takes a larger first batch.
	room        int64
	minOneBatch bool
	// deadline is when the result of a remote load becomes useless.
	deadline clock.Instant
}

// cursor is a batch boundary in a segment file: all batches before position end below offset.
// The log remembers where its readers stopped, because the sparse index would send each of
// their loads up to half a megabyte back.
type cursor struct {
	file       edge.FileID
	offset     int64
	position   int64
	batchBytes int64 // of the batch at position; 0 if unknown
	passed     bool  // a reader has continued from here, so it is the first to be replaced
}

// locate returns the last known batch boundary that is not behind an offset of a segment. If that
// comes from the index, its offset is unknown and given as the segment's base: it must not be kept.
func (l *Log) locate(s *segment, offset int64) cursor {
	best := cursor{file: s.file, offset: s.base, position: s.offsets.floor(s.base, offset)}
	for _, at := range l.cold.cursors {
		if at.file == s.file && at.offset <= offset && at.position >= best.position {
			best = at
		}
	}
	return best
}

// moveCursor records that a reader went from an offset to a batch boundary.
func (l *Log) moveCursor(from int64, to cursor) {
	all := l.cold.cursors
	victim, known := -1, false
	for i := range all {
		switch at := &all[i]; {
		case at.file == to.file && at.position == to.position:
			to.offset, to.batchBytes = min(to.offset, at.offset), max(to.batchBytes, at.batchBytes)
			*at, known = to, true
		case at.offset == from:
			at.passed = true
		}
		if victim < 0 && all[i].passed {
			victim = i
		}
	}
	if known {
		return
	}
	if len(all) == cursorsMax {
		all = slices.Delete(all, max(victim, 0), max(victim, 0)+1)
	}
	l.cold.cursors = append(all, to)
}

// batchLength returns the length of the batch that b begins with, or 0 if b is too short to tell.
func batchLength(b []byte) int64 {
	if len(b) < record.LogOverhead {
		return 0
	}
	return int64(binary.BigEndian.Uint32(b[record.LogOverhead-4:])) + record.LogOverhead
}

// planLoad decides what d reads, from a batch boundary on. A fetch reads what its response has
// room for, ends at a batch boundary where one is known, and takes the length of the batch after
// that along. A torn batch at the end of a load would have to be read again.
func (l *Log) planLoad(s *segment, d *load, at cursor) {
	m := l.m
	rest := s.written - at.position
	d.file, d.position = s.file, at.position
	if s.remote != nil {
		planRemoteLoad(s, d, at)
		return
	}
	if d.pool == otherPool {
		d.length = m.limits.coldBytes
		if p := &m.cold.pools[otherPool]; 2*p.reserved >= p.bytesMax {
			d.length /= 4
		}
		d.length = min(max(d.length, at.batchBytes), rest)
		d.reserved = d.length + chunkOverheadBytes
		return
	}
	room := min(d.room, fetchLoadFactor*m.limits.coldBytes)
	search := s.offsets.ceiling(s.base, d.wanted, s.written) - at.position
	indexed := s.offsets.boundary(at.position+room) - at.position
	switch {
	case at.offset != d.wanted && search > 0:
		d.length = max(room, min(search, m.limits.coldBytes))
	case room >= rest:
		d.length = rest
	case indexed > 0:
		d.length = indexed
	case at.batchBytes > 0:
		d.length = max(1, room/at.batchBytes) * at.batchBytes
	default:
		d.length = 0 // the length of the first batch only; it may be larger than room
	}
	d.length = min(max(d.length, at.batchBytes)+record.LogOverhead, rest)
	d.reserved = max(d.length, min(room, rest)) + chunkOverheadBytes
}

// requestLoad starts a planned load and returns it, or returns the load in flight whose end
// makes the reader try again. It returns nil if the pool has no room.
func (l *Log) requestLoad(c *step.Context, s *segment, d *load) *load {
	for i := range l.cold.loads {
		if o := &l.cold.loads[i]; o.file == d.file && o.position == d.position && o.generation == l.generation {
			return o
		}
	}
	switch {
	case len(l.cold.loads) >= coldLoadsMax:
		return &l.cold.loads[0]
	case !l.m.hasRoom(c, d.pool):
		return nil
	}
	l.startLoad(c, s, d)
	return d
}

// startLoad issues a load that has been admitted.
func (l *Log) startLoad(c *step.Context, s *segment, d *load) {
	if d.length <= 0 {
		l.keepNoBatch(c, s, d)
		return
	}
	if s.remote != nil {
		l.m.continueRemoteLoad(s, d)
		return
	}
	d.generation = l.generation
	l.cold.loads = append(l.cold.loads, *d)
	l.m.cold.pools[d.pool].reserved += d.reserved
	s.ops++
	l.besideOp(c, queueReads, edge.DiskOp{
		Kind: edge.OpRead, File: d.file, Offset: d.position, Length: d.length, Token: edge.Token{B: uint64(d.file)},
	}, tokenLoad)
}

// keepNoBatch caches that the file is corrupt where a load expected a batch.
func (l *Log) keepNoBatch(c *step.Context, s *segment, d *load) {
	if s.remote != nil {
		l.failRemoteLoad(c, s, d, ErrCorrupt, damagedObject)
		return
	}
	l.keepChunk(c, d.pool, chunk{file: d.file, position: d.position, end: d.position, first: d.wanted, next: d.wanted + 1})
}

// loaded handles the oldest load's result: the queue of reads is in order.
func (l *Log) loaded(c *step.Context, r *edge.DiskResult) {
	d := l.cold.loads[0]
	l.cold.loads = slices.Delete(l.cold.loads, 0, 1)
	l.m.cold.pools[d.pool].reserved -= d.reserved
	s := l.segmentOf(d.file)
	s.ops--
	switch {
	case l.state != usable:
	case d.generation != l.generation || s.closing != 0:
		l.m.changed(l, Loaded)
	default:
		l.useLoad(c, s, &d, r.Data)
	}
	r.Data.Release()
	l.m.wakeWaiting()
}

// useLoad caches what a load has read, or continues the load if the wanted batch is not in it.
func (l *Log) useLoad(c *step.Context, s *segment, d *load, data *edge.Buffer) {
	n, first, next, need, bad := wholeBatches(data.Bytes(), s.base, s.end)
	if need > d.length && need <= s.written-d.position {
		at := cursor{file: s.file, offset: d.wanted, position: d.position, batchBytes: need}
		if known := l.locate(s, d.wanted); known.position == d.position {
			at.offset = known.offset
		}
		if d.pool == fetchPool && need > d.room && !d.minOneBatch && s.holdsAt(at, d.wanted) {
			// The response has no room for the batch. The cursor is one for this offset only: what
			// locate took from the index names the segment's base, whose readers it would send here.
			mark.If(at.offset != d.wanted, "cursor-of-another-offset")
			at.offset = d.wanted
			l.moveCursor(-1, at)
			l.m.changed(l, Loaded)
			return
		}
		l.planLoad(s, d, at)
		l.startLoad(c, s, d)
		return
	}
	if bad || n == 0 {
		l.keepNoBatch(c, s, d)
		return
	}
	end := d.position + int64(n)
	if l.endsInGap(s, end) {
		next = s.end
	}
	if next <= d.wanted && next < s.end {
		l.planLoad(s, d, cursor{file: s.file, offset: next, position: end, batchBytes: batchLength(data.Bytes()[n:])})
		l.startLoad(c, s, d)
		return
	}
	// Compaction may have left a gap before the first batch.
	l.keepChunk(c, d.pool, chunk{file: s.file, position: d.position, end: end, first: min(first, d.wanted), next: next, buffer: data.Retain()})
}

// holdsAt reports whether the batch at a cursor is known to be the first that a read from offset returns.
func (s *segment) holdsAt(at cursor, offset int64) bool {
	return at.offset == offset || s.offsets.ceiling(s.base, offset, s.written) <= at.position
}

// wholeBatches measures the batches at the start of b that continue offset from
// and end at or below limit. need is the length of the first batch if b is too
// short for it; bad says that the first one is none.
func wholeBatches(b []byte, from, limit int64) (length int, first, next int64, need int64, bad bool) {
	first, next = from, from
	for rest := b; len(rest) > 0; {
		batch, after, err := record.Next(rest)
		if err == record.ErrShort && length == 0 && len(rest) >= record.LogOverhead {
			return 0, first, next, batchLength(rest), false
		}
		if err != nil || batch.BaseOffset() < next || batch.LastOffsetDelta() < 0 || batch.NextOffset() > limit {
			return length, first, next, 0, length == 0
		}
		if length == 0 {
			first = batch.BaseOffset()
		}
		length += len(batch)
		next = batch.NextOffset()
		rest = after
	}
	return length, first, next, 0, length == 0
}
