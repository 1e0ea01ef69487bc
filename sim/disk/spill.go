package disk

import (
	"io"
	"math/bits"
)

// Spill is room outside the heap for packed blocks, usually a temporary file.
type Spill interface {
	io.ReaderAt
	io.WriterAt
}

// SpillReadError is the value of the panic that ends a simulation whose Spill cannot be read.
type SpillReadError struct{ Err error }

func (e SpillReadError) Error() string { return "read the temporary file: " + e.Err.Error() }

// spillFile allocates room in a Spill in size classes, and reuses what retention has freed.
type spillFile struct {
	file   Spill
	end    int64
	unused [][]int64 // addresses, by class
	err    error
}

// slotBytesMin is the smallest class. Above it there are eight to each doubling.
const slotBytesMin = 256

// slotClass returns the class for n bytes, and the size of its slots.
func slotClass(n int) (class, size int) {
	if n <= slotBytesMin {
		return 0, slotBytesMin
	}
	top := bits.Len(uint(n-1)) - 1
	eighth := (n - 1 - 1<<top) >> (top - 3)
	return 8*(top-bits.Len(slotBytesMin-1)) + eighth + 1, 1<<top + (eighth+1)<<(top-3)
}

// write stores bytes and returns their address, or false if there is no Spill that works.
func (f *spillFile) write(b []byte) (address int64, ok bool) {
	if f.file == nil || f.err != nil {
		return 0, false
	}
	if class, size := slotClass(len(b)); class < len(f.unused) && len(f.unused[class]) > 0 {
		last := len(f.unused[class]) - 1
		address, f.unused[class] = f.unused[class][last], f.unused[class][:last]
	} else {
		address, f.end = f.end, f.end+int64(size)
	}
	_, f.err = f.file.WriteAt(b, address)
	return address, f.err == nil
}

func (f *spillFile) read(b []byte, address int64) {
	if n, err := f.file.ReadAt(b, address); n < len(b) {
		panic(SpillReadError{err})
	}
}

func (f *spillFile) free(address int64, n int) {
	class, _ := slotClass(n)
	for class >= len(f.unused) {
		f.unused = append(f.unused, nil)
	}
	f.unused[class] = append(f.unused[class], address)
}

// Kept is bytes that an archive holds for a user other than a disk.
type Kept block

// Keep stores a copy of b like a sealed block: compressed, and in the Spill if memory is short.
// Checkers keep their old data in this way.
func (a *Archive) Keep(b []byte) *Kept {
	kept := &block{archive: a, refs: 1}
	a.store(kept, b)
	return (*Kept)(kept)
}

// Bytes returns what was kept. The slice is valid until the archive or one of its disks is used again.
func (k *Kept) Bytes() []byte { return k.archive.itemsOf((*block)(k)) }

// Release frees the bytes.
func (k *Kept) Release() { (*block)(k).release() }
