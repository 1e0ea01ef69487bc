package sim

import (
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
	"pgregory.net/rapid"
)

// Goal: the hash of a frame depends on its bytes alone. Method: frames cut into
// pieces anywhere, empty ones included, against the same bytes in one place.
func TestHashOfFrameInPieces(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var pool edge.Pool
		var head []byte
		var body []edge.Slice
		var at []int32
		fill := byte(0)
		draw := func(name string) []byte {
			b := make([]byte, rapid.SampledFrom([]int{0, 1, 7, 60, 255, 256, 1000, stride - 300, stride, 3 * stride}).Draw(t, name))
			for i := range b {
				fill += 7
				b[i] = fill
			}
			return b
		}
		head = append(head, draw("head")...)
		whole := append([]byte(nil), head...)
		for range rapid.IntRange(1, 6).Draw(t, "pieces") {
			piece, more := draw("piece"), draw("head")
			at = append(at, int32(len(head)))
			body = append(body, edge.NewBuffer(piece).All())
			head = append(head, more...)
			whole = append(append(whole, piece...), more...)
		}
		want := hashFrame(1, edge.NewBuffer(whole))
		if got := hashFrame(1, pool.Scatter(head, body, at)); got != want {
			t.Fatalf("%d bytes in %d pieces: %x, want %x", len(whole), len(body), got, want)
		}
	})
}

// Goal: every bit and its position count in the hash of bytes, whichever lane takes it.
func TestHashOfBytes(t *testing.T) {
	for n := 1; n <= 150; n++ {
		b := make([]byte, n)
		seen := map[uint64]bool{hashBytes(1, b): true}
		for bit := range 8 * n {
			b[bit/8] = 1 << (bit % 8)
			seen[hashBytes(1, b)] = true
			b[bit/8] = 0
		}
		if len(seen) != 8*n+1 {
			t.Errorf("%d bytes with at most one bit set have %d hashes, want %d", n, len(seen), 8*n+1)
		}
	}
}
