package log

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/bugs"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/mark"
)

const (
	// cleanBytes is how much of a segment one step of a compaction looks at,
	// unless a batch is larger.
	cleanBytes = 256 << 10
	// cleanPlainBytes is how much of it may have been decompressed before the next one: a
	// batch of 25 KB may come to 128 MB.
	cleanPlainBytes = 8 << 20
	// cleanSlotBytes and its load are Kafka's: an MD5 and an offset a key, in nine
	// tenths of log.cleaner.dedupe.buffer.size.
	cleanSlotBytes = 24
	cleanedSuffix  = ".cleaned"
)

// cleanPhase is how far the compaction of a log has come:
//
//	mapping     the newest offset of each key in the dirty part is collected
//	reading     a segment is read: does it hold anything that can go?
//	opening     it does, or there is room in it for those behind it: a new one is
//	            written beside them,
//	copying     from the start of the first,
//	syncing     made stable,
//	replacing   and takes their place, durably; then the next segment
//
// Whatever changes the log beneath it (a truncation, retention, a cleanup.policy without
// compact, the end of the log or of the process) ends it, and the next round begins anew.
type cleanPhase uint8

const (
	cleanIdle cleanPhase = iota
	cleanMapping
	cleanReading
	cleanOpening
	cleanCopying
	cleanSyncing
	cleanReplacing
)

// cleaner is the compaction in progress: of one log at a time, one operation in
// flight at a time.
type cleaner struct {
	phase      cleanPhase
	log        *Log
	generation uint32 // of the log's contents
	first      int64  // the dirty part is [first, until)
	until      int64
	bound      int64 // until may not pass it
	now        int64 // wall clock at the beginning, milliseconds
	keys       keyMap
	txns       cleanedTransactions
	settled    bool // of the batch that is being looked at
	plain      int  // bytes of records looked at in this step

	source   *segment
	position int64
	offset   int64 // the end of the batch before position
	length   int64
	out      *segment
	outEnd   int64 // where the last segment ends that goes into out
	builder  record.Builder
	scratch  []byte

	moved  int64         // bytes read and written
	since  clock.Instant // since then
	paused bool          // a timer goes on with the next read
}

// armCleaner looks for work again after log.cleaner.backoff.ms.
func (m *Manager) armCleaner(c *step.Context) {
	m.after(c, timerCleaner, m.cfg.LogCleanerBackoffMillis)
}

// cleanNext starts to compact the log that needs it most, if there is one and
// none is being compacted.
func (m *Manager) cleanNext(c *step.Context) {
	stopped := m.cfg.LogCleanerDisabled || c.Conditions != nil && c.Conditions.CleanerStopped()
	if m.clean.phase != cleanIdle || m.stopping || stopped {
		return
	}
	var best *Log
	var most dirt
	for _, l := range m.logs {
		if d := l.dirt(int64(c.Wall)); d.due && l.mayHaveGaps(c) && (best == nil || d.ratio > most.ratio) {
			best, most = l, d
		}
	}
	if best == nil {
		return
	}
	x := &m.clean
	*x = cleaner{
		phase: cleanMapping, log: best, generation: best.generation, first: most.first, until: most.first, bound: most.bound,
		now: int64(c.Wall), keys: newKeyMap(m.cfg.LogCleanerDedupeBufferBytes * 9 / 10 / cleanSlotBytes),
		txns:    cleanedTransactions{aborted: best.Aborted(nil, best.segments[0].base, most.bound)},
		builder: x.builder, scratch: x.scratch, moved: x.moved, since: x.since,
	}
	x.enter(best.segments[best.segmentAt(x.first)])
	m.cleanRead(c)
}

// dirt is what there is to compact of a log.
type dirt struct {
	due          bool
	first, bound int64 // of the dirty part that may be compacted
	ratio        config.Ratio
}

