// Package traffic reads and writes traces of Kafka traffic: when each record was produced, to
// which partition, with which key hash and size. A trace never holds content.
//
// The binary format is the magic "WTTRACE", a version byte, and blocks:
//
//	kind (1 byte) | length of payload (4) | payload | CRC32-C of all that (4)
//
// Fixed-size numbers are big endian, and the others varints. One header block (start and length
// of the time range in milliseconds, then the topics' names) is followed by record blocks in the
// order of time, and by an end block with the number of records.
package traffic

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math"
)

// Record is one produced record.
type Record struct {
	Millis    int64 // since 1970, or since any other fixed time
	Partition int32 // AnyPartition leaves it to the producer
	Size      int32 // of the value, or Tombstone
	Key       uint32
	Topic     uint16 // an index into the trace's topics
	Keyed     bool
}

// Special values and limits of a trace.
const (
	AnyPartition = -1
	Tombstone    = -1

	TopicsMax    = 10_000
	SizeMax      = 16 << 20
	PartitionMax = 1<<16 - 1
	// MillisMax is in the year 2262, where a time.Duration ends.
	MillisMax = math.MaxInt64 / 1_000_000
)

const (
	// Magic begins each trace.
	Magic   = "WTTRACE"
	version = 1

	blockHeader  = 'H'
	blockRecords = 'R'
	blockEnd     = 'E'

	blockBytesMax = 4 << 20 // the names of TopicsMax topics fit
	// blockBytesUsual is small because a cursor holds one block of each sorted run.
	blockBytesUsual = 8 << 10
	blockHeadBytes  = 5
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Error is a trace that cannot be read. It has a line if the trace is text, and a byte offset otherwise.
type Error struct {
	Line    int64
	Offset  int64
	Problem string
}

func (e *Error) Error() string {
	if e.Line > 0 {
		return fmt.Sprintf("line %d: %s", e.Line, e.Problem)
	}
	return fmt.Sprintf("byte %d: %s", e.Offset, e.Problem)
}

// blockWriter writes blocks, and packs records into them. It keeps the first error for flush.
type blockWriter struct {
	out      *bufio.Writer
	records  []byte
	previous int64
}

func (w *blockWriter) writeBlock(kind byte, payload []byte) {
	head := binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(payload)))
	sum := crc32.Update(crc32.Checksum(head, castagnoli), castagnoli, payload)
	for _, part := range [][]byte{head, payload, binary.BigEndian.AppendUint32(nil, sum)} {
		_, _ = w.out.Write(part) // Flush returns the error
	}
}

// add appends a record that is no older than the one before it in the block.
func (w *blockWriter) add(r Record) {
	topic := uint64(r.Topic) << 1
	if r.Keyed {
		topic |= 1
	}
	for _, n := range [...]uint64{uint64(r.Millis - w.previous), topic, uint64(r.Partition + 1), uint64(r.Size + 1)} {
		w.records = binary.AppendUvarint(w.records, n)
	}
	if w.previous = r.Millis; r.Keyed {
		w.records = binary.BigEndian.AppendUint32(w.records, r.Key)
	}
	if len(w.records) >= blockBytesUsual {
		w.endRecords()
	}
}

func (w *blockWriter) endRecords() {
	if len(w.records) > 0 {
		w.writeBlock(blockRecords, w.records)
	}
	w.records, w.previous = w.records[:0], 0
}

// blockReader reads the blocks of a part of a file.
type blockReader struct {
	file        io.ReaderAt
	offset, end int64
	start       int64 // of the current block
	buffer      []byte
	rest        []byte // of the current block's payload
	previous    int64
}

func (r *blockReader) fail(problem string) error { return &Error{Offset: r.start, Problem: problem} }

const truncated = "the trace is truncated; record or copy it again"

// nextBlock makes the next block the current one.
func (r *blockReader) nextBlock() (kind byte, err error) {
	r.start, r.previous = r.offset, 0
	var head [blockHeadBytes]byte
	if err := r.read(head[:]); err != nil {
		return 0, err
	}
	length := int64(binary.BigEndian.Uint32(head[1:]))
	if length > blockBytesMax {
		return 0, r.fail("the trace is damaged: a block has an impossible length")
	}
	r.buffer = append(r.buffer[:0], make([]byte, length+crc32.Size)...)
	if err := r.read(r.buffer); err != nil {
		return 0, err
	}
	r.rest = r.buffer[:length]
	if crc32.Update(crc32.Checksum(head[:], castagnoli), castagnoli, r.rest) != binary.BigEndian.Uint32(r.buffer[length:]) {
		return 0, r.fail("the trace is damaged: a block has a wrong checksum")
	}
	return head[0], nil
}

