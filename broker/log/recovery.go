package log

import (
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/internal/base/mark"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// recoveryPhase is how far the recovery of a log has come. From recoverScan it
// goes back to recoverSnapshot when a clean log turns out not to be.
type recoveryPhase uint8

const (
	recoverList     recoveryPhase = iota // the directory
	recoverFiles                         // metadata, epochs, indexes, and every segment opened
	recoverSnapshot                      // the newest producer snapshot that can be used
	recoverScan                          // the log behind what can be trusted
	recoverSync                          // what was found is made stable
)

// recovery is the recovery of one log, in progress.
type recovery struct {
	phase   recoveryPhase
	waiting int
	// unclean: everything from the recovery point on is checked.
	unclean       bool
	flushed       int64 // the recovery point of the checkpoint
	start         int64 // the log start of the checkpoint
	highWatermark int64
	epochs        epochCache // of the checkpoint
	epochsChanged bool
	badIndex      []bool // by segment
	candidates    []int64
	tail          bool // only behind the last index entry
	whole         int  // the first segment that is scanned as a whole
	replayFrom    int64
	failedSyncs   []*segment // see repeatSync
}

// What is read, in the upper half of a token's B; the lower is a segment's index.
const (
	readList uint64 = iota << 32
	readMetadata
	readEpochs
	readIndex
	readTimeIndex
	readOpen
	readSnapshot
	readFirst
	readTxnIndex
)

const readKind = ^uint64(1<<32 - 1)

// isDeletedDir says whether a directory is that of a deleted log, as Delete and
// Kafka name them. Any other directory, such as "to-delete", belongs to the user.
func isDeletedDir(name string) bool { return deletedDirName.MatchString(name) }

var deletedDirName = regexp.MustCompile(`-\d+\.[0-9a-f]{32}` + deletedDirSuffix + `$`)

// recover starts the recovery of a log that has a directory.
func (l *Log) recover(c *step.Context) {
	b := &l.home.boot
	for kind := range checkpointKinds {
		l.checkpointed[kind] = b.checkpoints[kind][l.partition]
	}
	if _, listed := b.checkpoints[checkpointCleaner][l.partition]; listed {
		l.cleaned, l.gaps = l.checkpointed[checkpointCleaner], gapsKnown
	}
	_, hasPoint := b.checkpoints[checkpointRecovery][l.partition]
	l.recovery = &recovery{
		unclean: !b.clean || !hasPoint, flushed: l.checkpointed[checkpointRecovery],
		start: l.checkpointed[checkpointStart], highWatermark: l.checkpointed[checkpointHighWatermark],
	}
	l.op(c, edge.DiskOp{Kind: edge.OpList, Path: l.dir, Token: edge.Token{B: readList}}, tokenRecovery)
}

// recovered handles the result of a recovery's operation.
func (l *Log) recovered(c *step.Context, r *edge.DiskResult) {
	if l.state != recovering {
		if r.Data != nil {
			r.Data.Release()
		}
		return
	}
	var data []byte
	if r.Err == edge.DiskOK && r.Data != nil {
		data = r.Data.Bytes()
	}
	kind, i := r.Token.B&readKind, int(uint32(r.Token.B))
	switch kind {
	case readList:
		l.recoverListed(c, r.Entries)
	case readFirst:
		if len(data) == record.HeaderBytes {
			l.segments[i].firstTimestamp = record.Batch(data).MaxTimestamp()
		}
	case readSnapshot:
		l.recoverSnapshotRead(c, data, r.Err == edge.DiskOK)
	default:
		l.recoverFile(c, kind, i, data, r)
	}
	if r.Data != nil {
		r.Data.Release()
	}
}

// recoverListed sorts what lies in the directory and reads the small files.
func (l *Log) recoverListed(c *step.Context, entries []edge.DirEntry) {
	x := l.recovery
	x.phase = recoverFiles
	var indexes []edge.DirEntry
	for _, e := range entries {
		base, suffix, ok := parseSegmentName(e.Name)
		switch {
		case isLeftover(e.Name):
			l.op(c, edge.DiskOp{Kind: edge.OpRemove, Path: l.dir + "/" + e.Name}, tokenPlain)
		case ok && suffix == logSuffix && !e.Dir:
			l.segments = append(l.segments, &segment{
				base: base, end: base, file: l.m.nextFile(), created: c.Wall, firstTimestamp: -1, maxTimestamp: -1, maxOffset: base,
				opened: true,
			})
		case ok && suffix == snapshotSuffix:
			l.snapshots = append(l.snapshots, base)
		case ok && suffix == remotelog.LocalStartSuffix:
			l.Remote().localStarts.offsets = append(l.Remote().localStarts.offsets, base)
		case ok:
			indexes = append(indexes, e)
		}
	}
	sort.Slice(l.segments, func(i, j int) bool { return l.segments[i].base < l.segments[j].base })
	sort.Slice(l.snapshots, func(i, j int) bool { return l.snapshots[i] < l.snapshots[j] })
	if l.remote != nil { // the newest local start may be only in the page cache
		l.op(c, edge.DiskOp{Kind: edge.OpSyncDir, Path: l.dir}, tokenPlain)
	}
	first := max(x.start, l.newestLocalStart())
	for len(l.segments) > 1 && l.segments[1].base <= first { // deleted; a power loss may have brought back any of them
		l.removeFiles(c, queueOrdered, l.segments[0].base, logSuffix)
		l.segments = l.segments[1:]
	}
	x.badIndex = make([]bool, len(l.segments))
	l.read(c, readMetadata, l.dir+"/"+partitionFile)
	l.read(c, readEpochs, l.dir+"/"+epochFile)
	for i, s := range l.segments {
		op := edge.DiskOp{
			Kind: edge.OpOpen, File: s.file, Path: l.path(s.base, logSuffix),
			Token: edge.Token{B: readOpen | uint64(i)},
		}
		l.op(c, op, tokenRecovery)
		x.waiting++
	}
	// Behind the opens, so that the size is known when an index is checked.
	for i, s := range l.segments {
		l.read(c, readIndex|uint64(i), l.path(s.base, indexSuffix))
		l.read(c, readTimeIndex|uint64(i), l.path(s.base, timeSuffix))
	}
	for _, e := range indexes {
		base, _, _ := parseSegmentName(e.Name)
		if i := l.segmentAt(base); len(l.segments) == 0 || l.segments[i].base != base {
			l.op(c, edge.DiskOp{Kind: edge.OpRemove, Path: l.dir + "/" + e.Name}, tokenPlain)
		} else if strings.HasSuffix(e.Name, txnSuffix) {
			l.segments[i].hasTxnIndex = true
			l.read(c, readTxnIndex|uint64(i), l.dir+"/"+e.Name)
		}
	}
}

func (l *Log) read(c *step.Context, what uint64, path string) {
	l.recovery.waiting++
	l.op(c, edge.DiskOp{Kind: edge.OpReadFile, Path: path, Length: checkpointBytesMax, Token: edge.Token{B: what}}, tokenRecovery)
}

// parseSegmentName reads NNNNNNNNNNNNNNNNNNNN.suffix.
func parseSegmentName(name string) (base int64, suffix string, ok bool) {
	const digits = 20
	if len(name) <= digits {
		return 0, "", false
	}
	base, err := strconv.ParseInt(name[:digits], 10, 64)
	suffix = name[digits:]
	ok = err == nil && base >= 0 && base <= offsetMax && name[0] != '+' &&
		(slices.Contains(segmentSuffixes[:], suffix) || suffix == snapshotSuffix || suffix == remotelog.LocalStartSuffix)
	return base, suffix, ok
}

// isLeftover names what an interrupted deletion, cleaning or replacement leaves.
func isLeftover(name string) bool {
	for _, suffix := range [...]string{deletedSuffix, ".cleaned", ".swap", ".tmp"} {
		if strings.HasSuffix(name, suffix) {
			return true
		}
	}
	return false
}

// recoverFile handles one small file or open.
func (l *Log) recoverFile(c *step.Context, kind uint64, i int, data []byte, r *edge.DiskResult) {
	x := l.recovery
	ok := true
	switch kind {
	case readMetadata:
		if id, err := decodePartitionMetadata(data); err == nil {
			l.topicID = id
		} else if r.Err == edge.DiskOK {
			c.Logf(edge.Error, "log %s: %v", l.partition, err)
		}
	case readEpochs:
		var err error
		if l.epochs, err = decodeEpochs(data); err != nil && r.Err == edge.DiskOK {
			// Epochs below the recovery point can only be had from the log itself.
			c.Logf(edge.Error, "log %s: %v", l.partition, err)
			x.unclean, x.flushed = true, 0
		}
		if l.newestLocalStart() > x.start && (err != nil || len(data) == 0) {
			// As the leader, this replica would take the remote segments for those of another log, and would delete them.
			c.Halt("log %s: %s is missing or damaged, and the remote segments cannot be found without it: "+
				"copy that file from another replica, or remove the directory %s", l.partition, epochFile, l.dir)
		}
	case readOpen:
		s := l.segments[i]
		s.size, s.written = r.Length, r.Length
	case readIndex:
		s := l.segments[i]
		s.offsets, ok = decodeOffsetIndex(data, s.size)
	case readTimeIndex:
		l.segments[i].times, ok = decodeTimeIndex(data)
		l.segments[i].thin()
	case readTxnIndex:
		l.segments[i].aborted, ok = decodeTransactionIndex(data, l.segments[i].base)
	}
	if !ok || r.Err != edge.DiskOK && (kind == readIndex || kind == readTimeIndex || kind == readTxnIndex) {
		x.badIndex[i] = true
	}
	if x.waiting--; x.waiting == 0 {
		l.recoverPlan(c)
	}
}

// recoverPlan decides from where the log must be read.
func (l *Log) recoverPlan(c *step.Context) {
	x := l.recovery
	if len(l.segments) == 0 {
		l.epochs.entries = l.epochs.entries[:0]
		l.dropSnapshots(c, -1, 1<<63-1)
		l.openSegment(c, x.start)
		l.recoverDone(c)
		return
	}
	n := len(l.segments)
	x.whole = n
	if x.unclean {
		x.whole = l.segmentAt(x.flushed)
	}
	for i, s := range l.segments {
		if i+1 < n {
			s.end = l.segments[i+1].base
		}
		if e := s.offsets.entries; len(e) > 0 && i+1 < n && s.base+int64(e[len(e)-1].relative) >= s.end {
			x.badIndex[i] = true
		}
		if a := s.aborted; len(a) > 0 && i+1 < n && a[len(a)-1].LastOffset >= s.end {
			x.badIndex[i] = true
		}
		if x.badIndex[i] {
			x.whole = min(x.whole, i)
		}
		s.maxTimestamp, s.maxOffset = -1, s.base
		if t := s.times.entries; len(t) > 0 {
			s.maxTimestamp, s.maxOffset = t[len(t)-1].timestamp, s.base+int64(t[len(t)-1].relative)
		}
	}
	if x.unclean && l.forgetsEpochs() {
		x.whole = 0
	}
	if x.whole < n {
		// A later snapshot may know of batches that are lost.
		l.dropSnapshots(c, l.segments[x.whole].base+1, 1<<63-1)
	}
	// What lies before the log is of one that was to begin anew, or misses batches of
	// segments that have been deleted.
	l.dropSnapshots(c, -1, l.segments[0].base)
	x.phase = recoverSnapshot
	x.candidates = append(x.candidates[:0], l.snapshots...)
	l.producers.reset()
	l.recoverNextSnapshot(c)
}

// forgetsEpochs says that the log begins before the epochs that it knows: its start had
// moved, and of that only what it did to them has reached the disk. Where a compaction has
// made gaps the first batch, and with it the first epoch, may lie behind the log's start.
func (l *Log) forgetsEpochs() bool {
	known := l.epochs.entries
	return l.gaps == gapsNone && len(known) > 0 && known[0].start > max(l.recovery.start, l.segments[0].base)
}

// epochStart is where the leader epoch of a batch began, which is its first behind next. If
// compaction has left a gap there, the checkpoint may know better than the batch.
func (x *recovery) epochStart(b record.Batch, next int64) int64 {
	if start, known := x.epochs.start(b.LeaderEpoch()); known && next <= start {
		mark.If(start < b.BaseOffset(), "epoch-behind-a-gap")
		return min(start, b.BaseOffset())
	}
	return b.BaseOffset()
}

// recoverNextSnapshot reads the newest candidate, or starts the scan without one.
func (l *Log) recoverNextSnapshot(c *step.Context) {
	x := l.recovery
	if n := len(x.candidates); n > 0 {
		path := l.path(x.candidates[n-1], snapshotSuffix)
		l.op(c, edge.DiskOp{
			Kind: edge.OpReadFile, Path: path, Length: checkpointBytesMax, Token: edge.Token{B: readSnapshot},
		}, tokenRecovery)
		return
	}
	x.whole = 0
	x.replayFrom = 0
	l.recoverStartScan(c)
}

func (l *Log) recoverSnapshotRead(c *step.Context, data []byte, found bool) {
	x := l.recovery
	offset := x.candidates[len(x.candidates)-1]
	err := l.loadSnapshot(data, offset)
	if err != nil || !found {
		if found {
			c.Logf(edge.Warn, "log %s: snapshot %d: %v", l.partition, offset, err)
		}
		x.candidates = x.candidates[:len(x.candidates)-1]
		l.dropSnapshots(c, offset, offset+1)
		l.recoverNextSnapshot(c)
		return
	}
	x.replayFrom = offset
	// Batches from the snapshot on are read to be replayed. Behind the last index
	// entry of the last segment they are read anyhow.
	last := l.segments[len(l.segments)-1]
	covered := last.base
	if n := len(last.offsets.entries); n > 0 {
		covered = last.base + int64(last.offsets.entries[n-1].relative) + 1
	}
	if offset < covered {
		x.whole = min(x.whole, l.segmentAt(offset))
	}
	l.recoverStartScan(c)
}

// recoverStartScan reads whole segments from x.whole on, or the end of the last
// one to learn where the log ends.
func (l *Log) recoverStartScan(c *step.Context) {
	x := l.recovery
	x.phase = recoverScan
	n := len(l.segments)
	for i, s := range l.segments[:x.whole] {
		// What segment.ms counts from, and max.compaction.lag.ms, lies before the part that
		// is scanned.
		if i == n-1 && s.indexed() > 0 || i < n-1 && l.gaps == gapsKnown && s.end > l.cleaned {
			l.op(c, edge.DiskOp{
				Kind: edge.OpRead, File: s.file, Length: record.HeaderBytes, Token: edge.Token{B: readFirst | uint64(i)},
			}, tokenRecovery)
		}
	}
	if x.tail = x.whole == n; x.tail {
		s := l.segments[n-1]
		s.sinceIndex = 0
		l.startScan(c, scanner{
			kind: scanTail, segment: n - 1, position: s.indexed(), from: x.replayFrom, next: s.base, epoch: UndefinedEpoch,
		})
		return
	}
	s := l.segments[x.whole]
	s.reset(x.replayFrom)
	x.epochs.entries = slices.Clone(l.epochs.entries)
	if n > 1 || s.size > 0 { // else nothing will tell again
		x.epochsChanged = l.epochs.truncateEnd(s.base) || x.epochsChanged
	}
	l.startScan(c, scanner{
		kind: scanRecover, segment: x.whole, from: x.replayFrom, next: s.base, epoch: l.epochs.latest(),
	})
}
