package linearizability

// run is one batch (or the seen part of one) in consecutive slots, exactly known.
type run struct {
	base  int64 // offset of its first slot
	id    BatchID
	event uint64 // when it was placed
	first int32  // index in the batch of its first slot
	count int32
	acked bool // acknowledged with acks=all, or with less and seen later
	read  bool // placed because a reader saw it
	dup   bool // a second place of its batch: takes no part in the order
}

func (r *run) end() int64 { return r.base + int64(r.count) }

// digest is a commutative sum over records. It is additive over slots, so it does
// not depend on how readers cut batches into runs.
type digest struct{ batches, indexes uint64 }

func mix(x uint64) uint64 {
	x ^= x >> 31
	x *= 0xbf58476d1ce4e5b9
	x ^= x >> 27
	x *= 0x94d049bb133111eb
	return x ^ x>>31
}

// add sums the records [first, first+count) of the batch whose record 0 is at base.
func (d *digest) add(id BatchID, base int64, first, count int32) {
	h := mix(uint64(id) ^ uint64(base)*0x9e3779b97f4a7c15)
	n, f := uint64(count), uint64(first)
	d.batches += h * n
	// The series (f+1) + ... + (f+n) tells apart the records of one batch.
	d.indexes += (h>>32 | h<<32 | 1) * (n*f + n*(n+1)/2)
}

// blockOffsets is the span of a cold block.
const blockOffsets = 65536

// block is what remains of slots that left the hot window. It ends where the
// next block starts.
type block struct {
	start int64
	sum   digest
	acked int32 // slots acknowledged
	// broken: part of it was truncated, so that its sum is of slots that are gone.
	broken bool
}
