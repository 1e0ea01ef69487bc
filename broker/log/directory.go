package log

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// Names of files, for programs that work on the directory of a node that does
// not run. The first four lie in the data directory, the others in a partition's.
const (
	CleanShutdownFile     = cleanShutdownFile
	RecoveryPointFile     = recoveryPointFile
	StartOffsetFile       = startOffsetFile
	CleanerOffsetFile     = cleanerOffsetFile
	EpochFile             = epochFile
	PartitionMetadataFile = partitionFile
	// SwapSuffix is of segments that a compaction by Kafka was about to put in
	// place.
	SwapSuffix = ".swap"
)

// ParseDir reads the name of a partition's directory.
func ParseDir(name string) (Partition, bool) { return parsePartitionDir(name) }

// PartitionOf returns the partition to which the path of a file belongs, in any log directory. With isFuture, a move is writing the file.
func PartitionOf(file string) (p Partition, isFuture, ok bool) {
	_, name := edge.SplitVolume(file)
	dir, _, _ := strings.Cut(name, "/")
	if p, ok = parsePartitionDir(dir); ok {
		return p, false, true
	}
	p, ok = parseFutureDir(dir)
	return p, ok, ok
}

// IsDataDirName says whether a node writes, moves or deletes the entry of this name in its data directory, on behalf of its logs.
func IsDataDirName(name string, isDir bool) bool {
	_, isPartition := parsePartitionDir(name)
	if isDir && (isPartition || isDeletedDir(name) || futureDirName.MatchString(name)) {
		return true
	}
	return name == cleanShutdownFile || name == MetadataLogFile || slices.Contains(checkpointFiles[:], name)
}

// IsPartitionFile says whether a name in a partition's directory is one that a log has or leaves behind.
func IsPartitionFile(name string) bool {
	if isLeftover(name) {
		name = name[:strings.LastIndexByte(name, '.')]
	}
	_, _, isOfSegment := parseSegmentName(name)
	return isOfSegment || name == partitionFile || name == epochFile
}

// DeletedDir is the name of a directory that the next start removes. The two
// numbers are random.
func DeletedDir(p Partition, unique1, unique2 uint64) string {
	return goneDir(p, unique1, unique2, deletedDirSuffix)
}

// IsSegment says whether a name is that of a segment's log, and of which base offset.
func IsSegment(name string) (base int64, ok bool) {
	base, suffix, ok := parseSegmentName(name)
	return base, ok && suffix == logSuffix
}

// SegmentName is the name of such a log.
func SegmentName(base int64) string { return fmt.Sprintf("%020d%s", base, logSuffix) }

// IsIndex says whether a name is that of one of a segment's indexes of batches.
func IsIndex(name string) bool {
	_, suffix, ok := parseSegmentName(name)
	return ok && (suffix == indexSuffix || suffix == timeSuffix)
}

// IsTransactionIndex says whether a name is that of a segment's index of aborted transactions.
func IsTransactionIndex(name string) bool {
	_, suffix, ok := parseSegmentName(name)
	return ok && suffix == txnSuffix
}

// RenameProducers gives the transactions of such an index to others, whose ids have these bits
// as well.
func RenameProducers(index []byte, bits int64) {
	const at = 2 // behind the version
	for ; len(index) >= abortedTxnBytes; index = index[abortedTxnBytes:] {
		id := binary.BigEndian.Uint64(index[at:])
		binary.BigEndian.PutUint64(index[at:], id|uint64(bits))
	}
}

// DecodeOffsets reads one of the data directory's checkpoints of offsets.
func DecodeOffsets(b []byte) (map[Partition]int64, error) { return decodeOffsets(b) }

// EncodeOffsets writes such a checkpoint.
func EncodeOffsets(offsets map[Partition]int64) []byte {
	lines := make([]offsetOf, 0, len(offsets))
	for p, offset := range offsets { //lint:maporder sorted below
		lines = append(lines, offsetOf{p, offset})
	}
	slices.SortFunc(lines, func(a, b offsetOf) int { return a.partition.Compare(b.partition) })
	return encodeOffsets(nil, lines)
}

// EncodeFirstEpoch is the leader-epoch-checkpoint of a log from start to end of
// which all was written in epoch 0.
func EncodeFirstEpoch(start, end int64) []byte {
	var x epochCache
	if start < end {
		x.assign(0, start)
	}
	return x.encode(nil)
}
