package edge

import (
	"bytes"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Goal: a frame in pieces has the bytes of one that was copied together, and
// gives back what it holds in either case. Method: with and without asking for
// the bytes, twice, so that memory is reused.
func TestScatteredFrame(t *testing.T) {
	var pool Pool
	for _, join := range []bool{true, false, true, false} {
		one, two := NewBuffer([]byte("ONE")), NewBuffer([]byte("-TWO-"))
		frame := pool.Scatter([]byte("head"), []Slice{one.All(), two.Slice(1, 4)}, []int32{2, 3})
		if frame.Len() != 10 {
			t.Fatalf("length %d, want 10", frame.Len())
		}
		if head, body, at := frame.Pieces(); string(head) != "head" || len(body) != 2 || cmp.Diff([]int32{2, 3}, at) != "" {
			t.Fatalf("pieces %q %d %v", head, len(body), at)
		}
		if join {
			if diff := cmp.Diff("heONEaTWOd", string(frame.Bytes())); diff != "" {
				t.Fatal(diff)
			}
			if head, body, _ := frame.Pieces(); !bytes.Equal(head, frame.Bytes()) || len(body) != 0 {
				t.Fatalf("joined, and still in %d pieces", len(body))
			}
		}
		frame.Release()
		if one.refs != 0 || two.refs != 0 {
			t.Fatalf("references left: %d and %d", one.refs, two.refs)
		}
	}
}

// Goal: a frame takes over the buffer in which its pieces have their places, but never a buffer that has another owner.
func TestPiecesAtHomeAreNotCopied(t *testing.T) {
	for name, c := range map[string]struct {
		home            string
		second, readers int
		isTakenOver     bool
	}{
		"at home":          {"..ONE.TWO.", 6, 0, true},
		"shared":           {"..ONE.TWO.", 6, 1, false},
		"in another place": {"..ONE..TWO", 7, 0, false},
		"in a larger one":  {"..ONE.TWO..", 6, 0, false},
	} {
		var pool Pool
		home := NewBuffer([]byte(c.home)).Retain()
		for range c.readers {
			home.Retain()
		}
		memory := home.Bytes()
		frame := pool.Scatter([]byte("head"), []Slice{home.Slice(2, 5), home.Slice(c.second, c.second+3)}, []int32{2, 3})
		if got := string(frame.Bytes()); got != "heONEaTWOd" {
			t.Errorf("%s: the frame is %q", name, got)
		}
		if isTakenOver := string(memory) != c.home; isTakenOver != c.isTakenOver {
			t.Errorf("%s: the sender's buffer holds %q", name, memory)
		}
		frame.Release()
	}
}

// Goal: a piece of another buffer is copied, even if its position there is the one that it has in the frame.
func TestPieceOfAnotherBufferIsCopied(t *testing.T) {
	first, second := NewBuffer([]byte("..ONE.....")).Retain(), NewBuffer([]byte("......TWO."))
	frame := new(Pool).Scatter([]byte("head"), []Slice{first.Slice(2, 5), second.Slice(6, 9)}, []int32{2, 3})
	if got := string(frame.Bytes()); got != "heONEaTWOd" {
		t.Errorf("the frame is %q", got)
	}
}
