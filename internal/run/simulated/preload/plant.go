package preload

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"maps"
	"path"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/sim/disk"
)

const (
	highWatermarkFile = "replication-offset-checkpoint"
	cleanerOffsetFile = "cleaner-offset-checkpoint"
)

// plant puts history in place of the empty logs that a broker has left at a clean shutdown. The
// newest records fill its page cache, as they would on a broker that has written them.
func (l *Logs) plant(d *disk.Disk, cfg *disk.Config, catalogs catalogLogs) error {
	held, total := make([][]log.Partition, d.Devices()), int64(0)
	d.Walk(func(f disk.FileInfo) {
		p, _, _ := log.PartitionOf(f.Path)
		if t := l.byName[p.Topic]; t != nil && path.Base(f.Path) == log.PartitionMetadataFile {
			volume, _ := edge.SplitVolume(f.Path)
			held[volume], total = append(held[volume], p), total+t.localBytes(p.Index)
		}
	})
	ends := make([]map[log.Partition]int64, len(held))
	for i := range held { // all small files first: they must not push records out of the cache
		ends[i] = catalogs.plant(logDir{d, i})
		for _, p := range held[i] {
			l.plantIndexes(logDir{d, i}, p)
			ends[i][p] = l.byName[p.Topic].Records
		}
	}
	for i := range held {
		for _, p := range held[i] {
			l.plantSegments(logDir{d, i}, p, total/cfg.CacheBytes+1)
		}
	}
	if cfg.Capacity > 0 && d.FullestBytes() >= cfg.Capacity {
		return fmt.Errorf("its replicas hold %d bytes, and its disk has %d: raise disks.capacity or lower history.size",
			total/max(cfg.Devices, 1), cfg.Capacity)
	}
	for i := range held {
		for _, file := range []string{log.RecoveryPointFile, highWatermarkFile} {
			if err := advanceCheckpoint(logDir{d, i}, file, ends[i]); err != nil {
				return fmt.Errorf("advance %s: %w", file, err)
			}
		}
		l.markCleaned(logDir{d, i}, held[i])
	}
	return nil
}

// logDir is one log directory of a broker's disk.
type logDir struct {
	disk   *disk.Disk
	volume int
}

func (d logDir) plant(name string, contents []byte) {
	d.disk.Plant(edge.VolumePath(d.volume, name), contents)
}

func (d logDir) contents(name string) ([]byte, bool) {
	return d.disk.Contents(edge.VolumePath(d.volume, name))
}

// plantSegments writes a partition's records, of which the newest part in so many is in the page cache.
func (l *Logs) plantSegments(d logDir, p log.Partition, parts int64) {
	t := l.byName[p.Topic]
	cached := t.localBytes(p.Index) / parts
	for _, s := range t.localSegments(p.Index) {
		behind := (t.batches - s.end) * t.batchBytes
		d.disk.PlantGenerated(edge.VolumePath(d.volume, t.file(p, s.first, ".log")), (s.end-s.first)*t.batchBytes, cached-behind)
	}
}

// markCleaned tells the cleaner that the sealed segments of compacted topics need no pass.
func (l *Logs) markCleaned(d logDir, held []log.Partition) {
	offsets := map[log.Partition]int64{}
	for _, p := range held {
		if t := l.byName[p.Topic]; t.encoder.Keyed {
			offsets[p] = (t.batches - t.activeBatches[p.Index]) * t.RecordsPerBatch
		}
	}
	if len(offsets) > 0 {
		d.plant(cleanerOffsetFile, log.EncodeOffsets(offsets))
	}
}

// batchRange is the batches [first, end) of one segment.
type batchRange struct{ first, end int64 }

// segments divides a partition's history. The oldest segment takes what the full ones leave.
func (t *Topic) segments(partition int32) (out []batchRange) {
	sealed := t.batches - t.activeBatches[partition]
	for first, end := int64(0), sealed%t.segmentBatches; end <= sealed; first, end = end, end+t.segmentBatches {
		if end > first {
			out = append(out, batchRange{first, end})
		}
	}
	return append(out, batchRange{sealed, t.batches})
}

// localSegments leaves out the segments that the local retention of a tiered topic has removed from the disks.
func (t *Topic) localSegments(partition int32) []batchRange {
	segments, kept := t.segments(partition), t.settings.LocalRetention()
	for t.settings.Uploads() && len(segments) > 1 {
		isOld := kept.Millis >= 0 && t.oldest+t.span-t.batchTime(segments[0].end-1) > kept.Millis
		isExcess := kept.Bytes >= 0 && (t.batches-segments[0].end)*t.batchBytes >= kept.Bytes
		if !isOld && !isExcess {
			break
		}
		segments = segments[1:]
	}
	return segments
}

