package client

import (
	"bytes"
	"encoding/binary"
)

// The shared filler compresses to nearly nothing. A varied value has instead some pseudo-random
// bytes of its own, then zeros. Its header says so: the top byte of the count is variedMark plus
// the percentage of random bytes. So the value still follows from its header and size alone.
const (
	variedMark      = 0x80
	variedCountMask = 1<<24 - 1
)

// Variety says what follows the header of a value. The zero Variety is the shared filler.
type Variety uint8

// Compressible returns the variety of values of which compression can remove 0 to 100 per cent.
func Compressible(percent int) Variety { return Variety(variedMark | (100 - percent)) }

// varietyOf reads the variety from the count in a value's header.
func varietyOf(count uint32) Variety {
	if v := Variety(count >> 24); v&variedMark != 0 {
		return v
	}
	return 0
}

// fill writes all of a value that follows its header.
func (v Variety) fill(value []byte) {
	if v == 0 {
		appendFiller(value[:PayloadHeaderBytes], len(value))
		return
	}
	body := value[PayloadHeaderBytes:]
	random := body[:len(body)*min(100, int(v&^variedMark))/100]
	clear(body[len(random):])
	state := binary.BigEndian.Uint64(value)*0x100000001b3<<20 ^ binary.BigEndian.Uint64(value) ^ binary.BigEndian.Uint64(value[24:])
	var word [8]byte
	for len(random) > 0 {
		state += 0x9e3779b97f4a7c15 // SplitMix64
		x := (state ^ state>>30) * 0xbf58476d1ce4e5b9
		x = (x ^ x>>27) * 0x94d049bb133111eb
		binary.LittleEndian.PutUint64(word[:], x^x>>31)
		random = random[copy(random, word[:]):]
	}
}

// checkVaried compares a value with what its header says.
func (r *payloadReader) checkVaried(value []byte) (problem string) {
	r.scratch = append(r.scratch[:0], value...)
	if r.variety.fill(r.scratch); !bytes.Equal(r.scratch, value) {
		return "value differs from what its header says"
	}
	return ""
}
