package disk

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
	"pgregory.net/rapid"
)

// memorySpill is a Spill of limited capacity.
type memorySpill struct {
	bytes    []byte
	capacity int // 0 is unlimited
}

var errSpillFull = errors.New("no space left")

func (s *memorySpill) WriteAt(b []byte, off int64) (int, error) {
	end := int(off) + len(b)
	if s.capacity > 0 && end > s.capacity {
		return 0, errSpillFull
	}
	s.bytes = append(s.bytes, make([]byte, max(0, end-len(s.bytes)))...)
	return copy(s.bytes[off:], b), nil
}

func (s *memorySpill) ReadAt(b []byte, off int64) (int, error) {
	return bytes.NewReader(s.bytes).ReadAt(b, off)
}

// rampPacker packs bytes that count up, in units of at most 1,000. Each offset of a unit has its own value, so a read
// at a wrong one shows.
type rampPacker struct{}

func ascending(first byte, n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = first + byte(i+i/256)
	}
	return b
}

func (rampPacker) Pack(dst, b []byte) ([]byte, int) {
	b = b[:min(len(b), 1000)]
	want, n := ascending(b[0], len(b)), 0
	for n < len(b) && b[n] == want[n] {
		n++
	}
	if n < min(len(b), 200) {
		return dst, min(len(b), 200)
	}
	return append(dst, b[0]), n
}

func (rampPacker) Unpack(unit, packed []byte) { copy(unit, ascending(packed[0], len(unit))) }

// mixed is bytes of which some stretches can be packed, and some not even compressed.
func mixed(seed uint64, n int) []byte {
	b, rng := make([]byte, 0, n+3000), rand.New(rand.NewPCG(seed, 0))
	for len(b) < n {
		b = append(b, ascending(byte(rng.Uint32()), rng.IntN(2500))...)
		for range rng.IntN(50) {
			b = binary.LittleEndian.AppendUint64(b, rng.Uint64())
		}
	}
	return b[:n]
}

func packingDriver(seed uint64, a *Archive) *driver {
	r := newDriver(Defaults(), seed)
	r.d.Share(a, new(edge.Pool))
	return r
}

func eagerArchive(spill Spill) *Archive {
	a := NewArchive()
	a.Configure(Storage{Packer: rampPacker{}, Spill: spill, Eager: true})
	return a
}

// Goal: packing and spilling are invisible, even when the spill file fills up. Method: two disks with
// one seed get the same writes, faults and crashes; one packs everything and the other nothing.
func TestPackingIsInvisible(t *testing.T) {
	spilled, filled := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		seed := rapid.Uint64().Draw(t, "seed")
		spill := &memorySpill{capacity: rapid.SampledFrom([]int{0, 20_000}).Draw(t, "capacity")}
		archive := eagerArchive(spill)
		archive.openBytesMax = rapid.SampledFrom([]int{openBytesMax, 3000}).Draw(t, "open bytes")
		packing, plain := packingDriver(seed, archive), newDriver(Defaults(), seed)
		backups := map[*driver]*Backup{}
		for range rapid.IntRange(1, 20).Draw(t, "steps") {
			name, step := rapid.SampledFrom([]string{"a", "b"}).Draw(t, "file"), rapid.IntRange(0, 12).Draw(t, "step")
			before, _ := plain.d.Contents(name)
			size := len(before)
			at, b := rapid.IntRange(0, size).Draw(t, "at"), mixed(rapid.Uint64().Draw(t, "contents"), rapid.IntRange(1, 150_000).Draw(t, "bytes"))
			for _, r := range []*driver{packing, plain} {
				switch file := r.file(name); step {
				case 0, 1, 2, 3:
					r.do(edge.DiskOp{Kind: edge.OpWrite, File: file, Offset: int64(size), Data: data(string(b))})
				case 4: // synced, since a power loss tears an overwrite along the extents that it replaced
					r.do(edge.DiskOp{Kind: edge.OpWrite, File: file, Offset: int64(at), Data: data(string(b))})
					r.do(edge.DiskOp{Kind: edge.OpSync, File: file})
				case 5:
					r.do(edge.DiskOp{Kind: edge.OpTruncate, File: file, Length: int64(at)})
				case 6:
					r.do(edge.DiskOp{Kind: edge.OpSync, File: file})
					r.do(edge.DiskOp{Kind: edge.OpSyncDir})
				case 7:
					got := r.do(edge.DiskOp{Kind: edge.OpRead, File: file, Offset: int64(at), Length: int64(len(b))})
					if !bytes.Equal(got.Data.Bytes(), before[at:min(size, at+len(b))]) {
						t.Fatalf("a read of %d bytes at %d differs", len(b), at)
					}
				case 8:
					r.d.FlipBit(name)
				case 9:
					r.d.PowerLoss()
					r.crashed()
				case 10:
					r.do(edge.DiskOp{Kind: edge.OpAllocate, File: file, Length: int64(size + len(b))})
				case 11:
					backups[r] = r.d.Backup()
				case 12:
					if backups[r] != nil {
						r.d.Restore(backups[r])
						r.crashed()
					}
				}
			}
			for _, name := range []string{"a", "b"} {
				want, _ := plain.d.Contents(name)
				if got, _ := packing.d.Contents(name); !bytes.Equal(got, want) {
					t.Fatalf("after step %d, %s has %d bytes that differ from the %d of the plain disk", step, name, len(got), len(want))
				}
			}
		}
		spilled += len(spill.bytes)
		if errors.Is(archive.SpillError(), errSpillFull) {
			filled++
		}
	})
	if spilled == 0 || filled == 0 {
		t.Fatalf("%d bytes were spilled and %d spill files filled up: the test proves nothing", spilled, filled)
	}
}