func (t *Topic) localBytes(partition int32) int64 {
	return (t.batches - t.localSegments(partition)[0].first) * t.batchBytes
}

func (t *Topic) batchTime(batch int64) int64 { return t.Timestamp(batch * t.RecordsPerBatch) }

func (t *Topic) file(p log.Partition, batch int64, suffix string) string {
	return fileAt(p, batch*t.RecordsPerBatch, suffix)
}

func fileAt(p log.Partition, offset int64, suffix string) string {
	return fmt.Sprintf("%s/%020d%s", p, offset, suffix)
}

// plantIndexes writes the files beside a partition's segments, in Kafka's formats.
func (l *Logs) plantIndexes(d logDir, p log.Partition) {
	t := l.byName[p.Topic]
	d.plant(p.String()+"/"+log.EpochFile, log.EncodeFirstEpoch(0, t.Records))
	segments := t.localSegments(p.Index)
	if first := segments[0].first; first > 0 { // the broker's recovery removes the empty segment of the prelude
		d.plant(t.file(p, first, remotelog.LocalStartSuffix), nil)
		d.plant(t.file(p, first, ".snapshot"), emptySnapshot())
	}
	for _, s := range segments {
		x := t.indexes(s, max(1, l.indexBytes/t.batchBytes))
		d.plant(t.file(p, s.first, ".index"), x.offsets)
		d.plant(t.file(p, s.first, ".timeindex"), x.times)
		d.plant(t.file(p, s.end, ".snapshot"), emptySnapshot())
	}
}

// indexes is the offset index and the time index of a segment.
type indexes struct {
	offsets, times []byte
	newest         int64
}

// indexEntry describes a batch. Its last offset is relative to the segment's first.
type indexEntry struct{ lastOffset, position, timestamp int64 }

func (x *indexes) add(e indexEntry) {
	be := binary.BigEndian
	if e.position > 0 {
		x.offsets = be.AppendUint32(be.AppendUint32(x.offsets, uint32(e.lastOffset)), uint32(e.position))
	}
	if e.timestamp > x.newest {
		x.times, x.newest = be.AppendUint32(be.AppendUint64(x.times, uint64(e.timestamp)), uint32(e.lastOffset)), e.timestamp
	}
}

// indexes has an entry for the last batch of a segment, and for every step-th batch before it.
func (t *Topic) indexes(s batchRange, step int64) (x indexes) {
	for i := (s.end - s.first - 1) % step; s.first+i < s.end; i += step {
		x.add(indexEntry{lastOffset: (i+1)*t.RecordsPerBatch - 1, position: i * t.batchBytes, timestamp: t.batchTime(s.first + i)})
	}
	return x
}

// indexesBytes is the length of what indexes returns, without the work. The timestamps rise evenly, so either each entry has its own
// millisecond, or each millisecond has an entry.
func (t *Topic) indexesBytes(s batchRange, step int64) int64 {
	const offsetEntryBytes, timeEntryBytes = 8, 12
	last := s.end - s.first - 1
	offsets := (last + step - 1) / step
	times := min(last/step, t.batchTime(s.end-1)-t.batchTime(s.first+last%step)) + 1
	return offsets*offsetEntryBytes + times*timeEntryBytes
}

// emptySnapshot is Kafka's snapshot of no producers: version 1, the checksum of the rest, a count of 0.
func emptySnapshot() []byte {
	b := []byte{0, 1, 0, 0, 0, 0, 0, 0, 0, 0}
	binary.BigEndian.PutUint32(b[2:], crc32.Checksum(b[6:], crc32.MakeTable(crc32.Castagnoli)))
	return b
}

// advanceCheckpoint sets the offsets of some partitions in a checkpoint to the end of their history.
func advanceCheckpoint(d logDir, file string, ends map[log.Partition]int64) error {
	offsets := map[log.Partition]int64{}
	if old, found := d.contents(file); found {
		var err error
		if offsets, err = log.DecodeOffsets(old); err != nil {
			return err
		}
	}
	maps.Copy(offsets, ends)
	d.plant(file, log.EncodeOffsets(offsets))
	return nil
}
