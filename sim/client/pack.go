package client

import (
	"bytes"
	"encoding/binary"

	"github.com/windtunnel/windtunnel/broker/record"
)

// BatchPacker describes the uncompressed batches of simulated producers in few bytes, for the
// simulated disks (disk.Packer). It leaves out the filler of each value, and the records that follow
// from the one before them. It compares every byte that it leaves out, so damage survives it.
//
// A description is a sequence of steps, all numbers as uvarints:
//
//	n, then n literal bytes     up to the end of a payload's header; the last step may end here
//	bytes of filler             which the record's zero count of headers follows
//	further records             that follow from this one; if there are any:
//	  size, index, payload, key their places; key is 0 without keys
//	  their keys
type BatchPacker struct{ expected recentSeries }

// plainRecord is a record as a simulated producer writes it.
type plainRecord struct {
	places
	key    int // place of its key; 0 if it has none of keyBytes
	filler int // bytes; -1 if the record is of another kind
}

// Pack implements disk.Packer.
func (p *BatchPacker) Pack(dst, b []byte) (packed []byte, n int) {
	batch, _ := record.Split(b)
	if batch == nil {
		return dst, len(b)
	}
	if batch.Attributes().Codec() != record.None {
		return dst, len(batch)
	}
	done := 0
	for at := record.HeaderBytes; at < len(batch); {
		r := parsePlainRecord(batch[at:])
		if r.size == 0 {
			break
		}
		if r.filler < 0 {
			at += r.size
			continue
		}
		further := p.countFollowing(batch[at:], &r)
		dst = appendLiteral(dst, batch[done:at+r.payload+PayloadHeaderBytes])
		dst = binary.AppendUvarint(binary.AppendUvarint(dst, uint64(r.filler)), uint64(further))
		if further > 0 {
			for _, place := range [...]int{r.size, r.index, r.payload, r.key} {
				dst = binary.AppendUvarint(dst, uint64(place))
			}
		}
		for i := 1; i <= further && r.key > 0; i++ {
			dst = append(dst, batch[at+i*r.size+r.key:][:keyBytes]...)
		}
		at += (1 + further) * r.size
		done = at
	}
	if done > 0 && done < len(batch) {
		dst = appendLiteral(dst, batch[done:])
	}
	return dst, len(batch)
}

func appendLiteral(dst, b []byte) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(b))), b...)
}

// parsePlainRecord looks at the record that b begins with. Its size is 0 if there is no whole one.
func parsePlainRecord(b []byte) (r plainRecord) {
	r.filler = -1
	length, at := binary.Varint(b)
	if at <= 0 || length < 1 || length > int64(len(b)-at) {
		return r
	}
	r.size = at + int(length)
	b = b[:r.size]
	at++ // the attributes
	// The timestamp delta, the offset delta, and the lengths of the key and the value.
	for field := range 4 {
		value, n := binary.Varint(b[at:])
		if n <= 0 {
			return r
		}
		switch at += n; field {
		case 0:
			r.index = at
		case 2:
			if value > int64(len(b)-at) {
				return r
			}
			if value == keyBytes {
				r.key = at
			}
			at += int(max(value, 0))
		}
	}
	r.payload = at
	if value := b[at:]; len(value) > PayloadHeaderBytes && b[r.size-1] == 0 && isFilled(value[:len(value)-1]) {
		r.filler = len(value) - 1 - PayloadHeaderBytes
	}
	return r
}

// isFilled reports whether the shared filler follows the header of a value.
func isFilled(value []byte) bool {
	for at := PayloadHeaderBytes; at < len(value); {
		part := filler[at%fillerBytes:]
		part = part[:min(len(part), len(value)-at)]
		if !bytes.Equal(part, value[at:at+len(part)]) {
			return false
		}
		at += len(part)
	}
	return true
}

// countFollowing returns how many of the records behind the first one of b follow from it.
func (p *BatchPacker) countFollowing(b []byte, r *plainRecord) int {
	size, header := r.size, b[r.payload:]
	if len(b) < 2*size || !bytes.Equal(header[16:24], header[size+16:size+24]) { // due at another instant
		return 0
	}
	index := binary.BigEndian.Uint32(header[8:])
	count := min(len(b)/size, stretch-int(index%stretch), seriesBytes/size)
	if count < 2 {
		return 0
	}
	want := p.expected.from(b[:size], index, r.places, count)
	for i := 1; i < count && r.key > 0; i++ {
		copy(want[i*size+r.key:][:keyBytes], b[i*size+r.key:])
	}
	if bytes.Equal(b[:count*size], want[:count*size]) {
		return count - 1
	}
	equal := 0
	for at := 0; bytes.Equal(b[at:at+size], want[at:at+size]); at += size {
		equal++
	}
	return max(0, equal-1)
}

// step is one step of a description.
type step struct {
	literal []byte
	plainRecord
	further int
	keys    []byte
}

// take decodes the first step of a description, and returns the others. A last step that has only a literal has a filler of -1.
func (s *step) take(packed []byte) (rest []byte) {
	number := func() int {
		value, n := binary.Uvarint(packed)
		packed = packed[n:]
		return int(value)
	}
	literal := number()
	s.literal, packed = packed[:literal], packed[literal:]
	if s.filler, s.further = -1, 0; len(packed) == 0 {
		return nil
	}
	if s.filler, s.further = number(), number(); s.further == 0 {
		return packed
	}
	s.size, s.index, s.payload, s.key = number(), number(), number(), number()
	if s.key > 0 {
		s.keys, packed = packed[:s.further*keyBytes], packed[s.further*keyBytes:]
	}
	return packed
}

// Unpack implements disk.Packer.
func (p *BatchPacker) Unpack(unit, packed []byte) {
	var s step
	for at := 0; len(packed) > 0; {
		packed = s.take(packed)
		if at += copy(unit[at:], s.literal); s.filler < 0 {
			return
		}
		if at = len(append(appendFiller(unit[:at], PayloadHeaderBytes+s.filler), 0)); s.further == 0 {
			continue
		}
		records := unit[at-s.size : at+s.further*s.size]
		s.follow(records)
		for i := 0; i < s.further && s.key > 0; i++ {
			copy(records[(i+1)*s.size+s.key:][:keyBytes], s.keys[i*keyBytes:])
		}
		at += s.further * s.size
	}
}

// comparedRecords tells a reader which records of a batch the packer has compared already. The zero value knows of none.
type comparedRecords struct {
	packed []byte // the steps behind the current one
	step   step
	from   int // in the batch, of the step's further records
	to     int
	length int // of the batch
}

func (c *comparedRecords) reset(packed []byte, length int) {
	c.packed, c.from, c.to, c.length = packed, 0, 0, length
}

// cover reports whether some records each follow from the one before. They begin so many bytes before the end of the batch, and
// not before those of the last call.
func (c *comparedRecords) cover(beforeEnd, count, size int) bool {
	at := c.length - beforeEnd
	for c.to <= at && len(c.packed) > 0 {
		c.packed = c.step.take(c.packed)
		c.from = c.to + len(c.step.literal) + c.step.filler + 1
		c.to = c.from + c.step.further*c.step.size
	}
	return c.from <= at && at+count*size <= c.to && size == c.step.size && (at-c.from)%size == 0
}
