package client

import (
	"crypto/subtle"
	"hash/crc32"
)

// seriesSum follows the CRC of a series from batch to batch without reading the series again. A CRC is linear, and renew changes
// the payload header of every record by the same bits.
type seriesSum struct {
	length  int // of the series at the last call
	isKnown bool
	header  [PayloadHeaderBytes]byte // the first one, to which sum belongs
	sum     uint32
	// Polynomials, as a CRC holds them: a CRC moves past the series if it is multiplied by shift, and the CRC of a change goes to
	// each record's header if it is multiplied by spread.
	shift, spread uint32
}

// summedSeriesBytesMin is the length from which that takes less time than to read the series.
const summedSeriesBytesMin = 2 << 10

// zeros moves a CRC past some bytes.
var zeros [seriesBytes]byte

// update is crc32.Update for the records that recentSeries.from has just returned.
func (c *seriesSum) update(before uint32, records []byte, at places) uint32 {
	if c.length != len(records) { // a series that comes only once is not worth the polynomials
		*c = seriesSum{length: len(records)}
		return crc32.Update(before, castagnoli, records)
	}
	header := records[at.payload:][:PayloadHeaderBytes]
	if c.isKnown {
		subtle.XORBytes(c.header[:], c.header[:], header)
		c.sum ^= multiply(divide(0, c.header[:]), c.spread)
	} else {
		const one = 1 << 31
		c.isKnown, c.sum, c.shift = true, crc32.Checksum(records, castagnoli), divide(one, zeros[:len(records)])
		for range len(records) / at.size {
			c.spread = divide(c.spread, zeros[:at.size]) ^ one
		}
		c.spread = divide(c.spread, zeros[:at.size-at.payload-PayloadHeaderBytes])
	}
	copy(c.header[:], header)
	return multiply(before, c.shift) ^ c.sum
}

// divide is a CRC without its two inversions.
func divide(remainder uint32, b []byte) uint32 { return ^crc32.Update(^remainder, castagnoli, b) }

// multiply returns the product of two polynomials, modulo that of the CRC.
func multiply(a, b uint32) (product uint32) {
	for ; a != 0; a <<= 1 {
		product ^= b & -(a >> 31)
		b = b>>1 ^ crc32.Castagnoli&-(b&1)
	}
	return product
}
