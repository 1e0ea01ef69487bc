package disk

import (
	"fmt"
	"math"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// extent is a stretch of a file from offset off on. Its bytes are [slice.From, slice.To) of the
// slice's buffer or, if there is no buffer, of a block. It holds one reference to either.
type extent struct {
	off   int64
	slice edge.Slice
	block *block
}

// zeros and generated stand for contents that take no memory. Nothing changes them.
var zeros, generated = new(block), new(block)

// virtualExtent is the bytes [from, to) of a file, which are zeros or those of its generator.
func virtualExtent(kind *block, from, to int64) extent {
	if to-from > math.MaxInt32 {
		panic(fmt.Sprintf("disk: an extent of %d bytes", to-from))
	}
	return extent{off: from, slice: edge.Slice{To: int32(to - from)}, block: kind}
}

func (e extent) end() int64 { return e.off + int64(e.slice.Len()) }

// clip returns the part of e that lies in [from, to).
func (e extent) clip(from, to int64) extent {
	if e.off < from {
		e.slice.From += int32(from - e.off)
		e.off = from
	}
	if e.end() > to {
		e.slice.To -= int32(e.end() - to)
	}
	return e
}

func (e extent) retain() {
	switch {
	case e.block == nil:
		e.slice.Buffer.Retain()
	case e.block.archive != nil:
		e.block.refs++
	}
}

func (e extent) release() {
	switch {
	case e.block == nil:
		e.slice.Buffer.Release()
	case e.block.archive != nil:
		e.block.release()
	}
}

func releaseExtents(list []extent) {
	for i := range list {
		list[i].release()
	}
}

// copyTo fills to, which is as long as the extent, with its bytes.
func (e extent) copyTo(to []byte, g Generator) {
	switch e.block {
	case nil:
		copy(to, e.slice.Bytes())
	case zeros:
		clear(to)
	case generated:
		g.Fill(to, e.off)
	default:
		e.block.archive.read(e.block, int(e.slice.From), to)
	}
}
