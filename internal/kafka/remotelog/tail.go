package remotelog

import (
	"hash/crc32"

	"github.com/twmb/franz-go/pkg/kbin"
)

// TailBytesMax bounds what a broker reads of an object at once.
const TailBytesMax = 1 << 30

// Tail follows the record batches in a segment's object. The indexes and the snapshot have the formats of Kafka's files.
type Tail struct {
	OffsetIndex, TimeIndex []byte
	// Aborted has each aborted transaction with records in the segment, also if its marker lies in a later segment.
	Aborted []byte
	// Producers is the snapshot at the segment's end. It is empty if the leader had none.
	Producers []byte
	// Epochs has the whole log's epochs up to the segment's end.
	Epochs []Epoch
}

// Encode returns the tail of a segment. The tail begins with a CRC, and names its segment, so that a reader notices a wrong object.
func (t *Tail) Encode(id SegmentID) []byte {
	b := appendEpochs(appendSegmentID([]byte{formatVersion}, id), t.Epochs)
	for _, part := range [][]byte{t.OffsetIndex, t.TimeIndex, t.Aborted, t.Producers} {
		b = kbin.AppendBytes(b, part)
	}
	return append(kbin.AppendUint32(nil, crc32.ChecksumIEEE(b)), b...)
}

// DecodeTail reads the tail of a segment. The result aliases b.
func DecodeTail(b []byte, id SegmentID) (Tail, error) {
	d := newDecoder(b)
	checksum := d.Uint32()
	d.require(checksum == crc32.ChecksumIEEE(d.Src))
	d.require(d.Int8() == formatVersion && d.segmentID() == id)
	t := Tail{Epochs: d.epochs(), OffsetIndex: d.Bytes(), TimeIndex: d.Bytes(), Aborted: d.Bytes(), Producers: d.Bytes()}
	return t, d.finish()
}
