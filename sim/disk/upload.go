package disk

import (
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/clock"
)

// Source is a file that a process has opened to upload it. The file keeps its space until Close, also if it is removed.
type Source struct {
	disk *Disk
	file *node
}

// OpenSource returns nil if the file does not exist. The caller closes the source before the disk loses its process.
func (d *Disk) OpenSource(path string) *Source {
	n := d.lookup(path)
	if n == nil || n.isDir {
		return nil
	}
	n.refs++
	return &Source{d, n}
}

// Read takes the time of a read through the page cache, and returns when the read ends. ok is false if the file is too short, or if
// a fault has failed the read.
func (s *Source) Read(now clock.Instant, off, length int64) (end clock.Instant, ok bool) {
	d := s.disk
	if off+length > s.file.size || d.failure(s.file.device, edge.OpRead) != edge.DiskOK {
		return now, false
	}
	read := pendingOp{op: edge.DiskOp{Kind: edge.OpRead, Offset: off, Length: length}}
	end = d.startRead(now, now.Add(d.cfg.CacheLatency), &read, s.file)
	d.cache.touch(d, s.file, off, off+length)
	return end.Add(s.file.device.extra(edge.OpRead)), true
}

// Close releases the file.
func (s *Source) Close() { s.disk.drop(s.file) }

// Copy is the beginning of a file with some further bytes. It never changes, outlives the file, and shares the file's memory.
type Copy struct {
	disk       *Disk
	head       node
	tail       *Kept
	size       int64
	plainBytes int64 // of the head's extents that are not packed
}

// plainCopiesShare is the part of plainBytesMax that copies may hold before they are packed. A disk with a short retention never packs.
const plainCopiesShare = 8

// Copy returns the first length bytes of the file followed by tail, or nil if the file is too short.
func (s *Source) Copy(length int64, tail []byte) *Copy {
	if length > s.file.size {
		return nil
	}
	a := s.disk.archive
	c := &Copy{disk: s.disk, head: node{size: length, generator: s.file.generator}, tail: a.Keep(tail), size: length + int64(len(tail))}
	packs := a.plainCopyBytes+length > a.plainBytesMax/plainCopiesShare
	for _, e := range s.file.extents {
		if e.off < length {
			e.retain()
			c.appendExtent(e.clip(e.off, length), packs)
		}
	}
	if c.head.open != nil {
		a.seal(c.head.open)
	}
	a.plainCopyBytes += c.plainBytes
	return c
}

func (c *Copy) appendExtent(e extent, packs bool) {
	isPlain := e.block == nil
	if isPlain && packs {
		c.disk.insertPacked(&c.head, len(c.head.extents), e.off, e.slice)
		return
	}
	c.head.extents = append(c.head.extents, e)
	if isPlain {
		c.plainBytes += int64(e.slice.Len())
	}
}

// Size is the length of the copy with its tail.
func (c *Copy) Size() int64 { return c.size }

// Fill writes the bytes from an offset on into b, which ends within Size.
func (c *Copy) Fill(b []byte, off int64) {
	if n := c.disk.copyOut(&c.head, off, b); n < len(b) {
		copy(b[n:], c.tail.Bytes()[max(off-c.head.size, 0):])
	}
}

// Release frees the copy.
func (c *Copy) Release() {
	releaseExtents(c.head.extents)
	c.tail.Release()
	c.disk.archive.plainCopyBytes -= c.plainBytes
}
