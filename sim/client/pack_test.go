package client

import (
	"bytes"
	"testing"

	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/clock"
	"pgregory.net/rapid"
)

// producedBatch is a batch like a simulated producer's, with runs of records that are due together.
func producedBatch(id uint64, size int, keyed bool, runs ...int) []byte {
	var builder record.Builder
	builder.Reset(nil, record.NoProducer(record.None))
	value, count, index := appendFiller(make([]byte, PayloadHeaderBytes), size), 0, 0
	for _, n := range runs {
		count += n
	}
	for run, n := range runs {
		for range n {
			putPayload(value, &payload{batch: id, index: uint32(index), count: uint32(count), intended: clock.Instant(run)})
			var key []byte
			if keyed {
				key = []byte{0, 0, 0, 0, 0, 0, byte(id), byte(index * 37)}
			}
			builder.Append(int64(run), key, value, nil)
			index++
		}
	}
	return builder.Finish()
}

// Goal: the packer returns exactly what it was given, damaged batches included. Method: one packer,
// whose memory of earlier batches must not matter, gets batches of many shapes with flipped bits.
func TestPackerIsExact(t *testing.T) {
	var p BatchPacker
	rapid.Check(t, func(t *rapid.T) {
		size := rapid.SampledFrom([]int{PayloadHeaderBytes, 33, 100, 1000, fillerBytes + 5}).Draw(t, "size")
		runs := rapid.SliceOfN(rapid.IntRange(1, max(2, 15_000/size)), 1, 3).Draw(t, "runs")
		batch := producedBatch(rapid.Uint64().Draw(t, "id"), size, rapid.Bool().Draw(t, "keyed"), runs...)
		for range 8 {
			packed, n := p.Pack(nil, batch)
			if n < 1 || n > len(batch) {
				t.Fatalf("a unit of %d bytes in %d", n, len(batch))
			}
			if got := make([]byte, n); len(packed) > 0 {
				if p.Unpack(got, packed); !bytes.Equal(got, batch[:n]) {
					t.Fatalf("%d bytes came back changed", n)
				}
			}
			batch[rapid.IntRange(0, len(batch)-1).Draw(t, "byte")] ^= 1 << rapid.IntRange(0, 7).Draw(t, "bit")
		}
	})
}

// Goal: a packed batch is small, whatever the size of its values.
func TestPackedBatchesAreSmall(t *testing.T) {
	for name, c := range map[string]struct {
		batch []byte
		most  int
	}{
		"one large record":  {producedBatch(1, 500_000, true, 1), 120},
		"100 records":       {producedBatch(2, 100, false, 100), 170},
		"100 keyed":         {producedBatch(3, 100, true, 100), 1000},
		"10 due one by one": {producedBatch(4, 1000, false, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1), 520},
	} {
		if packed, _ := new(BatchPacker).Pack(nil, c.batch); len(packed) == 0 || len(packed) > c.most {
			t.Errorf("%s: %d bytes are packed into %d, want at most %d", name, len(c.batch), len(packed), c.most)
		}
	}
}

// Goal: a reader is spared the records that the packer has compared, and not one that is damaged or lies behind the damage.
func TestComparedRecords(t *testing.T) {
	const count = 20
	batch := producedBatch(1, 40, false, count)
	size := (len(batch) - record.HeaderBytes) / count
	covers := func(first, records int) bool {
		var c comparedRecords
		c.reset(new(BatchPacker).Pack(nil, batch))
		return c.cover((count-first)*size, records, size)
	}
	if covers(0, 1) || !covers(1, count-1) || !covers(7, 3) {
		t.Error("all records but the first of an intact batch follow from the one before")
	}
	batch[record.HeaderBytes+11*size-2] ^= 1
	if !covers(1, 9) || covers(1, 10) || covers(10, 1) || covers(11, 1) || !covers(12, count-12) {
		t.Error("record 10 is damaged, so neither it nor the next one follows from the one before")
	}
}

// Goal: a reader is spared only whole records of its own batch, whatever it has read before.
func TestComparedRecordsAreWholeAndOfThisBatch(t *testing.T) {
	const count = 20
	batch := producedBatch(1, 40, false, count)
	size := (len(batch) - record.HeaderBytes) / count
	fromFifth := (count - 5) * size
	var c comparedRecords
	c.reset(new(BatchPacker).Pack(nil, batch))
	if !c.cover(fromFifth, 2, size) {
		t.Fatal("two records of an intact batch are not covered")
	}
	if c.cover(fromFifth, 2, 2*size) {
		t.Error("records of another size are covered")
	}
	if c.cover(fromFifth-1, 2, size) {
		t.Error("bytes that begin inside a record are covered")
	}
	if c.reset(nil, len(batch)); c.cover(fromFifth, 2, size) {
		t.Error("a batch that was never packed is covered by the one before it")
	}

	// The description of a batch whose last record is damaged ends with a literal, which vouches for nothing.
	batch[len(batch)-2] ^= 1
	c.reset(new(BatchPacker).Pack(nil, batch))
	if !c.cover(fromFifth, count-6, size) || c.cover(size, 1, size) {
		t.Error("all records but the damaged last one follow from the one before")
	}
}
