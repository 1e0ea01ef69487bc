package disk

import (
	"time"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
)

// start draws how long an operation takes. Page-cache operations of different
// queues run side by side; the others wait for the device of their file.
func (d *Disk) start(now clock.Instant, p *pendingOp) {
	now = max(now, p.notBefore)
	extra := d.deviceFor(&p.op).extra(p.op.Kind)
	end := now.Add(d.spread(d.cfg.CacheLatency))
	switch p.op.Kind {
	case edge.OpSync:
		if n := d.open.Get(p.op.File); n != nil && len(n.pending) > 0 && n.lastSeq > n.forgotten {
			n.refs++
			n.sealed = n.lastSeq
			p.node, p.upTo = n, n.lastSeq
			_, end = d.serve(n.device, now, p, d.cfg.WriteLatency, n.dirtyBytes-n.writing)
			if n.writing > 0 {
				end = max(end, n.writtenAt)
			}
		}
	case edge.OpSyncDir:
		if n := d.lookup(p.op.Path); n != nil && n.isDir {
			n.refs++
			p.node, p.upTo = n, d.journalSeq
			if len(n.unstable) > 0 {
				_, end = d.serve(n.device, now, p, d.cfg.WriteLatency, page)
			}
		}
	case edge.OpReplaceFile:
		end = d.startReplace(now, p)
	case edge.OpRead:
		end = d.startRead(now, end, p, d.open.Get(p.op.File))
	case edge.OpReadFile:
		end = d.startRead(now, end, p, d.lookup(p.op.Path))
	case edge.OpWrite:
		end = d.startWrite(now, end, p)
	}
	d.run(max(end, now.Add(p.hold)).Add(extra), p)
}

func (d *Disk) run(end clock.Instant, p *pendingOp) {
	d.seq++
	d.running.push(run{at: end, seq: d.seq, op: p})
}

// startReplace syncs the file and then its directory. Both are queued now: a booking in the future
// would make the device seem busy until then.
func (d *Disk) startReplace(now clock.Instant, p *pendingOp) clock.Instant {
	v := d.deviceFor(&p.op)
	_, synced := d.serve(v, now, p, d.cfg.WriteLatency, p.bytes)
	start, end := d.serve(v, now, p, d.cfg.WriteLatency, page)
	end += max(0, synced-start)
	v.direct.endsAt = max(v.direct.endsAt, end)
	return end
}

func (d *Disk) startRead(now, end clock.Instant, p *pendingOp, n *node) clock.Instant {
	off, length := p.op.Offset, p.op.Length
	if p.op.Kind == edge.OpReadFile {
		off = 0
	}
	if n == nil || n.isDir || off >= n.size || length <= 0 {
		return end
	}
	to := off + min(length, n.size-off)
	cold := d.cache.cold(d, n, off, to)
	if cold == 0 {
		return end.Add(d.copyTime(to - off))
	}
	v := n.device
	v.usage.demand += d.limits(v).stream(cold)
	start, end := d.serve(v, now, p, d.cfg.ReadLatency, cold)
	v.coldUntil, d.coldUntil = max(v.coldUntil, end), end
	if b := &v.background; b.freeAt > start { // the flusher makes up later for the bandwidth that the read takes
		lost := min((v.direct.freeAt-start)/2, b.freeAt-start)
		b.freeAt, b.endsAt = b.freeAt+lost, b.endsAt+lost
	}
	return end
}

// startWrite is a copy into the page cache. The flusher begins at half of the dirty limit, which all
// devices share. Above the limit a writer waits until write-back has made room for its bytes, so that
// writers go at the pace of their own device, as with Linux's balance_dirty_pages.
func (d *Disk) startWrite(now, end clock.Instant, p *pendingOp) clock.Instant {
	v := d.deviceFor(&p.op)
	v.usage.written += p.bytes
	limit, dirty := d.cfg.DirtyBytesMax, d.dirtyBytes+p.bytes
	if limit == 0 || dirty <= limit/2 {
		return end.Add(d.copyTime(p.bytes))
	}
	hasRoom := d.cfg.QueueDepth > 1 && v.background.freeAt <= now && dirty-v.backgroundBytes > limit/2
	if v.dirty.head != nil && (v.backgroundBytes == 0 || hasRoom || dirty-limit > v.backgroundBytes) {
		d.writeBack(now, v.dirty.head)
	}
	if excess := min(dirty-limit, v.backgroundBytes); excess > 0 {
		room := v.backgroundFrom + clock.Instant(share(int64(v.background.endsAt-v.backgroundFrom), excess, v.backgroundBytes))
		if room > end {
			p.device, end = v, room
		}
	}
	return end.Add(d.copyTime(p.bytes))
}

