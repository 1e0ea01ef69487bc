package log

import (
	"errors"
	"slices"
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/quota"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

const (
	// remoteLoadBytesMax bounds one read from the object store, unless one batch is larger.
	remoteLoadBytesMax = 16 << 20
	// remotePoolBytes bounds the results that wait for their readers. Beyond it the oldest result is dropped.
	remotePoolBytes = 256 << 20
	// openRemoteMax is how many remote segments of all logs keep their indexes in memory.
	openRemoteMax = 1024
	// remoteErrorPause is the least time between two log lines about failed reads. Consumers retry at once.
	remoteErrorPause = 10 * time.Second
)

// remoteReader runs the loads of all logs from the object store, as the reader threads of Kafka's RemoteLogManager do.
type remoteReader struct {
	// The first loads are running, and the others wait.
	loads   []*remoteLoad
	running int
	serial  uint64

	open       []*segment // oldest first
	fetched    quota.Replication
	quietUntil clock.Instant
}

// remoteLocation says where a remote segment lives.
type remoteLocation struct {
	log        *Log
	object     *remotelog.Segment
	hasIndexes bool
}

// remoteLoad is a load from a remote segment. It reads the segment's tail first, unless the indexes are in memory.
type remoteLoad struct {
	load
	segment   *segment
	serial    uint64
	readsTail bool
}

// openRemote returns a remote segment in the form in which readers use a local one.
func (l *Log) openRemote(at *span) *segment {
	if s := l.findOpenRemote(at); s != nil {
		return s
	}
	o := at.segment
	s := &segment{
		base: o.Base, end: at.to, size: o.Bytes, written: o.Bytes, maxTimestamp: o.MaxTimestamp,
		file: l.m.nextFile(), remote: &remoteLocation{log: l, object: o},
	}
	l.m.remote.open = append(l.m.remote.open, s)
	return s
}

func (l *Log) findOpenRemote(at *span) *segment {
	for _, s := range slices.Backward(l.m.remote.open) {
		if s.remote.log == l && s.remote.object.SegmentID == at.segment.SegmentID && s.end == at.to {
			return s
		}
	}
	return nil
}

// closeOldRemote must not run between a read and its call of Aborted, which needs the indexes of the segments that were read.
func (m *Manager) closeOldRemote() {
	excess := len(m.remote.open) - openRemoteMax
	m.remote.open = slices.DeleteFunc(m.remote.open, func(s *segment) bool {
		if excess <= 0 && s.remote.log.state != deleted {
			return false
		}
		excess--
		s.closing = clock.Never
		s.remote.log.forget(s.file, -1)
		return true
	})
}

// planRemoteLoad reads as much as the reader has room for with one request, because each request has a long latency.
func planRemoteLoad(s *segment, d *load, at cursor) {
	d.length = max(min(d.room, remoteLoadBytesMax), at.batchBytes) + record.LogOverhead
	if at.offset != d.wanted {
		d.length += max(s.offsets.ceiling(s.base, d.wanted, s.written)-at.position, 0)
	}
	d.length = min(d.length, s.written-at.position)
}

// loadRemoteForFetch starts the load of a fetch, and reports whether the fetch has to wait for it.
func (l *Log) loadRemoteForFetch(c *step.Context, w *FetchLoads, s *segment, d load) bool {
	cfg := &l.m.cfg
	hasItsOnlyLoad := w.remoteBytes > 0 && cfg.FollowsKafkaBefore("4.2") // KAFKA-14915
	if hasItsOnlyLoad || l.m.remote.fetched.Exceeds(c.Now, cfg.TieringInEffect().FetchQuota.BytesPerSecond) {
		return false
	}
	d.deadline = clock.Never
	if cfg.Behavior.IsKafka() { // Kafka has no cache in which the next fetch would find a late result
		d.deadline = c.Now.Add(millis(w.RemoteWaitMillis))
	}
	l.requestRemoteLoad(c, s, d)
	w.awaited = append(w.awaited, awaitedLoad{l, d.wanted})
	w.remoteBytes += int(max(d.room, 1))
	return true
}

// requestRemoteLoad queues a load, unless the same load is in flight. Change Loaded follows.
func (l *Log) requestRemoteLoad(c *step.Context, s *segment, d load) {
	r, cfg := &l.m.remote, &l.m.cfg.Tiering
	isSame := func(o *remoteLoad) bool { return o.segment == s && o.wanted == d.wanted && o.deadline > c.Now }
	if slices.ContainsFunc(r.loads, isSame) {
		return
	}
	l.m.runRemoteLoads(c)
	d.pool = remotePool
	l.planLoad(s, &d, l.locate(s, d.wanted))
	if int64(len(r.loads)-r.running) >= cfg.PendingReadsMax {
		l.failRemoteLoad(c, s, &d, ErrRemoteFailed, "too many reads wait; raise remote.log.reader.threads")
		return
	}
	r.loads = append(r.loads, &remoteLoad{load: d, segment: s, readsTail: !s.remote.hasIndexes})
	l.m.runRemoteLoads(c)
}

// continueRemoteLoad puts the next read of a load before all loads that wait.
func (m *Manager) continueRemoteLoad(s *segment, d *load) {
	m.remote.loads = slices.Insert(m.remote.loads, m.remote.running, &remoteLoad{load: *d, segment: s})
}

// runRemoteLoads starts loads while readers are free. It drops the loads whose fetches have given up.
func (m *Manager) runRemoteLoads(c *step.Context) {
	r := &m.remote
	for r.running < len(r.loads) {
		d := r.loads[r.running]
		at := d.segment.remote
		if d.deadline <= c.Now || at.log.state == deleted {
			r.loads = slices.Delete(r.loads, r.running, r.running+1)
			m.changed(at.log, Loaded)
			continue
		}
		if int64(r.running) >= m.cfg.Tiering.Readers {
			return
		}
		r.running++
		r.serial++
		d.serial = r.serial
		op := at.log.remote.ReadTail(at.object, edge.Token{Owner: step.OwnerLog, B: d.serial})
		if !d.readsTail {
			op.Offset, op.Length = d.position, d.length
		}
		c.Out.Store = append(c.Out.Store, op)
	}
}

func (l *Log) loadsRemote(wanted int64) bool {
	return slices.ContainsFunc(l.m.remote.loads, func(d *remoteLoad) bool { return d.segment.remote.log == l && d.wanted == wanted })
}

// Store handles the result of a read from the object store.
func (m *Manager) Store(c *step.Context, result *edge.StoreResult) {
	r := &m.remote
	i := slices.IndexFunc(r.loads, func(d *remoteLoad) bool { return d.serial == result.Token.B })
	d := r.loads[i]
	r.loads = slices.Delete(r.loads, i, i+1)
	r.running--
	m.closeOldRemote()
	for !m.hasRoom(c, remotePool) {
		m.dropChunk(m.cold.pools[remotePool].unread.oldest)
	}
	switch l := d.segment.remote.log; {
	case l.state != usable || d.segment.closing != 0:
		m.changed(l, Loaded)
	case result.Err != edge.StoreOK:
		l.failRemoteLoad(c, d.segment, &d.load, ErrRemoteFailed, result.Failure())
	case d.readsTail:
		l.useRemoteTail(c, d, result.Data.Bytes())
	default:
		l.useRemoteBatches(c, d, result.Data)
	}
	if result.Data != nil {
		result.Data.Release()
	}
	m.runRemoteLoads(c)
}

const damagedObject = "the object is damaged; restore it, or skip its records with DeleteRecords"

func (l *Log) useRemoteTail(c *step.Context, d *remoteLoad, data []byte) {
	s := d.segment
	tail, err := remotelog.DecodeTail(data, s.remote.object.SegmentID)
	offsets, hasOffsets := decodeOffsetIndex(tail.OffsetIndex, s.size)
	times, hasTimes := decodeTimeIndex(tail.TimeIndex)
	aborted, hasAborted := decodeTransactionIndex(tail.Aborted, s.base)
	if err != nil || !hasOffsets || !hasTimes || !hasAborted {
		l.failRemoteLoad(c, s, &d.load, ErrCorrupt, damagedObject)
		return
	}
	s.offsets, s.times, s.aborted, s.remote.hasIndexes = offsets, times, aborted, true
	l.planLoad(s, &d.load, l.locate(s, d.wanted))
	l.startLoad(c, s, &d.load)
}

func (l *Log) useRemoteBatches(c *step.Context, d *remoteLoad, data *edge.Buffer) {
	l.m.remote.fetched.Count(c.Now, int64(data.Len()))
	if d.deadline <= c.Now {
		l.m.changed(l, Loaded)
		return
	}
	isDamaged := int64(data.Len()) < d.length
	if !l.m.cfg.Behavior.IsKafka() { // Kafka leaves the CRCs to the consumer
		sound := soundBytes(data.Bytes(), d.wanted)
		data.Shorten(sound)
		isDamaged = isDamaged || sound == 0
	}
	if isDamaged {
		l.failRemoteLoad(c, d.segment, &d.load, ErrCorrupt, damagedObject)
		return
	}
	l.useLoad(c, d.segment, &d.load, data)
}

// soundBytes returns the length of b before the first damaged batch at or above an offset.
func soundBytes(b []byte, from int64) int {
	for rest := b; ; {
		batch, after, err := record.Next(rest)
		switch {
		case len(rest) == 0 || errors.Is(err, record.ErrShort):
			return len(b)
		case err != nil || batch.LastOffset() >= from && batch.CheckCRC() != nil:
			return len(b) - len(rest)
		}
		rest = after
	}
}

// failRemoteLoad leaves an error for the next reader of the offset. The reader after that one tries again.
func (l *Log) failRemoteLoad(c *step.Context, s *segment, d *load, err error, why string) {
	if r := &l.m.remote; c.Now >= r.quietUntil {
		r.quietUntil = c.Now.Add(remoteErrorPause)
		c.Logf(edge.Error, "log %s: cannot read offset %d from %s: %s", l.partition, d.wanted, l.remote.ObjectKey(s.remote.object.SegmentID), why)
	}
	if d.deadline <= c.Now {
		l.m.changed(l, Loaded)
		return
	}
	l.keepChunk(c, remotePool, chunk{file: s.file, first: d.wanted, next: d.wanted + 1, failure: err})
}