// dirt measures a log: sealed segments below the last stable offset whose records
// are older than min.compaction.lag.ms, as far as they come without a gap.
func (l *Log) dirt(now int64) dirt {
	if !l.cfg.Applies(config.CleanupCompact) || l.state != usable || l.uncleanable || !l.configured || l.move != nil {
		return dirt{}
	}
	d := dirt{first: max(l.cleaned, l.segments[0].base)}
	d.bound = d.first
	var clean, dirty int64
	oldest, stable := int64(-1), l.LastStableOffset()
	for _, s := range l.segments[:len(l.segments)-1] {
		if s.end <= d.first {
			clean += s.size
			continue
		}
		young := l.cfg.MinCompactionLagMillis > 0 && s.maxTimestamp > now-l.cfg.MinCompactionLagMillis
		uncommitted := s.end > stable && !l.m.cfg.Bugs.Has(bugs.CompactPastHighWatermark)
		if uncommitted || s.synced < s.end || s.syncing || s.awaitsSync || young {
			break
		}
		if oldest < 0 {
			oldest = s.firstTimestamp
		}
		dirty += s.size
		d.bound = s.end
	}
	if dirty == 0 {
		return dirt{}
	}
	const whole = 1_000_000
	d.ratio = config.Ratio(dirty * whole / (clean + dirty))
	overdue := oldest >= 0 && now-oldest > l.cfg.MaxCompactionLagMillis
	// As Kafka: more than the ratio, so that 1 leaves it to max.compaction.lag.ms.
	d.due = dirty*whole > int64(l.cfg.MinCleanableDirtyRatio)*(clean+dirty) || overdue
	return d
}

func (x *cleaner) enter(s *segment) {
	x.source, x.position, x.offset, x.length = s, 0, s.base, cleanBytes
}

// pass moves on to the next batch of the source.
func (x *cleaner) pass(b record.Batch) {
	x.position += int64(len(b))
	x.offset = b.NextOffset()
}

// intact says whether the log is still what the compaction began with. Retention may
// have taken the first of the segments that are to become one.
func (x *cleaner) intact() bool {
	l := x.log
	return l.state == usable && l.generation == x.generation && l.cfg.Applies(config.CleanupCompact) &&
		x.source.closing == 0 && (x.out == nil || l.segments[0].base <= x.out.base)
}

// cleanRead reads on in the source, or goes on to what follows it.
func (m *Manager) cleanRead(c *step.Context) {
	x := &m.clean
	for x.position >= x.source.size {
		if !m.cleanSourceDone(c) {
			return
		}
	}
	if x.paused = m.cleanPauses(c); x.paused {
		return
	}
	l, length := x.log, min(x.length, x.source.size-x.position)
	x.plain = 0
	x.moved += length
	x.source.ops++
	l.besideOp(c, queueReads, edge.DiskOp{
		Kind: edge.OpRead, File: x.source.file, Offset: x.position, Length: length,
		Token: edge.Token{B: uint64(x.source.file)},
	}, tokenCleanRead)
}

// cleanPauseMax is how long a pause lasts before it is looked at again: the rate may have changed.
const cleanPauseMax = time.Second

// cleanPauses says whether so much has been read and written that the next read has to wait for
// log.cleaner.io.max.bytes.per.second.
func (m *Manager) cleanPauses(c *step.Context) bool {
	x, rate := &m.clean, int64(m.cfg.LogCleanerBytesPerSecond)
	if rate > 0 {
		due := x.since.Add(time.Duration(x.moved * int64(time.Second) / rate))
		if due > c.Now {
			m.armTimer(c, timerCleanerPause, 0, min(due, c.Now.Add(cleanPauseMax)))
			return true
		}
	}
	x.moved, x.since = 0, c.Now
	return false
}

// cleanResume ends a pause.
func (m *Manager) cleanResume(c *step.Context) {
	switch x := &m.clean; {
	case !x.paused:
	case x.intact():
		m.cleanRead(c)
	default:
		m.cleanAbort(c)
	}
}