func (d *Disk) copyTime(length int64) time.Duration {
	return transfer(length, d.cfg.CacheBytesPerMilli)
}

// transfer is the time that length bytes take; a rate of zero takes none.
func transfer(length, bytesPerMilli int64) time.Duration {
	if bytesPerMilli <= 0 {
		return 0
	}
	return time.Duration(length * 1_000_000 / bytesPerMilli)
}

// spread multiplies a latency by a factor drawn from the table.
func (d *Disk) spread(latency time.Duration) time.Duration {
	if len(d.cfg.Spread) == 0 || latency == 0 {
		return latency
	}
	return latency * time.Duration(d.cfg.Spread[d.below(uint64(len(d.cfg.Spread)))]) / 1000
}

// flushAt is when the kernel next does something by itself.
func (d *Disk) flushAt() clock.Instant {
	at := clock.Never
	if len(d.journal) > 0 && d.cfg.JournalCommit > 0 {
		at = d.journal[d.journalHead].at.Add(d.cfg.JournalCommit)
	}
	for i := range d.devices {
		if n := d.devices[i].dirty.head; n != nil {
			at = min(at, n.flushAt)
		}
	}
	return at
}

// awaitFlush puts a file on the list of those that the flusher writes back.
func (d *Disk) awaitFlush(n *node, since clock.Instant) {
	n.dirtySince, n.flushAt = since, clock.Never
	if d.cfg.DirtyExpire > 0 && d.cfg.FlushInterval > 0 {
		n.flushAt = d.tickAfter(since.Add(d.cfg.DirtyExpire))
	}
	n.device.dirty.insert(n)
}

// tickAfter is the first time at or after t at which the flusher wakes.
func (d *Disk) tickAfter(t clock.Instant) clock.Instant {
	interval := clock.Instant(d.cfg.FlushInterval)
	phase := clock.Instant(d.flushPhase)
	if t <= phase {
		return phase
	}
	return phase + (t-phase+interval-1)/interval*interval
}

// flush is one waking of the flusher, or one commit of the journal.
func (d *Disk) flush(at clock.Instant) {
	if len(d.journal) > 0 && d.cfg.JournalCommit > 0 && d.journal[d.journalHead].at.Add(d.cfg.JournalCommit) <= at {
		d.commitJournal()
	}
	for i := range d.devices {
		dirty := &d.devices[i].dirty
		for n := dirty.head; n != nil && n.flushAt <= at; n = dirty.head {
			d.writeBack(at, n)
		}
	}
}

// writeBack starts to write a file's dirty bytes; it leaves the list of dirty
// files until that is done.
func (d *Disk) writeBack(now clock.Instant, n *node) {
	v := n.device
	v.dirty.remove(n)
	n.refs++
	n.sealed = n.lastSeq
	start := max(now, v.background.freeAt)
	if v.backgroundBytes == 0 {
		v.backgroundFrom = start
	}
	p := d.newOp()
	s := d.occupy(v, start.Sub(now), d.cfg.WriteLatency, n.dirtyBytes, d.scaleOf(p))
	// The cold reads that are queued have their times already, so the next ones make up for the bandwidth that the flusher takes.
	var shared time.Duration
	if v.coldUntil > start {
		shared = max(0, min(s.transfer(), v.direct.freeAt.Sub(start)))
		v.direct.freeAt = v.direct.freeAt.Add(shared)
	}
	end := max(v.background.endsAt, start.Add(s.took+shared)) // write-backs end in their order
	v.background, v.backgroundBytes = lane{freeAt: start.Add(s.held + shared), endsAt: end}, v.backgroundBytes+n.dirtyBytes
	n.writing, n.writtenAt = n.dirtyBytes, end
	p.node, p.upTo, p.device, p.moved = n, n.lastSeq, v, n.dirtyBytes
	d.run(end, p)
}

// endWriteBack makes a file's bytes stable, or fails as a sync does: then the next
// sync is told, once (errseq of Linux 4.13).
func (d *Disk) endWriteBack(at clock.Instant, p *pendingOp) {
	v := p.device
	v.backgroundFrom, v.backgroundBytes = at, v.backgroundBytes-p.moved
	p.node.writing = 0
	if d.failure(v, edge.OpSync) == edge.DiskOK {
		d.settle(p.node, p.upTo)
	} else {
		d.forget(p.node, p.upTo)
		p.node.unreported = true
	}
	d.release(p)
}
