package client

import (
	"bytes"
	"encoding/binary"

	"github.com/windtunnel/windtunnel/broker/record"
)

// places say where a record holds what tells it from the next one of its batch, if both
// have values and were due at the same instant.
type places struct {
	size    int // of the record
	index   int // of its offset delta
	payload int // of its payload's header
}

// stretch is how many records in a row, from an index that it divides, have offset deltas
// and payloads that differ in the lowest byte of the index only.
const stretch = 64

// follow writes the records that follow the first one, for which there is room behind it
// and which are of its stretch. They have its key.
func (at places) follow(records []byte) {
	for done := at.size; done < len(records); done *= 2 {
		copy(records[done:], records[:done])
	}
	be, sums := binary.BigEndian, &indexSums[3]
	delta, first := records[at.index], records[at.payload:][:PayloadHeaderBytes]
	index := first[11]
	common := be.Uint32(first[28:]) ^ sums[index]
	payload := at.payload
	for from := at.size; from < len(records); from += at.size {
		delta += 2 // it is in zigzag
		index++
		payload += at.size
		records[from+at.index] = delta
		header := records[payload : payload+PayloadHeaderBytes : payload+PayloadHeaderBytes]
		header[11] = index
		be.PutUint32(header[28:], common^sums[index])
	}
}

// series is a stretch of records that follow from its first. Those of the next batch
// mostly differ from them only in what their payloads say of the batch.
type series struct {
	places
	records []byte
	sum     seriesSum // only a producer keeps it
}

// seriesBytes bounds a series: with the records that it is compared with it stays in the
// processor's nearest cache.
const seriesBytes = 16 << 10

// recentSeries are those of the last batches, by their stretch.
type recentSeries [4]series

func (r *recentSeries) of(index uint32) *series { return &r[index/stretch%uint32(len(r))] }

// from returns the records that follow from an encoded one with that index, and itself.
// They may be altered but for the first, and last until the next call.
func (r *recentSeries) from(first []byte, index uint32, at places, count int) []byte {
	s, indexAt, end := r.of(index), at.payload+8, count*at.size
	if s.places != at || len(s.records) < end || !bytes.Equal(first[:at.payload], s.records[:at.payload]) ||
		!bytes.Equal(first[indexAt:indexAt+8], s.records[indexAt:indexAt+8]) {
		s.places, s.sum = at, seriesSum{}
		s.records = append(append(s.records[:0], first...), make([]byte, end-at.size)...)
		at.follow(s.records)
		return s.records
	}
	at.renew(s.records[:end], first[at.payload:])
	return s.records[:end]
}

// renew has the records belong to the batch that a payload's header names.
func (at places) renew(records, header []byte) {
	be, sums := binary.BigEndian, &indexSums[3]
	batch, due, last, index := be.Uint64(header), be.Uint64(header[16:]), be.Uint64(header[24:]), header[11]
	last ^= uint64(sums[index])
	for payload := at.payload; payload < len(records); payload += at.size {
		header := records[payload : payload+PayloadHeaderBytes : payload+PayloadHeaderBytes]
		be.PutUint64(header, batch)
		be.PutUint64(header[16:], due)
		be.PutUint64(header[24:], last^uint64(sums[index]))
		index++
	}
}

// follow reads records that are the next ones of the batch of the one read last, due at
// the same instant, and counts them. It ends before the first that is not so, or not as
// the producer made it. It looks into one record only: what the others must be follows
// from it, and to compare them as a whole takes a fraction of the time. The run begins so many bytes before the end of its batch.
func (r *payloadReader) follow(run *record.Run, beforeEnd int) int32 {
	if run.Count == 0 || !r.continues(run.Value(0)) {
		return 0
	}
	r.index++
	count := min(run.Count, stretch-int32(r.index%stretch), int32(seriesBytes/run.Size))
	if count <= 1 {
		return 1
	}
	if r.compared.cover(beforeEnd, int(count), run.Size) {
		r.index += uint32(count - 1)
		return count
	}
	got, size := run.Bytes(count), run.Size
	want := r.expected.from(got[:size], r.index, places{size: size, index: run.OffsetAt, payload: run.ValueAt}, int(count))
	for i := int32(1); i < count && run.KeyAt >= 0; i++ {
		copy(want[int(i)*size+run.KeyAt:], run.Key(i)) // any key will do
	}
	if !bytes.Equal(got, want) {
		count = 1
		for at := size; bytes.Equal(got[at:at+size], want[at:at+size]); at += size {
			count++
		}
	}
	r.index += uint32(count - 1)
	return count
}

// continues tells whether a value is the next one of the batch of the one read last, and
// due at the same instant.
func (r *payloadReader) continues(value []byte) bool {
	if len(value) < PayloadHeaderBytes || len(value) > fillerBytes {
		return false
	}
	be, index := binary.BigEndian, r.index+1
	return be.Uint64(value) == r.batch && be.Uint64(value[8:]) == uint64(index)<<32|uint64(r.count) &&
		be.Uint64(value[16:]) == uint64(r.intended) &&
		be.Uint64(value[24:]) == uint64(r.place)<<32|uint64(r.common^indexSum(index)) &&
		bytes.Equal(value[PayloadHeaderBytes:], filler[PayloadHeaderBytes:len(value)])
}