// cleanSourceDone ends a segment; it tells whether another one is to be read now.
func (m *Manager) cleanSourceDone(c *step.Context) bool {
	x := &m.clean
	l := x.log
	switch x.phase {
	case cleanMapping:
		if x.source.end <= x.bound {
			x.until = max(x.until, x.source.end) // behind the last batch there may be a gap
		}
		if x.source.end < x.bound {
			x.enter(l.segments[l.segmentAt(x.source.end)])
			return true
		}
		return m.cleanMapped(c)
	case cleanCopying:
		if x.source.end < x.outEnd {
			x.enter(l.segments[l.segmentAt(x.source.base)+1])
			return true
		}
		x.phase = cleanSyncing
		x.out.ops++
		l.besideOp(c, queueReads, edge.DiskOp{Kind: edge.OpSync, File: x.out.file, Token: edge.Token{B: uint64(x.out.file)}}, tokenCleanDone)
		return false
	}
	return m.cleanFollowing(c)
}

// cleanMapped goes from the map to the first segment of the log.
func (m *Manager) cleanMapped(c *step.Context) bool {
	x := &m.clean
	if x.until == x.first {
		m.cleanAbort(c) // not one batch: nothing that could be done differently next time
		return false
	}
	return m.cleanGroup(c, 0)
}

// cleanGroup begins with the i-th segment, and tells whether it is to be read now. Those
// behind it are joined to it as long as they fit by Kafka's rule: into segment.bytes,
// segment.index.bytes, and the offsets that an index can hold. Else a log would have as
// many files as it has ever had, however little is left in them.
func (m *Manager) cleanGroup(c *step.Context, i int) bool {
	x := &m.clean
	l := x.log
	first := l.segments[i]
	x.phase, x.outEnd = cleanReading, first.end
	x.txns.begin()
	x.enter(first)
	size, offsets, times := first.size, len(first.offsets.entries), len(first.times.entries)
	for _, s := range l.segments[i+1 : len(l.segments)-1] {
		size, offsets, times = size+s.size, offsets+len(s.offsets.entries), times+len(s.times.entries)
		if s.base >= x.until || size > l.cfg.SegmentBytes || s.size > 0 && s.end-1-first.base > relativeMax ||
			int64(max(offsets*offsetEntryBytes, times*timeEntryBytes)) > l.cfg.SegmentIndexBytes {
			break
		}
		x.outEnd = s.end
	}
	if x.outEnd > first.end {
		m.cleanOpen(c)
		return false
	}
	return true
}

// cleanFollowing goes on with the next segment below until, or ends.
func (m *Manager) cleanFollowing(c *step.Context) bool {
	x := &m.clean
	l := x.log
	i := l.segmentAt(x.source.base) + 1
	if i < len(l.segments)-1 && l.segments[i].base < x.until {
		return m.cleanGroup(c, i)
	}
	c.Logf(edge.Info, "log %s: compacted up to offset %d", l.partition, x.until)
	l.cleaned = x.until
	x.phase, x.log, x.source, x.out, x.keys, x.txns = cleanIdle, nil, nil, nil, keyMap{}, cleanedTransactions{}
	l.home.writeCheckpoint(c, checkpointCleaner)
	m.cleanNext(c)
	return false
}

// cleanHasRead handles what was read of the source.
func (m *Manager) cleanHasRead(c *step.Context, l *Log, r *edge.DiskResult) {
	x := &m.clean
	s := l.segmentOf(edge.FileID(r.Token.B))
	s.ops--
	if x.phase == cleanIdle || x.log != l || x.source != s {
		r.Data.Release()
		return
	}
	if !x.intact() {
		r.Data.Release()
		m.cleanAbort(c)
		return
	}
	var reason string
	switch {
	case mark.If(r.Data.Len() == 0, "storm-after-a-truncated-file"):
		reason = "the file ends before the segment does"
	case x.phase == cleanMapping:
		reason = m.cleanMap(c, r.Data)
	default:
		reason = m.cleanCopy(c, r.Data)
	}
	r.Data.Release()
	if reason != "" {
		// As Kafka does, the log is left alone from now on; its readers will see
		// for themselves what is wrong with it.
		c.Logf(edge.Error, "log %s cannot be compacted: segment %d, byte %d: %s", l.partition, s.base, x.position, reason)
		l.uncleanable = true
		m.cleanAbort(c)
	}
}

