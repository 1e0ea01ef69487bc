package disk

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// Once a disk holds more than its share of plainBytesMax, it packs every write at once, while the
// bytes are still in the processor's cache, and releases their buffer. That saves the simulation's
// memory only: what a read returns, how long it takes and the space that a file uses stay the same.

// Packer describes contents of a known kind in few bytes. It must be exact for any input.
type Packer interface {
	// Pack looks at the unit that b begins with, such as a record batch, and returns its length
	// n > 0. If it can describe the unit in fewer bytes, it appends the description to dst.
	Pack(dst, b []byte) (packed []byte, n int)
	// Unpack fills unit, which has the length that Pack returned, from its description.
	Unpack(unit, packed []byte)
}

const (
	// plainBytesMax is how much the disks of a simulation hold before they pack, counting what
	// replicas share once for each. A small simulation is not worth the time.
	plainBytesMax = 128 << 20
	// packingPoolBytes is what the pool of buffers keeps once disks pack. They then release each buffer at
	// once, and no longer many together when retention deletes a segment.
	packingPoolBytes = 16 << 20
	// Many brokers have more in flight, and what the pool drops must be collected and cleared again.
	packingPoolBytesPerDisk = 4 << 20
	packingPoolBytesMax     = 160 << 20
	// shareFromBytes is the size from which a disk gets a share of that. A controller's usually stays below.
	shareFromBytes = 512 << 10
	// A block has about smallBlockBytes of packed items in the first largeFileBytes of a file and
	// largeBlockBytes behind them: every file has an open block in memory, and every block an extent.
	smallBlockBytes = 8 << 10
	largeBlockBytes = 32 << 10
	largeFileBytes  = 16 << 20
	// blockPlainMax bounds the bytes that a block stands for, apart from its last item.
	blockPlainMax = 32 << 20
	// rawItemMax bounds an item that is not packed.
	rawItemMax = 64 << 10
)

// packs reports whether a write of a length at an offset is packed. Checkpoints and other small
// files are not.
func (d *Disk) packs(off int64, length int) bool {
	if !d.hasShare && d.used >= shareFromBytes {
		d.hasShare = true
		d.archive.disks++
	}
	return d.used*d.archive.disks >= d.archive.plainBytesMax && (off > 0 || length > largeWrite)
}

// packBeginning packs what a file got before its disk began to pack, once the disk holds twice its share. Below
// that, retention may be about to delete it.
func (d *Disk) packBeginning(n *node) {
	if len(n.extents) == 0 || n.extents[0].block != nil || d.used*d.archive.disks < 2*d.archive.plainBytesMax {
		return
	}
	if n.open != nil {
		d.archive.seal(n.open)
	}
	n.tail.release()
	old := n.extents
	n.extents = nil
	for _, e := range old {
		if e.block == nil {
			d.insertPacked(n, len(n.extents), e.off, e.slice)
		} else {
			n.extents = append(n.extents, e)
		}
	}
}

// insertPacked packs a slice, releases it, and inserts its extents at index i. It returns the index
// behind them.
func (d *Disk) insertPacked(n *node, i int, off int64, s edge.Slice) int {
	a := d.archive
	d.pool.Keep(min(max(int(a.disks)*packingPoolBytesPerDisk, packingPoolBytes), packingPoolBytesMax))
	for rest := s; rest.Len() > 0; {
		packed, length := a.pack(rest)
		unit := rest.Bytes()[:length]
		rest.From += int32(length)
		if len(packed) > 0 {
			i = a.addItem(n, i, item{off: off, plain: length, packed: true, bytes: packed})
			off += int64(length)
			continue
		}
		for part := range slices.Chunk(unit, rawItemMax) {
			i = a.addItem(n, i, item{off: off, plain: len(part), bytes: part})
			off += int64(len(part))
		}
	}
	s.Buffer.Release()
	return i
}

// pack returns the description and the length of the unit with which a slice begins. Replicas share the work, as they share the bytes.
func (a *Archive) pack(s edge.Slice) (packed []byte, length int) {
	if a.packer == nil {
		return nil, s.Len()
	}
	if packed, length = s.Packed(); length > 0 {
		return packed, length
	}
	a.item, length = a.packer.Pack(a.item[:0], s.Bytes())
	s.To = s.From + int32(length)
	s.NotePacked(a.item)
	return a.item, length
}

// item is one unit of a block. Its encoding is the plain length, the packed length or 0, and the bytes.
type item struct {
	off    int64 // in its file; unknown of an item that was decoded
	plain  int
	packed bool
	bytes  []byte
}

func (it *item) appendTo(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(it.plain))
	if !it.packed {
		return append(append(b, 0), it.bytes...)
	}
	return append(binary.AppendUvarint(b, uint64(len(it.bytes))), it.bytes...)
}

func nextItem(b []byte) (it item, rest []byte) {
	plain, k := binary.Uvarint(b)
	stored, m := binary.Uvarint(b[k:])
	b, it = b[k+m:], item{plain: int(plain), packed: stored > 0}
	if !it.packed {
		stored = plain
	}
	it.bytes = b[:stored]
	return it, b[stored:]
}

// blockBytes is the size of the blocks that the item belongs in.
func (it *item) blockBytes() int {
	if it.off < largeFileBytes {
		return smallBlockBytes
	}
	return largeBlockBytes
}

// endsBlock depends on nothing but the item and its place, so that replicas cut their files alike,
// wherever each began to pack, and their blocks are equal.
func (it *item) endsBlock() bool {
	stride := min(int64(it.blockBytes())*int64(it.plain)/int64(len(it.bytes)), blockPlainMax)
	shift := bits.Len64(uint64(stride)|1) - 1
	return it.off>>shift != (it.off+int64(it.plain))>>shift
}

// addItem appends an item to the open block of a file, and inserts or extends the extent for it
// before index i. It returns the index behind that extent.
func (a *Archive) addItem(n *node, i int, it item) int {
	if o := n.open; o != nil && o.off+int64(o.plain) != it.off {
		a.seal(o)
	}
	if n.open == nil {
		a.openBlock(n, it.off)
	}
	o := n.open
	from, held := int32(o.plain), cap(o.items)
	o.items, o.plain = it.appendTo(o.items), o.plain+it.plain
	a.openBytes += cap(o.items) - held
	if i > 0 && n.extents[i-1].block == o.block && n.extents[i-1].slice.To == from {
		n.extents[i-1].slice.To = int32(o.plain)
	} else {
		o.block.refs++
		n.extents = slices.Insert(n.extents, i, extent{off: it.off, slice: edge.Slice{From: from, To: int32(o.plain)}, block: o.block})
		i++
	}
	if it.endsBlock() || len(o.items) > 4*it.blockBytes() || o.plain >= blockPlainMax {
		a.seal(o)
	}
	for a.openBytes > a.openBytesMax {
		a.seal(a.oldest)
	}
	return i
}

// read fills to with the bytes of a block from a position on.
func (a *Archive) read(b *block, from int, to []byte) {
	for items := a.itemsOf(b); len(to) > 0; {
		var it item
		if it, items = nextItem(items); from >= it.plain {
			from -= it.plain
			continue
		}
		switch {
		case !it.packed:
			copy(to, it.bytes[from:])
		case from == 0 && it.plain <= len(to):
			a.packer.Unpack(to[:it.plain], it.bytes)
		default:
			a.unit = slices.Grow(a.unit[:0], it.plain)[:it.plain]
			a.packer.Unpack(a.unit, it.bytes)
			copy(to, a.unit[from:])
		}
		to, from = to[min(len(to), it.plain-from):], 0
	}
}