func (r *blockReader) read(b []byte) error {
	if r.offset+int64(len(b)) > r.end {
		return &Error{Offset: r.end, Problem: truncated}
	}
	n, err := r.file.ReadAt(b, r.offset)
	if r.offset += int64(n); n == len(b) {
		return nil
	}
	if errors.Is(err, io.EOF) {
		return &Error{Offset: r.offset, Problem: truncated}
	}
	return err
}

// number takes a varint of at most limit from the current block.
func (r *blockReader) number(limit uint64) (int64, error) {
	value, n := binary.Uvarint(r.rest)
	if n <= 0 || value > limit {
		return 0, r.fail("the trace is malformed: a number in this block is out of range")
	}
	r.rest = r.rest[n:]
	return int64(value), nil
}

// record takes a record from the current block.
func (r *blockReader) record() (Record, error) {
	var fields [4]int64
	for i, limit := range [...]uint64{uint64(MillisMax - r.previous), 2*TopicsMax - 1, PartitionMax + 1, SizeMax + 1} {
		var err error
		if fields[i], err = r.number(limit); err != nil {
			return Record{}, err
		}
	}
	r.previous += fields[0]
	out := Record{Millis: r.previous, Topic: uint16(fields[1] >> 1), Keyed: fields[1]&1 != 0, Partition: int32(fields[2] - 1), Size: int32(fields[3] - 1)}
	if out.Keyed && len(r.rest) < 4 || !out.Keyed && out.Size == Tombstone {
		return Record{}, r.fail("the trace is malformed: a record in this block lacks its key")
	}
	if out.Keyed {
		out.Key, r.rest = binary.BigEndian.Uint32(r.rest), r.rest[4:]
	}
	return out, nil
}

// Encode writes the trace in the binary format.
func (t *Trace) Encode(out io.Writer) error {
	w := &blockWriter{out: bufio.NewWriter(out)}
	_, _ = w.out.Write(append([]byte(Magic), version)) // Flush returns the error
	header := binary.AppendUvarint(binary.AppendUvarint(nil, uint64(t.StartMillis)), uint64(t.LengthMillis))
	for _, topic := range t.Topics {
		header = append(binary.AppendUvarint(header, uint64(len(topic.Name))), topic.Name...)
	}
	w.writeBlock(blockHeader, header)
	cursor := t.Cursor()
	for r, ok := cursor.Next(); ok; r, ok = cursor.Next() {
		w.add(r)
	}
	if err := cursor.Err(); err != nil {
		return err
	}
	w.endRecords()
	w.writeBlock(blockEnd, binary.AppendUvarint(nil, uint64(t.Records)))
	return w.out.Flush()
}

// decode checks all of a binary trace, and returns one that reads its records from the file again.
func decode(file io.ReaderAt, size int64) (*Trace, error) {
	r, t := &blockReader{file: file, end: size}, &Trace{file: file}
	if err := t.decodeHeader(r); err != nil {
		return nil, err
	}
	for first, latest := r.offset, t.StartMillis; ; {
		kind, err := r.nextBlock()
		if err != nil {
			return nil, err
		}
		if kind != blockRecords {
			if count, _ := r.number(math.MaxInt64); kind != blockEnd || count != t.Records || r.offset != size {
				return nil, r.fail("the trace is malformed: it does not end with the number of its records")
			}
			t.blocks = run{first, r.start}
			return t, nil
		}
		for len(r.rest) > 0 {
			record, err := r.record()
			if err != nil {
				return nil, err
			}
			if int(record.Topic) >= len(t.Topics) || record.Millis < latest || record.Millis >= t.StartMillis+t.LengthMillis {
				return nil, r.fail("the trace is malformed: a record in this block has an unknown topic, or is out of order")
			}
			latest = record.Millis
			t.count(record)
		}
	}
}

func (t *Trace) decodeHeader(r *blockReader) error {
	var head [len(Magic) + 1]byte
	if err := r.read(head[:]); err != nil {
		return err
	}
	if got := head[len(Magic)]; got != version {
		problem := fmt.Sprintf("the trace has format version %d, and this program reads version %d", got, version)
		return &Error{Offset: int64(len(Magic)), Problem: problem}
	}
	kind, err := r.nextBlock()
	if err != nil {
		return err
	}
	if kind != blockHeader {
		return r.fail("the trace is malformed: it does not begin with a header")
	}
	if t.StartMillis, err = r.number(MillisMax); err != nil {
		return err
	}
	t.LengthMillis, err = r.number(MillisMax)
	for err == nil && len(r.rest) > 0 {
		var length int64
		if length, err = r.number(topicBytesMax); err == nil && (length > int64(len(r.rest)) || len(t.Topics) == TopicsMax) {
			err = r.fail("the trace is malformed: its list of topics is too long")
		}
		if err == nil {
			t.Topics, r.rest = append(t.Topics, Topic{Name: string(r.rest[:length])}), r.rest[length:]
		}
	}
	return err
}
