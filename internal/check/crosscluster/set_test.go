package crosscluster

import (
	"math/bits"
	"testing"

	"pgregory.net/rapid"
)

// Goal: a set counts as a bit mask does, and takes one piece for each run of ids.
func TestSetsAgreeWithBitMasks(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := func(what string, got int64, mask uint64) {
			if got != int64(bits.OnesCount64(mask)) {
				t.Fatalf("%s: %d, want the bits of %b", what, got, mask)
			}
		}
		draw := func() (s set, mask uint64) {
			s = set{}
			for _, from := range rapid.SliceOfN(rapid.Int64Range(0, 50), 0, 12).Draw(t, "starts") {
				to := from + rapid.Int64Range(1, 12).Draw(t, "length")
				added := uint64(1)<<to - uint64(1)<<from
				want("known", s.add(span{from, to}), mask&added)
				mask |= added
			}
			want("pieces", int64(s.pieces()), mask&^(mask<<1))
			return s, mask
		}
		a, x := draw()
		b, y := draw()
		want("and", a.and(b).count(), x&y)
		want("without", a.without(b).count(), x&^y)
		a.addAll(b)
		want("addAll", a.count(), x|y)
	})
}
