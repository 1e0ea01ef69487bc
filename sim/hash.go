package sim

import (
	"encoding/binary"
	"math/bits"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// mix folds one word into a hash by a 64x64 multiplication.
func mix(h, x uint64) uint64 {
	hi, lo := bits.Mul64(h^x, 0xa0761d6478bd642f)
	return hi ^ lo + 0xe7037ed1a0b428db
}

// Sampled frames: what is at most wholeFrame bytes long is hashed entirely,
// which is every request and response except those that carry records. Of
// those, the head is hashed (all fixed fields, and the header of the first
// batch with the CRC over its records), the end, and a word of every stride.
// Hashing all of the payload would cost as much as the CRC of every hop; the
// records that it skips are checked by their consumers, and what differs in
// them changes a CRC, a length or an offset that is hashed.
const (
	wholeFrame  = 512
	sampledHead = 256
	sampledTail = 64
	stride      = 8192
)

// hashFrame returns a hash of a frame's bytes, sampled if there are many. It does not
// depend on whether the frame is in pieces.
func hashFrame(h uint64, frame *edge.Buffer) uint64 {
	n := frame.Len()
	h = mix(h, uint64(n))
	if n <= wholeFrame {
		return hashBytes(h, frame.Bytes())
	}
	head, body, at := frame.Pieces()
	if len(body) > 0 {
		return hashPieces(h, n, &cursor{head: head, body: body, at: at})
	}
	h = hashBytes(h, head[:sampledHead])
	h = hashStrides(h, head[sampledHead:n-sampledTail])
	return hashBytes(h, head[n-sampledTail:])
}

// hashStrides folds in the first word of each stride that has one.
func hashStrides(h uint64, b []byte) uint64 {
	for i := 0; i <= len(b)-8; i += stride {
		h = mix(h, binary.LittleEndian.Uint64(b[i:]))
	}
	return h
}

// hashPieces is hashFrame's sampling of a frame in pieces.
func hashPieces(h uint64, n int, c *cursor) uint64 {
	var sample [sampledHead]byte
	c.read(sample[:], 0)
	h = hashBytes(h, sample[:])
	tail := n - sampledTail
	for i := sampledHead; i <= tail-8; {
		h = mix(h, c.word(i))
		i += stride
		if from, to := i-c.start, min(len(c.part), tail-c.start); from < to {
			h = hashStrides(h, c.part[from:to])
			i += (to - from + stride - 8) / stride * stride
		}
	}
	c.read(sample[:sampledTail], tail)
	return hashBytes(h, sample[:sampledTail])
}

// cursor reads a frame in pieces at rising positions. Its parts are by turns a
// stretch of the head and the piece behind it.
type cursor struct {
	head  []byte
	body  []edge.Slice
	at    []int32
	part  []byte // the part reached
	start int    // its position in the frame
	next  int    // the part behind it: 2i is the stretch before body[i], 2i+1 that piece
	from  int    // where the next stretch of the head begins
}

// advance goes to the next part.
func (c *cursor) advance() {
	c.start += len(c.part)
	i := c.next >> 1
	if c.next&1 == 1 {
		c.part = c.body[i].Bytes()
	} else {
		to := len(c.head)
		if i < len(c.body) {
			to = int(c.at[i])
		}
		c.part, c.from = c.head[c.from:to], to
	}
	c.next++
}

// read copies len(dst) bytes from a position not before the last one's.
func (c *cursor) read(dst []byte, position int) {
	c.seek(position)
	n := copy(dst, c.part[position-c.start:])
	for n < len(dst) {
		c.advance()
		n += copy(dst[n:], c.part)
	}
}

// seek goes to the part that holds a position not before the last one's.
func (c *cursor) seek(position int) {
	for position >= c.start+len(c.part) {
		c.advance()
	}
}

// word reads eight bytes at a position not before the last one's.
func (c *cursor) word(position int) uint64 {
	c.seek(position)
	if off := position - c.start; off+8 <= len(c.part) {
		return binary.LittleEndian.Uint64(c.part[off:])
	}
	var b [8]byte
	c.read(b[:], position)
	return binary.LittleEndian.Uint64(b[:])
}

// hashBytes folds in eight bytes at a time, the last ones filled up with zeros. Each multiplication waits for the one
// before it, so long runs go through four independent lanes.
func hashBytes(h uint64, b []byte) uint64 {
	whole := b
	if len(b) >= 64 {
		x, y, z := h+1, h+2, h+3
		for i := 0; i <= len(b)-32; i += 32 {
			block := b[i : i+32 : i+32]
			h = mix(h, binary.LittleEndian.Uint64(block[0:8]))
			x = mix(x, binary.LittleEndian.Uint64(block[8:16]))
			y = mix(y, binary.LittleEndian.Uint64(block[16:24]))
			z = mix(z, binary.LittleEndian.Uint64(block[24:32]))
		}
		b = b[len(b)&^31:]
		h = mix(mix(mix(mix(h, 0), x), y), z)
	}
	for ; len(b) >= 8; b = b[8:] {
		h = mix(h, binary.LittleEndian.Uint64(b))
	}
	if len(whole) >= 8 { // the last word, without the bytes that are folded in already
		return mix(h, binary.LittleEndian.Uint64(whole[len(whole)-8:])>>(64-8*uint(len(b))))
	}
	var last [8]byte
	copy(last[:], b)
	return mix(h, binary.LittleEndian.Uint64(last[:]))
}

func hashString(h uint64, s string) uint64 {
	h = mix(h, uint64(len(s)))
	for i := range len(s) {
		h = mix(h, uint64(s[i]))
	}
	return h
}