func appendMixed(r *driver, name string, seed uint64, writes int) {
	const length = 20_000
	for i := range writes {
		r.do(edge.DiskOp{Kind: edge.OpWrite, File: r.file(name), Offset: int64(i * length), Data: data(string(mixed(seed+uint64(i), length)))})
	}
}

// Goal: replicas store equal blocks once, and damage to one of them stays there.
func TestReplicasShareBlocks(t *testing.T) {
	archive := eagerArchive(new(memorySpill))
	leader, follower := packingDriver(1, archive), packingDriver(2, archive)
	appendMixed(leader, "log", 0, 20)
	blocks := archive.sealedBlocks
	if appendMixed(follower, "log", 0, 20); blocks < 10 || archive.sealedBlocks != blocks {
		t.Fatalf("%d blocks for one replica, %d for two", blocks, archive.sealedBlocks)
	}
	want, _ := leader.d.Contents("log")
	flipped, _ := follower.d.FlipBit("log")
	if got, _ := leader.d.Contents("log"); !bytes.Equal(got, want) {
		t.Error("a bit flipped on one disk is seen on the other")
	}
	want[flipped.Offset] ^= 1 << flipped.Bit
	if got, _ := follower.d.Contents("log"); !bytes.Equal(got, want) {
		t.Error("the flipped bit is not the only difference")
	}
	leader.d.Lose()
	if follower.d.Lose(); archive.sealedBlocks != 0 || archive.openBytes != 0 {
		t.Errorf("%d sealed blocks and %d open bytes are left of two empty disks", archive.sealedBlocks, archive.openBytes)
	}
}

// Goal: what a file got before its disk began to pack is packed too once the disk has grown, and stays the same.
func TestBeginningIsPackedLater(t *testing.T) {
	archive := eagerArchive(new(memorySpill))
	archive.plainBytesMax = shareFromBytes
	packing, plain := packingDriver(1, archive), newDriver(Defaults(), 1)
	isPlain := func(e extent) bool { return e.block == nil }
	mixedSeen := false
	for size := int64(0); size < 3*shareFromBytes; size += 50_000 {
		for _, r := range []*driver{packing, plain} {
			r.do(edge.DiskOp{Kind: edge.OpWrite, File: r.file("log"), Offset: size, Data: data(string(mixed(uint64(size), 50_000)))})
		}
		extents := packing.d.lookup("log").extents
		mixedSeen = mixedSeen || isPlain(extents[0]) && !isPlain(extents[len(extents)-1])
	}
	if !mixedSeen || slices.ContainsFunc(packing.d.lookup("log").extents, isPlain) {
		t.Errorf("the file was partly packed: %t; it should now be packed whole", mixedSeen)
	}
	want, _ := plain.d.Contents("log")
	if got, _ := packing.d.Contents("log"); !bytes.Equal(got, want) {
		t.Error("the contents differ")
	}
	if packing.d.Lose(); archive.sealedBlocks != 0 || archive.openBytes != 0 {
		t.Errorf("%d sealed blocks and %d open bytes are left of an empty disk", archive.sealedBlocks, archive.openBytes)
	}
}

// Goal: the spill file follows what is retained, not what was ever written.
func TestSpillReusesFreedRoom(t *testing.T) {
	spill := new(memorySpill)
	r := packingDriver(1, eagerArchive(spill))
	first := 0
	for round := range uint64(20) {
		appendMixed(r, "log", 100*round, 50)
		first = cmp.Or(first, len(spill.bytes))
		r.d.Lose()
		r.crashed()
	}
	if len(spill.bytes) > 3*first {
		t.Errorf("%d bytes for one file, and %d after 20 such files were written and deleted", first, len(spill.bytes))
	}
}

// Goal: blocks that differ in little have different hashes. Method: each bit of a block
// changed, and pairs of words changed alike, which must not make up for each other.
func TestHashesDiffer(t *testing.T) {
	block := make([]byte, 1024)
	seen := make(map[contentHash]string)
	note := func(what string, b []byte) {
		t.Helper()
		h := hashContent(b)
		if other, ok := seen[h]; ok {
			t.Fatalf("%s has the hash of %s", what, other)
		}
		seen[h] = what
	}
	note("zeros", block)
	for i := range block {
		block[i] = byte(i / 64 * 7)
	}
	note("the block", block)
	for at := 0; at < len(block); at += 8 {
		for bit := range 64 {
			b := bytes.Clone(block)
			b[at+bit/8] ^= 1 << (bit % 8)
			note(fmt.Sprintf("bit %d of byte %d changed", bit, at), b)
		}
		for by := 8; at+by < len(block); by += 8 {
			b := bytes.Clone(block)
			b[at] ^= 0x55
			b[at+by] ^= 0x55
			note(fmt.Sprintf("bytes %d and %d changed alike", at, at+by), b)
		}
	}
}

// TestZerosKeepBlocksApart: what differs in one byte has another hash, however many zeros follow.
func TestZerosKeepBlocksApart(t *testing.T) {
	for _, length := range []int{64, 4096, largeBlockBytes} {
		seen := map[contentHash]int{}
		block := make([]byte, length)
		for at := range 64 {
			for _, value := range []byte{0, 1, 128, 255} {
				block[at] = value
				if value == 0 && at > 0 {
					continue
				}
				h := hashContent(block)
				if before, ok := seen[h]; ok {
					t.Fatalf("%d bytes: %d at %d has the hash of block %d", length, value, at, before)
				}
				seen[h] = len(seen)
			}
			block[at] = 0
		}
	}
}
