package footprint

import "time"

// These costs are those of the set-up "costs" in internal/dev/calibration/limits.jsonl. A test of calibrate/limits compares them.
const (
	idleHeapBytes      = 31_400_000 // without the log cleaner's buffer
	idleFiles          = 118
	tlsConnectionBytes = 56_900
	// fullCollectionPerMiB is the processor time for the live objects. The cleaner's buffer is one array, which takes none.
	fullCollectionPerMiB = 1650 * time.Microsecond
)

// heapBytes has a partition without its first segment.
var heapBytes = Counts{Connection: 1540, ProducerID: 269, SessionPartition: 114, Partition: 41_500, Segment: 4000}

// Costs returns what an idle broker takes of a resource, and what each thing adds.
func (b *Broker) Costs(r Resource) (idle int64, each Counts) {
	switch r {
	case Heap:
		each = heapBytes
		if b.TLS {
			each[Connection] = tlsConnectionBytes
		}
		return idleHeapBytes + b.CleanerBytes, each
	case OpenFiles: // Kafka maps a segment's indexes, and closes their files
		return idleFiles, Counts{Connection: 1, Segment: 1}
	}
	return 0, Counts{Connection: 1}
}

const (
	// unusablePercent is an assumption: G1 needs a few empty regions, and leaves gaps in the others.
	unusablePercent = 2
	// reservePercent is G1ReservePercent. With less free heap, G1 has no room to copy objects, and collects the whole heap instead.
	reservePercent = 10
)

// FreeHeap returns the bytes that are left for garbage.
func (b *Broker) FreeHeap(u *Use) int64 {
	return b.Limits[Heap]/100*(100-unusablePercent) - u.Wanted[Heap]
}

// FullCollection returns what a nearly full heap adds to each pause; 0 while the heap has room.
func (b *Broker) FullCollection(u *Use, cores int64) time.Duration {
	if u.Wanted[Heap] <= b.Limits[Heap]/100*(100-reservePercent) {
		return 0
	}
	return fullCollectionPerMiB * time.Duration((u.Wanted[Heap]-b.CleanerBytes)>>20) / time.Duration(cores)
}
