package disk

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"

	"github.com/klauspost/compress/s2"
)

const (
	// openBytesMax bounds the blocks that files still append to. Beyond it the oldest is sealed.
	openBytesMax = 64 << 20
	// residentBytesMax is how much of the sealed blocks stays in memory before the rest is spilled.
	residentBytesMax = 8 << 20
	// recentBlocks is how many sealed blocks are remembered, so that replicas can share them.
	recentBlocks = 1 << 16
	// spareBlocksMax bounds the open blocks whose memory is kept for reuse.
	spareBlocksMax = 64
)

// Archive keeps the packed contents of the disks that share it. It stores equal blocks once, since
// the replicas of a partition have the same bytes, and moves them to a Spill if it has one. It is
// the simulation's memory and no part of any disk: no disk can observe it.
type Archive struct {
	packer Packer
	spill  spillFile
	disks  int64 // that have a share of plainBytesMax

	// The limits, which tests lower.
	plainBytesMax    int64
	openBytesMax     int
	residentBytesMax int64

	oldest, newest *openBlock
	spare          []*openBlock
	openBytes      int
	residentBytes  int64
	sealedBlocks   int
	plainCopyBytes int64         // what all values of Copy hold without packing it
	recent         []recentBlock // by hash

	loaded      *block // the sealed block that was read last
	loadedItems []byte
	item        []byte // scratch of Pack
	unit        []byte // scratch of Unpack
	compressed  []byte
}

// block is a sequence of items, which stands for a stretch of one or more files. It grows while it
// is open; once sealed, it is compressed and never changes.
type block struct {
	archive  *Archive
	open     *openBlock
	resident []byte // of a sealed block that is in memory
	address  int64  // of one that has been spilled
	size     int32  // compressed
	refs     int32
}

// openBlock is the block that a file appends to. It holds one reference to it.
type openBlock struct {
	block        *block
	file         *node
	off          int64 // where it begins in the file
	plain        int   // bytes that it stands for
	items        []byte
	older, newer *openBlock
}

type recentBlock struct {
	hash  contentHash
	block *block
}

// NewArchive returns an empty archive that keeps everything in memory.
func NewArchive() *Archive {
	return &Archive{plainBytesMax: plainBytesMax, openBytesMax: openBytesMax, residentBytesMax: residentBytesMax}
}

// Storage says how an archive stores contents. It has no effect on what a simulation does.
type Storage struct {
	Packer Packer // nil: blocks are only compressed
	Spill  Spill  // nil: blocks stay in memory
	// ResidentBytes is how much stays in memory although there is a Spill; 0 is 8 MiB.
	ResidentBytes int64
	// Eager packs and spills from the first byte on, which a small simulation otherwise never does.
	Eager bool
}

// Configure sets the storage of an archive that is still empty.
func (a *Archive) Configure(s Storage) {
	a.packer, a.spill.file = s.Packer, s.Spill
	a.residentBytesMax = cmp.Or(s.ResidentBytes, a.residentBytesMax)
	if s.Eager {
		a.plainBytesMax, a.residentBytesMax = 0, 0
	}
}

// SpillError returns the first error in writing to the Spill, or nil. No contents are lost: from then
// on they stay in memory, so the caller should end the simulation soon.
func (a *Archive) SpillError() error { return a.spill.err }

func (a *Archive) openBlock(n *node, off int64) {
	var o *openBlock
	if k := len(a.spare) - 1; k >= 0 {
		o, a.spare = a.spare[k], a.spare[:k]
	} else {
		o = new(openBlock)
	}
	*o = openBlock{block: &block{archive: a, open: o, refs: 1}, file: n, off: off, items: o.items[:0], older: a.newest}
	if a.newest == nil {
		a.oldest = o
	} else {
		a.newest.newer = o
	}
	a.newest, n.open = o, o
	a.openBytes += cap(o.items)
}

// seal ends an open block, and stores it unless no extent refers to it or an equal block exists.
func (a *Archive) seal(o *openBlock) {
	b, held := o.block, cap(o.items)
	if b.refs--; b.refs > 0 {
		a.storeOrShare(o)
	}
	b.open, o.file.open = nil, nil
	if o.older == nil {
		a.oldest = o.newer
	} else {
		o.older.newer = o.newer
	}
	if o.newer == nil {
		a.newest = o.older
	} else {
		o.newer.older = o.older
	}
	a.openBytes -= held
	*o = openBlock{items: o.items}
	if len(a.spare) < spareBlocksMax && cap(o.items) <= 4*largeBlockBytes {
		a.spare = append(a.spare, o)
	}
}

func (a *Archive) storeOrShare(o *openBlock) {
	if a.recent == nil {
		a.recent = make([]recentBlock, recentBlocks)
	}
	// No item begins with a zero, so the padding cannot make different blocks equal.
	hash := hashContent(append(o.items, make([]byte, -len(o.items)&63)...))
	b, n, twin := o.block, o.file, &a.recent[hash[0]%recentBlocks]
	if twin.hash == hash && twin.block != nil && twin.block.refs > 0 && b.refs == 1 {
		if i := n.position(o.off); i < len(n.extents) && n.extents[i].block == b {
			n.extents[i].block = twin.block
			twin.block.refs++
			return
		}
	}
	*twin = recentBlock{hash, b}
	a.store(b, o.items)
}

func (a *Archive) store(b *block, items []byte) {
	a.sealedBlocks++
	a.compressed = s2.Encode(a.compressed[:cap(a.compressed)], items) //nolint:staticcheck // its successor is one more module
	b.size = int32(len(a.compressed))
	if a.residentBytes+int64(b.size) > a.residentBytesMax {
		var spilled bool
		if b.address, spilled = a.spill.write(a.compressed); spilled {
			return
		}
	}
	b.resident = slices.Clone(a.compressed)
	a.residentBytes += int64(b.size)
}

// release ends an extent's reference. That of an open block's file remains.
func (b *block) release() {
	if b.refs--; b.refs > 0 {
		return
	}
	a := b.archive
	a.sealedBlocks--
	if b.resident == nil {
		a.spill.free(b.address, int(b.size))
		return
	}
	a.residentBytes -= int64(b.size)
	b.resident = nil
}

// itemsOf returns the items of a block. They are valid until the next call.
func (a *Archive) itemsOf(b *block) []byte {
	if b.open != nil {
		return b.open.items
	}
	if a.loaded == b {
		return a.loadedItems
	}
	stored := b.resident
	if stored == nil {
		a.compressed = slices.Grow(a.compressed[:0], int(b.size))[:b.size]
		stored = a.compressed
		a.spill.read(stored, b.address)
	}
	items, err := s2.Decode(a.loadedItems[:cap(a.loadedItems)], stored)
	if err != nil {
		panic(fmt.Sprintf("disk: a packed block of %d bytes does not decompress: %v", b.size, err))
	}
	a.loaded, a.loadedItems = b, items
	return items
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
