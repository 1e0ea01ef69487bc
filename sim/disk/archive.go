package disk

import (
	"encoding/binary"
	"math/bits"

	"github.com/klauspost/compress/s2"
)

// Archive keeps the packed blocks of the disks that share it, equal ones once:
// the replicas of a partition have the same bytes at the same places of their
// files. It is a simulation's memory and no part of any disk: none can tell
// whether another has the same block.
type Archive struct {
	blocks  map[contentHash]*archived // looked up only, never iterated
	scratch []byte
	disks   int64 // that share it
	// plainBytesMax is what they hold together, each an equal part, before
	// anything is packed.
	plainBytesMax int64
}

// archived is one packed block.
type archived struct {
	hash   contentHash
	packed []byte
	refs   int32
}

// NewArchive returns an empty archive.
func NewArchive() *Archive {
	return &Archive{blocks: make(map[contentHash]*archived), plainBytesMax: plainBytesMax}
}

// keep takes in a block, packed unless there is an equal one.
func (a *Archive) keep(plain []byte) *archived {
	h := hashContent(plain)
	b := a.blocks[h]
	if b == nil {
		a.scratch = s2.Encode(a.scratch[:cap(a.scratch)], plain)
		b = &archived{hash: h, packed: append([]byte(nil), a.scratch...)}
		a.blocks[h] = b
	}
	b.refs++
	return b
}

func (a *Archive) release(b *archived) {
	if b == nil {
		return // a generated block
	}
	if b.refs--; b.refs == 0 {
		delete(a.blocks, b.hash)
	}
}

// contentHash is wide enough that two different blocks of one run never share it.
type contentHash [2]uint64

// hashContent folds a block, whose length is a multiple of 64, by multiplication. It
// keeps the whole of each product, in which every bit of both factors has its part, and
// works on two products at a time, since one has to wait for the one before it. The odd
// constants keep zeros from multiplying what came before them away.
func hashContent(b []byte) contentHash {
	const k0, k1 = 0x9e3779b97f4a7c15, 0xd6e8feb86659fd93
	u, v := uint64(0xa0761d6478bd642f), uint64(0xe7037ed1a0b428db)
	x, y := uint64(0x8ebc6af09c88c6e3), uint64(0x589965cc75374cc3)
	for ; len(b) >= 64; b = b[64:] {
		w := (*[64]byte)(b)
		u, v = bits.Mul64(u^word(w[0:])^k0, v^word(w[8:])^k1)
		x, y = bits.Mul64(x^word(w[16:])^k0, y^word(w[24:])^k1)
		u, v = bits.Mul64(u^word(w[32:])^k0, v^word(w[40:])^k1)
		x, y = bits.Mul64(x^word(w[48:])^k0, y^word(w[56:])^k1)
	}
	return contentHash{u ^ y, v ^ x}
}

func word(b []byte) uint64 { return binary.LittleEndian.Uint64(b) }
