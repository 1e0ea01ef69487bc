package invariant

import (
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/record"
)

// logFile is a segment that a broker has open.
type logFile struct {
	key log.Partition
	l   *ledger // nil before the first write
}

// seenBatch is a batch that some replica has written.
type seenBatch struct {
	base  int64
	epoch int32
	delta int32
	crc   uint32
	used  bool
}

// batchesKept is how many batches of a partition are remembered. A follower
// that lags by more is compared at the end only (CompareContents).
const (
	batchesKept        = 512
	batchesKeptBits    = 9
	batchesKeptAtFirst = 4
)

// wrote looks at the batches that a step writes. The CRC covers all of a batch
// but its base offset, length, and leader epoch.
func (c *Checker) wrote(n *nodeState, logs *log.Manager, e *edge.Effects) {
	for i := range e.Disk {
		op := &e.Disk[i]
		switch op.Kind {
		case edge.OpOpen:
			if key, ok := segmentOf(op.Path); ok {
				n.files.Put(op.File, n.newFile(key))
			}
		case edge.OpRename:
			c.compacted(n, logs, op)
		case edge.OpClose:
			if f := n.files.Get(op.File); f != nil {
				n.closed = append(n.closed, f)
			}
			n.files.Remove(op.File)
		case edge.OpWrite:
			f := n.files.Get(op.File)
			if f == nil {
				continue
			}
			if f.l == nil {
				lg := logs.Get(f.key)
				if lg == nil {
					continue
				}
				f.l = c.ledger(f.key, lg.TopicID())
			}
			for _, s := range op.Data {
				c.wroteBatches(n, f.l, s.Bytes())
			}
		}
	}
}

// newFile reuses the memory of a file that was closed.
func (n *nodeState) newFile(key log.Partition) *logFile {
	last := len(n.closed) - 1
	if last < 0 {
		return &logFile{key: key}
	}
	f := n.closed[last]
	*f, n.closed = logFile{key: key}, n.closed[:last]
	return f
}

// compacted looks at a segment that compaction puts in the place of another.
func (c *Checker) compacted(n *nodeState, logs *log.Manager, op *edge.DiskOp) {
	key, ok := segmentOf(op.NewPath)
	if !ok || op.Path != op.NewPath+".cleaned" {
		return
	}
	lg := logs.Get(key)
	if lg == nil {
		return
	}
	name := strings.TrimSuffix(op.NewPath[strings.LastIndexByte(op.NewPath, '/')+1:], ".log")
	base, err := strconv.ParseInt(name, 10, 64)
	if err != nil {
		return
	}
	_, end, active := lg.Segment(base)
	c.sealedOnly(n, c.ledger(key, lg.TopicID()), cleanedSegment{base, end, active, lg.HighWatermark()})
}

type cleanedSegment struct {
	base, end int64
	active    bool
	mark      int64 // the replica's high watermark
}

// sealedOnly: what may still be truncated, or is still being written, is no place to
// learn from which records are the newest of their keys.
func (c *Checker) sealedOnly(n *nodeState, l *ledger, s cleanedSegment) {
	c.checks++
	if s.active || s.end > s.mark {
		c.violated(ruleSealedOnly, l, "%s compacts the segment %d to %d (active: %v) with the high watermark at %d", n.Name, s.base, s.end, s.active, s.mark)
	}
}

// wroteBatches: a batch is named by its base offset and leader epoch. Only the
// epoch's leader assigns them, once, so wherever the name is written again, the
// content is the same: committed or not, on every replica, for ever.
func (c *Checker) wroteBatches(n *nodeState, l *ledger, b []byte) {
	if l.compact {
		return // a follower may get batches that its leader has thinned out
	}
	if l.batches == nil {
		l.batches = make([]seenBatch, batchesKeptAtFirst)
	}
	for len(b) > 0 {
		size := record.WholeBytes(b)
		if size == 0 {
			c.violated(ruleOneContent, l, "%s writes data that is not a batch: %v", n.Name, record.WhyNone(b))
			return
		}
		header := record.Batch(b[:record.HeaderBytes])
		base := header.BaseOffset()
		was := l.slotFor(base)
		for was.used && was.base != base && len(l.batches) < batchesKept { // the table grows rather than forget a batch
			l.doubleBatches()
			was = l.slotFor(base)
		}
		epoch, delta, crc := header.LeaderEpoch(), header.LastOffsetDelta(), header.CRC()
		switch {
		case !was.used || was.base != base || was.epoch != epoch:
			was.base, was.epoch, was.delta, was.crc, was.used = base, epoch, delta, crc, true
		case was.delta != delta || was.crc != crc:
			c.violated(ruleOneContent, l, "%s writes offsets %d to %d of leader epoch %d with CRC %08x; they were written up to %d with CRC %08x",
				n.Name, base, base+int64(delta), epoch, crc, was.base+int64(was.delta), was.crc)
		}
		b = b[size:]
	}
}

// slotFor is where a batch is remembered.
func (l *ledger) slotFor(base int64) *seenBatch {
	return &l.batches[slotOf(base)&uint64(len(l.batches)-1)]
}

func (l *ledger) doubleBatches() {
	larger := make([]seenBatch, 2*len(l.batches))
	for _, b := range l.batches {
		if b.used {
			larger[slotOf(b.base)&uint64(len(larger)-1)] = b
		}
	}
	l.batches = larger
}

// slotOf is where the batch with a base offset is remembered: neighbours beside
// each other, so that writing a log goes along memory, and stretches of the log
// scattered over all slots, as the base offsets of batches of equal size are
// multiples.
func slotOf(base int64) uint64 {
	const golden = 0x9e3779b97f4a7c15
	stretch := uint64(base) >> batchesKeptBits
	return (uint64(base) ^ stretch*golden>>(64-batchesKeptBits)) % batchesKept
}

// segmentOf names the partition of a segment's path, "topic-0/000.log", in any log directory. The copy of a move is no segment yet.
func segmentOf(path string) (log.Partition, bool) {
	if !strings.HasSuffix(path, ".log") {
		return log.Partition{}, false
	}
	key, isFuture, ok := log.PartitionOf(path)
	return key, ok && !isFuture
}
