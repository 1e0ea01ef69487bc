package invariant

import (
	"bytes"
	"cmp"
	"math"

	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/partition"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// CompareContents reads the segments of replicas from their disks, as the page
// cache has them, checks every batch's CRC and compares what lies below the
// least high watermark. It goes through the partitions in rotation until it has
// read maxBytes, always at least one partition, and returns how many batches
// were compared. Replicas as in epochCaches; a truncation that is still on its
// way to the disk concerns offsets above the high watermark.
func (c *Checker) CompareContents(disks func(netsim.HostID) *disk.Disk, maxBytes int64) (batches int64) {
	if c.quorumVoid || len(c.ledgers) == 0 {
		return 0
	}
	files := make([]map[log.Partition][]disk.FileInfo, len(c.nodes))
	for i, n := range c.nodes {
		if d := disks(n.Host); d != nil && n.process != nil && !n.Controller {
			files[i] = segments(d)
		}
	}
	memory := make([][]storedBatch, len(c.nodes)) // of each side, for one partition after the other
	for range c.ledgers {
		if maxBytes <= 0 {
			break
		}
		l := c.ledgers[c.rotation%len(c.ledgers)]
		c.rotation++
		var sides []contentSide
		for _, r := range l.replicas {
			n := r.node
			if p := c.comparable(l, n); p != nil && len(files[n.place]) > 0 {
				side := newContentSide(p, disks(n.Host), files[n.place][l.key])
				side.name, side.compacted = n.Name, c.cfg.Compacted != nil && c.cfg.Compacted(l.key.Topic)
				side.mayHaveGaps = l.key.Topic == meta.TransactionsTopic || l.key.Topic == meta.ShareStateTopic
				sides = append(sides, side)
			}
		}
		c.summarizeOldBatches(l, sides)
		maxBytes -= c.readSides(sides, memory)
		if len(sides) > 0 && sides[0].compacted {
			batches += c.sameNewest(l, sides)
			continue
		}
		batches += c.sameContents(l, sides)
	}
	return batches
}

// CompareFiles looks for files that brokers have forgotten on their disks. Where a disk is at work
// some may just be on their way out.
func (c *Checker) CompareFiles(disks func(netsim.HostID) *disk.Disk) {
	for _, n := range c.nodes {
		if n.process == nil || n.Controller || n.corrupted || !n.process.Logs().Ready() || disks(n.Host).Busy() {
			continue
		}
		var files []string
		disks(n.Host).Walk(func(f disk.FileInfo) { files = append(files, f.Path) })
		if forgotten := n.process.Logs().Forgotten(files); len(forgotten) > 0 {
			c.violated(ruleForgottenFiles, nil, "%s has %d, among them %s", n.Name, len(forgotten), forgotten[0])
		}
	}
}

// segments lists the segments' files of each partition, in the order of their paths.
func segments(d *disk.Disk) map[log.Partition][]disk.FileInfo {
	files := map[log.Partition][]disk.FileInfo{}
	d.Walk(func(f disk.FileInfo) {
		if key, ok := segmentOf(f.Path); ok {
			files[key] = append(files[key], f)
		}
	})
	return files
}

// Stored hands out the batches of a partition below its high watermark, in their order, as the object store and the disk of its
// leader have them. Each is valid until visit returns.
func (c *Checker) Stored(disks func(netsim.HostID) *disk.Disk, topic string, index int32, visit func(record.Batch)) {
	l := c.named(topic, index)
	if l == nil {
		return
	}
	for _, n := range c.nodes {
		if p := c.comparable(l, n); p != nil && p.Role() == partition.Leader {
			c.visitRemote(l, p, visit)
			d := disks(n.Host)
			side := newContentSide(p, d, segments(d)[l.key])
			side.visit = visit
			side.read(&c.windows)
			return
		}
	}
}

// contentSide is one replica's log as it is on disk.
type contentSide struct {
	name        string
	start, mark int64
	disk        *disk.Disk
	files       []disk.FileInfo
	old         oldBatches
	stored      []storedBatch  // below mark, and not in old
	twins       []*contentSide // the other replicas whose bytes were the same, as far as this one has been read
	flaw        string         // what is wrong with the batches below mark
	cutOff      string         // why a file could not be read to its end, which is a flaw only if reading ends before mark
	compacted   bool
	mayHaveGaps bool            // a coordinator's log, which is compacted whatever the configuration says
	records     []storedRecord  // of a compacted log, in order for each key, without those that are certainly superseded
	placeOfKey  map[string]int  // in records, of a key's last record unless that is transactional
	open        map[int64][]int // by producer: the records that wait for a marker
	visit       func(record.Batch)
	decoder     *batchDecoder // of a compacted log
}

// batchDecoder serves all batches of a log, so that none of them allocates its own.
type batchDecoder struct {
	reader  record.Reader
	scratch record.Scratch
}

// storedBatch is the header of a batch, whose CRC stands for the records.
type storedBatch struct {
	header [record.HeaderBytes]byte
	bad    bool // the CRC is wrong
}

func (b *storedBatch) read() record.Batch { return b.header[:] }

// windowBytes is how much of a segment is read at a time, unless one batch is
// larger: a segment may hold a gigabyte.
const windowBytes = 1 << 20

// windows is memory to read into.
type windows struct{ own, twin []byte }

// newContentSide is a replica whose files have not been read. Preloaded history may be terabytes, so the
// comparison begins with its last batch.
func newContentSide(p *partition.Partition, d *disk.Disk, files []disk.FileInfo) contentSide {
	s := contentSide{start: p.Log().LocalStartOffset(), mark: p.HighWatermark(), disk: d, files: files}
	for i, f := range files {
		if from := d.LastGenerated(f.Path); from > 0 {
			var header [record.HeaderBytes]byte
			d.ContentsAt(f.Path, from, header[:])
			s.start, s.files = max(s.start, record.Batch(header[:]).BaseOffset()), files[i:]
		}
	}
	return s
}

// size is how many bytes of the files are not preloaded history.
func (s *contentSide) size() (bytes int64) {
	for _, f := range s.files {
		bytes += f.Size - s.disk.LastGenerated(f.Path)
	}
	return bytes
}

// read collects the batches from start to mark.
func (s *contentSide) read(memory *windows) {
	at := int64(-1) // the next offset, once there is one
	for file := range s.files {
		at = s.readSegment(file, at, memory)
	}
	if at < s.mark {
		s.flaw = cmp.Or(s.flaw, s.cutOff)
		if s.flaw == "" && s.mark > s.start {
			s.flaw = "the files end"
		}
	}
}

// readSegment collects a segment's batches below mark, behind any preloaded history. It takes and returns the
// next offset, -1 while there is none.
func (s *contentSide) readSegment(file int, at int64, memory *windows) int64 {
	// The window is larger than a small file, so that the file is read at once, and a short run allocates little.
	if size := min(windowBytes, s.files[file].Size+1); int64(len(memory.own)) < size {
		memory.own = make([]byte, min(windowBytes, max(size, 2*int64(len(memory.own)))))
	}
	d, path, window, held := s.disk, s.files[file].Path, memory.own, 0
	for position := d.LastGenerated(path); at < s.mark; {
		n := d.ContentsAt(path, position, window[held:])
		s.compareTwins(file, position, window[held:held+n], &memory.twin)
		position += int64(n)
		data := window[:held+n]
		for len(data) > 0 && at < s.mark {
			size := record.WholeBytes(data)
			if size == 0 {
				err := record.WhyNone(data)
				if err == record.ErrShort && n > 0 {
					break // the rest of it comes next
				}
				s.twins = nil // the rest of the file is not compared
				if !zerosOnly(d, path, position, data) {
					s.cutOff = err.Error()
				}
				return at
			}
			at = s.take(data[:size], at)
			data = data[size:]
		}
		if n == 0 {
			break
		}
		if held = copy(window, data); held == len(window) {
			window = append(window, make([]byte, len(window))...)
			memory.own = window
		}
	}
	return at
}

// zerosOnly says whether nothing but zeros is left of a file: data, and what
// follows at position. A segment is created with its whole size if the topic says
// so (preallocate).
func zerosOnly(d *disk.Disk, path string, position int64, data []byte) bool {
	for len(data) > 0 {
		if bytes.Count(data, []byte{0}) < len(data) {
			return false
		}
		n := d.ContentsAt(path, position, data)
		position += int64(n)
		data = data[:n]
	}
	return true
}

// take adds one batch, and returns the offset behind it.
func (s *contentSide) take(b record.Batch, at int64) int64 {
	base, next := b.BaseOffset(), b.NextOffset()
	switch {
	case next <= s.start:
		return at
	case at >= 0 && (base < at || base > at && !s.compacted && !s.mayHaveGaps):
		s.flaw = "the batches are not contiguous"
	}
	if s.compacted && s.keep(b) != nil {
		s.flaw = "a batch cannot be read"
	}
	if next > s.mark {
		return next
	}
	if s.visit != nil {
		s.visit(b)
		return next
	}
	n := len(s.stored)
	s.stored = append(s.stored, storedBatch{})
	last := &s.stored[n]
	last.header = [record.HeaderBytes]byte(b)
	last.bad = b.CheckCRC() != nil
	if next <= s.old.to && s.old.take(last) {
		s.stored = s.stored[:n]
	}
	return next
}

// sameContents: below the least high watermark and above the highest log start
// all replicas hold the same batches, whole, gapless and with the right CRC.
func (c *Checker) sameContents(l *ledger, sides []contentSide) (batches int64) {
	low, mark := int64(0), int64(1)<<62
	for i := range sides {
		s := &sides[i]
		low, mark = max(low, s.start), min(mark, s.mark)
		if s.flaw != "" {
			c.violated(ruleSameContents, l, "%s: high watermark %d, but on disk after %d batches from %d: %s",
				s.name, s.mark, s.old.count+int64(len(s.stored)), s.start, s.flaw)
		}
	}
	var first []storedBatch
	for i := range sides {
		s := &sides[i]
		for len(s.stored) > 0 && s.stored[0].read().BaseOffset() < low {
			s.stored = s.stored[1:]
		}
		for n := len(s.stored); n > 0 && s.stored[n-1].read().NextOffset() > mark; n-- {
			s.stored = s.stored[:n-1]
		}
		for k := range s.stored {
			if b := &s.stored[k]; b.bad {
				c.violated(ruleSameContents, l, "%s: the batch at offset %d has a wrong CRC on disk", s.name, b.read().BaseOffset())
			}
		}
		batches += s.old.count + int64(len(s.stored))
		if i == 0 {
			first = s.stored
			c.sequences(l, s)
			continue
		}
		c.checks++
		if s.old.digest != sides[0].old.digest {
			c.violated(ruleSameContents, l, "%s and %s differ between offsets %d and %d, below the high watermark %d",
				sides[0].name, s.name, low, s.old.to, mark)
		} else if at := firstDifference(first, s.stored); at >= 0 {
			c.violated(ruleSameContents, l, "%s and %s differ in batch %d counted from offset %d, below the high watermark %d",
				sides[0].name, s.name, s.old.count+int64(at)+1, low, mark)
		}
	}
	return batches
}

func firstDifference(a, b []storedBatch) int {
	if len(a) == len(b) && len(a) > 0 && &a[0] == &b[0] {
		return -1 // twins share one list
	}
	for i := range max(len(a), len(b)) {
		if i >= len(a) || i >= len(b) || a[i] != b[i] {
			return i
		}
	}
	return -1
}

// storedRecord is a record of a compacted log.
type storedRecord struct {
	offset     int64
	key, value string
	tombstone  bool
	producer   int64 // of a transactional record; otherwise -1
	// committedAt is the offset from which it counts: its own, or its commit marker's. It is noCommit until then.
	committedAt int64
}

const noCommit = math.MaxInt64

// endTransaction applies a marker to the records that its producer has written since the one before.
func (s *contentSide) endTransaction(b record.Batch) error {
	if b.Count() == 0 {
		return nil // compaction has removed the marker
	}
	m, err := b.Marker()
	for _, i := range s.open[b.ProducerID()] {
		if m.Type == record.ControlCommit {
			s.records[i].committedAt = b.BaseOffset()
		}
	}
	delete(s.open, b.ProducerID())
	return err
}

func (s *contentSide) keep(b record.Batch) error {
	if b.Attributes().Control() {
		return s.endTransaction(b)
	}
	if s.decoder == nil {
		s.decoder = new(batchDecoder)
	}
	reader := &s.decoder.reader
	if err := reader.Reset(b, &s.decoder.scratch); err != nil {
		return err
	}
	for {
		r, ok, err := reader.Next()
		if !ok {
			return err
		}
		kept := storedRecord{reader.Offset(), string(r.Key), string(r.Value), r.Value == nil, record.EmptyProducerID, reader.Offset()}
		if b.Attributes().Transactional() {
			if s.open == nil {
				s.open = map[int64][]int{}
			}
			kept.producer, kept.committedAt = b.ProducerID(), noCommit
			s.open[kept.producer] = append(s.open[kept.producer], len(s.records))
		}
		s.addRecord(kept)
	}
}

// addRecord appends a record, or lets it replace the last one of its key where no comparison can need that one.
func (s *contentSide) addRecord(r storedRecord) {
	at, known := s.placeOfKey[r.key]
	switch {
	case r.committedAt == noCommit:
		delete(s.placeOfKey, r.key)
	case known && r.offset < s.old.commonMark:
		s.records[at] = r
		return
	case s.placeOfKey == nil:
		s.placeOfKey = map[string]int{r.key: len(s.records)}
	default:
		s.placeOfKey[r.key] = len(s.records)
	}
	s.records = append(s.records, r)
}

// sameNewest: replicas compact on their own, so that one may hold what another
// has dropped; but the newest committed record of each key below the least high watermark
// is on every replica, unless that replica has a newer one of the key, or it is
// a tombstone, whose time may have passed. A replica that has been away for longer
// than tombstones stay may hold values that the others have deleted, and may have missed a marker.
func (c *Checker) sameNewest(l *ledger, sides []contentSide) (batches int64) {
	mark := int64(1) << 62
	for i := range sides {
		s := &sides[i]
		mark = min(mark, s.mark)
		batches += s.old.count + int64(len(s.stored))
		if s.flaw != "" {
			c.violated(ruleSameContents, l, "%s: high watermark %d, but on disk after %d batches from %d: %s",
				s.name, s.mark, s.old.count+int64(len(s.stored)), s.start, s.flaw)
		}
		for k := range s.stored {
			if b := &s.stored[k]; b.bad {
				c.violated(ruleSameContents, l, "%s: the batch at offset %d has a wrong CRC on disk", s.name, b.read().BaseOffset())
			}
		}
	}
	resurrects := c.cfg.Resurrects != nil && c.cfg.Resurrects(l.key.Topic)
	for i := range sides {
		newest := make(map[string]storedRecord)
		for _, r := range sides[i].records {
			if r.committedAt != noCommit {
				newest[r.key] = r
			}
		}
		for k := range sides {
			c.checks++
			for _, r := range newestBelow(sides[k].records, mark) {
				own, ok := newest[r.key]
				if r.offset < sides[i].start || ok && own.offset > r.offset || own == r || r.tombstone && (!ok || resurrects) || (!ok || r.producer >= 0) && resurrects {
					continue
				}
				c.violated(ruleSameContents, l, "%s has a key's newest record at offset %d (checked below %d), but %s does not",
					sides[k].name, r.offset, mark, sides[i].name)
				break
			}
		}
	}
	return batches
}

// newestBelow lists the newest record of each key below an offset, in order.
func newestBelow(records []storedRecord, mark int64) (list []storedRecord) {
	seen := make(map[string]bool)
	for i := len(records) - 1; i >= 0; i-- {
		if r := records[i]; r.committedAt < mark && !seen[r.key] {
			seen[r.key] = true
			list = append(list, r)
		}
	}
	return list
}
