package disk

import (
	"bytes"
	"math"
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
	"pgregory.net/rapid"
)

// ramp generates bytes that tell their position, in records of 1000 bytes.
type ramp int64

func (r ramp) Size() int64               { return int64(r) }
func (ramp) LastRecord(size int64) int64 { return max(0, size/1000-1) * 1000 }
func (ramp) Fill(b []byte, off int64) {
	for i := range b {
		b[i] = byte((off + int64(i)) % 251)
	}
}

func (r ramp) bytes(from, to int) []byte {
	b := make([]byte, to-from)
	r.Fill(b, int64(from))
	return b
}

// Goal: generated contents behave like written ones. Method: two disks with one seed get the same
// operations and faults; one has a generator, and the other the same bytes in memory.
func TestGeneratedContentsAreInvisible(t *testing.T) {
	const source = ramp(2 << 20)
	all := source.bytes(0, 4<<20)
	rapid.Check(t, func(t *rapid.T) {
		seed, planted := rapid.Uint64().Draw(t, "seed"), rapid.IntRange(1, int(source)).Draw(t, "planted")
		generated, plain := newDriver(constant(), seed), newDriver(constant(), seed)
		generated.d.archive.plainBytesMax = 0
		generated.d.SetGenerators(func(string) Generator { return source })
		generated.d.PlantGenerated("log", int64(planted), 0)
		plain.d.Plant("log", all[:planted])
		want := all[:planted]
		for range rapid.IntRange(1, 6).Draw(t, "steps") {
			step, n := rapid.IntRange(0, 6).Draw(t, "step"), rapid.IntRange(1, 300_000).Draw(t, "bytes")
			for _, r := range []*driver{generated, plain} {
				switch size := len(want); step {
				case 0: // what a replica copies
					r.do(edge.DiskOp{Kind: edge.OpWrite, File: r.file("log"), Offset: int64(size), Data: data(string(all[size : size+n]))})
				case 1:
					r.do(edge.DiskOp{Kind: edge.OpWrite, File: r.file("log"), Offset: int64(size), Data: data(string(all[size+1 : size+1+n]))})
				case 2:
					r.do(edge.DiskOp{Kind: edge.OpTruncate, File: r.file("log"), Length: int64(max(0, size-n))})
				case 3:
					r.d.FlipBit("log")
				case 4:
					r.d.Kill()
					r.crashed()
				case 5:
					r.d.PowerLoss()
					r.crashed()
				case 6:
					r.d.Restore(r.d.Backup())
					r.crashed()
				}
			}
			want, _ = plain.d.Contents("log")
			if got, _ := generated.d.Contents("log"); !bytes.Equal(got, want) {
				t.Fatalf("after step %d the generated file has %d bytes, which differ from the %d of the plain one", step, len(got), len(want))
			}
			if skip := generated.d.LastGenerated("log"); !bytes.Equal(want[:skip], all[:skip]) {
				t.Fatalf("LastGenerated vouches for %d bytes that differ from the generator's", skip)
			}
		}
	})
}

// Goal: neither a large generated file nor a copy of one holds its bytes.
func TestGeneratedContentsTakeNoMemory(t *testing.T) {
	const source = ramp(math.MaxInt32)
	r := newDriver(constant(), 1)
	r.d.archive.plainBytesMax = 0
	r.d.SetGenerators(func(string) Generator { return source })
	r.d.PlantGenerated("original", 1<<30, 0)
	for off := 0; off < 4<<20; off += 100_000 {
		r.do(edge.DiskOp{Kind: edge.OpWrite, File: r.file("copy"), Offset: int64(off), Data: data(string(source.bytes(off, off+100_000)))})
	}
	r.d.Kill()
	r.d.Restore(r.d.Backup())
	for _, name := range []string{"original", "copy"} {
		if n := r.d.lookup(name); len(n.extents) != 1 || n.extents[0].block != generated {
			t.Errorf("%s has %d extents, want one generated extent", name, len(n.extents))
		}
	}
}