// whole takes the next whole batch of data that was read at x.position. done
// says that there is none; the read is then repeated, longer, or goes on.
func (x *cleaner) whole(data []byte, first bool) (b record.Batch, done bool, reason string) {
	b, _, err := record.Next(data)
	switch {
	case err == record.ErrShort && first && len(data) >= record.LogOverhead:
		need := batchBytes(data)
		if need > x.source.size-x.position || need <= x.length { // a read of that length has ended before it
			return nil, true, "a batch is truncated"
		}
		x.length = need
		return nil, true, ""
	case err == record.ErrShort && !first:
		return nil, true, ""
	case err != nil:
		return nil, true, err.Error()
	}
	x.length = cleanBytes
	return b, false, x.damageOf(b)
}

// damageOf says what the disk has done to a batch; "" if the batch is sound. The cleaner would give damaged records a new, valid CRC,
// and remove other records because of a damaged key or offset. No CRC covers the base offset.
func (x *cleaner) damageOf(b record.Batch) string {
	if err := b.CheckCRC(); err != nil {
		mark.Hit("cleaner-meets-a-flipped-bit")
		return err.Error()
	}
	if b.BaseOffset() < x.offset || b.NextOffset() > x.source.end {
		return "the offsets of a batch are out of order"
	}
	return ""
}

// cleanMap notes the newest offset of each key.
func (m *Manager) cleanMap(c *step.Context, data *edge.Buffer) (reason string) {
	x := &m.clean
	for rest := data.Bytes(); len(rest) > 0 && x.plain < cleanPlainBytes; {
		b, done, reason := x.whole(rest, len(rest) == data.Len())
		if reason != "" {
			return reason
		}
		if done {
			break
		}
		if b.NextOffset() > x.first && !b.Attributes().Control() && !x.txns.aborts(b) {
			if !x.keys.room(int64(b.Count())) && x.until > x.first {
				x.position = x.source.size // the map is full; the next round goes on here
				x.bound = x.until
				m.cleanRead(c)
				return ""
			}
			if reason := m.cleanMapBatch(b); reason != "" {
				return reason
			}
		}
		x.until = max(x.until, b.NextOffset())
		x.pass(b)
		rest = rest[len(b):]
	}
	m.cleanRead(c)
	return ""
}

func (m *Manager) cleanMapBatch(b record.Batch) (reason string) {
	if err := m.reader.Reset(b, &m.scratch); err != nil {
		return err.Error()
	}
	m.clean.plain += m.reader.Len()
	for {
		rec, ok, err := m.reader.Next()
		switch {
		case err != nil:
			return err.Error()
		case !ok:
			return ""
		case rec.Key != nil:
			m.clean.keys.put(rec.Key, m.reader.Offset())
		}
	}
}

// cleanAbort ends a compaction; what it has put in place stays.
func (m *Manager) cleanAbort(c *step.Context) {
	x := &m.clean
	if x.phase == cleanIdle {
		return
	}
	x.paused = false
	if x.out != nil {
		l := x.log
		l.op(c, edge.DiskOp{Kind: edge.OpRemove, Path: l.path(x.out.base, logSuffix) + cleanedSuffix}, tokenPlain)
		l.dropFile(c, x.out)
	}
	x.phase, x.log, x.source, x.out, x.keys, x.txns = cleanIdle, nil, nil, nil, keyMap{}, cleanedTransactions{}
}

// dropFile closes a file that has no name of its own any more, once nobody reads it.
func (l *Log) dropFile(c *step.Context, s *segment) {
	s.nameless, s.closing = true, c.Now
	l.dead = append(l.dead, s)
	l.forget(s.file, -1)
	l.removeDead(c)
}
